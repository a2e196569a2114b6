/** A write-ahead log as a keyspace. */

import type { KeyEnd } from '../keyspace/deletedKeys';
import type { KeyRevision } from '../keyspace/liveHistory';
import type { BackupChain } from '../snapshot/backupParts';
import { IndexedStore } from '../snapshot/internal/indexedStore';
import { KeyIndex } from '../snapshot/internal/keyIndex/keyIndex';
import type { EntryGap } from './internal/logEntries';
import type { ValueFiles } from './internal/loggedValues';
import { LoggedValues } from './internal/loggedValues';
import { deletionCauses } from './internal/recordedRows';
import type { LogProblems, ReplayedLog } from './internal/replayLog';
import type { UnconfirmedWrites } from './internal/unconfirmedWrites';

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

  /** Returns what has deleted a key at a revision; undefined if the log does not prove it. */
  findRecordedEnd(key: Uint8Array, revision: bigint): Extract<KeyEnd, 'deleted' | 'leaseEnded'> | undefined {
    if (revision <= (this.log.problems.lastDoubtfulRevision ?? 0n)) {
      return undefined;
    }
    const row = this.index.rowsOf(key).findLast(each => this.index.rows.revisionOf(each) === revision);
    switch (row === undefined ? undefined : this.log.cause[row]) {
      case deletionCauses.deleteRequest:
        return 'deleted';
      case deletionCauses.leaseEnd:
        return 'leaseEnded';
      default:
        return undefined;
    }
  }

  /** Returns the seconds for which a lease was granted; undefined if that is unknown. */
  findGrantedTime(lease: bigint): bigint | undefined {
    return this.log.leaseTimes.get(lease);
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
