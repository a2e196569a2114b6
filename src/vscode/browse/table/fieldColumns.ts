import {
  type ColumnPath,
  chooseColumns,
  columnTitle,
  listValueCells,
  maxSampledRows,
  type SampledRow,
} from '#capabilities/browse/shared/valueColumns';
import type { ContentColumn, RowCells } from './rowCells';

const notParsed = { start: '', searchText: '' };

/** The columns that show the values of a table of keys: some of their fields, and VALUE. They follow the column KEY. */
export class FieldColumns {
  private chosen: readonly ColumnPath[] | undefined;
  private automatic: readonly ColumnPath[] = [];
  private sample: SampledRow[] = [];
  /** The number of rows from which the automatic columns were chosen. */
  private judgedRows = 0;

  get paths(): readonly ColumnPath[] {
    return this.chosen ?? this.automatic;
  }

  /** @param paths Undefined for the columns that the values suggest. */
  choose(paths: readonly ColumnPath[] | undefined): void {
    this.chosen = paths;
  }

  /** False if there are enough rows for the automatic columns. */
  get needsSample(): boolean {
    return this.sample.length < maxSampledRows;
  }

  /** Takes a new row into account for the automatic columns. */
  addToSample({ name, value }: RowCells): void {
    if (value) {
      this.sample.push({ name, value });
    }
  }

  /** @param column The index among all columns. */
  showsValues(column: number): boolean {
    return column > 0 && column <= this.paths.length + 1;
  }

  /** Starts again with different rows. */
  clearSample(): void {
    this.sample = [];
    this.automatic = [];
    this.judgedRows = 0;
  }

  /**
   * Chooses the automatic columns again if the sample has doubled or is complete, so that they do not change with each
   * new key. Returns true if the table has different columns now.
   * @param isFirstRead True until the keys that existed when the table was opened have all arrived.
   */
  update(isFirstRead: boolean): boolean {
    const { length } = this.sample;
    const isDue = isFirstRead || this.automatic.length === 0 || length >= 2 * this.judgedRows;
    if (length === this.judgedRows || !isDue) {
      return false;
    }
    const before = JSON.stringify(this.paths);
    this.automatic = chooseColumns(this.sample);
    this.judgedRows = length;
    return JSON.stringify(this.paths) !== before;
  }

  insertColumns([key, ...others]: readonly ContentColumn[]): readonly ContentColumn[] {
    const fields = this.paths.map(path => ({ name: columnTitle(path) }));
    // Beside fields, it is empty in most rows, so it gives way first in a narrow table.
    const value = { name: 'VALUE', isOptional: fields.length > 0, isWide: fields.length > 0 };
    return [key as ContentColumn, ...fields, value, ...others];
  }

  insertCells(row: RowCells): RowCells {
    const [key = '', ...others] = row.cells;
    return { ...row, cells: [key, ...listValueCells(row.value ?? notParsed, this.paths), ...others] };
  }
}
