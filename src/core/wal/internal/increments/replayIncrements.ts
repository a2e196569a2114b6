import { bytesWithView } from '../../../base/bytes';
import { noValue } from '../../../base/keyValue';
import { createPrivateFile } from '../../../base/regularFile';
import {
  type ChainPart,
  classifyPartFailure,
  type LeftOutReason,
  parseBackupPart,
  type UsedParts,
} from '../../../snapshot/backupParts';
import { notUnpacked } from '../../../snapshot/internal/archive/notUnpacked';
import { scaled } from '../../../snapshot/internal/jobs/withProgress';
import type { JobFile } from '../../../snapshot/internal/pages/fileReads';
import { requireSpaceToUnpack, tooLargeToUnpackError } from '../../../snapshot/unpacking';
import { startFromDatabase } from '../databaseStart';
import { type LoggedDatabase, readLoggedDatabase } from '../loggedDatabase';
import { buildRecordedIndex } from '../recordedIndex';
import { RecordedRows } from '../recordedRows';
import { Replay } from '../replay';
import type { ReplayedLog } from '../replayLog';
import { type IncrementEvent, readIncrement } from './incrementEvents';
import { fullSource, mergeIncrements } from './mergeIncrements';

export interface IncrementFiles {
  /** The paths of incremental backups, oldest first. */
  readonly increments: readonly string[];
  /** The full backup before them. */
  readonly database?: JobFile | undefined;
  /** The path of a new file for the values, in a folder that only the user can read. */
  readonly values: string;
  readonly folder: string;
  /** The path of a new file in that folder, to write the result as a snapshot. */
  readonly snapshot?: string | undefined;
}

/** A revision, and its time in milliseconds since 1970. */
export interface TimedRevision {
  readonly revision: bigint;
  readonly time: number;
}

export interface ReplayedIncrements {
  readonly log: ReplayedLog;
  /** Some of `recorded`, at equal distances. */
  readonly times: readonly TimedRevision[];
  /** For each of the last revisions its time in milliseconds since 1970, or NaN. */
  readonly recorded: Float64Array;
  /** Its parts are only the incremental backups. */
  readonly chain: UsedParts;
}

/** In bytes: positions of values have 32 bits. */
const maxValueBytes = 2 ** 32 - 1;
/** Bytes that are written together. */
const batchBytes = 1024 * 1024;
const maxTimes = 4000;

/**
 * Applies incremental backups to the full one before them, and indexes every change. Without a full one, keys that did
 * not change are missing. It ends before a backup that is corrupted, or that does not continue the one before it.
 * @throws EtcdscopeError `file.unreadable`, `snapshot.notUnpacked` if there is nothing before such a backup; for the
 * database as `readLoggedDatabase`.
 */
export async function* replayIncrements(files: IncrementFiles): AsyncGenerator<number, ReplayedIncrements> {
  const { increments, database: file, folder, snapshot } = files;
  const rows = new RecordedRows();
  const replay = new Replay(rows, () => noValue);
  let database: LoggedDatabase | undefined;
  if (file) {
    database = yield* readLoggedDatabase(file);
    if (!database) {
      throw notUnpacked('noSnapshot');
    }
    yield* startFromDatabase(replay, { database, source: fullSource });
  }
  const times = new RevisionTimes();
  const values = new ValueFile(files.values, folder);
  let chain: AppliedIncrements;
  try {
    chain = yield* applyIncrements(increments, replay, { values, times, hasDatabase: database !== undefined });
    await values.flush();
    if (snapshot !== undefined && database) {
      await requireSpaceToUnpack(folder, (file?.fileSize ?? 0) + values.bytes);
      const output = await createPrivateFile(snapshot);
      try {
        yield* scaled(mergeIncrements(replay, database, { output: output.fd, values: values.descriptor }), 1, 1);
      } finally {
        await output.close();
      }
    }
  } finally {
    await values.close();
  }
  const compactRevision = database?.compactRevision ?? (rows.count > 0 ? rows.at(0).revision : 1n) - 1n;
  return {
    times: times.list(),
    recorded: Float64Array.from(times.ofEach),
    chain: { ...chain, revision: replay.revision, keys: countKeys(replay) },
    log: {
      index: buildRecordedIndex(rows, replay.keys, { compactRevision, revision: replay.revision }),
      source: rows.source.slice(0, rows.count),
      length: rows.length.slice(0, rows.count),
      isLikely: rows.isLikely.slice(0, rows.count),
      cause: rows.cause.slice(0, rows.count),
      leaseTimes: database?.leaseTimes ?? new Map(),
      databases: database
        ? [{ pageSize: database.walk.reader.layout.pageSize, inlinePage: database.keyBucket.inline }]
        : [],
      gaps: [],
      problems: {
        corruptedFiles: 0,
        corruptedDatabases: database?.isCorrupted ? 1 : 0,
        foreignDatabases: 0,
        newerDatabases: 0,
      },
      unconfirmed: undefined,
      clusterId: 0n,
      isCompleted: false,
      completeSince: database ? 0n : undefined,
      segmentRevisions: [],
      indexRevisions: [],
    },
  };
}

type AppliedIncrements = Pick<UsedParts, 'parts' | 'time' | 'missing'>;

async function* applyIncrements(
  paths: readonly string[],
  replay: Replay,
  { values, times, hasDatabase }: { values: ValueFile; times: RevisionTimes; hasDatabase: boolean },
): AsyncGenerator<number, AppliedIncrements> {
  const parts: ChainPart[] = [];
  let time: number | undefined;
  let previous: readonly IncrementEvent[] = [];
  const endBefore = (index: number, missing?: UsedParts['missing']): AppliedIncrements => {
    const rest = paths.slice(index).map((path): ChainPart => ({ path, leftOut: 'afterGap' }));
    return { parts: [...parts, ...rest], time, missing };
  };
  for (const [index, path] of paths.entries()) {
    const isStart = !hasDatabase && index === 0;
    let all: readonly IncrementEvent[];
    try {
      all = await readIncrement(path);
    } catch (error) {
      const leftOut = classifyPartFailure(error);
      if (!leftOut || isStart) {
        throw error;
      }
      parts.push({ path, leftOut });
      return endBefore(index + 1);
    }
    const flaw = isStart ? undefined : findFlaw(path, all, previous);
    if (flaw) {
      parts.push({ path, leftOut: flaw });
      return endBefore(index + 1);
    }
    previous = all;
    // A full backup can have more revisions than its name says, and incremental ones can overlap.
    const events = isStart ? all : all.filter(({ modRevision }) => modRevision > replay.revision);
    const first = events[0]?.modRevision ?? 0n;
    if (!isStart && first > replay.revision + 1n) {
      return endBefore(index, { from: replay.revision + 1n, to: first - 1n });
    }
    for (const event of events) {
      addEvent(replay, event, await values.add(event.value), hasDatabase ? fullSource + 1 : 1);
      times.add(event);
      time = event.time;
    }
    parts.push({ path });
    yield (index + 1) / paths.length;
  }
  return endBefore(paths.length);
}

/**
 * A digest proves only that a file is as it was written. Its name says where it must end, and an overlap must agree.
 */
function findFlaw(
  path: string,
  events: readonly IncrementEvent[],
  previous: readonly IncrementEvent[],
): LeftOutReason | undefined {
  if ((events.at(-1)?.modRevision ?? 0n) < (parseBackupPart(path)?.last ?? 0n)) {
    return 'corrupted';
  }
  const sharedWith = (own: readonly IncrementEvent[], other: readonly IncrementEvent[]) => {
    const first = other[0]?.modRevision ?? 0n;
    const last = other.at(-1)?.modRevision ?? 0n;
    return own.filter(({ modRevision }) => modRevision >= first && modRevision <= last);
  };
  const expected = sharedWith(previous, events);
  const repeated = sharedWith(events, previous);
  const isRepeated = ({ key, value, isDeletion }: IncrementEvent, index: number) => {
    const other = repeated[index];
    return other?.isDeletion === isDeletion && other.key.equals(key) && other.value.equals(value);
  };
  return repeated.length === expected.length && expected.every(isRepeated) ? undefined : 'contradicts';
}

function countKeys({ keys }: Replay): number {
  let count = 0;
  for (let key = 0; key < keys.table.count; key++) {
    count += keys.rowOf(key) === undefined ? 0 : 1;
  }
  return count;
}

function addEvent(replay: Replay, event: IncrementEvent, position: number, source: number): void {
  const { keys, rows } = replay;
  const { key: bytes, value, isDeletion, modRevision: revision, createRevision, version, lease } = event;
  const key = keys.numberOf(bytesWithView(bytes), { start: 0, end: bytes.length });
  replay.revision = revision;
  if (isDeletion) {
    rows.addDeletion(key, revision);
    keys.delete(key);
  } else {
    const place = { source, position, length: value.length };
    keys.put(key, rows.add({ key, revision, createRevision, version, lease, ...place }));
  }
}

/** Writes values one after the other, because they cannot be read from compressed text. */
class ValueFile {
  private file: Awaited<ReturnType<typeof createPrivateFile>> | undefined;
  private waiting: Uint8Array[] = [];
  private waitingBytes = 0;
  private end = 0;

  constructor(
    private readonly path: string,
    private readonly folder: string,
  ) {}

  get bytes(): number {
    return this.end;
  }

  /** Valid after {@link flush}. */
  get descriptor(): number {
    return this.file?.fd ?? -1;
  }

  /** Returns the position of the value. */
  async add(value: Uint8Array): Promise<number> {
    const position = this.end;
    this.end += value.length;
    if (this.end > maxValueBytes) {
      throw tooLargeToUnpackError(maxValueBytes + 1);
    }
    this.waiting.push(value);
    this.waitingBytes += value.length;
    if (this.waitingBytes >= batchBytes) {
      await this.flush();
    }
    return position;
  }

  async flush(): Promise<void> {
    await requireSpaceToUnpack(this.folder, this.waitingBytes);
    this.file ??= await createPrivateFile(this.path);
    await this.file.appendFile(Buffer.concat(this.waiting));
    this.waiting = [];
    this.waitingBytes = 0;
  }

  async close(): Promise<void> {
    await this.file?.close();
  }
}

/** Keeps the time of each revision, and a list of times at equal distances, however many there are. */
class RevisionTimes {
  readonly ofEach: number[] = [];
  private lastRevision = 0n;
  private times: TimedRevision[] = [];
  private interval = 1000;

  add({ modRevision: revision, time }: IncrementEvent): void {
    if (revision > this.lastRevision) {
      this.ofEach.push(time ?? Number.NaN);
      this.lastRevision = revision;
    }
    const last = this.times.at(-1);
    if (time === undefined || (last && (time < last.time + this.interval || revision <= last.revision))) {
      return;
    }
    this.times.push({ revision, time });
    if (this.times.length > maxTimes) {
      this.interval *= 2;
      this.times = this.times.filter((_, index) => index % 2 === 0);
    }
  }

  list(): readonly TimedRevision[] {
    return this.times;
  }
}
