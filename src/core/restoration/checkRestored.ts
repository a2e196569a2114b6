/**
 * Checks restored Kubernetes objects: seconds after they were written, controllers can delete them again, or replace
 * them with new ones. Normal updates, such as those of a status, are no findings.
 */

import { emptyBytes } from '../base/bytes';
import { batchesOf } from '../base/collections';
import { type EtcdscopeError, throwIfAborted, throwIfUnexpected } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { EtcdReader } from '../etcd/etcdReader';
import { isBeingDeleted, isJsonObject } from '../formats/json';
import { type KeyspaceReader, keysPerTransaction, multiRangeLimits } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import { readPastKeys } from '../keyspace/readKey';
import { describeStoredKey, internalRecords } from '../kubernetes/registryObjects';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { decodeValue } from '../values/decodeValue';
import type { AppliedChange } from '../writes/applyChanges';
import type { ValueCodec } from '../writes/valueCodec';
import { type CheckOptions, type ExplainedLoss, lossCauses } from './internal/lossCauses';

/** What to remember of a restored object until it is checked. */
export interface RestoredKey {
  readonly key: Uint8Array;
  /** The revision of its write; absent if another client created the key first. */
  readonly revision?: bigint;
  /** Earlier than the write if the object existed, and was overwritten. */
  readonly createRevision?: bigint;
  /** True if the key did not exist. */
  readonly isNew?: boolean;
  /** The volume to which the former claim was bound. */
  readonly volume?: string;
}

/**
 * `deleted`; `replaced`: deleted and created again, so that it is a new object; `terminating`: its deletion was
 * requested, and waits for finalizers. Of a volume claim, `lostVolume`: its volume does not exist or belongs to a
 * different claim; `otherVolume`: it is not bound to the volume with its data.
 */
export type RestoredProblem = 'deleted' | 'replaced' | 'terminating' | 'lostVolume' | 'otherVolume';

export interface RestoredFinding extends Partial<ExplainedLoss> {
  readonly key: Uint8Array;
  readonly problem: RestoredProblem;
  /** The volume with the data of a claim. */
  readonly volume?: string;
}

export interface RestorationCheck {
  /** Those that are as they should be. */
  readonly kept: readonly Uint8Array[];
  readonly findings: readonly RestoredFinding[];
  /** Why it has ended early. All other keys were not checked. */
  readonly reason?: EtcdscopeError;
}

/** Written all the time, or replaced with their owners. */
const shortLived: ReadonlySet<string> = new Set([
  ...internalRecords,
  'events',
  'leases',
  'endpoints',
  'endpointslices',
]);

/** The maximum number of losses to explain. Whatever deletes more than these usually has one cause. */
const maxExplained = 500;

/** Returns true for an object that must stay as it was written. Keys with a lease may expire. */
export function mustStayAsWritten({ key, value, lease }: AppliedChange['change'], etcdPrefixes: EtcdPrefixes): boolean {
  const resource = describeStoredKey(key, etcdPrefixes)?.resource;
  return value !== undefined && lease === 0n && resource !== undefined && !shortLived.has(resource);
}

/** Returns what must be known to check written objects later, without their values. */
export async function restoredKeys(
  applied: readonly AppliedChange[],
  etcdPrefixes: EtcdPrefixes,
  plaintextOf?: ValueCodec['plaintextOf'],
): Promise<readonly RestoredKey[]> {
  const restored: RestoredKey[] = [];
  for (const { change, outcome, revision, firstRevision = revision } of applied.filter(each =>
    mustStayAsWritten(each.change, etcdPrefixes),
  )) {
    const { key, value = emptyBytes, before } = change;
    const isClaim = describeStoredKey(key, etcdPrefixes)?.resource === 'persistentvolumeclaims';
    const volume = isClaim ? (await objectState({ key, value }, plaintextOf))?.volume : undefined;
    if (outcome === 'done' && revision !== undefined) {
      restored.push({
        key,
        revision,
        createRevision: before?.createRevision ?? firstRevision,
        isNew: !before,
        ...(volume && { volume }),
      });
    } else if (outcome === 'conflict' && volume) {
      restored.push({ key, volume });
    }
  }
  return restored;
}

/** A restored key that has changed since. */
interface ChangedKey {
  readonly restored: RestoredKey;
  /** Without its value; absent if the key does not exist. */
  readonly current: KeyValue | undefined;
  /** The revision at which it was read. */
  readonly at: bigint;
  readonly problem?: RestoredProblem | undefined;
}

/**
 * Reads restored objects again. Those that this connection itself has deleted since are in neither list.
 * @returns what was found, also if an error has ended the check.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function checkRestored(
  store: EtcdReader,
  restored: readonly RestoredKey[],
  options: CheckOptions = {},
): Promise<RestorationCheck> {
  const kept: Uint8Array[] = [];
  const lost: ChangedKey[] = [];
  try {
    for (const part of batchesOf(restored, multiRangeLimits)) {
      throwIfAborted(options.signal);
      const { unchanged, changed } = await readAgain(store, part, options);
      const judged = await withProblems(store, changed, options);
      // A claim that another client created first was not restored, so it is not kept either.
      const fine = judged.filter(({ problem, restored: { revision } }) => !problem && revision !== undefined);
      kept.push(...[...unchanged, ...fine].map(({ restored: { key } }) => key));
      lost.push(...judged.filter(({ problem }) => problem));
    }
    return { kept, findings: await explained(store, lost, restored, options) };
  } catch (error) {
    throwIfUnexpected(error, 'cancelled');
    return { kept, findings: lost.map(each => findingOf(each)), reason: error };
  }
}

async function readAgain(store: EtcdReader, part: readonly RestoredKey[], { signal }: CheckOptions) {
  const results = await store.ranges(
    part.map(({ key }) => ({ key, keysOnly: true })),
    { signal },
  );
  const read = part.map((each, index): ChangedKey => {
    const result = results[index];
    return { restored: each, current: result?.keyValues[0], at: result?.revision ?? 0n };
  });
  const isUnchanged = ({ restored, current }: ChangedKey) => current && current.modRevision === restored.revision;
  return { unchanged: read.filter(isUnchanged), changed: read.filter(each => !isUnchanged(each)) };
}

/** Finds out what is wrong with keys that have changed. Their values are only read if that depends on them. */
async function withProblems(
  store: EtcdReader,
  changed: readonly ChangedKey[],
  { signal, plaintextOf }: CheckOptions,
): Promise<readonly ChangedKey[]> {
  const judged: ChangedKey[] = changed.filter(({ current }) => !current).map(each => withProblem(each));
  const existing = changed
    .filter(({ current }) => current)
    .map(each => ({ each, key: each.restored.key, revision: each.at }));
  for (const part of batchesOf(existing, keysPerTransaction)) {
    const states = await readPastKeys(store, part, { signal });
    for (const [index, { each }] of part.entries()) {
      const state = states[index];
      judged.push(
        withProblem(each, state && state !== 'compacted' ? await objectState(state, plaintextOf) : undefined),
      );
    }
  }
  return judged;
}

function withProblem(changed: ChangedKey, state?: ObjectState): ChangedKey {
  const problem = findProblem(changed, state);
  return { ...changed, ...(problem && { problem }) };
}

function findProblem({ restored, current }: ChangedKey, state: ObjectState | undefined): ChangedKey['problem'] {
  if (!current) {
    return restored.revision === undefined ? undefined : 'deleted';
  }
  if (state && restored.volume !== undefined && state.volume !== restored.volume) {
    return 'otherVolume';
  }
  if (state?.isLostClaim) {
    return 'lostVolume';
  }
  if (restored.revision !== undefined && current.createRevision !== restored.createRevision) {
    return 'replaced';
  }
  return state?.isBeingDeleted ? 'terminating' : undefined;
}

interface ObjectState {
  readonly isBeingDeleted: boolean;
  readonly volume?: string;
  readonly isLostClaim: boolean;
}

/** Returns what the value of an object says; undefined if it cannot be read, for example because it is encrypted. */
async function objectState(
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
  plaintextOf: CheckOptions['plaintextOf'],
): Promise<ObjectState | undefined> {
  await yieldIfDue();
  const decoded = decodeValue(key, (await plaintextOf?.(key, value)) ?? value);
  if (!isJsonObject(decoded.object)) {
    return undefined;
  }
  const { kind, spec, status } = decoded.object;
  const volume = kind === 'PersistentVolumeClaim' && isJsonObject(spec) ? spec.volumeName : undefined;
  return {
    isBeingDeleted: isBeingDeleted(decoded.object),
    ...(typeof volume === 'string' && volume !== '' && { volume }),
    isLostClaim: kind === 'PersistentVolumeClaim' && isJsonObject(status) && status.phase === 'Lost',
  };
}

function findingOf({ restored: { key, volume }, problem = 'deleted' }: ChangedKey): RestoredFinding {
  return { key, problem, ...(volume !== undefined && { volume }) };
}

/** Adds the causes, and leaves out what this connection has deleted. */
async function explained(
  store: EtcdReader,
  lost: readonly ChangedKey[],
  restored: readonly RestoredKey[],
  options: CheckOptions,
): Promise<readonly RestoredFinding[]> {
  const isGone = ({ restored: { createRevision }, current }: ChangedKey) =>
    createRevision !== undefined && current?.createRevision !== createRevision;
  const lastOf = await lastRevisions(store, lost.filter(isGone), options);
  const others = lost.filter(each => {
    const at = lastOf.get(each);
    return at === undefined || !store.hasWritten(at + 1n);
  });
  const losses = others
    .filter(each => lastOf.has(each) || each.problem === 'terminating')
    .map(each => ({ key: each.restored.key, revision: lastOf.get(each) ?? each.at }));
  const created = restored.filter(({ isNew }) => isNew);
  const names = new Set(created.map(({ key }) => keyText(key)));
  const causes = await lossCauses(store, losses.slice(0, maxExplained), names, options);
  return others.map(each => ({ ...findingOf(each), ...causes.get(keyText(each.restored.key)) }));
}

/**
 * Returns the last revision at which each deleted key existed. It may exist again. Each costs a few small reads: a
 * watch would have to read all revisions of the store. If that revision was compacted, the result is one that cannot be
 * read.
 * @throws {EtcdscopeError} whatever the reader throws.
 */
async function lastRevisions(
  reader: KeyspaceReader,
  gone: readonly ChangedKey[],
  { signal }: CallOptions,
): Promise<ReadonlyMap<ChangedKey, bigint>> {
  // Each key existed at `from`. At `to` it did not exist, or was a new key.
  const spans = gone.map(changed => {
    const { key, revision = 0n } = changed.restored;
    return { changed, key, from: revision, to: changed.current?.createRevision ?? changed.at };
  });
  for (const part of batchesOf(spans, multiRangeLimits)) {
    for (let open = part; open.length > 0; ) {
      open = open.filter(({ from, to }) => to - from > 1n);
      const middles = open.map(({ key, from, to }) => ({ key, revision: (from + to) / 2n }));
      const states = await readPastKeys(reader, middles, { signal, keysOnly: true });
      for (const [index, span] of open.entries()) {
        const state = states[index];
        const existed = state === 'compacted' || state?.createRevision === span.changed.restored.createRevision;
        span[existed ? 'from' : 'to'] = middles[index]?.revision as bigint;
      }
    }
  }
  return new Map(spans.map(({ changed, from }) => [changed, from]));
}
