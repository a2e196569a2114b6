import * as l10n from '@vscode/l10n';
import {
  type CheckView,
  decideVerdict,
  type HealthOutcome,
  takenAtOf,
  verdictWord,
  type Wording,
} from '../../capabilities/health';
import type { EtcdscopeError } from '../../core/base/errors';
import type { CheckId, CheckStatus } from '../../core/health/healthReport';
import { commands } from '../../manifest/commands';
import { problemText } from '../../report/errors/problemText';
import { numberText } from '../../report/messageText';
import type { ClusterVerdict } from '../shared/connections/clusterStatus';

const icons: Readonly<Record<CheckStatus, string>> = {
  ok: 'pass',
  warning: 'warning',
  critical: 'warning',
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
  const outage = isDown ? l10n.t('not reachable') : outageOf(grave);
  const verdict = decideVerdict(outcome);
  return {
    subject: healthSubject(),
    summary: outage ?? (isUnreached ? l10n.t('not reachable') : summaryOf(verdict, grave.length)),
    threat: threatOf(grave),
    problems: isUnreached ? [problemText(outcome.error, wording).sentence] : grave.map(({ found }) => found),
    hasPlaintext: grave.some(({ id }) => id === 'secretsEncryption'),
    isOutage: outage !== undefined,
    icon: outage ? 'error' : icons[verdict],
    checkedAt: takenAtOf(outcome),
    command: reportCommand(outcome.configuration.id),
  };
}

/** Returns the status of a cluster that cannot be checked, because connecting fails for a reason other than an outage. */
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

/** Returns what can become an outage of a cluster that still works; undefined if all findings can wait. */
function threatOf(grave: readonly CheckView[]): string | undefined {
  const texts: Readonly<Partial<Record<CheckId, string>>> = {
    quorum: l10n.t('member not reachable'),
    endpointHealth: l10n.t('member unhealthy'),
    certificateExpiry: l10n.t('certificate expiry'),
    quotaUse: l10n.t('little space left'),
  };
  return grave
    .filter(({ id, status }) => ['quorum', 'endpointHealth'].includes(id) || status === 'critical')
    .flatMap(({ id }) => texts[id] ?? [])[0];
}

/** Returns the problem because of which etcd does not accept writes, or must not be trusted; undefined if there is none. */
function outageOf(grave: readonly CheckView[]): string | undefined {
  const texts: Readonly<Partial<Record<CheckId, string>>> = {
    quorum: l10n.t('quorum lost'),
    alarmNoSpace: l10n.t('NOSPACE alarm'),
    alarmCorrupt: l10n.t('CORRUPT alarm'),
    alarmOther: l10n.t('alarm'),
    endpointHealth: l10n.t('not reachable'),
  };
  // A warning about the quorum or the members means that there still is one.
  return grave
    .filter(({ id, status }) => !['quorum', 'endpointHealth'].includes(id) || status === 'critical')
    .flatMap(({ id }) => texts[id] ?? [])[0];
}
