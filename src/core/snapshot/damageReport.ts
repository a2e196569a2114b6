/**
 * The damage in a file, collected so that everything else remains readable.
 */

export type DamageReason =
  /** A page ID at or beyond the end of the file or the high-water mark, or that of a meta page. */
  | 'outOfRange'
  /** The page contains the ID of a different page. */
  | 'wrongId'
  /** Neither a branch nor a leaf, although one is required. */
  | 'wrongType'
  /** More elements than fit into the page, or a branch without elements. */
  | 'badCount'
  /** More overflow pages than the file has or the limit allows. */
  | 'badOverflow'
  /** An element that is outside its page or overlaps others. */
  | 'badElement'
  /** An element of the `key` bucket that is not a revision with a valid record. */
  | 'badRecord'
  /** Keys or revisions that are not in ascending order. */
  | 'badOrder'
  /** Referenced twice: a cycle, or two parents. */
  | 'referencedTwice'
  /** Deeper than any valid tree of this size. */
  | 'tooDeep'
  /** A list of free pages with invalid or duplicate entries. */
  | 'badFreelist'
  /** Neither reachable nor free, or both. */
  | 'lostPage';

/** The id of a corrupted bbolt page, and what is wrong with it. */
export interface DamagedPage {
  readonly page: number;
  readonly reason: DamageReason;
}

/** The corrupted pages that were found in a database file. */
export interface DamageReport {
  /** The number of pages with unreadable content. */
  readonly unreadablePages: number;
  /** The first of these pages. */
  readonly firstPages: readonly DamagedPage[];
}

/** Enough to examine the file with other tools. All pages of a file can be corrupted. */
const maxPagesNamed = 20;

/** The maximum number of pages to record. Beyond that, the exact number is irrelevant. */
const maxPagesCounted = 100_000;

export class Damage {
  private readonly pages = new Map<number, DamageReason>();

  /**
   * Records a page. The number can be any value, because it can come from a corrupted pointer. If a page is recorded
   * twice, the first reason is kept.
   */
  note(page: number, reason: DamageReason): void {
    if (!this.pages.has(page) && this.pages.size < maxPagesCounted) {
      this.pages.set(page, reason);
    }
  }

  /** Returns all recorded pages. */
  list(): readonly DamagedPage[] {
    return Array.from(this.pages, ([page, reason]) => ({ page, reason }));
  }

  report(): DamageReport {
    return { unreadablePages: this.pages.size, firstPages: this.list().slice(0, maxPagesNamed) };
  }
}
