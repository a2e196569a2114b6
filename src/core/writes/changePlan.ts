/** A change of many keys, as data. */

import { bytesFromText, emptyBytes, equalBytes, latin1FromBytes, startsWithBytes } from '../base/bytes';
import { type BatchLimits, batchesOf, runsOf } from '../base/collections';
import { hasCode, throwIfAborted } from '../base/errors';
import { type CallOptions, type KeyValue, prefixRange } from '../base/keyValue';
import type { ReadAtOptions } from '../keyspace/keyReads';
import { type KeyspaceReader, keysTogether, maxKeyBytesTogether, maxRangesTogether } from '../keyspace/keyspaceReader';
import { type WalkValuesOptions, walkValues } from '../keyspace/walkKeys';
import { placeOfStoredKey } from '../kubernetes/registryObjects';
import type { EtcdPrefixes } from '../kubernetes/registryPath';

// Changes of many keys as data: what each of them is now, and what it is to become. A plan can be shown before it is
// carried out, and its reverse undoes it.

/** What a key is to become. */
export interface DesiredKey {
  readonly key: Uint8Array;
  /** Absent to delete the key. */
  readonly value?: Uint8Array;
  /** The lease to attach, 0n for none. Defaults to the one that the key has. */
  readonly lease?: bigint;
}

export interface PlannedChange {
  readonly key: Uint8Array;
  /** The key when the plan was made; absent if it did not exist. It is written only if it is still the same. */
  readonly before?: KeyValue;
  /** Absent to delete the key. */
  readonly value?: Uint8Array;
  readonly lease: bigint;
  /** A key that is deleted together with this write, unless somebody else has written it: the change moves it. */
  readonly movedFrom?: KeyValue;
}

/** Returns a planned change as it applies to a newer state of its key; undefined if that state is a conflict. */
export type Rebase = (change: PlannedChange, current: KeyValue) => Promise<PlannedChange | undefined>;

/** The changes that `applyChanges` writes, and how it can group them into transactions. */
export interface ChangePlan {
  /** Each key at most once. */
  readonly changes: readonly PlannedChange[];
  /** The number of keys that are already as desired. */
  readonly unchanged: number;
  /** Returns the group of a change. Neighbors of one group are written in one transaction, if it has room for them. */
  readonly groupOf?: (change: PlannedChange) => unknown;
  /** True if the changes do not depend on each other: several transactions are then sent at the same time. */
  readonly isUnordered?: boolean;
  /** Without it, every write of another client is a conflict. */
  readonly rebase?: Rebase;
}

/** The keys that are read in one transaction. Together their values can have 24 MiB. */
export const readTogether: BatchLimits<DesiredKey> = {
  maxItems: 16,
  maxSize: maxKeyBytesTogether,
  sizeOf: ({ key }) => key.length,
};

/**
 * Yields each item with the current state of its key; undefined if it does not exist. Reads any number of keys, in
 * batches.
 * @throws any error of the reader; `cancelled`.
 */
export async function* withCurrentStates<T extends Pick<KeyValue, 'key'>>(
  reader: Pick<KeyspaceReader, 'ranges'>,
  items: readonly T[],
  { signal, keysOnly = false }: CallOptions & { readonly keysOnly?: boolean },
): AsyncGenerator<readonly [T, KeyValue | undefined]> {
  for (const part of batchesOf<T>(items, keysOnly ? keysTogether : readTogether)) {
    throwIfAborted(signal);
    const requests = part.map(({ key }) => ({ key, keysOnly }));
    const results = await reader.ranges(requests, { signal });
    yield* part.map((item, index) => [item, results[index]?.keyValues[0]] as const);
  }
}

/** The maximum size of the former values of a plan, in bytes. Those of further keys are not kept. */
const maxFormerBytes = 256 * 1024 * 1024;

/**
 * Compares the desired keys with the current ones. If a key is named several times, the last one counts.
 * @throws any error of the reader; `cancelled`.
 */
export async function planChanges(
  reader: KeyspaceReader,
  desired: readonly DesiredKey[],
  { signal }: CallOptions = {},
): Promise<ChangePlan> {
  const wanted = [...new Map(desired.map(each => [latin1FromBytes(each.key), each])).values()];
  const changes: PlannedChange[] = [];
  let formerBytes = 0;
  for await (const [each, before] of withCurrentStates(reader, wanted, { signal })) {
    for (const change of changeOf(each, before)) {
      formerBytes += before?.value.length ?? 0;
      changes.push(before && formerBytes > maxFormerBytes ? { ...change, before: withoutValue(before) } : change);
    }
  }
  return { changes, unchanged: wanted.length - changes.length };
}

/** Returns a state whose value is unknown: a write then compares only its revision, and cannot be undone. */
export function withoutValue(state: KeyValue): KeyValue {
  return { ...state, value: emptyBytes, isValueMissing: true };
}

function changeOf({ key, value, lease: wanted }: DesiredKey, before: KeyValue | undefined): readonly PlannedChange[] {
  const lease = wanted ?? before?.lease ?? 0n;
  const isSame =
    value === undefined
      ? before === undefined
      : before !== undefined && before.lease === lease && equalBytes(before.value, value);
  return isSame ? [] : [{ key, lease, ...(before && { before }), ...(value && { value }) }];
}

/** Yields the keys with a prefix. */
export async function* pagesBelow(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { signal, revision, sharesMemory = false }: ReadAtOptions & Pick<WalkValuesOptions, 'sharesMemory'>,
): AsyncGenerator<readonly KeyValue[]> {
  const options = { signal, sharesMemory, wholePages: true, revision };
  for await (const { keyValues } of walkValues(reader, [prefix], options)) {
    yield keyValues;
  }
}

/** Bytes of values to read together. */
const pageBytes = 2 * 1024 * 1024;

/** Yields those of some keys that exist. */
export async function* readPages(
  reader: KeyspaceReader,
  keys: readonly Pick<KeyValue, 'key'>[],
  { signal, revision }: ReadAtOptions,
): AsyncGenerator<readonly KeyValue[]> {
  let { maxItems } = readTogether;
  for (let from = 0; from < keys.length; ) {
    const [part = []] = batchesOf(keys.slice(from, from + maxItems), { ...readTogether, maxItems });
    const requests = part.map(({ key }) => ({ key, ...(revision !== undefined && { revision }) }));
    try {
      const page = (await reader.ranges(requests, { signal })).flatMap(({ keyValues }) => keyValues);
      from += part.length;
      yield page;
      const size = page.reduce((sum, { value }) => sum + value.length, 1);
      maxItems = Math.min(
        maxRangesTogether,
        Math.max(readTogether.maxItems, Math.floor((pageBytes * page.length) / size)),
      );
    } catch (error) {
      // The next values can be much larger.
      if (!hasCode(error, 'message.tooLarge') || maxItems === readTogether.maxItems) {
        throw error;
      }
      maxItems = readTogether.maxItems;
    }
  }
}

// Kubernetes expects that each object of a resource has a revision of its own. A controller whose watch was interrupted
// continues after the revision of the last event that it has received, so of several objects with that revision it
// never sees the others: a ReplicaSet without Pods, until kube-controller-manager restarts (k8s.io/client-go,
// tools/cache/reflector.go; k8s.io/apiserver, pkg/storage/cacher). An API server interrupts watches whenever many
// objects change at once.

/** Returns what an API server watches together with a key: all objects of its resource. Undefined for other keys. */
export function watchedWith(
  { key, value }: Pick<PlannedChange, 'key' | 'value'>,
  etcdPrefixes: EtcdPrefixes,
): string | undefined {
  const { prefix, described } = placeOfStoredKey(key, etcdPrefixes) ?? {};
  // Events expire with leases that many of them share, so whoever watches them expects deletions with one revision.
  return !described || (described.what === 'event' && !value)
    ? undefined
    : `${prefix}/${described.group ?? ''}/${described.resource}`;
}

/** Returns what API servers watch together with the keys of a change. A move also deletes a key. */
export function watchedBy(change: PlannedChange, etcdPrefixes: EtcdPrefixes): readonly string[] {
  const { movedFrom } = change;
  const deleted = movedFrom && watchedWith({ key: movedFrom.key }, etcdPrefixes);
  return [watchedWith(change, etcdPrefixes), deleted].filter(watched => watched !== undefined);
}

/** The prefixes that are looked for together. */
const together: BatchLimits<string> = {
  maxItems: maxRangesTogether,
  maxSize: maxKeyBytesTogether,
  sizeOf: prefix => prefix.length,
};

/**
 * Returns true if the keys below a prefix include objects whose deletions need revisions of their own.
 * @param some Some of these keys.
 * @param registries The known prefixes of API servers, without a trailing slash.
 * @throws {EtcdscopeError} whatever the reader throws.
 */
export async function holdsWatchedObjects(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { some, registries }: { readonly some: readonly Uint8Array[]; readonly registries: readonly string[] },
): Promise<boolean> {
  const directories = registries.map(registry => `${registry}/`);
  const isInside = directories.some(directory => startsWithBytes(prefix, bytesFromText(directory)));
  const isOfEvents = directories.some(directory => startsWithBytes(prefix, bytesFromText(`${directory}events/`)));
  if (isInside || some.some(key => watchedWith({ key }, reader.etcdPrefixes) !== undefined)) {
    return !isOfEvents;
  }
  const inner = directories.filter(directory => startsWithBytes(bytesFromText(directory), prefix));
  for (const part of batchesOf(inner, together)) {
    const requests = part.map(directory => ({ ...prefixRange(bytesFromText(directory)), countOnly: true }));
    if ((await reader.ranges(requests)).some(({ count }) => count > 0)) {
      return true;
    }
  }
  return false;
}

/** Splits what fits into one transaction, so that a resource occurs in each part only once, or in one group. */
export function withDistinctRevisions(
  batch: readonly PlannedChange[],
  etcdPrefixes: EtcdPrefixes,
  groupOf: (change: PlannedChange) => unknown = () => undefined,
): readonly (readonly PlannedChange[])[] {
  const parts: PlannedChange[][] = [];
  let watched = new Set<string>();
  for (const group of runsOf(batch, groupOf)) {
    const own = group.flatMap(change => watchedBy(change, etcdPrefixes));
    const part = parts.at(-1);
    if (part && !own.some(each => watched.has(each))) {
      part.push(...group);
    } else {
      watched = new Set();
      parts.push(group);
    }
    for (const each of own) {
      watched.add(each);
    }
  }
  return parts;
}

/**
 * Returns the changes of one transaction that must be written once more. Whoever has received any of its events has
 * received the first one.
 */
export function sharingRevisions(
  batch: readonly PlannedChange[],
  etcdPrefixes: EtcdPrefixes,
): readonly PlannedChange[] {
  const seen = new Set<string>();
  return batch.filter(change => {
    if (change.movedFrom) {
      seen.add(watchedWith({ key: change.movedFrom.key }, etcdPrefixes) ?? '');
    }
    const watched = watchedWith(change, etcdPrefixes);
    const isShared = watched !== undefined && seen.has(watched);
    seen.add(watched ?? '');
    return isShared && change.value !== undefined;
  });
}

/** Reads and writes values that are encrypted at rest. */
export interface ValueCodec {
  /** Returns the plaintext of a value, or the same array if it is not encrypted or cannot be decrypted. */
  plaintextOf(key: Uint8Array, value: Uint8Array): Promise<Uint8Array>;
  /** Returns what to store for a changed plaintext, encrypted as `former` is. */
  stored(key: Uint8Array, plaintext: Uint8Array, former: Uint8Array): Promise<Uint8Array>;
}

/** Decrypts nothing. */
export const plainCodec: ValueCodec = {
  plaintextOf: async (_key, value) => value,
  stored: async (_key, plaintext) => plaintext,
};

/**
 * Changes a value that can be encrypted. It is only encrypted again if it has changed.
 * @param change Returns the same array if nothing changes.
 */
export async function changedValue(
  codec: ValueCodec,
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
  change: (plaintext: Uint8Array) => Uint8Array | Promise<Uint8Array>,
): Promise<Uint8Array> {
  const plaintext = await codec.plaintextOf(key, value);
  const changed = await change(plaintext);
  if (changed === plaintext) {
    return value;
  }
  return plaintext === value ? changed : codec.stored(key, changed, value);
}
