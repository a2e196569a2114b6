/** Lets the editors of keys follow their new names. VS Code does so only for files that it renames itself. */

import * as vscode from 'vscode';
import type { MoveOutcome } from '#capabilities/keys/shared/keyMoves';
import { concatBytes, hexFromBytes, startsWithBytes } from '#core/base/bytes';
import type { MoveRequest } from '#core/writes/changeJournal';
import { commands } from '#manifest/commands';
import { keyScheme } from '#manifest/ids';
import type { Services } from '../shared/services';
import { targetFromUri } from '../shared/targets/keyUri';

interface KeyEditor {
  readonly key: Uint8Array;
  readonly viewColumn: vscode.ViewColumn;
  readonly isActive: boolean;
  readonly isPreview: boolean;
}

/** The maximum number of editors that follow their keys. */
const maxEditors = 20;

/** Runs a move, and opens the documents of its keys again where they were, because they close with the old names. */
export async function followKeys<Report extends Pick<MoveOutcome, 'moved' | 'undo'> | undefined>(
  { keyChanges }: Services,
  connectionId: string,
  request: MoveRequest,
  move: () => Promise<Report>,
): Promise<Report> {
  const editors = request.isCopy ? [] : editorsOf(connectionId, request);
  const report = await move();
  if (report?.moved && !request.isCopy) {
    keyChanges.fire({ connectionId, key: request.to, move: request });
    // The user can have left out some of the keys.
    const { movedKeys } = report.undo?.move?.report ?? {};
    const isMoved = ({ key }: KeyEditor) =>
      !movedKeys || movedKeys.get(hexFromBytes(concatBytes(request.to, key.subarray(request.from.length))));
    await openAgain(connectionId, request, editors.filter(isMoved));
  }
  return report;
}

function editorsOf(connectionId: string, { from, isPrefix }: MoveRequest): readonly KeyEditor[] {
  const tabs = vscode.window.tabGroups.all.flatMap(group => group.tabs);
  return tabs
    .flatMap(({ input, group, isActive, isPreview }): readonly KeyEditor[] => {
      const uri = input instanceof vscode.TabInputText && input.uri.query === '' ? input.uri : undefined;
      const target = uri?.scheme === keyScheme ? targetFromUri(uri) : undefined;
      const isMoved =
        target?.connectionId === connectionId &&
        startsWithBytes(target.key, from) &&
        (isPrefix || target.key.length === from.length);
      return isMoved ? [{ key: target.key, viewColumn: group.viewColumn, isActive, isPreview }] : [];
    })
    .slice(0, maxEditors);
}

async function openAgain(
  connectionId: string,
  { from, to }: MoveRequest,
  editors: readonly KeyEditor[],
): Promise<void> {
  // The active one last, so that it is active again.
  for (const { key, viewColumn, isPreview } of editors.toSorted((a, b) => Number(a.isActive) - Number(b.isActive))) {
    const target = { connectionId, key: concatBytes(to, key.subarray(from.length)) };
    await vscode.commands.executeCommand(commands.openKey, target, {
      viewColumn,
      preview: isPreview,
      preserveFocus: true,
    });
  }
}
