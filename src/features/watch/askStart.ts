import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { timesSince } from '../../capabilities/history/revisionTimes';
import { timeBefore } from '../../capabilities/history/timeBefore';
import { readableReader } from '../../host/connections/connectedSource';
import { showInformationMessage, showInputBox, showQuickPick } from '../../host/dialogs/dialogs';
import { findRevision, timeProblem } from '../../host/keys/askRevision';
import type { Services } from '../../host/services';
import type { WatchStart } from './watchRun';
import { scopeText, type WatchScope } from './watchScope';

/**
 * Milliseconds before now at which the choice "The Last Five Minutes" starts: the compaction interval of an API server, and so
 * the history that it keeps.
 */
const recent = 5 * 60 * 1000;

/** Milliseconds to find out whether the times of revisions are known. A watch can also start while the cluster does not respond. */
const maxWait = 1500;

type Choice = 'now' | 'recent' | 'oldest' | 'revision';

/** Asks where to start the watch. Returns undefined if the user closed the list. */
export async function askStart(services: Services, scope: WatchScope): Promise<WatchStart | undefined> {
  const timed = await timesOf(services, scope.connectionId);
  const items: readonly (vscode.QuickPickItem & { readonly choice: Choice })[] = [
    { choice: 'now', label: l10n.t('From Now On'), iconPath: new vscode.ThemeIcon('play') },
    ...(timeProblem(recent, timed) === undefined
      ? [
          {
            choice: 'recent',
            label: l10n.t('The Last Five Minutes'),
            detail: l10n.t('Changes before the last compaction are missing.'),
            iconPath: new vscode.ThemeIcon('history'),
          } as const,
        ]
      : []),
    {
      choice: 'oldest',
      label: l10n.t('From the Oldest Revision'),
      detail: l10n.t('The full history since the last compaction'),
      iconPath: new vscode.ThemeIcon('archive'),
    },
    {
      choice: 'revision',
      label: timed === undefined ? l10n.t('From a Revision…') : l10n.t('From a Revision or Time…'),
      iconPath: new vscode.ThemeIcon('symbol-number'),
    },
  ];
  const picked = await showQuickPick(items, {
    title: l10n.t('Watch {0}', scopeText(scope)),
    placeHolder: l10n.t('Start watching from…'),
    // Otherwise, a panel that is still loading would close the list when it takes the focus.
    ignoreFocusOut: true,
  });
  switch (picked?.choice) {
    case 'now':
      return { from: 'now' };
    case 'oldest':
      return { from: 'oldest' };
    case 'recent':
      return startAgo(services, scope.connectionId, recent);
    case 'revision':
      return askRevision(services, scope.connectionId, timed);
    default:
      return undefined;
  }
}

/** See `timesSince`. Undefined also if the cluster does not respond. */
async function timesOf({ connections }: Services, connectionId: string): Promise<number | undefined> {
  const reader = await readableReader(connections, connectionId).catch(() => undefined);
  return reader && timesSince(reader, { signal: AbortSignal.timeout(maxWait) });
}

async function startAgo(
  { connections }: Services,
  connectionId: string,
  milliseconds: number,
): Promise<WatchStart | undefined> {
  const found = await findRevision(await readableReader(connections, connectionId), milliseconds);
  if (found) {
    // If nothing was written since the last compaction, this revision no longer exists.
    return { from: 'revision', revision: found.next, isEstimate: true };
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
      const ago = timeBefore(text, new Date());
      return ago !== undefined
        ? timeProblem(ago, timed)
        : revisionFromInput(text) === undefined
          ? l10n.t('A revision is a whole number above 0.')
          : undefined;
    },
  });
  const ago = typed === undefined ? undefined : timeBefore(typed, new Date());
  if (ago !== undefined) {
    return startAgo(services, connectionId, ago);
  }
  const revision = typed === undefined ? undefined : revisionFromInput(typed);
  return revision === undefined ? undefined : { from: 'revision', revision };
}

/**
 * Returns the revision that the user entered. Revisions start at 1. Separators as in `1 234` are ignored. With at most 18 digits,
 * the number fits in the signed 64-bit revisions of etcd.
 */
function revisionFromInput(text: string): bigint | undefined {
  const digits = text.replace(/[\s,._']/g, '');
  return /^[1-9]\d{0,17}$/.test(digits) ? BigInt(digits) : undefined;
}
