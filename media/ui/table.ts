import { type Column, Grid, type Viewport } from './grid';
import type { RowAction } from './rowPool';

export interface Sort<Id extends string> {
  readonly column: Id;
  readonly descending: boolean;
}

export interface RowPage<Row> {
  readonly total: number;
  readonly rows: readonly Row[];
}

export interface TableOptions<Row, Id extends string> {
  readonly label: string;
  readonly columns: readonly Column<Row, Id>[];
  readonly sort: Sort<Id>;
  /** Returns the rows [from, from + limit) in the given order. */
  readonly load: (from: number, limit: number, sort: Sort<Id>, signal: AbortSignal) => Promise<RowPage<Row>>;
  /** Called for the Enter key and for a double click. */
  readonly onOpen: (row: Row) => void;
  readonly actions: readonly RowAction<Row>[];
  readonly onSort: (sort: Sort<Id>) => void;
  /** Called with the number of rows whenever rows arrive. */
  readonly onTotal: (total: number) => void;
  readonly onError: (error: unknown) => void;
  /** Shown if there are no rows. */
  readonly emptyText: string;
}

/** Rows requested above and below those on screen, so that slow scrolling rarely waits for rows. */
const reserve = 100;

/** A grid of any number of rows, which the extension sorts and filters. It requests the rows near those on screen. */
export class Table<Row extends { readonly id: number }, Id extends string> {
  readonly element: HTMLElement;
  private readonly grid: Grid<Row, Id>;
  private sort: Sort<Id>;
  /** Counts the reloads. */
  private generation = 0;
  private shownGeneration = 0;
  /** The range of rows that was requested last. */
  private requested = { from: 0, end: 0 };
  private controller = new AbortController();

  constructor(private readonly options: TableOptions<Row, Id>) {
    this.sort = options.sort;
    this.grid = new Grid<Row, Id>({
      ...options,
      onView: viewport => this.request(viewport),
      onSort: column => this.sortBy(column),
    });
    this.grid.showSort(this.sort.column, this.sort.descending);
    this.element = this.grid.element;
  }

  /** Requests all rows again, from the top. The previous ones stay until the new ones arrive. */
  reload(): void {
    this.controller.abort();
    this.controller = new AbortController();
    this.generation++;
    this.load(0, 2 * reserve);
  }

  private sortBy(column: Id): void {
    this.sort = { column, descending: this.sort.column === column && !this.sort.descending };
    this.grid.showSort(column, this.sort.descending);
    this.options.onSort(this.sort);
    this.reload();
  }

  private request({ from, limit }: Viewport): void {
    if (this.generation > 0 && (from < this.requested.from || from + limit > this.requested.end)) {
      this.load(Math.max(0, from - reserve), limit + 2 * reserve);
    }
  }
  private load(from: number, limit: number): void {
    this.requested = { from, end: from + limit };
    const { generation, options } = this;
    const { signal } = this.controller;
    options.load(from, limit, this.sort, signal).then(
      ({ total, rows }) => {
        if (signal.aborted) {
          return;
        }
        options.onTotal(total);
        this.grid.setEmptyText(options.emptyText);
        this.grid.show({ generation, first: 0, end: total, from, rows });
        if (generation !== this.shownGeneration) {
          this.shownGeneration = generation;
          this.grid.activate(0);
        }
      },
      (error: unknown) => {
        if (!signal.aborted) {
          options.onError(error);
        }
      },
    );
  }
}
