import { presentItems } from '#core/base/collections';
import { element, setAttributes } from './element';
import { l10n } from './l10n';
import { moveAlongRow } from './moveAlongRow';
import { type Column, displayOf, menuAttribute, type RowOptions, RowPool } from './rowPool';

export type { Column } from './rowPool';

/** The rows on screen: the newest ones, or those starting at a number. */
export interface Viewport {
  readonly from: number;
  readonly limit: number;
  readonly isFollowing: boolean;
  /** The same rows without those that are drawn above and below the screen. */
  readonly top: number;
  readonly visibleRows: number;
}

/** Part of a list, which may grow and shrink at both ends. Each row keeps its number. */
export interface GridRows<Row> {
  /** Changes when all rows are replaced. */
  readonly generation: number;
  readonly first: number;
  readonly end: number;
  readonly from: number;
  readonly rows: readonly Row[];
  /** The number of a row to scroll to. */
  readonly top?: number | undefined;
}

export interface GridOptions<Row, Id extends string> extends RowOptions<Row, Id> {
  readonly label: string;
  /** Returns true for a note about the list itself. A list that has only notes counts as empty. */
  readonly isNote?: (row: Row) => boolean;
  /** Returns true if rows have two lines in a window of this width, in pixels. */
  readonly hasTwoLines?: (windowWidth: number) => boolean;
  /** Requests the rows on screen. */
  readonly onView: (viewport: Viewport) => void;
  /**
   * Called when a different row becomes the active one, or when none is active. Without it, one row is always active.
   */
  readonly onSelect?: (row: Row | undefined) => void;
  /** Without it, the grid does not follow new rows. */
  readonly onFollow?: (isFollowing: boolean) => void;
  /**
   * True if new rows appear at the beginning. A list that is not scrolled then shows them, unless that would move the
   * active row away under the pointer. Such a list can also lose its active row at either end, which deselects it.
   */
  readonly isNewestFirst?: boolean;
  /** Called when a column heading is pressed. Without it, headings are not buttons. */
  readonly onSort?: (column: Id) => void;
}

/** The heights of rows in pixels. */
const oneLine = 26;
const twoLines = 44;
/** Rows drawn above and below those on screen. */
const margin = 6;

/**
 * A list of any number of rows, of which only those on screen exist as elements. At its end it can follow new rows;
 * otherwise it stays at its position. For keyboard and screen reader it is one grid with one active row: the arrow keys
 * change it and reach its buttons, Enter opens it.
 */
export class Grid<Row extends { readonly id: number }, Id extends string = string> {
  readonly element: HTMLElement;
  private readonly scroller: HTMLElement;
  private readonly body: HTMLElement;
  private readonly empty: HTMLElement;
  private readonly headings: ReadonlyMap<Id, HTMLElement>;
  private readonly pool: RowPool<Row, Id>;
  private known: GridRows<Row> = { generation: -1, first: 0, end: 0, from: 0, rows: [] };
  private active: { readonly number: number; readonly id: number | undefined } | undefined;
  private follows: boolean;
  private rowHeight = oneLine;
  /** That of the list after its last resize, in pixels. */
  private height = 0;
  private asked = '';
  private wantedFrom: number | undefined;
  private readonly filledColumns = new Set<Id>();

  constructor(private readonly options: GridOptions<Row, Id>) {
    this.follows = options.onFollow !== undefined;
    this.headings = new Map(options.columns.map((column, index) => [column.id, this.heading(column, index)]));
    this.body = element('div', { class: 'table-body', role: 'rowgroup' });
    this.pool = new RowPool(this.body, options, number => this.activate(number));
    this.empty = element('div', { class: 'table-empty' });
    this.scroller = element(
      'div',
      {
        class: 'table',
        role: 'grid',
        attributes: {
          'aria-label': options.label,
          'aria-colcount': options.columns.length + Math.min(1, options.actions.length),
          'aria-multiselectable': options.isSelected && true,
          tabindex: 0,
        },
        on: {
          scroll: () => this.onScroll(),
          keydown: event => this.onKey(event),
          // Immediately: rows that arrive before the scroll event would pull the list back to its end.
          wheel: event => (event.deltaY < 0 ? this.setFollowing(false) : this.isAtEnd && this.setFollowing(true)),
        },
      },
      element('div', { class: 'table-head', role: 'rowgroup' }, this.header()),
      this.body,
    );
    this.element = element('div', { class: 'table-frame' }, this.scroller, this.empty);
    this.placeColumns();
    new ResizeObserver(() => {
      const wasInView = this.isActiveInView(this.height);
      this.height = this.scroller.clientHeight;
      const top = this.scroller.scrollTop / this.rowHeight;
      const isResized = this.sizeRows();
      this.placeColumns();
      this.place();
      if (isResized && !this.follows) {
        this.scroller.scrollTop = top * this.rowHeight;
      }
      if (wasInView) {
        this.revealActive();
      }
    }).observe(this.scroller);
  }

  get isFollowing(): boolean {
    return this.follows;
  }

  get isAtTop(): boolean {
    return this.scroller.scrollTop === 0;
  }

  scrollToTop(): void {
    this.scroller.scrollTop = 0;
  }

  /** Follows the newest rows, or stays at the current position. */
  setFollowing(follows: boolean): void {
    if (this.changeFollowing(follows)) {
      this.place();
    }
  }

  /** Restores the scroll position of an earlier page, as soon as there are rows. */
  stayAt(from: number): void {
    this.setFollowing(false);
    this.wantedFrom = from;
  }

  setEmptyText(title: string, text = ''): void {
    this.empty.replaceChildren(
      element('div', {}, element('p', { class: 'table-empty-title', text: title }), element('p', { text })),
    );
  }

  /** Hides the columns that had content in earlier rows, until a row has some again. */
  hideEmptyColumns(): void {
    this.filledColumns.clear();
    this.placeColumns();
  }

  /** Marks the column by which the rows are sorted. */
  showSort(column: Id, isDescending: boolean): void {
    for (const [id, heading] of this.headings) {
      const direction = isDescending ? 'descending' : 'ascending';
      setAttributes(heading, { 'aria-sort': id === column ? direction : 'none' });
    }
  }

  show(rows: GridRows<Row>): void {
    const before = this.known;
    this.known = rows;
    this.showFilledColumns();
    const { scrollTop } = this.scroller;
    const isPointedAt = this.active !== undefined && this.scroller.matches(':hover');
    const staysAtTop = this.options.isNewestFirst && scrollTop === 0 && !isPointedAt;
    // The list must have its new height before it can scroll there.
    this.sizeBody();
    if (rows.generation !== before.generation) {
      this.deselect();
      this.pool.forget();
      this.asked = '';
    } else if (!this.follows && rows.first !== before.first && !staysAtTop) {
      // Otherwise, rows that were added or removed at the beginning would shift the others.
      this.scroller.scrollTop = scrollTop - (rows.first - before.first) * this.rowHeight;
    }
    if (this.options.isNewestFirst && this.active && !this.hasRow(this.active.number)) {
      this.deselect();
    }
    if (rows.top !== undefined) {
      this.scroller.scrollTop = (rows.top - rows.first) * this.rowHeight;
    }
    this.place();
    if (this.wantedFrom !== undefined && rows.end > rows.first) {
      this.scroller.scrollTop = (this.wantedFrom + margin - rows.first) * this.rowHeight;
      this.wantedFrom = undefined;
    }
  }

  /** Makes the row with this number the active one, and scrolls to it. */
  activate(number: number): void {
    // The active row must not scroll away.
    this.setFollowing(false);
    this.active = { number, id: undefined };
    this.revealActive();
    this.draw();
    this.ask();
  }

  /** Marks the active row without scrolling, for a list whose owner decides which one that is. */
  showActive(number: number | undefined): void {
    this.active = number === undefined ? undefined : { number, id: undefined };
    this.draw();
  }

  deselect(): void {
    if (this.active) {
      this.active = undefined;
      this.options.onSelect?.(undefined);
      this.draw();
    }
  }

  focus(): void {
    this.scroller.focus();
  }

  private hasRow(number: number): boolean {
    return number >= this.known.first && number < this.known.end;
  }

  /** Returns true if this is a change. */
  private changeFollowing(follows: boolean): boolean {
    if (follows === this.follows || !this.options.onFollow) {
      return false;
    }
    this.follows = follows;
    this.options.onFollow(follows);
    return true;
  }

  /** Columns that had content once stay visible: rows are easier to read if nothing moves sideways. */
  private showFilledColumns(): void {
    for (const { id, isFilled } of this.options.columns) {
      if (isFilled && !this.filledColumns.has(id) && this.known.rows.some(isFilled)) {
        this.filledColumns.add(id);
        this.placeColumns();
      }
    }
  }

  /** Sets the width of each column, and hides columns that are empty or do not fit in the window. */
  placeColumns(): void {
    const { style } = this.scroller;
    const widths = this.options.columns.map(({ id, width, isFilled }) => {
      const shown = isFilled && !this.filledColumns.has(id) ? undefined : width(window.innerWidth);
      style.setProperty(displayOf(id), shown === undefined ? 'none' : 'block');
      return shown ?? '';
    });
    style.setProperty('--columns', widths.join(' '));
  }

  /** Returns true if the height of the rows has changed. */
  private sizeRows(): boolean {
    const before = this.rowHeight;
    this.rowHeight = this.options.hasTwoLines?.(window.innerWidth) ? twoLines : oneLine;
    this.scroller.style.setProperty('--row-height', `${this.rowHeight}px`);
    return this.rowHeight !== before;
  }

  private header(): HTMLElement {
    const actions = element('span', { class: 'announcement', text: l10n.t('Actions') });
    return element(
      'div',
      { class: 'table-row table-header', role: 'row', attributes: { 'aria-rowindex': 1 } },
      ...this.headings.values(),
      ...presentItems([
        this.options.actions.length > 0 &&
          element('div', { class: 'table-cell table-actions', role: 'columnheader' }, actions),
      ]),
    );
  }

  private heading({ id, label, isSortable = true }: Column<Row, Id>, index: number): HTMLElement {
    const { onSort } = this.options;
    const attributes = { 'aria-colindex': index + 1, 'data-column': id };
    const content =
      onSort && isSortable
        ? element(
            'button',
            { class: 'table-sort', title: label, on: { click: () => onSort(id) } },
            element('span', { text: label }),
            // The style sheet adds the arrow.
            element('span', { class: 'table-arrow', attributes: { 'aria-hidden': true } }),
          )
        : label;
    const heading = element('div', { class: 'table-cell', role: 'columnheader', attributes }, content);
    heading.style.setProperty('--display', `var(${displayOf(id)})`);
    return heading;
  }

  private get isAtEnd(): boolean {
    const { scrollTop, scrollHeight, clientHeight } = this.scroller;
    return scrollTop + clientHeight >= scrollHeight - this.rowHeight / 2;
  }

  /** The number of rows that fit below the header. */
  private get visibleRows(): number {
    return Math.max(1, Math.floor(this.scroller.clientHeight / this.rowHeight) - 1);
  }

  private get viewport(): Viewport {
    const { first, end } = this.known;
    const { visibleRows } = this;
    const top = first + Math.floor(this.scroller.scrollTop / this.rowHeight);
    const from = Math.max(first, Math.min(top - margin, end));
    return { from, limit: visibleRows + 2 * margin, isFollowing: this.follows, top, visibleRows };
  }

  private get isEmpty(): boolean {
    const { first, end, rows } = this.known;
    return rows.length === end - first && rows.every(row => this.options.isNote?.(row));
  }

  /** Scrolls to the end if the list follows it, draws, and requests missing rows. */
  private place(): void {
    const { first, end } = this.known;
    this.sizeBody();
    this.empty.hidden = !this.isEmpty;
    setAttributes(this.scroller, { 'aria-rowcount': end - first + 1 });
    if (this.follows) {
      this.scroller.scrollTop = this.scroller.scrollHeight;
    }
    this.draw();
    this.ask();
  }

  private sizeBody(): void {
    this.body.style.height = `${(this.known.end - this.known.first) * this.rowHeight}px`;
  }

  private ask(): void {
    const { viewport } = this;
    // While the list follows, the extension knows which rows are on screen.
    const text = viewport.isFollowing
      ? `end ${viewport.limit}`
      : `${viewport.from} ${viewport.top} ${viewport.limit} ${this.isAtTop}`;
    if (text !== this.asked) {
      this.asked = text;
      this.options.onView(viewport);
    }
  }

  private onScroll(): void {
    // A list that has just shrunk is not at its end, although the user has not scrolled.
    if (this.scroller.clientHeight === this.height) {
      // An active row near the end must not scroll away.
      this.changeFollowing(this.isAtEnd && (this.follows || !this.active));
    }
    this.draw();
    this.ask();
  }

  private onKey(event: KeyboardEvent): void {
    const isDone = moveAlongRow(event, this.scroller, this.activeElement);
    if (isDone || document.activeElement !== this.scroller) {
      return;
    }
    const { first, end } = this.known;
    const at = this.active?.number ?? end;
    const moves: Readonly<Record<string, number>> = {
      ArrowDown: at + 1,
      ArrowUp: at - 1,
      PageDown: at + this.visibleRows,
      PageUp: at - this.visibleRows,
      Home: first,
      End: end - 1,
    };
    const to = moves[event.key];
    if (to !== undefined && end > first) {
      event.preventDefault();
      this.activate(Math.max(first, Math.min(end - 1, to)));
    } else if (event.key === 'Enter' && this.active) {
      const row = this.rowAt(this.active.number);
      if (row !== undefined) {
        event.preventDefault();
        this.options.onOpen(row);
      }
    } else if (event.key === 'Escape' && this.active && this.options.onSelect) {
      event.preventDefault();
      this.deselect();
    }
  }

  /** @param height Pixels of the list, including its header. */
  private isActiveInView(height: number): boolean {
    const top = this.active && (this.active.number - this.known.first) * this.rowHeight - this.scroller.scrollTop;
    return top !== undefined && top >= 0 && top + 2 * this.rowHeight <= height;
  }

  private revealActive(): void {
    if (!this.active || this.active.number < this.known.first) {
      return;
    }
    const top = (this.active.number - this.known.first) * this.rowHeight;
    const visible = this.visibleRows * this.rowHeight;
    if (top < this.scroller.scrollTop) {
      this.scroller.scrollTop = top;
    } else if (top + this.rowHeight > this.scroller.scrollTop + visible) {
      this.scroller.scrollTop = top + this.rowHeight - visible;
    }
  }

  private get activeElement(): HTMLElement | undefined {
    return this.active && this.pool.elementOf(this.active.number);
  }

  private rowAt(number: number): Row | undefined {
    return this.known.rows[number - this.known.from];
  }

  private draw(): void {
    const { first, end } = this.known;
    const { from, limit } = this.viewport;
    const last = Math.min(end, from + limit);
    this.pool.keep(from, last);
    for (let number = from; number < last; number++) {
      const top = (number - first) * this.rowHeight;
      const isActive = number === this.active?.number;
      this.pool.place({ number, row: this.rowAt(number), top, index: number - first + 2, isActive });
    }
    this.announceActive();
  }

  /** Reports the active row once it is loaded. */
  private announceActive(): void {
    const { active } = this;
    const row = active && this.rowAt(active.number);
    setAttributes(this.scroller, {
      'aria-activedescendant': this.activeElement?.id,
      // A context menu opened by keyboard opens on the list, which has the focus.
      [menuAttribute]: row && this.options.menuOf?.(row),
    });
    if (active && row !== undefined && row.id !== active.id) {
      this.active = { number: active.number, id: row.id };
      this.options.onSelect?.(row);
    }
  }
}
