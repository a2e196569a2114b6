import { textFromBytes } from '../base/bytes';
import type { DigestCheck } from './jobs/digest';
import { type JobOptions, runJob } from './jobs/runJob';
import { Damage, type DamageReport } from './pages/damage';
import type { SnapshotFacts } from './survey/fileFacts';
import type { LiveKeys } from './survey/liveKeys';
import type { FileSurvey } from './survey/surveyFile';

/** The values that `etcdutl snapshot status` of etcd 3.6 prints, and the number of keys that a member reports. */
export interface SnapshotStatus {
  /** CRC-32C over all buckets. */
  readonly hash: number;
  /** The main part of the last revision. */
  readonly revision: bigint;
  /** The number of existing keys. Releases before 3.6 count the entries of all buckets instead. */
  readonly totalKey: number;
  /** The same, without the entry that a restore with `--bump-revision` adds. It stays in all later snapshots. */
  readonly keys: number;
  /** The size of the database in bytes, excluding its digest. */
  readonly totalSize: number;
  /** The storage version; empty before 3.6. */
  readonly version: string;
}

/** A bbolt bucket, with the number of its entries. */
export interface SnapshotBucket {
  readonly name: string;
  readonly entries: number;
  /** The size of its pages in bytes; 0 for a bucket that is stored inline in the list of buckets. */
  readonly bytes: number;
}

/** The metadata, bbolt layout and integrity of a snapshot. `pages` and `freePages` are numbers of pages. */
export interface SnapshotDescription extends SnapshotFacts, DigestCheck {
  /** If the file is corrupted, covers only the readable parts. */
  readonly status: SnapshotStatus;
  /** Bytes. */
  readonly fileSize: number;
  /** Bytes. */
  readonly pageSize: number;
  readonly pages: number;
  readonly freePages: number;
  /** 1 if one of the two meta pages is invalid, for example after a crash. */
  readonly validMetaPages: 1 | 2;
  readonly buckets: readonly SnapshotBucket[];
  /**
   * The buckets of etcd that are missing, or have a record that etcd does not write. `etcdutl snapshot status` does not
   * notice that.
   */
  readonly invalidBuckets: readonly string[];
  readonly damage: DamageReport;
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
export async function describeFile(file: number, fileSize: number, options: JobOptions): Promise<SnapshotDescription> {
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
