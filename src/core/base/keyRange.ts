/**
 * Ranges of keys. They are half-open byte ranges, as in etcd's RangeRequest (etcd-io/etcd,
 * api/etcdserverpb/rpc.proto).
 */
import { compareBytes, equalBytes } from './bytes';

/**
 * One key, or the half-open range [key, rangeEnd). The single byte 0 as `rangeEnd` means "to the end of the keyspace".
 */
export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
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

/** Returns true if `key` is below the end of a range. */
export function isBeforeRangeEnd(key: Uint8Array, rangeEnd: Uint8Array): boolean {
  return equalBytes(rangeEnd, endOfKeyspace) || compareBytes(key, rangeEnd) < 0;
}

/** Returns true if a range contains a key. A range without an end contains only its first key. */
export function isInRange(key: Uint8Array, range: KeyRange): boolean {
  return range.rangeEnd === undefined
    ? equalBytes(key, range.key)
    : compareBytes(key, range.key) >= 0 && isBeforeRangeEnd(key, range.rangeEnd);
}

/** Returns true if a range that ends at `end` ends at or after one that ends at `rangeEnd`. */
export function reachesRangeEnd(end: Uint8Array, rangeEnd: Uint8Array): boolean {
  return equalBytes(end, endOfKeyspace) || !isBeforeRangeEnd(end, rangeEnd);
}
