import * as l10n from '@vscode/l10n';
import { errorSummary } from '#report/errors/errorSentences';
import { problemText } from '#report/errors/problemText';
import { numberText } from '#report/messageText';
import { describeMissingMembers } from '#report/missingMembers';
import { countText } from '../../encryption/audit/atRestState';
import type { SecretsReading } from '../../encryption/shared/secretsReading';
import { decideVerdict, takenAtOf } from '../checks/healthOutcome';
import { verdictWord } from '../checks/healthVerdict';
import { listProblems, type Problem } from '../overview/overviewView';
import type { ClusterKnowledge } from './clusterKnowledge';
import type { ClusterSummary } from './clusterSummary';

/** Returns the Overview of a cluster in a few words. */
export function summarizeCluster(known: ClusterKnowledge): ClusterSummary {
  const { state, failure, health, wording } = known;
  if (state === 'disconnected') {
    return { urgency: 'closed', summary: l10n.t('disconnected'), problems: [], isCritical: false };
  }
  if (health?.kind === 'unreached') {
    // A single endpoint says nothing about the other members.
    const urgency = health.configuration.endpoints.length > 1 ? 'outage' : 'threat';
    const { sentence } = problemText(health.error, wording);
    const outage = known.condition?.outage;
    const summary = outage ? errorSummary(outage) : l10n.t('not reachable');
    return { urgency: outage ? 'outage' : urgency, summary, problems: [sentence], isCritical: false };
  }
  if (failure) {
    return { urgency: 'threat', summary: failure.summary, problems: [failure.sentence], isCritical: false };
  }
  const problems = listProblems(known);
  return {
    ...(describeAvailability(known, problems) ?? describeFindings(known, problems)),
    problems: problems.map(({ sentence }) => sentence),
    isCritical: problems.some(({ level }) => level === 'bad'),
  };
}

type Words = Pick<ClusterSummary, 'urgency' | 'summary' | 'readAt'>;

/** Returns undefined if nothing threatens the availability. */
function describeAvailability({ condition }: ClusterKnowledge, problems: readonly Problem[]): Words | undefined {
  const refusal = condition?.outage ?? condition?.alarm;
  const outage = refusal ? errorSummary(refusal) : problems.find(({ alert }) => alert?.outage)?.alert?.outage;
  if (outage !== undefined) {
    return { urgency: 'outage', summary: outage };
  }
  const threat = describeMissingMembers(condition) ?? problems.find(({ alert }) => alert?.threat)?.alert?.threat;
  if (threat === undefined) {
    return undefined;
  }
  const summary = problems.length > 1 ? l10n.t('{0}, {1} more', threat, numberText(problems.length - 1)) : threat;
  return { urgency: 'threat', summary };
}

function describeFindings({ health, secrets, kept }: ClusterKnowledge, problems: readonly Problem[]): Words {
  const [worst, ...others] = problems;
  if (!worst) {
    return health
      ? { urgency: 'fine', summary: verdictWord(decideVerdict(health)), readAt: takenAtOf(health) }
      : { urgency: 'unchecked', summary: l10n.t('not checked') };
  }
  const times = problems.flatMap(({ readAt }) => readAt ?? []);
  const found = {
    urgency: problems.some(({ isThreat }) => isThreat) ? 'threat' : 'findings',
    readAt: times.length === problems.length ? Math.max(...times) : undefined,
  } as const;
  let words: string | undefined;
  if (worst.check === 'secretsEncryption') {
    words = secrets?.plaintext ? describePlaintextSecrets(secrets) : kept.encryption?.summary;
  }
  if (words !== undefined) {
    return { ...found, summary: others.length > 0 ? l10n.t('{0}, {1} more', words, numberText(others.length)) : words };
  }
  return {
    ...found,
    summary: others.length > 0 ? l10n.t('{0} problems', numberText(problems.length)) : l10n.t('1 problem'),
  };
}

function describePlaintextSecrets({ plaintext, sampled, count }: SecretsReading): string {
  const objects = countText(plaintext, 'secrets');
  return sampled < count
    ? l10n.t('at least {objects} in plaintext', { objects })
    : l10n.t('{objects} in plaintext', { objects });
}
