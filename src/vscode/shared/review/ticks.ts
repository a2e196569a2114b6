/** What is ticked on the page. A row whose key has changed cannot be ticked, because nobody has seen its new state. */

import type { RowFields, RowLine } from '#capabilities/keys/shared/rowFields';
import { latin1FromBytes } from '#core/base/bytes';
import type { Tick } from '#protocol/review';
import type { Review, ReviewRow } from './review';

/** Ticks or unticks whole keys. */
export function tickRows(rows: readonly ReviewRow[], isTicked: boolean): void {
  for (const row of rows) {
    row.choice = isTicked && !row.isStale;
  }
}

/** Ticks the rows of some keys, and unticks all others. */
export function tickOnly(rows: readonly ReviewRow[], keys: readonly Uint8Array[]): void {
  const wanted = new Set(keys.map(latin1FromBytes));
  for (const row of rows) {
    tickRows([row], wanted.has(latin1FromBytes(row.key)));
  }
}

/** Returns the rows that All stands for. Optional rows count only if the filter shows no others. */
export function rowsOfAll(shown: readonly ReviewRow[]): readonly ReviewRow[] {
  const current = shown.filter(({ isStale }) => !isStale);
  const usual = current.filter(({ isOptional }) => !isOptional);
  return usual.length > 0 ? usual : current;
}

export function tickOfAll(shown: readonly ReviewRow[]): Tick {
  if (shown.every(({ choice }) => !choice)) {
    return 'off';
  }
  return rowsOfAll(shown).every(({ choice }) => choice === true) ? 'on' : 'some';
}

export function tickOfRow({ choice }: ReviewRow): Tick {
  if (typeof choice === 'object') {
    return 'some';
  }
  return choice ? 'on' : 'off';
}

export function isLineTicked({ choice }: ReviewRow, { part }: RowLine): boolean {
  return typeof choice === 'object' ? part !== undefined && choice.parts.has(part) : choice;
}

/** Ticks or unticks one field. Returns false, and changes nothing, if it cannot be separated from the others. */
export async function tickField(row: ReviewRow, fields: RowFields, part: number, isTicked: boolean): Promise<boolean> {
  const parts = new Set(
    fields.parts.filter(each => (each === part ? isTicked : isLineTicked(row, { text: '', part: each }))),
  );
  if (parts.size === 0 || parts.size === fields.parts.length) {
    tickRows([row], parts.size > 0);
    return true;
  }
  const value = await fields.take(parts);
  if (value && !row.isStale) {
    row.choice = { parts, value };
  }
  return value !== undefined;
}

/** Unticks the rows that were not ticked completely before they were read again. */
export function keepUnticked({ rows }: Review, { rows: earlier, whole }: Review): void {
  // An atomic change stays whole, unless the user unticks a row.
  const isKept = ({ choice, isStale }: ReviewRow) => choice !== true && !(isStale && whole?.plan?.isAtomic);
  const unticked = new Set(earlier.filter(isKept).map(({ key }) => latin1FromBytes(key)));
  tickRows(
    rows.filter(({ key }) => unticked.has(latin1FromBytes(key))),
    false,
  );
}
