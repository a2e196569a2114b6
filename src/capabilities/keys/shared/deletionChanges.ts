import * as l10n from '@vscode/l10n';
import { EtcdscopeError, throwIfAborted, throwUnless } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { type KeyspaceReader, readerAtRevision } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { compareWithKeySample, deleteSampled, type KeySample, sampleKeys } from '#core/keyspace/sampleKeys';
import { walkValues } from '#core/keyspace/walkValues';
import { describeRegistryKey, registryPrefixes } from '#core/kubernetes/registryPath';
import { applyChanges } from '#core/writes/applyChanges';
import { runWithJournal } from '#core/writes/changeJournal';
import {
  type ChangePlan,
  type ChangeRebase,
  type PlannedChange,
  withCurrentStates,
  withoutValue,
} from '#core/writes/changePlan';
import { isUnchangedSinceShown, rebaseIgnoringStatus, writeIgnoringStatus } from '#core/writes/concurrentChanges';
import { holdsWatchedObjects } from '#core/writes/distinctRevisions';
import { knownStatesOf } from '#core/writes/knownStates';
import { planDeletion } from '#core/writes/planDeletion';
import { revisionsOf } from '#core/writes/revisionList';
import { sparedKeys } from '#core/writes/sparedKeys';
import { expectedState } from '#core/writes/writeAttempts';
import { namesOf, quoted } from '#report/keyInput';
import { keysText, numberText, shortened } from '#report/messageText';
import type { ChangeControl } from '../../clusterChange';
import {
  type ChangeOutcome,
  type ClusterChange,
  noChange,
  questionOf,
  refusedChange,
  routine,
} from '../../clusterChange';
import { zeroDelimitedText } from '../../keyContent';
import { knownRegistries } from '../../knownRegistries';
import { prefixOverreach } from '../../prefixNeighbor';
import { applyingPlan, singleOutcome, writeOf } from '../applyPlan';
import { outcomeSentences } from '../outcomeSentences';
import { type PageOptions, planOf, singlePlan } from '../plans/keyPlan';
import { describeReachedDirectories } from '../reachedDirectories';
import { lockLine } from '../runningProcesses';
import { type ChangedCluster, objectReader, undoLine, withReason } from './changedCluster';
import {
  connectionLine,
  deletedList,
  deleteLabel,
  keyMaterialLine,
  kubernetesLine,
  maxListedKeys,
} from './changeLines';
import { containerRefusal } from './containerRefusal';
import { chosenChanges } from './planChoices';
import { canUndo, maxUndoBytes, type UndoableWrite } from './undoableWrite';

const resourcesWithEntries: ReadonlySet<string> = new Set(['secrets', 'configmaps']);

/** The maximum number of keys to delete one by one. Each needs about 300 bytes of memory. */
export const maxDeletedOneByOne = 500_000;
/** The number of keys of a prefix among which holders of locks are found. */
const maxLockKeys = 5000;
/** The maximum number of keys of a prefix whose values are kept for Undo. */
const maxKeptForUndo = 20_000;

/**
 * Returns the deletion of a key. Its `apply` throws `key.conflict` if more than a status has changed.
 * @param isAskedAgain True if the key was changed since the last question.
 */
export async function keyDeletion(
  cluster: ChangedCluster,
  current: KeyValue,
  isAskedAgain = false,
): Promise<ClusterChange> {
  const { configuration, etcdPrefixes } = cluster;
  const { key, modRevision, lease } = current;
  const refusal = await containerRefusal(cluster, { keys: [key] });
  if (refusal) {
    return refusal;
  }
  const revision = numberText(modRevision);
  // In Kubernetes, an entry of these objects is also called a key.
  const hasEntries = resourcesWithEntries.has(describeRegistryKey(key, etcdPrefixes)?.resource ?? '');
  const question = questionOf(configuration, {
    question: l10n.t('Delete the key {0}?', quoted(key)),
    confirmLabel: l10n.t('Delete Key'),
    lines: [
      routine(connectionLine(configuration)),
      hasEntries && l10n.t('This deletes the WHOLE object, with all its entries.'),
      isAskedAgain
        ? l10n.t('It was changed at revision {0} in the meantime. Nothing has been deleted yet.', revision)
        : routine(l10n.t('Last changed at revision {0}.', revision)),
      routine(lease !== 0n && l10n.t('It has a lease and is deleted automatically when the lease expires.')),
      await lockLine(cluster.store, [current]),
      keyMaterialLine([current], etcdPrefixes),
      kubernetesLine([key], etcdPrefixes),
      routine(undoLine(cluster, 'memory')),
    ],
    extent: { existingKeys: 1 },
  });
  return {
    effects: [{ action: 'delete', key }],
    plan: singlePlan(cluster, { key, lease, before: current }),
    ...question,
    apply: async ({ writer }) => {
      const store = await writer(cluster);
      const deleted = await writeIgnoringStatus(objectReader(cluster, store), current, state =>
        store.delete(key, expectedState(state)),
      );
      const summary = l10n.t('Deleted {0} (revision {1})', keyText(key), String(deleted.revision));
      return { ...(await singleOutcome(cluster, key, deleted, l10n.t('Deleted {0}.', quoted(key)))), summary };
    },
  };
}

/**
 * Returns the deletion of the keys of a plan, one by one. Keys that are written after the question stay.
 * @param notes Additional lines for the question.
 */
export async function plannedDeletion(
  cluster: ChangedCluster,
  plan: ChangePlan,
  notes: readonly string[] = [],
): Promise<ClusterChange> {
  const keys = plan.changes.map(({ key }) => key);
  const states = plan.changes.flatMap(({ before }) => before ?? []);
  const leased = states.filter(({ lease }) => lease !== 0n).map(({ key }) => key);
  if (keys.length === 0) {
    return noChange(l10n.t('These keys were already deleted.'));
  }
  const refusal = await containerRefusal(cluster, { keys });
  if (refusal) {
    return refusal;
  }
  return {
    effects: keys.map(key => ({ action: 'delete', key })),
    plan: planOf(cluster, plan.changes),
    choices: {
      verb: l10n.t('Delete'),
      narrow: part => plannedDeletion(cluster, { ...plan, changes: chosenChanges(plan.changes, part) }, notes),
    },
    ...questionOf(cluster.configuration, {
      question: l10n.t('Delete {0}?', keysText(keys.length)),
      confirmLabel: deleteLabel(keys.length),
      lines: [
        routine(connectionLine(cluster.configuration)),
        ...notes,
        leased.length > 0 && l10n.t('These keys have a lease, so running clients may use them: {0}.', namesOf(leased)),
        await lockLine(cluster.store, states),
        keyMaterialLine(states, cluster.etcdPrefixes),
        kubernetesLine(keys, cluster.etcdPrefixes),
        undoLine(cluster, canUndo(plan.changes) && 'memory'),
      ],
      list: deletedList(keys),
      extent: { existingKeys: keys.length },
    }),
    ...applyingPlan(
      cluster,
      { ...plan, rebase: rebaseIgnoringStatus(objectReader(cluster).codec) },
      {
        task: l10n.t('Deleting keys'),
        done: (count, all, example) =>
          example
            ? l10n.t('Deleted {0} of {1}, such as {2}.', count, all, quoted(example))
            : l10n.t('Deleted {0} of {1}.', count, all),
      },
    ),
  };
}

/**
 * Returns the deletion of all keys with a prefix. Its `apply` throws `key.conflict`, and deletes nothing, if keys were
 * written since.
 */
export async function prefixDeletion(cluster: ChangedCluster, prefix: Uint8Array): Promise<ClusterChange> {
  const { configuration, store } = cluster;
  const sample = await sampleKeys(store, prefix, maxListedKeys, { withValues: true });
  const { keys, count } = sample;
  if (count === 0) {
    return noChange(
      prefix.length === 0
        ? l10n.t("'{0}' has no keys.", shortened(configuration.name))
        : l10n.t('There are no keys with the prefix {0}.', quoted(prefix)),
      await zeroDelimitedText(store, prefix),
    );
  }
  const refusal = await containerRefusal(cluster, { prefix });
  if (refusal) {
    return refusal;
  }
  const kubernetes = kubernetesLine([prefix, ...keys], cluster.etcdPrefixes);
  const { keyValues: first } = await store.range({ ...prefixRange(prefix), keysOnly: true, limit: maxLockKeys });
  const task = l10n.t('Deleting {0}', keysText(count));
  const kept = cluster.isFollowed ? await keepForUndo(store, prefix, sample) : undefined;
  const undoing = undoLine(cluster, kept ? 'memory' : 'history', Boolean(kubernetes));
  const overreach = await prefixOverreach(cluster, prefix);
  const registries = await knownRegistries(store).catch(() => registryPrefixes);
  const hasObjects = await holdsWatchedObjects(store, prefix, { some: keys, registries });
  return {
    effects: [{ action: 'delete', prefix, count }],
    plan: { cluster, count, isAtomic: !hasObjects, pages: options => deletedPages(store, prefix, sample, options) },
    choices: {
      verb: l10n.t('Delete'),
      narrow: async (part, options) => {
        if (count > maxDeletedOneByOne) {
          return refusedChange(tooManyText(maxDeletedOneByOne));
        }
        const pages: (readonly PlannedChange[])[] = [];
        for await (const page of deletedPages(store, prefix, sample, { ...options, skipsDeletedValues: !kept })) {
          pages.push(chosenChanges(page, part));
        }
        return plannedDeletion(cluster, { unchanged: 0, changes: pages.flat() });
      },
    },
    ...questionOf(configuration, {
      question: l10n.t('Delete {0}?', selectionText(prefix, count, configuration)),
      confirmLabel: deleteLabel(count),
      lines: [
        routine(connectionLine(configuration)),
        await describeReachedDirectories(store, prefix, count, configuration.delimiter ?? '/'),
        await lockLine(store, first),
        keyMaterialLine(first, cluster.etcdPrefixes),
        await zeroDelimitedText(store, prefix),
        count > maxLockKeys &&
          !kubernetes &&
          l10n.t('Only the first {0} were checked for locks and elections.', keysText(maxLockKeys)),
        kubernetes,
        // The summary has the revision, except for objects, each of which is deleted in its own revision.
        kubernetes ? undoing : routine(undoing),
      ],
      list: deletedList(keys, count),
      extent: { existingKeys: count, deletedPrefix: prefix, overreach },
    }),
    task,
    apply: async context => {
      const current = await context.writer(cluster);
      throwIfAborted(context.signal);
      const range = prefixRange(prefix);
      const undo = { range, deletedPrefix: prefix, deletedSample: knownStatesOf(sample) };
      const deletion = { store: current, prefix, sample, task, undo, kept };
      return { ...(await (hasObjects ? deleteObjects : deleteAtOnce)(cluster, deletion, context)), changed: [range] };
    },
  };
}

async function* deletedPages(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { revision }: KeySample,
  { signal, skipsDeletedValues: keysOnly = false }: PageOptions,
): AsyncGenerator<readonly PlannedChange[]> {
  for await (const { keyValues } of walkValues(reader, [prefix], { revision, keysOnly, signal })) {
    yield keyValues.map(state => ({
      key: state.key,
      lease: state.lease,
      before: keysOnly ? withoutValue(state) : state,
    }));
  }
}

interface ConfirmedDeletion {
  readonly store: EtcdStore;
  readonly prefix: Uint8Array;
  readonly sample: KeySample;
  readonly task: string;
  /** What Undo needs to read the values from the history. */
  readonly undo: Omit<UndoableWrite, 'revision'>;
  /** The deletion of each key with its value, at the revision of the sample; undefined if they are not kept. */
  readonly kept: readonly PlannedChange[] | undefined;
}

/**
 * Reads the values that Undo needs, because Kubernetes compacts the history within minutes. Returns undefined if they
 * are too many or too large to keep in memory.
 */
async function keepForUndo(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { count, revision }: KeySample,
): Promise<readonly PlannedChange[] | undefined> {
  if (count > maxKeptForUndo) {
    return undefined;
  }
  const limits = { maxKeys: count, maxValueBytes: maxUndoBytes };
  const plan = await planDeletion(readerAtRevision(reader, revision), [prefix], limits);
  return plan && canUndo(plan.changes) ? plan.changes : undefined;
}

async function deleteAtOnce(
  { configuration }: ChangedCluster,
  { store, prefix, sample, undo, kept }: ConfirmedDeletion,
): Promise<ChangeOutcome> {
  const { deleted, revision } = await deleteSampled({ reader: store, writer: store }, prefix, sample);
  const selection = selectionText(prefix, deleted, configuration);
  // If other clients have deleted some of the keys since the question, only the history shows which ones.
  const applied = kept?.length === deleted ? kept.map(change => ({ change, outcome: 'done' as const, revision })) : [];
  return {
    level: 'good',
    sentence: l10n.t('Deleted {0}.', selection),
    summary: l10n.t('Deleted {0} (revision {1})', selection, String(revision)),
    logLine: `Deleted ${deleted} keys below ${keyText(prefix)} on ${configuration.id}, revision ${revision}`,
    undo: writeOf(applied, undo.range) ?? { ...undo, revision, deletedCount: deleted },
    revisions: deleted > 0 ? [revision] : [],
  };
}

/**
 * Deletes each object in its own revision, so that the controllers of Kubernetes see it even if their watches are
 * interrupted. See `changePlan.ts`.
 */
async function deleteObjects(
  cluster: ChangedCluster,
  { store, prefix, sample, task, undo, kept }: ConfirmedDeletion,
  { signal, progress }: ChangeControl,
): Promise<ChangeOutcome> {
  const { configuration } = cluster;
  // The earlier revision shows whether this is the same cluster, although statuses have changed since.
  await compareWithKeySample(store, prefix, sample, { revision: sample.revision }).catch(error => {
    throwUnless(error, 'revision.compacted', 'revision.future');
    return compareWithKeySample(store, prefix, sample);
  });
  const limits = { maxKeys: maxDeletedOneByOne, maxValueBytes: kept ? maxUndoBytes : 0 };
  const plan = await planDeletion(store, [prefix], limits, { signal });
  if (!plan) {
    return { level: 'warning', sentence: tooManyText(maxDeletedOneByOne) };
  }
  const keys = plan.changes.flatMap(({ before }) => before ?? []);
  const shown = { ...objectReader(cluster, store), revision: sample.revision };
  const changed = keys.filter(({ modRevision }) => modRevision > sample.revision);
  for await (const [, current] of withCurrentStates(store, changed, { signal })) {
    if (current && !(await isUnchangedSinceShown(shown, current))) {
      throw new EtcdscopeError('key.conflict');
    }
  }
  const rebase: ChangeRebase = async (change, before) =>
    (await isUnchangedSinceShown(shown, before)) ? { ...change, before } : undefined;
  // Undo starts at this revision, so that it does not restore keys that other clients have deleted before.
  const revision = (store.history.known?.revision ?? sample.revision) + 1n;
  const { changes, reason } = await runWithJournal(
    store,
    { connectionId: configuration.id, task, keys, isRepeatable: true },
    () =>
      applyChanges(
        store,
        { ...plan, rebase },
        { signal, onProgress: done => progress?.(done / Math.max(1, keys.length)) },
      ),
  );
  const deleted = changes.filter(({ outcome }) => outcome === 'done').length;
  const all = selectionText(prefix, changes.length, configuration);
  const isWhole = deleted === changes.length;
  const write = writeOf(changes, undo.range);
  const fromHistory = write && { ...undo, revision, deletedCount: deleted, deletionSpared: sparedKeys(changes) };
  const done = isWhole ? l10n.t('Deleted {0}.', all) : l10n.t('Deleted {0} of {1}.', numberText(deleted), all);
  return {
    level: isWhole ? 'good' : 'warning',
    sentence: withReason(cluster, outcomeSentences(changes, changes.length, done), reason),
    logLine: `Deleted ${deleted} of ${changes.length} keys one by one on ${configuration.id}`,
    undo: canUndo(plan.changes) ? write : fromHistory,
    revisions: revisionsOf(changes),
  };
}

export function tooManyText(maxKeys: number): string {
  return l10n.t(
    'Nothing was deleted: together, at most {0} keys can be deleted. Delete large directories one at a time.',
    numberText(maxKeys),
  );
}

/** Returns the keys for a sentence: `4 keys with the prefix '/a/'`, or `all 705 keys of 'lab'`. */
function selectionText(prefix: Uint8Array, count: number, { name }: ConnectionConfiguration): string {
  if (prefix.length > 0) {
    return l10n.t('{0} with the prefix {1}', keysText(count), quoted(prefix));
  }
  return count === 1
    ? l10n.t("the only key of '{0}'", shortened(name))
    : l10n.t("all {0} of '{1}'", keysText(count), shortened(name));
}
