/**
 * The layout of a bbolt file, from the two meta pages at its start (etcd-io/bbolt, internal/common/meta.go and db.go).
 * Each contains magic, version, page size, flags, root bucket, freelist page, high-water page, transaction ID and a
 * checksum over these. The valid meta page with the higher transaction ID is the current one.
 */
import { EtcdscopeError } from '../base/errors';
import { fileFormatOf, formatBytes } from './fileFormat';
import { readExactly, readUint32, readUint64, readUpTo } from './internal/pages/fileReads';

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
  return parseDatabaseLayout((position, length) => readUpTo(file, position, length), fileSize);
}

/** Returns fewer bytes at the end of a file. */
type ReadBytes = (position: number, length: number) => Uint8Array;

/** As {@link readDatabaseLayout}, for a file that is not open on this machine. */
export function parseDatabaseLayout(read: ReadBytes, fileSize: number): DatabaseLayout {
  if (fileSize === 0) {
    throw new EtcdscopeError('snapshot.notDatabase', { reason: 'empty' });
  }
  const first = readMeta(read, 0);
  const second = first.problem === undefined ? readMeta(read, first.pageSize) : findSecondMeta(read);
  const valid = [first, second].filter(meta => meta !== undefined && meta.problem === undefined) as Meta[];
  const [newest, older] = valid.sort((a, b) => (a.transaction < b.transaction ? 1 : -1));
  if (!newest) {
    const format = fileFormatOf(read(0, formatBytes));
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
function findSecondMeta(read: ReadBytes): Meta | undefined {
  for (let pageSize = smallestPage; pageSize <= largestPage; pageSize *= 2) {
    const meta = readMeta(read, pageSize);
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

function readMeta(read: ReadBytes, position: number): Meta {
  const bytes = read(position, pageHeaderBytes + metaBytes);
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
