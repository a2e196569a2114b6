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
  let format = formats.get(id);
  if (!format) {
    format = new Intl.DateTimeFormat(language, {
      hour: '2-digit',
      minute: '2-digit',
      ...(exactness !== 'minutes' && { second: '2-digit' }),
      ...(exactness === 'milliseconds' && { fractionalSecondDigits: 3 }),
      hourCycle: 'h23',
    });
    formats.set(id, format);
  }
  return format.format(time);
}

/** Formats a date with its time of day, such as `Dec 20, 2026, 06:31:20`. */
export function dateTimeText(time: number | Date, language: string): string {
  let format = formats.get(language);
  if (!format) {
    format = new Intl.DateTimeFormat(language, { dateStyle: 'medium', timeStyle: 'medium', hourCycle: 'h23' });
    formats.set(language, format);
  }
  return format.format(time);
}
