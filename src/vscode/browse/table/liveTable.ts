import * as l10n from '@vscode/l10n';
import type { ColumnPath, SampledRow } from '#capabilities/browse/shared/valueColumns';
import type { SearchGap } from '#capabilities/browse/shared/valueRows';
import { currentStore } from '#capabilities/source';
import { DisposableOwner } from '#core/base/disposable';
import { yieldIfDue } from '#core/base/eventLoop';
import type { KeyValue } from '#core/base/keyValue';
import type { Freshness } from '#core/etcd/liveFollower';
import { LiveRows, type RowChange } from '#core/etcd/liveRows';
import { type Cell, cellText, formatKubectlDuration } from '#core/kubernetes/tableCells';
import { noneCell } from '#core/kubernetes/tableLayout';
import type { Step, TableColumnView, TableRowsView, TableRowView, TableSort } from '#protocol/tableMessages';
import { DirectoryRows } from './directoryRows';
import { FieldColumns } from './fieldColumns';
import type { KeyView } from './keyViews';
import { LazyValues, parseValueOf } from './lazyValues';
import { LockQueues } from './lockQueues';
import { RemainingTimes } from './remainingTimes';
import type { ContentColumn, RowCells, TableRow } from './rowCells';
import { dependsOnValues, parseRowFilter } from './rowFilter';
import { type ListEntry, RowList } from './rowList';
import { RowSelection } from './rowSelection';
import { listReadableSpans, lockColumn, type TableContent, timeToLiveColumn } from './tableContent';

/** Kubernetes supports 150,000 Pods. */
export const maxLiveRows = 150_000;
/** A user who can read more separate parts of a prefix gets polled rows. */
const maxWatches = 16;
/** More than a screen shows. */
const maxVisibleRows = 200;
/** The characters of an age such as `3m20s`. Columns do not change their width while it counts. */
const ageLength = 6;

/** Rows. The values of a smaller table are parsed at once, so that its columns keep their width while it scrolls. */
const maxParsedAtOnce = 1000;

let nextGeneration = 1;

/**
 * The state of a table of one directory in one source: its current rows, their order and filter, the selection and the
 * scroll position.
 */
export class LiveTable extends DisposableOwner {
  readonly list: RowList = new RowList(entry => this.selection.drop(entry));
  readonly selection: RowSelection = new RowSelection(this.list);
  private readonly live: LiveRows<RowCells>;
  private readonly locks = new LockQueues();
  private readonly directories = new DirectoryRows();
  /** Undefined if the keys are objects. */
  private readonly fields: FieldColumns | undefined;
  private allColumns: readonly ContentColumn[] = [];
  private readonly values = new LazyValues();
  private isParsing = false;
  private readonly remainingTimes: RemainingTimes | undefined;
  /**
   * The characters of the longest cell of each column. They never shrink, so that nothing moves sideways when a row
   * goes.
   */
  private lengths: number[] = [];
  private generation = nextGeneration++;
  private visibleRows = 40;
  private mustScroll = true;
  private isFollowing = false;
  private wantedSort: TableSort | undefined;
  private currentSort: TableSort | undefined;
  private filterText = '';
  private isFilteredByValues = false;
  private problemOfFilter: string | undefined;
  private listsAllKeys = false;
  /** The id of the row that gets the cursor as soon as it has been read. */
  private awaitedRow: string | undefined;

  /**
   * Reads nothing before {@link follow}.
   * @param onChange Called when something has changed without a call of a method.
   */
  constructor(
    readonly content: TableContent,
    private readonly onChange: () => void,
  ) {
    super();
    const { source, wantsValue, place } = content;
    const summarize = async (stored: KeyValue) => {
      const cells = await content.summarize(stored);
      return this.keyCount < maxParsedAtOnce || this.needsAllValues ? parseValueOf(cells) : cells;
    };
    const store = currentStore(source);
    this.fields = place ? undefined : new FieldColumns();
    this.arrangeColumns();
    this.setFilter('');
    this.remainingTimes = store && this.disposables.add(new RemainingTimes(store.leases, onChange));
    this.live = this.disposables.add(
      new LiveRows({ reader: source.reader, store, summarize, wantsValue, maxRows: maxLiveRows }),
    );
    this.live.onDidChange(changes => {
      this.takeAll(changes);
      onChange();
    });
    if (source.readable) {
      this.disposables.add(source.readable.onDidChangeParts(() => this.followPermissions()));
    }
  }

  get freshness(): Freshness {
    return this.live.freshness;
  }

  /** True if there are more keys than {@link maxLiveRows}. */
  get isPartial(): boolean {
    return this.live.isPartial;
  }

  /** The order in use; undefined for that of the keys. */
  get sort(): TableSort | undefined {
    return this.currentSort;
  }

  /** Why the filter is not valid, as a sentence. */
  get filterProblem(): string | undefined {
    return this.problemOfFilter;
  }

  get isFiltered(): boolean {
    return this.filterText.trim() !== '';
  }

  /** True if the user has chosen to list the keys of all directories. */
  get isFlat(): boolean {
    return this.listsAllKeys;
  }

  get hasDirectories(): boolean {
    return this.directories.size > 0;
  }

  /** The number of all keys that have been read, also of those within directories. */
  get keyCount(): number {
    return this.live.rows.size;
  }

  /** How many values the filter cannot search completely, by the reason. */
  get searchGaps(): ReadonlyMap<SearchGap, number> {
    return this.isFilteredByValues ? this.values.gaps : new Map();
  }

  /** The number of values that the filter or the order still waits for. A filter matches none of them. */
  get awaitedValues(): number {
    return this.needsAllValues ? this.values.waiting.size : 0;
  }

  private get needsAllValues(): boolean {
    return this.isFilteredByValues || this.isSortedByValues;
  }

  private get isSortedByValues(): boolean {
    const { currentSort, fields } = this;
    if (!currentSort || !fields) {
      return false;
    }
    return fields.showsValues(this.allColumns.findIndex(({ name }) => name === currentSort.column));
  }

  /** The fields that are columns; undefined if the keys are objects. */
  get fieldColumns(): readonly ColumnPath[] | undefined {
    return this.fields?.paths;
  }

  get columns(): readonly TableColumnView[] {
    return this.allColumns.map(({ name, isWide = false, isReadOnScreen }, index) => ({
      name,
      length: this.lengths[index] ?? 0,
      isWide,
      isSortable: !isReadOnScreen,
    }));
  }

  /** Reads the rows, and keeps them current. Does nothing if it already does so. */
  follow(): void {
    if (!this.isFollowing && this.freshness.kind !== 'fixed') {
      this.isFollowing = true;
      this.live.follow({ spans: listReadableSpans(this.content), maxWatches });
    }
  }

  private followPermissions(): void {
    if (this.isFollowing) {
      this.isFollowing = false;
      this.follow();
    }
  }

  pause(): void {
    this.isFollowing = false;
    this.live.pause();
  }

  /** A filter also searches the keys within directories, and lists them instead. An invalid filter matches no row. */
  setFilter(text: string): void {
    const filter = parseRowFilter(text, this.content.place !== undefined);
    this.filterText = text;
    this.isFilteredByValues = dependsOnValues(text);
    this.problemOfFilter = typeof filter === 'string' ? filter : undefined;
    // Otherwise `!web` would match a value that nobody has looked into, and the user may delete all that match.
    const isKnown = (row: RowCells) => !row.parseValue || !this.isFilteredByValues;
    this.list.setFilter(row => this.isListed(row) && isKnown(row) && typeof filter !== 'string' && filter(row));
    if (this.hasDirectories) {
      this.arrangeColumns();
      for (const { row } of this.list.slice()) {
        this.measure(row.cells);
      }
    }
    this.restart();
  }

  /** Takes the default order while the table has no such column. */
  setSort(wanted: TableSort | undefined): void {
    const findColumn = (sort: TableSort | undefined) =>
      this.allColumns.findIndex(({ name, isReadOnScreen }) => name === sort?.column && !isReadOnScreen);
    const sort = findColumn(wanted) >= 0 ? wanted : this.content.defaultSort;
    this.wantedSort = wanted;
    this.currentSort = sort;
    // The rows stay in the order of their keys until all cells of the column are known.
    const canSort = sort !== undefined && !(this.isSortedByValues && this.awaitedValues > 0);
    this.list.setOrder(canSort ? { column: findColumn(sort), isDescending: sort.isDescending } : undefined);
    this.restart();
  }

  /** Sets the columns of a table of keys, and whether it has rows for directories. */
  setView({ fields, isFlat = false }: Pick<KeyView, 'fields' | 'isFlat'>): void {
    this.fields?.choose(fields);
    if (isFlat !== this.listsAllKeys) {
      this.listsAllKeys = isFlat;
      this.fields?.clearSample();
      for (const row of this.live.rows.values()) {
        this.addToSample(row);
      }
      this.fields?.update(true);
      this.setFilter(this.filterText);
    }
    this.rebuildRows();
  }

  /** Returns at most so many of the listed keys with their values, from all over the table. */
  sampleRows(maxRows: number): readonly SampledRow[] {
    const keys = this.list.slice().filter(({ row }) => !row.cells.isDirectory);
    const step = Math.ceil(keys.length / maxRows);
    return keys
      .filter((_, index) => index % step === 0)
      .flatMap(entry => {
        this.showValue(entry.row.id);
        const { name, value } = entry.row.cells;
        return value ? { name, value } : [];
      });
  }

  /** Moves the cursor to a row as soon as that has been read, unless the user has moved it by then. */
  awaitRow(id: string | undefined): void {
    this.awaitedRow = id;
  }

  /** Takes what the page shows. Its position does not count if it is that in an earlier list. */
  setViewport({ generation, top, visibleRows }: { generation: number; top: number; visibleRows: number }): void {
    this.visibleRows = Math.max(1, Math.min(maxVisibleRows, visibleRows));
    if (generation === this.generation && !this.mustScroll) {
      this.list.top = top;
    }
  }

  /** Makes a new page scroll to where the earlier one was. */
  restoreScroll(): void {
    this.mustScroll = true;
  }

  /** Moves the selection, and scrolls to it. */
  move(step: Step, isExtending: boolean): void {
    this.selection.move(step, this.visibleRows, isExtending);
    this.scrollToCursor();
  }

  private scrollToCursor(): void {
    const { list, visibleRows } = this;
    const { active } = this.selection;
    // The top row can be partly hidden.
    if (active !== undefined && (active <= list.top || active >= list.top + visibleRows)) {
      list.top = Math.min(active, Math.max(list.top, active - visibleRows + 1));
      this.mustScroll = true;
    }
  }

  /**
   * Returns the rows on screen, and a screen of rows above and below them. Call it once a second while the page is
   * visible: ages count, and it starts to read the leases on screen that are due, and to try lost permissions.
   * @param tokens The words for the conditions of the menus that depend on the connection.
   */
  draw(tokens: string, now = Date.now()): TableRowsView {
    const { list, selection, visibleRows, generation, mustScroll } = this;
    const { first, end } = list;
    const top = Math.max(first, Math.min(list.top, end - visibleRows));
    const from = Math.max(first, top - visibleRows);
    this.mustScroll = false;
    const entries = list.slice(from, top + 2 * visibleRows);
    for (const { row } of entries) {
      this.showValue(row.id);
    }
    if (this.isFollowing) {
      void this.content.source.readable?.checkGrants();
      this.remainingTimes?.refresh(list.slice(top, top + visibleRows + 1).flatMap(({ row }) => row.cells.lease ?? []));
    }
    return {
      generation,
      first,
      end,
      from,
      rows: entries.map(entry => this.drawRow(entry, tokens, this.content.time ?? now)),
      active: selection.active,
      top: mustScroll ? top : undefined,
      selectedCount: selection.size,
    };
  }

  private drawRow(entry: ListEntry, ofConnection: string, now: number): TableRowView {
    const { cells, problem, tokens, lease, isDirectory = false } = entry.row.cells;
    const texts = cells.map(cell => cellText(cell, now));
    const remaining = lease === undefined ? undefined : this.remainingTimes?.findRemaining(lease);
    if (remaining !== undefined) {
      texts[this.allColumns.indexOf(timeToLiveColumn)] = formatKubectlDuration(remaining);
    }
    const isSelected = this.selection.has(entry);
    const kind = isDirectory ? 'prefix' : 'key';
    return {
      id: entry.id,
      cells: texts,
      problem,
      tokens: `${kind} ${ofConnection} ${tokens}`,
      isSelected,
      isDirectory,
    };
  }

  private restart(): void {
    this.generation = nextGeneration++;
    this.mustScroll = true;
    this.selection.forgetPlaces();
    void this.parseAwaitedValues();
  }

  private async parseAwaitedValues(): Promise<void> {
    if (this.isParsing || this.awaitedValues === 0) {
      return;
    }
    this.isParsing = true;
    for (const id of this.values.waiting.keys()) {
      await yieldIfDue();
      if (this.disposables.isDisposed || !this.needsAllValues) {
        break;
      }
      this.showValue(id);
      this.onChange();
    }
    this.isParsing = false;
    if (this.isSortedByValues && !this.disposables.isDisposed) {
      this.setSort(this.wantedSort);
      this.onChange();
    }
  }

  private showValue(id: string): void {
    const row = this.values.parse(id);
    if (row) {
      this.put(row);
    }
  }

  private isListed({ directory, isDirectory }: RowCells): boolean {
    return this.listsAllKeys || this.isFiltered ? !isDirectory : directory === undefined;
  }

  private addToSample({ id, cells }: TableRow): void {
    if (this.fields?.needsSample && (this.listsAllKeys || !cells.directory)) {
      this.showValue(id);
      this.fields.addToSample(cells);
    }
  }

  private takeAll(changes: readonly RowChange<RowCells>[]): void {
    for (const change of changes) {
      this.take(change);
    }
    if (this.fields?.update(this.freshness.kind === 'reading')) {
      this.rebuildRows();
    }
    void this.parseAwaitedValues();
    const awaited = this.awaitedRow === undefined ? undefined : this.list.findByKey(this.awaitedRow);
    if (awaited && this.selection.active === undefined) {
      this.selection.select(awaited, 'only');
      this.scrollToCursor();
    }
    if (awaited || this.freshness.kind !== 'reading') {
      this.awaitedRow = undefined;
    }
  }

  private take({ id, before, after }: RowChange<RowCells>): void {
    this.values.replace(before, after);
    for (const row of this.locks.replace(before, after)) {
      this.put(row);
    }
    this.replaceRow(id, after);
    const directory = this.directories.replace(before, after);
    if (directory) {
      this.replaceRow(directory.id, directory.row);
    }
    if (after && !before) {
      this.addToSample(after);
    }
  }

  private replaceRow(id: string, row: TableRow | undefined): void {
    if (row) {
      this.put(row);
    } else {
      this.list.remove(id);
    }
  }

  private arrangeColumns(): void {
    const { columns } = this.content;
    this.allColumns = this.fields?.insertColumns(columns) ?? columns;
    this.lengths = this.allColumns.map(({ isOptional }) => (isOptional ? 0 : 1));
  }

  /** Gives all rows the cells of different columns. The selection stays. */
  private rebuildRows(): void {
    this.list.setOrder(undefined);
    this.arrangeColumns();
    for (const row of [...this.live.rows.values(), ...this.directories.rows]) {
      this.put(row);
    }
    this.setSort(this.wantedSort);
  }

  private put(read: TableRow): void {
    const withLock = read.cells.lock === undefined ? read.cells : this.addLockRole(read);
    const cells = this.fields?.insertCells(withLock) ?? withLock;
    this.list.put(cells === read.cells ? read : { ...read, cells });
    // The keys within directories would add columns that no row on screen fills.
    if (this.isListed(cells)) {
      this.measure(cells);
    }
  }

  private measure({ cells }: RowCells): void {
    for (const [index, cell] of cells.entries()) {
      this.lengths[index] = Math.max(this.lengths[index] ?? 0, measureLength(cell));
    }
  }

  private addLockRole(row: TableRow): RowCells {
    const isHolder = this.locks.isHolder(row);
    const role = isHolder ? l10n.t('holder') : l10n.t('waiting');
    const tokens = isHolder ? `${row.cells.tokens} holder` : row.cells.tokens;
    return { ...row.cells, tokens, cells: row.cells.cells.with(this.content.columns.indexOf(lockColumn), role) };
  }
}

/** A column that has only `<none>` has nothing to show. */
function measureLength(cell: Cell): number {
  if (typeof cell === 'string') {
    return cell === noneCell ? 0 : cell.length;
  }
  return (cell.before?.length ?? 0) + ageLength + (cell.after?.length ?? 0);
}
