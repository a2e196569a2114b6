/** What unpacking a snapshot and an archive of a write-ahead log have in common. */

import { type FileHandle, statfs } from 'node:fs/promises';
import { pipeline, type Readable } from 'node:stream';
import { createUnzip } from 'node:zlib';
import { EtcdscopeError, isEtcdscopeError } from '../../base/errors';
import { openRegularFile } from '../../base/regularFile';
import { type FileFormat, formatBytes, formatOf } from './fileFormat';
import { unpackLzw } from './lzwStream';
import { notUnpacked } from './notUnpacked';
import { unpackZstd } from './zstdStream';

/**
 * Maximum size in bytes: four times the largest database that etcd's documentation suggests (8 GB). A small file can
 * claim to contain any number of bytes.
 */
export const maxUnpackedBytes = 32 * 1024 ** 3;

/** Bytes that must remain free on the disk for other programs on this machine. */
const spareBytes = 256 * 1024 ** 2;

/** The format of a file and, if it is compressed, of its content. */
export interface PackedFormat {
  readonly format?: FileFormat;
  readonly content?: FileFormat;
}

/**
 * Returns the formats of a file; nothing if they are unknown, or if it cannot be read: opening it afterwards reports
 * the reason.
 */
export async function readFormat(path: string): Promise<PackedFormat> {
  const file = await openRegularFile(path).catch(() => undefined);
  if (!file) {
    return {};
  }
  try {
    const { buffer, bytesRead } = await file.handle.read(new Uint8Array(formatBytes), 0, formatBytes, 0);
    const format = formatOf(buffer.subarray(0, bytesRead));
    if (!isCompressed(format)) {
      return format === undefined ? {} : { format, content: format };
    }
    const content = await firstUnpacked(file.handle, format);
    return { format, ...(content && { content }) };
  } catch {
    return {};
  } finally {
    await file.handle.close();
  }
}

export function isCompressed(format: FileFormat | undefined): boolean {
  return format === 'gzip' || format === 'zlib' || format === 'zstd' || format === 'lzw';
}

/**
 * Returns the content of a stream, unpacked if its format is compressed. The errors of both are thrown in the loop over
 * it.
 * @param chunkSize Bytes that zlib unpacks at once.
 */
export function decompress(
  packed: Readable,
  format: FileFormat | undefined,
  chunkSize?: number,
): AsyncIterable<Uint8Array> {
  if (format === 'zstd') {
    return unpackZstd(packed);
  }
  if (format === 'lzw') {
    return unpackLzw(packed);
  }
  return isCompressed(format) ? pipeline(packed, createUnzip({ chunkSize }), () => undefined) : packed;
}

async function firstUnpacked(handle: FileHandle, format: FileFormat | undefined): Promise<FileFormat | undefined> {
  const packed = handle.createReadStream({ start: 0, autoClose: false });
  try {
    for await (const chunk of decompress(packed, format)) {
      return formatOf(chunk);
    }
    return undefined;
  } catch {
    return undefined;
  } finally {
    packed.destroy();
  }
}

export function tooLarge(limit: number): EtcdscopeError {
  return notUnpacked('tooLarge', { limit });
}

/** Counts what is unpacked: a small file can claim to contain any number of bytes, in a single entry or in none. */
export async function* limited(
  chunks: AsyncIterable<Uint8Array>,
  count = { bytes: 0 },
  maxBytes = maxUnpackedBytes,
): AsyncGenerator<Uint8Array, void> {
  for await (const chunk of chunks) {
    count.bytes += chunk.length;
    if (count.bytes > maxBytes) {
      throw tooLarge(maxBytes);
    }
    yield chunk;
  }
}

/** Returns the free space of the disk in bytes. Throws if `bytes` do not fit. */
export async function requireSpace(directory: string, bytes: number): Promise<number> {
  const { bavail, bsize } = await statfs(directory);
  const free = bavail * bsize;
  if (free < bytes + spareBytes) {
    throw notUnpacked('noSpace');
  }
  return free;
}

/** Translates an error of a file or of zlib, and adds the path. */
export function unpackError(error: unknown, path: string): EtcdscopeError {
  if (isEtcdscopeError(error)) {
    return new EtcdscopeError(error.code, { path, ...error.facts }, { cause: error.cause });
  }
  const code = error instanceof Error && 'code' in error ? String(error.code) : undefined;
  const reason = translateErrorCode(code);
  return new EtcdscopeError('snapshot.notUnpacked', { path, reason }, { cause: error });
}

function translateErrorCode(code: string | undefined): string {
  // The codes of zlib: Z_BUF_ERROR means that the file is truncated.
  if (code === undefined || code.startsWith('Z_')) {
    return 'damaged';
  }
  return code === 'ENOSPC' ? 'noSpace' : code;
}
