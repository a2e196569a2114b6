import * as l10n from '@vscode/l10n';
import { currentStore } from '#capabilities/source';
import { DisposableOwner } from '#core/base/disposable';
import { LiveRows, type RowChange, type RowsFreshness } from '#core/etcd/liveRows';
import { type Cell, cellText, formatKubectlDuration } from '#core/kubernetes/tableCells';
import { noneCell } from '#core/kubernetes/tableLayout';
import type { Step, TableColumnView, TableRowsView, TableRowView, TableSort } from '#protocol/tableMessages';
import { LockQueues } from './lockQueues';
import { RemainingTimes } from './remainingTimes';
import type { RowCells, TableRow } from './rowCells';
import { parseRowFilter } from './rowFilter';
import { type ListEntry, RowList } from './rowList';
import { RowSelection } from './rowSelection';
import { lockColumn, type TableContent, timeToLiveColumn } from './tableContent';

/** Kubernetes supports 150,000 Pods. */
export const maxLiveRows = 150_000;
/** A user who can read more separate parts of a prefix gets polled rows. */
const maxWatches = 16;
/** More than a screen shows. */
const maxVisibleRows = 200;
/** The characters of an age such as `3m20s`. Columns do not change their width while it counts. */
const ageLength = 6;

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
  private readonly remainingTimes: RemainingTimes | undefined;
  /**
   * The characters of the longest cell of each column. They never shrink, so that nothing moves sideways when a row
   * goes.
   */
  private readonly lengths: number[];
  private generation = nextGeneration++;
  private visibleRows = 40;
  private mustScroll = true;
  private isFollowing = false;
  private currentSort: TableSort | undefined;
  private hasValidFilter = true;

  /**
   * Reads nothing before {@link follow}.
   * @param onChange Called when something has changed without a call of a method.
   */
  constructor(
    readonly content: TableContent,
    onChange: () => void,
  ) {
    super();
    const { source, summarize, wantsValue, columns } = content;
    const store = currentStore(source);
    this.lengths = columns.map(({ isOptional }) => (isOptional ? 0 : 1));
    this.remainingTimes = store && this.disposables.add(new RemainingTimes(store.leases, onChange));
    this.live = this.disposables.add(
      new LiveRows({ reader: source.reader, store, summarize, wantsValue, maxRows: maxLiveRows }),
    );
    this.live.onDidChange(changes => {
      for (const change of changes) {
        this.take(change);
      }
      onChange();
    });
  }

  get freshness(): RowsFreshness {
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

  get isFilterValid(): boolean {
    return this.hasValidFilter;
  }

  get columns(): readonly TableColumnView[] {
    return this.content.columns.map(({ name, isWide = false, isReadOnScreen }, index) => ({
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
      this.live.follow({ spans: this.content.spans, maxWatches });
    }
  }

  pause(): void {
    this.isFollowing = false;
    this.live.pause();
  }

  /** An invalid filter matches no row. */
  setFilter(text: string): void {
    const matches = parseRowFilter(text, this.content.place !== undefined);
    this.hasValidFilter = matches !== undefined;
    this.list.setFilter(matches ?? (() => false));
    this.restart();
  }

  /** Takes the default order if the table has no such column. */
  setSort(wanted: TableSort | undefined): void {
    const { columns, defaultSort } = this.content;
    const findColumn = (sort: TableSort | undefined) =>
      columns.findIndex(({ name, isReadOnScreen }) => name === sort?.column && !isReadOnScreen);
    const sort = findColumn(wanted) >= 0 ? wanted : defaultSort;
    this.currentSort = sort;
    this.list.setOrder(sort && { column: findColumn(sort), isDescending: sort.isDescending });
    this.restart();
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
    const { list, selection, visibleRows } = this;
    selection.move(step, visibleRows, isExtending);
    const { active } = selection;
    // The top row can be partly hidden.
    if (active !== undefined && (active <= list.top || active >= list.top + visibleRows)) {
      list.top = Math.min(active, Math.max(list.top, active - visibleRows + 1));
      this.mustScroll = true;
    }
  }

  /**
   * Returns the rows on screen, and a screen of rows above and below them. Call it once a second while the page is
   * visible: ages count, and it starts to read the leases on screen that are due.
   * @param tokens The words for the conditions of the menus that depend on the connection.
   */
  draw(tokens: string, now = Date.now()): TableRowsView {
    const { list, selection, visibleRows, generation, mustScroll } = this;
    const { first, end } = list;
    const top = Math.max(first, Math.min(list.top, end - visibleRows));
    const from = Math.max(first, top - visibleRows);
    this.mustScroll = false;
    if (this.isFollowing) {
      this.remainingTimes?.refresh(list.slice(top, top + visibleRows + 1).flatMap(({ row }) => row.cells.lease ?? []));
    }
    return {
      generation,
      first,
      end,
      from,
      rows: list.slice(from, top + 2 * visibleRows).map(entry => this.drawRow(entry, tokens, this.content.time ?? now)),
      active: selection.active,
      top: mustScroll ? top : undefined,
      selectedCount: selection.size,
    };
  }

  private drawRow(entry: ListEntry, ofConnection: string, now: number): TableRowView {
    const { cells, problem, tokens, lease } = entry.row.cells;
    const texts = cells.map(cell => cellText(cell, now));
    const remaining = lease === undefined ? undefined : this.remainingTimes?.findRemaining(lease);
    if (remaining !== undefined) {
      texts[this.content.columns.indexOf(timeToLiveColumn)] = formatKubectlDuration(remaining);
    }
    const isSelected = this.selection.has(entry);
    return { id: entry.id, cells: texts, problem, tokens: `key ${ofConnection} ${tokens}`, isSelected };
  }

  private restart(): void {
    this.generation = nextGeneration++;
    this.mustScroll = true;
    this.selection.forgetPlaces();
  }

  private take({ id, before, after }: RowChange<RowCells>): void {
    for (const row of this.locks.replace(before, after)) {
      this.put(row);
    }
    if (after) {
      this.put(after);
    } else {
      this.list.remove(id);
    }
  }

  private put(read: TableRow): void {
    const row = read.cells.lock === undefined ? read : this.addLockRole(read);
    for (const [index, cell] of row.cells.cells.entries()) {
      this.lengths[index] = Math.max(this.lengths[index] ?? 0, measureLength(cell));
    }
    this.list.put(row);
  }

  private addLockRole(row: TableRow): TableRow {
    const role = this.locks.isHolder(row) ? l10n.t('holder') : l10n.t('waiting');
    const cells = row.cells.cells.with(this.content.columns.indexOf(lockColumn), role);
    return { ...row, cells: { ...row.cells, cells } };
  }
}

/** A column that has only `<none>` has nothing to show. */
function measureLength(cell: Cell): number {
  if (typeof cell === 'string') {
    return cell === noneCell ? 0 : cell.length;
  }
  return (cell.before?.length ?? 0) + ageLength + (cell.after?.length ?? 0);
}
