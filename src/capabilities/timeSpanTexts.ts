import * as l10n from '@vscode/l10n';
import type { RevisionTimeSpan } from '#core/keyspace/revisionClock';
import { numberText, textLanguage } from '#report/messageText';
import { dateTimeText, timeText } from '#report/timeText';

const day = 24 * 60 * 60 * 1000;

/** Milliseconds: the year 10000. An object can claim any time. */
const maxTime = Date.UTC(10_000, 0);

export function revisionAndTime(revision: bigint, time: RevisionTimeSpan | undefined): string {
  const number = numberText(revision);
  return time === undefined ? number : l10n.t('{0} ({1})', number, timeSpanText(time));
}

/** Returns a time as text, such as "11:58", or "between 11:58 and 12:01" if it is not known exactly. */
export function timeSpanText({ from, to, isOpenEnded }: RevisionTimeSpan): string {
  const start = momentText(from);
  const end = momentText(to);
  return start === end ? orLater(end, isOpenEnded) : l10n.t('between {0} and {1}', start, end);
}

/** Like {@link timeSpanText}, for a row without much room: "11:58–12:01". */
export function shortTimeSpan({ from, to, isOpenEnded }: RevisionTimeSpan): string {
  return orLater([...new Set([momentText(from), momentText(to)])].join('–'), isOpenEnded);
}

function orLater(time: string, isOpenEnded = false): string {
  return isOpenEnded ? l10n.t('{0} or later', time) : time;
}

/** @param time In milliseconds since 1970. */
export function momentText(time: number): string {
  const isRecent = Date.now() - time < day;
  return isRecent ? timeText(time, textLanguage, 'minutes') : dateTimeText(time, textLanguage);
}

/** Like {@link momentText}, with seconds. */
export function localTime(time: number, now = Date.now()): string {
  return (Math.abs(now - time) < day / 2 ? timeText : dateTimeText)(time, textLanguage);
}

/** Like {@link shortTimeSpan}, with seconds. */
export function localSpanText(span: RevisionTimeSpan | undefined): string {
  if (!span || ![span.from, span.to].every(time => Math.abs(time) < maxTime)) {
    return l10n.t('unknown');
  }
  return orLater([...new Set([localTime(span.from), localTime(span.to)])].join('–'), span.isOpenEnded);
}

/** Like {@link timeSpanText}, for text that leaves this machine: `2026-12-24 02:40:07–02:40:17 UTC`. */
export function utcSpanText(span: RevisionTimeSpan | undefined): string {
  if (!span || ![span.from, span.to].every(time => Math.abs(time) < maxTime)) {
    return l10n.t('unknown');
  }
  const [from = '', to = ''] = [span.from, span.to].map(time =>
    new Date(time).toISOString().slice(0, 19).replace('T', ' '),
  );
  const end = from.slice(0, 10) === to.slice(0, 10) ? to.slice(11) : to;
  return orLater(from === to ? `${from} UTC` : `${from}–${end} UTC`, span.isOpenEnded);
}

/** Like {@link utcSpanText}, for one moment in milliseconds since 1970. */
export function utcTimeText(time: number): string {
  return utcSpanText({ from: time, to: time });
}
