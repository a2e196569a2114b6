import { withView } from '../../base/bytes';
import { noValue } from '../../base/keyValue';
import { createPrivateFile } from '../../base/regularFile';
import { notUnpacked } from '../archive/notUnpacked';
import { requireSpace, tooLarge } from '../archive/unpacking';
import type { JobFile } from '../pages/fileReads';
import { startFromDatabase } from '../wal/databaseStart';
import { type LoggedDatabase, readLoggedDatabase } from '../wal/loggedDatabase';
import { buildRecordedIndex } from '../wal/recordedIndex';
import { RecordedRows } from '../wal/recordedRows';
import { Replay } from '../wal/replay';
import type { ReplayedLog } from '../wal/replayLog';
import { type IncrementEvent, readIncrement } from './incrementEvents';

export interface IncrementFiles {
  /** The paths of incremental backups, oldest first. */
  readonly increments: readonly string[];
  /** The full backup before them. */
  readonly database?: JobFile | undefined;
  /** The path of a new file for the values, in a folder that only the user can read. */
  readonly values: string;
  readonly folder: string;
}

/** A revision, and its time in milliseconds since 1970. */
export interface TimedRevision {
  readonly revision: bigint;
  readonly time: number;
}

export interface ReplayedIncrements {
  readonly log: ReplayedLog;
  readonly times: readonly TimedRevision[];
}

/** In bytes: positions of values have 32 bits. */
const maxValueBytes = 2 ** 32 - 1;
/** Bytes that are written together. */
const batchBytes = 1024 * 1024;
const maxTimes = 4000;

/**
 * Applies incremental backups to the full one before them, and indexes every change. Without a full one, keys that did not change are
 * missing.
 * @throws EtcdscopeError `file.unreadable`, `snapshot.notUnpacked`; for the database as `readLoggedDatabase`.
 */
export async function* replayIncrements(files: IncrementFiles): AsyncGenerator<number, ReplayedIncrements> {
  const { increments, database: file, folder } = files;
  const rows = new RecordedRows();
  const replay = new Replay(rows, () => noValue);
  let database: LoggedDatabase | undefined;
  if (file) {
    database = yield* readLoggedDatabase(file);
    if (!database) {
      throw notUnpacked('noSnapshot');
    }
    yield* startFromDatabase(replay, { database, source: 1 });
  }
  const times = new RevisionTimes();
  const values = new ValueFile(files.values, folder);
  let first: bigint | undefined;
  try {
    for (const [index, path] of increments.entries()) {
      // A full backup can have more revisions than its name says, and incremental ones can overlap.
      const known = database || index > 0 ? replay.revision : 0n;
      for await (const event of readIncrement(path)) {
        if (event.modRevision <= known) {
          continue;
        }
        if (event.modRevision < replay.revision) {
          throw notUnpacked('damaged', { path });
        }
        first ??= event.modRevision;
        addEvent(replay, event, await values.add(event.value), database ? 2 : 1);
        times.add(event);
      }
      yield (index + 1) / increments.length;
    }
    await values.flush();
  } finally {
    await values.close();
  }
  const compactRevision = database?.compactRevision ?? (first ?? 1n) - 1n;
  return {
    times: times.list(),
    log: {
      index: buildRecordedIndex(rows, replay.keys, { compactRevision, revision: replay.revision }),
      source: rows.source.slice(0, rows.count),
      length: rows.length.slice(0, rows.count),
      isLikely: rows.isLikely.slice(0, rows.count),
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

function addEvent(replay: Replay, event: IncrementEvent, position: number, source: number): void {
  const { keys, rows } = replay;
  const { key: bytes, value, isDeletion, modRevision: revision, createRevision, version, lease } = event;
  const key = keys.numberOf(withView(bytes), { start: 0, end: bytes.length });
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

  /** Returns the position of the value. */
  async add(value: Uint8Array): Promise<number> {
    const position = this.end;
    this.end += value.length;
    if (this.end > maxValueBytes) {
      throw tooLarge(maxValueBytes + 1);
    }
    this.waiting.push(value);
    this.waitingBytes += value.length;
    if (this.waitingBytes >= batchBytes) {
      await this.flush();
    }
    return position;
  }

  async flush(): Promise<void> {
    await requireSpace(this.folder, this.waitingBytes);
    this.file ??= await createPrivateFile(this.path);
    await this.file.appendFile(Buffer.concat(this.waiting));
    this.waiting = [];
    this.waitingBytes = 0;
  }

  async close(): Promise<void> {
    await this.file?.close();
  }
}

/** Keeps times at equal distances, however many there are. */
class RevisionTimes {
  private times: TimedRevision[] = [];
  private interval = 1000;

  add({ modRevision: revision, time }: IncrementEvent): void {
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
