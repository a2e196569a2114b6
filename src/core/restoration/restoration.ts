/**
 * Plans the order and the changes in which objects are restored.
 *
 * Writes many keys with former values, in the order and with the uids that Kubernetes requires.
 */
import { sumOf } from '../base/collections';
import type { EtcdscopeError } from '../base/errors';
import { throwIfAborted, throwIfUnexpected } from '../base/errors';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { EtcdStore } from '../etcd/etcdStore';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { AppliedChange, ApplyOptions } from '../writes/applyChanges';
import type { DesiredKey, PlannedChange } from '../writes/changePlan';
import { planChanges } from '../writes/changePlan';
import { CompressedWrites } from '../writes/compressedWrites';
import { isUnchangedSinceShown, rebaseIgnoringStatus } from '../writes/concurrentChanges';
import { Generations } from '../writes/generations';
import type { ObjectLinks } from '../writes/objectLinks';
import { readObjectLinks } from '../writes/objectLinks';
import { isDecrypted, type ValueCodec } from '../writes/valueCodec';
import { valueToWrite } from '../writes/valueToWrite';
import { applyReturning } from './applyReturning';
import type { ClaimedVolumes } from './internal/claimedVolumes';
import type { ReturningKey, ReturnPlan } from './internal/planReturn';
import { planReturn } from './internal/planReturn';
import { readFormerStates, usableStates } from './usableStates';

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

/** The number of keys that are compared and written before the next ones are read. A part is never divided. */
const pageKeys = { usual: 128, ofSmallValues: 1024 };
/** Values are small if they have at most so many bytes on average. */
const smallValueBytes = 2048;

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
      const links = { ...readObjectLinks(plaintext), isEncrypted: isDecrypted(value, plaintext) };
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

/** With the bindings that `findRestoreObstacles` returns for it. */
type BoundPlan = Pick<RestorationPlan, 'parts' | 'uids'> & Partial<Pick<ClaimedVolumes, 'bindings'>>;

/** Returns the `groupOf` of a `ChangePlan`. */
export function groupsOfRestoration({ parts }: BoundPlan): (change: Pick<KeyValue, 'key'>) => number | undefined {
  const partOf = new Map(parts.flatMap((part, index) => part.map(({ key }) => [keyText(key), index] as const)));
  return ({ key }) => partOf.get(keyText(key));
}

/** Yields the changes of a plan. It compares each page with the cluster only when it is asked for. */
export async function* restorationPages(
  source: RestorationSource,
  target: KeyspaceReader,
  plan: BoundPlan,
  { signal }: CallOptions,
): AsyncGenerator<NextChanges> {
  const compression = new CompressedWrites({ reader: target, codec: source.codec });
  let limit = pageKeys.usual;
  let parts: (readonly PlannedKey[])[] = [];
  let count = 0;
  for (const [index, part] of plan.parts.entries()) {
    parts.push(part);
    count += part.length;
    const following = plan.parts[index + 1];
    if (following && count + following.length <= limit) {
      continue;
    }
    throwIfAborted(signal);
    const next = await listChanges(source, target, parts.flat(), compression, { ...plan, signal });
    const bytes = sumOf(next.changes, ({ value, before }) => Math.max(value?.length ?? 0, before?.value.length ?? 0));
    limit = bytes < next.changes.length * smallValueBytes ? pageKeys.ofSmallValues : pageKeys.usual;
    parts = [];
    count = 0;
    yield next;
  }
}

/**
 * Carries out a plan. Objects that belong together are written in one transaction if it has room for them.
 * @returns what was written, also if an error or a cancellation has ended it.
 */
export async function carryOutRestoration(
  source: RestorationSource,
  store: EtcdStore,
  plan: BoundPlan,
  { signal, onProgress }: ApplyOptions = {},
): Promise<RestorationReport> {
  let applied: readonly AppliedChange[] = [];
  let compacted: readonly Uint8Array[] = [];
  const groupOf = groupsOfRestoration(plan);
  try {
    for await (const next of restorationPages(source, store, plan, { signal })) {
      compacted = [...compacted, ...next.compacted];
      applied = [...applied, ...next.conflicts];
      const done = applied.length;
      const { changes, reason } = await applyReturning(
        store,
        { changes: next.changes, unchanged: 0, groupOf, rebase: rebaseIgnoringStatus(source.codec) },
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
  store: KeyspaceReader,
  batch: readonly PlannedKey[],
  compression: CompressedWrites,
  { uids, bindings, signal }: Pick<RestorationPlan, 'uids'> & Partial<Pick<ClaimedVolumes, 'bindings'>> & CallOptions,
): Promise<NextChanges> {
  const missing = batch.filter(({ state }) => !state);
  const states = await readFormerStates(reader, missing, { signal });
  const read = new Map(missing.map((planned, index) => [planned, states[index]]));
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
  const generations = new Generations({ reader: store, codec });
  const changes: PlannedChange[] = [];
  const conflicts: AppliedChange[] = [];
  for (const [planned, desired] of wanted) {
    const { key, exists } = planned;
    const exact: PlannedChange | undefined = exists
      ? overwritten.get(keyText(key))
      : { ...desired, lease: desired.lease ?? 0n };
    const change = exact && (await compression.adaptChange(exact));
    if (change && (await isExpected({ reader: store, codec }, planned, change.before))) {
      changes.push(await generations.continueChange(change));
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
    return isUnchangedSinceShown({ ...target, revision }, current);
  }
  return (current?.modRevision ?? 0n) === expectedModRevision;
}
