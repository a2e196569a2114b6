/**
 * Compares and cuts spans, which are ranges of keys. All functions here are pure.
 *
 * A span is cut into disjoint pieces, so that one transaction returns which pieces have keys, how many, and the first
 * key of each. For every count, the server walks its index over the whole range (0.22 µs per key, measured on etcd
 * 3.6), so pieces must not overlap.
 */

import { compareBytes, concatBytes, equalBytes } from '../base/bytes';
import { firstNotBefore } from '../base/collections';
import type { KeyRange } from '../base/keyRange';
import { endOfKeyspace, isBeforeRangeEnd, nextKey, prefixEnd, prefixRange, reachesRangeEnd } from '../base/keyRange';
import { maxRangesTogether } from './keyspaceReader';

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
 * {@link spanBoundariesByByte} and the ends of the range, this stays within the 128 operations of a transaction.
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

/** Cuts a range at those of the ascending `boundaries` that are inside it. */
export function cutSpan(span: Span, boundaries: Iterable<Uint8Array>): Span[] {
  const pieces: Span[] = [];
  let { key } = span;
  for (const boundary of boundaries) {
    // `endOfKeyspace` is smaller than any key, so it is never used as a boundary.
    if (compareBytes(boundary, key) > 0 && isBeforeRangeEnd(boundary, span.rangeEnd)) {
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
export function* spanBoundariesByByte(prefix: Uint8Array): Generator<Uint8Array> {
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
export function cutSpanAfterFirst(span: CountedSpan, childEnd: Uint8Array): Span[] {
  const shared = sharedPrefixLength(span);
  const boundaries: Uint8Array[] = [];
  for (let length = Math.min(span.first.length, shared + maxSteps); length > shared; length--) {
    boundaries.push(prefixEnd(span.first.subarray(0, length)));
  }
  if (span.count >= fanFrom) {
    boundaries.push(...spanBoundariesByByte(span.first.subarray(0, shared)));
  }
  return cutSpan({ key: childEnd, rangeEnd: span.rangeEnd }, boundaries);
}

/**
 * Cuts as {@link cutSpanAfterFirst}, and a large span also where a name can differ from the first one in a letter or a
 * digit. Names that begin alike then get a piece each, so that the server does not walk their keys again to separate
 * them. Returns at most 128 pieces, and never cuts a child of a level.
 */
export function cutBetweenNames(span: CountedSpan, childEnd: Uint8Array): Span[] {
  const pieces = cutSpanAfterFirst(span, childEnd);
  if (span.count < fanFrom) {
    return pieces;
  }
  const boundaries = pieces.map(({ key }) => key);
  const shared = sharedPrefixLength(span);
  for (let length = shared + 1; length < Math.min(childEnd.length, shared + maxSteps); length++) {
    const start = span.first.subarray(0, length);
    const own = span.first[length] ?? 0;
    // `cutSpanAfterFirst` has cut at the next byte.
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
  const span = spans[firstNotBefore(index => !isBeforeRangeEnd(key, (spans[index] as Span).rangeEnd), spans.length)];
  return span !== undefined && compareBytes(span.key, key) <= 0;
}

/** Returns the ranges of the prefixes in key order, without those that are inside another one. */
export function disjointSpans(prefixes: readonly Uint8Array[]): readonly Span[] {
  const spans: Span[] = [];
  for (const span of prefixes.map(prefixRange).sort((a, b) => compareBytes(a.key, b.key))) {
    const last = spans.at(-1);
    // If the range of a prefix begins inside that of another, it is completely inside.
    if (last === undefined || !isBeforeRangeEnd(span.key, last.rangeEnd)) {
      spans.push(span);
    }
  }
  return spans;
}

/** Merges ranges into disjoint spans, in key order. */
export function unitedSpans(ranges: readonly KeyRange[]): readonly Span[] {
  const spans = ranges.map(({ key, rangeEnd = nextKey(key) }): Span => ({ key, rangeEnd }));
  const united: Span[] = [];
  for (const span of spans.sort((a, b) => compareBytes(a.key, b.key))) {
    const last = united.at(-1);
    if (last === undefined || !(isBeforeRangeEnd(span.key, last.rangeEnd) || equalBytes(span.key, last.rangeEnd))) {
      united.push(span);
    } else if (!reachesRangeEnd(last.rangeEnd, span.rangeEnd)) {
      united[united.length - 1] = { key: last.key, rangeEnd: span.rangeEnd };
    }
  }
  return united;
}

/** Returns the parts of spans that are in none of the others. All lists are disjoint, and in key order. */
export function subtractSpans(spans: readonly Span[], others: readonly Span[]): readonly Span[] {
  return spans.flatMap(span => {
    const boundaries = clipSpansToRange(others, span).flatMap(({ key, rangeEnd }) => [key, rangeEnd]);
    return cutSpan(span, boundaries).filter(({ key }) => !isInSpans(key, others));
  });
}

/** Returns the intersections of the parts with a range. */
export function clipSpansToRange(parts: readonly Span[], { key, rangeEnd }: Span): readonly Span[] {
  return parts
    .filter(part => isBeforeRangeEnd(part.key, rangeEnd) && isBeforeRangeEnd(key, part.rangeEnd))
    .map(part => ({
      key: compareBytes(part.key, key) > 0 ? part.key : key,
      rangeEnd: reachesRangeEnd(part.rangeEnd, rangeEnd) ? rangeEnd : part.rangeEnd,
    }));
}
