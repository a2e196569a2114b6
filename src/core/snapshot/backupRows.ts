/**
 * Lists the files in a location of backups, with their formats and times.
 *
 * What the names, the sizes and the first bytes of files show about backups.
 */
import { dirname } from 'node:path';
import { constants, unzipSync } from 'node:zlib';
import { groupBy } from '../base/collections';
import { chooseParts, listBackupParts, listLastBackupParts, parseBackupPart } from './backupParts';
import type { FileFormat } from './fileFormat';
import { fileFormatOf } from './fileFormat';
import { digestBytes } from './snapshotDigest';

/** Enough for the format of a file, also if it is packed with gzip. */
export const backupHeadBytes = 1024;

export interface BackupFile {
  /** A path, `HOST:PATH`, or `-` for the pipe. */
  readonly location: string;
  /** Its path below the folder that was listed. It is hostile text. */
  readonly name: string;
  readonly bytes: number;
  /** Milliseconds since 1970; undefined for a pipe. */
  readonly modifiedAt: number | undefined;
  /** Its first {@link backupHeadBytes}; empty if it cannot be read. */
  readonly head: Uint8Array;
  /** True if the user has named the file itself, and not its folder. */
  readonly isNamed: boolean;
}

export type BackupFileState =
  | 'unread'
  | 'encrypted'
  | 'empty'
  | 'truncated'
  | 'unreadable'
  | 'foreign'
  | 'unrecognized'
  | 'unfinished'
  | 'incremental';

export interface BackupRow extends Pick<BackupFile, 'location' | 'name' | 'bytes'> {
  /** When it was saved, in milliseconds since 1970. */
  readonly time: number | undefined;
  readonly state: BackupFileState;
  /**
   * Whether it is meant to be a backup. A log beside the backups is not, and only the content of an archive shows it.
   */
  readonly isBackup: boolean | 'perhaps';
  /** The number of incremental backups that belong to it. `location` is then that of the last one. */
  readonly increments?: number;
}

const backupEnding =
  /(?:\.(?:db|snap|snapshot|backup)|(?:^|\/)(?:etcd-snapshot|on-demand)-.*-\d{10})(?:\.(?:gz|zst|zip|age|gpg))*$/;
/** Of etcdctl, of our schedule, and of programs that copy. */
const unfinishedName = /\.(?:part|partial|tmp)(?:\.gz)?$|(?:^|\/)incomplete\.db$/;
/** The second file of each backup of OpenShift. */
const companionName = /(?:^|\/)static_kuberesources_[^/]*$/;

/** Returns true for an incremental backup in a folder. Its name says enough, so a listing need not read it. */
export function isListedIncrement({ location, isNamed }: Pick<BackupFile, 'location' | 'isNamed'>): boolean {
  return !isNamed && parseBackupPart(location)?.isFull === false;
}

/** Returns a row for each backup and for each other file, the newest first. */
export function listBackupRows(all: readonly BackupFile[]): readonly BackupRow[] {
  const files = all.filter(file => !isListedIncrement(file));
  const series = new Set(files.filter(({ head }) => peekFormat(head) === 'database').map(nameStem));
  const rows = files.map((file): BackupRow => {
    const { location, name, bytes, isNamed } = file;
    const state = judgeFile(file);
    const isExpected =
      isNamed || parseBackupPart(name) !== undefined || backupEnding.test(name) || series.has(nameStem(file));
    const isOther = state === 'unfinished' || state === 'incremental' || companionName.test(name);
    const canBe = state === 'unread' || state === 'encrypted';
    return {
      location,
      name,
      bytes,
      time: estimateBackupTime(file),
      state,
      isBackup: !isOther && (isExpected || (canBe && 'perhaps')),
    };
  });
  return addIncrements(rows, all).sort(newestBackupFirst);
}

/** Adds the incremental backups to the row of their full one. Those without one get one row. */
function addIncrements(rows: readonly BackupRow[], files: readonly BackupFile[]): BackupRow[] {
  const byLocation = new Map(rows.map(row => [row.location, row]));
  const listed = new Map(files.filter(({ isNamed }) => !isNamed).map(file => [file.location, file]));
  for (const locations of groupBy([...listed.keys()], location => dirname(location)).values()) {
    const parts = listBackupParts(locations);
    for (const end of listLastBackupParts(parts).filter(({ isFull }) => !isFull)) {
      const [first = end, ...rest] = chooseParts({ parts, end });
      const { name = '', bytes = 0 } = listed.get(first.path) ?? {};
      const row = byLocation.get(first.path) ?? { name, bytes, state: 'incremental', isBackup: false };
      byLocation.set(first.path, { ...row, location: end.path, time: end.savedAt, increments: rest.length });
    }
  }
  return [...byLocation.values()];
}

/** A pipe has no time, and comes first. */
export function newestBackupFirst(a: BackupRow, b: BackupRow): number {
  const one = a.time ?? Number.MAX_VALUE;
  const other = b.time ?? Number.MAX_VALUE;
  return other - one || b.name.localeCompare(a.name, 'en', { numeric: true });
}

/** Returns what the names of the files of one job have in common. */
export function nameBackupSeries({ name }: Pick<BackupFile, 'name'>): string {
  return name.replaceAll(/\d+/g, '0');
}

/** A job that fails can leave its file without the ending. */
function nameStem(file: BackupFile): string {
  return nameBackupSeries(file).replace(backupEnding, '');
}

/** Returns the format of a file, or of its content if that is packed with gzip or zlib. */
export function peekFormat(head: Uint8Array): FileFormat | undefined {
  const format = fileFormatOf(head);
  if (format !== 'gzip' && format !== 'zlib') {
    return format;
  }
  try {
    return fileFormatOf(unzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }));
  } catch {
    // Opening it reports the reason.
    return format;
  }
}

const containers: ReadonlySet<FileFormat | undefined> = new Set([
  'database',
  'sqlite',
  'tar',
  'zip',
  'gzip',
  'zlib',
  'lzw',
  'zstd',
  'xz',
  'bzip2',
  'lz4',
  '7z',
] as const);

function judgeFile({ name, bytes, head, isNamed }: BackupFile): BackupFileState {
  if (!isNamed && unfinishedName.test(name)) {
    return 'unfinished';
  }
  if (head.length === 0) {
    return bytes === 0 ? 'empty' : 'unreadable';
  }
  if (fileFormatOf(head) === 'database' && bytes < readDatabaseSize(head)) {
    return 'truncated';
  }
  const format = peekFormat(head);
  if (format === 'encrypted' || (format === undefined && name.endsWith('.gpg'))) {
    return 'encrypted';
  }
  if (format === 'increments') {
    return isNamed ? 'unread' : 'incremental';
  }
  if (mayHaveUnknownFormat(head, bytes)) {
    return 'unrecognized';
  }
  return containers.has(format) && !companionName.test(name) ? 'unread' : 'foreign';
}

/** The tab. */
const firstTextByte = 9;
const minPageBytes = 4096;

/**
 * Returns true if a file can be an intact backup in a format that is not known here. A job that fails writes text, and
 * a database whose first bytes are lost still has the size of whole pages.
 */
function mayHaveUnknownFormat(head: Uint8Array, bytes: number): boolean {
  const isText = head.every(byte => byte >= firstTextByte);
  const hasWholePages = [0, digestBytes].includes(bytes % minPageBytes);
  return fileFormatOf(head) === undefined && !isText && !hasWholePages;
}

/** Positions in the first page (etcd-io/bbolt, internal/common/meta.go). */
const pageSizeAt = 24;
const pageCountAt = 56;

function readDatabaseSize(head: Uint8Array): number {
  const page = Buffer.from(head);
  return page.length < backupHeadBytes
    ? backupHeadBytes
    : page.readUInt32LE(pageSizeAt) * Number(page.readBigUInt64LE(pageCountAt));
}

const hour = 3_600_000;
/** A time without a zone can be half a day behind UTC, and a date alone a day more. */
const zoneTolerance = 13 * hour;
const dayTolerance = 37 * hour;

/**
 * Returns when a backup was probably saved, in milliseconds since 1970. A copy has the date of the copying, so a time
 * in the name counts if it is earlier.
 */
export function estimateBackupTime({ name, modifiedAt }: Pick<BackupFile, 'name' | 'modifiedAt'>): number | undefined {
  const { time, tolerance } = readTimeInName(name);
  return modifiedAt !== undefined && time + tolerance < modifiedAt ? time : modifiedAt;
}

/**
 * Returns when a backup was saved according to its name: the latest time that the name can mean, in UTC or in the time
 * zone of this machine, and how long before that it can have been. All numbers are milliseconds. Returns undefined if
 * the name has no time, or one at which the file existed already.
 * @param estimate The result of {@link estimateBackupTime}.
 */
export function findNamedSpan(
  name: string,
  estimate: number,
): { readonly end: number; readonly length: number } | undefined {
  const { time, tolerance } = readTimeInName(name);
  if (Number.isNaN(time) || time > estimate + Math.max(tolerance, hour) + hour) {
    return undefined;
  }
  const behindUtc = tolerance === 0 ? 0 : Math.max(0, new Date(time).getTimezoneOffset() * 60_000);
  const length = tolerance === dayTolerance ? 24 * hour : 0;
  return { end: time + behindUtc + length, length };
}

/** Returns true if the names of two files of one job show that the first was saved before the second. */
export function isNamedEarlier(one: Pick<BackupFile, 'name'>, other: Pick<BackupFile, 'name'>): boolean {
  const isSameSeries = nameBackupSeries(one) === nameBackupSeries(other);
  return isSameSeries && readTimeInName(one.name).time < readTimeInName(other.name).time;
}

/** `time` is NaN if there is none. */
function readTimeInName(name: string): { readonly time: number; readonly tolerance: number } {
  // k3s, RKE2 and Gardener end a name with seconds since 1970.
  const seconds = /[-_](1[5-9]\d{8})(?:\.|$)/.exec(name)?.[1];
  if (seconds) {
    return { time: Number(seconds) * 1000, tolerance: 0 };
  }
  const [, year, month, day, hours, minutes = '00', rest = '00', zone] =
    /(?<!\d)(20\d\d)-?(\d\d)-?(\d\d)(?:[T_-]?(\d\d)[:_-]?(\d\d)[:_-]?(\d\d)?(Z)?)?(?!\d)/.exec(name) ?? [];
  const time = Date.parse(`${year}-${month}-${day}T${hours ?? '00'}:${minutes}:${rest}Z`);
  if (hours === undefined) {
    return { time, tolerance: dayTolerance };
  }
  return { time, tolerance: zone ? 0 : zoneTolerance };
}
