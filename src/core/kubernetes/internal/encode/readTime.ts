/** Parses times and durations as users write them: RFC 3339 and Go's time.ParseDuration. */

import { parseDuration } from '../../parseDuration';
import { formatDuration, formatMicroTime, formatTime } from '../protobuf/goTime';

const rfc3339 = /^(\d{4})-(\d\d)-(\d\d)[Tt](\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9})\d*)?(?:[Zz]|([+-])(\d\d):(\d\d))$/;

export interface Instant {
  /** Seconds since 1970; negative for earlier times. */
  readonly seconds: number;
  /** 0 to 999,999,999. */
  readonly nanoseconds: number;
}

/** Returns undefined if the text is not a time. */
export function parseInstant(text: string): Instant | undefined {
  const [, year, month, day, hour, minute, second, fraction = '', sign, offsetHour = '0', offsetMinute = '0'] =
    rfc3339.exec(text) ?? [];
  if (year === undefined) {
    return undefined;
  }
  const date = new Date(0);
  date.setUTCFullYear(Number(year), Number(month) - 1, Number(day));
  const isDate = date.getUTCMonth() === Number(month) - 1 && date.getUTCDate() === Number(day);
  const isClock = Number(hour) < 24 && Number(minute) < 60 && Number(second) < 60;
  const isOffset = Number(offsetHour) <= 24 && Number(offsetMinute) < 60;
  if (!isDate || !isClock || !isOffset) {
    return undefined;
  }
  const offset = (Number(offsetHour) * 60 + Number(offsetMinute)) * 60 * (sign === '-' ? -1 : 1);
  const seconds = date.getTime() / 1000 + Number(hour) * 3600 + Number(minute) * 60 + Number(second) - offset;
  return { seconds, nanoseconds: Number(fraction.padEnd(9, '0')) };
}

/**
 * Formats a time as Kubernetes prints it, in UTC and whole seconds. Returns null for Go's zero time, and undefined if
 * the text is not a time.
 */
export function canonicalTime(text: string): string | null | undefined {
  const instant = parseInstant(text);
  return instant && formatTime(instant.seconds, 0);
}

/** Formats a time like {@link canonicalTime}, with microseconds. */
export function canonicalMicroTime(text: string): string | null | undefined {
  const instant = parseInstant(text);
  return instant && formatMicroTime(instant.seconds, instant.nanoseconds, 0);
}

/** Formats a duration as Go prints it: `1h30m0s`. */
export function canonicalDuration(text: string): string | undefined {
  const nanoseconds = parseDuration(text);
  return nanoseconds === undefined ? undefined : formatDuration(nanoseconds);
}
