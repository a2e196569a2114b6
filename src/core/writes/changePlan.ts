/**
 * Changes of many keys as data: what each of them is now, and what it is to become. A plan can be shown before it is
 * carried out, and its reverse undoes it.
 */

import { compareBytes, emptyBytes, equalBytes, latin1FromBytes } from '../base/bytes';
import { throwUnless } from '../base/errors';
import { type KeyRange, nextKey } from '../base/keyRange';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { InValueFile } from '../base/valueFile';
import { BatchedReader } from '../keyspace/batchedReader';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { readKey } from '../keyspace/readKey';

/** What a key is to become. */
export interface DesiredKey extends InValueFile {
  readonly key: Uint8Array;
  /** Absent to delete the key. */
  readonly value?: Uint8Array;
  /** The lease to attach, 0n for none. Defaults to the one that the key has. */
  readonly lease?: bigint;
  /** The state that the value was derived from, which then guards the write. By default, the key is read. */
  readonly basedOn?: { readonly state: KeyValue | undefined };
}

export interface PlannedChange extends InValueFile {
  readonly key: Uint8Array;
  /** The key when the plan was made; absent if it did not exist. It is written only if it is still the same. */
  readonly before?: KeyValue;
  /** Absent to delete the key. */
  readonly value?: Uint8Array;
  readonly lease: bigint;
  /** A key that is deleted together with this write, unless somebody else has written it: the change moves it. */
  readonly movedFrom?: KeyValue;
  /** The key of which a new key is a copy, possibly with a changed value. It only describes the change. */
  readonly copiedFrom?: KeyValue;
}

/** Returns a planned change as it applies to a newer state of its key; undefined if that state is a conflict. */
export type ChangeRebase = (change: PlannedChange, current: KeyValue) => Promise<PlannedChange | undefined>;

/** The changes that `applyChanges` writes, and how it can group them into transactions. */
export interface ChangePlan {
  /** Each key at most once. */
  readonly changes: readonly PlannedChange[];
  /** The number of keys that are already as desired. */
  readonly unchanged: number;
  /** Returns the group of a change. Neighbors of one group are written in one transaction, if it has room for them. */
  readonly groupOf?: (change: PlannedChange) => unknown;
  /** True if not even the objects of Kubernetes among the changes depend on each other. */
  readonly isUnordered?: boolean;
  /** Without it, every write of another client is a conflict. */
  readonly rebase?: ChangeRebase;
  /** True to write no further transaction after a key that cannot be written. */
  readonly stopsAtConflict?: boolean;
}

/**
 * Yields each item with the current state of its key; undefined if it does not exist. Reads any number of keys, in
 * batches.
 * @throws any error of the reader; `cancelled`.
 */
export async function* withCurrentStates<T extends Pick<KeyValue, 'key'>>(
  reader: KeyspaceReader,
  items: readonly T[],
  { signal, keysOnly = false }: CallOptions & { readonly keysOnly?: boolean },
): AsyncGenerator<readonly [T, KeyValue | undefined]> {
  if (items.length >= manyKeys && (await isEmptyAround(reader, items, { signal }))) {
    yield* items.map(item => [item, undefined] as const);
    return;
  }
  const batched = new BatchedReader(reader, { signal });
  yield* batched.each(items, async item => [item, await readKey(batched, item.key, { keysOnly })] as const);
}

/** Reading so many keys takes several round trips. One more can show that none exists, as in a new directory. */
const manyKeys = 1000;

async function isEmptyAround(
  reader: KeyspaceReader,
  items: readonly Pick<KeyValue, 'key'>[],
  options: CallOptions,
): Promise<boolean> {
  const counting = reader.range({ ...rangeAround(items), countOnly: true }, options);
  const counted = await counting.catch(error => void throwUnless(error, 'auth.permissionDenied'));
  return counted?.count === 0;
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
  const changes = wanted.flatMap(each => (each.basedOn ? changeOf(each, each.basedOn.state) : []));
  const unread = wanted.filter(({ basedOn }) => !basedOn);
  let formerBytes = 0;
  for await (const [each, before] of withCurrentStates(reader, unread, { signal })) {
    for (const change of changeOf(each, before)) {
      formerBytes += before && !each.valueFile ? before.value.length : 0;
      changes.push(before && formerBytes > maxFormerBytes ? { ...change, before: withoutValue(before) } : change);
    }
  }
  return { changes, unchanged: wanted.length - changes.length };
}

/** Returns a state whose value is unknown: a write then compares only its revision, and cannot be undone. */
export function withoutValue(state: KeyValue): KeyValue {
  return { ...state, value: emptyBytes, isValueMissing: true };
}

function changeOf(desired: DesiredKey, before: KeyValue | undefined): readonly PlannedChange[] {
  const { key, value, lease: wanted, valueFile } = desired;
  const lease = wanted ?? before?.lease ?? 0n;
  const isSame =
    value === undefined
      ? before === undefined
      : before !== undefined && before.lease === lease && equalBytes(before.value, value);
  if (isSame) {
    return [];
  }
  const change = { key, lease, ...(before && { before: valueFile?.keep(before) ?? before }), ...(value && { value }) };
  return [valueFile ? valueFile.keep({ ...change, valueFile }) : change];
}

/** Returns the smallest range that contains all changed keys. */
export function rangeAround(changes: readonly Pick<PlannedChange, 'key'>[]): KeyRange {
  let first = changes[0]?.key;
  let last = first;
  for (const { key } of changes) {
    first = first && compareBytes(key, first) < 0 ? key : first;
    last = last && compareBytes(key, last) > 0 ? key : last;
  }
  return first && last
    ? { key: first, rangeEnd: nextKey(last) }
    : { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
}
