/** The files in a location of backups. */

import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { constants, unzipSync } from 'node:zlib';
import { groupBy } from '../base/collections';
import { hasCode } from '../base/errors';
import { fullPath } from '../base/regularFile';
import { digestBytes } from './snapshotDescription';
import { type FileFormat, formatOf, readFormat } from './unpacking';

// A backup of gardener/etcd-backup-restore is a full snapshot, and the incremental ones after it. Their names say which
// belong together.

/**
 * Kind, first and last revision, and the time in seconds (pkg/types/snapstore.go, `GenerateSnapshotName`). The ending
 * names the compression.
 */
const partName = /^(Full|Incr)-(\d{8,18})-(\d{8,18})-(\d{1,12})(?:\.\w+)*$/;

/** A file of a store, by its name. */
export interface BackupPart {
  readonly path: string;
  readonly isFull: boolean;
  readonly first: bigint;
  readonly last: bigint;
  /** When it was saved, in milliseconds since 1970. */
  readonly savedAt: number;
}

/** The files of a store, by their last revisions, and the one with which a backup ends. */
export interface BackupStore {
  readonly parts: readonly BackupPart[];
  readonly end: BackupPart;
}

/** `afterGap` is intact as far as is known, but does not continue the parts that were used. */
export type LeftOutReason = 'corrupted' | 'unreadable' | 'contradicts' | 'afterGap';

export interface ChainPart {
  readonly path: string;
  /** Absent if it was used. */
  readonly leftOut?: LeftOutReason;
}

/** How far the parts of a backup lead. */
export interface UsedParts {
  /** In order. */
  readonly parts: readonly ChainPart[];
  /** The last revision of the parts that were used, and the number of keys that exist then. */
  readonly revision: bigint;
  readonly keys: number;
  /** When that revision was written, in milliseconds since 1970; undefined if no incremental backup records it. */
  readonly time: number | undefined;
  /** The revisions that no file has, if later parts are left out for that. */
  readonly missing: { readonly from: bigint; readonly to: bigint } | undefined;
}

/** A revision, or a time in milliseconds since 1970. */
export type Moment = { readonly revision: bigint } | { readonly time: number };

/** Returns undefined for a file with a different name. */
export function parsePart(path: string): BackupPart | undefined {
  const [, kind, first = '', last = '', seconds] = partName.exec(basename(path)) ?? [];
  if (kind === undefined) {
    return undefined;
  }
  return { path, isFull: kind === 'Full', first: BigInt(first), last: BigInt(last), savedAt: Number(seconds) * 1000 };
}

/**
 * Returns the parts among some paths in their order. A full one comes after the incremental one that ends with the same
 * revision.
 */
export function listParts(paths: readonly string[]): readonly BackupPart[] {
  return paths
    .flatMap(path => parsePart(path) ?? [])
    .sort((a, b) => Number(a.last - b.last) || Number(a.isFull) - Number(b.isFull) || a.savedAt - b.savedAt);
}

/**
 * Returns the store in a folder, or that of an incremental backup; undefined for anything else, also for a full backup,
 * which stands alone. It throws no file errors: opening the path reports them.
 */
export async function findStore(path: string): Promise<BackupStore | undefined> {
  const inFolder = await readParts(path);
  if (inFolder) {
    const end = inFolder.at(-1);
    return end && (inFolder.length > 1 || !end.isFull) ? { parts: inFolder, end } : undefined;
  }
  const named = parsePart(path);
  if (named && !named.isFull) {
    const parts = (await readParts(dirname(path))) ?? [];
    const end = parts.find(part => basename(part.path) === basename(path));
    return end ? { parts, end } : { parts: [named], end: named };
  }
  if ((await readFormat(path)).content !== 'increments') {
    return undefined;
  }
  const renamed = { path, isFull: false, first: 0n, last: 0n, savedAt: 0 };
  return { parts: [renamed], end: renamed };
}

async function readParts(folder: string): Promise<readonly BackupPart[] | undefined> {
  const names = await readdir(fullPath(folder)).catch(() => undefined);
  return names && listParts(names.map(name => join(folder, name)));
}

/**
 * Returns the parts of the backup in order: the last full one, and all incremental ones from there to the end, also if
 * one is missing between them. Without a full one, it returns those that lead to the end without a gap.
 */
export function chooseParts({ parts, end }: BackupStore): readonly BackupPart[] {
  const earlier = parts.slice(0, parts.indexOf(end) + 1);
  const fullAt = earlier.findLastIndex(({ isFull }) => isFull);
  if (fullAt >= 0) {
    return earlier.slice(fullAt);
  }
  // Backups that were saved twice overlap.
  const start = earlier.findLastIndex(({ first }, index) => first > (earlier[index - 1]?.last ?? -2n) + 1n);
  return earlier.slice(start);
}

/** Returns the store with the earliest end that reaches a moment, or as it is if none does. */
export function endStoreAt(store: BackupStore, moment: Moment): BackupStore {
  const { parts } = store;
  const usable = parts.slice(
    Math.max(
      0,
      parts.findIndex(({ isFull }) => isFull),
    ),
    parts.indexOf(store.end) + 1,
  );
  if ('revision' in moment) {
    const exact = usable.find(({ isFull, last }) => isFull && last === moment.revision);
    return { parts, end: exact ?? usable.find(({ last }) => last >= moment.revision) ?? store.end };
  }
  const at = usable.findIndex(({ savedAt }) => savedAt >= moment.time);
  // A full backup does not record when its revisions were written.
  const end = usable[at]?.isFull && at > 0 ? usable[at - 1] : usable[at];
  return { parts, end: end ?? store.end };
}

/** Returns the last part of each backup: the one before each full backup, and the last of all. */
export function listEnds(parts: readonly BackupPart[]): readonly BackupPart[] {
  return parts.filter((_, index) => parts[index + 1]?.isFull ?? true);
}

// What the names, the sizes and the first bytes of files show about backups.

/** Enough for the format of a file, also if it is packed with gzip. */
export const headBytes = 1024;

export interface StoredFile {
  /** A path, `HOST:PATH`, or `-` for the pipe. */
  readonly location: string;
  /** Its path below the folder that was listed. It is hostile text. */
  readonly name: string;
  readonly bytes: number;
  /** Milliseconds since 1970; undefined for a pipe. */
  readonly modifiedAt: number | undefined;
  /** Its first {@link headBytes}; empty if it cannot be read. */
  readonly head: Uint8Array;
  /** True if the user has named the file itself, and not its folder. */
  readonly isNamed: boolean;
}

export type FileState =
  | 'unread'
  | 'encrypted'
  | 'empty'
  | 'truncated'
  | 'unreadable'
  | 'foreign'
  | 'unrecognized'
  | 'unfinished'
  | 'incremental';

export interface BackupRow extends Pick<StoredFile, 'location' | 'name' | 'bytes'> {
  /** When it was saved, in milliseconds since 1970. */
  readonly time: number | undefined;
  readonly state: FileState;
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
export function isListedIncrement({ location, isNamed }: Pick<StoredFile, 'location' | 'isNamed'>): boolean {
  return !isNamed && parsePart(location)?.isFull === false;
}

/** Returns a row for each backup and for each other file, the newest first. */
export function listBackupRows(all: readonly StoredFile[]): readonly BackupRow[] {
  const files = all.filter(file => !isListedIncrement(file));
  const series = new Set(files.filter(({ head }) => peekFormat(head) === 'database').map(nameStem));
  const rows = files.map((file): BackupRow => {
    const { location, name, bytes, isNamed } = file;
    const state = judgeFile(file);
    const isExpected =
      isNamed || parsePart(name) !== undefined || backupEnding.test(name) || series.has(nameStem(file));
    const isOther = state === 'unfinished' || state === 'incremental' || companionName.test(name);
    const canBe = state === 'unread' || state === 'encrypted';
    return {
      location,
      name,
      bytes,
      time: findTime(file),
      state,
      isBackup: !isOther && (isExpected || (canBe && 'perhaps')),
    };
  });
  return addIncrements(rows, all).sort(newestFirst);
}

/** Adds the incremental backups to the row of their full one. Those without one get one row. */
function addIncrements(rows: readonly BackupRow[], files: readonly StoredFile[]): BackupRow[] {
  const byLocation = new Map(rows.map(row => [row.location, row]));
  const listed = new Map(files.filter(({ isNamed }) => !isNamed).map(file => [file.location, file]));
  for (const locations of groupBy([...listed.keys()], location => dirname(location)).values()) {
    const parts = listParts(locations);
    for (const end of listEnds(parts).filter(({ isFull }) => !isFull)) {
      const [first = end, ...rest] = chooseParts({ parts, end });
      const { name = '', bytes = 0 } = listed.get(first.path) ?? {};
      const row = byLocation.get(first.path) ?? { name, bytes, state: 'incremental', isBackup: false };
      byLocation.set(first.path, { ...row, location: end.path, time: end.savedAt, increments: rest.length });
    }
  }
  return [...byLocation.values()];
}

/** A pipe has no time, and comes first. */
export function newestFirst(a: BackupRow, b: BackupRow): number {
  const one = a.time ?? Number.MAX_VALUE;
  const other = b.time ?? Number.MAX_VALUE;
  return other - one || b.name.localeCompare(a.name, 'en', { numeric: true });
}

/** Returns what the names of the files of one job have in common. */
export function nameSeries({ name }: Pick<StoredFile, 'name'>): string {
  return name.replaceAll(/\d+/g, '0');
}

/** A job that fails can leave its file without the ending. */
function nameStem(file: StoredFile): string {
  return nameSeries(file).replace(backupEnding, '');
}

/** Returns the format of a file, or of its content if that is packed with gzip or zlib. */
export function peekFormat(head: Uint8Array): FileFormat | undefined {
  const format = formatOf(head);
  if (format !== 'gzip' && format !== 'zlib') {
    return format;
  }
  try {
    return formatOf(unzipSync(head, { finishFlush: constants.Z_SYNC_FLUSH }));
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

function judgeFile({ name, bytes, head, isNamed }: StoredFile): FileState {
  if (!isNamed && unfinishedName.test(name)) {
    return 'unfinished';
  }
  if (head.length === 0) {
    return bytes === 0 ? 'empty' : 'unreadable';
  }
  if (formatOf(head) === 'database' && bytes < readDatabaseSize(head)) {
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
  return formatOf(head) === undefined && !isText && !hasWholePages;
}

/** Positions in the first page (etcd-io/bbolt, internal/common/meta.go). */
const pageSizeAt = 24;
const pageCountAt = 56;

function readDatabaseSize(head: Uint8Array): number {
  const page = Buffer.from(head);
  return page.length < headBytes
    ? headBytes
    : page.readUInt32LE(pageSizeAt) * Number(page.readBigUInt64LE(pageCountAt));
}

const hour = 3_600_000;
/** A time without a zone can be half a day behind UTC, and a date alone a day more. */
const zoneTolerance = 13 * hour;
const dayTolerance = 37 * hour;

/**
 * Returns when a backup was probably saved, in milliseconds since 1970. A copy has the date of the copying, so a time in
 * the name counts if it is earlier.
 */
export function findTime({ name, modifiedAt }: Pick<StoredFile, 'name' | 'modifiedAt'>): number | undefined {
  const { time, tolerance } = readTimeInName(name);
  return modifiedAt !== undefined && time + tolerance < modifiedAt ? time : modifiedAt;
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

/** Returns what an error says about a part of a backup; undefined if it is about this machine, such as a full disk. */
export function classifyFailure(error: unknown): LeftOutReason | undefined {
  if (hasCode(error, 'file.unreadable', 'snapshot.unreadable')) {
    return 'unreadable';
  }
  if (hasCode(error, 'snapshot.notDatabase')) {
    return error.facts.format === undefined || error.facts.format === 'zeros' ? 'corrupted' : 'unreadable';
  }
  if (!hasCode(error, 'snapshot.notUnpacked')) {
    return undefined;
  }
  if (error.facts.reason === 'damaged') {
    return 'corrupted';
  }
  return error.facts.reason === 'tooLarge' ? 'unreadable' : undefined;
}
