import * as l10n from '@vscode/l10n';
import { latin1FromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { AppliedChange } from '#core/writes/applyChanges';
import { runWithJournal } from '#core/writes/changeJournal';
import type { PlannedChange } from '#core/writes/changePlan';
import { rangeAround } from '#core/writes/changePlan';
import { Generations } from '#core/writes/generations';
import { keyPagesOf } from '#core/writes/keyPages';
import { lastOf } from '#core/writes/revisionList';
import { type Rewrite, type RewriteReport, type RewriteRequest, rewriteValues } from '#core/writes/rewriteValues';
import { keysText, numberText } from '#report/messageText';
import type { ApplyContext } from '../clusterChange';
import { type ChangeOutcome, type ClusterChange, type Lines, type PlanChoices, questionOf } from '../clusterChange';
import { groupSentences, type OutcomeGroup } from '../keys/outcomeSentences';
import { type ChangedCluster, objectReader, undoLine, withReason } from '../keys/shared/changedCluster';
import { bypassLine, connectionLine } from '../keys/shared/changeLines';
import { writesOfRewrite } from '../keys/shared/plannedWrites';
import { maxUndoBytes } from '../keys/shared/undoableWrite';
import { type GateOptions, gateChange } from '../keys/writeGate';
import type { PlannedReplacements, ReplacementRequest } from './shared/planReplacements';
import type { ValueReplacer } from './shared/replaceInValue';
import { skippedSentences } from './shared/skippedValues';

export interface ConfirmedReplacements extends RewriteRequest {
  /** The size of all values before and after, in bytes. */
  readonly bytes: number;
}

export interface Replacements {
  readonly planned: PlannedReplacements;
  readonly wanted: ReplacementRequest;
  readonly replacer: ValueReplacer;
  /** Returns the reader of the keys that the user can read. */
  readonly reader: () => Promise<KeyspaceReader>;
}

/** Returns the change that writes planned replacements. */
export function reviewedReplacement(
  cluster: ChangedCluster,
  { planned, wanted, replacer, reader }: Replacements,
  options: GateOptions,
): Promise<ClusterChange> {
  const { isConcerned = () => true, canWrite = () => true } = wanted;
  const rewrite: Rewrite = async keyValue => {
    const { key } = keyValue;
    if (!isConcerned(key) || !canWrite(key)) {
      return undefined;
    }
    const known = planned.recall(keyValue);
    if (known) {
      return known;
    }
    const result = await replacer.replace(keyValue);
    if (typeof result === 'object') {
      return result.value;
    }
    return result === 'skipped' ? result : undefined;
  };
  // The request stays in memory for Undo, which needs none of the remembered values.
  const { recall: _, ...request } = planned;
  return replacementChange(cluster, request, { rewrite, reader, notes: skippedSentences(planned.kept) }, options);
}

/** Returns true if the former values are kept in memory. Otherwise, Undo reads them from history. */
function keepsValues({ keys, count, bytes }: ConfirmedReplacements): boolean {
  return count === keys.length && bytes <= maxUndoBytes;
}

/**
 * Returns the change that writes the new values of keys that the user has reviewed.
 * @param reader returns the reader of the keys that the user can read.
 */
export async function replacementChange(
  cluster: ChangedCluster,
  request: ConfirmedReplacements,
  {
    rewrite: replace,
    reader,
    notes,
  }: { readonly rewrite: Rewrite; readonly reader: () => Promise<KeyspaceReader>; readonly notes: Lines },
  options: GateOptions = {},
): Promise<ClusterChange> {
  const { keys, prefix, count } = request;
  const { configuration } = cluster;
  const bypass = bypassLine(keys, cluster.etcdPrefixes);
  const task = l10n.t('Replacing in values');
  const question = questionOf(configuration, {
    question: l10n.t('Replace in {0}?', keysText(count)),
    confirmLabel: l10n.t('Replace'),
    lines: [
      connectionLine(configuration),
      bypass,
      ...notes,
      undoLine(cluster, keepsValues(request) ? 'memory' : 'history', bypass !== undefined),
    ],
    extent: { existingKeys: count },
  });
  const apply = async ({ signal, progress, writer }: ApplyContext): Promise<ChangeOutcome> => {
    const sides = { store: await writer(cluster), reader: await reader() };
    const continued = withGenerations(replace, new Generations(objectReader(cluster, sides.store)));
    const report = await runWithJournal(sides.store, { connectionId: configuration.id, task, keys, count }, () =>
      rewriteValues(sides, request, continued, {
        signal,
        keepsValues: keepsValues(request),
        onProgress: changed => progress?.(Math.min(1, changed / count)),
      }),
    );
    const { changed, unknown, applied, revisions, reason } = report;
    const skipped = report.left.find(({ why }) => why === 'skipped');
    const sentences = [
      ...groupSentences(
        outcomesOf(report, count),
        count,
        l10n.t('Replaced in {0} of {1}.', numberText(changed), keysText(count)),
      ),
      ...(skipped ? skippedSentences(new Map([['skipped', { count: skipped.count, first: [skipped.first] }]])) : []),
    ];
    const range = prefix ? prefixRange(prefix) : rangeAround(keys);
    const written = keepsValues(request) ? { applied } : { rewrite: { request, report } };
    return {
      level: changed === count ? 'good' : 'warning',
      sentence: withReason(cluster, sentences, reason),
      logLine: `Replaced in ${changed} of ${count} values on ${configuration.id}`,
      changed: [range],
      revisions,
      // Undo finds out whether the unknown ones were written.
      undo: changed + unknown.length > 0 ? { range, revision: lastOf(revisions), ...written } : undefined,
    };
  };
  const writes = writesOfRewrite(await reader(), request, replace);
  const rewrite = withGenerations(replace, new Generations(objectReader(cluster)));
  const pages = async function* (reading: CallOptions) {
    yield* rewrittenPages(await reader(), request, rewrite, reading);
  };
  const narrow: PlanChoices['narrow'] = ({ omitted, values }, reading) => {
    const chosenKeys = keys.filter(({ key }) => !omitted.has(latin1FromBytes(key)));
    const chosen: Rewrite = async before => {
      const name = latin1FromBytes(before.key);
      return omitted.has(name) ? undefined : (values.get(name) ?? replace(before));
    };
    const part = { ...request, keys: chosenKeys, count: count - omitted.size };
    return replacementChange(cluster, part, { rewrite: chosen, reader, notes }, { ...options, ...reading });
  };
  const choices = { verb: l10n.t('Replace in'), narrow };
  return gateChange(
    cluster,
    { change: { ...question, task, apply, choices, plan: { cluster, count, pages } }, writes, origin: 'edited' },
    options,
  );
}

async function* rewrittenPages(
  reader: KeyspaceReader,
  { prefix, keys, revision }: RewriteRequest,
  rewrite: Rewrite,
  { signal }: CallOptions,
): AsyncGenerator<readonly PlannedChange[]> {
  for await (const page of keyPagesOf(reader, { prefix, keys }, { revision, signal })) {
    const changes: PlannedChange[] = [];
    for (const before of page) {
      const value = await rewrite(before);
      if (typeof value === 'object') {
        changes.push({ key: before.key, before, value, lease: before.lease });
      }
    }
    yield changes;
  }
}

function withGenerations(replace: Rewrite, generations: Generations): Rewrite {
  return async before => {
    const value = await replace(before);
    return typeof value === 'object' ? generations.continue({ key: before.key, value }, before.value) : value;
  };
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
