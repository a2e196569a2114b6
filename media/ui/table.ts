import { Grid, type GridOptions, type Viewport } from './grid';

export interface RowPage<Row> {
  readonly total: number;
  readonly rows: readonly Row[];
}

export interface TableOptions<Row, Id extends string> extends Omit<GridOptions<Row, Id>, 'onView'> {
  /** Returns the rows [from, from + limit). */
  readonly load: (from: number, limit: number, signal: AbortSignal) => Promise<RowPage<Row>>;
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
  readonly grid: Grid<Row, Id>;
  /** Counts the reloads. */
  private generation = 0;
  private shownGeneration = 0;
  /** The range of rows that was requested last. */
  private requested = { from: 0, end: 0 };
  private controller = new AbortController();

  constructor(private readonly options: TableOptions<Row, Id>) {
    this.grid = new Grid<Row, Id>({ ...options, onView: viewport => this.request(viewport) });
  }

  /** Requests all rows again, from the top. The previous ones stay until the new ones arrive. */
  reload(): void {
    this.controller.abort();
    this.controller = new AbortController();
    this.generation++;
    this.load(0, 2 * reserve);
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
    options.load(from, limit, signal).then(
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
