import { rmSync } from 'node:fs';
import { type FileHandle, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdscopeError, throwIfAborted } from '#core/base/errors';
import { makeOwnFolder } from '#core/base/ownFolders';
import { createPrivateFile } from '#core/base/regularFile';
import type { BackupChain } from '#core/snapshot/backupParts';
import { metaPagesEnd, readDatabaseLayout } from '#core/snapshot/databaseLayout';
import { openForReading } from '#core/snapshot/openSnapshot';
import type { KineOrigin } from '#core/snapshot/snapshotDescription';
import { digestBytes } from '#core/snapshot/snapshotDigest';
import {
  decompress,
  maxUnpackedBytes,
  readPackedFormat,
  requireSpaceToUnpack,
  tooLargeToUnpackError,
  unpackError,
} from '#core/snapshot/unpacking';

export interface UnpackOptions {
  readonly signal?: AbortSignal;
  /** Called with the share that is done, from 0 to 1. */
  readonly onProgress?: (share: number) => void;
  /** Maximum size in bytes; {@link maxUnpackedBytes} by default. */
  readonly maxBytes?: number;
  /** Asks the user whether to unpack a large database. Unpacking is cancelled if this returns false. */
  readonly confirmSize?: (sizes: UnpackingSizes) => Promise<boolean>;
  /** Maximum size in bytes that is unpacked without asking; {@link maxUnconfirmedBytes} by default. */
  readonly maxUnconfirmed?: number;
}

/** In bytes. */
export interface UnpackingSizes {
  readonly unpacked: number;
  /** Free space of the disk that the copy is written to. */
  readonly free: number;
}

/** The unpacked copy of a compressed snapshot. Only its owner can read it. */
export interface UnpackedSnapshot {
  readonly path: string;
  /** Present if it was made from the database of kine. */
  readonly kine?: KineOrigin;
  /** Present if it was made from a store of incremental backups. */
  readonly chain?: BackupChain | undefined;
  /**
   * Removes the copy synchronously, because a closing window does not wait. Throws if the operating system does not
   * delete open files.
   */
  removeNow(): void;
  remove(): Promise<void>;
}

/** The largest quota that etcd recommends, in bytes (server/storage/quota.go). Databases are rarely larger. */
const maxUnconfirmedBytes = 8 * 1024 ** 3;

/**
 * Sources: https://zlib.net/zlib_tech.html; RFC 8878, with 4 bytes for a block; 4,096 bytes for 12 bits of LZW. They
 * limit the size to which a file can unpack.
 */
const maxCompressionRatios = { gzip: 1032, zstd: 32_768, lzw: 2731 };

/**
 * Maximum number of bytes after a database that are unpacked as well, so that they can be reported. A copy from a data
 * directory has more, up to the 16 MB that bbolt adds to a file at once (DefaultAllocSize).
 */
const maxExtraBytes = 1024 ** 2;

/** Bytes that are written between two checks of the free space. */
const spaceCheckInterval = 64 * 1024 ** 2;

/** Bytes that are unpacked and written at once. */
const chunkBytes = 256 * 1024;

/**
 * Unpacks a gzip, zlib, LZW or zstd file into a separate directory below `parent`. Removes everything if that fails.
 * @throws EtcdscopeError `snapshot.unreadable`; `snapshot.notDatabase` as soon as the first pages are unpacked and are
 *   not those of a database; `snapshot.notUnpacked` with facts `path` and `reason`: `damaged`, `tooLarge` (with
 *   `limit`), `noSpace`, or an errno code; `cancelled`, also if the user does not want a database of this size.
 */
export async function unpackSnapshot(
  path: string,
  parent: string,
  options: UnpackOptions = {},
): Promise<UnpackedSnapshot> {
  throwIfAborted(options.signal);
  let directory: string | undefined;
  try {
    directory = await makeOwnFolder(parent);
    const target = join(directory, 'snapshot.db');
    const file = await createPrivateFile(target);
    try {
      await unpackInto(file, path, directory, options);
    } finally {
      await file.close();
    }
    return unpackedAt(target, directory);
  } catch (error) {
    if (directory !== undefined) {
      await rm(directory, { recursive: true, force: true });
    }
    throw unpackError(error, path);
  }
}

/**
 * Writes the database in a gzip file to `target`, and nothing else: a few megabytes of gzip can contain gigabytes that
 * do not belong to a database.
 */
async function unpackInto(target: FileHandle, path: string, directory: string, options: UnpackOptions): Promise<void> {
  const { signal, onProgress, maxBytes = maxUnpackedBytes } = options;
  const { format: found } = await readPackedFormat(path);
  const format = found === 'zstd' || found === 'lzw' ? found : 'gzip';
  const { handle, size } = await openForReading(path);
  const packed = handle.createReadStream();
  // Leaving the loop early ends both streams. Their errors are thrown in the loop.
  const unpacked = decompress(packed, format, chunkBytes);
  let written = 0;
  let databaseBytes: number | undefined;
  let checkSpaceAt = 0;
  for await (const chunk of unpacked) {
    throwIfAborted(signal);
    if (written >= checkSpaceAt) {
      checkSpaceAt += spaceCheckInterval;
      // The unpacked data is at least as large as the packed file.
      await requireSpaceToUnpack(directory, Math.max(size - written, spaceCheckInterval));
    }
    await target.appendFile(chunk);
    written += chunk.length;
    onProgress?.(packed.bytesRead / Math.max(1, size));
    if (databaseBytes === undefined && written >= metaPagesEnd) {
      const { highWater, pageSize } = readDatabaseLayout(target.fd, written);
      databaseBytes = highWater * pageSize;
      await confirmSize(Math.min(databaseBytes, size * maxCompressionRatios[format]), directory, options);
    }
    if (databaseBytes !== undefined && written > databaseBytes + digestBytes + maxExtraBytes) {
      await target.truncate(databaseBytes);
      return;
    }
    if (written > maxBytes) {
      throw tooLargeToUnpackError(maxBytes);
    }
  }
}

export function unpackedAt(path: string, directory: string): UnpackedSnapshot {
  return {
    path,
    removeNow: () => rmSync(directory, { recursive: true, force: true }),
    remove: () => rm(directory, { recursive: true, force: true }),
  };
}

/**
 * Asks before a large database is unpacked.
 * @param unpacked the number of bytes that the file claims to contain.
 */
async function confirmSize(
  unpacked: number,
  directory: string,
  { maxBytes = maxUnpackedBytes, maxUnconfirmed = maxUnconfirmedBytes, confirmSize: confirm }: UnpackOptions,
): Promise<void> {
  if (unpacked <= maxUnconfirmed) {
    return;
  }
  if (unpacked > maxBytes) {
    throw tooLargeToUnpackError(maxBytes);
  }
  const free = await requireSpaceToUnpack(directory, unpacked);
  if (confirm && !(await confirm({ unpacked, free }))) {
    throw new EtcdscopeError('cancelled');
  }
}
