/** Plans the order and the changes in which objects are restored. */

import { equalBytes } from '../base/bytes';
import { type BatchLimits, batchesOf } from '../base/collections';
import { yieldIfDue } from '../base/concurrency';
import { type EtcdscopeError, throwIfAborted, throwIfUnexpected } from '../base/errors';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { EtcdStore } from '../etcd/etcdStore';
import type { KeyDifference } from '../keyspace/compareKeyspaces';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import { decodeValue } from '../kubernetes/decodeValue';
import { textAt } from '../kubernetes/json';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { type AppliedChange, type ApplyOptions, ignoringStatus, isAsShown } from './applyChanges';
import { type DesiredKey, type PlannedChange, plainCodec, planChanges, type ValueCodec } from './changePlan';
import { applyReturning } from './internal/restoration/applyReturning';
import {
  type ClaimedVolumes,
  type ClaimFacts,
  claimFacts,
  emptiedClaims,
  findVolumes,
  type VolumeFacts,
  volumeFacts,
} from './internal/restoration/claimedVolumes';
import { planReturn, type ReturningKey, type ReturnPlan } from './internal/restoration/planReturn';
import { replaceUids, type UidReplacements, uidsIn } from './internal/restoration/replaceUids';
import {
  factsIn,
  linksOf,
  type ObjectLinks,
  type ObjectSource,
  type Returning,
  readAtOnce,
  readStates,
  usableStates,
  valueToWrite,
  withLaterGeneration,
} from './objectIdentities';

// Writes many keys with former values, in the order and with the uids that Kubernetes requires.

/** A key to restore. */
export interface FormerKey {
  readonly key: Uint8Array;
  /** The revision of the source at which it has its former state. */
  readonly revision: bigint;
  /** The mod revision that it must have in the cluster; 0n if it must not exist. */
  readonly expectedModRevision: bigint;
  /**
   * The revision of the cluster that was shown. With it, a key whose status alone has changed since is restored as
   * well.
   */
  readonly shownAt?: bigint;
  /** The lease to attach, 0n for none. If omitted, an existing key keeps its lease. */
  readonly lease?: bigint;
}

export interface RestorationSource {
  readonly reader: KeyspaceReader;
  readonly codec: ValueCodec;
}

type PlannedKey = FormerKey &
  ReturningKey & {
    /** The former state, if it was kept. */
    readonly state?: KeyValue;
  };

export interface RestorationPlan extends ReturnPlan<PlannedKey> {
  /** Their former values are no longer available. */
  readonly unavailable: readonly FormerKey[];
}

/** The maximum size of the former values that a plan keeps, in bytes. Others are read again when they are written. */
const maxKeptBytes = 64 * 1024 * 1024;

/** The number of keys that are compared and written before the next ones are read, unless one part has more. */
const together: BatchLimits<readonly PlannedKey[]> = { maxItems: Infinity, maxSize: 128, sizeOf: part => part.length };

/**
 * Reads the former states of keys, and decides how they return. Nothing is written.
 * @throws {EtcdscopeError} whatever the readers throw; `cancelled`.
 */
export async function planRestoration(
  { reader, codec }: RestorationSource,
  target: KeyspaceReader,
  keys: readonly FormerKey[],
  options: CallOptions = {},
): Promise<RestorationPlan> {
  const unavailable: FormerKey[] = [];
  const planned = (former: FormerKey, links: ObjectLinks): PlannedKey => ({
    ...former,
    links,
    exists: former.expectedModRevision !== 0n,
  });
  // Nothing else in etcd has owners.
  const isObject = ({ key }: FormerKey) => placeOfStoredKey(key, target.etcdPrefixes) !== undefined;
  const found = keys.filter(key => !isObject(key)).map(key => planned(key, { owners: [], isManaged: false }));
  let keptBytes = 0;
  for await (const { former, state } of usableStates(reader, keys.filter(isObject), options)) {
    if (state) {
      const { value } = state.keyValue;
      const plaintext = await codec.plaintextOf(former.key, value);
      const links = { ...linksOf(plaintext), isEncrypted: plaintext !== value };
      keptBytes += value.length;
      found.push({
        ...planned({ ...former, revision: state.revision }, links),
        ...(keptBytes <= maxKeptBytes && { state: state.keyValue }),
      });
    } else {
      unavailable.push(former);
    }
  }
  return { ...(await planReturn(target, found, options)), unavailable };
}

export interface RestorationReport {
  /** What another client has written since the keys were compared was left alone, and is a conflict. */
  readonly applied: readonly AppliedChange[];
  /** Keys whose former values were compacted since the plan was made. */
  readonly compacted: readonly Uint8Array[];
  /** The error that has ended it early; absent after a cancellation. */
  readonly reason?: EtcdscopeError;
}

/** The changes of some keys, compared with the cluster. */
interface NextChanges {
  readonly changes: readonly PlannedChange[];
  readonly conflicts: readonly AppliedChange[];
  readonly compacted: readonly Uint8Array[];
}

/**
 * Carries out a plan. Objects that belong together are written in one transaction if it has room for them.
 * @param plan With the bindings that `findObstacles` returns for it.
 * @returns what was written, also if an error or a cancellation has ended it.
 */
export async function carryOutRestoration(
  source: RestorationSource,
  store: EtcdStore,
  plan: Pick<RestorationPlan, 'parts' | 'uids'> & Partial<Pick<ClaimedVolumes, 'bindings'>>,
  { signal, onProgress }: ApplyOptions = {},
): Promise<RestorationReport> {
  let applied: readonly AppliedChange[] = [];
  let compacted: readonly Uint8Array[] = [];
  const partOf = new Map(plan.parts.flatMap((part, index) => part.map(({ key }) => [keyText(key), index] as const)));
  const groupOf = ({ key }: Pick<KeyValue, 'key'>) => partOf.get(keyText(key));
  try {
    for (const parts of batchesOf(plan.parts, together)) {
      throwIfAborted(signal);
      const next = await listChanges(source, store, parts.flat(), { ...plan, signal });
      compacted = [...compacted, ...next.compacted];
      applied = [...applied, ...next.conflicts];
      const done = applied.length;
      const { changes, reason } = await applyReturning(
        store,
        { changes: next.changes, unchanged: 0, groupOf, rebase: ignoringStatus(source.codec) },
        { codec: source.codec, signal, onProgress: count => onProgress?.(done + count) },
      );
      applied = [...applied, ...changes];
      if (reason) {
        return { applied, compacted, reason };
      }
    }
    return { applied, compacted };
  } catch (error) {
    // What was written before must be reported, and can be undone.
    throwIfUnexpected(error);
    return { applied, compacted, ...(error.code !== 'cancelled' && { reason: error }) };
  }
}

async function listChanges(
  { reader, codec }: RestorationSource,
  store: EtcdStore,
  batch: readonly PlannedKey[],
  { uids, bindings, signal }: Pick<RestorationPlan, 'uids'> & Partial<Pick<ClaimedVolumes, 'bindings'>> & CallOptions,
): Promise<NextChanges> {
  const missing = batch.filter(({ state }) => !state);
  const read = new Map<PlannedKey, KeyValue | undefined | 'compacted'>();
  for (const part of batchesOf(missing, readAtOnce)) {
    for (const [index, state] of (await readStates(reader, part, { signal })).entries()) {
      read.set(part[index] as PlannedKey, state);
    }
  }
  const wanted = new Map<PlannedKey, DesiredKey>();
  for (const planned of batch) {
    const { key, lease, state = read.get(planned) } = planned;
    if (state && state !== 'compacted') {
      const value = await valueToWrite(codec, state, { uids, binding: bindings?.get(keyText(key)) });
      wanted.set(planned, { key, value, ...(lease !== undefined && { lease }) });
    }
  }
  // Whether a key is still missing is only known when it is written.
  const overwriting = [...wanted].flatMap(([{ exists }, desired]) => (exists ? [desired] : []));
  const overwritten = new Map(
    (await planChanges(store, overwriting, { signal })).changes.map(change => [keyText(change.key), change]),
  );
  const changes: PlannedChange[] = [];
  const conflicts: AppliedChange[] = [];
  for (const [planned, desired] of wanted) {
    const { key, exists } = planned;
    const change: PlannedChange | undefined = exists
      ? overwritten.get(keyText(key))
      : { ...desired, lease: desired.lease ?? 0n };
    if (change && (await isExpected({ reader: store, codec }, planned, change.before))) {
      const { value, before } = change;
      changes.push(
        value && before ? { ...change, value: await withLaterGeneration(codec, { key, value }, before.value) } : change,
      );
    } else if (change) {
      conflicts.push({ change, outcome: 'conflict', conflict: key });
    }
  }
  return { changes, conflicts, compacted: batch.filter(planned => !wanted.has(planned)).map(({ key }) => key) };
}

async function isExpected(
  target: RestorationSource,
  { expectedModRevision, shownAt: revision }: FormerKey,
  current: KeyValue | undefined,
): Promise<boolean> {
  if (current && revision !== undefined && expectedModRevision <= revision && current.modRevision > revision) {
    return isAsShown({ ...target, revision }, current);
  }
  return (current?.modRevision ?? 0n) === expectedModRevision;
}

/**
 * Returns true if two values are the same object with a different uid, as it is after it was restored. Its own uid can
 * differ, those of the same owners and of the same claim, and whatever repeats them. Any other difference counts, also
 * that of a UUID in the data of a person.
 */
export function areSameExceptUids(
  key: Uint8Array,
  left: Uint8Array,
  right: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): boolean {
  if (left.length !== right.length || placeOfStoredKey(key, etcdPrefixes) === undefined) {
    return false;
  }
  const replaced = new Map<string, string>();
  const others = uidsIn(right);
  for (const [index, uid] of uidsIn(left)) {
    const other = others.get(index);
    if (other !== undefined && other !== uid) {
      if ((replaced.get(uid) ?? other) !== other) {
        return false;
      }
      replaced.set(uid, other);
    }
  }
  return (
    replaced.size > 0 &&
    equalBytes(replaceUids(left, replaced), right) &&
    [...expectedUids(key, left, right, etcdPrefixes)].filter(([uid, other]) => replaced.get(uid) === other).length ===
      replaced.size
  );
}

/** Returns the uids that a restoration replaces in an object, with the new ones. */
function expectedUids(
  key: Uint8Array,
  left: Uint8Array,
  right: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): ReadonlyMap<string, string> {
  const former = linksOf(left);
  const current = linksOf(right);
  const expected = new Map<string, string>();
  if (former.uid !== undefined && current.uid !== undefined) {
    expected.set(former.uid, current.uid);
  }
  for (const [index, { uid, kind, name }] of former.owners.entries()) {
    const owner = current.owners[index];
    if (owner?.kind === kind && owner.name === name) {
      expected.set(uid, owner.uid);
    }
  }
  const claim = claimUid(key, left, etcdPrefixes);
  const now = claimUid(key, right, etcdPrefixes);
  if (claim !== undefined && now !== undefined) {
    expected.set(claim, now);
  }
  return expected;
}

function claimUid(key: Uint8Array, value: Uint8Array, etcdPrefixes: EtcdPrefixes): string | undefined {
  if (placeOfStoredKey(key, etcdPrefixes)?.described.resource !== 'persistentvolumes') {
    return undefined;
  }
  return textAt(decodeValue(key, value).object, 'spec', 'claimRef', 'uid');
}

/**
 * A side of a comparison, and the revision at which it was read. An encrypted object is encrypted again if its owner
 * has a new uid.
 */
export interface ComparedState extends ObjectSource {
  readonly revision: bigint;
}

/**
 * Returns which changed keys have the same object on both sides, except for its uids. Reads only those that were
 * created again.
 * @throws {EtcdscopeError} whatever the readers throw.
 */
export async function sameExceptUids(
  left: ComparedState,
  right: ComparedState,
  differences: readonly KeyDifference[],
  options: CallOptions = {},
): Promise<ReadonlySet<KeyDifference>> {
  const candidates = differences.filter(
    each =>
      each.kind === 'changed' &&
      !each.isValueMissing &&
      each.left?.createRevision !== each.right?.createRevision &&
      placeOfStoredKey(each.key, left.reader.etcdPrefixes) !== undefined,
  );
  const read = ({ reader, revision }: ComparedState) =>
    readStates(
      reader,
      candidates.map(({ key }) => ({ key, revision })),
      options,
    );
  const [lefts, rights] = await Promise.all([read(left), read(right)]);
  const same = new Set<KeyDifference>();
  for (const [index, candidate] of candidates.entries()) {
    await yieldIfDue();
    const one = lefts[index];
    const other = rights[index];
    if (one && other && one !== 'compacted' && other !== 'compacted') {
      const { key } = candidate;
      const former = await left.codec.plaintextOf(key, one.value);
      if (areSameExceptUids(key, former, await right.codec.plaintextOf(key, other.value), left.reader.etcdPrefixes)) {
        same.add(candidate);
      }
    }
  }
  return same;
}

interface ReturningItem {
  readonly change: PlannedChange;
  /**
   * True if it overwrites an object that has returned without its owners, so that it must not be written before them.
   */
  readonly isUnfinished?: boolean | undefined;
}

export interface ReturningChanges<T> {
  /**
   * In the order in which they must be written, without the objects that Kubernetes creates again itself, or would not
   * keep.
   */
  readonly changes: readonly T[];
  /** The omitted ones: see `ReturnPlan`. */
  readonly recreated: readonly Uint8Array[];
  readonly ownerless: readonly Uint8Array[];
  /** Claims that return without their volumes, and get new, empty ones. */
  readonly emptied: readonly Uint8Array[];
  /** The new uids by the former ones. */
  readonly uids: ReadonlyMap<string, string>;
  /** See `ChangePlan`. */
  readonly groupOf: (change: PlannedChange) => unknown;
}

/**
 * Adapts changes that create deleted objects of Kubernetes again, so that controllers keep them. All other changes stay
 * as they are, and come first.
 * @throws {EtcdscopeError} whatever the reader and the codec throw.
 */
export async function returningChanges<T extends ReturningItem>(
  target: KeyspaceReader,
  items: readonly T[],
  { codec = plainCodec, ...options }: CallOptions & { readonly codec?: ValueCodec | undefined } = {},
): Promise<ReturningChanges<T>> {
  const returning: { key: Uint8Array; links: ObjectLinks; exists: boolean; item: T }[] = [];
  const others: T[] = [];
  for (const item of items) {
    await yieldIfDue();
    const { key, before, value, movedFrom } = item.change;
    // An object that is being deleted is replaced by its former state, and keeps its uid.
    if (
      (before && !item.isUnfinished && !linksOf(before.value).isTerminating) ||
      !value ||
      movedFrom ||
      !placeOfStoredKey(key, target.etcdPrefixes)
    ) {
      others.push(item);
    } else {
      const plaintext = await codec.plaintextOf(key, value);
      const links = { ...linksOf(plaintext), isEncrypted: plaintext !== value };
      returning.push({ key, links, exists: before !== undefined, item });
    }
  }
  const { parts, uids, recreated, ownerless } = await planReturn(target, returning, options);
  const claims = await claimsAmong(
    { reader: target, codec },
    parts.flat().map(({ key, exists, item }) => ({ key, exists, value: item.change.value as Uint8Array })),
    options,
  );
  const groups = new Map<PlannedChange, number>();
  const changes: T[] = [];
  for (const [index, part] of parts.entries()) {
    for (const { key, item } of part) {
      const state = { key, value: item.change.value as Uint8Array };
      const value = await valueToWrite(codec, state, { uids, binding: claims.bindings.get(keyText(key)) });
      const change = { ...item.change, value };
      groups.set(change, index);
      changes.push({ ...item, change });
    }
  }
  return {
    changes: [...others, ...changes],
    recreated: recreated.map(({ key }) => key),
    ownerless: ownerless.map(({ key }) => key),
    emptied: emptiedClaims(claims),
    uids,
    groupOf: change => groups.get(change),
  };
}

/** Compares the claims among some states with the volumes that they had. */
async function claimsAmong(
  target: ObjectSource,
  states: readonly (Pick<KeyValue, 'key' | 'value'> & { readonly exists: boolean })[],
  options: CallOptions,
): Promise<ClaimedVolumes> {
  const claims: Returning<ClaimFacts>[] = [];
  const volumes: Returning<VolumeFacts>[] = [];
  for (const state of states) {
    const place = placeOfStoredKey(state.key, target.reader.etcdPrefixes);
    const returning = { key: state.key, exists: state.exists };
    if (place?.described.resource === 'persistentvolumeclaims') {
      const facts = await factsIn(target, state, claimFacts);
      if (facts) {
        claims.push({ ...returning, place, facts });
      }
    } else if (place?.described.resource === 'persistentvolumes') {
      const facts = await factsIn(target, state, volumeFacts);
      if (facts) {
        volumes.push({ ...returning, place, facts });
      }
    }
  }
  return findVolumes(target, claims, volumes, options);
}

/** Returns a change of objects whose uids are different now. */
export function changeWithUids(change: PlannedChange, uids: UidReplacements): PlannedChange {
  const { before, value } = change;
  return {
    ...change,
    ...(before && { before: { ...before, value: replaceUids(before.value, uids) } }),
    ...(value && { value: replaceUids(value, uids) }),
  };
}
