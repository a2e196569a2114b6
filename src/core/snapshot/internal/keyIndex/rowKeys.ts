import { copiedInto } from '../../../base/collections';
import { EtcdscopeError } from '../../../base/errors';
import type { Page } from '../pages/boltPage';
import { type KeyList, sharedBytes, sharedWords } from './keyIndexData';
import { KeyTable } from './keyTable';

/**
 * The keys of rows in two pieces: the directory, up to and including the last delimiter, and the name after it. There
 * are few directories, and they make up most of the keys' bytes, so each directory is stored and sorted only once.
 */
export interface RowKeys {
  readonly directories: KeyList;
  /** For each row, the number of its directory. */
  readonly directory: Uint32Array;
  /** One name per row. */
  readonly names: KeyList;
}

/** The conventional delimiter in etcd. If a cluster uses a different one, sorting is slower but still correct. */
const delimiter = 0x2f;

/** The maximum length of a directory in bytes. A delimiter after that belongs to the name. */
const longestDirectory = 512;

const firstDirectories = 64;

/** The number of directories that are cached to avoid a lookup in the table; small enough for the processor's cache. */
const recentDirectories = 4096;

/**
 * The maximum size of all names together that can be addressed. A cluster of the largest size that etcd recommends has
 * well under a tenth of that.
 */
export const maxNameBytes = 2 ** 31;

const firstNameBytes = 32 * 1024;

/** Collects the keys of rows one by one. */
export class RowKeysBuilder {
  count = 0;
  private readonly directories = new KeyTable(firstDirectories, firstDirectories * longestDirectory);
  /** For each hash, the number of a directory plus 1. */
  private readonly recent = new Uint32Array(recentDirectories);
  private directory = sharedWords(0);
  private names = new Uint8Array(firstNameBytes);
  private nameStarts = new Uint32Array(1);

  /**
   * Reserves space for the given number of rows, assuming names of the same average length as before. Memory that is
   * never written is not allocated by the operating system.
   */
  reserve(rows: number): void {
    if (rows > this.directory.length) {
      this.directory = copiedInto(this.directory, sharedWords(rows), this.count);
      this.nameStarts = copiedInto(this.nameStarts, new Uint32Array(rows + 1), this.count + 1);
      const length = Math.ceil((this.nameBytes / Math.max(1, this.count)) * rows);
      if (length > this.names.length) {
        this.names = copiedInto(this.names, new Uint8Array(Math.min(maxNameBytes, length)), this.nameBytes);
      }
    }
  }

  private get nameBytes(): number {
    return this.nameStarts[this.count] as number;
  }

  /**
   * Adds the key of the next row from a page. Space for the row must have been reserved.
   * @throws EtcdscopeError `snapshot.tooLarge`.
   */
  put(source: Pick<Page, 'bytes' | 'view'>, start: number, end: number): void {
    const { bytes } = source;
    let cut = Math.min(end, start + longestDirectory);
    while (cut > start && bytes[cut - 1] !== delimiter) {
      cut--;
    }
    this.directory[this.count] = this.directoryOf(source, start, cut);
    this.putName(bytes, cut, end);
  }

  private directoryOf(source: Pick<Page, 'bytes' | 'view'>, start: number, end: number): number {
    const slot = quickHash(source.view, start, end) & (recentDirectories - 1);
    const recent = (this.recent[slot] as number) - 1;
    if (recent >= 0 && this.directories.isKey(recent, source.view, start, end)) {
      return recent;
    }
    const directory = this.directories.numberOf(source, start, end);
    this.recent[slot] = directory + 1;
    return directory;
  }

  private putName(bytes: Uint8Array, start: number, end: number): void {
    const at = this.nameBytes;
    const after = at + end - start;
    if (after > maxNameBytes) {
      throw new EtcdscopeError('snapshot.tooLarge', { keyBytes: after, limit: maxNameBytes });
    }
    if (after > this.names.length) {
      const length = Math.min(maxNameBytes, Math.ceil(after * 1.3) + firstNameBytes);
      this.names = copiedInto(this.names, new Uint8Array(length), at);
    }
    const { names } = this;
    for (let from = start, to = at; from < end; from++, to++) {
      names[to] = bytes[from] as number;
    }
    this.count++;
    this.nameStarts[this.count] = after;
  }

  /** Removes the key of the last row. */
  drop(): void {
    this.count--;
  }

  finish(): RowKeys {
    const { directories, count } = this;
    return {
      directories: {
        bytes: copiedInto(directories.bytes.subarray(0, directories.bytesUsed), sharedBytes(directories.bytesUsed)),
        starts: copiedInto(directories.starts.subarray(0, directories.count + 1), sharedWords(directories.count + 1)),
      },
      directory: this.directory.subarray(0, count),
      names: { bytes: this.names.subarray(0, this.nameBytes), starts: this.nameStarts.subarray(0, count + 1) },
    };
  }
}

/**
 * Returns a fast, weak hash. Processes four bytes at a time; the last step can overlap the one before. Colliding
 * directories only evict each other from the cache.
 */
function quickHash(view: DataView, start: number, end: number): number {
  const last = end - 4;
  let hash = end - start;
  for (let at = start; at < last; at += 4) {
    hash = Math.imul(hash ^ view.getUint32(at, true), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  if (last >= start) {
    hash = Math.imul(hash ^ view.getUint32(last, true), 0x9e3779b1);
  }
  return hash ^ (hash >>> 15);
}
