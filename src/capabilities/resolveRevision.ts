/**
 * Turns what a person has typed into a revision. Every question and option that takes a revision or a time uses these
 * functions.
 */

import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { parseTypedDuration } from '#core/base/typedDuration';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { currentRevision } from '#core/keyspace/readKey';
import type { RunContext } from './capability';
import { revisionAtTime, timeOfRevision } from './revisionTimes';
import type { Source } from './source';
import { utcSpanText, utcTimeText } from './timeSpanTexts';

/**
 * Returns the revision that a text contains, also with the separators that reports print in any language: 1469, 1,469,
 * 1.469 or 1 469. Undefined for any other text. With at most 18 digits, the number fits into the signed 64-bit
 * revisions of etcd.
 */
export function parseRevision(text: string): bigint | undefined {
  const isRevision = /^[1-9](\d{0,17}|\d{0,2}([\s,._']\d{3}){1,5})$/.test(text.trim());
  return isRevision ? BigInt(text.replace(/\D/g, '')) : undefined;
}

const dayMilliseconds = 86_400_000;

function parseAge(text: string): number | undefined {
  return parseTypedDuration(text.trim().replace(/ ago$/i, ''));
}

/**
 * Returns the past time that a text names, in milliseconds since 1970: a duration such as "20 minutes ago" or "2h", a
 * time of day such as "02:40", which is the last one before now, or a date such as 2026-12-24T02:40:00Z. Undefined for
 * any other text.
 */
export function parseTime(given: string, now = Date.now()): number | undefined {
  const text = given.trim();
  if (/^\d{4}-\d\d-\d\d/.test(text)) {
    // JavaScript reads November 31 as December 1.
    const isDate = new Date(text.slice(0, 10)).getUTCDate() === Number(text.slice(8, 10));
    return isDate && Date.parse(text) <= now ? Date.parse(text) : undefined;
  }
  const age = parseAge(text);
  if (age !== undefined) {
    return now - Math.round(age);
  }
  const [, hours, minutes, seconds = '0'] = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text) ?? [];
  if (hours === undefined) {
    return undefined;
  }
  const time = new Date(now).setHours(Number(hours), Number(minutes), Number(seconds), 0);
  return time > now ? time - dayMilliseconds : time;
}

/**
 * Returns the time that a duration such as 30m means in a file: the ages of its objects are also counted from its end.
 * Returns any other text as it is. Not for a change, where 30m means "before the accident half an hour ago".
 */
export async function countFromFileEnd(
  { reader, store }: Source,
  text: string | undefined,
  { signal, warn }: RunContext,
): Promise<string | undefined> {
  if (store || text === undefined || parseAge(text) === undefined) {
    return text;
  }
  const end = await timeOfRevision(reader, await currentRevision(reader, { signal }), { signal });
  const time = end && parseTime(text, Math.min(end.to, Date.now()));
  if (!end || time === undefined) {
    return text;
  }
  warn?.(l10n.t('{0} is counted back from the end of the file, {1}.', text.trim(), utcTimeText(end.to)));
  return new Date(time).toISOString();
}

export interface ResolvedRevision {
  readonly revision: bigint;
  /** For a time: when the revision is last known to have been the current one, in milliseconds since 1970. */
  readonly time?: number;
}

/**
 * Returns the revision that a text names. For a time, that is the last revision that is known to be before it.
 * @throws EtcdscopeError `input.badTime`, and what the reader throws.
 */
export async function resolveRevision(
  reader: KeyspaceReader,
  text: string,
  signal?: AbortSignal,
): Promise<ResolvedRevision> {
  const revision = parseRevision(text);
  if (revision !== undefined) {
    return { revision };
  }
  const time = parseTime(text);
  if (time === undefined) {
    throw new EtcdscopeError('input.badTime', { time: text, reason: 'malformed' });
  }
  const result = await revisionAtTime(reader, time, signal);
  if (result.kind === 'found') {
    return result;
  }
  throw new EtcdscopeError('input.badTime', {
    // A time of day means today, which is not obvious beside the dates of an older file.
    time: /^\d+:/.test(text) ? `${text} (${utcTimeText(time)})` : text,
    ...(result.kind === 'tooLate' && { newest: utcSpanText(result.end) }),
    ...(result.kind === 'tooEarly' && { oldest: utcTimeText(result.first.time) }),
  });
}
