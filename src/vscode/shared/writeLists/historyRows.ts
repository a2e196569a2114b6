/** The parts of a row that both lists of the page History share. */
import * as l10n from '@vscode/l10n';
import { localTime, shortTimeSpan } from '#capabilities/timeSpanTexts';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import type { HistoryRow } from '#protocol/history';
import { textLanguage } from '#report/messageText';

let lastLineId = 0;

/** Returns an id that no other line of this window has, so that a late click cannot act on a different line. */
export function newLineId(): number {
  return ++lastLineId;
}

/** Returns a line between writes. */
export function noteRow(id: number, text: string, isGap = false): HistoryRow {
  return { id, time: 0, mark: { text, isGap }, actions: [] };
}

const hour = 3_600_000;
const halfDay = 12 * hour;
/** Milliseconds. A shorter span is shown as its beginning. */
const maxMoment = 60_000;

/** Returns a time for the narrow column of a list. An estimate begins with ≈. */
export function listTimeText(span: RevisionTimeSpan | undefined, isExact: boolean): string {
  if (!span) {
    return l10n.t('earlier');
  }
  const { from, to } = span;
  const sign = isExact ? '' : '≈ ';
  if (Math.abs(Date.now() - from) >= halfDay) {
    const day = { month: 'short', day: 'numeric' } as const;
    const format = (time: number, parts: Intl.DateTimeFormatOptions) =>
      new Date(time).toLocaleString(textLanguage, parts);
    return to - from > hour
      ? [...new Set([format(from, day), format(to, day)])].join('–')
      : `${sign}${format(from, { ...day, hour: '2-digit', minute: '2-digit', hourCycle: 'h23' })}`;
  }
  return to - from <= maxMoment ? `${sign}${localTime(from)}` : shortTimeSpan(span);
}
