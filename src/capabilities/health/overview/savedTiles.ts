/** The tiles that show what an earlier check has found, and how long ago. */

import * as l10n from '@vscode/l10n';
import { isProblemStatus } from '#core/health/gradeStatus';
import type { KubernetesFacts } from '#core/health/healthFacts';
import { ageText, durationText, numberTexts } from '#report/messageText';
import type { ReportAction, ReportTile } from '#report/reportView';
import { withoutPeriod } from '#report/sentences';
import type { Level } from '#report/verdict';
import { levelRanks } from '#report/verdictLevels';
import { countText } from '../../encryption/audit/atRestState';
import { concernVerdict } from '../checks/concernVerdict';
import { type HealthOutcome, keysReadAt } from '../checks/healthOutcome';
import type { ResultsOfCluster, SavedCheck } from '../shared/savedResults';
import { emptyTile, type JudgedTile } from './liveTiles';

const day = 86_400_000;
/** The age in milliseconds after which a good result is no longer shown as good. */
const maxAge = 7 * day;
/** The maximum length of the figure of a tile, in characters. A longer sentence is shown below a short summary. */
const maxFigure = 24;

/**
 * Shows what the health check has found, unless Check Backups knows more. Without both, shows the last snapshot of this
 * machine.
 */
export function backupTile(
  { backup, backupCheck }: ResultsOfCluster,
  health: HealthOutcome | undefined,
  now: number,
): JudgedTile {
  const actions: readonly ReportAction[] = [
    { id: 'checkBackups', label: l10n.t('Check Backups') },
    { id: 'saveSnapshot', label: l10n.t('Back Up Now…') },
  ];
  const tile = { title: l10n.t('Backups'), actions, checks: ['backups'] } as const;
  const found = health?.kind === 'examined' ? health.facts.backups : undefined;
  const foundAt = health && found && found.status !== 'unknown' ? keysReadAt(health) : 0;
  const isSameFile =
    found?.status === 'ok' && found.newest?.isExamined === false && found.newest.name === backupCheck?.summary;
  if (backupCheck && (isSameFile || backupCheck.at > Math.max(foundAt, now - day))) {
    const level = backupCheck.level === 'bad' ? 'warning' : backupCheck.level;
    return savedTile(tile, { ...backupCheck, level, summary: undefined }, now, l10n.t('Verified'));
  }
  if (found && foundAt > 0) {
    const time = found.newest?.time;
    const shown = { ...tile, age: ageText(foundAt, now), detail: found.sentence };
    return found.status === 'ok' && time !== undefined
      ? { ...shown, level: 'information', figure: l10n.t('Saved {0}', ageText(time, now)) }
      : { ...shown, level: 'warning', figure: l10n.t('Needs attention') };
  }
  return backup ? ownBackupTile(tile, backup, now) : emptyTile(tile);
}

function ownBackupTile(tile: Pick<JudgedTile, 'title' | 'actions'>, backup: SavedCheck, now: number): JudgedTile {
  const age = now - backup.at;
  const problem = describeBackupProblem(backup, age);
  return {
    ...tile,
    level: rateOwnBackup(problem, age),
    age: l10n.t('saved from here'),
    figure: l10n.t('Saved {0}', ageText(backup.at, now)),
    detail: backup.sentence,
    ...(problem && { problem }),
  };
}

function describeBackupProblem(backup: SavedCheck, age: number): string | undefined {
  if (backup.level !== 'good') {
    return l10n.t('The last backup was saved with a warning');
  }
  return age > maxAge ? l10n.t('The last backup that was saved from here is {0} old', durationText(age)) : undefined;
}

function rateOwnBackup(problem: string | undefined, age: number): Level {
  if (problem) {
    return 'warning';
  }
  return age > day ? 'information' : 'good';
}

/**
 * Shows the audit, unless a later health check has found plaintext in its sample. A clean sample proves less than an
 * audit.
 */
export function encryptionTile(kept: ResultsOfCluster, health: HealthOutcome | undefined, now: number): JudgedTile {
  const { encryption } = kept;
  const actions: readonly ReportAction[] = [{ id: 'auditEncryption', label: l10n.t('Audit…') }];
  const tile = { title: l10n.t('Encryption'), actions, checks: ['secretsEncryption'] } as const;
  const facts = health?.kind === 'examined' ? health.facts : undefined;
  const { count = 0, sampled = 0, plaintext = 0 } = facts?.kubernetes?.value?.secrets ?? {};
  const lag = (facts?.keysReadAt ?? facts?.takenAt ?? 0) - (encryption?.at ?? 0);
  // The check that follows each audit usually knows nothing new.
  const isRecounted = sampled === count && lag > 60_000;
  const isAuditBetter = encryption && (plaintext === 0 || (encryption.level === 'bad' && !isRecounted) || lag < 0);
  const earlier =
    health?.kind === 'examined' ? health.report.checks.find(check => check.id === 'secretsEncryption') : undefined;
  if (earlier?.measured && earlier.foundAt !== undefined && earlier.foundAt > (encryption?.at ?? 0)) {
    return { ...tile, ...countedSecrets(earlier.measured), age: ageText(earlier.foundAt, now) };
  }
  if (!facts || sampled === 0 || isAuditBetter) {
    const saved = savedTile(tile, encryption, now);
    // The sentence about plaintext only repeats the figure.
    return encryption?.summary && saved.level === 'bad' && (plaintext > 0 || sampled === 0)
      ? { ...saved, detail: '' }
      : saved;
  }
  return {
    ...tile,
    ...countedSecrets({ count, sampled, plaintext }),
    age: ageText(facts.keysReadAt ?? facts.takenAt, now),
  };
}

/** It has no `problem`, because the health check already reports plaintext. */
function countedSecrets({
  count,
  sampled,
  plaintext,
}: KubernetesFacts['secrets']): Pick<JudgedTile, 'level' | 'figure' | 'detail'> {
  const counts = numberTexts({ count, sampled, plaintext });
  const detail = l10n.t('{sampled} of {count} Secrets were checked', counts);
  if (plaintext === 0) {
    return { level: 'information', figure: l10n.t('No plaintext found'), detail };
  }
  const figure =
    sampled < count ? l10n.t('At least {plaintext} in plaintext', counts) : l10n.t('{plaintext} in plaintext', counts);
  return { level: 'bad', figure, detail: '' };
}

/**
 * Returns the result that replaces a saved audit if a later health check has read all Secrets, and found a different
 * number in plaintext.
 */
export function recountedAudit({ encryption }: ResultsOfCluster, health: HealthOutcome): SavedCheck | undefined {
  const secrets = health.kind === 'examined' ? health.facts.kubernetes?.value?.secrets : undefined;
  const at = keysReadAt(health);
  if (!encryption || at <= encryption.at || !secrets?.plaintext || secrets.sampled !== secrets.count) {
    return undefined;
  }
  const { plaintext } = secrets;
  const summary = l10n.t('{objects} in plaintext', { objects: countText(plaintext, 'secrets') });
  return plaintext === (encryption.plaintextSecrets ?? plaintext)
    ? undefined
    : { level: 'bad', sentence: summary, summary, plaintextSecrets: plaintext, at };
}

export function upgradesTile(
  kept: ResultsOfCluster,
  has: { readonly kubernetes: boolean; readonly etcd: boolean },
  now: number,
): JudgedTile {
  const checks = [
    { id: 'checkKubernetesUpgrade', name: 'Kubernetes', result: kept.kubernetesUpgrade, applies: has.kubernetes },
    { id: 'checkEtcdUpgrade', name: 'etcd', result: kept.etcdUpgrade, applies: has.etcd },
  ] as const;
  const applying = checks.filter(({ applies }) => applies);
  const [worst] = applying
    .flatMap(({ id, name, result }) => (result ? [{ ...result, id, sentence: `${name}: ${result.sentence}` }] : []))
    .sort((a, b) => levelRanks[a.level] - levelRanks[b.level] || a.at - b.at);
  const actions = worst ? [{ id: worst.id, label: l10n.t('Check Again…') }] : [];
  const tile = savedTile({ title: l10n.t('Upgrades'), actions }, worst, now);
  return {
    ...tile,
    // An obstacle to a later upgrade is no emergency.
    level: tile.level === 'bad' ? 'warning' : tile.level,
    isRare: true,
    unchecked: applying
      .filter(({ result }) => !result)
      .map(({ id, name }) => ({ id, label: l10n.t('{0} Upgrade', name) })),
  };
}

/** Shows the last search, unless a later health check has found objects that cannot be listed or deleted. */
export function leftoversTile(
  { leftovers }: ResultsOfCluster,
  health: HealthOutcome | undefined,
  now: number,
): JudgedTile {
  const actions: readonly ReportAction[] = [{ id: 'findLeftovers', label: l10n.t('Find Leftovers') }];
  const tile = { title: l10n.t('Leftovers'), actions, checks: ['undecodableObjects', 'stuckDeletions'] } as const;
  const report = health?.kind === 'examined' && keysReadAt(health) > (leftovers?.at ?? 0) ? health.report : undefined;
  const concern = report?.checks.find(
    ({ id, status }) => tile.checks.some(each => each === id) && isProblemStatus(status),
  );
  const found =
    report && concern
      ? { ...concernVerdict(concern, { level: 'information', sentence: '', detail: '' }, ''), at: report.takenAt }
      : leftovers;
  return { ...savedTile(tile, found, now), isRare: true };
}

/**
 * Returns the tile of a saved result.
 * @param goodFigure For a good result whose sentence is too long.
 */
function savedTile(
  tile: Pick<JudgedTile, 'title' | 'actions' | 'checks'>,
  result: SavedCheck | undefined,
  now: number,
  goodFigure?: string,
): JudgedTile {
  if (!result) {
    return emptyTile(tile);
  }
  const { sentence, summary, at } = result;
  const needsAttention = result.level === 'bad' || result.level === 'warning';
  const level: ReportTile['level'] = result.level === 'good' && now - at > maxAge ? 'information' : result.level;
  const age = ageText(at, now);
  const standIn = result.level === 'good' ? goodFigure : undefined;
  const figure = summary ?? (sentence.length <= maxFigure ? sentence : standIn);
  return {
    ...tile,
    level,
    age,
    figure: figure ?? (needsAttention ? l10n.t('Needs attention') : l10n.t('Checked')),
    detail: figure === sentence ? '' : sentence,
    ...(needsAttention && { problem: `${withoutPeriod(sentence)} (${tile.title}, ${age})` }),
  };
}
