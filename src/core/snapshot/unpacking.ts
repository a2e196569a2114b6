/** Recognizes the formats of backups, and unpacks them. */

import { type FileHandle, statfs } from 'node:fs/promises';
import { pipeline, type Readable } from 'node:stream';
import { createUnzip } from 'node:zlib';
import { Decompress } from 'fzstd';
import xxhash from 'xxhash-wasm';
import { joinBytes } from '../base/bytes';
import { drain } from '../base/collections';
import { yieldIfDue } from '../base/concurrency';
import { EtcdscopeError, isEtcdscopeError } from '../base/errors';
import { findUtf16, openRegularFile } from '../base/regularFile';
import { blockHeaderBytes, readBlockHeader, readFrameHeader } from '../base/zstdHeaders';
import { peekLzw, unpackLzw } from './internal/archive/lzwStream';
import { notUnpacked } from './internal/archive/notUnpacked';

/** Reads a stream in parts of any length. */
export class ByteStream {
  private readonly chunks: AsyncIterator<Uint8Array>;
  private rest: Uint8Array = new Uint8Array(0);

  constructor(source: AsyncIterable<Uint8Array>) {
    this.chunks = source[Symbol.asyncIterator]();
  }

  /**
   * Yields the next bytes in pieces.
   * @throws EtcdscopeError `snapshot.notUnpacked` with the reason `damaged` if the stream ends before.
   */
  async *pieces(bytes: number): AsyncGenerator<Uint8Array, void> {
    let left = bytes;
    while (left > 0) {
      if (!(await this.hasMore())) {
        throw notUnpacked('damaged');
      }
      const piece = this.rest.subarray(0, left);
      this.rest = this.rest.subarray(piece.length);
      left -= piece.length;
      yield piece;
    }
  }

  async hasMore(): Promise<boolean> {
    while (this.rest.length === 0) {
      const next = await this.chunks.next();
      if (next.done) {
        return false;
      }
      this.rest = next.value;
    }
    return true;
  }

  /** Returns the next bytes as one array. */
  async take(bytes: number): Promise<Buffer> {
    const pieces: Uint8Array[] = [];
    for await (const piece of this.pieces(bytes)) {
      pieces.push(piece);
    }
    return Buffer.from(joinBytes(pieces).buffer);
  }
}

// Recognizes files by their first bytes, whatever their names: backups are packed, and wrong files are chosen, in many
// ways.

/** `increments` is an incremental backup of etcd-backup-restore, `log` a file of a write-ahead log. */
export type FileFormat =
  | 'database'
  | 'gzip'
  | 'zlib'
  | 'lzw'
  | 'zip'
  | 'tar'
  | 'increments'
  | 'log'
  | 'sqlite'
  | 'zstd'
  | 'xz'
  | 'bzip2'
  | 'lz4'
  | '7z'
  | 'encrypted'
  | 'webPage'
  | 'objects'
  | 'utf16'
  | 'zeros';

/** The number of bytes that are enough for every format: the header of a tar archive. */
export const formatBytes = 512;

type Signature = readonly [format: FileFormat, at: number, bytes: string];

const databaseMagic = '\xed\xda\x0c\xed';
const databaseMagicAt = 16;
const incrementsStart = /^\s*\[\s*\{\s*"etcdEvent"/;

/** Bytes as Latin-1. Sources: the specification of each format; etcd-io/bbolt (`magic`). */
const signatures: readonly Signature[] = [
  // These come first: what they do not compress, they copy, so the signature of the content can be at its usual place.
  ['gzip', 0, '\x1f\x8b'],
  ['zip', 0, 'PK\x03\x04'],
  ['zstd', 0, '\x28\xb5\x2f\xfd'],
  ['xz', 0, '\xfd7zXZ\0'],
  ['lz4', 0, '\x04\x22\x4d\x18'],
  // What `lz4 -l` writes.
  ['lz4', 0, '\x02\x21\x4c\x18'],
  ['7z', 0, '7z\xbc\xaf\x27\x1c'],
  ['database', databaseMagicAt, databaseMagic],
  ['tar', 257, 'ustar'],
  // The first record of a log is a checksum (type 4). Before it are its length, whose upper bytes are 0, and its
  // padding.
  ['log', 8, '\x08\x04\x10'],
  ['sqlite', 0, 'SQLite format 3\0'],
  ['bzip2', 0, 'BZh'],
  ['encrypted', 0, 'age-encryption.org/'],
  ['encrypted', 0, '-----BEGIN AGE ENCRYPTED'],
  ['encrypted', 0, '-----BEGIN PGP MESSAGE'],
  ['encrypted', 0, 'Salted__'],
];

const patterns: readonly (readonly [FileFormat, RegExp])[] = [
  ['increments', incrementsStart],
  ['webPage', /^\s*(?:<!doctype html|<html|<\?xml|<error>)/i],
  ['objects', /^\s*(?:---\s*)?(?:apiVersion:|kind:|\{\s*"(?:apiVersion|kind)")/],
];

/** Returns undefined for a format that is not known here, which says nothing about the file. */
export function formatOf(bytes: Uint8Array): FileFormat | undefined {
  const head = Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, formatBytes));
  if (head.length >= skippableHeaderBytes && isSkippable(head)) {
    // pzstd begins with such a frame. LZ4 has the same ones, so the next frame decides.
    return formatOf(head.subarray(skippableHeaderBytes + head.readUInt32LE(4))) === 'lz4' ? 'lz4' : 'zstd';
  }
  const start = head.toString('latin1');
  const [found] = signatures.find(([, at, text]) => start.startsWith(text, at)) ?? [];
  if (found !== undefined) {
    return found;
  }
  if (isLzwBackup(bytes)) {
    return 'lzw';
  }
  if (findUtf16(bytes)) {
    return 'utf16';
  }
  // RFC 1950, 2.2: method 8, a window of 32 KB, and a remainder.
  if (start[0] === 'x' && start.length > 1 && (0x7800 + start.charCodeAt(1)) % 31 === 0) {
    return 'zlib';
  }
  return start.length > 0 && /^\0+$/.test(start) ? 'zeros' : patterns.find(([, pattern]) => pattern.test(start))?.[0];
}

/** LZW has no signature, so only its content shows it. */
function isLzwBackup(bytes: Uint8Array): boolean {
  const content = Buffer.from(peekLzw(bytes.subarray(0, formatBytes))?.subarray(0, formatBytes) ?? []).toString(
    'latin1',
  );
  return content.startsWith(databaseMagic, databaseMagicAt) || incrementsStart.test(content);
}

/** Returns the first bytes of a stream, enough for {@link formatOf}, and the stream from its beginning. */
export async function withStart(
  chunks: AsyncIterable<Uint8Array>,
): Promise<{ readonly start: Uint8Array; readonly content: AsyncIterable<Uint8Array> }> {
  const rest = chunks[Symbol.asyncIterator]();
  const start: Uint8Array[] = [];
  for (let length = 0; length < formatBytes; length += start.at(-1)?.length ?? 0) {
    const next = await rest.next();
    if (next.done) {
      break;
    }
    start.push(next.value);
  }
  async function* content() {
    yield* start;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { start: joinBytes(start), content: content() };
}

const unsupportedFormats: ReadonlySet<unknown> = new Set<FileFormat>(['xz', 'bzip2', 'lz4', '7z', 'encrypted']);

/** Returns true for a format that can contain an intact backup, but that only a different program opens. */
export function isUnsupported(format: unknown): boolean {
  return unsupportedFormats.has(format);
}

// Unpacks a file in the format Zstandard (RFC 8878, section 3.1), which Node.js 20 lacks.

const frameMagic = 0xfd2fb528;
/** Without its last four bits. Such a frame has no content. */
const skippableMagic = 0x184d2a5;
/** The magic number, and the length of the rest. */
const skippableHeaderBytes = 8;
const checksumBytes = 4;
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
  const { create64 } = await xxhash();
  let blocks = 0;
  let unpackedBytes = 0;
  while (await stream.hasMore()) {
    const parts: Uint8Array[] = [];
    const frame = new Decompress(part => parts.push(part.slice()));
    const hash = create64();
    for await (const { bytes, isLast, checksum } of splitFrame(stream)) {
      if (++blocks > spareBlocks + unpackedBytes / minAverageBlock) {
        throw unsupported();
      }
      try {
        frame.push(bytes, isLast);
      } catch {
        throw notUnpacked('damaged');
      }
      for (const part of parts.splice(0).filter(({ length }) => length > 0)) {
        unpackedBytes += part.length;
        hash.update(part);
        yield part;
      }
      if (checksum !== undefined && BigInt.asUintN(32, hash.digest()) !== BigInt(checksum)) {
        throw notUnpacked('damaged');
      }
      await yieldIfDue();
    }
  }
}

/** Yields the blocks of the next frame: the first with the header, and the last with the checksum. */
async function* splitFrame(
  stream: ByteStream,
): AsyncGenerator<{ bytes: Uint8Array; isLast: boolean; checksum: number | undefined }, void> {
  const magic = await stream.take(4);
  if (isSkippable(magic)) {
    await drain(stream.pieces((await stream.take(4)).readUInt32LE()));
    return;
  }
  if (magic.readUInt32LE() !== frameMagic) {
    throw notUnpacked('damaged');
  }
  const start = joinBytes([magic, await stream.take(1)]);
  let header = joinBytes([start, await stream.take(readFrameHeader(start).length - start.length)]);
  const { window, hasChecksum } = readFrameHeader(header);
  if (window > maxWindow) {
    throw unsupported();
  }
  for (let isLast = false; !isLast; header = new Uint8Array(0)) {
    const blockHeader = await stream.take(blockHeaderBytes);
    const block = readBlockHeader(blockHeader, 0);
    isLast = block.isLast;
    const content = await stream.take(block.length + (isLast && hasChecksum ? checksumBytes : 0));
    const checksum = isLast && hasChecksum ? content.readUInt32LE(block.length) : undefined;
    yield { bytes: joinBytes([header, blockHeader, content]), isLast, checksum };
  }
}

function isSkippable(frame: Buffer): boolean {
  return frame.readUInt32LE() >>> 4 === skippableMagic;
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
