import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { parseRevision, parseTime } from '#capabilities/resolveRevision';
import { revisionAtTime, timesSince } from '#capabilities/revisionTimes';
import { presentItems } from '#core/base/collections';
import { readableReader } from '../shared/connections/connectedSource';
import { findingRevision, timeProblem } from '../shared/dialogs/askRevision';
import { showInformationMessage, showInputBox, showQuickPick } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { scopeText } from '../shared/writeLists/rowNames';
import type { WatchStart } from '../shared/writeLists/watchRun';
import type { WatchScope } from './watchScope';

/**
 * Milliseconds before now at which the choice "The Last Five Minutes" starts: the compaction interval of an API server,
 * and so the history that it keeps.
 */
const recent = 5 * 60 * 1000;

/**
 * Milliseconds to find out whether the times of revisions are known. A watch can also start while the cluster does not
 * respond.
 */
const maxWait = 1500;

interface StartItem extends vscode.QuickPickItem {
  start(): WatchStart | Promise<WatchStart | undefined>;
}

/** Asks where to start the watch. Returns undefined if the user closed the list. */
export async function askStart(services: Services, scope: WatchScope): Promise<WatchStart | undefined> {
  const timed = await readTimes(services, scope.connectionId);
  const lately: StartItem = {
    label: l10n.t('The Last Five Minutes'),
    detail: l10n.t('Changes before the last compaction are missing.'),
    iconPath: new vscode.ThemeIcon('history'),
    start: () => startAt(services, scope.connectionId, Date.now() - recent),
  };
  const items: readonly StartItem[] = presentItems([
    timeProblem(Date.now() - recent, timed) === undefined && lately,
    {
      label: l10n.t('From the Oldest Revision'),
      detail: l10n.t('The full history since the last compaction'),
      iconPath: new vscode.ThemeIcon('archive'),
      start: () => ({ from: 'oldest' }),
    },
    {
      label: timed === undefined ? l10n.t('From a Revision…') : l10n.t('From a Revision or Time…'),
      iconPath: new vscode.ThemeIcon('symbol-number'),
      start: () => askRevision(services, scope.connectionId, timed),
    },
  ]);
  const picked = await showQuickPick(items, {
    title: l10n.t('Watch {0}', scopeText(scope)),
    placeHolder: l10n.t('Start watching from…'),
    // Otherwise, a panel that is still loading would close the list when it takes the focus.
    ignoreFocusOut: true,
  });
  return picked?.start();
}

/** See `timesSince`. Undefined also if the cluster does not respond. */
async function readTimes({ connections }: Services, connectionId: string): Promise<number | undefined> {
  const reader = await readableReader(connections, connectionId).catch(() => undefined);
  return reader && timesSince(reader, { signal: AbortSignal.timeout(maxWait) });
}

async function startAt({ connections }: Services, connectionId: string, time: number): Promise<WatchStart> {
  const reader = await readableReader(connections, connectionId);
  const result = await findingRevision(signal => revisionAtTime(reader, time, signal));
  if (result.kind === 'found') {
    // The revision can be compacted before the watch starts.
    return { from: 'revision', revision: result.revision + 1n, isEstimate: true };
  }
  if (result.kind === 'tooEarly') {
    return { from: 'revision', revision: result.first.revision, isEstimate: true };
  }
  void showInformationMessage(
    l10n.t('The revision of that time is unknown. The watch starts at the oldest revision that was not compacted.'),
  );
  return { from: 'oldest' };
}

async function askRevision(
  services: Services,
  connectionId: string,
  timed: number | undefined,
): Promise<WatchStart | undefined> {
  const typed = await showInputBox({
    title: l10n.t('Watch from a Revision'),
    prompt:
      timed === undefined
        ? l10n.t('The first revision to show. If it was compacted, you can continue from the oldest revision.')
        : l10n.t(
            'The first revision to show, or a time such as "20 minutes ago". If it was compacted, you can continue from the oldest revision.',
          ),
    validateInput: text => {
      const time = parseTime(text);
      if (time !== undefined) {
        return timeProblem(time, timed);
      }
      return parseRevision(text) === undefined ? l10n.t('A revision is a whole number above 0.') : undefined;
    },
  });
  const time = parseTime(typed ?? '');
  if (time !== undefined) {
    return startAt(services, connectionId, time);
  }
  const revision = parseRevision(typed ?? '');
  return revision === undefined ? undefined : { from: 'revision', revision };
}
