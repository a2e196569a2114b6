/** Lists the children of a prefix backward. */

import { compareBytes } from '../base/bytes';
import { prefixRange, reachesRangeEnd } from '../base/keyRange';
import type { CallOptions } from '../base/keyValue';
import type { ReadContext } from './internal/countedRead';
import { countSpans } from './internal/countedRead';
import { endOfChild } from './internal/level';
import type { KeyspaceReader } from './keyspaceReader';
import type { Level, LevelChild } from './levelChild';
import { childOfKey, chooseLevel } from './levelChild';
import { listLevel } from './listLevel';
import type { CountedSpan } from './spans';
import { cutSpan, cutSpanAfterFirst } from './spans';

export interface PageBeforeOptions extends CallOptions {
  /** The delimiter of segments; empty for a flat list. */
  readonly delimiter: string;
  /** The maximum number of children of the page. */
  readonly limit: number;
}

export interface PageBefore {
  /** In key order. */
  readonly children: readonly LevelChild[];
  /** The key or directory that the page begins with. Undefined if no children precede it. */
  readonly start: Uint8Array | undefined;
  readonly revision: bigint;
}

/**
 * The maximum number of prefixes of the page's end key to cut at. The cuts separate the counts of keys near the end
 * from the rest.
 */
const maxCuts = 100;

/**
 * The maximum number of calls to find the start of a page. If they are not enough, the page begins later than it could.
 */
const maxCalls = 50;

/**
 * Returns the children of a prefix directly before `end`, the first key of a child.
 * @throws EtcdscopeError whatever the reader throws.
 */
export async function listPageBefore(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  end: Uint8Array,
  { delimiter, limit, signal }: PageBeforeOptions,
): Promise<PageBefore> {
  const { from, hasMore } = await startOfPageBefore(reader, chooseLevel(prefix, delimiter), end, limit, { signal });
  const { children, revision } = await listLevel(reader, prefix, { delimiter, limit, from, signal });
  return {
    children: children.filter(child => compareBytes(child.key, end) < 0),
    start: hasMore ? from : undefined,
    revision,
  };
}

/**
 * Finds the start of the page that ends directly before `end`. etcd lists forward only: up to 3.6, it reads the whole
 * range for any other order. Therefore this counts ranges, beginning with those near `end`, and cuts a range that has
 * more keys than a page.
 * @param limit The maximum number of children of the page.
 * @returns The start of the page, which is `end` if nothing precedes it, and whether there are children before the
 * page.
 * @throws EtcdscopeError whatever the reader throws.
 */
export async function startOfPageBefore(
  reader: KeyspaceReader,
  level: Level,
  end: Uint8Array,
  limit: number,
  { signal }: CallOptions = {},
): Promise<{ readonly from: Uint8Array; readonly hasMore: boolean }> {
  const { key } = prefixRange(level.prefix);
  if (compareBytes(end, key) <= 0) {
    return { from: end, hasMore: false };
  }
  const near = cutSpan({ key, rangeEnd: end }, prefixesOf(end, level.prefix.length));
  const { counted, revision } = await countSpans({ reader, signal }, near);
  const context: ReadContext = { reader, revision, signal };
  // The nearest span is the last, so that `pop` returns it.
  const spans = [...counted];
  let from = end;
  let children = 0;
  for (let calls = 0; spans.length > 0; ) {
    const span = spans.pop() as CountedSpan;
    const child = childOfKey(level, span.first, span.count);
    const endOfFirst = endOfChild(child);
    const found = reachesRangeEnd(endOfFirst, span.rangeEnd) ? 1 : span.count;
    if (children + found <= limit) {
      children += found;
      from = child.key;
    } else if (children * 2 >= limit || ++calls > maxCalls) {
      spans.push(span);
      break;
    } else {
      // Treat the span as large, so that it is also cut at each possible next byte.
      const pieces = cutSpanAfterFirst({ ...span, count: Number.POSITIVE_INFINITY }, endOfFirst);
      const { counted: rest } = await countSpans(context, pieces);
      const count = rest.reduce((left, piece) => left - piece.count, span.count);
      spans.push({ first: span.first, rangeEnd: endOfFirst, count }, ...rest);
    }
  }
  return { from, hasMore: spans.length > 0 };
}

/** Returns the prefixes of a key that are longer than `from`, in ascending length, without the key itself. */
function prefixesOf(key: Uint8Array, from: number): Uint8Array[] {
  const lengths = Array.from({ length: Math.max(0, key.length - from - 1) }, (_, index) => from + 1 + index);
  return lengths.slice(-maxCuts).map(length => key.subarray(0, length));
}
