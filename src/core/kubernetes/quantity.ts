/**
 * Parses quantities such as `500m` and `2Gi`.
 *
 * Formats resource quantities as Kubernetes prints them (k8s.io/apimachinery, pkg/api/resource): with the largest
 * suffix that keeps the number whole. Stored quantities are nearly always in that form already.
 */

/**
 * At most three digits, so that neither a thousand nor a Ki can move into the suffix; or a whole number without
 * trailing zeros.
 */
const alreadyCanonical = /^(?:0|[1-9]\d{0,2}(?:[numkMGTPE]|[KMGTP]i)?|[1-9]\d{0,14}[1-9])$/;
const quantityParts = /^([+-]?)(\d*)(?:\.(\d*))?([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d{1,18})?$/;

const decimalExponents: Readonly<Record<string, number>> = {
  n: -9,
  u: -6,
  m: -3,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
  P: 15,
  E: 18,
};
const decimalSuffixes = new Map(Object.entries(decimalExponents).map(([suffix, exponent]) => [exponent, suffix]));
const binarySuffixes = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];

/** The exponent of the smallest unit of a quantity. */
const nano = -9;
/** Maximum power of ten. Quantities with larger ones, which do not occur, are left unchanged. */
const maxExponent = 100;
/** The maximum of binary quantities. Larger ones are reduced to it. */
const largestBinary = 2n ** 63n - 1n;

/** Returns the canonical form, or undefined if the text is not a quantity. */
export function canonicalQuantity(text: string): string | undefined {
  if (alreadyCanonical.test(text)) {
    return text;
  }
  const [, sign, whole = '', fraction = '', suffix = ''] = quantityParts.exec(text) ?? [];
  if (sign === undefined || whole + fraction === '' || text.length > maxExponent) {
    return undefined;
  }
  const isBinary = suffix.endsWith('i');
  const isExponent = /^[eE]./.test(suffix);
  let exponent = 0;
  if (!isBinary) {
    exponent = isExponent ? Number(suffix.slice(1)) : (decimalExponents[suffix] ?? 0);
  }
  if (Math.abs(exponent) > maxExponent) {
    return text;
  }
  let magnitude = BigInt(whole + fraction) * (isBinary ? 1024n ** BigInt(binarySuffixes.indexOf(suffix)) : 1n);
  let scale = exponent - fraction.length;
  if (magnitude === 0n) {
    return '0';
  }
  if (scale < nano) {
    magnitude = divideUp(magnitude, 10n ** BigInt(nano - scale));
    scale = nano;
  }
  const minus = sign === '-' ? '-' : '';
  const binary = isBinary ? binaryForm(magnitude, scale) : undefined;
  return minus + (binary ?? decimalForm(magnitude, scale, isExponent));
}

/** Returns the nearest number, or NaN if the text is not a quantity. */
export function quantityNumber(text: string): number {
  const [, sign, whole = '', fraction = '', suffix = ''] = quantityParts.exec(text) ?? [];
  const exponent = /^[eE][^i]/.test(suffix) ? suffix.slice(1) : (decimalExponents[suffix] ?? 0);
  return Number(`${sign}${whole}.${fraction}e${exponent}`) * 1024 ** Math.max(0, binarySuffixes.indexOf(suffix));
}

/** Returns undefined if a binary suffix would round the number: for fractions, and for less than 1 Ki. */
function binaryForm(magnitude: bigint, scale: number): string | undefined {
  const divisor = 10n ** BigInt(Math.max(0, -scale));
  if (magnitude % divisor !== 0n || magnitude / divisor < 1024n) {
    return undefined;
  }
  let rest = magnitude / divisor;
  rest = rest > largestBinary ? largestBinary : rest;
  let power = 0;
  while (power < binarySuffixes.length - 1 && rest % 1024n === 0n) {
    rest /= 1024n;
    power++;
  }
  return `${rest}${binarySuffixes[power]}`;
}

function decimalForm(magnitude: bigint, scale: number, asExponent: boolean): string {
  let rest = magnitude;
  let exponent = scale;
  while (rest % 10n === 0n) {
    rest /= 10n;
    exponent++;
  }
  while (exponent % 3 !== 0) {
    rest *= 10n;
    exponent--;
  }
  if (exponent === 0) {
    return String(rest);
  }
  const suffix = asExponent ? undefined : decimalSuffixes.get(exponent);
  return suffix === undefined && !asExponent
    ? String(rest * 10n ** BigInt(exponent))
    : `${rest}${suffix ?? `e${exponent}`}`;
}

/** Divides and rounds away from zero: a request for some resources must not become a request for none. */
function divideUp(dividend: bigint, divisor: bigint): bigint {
  return (dividend + divisor - 1n) / divisor;
}
