/** Reads through the cache of a connection. */

import { setMaxListeners } from 'node:events';
import { compareBytes } from '../base/bytes';
import { Limiter } from '../base/concurrency';
import { hasCode, throwIfAborted } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import { isInRange, nextKey, reachesRangeEnd } from '../base/keyRange';
import type { CallOptions } from '../base/keyValue';
import { CachedPage } from './cachedPage';
import type { PageContext } from './internal/cache/updatePage';
import { updatePage } from './internal/cache/updatePage';
import type { DatedPage, KeyCache } from './keyCache';
import { spanAfter } from './keyCache';
import type { KeyspaceReader } from './keyspaceReader';
import type { Span } from './spans';
import { clipSpansToRange } from './spans';
import type { ValuesPage } from './walkValues';
import { walkSpans } from './walkValues';

export interface ReadCachedOptions extends CallOptions {
  /**
   * A time in milliseconds since 1970. Pages that were read since then are used without a request. By default, all
   * pages are updated.
   */
  readonly freshSince?: number;
}

export interface CachedProgress extends DatedPage, Pick<ValuesPage, 'walked' | 'total' | 'moves'> {}

/** A page ends at the first of these limits. */
const maxKeys = 1000;
const maxKeyBytes = 256 * 1024;
/** The number of pages that are counted in one transaction, which takes etcd 10 to 40 ms. */
const maxPagesCounted = 50;
/** With two calls, the server can read one page while the other response is being transferred. */
const maxCallsAtOnce = 2;
const maxRetriesWithoutProgress = 3;

/**
 * Yields the keys of spans in key order, each once, and caches them. Gaps of the cache are read in full; of cached
 * pages, only the changes are read. Like `walkValues`, it stays at one revision unless that is compacted. If the caller
 * stops early, the pages read so far stay cached.
 * @param spans Disjoint, and in key order.
 * @throws EtcdscopeError as `walkValues` does.
 */
export async function* readCached(
  reader: KeyspaceReader,
  kept: KeyCache,
  spans: readonly Span[],
  options: ReadCachedOptions = {},
): AsyncGenerator<CachedProgress, void, undefined> {
  let read = new RevisionRead(reader, kept, options);
  let walked = 0;
  let moves = 0;
  let retriesWithoutProgress = 0;
  let cachedAhead = spans.flatMap(span => kept.pagesIn(span)).reduce((sum, { page }) => sum + page.count, 0);
  for (const span of spans) {
    for (let rest: Span | undefined = span; rest; ) {
      try {
        for await (const { unread, ...dated } of read.next(rest)) {
          const page = clipPageToSpan(dated.page, rest);
          walked += page.count;
          cachedAhead = Math.max(0, cachedAhead - (unread === undefined ? page.count : 0));
          retriesWithoutProgress = 0;
          yield { ...dated, page, walked, total: walked + cachedAhead + (unread ?? 0), moves };
          rest = spanAfter(rest, page.span);
          if (!rest) {
            break;
          }
          await yieldIfDue();
          throwIfAborted(options.signal);
        }
      } catch (error) {
        if (!hasCode(error, 'revision.compacted') || ++retriesWithoutProgress > maxRetriesWithoutProgress) {
          throw error;
        }
        moves++;
        read = new RevisionRead(reader, kept, options);
      }
    }
  }
}

/** Returns the part of a page that is in a span. */
export function clipPageToSpan(page: CachedPage, span: Span): CachedPage {
  if (compareBytes(page.span.key, span.key) >= 0 && reachesRangeEnd(span.rangeEnd, page.span.rangeEnd)) {
    return page;
  }
  const keys = page.keys().filter(key => isInRange(key, span));
  return new CachedPage(clipSpansToRange([page.span], span)[0] as Span, keys);
}

interface Step extends DatedPage {
  /** The number of keys that follow in the same gap; undefined for a page from the cache. */
  readonly unread?: number;
}

/** Reads at one revision: the current one at the time of its first request. */
class RevisionRead {
  private current: (PageContext & Pick<DatedPage, 'readAt'>) | undefined;

  constructor(
    private readonly reader: KeyspaceReader,
    private readonly kept: KeyCache,
    private readonly options: ReadCachedOptions,
  ) {}

  /** Yields at least one page. The first overlaps the beginning of the span, and they have no gaps between them. */
  async *next(span: Span): AsyncGenerator<Step> {
    const { freshSince = Number.POSITIVE_INFINITY } = this.options;
    const pages = this.kept.pagesIn(span, maxPagesCounted);
    const [first] = pages;
    if (!first || compareBytes(first.page.span.key, span.key) > 0) {
      yield* this.readGap({ key: span.key, rangeEnd: first?.page.span.key ?? span.rangeEnd });
    } else if (first.readAt >= freshSince) {
      yield first;
    } else {
      const gap = pages.findIndex(
        ({ page }, index) =>
          index > 0 && compareBytes(page.span.key, (pages[index - 1] as DatedPage).page.span.rangeEnd),
      );
      yield* this.update(gap < 0 ? pages : pages.slice(0, gap), span);
    }
  }

  private async context({ key }: Span): Promise<PageContext & Pick<DatedPage, 'readAt'>> {
    if (!this.current) {
      const { signal } = this.options;
      const readAt = Date.now();
      // This asks for a range, because a reader refuses a single key that the user may not read.
      const { revision } = await this.reader.range({ key, rangeEnd: nextKey(key), countOnly: true }, { signal });
      this.current = { reader: this.reader, revision, readAt, signal };
    }
    return this.current;
  }

  private async *update(pages: readonly DatedPage[], span: Span): AsyncGenerator<Step> {
    const context = await this.context(span);
    const { reader, revision, readAt, signal } = context;
    // Pages are counted even if the revision is unchanged, because changes of permissions create no revision.
    const requests = pages.map(({ page }) => ({ ...page.span, countOnly: true, revision }));
    const counts = await reader.ranges(requests, { signal });
    const limiter = new Limiter(maxCallsAtOnce);
    const ending = new AbortController();
    setMaxListeners(maxPagesCounted, ending.signal);
    const updates = pages.map((each, index) =>
      limiter.run(() => updatePage(context, each, counts[index]?.count ?? Number.POSITIVE_INFINITY), ending.signal),
    );
    // This prevents unhandled rejections: an update can fail before it is awaited, or after the caller has stopped.
    void Promise.allSettled(updates);
    try {
      for (const [index, each] of pages.entries()) {
        const page = await updates[index];
        if (page) {
          this.kept.put({ page, revision, readAt });
          yield { page, revision, readAt };
        } else {
          yield* this.readGap(clipSpansToRange([each.page.span], span)[0] as Span);
        }
      }
    } finally {
      ending.abort();
    }
  }

  private async *readGap(gap: Span): AsyncGenerator<Step> {
    const { reader, revision, readAt, signal } = await this.context(gap);
    let draft = { key: gap.key, keys: [] as Uint8Array[], keyBytes: 0 };
    let unread = 0;
    const finish = (rangeEnd: Uint8Array): Step => {
      const page = new CachedPage({ key: draft.key, rangeEnd }, draft.keys);
      this.kept.put({ page, revision, readAt });
      draft = { key: rangeEnd, keys: [], keyBytes: 0 };
      return { page, revision, readAt, unread };
    };
    const walk = { revision, signal, keysOnly: true, wholePages: true, sharesMemory: true, freesValues: true };
    for await (const { keyValues, walked, total } of walkSpans(reader, [gap], walk)) {
      unread = total - walked + keyValues.length;
      for (const { key } of keyValues) {
        if (draft.keys.length >= maxKeys || draft.keyBytes >= maxKeyBytes) {
          yield finish(new Uint8Array(key));
        }
        draft.keys.push(key);
        draft.keyBytes += key.length;
        unread--;
      }
    }
    yield finish(gap.rangeEnd);
  }
}
