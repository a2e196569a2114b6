import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { CheckLimit, CheckUnit } from '#core/health/checkResult';
import { bytesText, durationText, millisecondsText, numberText, textLanguage } from '#report/messageText';
import * as quantity from '#report/quantityText';

/** Returns a value with its unit, rounded for readability: `12.4 ms`, `1.9 GiB`, `37 %`. */
export function quantityText(value: number, unit: CheckUnit): string {
  switch (unit) {
    case 'milliseconds':
      return millisecondsText(value);
    case 'seconds':
      return durationText(value * 1000);
    case 'days':
      return Math.floor(value) === 1
        ? l10n.t('1 day')
        : l10n.t('{count} days', { count: numberText(Math.floor(value)) });
    case 'bytes':
      return bytesText(value);
    case 'share':
      return shareText(value);
    case 'count':
      return decimals(value, 0);
    case 'perHour':
      return l10n.t('{count} per hour', { count: decimals(value, value < 10 && !Number.isInteger(value) ? 1 : 0) });
  }
}

/**
 * Returns a text such as `warning above 50 %, critical above 75 %, ignored up to 100 MiB`.
 * @param allowance The amount up to which the limits do not apply.
 */
export function limitText({ unit, bad, warning, critical }: CheckLimit, allowance: string | undefined): string {
  const side = (value: number) => {
    const limit = quantityText(value, unit);
    return bad === 'above' ? l10n.t('above {limit}', { limit }) : l10n.t('below {limit}', { limit });
  };
  return presentItems([
    warning !== undefined && l10n.t('warning {limit}', { limit: side(warning) }),
    critical !== undefined && l10n.t('critical {limit}', { limit: side(critical) }),
    allowance !== undefined && l10n.t('ignored up to {allowance}', { allowance }),
  ]).join(', ');
}

/** Returns a share in percent. A partial share is never rounded to 0% or 100%. */
export function shareText(share: number): string {
  return quantity.shareText(share, textLanguage);
}

/** Returns a number with thousands separators. Always in English, like the output of etcd. */
function decimals(value: number, places: number): string {
  return value.toLocaleString(textLanguage, { maximumFractionDigits: places });
}
