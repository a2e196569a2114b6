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
import { listUnsettled } from './requiredChecks';
import {
  type BackupSurvey,
  type CheckedBackup,
  describeFileState,
  isExamined,
  isUsable,
  nameLocationText,
} from './surveyBackups';

/** `openBackup` has the location of a file. */
export type BackupsButton = PlainButton<'setLocation' | 'setPki' | 'drill'> | ButtonAbout<'openBackup', string>;

const checkNames = (): Readonly<Record<BackupCheck['id'], string>> => ({
  newest: l10n.t('Newer backups'),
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

/** Returns the newest backup that was read, and that nothing but its age speaks against. */
function findNewestIntact({ rows }: BackupSurvey): CheckedBackup | undefined {
  return rows.find(row => isUsable(row) && isExamined(row));
}

/** Returns the newest backup that has passed all required checks of its content. */
export function findNewestGood({ rows }: BackupSurvey): CheckedBackup | undefined {
  const isSettled = (row: CheckedBackup) => listUnsettled(row).every(({ id }) => id === 'age' || id === 'newest');
  return rows.find(row => isUsable(row) && isExamined(row) && isSettled(row));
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
  if (worst?.level === 'bad') {
    const isInFuture = (newest.time ?? 0) > survey.takenAt;
    const sentence = isInFuture ? l10n.t('The newest backup needs attention') : l10n.t('The newest backup is too old');
    return { level: 'bad', sentence, detail };
  }
  if (!isExamined(newest)) {
    const reason = newest.checks.find(({ id }) => id === 'integrity')?.sentence;
    return {
      level: 'information',
      sentence: l10n.t('The newest backup is not verified'),
      detail: `${labelBackup(newest, survey)}: ${reason}`,
    };
  }
  const [unsettled] = listUnsettled(newest);
  if (unsettled) {
    return {
      level: 'warning',
      sentence: describeUnsettled(unsettled),
      detail: `${labelBackup(newest, survey)}: ${unsettled.sentence}`,
    };
  }
  const keys = newest.checks.find(({ id, level }) => id === 'encryption' && level === 'unknown');
  if (worst) {
    const sentence =
      keys && !keys.isPartial
        ? l10n.t('The newest backup needs attention, and its encryption keys were not checked')
        : l10n.t('The newest backup needs attention');
    return { level: 'warning', sentence, detail };
  }
  const unknown = newest.checks.filter(({ level }) => level === 'unknown');
  return goodIfSeen(
    unknown.length === 0,
    newest.checks.some(({ id }) => id === 'drill')
      ? { sentence: l10n.t('The newest backup has passed all checks'), detail: `${labelBackup(newest, survey)}.` }
      : {
          sentence: l10n.t('The newest backup is recent and intact'),
          detail: `${labelBackup(newest, survey)}. ${l10n.t('No restore was tried: a drill does that.')}`,
        },
    {
      level: 'information',
      sentence: describeOptional(keys),
      detail: presentItems([`${labelBackup(newest, survey)}.`, listNotChecked(unknown)]).join(' '),
    },
  );
}

/** Returns the headline for a required check that has no result. */
function describeUnsettled({ id }: BackupCheck): string {
  const sentences: Partial<Record<BackupCheck['id'], string>> = {
    newest: l10n.t('It is unknown which backup is the newest'),
    age: l10n.t('The newest backup is intact, but its age is unknown'),
    cluster: l10n.t('The newest backup is intact, but it could not be compared with the cluster'),
    size: l10n.t('The newest backup is intact, but its size could not be compared with the cluster'),
    encryption: l10n.t('The newest backup is intact, but it is unknown whether the API servers can read it'),
    drill: l10n.t('The newest backup is intact, but the drill did not run'),
  };
  return sentences[id] ?? l10n.t('The newest backup is intact, but a requested check did not run');
}

/** Returns the headline for checks that nobody has asked for. @param keys The check of the keys, if it is among them. */
function describeOptional(keys: BackupCheck | undefined): string {
  if (!keys) {
    return l10n.t('The newest backup is intact, but not everything was checked');
  }
  return keys.isPartial
    ? l10n.t('The newest backup is intact, but its encryption keys were only partly checked')
    : l10n.t('The newest backup is intact, but its encryption keys were not checked');
}

function listNotChecked(unknown: readonly BackupCheck[]): string | undefined {
  const names = unknown.filter(({ isPartial }) => !isPartial).map(({ id }) => checkNames()[id]);
  return names.length > 0 ? l10n.t('Not checked: {names}.', { names: names.join(', ') }) : undefined;
}

/** Returns true unless only the date of its file says how old a backup is. */
export function hasKnownAge({ checks, isCurrent }: CheckedBackup): boolean {
  return !isCurrent && !checks.some(({ id, level }) => id === 'age' && level === 'unknown');
}

function labelBackup(row: CheckedBackup, { takenAt }: BackupSurvey): string {
  const { name, time } = row;
  return time === undefined || !hasKnownAge(row) ? shortened(name) : `${shortened(name)} (${ageText(time, takenAt)})`;
}

function describeFallback(survey: BackupSurvey): string {
  const good = findNewestGood(survey);
  if (good) {
    return l10n.t('The newest good one is {0}.', labelBackup(good, survey));
  }
  const intact = findNewestIntact(survey);
  if (intact) {
    return l10n.t('The newest intact one is {0}, but not all of its checks have run.', labelBackup(intact, survey));
  }
  return survey.rows.some(row => row.isBackup && !isExamined(row))
    ? l10n.t('No good one was found, but not all older ones were read.')
    : l10n.t('There is no good one.');
}

/** Returns why it is unknown whether the newest backup passes, as sentences; empty if that is known. */
export function listOpenQuestions(survey: BackupSurvey): readonly string[] {
  const newest = findNewest(survey);
  if (!newest) {
    return survey.locations.length > 0 ? [] : [judgeBackups(survey).sentence];
  }
  return listUnsettled(newest).map(({ sentence }) => sentence);
}

export function backupsView(survey: BackupSurvey): ReportView<BackupsButton> {
  const { locations, rows, takenAt } = survey;
  const newest = findNewest(survey);
  const good = findNewestGood(survey);
  const fallback = good ?? findNewestIntact(survey);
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
      fallback &&
        fallback !== newest &&
        checkSection(good ? l10n.t('The Newest Good Backup') : l10n.t('The Newest Intact Backup'), fallback),
      rows.length > 0 && listSection(survey),
    ]),
    actions: [
      { id: 'scheduleBackups', label: l10n.t('Schedule…') },
      { id: exportAction, label: l10n.t('Export…') },
      { id: againAction, label: l10n.t('Check Again'), isRefresh: true },
    ],
  };
}

function markCheck({ level, isPartial }: Pick<BackupCheck, 'level' | 'isPartial'>): string {
  const unknown = isPartial ? l10n.t('Partly checked') : l10n.t('Not checked');
  return { good: '✓', warning: '▲', bad: '✕', unknown: `? ${unknown}:` }[level];
}

function checkSection(title: string, { location, checks }: CheckedBackup): ReportSection {
  const rows = Object.entries(checkNames()).flatMap(([id, name]) =>
    checks.filter(check => check.id === id).map(check => [[name], [`${markCheck(check)} ${check.sentence}`]]),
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
    return `${markCheck(worst)} ${sentencesOf(worst.sentence)[0]}`;
  }
  return isExamined(row)
    ? `${markCheck({ level: 'good' })} ${l10n.t('Intact.')}`
    : (sentencesOf(describeFileState(row.state))[0] ?? '');
}
