/** Replaces leases that a cluster does not have, so that keys which expired together still do. */

import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import { groupBy } from '#core/base/collections';
import { Limiter, mapAtOnce } from '#core/base/concurrency';
import { throwIfUnanswered } from '#core/base/errors';
import type { CallOptions } from '#core/base/keyValue';
import { keepValue } from '#core/base/valueFile';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { EtcdStore } from '#core/etcd/etcdStore';
import type { ChangePlan, PlannedChange } from '#core/writes/changePlan';
import { durationText, keysText, numberText } from '#report/messageText';
import type { ApplyContext, ChangeOutcome, ChangeOverride, ClusterChange } from '../clusterChange';
import { optionName } from '../commandText';
import { applyingPlan, type PlanTexts } from './applyPlan';
import { isLeaseGone, type LeaseTimes, leaseNotes, readLeaseTimes } from './leaseNotes';
import type { ChangedCluster } from './shared/changedCluster';

export interface NewLeaseOptions {
  /** False if the user has not asked for new leases yet. */
  readonly isWanted: boolean;
  /** Returns the time to live of the new lease for a former one; undefined if it is unknown. */
  readonly findSeconds: (formerId: bigint) => number | undefined;
  /** Returns true if an earlier run can have granted this time for a former lease. By default, only `findSeconds`. */
  readonly fitsEarlierGrant?: (formerId: bigint, seconds: number) => boolean;
  /** Asks a person for the time of the leases whose time is unknown. @throws EtcdscopeError `cancelled`. */
  readonly askSeconds?: () => Promise<number>;
}

/** The seconds of each new lease, by the ID of the lease that it replaces. */
type NewLeases = ReadonlyMap<bigint, number>;

/** What the leases of a cluster mean for some changes. */
export interface LeasePlan {
  /** The times of the leases that exist or will be granted. */
  readonly leases: LeaseTimes;
  readonly granted: NewLeases;
  readonly written: readonly PlannedChange[];
  /** The other changes, whose leases do not exist. */
  readonly withoutLease: readonly PlannedChange[];
  /** For the question. */
  readonly lines: readonly string[];
}

/** Reads the leases that keys are to have, and decides which of the missing ones are replaced. */
export async function planLeases(
  store: EtcdReader,
  changes: readonly PlannedChange[],
  options: NewLeaseOptions | undefined,
  signal: AbortSignal | undefined,
): Promise<LeasePlan> {
  const existing = await readLeaseTimes(store, changes, signal);
  const missing = changes.filter(change => isLeaseGone(change, existing));
  const granted = chooseNewLeases(missing, options);
  const leases: LeaseTimes = new Map([...existing, ...granted]);
  const others = changes.filter(({ lease }) => !granted.has(lease));
  return {
    leases,
    granted,
    written: changes.filter(change => !isLeaseGone(change, leases)),
    withoutLease: missing.filter(({ lease }) => !granted.has(lease)),
    lines: [...describeNewLeases(changes, granted), ...leaseNotes(others, existing)],
  };
}

function chooseNewLeases(missing: readonly PlannedChange[], options: NewLeaseOptions | undefined): NewLeases {
  const leases = new Map<bigint, number>();
  for (const { lease } of missing) {
    const seconds = options?.isWanted ? options.findSeconds(lease) : undefined;
    if (seconds !== undefined) {
      leases.set(lease, seconds);
    }
  }
  return leases;
}

/**
 * Returns the leases that an earlier import of the same file has granted, by the former leases. Otherwise, a repeated
 * import would take its own keys for those of running processes, and give the rest of a group a different lease. Such a
 * lease was granted for exactly the time that this import would grant, and has only keys of one former lease, with the
 * values of the file.
 */
export async function findReplacedLeases(
  { leases }: EtcdReader,
  changes: readonly PlannedChange[],
  { findSeconds, fitsEarlierGrant = (id, seconds) => seconds === findSeconds(id) }: NewLeaseOptions,
  { signal }: CallOptions,
): Promise<ReadonlyMap<bigint, bigint>> {
  const alike = changes.filter(
    ({ lease, value, before }) => lease !== 0n && before?.lease && value && equalBytes(before.value, value),
  );
  const groups = groupBy(alike, ({ lease }) => lease);
  const existing = await leases.findAll(groups.keys(), { signal });
  const byCurrent = new Map<bigint, { readonly former: bigint; readonly count: number }>();
  for (const [former, group] of groups) {
    const [current, other] = new Set(group.map(({ before }) => before?.lease ?? 0n));
    if (current !== undefined && other === undefined && !existing.has(former)) {
      byCurrent.set(current, { former, count: group.length });
    }
  }
  const ids = [...byCurrent.keys()];
  // etcd shows the keys of a lease only to a user who can read all of them.
  const read = await leases.readAll(ids, { signal, withKeys: true, maxLeases: ids.length }).catch(throwIfUnanswered);
  const replaced = new Map<bigint, bigint>();
  for (const { id, granted, keys } of read?.leases ?? []) {
    const { former = 0n, count } = byCurrent.get(id) ?? {};
    if (keys.length === count && fitsEarlierGrant(former, granted)) {
      replaced.set(former, id);
    }
  }
  return replaced;
}

/** Returns the lines of a question about the new leases. */
function describeNewLeases(changes: readonly PlannedChange[], leases: NewLeases): readonly string[] {
  if (leases.size === 0) {
    return [];
  }
  const attached = changes.filter(({ lease }) => leases.has(lease));
  const shortest = [...leases.values()].reduce((one, other) => Math.min(one, other));
  return [
    l10n.t(
      'New leases: {0}, one for each lease that this cluster does not have. No client renews them, so their keys are DELETED when they expire: {1}. The first lease expires in {2}.',
      numberText(leases.size),
      keysText(attached.length),
      durationText(shortest * 1000),
    ),
  ];
}

/**
 * Returns the offer to plan a change again, with new leases.
 * @param omitted The changes that are not written, because their leases do not exist.
 */
export function offerNewLeases(
  omitted: readonly PlannedChange[],
  options: NewLeaseOptions,
  plan: (options: NewLeaseOptions) => Promise<ClusterChange>,
): ChangeOverride {
  const { findSeconds, askSeconds } = options;
  const hasAllTimes = omitted.every(({ lease }) => findSeconds(lease) !== undefined);
  return {
    label: l10n.t('Grant New Leases…'),
    advice: hasAllTimes
      ? l10n.t('To grant a new lease for each lease that does not exist, use {0}.', optionName('newLeases'))
      : l10n.t(
          'The file lacks the time to live of leases that do not exist. To grant a new lease for each of them, use {0} with a time, such as 10m.',
          optionName('ttl'),
        ),
    plan: async () => {
      const asked = hasAllTimes ? undefined : await askSeconds?.();
      return plan({ ...options, isWanted: true, findSeconds: id => findSeconds(id) ?? asked });
    },
  };
}

const maxCallsTogether = 16;

/** Grants the new leases, and carries out a plan with them in place of the former ones. */
export async function applyWithNewLeases(
  cluster: ChangedCluster,
  { plan, leases, texts }: { readonly plan: ChangePlan; readonly leases: NewLeases; readonly texts: PlanTexts },
  context: ApplyContext,
): Promise<ChangeOutcome> {
  const store = await context.writer(cluster);
  const granted = await grantLeases(store, leases, context.signal);
  const onDecided = (possiblyWritten: readonly PlannedChange[]) => {
    const used = new Set(possiblyWritten.map(({ lease }) => lease));
    return revokeUnused(
      store,
      [...granted.values()].filter(id => !used.has(id)),
    );
  };
  return applyingPlan(cluster, withGrantedLeases(plan, granted), texts, onDecided).apply(context);
}

/** @param granted The new IDs by those in the plan. */
export function withGrantedLeases(plan: ChangePlan, granted: ReadonlyMap<bigint, bigint>): ChangePlan {
  const originals = new Map<PlannedChange, PlannedChange>();
  for (const change of plan.changes) {
    const lease = granted.get(change.lease);
    originals.set(lease === undefined ? change : keepValue({ ...change, lease }), change);
  }
  const { groupOf } = plan;
  return {
    ...plan,
    changes: [...originals.keys()],
    groupOf: groupOf && (change => groupOf(originals.get(change) ?? change)),
  };
}

/** Returns the new IDs by the former ones. If one cannot be granted, it revokes the others, which have no keys yet. */
export async function grantLeases(
  store: EtcdStore,
  leases: NewLeases,
  signal: AbortSignal | undefined,
): Promise<ReadonlyMap<bigint, bigint>> {
  const limiter = new Limiter(maxCallsTogether);
  const granted = new Map<bigint, bigint>();
  const errors: unknown[] = [];
  const grant = async (formerId: bigint, seconds: number) => {
    if (errors.length === 0) {
      granted.set(formerId, await store.leases.grant(seconds));
    }
  };
  await Promise.all(
    Array.from(leases, lease => limiter.run(() => grant(...lease), signal).catch(error => errors.push(error))),
  );
  if (errors.length > 0) {
    await revokeUnused(store, [...granted.values()]);
    throw errors[0];
  }
  return granted;
}

/** Stops at the first failure, because an empty lease does no harm, and expires anyway. */
export async function revokeUnused({ leases }: EtcdStore, ids: readonly bigint[]): Promise<void> {
  await mapAtOnce(ids, maxCallsTogether, id => leases.revoke(id)).catch(() => undefined);
}
