/** The one grammar for durations that users type. Data of Kubernetes and etcd has Go's, see `parseDuration`. */

const units: readonly (readonly [names: RegExp, nanoseconds: number])[] = [
  [/^ns$/i, 1],
  [/^[uµ]s$/i, 1e3],
  [/^ms$/i, 1e6],
  [/^(?:s|secs?|seconds?)$/i, 1e9],
  // A capital M alone could mean months.
  [/^m$/, 60e9],
  [/^(?:mins?|minutes?)$/i, 60e9],
  [/^(?:h|hours?)$/i, 3600e9],
  [/^(?:d|days?)$/i, 86_400e9],
];

const maxCharacters = 100;
/** A million days. So long before today is still a valid `Date`. */
const maxMilliseconds = 86_400e9;

/**
 * Returns the milliseconds of a text such as `90s`, `1h30m`, `1.5h`, `7d` or `20 minutes`; undefined for any other text.
 * @param defaultUnit The unit of a number alone. Without it, such a number is refused.
 */
export function parseTypedDuration(given: string, defaultUnit: 's' | '' = ''): number | undefined {
  // The options of etcdctl accept a plus sign.
  const typed = given.trim().replace(/^\+/, '');
  if (typed === '' || typed.length > maxCharacters) {
    return undefined;
  }
  const text = /^[\d.]+$/.test(typed) ? typed + defaultUnit : typed;
  const part = /(\d*)(?:\.(\d*))? *(\p{L}+) */uy;
  let nanoseconds = 0;
  while (part.lastIndex < text.length) {
    const [, whole = '', fraction = '', name = ''] = part.exec(text) ?? [];
    const [, size] = units.find(([names]) => names.test(name)) ?? [];
    if (size === undefined || whole + fraction === '') {
      return undefined;
    }
    // Dividing last keeps 1.1h exact.
    nanoseconds += (Number(whole + fraction) * size) / 10 ** fraction.length;
  }
  const milliseconds = nanoseconds / 1e6;
  return milliseconds <= maxMilliseconds ? milliseconds : undefined;
}
