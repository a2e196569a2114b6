/** Answers "could I restore today?" for the command, the health check and the Overview. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { hasCode, throwIfUnexpected } from '#core/base/errors';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import {
  type BackupFileState,
  type BackupRow,
  listBackupRows,
  nameBackupSeries,
  newestBackupFirst,
} from '#core/snapshot/backupRows';
import { isUnsupportedFormat } from '#core/snapshot/fileFormat';
import { bytesText, durationText } from '#report/messageText';
import type { BackupAccess, BackupCheck, Examination, Expectations, Judgment } from './backupAccess';
import { judgeFailure } from './judgeFailure';
import { readBackupRecords } from './recordedBackups';

export interface CheckedBackup extends BackupRow {
  /** Empty if nothing is known but its row. */
  readonly checks: readonly BackupCheck[];
}

export interface BackupSurvey {
  /** Empty for the records of a cluster, whose rows cannot be opened. */
  readonly locations: readonly string[];
  /** The newest first. */
  readonly rows: readonly CheckedBackup[];
  /** The number of older files that are not listed. */
  readonly omitted: number;
  /** Milliseconds since 1970. */
  readonly takenAt: number;
}

export interface SurveyRequest extends Expectations {
  /** Milliseconds. */
  readonly maxAge: number;
  /** Bytes. Larger files are only listed. */
  readonly maxReadBytes?: number;
  readonly signal: AbortSignal;
}

/**
 * If a key is missing, all backups fail, and each can take minutes. Archives that turn out to be no backups count only
 * as opened.
 */
const maxExamined = 5;
const maxOpened = 20;
/** Milliseconds by which the clocks of two machines can differ. */
const clockTolerance = 5 * 60_000;
/** A defragmentation often frees half of a database. */
const minShareOfBytes = 1 / 3;

/** Returns true if nothing but its age speaks against a backup. */
export function isUsable({ checks }: CheckedBackup): boolean {
  return !checks.some(({ id, level }) => level === 'bad' && id !== 'age');
}

function isTooOld({ checks }: CheckedBackup): boolean {
  return checks.some(({ id, level }) => id === 'age' && level === 'bad');
}

/** Returns true if it is known whether a backup is intact. */
export function isExamined({ checks }: CheckedBackup): boolean {
  return checks.some(({ id, level }) => id === 'integrity' && level !== 'unknown');
}

/**
 * Lists the backups, and reads them from the newest on, until one is usable.
 * @throws EtcdscopeError if a location cannot be listed; `cancelled`.
 */
export async function surveyBackups(
  access: BackupAccess,
  locations: readonly string[],
  request: SurveyRequest,
): Promise<BackupSurvey> {
  const takenAt = Date.now();
  const listings = [];
  // One at a time, because ssh can ask for a password.
  for (const location of new Set(locations)) {
    listings.push(await access.list(location, request.signal));
  }
  const listed = listBackupRows(listings.flatMap(({ files }) => files));
  const rows: CheckedBackup[] = [];
  const opened: CheckedBackup[] = [];
  for (const [index, row] of listed.entries()) {
    const examined = opened.filter(({ isBackup }) => isBackup);
    // The content of a usable one can be much older than its file. Then this one can be the newest.
    const isSettled = rows.some(
      each =>
        each.isBackup &&
        isUsable(each) &&
        (each.time ?? takenAt) + (isTooOld(each) ? 0 : clockTolerance) >= (row.time ?? 0),
    );
    if (!row.isBackup || isSettled || examined.length >= maxExamined || opened.length >= maxOpened) {
      rows.push({ ...row, checks: [] });
      continue;
    }
    const checked = await checkRow(access, row, listed.slice(index + 1), request);
    rows.push(checked);
    if (row.state === 'unread') {
      opened.push(checked);
    }
  }
  return {
    locations,
    rows: putNewestFirst(rows),
    omitted: listings.reduce((sum, { omitted }) => sum + omitted, 0),
    takenAt,
  };
}

/** Those that were checked stay above the others, whose times are less certain. */
function putNewestFirst(rows: readonly CheckedBackup[]): readonly CheckedBackup[] {
  const hasChecks = ({ checks }: CheckedBackup) => checks.length > 0;
  return [...rows.filter(hasChecks).sort(newestBackupFirst), ...rows.filter(row => !hasChecks(row))];
}

async function checkRow(
  access: BackupAccess,
  row: BackupRow,
  older: readonly BackupRow[],
  request: SurveyRequest,
): Promise<CheckedBackup> {
  const examination = await examineRow(access, row, request);
  if (!examination) {
    return { ...row, state: 'foreign', isBackup: false, checks: [] };
  }
  const { time = row.time, checks } = examination;
  const age = judgeAge(
    time,
    request.maxAge,
    examination.time === undefined ? l10n.t('by the name or the date of its file') : l10n.t('by its content'),
  );
  const isSizeJudged = checks.some(({ id, level }) => id === 'size' || (id === 'integrity' && level === 'bad'));
  return { ...row, time, checks: presentItems([age, ...checks, !isSizeJudged && judgeFileSize(row, older)]) };
}

/** A file in one of these states can be an intact backup. */
const undecidedStates: ReadonlySet<BackupFileState> = new Set(['encrypted', 'unreadable', 'unrecognized']);

/** Returns undefined for an archive with something else. */
async function examineRow(
  access: BackupAccess,
  row: BackupRow,
  request: SurveyRequest,
): Promise<Examination | undefined> {
  const only = (judgment: Judgment): Examination => ({ checks: [{ id: 'integrity', ...judgment }] });
  if (row.state !== 'unread') {
    return only({
      level: undecidedStates.has(row.state) ? 'unknown' : 'bad',
      sentence: describeFileState(row.state),
    });
  }
  if (row.bytes > (request.maxReadBytes ?? row.bytes)) {
    return only({ level: 'unknown', sentence: l10n.t('Its content was not read.') });
  }
  try {
    return await access.examine(row.location, request, request.signal);
  } catch (error) {
    throwIfUnexpected(error, 'cancelled');
    const { reason, format } = error.facts;
    const isForeign = reason === 'noSnapshot' || (error.code === 'snapshot.notDatabase' && !mayBeIntact(format));
    // A full disk or a lost connection says nothing about the backup.
    const isCorrupted =
      reason === 'damaged' || reason === 'noFullBackup' || hasCode(error, 'snapshot.damaged', 'snapshot.noKeyBucket');
    return isForeign && row.isBackup === 'perhaps'
      ? undefined
      : only(judgeFailure(isForeign || isCorrupted ? 'bad' : 'unknown', error));
  }
}

/** A window of zstd can be too large, and a log or the database of a different program is no damaged snapshot. */
function mayBeIntact(format: unknown): boolean {
  return isUnsupportedFormat(format) || format === 'zstd' || format === 'log' || format === 'sqlite';
}

export function describeFileState(state: BackupFileState): string {
  return {
    unread: l10n.t('Not read.'),
    encrypted: l10n.t('The file is encrypted. Decrypt it into a pipe to: etcdscope snapshot check -'),
    empty: l10n.t('The file is empty.'),
    truncated: l10n.t('The file is truncated.'),
    unreadable: l10n.t('The file cannot be read by this user.'),
    foreign: l10n.t('The file is not a snapshot of etcd.'),
    unrecognized: l10n.t(
      'The file is not recognized as an etcd snapshot. If it is encrypted or packed, check what it contains.',
    ),
    unfinished: l10n.t('The file is still being written, or was abandoned.'),
    incremental: l10n.t('The file is an incremental backup, without the full one before it.'),
  }[state];
}

function judgeAge(time: number | undefined, maxAge: number, basis: string): BackupCheck {
  const id = 'age';
  if (time === undefined) {
    return { id, level: 'unknown', sentence: l10n.t('Neither a pipe nor this content has a time.') };
  }
  const age = Date.now() - time;
  if (age < -clockTolerance) {
    return {
      id,
      level: -age > maxAge ? 'bad' : 'warning',
      sentence: l10n.t('Its time is in the future, so its age is unknown. Check the clocks.'),
    };
  }
  const texts = { age: durationText(Math.max(age, 1000)), basis, limit: durationText(maxAge) };
  return {
    id,
    level: age > maxAge ? 'bad' : 'good',
    sentence: l10n.t('It is {age} old, {basis}. The limit is {limit}.', texts),
  };
}

function judgeFileSize(row: BackupRow, older: readonly BackupRow[]): BackupCheck {
  const id = 'size';
  // Not a typical one: after etcd was replaced by an empty one, most backups are small.
  const largest = Math.max(
    0,
    ...older.filter(each => nameBackupSeries(each) === nameBackupSeries(row)).map(({ bytes }) => bytes),
  );
  if (largest === 0) {
    return { id, level: 'unknown', sentence: l10n.t('There is no cluster and no earlier backup to compare with.') };
  }
  const sizes = { size: bytesText(row.bytes), largest: bytesText(largest) };
  return row.bytes < largest * minShareOfBytes
    ? {
        id,
        level: 'warning',
        sentence: l10n.t(
          'It is suspiciously small, unless etcd was defragmented: it has {size}, and an earlier one has {largest}.',
          sizes,
        ),
      }
    : { id, level: 'good', sentence: l10n.t('It has {size}, and the largest earlier one has {largest}.', sizes) };
}

/** Like {@link surveyBackups}, from what a cluster records. @throws any error of the reader. */
export async function surveyRecords(reader: KeyspaceReader, { maxAge, signal }: SurveyRequest): Promise<BackupSurvey> {
  const rows = (await readBackupRecords(reader, signal)).map(({ name, time, hasFailed }): CheckedBackup => {
    const integrity: Judgment = hasFailed
      ? { level: 'bad', sentence: l10n.t('Saving it has failed.') }
      : { level: 'unknown', sentence: l10n.t('Its content was not read.') };
    const checks = [
      judgeAge(time, maxAge, l10n.t('as the cluster records')),
      { id: 'integrity', ...integrity } as const,
    ];
    return { location: name, name, time, bytes: 0, state: 'unread', isBackup: true, checks };
  });
  return { locations: [], rows, omitted: 0, takenAt: Date.now() };
}
