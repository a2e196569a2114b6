import type { SelectionMode, Step } from '#protocol/tableMessages';
import type { ListEntry, RowList } from './rowList';

/**
 * The selected rows of a table. It contains entries, never positions: a row that is deleted or hidden leaves it, and
 * the row that takes its place does not enter it.
 */
export class RowSelection {
  private selected = new Set<ListEntry>();
  /** Where the arrow keys start from. It stays after its row is gone, so that they continue from that place. */
  private cursor: ListEntry | undefined;
  /** The other end of a range. */
  private anchor: ListEntry | undefined;

  constructor(private readonly list: RowList) {}

  get size(): number {
    return this.selected.size;
  }

  /** In the order of the table. */
  get entries(): readonly ListEntry[] {
    return this.list.slice().filter(entry => this.selected.has(entry));
  }

  /** The row with the cursor; undefined if it is not shown. */
  get activeEntry(): ListEntry | undefined {
    return this.cursor?.isShown ? this.cursor : undefined;
  }

  /** The number of that row. */
  get active(): number | undefined {
    return this.activeEntry && this.list.locate(this.activeEntry);
  }

  has(entry: ListEntry): boolean {
    return this.selected.has(entry);
  }

  /** Must be called when an entry is no longer shown. */
  drop(entry: ListEntry): void {
    this.selected.delete(entry);
  }

  select(entry: ListEntry, mode: SelectionMode): void {
    const { anchor, list } = this;
    this.cursor = entry;
    if (mode === 'range' && anchor) {
      const from = list.locate(anchor);
      const to = list.locate(entry);
      // The row that has taken the place of the anchor is outside a range that extends upward.
      const end = Math.max(to + 1, anchor.isShown ? from + 1 : from);
      this.selected = new Set(list.slice(Math.min(from, to), end));
      return;
    }
    this.anchor = entry;
    if (mode !== 'toggle') {
      this.selected = new Set([entry]);
    } else if (!this.selected.delete(entry)) {
      this.selected.add(entry);
    }
  }

  /** Moves the cursor, and selects its row or the range up to it. */
  move(step: Step, pageRows: number, isExtending: boolean): void {
    const { list } = this;
    const number = Math.max(list.first, Math.min(list.end - 1, this.findDestination(step, pageRows)));
    const [entry] = list.slice(number, number + 1);
    if (entry) {
      this.select(entry, isExtending ? 'range' : 'only');
    }
  }

  /** Rows that appear later are not selected. */
  selectAll(): void {
    this.selected = new Set(this.list.slice());
  }

  clear(): void {
    this.selected.clear();
    this.cursor = undefined;
    this.anchor = undefined;
  }

  /** Must be called after a change of the filter or the order, in which a row that is gone has no place. */
  forgetPlaces(): void {
    this.cursor = this.activeEntry;
    this.anchor = this.anchor?.isShown ? this.anchor : undefined;
  }

  private findDestination(step: Step, pageRows: number): number {
    const { cursor, list } = this;
    if (step === 'first' || step === 'last') {
      return step === 'first' ? list.first : list.end - 1;
    }
    if (!cursor) {
      return list.top;
    }
    const distance = step === 'up' || step === 'down' ? 1 : pageRows;
    const number = list.locate(cursor);
    if (step === 'up' || step === 'pageUp') {
      return number - distance;
    }
    return cursor.isShown ? number + distance : number + distance - 1;
  }
}
