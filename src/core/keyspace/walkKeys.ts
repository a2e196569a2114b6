/** Walks over many keys or values, at one revision. */

import { compareBytes, emptyBytes } from '../base/bytes';
import { type BatchLimits, batchesOf, firstNotBefore, sumOf } from '../base/collections';
import { yieldIfDue } from '../base/concurrency';
import { hasCode, throwIfAborted } from '../base/errors';
import {
  type CallOptions,
  type KeyValue,
  nextKey,
  prefixRange,
  type RangeRequest,
  type RangeResult,
} from '../base/keyValue';
import { free } from '../base/memory';
import { checkOrder, checkSameCount } from './internal/countedRead';
import { RevisionWalk } from './internal/revisionWalk';
import { keyPattern } from './keyPattern';
import { PageSize } from './keyReads';
import { cutSpan, isBelow, type KeyspaceReader, type Span } from './keyspaceReader';
import { keyText } from './keyText';

export interface WalkValuesOptions extends Pick<RangeRequest, 'allowsMissingValues'> {
  /** True if values can share the memory of their page: for callers that do not keep them. */
  readonly sharesMemory?: boolean;
  /**
   * With `sharesMemory`: true if the caller is done with all values when it asks for the next page. They are empty
   * afterwards. Otherwise, V8 lets about 60 MB of responses pile up before it collects them.
   */
  readonly freesValues?: boolean;
  /** The revision to read at. Defaults to the current revision, which is then used for the whole walk. */
  readonly revision?: bigint;
  /** Omits the values. The pages contain more keys, each with its revisions and version. */
  readonly keysOnly?: boolean;
  /** Omits all keys with one of these prefixes. */
  readonly except?: readonly Uint8Array[];
  /**
   * Yields pages as they were read, up to 2 MiB: for callers that send requests for each page, or let the event loop
   * run themselves.
   */
  readonly wholePages?: boolean;
  readonly signal?: AbortSignal;
}

export interface ValuesPage {
  /** In key order. The first page at each revision is empty: it reports revision and total before any key is read. */
  readonly keyValues: readonly KeyValue[];
  readonly revision: bigint;
  /** The number of keys of this page and all previous ones. */
  readonly walked: number;
  /** The number of all keys of the walk, as far as it is known at this revision. */
  readonly total: number;
  /** The number of times that the walk had to change to a new revision. */
  readonly moves: number;
}

/**
 * The number of keys of a first page without values, which a user may be waiting for, and of later pages: 5 MB with
 * keys of 1 kB.
 */
const firstKeysWithoutValues = 1_000;
const maxKeysWithoutValues = 5_000;
const maxRetriesWithoutProgress = 3;
/**
 * What a caller works on at once. It can take 10 µs for each byte of a value, and the event loop has to wait for that:
 * a page of 2 MiB would block VS Code for many seconds.
 */
export const maxBytesOfTurn = 16 * 1024;
const workLimits: BatchLimits<KeyValue> = {
  maxItems: 1000,
  maxSize: maxBytesOfTurn,
  sizeOf: ({ key, value }) => key.length + value.length,
};

/** Yields a page in parts, and lets the event loop run between them if the caller takes long. */
export async function* splitPage(page: readonly KeyValue[]): AsyncGenerator<readonly KeyValue[], void, undefined> {
  for (const part of batchesOf(page, workLimits)) {
    await yieldIfDue();
    yield part;
  }
}

/**
 * Yields all keys and values that begin with one of the prefixes, in key order and each once. Reads ahead
 * while the caller processes a page: about 4 MiB from a near source, and up to 32 MiB from a distant one (see `Pace`).
 * The event loop runs while the caller processes the parts of a page.
 *
 * The walk stays at one revision. If it is compacted in the meantime and the caller did not request it, the walk
 * continues after the last key at the current revision.
 * @throws EtcdscopeError `revision.compacted` for a requested revision, `call.failed` for a response that no store
 * gives, and whatever the reader throws.
 */
export function walkValues(
  reader: KeyspaceReader,
  prefixes: readonly Uint8Array[],
  options: WalkValuesOptions = {},
): AsyncGenerator<ValuesPage, void, undefined> {
  return walkSpans(reader, disjointSpans(prefixes), options);
}

/** Like {@link walkValues}, for disjoint spans in key order. */
export async function* walkSpans(
  reader: KeyspaceReader,
  whole: readonly Span[],
  options: WalkValuesOptions = {},
): AsyncGenerator<ValuesPage, void, undefined> {
  const size = options.keysOnly ? new PageSize(maxKeysWithoutValues, firstKeysWithoutValues) : new PageSize();
  let spans = (options.except ?? []).map(prefixRange).reduce(without, whole);
  let walked = 0;
  let moves = 0;
  let retriesWithoutProgress = 0;
  for (;;) {
    let walk: RevisionWalk | undefined;
    try {
      walk = await RevisionWalk.start({ reader, ...options }, spans, size);
      const total = walked + walk.count;
      yield { keyValues: [], revision: walk.revision, walked, total, moves };
      for await (const { keyValues, memory } of walk.pages()) {
        retriesWithoutProgress = 0;
        spans = spansBehind(spans, (keyValues.at(-1) as KeyValue).key);
        for await (const part of options.wholePages ? [keyValues] : splitPage(keyValues)) {
          walked += part.length;
          yield { keyValues: part, revision: walk.revision, walked, total, moves };
        }
        if (options.freesValues && memory) {
          free(memory);
        }
      }
      return;
    } catch (error) {
      const mayMove = options.revision === undefined && hasCode(error, 'revision.compacted');
      if (!mayMove || ++retriesWithoutProgress > maxRetriesWithoutProgress) {
        throw error;
      }
      moves++;
    } finally {
      walk?.close();
    }
  }
}

/** Returns the ranges of the prefixes in key order, without those that are inside another one. */
export function disjointSpans(prefixes: readonly Uint8Array[]): readonly Span[] {
  const spans: Span[] = [];
  for (const span of prefixes.map(prefixRange).sort((a, b) => compareBytes(a.key, b.key))) {
    const last = spans.at(-1);
    // If the range of a prefix begins inside that of another, it is completely inside.
    if (last === undefined || !isBelow(span.key, last.rangeEnd)) {
      spans.push(span);
    }
  }
  return spans;
}

/** Returns the parts of ascending spans that are outside `except`. */
function without(spans: readonly Span[], except: Span): readonly Span[] {
  return spans
    .flatMap(span => cutSpan(span, [except.key, except.rangeEnd]))
    .filter(({ key }) => compareBytes(key, except.key) < 0 || !isBelow(key, except.rangeEnd));
}

/** Returns the parts of ascending spans after a key. */
function spansBehind(spans: readonly Span[], key: Uint8Array): readonly Span[] {
  const from = nextKey(key);
  return spans
    .filter(span => isBelow(from, span.rangeEnd))
    .map(span => (compareBytes(span.key, from) < 0 ? { key: from, rangeEnd: span.rangeEnd } : span));
}

export interface WalkOptions extends CallOptions {
  /** The revision to read at. Defaults to the current revision, which is then used for the whole walk. */
  readonly revision?: bigint;
}

export interface WalkedPage extends Pick<ValuesPage, 'walked' | 'total'> {
  /** In key order; never empty. */
  readonly keys: readonly Uint8Array[];
  /**
   * The revision that the page was read at. It is later than that of the previous page if that one was compacted in the
   * meantime.
   */
  readonly revision: bigint;
}

/**
 * Yields all keys that begin with `prefix`, in key order and page by page, without their values. A key that exists all
 * the time is returned exactly once, even if a compaction moves the walk to a new revision: see {@link walkSpans}.
 * @throws EtcdscopeError `revision.compacted` for a requested revision, and whatever the reader throws.
 */
export async function* walkKeys(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  { revision, signal }: WalkOptions = {},
): AsyncGenerator<WalkedPage, void, undefined> {
  const options = { revision, signal, keysOnly: true, wholePages: true };
  for await (const { keyValues, moves: _, ...progress } of walkSpans(reader, [prefixRange(prefix)], options)) {
    // The next page is read ahead, and can have arrived before the signal fired.
    throwIfAborted(signal);
    if (keyValues.length > 0) {
      yield { keys: keyValues.map(({ key }) => key), ...progress };
    }
  }
}

export interface SearchProgress {
  /** The number of keys searched so far. */
  readonly searched: number;
  /** The number of keys to search, as far as it is known. */
  readonly total: number;
  readonly found: number;
}

export interface SearchKeysOptions extends CallOptions {
  /** Searches only keys with this prefix. Defaults to all keys. */
  readonly prefix?: Uint8Array;
  /** The maximum number of keys to find. Defaults to no limit. */
  readonly limit?: number;
  /** The revision to search at. Defaults to the current revision. */
  readonly revision?: bigint;
  /** Called after each page of keys. */
  readonly onProgress?: (progress: SearchProgress) => void;
}

export interface FoundKey {
  readonly key: Uint8Array;
}

/**
 * Yields the keys whose text, as returned by `keyText`, matches the query (see `keyPattern`), or for which it is true,
 * in key order. This searches the store page by page, independent of what was listed before, and keeps only one page in
 * memory.
 * @throws EtcdscopeError as `walkKeys` does.
 */
export async function* searchKeys(
  reader: KeyspaceReader,
  query: string | ((key: Uint8Array) => boolean),
  options: SearchKeysOptions = {},
): AsyncGenerator<FoundKey, void, undefined> {
  const { prefix = emptyBytes, limit = Number.POSITIVE_INFINITY, onProgress, ...walkOptions } = options;
  const hasText = keyPattern(typeof query === 'string' ? query : '');
  const matches = typeof query === 'string' ? (key: Uint8Array) => hasText(keyText(key)) : query;
  let found = 0;
  if (limit <= 0) {
    return;
  }
  for await (const { keys, walked, total } of walkKeys(reader, prefix, walkOptions)) {
    for (const key of keys) {
      if (matches(key)) {
        found++;
        yield { key };
        if (found >= limit) {
          return;
        }
      }
    }
    onProgress?.({ searched: walked, total, found });
  }
}

/** A health check reads this much anyway, and an API server lists as much at each start. */
const maxBytes = 32 * 1024 * 1024;
/** More objects of Kubernetes than this do not fit. */
const maxKeys = 12_000;
const everything = prefixRange(emptyBytes);

/**
 * No copy reaches it. It marks the request in the log of a slow member, so that a diagnosis does not blame a client for
 * it.
 */
export const limitOfCopy = 1_000_000_007;

type Copy = Pick<RangeResult, 'keyValues' | 'revision'>;

/**
 * Reads all keys, and returns a reader that answers from that copy. Only requests for other revisions still reach the
 * source.
 * @param bytesInUse Of the database, including its history.
 * @returns undefined for a keyspace of more than about 32 MiB.
 * @throws EtcdscopeError `call.failed` for a response that no store gives, and whatever the source throws.
 */
export async function copyKeyspace(
  source: KeyspaceReader,
  bytesInUse: bigint,
  options: CallOptions,
): Promise<KeyspaceReader | undefined> {
  const copy = await (bytesInUse <= maxBytes ? readAtOnce : readInPages)(source, options);
  return copy && readerOfCopy(copy, source);
}

async function readAtOnce(source: KeyspaceReader, options: CallOptions): Promise<Copy> {
  const copy = await source.range({ ...everything, limit: limitOfCopy, sharesMemory: true }, options);
  checkOrder(copy.keyValues, everything);
  checkSameCount(copy, copy.keyValues.length);
  return copy;
}

/** In a busy cluster, most of the database is history, so only reading shows the size of the values. */
async function readInPages(source: KeyspaceReader, options: CallOptions): Promise<Copy | undefined> {
  const { count, revision } = await source.range({ ...everything, countOnly: true }, options);
  if (count > maxKeys) {
    return undefined;
  }
  const keyValues: KeyValue[] = [];
  let bytes = 0;
  for await (const page of walkSpans(source, [everything], { ...options, revision, sharesMemory: true })) {
    keyValues.push(...page.keyValues);
    bytes += sumOf(page.keyValues, ({ key, value }) => key.length + value.length);
    if (bytes > maxBytes || keyValues.length > maxKeys) {
      return undefined;
    }
  }
  return { keyValues, revision };
}

function readerOfCopy({ keyValues, revision }: Copy, source: KeyspaceReader): KeyspaceReader {
  const keyAt = (index: number) => (keyValues[index] as KeyValue).key;
  const isCopied = (request: RangeRequest) =>
    (request.revision ?? revision) === revision && request.minModRevision === undefined;
  const answer = (request: RangeRequest): RangeResult => {
    const { from, length, ...counted } = findInSorted(request, keyAt, keyValues.length);
    const found = keyValues.slice(from, from + length);
    return {
      ...counted,
      revision,
      keyValues: request.keysOnly ? found.map(each => ({ ...each, value: emptyBytes })) : found,
    };
  };
  return {
    etcdPrefixes: source.etcdPrefixes,
    range: async (request, given) => (isCopied(request) ? answer(request) : source.range(request, given)),
    ranges: async (requests, given) =>
      requests.every(isCopied) ? requests.map(answer) : source.ranges(requests, given),
  };
}

/** Returns which of some sorted keys answer a request: `length` of them, beginning at the index `from`. */
export function findInSorted(
  { key, rangeEnd = nextKey(key), limit, countOnly }: RangeRequest,
  keyAt: (index: number) => Uint8Array,
  total: number,
) {
  const from = firstNotBefore(index => compareBytes(keyAt(index), key) < 0, total);
  const count = firstNotBefore(index => isBelow(keyAt(index), rangeEnd), total, from) - from;
  const length = countOnly ? 0 : Math.min(count, limit || count);
  return { from, length, count, more: !countOnly && length < count };
}
