/**
 * The cache of a connection's keys, with which a second search reads only what has changed. It is only in
 * memory, and never contains values.
 */
import { compareBytes, equalBytes } from '../base/bytes';
import { firstNotBefore } from '../base/collections';
import { endOfKeyspace, isBeforeRangeEnd, reachesRangeEnd } from '../base/keyRange';
import type { CachedPage } from './cachedPage';
import type { Span } from './spans';

/** A page, with the revision and the time at which it was last verified. */
export interface DatedPage {
  readonly page: CachedPage;
  readonly revision: bigint;
  /** Milliseconds since 1970. */
  readonly readAt: number;
}

/** About three million keys of Kubernetes. */
const defaultMaxBytes = 100 * 1024 * 1024;

/**
 * Cached pages in key order, which do not overlap. There can be gaps between them, so a read can stop anywhere, and
 * several reads can run at once. They must not be used with a different reader, not even for the same cluster after a
 * restore.
 */
export class KeyCache {
  private pages: DatedPage[] = [];
  private bytes = 0;
  /** The number of keys. */
  count = 0;

  constructor(private readonly maxBytes = defaultMaxBytes) {}

  /** Returns the pages that overlap a span, at most `maxPages`. */
  pagesIn(span: Span, maxPages = Number.POSITIVE_INFINITY): readonly DatedPage[] {
    const [from, to] = this.indexesOf(span);
    return this.pages.slice(from, Math.min(to, from + maxPages));
  }

  /** Returns true if the pages cover a span without a gap. */
  covers(span: Span): boolean {
    let end = span.key;
    const pages = this.pagesIn(span);
    for (const { page } of pages) {
      if (compareBytes(page.span.key, end) > 0) {
        return false;
      }
      end = page.span.rangeEnd;
    }
    return pages.length > 0 && reachesRangeEnd(end, span.rangeEnd);
  }

  /** Stores a page instead of those that it overlaps. If the cache is full, this leaves a gap. */
  put(dated: DatedPage): void {
    const { page } = dated;
    const from = this.drop(page.span);
    if (this.bytes + page.bytes <= this.maxBytes) {
      this.pages.splice(from, 0, dated);
      this.bytes += page.bytes;
      this.count += page.count;
    }
  }

  /** Drops the pages that overlap a span. Returns the index of the gap. */
  private drop(span: Span): number {
    const [from, to] = this.indexesOf(span);
    for (const { page } of this.pages.splice(from, to - from)) {
      this.bytes -= page.bytes;
      this.count -= page.count;
    }
    return from;
  }

  private indexesOf({ key, rangeEnd }: Span): readonly [from: number, to: number] {
    const { length } = this.pages;
    const spanAt = (index: number) => (this.pages[index] as DatedPage).page.span;
    const from = firstNotBefore(index => !isBeforeRangeEnd(key, spanAt(index).rangeEnd), length);
    return [from, firstNotBefore(index => isBeforeRangeEnd(spanAt(index).key, rangeEnd), length, from)];
  }
}

/** Returns the part of a span after a page that overlaps its beginning; undefined if there is none. */
export function spanAfter(span: Span, { rangeEnd }: Span): Span | undefined {
  return equalBytes(rangeEnd, endOfKeyspace) || !isBeforeRangeEnd(rangeEnd, span.rangeEnd)
    ? undefined
    : { key: rangeEnd, rangeEnd: span.rangeEnd };
}
