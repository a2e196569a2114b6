import * as l10n from '@vscode/l10n';
import type { Shape, ShapeType } from '#core/base/shape';
import { sshHosts } from '#core/connections/connectionConfiguration';
import { collectFacts, collectKineFacts } from '#core/health/collectFacts';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { HealthReport } from '#core/health/healthReport';
import type { ThresholdChanges } from '#core/health/thresholds';
import { type Capability, field, inputOf, jsonFormat } from '../../capability';
import { findBackupFacts } from './backupFacts';
import { type HealthOutcome, healthExport } from './healthOutcome';
import { type HealthButton, healthText } from './healthReportView';
import { findPublishedKeyNames } from './keyFacts';
import { findObjectProblems } from './objectProblems';
import { parseThresholds } from './thresholdSetting';

const thresholds: Shape<ThresholdChanges> = (value): value is ThresholdChanges =>
  parseThresholds(value).problems.length === 0;

export const thresholdsField = field.json(
  l10n.t('Limits of the checks, as in the setting etcdscope.health.thresholds.'),
  thresholds,
);

const input = inputOf({
  thresholds: thresholdsField,
  only: field.choice(
    l10n.t('Checks only whether etcd works, or only its security and its versions.'),
    'operation',
    'security',
  ),
  all: field.flag(l10n.t('Also lists the notes, all explanations, and the checks that have passed.')),
});

/** The input of a front end that stays connected. */
interface RepeatedCheck {
  readonly isLight?: boolean;
  readonly earlier?: HealthReport | undefined;
}

export const healthCapability: Capability<
  'cluster',
  ShapeType<typeof input> & RepeatedCheck,
  HealthOutcome,
  HealthButton
> = {
  title: l10n.t('Run Health Check'),
  description: l10n.t('Checks all members, and says what needs attention and how to fix it.'),
  needs: 'cluster',
  forUnreachedNodes: 'diagnose',
  effect: 'reads',
  input,
  run: async (source, { thresholds, only, isLight = false, earlier }, context) => {
    const { configuration, store } = source;
    let { reader } = source;
    const collected = await (store.isKine ? collectKineFacts : collectFacts)(store, {
      signal: context.signal,
      isLight,
      samplesSecrets: only === 'operation',
      onCopy: copy => {
        reader = { ...copy, etcdPrefixes: source.etcdPrefixes };
      },
    });
    const readsNodes = only !== 'security' && !store.isKine && sshHosts(configuration).length > 0;
    const [objectProblems, backups, publishedKeys, nodes] = await Promise.all([
      isLight || only === 'security' ? undefined : findObjectProblems({ ...source, reader }, collected, context),
      only === 'security' ? undefined : findBackupFacts({ ...source, reader }, collected, context),
      only === 'operation' || !collected.kubernetes ? undefined : findPublishedKeyNames({ ...source, reader }),
      readsNodes ? context.examineNodes?.(configuration) : undefined,
    ]);
    const ofKeys = objectProblems && { objectProblems, durationMilliseconds: Date.now() - collected.takenAt };
    const facts = { ...collected, ...ofKeys, ...(backups && { backups }), ...(publishedKeys && { publishedKeys }) };
    return { kind: 'examined', configuration, facts, nodes, report: evaluateHealth(facts, thresholds, only, earlier) };
  },
  report: outcome => healthText(outcome, { wording: { connections: { all: [outcome] } } }),
  formats: [jsonFormat(l10n.t('all facts and the result of each check'), healthExport)],
};
