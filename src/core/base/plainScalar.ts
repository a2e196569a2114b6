/**
 * Reads YAML scalars without quotes as kubectl and the API server do (sigs.k8s.io/yaml, based on go-yaml v2, its
 * resolve.go): keywords and octal numbers of YAML 1.1, and dates as text. A YAML 1.2 parser reads `on` as text, but
 * kubectl and the API server read it as true.
 */

const nothing = new Set(['', '~', 'null', 'Null', 'NULL']);
const yes = wordForms('y', 'yes', 'on', 'true');
const no = wordForms('n', 'no', 'off', 'false');
const decimal = /^[-+]?(?:0|[1-9]\d*)$/;
const prefixed = /^([-+]?)(0[bB][01]+|0[oO]?[0-7]+|0[xX][\da-fA-F]+)$/;
const floating = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;
const beyond = new Map([
  ...['.inf', '.Inf', '.INF', '+.inf', '+.Inf', '+.INF'].map(word => [word, Number.POSITIVE_INFINITY] as const),
  ...['-.inf', '-.Inf', '-.INF'].map(word => [word, Number.NEGATIVE_INFINITY] as const),
  ...['.nan', '.NaN', '.NAN'].map(word => [word, Number.NaN] as const),
]);
/** Maximum length in characters. No number type holds more digits. */
const maxDigits = 400;

export function readPlainScalar(source: string): null | boolean | number | bigint | string {
  if (nothing.has(source)) {
    return null;
  }
  if (yes.has(source)) {
    return true;
  }
  if (no.has(source)) {
    return false;
  }
  if (!/^[-+.\d]/.test(source) || source.length > maxDigits) {
    return source;
  }
  const digits = source.replaceAll('_', '');
  if (decimal.test(digits)) {
    return exact(BigInt(digits.replace(/^\+/, '')));
  }
  const [, sign, number] = prefixed.exec(digits) ?? [];
  if (number !== undefined) {
    const size = BigInt(number.replace(/^0[oO]?(?=[0-7])/, '0o'));
    return exact(sign === '-' ? -size : size);
  }
  // A number that is too large for a float is a string, such as the commit 1234e56789.
  return floating.test(digits) && Number.isFinite(Number(digits)) ? Number(digits) : (beyond.get(source) ?? source);
}

/** Returns a number if it is exact, otherwise the bigint. */
export function exact(value: bigint): number | bigint {
  const rounded = Number(value);
  return Number.isSafeInteger(rounded) ? rounded : value;
}

function wordForms(...words: readonly string[]): ReadonlySet<string> {
  return new Set(
    words.flatMap(word => [word, word.toUpperCase(), word.replace(/^[a-z]/, letter => letter.toUpperCase())]),
  );
}
