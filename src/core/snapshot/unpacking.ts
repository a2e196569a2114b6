/** Unpacks compressed backups, within limits. */
import type { FileHandle } from 'node:fs/promises';
import { statfs } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream';
import { createUnzip } from 'node:zlib';
import { equalBytes } from '../base/bytes';
import { drain } from '../base/collections';
import { EtcdscopeError, isEtcdscopeError } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import { openRegularFile } from '../base/regularFile';
import { isSkippable, unpackFrame, zstandardMagic } from '../base/zstandard';
import { ByteStream } from './byteStream';
import type { FileFormat } from './fileFormat';
import { fileFormatOf, formatBytes } from './fileFormat';
import { unpackLzw } from './internal/archive/lzwStream';
import { notUnpacked } from './internal/archive/notUnpacked';

/** Bytes. `zstd -d` has the same limit by default. */
const maxWindow = 128 * 1024 ** 2;
/**
 * The package copies its whole window for each block, so the number of blocks must be in proportion to their content.
 */
const spareBlocks = 200;
const minAverageBlock = 4096;

/**
 * Yields the content, one block of up to 128 KiB at a time. Like `zstd -d`, it refuses a frame with a wrong checksum.
 * @throws EtcdscopeError `snapshot.notUnpacked` with the reason `damaged`; `snapshot.notDatabase` if it would take too
 * much memory or time.
 */
async function* unpackZstd(packed: Readable): AsyncGenerator<Uint8Array, void> {
  try {
    yield* unpackFrames(new ByteStream(packed));
  } finally {
    packed.destroy();
  }
}

async function* unpackFrames(stream: ByteStream): AsyncGenerator<Uint8Array, void> {
  const parts: Uint8Array[] = [];
  let blocks = 0;
  let unpackedBytes = 0;
  while (await stream.hasMore()) {
    const magic = await stream.take(zstandardMagic.length);
    if (isSkippable(magic)) {
      await drain(stream.pieces((await stream.take(4)).readUInt32LE()));
      continue;
    }
    if (!equalBytes(magic, zstandardMagic)) {
      throw notUnpacked('damaged');
    }
    const frame = unpackFrame({ maxWindow }, content => {
      if (++blocks > spareBlocks + unpackedBytes / minAverageBlock) {
        throw unsupported();
      }
      unpackedBytes += content.length;
      parts.push(content);
    });
    let step = frame.next();
    while (!step.done) {
      step = frame.next(await stream.take(step.value));
      yield* parts.splice(0).filter(({ length }) => length > 0);
      await yieldIfDue();
    }
    if (step.value !== 'complete') {
      throw step.value === 'damaged' ? notUnpacked('damaged') : unsupported();
    }
  }
}

function unsupported(): EtcdscopeError {
  return new EtcdscopeError('snapshot.notDatabase', { format: 'zstd' });
}

// What unpacking a snapshot and an archive of a write-ahead log have in common.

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
export async function readPackedFormat(path: string): Promise<PackedFormat> {
  const file = await openRegularFile(path).catch(() => undefined);
  if (!file) {
    return {};
  }
  try {
    const { buffer, bytesRead } = await file.handle.read(new Uint8Array(formatBytes), 0, formatBytes, 0);
    const format = fileFormatOf(buffer.subarray(0, bytesRead));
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
      return fileFormatOf(chunk);
    }
    return undefined;
  } catch {
    return undefined;
  } finally {
    packed.destroy();
  }
}

export function tooLargeToUnpackError(limit: number): EtcdscopeError {
  return notUnpacked('tooLarge', { limit });
}

/** Counts what is unpacked: a small file can claim to contain any number of bytes, in a single entry or in none. */
export async function* limitUnpackedSize(
  chunks: AsyncIterable<Uint8Array>,
  count = { bytes: 0 },
  maxBytes = maxUnpackedBytes,
): AsyncGenerator<Uint8Array, void> {
  for await (const chunk of chunks) {
    count.bytes += chunk.length;
    if (count.bytes > maxBytes) {
      throw tooLargeToUnpackError(maxBytes);
    }
    yield chunk;
  }
}

/** Returns the free space of the disk in bytes. Throws if `bytes` do not fit. */
export async function requireSpaceToUnpack(directory: string, bytes: number): Promise<number> {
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
