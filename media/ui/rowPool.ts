import { iconButton } from './controls';
import { element, setAttributes } from './element';

export interface Column<Row, Id extends string = string> {
  /** The column id, which is also the `data-column` of its cells, for the style sheet. */
  readonly id: Id;
  readonly label: string;
  /**
   * Returns the width of the column as a track of a CSS grid, such as `minmax(8rem, 2fr)`. Undefined hides the column.
   * @param windowWidth Pixels.
   */
  readonly width: (windowWidth: number) => string | undefined;
  /** Fills a cell, which may have shown a different row before. */
  readonly fill: (cell: HTMLElement, row: Row) => void;
  /** Returns the tooltip of a cell; by default, its text. */
  readonly hint?: (row: Row) => string;
  /**
   * Returns true if the row has content in this column. The column is hidden until one row has. Without this function,
   * it is always visible.
   */
  readonly isFilled?: (row: Row) => boolean;
  /** False if its heading is no button, although the others are. */
  readonly isSortable?: boolean;
}

/** Returns the CSS property that shows or hides the cells of a column, set once for the whole list. */
export const displayOf = (column: string) => `--display-${column}`;

/** The attribute from which VS Code reads the context of a context menu. */
export const menuAttribute = 'data-vscode-context';

/** A button at the end of each row. The arrow keys reach it: see `moveAlongRow`. */
export interface RowAction<Row> {
  readonly label: string;
  /** One of `icons`. */
  readonly icon: string;
  readonly onClick: (row: Row) => void;
  /** Returns true for the rows that have the button. By default, all have it. */
  readonly isOffered?: (row: Row) => boolean;
}

export interface RowOptions<Row, Id extends string> {
  readonly columns: readonly Column<Row, Id>[];
  readonly actions: readonly RowAction<Row>[];
  /** Additional classes of a row. */
  readonly appearanceOf?: (row: Row) => string;
  /** The context of a row's context menu; undefined if it has none. */
  readonly menuOf?: (row: Row) => string | undefined;
  /** For a list whose owner keeps a selection of several rows. By default, the active row is the selected one. */
  readonly isSelected?: (row: Row) => boolean | undefined;
  /** Called when the pointer presses a row, instead of making that row the active one. */
  readonly onPress?: (row: Row, event: MouseEvent) => void;
  /** Called for the Enter key and for a double click. */
  readonly onOpen: (row: Row) => void;
}

export interface PlacedRow<Row> {
  readonly number: number;
  /** Undefined until it is loaded. */
  readonly row: Row | undefined;
  /** Pixels from the top of the list. */
  readonly top: number;
  /** The row number for screen readers, from 1, which is the header. */
  readonly index: number;
  readonly isActive: boolean;
}

interface DrawnRow<Row> {
  readonly element: HTMLElement;
  readonly cells: readonly HTMLElement[];
  readonly buttons: HTMLElement[];
  number: number;
  row: Row | undefined;
  /** The position that was set last, so that only changes reach the browser. */
  placed: string;
}

/** The elements of the rows on screen. They are reused, so that a burst of events creates no new ones. */
export class RowPool<Row, Id extends string> {
  private readonly drawn = new Map<number, DrawnRow<Row>>();
  private readonly spare: DrawnRow<Row>[] = [];

  constructor(
    private readonly body: HTMLElement,
    private readonly options: RowOptions<Row, Id>,
    private readonly onPress: (number: number) => void,
  ) {}

  /** Removes the rows whose numbers are not in [from, end). */
  keep(from: number, end: number): void {
    for (const [number, drawn] of this.drawn) {
      if (number < from || number >= end) {
        this.drawn.delete(number);
        drawn.element.hidden = true;
        this.spare.push(drawn);
      }
    }
  }

  /** Clears the rows, because their numbers now belong to different rows. */
  forget(): void {
    for (const drawn of this.drawn.values()) {
      drawn.row = undefined;
    }
  }

  place({ number, row, top, index, isActive }: PlacedRow<Row>): void {
    const drawn = this.drawn.get(number) ?? this.take(number);
    this.fill(drawn, row ?? drawn.row);
    const look = drawn.row === undefined ? 'is-loading' : (this.options.appearanceOf?.(drawn.row) ?? '');
    const isSelected = (drawn.row !== undefined && this.options.isSelected?.(drawn.row)) ?? isActive;
    const placed = `${look} ${number % 2} ${top} ${index} ${isActive} ${isSelected}`;
    if (placed !== drawn.placed) {
      drawn.placed = placed;
      const { element: made } = drawn;
      made.style.top = `${top}px`;
      made.className = `table-row ${look}${number % 2 === 1 ? ' odd' : ''}${isActive ? ' active' : ''}`;
      setAttributes(made, {
        'aria-rowindex': index,
        'aria-selected': isSelected,
        'aria-busy': drawn.row === undefined ? true : undefined,
      });
    }
  }

  /** Returns the element of a row while it is on screen. */
  elementOf(number: number): HTMLElement | undefined {
    return this.drawn.get(number)?.element;
  }

  private take(number: number): DrawnRow<Row> {
    const drawn = this.spare.pop() ?? this.create();
    drawn.element.hidden = false;
    drawn.number = number;
    drawn.row = undefined;
    this.drawn.set(number, drawn);
    return drawn;
  }

  private fill(drawn: DrawnRow<Row>, row: Row | undefined): void {
    if (row === undefined || row === drawn.row) {
      return;
    }
    drawn.row = row;
    for (const [index, { fill }] of this.options.columns.entries()) {
      const cell = drawn.cells[index];
      if (cell) {
        fill(cell, row);
        // It still has the tooltip of the previous row.
        cell.removeAttribute('title');
      }
    }
    for (const [index, button] of drawn.buttons.entries()) {
      button.hidden = this.options.actions[index]?.isOffered?.(row) === false;
    }
    setAttributes(drawn.element, { [menuAttribute]: this.options.menuOf?.(row) });
  }

  private press({ number, row }: DrawnRow<Row>, event: MouseEvent): void {
    if (!this.options.onPress) {
      this.onPress(number);
    } else if (row !== undefined) {
      this.options.onPress(row, event);
    }
  }

  private create(): DrawnRow<Row> {
    const { columns, actions, onOpen } = this.options;
    const cells = columns.map(({ id, hint }, index) => {
      const cell = element('div', {
        class: 'table-cell',
        role: 'gridcell',
        attributes: { 'aria-colindex': index + 1, 'data-column': id },
      });
      cell.style.setProperty('--display', `var(${displayOf(id)})`);
      // Only under the pointer: during a burst of events, thousands of tooltips would be built for nothing.
      cell.addEventListener('mouseenter', () => {
        cell.title = drawn.row !== undefined && hint ? hint(drawn.row) : (cell.textContent ?? '');
      });
      return cell;
    });
    const drawn: DrawnRow<Row> = {
      element: element('div', { id: `row-${this.body.childElementCount}`, role: 'row' }),
      cells,
      buttons: [],
      number: -1,
      row: undefined,
      placed: '',
    };
    const buttons = actions.map(({ label, icon, onClick }) => {
      const press = () => drawn.row !== undefined && onClick(drawn.row);
      const button = iconButton({ label, icon, onClick: press });
      setAttributes(button, { tabindex: -1 });
      return button;
    });
    drawn.buttons.push(...buttons);
    drawn.element.append(...cells);
    // In a narrow window, an empty cell would cover the last column.
    if (buttons.length > 0) {
      drawn.element.append(element('div', { class: 'table-cell table-actions', role: 'gridcell' }, ...buttons));
    }
    drawn.element.addEventListener('mousedown', event => this.press(drawn, event));
    if (this.options.onPress) {
      // On Windows, the menu opens when the button is released. A different row can be under the pointer by then.
      drawn.element.addEventListener('contextmenu', event => this.press(drawn, event));
    }
    drawn.element.addEventListener('dblclick', () => drawn.row !== undefined && onOpen(drawn.row));
    this.body.append(drawn.element);
    return drawn;
  }
}
