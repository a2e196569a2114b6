import { parseTypedDuration } from '#core/base/typedDuration';

/** Returns the milliseconds of an age such as `90m`, `24h` or `7d`; NaN for zero, and for any other text. */
export function parseMaxAge(text = '24h'): number {
  return parseTypedDuration(text) || Number.NaN;
}
