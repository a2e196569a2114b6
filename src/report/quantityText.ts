/**
 * Formats quantities. Both the extension and its pages use this, so that a chart and the row above it are consistent.
 */

import { getOrCreate } from '#core/base/collections';

export const units = ['bytes', 'milliseconds', 'count', 'perSecond'] as const;
export type Unit = (typeof units)[number];

const byteUnits = ['B', 'KiB', 'MiB', 'GiB', 'TiB'] as const;

/** Formats a quantity with its unit, to about three digits: `24.3 MiB`, `0.42 ms`, `1,204`, `3.1/s`. */
export function quantityText(value: number, unit: Unit, language: string): string {
  switch (unit) {
    case 'bytes':
      return bytesText(value, language);
    case 'milliseconds':
      return value >= 1000 ? `${rounded(value / 1000, language)} s` : `${rounded(value, language)} ms`;
    case 'count':
      return rounded(value, language);
    case 'perSecond':
      return `${rounded(value, language)}/s`;
  }
}

/** Formats a fraction as a percentage. Never rounds a small fraction to 0%, or one just below 1 to 100%. */
export function shareText(share: number, language: string): string {
  const format = formatOf(language, { style: 'percent', maximumFractionDigits: 0 });
  if (share > 0 && share < 0.01) {
    return `< ${format.format(0.01)}`;
  }
  return format.format(share < 1 ? Math.min(share, 0.99) : share);
}

function bytesText(bytes: number, language: string): string {
  // An estimate or an average can have a fraction of a byte.
  let value = Math.round(bytes);
  let step = 0;
  while (value >= 1024 && step < byteUnits.length - 1) {
    value /= 1024;
    step++;
  }
  return `${rounded(value, language)} ${byteUnits[step]}`;
}

/** Formats a number with more decimals the smaller it is, and large numbers without any. */
function rounded(value: number, language: string): string {
  const decimals = chooseDecimals(value);
  return formatOf(language, { maximumFractionDigits: decimals }).format(value);
}

function chooseDecimals(value: number): number {
  const size = Math.abs(value);
  if (Number.isInteger(value) || size >= 100) {
    return 0;
  }
  if (size >= 10) {
    return 1;
  }
  return size >= 0.1 ? 2 : 3;
}

type Options = Pick<Intl.NumberFormatOptions, 'style'> & { readonly maximumFractionDigits: number };

/** Creating a format takes longer than using it a hundred times. A window has only one language. */
const formats = new Map<string, Intl.NumberFormat>();

function formatOf(language: string, options: Options): Intl.NumberFormat {
  const id = `${language} ${options.style ?? ''} ${options.maximumFractionDigits}`;
  return getOrCreate(formats, id, () => new Intl.NumberFormat(language, options));
}
