/** Lists the children of a prefix, forward and backward. */

import { compareBytes } from '../base/bytes';
import { hasCode, throwIfAborted } from '../base/errors';
import { type CallOptions, prefixRange } from '../base/keyValue';
import { countSpans, type ReadContext } from './internal/countedRead';
import { endOfChild, isPart, requireSameLevel } from './internal/level';
import { findParts, type LevelHints, resolveParts } from './internal/resolveParts';
import { childOfKey, chooseLevel, type Level, type LevelChild, type LevelCursor } from './keyReads';
import { type CountedSpan, cutAfterFirst, cutSpan, type KeyspaceReader, reaches } from './keyspaceReader';

/** How {@link listLevel} splits keys, and which page it returns. */
export interface ListLevelOptions extends CallOptions, LevelHints {
  /**
   * The delimiter of segments. Defaults to `/`. In a string, spaces separate several. If empty, all keys are listed
   * flat.
   */
  readonly delimiter?: Uint8Array | string;
  /** The maximum number of children of a page, from 1 to 10,000. Defaults to 500. */
  readonly limit?: number;
  /** The `next` of a page, to continue after it. The cursor contains its own revision. */
  readonly next?: LevelCursor;
  /** The first key of the child to begin with. Defaults to the first child. */
  readonly from?: Uint8Array | undefined;
  /** The revision to read at. Defaults to the current revision. */
  readonly revision?: bigint;
}

/** One page of the children of a prefix. */
export interface LevelPage {
  /** In key order. */
  readonly children: readonly LevelChild[];
  /** The revision that the whole page was read at. */
  readonly revision: bigint;
  /** The cursor of the next page; absent on the last page. */
  readonly next?: LevelCursor;
  /**
   * Set if the revision of the previous pages was compacted in the meantime. This page continues after them at a newer
   * one.
   */
  readonly hasMovedOn?: true;
}

const defaultLimit = 500;
const maxChildren = 10_000;

/**
 * The maximum number of attempts to list a page if its revision is compacted during each. After that, something else is
 * wrong.
 */
const maxAttempts = 3;

/**
 * Returns one page of the children of a prefix: the keys directly below it, and the directories, each with its exact
 * number of keys. This takes about as many range operations as there are children, no matter how many keys they have.
 *
 * All pages are read at the revision of the first. If it is compacted in the meantime and the caller did not request
 * it, the listing continues after the last child at the current revision, and the page reports this in `hasMovedOn`.
 * @throws EtcdscopeError `revision.compacted` for a requested revision, `configuration.invalid` for a cursor of a
 * different level, and whatever the reader throws.
 */
export async function listLevel(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  options: ListLevelOptions = {},
): Promise<LevelPage> {
  const level = chooseLevel(prefix, options.delimiter ?? '/');
  const limit = Math.min(maxChildren, Math.max(1, Math.floor(options.limit ?? defaultLimit)));
  if (options.next) {
    requireSameLevel(options.next, level);
  }
  const isRevisionAsked = options.next?.isRevisionAsked ?? options.revision !== undefined;
  let position: Position = options.next ?? {
    from: options.from ?? prefixRange(prefix).key,
    revision: options.revision,
  };
  let hasMovedOn = false;
  for (let attempt = 1; ; attempt++) {
    throwIfAborted(options.signal);
    try {
      const page = await listFrom(reader, level, position, limit, isRevisionAsked, options);
      return hasMovedOn ? { ...page, hasMovedOn } : page;
    } catch (error) {
      if (isRevisionAsked || attempt === maxAttempts || !hasCode(error, 'revision.compacted')) {
        throw error;
      }
      hasMovedOn = options.next !== undefined;
      position = { from: position.from };
    }
  }
}

/** The beginning of a page: like a cursor, but the revision can be unknown. */
type Position = Pick<LevelCursor, 'from' | 'items'> & { readonly revision?: bigint };

async function listFrom(
  reader: KeyspaceReader,
  level: Level,
  position: Position,
  limit: number,
  isRevisionAsked: boolean,
  { signal, ...hints }: ListLevelOptions,
): Promise<LevelPage> {
  const { rangeEnd } = prefixRange(level.prefix);
  const found =
    position.items && position.revision !== undefined
      ? { items: position.items, revision: position.revision }
      : await findParts(
          { reader, revision: position.revision, signal },
          level,
          { key: position.from, rangeEnd },
          hints,
        );
  const { revision } = found;
  const items = await resolveParts({ reader, revision, signal }, level, found.items, limit);
  const children = items.slice(0, limit).filter((item): item is LevelChild => !isPart(item));
  const last = children.at(-1);
  const rest = items.slice(limit);
  if (rest.length === 0 || !last) {
    return { children, revision };
  }
  return { children, revision, next: { level, revision, isRevisionAsked, from: endOfChild(last), items: rest } };
}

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
    const found = reaches(endOfFirst, span.rangeEnd) ? 1 : span.count;
    if (children + found <= limit) {
      children += found;
      from = child.key;
    } else if (children * 2 >= limit || ++calls > maxCalls) {
      spans.push(span);
      break;
    } else {
      // Treat the span as large, so that it is also cut at each possible next byte.
      const pieces = cutAfterFirst({ ...span, count: Number.POSITIVE_INFINITY }, endOfFirst);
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
