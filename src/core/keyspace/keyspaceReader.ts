/** What reads and writes the keys of any store, and ranges of keys. */

import { compareBytes, concatBytes, equalBytes } from '../base/bytes';
import { type BatchLimits, firstNotBefore } from '../base/collections';
import {
  type CallOptions,
  endOfKeyspace,
  type KeyRange,
  type KeyValue,
  prefixEnd,
  type RangeRequest,
  type RangeResult,
} from '../base/keyValue';
import type { RevisionClock } from './revisionClock';

/**
 * The interface between stores and everything that displays, searches or checks keys. Code that takes a reader works on
 * live clusters and on snapshot files alike.
 *
 * Every call can throw an `EtcdscopeError`: `revision.compacted` and `revision.future` for a revision that cannot be
 * read, `cancelled` after the signal fires, and the errors of the source itself.
 */
export interface KeyspaceReader {
  /** True if keys can be missing, for example in a truncated snapshot file. */
  readonly isIncomplete?: boolean;

  /** The first revision of a write-ahead log at which it has all keys; 0n or absent if that is each one. */
  readonly completeSince?: bigint;

  /** When revisions were written; only for a live cluster. */
  readonly clock?: RevisionClock | undefined;

  /**
   * Returns when a revision was written, in milliseconds since 1970, if the file records that. Only incremental backups
   * do.
   */
  recordedTimeOf?(revision: bigint): number | undefined;

  /**
   * The prefixes of the API servers that are known to use this store, see `EtcdPrefixes`. All readers of a store share
   * one set, which grows when a search finds more. A reader that wraps a different one must pass it on.
   */
  readonly etcdPrefixes?: Set<string> | undefined;

  range(request: RangeRequest, options?: CallOptions): Promise<RangeResult>;

  /**
   * Reads several ranges at one revision. The results are in the order of the requests.
   * Accepts at most {@link maxRangesTogether} ranges: the number of operations that etcd allows in a transaction by
   * default.
   */
  ranges(requests: readonly RangeRequest[], options?: CallOptions): Promise<readonly RangeResult[]>;

  /**
   * Yields the keys of a range in key order, much faster than {@link range}. Never throws, but can end early, also
   * before the first key: then read the rest with {@link range}, which reports what is wrong. Only for sources that
   * have such a request.
   */
  stream?(request: RangeRequest, options?: CallOptions): AsyncIterable<readonly KeyValue[]>;

  /**
   * Yields all current keys with their values, each once, in any order. Only for sources in which that is much faster
   * than reading ranges. The values of a page are valid until the next one is requested.
   */
  scan?(options?: CallOptions): AsyncIterable<ScannedPage>;

  /** Yields what each key takes, in key order. Only for sources that also know it of older revisions. */
  sizes?(options?: CallOptions): AsyncIterable<readonly KeySize[]>;
}

/** What a key takes, with all of its revisions. */
export interface KeySize {
  readonly key: Uint8Array;
  /** The size of the key and its value; 0 if it is deleted. */
  readonly bytes: number;
  /** Writes since the key was created. */
  readonly writes: number;
  /** The size of its older revisions, and of its deletions. */
  readonly past: number;
  readonly isDeleted?: boolean;
}

export interface ScannedPage {
  readonly keyValues: readonly KeyValue[];
  readonly revision: bigint;
  /** The number of all keys. */
  readonly total: number;
}

/**
 * Bytes of keys to request together. etcd permits requests of 1.5 MiB by default (--max-request-bytes), and a key can
 * have almost as much.
 */
export const maxKeyBytesTogether = 512 * 1024;

/** The default of etcd's --max-txn-ops (etcd-io/etcd, server/embed/config.go, DefaultMaxTxnOps). */
export const maxRangesTogether = 128;

interface WriteOptions extends CallOptions {
  /**
   * The `mod_revision` that the key must still have, or 0n if the key must not exist. If it is different, nothing is
   * written and `key.conflict` is thrown. Omit it to write unconditionally.
   */
  readonly expectedModRevision?: bigint;
  /**
   * The stored value of the key at that revision. Pass it whenever you have read the value: after a restore from a
   * backup, the same revision can have a different value. In this case, `cluster.replaced` is thrown.
   */
  readonly expectedValue?: Uint8Array | undefined;
}

interface PutOptions extends WriteOptions {
  /** Attaches the key to this lease. If omitted, the key keeps its current lease. */
  readonly lease?: bigint;
}

interface DeleteRangeOptions extends CallOptions {
  /** Throws `key.conflict` if a key of the range was created or changed after this revision. */
  readonly unchangedSince?: bigint;
  /** The number of keys, which determines how long the deletion can take. */
  readonly count?: number;
}

/**
 * Writes keys; only a live cluster can do this. Every write is one transaction. Throws `store.readOnly` before any call
 * if writing is disabled.
 */
export interface KeyWriter {
  /** Writes a value. Returns the revision of the store after the write. */
  put(key: Uint8Array, value: Uint8Array, options?: PutOptions): Promise<{ readonly revision: bigint }>;

  /** Deletes one key. `deleted` is 0 if the key did not exist. */
  delete(key: Uint8Array, options?: WriteOptions): Promise<{ readonly revision: bigint; readonly deleted: number }>;

  /**
   * Deletes a range of keys. Throws `cluster.replaced` if the cluster was restored or replaced since this connection
   * first read from it.
   */
  deleteRange(
    range: Required<KeyRange>,
    options?: DeleteRangeOptions,
  ): Promise<{ readonly revision: bigint; readonly deleted: number }>;
}

/** Returns true if keys can be missing at a revision. */
export function isIncompleteAt({ isIncomplete, completeSince = 0n }: KeyspaceReader, revision: bigint): boolean {
  return isIncomplete === true || revision < completeSince;
}

/** Returns a reader that reads the keyspace at a revision and reports it as the current one. */
export function readerAtRevision(reader: KeyspaceReader, revision: bigint): KeyspaceReader {
  return {
    isIncomplete: isIncompleteAt(reader, revision),
    etcdPrefixes: reader.etcdPrefixes,
    range: async (request, options) => ({ ...(await reader.range({ ...request, revision }, options)), revision }),
    ranges: async (requests, options) => {
      const results = await reader.ranges(
        requests.map(request => ({ ...request, revision })),
        options,
      );
      return results.map(result => ({ ...result, revision }));
    },
  };
}

/** The limits of the keys that one call of `ranges` reads. */
export const keysTogether: BatchLimits<{ readonly key: Uint8Array }> = {
  maxItems: maxRangesTogether,
  maxSize: maxKeyBytesTogether,
  sizeOf: ({ key }) => key.length,
};

// Cuts ranges of keys into disjoint pieces, so that one transaction returns which pieces have keys, how many, and the
// first key of each. For every count, the server walks its index over the whole range (0.22 µs per key, measured on
// etcd 3.6), so pieces must not overlap. All functions here are pure: they only calculate ranges.

/** The half-open range [key, rangeEnd). It has no upper bound if `rangeEnd` is {@link endOfKeyspace}. */
export type Span = Required<KeyRange>;

/** The `count` keys from `first`, which exists, up to `rangeEnd`. */
export interface CountedSpan {
  readonly first: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly count: number;
}

/**
 * The maximum number of prefixes of a first key to cut at. Together with the up to 98 boundaries of
 * {@link fanBoundaries} and the ends of the range, this stays within the 128 operations of a transaction.
 */
const maxSteps = 28;

/**
 * From this number of keys on, an index walk of about 5 ms, it is cheaper to find all branches at once than one after
 * another: the about 70 additional operations, most of them for pieces without keys, cost the server about as much.
 */
const fanFrom = 20_000;

/** The digits, the capital letters and the small letters of ASCII. */
const kinds = [
  [0x30, 0x39],
  [0x41, 0x5a],
  [0x61, 0x7a],
] as const;

/** Returns true if `key` is below the end of a range. */
export function isBelow(key: Uint8Array, rangeEnd: Uint8Array): boolean {
  return equalBytes(rangeEnd, endOfKeyspace) || compareBytes(key, rangeEnd) < 0;
}

/** Returns true if a range contains a key. A range without an end contains only its first key. */
export function isInRange(key: Uint8Array, range: KeyRange): boolean {
  return range.rangeEnd === undefined
    ? equalBytes(key, range.key)
    : compareBytes(key, range.key) >= 0 && isBelow(key, range.rangeEnd);
}

/** Returns true if a range that ends at `end` ends at or after one that ends at `rangeEnd`. */
export function reaches(end: Uint8Array, rangeEnd: Uint8Array): boolean {
  return equalBytes(end, endOfKeyspace) || !isBelow(end, rangeEnd);
}

/** Cuts a range at those of the ascending `boundaries` that are inside it. */
export function cutSpan(span: Span, boundaries: Iterable<Uint8Array>): Span[] {
  const pieces: Span[] = [];
  let { key } = span;
  for (const boundary of boundaries) {
    // `endOfKeyspace` is smaller than any key, so it is never used as a boundary.
    if (compareBytes(boundary, key) > 0 && isBelow(boundary, span.rangeEnd)) {
      pieces.push({ key, rangeEnd: boundary });
      key = boundary;
    }
  }
  pieces.push({ key, rangeEnd: span.rangeEnd });
  return pieces;
}

/**
 * Yields `prefix` followed by each possible next byte, in ascending order. Printable ASCII is cut at each byte and the
 * bytes around it into four groups, so that all pieces fit into one transaction.
 */
export function* fanBoundaries(prefix: Uint8Array): Generator<Uint8Array> {
  for (let byte = 0x20; byte <= 0x7f; byte++) {
    yield concatBytes(prefix, Uint8Array.of(byte));
  }
  // Lead bytes of UTF-8 sequences of two bytes, and of three (The Unicode Standard, table 3-7).
  yield concatBytes(prefix, Uint8Array.of(0xc2));
  yield concatBytes(prefix, Uint8Array.of(0xe0));
}

/**
 * Cuts the rest of `span` after its first child, which ends at `childEnd`. The cuts are at the ends of the prefixes of
 * the first key, from the longest down to the prefix that the whole span shares. A large span is also cut at each byte
 * that can follow this shared prefix. Returns at most 128 pieces, and never cuts a child of a level.
 */
export function cutAfterFirst(span: CountedSpan, childEnd: Uint8Array): Span[] {
  const shared = sharedPrefixLength(span);
  const boundaries: Uint8Array[] = [];
  for (let length = Math.min(span.first.length, shared + maxSteps); length > shared; length--) {
    boundaries.push(prefixEnd(span.first.subarray(0, length)));
  }
  if (span.count >= fanFrom) {
    boundaries.push(...fanBoundaries(span.first.subarray(0, shared)));
  }
  return cutSpan({ key: childEnd, rangeEnd: span.rangeEnd }, boundaries);
}

/**
 * Cuts as {@link cutAfterFirst}, and a large span also where a name can differ from the first one in a letter or a
 * digit. Names that begin alike then get a piece each, so that the server does not walk their keys again to separate
 * them. Returns at most 128 pieces, and never cuts a child of a level.
 */
export function cutBetweenNames(span: CountedSpan, childEnd: Uint8Array): Span[] {
  const pieces = cutAfterFirst(span, childEnd);
  if (span.count < fanFrom) {
    return pieces;
  }
  const boundaries = pieces.map(({ key }) => key);
  const shared = sharedPrefixLength(span);
  for (let length = shared + 1; length < Math.min(childEnd.length, shared + maxSteps); length++) {
    const start = span.first.subarray(0, length);
    const own = span.first[length] ?? 0;
    // `cutAfterFirst` has cut at the next byte.
    for (let byte = own + 2; byte <= lastOfKind(own) && boundaries.length < maxRangesTogether; byte++) {
      boundaries.push(concatBytes(start, Uint8Array.of(byte)));
    }
  }
  return cutSpan({ key: childEnd, rangeEnd: span.rangeEnd }, boundaries.sort(compareBytes));
}

/** Returns `9` for a digit, `Z` or `z` for a letter, and any other byte as it is. */
function lastOfKind(byte: number): number {
  return kinds.find(([first, last]) => first <= byte && byte <= last)?.[1] ?? byte;
}

/**
 * Returns the number of bytes that all keys of the span have in common at the beginning, as far as the end of the span
 * shows it. A key can have a megabyte, so this compares each byte only once.
 */
export function sharedPrefixLength({ first, rangeEnd }: Pick<CountedSpan, 'first' | 'rangeEnd'>): number {
  let length = 0;
  if (!equalBytes(rangeEnd, endOfKeyspace)) {
    while (length < first.length && first[length] === rangeEnd[length]) {
      length++;
    }
    // The range of a prefix ends at the prefix with its last byte incremented.
    const isEndOfPrefix = rangeEnd.length === length + 1 && (first[length] ?? 0xff) + 1 === rangeEnd[length];
    if (!isEndOfPrefix) {
      return length;
    }
    length++;
  }
  // A prefix has the same range end if bytes of 0xff are appended to it.
  while (first[length] === 0xff) {
    length++;
  }
  return length;
}

/** @param spans Disjoint, and in key order. */
export function isInSpans(key: Uint8Array, spans: readonly Span[]): boolean {
  const span = spans[firstNotBefore(index => !isBelow(key, (spans[index] as Span).rangeEnd), spans.length)];
  return span !== undefined && compareBytes(span.key, key) <= 0;
}
