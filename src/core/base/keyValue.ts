/**
 * The types that all sources of keys share, live clusters and files.
 * Ranges are half-open byte ranges, as in etcd's RangeRequest (etcd-io/etcd, api/etcdserverpb/rpc.proto).
 */

import { emptyBytes } from './bytes';

/**
 * One key, or the half-open range [key, rangeEnd). The single byte 0 as `rangeEnd` means "to the end of the keyspace".
 */
export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
}

/** A key with its value at one revision (etcd-io/etcd, api/mvccpb/kv.proto). */
export interface KeyValue {
  readonly key: Uint8Array;
  /** Empty if only keys were requested. */
  readonly value: Uint8Array;
  readonly createRevision: bigint;
  readonly modRevision: bigint;
  /** The number of writes since the key was created; 1 for a new key. */
  readonly version: bigint;
  /** The lease id, 0n for none. */
  readonly lease: bigint;
  /** True if no file has the value, see {@link RangeRequest.allowsMissingValues}, or if it was too large to keep. */
  readonly isValueMissing?: true;
  /**
   * True if only keys were requested, and a write-ahead log that lacks its beginning leaves doubts about this state.
   */
  readonly isLikely?: true;
}

/** A read of one key or a range, modeled on that of etcd (etcd-io/etcd, api/etcdserverpb/rpc.proto). */
export interface RangeRequest extends KeyRange {
  /** The maximum number of keys to return; 0 or absent for all. The count is always that of the whole range. */
  readonly limit?: number;
  /** The revision to read at. Defaults to the current revision. */
  readonly revision?: bigint;
  /**
   * Omits the values. For a range of several keys, etcd 3.7 and later also omit the leases, as if the keys had none:
   * `addLeases` reads them.
   */
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
  /**
   * Lets a source omit the keys that were last written before this revision. The count is still that of the whole
   * range. etcd reads the whole range into memory for this, whatever the limit is.
   */
  readonly minModRevision?: bigint;
  /**
   * True if a key can be returned without its value. A write-ahead log has keys whose values no file has; otherwise,
   * reading one of them throws `log.valueMissing`, so that nobody takes it for an empty one.
   */
  readonly allowsMissingValues?: boolean;
  /**
   * True if values can be views of the memory of the whole response, which saves copying them. For callers that release
   * all values before they continue reading: a single value keeps the whole response in memory.
   */
  readonly sharesMemory?: boolean;
}

/** The response to a {@link RangeRequest}. */
export interface RangeResult {
  /** In key order. */
  readonly keyValues: readonly KeyValue[];
  /** The number of keys in the whole range, regardless of the limit. */
  readonly count: number;
  /** The revision of the store at the time of the response. */
  readonly revision: bigint;
  /** True if there are more keys than the limit. */
  readonly more: boolean;
  /**
   * With `sharesMemory`: the response, if it contains these values and nothing else that is in use. The caller may free
   * it.
   */
  readonly memory?: Uint8Array | undefined;
}

/** The options of a call that can be cancelled. */
export interface CallOptions {
  readonly signal?: AbortSignal;
}

/** The `rangeEnd` of a range without an upper bound (RangeRequest.range_end = "\0"). */
export const endOfKeyspace: Uint8Array = new Uint8Array([0]);

/**
 * Returns the end of the range of all keys that begin with `prefix`: the prefix up to its last byte below 0xff, with
 * that byte incremented. If there is no such byte, returns the end of the keyspace.
 */
export function prefixEnd(prefix: Uint8Array): Uint8Array {
  for (let length = prefix.length; length > 0; length--) {
    const last = prefix[length - 1] as number;
    if (last < 0xff) {
      // Not `slice`: that of a Buffer would share its memory, and this would change the caller's prefix.
      const end = new Uint8Array(prefix.subarray(0, length));
      end[length - 1] = last + 1;
      return end;
    }
  }
  return endOfKeyspace;
}

/**
 * Returns the range of all keys that begin with `prefix`. An empty prefix selects the whole keyspace (key 00, rangeEnd
 * 00).
 */
export function prefixRange(prefix: Uint8Array): Required<KeyRange> {
  return { key: prefix.length === 0 ? new Uint8Array([0]) : prefix, rangeEnd: prefixEnd(prefix) };
}

/** Returns the smallest key that sorts after `key`. */
export function nextKey(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}

export const noValue = emptyBytes;

/** Returns the id of a lease as etcdctl writes it. */
export function leaseText(id: bigint): string {
  return id.toString(16).padStart(16, '0');
}

export function withoutBytes({ createRevision, modRevision, version, lease }: KeyValue) {
  return { createRevision, modRevision, version, lease };
}

/** Returns the higher of two revisions. */
export function later<Revision extends bigint | undefined>(one: Revision, other: Revision): Revision {
  return other === undefined || (one !== undefined && one > other) ? one : other;
}
