import { basename } from 'node:path';
import * as l10n from '@vscode/l10n';
import type { AuditReport } from '#core/encryption/auditReport';
import type { MemberFacts } from '#core/health/healthFacts';
import type { PlanQuotaWarning } from '#core/operations/plan';
import type { SavedSnapshot } from '#core/operations/saveSnapshot';
import { namespaceWarning } from '#report/intermediaryText';
import { bytesText, keysText, nameText, numberText } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';

export interface SavedResult {
  readonly saved: SavedSnapshot;
  /** How the Secrets in the file are encrypted; undefined if unknown. */
  readonly audit?: AuditReport | undefined;
  readonly isQuorumLost: boolean;
  /** The name of the member that the file is from, if the data of the members differs. */
  readonly differingSource?: string | undefined;
}

/** Says what a saved snapshot contains, and what the user must know about it. */
export function savedText({ saved, audit, isQuorumLost, differingSource }: SavedResult): {
  readonly sentence: string;
  readonly detail: string;
  readonly isWarning: boolean;
} {
  const { status, size, disagreement } = saved;
  const facts = l10n.t('Saved {file}: {keys} at revision {revision} ({size}). The digest is correct.', {
    file: nameText(basename(saved.path)),
    keys: keysText(status.keys),
    revision: numberText(status.revision),
    size: bytesText(size),
  });
  const warnings = [
    differingSource === undefined
      ? undefined
      : l10n.t(
          'The members hold different data, and the file has the data of {member}. Run {command} before you restore it.',
          { member: nameText(differingSource), command: nameCommand('health') },
        ),
    disagreement && disagreementText(disagreement),
    saved.quotaWarning && describeQuotaWarning(saved.quotaWarning),
    isQuorumLost ? l10n.t('Quorum is lost, so the latest writes can be missing.') : undefined,
    audit ? unprovenText(audit) : l10n.t('Its values could not be checked for plaintext. Store the file encrypted.'),
    audit && plaintextText(audit),
    audit?.findings.some(({ code }) => code === 'otherRegistries')
      ? l10n.t('There can be Secrets of other API servers, which were not checked.')
      : undefined,
  ].filter(text => text !== undefined);
  const details = [
    saved.intermediary && l10n.t('It is unknown which member has sent it through the proxy or load balancer.'),
    saved.intermediary?.hasNamespace && namespaceWarning(),
    audit && encryptedText(audit),
    ...warnings,
  ];
  return { sentence: facts, detail: details.filter(Boolean).join(' '), isWarning: warnings.length > 0 };
}

function describeQuotaWarning(warning: PlanQuotaWarning): string {
  return warning === 'filled'
    ? l10n.t(
        'The database has reached its quota during the save, so the cluster refuses writes. Run {0}.',
        nameCommand('free-space'),
      )
    : l10n.t('A database grows while it is saved, and its quota is unknown. Check that the cluster still has space.');
}

function disagreementText(disagreement: NonNullable<SavedSnapshot['disagreement']>): string {
  return 'keys' in disagreement
    ? l10n.t(
        'But the member reports {keys} keys at this revision, so its database may be corrupted. Run a health check, and save from a different member.',
        { keys: numberText(disagreement.keys) },
      )
    : l10n.t(
        'But the member reports revision {revision}, so its database may be corrupted. Run a health check, and save from a different member.',
        { revision: numberText(disagreement.revision) },
      );
}

/** Returns undefined if the file contains no Secret in plaintext, not even one that was replaced or deleted. */
function plaintextText({ plaintext, earlier }: AuditReport) {
  if (plaintext > 0) {
    const secrets = secretsText(plaintext);
    return l10n.t('Plaintext: {secrets}. Store the file encrypted.', { secrets });
  }
  return earlier?.resources.some(({ revisions, freed }) => revisions + freed > 0)
    ? l10n.t('Older revisions contain Secrets in plaintext. Store the file encrypted.')
    : undefined;
}

/**
 * Returns undefined if every Secret is either plaintext or an encrypted one that can be read, as far as that was
 * checked.
 */
function unprovenText({ total, plaintext, unreadable = 0, resources }: AuditReport) {
  const count = Math.max(
    unreadable,
    total - plaintext - labelled(resources).reduce((sum, part) => sum + part.count, 0),
  );
  return count > 0
    ? l10n.t('Not readable: {secrets}. They may be invalid, or encrypted with keys that you do not have.', {
        secrets: secretsText(count),
      })
    : undefined;
}

function labelled(resources: AuditReport['resources']) {
  return resources.flatMap(({ byProvider }) => byProvider).filter(({ keyName }) => keyName !== undefined);
}

function encryptedText({ unreadable = 0, resources }: AuditReport): string | undefined {
  const providers = labelled(resources);
  const count = providers.reduce((sum, part) => sum + part.count, 0) - unreadable;
  const [name = '', ...otherNames] = new Set(providers.map(({ keyName = '' }) => keyName));
  if (count <= 0) {
    return undefined;
  }
  const secrets = secretsText(count);
  if (otherNames.length > 0) {
    return l10n.t('Labeled as encrypted: {secrets}.', { secrets });
  }
  const key = nameText(name);
  return providers.some(({ verified = 0 }) => verified > 0)
    ? l10n.t('Encrypted with {key} of your EncryptionConfiguration: {secrets}.', { secrets, key })
    : l10n.t('Labeled as encrypted with {key}: {secrets}.', { secrets, key });
}

function secretsText(count: number): string {
  return count === 1 ? l10n.t('1 Secret') : l10n.t('{count} Secrets', { count: numberText(count) });
}

/** Says how old the data of a member can be that has no quorum. */
export function ageText({ status }: Pick<MemberFacts, 'status'>, newest: Pick<MemberFacts, 'status'>): string {
  const { value } = status;
  if (!value) {
    return l10n.t('The member does not report its state.');
  }
  const index = String(value.raftAppliedIndex);
  const behind = Number((newest.status.value?.raftAppliedIndex ?? 0n) - value.raftAppliedIndex);
  const position =
    behind > 0
      ? l10n.t('Applied index {index}, {behind} behind the newest member that answers.', {
          index,
          behind: numberText(behind),
        })
      : l10n.t('Applied index {index}, the newest of the members that answer.', { index });
  return value.leader === 0n ? `${position} ${l10n.t('It has no leader.')}` : position;
}
