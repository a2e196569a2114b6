import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import { latin1FromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions } from '#core/base/keyValue';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { HeldStates } from '#core/keyspace/heldStates';
import { keyText } from '#core/keyspace/keyText';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { mustStayAsWritten } from '#core/restoration/checkRestored';
import {
  carryOutRestoration,
  type FormerKey,
  groupsOfRestoration,
  planRestoration,
  type RestorationPlan,
  restorationPages,
} from '#core/restoration/restoration';
import { findRestoreObstacles, type Obstacles } from '#core/restoration/restoreObstacles';
import type { AppliedChange } from '#core/writes/applyChanges';
import { runWithJournal } from '#core/writes/changeJournal';
import { revisionsOf } from '#core/writes/revisionList';
import { hasApiServer } from '#core/writes/runningApiServers';
import { settleChanges } from '#core/writes/settleChanges';
import { namesOf } from '#report/keyInput';
import { keysText, numberText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import type { RunContext } from '../../capability';
import type { ApplyContext } from '../../clusterChange';
import {
  type ChangeOutcome,
  type ClusterChange,
  type Lines,
  noChange,
  questionOf,
  refusedChange,
} from '../../clusterChange';
import { writeOf } from '../../keys/applyPlan';
import { outcomeSentences } from '../../keys/outcomeSentences';
import type { KeyPlan } from '../../keys/plans/keyPlan';
import { recoveryNoteOf } from '../../keys/recoveryNote';
import { takenOverText, takeOver, withHeld } from '../../keys/runningProcesses';
import { type ChangedCluster, withReason } from '../../keys/shared/changedCluster';
import { bypassLine, connectionLine } from '../../keys/shared/changeLines';
import { corruptionLines, isFromOtherCluster } from '../../keys/shared/changeSource';
import { withoutOwnerText } from '../../keys/shared/omittedObjects';
import type { ChosenPart } from '../../keys/shared/planChoices';
import { writesOfRestoration } from '../../keys/shared/plannedWrites';
import { canUndo } from '../../keys/shared/undoableWrite';
import { type GateOptions, gateChange, withWarnings } from '../../keys/writeGate';
import { overreachOfKeys } from '../../prefixNeighbor';
import type { Source } from '../../source';
import { withHeldStates } from '../../source';
import type { ComparisonRequest } from '../compare/comparisonRequest';
import type { ListedDifference } from '../compare/differenceList';
import {
  classifyDifferences,
  isHeld,
  type KeyRestorePlan,
  leaseToRestore,
  leftOutTexts,
  lostTexts,
  planWithout,
} from './classifyDifferences';
import { terminatingNamespaceRefusal } from './restoreCheckTexts';
import { doubtLines } from './restoreNotes';
import { restoreObstacleTexts } from './restoreObstacleTexts';
import { existingLeases, sidesOf, sourceLine } from './restoreSource';

export interface ComparedKeys extends Pick<ComparisonRequest, 'prefix'>, Pick<GateOptions, 'skipValidation'> {
  /** True if each key is read at the revision before its own deletion. */
  readonly findsDeletedKeys?: boolean;
  readonly differences: readonly ListedDifference[];
  /** What the comparison could not include. */
  readonly notes: Lines;
  /**
   * The uids that an interrupted restoration has written. The key of an owner cannot always be derived from its kind.
   */
  readonly uids?: ReadonlyMap<string, string>;
  /** True to also restore keys that now have a different lease. */
  readonly overwriteLeased?: boolean | undefined;
}

export interface RestorationOutcome extends ChangeOutcome {
  readonly restored?: {
    readonly applied: readonly AppliedChange[];
    readonly uids: ReadonlyMap<string, string>;
    /** Objects that were written without their owner references. */
    readonly withoutOwner: readonly Uint8Array[];
    /** Returns the keys that remain to be restored. Set if an error has interrupted the restoration. */
    readonly rest: (() => Promise<ComparedKeys>) | undefined;
  };
}

export type KeysRestoration = ClusterChange<RestorationOutcome>;

/** The inputs and the plans of a restoration. */
interface Planned {
  readonly cluster: ChangedCluster;
  readonly source: Source;
  readonly compared: ComparedKeys;
  readonly plan: KeyRestorePlan;
  readonly restoration: RestorationPlan;
}

/**
 * Returns the restoration of many keys. Keys that only the cluster has stay, and a key that was written since the
 * comparison is left alone.
 */
export async function bulkRestoration(
  cluster: ChangedCluster,
  source: Source,
  compared: ComparedKeys,
  context: RunContext,
): Promise<KeysRestoration> {
  const { signal } = context;
  const { differences, notes, uids = [], overwriteLeased } = compared;
  const formerLeases = differences.flatMap(({ left, right }) => leaseToRestore(left, right) ?? []);
  const all = classifyDifferences(
    differences,
    await existingLeases(cluster, source, formerLeases),
    cluster.etcdPrefixes,
    overwriteLeased,
  );
  const { from, to } = sidesOf(cluster, source);
  const found = await planRestoration(from, cluster.store, [...all.deleted, ...all.changed].map(formerKeyOf), {
    signal,
  });
  const restoration = { ...found, uids: new Map([...uids, ...found.uids]) };
  const plan = planWithout(all, restoration);
  const planAll = () => bulkRestoration(cluster, source, { ...compared, overwriteLeased: true }, {});
  const override = plan.held.length > 0 ? takeOver(planAll) : undefined;
  if (plan.deleted.length + plan.changed.length === 0) {
    if (found.hasEndingNamespace) {
      return terminatingNamespaceRefusal();
    }
    const [reason] = leftOutTexts(plan);
    const gaps = [...notes, ...(await corruptionLines(source))];
    const hasFailed = override !== undefined || gaps.some(Boolean) || lostTexts(plan).length > 0;
    return {
      ...(hasFailed ? refusedChange : noChange)(l10n.t('There is nothing to restore.'), reason, ...gaps),
      override,
    };
  }
  const planned = { cluster, source, compared, plan, restoration };
  const change = {
    ...(await prepareChange(planned, await findRestoreObstacles(from, to, restoration, { signal }))),
    override,
  };
  const writes = writesOfRestoration(from, to.reader, restoration);
  const without = (isBlocked: (key: Uint8Array) => boolean) =>
    bulkRestoration(
      cluster,
      source,
      { ...compared, differences: differences.filter(({ key }) => !isBlocked(key)) },
      context,
    );
  const origin = (await isFromOtherCluster(cluster, source)) ? 'copied' : 'former';
  return gateChange(cluster, { change, writes, origin, without }, { signal, skipValidation: compared.skipValidation });
}

async function prepareChange(planned: Planned, obstacles: Obstacles, isAskedAgain = false): Promise<KeysRestoration> {
  const { cluster, source, compared, plan, restoration } = planned;
  const { deleted, changed } = plan;
  const wanted = [...changed, ...deleted];
  const isOther = await isFromOtherCluster(cluster, source);
  const { lines: obstacleLines, conflicting } = restoreObstacleTexts(obstacles, cluster.etcdPrefixes);
  const corruption = await corruptionLines(source);
  const wantedKeys = wanted.map(({ key }) => key);
  const neighbor = await overreachOfKeys(cluster, compared.prefix, wantedKeys);
  const lines = [
    isOther && l10n.t('⚠ THESE KEYS ARE FROM A DIFFERENT CLUSTER.'),
    connectionLine(cluster.configuration),
    isAskedAgain && l10n.t('⚠ ASKED AGAIN, because volumes or addresses have changed in the meantime.'),
    neighbor && `⚠ ${neighbor}`,
    ...corruption,
    ...compared.notes,
    ...obstacleLines,
    ...(await planLines(planned, wanted)),
  ];
  // An operator that finds its Secret gone can set a new password in the system that it manages.
  const overreach =
    obstacles.ownersUnknown.length > 0
      ? l10n.t('Operators can replace the objects that cannot be decrypted, and set new passwords.')
      : neighbor;
  const omissions = [...corruption, ...compared.notes.flatMap(note => note || []), ...lostTexts(plan)];
  const count = numberText(wanted.length);
  const one = deleted.length === 0 ? l10n.t('Overwrite 1 Key') : l10n.t('Restore 1 Key');
  const several = deleted.length === 0 ? l10n.t('Overwrite {0} Keys', count) : l10n.t('Restore {0} Keys', count);
  const conflicts = new Set(conflicting.map(keyText));
  const free = wantedKeys.filter(key => !conflicts.has(keyText(key)));
  const presets = presentItems([
    free.length > 0 &&
      free.length < wanted.length && { label: l10n.t('Without Conflicts'), keys: free, isDefault: true },
    deleted.length > 0 &&
      changed.length > 0 && { label: l10n.t('Only Deleted Keys'), keys: deleted.map(({ key }) => key) },
  ]);
  return {
    choices: {
      verb: l10n.t('Restore'),
      presets,
      narrow: (part, options) => partOfRestoration(cluster, source, { compared, part }, options),
    },
    effects: wanted.map(({ key, kind }) => ({ action: kind === 'changed' ? 'overwrite' : 'create', key })),
    plan: keyPlanOf(planned, wanted, obstacles),
    omissions,
    isPartial: plan.held.length > 0,
    ...questionOf(cluster.configuration, {
      question: l10n.t('Restore {0}?', keysText(wanted.length)),
      confirmLabel: wanted.length === 1 ? one : several,
      lines,
      extent: {
        existingKeys: changed.length,
        isFromOtherCluster: isOther,
        isCorrupted: source.kind === 'snapshot' && corruption.length > 0,
        overreach,
      },
    }),
    task: l10n.t('Restoring {0}', keysText(wanted.length)),
    apply: async context => {
      const { from, to } = sidesOf(cluster, source);
      // A volume can be deleted while the question is open.
      const now = await findRestoreObstacles(from, to, restoration, { signal: context.signal });
      if (!isDeepStrictEqual(restoreObstacleTexts(now, to.reader.etcdPrefixes).lines, obstacleLines)) {
        const sentence = l10n.t('Nothing was written: volumes or addresses have changed in the meantime.');
        return { level: 'warning', sentence, changedQuestion: await prepareChange(planned, now, true) };
      }
      const held = plan.held.map(({ key }) => key);
      const outcome = withHeld(await restore(planned, wanted, now, context), held);
      return withWarnings(outcome, omissions);
    },
  };
}

/** Returns the restoration of the keys and the fields that a person has chosen. */
export async function partOfRestoration(
  cluster: ChangedCluster,
  source: Source,
  { compared, part }: { readonly compared: ComparedKeys; readonly part: ChosenPart },
  options: CallOptions,
): Promise<KeysRestoration> {
  const differences = compared.differences.filter(({ key }) => !part.omitted.has(latin1FromBytes(key)));
  // A value with only some former fields is restored as if the source had always had it.
  const held = new HeldStates(Number.POSITIVE_INFINITY);
  for (const { key, right, leftRevision } of differences) {
    const value = part.values.get(latin1FromBytes(key));
    if (value && right) {
      held.add({ ...right, key, value, modRevision: 1n }, leftRevision);
    }
  }
  const chosen = withHeldStates(source, part.values.size > 0 ? held : undefined);
  return bulkRestoration(cluster, chosen, { ...compared, differences }, options);
}

function keyPlanOf(
  { cluster, source, restoration }: Planned,
  chosen: readonly ListedDifference[],
  { bindings }: Obstacles,
): KeyPlan {
  const bound = { ...restoration, bindings };
  return {
    cluster,
    count: chosen.length,
    groupOf: groupsOfRestoration(bound),
    async *pages(options) {
      // A key that has changed since the comparison is no row, because it is left alone.
      for await (const { changes } of restorationPages(sidesOf(cluster, source).from, cluster.store, bound, options)) {
        yield changes;
      }
    },
  };
}

async function planLines(
  { cluster, source, compared, plan }: Planned,
  wanted: readonly ListedDifference[],
): Promise<Lines> {
  const { deleted, changed } = plan;
  const deletedLater = deleted.filter(({ isAfterEnd }) => isAfterEnd).length;
  const leased = changed.filter(({ left }) => left?.lease).length;
  const permanent = changed.filter(({ left, right }) => !left?.lease && right?.lease).length;
  const takenOver = changed.filter(isHeld).map(({ key }) => key);
  const expiring = deleted.filter(({ left }) => left !== undefined && left.lease !== 0n).length;
  const remnants = wanted.filter(({ isRemnant }) => isRemnant);
  const isKubernetes = bypassLine(wanted, cluster.etcdPrefixes) !== undefined;
  // `kubectl apply` is not recommended for volume claims: only a direct write keeps the uids that volumes refer to.
  const isApplySafer =
    isKubernetes &&
    !wanted.some(({ key }) => describeRegistryKey(key, cluster.etcdPrefixes)?.resource === 'persistentvolumeclaims') &&
    (await hasApiServer(cluster.store, wanted));
  return [
    ...doubtLines(wanted),
    compared.findsDeletedKeys
      ? deletedLater + remnants.length < deleted.length && l10n.t('Each key as it was before its deletion.')
      : sourceLine(source, wanted[0]?.leftRevision ?? 0n),
    deletedLater > 0 &&
      l10n.t('Deleted after the file was saved, so that later changes are lost: {0}.', keysText(deletedLater)),
    deleted.length > 0 && l10n.t('Created again: {0}.', keysText(deleted.length)),
    expiring > 0 && l10n.t('Created again with their leases, and DELETED when these expire: {0}.', keysText(expiring)),
    changed.length > 0 && l10n.t('Overwritten with their former values: {0}.', keysText(changed.length)),
    leased > 0 && l10n.t('DELETED when their leases expire: {0}.', keysText(leased)),
    permanent > 0 && l10n.t('No longer expire: {0}.', keysText(permanent)),
    takenOver.length > 0 && takenOverText(takenOver),
    ...leftOutTexts(plan),
    isKubernetes &&
      l10n.t(
        'This writes directly to etcd, bypassing the API server: deleted objects return with their old status, and usually with new uids.',
      ),
    isApplySafer &&
      l10n.t('The API server is running, so kubectl apply is safer: cancel, and choose {0}.', nameCommand('manifests')),
  ];
}

async function restore(
  { cluster, source, compared, restoration }: Planned,
  chosen: readonly ListedDifference[],
  { bindings }: Obstacles,
  { signal, progress, writer }: ApplyContext,
): Promise<RestorationOutcome> {
  const { configuration } = cluster;
  const store = await writer(cluster);
  const { parts } = restoration;
  const keys = parts.flat().map(({ key, expectedModRevision: modRevision }) => ({ key, modRevision }));
  const task = l10n.t('Restoring {0}', keysText(chosen.length));
  const { applied, compacted, reason } = await runWithJournal(
    store,
    { connectionId: configuration.id, task, keys, isRepeatable: true },
    () =>
      carryOutRestoration(
        sidesOf(cluster, source).from,
        store,
        { ...restoration, bindings },
        { signal, onProgress: done => progress?.(done / chosen.length) },
      ),
  );
  const range = prefixRange(compared.prefix);
  const write = writeOf(applied, range);
  const { applied: written = [], revision = 0n } = write ?? {};
  const done = applied.filter(({ outcome }) => outcome === 'done').length;
  const conflicts = applied.filter(({ outcome }) => outcome === 'conflict').map(({ change }) => change.key);
  const withoutOwner = written.flatMap(({ change, lacksOwner }) => (lacksOwner ? [change.key] : []));
  const sentences = [
    ...outcomeSentences(
      applied.filter(({ outcome }) => outcome !== 'conflict'),
      chosen.length,
      writtenText(applied, chosen.length, store.etcdPrefixes, cluster.isFollowed),
    ),
    conflicts.length > 0 &&
      l10n.t('Not restored, because another client has written them in the meantime: {0}.', namesOf(conflicts)),
    compacted.length > 0 &&
      l10n.t('Not restored, because their last usable values are no longer available: {0}.', namesOf(compacted)),
    withoutOwner.length > 0 &&
      !cluster.isFollowed &&
      withoutOwnerText(withoutOwner, l10n.t('Check their ownerReferences.')),
  ];
  const { uids } = restoration;
  const rest = async () => {
    // The outage can have ended this connection.
    const differences = await findRest(await writer(cluster), chosen, written);
    return { ...compared, differences, notes: [], uids };
  };
  return {
    level: done === chosen.length && withoutOwner.length === 0 ? 'good' : 'warning',
    sentence: withReason(cluster, sentences, reason),
    note: await recoveryNoteOf(applied, store.etcdPrefixes),
    logLine: `Restored ${done} of ${chosen.length} keys on ${configuration.id}, revision ${revision}`,
    changed: [range],
    undo: canUndo(written.map(({ change }) => change)) ? write : undefined,
    revisions: revisionsOf(applied),
    restored: { applied, uids, withoutOwner, rest: reason && rest },
  };
}

/**
 * Returns the sentence that reports written keys. For Kubernetes objects it says "wrote" and not "restored", because a
 * controller can still delete them.
 */
export function writtenText(
  applied: readonly AppliedChange[],
  all: number,
  etcdPrefixes: EtcdPrefixes,
  isFollowed = true,
): string {
  const done = applied.filter(({ outcome }) => outcome === 'done');
  const counts = [numberText(done.length), keysText(all)] as const;
  if (!done.some(({ change }) => mustStayAsWritten(change, etcdPrefixes))) {
    return l10n.t('Restored {0} of {1}.', ...counts);
  }
  return isFollowed
    ? l10n.t('Wrote {0} of {1}. If Kubernetes removes them within a minute, a warning follows.', ...counts)
    : l10n.t('Wrote {0} of {1}.', ...counts);
}

/**
 * Returns the differences that an interrupted restoration has left: keys that were not written, and objects without
 * their owners.
 */
async function findRest(
  store: EtcdReader,
  differences: readonly ListedDifference[],
  written: readonly AppliedChange[],
): Promise<readonly ListedDifference[]> {
  const settled = await settleChanges(store, written);
  const states = new Map(
    written.map(({ change: { key, lease }, lacksOwner }, index) => [
      keyText(key),
      { lease, lacksOwner, revision: settled[index]?.revision },
    ]),
  );
  return differences.flatMap(difference => {
    const { revision, lease = 0n, lacksOwner } = states.get(keyText(difference.key)) ?? {};
    if (revision === undefined) {
      return [difference];
    }
    const right = { createRevision: revision, modRevision: revision, version: 1n, lease };
    return lacksOwner ? [{ ...difference, kind: 'changed', right }] : [];
  });
}

function formerKeyOf({ key, left, leftRevision, right, rightRevision }: ListedDifference): FormerKey {
  const lease = leaseToRestore(left, right);
  return {
    key,
    revision: leftRevision,
    expectedModRevision: BigInt(right?.modRevision ?? 0),
    shownAt: rightRevision,
    ...(lease !== undefined && { lease }),
  };
}

/** Says how many differences a restoration or a copy cannot include, because the comparison does not list them. */
export function unlistedText(unlisted: number): string | undefined {
  return unlisted > 0
    ? l10n.t(
        'NOT INCLUDED, because there are too many differences: {0}. Compare again afterwards, or choose one directory at a time.',
        keysText(unlisted),
      )
    : undefined;
}

/** Says that a restoration lacks the keys that the user cannot read. */
export function limitedText(): string {
  return l10n.t('⚠ NOT INCLUDED: the keys that you cannot read. A namespace can be incomplete without them.');
}
