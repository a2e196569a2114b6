import type { Page } from './boltPage';

/** The pages reached by one of several walks that share a bucket. */
export interface ReachedShare {
  /** One bit per page. */
  readonly pages: Uint32Array;
  /** The number of pages that all of these walks have reached. */
  readonly common: number;
}

/** Returns true if the walks have no pages in common, except for those above their shares. */
export function areApart(first: ReachedShare, second: ReachedShare): boolean {
  let inBoth = 0;
  for (let at = 0; at < first.pages.length; at++) {
    for (let bits = (first.pages[at] as number) & (second.pages[at] as number); bits !== 0; bits &= bits - 1) {
      inBoth++;
    }
  }
  return inBoth === first.common && inBoth === second.common;
}

/**
 * The pages that a walk has reached. Each page belongs to one position in one tree, so a second reference to it is
 * damage. This also prevents endless cycles.
 */
export class ReachedPages {
  readonly pages: PageSet;
  count = 0;
  private common = 0;

  constructor(
    private readonly pageSize: number,
    pageCount: number,
  ) {
    this.pages = new PageSet(pageCount);
  }

  /** Returns false if the page was already reached. */
  claim(id: number): boolean {
    if (!this.pages.add(id)) {
      return false;
    }
    this.count++;
    return true;
  }

  /** Call this when the following pages are no longer common to the walks of all shares. */
  beginShare(): void {
    this.common = this.count;
  }

  share(): ReachedShare {
    return { pages: this.pages.bits, common: this.common };
  }

  /** Claims the overflow pages of a page that is already claimed. */
  claimOverflow({ id, start, end }: Page): boolean {
    const pages = (end - start) / this.pageSize;
    for (let next = id + 1; next < id + pages; next++) {
      if (!this.claim(next)) {
        return false;
      }
    }
    return true;
  }
}

/** A set of page IDs with one bit each. */
export class PageSet {
  /** One word per 32 pages. */
  readonly bits: Uint32Array;

  constructor(pageCount: number) {
    this.bits = new Uint32Array(Math.ceil(pageCount / 32));
  }

  has(page: number): boolean {
    return ((this.bits[page >>> 5] as number) & (1 << (page & 31))) !== 0;
  }

  /** Returns false if the page was already in the set. */
  add(page: number): boolean {
    if (this.has(page)) {
      return false;
    }
    this.bits[page >>> 5] = (this.bits[page >>> 5] as number) | (1 << (page & 31));
    return true;
  }
}
