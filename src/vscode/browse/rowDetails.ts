import type { AtRestValues } from '../../capabilities/encryption/atRest/atRestValues';
import { getOrCreate } from '../../core/base/collections';
import { hasCode } from '../../core/base/errors';
import { Limiter } from '../../core/base/limiter';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import type { KeyNode, LevelNode, ParentNode } from './treeNode';

export interface RowDetailsOptions {
  /** Returns true if the rows of objects show more than their names. */
  showsRowDetails(): boolean;
  /** Returns the number of rows per page. */
  pageSize(): number;
  logProblem(what: string, error: unknown): void;
  /** Decrypts values for the details that rows show. */
  readonly atRest?: Pick<AtRestValues, 'open'>;
}

/** The source of the rows, such as the loaded tree of a connection. */
export interface RowSource {
  readonly reader: KeyspaceReader;
  readonly signal: AbortSignal;
}

/** Milliseconds after which the details that are available are shown while others are still being read. */
const longestSilence = 500;

/**
 * Reads details about the objects of rows after the rows are visible: one page of one level at a time for each connection. Rows
 * whose details cannot be read show none, and errors are only logged.
 */
export class RowDetails {
  private readonly limiters = new WeakMap<KeyspaceReader, Limiter>();
  private readonly underWay = new WeakMap<ParentNode, AbortController>();

  /** @param changed Called with rows whose details changed. */
  constructor(
    private readonly options: RowDetailsOptions,
    private readonly changed: (rows: readonly KeyNode[]) => void,
  ) {}

  /** Reads the details of a level that was listed, including those of its existing rows. */
  followListing(source: RowSource, parent: ParentNode, rows: readonly LevelNode[]): void {
    this.underWay.get(parent)?.abort();
    this.underWay.set(parent, new AbortController());
    this.followMore(source, parent, rows);
  }

  /** Reads the details of rows that were added to a level, or whose values changed. */
  followMore(source: RowSource, parent: ParentNode, rows: readonly LevelNode[]): void {
    if (!this.options.showsRowDetails()) {
      return;
    }
    const ends = [source.signal, this.underWay.get(parent)?.signal].filter(signal => signal !== undefined);
    void this.readPages(source.reader, rows, AbortSignal.any(ends));
  }

  /** Reads the details of all rows, page by page. Ends after the first page that fails. */
  private async readPages(reader: KeyspaceReader, rows: readonly LevelNode[], signal: AbortSignal): Promise<void> {
    const size = this.options.pageSize();
    for (let start = 0, isRead = true; isRead && start < rows.length; start += size) {
      const { runsOfKeys } = await import('./readRowDetails');
      const runs = runsOfKeys(rows.slice(start, start + size), reader.etcdPrefixes);
      isRead = runs.length === 0 || (await this.readPage(reader, runs, signal));
    }
  }

  /** Returns false if the details could not be read. */
  private async readPage(
    reader: KeyspaceReader,
    runs: readonly (readonly KeyNode[])[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const limiter = getOrCreate(this.limiters, reader, () => new Limiter(1));
    const waiting: KeyNode[] = [];
    let shownAt = Date.now();
    const show = () => {
      shownAt = Date.now();
      if (waiting.length > 0) {
        this.changed(waiting.splice(0));
      }
    };
    let isRead = true;
    try {
      await limiter.run(async () => {
        const { readRowDetails } = await import('./readRowDetails');
        const changed = (row: KeyNode) => {
          waiting.push(row);
          if (Date.now() - shownAt > longestSilence) {
            show();
          }
        };
        await readRowDetails(reader, runs, signal, changed, this.options.atRest);
      }, signal);
    } catch (error) {
      isRead = false;
      if (!hasCode(error, 'cancelled')) {
        this.options.logProblem('Reading about rows', error);
      }
    }
    if (!signal.aborted) {
      show();
    }
    return isRead;
  }
}
