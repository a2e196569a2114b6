import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { buildTable } from '#report/buildTable';
import { about, type ButtonAbout, type PlainButton } from '#report/buttons';
import { ageText, bytesText, numberText, shortened } from '#report/messageText';
import type { ReportSection, ReportView } from '#report/reportView';
import { againAction, exportAction, offeredActions, type ReportAction } from '#report/reportView';
import { sentencesOf } from '#report/sentences';
import { goodIfSeen, type Verdict } from '#report/verdict';
import { utcTimeText } from '../../timeSpanTexts';
import type { BackupCheck } from './backupAccess';
import { type BackupSurvey, type CheckedBackup, describeFileState, isExamined, isUsable } from './surveyBackups';

/** `openBackup` has the location of a file. */
export type BackupsButton = PlainButton<'setLocation' | 'setPki' | 'drill'> | ButtonAbout<'openBackup', string>;

const checkNames = (): Readonly<Record<BackupCheck['id'], string>> => ({
  age: l10n.t('Age'),
  integrity: l10n.t('Integrity'),
  cluster: l10n.t('Cluster'),
  size: l10n.t('Size'),
  release: l10n.t('Release'),
  alarms: l10n.t('Alarms'),
  encryption: l10n.t('Encryption keys'),
  pki: l10n.t('CA and sa.key'),
  drill: l10n.t('Drill'),
});

export function findNewest({ rows }: BackupSurvey): CheckedBackup | undefined {
  return rows.find(({ checks }) => checks.length > 0);
}

export function findNewestGood({ rows, locations }: BackupSurvey): CheckedBackup | undefined {
  return rows.find(row => isUsable(row) && (isExamined(row) || locations.length === 0));
}

/** What makes a backup unusable comes before its age. */
function findWorst({ checks }: CheckedBackup): BackupCheck | undefined {
  const bad = checks.filter(({ level }) => level === 'bad');
  return bad.find(({ id }) => id !== 'age') ?? bad[0] ?? checks.find(({ level }) => level === 'warning');
}

/** Returns the worst thing that is known about the newest backup. */
export function judgeBackups(survey: BackupSurvey): Verdict {
  const newest = findNewest(survey);
  if (!newest) {
    return survey.locations.length > 0
      ? {
          level: 'bad',
          sentence: l10n.t('There is no backup in {0}', shortened(survey.locations.join(', '))),
          detail: '',
        }
      : {
          level: 'information',
          sentence: l10n.t('It is unknown whether there is a backup'),
          detail: nameLocationText(),
        };
  }
  const worst = findWorst(newest);
  const detail = `${shortened(newest.name)}: ${worst?.sentence}`;
  if (!isUsable(newest)) {
    return {
      level: 'bad',
      sentence: l10n.t('The newest backup is not usable'),
      detail: `${detail} ${describeFallback(survey)}`,
    };
  }
  if (worst) {
    return worst.level === 'bad' && (newest.time ?? 0) <= survey.takenAt
      ? { level: 'bad', sentence: l10n.t('The newest backup is too old'), detail }
      : {
          level: worst.level === 'bad' ? 'bad' : 'warning',
          sentence: l10n.t('The newest backup needs attention'),
          detail,
        };
  }
  const unknown = newest.checks.filter(({ level }) => level === 'unknown');
  if (!isExamined(newest)) {
    const reason = unknown.find(({ id }) => id === 'integrity')?.sentence;
    return {
      level: 'information',
      sentence: l10n.t('The newest backup is not verified'),
      detail: `${labelBackup(newest, survey)}: ${reason}`,
    };
  }
  const notChecked = l10n.t('Not checked: {names}.', { names: unknown.map(({ id }) => checkNames()[id]).join(', ') });
  return goodIfSeen(
    unknown.length === 0,
    newest.checks.some(({ id }) => id === 'drill')
      ? { sentence: l10n.t('The newest backup has passed all checks'), detail: `${labelBackup(newest, survey)}.` }
      : {
          sentence: l10n.t('The newest backup is recent and intact'),
          detail: `${labelBackup(newest, survey)}. ${l10n.t('No restore was tried: a drill does that.')}`,
        },
    {
      // A job that relies on these must be able to notice that they no longer run.
      level: unknown.some(({ id }) => id === 'drill' || id === 'age') ? 'warning' : 'information',
      sentence: l10n.t('The newest backup is intact, but not everything was checked'),
      detail: `${labelBackup(newest, survey)}. ${notChecked}`,
    },
  );
}

function nameLocationText(): string {
  return l10n.t(
    'Name the folder of the backups as "backups" in the connection, or run: etcdscope snapshot check HOST:/FOLDER',
  );
}

function labelBackup({ name, time }: CheckedBackup, { takenAt }: BackupSurvey): string {
  return time === undefined ? shortened(name) : `${shortened(name)} (${ageText(time, takenAt)})`;
}

function describeFallback(survey: BackupSurvey): string {
  const good = findNewestGood(survey);
  if (good) {
    return l10n.t('The newest good one is {0}.', labelBackup(good, survey));
  }
  return survey.rows.some(row => row.isBackup && !isExamined(row))
    ? l10n.t('No good one was found, but not all older ones were read.')
    : l10n.t('There is no good one.');
}

/** Returns true if it is known whether there is a usable backup. */
export function isAnswered(survey: BackupSurvey): boolean {
  const newest = findNewest(survey);
  const hasLocation = survey.locations.length > 0;
  return newest ? isExamined(newest) || !hasLocation : hasLocation;
}

export function backupsView(survey: BackupSurvey): ReportView<BackupsButton> {
  const { locations, rows, takenAt } = survey;
  const newest = findNewest(survey);
  const good = findNewestGood(survey);
  const hasLocation = locations.length > 0;
  const lacks = (wanted: BackupCheck['id']) =>
    newest?.checks.some(({ id, level }) => id === wanted && level !== 'good');
  return {
    title: l10n.t('Backups'),
    facts: [locations.join(', ') || l10n.t('as the cluster records')],
    takenAt,
    verdict: judgeBackups(survey),
    verdictActions: [
      { id: 'setLocation', label: l10n.t('Set Location…'), isPrimary: !hasLocation },
      ...offeredActions(
        [lacks('pki'), 'setPki', l10n.t('Set Saved CA…')],
        [lacks('encryption'), 'setEncryptionConfiguration', l10n.t('Set EncryptionConfiguration…')],
        [hasLocation && newest, 'drill', l10n.t('Run a Restore Drill')],
      ),
    ],
    sections: presentItems([
      newest && checkSection(l10n.t('The Newest Backup'), newest),
      good && good !== newest && checkSection(l10n.t('The Newest Good Backup'), good),
      rows.length > 0 && listSection(survey),
    ]),
    actions: [
      { id: 'scheduleBackups', label: l10n.t('Schedule…') },
      { id: exportAction, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('Check Again'), isRefresh: true },
    ],
  };
}

const markLevel = (level: BackupCheck['level']) =>
  ({ good: '✓', warning: '▲', bad: '✕', unknown: `? ${l10n.t('Not checked')}:` })[level];

function checkSection(title: string, { location, checks }: CheckedBackup): ReportSection {
  const rows = Object.entries(checkNames()).flatMap(([id, name]) =>
    checks.filter(check => check.id === id).map(({ level, sentence }) => [[name], [`${markLevel(level)} ${sentence}`]]),
  );
  return { title, text: [{ code: location }], table: { rows } };
}

function listSection({ rows, omitted, locations }: BackupSurvey): ReportSection<BackupsButton> {
  const areFiles = locations.length > 0;
  const table = buildTable(rows, [
    {
      title: l10n.t('Name'),
      cell: ({ location, name, increments }) =>
        presentItems([
          { code: shortened(locations.length > 1 ? location : name) },
          increments ? ` ${l10n.t('+ {0} incremental', numberText(increments))}` : undefined,
        ]),
    },
    { title: l10n.t('Time'), cell: ({ time }) => (time === undefined ? '' : utcTimeText(time)) },
    { title: l10n.t('Size'), cell: ({ bytes }) => (areFiles ? bytesText(bytes) : ''), isNumber: true },
    { title: l10n.t('State'), cell: describeRow },
  ]);
  const rowActions = rows.map(({ name, location, state }): ReportAction<BackupsButton> | null =>
    areFiles && (state === 'unread' || state === 'truncated')
      ? { id: 'openBackup', label: l10n.t('Open {0}', shortened(name)), [about]: location }
      : null,
  );
  return {
    title: l10n.t('All Files'),
    ...(omitted > 0 && { text: [l10n.t('Older files that are not listed: {0}.', numberText(omitted))] }),
    table: { ...table, rowActions, actionText: l10n.t('Open') },
  };
}

function describeRow(row: CheckedBackup): string {
  const worst = findWorst({ ...row, checks: row.checks.filter(({ id }) => id !== 'age') });
  if (worst) {
    return `${markLevel(worst.level)} ${sentencesOf(worst.sentence)[0]}`;
  }
  return isExamined(row)
    ? `${markLevel('good')} ${l10n.t('Intact.')}`
    : (sentencesOf(describeFileState(row.state))[0] ?? '');
}
