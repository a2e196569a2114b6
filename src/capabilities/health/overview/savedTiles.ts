/** The tiles that show what an earlier check has found, and how long ago. */

import * as l10n from '@vscode/l10n';
import { isProblemStatus } from '#core/health/gradeStatus';
import { ageText, durationText, numberTexts } from '#report/messageText';
import type { ReportAction, ReportTile } from '#report/reportView';
import { withoutPeriod } from '#report/sentences';
import type { Level } from '#report/verdict';
import { levelRanks } from '#report/verdictLevels';
import { describeOtherProblems } from '../../encryption/audit/currentAudit';
import { findAuditChange } from '../../encryption/shared/auditChange';
import type { SecretsReading } from '../../encryption/shared/secretsReading';
import { concernVerdict } from '../checks/concernVerdict';
import { type HealthOutcome, takenAtOf } from '../checks/healthOutcome';
import { secretsText } from '../checks/texts/kubernetesTexts';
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
  const foundAt = health && (found?.newest || found?.status === 'warning') ? takenAtOf(health) : 0;
  const newest = found?.status === 'warning' ? undefined : found?.newest;
  // A job can write each backup to the same name.
  const isSameFile =
    newest?.isExamined === false &&
    newest.name === backupCheck?.summary &&
    (newest.time ?? Number.POSITIVE_INFINITY) <= backupCheck.at;
  if (backupCheck && (isSameFile || backupCheck.at > Math.max(foundAt, now - day))) {
    const level = backupCheck.level === 'bad' ? 'warning' : backupCheck.level;
    return savedTile(tile, { ...backupCheck, level, summary: undefined }, now, l10n.t('Verified'));
  }
  if (found && foundAt > 0) {
    const shown = { ...tile, age: ageText(foundAt, now), detail: found.sentence };
    if (!newest) {
      return { ...shown, level: 'warning', figure: l10n.t('Needs attention') };
    }
    const figure = newest.time === undefined ? l10n.t('Found') : l10n.t('Saved {0}', ageText(newest.time, now));
    return { ...shown, level: 'information', figure };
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

/** Shows the Secrets in plaintext, if there are any. Otherwise, it shows the audit, which proves more than a label. */
export function encryptionTile(
  { encryption: audit }: ResultsOfCluster,
  secrets: SecretsReading | undefined,
  now: number,
): JudgedTile {
  const actions: readonly ReportAction[] = [{ id: 'auditEncryption', label: l10n.t('Audit…') }];
  const tile = { title: l10n.t('Encryption'), actions, checks: ['secretsEncryption'] } as const;
  const isBehind = audit?.level === 'good' && secrets !== undefined && findAuditChange(audit, secrets) !== 'none';
  if (!secrets || (secrets.plaintext === 0 && audit && !audit.isOutdated && !isBehind)) {
    return savedTile(tile, audit?.isOutdated ? undefined : audit, now);
  }
  const { count, sampled, plaintext, isLive, at } = secrets;
  const read = { ...tile, age: isLive ? l10n.t('live') : ageText(at, now), readAt: isLive ? now : at };
  const sentence = secretsText({ ...secrets, hasEncrypted: plaintext < sampled });
  if (plaintext > 0) {
    const counts = numberTexts({ plaintext });
    const figure =
      sampled < count
        ? l10n.t('At least {plaintext} in plaintext', counts)
        : l10n.t('{plaintext} in plaintext', counts);
    return { ...read, level: 'bad', figure, detail: sentence, problem: sentence };
  }
  if (audit?.otherProblems !== undefined) {
    return savedTile(
      tile,
      { level: audit.level, sentence: describeOtherProblems(audit.otherProblems), at: audit.at },
      now,
    );
  }
  return sampled === 0 && count > 0
    ? emptyTile(tile)
    : { ...read, level: 'information', figure: l10n.t('No plaintext found'), detail: sentence };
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
  const report = health?.kind === 'examined' && takenAtOf(health) > (leftovers?.at ?? 0) ? health.report : undefined;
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
    readAt: at,
    figure: figure ?? (needsAttention ? l10n.t('Needs attention') : l10n.t('Checked')),
    detail: figure === sentence ? '' : sentence,
    ...(needsAttention && { problem: `${withoutPeriod(sentence)} (${tile.title}, ${age})` }),
  };
}
