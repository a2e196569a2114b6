/**
 * The cache of a connection's keys, with which a second search or inspection reads only what has changed. It is only in
 * memory, and never contains values.
 */
import { LRUCache } from 'lru-cache';
import { compareBytes, equalBytes } from '../base/bytes';
import { firstNotBefore } from '../base/collections';
import { endOfKeyspace, isBeforeRangeEnd, reachesRangeEnd } from '../base/keyRange';
import type { KeyValue } from '../base/keyValue';
import type { CachedPage, CachedSummary } from './cachedPage';
import type { Span } from './spans';

/** A page, with the revision and the time at which it was last verified. */
export interface DatedPage {
  readonly page: CachedPage;
  readonly revision: bigint;
  /** Milliseconds since 1970. */
  readonly readAt: number;
}

/** The size limit for all readings of a connection: about three million keys of Kubernetes. */
const defaultMaxBytes = 100 * 1024 * 1024;
const maxReadings = 8;

/**
 * The cached readings of one reader. They must not be used with a different reader, not even for the same cluster after
 * a restore.
 */
export class KeyCache {
  private readonly readings = new LRUCache<string, CachedReading>({ max: maxReadings });

  constructor(private readonly maxBytes = defaultMaxBytes) {}

  /** The reading that has only keys. */
  get keys(): CachedReading {
    return this.named('');
  }

  /**
   * Returns a reading, and creates it if necessary.
   * @param name The cache key of the summarizer.
   */
  named(name: string): CachedReading {
    const reading: CachedReading = this.readings.get(name) ?? new CachedReading(bytes => this.makeRoom(reading, bytes));
    this.readings.set(name, reading);
    return reading;
  }

  /** Drops other readings, the least recently used first. Returns false if that is not enough. */
  private makeRoom(growing: CachedReading, bytes: number): boolean {
    const all = [...new Set([growing, ...this.readings.values()])].reverse();
    const fits = () => all.reduce((sum, reading) => sum + reading.bytes, bytes) <= this.maxBytes;
    for (const other of all) {
      if (other !== growing && !fits()) {
        other.clear();
      }
    }
    return fits();
  }
}

/**
 * Cached pages in key order, which do not overlap. There can be gaps between them, so a read can stop anywhere, and
 * several reads can run at once.
 */
export class CachedReading {
  private pages: DatedPage[] = [];
  bytes = 0;
  /** The number of keys. */
  count = 0;

  constructor(private readonly makeRoom: (bytes: number) => boolean) {}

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
    if (this.makeRoom(page.bytes)) {
      this.pages.splice(from, 0, dated);
      this.bytes += page.bytes;
      this.count += page.count;
    }
  }

  /** Drops the pages that overlap a span. Returns the index of the gap. */
  drop(span: Span): number {
    const [from, to] = this.indexesOf(span);
    for (const { page } of this.pages.splice(from, to - from)) {
      this.bytes -= page.bytes;
      this.count -= page.count;
    }
    return from;
  }

  clear(): void {
    this.pages = [];
    this.bytes = 0;
    this.count = 0;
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

/** How values become summaries. */
export interface Summarizer {
  /** Returns the summaries of a page, in the order of its values. It must let the event loop run. */
  summarize(keyValues: readonly KeyValue[]): Promise<readonly CachedSummary[]> | readonly CachedSummary[];
  /** Returns false if the same value can have a different summary the next time. Its page is then not cached. */
  isCacheable(value: Uint8Array): boolean;
}
