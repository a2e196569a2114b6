/** Decides how many keys to request at a time. */

/** The target size of all values of a page, in bytes. A busy etcd server hardly notices a request of this size. */
export const pageBytes = 2 * 1024 * 1024;
const firstLimit = 64;
/**
 * The maximum number of keys of a page. etcd accepts values of up to 1.5 MiB, so no limit on keys can fully prevent
 * huge pages.
 */
const maxKeys = 1000;
/** The keys that show the size of the values in a further range. */
export const probePageSize = 16;
/** The size that they are assumed to have until then. */
const unknownValueBytes = 4096;
/** The maximum growth from one page to the next: large values can follow small ones. */
const maxGrowth = 4;

/** Calculates how many keys to request for a page of about 2 MiB, from the average size of recent values. */
export class PageSize {
  private average = 0;

  /**
   * @param max The maximum number of keys of a page, however small they are.
   * @param current The number of keys of the first page.
   * @param neighbor What was learned from a different range.
   */
  constructor(
    readonly max = maxKeys,
    private current = firstLimit,
    private readonly neighbor = { limit: 0, average: 0 },
  ) {}

  get limit(): number {
    return this.current;
  }

  /** False until it has seen a page. */
  get isKnown(): boolean {
    return this.average > 0;
  }

  get valueBytes(): number {
    return this.isKnown ? this.average : Math.max(unknownValueBytes, this.neighbor.average);
  }

  /**
   * Returns the size for a range that is read at the same time. It begins with a few keys, because its values can be
   * much larger.
   */
  forOtherRange(): PageSize {
    return new PageSize(this.max, Math.min(probePageSize, this.current), {
      limit: this.current,
      average: this.average,
    });
  }

  /** @param bytes The size of all values of a page. */
  learn(keys: number, bytes: number): void {
    const average = Math.max(1, bytes / Math.max(1, keys));
    this.average = Math.max(average, this.average === 0 ? average : (this.average + average) / 2);
    const wanted = Math.floor(pageBytes / this.average);
    this.current = Math.max(1, Math.min(wanted, this.max, Math.max(this.neighbor.limit, this.current) * maxGrowth));
  }

  /**
   * Reduces the page size after a response that was too large to receive. Returns false if the page had only one key
   * already.
   * @param failed The limit of that request. Another one may have changed the size since.
   */
  shrink(failed = this.current): boolean {
    this.current = Math.max(1, Math.min(this.current, Math.floor(failed / 4)));
    return failed > 1;
  }
}
