/** Decides which spans are worth a watch of their own, if only some keys of a history are needed. */

import type { CallOptions } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';
import { readRangesInBatches } from './limitedReader';
import { clipSpansToRange, type Span, unitedSpans } from './spans';

/** Each takes a stream, and proxies often permit a hundred. */
const maxWatchedSpans = 48;
/** The history of fewer keys is read faster than the end of a further watch is confirmed. */
const minSkippedKeys = 50;

/**
 * Joins spans across all but the gaps with the most keys, and those whose history is already known.
 * @param spans Disjoint, and in key order. So are the known ones, and the result.
 * @throws whatever the reader throws.
 */
export async function chooseWatchedSpans(
  reader: KeyspaceReader,
  spans: readonly Span[],
  known: readonly Span[],
  options: CallOptions,
): Promise<readonly Span[]> {
  const gaps = spans.slice(1).map(({ key }, index) => ({ key: (spans[index] as Span).rangeEnd, rangeEnd: key }));
  const counting = gaps.map(gap => ({ ...gap, countOnly: true }));
  const counts = await readRangesInBatches(reader, counting, options);
  const largest = gaps
    .map((gap, index) => ({ gap, count: counts[index]?.count ?? 0, isKnown: clipSpansToRange(known, gap).length > 0 }))
    .filter(({ count, isKnown }) => isKnown || count >= minSkippedKeys)
    .sort((a, b) => Number(b.isKnown) - Number(a.isKnown) || b.count - a.count)
    .slice(0, maxWatchedSpans - 1);
  const skipped = new Set(largest.map(({ gap }) => gap));
  return unitedSpans([...spans, ...gaps.filter(gap => !skipped.has(gap))]);
}
