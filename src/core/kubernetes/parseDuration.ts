const nanosecondsOf = new Map([
  ['ns', 1n],
  ['us', 1_000n],
  ['µs', 1_000n],
  ['μs', 1_000n],
  ['ms', 1_000_000n],
  ['s', 1_000_000_000n],
  ['m', 60_000_000_000n],
  ['h', 3_600_000_000_000n],
]);
/** A number and its unit. The sign of the whole duration is removed first. */
const durationParts = /(\d*)(?:\.(\d*))?(ns|us|µs|μs|ms|s|m|h)/y;
const largestDuration = 2n ** 63n - 1n;
/** Maximum length in characters. No duration within the range is longer. */
const maxDuration = 200;

/** Returns nanoseconds, or undefined if the text is not a duration or is out of range. */
export function parseDuration(text: string): bigint | undefined {
  const [, sign = '', rest = ''] = /^([+-]?)(.*)$/s.exec(text) ?? [];
  if (rest === '0') {
    return 0n;
  }
  if (rest === '' || rest.length > maxDuration) {
    return undefined;
  }
  let total = 0n;
  for (let position = 0; position < rest.length; ) {
    durationParts.lastIndex = position;
    const [part, whole = '', fraction = '', unit = ''] = durationParts.exec(rest) ?? [];
    if (part === undefined || whole + fraction === '') {
      return undefined;
    }
    position += part.length;
    const size = nanosecondsOf.get(unit) ?? 0n;
    total += (BigInt(whole + fraction) * size) / 10n ** BigInt(fraction.length);
  }
  if (total > largestDuration) {
    return undefined;
  }
  return sign === '-' ? -total : total;
}
