import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import type { KeyAction } from '#protocol/watch';
import { lastSegment } from '#report/keyInput';
import { numberText } from '#report/messageText';
import type { Services } from '../shared/services';
import type { KeyTarget } from '../shared/targets/keyTarget';
import { missingUri, targetFromUri, uriFromKey } from '../shared/targets/keyUri';
import { heldValues } from '../shared/values/heldValues';
import type { EventEntry } from './listEntry';

/**
 * Shows a key before and after an event in VS Code's diff editor. Both sides are documents of the key at a revision,
 * with the values that the watch received. Values that the watch no longer has are read from etcd, if they have not
 * been compacted.
 */
export async function compareEvent(connectionId: string, entry: EventEntry): Promise<void> {
  const { before, after } = sidesOf(connectionId, entry);
  const title = l10n.t('{0} · before and after {1}', lastSegment(entry.key), numberText(entry.modRevision));
  await showDiff(before, after, title);
}

/** Compares a key after an event with its current state, which is its editable document. */
async function compareWithNow(services: Services, connectionId: string, entry: EventEntry): Promise<void> {
  const { after } = sidesOf(connectionId, entry);
  const target = { connectionId, key: entry.key };
  const reader = await services.connections.reader(connectionId);
  const { count } = await reader.range({ key: entry.key, countOnly: true });
  const title = l10n.t('{0} · {1} and current', lastSegment(entry.key), numberText(entry.modRevision));
  await showDiff(after, count === 0 ? missingUri(target) : uriFromKey(target), title);
}

async function showDiff(left: vscode.Uri, right: vscode.Uri, title: string): Promise<void> {
  await vscode.commands.executeCommand('vscode.diff', left, right, title, { preview: true });
}

/** Returns the documents of both sides, and provides the values that the watch still has. */
function sidesOf(connectionId: string, entry: EventEntry) {
  const target = { connectionId, key: entry.key };
  const { change, key, modRevision, createRevision, version, lease } = entry;
  const sideAt = (revision: bigint, value: Uint8Array | undefined) => {
    if (value) {
      // Only the value is shown. For the previous state, the other fields are those of the event, but nothing uses
      // them.
      heldValues.hold(target, revision, { key, value, modRevision: revision, createRevision, version, lease });
    }
    return uriFromKey(target, { revision });
  };
  return {
    before: change === 'created' ? missingUri(target) : sideAt(modRevision - 1n, entry.before),
    after: change === 'deleted' ? missingUri(target) : sideAt(modRevision, entry.after),
  };
}

/** The actions in the context menu of an event, in addition to those of the page. */
export type EventAction = KeyAction | 'togglePin' | 'showHistory';

/** Documents open in the next editor group, so that the event of a save can be seen. */
export const besideWatch = { viewColumn: vscode.ViewColumn.Beside } as const;

const commandOf = {
  reveal: commands.revealInTree,
  showHistory: commands.showHistory,
  copyKey: commands.copyKey,
  delete: commands.deleteKey,
} as const;

/** Runs an action for the key of an event, with the same commands as for a row of the tree, or compares its values. */
export async function actOnEvent(
  services: Services,
  target: KeyTarget,
  entry: EventEntry | undefined,
  action: Exclude<EventAction, 'pin' | 'unpin' | 'togglePin'>,
): Promise<void> {
  if (action === 'compare' || action === 'compareWithNow') {
    if (entry) {
      if (action === 'compare') {
        await compareEvent(target.connectionId, entry);
      } else {
        await compareWithNow(services, target.connectionId, entry);
      }
    }
    return;
  }
  if (action === 'restore') {
    if (entry?.change === 'deleted') {
      // This also provides the last value, in case etcd has compacted it.
      const former = targetFromUri(sidesOf(target.connectionId, entry).before);
      await vscode.commands.executeCommand(commands.restoreRevision, former, besideWatch);
    }
    return;
  }
  if (action === 'open') {
    await vscode.commands.executeCommand(commands.openKey, target, besideWatch);
    return;
  }
  await vscode.commands.executeCommand(commandOf[action], target);
}
