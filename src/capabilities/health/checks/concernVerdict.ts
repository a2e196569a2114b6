import * as l10n from '@vscode/l10n';
import type { CheckId, CheckOf } from '#core/health/healthReport';
import { nameCommand } from '#report/nameCommand';
import type { ReportView } from '#report/reportView';
import { withoutPeriod } from '#report/sentences';
import { levelRanks } from '#report/verdictLevels';
import { checkTexts } from './texts/allCheckTexts';

/**
 * Returns a finding of the health check as the headline of a different report, if it is worse than that report's own.
 * @param detail What the report says below it.
 */
export function concernVerdict<Id extends CheckId>(
  concern: CheckOf<Id> | undefined,
  own: ReportView['verdict'],
  detail: string,
): ReportView['verdict'] {
  const level = concern?.status === 'critical' ? 'bad' : 'warning';
  if (!concern?.measured || levelRanks[own.level] <= levelRanks[level]) {
    return own;
  }
  const sentence = withoutPeriod(checkTexts()[concern.id].found(concern.measured, concern));
  return { level, sentence, detail: `${detail} ${l10n.t('Run {0} for the repair steps.', nameCommand('health'))}` };
}
