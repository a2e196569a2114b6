/** The layout of a snapshot file, what it contains, and how it is corrupted. */

import { createHash, type Hash } from 'node:crypto';
import { firstNotBefore } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import { readExactly, readInto, readUint32, readUint64, readUpTo } from './internal/pages/fileReads';
import { formatBytes, formatOf } from './unpacking';

/** An entry of the `members` bucket. */
export interface SnapshotMember {
  readonly id: bigint;
  readonly name?: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** An entry of the `lease` bucket. */
export interface SnapshotLease {
  readonly id: bigint;
  /** Seconds, as originally granted. */
  readonly timeToLive: bigint;
  /** Seconds at the last checkpoint; 0n if there was none. */
  readonly remaining: bigint;
}

/** An entry of the `alarm` bucket. */
export interface SnapshotAlarm {
  readonly memberId: bigint;
  /** NOSPACE, CORRUPT, or the number of an alarm from a newer release. */
  readonly alarm: string;
}

/** The state of the cluster that a database file records in addition to the keys. */
export interface SnapshotFacts {
  readonly clusterVersion?: string;
  /** The target version of a downgrade in progress. */
  readonly downgradeTarget?: string;
  /** Since 3.6. */
  readonly storageVersion?: string;
  readonly consistentIndex?: bigint;
  readonly term?: bigint;
  /** The Raft configuration as a JSON string. */
  readonly confState?: string;
  readonly scheduledCompactRevision?: bigint;
  readonly finishedCompactRevision?: bigint;
  readonly members: readonly SnapshotMember[];
  readonly removedMembers: readonly bigint[];
  readonly leases: readonly SnapshotLease[];
  readonly alarms: readonly SnapshotAlarm[];
  readonly isAuthEnabled: boolean;
  readonly authRevision?: bigint;
  readonly users: readonly string[];
  readonly roles: readonly string[];
}

/** Returns the minor release that has last written a database, such as `3.5`. An older one refuses it. */
export function findRelease({
  storageVersion,
  clusterVersion,
}: Pick<SnapshotFacts, 'storageVersion' | 'clusterVersion'>): string | undefined {
  return /^\d{1,3}\.\d{1,3}/.exec(storageVersion ?? clusterVersion ?? '')?.[0];
}

/** Compares two results of {@link findRelease}. */
export function isOlderRelease(release: string, other: string): boolean {
  return release.localeCompare(other, 'en', { numeric: true }) < 0;
}

// The layout of a bbolt file, from the two meta pages at its start (etcd-io/bbolt, internal/common/meta.go and db.go).
// Each contains magic, version, page size, flags, root bucket, freelist page, high-water page, transaction ID and a
// checksum over these. The valid meta page with the higher transaction ID is the current one.

export interface DatabaseLayout {
  /** Bytes. */
  readonly pageSize: number;
  /** The number of pages up to the high-water mark, which is the size of the database. */
  readonly highWater: number;
  /** The number of these pages that the file contains; lower if the file is truncated. */
  readonly pageCount: number;
  readonly rootPage: number;
  /** Absent if the list of free pages is not stored in the file. */
  readonly freelistPage?: number;
  /** The root of the transaction before. bbolt does not overwrite its pages until it writes the next one. */
  readonly previousRootPage?: number;
  readonly transaction: bigint;
  /** 1 if the other meta page is invalid, for example after a crash during a write. */
  readonly validMetaPages: 1 | 2;
}

export const magic = 0xed0cdaed;
export const formatVersion = 2;
export const metaBytes = 64;
const pageHeaderBytes = 16;

/** Bytes. bbolt uses the operating system's page size. 4 KB and 16 KB are common, 64 KB occurs on ARM and POWER. */
const smallestPage = 1024;
const largestPage = 65_536;

/** The number of bytes at the start of a file that contain both meta pages, for any page size. */
export const metaPagesEnd = largestPage + pageHeaderBytes + metaBytes;

/** 1 TB with pages of 4 KB: far larger than any etcd database, and a limit for the memory that is required per page. */
const maxPages = 2 ** 28;

/** The freelist page that means "not stored in the file". */
const noFreelist = 2 ** 64;

/**
 * @param fileSize The maximum size of the database in bytes.
 * @throws EtcdscopeError `snapshot.notDatabase` with fact `reason`: `empty`, `tooShort`, `magic`, `version`,
 * `checksum`, `pageSize`, and `format`, a `FileFormat`, if it is known; `snapshot.tooLarge`; `snapshot.unreadable`.
 */
export function readDatabaseLayout(file: number, fileSize: number): DatabaseLayout {
  if (fileSize === 0) {
    throw new EtcdscopeError('snapshot.notDatabase', { reason: 'empty' });
  }
  const first = readMeta(file, 0);
  const second = first.problem === undefined ? readMeta(file, first.pageSize) : findSecondMeta(file);
  const valid = [first, second].filter(meta => meta !== undefined && meta.problem === undefined) as Meta[];
  const [newest, older] = valid.sort((a, b) => (a.transaction < b.transaction ? 1 : -1));
  if (!newest) {
    const format = formatOf(readUpTo(file, 0, formatBytes));
    throw new EtcdscopeError('snapshot.notDatabase', { reason: first.problem, ...(format && { format }) });
  }
  const pageCount = Math.min(newest.highWater, Math.floor(fileSize / newest.pageSize));
  if (pageCount > maxPages) {
    throw new EtcdscopeError('snapshot.tooLarge', { pages: pageCount, limit: maxPages });
  }
  return {
    pageSize: newest.pageSize,
    highWater: newest.highWater,
    pageCount,
    rootPage: newest.rootPage,
    ...(newest.freelistPage < noFreelist && { freelistPage: newest.freelistPage }),
    ...(older && { previousRootPage: older.rootPage }),
    transaction: newest.transaction,
    validMetaPages: older ? 2 : 1,
  };
}

/**
 * Finds the second meta page if the first one is invalid. The page size is then unknown, so all possible positions are
 * tried.
 */
function findSecondMeta(file: number): Meta | undefined {
  for (let pageSize = smallestPage; pageSize <= largestPage; pageSize *= 2) {
    const meta = readMeta(file, pageSize);
    if (meta.problem === undefined && meta.pageSize === pageSize) {
      return meta;
    }
  }
  return undefined;
}

interface Meta {
  readonly problem?: 'tooShort' | 'magic' | 'version' | 'checksum' | 'pageSize';
  readonly pageSize: number;
  readonly rootPage: number;
  readonly freelistPage: number;
  readonly highWater: number;
  readonly transaction: bigint;
}

function readMeta(file: number, position: number): Meta {
  const bytes = readUpTo(file, position, pageHeaderBytes + metaBytes);
  const meta = bytes.subarray(pageHeaderBytes);
  const problem = metaProblem(meta);
  if (meta.length < metaBytes) {
    return { problem: 'tooShort', pageSize: 0, rootPage: 0, freelistPage: 0, highWater: 0, transaction: 0n };
  }
  return {
    ...(problem && { problem }),
    pageSize: readUint32(meta, 8),
    rootPage: readUint64(meta, 16),
    freelistPage: readUint64(meta, 32),
    highWater: readUint64(meta, 40),
    transaction: viewOf(meta).getBigUint64(48, true),
  };
}

function metaProblem(meta: Uint8Array): Meta['problem'] {
  if (meta.length < metaBytes) {
    return 'tooShort';
  }
  if (readUint32(meta, 0) !== magic) {
    return 'magic';
  }
  if (readUint32(meta, 4) !== formatVersion) {
    return 'version';
  }
  if (fnv1a64(meta.subarray(0, metaBytes - 8)) !== viewOf(meta).getBigUint64(metaBytes - 8, true)) {
    return 'checksum';
  }
  const pageSize = readUint32(meta, 8);
  const isPowerOfTwo = (pageSize & (pageSize - 1)) === 0;
  return isPowerOfTwo && pageSize >= smallestPage && pageSize <= largestPage ? undefined : 'pageSize';
}

/** Computes the 64-bit FNV-1a hash (Fowler, Noll and Vo). */
export function fnv1a64(bytes: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  }
  return hash;
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/**
 * Returns true if the database was written to after its layout was read. Each write creates a new transaction.
 * @param tolerated The number of transactions that do not count. bbolt overwrites no page that the transaction before
 * needs.
 */
export function hasNewTransaction(file: number, layout: DatabaseLayout, tolerated = 0n): boolean {
  const metas = [0, layout.pageSize].map(position => readExactly(file, position, pageHeaderBytes + metaBytes));
  return metas.some(bytes => {
    const meta = bytes?.subarray(pageHeaderBytes);
    return (
      meta === undefined ||
      (metaProblem(meta) === undefined && viewOf(meta).getBigUint64(48, true) > layout.transaction + tolerated)
    );
  });
}

/** The length in bytes of the SHA-256 digest that the server sends after a snapshot. */
export const digestBytes = 32;

/**
 * `absent` for a copy from a data directory, which can be restored only without the integrity check; `wrong` for a file
 * that was changed or truncated after it was saved.
 */
export type DigestState = 'right' | 'wrong' | 'absent';

export interface DigestCheck {
  readonly digest: DigestState;
  /** Bytes that were appended to the file after it was saved or copied. */
  readonly extraBytes: number;
}

/**
 * Databases consist of whole sectors, so a remainder of 32 bytes is a digest (etcd-io/etcd, etcdutl/snapshot,
 * hasChecksum).
 */
const sectorBytes = 512;

/** Bytes. Small enough to stay in a core's cache until it is hashed. */
const chunkBytes = 128 * 1024;

function hasDigest(fileSize: number): boolean {
  return fileSize % sectorBytes === digestBytes;
}

/** Returns the size of the database in a file, in bytes. */
export function databaseSize(fileSize: number): number {
  return hasDigest(fileSize) ? fileSize - digestBytes : fileSize;
}

/**
 * Compares the digest after a database with the hash of its bytes; yields the progress from 0 to 1. The digest is at
 * the end of the file, or directly after the database if something was appended.
 * @throws EtcdscopeError `snapshot.changed`, `snapshot.unreadable`, and `snapshot.notDatabase` for a file that is not a
 * database.
 */
export function* checkDigest(file: number, fileSize: number): Generator<number, DigestCheck> {
  const rest = fileSize % sectorBytes;
  if (rest === 0) {
    return { digest: 'absent', extraBytes: 0 };
  }
  const { highWater, pageSize } = readDatabaseLayout(file, databaseSize(fileSize));
  const databaseEnd = highWater * pageSize;
  const isFollowed = databaseEnd + digestBytes < fileSize;
  if (!isFollowed && !hasDigest(fileSize)) {
    return { digest: 'absent', extraBytes: databaseEnd < fileSize ? rest : 0 };
  }
  const size = isFollowed ? databaseEnd : databaseSize(fileSize);
  const hash = createHash('sha256');
  yield* readIntoHash(hash, file, 0, size);
  if (
    hash
      .copy()
      .digest()
      .equals(readUpTo(file, size, digestBytes))
  ) {
    return { digest: 'right', extraBytes: fileSize - size - digestBytes };
  }
  if (!hasDigest(fileSize)) {
    return { digest: 'absent', extraBytes: rest };
  }
  if (isFollowed) {
    yield* readIntoHash(hash, file, size, databaseSize(fileSize));
  }
  const isRight = hash.digest().equals(readUpTo(file, databaseSize(fileSize), digestBytes));
  return { digest: isRight ? 'right' : 'wrong', extraBytes: 0 };
}

/** Adds a range of a file to a hash, and yields the progress from 0 to 1. */
export function* readIntoHash(hash: Hash, file: number, from: number, to: number): Generator<number, void> {
  const chunk = new Uint8Array(Math.min(chunkBytes, to - from));
  for (let at = from; at < to; at += chunkBytes) {
    const wanted = chunk.subarray(0, Math.min(chunkBytes, to - at));
    if (readInto(file, at, wanted) < wanted.length) {
      throw new EtcdscopeError('snapshot.changed', { reason: 'shorter' });
    }
    hash.update(wanted);
    yield at / to;
  }
}

// The damage in a file, collected so that everything else remains readable.

export type DamageReason =
  /** A page ID at or beyond the end of the file or the high-water mark, or that of a meta page. */
  | 'outOfRange'
  /** The page contains the ID of a different page. */
  | 'wrongId'
  /** Neither a branch nor a leaf, although one is required. */
  | 'wrongType'
  /** More elements than fit into the page, or a branch without elements. */
  | 'badCount'
  /** More overflow pages than the file has or the limit allows. */
  | 'badOverflow'
  /** An element that is outside its page or overlaps others. */
  | 'badElement'
  /** An element of the `key` bucket that is not a revision with a valid record. */
  | 'badRecord'
  /** Keys or revisions that are not in ascending order. */
  | 'badOrder'
  /** Referenced twice: a cycle, or two parents. */
  | 'referencedTwice'
  /** Deeper than any valid tree of this size. */
  | 'tooDeep'
  /** A list of free pages with invalid or duplicate entries. */
  | 'badFreelist'
  /** Neither reachable nor free, or both. */
  | 'lostPage';

/** The id of a corrupted bbolt page, and what is wrong with it. */
export interface DamagedPage {
  readonly page: number;
  readonly reason: DamageReason;
}

/** The corrupted pages that were found in a database file. */
export interface DamageReport {
  /** The number of pages with unreadable content. */
  readonly unreadablePages: number;
  /** The first of these pages. */
  readonly firstPages: readonly DamagedPage[];
}

/** Enough to examine the file with other tools. All pages of a file can be corrupted. */
const maxPagesNamed = 20;

/** The maximum number of pages to record. Beyond that, the exact number is irrelevant. */
const maxPagesCounted = 100_000;

export class Damage {
  private readonly pages = new Map<number, DamageReason>();

  /**
   * Records a page. The number can be any value, because it can come from a corrupted pointer. If a page is recorded
   * twice, the first reason is kept.
   */
  note(page: number, reason: DamageReason): void {
    if (!this.pages.has(page) && this.pages.size < maxPagesCounted) {
      this.pages.set(page, reason);
    }
  }

  /** Returns all recorded pages. */
  list(): readonly DamagedPage[] {
    return Array.from(this.pages, ([page, reason]) => ({ page, reason }));
  }

  report(): DamageReport {
    return { unreadablePages: this.pages.size, firstPages: this.list().slice(0, maxPagesNamed) };
  }
}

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

/** `absent`: there is none. `corrupted`: it can have had transactions that SQLite has not read. */
export type WalFileState = 'absent' | 'read' | 'corrupted';

export interface KineOrigin {
  /** True if rows can be missing or wrong. What was readable before the first fault is there. */
  readonly isCorrupted: boolean;
  /** It has the newest writes while kine runs, and after a crash. */
  readonly walFile: WalFileState;
}

/** Revisions from one to another, both included. Numbers are enough: no cluster comes near 2^53. */
export interface RevisionRange {
  readonly from: number;
  readonly to: number;
}

/** Adds a range to ascending ones that do not touch each other, none of which begins after it. */
export function appendRange(ranges: RevisionRange[], from: number, to: number): void {
  const last = ranges.at(-1);
  if (from <= to) {
    const isJoined = last !== undefined && from <= last.to + 1;
    ranges[ranges.length - (isJoined ? 1 : 0)] = isJoined
      ? { from: last.from, to: Math.max(last.to, to) }
      : { from, to };
  }
}

/** Returns the revisions that are in both lists. */
export function commonRanges(one: readonly RevisionRange[], other: readonly RevisionRange[]): RevisionRange[] {
  const common: RevisionRange[] = [];
  let a = 0;
  let b = 0;
  while (a < one.length && b < other.length) {
    const left = one[a] as RevisionRange;
    const right = other[b] as RevisionRange;
    appendRange(common, Math.max(left.from, right.from), Math.min(left.to, right.to));
    [a, b] = left.to < right.to ? [a + 1, b] : [a, b + 1];
  }
  return common;
}

export function rangeWith(ranges: readonly RevisionRange[], revision: number): RevisionRange | undefined {
  const range = ranges[firstNotBefore(at => (ranges[at] as RevisionRange).to < revision, ranges.length)];
  return range && range.from <= revision ? range : undefined;
}
