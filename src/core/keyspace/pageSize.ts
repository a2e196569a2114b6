/** The target size of all values of a page, in bytes. A busy etcd server hardly notices a request of this size. */
const wantedBytes = 2 * 1024 * 1024;
const firstLimit = 64;
/** The maximum number of keys of a page. etcd accepts values of up to 1.5 MiB, so no limit on keys can fully prevent huge pages. */
const maxKeys = 1000;
/** The maximum growth from one page to the next: large values can follow small ones. */
const maxGrowth = 4;

/** Calculates how many keys to request for a page of about 2 MiB, from the average size of recent values. */
export class PageSize {
  private average = 0;

  /**
   * @param most The maximum number of keys of a page, however small they are.
   * @param current The number of keys of the first page.
   */
  constructor(
    private readonly most = maxKeys,
    private current = firstLimit,
  ) {}

  get limit(): number {
    return this.current;
  }

  /** True while the most keys that a page can have fill at most half of it. */
  get hasSmallValues(): boolean {
    return this.average * this.most <= wantedBytes / 2;
  }

  /** @param bytes The size of all values of a page. */
  learn(keys: number, bytes: number): void {
    const average = Math.max(1, bytes / Math.max(1, keys));
    this.average = Math.max(average, this.average === 0 ? average : (this.average + average) / 2);
    const wanted = Math.floor(wantedBytes / this.average);
    this.current = Math.max(1, Math.min(wanted, this.most, this.current * maxGrowth));
  }

  /**
   * Reduces the page size after a response that was too large to receive. Returns false if the page had only one key already.
   * @param failed The limit of that request. Another one may have changed the size since.
   */
  shrink(failed = this.current): boolean {
    this.current = Math.max(1, Math.min(this.current, Math.floor(failed / 4)));
    return failed > 1;
  }
}
