/**
 * Recognizes files by their first bytes, whatever their names: backups are packed, and wrong files are chosen, in many
 * ways.
 */
import { joinBytes } from '../base/bytes';
import { isUtf16 } from '../base/textFile';
import { isSkippable } from '../base/zstandard';
import { peekLzw } from './internal/archive/lzwStream';

/**
 * `increments` is an incremental backup of etcd-backup-restore, `log` a file of a write-ahead log, and `dump` a text
 * file of keys.
 */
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
  | 'dump'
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
  // Of etcdctl, of an export, and a map whose first key has a slash.
  ['dump', /^[\s[]*\{\s*"(?:header|kvs|key|keyBase64|create_revision|incomplete|[^"\n]*\/[^"\n]*)"\s*:/],
  ['dump', /^(?:# Exported by etcdscope|"ClusterID" : |(?:---\r?\n)?["']?\/\S*: )/],
];

/** Returns undefined for a format that is not known here, which says nothing about the file. */
export function fileFormatOf(bytes: Uint8Array): FileFormat | undefined {
  const head = Buffer.from(bytes.buffer, bytes.byteOffset, Math.min(bytes.length, formatBytes));
  if (head.length >= skippableHeaderBytes && isSkippable(head)) {
    // pzstd begins with such a frame. LZ4 has the same ones, so the next frame decides.
    return fileFormatOf(head.subarray(skippableHeaderBytes + head.readUInt32LE(4))) === 'lz4' ? 'lz4' : 'zstd';
  }
  const start = head.toString('latin1');
  const [found] = signatures.find(([, at, text]) => start.startsWith(text, at)) ?? [];
  if (found !== undefined) {
    return found;
  }
  if (isLzwBackup(bytes)) {
    return 'lzw';
  }
  if (isUtf16(bytes)) {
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

/** Returns the first bytes of a stream, enough for {@link fileFormatOf}, and the stream from its beginning. */
export async function peekStreamStart(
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
export function isUnsupportedFormat(format: unknown): boolean {
  return unsupportedFormats.has(format);
}

/** The magic number, and the length of the rest. */
const skippableHeaderBytes = 8;
