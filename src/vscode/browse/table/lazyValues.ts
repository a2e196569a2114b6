import type { SearchGap } from '#capabilities/browse/shared/valueRows';
import type { RowCells, TableRow } from './rowCells';

/** Sets the value of a row, unless it has one, and lets go of the stored bytes. Returns the same object. */
export function parseValueOf(cells: RowCells): RowCells {
  if (cells.parseValue) {
    cells.value = cells.parseValue();
    cells.parseValue = undefined;
  }
  return cells;
}

/**
 * Parses and masks the values of a table when they are needed. That is most of the work for a row, and nobody sees most
 * rows of a large table.
 */
export class LazyValues {
  private readonly waitingRows = new Map<string, TableRow>();
  private readonly gapCounts = new Map<SearchGap, number>();

  /** How many of the parsed values a filter cannot search completely, by the reason. */
  get gaps(): ReadonlyMap<SearchGap, number> {
    return this.gapCounts;
  }

  /** The rows whose values are not parsed yet, by their ids. */
  get waiting(): ReadonlyMap<string, TableRow> {
    return this.waitingRows;
  }

  /** Takes the change of a key. */
  replace(before: TableRow | undefined, after: TableRow | undefined): void {
    if (before) {
      this.waitingRows.delete(before.id);
      this.countGap(before, -1);
    }
    if (after?.cells.parseValue) {
      this.waitingRows.set(after.id, after);
    } else if (after) {
      this.countGap(after, 1);
    }
  }

  /** Gives a row its value. Returns the row, or undefined if it was not waiting. */
  parse(id: string): TableRow | undefined {
    const row = this.waitingRows.get(id);
    if (row) {
      this.waitingRows.delete(id);
      parseValueOf(row.cells);
      this.countGap(row, 1);
    }
    return row;
  }

  private countGap({ cells }: TableRow, change: number): void {
    const gap = cells.value?.gap;
    if (gap) {
      this.gapCounts.set(gap, (this.gapCounts.get(gap) ?? 0) + change);
    }
  }
}
