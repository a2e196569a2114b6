/** Opens a write-ahead log, or a chain of incremental backups, as a keyspace. */

import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { presentItems } from '../base/collections';
import { hasCode, throwUnless } from '../base/errors';
import { fullPath, type OpenFile, openRegularFile, statRegularFile } from '../base/regularFile';
import type { KeyRevision } from '../keyspace/liveHistory';
import type { ChainPart } from './backupParts';
import { IndexedStore, namingPath } from './internal/indexedStore';
import { KeyIndex } from './internal/keyIndex/keyIndex';
import type { EntryGap } from './internal/wal/logEntries';
import { LoggedValues, type ValueFiles } from './internal/wal/loggedValues';
import { maxCompared } from './internal/wal/replay';
import type { LogProblems, ReplayedLog } from './internal/wal/replayLog';
import type { UnconfirmedWrites } from './internal/wal/unconfirmedWrites';
import { findLogFolder, type SegmentNames, segmentsIn } from './logFiles';
import { openForReading } from './openSnapshot';
import type { BackupChain } from './rebuildAccount';
import { type JobOptions, runInThread, runJob } from './runJob';
import type { SnapshotDescription } from './snapshotDescription';

/** A revision with its approximate time, see {@link LogReport.times}. */
export interface DatedRevision {
  readonly revision: bigint;
  readonly time: Date;
}

/** How far a log reaches, and how reliable it is. */
export interface LogReport {
  /** Present for incremental backups, which have the same content. */
  readonly chain?: BackupChain;
  /** The oldest and the newest readable revision. */
  readonly firstRevision: bigint;
  readonly lastRevision: bigint;
  /** The first and the last of `times`. */
  readonly from?: Date;
  readonly to?: Date;
  /**
   * Revisions with a known time, oldest first: entries have none, but etcd finishes files. The times are wrong if the
   * files were copied without their modification times.
   */
  readonly times: readonly DatedRevision[];
  /**
   * The number of changes after the first revision that are certain, and of those whose revisions can differ by a few.
   */
  readonly certain: number;
  readonly likely: number;
  /** What is missing before the readable part of the log. */
  readonly gaps: readonly EntryGap[];
  /** Writes at its end that may not have been committed, and are missing for that reason. */
  readonly unconfirmed?: UnconfirmedWrites;
  readonly problems: LogProblems & {
    /** The number of older files that were not read, because one after them is missing. */
    readonly omittedFiles: number;
  };
}

/**
 * The keyspace of a member at any revision that its write-ahead log reaches, and the history of each key. Use
 * `openWriteAheadLog`.
 */
export class WriteAheadLog extends IndexedStore {
  protected readonly records: LoggedValues;
  readonly report: LogReport;
  /** For each of the last revisions its time, or NaN. */
  private readonly recorded: Float64Array;

  constructor(
    path: string,
    private readonly log: ReplayedLog,
    files: ValueFiles,
    {
      times,
      omittedFiles,
      chain,
      recorded = new Float64Array(0),
    }: Pick<LogReport, 'times' | 'chain'> & { readonly omittedFiles: number; readonly recorded?: Float64Array },
    release: () => Promise<void>,
  ) {
    const index = new KeyIndex(log.index);
    super(path, index, release);
    this.recorded = recorded;
    this.records = new LoggedValues(index, log, files);
    const first = times[0];
    const last = times.at(-1);
    const firstChange = index.rowsUpTo(this.compactRevision);
    const likely = this.log.isLikely.subarray(firstChange).reduce((sum, flag) => sum + flag, 0);
    this.report = {
      ...(chain && { chain }),
      firstRevision: this.compactRevision > 0n ? this.compactRevision : 1n,
      lastRevision: this.revision,
      ...(first && last && { from: first.time, to: last.time }),
      times,
      certain: log.isLikely.length - firstChange - likely,
      likely,
      gaps: log.gaps,
      ...(log.unconfirmed && { unconfirmed: log.unconfirmed }),
      problems: { ...log.problems, omittedFiles },
    };
  }

  recordedTimeOf(revision: bigint): number | undefined {
    return this.recorded[this.recorded.length - 1 - Number(this.revision - revision)] || undefined;
  }

  /** The ID of the cluster that wrote the log; 0n if unknown. */
  get clusterId(): bigint {
    return this.log.clusterId;
  }

  get isIncomplete(): boolean {
    return this.log.completeSince === undefined;
  }

  override get completeSince(): bigint {
    return this.log.completeSince ?? 0n;
  }

  protected override marksOf(row: number): Pick<KeyRevision, 'isLikely' | 'isValueMissing'> {
    return { ...(this.isLikely(row) && { isLikely: true }), ...(this.lacksValue(row) && { isValueMissing: true }) };
  }

  protected override isLikely(row: number): boolean {
    return this.log.isLikely[row] === 1;
  }

  protected override lacksValue(row: number): boolean {
    return !this.records.hasValue(row);
  }
}

/** Additional files that complete a write-ahead log. */
export interface WriteAheadLogOptions extends Omit<JobOptions, 'isSequential'> {
  /**
   * Snapshots, or `db` files of members, for what was written before the log begins. The `db` file beside the log is
   * always used.
   */
  readonly databases?: readonly string[];
  /** Logs of other members of the cluster, for what the log itself has lost. Their `db` files are used as well. */
  readonly logs?: readonly string[];
}

/**
 * The name of a file that dates an entry: its term and its index (etcd-io/etcd,
 * server/etcdserver/api/snap/snapshotter.go).
 */
const stateName = /^[0-9a-f]{16}-([0-9a-f]{16})\.snap$/;

/**
 * Opens a copy of a member's write-ahead log and replays it.
 * @param path The data directory, its folder `member`, or the folder of the log itself.
 * @throws EtcdscopeError `file.unreadable`, also with the reason `noLog` if there is no log; `snapshot.unreadable`,
 * `snapshot.tooLarge`, `cancelled`.
 */
export async function openWriteAheadLog(
  path: string,
  { databases = [], logs = [], ...options }: WriteAheadLogOptions = {},
): Promise<WriteAheadLog> {
  const folder = await findLogFolder(path);
  const states = join(dirname(folder), 'snap');
  const folders = [folder, ...(await Promise.all(logs.map(findLogFolder)))];
  const found = await Promise.all(folders.map(segmentsIn));
  const [own] = found as [SegmentNames];
  const opened: OpenFile[] = [];
  const release = async () => {
    await Promise.all(opened.map(({ handle }) => handle.close()));
  };
  return await namingPath(path, async () => {
    try {
      for (const database of databases) {
        opened.push(await openForReading(database));
      }
      const beside: (readonly OpenFile[])[] = [];
      for (const each of folders) {
        beside.push(await openIfThere(join(dirname(each), 'snap', 'db')));
        opened.push(...(beside.at(-1) ?? []));
      }
      const databaseFiles = opened.slice();
      for (const [at, { consecutive }] of found.entries()) {
        for (const name of consecutive) {
          opened.push(await openRegularFile(join(folders[at] as string, name)));
        }
      }
      const segments = opened.slice(databaseFiles.length);
      const dated = await datedIndexes(states);
      const input = {
        databases: databaseFiles.map(jobFile),
        ownDatabase: beside[0]?.length ? databases.length : -1,
        segments: segments.map(jobFile),
        logs: found.map(({ consecutive }) => consecutive.length),
        fileSize: opened.reduce((sum, { size }) => sum + size, 0),
        indexes: dated.map(({ index }) => index),
      };
      const log = await runJob('log', input, options).catch((error: unknown) => {
        // A small log that is too much work for this thread. A separate one has a different limit.
        if (hasCode(error, 'snapshot.tooLarge') && error.facts.limit === maxCompared) {
          return runInThread('log', input, options);
        }
        throw error;
      });
      const files = {
        databases: databaseFiles.map(({ handle }) => handle),
        segments: segments.map(({ handle }) => handle),
      };
      const times = await datedRevisions(log, segments.slice(0, own.consecutive.length), dated);
      const omittedFiles = log.isCompleted ? 0 : own.names.length - own.consecutive.length;
      return new WriteAheadLog(path, log, files, { times, omittedFiles }, release);
    } catch (error) {
      await release();
      throw error;
    }
  });
}

function jobFile({ handle, size }: OpenFile): { readonly file: number; readonly fileSize: number } {
  return { file: handle.fd, fileSize: size };
}

async function openIfThere(path: string): Promise<readonly OpenFile[]> {
  try {
    return [await openRegularFile(path)];
  } catch (error) {
    throwUnless(error, 'file.unreadable');
    return [];
  }
}

interface DatedIndex {
  readonly index: number;
  readonly time: Date;
}

/** Returns the Raft indexes at which the member saved its state. The folder can be missing in a copy. */
async function datedIndexes(folder: string): Promise<readonly DatedIndex[]> {
  const names = await readdir(fullPath(folder)).catch((): string[] => []);
  const dated: DatedIndex[] = [];
  for (const name of names) {
    const index = stateName.exec(name)?.[1];
    if (index !== undefined) {
      dated.push({ index: Number.parseInt(index, 16), time: (await statRegularFile(join(folder, name))).mtime });
    }
  }
  return dated;
}

/** etcd writes to a file of the log for the last time with its last entry. */
async function datedRevisions(
  { segmentRevisions, indexRevisions }: ReplayedLog,
  segments: readonly OpenFile[],
  dated: readonly DatedIndex[],
): Promise<readonly DatedRevision[]> {
  const times = dated.map(({ time }, at) => ({ revision: indexRevisions[at] ?? 0n, time }));
  for (const [at, { handle }] of segments.entries()) {
    times.push({ revision: segmentRevisions[at] ?? 0n, time: (await handle.stat()).mtime });
  }
  return times.filter(({ revision }) => revision > 0n).sort((a, b) => Number(a.revision - b.revision));
}

export interface IncrementOptions extends JobOptions {
  /** An empty folder for the values, which only the user can read. It must remain until the log is closed. */
  readonly folder: string;
  /** The path of a new file in that folder, to write the result as a snapshot too. */
  readonly snapshot?: string | undefined;
}

export interface FullBackup {
  readonly path: string;
  /** The path of its database, which is not compressed. */
  readonly database: string;
  readonly description: SnapshotDescription;
}

export interface OpenedParts {
  readonly full: FullBackup | undefined;
  /** The paths of the incremental backups, oldest first. */
  readonly increments: readonly string[];
  /** Later full backups that could not be opened. */
  readonly leftOut: readonly ChainPart[];
}

/**
 * Opens incremental backups like a write-ahead log, whose format differs, but which has the same: every change, in
 * order.
 * @throws EtcdscopeError `snapshot.notUnpacked`, `snapshot.unreadable`, `file.unreadable`, `cancelled`.
 */
export async function openIncrements(
  path: string,
  { increments, full, leftOut }: OpenedParts,
  { folder, snapshot, ...options }: IncrementOptions,
): Promise<WriteAheadLog> {
  const opened: OpenFile[] = [];
  const release = async () => {
    await Promise.all(opened.map(({ handle }) => handle.close()));
  };
  const values = join(folder, 'values');
  return await namingPath(path, async () => {
    try {
      const database = full && (await openForReading(full.database));
      if (database) {
        opened.push(database);
      }
      const file = database && { file: database.handle.fd, fileSize: database.size };
      const input = { increments, database: file, values, folder, snapshot };
      const { log, times, recorded, chain: applied } = await runInThread('increments', input, options);
      const parts = presentItems([full && { path: full.path }, ...applied.parts, ...leftOut]);
      const chain = { ...applied, parts, base: full?.description };
      const written = await openForReading(values);
      opened.push(written);
      const dated = times.map(({ revision, time }) => ({ revision, time: new Date(time) }));
      const files = { databases: database ? [database.handle] : [], segments: [written.handle] };
      return new WriteAheadLog(path, log, files, { times: dated, omittedFiles: 0, chain, recorded }, release);
    } catch (error) {
      await release();
      throw error;
    }
  });
}
