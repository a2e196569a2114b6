import * as l10n from '@vscode/l10n';
import {
  type CheckView,
  decideVerdict,
  type HealthOutcome,
  takenAtOf,
  verdictWord,
  type Wording,
} from '#capabilities/health/index';
import type { EtcdscopeError } from '#core/base/errors';
import type { CheckStatus } from '#core/health/checkResult';
import { commands } from '#manifest/commands';
import { problemText } from '#report/errors/problemText';
import { numberText } from '#report/messageText';
import type { ClusterVerdict } from '../shared/connections/clusterStatus';

const icons: Readonly<Record<CheckStatus, string>> = {
  ok: 'pass',
  warning: 'warning',
  critical: 'error',
  unknown: 'question',
};

/** The subject of health checks in the status of a cluster. */
export const healthSubject = () => l10n.t('Health');

/**
 * Returns the result of a check for the status bar.
 * @param views The most severe first.
 */
export function healthStatus(outcome: HealthOutcome, views: readonly CheckView[], wording: Wording): ClusterVerdict {
  const grave = views.filter(({ status }) => status === 'critical' || status === 'warning');
  const isUnreached = outcome.kind === 'unreached';
  // A single endpoint says nothing about the other members.
  const isDown = isUnreached && outcome.configuration.endpoints.length > 1;
  const outage = isDown ? l10n.t('not reachable') : grave.find(({ alert }) => alert?.outage)?.alert?.outage;
  const verdict = decideVerdict(outcome);
  return {
    subject: healthSubject(),
    summary: outage ?? (isUnreached ? l10n.t('not reachable') : summaryOf(verdict, grave.length)),
    threat: grave.find(({ alert }) => alert?.threat)?.alert?.threat,
    problems: isUnreached ? [problemText(outcome.error, wording).sentence] : grave.map(({ found }) => found),
    hasPlaintext: grave.some(({ id }) => id === 'secretsEncryption'),
    isOutage: outage !== undefined,
    isCritical: grave.some(({ status }) => status === 'critical'),
    icon: outage ? 'error' : icons[verdict],
    checkedAt: takenAtOf(outcome),
    command: reportCommand(outcome.configuration.id),
  };
}

/**
 * Returns the status of a cluster that cannot be checked, because connecting fails for a reason other than an outage.
 */
export function unopenedStatus(connectionId: string, error: EtcdscopeError, wording: Wording): ClusterVerdict {
  const { summary, sentence } = problemText(error, wording);
  return {
    subject: healthSubject(),
    summary,
    problems: [sentence],
    isOutage: false,
    icon: icons.unknown,
    checkedAt: Date.now(),
    command: reportCommand(connectionId),
  };
}

function reportCommand(connectionId: string): ClusterVerdict['command'] {
  return { command: commands.showOverview, title: l10n.t('Open Overview'), arguments: [{ connectionId }] };
}

function summaryOf(verdict: CheckStatus, problems: number): string {
  if (problems === 0) {
    return verdictWord(verdict);
  }
  return problems === 1 ? l10n.t('1 problem') : l10n.t('{count} problems', { count: numberText(problems) });
}
