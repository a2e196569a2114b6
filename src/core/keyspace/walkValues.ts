import { compareBytes } from '../base/bytes';
import { type BatchLimits, batchesOf } from '../base/collections';
import { EtcdscopeError, hasCode, throwIfAborted } from '../base/errors';
import { free } from '../base/freeMemory';
import { type KeyValue, nextKey, prefixRange, type RangeRequest, type RangeResult } from '../base/keyValue';
import { yieldIfDue } from '../base/yieldIfDue';
import { checkCount, checkSameCount, countSpans } from './countedRead';
import { type KeyspaceReader, maxRangesTogether } from './keyspaceReader';
import { PageSize } from './pageSize';
import { cutBetweenNames, cutSpan, isBelow, type Span } from './partition';
import { SpanStream } from './spanStream';

export interface WalkValuesOptions extends Pick<RangeRequest, 'allowsMissingValues'> {
  /** True if values can share the memory of their page: for callers that do not keep them. */
  readonly sharesMemory?: boolean;
  /**
   * With `sharesMemory`: true if the caller is done with all values when it asks for the next page. They are empty afterwards. Otherwise, V8
   * lets about 60 MB of responses pile up before it collects them.
   */
  readonly freesValues?: boolean;
  /** The revision to read at. Defaults to the current revision, which is then used for the whole walk. */
  readonly revision?: bigint;
  /** Omits the values. The pages contain more keys, each with its revisions and version. */
  readonly keysOnly?: boolean;
  /** Omits all keys with one of these prefixes. */
  readonly except?: readonly Uint8Array[];
  /** Yields pages as they were read, up to 2 MiB: for callers that send requests for each page, instead of working on its values. */
  readonly wholePages?: boolean;
  /**
   * Has two requests under way instead of one while values are small, and keeps up to nine pages. etcd answers each request on one
   * processor, and its work is mostly for each key. For large values, the caller is the slower one.
   */
  readonly readsAhead?: boolean;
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
 * For each page, the server counts the remaining keys of its range, which took etcd 3.5.30 0.8 µs a key. Ranges with more pages than this are
 * cut first.
 */
const maxPagesOfRange = 4;
/** The number of keys of a first page without values, which a user may be waiting for, and of later pages: 5 MB with keys of 1 kB. */
const [firstKeysWithoutValues, maxKeysWithoutValues] = [1_000, 5_000];
/** See `readsAhead`: the number of ranges that are read at once, and of the pages of each. */
const [rangesAhead, pagesAhead] = [2, 3];
const maxRetriesWithoutProgress = 3;
/**
 * What a caller gets at once. It can take 10 µs for each byte of a value, and the event loop has to wait for that: a page of 2 MiB would
 * block VS Code for many seconds.
 */
const workLimits: BatchLimits<KeyValue> = {
  maxItems: 1000,
  maxSize: 16 * 1024,
  sizeOf: ({ key, value }) => key.length + value.length,
};

/** Yields a page in parts, and lets the event loop run between them if the caller takes long. */
export async function* partsOf(page: readonly KeyValue[]): AsyncGenerator<readonly KeyValue[], void, undefined> {
  for (const part of batchesOf(page, workLimits)) {
    await yieldIfDue();
    yield part;
  }
}

/**
 * Yields all keys and values that begin with one of the prefixes, in key order and each once. Requests the next page
 * while the caller processes the current one, so that neither side waits. Keeps two pages of about 2 MiB in memory.
 * The event loop runs while the caller processes the parts of a page.
 *
 * The walk stays at one revision. If it is compacted in the meantime and the caller did not request it, the walk
 * continues after the last key at the current revision.
 * @throws EtcdscopeError `revision.compacted` for a requested revision, `call.failed` for a response that no store gives,
 * and whatever the reader throws.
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
      walk = await RevisionWalk.start({ reader, ...options, size }, spans);
      const total = walked + walk.count;
      yield { keyValues: [], revision: walk.revision, walked, total, moves };
      for await (const { keyValues, memory } of oneAhead(walk.next.bind(walk))) {
        retriesWithoutProgress = 0;
        spans = spansBehind(spans, (keyValues.at(-1) as KeyValue).key);
        for await (const part of options.wholePages ? [keyValues] : partsOf(keyValues)) {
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

interface WalkContext extends WalkValuesOptions {
  readonly reader: KeyspaceReader;
  readonly size: PageSize;
}

type Page = Pick<RangeResult, 'keyValues' | 'memory'>;

interface Rest extends Span {
  readonly count: number;
  /** The key before the range, if a part of the original range was already read. */
  readonly behind?: Uint8Array;
  /** Its first key, if it is to be cut before any page is read, for which the server would count it once more. */
  readonly first?: Uint8Array;
  /** Its first pages, if they were requested before their turn. */
  ahead?: Promise<readonly Page[]>;
}

/** Reads pages at one revision. */
class RevisionWalk {
  /** Undefined before the first long range, and after a stream has ended. */
  private stream: SpanStream | undefined;
  private canStream = true;
  private isClosed = false;
  /** The number of rests that have `ahead`. A cut can put other rests before them. */
  private ahead = 0;

  private constructor(
    private readonly context: WalkContext,
    readonly revision: bigint,
    readonly count: number,
    /** In reverse order: the nearest is the last. */
    private readonly rests: Rest[],
    /** The first page, if it was read together with the count. */
    private firstPage?: Page,
  ) {}

  static async start(context: WalkContext, spans: readonly Span[]): Promise<RevisionWalk> {
    const { reader, signal } = context;
    let { revision } = context;
    const [only] = spans;
    if (only && spans.length === 1) {
      // The server counts the whole range for its first page anyway. For a million keys, that takes longer than the page.
      const page = await readPage(context, only, revision);
      const rest = { ...only, count: page.count };
      return new RevisionWalk(context, revision ?? page.revision, page.count, page.count > 0 ? [rest] : [], page);
    }
    const rests: Rest[] = [];
    for (let from = 0; from < spans.length; from += maxRangesTogether) {
      throwIfAborted(signal);
      const together = spans.slice(from, from + maxRangesTogether);
      const requests = together.map(span => ({ ...span, countOnly: true, revision }));
      const results = await reader.ranges(requests, { signal });
      revision ??= results[0]?.revision;
      rests.push(...together.map((span, index) => ({ ...span, count: results[index]?.count ?? 0 })));
    }
    const count = rests.reduce((sum, rest) => sum + rest.count, 0);
    return new RevisionWalk(context, revision ?? 0n, count, rests.filter(rest => rest.count > 0).reverse());
  }

  /** Returns the next pages, or undefined after the last. */
  async next(): Promise<readonly Page[] | undefined> {
    const { signal, readsAhead, size } = this.context;
    throwIfAborted(signal);
    if (readsAhead && size.hasSmallValues && !this.firstPage && !this.stream) {
      this.readAhead();
    }
    const rest = this.rests.pop();
    if (rest === undefined) {
      return undefined;
    }
    this.ahead -= rest.ahead ? 1 : 0;
    const known = rest.behind ?? rest.first;
    const isLong = !rest.ahead && known !== undefined && this.isLong(rest);
    const streamed = isLong || this.stream ? await this.readStream(rest) : undefined;
    if (!streamed && isLong) {
      this.rests.push(...(await this.cut(rest, known)));
      return this.next();
    }
    const single = streamed ? { keyValues: streamed } : this.firstPage;
    const pages = single ? [single] : await (rest.ahead ?? this.readPages(rest, 1));
    this.firstPage = undefined;
    const left = pages.reduce(restAfter, rest);
    if (left.count > 0) {
      this.rests.push(left);
    } else {
      // Fails if there are more keys than were counted.
      await this.stream?.next();
      this.closeStream();
    }
    return pages;
  }

  /** Ends the requests that are no longer needed. */
  close(): void {
    this.isClosed = true;
    this.closeStream();
  }

  private isLong({ count }: Rest): boolean {
    return count > maxPagesOfRange * this.context.size.limit;
  }

  /** Requests the nearest ranges, up to one that has to be cut. */
  private readAhead(): void {
    for (const rest of this.rests.slice(-rangesAhead).reverse()) {
      if (!rest.ahead) {
        if (this.ahead === rangesAhead || this.isLong(rest)) {
          return;
        }
        this.ahead++;
        rest.ahead = this.readPages(rest, pagesAhead);
        // This can fail before it is awaited, or after the caller has stopped.
        rest.ahead.catch(() => undefined);
      }
    }
  }

  /** Returns at least one page. */
  private async readPages(whole: Rest, most: number): Promise<readonly Page[]> {
    const pages: Page[] = [];
    let rest = whole;
    do {
      const page = await readPage(this.context, rest, this.revision);
      checkSameCount(page, rest.count);
      pages.push(page);
      rest = restAfter(rest, page);
    } while (rest.count > 0 && pages.length < most && !this.isClosed);
    return pages;
  }

  private closeStream(): void {
    this.stream?.close();
    this.stream = undefined;
  }

  /** Returns undefined if the source cannot stream, or has stopped in the middle. The rest is then read in pages. */
  private async readStream(rest: Rest): Promise<readonly KeyValue[] | undefined> {
    const { reader, signal, keysOnly, sharesMemory } = this.context;
    if (!this.canStream) {
      return undefined;
    }
    const { revision } = this;
    this.stream ??= new SpanStream(reader, rest, { count: rest.count, revision, keysOnly, sharesMemory, signal });
    const part = await this.stream.next();
    if (!part) {
      this.canStream = false;
      this.closeStream();
    }
    return part;
  }

  /** Returns the parts of a range that have keys, in reverse order. @param known The key before it, or its first one. */
  private async cut({ key, rangeEnd, count, behind }: Rest, known: Uint8Array): Promise<readonly Rest[]> {
    const { reader, signal, size } = this.context;
    // As many pieces as for a large range.
    const span = { first: known, rangeEnd, count: Number.POSITIVE_INFINITY };
    const pieces = cutBetweenNames(span, key);
    const { counted } = await countSpans({ reader, signal, revision: this.revision }, pieces);
    checkSameCount({ count: counted.reduce((sum, piece) => sum + piece.count, 0) }, count);
    // Cuts that follow each other without a page must halve the range, so that keys cannot be chosen to make them endless.
    const rests = counted.map(({ first, ...piece }) => ({
      ...piece,
      key: first,
      ...((behind || piece.count <= count / 2) && { first }),
    }));
    return joined(rests, (maxPagesOfRange / 2) * size.limit).reverse();
  }
}

/** Joins neighbors up to a number of keys, because each range costs a round trip. No key is between them. */
function joined(rests: readonly Rest[], most: number): Rest[] {
  const all: Rest[] = [];
  for (const rest of rests) {
    const last = all.at(-1);
    if (last && last.count + rest.count <= most) {
      all[all.length - 1] = { key: last.key, rangeEnd: rest.rangeEnd, count: last.count + rest.count };
    } else {
      all.push(rest);
    }
  }
  return all;
}

function restAfter({ rangeEnd, count }: Rest, { keyValues }: Page): Rest {
  const { key: last } = keyValues.at(-1) as KeyValue;
  return { key: nextKey(last), rangeEnd, count: count - keyValues.length, behind: last };
}

/** Reads the first keys of a span. The count is that of the whole span. */
async function readPage(
  { reader, signal, size, ...context }: WalkContext,
  span: Span,
  revision: bigint | undefined,
): Promise<RangeResult> {
  const { key, rangeEnd } = span;
  const { keysOnly, sharesMemory, allowsMissingValues } = context;
  for (;;) {
    const { limit } = size;
    try {
      const request = { key, rangeEnd, limit, revision, keysOnly, sharesMemory, allowsMissingValues };
      const result = await reader.range(request, { signal });
      const { keyValues } = result;
      checkCount(result, span);
      if (keyValues.length > limit) {
        throw new EtcdscopeError('call.failed', { reason: 'more keys than were asked for' });
      }
      size.learn(
        keyValues.length,
        keyValues.reduce((sum, { value }) => sum + value.length, 0),
      );
      return result;
    } catch (error) {
      if (!hasCode(error, 'message.tooLarge') || !size.shrink(limit)) {
        throw error;
      }
    }
  }
}

/** Yields the items of the results of `next` until one is undefined. Requests each result while the caller processes the previous one. */
async function* oneAhead<T>(next: () => Promise<readonly T[] | undefined>): AsyncGenerator<T, void, undefined> {
  const begin = () => {
    const coming = next();
    // This can fail before it is awaited, or after the caller has stopped: then the error must not be reported as unhandled.
    coming.catch(() => undefined);
    return coming;
  };
  let coming = begin();
  for (let items = await coming; items !== undefined; items = await coming) {
    coming = begin();
    yield* items;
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
