/** Decides which columns of a table fit into its page, and how wide they are. */
import type { TableColumnView } from '#protocol/tableMessages';

const textColumns = ['NAME', 'KEY', 'OBJECT', 'MESSAGE'];
const stateColumns = ['VALUE', 'STATUS', 'ENCRYPTION', 'TTL', 'LOCK'];
const contextColumns = ['NAMESPACE', 'READY', 'LAST SEEN', 'REASON', 'RESTARTS', 'AGE', 'NODE'];
/**
 * The columns that stay longest in a narrow page, in this order. Fields and the other ones of kubectl follow, and then
 * the wide ones.
 */
const mainColumns = [...textColumns, ...stateColumns, ...contextColumns];
/** So many columns are shown however narrow the page is. */
const minColumns = 2;

/** Pixels. */
const cellPadding = 16;
const arrowWidth = 12;
/** The place for the icon of a problem, and for the scroll bar. */
const margins = 28 + 14;
/** A column with long cells needs this much to be of use, and gets more if there is room. */
const usefulWidth = 200;
const usefulTextWidth = 260;
/** Wide columns are only added after the others have this much. */
const comfortableWidth = 640;

/**
 * Returns the track of a CSS grid for each column; undefined for one that is empty or does not fit.
 * @param pageWidth Pixels.
 * @param digitWidth The pixels of a digit, which is a little wider than the average letter.
 * @param sorted The name of the column that the rows are sorted by. It stays, because it explains their order.
 */
export function fitColumns(
  columns: readonly TableColumnView[],
  pageWidth: number,
  digitWidth: number,
  sorted: string | undefined,
): readonly (string | undefined)[] {
  const rank = (column: TableColumnView) => rankColumn(column, sorted);
  const byImportance = columns.filter(({ length }) => length > 0).toSorted((a, b) => rank(a) - rank(b));
  const tracks = new Map<TableColumnView, string>();
  const room = pageWidth - margins;
  let needed = 0;
  let wanted = 0;
  for (const column of byImportance) {
    const full =
      Math.ceil(Math.max((column.length + 1) * digitWidth, column.name.length * digitWidth + arrowWidth)) + cellPadding;
    const useful = textColumns.includes(column.name) ? usefulTextWidth : usefulWidth;
    const least = Math.min(full, useful, Math.floor(room / minColumns));
    // No later column takes the place of one that does not fit, or columns would swap while the page is resized.
    if ((isExtra(column) ? wanted : needed) + least > room) {
      break;
    }
    needed += least;
    wanted += Math.min(full, comfortableWidth);
    tracks.set(column, `minmax(${least}px, ${full}px)`);
  }
  return columns.map(column => tracks.get(column));
}

/** The NAME of an Event is such a column. */
function isExtra({ name, isWide }: TableColumnView): boolean {
  return isWide && name !== 'NODE';
}

function rankColumn(column: TableColumnView, sorted: string | undefined): number {
  if (column.name === sorted && !textColumns.includes(sorted)) {
    return textColumns.length - 0.5;
  }
  if (isExtra(column)) {
    return mainColumns.length + 1;
  }
  return mainColumns.includes(column.name) ? mainColumns.indexOf(column.name) : mainColumns.length;
}
