/** Reads the values that a key had since it was created, from its own keyspace and from files of the same cluster. */

import { equalBytes } from '#core/base/bytes';
import { throwIfAborted } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { KeyValue, RangeResult } from '#core/base/keyValue';
import { isJsonObject } from '#core/formats/json';
import { BatchedReader } from '#core/keyspace/batchedReader';
import { readEarlierStates } from '#core/keyspace/earlierStates';
import { readKey, readKeyAtRevision } from '#core/keyspace/readKey';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import type { AuditUser } from '#core/kubernetes/auditLog';
import { findFieldChanges, isCompanion } from '#core/kubernetes/fieldChanges';
import type { FieldManager } from '#core/kubernetes/writeOrigin';
import { maxCreationDelay } from '#core/kubernetes/writeOrigin';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { type ObjectState, objectState, recordedWrite } from '#core/values/objectState';
import { timeOfRevision } from '../../revisionTimes';
import type { Source } from '../../source';
import { type AuditContext, usersOf } from '../auditUsers';
import { joinFiles, type RecordedWrite, type UnusedFiles } from '../joinFiles';

interface FoundValue {
  readonly source: Source;
  readonly keyValue: KeyValue;
  /** A revision at which the value can be read. The revision of its write can be compacted. */
  readonly readRevision: bigint;
  readonly isEstimate: boolean;
}

export interface WrittenState extends ObjectState, FoundValue {
  /** What the write of this state replaced: nothing, the next state of the list, or a state that no source has. */
  readonly replaced: 'nothing' | 'next' | 'unknown';
  /** Who wrote this state; absent if the write did not record that. */
  readonly writer?: FieldManager | 'thisWindow' | undefined;
  readonly time?: RevisionTimeSpan | undefined;
  readonly user?: AuditUser | undefined;
  /** True if its write has changed only the status of a Kubernetes object. */
  readonly isStatus?: boolean;
  /** True if it was created long after the time that it records, as by a restore. */
  readonly isRestored?: boolean;
}

export interface KeyStates extends UnusedFiles {
  /** The states of the key, newest first. Empty if the key does not exist. */
  readonly states: readonly WrittenState[];
  /** True if there can be older states, which were not read. */
  readonly isCut: boolean;
}

export interface StateOptions extends AuditContext {
  /** The revision of the newest state. Defaults to the current revision. */
  readonly revision?: bigint | undefined;
  /** Snapshots and write-ahead logs. Those that are not known to belong to the same cluster are ignored. */
  readonly files?: readonly Source[];
  /** Returns the plaintext of a value that is encrypted at rest, if its source can decrypt it. */
  readonly decrypt?: (source: Source, keyValue: KeyValue) => Promise<Uint8Array | undefined>;
  /** Reads only back to the last write that was more than a status, and what it replaced. */
  readonly isBrief?: boolean;
  /**
   * The result of an earlier call. Its states are reused, so that a key that changes every second costs one read each
   * time.
   */
  readonly earlier?: readonly WrittenState[] | undefined;
}

/** The maximum number of states to read from each source. */
const maxStates = 50;
/** A rollout writes the status of its Deployment about ten times. */
const maxBrief = 16;
const maxBytes = 4 * 1024 * 1024;
/** The maximum number of states whose times are searched, which can take several reads of Leases each. */
const maxTimes = 10;

/**
 * Returns the states of a key since it was created, with their writers and times.
 * @throws what the reader of `own` throws; `cancelled`.
 */
export async function readKeyStates(own: Source, key: Uint8Array, options: StateOptions = {}): Promise<KeyStates> {
  const { signal, files = [] } = options;
  throwIfAborted(signal);
  const { values, isCut } = await ownValues(own, key, options);
  const newest = values[0]?.keyValue;
  const oldest = values.at(-1)?.keyValue;
  const { writes, ...unused } = await joinFiles(
    {
      source: own,
      writes: values.map(recordedWriteOf),
      covers: [oldest?.modRevision ?? 0n, newest?.modRevision ?? 0n],
    },
    files,
    async file => (newest ? await fileValues(file, newest, signal) : []).map(recordedWriteOf),
    signal,
  );
  const states = await readStates(writes.map(({ found }) => found).reverse(), options);
  const sought = states.map(({ keyValue: { modRevision: revision }, replaced, writer, time }) => {
    const { name, subresource } = typeof writer === 'object' ? writer : { name: writer, subresource: undefined };
    return {
      key,
      action: replaced === 'nothing' ? 'created' : 'changed',
      revision,
      writer: name,
      ...time,
      isStatus: subresource === 'status',
    };
  });
  const users = await usersOf(sought, own.etcdPrefixes, options);
  return {
    states: states.map((state, index) => (users[index] ? { ...state, user: users[index] } : state)),
    isCut,
    ...unused,
  };
}

function recordedWriteOf(found: FoundValue): RecordedWrite & { readonly found: FoundValue } {
  const { keyValue, isEstimate } = found;
  return { ...keyValue, isEstimate, found, readValue: async () => keyValue.value };
}

/**
 * Reads the values of a key from newest to oldest: the state just before a write is the result of the previous write.
 */
async function ownValues(
  source: Source,
  key: Uint8Array,
  { signal, revision, isBrief, earlier = [] }: StateOptions,
): Promise<{ readonly values: readonly FoundValue[]; readonly isCut: boolean }> {
  const reader = source.wholeReader;
  const history = await source.file?.historyOf(key, { signal });
  const estimates = new Set(history?.revisions.filter(each => each.isLikely).map(each => each.modRevision));
  const first = await reader.range({ key, revision }, { signal });
  const batched = new BatchedReader(reader, { signal });
  if (source.store && !isBrief && earlier.length === 0) {
    await prefetchValues(batched, first);
  }
  const values: FoundValue[] = [];
  let [keyValue]: readonly (KeyValue | undefined | 'compacted')[] = first.keyValues;
  let at = revision ?? first.revision;
  let bytes = 0;
  let state: ObjectState | undefined;
  while (keyValue && keyValue !== 'compacted') {
    const { modRevision, version, value }: KeyValue = keyValue;
    values.push({ source, keyValue, readRevision: at, isEstimate: estimates.has(modRevision) });
    bytes += value.length;
    if (version === 1n || modRevision <= 1n) {
      break;
    }
    const later = state;
    state = isBrief ? objectState(key, value, false, source.etcdPrefixes) : undefined;
    if (
      values.length >= (isBrief ? maxBrief : maxStates) ||
      (later && !isStatusWrite(state, later)) ||
      bytes > maxBytes
    ) {
      return { values, isCut: true };
    }
    throwIfAborted(signal);
    at = modRevision - 1n;
    const index = earlier.findIndex(each => each.keyValue.modRevision === modRevision);
    const [same, next] = index < 0 ? [] : earlier.slice(index, index + 2);
    keyValue =
      same?.replaced === 'next' && next?.source.wholeReader === reader && equalBytes(same.keyValue.value, value)
        ? next.keyValue
        : await readKeyAtRevision(batched, key, { revision: at });
    if (keyValue !== 'compacted') {
      // The revision before the write is not compacted, so the revision of the write is readable too.
      values.push({ ...(values.pop() as FoundValue), readRevision: modRevision });
    }
  }
  return { values, isCut: false };
}

/** Finds the earlier writes of a key in a few round trips, and lets the reader remember the values before them. */
async function prefetchValues(reader: BatchedReader, { keyValues: [newest] }: RangeResult): Promise<void> {
  if (!newest || newest.version === 1n) {
    return;
  }
  const { key, value, modRevision } = newest;
  const count = Math.min(maxStates, Math.ceil(maxBytes / value.length));
  const { states } = await readEarlierStates(reader, key, { revision: modRevision - 1n, count });
  const replacing = [newest, ...states.map(({ keyValue }) => keyValue)].filter(({ version }) => version !== 1n);
  await reader.map(replacing.slice(0, count), async each => {
    await readKeyAtRevision(reader, key, { revision: each.modRevision - 1n });
  });
}

/** Returns the values that a file has for a key, from its creation up to the state `newest`. */
async function fileValues(source: Source, newest: KeyValue, signal?: AbortSignal): Promise<FoundValue[]> {
  const { reader, file } = source;
  const { revisions = [] } = (await file?.historyOf(newest.key, { signal })) ?? {};
  const wanted = revisions.filter(
    ({ modRevision }) => modRevision >= newest.createRevision && modRevision <= newest.modRevision,
  );
  const values: FoundValue[] = [];
  let bytes = 0;
  for (const { type, readRevision, isValueMissing, isLikely = false } of wanted.slice(-2 * maxStates).reverse()) {
    const isReadable = type === 'put' && !isValueMissing && bytes <= maxBytes;
    const keyValue = isReadable ? await readKey(reader, newest.key, { revision: readRevision, signal }) : undefined;
    if (keyValue) {
      values.push({ source, keyValue, readRevision, isEstimate: isLikely });
      bytes += keyValue.value.length;
    }
  }
  return values;
}

async function decodeStates(
  values: readonly FoundValue[],
  { signal, decrypt }: StateOptions,
): Promise<readonly ObjectState[]> {
  const objects: ObjectState[] = [];
  for (const { source, keyValue } of values) {
    await yieldIfDue();
    throwIfAborted(signal);
    const plaintext = isEncryptedAtRest(keyValue.value) ? await decrypt?.(source, keyValue) : undefined;
    objects.push(objectState(keyValue.key, plaintext ?? keyValue.value, plaintext !== undefined, source.etcdPrefixes));
  }
  return objects;
}

async function readStates(values: readonly FoundValue[], options: StateOptions): Promise<readonly WrittenState[]> {
  const { signal, isBrief, earlier = [] } = options;
  const objects = await decodeStates(values, options);
  const states: WrittenState[] = [];
  const searched = new Set<number>();
  for (const [index, found] of values.entries()) {
    const { source, keyValue } = found;
    const object = objects[index] as ObjectState;
    const replaced = replacedBy(found, values[index + 1]);
    const isOwn = source.store?.hasWritten(keyValue.modRevision) === true;
    const { recorded, created } = isOwn ? {} : readRecords(object, replaced, objects[index + 1]);
    const seen = created && (await timeOfRevision(source.reader, keyValue.modRevision, { signal }));
    if (seen && created < seen.from - maxCreationDelay) {
      states.push({ ...found, ...object, replaced, isRestored: true, time: seen });
      continue;
    }
    const known = earlier.find(each => each.keyValue.modRevision === keyValue.modRevision)?.time;
    const isStatus = replaced === 'next' && isStatusWrite(objects[index + 1], object);
    const isShown = index === 0 || (!isStatus && replaced !== 'unknown' && states.every(each => each.isStatus));
    const isSearched = !known && (isBrief ? isShown : searched.size < maxTimes);
    const time = recorded?.time === undefined ? known : { from: recorded.time, to: recorded.time };
    if (isSearched && !time) {
      searched.add(index);
    }
    states.push({ ...found, ...object, replaced, isStatus, writer: isOwn ? 'thisWindow' : recorded?.manager, time });
  }
  return Promise.all(
    states.map(async (state, index) => {
      const { source, keyValue } = state;
      return searched.has(index)
        ? { ...state, time: await timeOfRevision(source.reader, keyValue.modRevision, { signal, isExact: true }) }
        : state;
    }),
  );
}

/** Returns what an object records about its write, and the recorded time if that write has created it. */
function readRecords(object: ObjectState, replaced: WrittenState['replaced'], next: ObjectState | undefined) {
  switch (replaced) {
    case 'unknown':
      return {};
    case 'next':
      return { recorded: recordedWrite(next, object) };
    case 'nothing': {
      const recorded = recordedWrite(undefined, object);
      return { recorded, created: (recorded ?? object.lastRecorded)?.time };
    }
  }
}

function isStatusWrite(earlier: ObjectState | undefined, { decoded, fields: after }: ObjectState): boolean {
  const before = earlier?.fields;
  if (!decoded?.kind || !isJsonObject(before) || !isJsonObject(after) || !after.status) {
    return false;
  }
  const { fields } = findFieldChanges({
    before,
    after: { ...after, status: before.status ?? null },
    isSecret: false,
    max: 10,
  });
  return fields.every(({ path }) => isCompanion(path));
}

/** Returns the last known write that was more than a status, or else the last write. */
export function lastChangeOf(states: readonly WrittenState[] = []): WrittenState | undefined {
  const change = states.find(({ isStatus }) => !isStatus);
  return change && change.replaced !== 'unknown' ? change : states[0];
}

function replacedBy({ keyValue, source }: FoundValue, next: FoundValue | undefined): WrittenState['replaced'] {
  if (keyValue.version === 1n) {
    return 'nothing';
  }
  // A write-ahead log that begins after the creation of a key does not know its versions, but has all writes since.
  const isNext = keyValue.version === 0n ? next?.source === source : next?.keyValue.version === keyValue.version - 1n;
  return isNext ? 'next' : 'unknown';
}
