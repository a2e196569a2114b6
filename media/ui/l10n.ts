import type { StartData } from '#protocol/contract';
import { readStartData } from './startData';

const start = readStartData<StartData>();
const numbers = new Intl.NumberFormat(start.language);

/** The display language as a BCP 47 tag. */
export const { language } = start;

export function formatNumber(value: number): string {
  return numbers.format(value);
}

/** The counterpart of `vscode.l10n`, which exists only in the extension. */
export const l10n = {
  /** Returns the message in the user's language, with the values in place of `{0}`, `{1}` and so on. */
  t(message: string, ...values: readonly (string | number)[]): string {
    return (start.translations?.[message] ?? message).replace(/\{(\d)\}/g, (place, index: string) => {
      const value = values[Number(index)];
      if (value === undefined) {
        return place;
      }
      return typeof value === 'number' ? formatNumber(value) : value;
    });
  },
};
