/** Opens a snapshot file. */

import type { FileHandle } from 'node:fs/promises';
import { compareBytes, latin1FromBytes, startsWithBytes, textFromBytes } from '../base/bytes';
import { crc32c } from '../base/checksums';
import { yieldIfDue } from '../base/concurrency';
import { EtcdscopeError, hasCode } from '../base/errors';
import { type CallOptions, noValue, type RangeRequest, type RangeResult } from '../base/keyValue';
import { fileVersion, type OpenFile, openRegularFile } from '../base/regularFile';
import type { KeySize, ScannedPage } from '../keyspace/keyspaceReader';
import type { Deletion, Deletions } from '../keyspace/liveHistory';
import type { PastValues, PastValuesOptions } from '../keyspace/writeHistory';
import { IndexedStore, namingPath } from './internal/indexedStore';
import { StartedDigest } from './internal/jobs/startedDigest';
import { KeyIndex } from './internal/keyIndex/keyIndex';
import type { KeyIndexData } from './internal/keyIndex/keyIndexData';
import { type JobFile, readExactly } from './internal/pages/fileReads';
import { RecordReader } from './internal/recordReader';
import type { LiveKeys } from './internal/survey/liveKeys';
import type { Remnant, RemnantValue } from './internal/survey/remnants';
import type { FileSurvey } from './internal/survey/surveyFile';
import { type JobOptions, makeKeyIndex, runJob } from './runJob';
import {
  Damage,
  type DamageReport,
  type DatabaseLayout,
  type DigestCheck,
  databaseSize,
  hasNewTransaction,
  type KineOrigin,
  readDatabaseLayout,
  type SnapshotDescription,
  type SnapshotStatus,
} from './snapshotDescription';

/** The number of keys whose sizes are yielded together. */
const sizesAPage = 1000;

/** A snapshot file, or the `db` file of a data directory. It is only read, and never locked. */
export class SnapshotStore extends IndexedStore {
  protected readonly records: RecordReader;
  private found: { readonly byKey: ReadonlyMap<string, Remnant>; readonly isPartial: boolean } | undefined;

  /** Use `openSnapshot`. */
  constructor(
    path: string,
    private readonly file: FileHandle,
    /** Bytes. */
    readonly fileSize: number,
    private readonly layout: DatabaseLayout,
    index: KeyIndex,
    /**
     * The number of leaves that were found by searching all pages, because no intact reference leads to the keys; 0 if
     * the references are intact.
     */
    readonly recoveredLeaves = 0,
    /**
     * Present if the file was made from the SQLite database of kine. It has the keys and their history, and nothing
     * else of the original.
     */
    readonly kine?: KineOrigin,
    private readonly startedDigest?: StartedDigest,
  ) {
    super(path, index, async () => {
      await startedDigest?.stop();
      await file.close();
    });
    this.records = new RecordReader(file, layout.pageSize, index.rows, index.data.inlinePage);
  }

  /** The damaged pages, whose content is missing in the index. */
  get damage(): DamageReport {
    return this.index.data.damage;
  }

  /** Whether the file is shorter than its database, for example after an interrupted copy. */
  get isCutOff(): boolean {
    return this.layout.pageCount < this.layout.highWater;
  }

  get isIncomplete(): boolean {
    return (
      this.isCutOff ||
      this.damage.unreadablePages > 0 ||
      this.kine?.isCorrupted === true ||
      this.kine?.walFile === 'corrupted'
    );
  }

  private get jobFile(): JobFile {
    return { file: this.file.fd, fileSize: this.fileSize };
  }

  /**
   * Yields all current keys with their values, in the order in which the file has them.
   * @throws {EtcdscopeError} as {@link range} does.
   */
  async *scan({ signal }: CallOptions = {}): AsyncGenerator<ScannedPage, void, undefined> {
    this.check(signal);
    const rows = this.index.viewAt(0n).rowsInOrder();
    const records = new RecordReader(this.file, this.layout.pageSize, this.index.rows, this.index.data.inlinePage);
    for (let from = 0; from < rows.length; ) {
      await yieldIfDue();
      this.check(signal);
      const keyValues = await namingPath(this.path, async () => records.firstRecords(rows.subarray(from)));
      from += keyValues.length;
      yield { keyValues, revision: this.revision, total: rows.length };
    }
  }

  /**
   * Yields what each key takes, in key order, from the index.
   * @throws {EtcdscopeError} `cancelled`, `snapshot.closed`.
   */
  async *sizes({ signal }: CallOptions = {}): AsyncGenerator<readonly KeySize[], void, undefined> {
    this.check(signal);
    const { keys, rows } = this.index;
    let page: KeySize[] = [];
    for (let place = 0; place < keys.count; ) {
      const end = keys.endOfKey(place);
      const last = keys.rowAt(end - 1);
      const isDeleted = rows.isDeletion(last);
      let past = isDeleted ? rows.sizeOf(last) : 0;
      for (let at = place; at < end - 1; at++) {
        past += rows.sizeOf(keys.rowAt(at));
      }
      page.push({
        key: keys.at(place),
        past,
        ...(isDeleted
          ? { bytes: 0, writes: 0, isDeleted }
          : { bytes: rows.sizeOf(last), writes: Number(rows.numbersOf(last).version) }),
      });
      place = end;
      if (page.length === sizesAPage || place >= keys.count) {
        yield page;
        await yieldIfDue();
        this.check(signal);
        page = [];
      }
    }
  }

  /**
   * Searches the free pages of the file, once.
   * @throws {EtcdscopeError} the same as {@link checkDigest}.
   */
  async remnants(prefix: Uint8Array, options: JobOptions = {}): Promise<Pick<Deletions, 'deletions' | 'isComplete'>> {
    this.check(options.signal);
    if (!this.found) {
      const { remnants, isPartial } = await namingPath(this.path, () => runJob('remnants', this.jobFile, options));
      this.found = { isPartial, byKey: new Map(remnants.map(remnant => [latin1FromBytes(remnant.key), remnant])) };
    }
    const deletions = [...this.found.byKey.values()]
      .filter(({ key }) => startsWithBytes(key, prefix))
      .sort((a, b) => compareBytes(a.key, b.key))
      .map(({ key, values, deletedAt }): Deletion => {
        const last = values.at(-1) as RemnantValue;
        return { key, revision: deletedAt ?? last.modRevision + 1n, hadLease: last.lease !== 0n };
      });
    return { deletions, isComplete: !this.found.isPartial };
  }

  protected override answer(
    request: RangeRequest,
    signal: AbortSignal | undefined,
  ): RangeResult | Promise<RangeResult> {
    const { key, rangeEnd, revision = 0n } = request;
    const isCompacted = revision > 0n && revision < this.compactRevision;
    const remnant = isCompacted && !rangeEnd?.length ? this.found?.byKey.get(latin1FromBytes(key)) : undefined;
    const value = remnant?.values.findLast(({ modRevision }) => modRevision <= revision);
    return value ? this.readRemnant(request, value) : super.answer(request, signal);
  }

  private async readRemnant(
    { key, keysOnly, countOnly }: RangeRequest,
    { position, length, checksum, ...numbers }: RemnantValue,
  ): Promise<RangeResult> {
    const value = keysOnly || countOnly ? noValue : readExactly(this.file.fd, position, length);
    if (!value) {
      throw new EtcdscopeError('snapshot.changed', { path: this.path, change: 'shorter' });
    }
    if (value !== noValue && crc32c(0, value) !== checksum) {
      throw new EtcdscopeError('snapshot.changed', { path: this.path, change: 'inUse' });
    }
    const keyValues = countOnly ? [] : [{ key, value, ...numbers }];
    return { keyValues, count: 1, more: false, revision: this.revision };
  }

  /**
   * Returns true if the file was written to after it was opened, for example by a server that uses the data directory.
   * Reads can then fail or miss data, but never return wrong data.
   */
  async hasChanged(): Promise<boolean> {
    this.check(undefined);
    const { size } = await this.file.stat();
    return size < this.fileSize || hasNewTransaction(this.file.fd, this.layout);
  }

  /**
   * Compares the whole file with the digest at its end. Do not close the store before the promise settles.
   * @throws {EtcdscopeError} `cancelled`, `snapshot.closed`, `snapshot.changed`, `snapshot.unreadable`.
   */
  async checkDigest(options: JobOptions = {}): Promise<DigestCheck> {
    this.check(options.signal);
    return await namingPath(this.path, () => this.startedDigest?.result ?? runJob('digest', this.jobFile, options));
  }

  /**
   * Counts values in the whole file, including its free pages.
   * @throws {EtcdscopeError} the same as {@link checkDigest}.
   */
  async countPastValues({ prefixes, revision, ...options }: PastValuesOptions): Promise<PastValues> {
    this.check(options.signal);
    // Copied, because the memory is transferred to a thread.
    const filter = { prefixes: prefixes.map(prefix => new Uint8Array(prefix)), revision };
    const counts = await namingPath(this.path, () => runJob('pastValues', { ...this.jobFile, filter }, options));
    // The free pages of the SQLite file were not copied.
    return {
      ...counts,
      compactRevision: this.compactRevision,
      isConfirmed: true,
      ...(this.kine && { includesFreePages: false }),
    };
  }
}

export interface FileStatus {
  readonly survey: FileSurvey;
  readonly status: SnapshotStatus;
  readonly damage: DamageReport;
}

/**
 * Reads a whole open file to determine its status. Uses two threads unless `isSequential`, because both parts take
 * about the same time.
 */
export async function readStatus(file: number, fileSize: number, options: JobOptions): Promise<FileStatus> {
  const countsKeys = options.isSequential === true;
  const surveying = runJob('survey', { file, fileSize, countsKeys }, options);
  // Only one of the parallel jobs reports its progress.
  const counting = countsKeys
    ? surveying.then(({ liveKeys }) => liveKeys as LiveKeys)
    : runJob('liveKeys', { file, fileSize }, { signal: options.signal });
  const [survey, liveKeys] = await allEnded([surveying, counting]);
  // Two jobs both walk the tree of the keys, and report the damage there.
  const damage = new Damage();
  for (const { page, reason } of [...survey.damagedPages, ...liveKeys.damagedPages]) {
    damage.note(page, reason);
  }
  const { hash, revision, databaseBytes, facts } = survey;
  const version = versionText(facts.storageVersion);
  const { count: totalKey, hasKeyless } = liveKeys;
  const keys = totalKey - (hasKeyless ? 1 : 0);
  const status = { hash, revision, totalKey, keys, totalSize: databaseBytes, version };
  return { survey, status, damage: damage.report() };
}

/** Reads a whole open file, and checks its digest in parallel. */
async function describeFile(file: number, fileSize: number, options: JobOptions): Promise<SnapshotDescription> {
  const [{ survey, status, damage }, digestCheck] = await allEnded([
    readStatus(file, fileSize, options),
    runJob('digest', { file, fileSize }, { signal: options.signal }),
  ]);
  const { facts, buckets, invalidBuckets, pageSize, pages, freePages, validMetaPages } = survey;
  return {
    ...facts,
    status,
    ...digestCheck,
    fileSize,
    pageSize,
    pages,
    freePages,
    validMetaPages,
    buckets: buckets.map(({ name, entries, bytes }) => ({ name: textFromBytes(name) ?? '', entries, bytes })),
    invalidBuckets,
    damage,
  };
}

/** Waits for both jobs even if one fails, because the file must not be closed before. Throws the first failure. */
async function allEnded<A, B>(jobs: readonly [Promise<A>, Promise<B>]): Promise<readonly [A, B]> {
  await Promise.allSettled(jobs);
  return [await jobs[0], await jobs[1]];
}

/** Returns an empty string for an invalid version, as etcdutl does. */
function versionText(text: string | undefined): string {
  return text !== undefined && /^\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?$/.test(text) ? text : '';
}

const maxAttempts = 3;

export interface SnapshotOptions extends JobOptions {
  readonly kine?: KineOrigin | undefined;
  /**
   * Returns true if `checkDigest` will be called for a file of this size in bytes. That then begins before the keys are
   * read.
   */
  readonly startsDigest?: ((fileSize: number) => boolean) | undefined;
}

/**
 * Opens a snapshot file, or the `db` file of a data directory, and indexes its keys. The intact parts of a corrupted
 * file are readable; the store's `damage` describes what is missing.
 *
 * @throws EtcdscopeError with fact `path`: `snapshot.unreadable`; `snapshot.notDatabase` (fact `reason`) for a file
 * that is not a bbolt database; `snapshot.noKeyBucket` for a database that does not belong to etcd, or whose list of
 * buckets is corrupted; `snapshot.changed` if the file shrinks while it is read; `snapshot.tooLarge`; `cancelled`.
 */
export async function openSnapshot(
  path: string,
  { kine, startsDigest, ...options }: SnapshotOptions = {},
): Promise<SnapshotStore> {
  return await namingPath(path, async () => {
    const file = await openForReading(path);
    let digest: StartedDigest | undefined;
    try {
      const layout = readDatabaseLayout(file.handle.fd, databaseSize(file.size));
      digest = startsDigest?.(file.size) ? new StartedDigest(file, options.signal) : undefined;
      const { data, recoveredLeaves } = await makeIndex(file, options);
      const index = new KeyIndex(data);
      return new SnapshotStore(path, file.handle, file.size, layout, index, recoveredLeaves, kine, digest);
    } catch (error) {
      await digest?.stop();
      await file.handle.close();
      throw error;
    }
  });
}

/**
 * Indexes the keys that are reachable from the root. If none are, because the file is corrupted, searches all pages for
 * keys.
 */
async function makeIndex(
  { handle, size }: OpenFile,
  options: JobOptions,
): Promise<{ readonly data: KeyIndexData; readonly recoveredLeaves: number }> {
  const recover = () => runJob('recoveredIndex', { file: handle.fd, fileSize: size }, options);
  try {
    const data = await makeKeyIndex(handle.fd, size, options);
    if (data.order.length > 0 || data.damage.unreadablePages === 0) {
      return { data, recoveredLeaves: 0 };
    }
    const { leaves, data: recovered } = await recover();
    // The first attempt has already recorded the damage on the way to the keys.
    return { data: leaves > 0 ? { ...recovered, damage: data.damage } : data, recoveredLeaves: leaves };
  } catch (error) {
    if (!hasCode(error, 'snapshot.noKeyBucket') || error.facts.unreadablePages === 0) {
      throw error;
    }
    const { leaves, data } = await recover();
    if (leaves === 0) {
      throw error;
    }
    return { data, recoveredLeaves: leaves };
  }
}

/**
 * Returns the same status as `etcdutl snapshot status` of etcd 3.6.
 * @throws EtcdscopeError `snapshot.damaged` (facts `unreadablePages`, `page`, `reason`) if etcdutl's check would fail,
 * and any error of {@link describeSnapshot}.
 */
export async function snapshotStatus(path: string, options: JobOptions = {}): Promise<SnapshotStatus> {
  const { status, damage } = await withFile(path, ({ handle, size }) => readStatus(handle.fd, size, options));
  const { unreadablePages, firstPages } = damage;
  const [first] = firstPages;
  if (first) {
    throw new EtcdscopeError('snapshot.damaged', { path, unreadablePages, ...first });
  }
  return status;
}

/**
 * Returns the status, the result of the digest check and all other facts in a file, as far as they are readable.
 * @throws EtcdscopeError the same as {@link openSnapshot}, except for `snapshot.noKeyBucket`, and as
 * {@link readBesideEtcd}.
 */
export async function describeSnapshot(path: string, options: JobOptions = {}): Promise<SnapshotDescription> {
  return await withFile(path, ({ handle, size }) => describeFile(handle.fd, size, options));
}

async function withFile<T extends { readonly damage: DamageReport }>(
  path: string,
  use: (file: OpenFile) => Promise<T>,
): Promise<T> {
  const read = async () => {
    const file = await openForReading(path);
    try {
      return await use(file);
    } finally {
      await file.handle.close();
    }
  };
  return await namingPath(path, () => readBesideEtcd(path, read, ({ damage }) => damage.unreadablePages > 0));
}

/**
 * Reads files that a running etcd may be writing to. They look corrupted then, so a fault only counts if the database
 * has not changed during the read.
 * @throws EtcdscopeError `snapshot.changed` (fact `change` is `duringCheck`) if it has changed during every attempt.
 */
export async function readBesideEtcd<T>(
  database: string,
  read: () => Promise<T>,
  hasFault: (result: T) => boolean,
): Promise<T> {
  for (let attempts = 0; attempts < maxAttempts; attempts++) {
    const before = await fileVersion(database);
    const result = await read();
    if (!hasFault(result) || (await fileVersion(database)) === before) {
      return result;
    }
  }
  throw new EtcdscopeError('snapshot.changed', { path: database, change: 'duringCheck' });
}

/**
 * Opens a file for reading, without locking it.
 * @throws EtcdscopeError `snapshot.unreadable` with facts `path` and `reason`, an errno code or `notAFile`.
 */
export async function openForReading(path: string): Promise<OpenFile> {
  try {
    return await openRegularFile(path);
  } catch (error) {
    throw hasCode(error, 'file.unreadable')
      ? new EtcdscopeError('snapshot.unreadable', error.facts, { cause: error.cause })
      : error;
  }
}
