import * as l10n from '@vscode/l10n';
import { nameAction } from '#capabilities/keys/shared/planTables';
import { createWordFilter } from '#capabilities/search/shared/wordFilter';
import type { ReviewRowsView, ReviewRowView } from '#protocol/review';
import { shownKey } from '#report/keyInput';
import { numberText } from '#report/messageText';
import type { Review, ReviewRow } from './review';
import { isLineTicked, tickOfRow } from './ticks';

/** A row on the page: a key, or one of its lines. */
export interface ReviewEntry {
  /** Of the key among all rows. */
  readonly index: number;
  readonly row: ReviewRow;
  readonly line?: number;
}

/** More than the lines of one key. */
const idsOfKey = 4096;

/** The maximum number of rows that are sent at a time. */
const maxOnScreen = 300;

let lastGeneration = 0;

/** The rows that the filter shows, with the lines of those that are open. */
export class ReviewList {
  viewport = { from: 0, limit: 60 };
  filter = '';
  /** The keys that the filter shows. */
  shown: readonly ReviewRow[] = [];
  private keys: readonly ReviewEntry[] = [];
  private entries: readonly ReviewEntry[] = [];
  /** An id means the same row in all generations of one list. */
  private readonly firstGeneration = lastGeneration + 1;
  private generation = 0;

  constructor(
    private readonly review: Review,
    filter: string,
  ) {
    this.setFilter(filter);
  }

  get onScreen(): readonly ReviewRow[] {
    return [...new Set(this.slice().map(({ row }) => row))];
  }

  setFilter(filter: string): void {
    const matches = createWordFilter(filter, this.review.keyspace.etcdPrefixes);
    const isShown = ({ row }: ReviewEntry) => matches(row.key, () => `${nameRowAction(row)} ${describeHazards(row)}`);
    this.filter = filter;
    this.keys = this.review.rows.map((row, index) => ({ row, index })).filter(isShown);
    this.shown = this.keys.map(({ row }) => row);
    this.generation = ++lastGeneration;
    this.viewport = { ...this.viewport, from: 0 };
    this.unfold();
  }

  /** Lists the lines of the rows that are open now. */
  unfold(): void {
    const entries: ReviewEntry[] = [];
    for (const entry of this.keys) {
      const lines = entry.row.isOpen ? (entry.row.fields?.lines ?? []) : [];
      entries.push(entry, ...lines.map((_, line) => ({ ...entry, line })));
    }
    this.entries = entries;
  }

  /** Returns undefined for a row of a list that has been replaced. */
  find({ generation, id }: { readonly generation: number; readonly id: number }): ReviewEntry | undefined {
    const index = Math.floor(id / idsOfKey);
    const row = generation >= this.firstGeneration ? this.review.rows[index] : undefined;
    const line = (id % idsOfKey) - 1;
    return row && { index, row, ...(line >= 0 && { line }) };
  }

  /** @param canTick False while the ticks cannot be changed. */
  draw(canTick: boolean): ReviewRowsView {
    const rows = this.slice().map(entry => drawEntry(entry, canTick && !entry.row.isStale));
    return { generation: this.generation, first: 0, end: this.entries.length, from: this.viewport.from, rows };
  }

  private slice(): readonly ReviewEntry[] {
    const { from, limit } = this.viewport;
    return this.entries.slice(from, from + Math.min(limit, maxOnScreen));
  }
}

function drawEntry({ index, row, line: number = -1 }: ReviewEntry, canTick: boolean): ReviewRowView {
  const lines = row.fields?.lines ?? [];
  const common = { id: index * idsOfKey + number + 1, key: shownKey(row.key) };
  const line = lines[number];
  if (line) {
    const tick = isLineTicked(row, line) ? 'on' : 'off';
    const texts = { actionText: '', words: line.text, hazard: '' };
    return { ...common, ...texts, action: 'field', tick, canTick: canTick && line.part !== undefined };
  }
  const isOpen = lines.length > 1 ? row.isOpen === true : undefined;
  const summary = l10n.t('{0} changes', numberText(lines.length));
  const first = lines.slice(0, maxJoinedLines).map(({ text }) => text);
  return {
    ...common,
    action: row.action,
    actionText: nameRowAction(row),
    words: isOpen === undefined ? first.join() : [summary, ...(isOpen ? [] : first)].join(' · '),
    hazard: describeHazards(row),
    tick: tickOfRow(row),
    canTick,
    isOpen,
  };
}

/** No row is wide enough for more. */
const maxJoinedLines = 8;

function nameRowAction({ action, actionText }: ReviewRow): string {
  return actionText ?? nameAction(action);
}

function describeHazards({ hazards, isStale }: ReviewRow): string {
  return isStale ? l10n.t('Changed by another client since it was read') : hazards.join(' · ');
}
