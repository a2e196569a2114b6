/**
 * Reads tar archives (POSIX.1-2017, pax, "pax Interchange Format"; GNU tar manual, "Basic Tar Format"). Limits the work
 * for everything that is not the content of a file: a small compressed archive can contain millions of headers, and
 * headers of any length.
 *
 * The package tar-stream (3.3) cannot replace this. The threat model promises that corrupted content is refused or marked,
 * but the package reports no error for a corrupted pax header, whose file then has a different name, or for an archive
 * that is truncated between two files. A write-ahead log would silently lack a segment.
 * test/unit/sources/unpackLog.test.ts shows both, and fails when the package changes.
 */

import { drain } from '../../../base/collections';
import { ByteStream } from '../../byteStream';
import type { ArchiveEntry } from './archiveEntry';
import { notUnpacked } from './notUnpacked';

/** A file has one to three headers, and the data directories of a cluster have some hundred files. */
export const maxHeaders = 20_000;

/** In bytes: a path, which has at most 4096 (PATH_MAX of Linux), with times and attributes. */
export const maxExtendedHeader = 6 * 1024;

/** In bytes. Headers have this length, and content is padded to a multiple of it. */
const block = 512;

/** Links, devices, folders and pipes, which have no content even if their header has a size. */
const withoutContent = /[1-6]/;

/**
 * Headers that describe the next entry or, if `g`, all entries: records of pax (`x`), or a name (`L`) or the target of
 * a link (`K`) that is too long for its own header.
 */
const extendedHeader = /[xgLK]/;

interface Extension {
  readonly path?: string;
  readonly size?: number;
  readonly isSparse?: boolean;
}

/**
 * Yields the entries of an archive up to its end mark.
 * @throws EtcdscopeError `snapshot.notUnpacked` with the reason `damaged`, `tooManyFiles` or `longHeader`.
 */
export async function* tarEntries(archive: AsyncIterable<Uint8Array>): AsyncGenerator<ArchiveEntry, void> {
  const stream = new ByteStream(archive);
  let extension: Extension = {};
  for (let headers = 0; headers < maxHeaders; headers++) {
    const header = await stream.take(block);
    if (header.every(byte => byte === 0)) {
      return;
    }
    requireChecksum(header);
    const type = String.fromCharCode(header[156] as number);
    const size = numberAt(header, 124, 12);
    if (extendedHeader.test(type)) {
      if (size > maxExtendedHeader) {
        throw notUnpacked('longHeader');
      }
      const bytes = (await stream.take(padded(size))).subarray(0, size);
      extension = { ...extension, ...extensionFrom(type, bytes) };
      continue;
    }
    const stored = withoutContent.test(type) ? 0 : (extension.size ?? size);
    if (!Number.isSafeInteger(stored) || stored < 0) {
      throw notUnpacked('damaged');
    }
    const content = stream.pieces(stored);
    yield {
      name: extension.path ?? nameIn(header),
      isFile: /[07\0]/.test(type),
      isSparse: type === 'S' || extension.isSparse === true,
      size: stored,
      modifiedAt: dateAt(header, 136),
      content,
    };
    await drain(content);
    await drain(stream.pieces(padded(stored) - stored));
    extension = {};
  }
  throw notUnpacked('tooManyFiles');
}

function padded(size: number): number {
  return Math.ceil(size / block) * block;
}

/** The checksum is the sum of all bytes, with its own counted as spaces. */
function requireChecksum(header: Buffer): void {
  const sum = header.reduce((total, byte, at) => total + (at >= 148 && at < 156 ? 0x20 : byte), 0);
  if (sum !== numberAt(header, 148, 8)) {
    throw notUnpacked('damaged');
  }
}

/** Returns the beginning of 1970 for a date that no file system has: a wrong one is no reason to refuse a backup. */
function dateAt(header: Buffer, at: number): Date {
  const date = new Date(numberAt(header, at, 12) * 1000);
  return date.getTime() > 0 ? date : new Date(0);
}

/**
 * Reads octal digits or, for sizes from 8 GiB and dates before 1970, GNU's binary number, which begins with 0x80 or
 * 0xff.
 */
function numberAt(header: Buffer, at: number, length: number): number {
  if (header[at] === 0x80) {
    return header.readUIntBE(at + length - 6, 6);
  }
  if (header[at] === 0xff) {
    return header.readIntBE(at + length - 6, 6);
  }
  const digits = header
    .toString('latin1', at, at + length)
    .replace(/\0.*/s, '')
    .trim();
  if (!/^[0-7]*$/.test(digits)) {
    throw notUnpacked('damaged');
  }
  return Number.parseInt(digits || '0', 8);
}

/** Only the format of POSIX has the beginning of a long path in a separate field. */
function nameIn(header: Buffer): string {
  const prefix = header.toString('latin1', 257, 263) === 'ustar\0' ? textAt(header, 345, 155) : '';
  const name = textAt(header, 0, 100);
  return prefix === '' ? name : `${prefix}/${name}`;
}

function textAt(bytes: Buffer, at: number, length: number): string {
  return bytes.toString('utf8', at, at + length).replace(/\0.*/s, '');
}

function extensionFrom(type: string, bytes: Buffer): Extension {
  if (type === 'L') {
    return { path: textAt(bytes, 0, bytes.length) };
  }
  if (type !== 'x') {
    return {};
  }
  const records = paxRecords(bytes);
  const path = records.get('path');
  const size = records.get('size');
  return {
    ...(path !== undefined && { path }),
    ...(size !== undefined && { size: /^\d+$/.test(size) ? Number(size) : Number.NaN }),
    isSparse: [...records.keys()].some(name => name.startsWith('GNU.sparse')),
  };
}

/** Reads records such as `20 path=member/wal\n`, which begin with their own length in bytes. */
function paxRecords(bytes: Buffer): ReadonlyMap<string, string> {
  const records = new Map<string, string>();
  let at = 0;
  while (at < bytes.length) {
    const [start, digits] = /^(\d{1,4}) /.exec(bytes.toString('latin1', at, at + 5)) ?? [];
    const end = at + Number(digits);
    const [, name, value] = /^([^=]+)=(.*)\n$/s.exec(bytes.toString('utf8', at + (start?.length ?? 0), end)) ?? [];
    if (name === undefined || value === undefined) {
      throw notUnpacked('damaged');
    }
    records.set(name, value);
    at = end;
  }
  return records;
}
