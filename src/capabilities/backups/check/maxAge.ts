const units: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Returns the milliseconds of an age such as `90m`, `24h` or `7d`; NaN for any other text. */
export function parseMaxAge(text = '24h'): number {
  const parts = /^(?:\d{1,6}[smhd]){1,4}$/.test(text) ? [...text.matchAll(/(\d+)(\D)/g)] : [];
  return parts.reduce((sum, [, number, unit = '']) => sum + Number(number) * (units[unit] ?? 0), 0) || Number.NaN;
}
