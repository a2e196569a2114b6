import * as l10n from '@vscode/l10n';
import { textLanguage } from './numberText';
import { quantityText } from './quantityText';

const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];

/** The units, largest first. One is used only for two or more of it, which limits the rounding error: 119 minutes, then 2 hours. */
const units = [
  ['year', 365 * day],
  ['day', day],
  ['hour', hour],
  ['minute', minute],
] as const;

/**
 * Returns a text such as "5 minutes" or "5m", without smaller units. Clocks can differ, so a negative age is 0.
 */
export function durationText(milliseconds: number, unitDisplay: 'narrow' | 'long' = 'long'): string {
  const [unit, length] = units.find(([, size]) => milliseconds >= 2 * size) ?? ['second', 1000];
  const count = Math.max(0, Math.floor(milliseconds / length));
  return new Intl.NumberFormat(textLanguage, { style: 'unit', unit, unitDisplay }).format(count);
}

/** Returns a measured time, such as `12.4 ms` or `1.23 s`. */
export function millisecondsText(milliseconds: number): string {
  return quantityText(milliseconds, 'milliseconds', textLanguage);
}

/** Returns how long ago something was, such as "5 min. ago", in the largest unit that fits. Both arguments are in milliseconds since 1970. */
export function ageText(time: number, now = Date.now()): string {
  const [unit, length] = units.find(([, size]) => now - time >= size) ?? [];
  return unit === undefined || length === undefined
    ? l10n.t('just now')
    : new Intl.RelativeTimeFormat(textLanguage, { style: 'short' }).format(-Math.floor((now - time) / length), unit);
}
