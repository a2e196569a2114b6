import { getOrCreate } from '#core/base/collections';

/** Creating a format takes longer than using it a hundred times. A window has only one language. */
const formats = new Map<string, Intl.DateTimeFormat>();

/**
 * Formats the time of day as `06:31:20`, `06:31` or `06:31:20.123`, always with the same width, in the user's time zone
 * and digits.
 * @param time In milliseconds since 1970.
 */
export function timeText(
  time: number,
  language: string,
  exactness: 'minutes' | 'seconds' | 'milliseconds' = 'seconds',
): string {
  const id = `${language} ${exactness}`;
  const create = () =>
    new Intl.DateTimeFormat(language, {
      hour: '2-digit',
      minute: '2-digit',
      ...(exactness !== 'minutes' && { second: '2-digit' }),
      ...(exactness === 'milliseconds' && { fractionalSecondDigits: 3 }),
      hourCycle: 'h23',
    });
  return getOrCreate(formats, id, create).format(time);
}

/** Formats a date with its time of day, such as `Dec 20, 2026, 06:31:20`. */
export function dateTimeText(time: number | Date, language: string): string {
  const options = { dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23' } as const;
  const format = getOrCreate(formats, language, () => new Intl.DateTimeFormat(language, options));
  return format.format(time);
}
