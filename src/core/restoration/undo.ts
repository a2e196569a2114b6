/** Undoes a change. */

import { hexFromBytes } from '../base/bytes';
import type { EtcdscopeError } from '../base/errors';
import { hasCode, isEtcdscopeError } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { EtcdStore } from '../etcd/etcdStore';
import { walkValues } from '../keyspace/walkValues';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { AppliedChange, ChangeReport } from '../writes/applyChanges';
import { applyChanges } from '../writes/applyChanges';
import type { ChangePlan, PlannedChange } from '../writes/changePlan';
import { planChanges } from '../writes/changePlan';
import { FormerStates } from '../writes/formerStates';
import { Generations } from '../writes/generations';
import type { KnownState } from '../writes/knownStates';
import { checkHistory } from '../writes/knownStates';
import { replaceUids } from '../writes/replaceUids';
import { settleChanges } from '../writes/settleChanges';
import type { SparedKeys } from '../writes/sparedKeys';
import { isSpared } from '../writes/sparedKeys';
import { undoingFields } from '../writes/undoFields';
import type { UndoOptions, UndoResult } from '../writes/undoResult';
import { plainCodec } from '../writes/valueCodec';
import { applyReturning } from './applyReturning';
import { emptiedClaims } from './internal/claimedVolumes';
import { ownsClaims, takenClaims } from './internal/takenClaims';
import type { FormerKey } from './restoration';
import { carryOutRestoration, planRestoration } from './restoration';
import { findRestoreObstacles } from './restoreObstacles';
import { changeWithUids, returningChanges } from './returningChanges';

/**
 * Returns the plan that takes back what was done, except for keys whose former value was not kept. It overwrites
 * nothing that somebody else has written since. A deleted key that was created and deleted again in the meantime counts
 * as deleted.
 */
export function undoOf({ changes }: Pick<ChangeReport, 'changes'>): ChangePlan {
  return { unchanged: 0, changes: changes.flatMap(reversed) };
}

function reversed({ change, revision }: AppliedChange): readonly PlannedChange[] {
  if (revision === undefined || change.before?.isValueMissing) {
    return [];
  }
  const { key, before, value, lease, movedFrom } = change;
  const written = value && {
    key,
    value,
    lease,
    modRevision: revision,
    createRevision: before?.createRevision ?? revision,
    version: (before?.version ?? 0n) + 1n,
  };
  if (movedFrom && written) {
    return [{ key: movedFrom.key, value: movedFrom.value, lease: movedFrom.lease, movedFrom: written }];
  }
  return [
    { key, lease: before?.lease ?? 0n, ...(written && { before: written }), ...(before && { value: before.value }) },
  ];
}

/**
 * Takes back changes that were applied, also if their outcome was unknown then.
 * @throws {EtcdscopeError} `cluster.replaced` if the history of the cluster does not have the keys that were deleted:
 * nothing was written.
 */
export async function undoChanges(
  store: EtcdStore,
  report: Pick<ChangeReport, 'changes'>,
  { states = new FormerStates(), isMergeAccepted, ...options }: UndoOptions = {},
): Promise<UndoResult> {
  const { codec = plainCodec } = options;
  const generations = new Generations({ reader: store, codec });
  await settleEarlierUndo(store, states, options);
  const changes = await settleChanges(store, report.changes, options);
  const written = changes.filter(applied => reversed(applied).length > 0);
  // Objects of Kubernetes can have new uids since an earlier Undo.
  const planned = undoOf({ changes: written }).changes.map(change => changeWithUids(change, states.uids));
  const { changes: current } = await planChanges(store, planned, options);
  const found = new Map(current.map(({ key, before }) => [hexFromBytes(key), before]));
  const pending: { done: AppliedChange; isUnfinished: boolean | undefined; change: PlannedChange }[] = [];
  for (const [index, done] of written.entries()) {
    const change = planned[index] as PlannedChange;
    const name = hexFromBytes(change.key);
    const state = found.get(name);
    // Undoing a later change has written some keys again as they were: these count as unchanged.
    const isSame =
      state &&
      change.before &&
      states.revisionOf(state) === states.revisionOf(change.before) &&
      (await generations.isSameExceptGeneration(change.before, state.value));
    // An Undo that was interrupted can have brought back objects that still lack their owners.
    const former = done.change.before;
    const isUnfinished = state && former && !change.before && states.revisionOf(state) === states.revisionOf(former);
    const isRestored = !found.has(name) && !change.movedFrom;
    if (!isRestored) {
      const next = await generations.continueChange(isSame || isUnfinished ? { ...change, before: state } : change);
      pending.push({ done, isUnfinished, change: next });
    }
  }
  // Of a key that exists, the write itself compares the value.
  const deleted = pending.filter(({ change }) => !change.before).map(({ done }) => done);
  await checkHistory(store, deleted.flatMap(stateBefore), options);
  const claims = await planClaims(store, deleted, options);
  const returning = await returningChanges(store, [...pending, ...claims], options);
  states.addUids(returning.uids);
  const changesNow = returning.changes.map(({ change }) => change);
  const rebase = undoingFields(codec, generations, isMergeAccepted);
  const plan = { ...returning, changes: changesNow, unchanged: 0, rebase };
  const applied = await applyReturning(store, plan, { ...options, codec });
  const left = returning.changes
    .filter((_, index) => applied.changes[index]?.outcome !== 'done' || applied.changes[index].lacksOwner)
    .map(({ done }) => done);
  for (const [index, each] of applied.changes.entries()) {
    remember(states, each, returning.changes[index]?.done.change.before?.modRevision);
  }
  const result = resultOf(applied);
  const restored = result.restored + written.length - pending.length;
  const leftToKubernetes = pending.length + claims.length - returning.changes.length;
  return {
    ...result,
    restored,
    ...(returning.emptied.length > 0 && { emptied: returning.emptied }),
    ...(leftToKubernetes > 0 && { leftToKubernetes }),
    ...(left.length > 0 && { left }),
  };
}

/** Records that a write has brought back the state of a former revision, or may have. */
function remember(states: FormerStates, applied: AppliedChange, former: bigint | undefined): void {
  if (applied.planned) {
    // The key also has the changes of other clients.
    return;
  }
  if (former !== undefined && applied.revision !== undefined) {
    states.add(applied.change.key, applied.revision, former);
  } else if (former !== undefined && applied.outcome === 'unknown') {
    states.unconfirmed.set(applied, former);
  }
}

/** Otherwise, what an interrupted Undo has written would be taken for the write of another client. */
async function settleEarlierUndo(store: EtcdStore, states: FormerStates, options: CallOptions): Promise<void> {
  const formers = [...states.unconfirmed.values()];
  const settled = await settleChanges(store, [...states.unconfirmed.keys()], options);
  for (const [index, applied] of settled.entries()) {
    remember(states, applied, formers[index]);
  }
  states.unconfirmed.clear();
}

/** Returns the changes that bring back the volume claims that Kubernetes has deleted with their owners. */
async function planClaims(store: EtcdStore, deleted: readonly AppliedChange[], options: CallOptions) {
  const states = deleted.flatMap(({ change: { before } }) => (before ? [before] : []));
  const revision = deleted.reduce((first, { revision: each = first }) => (each < first ? each : first), maxRevision);
  const claims = states.length === 0 ? [] : await takenClaims(store, states, revision - 1n, options);
  return claims.map(({ former, current }) => {
    const { key, value, lease } = former;
    const done: AppliedChange = { change: { key, lease, before: former }, outcome: 'done', revision };
    return { done, change: { key, value, lease, ...(current && { before: current }) } };
  });
}

/** The largest revision of etcd, a signed 64-bit number. */
const maxRevision = 2n ** 63n - 1n;

function stateBefore({ change: { before }, revision = 0n }: AppliedChange): readonly KnownState[] {
  return before ? [{ ...before, content: before.value, revision: revision - 1n }] : [];
}

export interface UndoDeletionOptions extends UndoOptions {
  /** Some of the deleted keys. */
  readonly known?: readonly KnownState[] | undefined;
  readonly spared?: SparedKeys | undefined;
}

/**
 * Brings back the keys below a prefix that were deleted together, with their values and leases, from the revision
 * before. Keys that exist again are left alone.
 * @param revision that of the deletion.
 * @throws {EtcdscopeError} `revision.compacted` if their values are no longer stored; `cluster.replaced` if the history
 * of the cluster does not have the known states. Errors of writing, and all others after the first key was restored,
 * are in the result.
 */
export async function undoDeletion(
  store: EtcdStore,
  prefix: Uint8Array,
  revision: bigint,
  options: UndoDeletionOptions = {},
): Promise<UndoResult> {
  const { known = [], signal } = options;
  await checkHistory(store, known, { signal });
  let total: UndoResult = { restored: 0, conflicts: 0, failed: 0, unknown: 0 };
  try {
    for await (const next of restoreDeleted(store, prefix, revision, options)) {
      total = sumOf(total, next);
      if (total.reason || total.isCancelled) {
        return total;
      }
    }
    return total;
  } catch (error) {
    if (!isEtcdscopeError(error) || total.restored + total.unknown === 0) {
      throw error;
    }
    return { ...total, ...(error.code === 'cancelled' ? { isCancelled: true } : { reason: error }) };
  }
}

/** Yields the result of each step. */
async function* restoreDeleted(
  store: EtcdStore,
  prefix: Uint8Array,
  revision: bigint,
  { states = new FormerStates(), spared, codec = plainCodec, ...options }: UndoDeletionOptions,
): AsyncGenerator<UndoResult, void, undefined> {
  await settleEarlierUndo(store, states, options);
  const before = revision - 1n;
  const former = new Map<string, bigint>();
  const objects: FormerKey[] = [];
  const deleted: Pick<KeyValue, 'key' | 'value'>[] = [];
  const resultNow = (applied: ChangeReport): UndoResult => {
    for (const each of applied.changes) {
      remember(states, each, former.get(hexFromBytes(each.change.key)));
    }
    return resultOf(applied);
  };
  for await (const { keyValues } of walkValues(store, [prefix], { ...options, revision: before, wholePages: true })) {
    const ours = keyValues.filter(({ key }) => !isSpared(key, spared));
    const { changes } = await planChanges(
      store,
      ours.map(({ value, ...state }) => ({ ...state, value: replaceUids(value, states.uids) })),
      options,
    );
    for (const { key, modRevision, value } of ours) {
      former.set(hexFromBytes(key), modRevision);
      if (ownsClaims(key, store.etcdPrefixes)) {
        deleted.push({ key, value });
      }
    }
    const isObject = ({ key }: PlannedChange) => placeOfStoredKey(key, store.etcdPrefixes) !== undefined;
    // An Undo that was interrupted can have brought back objects that still lack their owners.
    const isUnfinished = ({ key, before: current }: PlannedChange) =>
      current !== undefined &&
      states.revisionOf(current) === states.revisionOf({ key, modRevision: former.get(hexFromBytes(key)) ?? 0n });
    const existing = changes.filter(change => change.before && !(isObject(change) && isUnfinished(change)));
    const isExisting = new Set(existing);
    const missing = changes.filter(change => !isExisting.has(change));
    for (const { key, lease, before: current } of missing.filter(isObject)) {
      objects.push({ key, lease, revision: before, expectedModRevision: current?.modRevision ?? 0n });
    }
    const others = missing.filter(change => !isObject(change));
    yield { restored: 0, failed: 0, unknown: 0, conflicts: existing.length, ...conflictOf(existing[0]?.key) };
    yield resultNow(await applyChanges(store, { changes: others, unchanged: 0 }, options));
  }
  for (const { former: claim, current } of await takenClaims(store, deleted, before, options)) {
    const { key, lease, modRevision } = claim;
    former.set(hexFromBytes(key), modRevision);
    objects.push({ key, lease, revision: before, expectedModRevision: current?.modRevision ?? 0n });
  }
  const source = { reader: store, codec };
  const plan = await planRestoration(source, store, objects, options);
  states.addUids(plan.uids);
  const obstacles = await findRestoreObstacles(source, source, plan, options);
  const { bindings } = obstacles;
  const { applied, compacted, reason } = await carryOutRestoration(source, store, { ...plan, bindings }, options);
  const decided = applied.filter(({ outcome }) => outcome !== 'notReached').length + compacted.length;
  const isCancelled = options.signal?.aborted === true && decided < plan.parts.flat().length;
  // Otherwise the values exist, so what is unavailable is an object as it was before somebody requested its deletion.
  const lost = await detectCompaction(store, { key: prefixRange(prefix).key, revision: before }, options);
  const unavailable = lost ? compacted.length + plan.unavailable.length : 0;
  const result = resultNow({
    changes: applied,
    reason: reason ?? (unavailable > 0 ? lost : undefined),
    outcome: isCancelled ? 'cancelled' : 'done',
  });
  const leftToKubernetes = plan.recreated.length + plan.ownerless.length + (lost ? 0 : plan.unavailable.length);
  const emptied = emptiedClaims(obstacles);
  yield {
    ...result,
    failed: result.failed + (lost ? unavailable : compacted.length),
    ...(emptied.length > 0 && { emptied }),
    ...(leftToKubernetes > 0 && { leftToKubernetes }),
  };
}

/** Returns the error of reading a revision if it was compacted in the meantime. */
async function detectCompaction(
  store: EtcdStore,
  request: Pick<KeyValue, 'key'> & { readonly revision: bigint },
  { signal }: CallOptions,
): Promise<EtcdscopeError | undefined> {
  if (signal?.aborted) {
    return undefined;
  }
  try {
    await store.range({ ...request, countOnly: true }, { signal });
  } catch (error) {
    if (hasCode(error, 'revision.compacted')) {
      return error;
    }
  }
  return undefined;
}

/** Adds the result of a later step. */
function sumOf(one: UndoResult, other: UndoResult): UndoResult {
  return {
    ...other,
    restored: one.restored + other.restored,
    conflicts: one.conflicts + other.conflicts,
    failed: one.failed + other.failed,
    unknown: one.unknown + other.unknown,
    ...goneOf((one.gone ?? 0) + (other.gone ?? 0)),
    ...conflictOf(one.firstConflict ?? other.firstConflict),
  };
}

function resultOf({ changes, reason, outcome: end }: ChangeReport): UndoResult {
  const count = (wanted: AppliedChange['outcome']) => changes.filter(({ outcome }) => outcome === wanted).length;
  const restored = count('done');
  const conflicts = count('conflict');
  const unknown = count('unknown');
  const first = changes.find(({ outcome }) => outcome === 'conflict')?.change.key;
  const withoutOwner = changes.flatMap(({ change, lacksOwner }) => (lacksOwner ? [change.key] : []));
  return {
    ...(withoutOwner.length > 0 && { withoutOwner }),
    restored,
    conflicts,
    ...goneOf(changes.filter(({ isGone }) => isGone).length),
    failed: changes.length - restored - conflicts - unknown,
    unknown,
    ...conflictOf(first),
    ...(reason && { reason }),
    ...(end === 'cancelled' && { isCancelled: true }),
  };
}

function goneOf(gone: number): Pick<UndoResult, 'gone'> {
  return gone > 0 ? { gone } : {};
}

function conflictOf(firstConflict: Uint8Array | undefined): Pick<UndoResult, 'firstConflict'> {
  return firstConflict ? { firstConflict } : {};
}
