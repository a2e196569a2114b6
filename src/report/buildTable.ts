import type { Prose, ReportTable } from './reportView';

/** All that a table says about one of its columns. */
export interface TableColumn<Row> {
  readonly title: string;
  /** A string is shown as it is, without marks. */
  readonly cell: (row: Row) => string | Prose;
  /** True if the column is aligned to the right. */
  readonly isNumber?: boolean;
  /** True if a narrow terminal drops it. It begins with the one on the right. */
  readonly isDetail?: boolean;
  /** False omits the column. */
  readonly isShown?: boolean;
}

/** Returns a table with one row for each of `rows`. Its first column names the row. */
export function buildTable<Row>(rows: readonly Row[], columns: readonly TableColumn<Row>[]): ReportTable {
  const shown = columns.filter(({ isShown = true }) => isShown);
  const table = {
    head: shown.map(({ title }) => [title]),
    rows: rows.map(row => shown.map(({ cell }) => asProse(cell(row)))),
  };
  const numbers = shown.flatMap(({ isNumber }, index) => (isNumber ? [index] : []));
  const details = shown.flatMap(({ isDetail }, index) => (isDetail ? [index] : [])).toReversed();
  return { ...table, ...(numbers.length > 0 && { numbers }), ...(details.length > 0 && { details }) };
}

function asProse(cell: string | Prose): Prose {
  return typeof cell === 'string' ? [cell] : cell;
}
