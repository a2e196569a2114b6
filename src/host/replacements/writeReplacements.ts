import * as l10n from '@vscode/l10n';
import { type KeyRange, prefixRange } from '../../core/base/keyValue';
import type { AppliedChange, Rewrite, RewriteReport, RewriteRequest } from '../../core/changes';
import { loadChanges } from '../../core/lazy';
import { errorSentence } from '../../report/errors/errorSentences';
import { numberText } from '../../report/numberText';
import { liveStore } from '../connections/liveStore';
import { readableReader } from '../connections/shownKeyspace';
import { showInformationMessage } from '../dialogs/dialogs';
import { withCancellableProgress } from '../dialogs/progress';
import { maxUndoBytes, rangeAround } from '../keys/applyAndReport';
import { kubernetesLine } from '../keys/deletionQuestion';
import { keysText } from '../keys/objectDetailTexts';
import { groupSentences, type OutcomeGroup } from '../keys/outcomeSentences';
import type { Services } from '../services';
import { keptSentences } from './keptSentences';

export interface ConfirmedReplacements extends RewriteRequest {
  /** The size of all values before and after, in bytes. */
  readonly bytes: number;
}

/** Returns true if the former values are kept in memory. Otherwise, Undo reads them from history. */
function keepsValues({ keys, count, bytes }: ConfirmedReplacements): boolean {
  return count === keys.length && bytes <= maxUndoBytes;
}

/** Returns how long the replacements can be undone. */
export function undoReplacementsText(request: ConfirmedReplacements): string {
  if (keepsValues(request)) {
    return l10n.t('You can undo this until you close the window.');
  }
  return request.keys.some(({ key }) => kubernetesLine(key))
    ? l10n.t(
        'You can undo this until you close the window or the cluster is compacted. Kubernetes compacts it every 5 minutes by default.',
      )
    : l10n.t('You can undo this until you close the window or the cluster is compacted.');
}

/** Writes the new values of keys that the user has confirmed, and says what happened, with a button that undoes it. */
export async function writeReplacements(
  services: Services,
  connectionId: string,
  request: ConfirmedReplacements,
  rewrite: Rewrite,
): Promise<void> {
  const { connections, keyChanges, log } = services;
  const { keys, prefix, count } = request;
  const store = await liveStore(connections, connectionId);
  const reader = await readableReader(connections, connectionId);
  const { generation } = connections.find(connectionId) ?? {};
  const { journaled, rewriteValues } = await loadChanges();
  const task = l10n.t('Replacing in values');
  const range: KeyRange = prefix ? prefixRange(prefix) : rangeAround(keys);
  const report = await withCancellableProgress(task, undefined, (show, signal) =>
    journaled(store, { connectionId, task, keys, count }, () =>
      rewriteValues({ reader, store }, request, rewrite, {
        signal,
        keepsValues: keepsValues(request),
        onProgress: changed => show({ share: Math.min(1, changed / count) }),
      }),
    ),
  ).finally(() => keyChanges.fire({ connectionId, ...range }));
  const { changed, unknown, applied, revisions, reason } = report;
  log.info(`Replaced in ${changed} of ${count} values on ${connectionId}`);
  const skipped = report.left.find(({ why }) => why === 'skipped');
  const sentence = [
    ...groupSentences(
      outcomesOf(report, count),
      count,
      l10n.t('Replaced in {0} of {1}.', numberText(changed), keysText(count)),
    ),
    ...(skipped ? keptSentences(new Map([['skipped', { count: skipped.count, first: [skipped.first] }]])) : []),
    ...(reason ? [errorSentence(reason, connections)] : []),
  ].join(' ');
  // Undo finds out whether the unknown ones were written.
  if (changed + unknown.length === 0) {
    void showInformationMessage(sentence);
    return;
  }
  const written = keepsValues(request) ? { applied } : { rewrite: { request, report } };
  const revision = [...revisions].at(-1) ?? 0n;
  void (await services.recentWrites()).announce({ connectionId, generation, sentence, range, revision, ...written });
}

/** Keys that are missing at the end were deleted by other clients, or no longer have the text. */
function outcomesOf(
  { changed, left, outcome }: RewriteReport,
  count: number,
): ReadonlyMap<AppliedChange['outcome'], OutcomeGroup> {
  const groups = new Map<AppliedChange['outcome'], OutcomeGroup>();
  if (changed > 0) {
    groups.set('done', { count: changed });
  }
  for (const { why, ...group } of left) {
    if (why === 'leaseGone' || why === 'tooLarge' || why === 'unknown') {
      groups.set(why, group);
    }
  }
  const skipped = left.find(({ why }) => why === 'skipped')?.count ?? 0;
  const others = [...groups.values()].reduce((sum, group) => sum + group.count, skipped);
  const conflict = left.find(({ why }) => why === 'changed');
  const conflicts = outcome === 'done' ? Math.max(0, count - others) : (conflict?.count ?? 0);
  return conflicts > 0 ? groups.set('conflict', { ...conflict, count: conflicts }) : groups;
}
