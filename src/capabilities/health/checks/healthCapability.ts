import * as l10n from '@vscode/l10n';
import type { Shape } from '../../../core/base/shape';
import { collectFacts } from '../../../core/health/collectFacts';
import { evaluateHealth } from '../../../core/health/evaluateHealth';
import type { ThresholdChanges } from '../../../core/health/thresholds';
import { type Capability, field, inputOf } from '../../capability';
import { type HealthOutcome, healthExport } from './healthOutcome';
import { healthReport } from './healthReportView';
import { parseThresholds } from './thresholdSetting';

const thresholds: Shape<ThresholdChanges> = (value): value is ThresholdChanges =>
  parseThresholds(value).problems.length === 0;

export const thresholdsInput = inputOf({
  thresholds: field.json(l10n.t('Limits of the checks, as in the setting etcdscope.health.thresholds.'), thresholds),
});

export const healthCapability: Capability<
  'cluster',
  { readonly thresholds?: ThresholdChanges | undefined; readonly isLight?: boolean },
  HealthOutcome
> = {
  title: l10n.t('Run Health Check'),
  description: l10n.t('Checks all members, and says what needs attention and how to fix it.'),
  needs: 'cluster',
  effect: 'reads',
  input: thresholdsInput,
  run: async ({ configuration, store }, input, { signal }) => {
    const facts = await collectFacts(store, { signal, isLight: input.isLight === true });
    return { kind: 'examined', configuration, facts, report: evaluateHealth(facts, input.thresholds) };
  },
  report: outcome => healthReport(outcome, { wording: { connections: { all: [outcome] } } }),
  formats: [{ ending: 'json', description: l10n.t('all facts and the result of each check'), write: healthExport }],
};
