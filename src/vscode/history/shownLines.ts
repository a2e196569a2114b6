import type { EventData } from '#protocol/contract';
import type { HistoryRow, history } from '#protocol/history';
import { maxRows, type RowsView } from '#protocol/watch';
import type { HistoryList, ListLine } from '../shared/writeLists/historyList';

/** The part of the list that is on screen. */
export interface Viewport {
  readonly from: number;
  readonly limit: number;
  readonly isAtTop: boolean;
}

interface ShownLine {
  readonly line: ListLine;
  readonly isInFold: boolean;
}

/** The number of the first line of a new list. Each newer line gets a lower one, and numbers cannot be negative. */
const firstNumber = 2 ** 40;

/** Starts at the current time, because a page remembers its position across a reload of the window. */
let lastGeneration = Date.now();

/**
 * The lines of the page History with their open folds. Each has a number. When lines are added above, the selected
 * line or the first one on screen keeps its number, so that the page stays where it is.
 */
export class ShownLines {
  viewport: Viewport = { from: 0, limit: 50, isAtTop: true };
  selectedId: number | undefined;
  private generation = ++lastGeneration;
  private first = firstNumber;
  private lines: readonly ShownLine[] = [];
  private readonly openIds = new Set<number>();
  private readonly markedIds = new Set<number>();
  /** The line that was just unfolded keeps its place. The message that selects it can arrive later. */
  private toggledId: number | undefined;

  get onScreen(): readonly ListLine[] {
    return this.slice().map(({ line }) => line);
  }

  /** The number of lines below those on screen. */
  get below(): number {
    return this.lines.length - this.firstOnScreen - this.viewport.limit;
  }

  find(id: number): ListLine | undefined {
    return this.lines.find(({ line }) => line.id === id)?.line;
  }

  /** The selected lines that are still listed. */
  get marked(): readonly ListLine[] {
    return this.markedIds.size === 0
      ? []
      : this.lines.map(({ line }) => line).filter(({ id }) => this.markedIds.has(id));
  }

  /**
   * Selects several lines, as Ctrl and Shift do in any list.
   * @param canMark Returns false for a line that cannot be reverted.
   */
  mark({ id, from, mode }: EventData<(typeof history)['toHost'], 'mark'>, canMark: (line: ListLine) => boolean): void {
    const { markedIds } = this;
    const lines = this.lines.map(({ line }) => line);
    const ends = [id, from].map(each => lines.findIndex(line => line.id === each)).filter(index => index >= 0);
    if (mode === 'none') {
      markedIds.clear();
    } else if (mode === 'range' || !markedIds.delete(id)) {
      // The first line of a selection is the one that was active.
      const pair = lines.filter(line => line.id === id || (markedIds.size === 0 && line.id === from));
      const added = mode === 'range' ? lines.slice(Math.min(...ends), Math.max(...ends) + 1) : pair;
      for (const line of added.filter(canMark)) {
        markedIds.add(line.id);
      }
    }
  }

  toggle(id: number): void {
    this.toggledId = id;
    if (!this.openIds.delete(id)) {
      this.openIds.add(id);
    }
  }

  /** Begins a different list, which is shown from its top. */
  reset(): void {
    this.generation = ++lastGeneration;
    this.first = firstNumber;
    this.lines = [];
    this.selectedId = undefined;
    this.openIds.clear();
    this.markedIds.clear();
    this.viewport = { ...this.viewport, isAtTop: true };
  }

  update(list: HistoryList, listed: readonly ListLine[]): void {
    const lines = listed.flatMap(line => [
      { line, isInFold: false },
      ...(this.openIds.has(line.id) ? list.unfold(line) : []).map(each => ({ line: each, isInFold: true })),
    ]);
    const indexIn = (all: readonly ShownLine[], id: number | undefined) => all.findIndex(({ line }) => line.id === id);
    const candidates = [this.toggledId, this.selectedId, ...this.onScreen.map(({ id }) => id)];
    this.toggledId = undefined;
    const anchor = candidates.find(id => indexIn(this.lines, id) >= 0 && indexIn(lines, id) >= 0);
    this.first += anchor === undefined ? 0 : indexIn(this.lines, anchor) - indexIn(lines, anchor);
    this.lines = lines;
  }

  /** @param last A note after the lines, which says what is being read. */
  draw(list: HistoryList, last: HistoryRow | undefined): RowsView<HistoryRow> {
    const { generation, first, lines } = this;
    const rows = this.slice().map(({ line, isInFold }): HistoryRow => {
      const { folded, ...row } = list.draw(line);
      const isMarked = this.markedIds.has(line.id);
      return {
        ...row,
        isInFold,
        isMarked,
        ...(folded && { fold: { count: folded, isOpen: this.openIds.has(line.id) } }),
      };
    });
    const end = first + lines.length + Number(last !== undefined);
    return {
      generation,
      first,
      end,
      from: first + this.firstOnScreen,
      rows: last && this.below < 0 ? [...rows, last] : rows,
    };
  }

  private get firstOnScreen(): number {
    const { from, isAtTop } = this.viewport;
    return isAtTop ? 0 : Math.max(0, Math.min(from - this.first, this.lines.length));
  }

  private slice(): readonly ShownLine[] {
    return this.lines.slice(this.firstOnScreen, this.firstOnScreen + Math.min(this.viewport.limit, maxRows));
  }
}
