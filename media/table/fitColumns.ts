/** Decides which columns of a table fit into its page, and how wide they are. */
import type { TableColumnView } from '../../src/protocol/table';

/** The columns that stay longest in a narrow page, in this order. The other ones of kubectl follow, and then the wide ones. */
const mainColumns = [
  ...['NAME', 'KEY', 'OBJECT', 'MESSAGE', 'VALUE', 'STATUS', 'ENCRYPTION', 'TTL', 'LOCK'],
  ...['NAMESPACE', 'READY', 'LAST SEEN', 'REASON', 'AGE', 'RESTARTS', 'NODE'],
];
/** So many columns are shown however narrow the page is. */
const minColumns = 2;

/** Pixels. */
const cellPadding = 16;
const arrowWidth = 12;
/** The place for the icon of a problem, and for the scroll bar. The style sheet has the same values. */
const margins = 28 + 14;
/** A long text needs this much to be of use, and gets more if there is room. */
const maxNeededWidth = 200;
const maxNeededNameWidth = 260;

/**
 * Returns the track of a CSS grid for each column; undefined for one that is empty or does not fit.
 * @param pageWidth Pixels.
 * @param digitWidth The pixels of a digit, which is a little wider than the average letter.
 */
export function fitColumns(columns: readonly TableColumnView[], pageWidth: number, digitWidth: number): readonly (string | undefined)[] {
  const byImportance = columns.filter(({ length }) => length > 0).toSorted((a, b) => rankColumn(a) - rankColumn(b));
  const tracks = new Map<TableColumnView, string>();
  let room = pageWidth - margins;
  for (const [index, column] of byImportance.entries()) {
    const full = measureColumn(column, digitWidth);
    const useful = Math.min(
      full,
      rankColumn(column) < mainColumns.indexOf('VALUE') ? maxNeededNameWidth : maxNeededWidth,
    );
    const needed = index < minColumns ? Math.min(useful, (pageWidth - margins) / minColumns) : useful;
    // A less important column must not take the place of one that does not fit, or columns would swap while the page is resized.
    if (index >= minColumns && needed > room) {
      break;
    }
    room -= needed;
    tracks.set(column, `minmax(${Math.floor(needed)}px, ${full}px)`);
  }
  return columns.map(column => tracks.get(column));
}

function rankColumn({ name, isWide }: TableColumnView): number {
  const rank = mainColumns.indexOf(name);
  return rank >= 0 ? rank : mainColumns.length + Number(isWide);
}

function measureColumn({ name, length }: TableColumnView, digitWidth: number): number {
  return Math.ceil(Math.max(length * digitWidth, name.length * digitWidth + arrowWidth)) + cellPadding;
}
