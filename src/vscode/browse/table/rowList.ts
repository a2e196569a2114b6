import { cellSortValue, compareSortValues, type SortValue } from '#core/kubernetes/tableCells';
import type { ProblemState } from '#protocol/tableMessages';
import type { TableRow } from './rowCells';
import type { RowFilter } from './rowFilter';
import { SortedList } from './sortedList';

/**
 * A key from its creation to its deletion. One that is created again is a different entry. Only {@link RowList} changes
 * it.
 */
export interface ListEntry {
  /** Unique in this window. */
  readonly id: number;
  row: TableRow;
  sortValue: SortValue;
  /** False if the filter hides it, and after its deletion. */
  isShown: boolean;
}

export interface RowOrder {
  /** The index of the column. */
  readonly column: number;
  readonly isDescending: boolean;
}

let nextId = 0;

/**
 * The rows of a table that match its filter, in its order. A change of one row neither sorts, filters nor counts the
 * others.
 *
 * Shown rows are numbered from {@link first}. When rows come and go above the screen, that number changes instead of
 * the numbers on screen, so nothing jumps, and a page can ask for rows without knowing the latest changes.
 */
export class RowList {
  private readonly byKey = new Map<string, ListEntry>();
  private readonly byId = new Map<number, ListEntry>();
  private readonly problems = new Map<ProblemState | undefined, number>();
  /** Undefined for the order of the keys. */
  private order: RowOrder | undefined;
  private matches: RowFilter = () => true;
  private firstNumber = 0;

  private readonly compare = (one: ListEntry, other: ListEntry): number => {
    const byValue = compareSortValues(one.sortValue, other.sortValue);
    if (byValue) {
      return this.order?.isDescending ? -byValue : byValue;
    }
    return Number(one.row.id > other.row.id) - Number(one.row.id < other.row.id);
  };

  /** Includes the hidden rows, so that typing a filter does not sort. */
  private all = new SortedList(this.compare);
  private shown = new SortedList(this.compare);

  /** The number of the row at the top of the screen. */
  top = 0;

  /** @param onHide Called when an entry is no longer shown. */
  constructor(private readonly onHide: (entry: ListEntry) => void) {}

  get first(): number {
    return this.firstNumber;
  }

  /** The number after that of the last shown row. */
  get end(): number {
    return this.firstNumber + this.shown.length;
  }

  /** The number of all rows, whatever the filter. */
  get total(): number {
    return this.all.length;
  }

  /** Returns how many of all rows have a problem, whatever the filter. */
  count(problem: ProblemState): number {
    return this.problems.get(problem) ?? 0;
  }

  /** Returns undefined if the entry is no longer shown. */
  find(id: number): ListEntry | undefined {
    const entry = this.byId.get(id);
    return entry?.isShown ? entry : undefined;
  }

  /** Like {@link find}, by the id of its row. */
  findByKey(key: string): ListEntry | undefined {
    const entry = this.byKey.get(key);
    return entry?.isShown ? entry : undefined;
  }

  /**
   * Returns the number of an entry. For one that is no longer shown, that is the number of the row that has taken its
   * place.
   */
  locate(entry: ListEntry): number {
    return this.firstNumber + this.shown.rank(entry);
  }

  /** Returns the shown entries from one number up to, but not including, a different one. */
  slice(from = this.first, end = this.end): readonly ListEntry[] {
    return this.shown.slice(from - this.firstNumber, end - this.firstNumber);
  }

  /** Adds a row, or replaces the one with its key. */
  put(row: TableRow): void {
    if (this.byKey.get(row.id)?.row.createRevision !== row.createRevision) {
      this.remove(row.id);
    }
    const known = this.byKey.get(row.id);
    const sortValue = this.readSortValue(row);
    const isShown = this.matches(row.cells);
    if (known?.sortValue === sortValue && known.isShown === isShown) {
      // Most changes leave a row in its place.
      this.addToCount(known.row, -1);
      this.addToCount(row, 1);
      known.row = row;
      return;
    }
    const oldIndex = known && this.takeOut(known);
    const entry = known ?? { id: nextId++, row, sortValue: 0, isShown: false };
    entry.row = row;
    entry.sortValue = sortValue;
    this.byKey.set(row.id, entry);
    this.byId.set(entry.id, entry);
    this.addToCount(row, 1);
    this.all.add(entry);
    this.setShown(entry, isShown);
    this.keepTop(oldIndex, entry.isShown ? this.shown.add(entry) : undefined);
  }

  /** @param key In the notation of `keyText`. */
  remove(key: string): void {
    const entry = this.byKey.get(key);
    if (entry) {
      this.byKey.delete(key);
      this.byId.delete(entry.id);
      this.keepTop(this.takeOut(entry), undefined);
      this.setShown(entry, false);
    }
  }

  /** Also returns to the top. */
  setFilter(matches: RowFilter): void {
    this.matches = matches;
    const entries = this.all.slice();
    for (const entry of entries) {
      this.setShown(entry, matches(entry.row.cells));
    }
    this.show(entries);
  }

  /** Also returns to the top. Rows with equal cells are in the order of their keys. */
  setOrder(order: RowOrder | undefined): void {
    this.order = order;
    const entries = this.all.slice();
    for (const entry of entries) {
      entry.sortValue = this.readSortValue(entry.row);
    }
    entries.sort(this.compare);
    this.all = new SortedList(this.compare, entries);
    this.show(entries);
  }

  private show(sorted: readonly ListEntry[]): void {
    const shown = sorted.filter(({ isShown }) => isShown);
    this.shown = new SortedList(this.compare, shown);
    this.top = this.firstNumber;
  }

  /** Returns the index that the entry had among the shown ones. */
  private takeOut(entry: ListEntry): number | undefined {
    this.addToCount(entry.row, -1);
    this.all.remove(entry);
    return entry.isShown ? this.shown.remove(entry) : undefined;
  }

  private setShown(entry: ListEntry, isShown: boolean): void {
    const wasShown = entry.isShown;
    entry.isShown = isShown;
    if (wasShown && !isShown) {
      this.onHide(entry);
    }
  }

  /** Keeps the number of the top row after a row has left one index and taken a different one. */
  private keepTop(oldIndex: number | undefined, newIndex: number | undefined): void {
    // A list that is not scrolled shows new rows at its beginning.
    if (oldIndex === newIndex || this.top <= this.firstNumber) {
      return;
    }
    if (oldIndex !== undefined && this.firstNumber + oldIndex < this.top) {
      this.firstNumber++;
    }
    if (newIndex !== undefined && this.firstNumber + newIndex <= this.top) {
      this.firstNumber--;
    }
  }

  private addToCount({ cells: { problem } }: TableRow, change: number): void {
    this.problems.set(problem, (this.problems.get(problem) ?? 0) + change);
  }

  private readSortValue({ cells }: TableRow): SortValue {
    return this.order ? cellSortValue(cells.cells[this.order.column] ?? '') : 0;
  }
}
