/** Opens a snapshot file, or reads its status. */

import { textFromBytes } from '../base/bytes';
import { EtcdscopeError, hasCode } from '../base/errors';
import type { OpenFile } from '../base/regularFile';
import { fileVersion, openRegularFile } from '../base/regularFile';
import type { DamageReport } from './damageReport';
import { Damage } from './damageReport';
import { readDatabaseLayout } from './databaseLayout';
import { namingPath } from './internal/indexedStore';
import { StartedDigest } from './internal/jobs/startedDigest';
import { KeyIndex } from './internal/keyIndex/keyIndex';
import type { KeyIndexData } from './internal/keyIndex/keyIndexData';
import type { LiveKeys } from './internal/survey/liveKeys';
import type { FileSurvey } from './internal/survey/surveyFile';
import type { JobOptions } from './runJob';
import { makeKeyIndex, runJob } from './runJob';
import type { KineOrigin, SnapshotDescription, SnapshotStatus } from './snapshotDescription';
import { sizeWithoutDigest } from './snapshotDigest';
import { SnapshotStore } from './snapshotStore';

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
      const layout = readDatabaseLayout(file.handle.fd, sizeWithoutDigest(file.size));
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
 * {@link readWhileEtcdWrites}.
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
  return await namingPath(path, () => readWhileEtcdWrites(path, read, ({ damage }) => damage.unreadablePages > 0));
}

/**
 * Reads files that a running etcd may be writing to. They look corrupted then, so a fault only counts if the database
 * has not changed during the read.
 * @throws EtcdscopeError `snapshot.changed` (fact `change` is `duringCheck`) if it has changed during every attempt.
 */
export async function readWhileEtcdWrites<T>(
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
