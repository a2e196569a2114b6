const units = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/**
 * Returns how long ago a time is, in milliseconds: of a duration such as "20 minutes ago" or "2h", or of a time of day such as
 * "02:40", the last one before now. Undefined for any other text.
 */
export function timeBefore(text: string, now: Date): number | undefined {
  const [, count, unit] =
    /^(\d{1,6}) ?(s|m|h|d)(?:ec|in|econds?|inutes?|ours?|ays?)?(?: ago)?$/i.exec(text.trim()) ?? [];
  if (count !== undefined && unit !== undefined) {
    return Number(count) * units[unit.toLowerCase() as keyof typeof units];
  }
  const [, hours, minutes, seconds = '0'] = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text.trim()) ?? [];
  if (hours === undefined) {
    return undefined;
  }
  const time = new Date(now);
  time.setHours(Number(hours), Number(minutes), Number(seconds), 0);
  const ago = now.getTime() - time.getTime();
  return ago < 0 ? ago + units.d : ago;
}
