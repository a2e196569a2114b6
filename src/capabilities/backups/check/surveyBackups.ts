/** Answers "could I restore today?" for the command, the health check and the Overview. */

import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { hasCode, throwIfUnexpected } from '#core/base/errors';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import {
  type BackupFile,
  type BackupFileState,
  type BackupRow,
  isListedIncrement,
  isNamedEarlier,
  listBackupRows,
  nameBackupSeries,
  newestBackupFirst,
} from '#core/snapshot/backupRows';
import { isUnsupportedFormat } from '#core/snapshot/fileFormat';
import { bytesText, shortened } from '#report/messageText';
import type { BackupAccess, BackupCheck, Examination, Expectations, Judgment } from './backupAccess';
import { clockTolerance, isRecentByName, judgeAge, judgeAgeOfFile } from './judgeAge';
import { judgeFailure } from './judgeFailure';
import { readBackupRecords } from './recordedBackups';
import { markRequired } from './requiredChecks';

export interface CheckedBackup extends BackupRow {
  /** Empty if nothing is known but its row. */
  readonly checks: readonly BackupCheck[];
  /** True if the cluster has not changed since. Its `time` is then only the date of its file. */
  readonly isCurrent?: boolean;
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
  /** Receives a sentence for each of several locations that has no files. */
  readonly warn?: ((sentence: string) => void) | undefined;
  readonly signal: AbortSignal;
}

/**
 * If a key is missing, all backups fail, and each can take minutes. Archives that turn out to be no backups count only
 * as opened.
 */
const maxExamined = 5;
const maxOpened = 20;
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
    const listing = await access.list(location, request.signal);
    if (listing.files.length === 0 && locations.length > 1) {
      request.warn?.(l10n.t('{0} has no backups.', shortened(location)));
    }
    listings.push(listing);
  }
  const listed = listBackupRows(listings.flatMap(({ files }) => files));
  const rows: CheckedBackup[] = [];
  const opened: CheckedBackup[] = [];
  let hasSkipped = false;
  for (const [index, row] of listed.entries()) {
    const examined = opened.filter(({ isBackup }) => isBackup);
    const isCandidate = row.isBackup && !rows.some(each => isKnownToBeNewer(each, row, takenAt));
    const isOverLimit = examined.length >= maxExamined || opened.length >= maxOpened;
    if (!isCandidate || isOverLimit) {
      hasSkipped ||= isCandidate;
      rows.push({ ...row, checks: [] });
      continue;
    }
    const checked = await checkRow(access, row, listed.slice(index + 1), request);
    rows.push(checked);
    if (row.state === 'unread') {
      opened.push(checked);
    }
  }
  const [newest, ...others] = putNewestFirst(rows);
  const isInDoubt = newest && (hasSkipped || listings.some(listing => mayOmitNewer(listing, newest, takenAt)));
  const checked = presentItems([isInDoubt ? doubtNewest(newest) : newest, ...others]);
  return {
    locations,
    rows: checked.map(row => ({ ...row, checks: markRequired(row.checks, request) })),
    omitted: listings.reduce((sum, { omitted }) => sum + omitted, 0),
    takenAt,
  };
}

/** The content of a usable backup can be much older than its file. Then a file with an earlier date can be newer. */
function isKnownToBeNewer(checked: CheckedBackup, other: Pick<BackupRow, 'name' | 'time'>, now: number): boolean {
  if (!checked.isBackup || checked.checks.length === 0 || !isUsable(checked)) {
    return false;
  }
  const latest = (checked.time ?? now) + (isTooOld(checked) ? 0 : clockTolerance);
  return latest >= (other.time ?? 0) || (!isTooOld(checked) && isNamedEarlier(other, checked));
}

/** A listing omits the files with the earliest dates. After a copy, these need not be the oldest backups. */
function mayOmitNewer(
  { files, omitted }: { readonly files: readonly BackupFile[]; readonly omitted: number },
  newest: CheckedBackup,
  now: number,
): boolean {
  const dates = files.filter(file => !isListedIncrement(file)).map(({ modifiedAt }) => modifiedAt ?? now);
  return omitted > 0 && !isKnownToBeNewer(newest, { name: '', time: Math.min(...dates) }, now);
}

function doubtNewest(row: CheckedBackup): CheckedBackup {
  if (row.checks.length === 0 || !isUsable(row)) {
    return row;
  }
  const sentence = l10n.t(
    'A file that was not read can be a newer backup, because the dates of the files are later than their content. Name the newest file itself, or keep the dates when you copy backups, as cp -p does.',
  );
  return { ...row, checks: [{ id: 'newest', level: 'unknown', sentence }, ...row.checks] };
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
  const { time = row.time } = examination;
  const checks = examination.checks.filter(({ id }) => id !== 'age');
  const age = judgeAgeOfFile(row, examination, request.maxAge);
  const isCurrent = examination.checks.includes(age);
  const isSizeJudged = checks.some(({ id, level }) => id === 'size' || (id === 'integrity' && level === 'bad'));
  return {
    ...row,
    time,
    isCurrent,
    checks: presentItems([age, ...checks, !isSizeJudged && judgeFileSize(row, older)]),
  };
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
    const needsTime = !isRecentByName(row, request.maxAge);
    return await access.examine(row.location, { ...request, needsTime }, request.signal);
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

export function nameLocationText(): string {
  return l10n.t(
    'Name the folder of the backups as "backups" in the connection, or run: etcdscope snapshot check HOST:/FOLDER',
  );
}

/** Like {@link surveyBackups}, from what a cluster records. @throws any error of the reader. */
export async function surveyRecords(reader: KeyspaceReader, request: SurveyRequest): Promise<BackupSurvey> {
  const { maxAge, signal } = request;
  const rows = (await readBackupRecords(reader, signal)).map(({ name, time, hasFailed }): CheckedBackup => {
    const integrity: Judgment = hasFailed
      ? { level: 'bad', sentence: l10n.t('Saving it has failed.') }
      : { level: 'unknown', sentence: `${l10n.t('Its content was not read.')} ${nameLocationText()}` };
    const checks = [
      judgeAge(time, maxAge, l10n.t('as the cluster records')),
      { id: 'integrity', ...integrity } as const,
    ];
    return {
      location: name,
      name,
      time,
      bytes: 0,
      state: 'unread',
      isBackup: true,
      checks: markRequired(checks, request),
    };
  });
  return { locations: [], rows, omitted: 0, takenAt: Date.now() };
}
