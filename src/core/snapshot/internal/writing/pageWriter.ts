/** Fills a new bbolt file from front to back. `../pages/` describes the format. */

import { writeSync } from 'node:fs';
import { EtcdscopeError } from '../../../base/errors';
import { fnv1a64, formatVersion, magic, metaBytes } from '../../databaseLayout';
import { branchFlag, bucketFlag, elementBytes, freelistFlag, leafFlag, pageHeaderBytes } from '../pages/boltPage';

/** Bytes. bbolt takes the page size from the file, whatever that of the machine is. */
const pageSize = 4096;
const metaFlag = 4;
/** The number of bytes that are written at once. */
const bufferBytes = 1024 * 1024;
/** As many revisions as fit into a branch, with room for a few more. */
const branchElements = 100;

export class PageWriter {
  private buffer = Buffer.alloc(bufferBytes);
  private used = 0;
  /** The page at the start of the buffer. The first two are the meta pages. */
  private first = 2;

  constructor(private readonly file: number) {}

  /** Appends a page with its overflow. `fill` gets the zeroed bytes after its header. Returns its ID. */
  add(flags: number, count: number, contentBytes: number, fill: (content: Buffer) => void): number {
    const length = pagesFor(contentBytes) * pageSize;
    if (this.used + length > this.buffer.length) {
      this.flush();
      this.buffer = length > this.buffer.length ? Buffer.alloc(length) : this.buffer.fill(0);
    }
    const { buffer, used } = this;
    const id = this.first + used / pageSize;
    buffer.writeUIntLE(id, used, 6);
    buffer.writeUInt16LE(flags, used + 8);
    buffer.writeUInt16LE(count, used + 10);
    buffer.writeUInt32LE(length / pageSize - 1, used + 12);
    fill(buffer.subarray(used + pageHeaderBytes, used + length));
    this.used += length;
    return id;
  }

  /** Writes the empty list of free pages and the meta pages. Returns the size of the file in bytes. */
  finish(rootPage: number): number {
    const freelist = this.add(freelistFlag, 0, 0, () => undefined);
    this.flush();
    const pages = Buffer.alloc(2 * pageSize);
    for (const id of [0, 1]) {
      pages.writeUInt32LE(id, id * pageSize);
      pages.writeUInt16LE(metaFlag, id * pageSize + 8);
      const meta = pages.subarray(id * pageSize + pageHeaderBytes);
      meta.writeUInt32LE(magic, 0);
      meta.writeUInt32LE(formatVersion, 4);
      meta.writeUInt32LE(pageSize, 8);
      meta.writeUIntLE(rootPage, 16, 6);
      meta.writeUIntLE(freelist, 32, 6);
      meta.writeUIntLE(this.first, 40, 6);
      // bbolt writes each transaction to the meta page with the same parity.
      meta.writeUInt32LE(id, 48);
      meta.writeBigUInt64LE(fnv1a64(meta.subarray(0, metaBytes - 8)), metaBytes - 8);
    }
    writeAt(this.file, pages, 0);
    return this.first * pageSize;
  }

  private flush(): void {
    writeAt(this.file, this.buffer.subarray(0, this.used), this.first * pageSize);
    this.first += this.used / pageSize;
    this.used = 0;
  }
}

/** @throws EtcdscopeError `snapshot.notSaved` with the reason `noSpace`, or an errno code. */
export function writeAt(file: number, bytes: Uint8Array, position: number): void {
  try {
    for (let done = 0; done < bytes.length; ) {
      done += writeSync(file, bytes, done, bytes.length - done, position + done);
    }
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    throw new EtcdscopeError('snapshot.notSaved', { reason: code === 'ENOSPC' ? 'noSpace' : code }, { cause });
  }
}

function pagesFor(contentBytes: number): number {
  return Math.ceil((pageHeaderBytes + contentBytes) / pageSize);
}

interface Child {
  readonly key: Uint8Array;
  readonly page: number;
}

/** Writes one bucket from entries in ascending order. Keeps only the last page of each level in memory. */
export class BucketWriter {
  private data = Buffer.alloc(64 * 1024);
  private dataBytes = 0;
  /** For each element of the current leaf, the size of its key and that of its value. */
  private sizes: number[] = [];
  private readonly levels: Child[][] = [];

  constructor(
    private readonly pages: PageWriter,
    /** True for the root, whose entries are buckets. */
    private readonly hasBuckets = false,
  ) {}

  /** Adds an entry. Its value comes in parts, so that the caller need not copy them together. */
  add(key: Uint8Array, ...value: readonly Uint8Array[]): void {
    const valueBytes = value.reduce((sum, part) => sum + part.length, 0);
    const count = this.sizes.length / 2;
    const used = count * elementBytes + this.dataBytes;
    const pages = pagesFor(used);
    const grows = pagesFor(used + elementBytes + key.length + valueBytes) > pages;
    // A leaf takes another page if it would otherwise stay partly empty, as with values of just over half a page.
    if (count > 0 && grows && (count >= 4 || used > pages * pageSize * 0.875)) {
      this.writeLeaf();
    }
    const needed = this.dataBytes + key.length + valueBytes;
    if (needed > this.data.length) {
      this.data = Buffer.concat([this.data], 2 * needed);
    }
    for (const part of [key, ...value]) {
      this.data.set(part, this.dataBytes);
      this.dataBytes += part.length;
    }
    this.sizes.push(key.length, valueBytes);
  }

  /** Returns the root page. */
  finish(): number {
    this.writeLeaf();
    for (let level = 0; ; level++) {
      const children = this.levels[level] as Child[];
      if (children.length === 1) {
        return (children[0] as Child).page;
      }
      this.writeBranch(level, children);
    }
  }

  private writeLeaf(): void {
    const { sizes, data, dataBytes } = this;
    const count = sizes.length / 2;
    const page = this.pages.add(leafFlag, count, count * elementBytes + dataBytes, content => {
      let position = count * elementBytes;
      data.copy(content, position, 0, dataBytes);
      for (let index = 0; index < count; index++) {
        const at = index * elementBytes;
        const keyBytes = sizes[2 * index] ?? 0;
        const valueBytes = sizes[2 * index + 1] ?? 0;
        content.writeUInt32LE(this.hasBuckets ? bucketFlag : 0, at);
        content.writeUInt32LE(position - at, at + 4);
        content.writeUInt32LE(keyBytes, at + 8);
        content.writeUInt32LE(valueBytes, at + 12);
        position += keyBytes + valueBytes;
      }
    });
    this.addChild(0, { key: Uint8Array.from(data.subarray(0, sizes[0] ?? 0)), page });
    this.sizes = [];
    this.dataBytes = 0;
  }

  private addChild(level: number, child: Child): void {
    this.levels[level] ??= [];
    const children = this.levels[level];
    // Two remain for the next branch: bbolt cannot rebalance below a branch with a single child.
    if (children.push(child) === branchElements + 2) {
      this.writeBranch(level, children.splice(0, branchElements));
    }
  }

  private writeBranch(level: number, children: readonly Child[]): void {
    const bytes = children.reduce((sum, { key }) => sum + elementBytes + key.length, 0);
    const page = this.pages.add(branchFlag, children.length, bytes, content => {
      let position = children.length * elementBytes;
      for (const [index, child] of children.entries()) {
        const at = index * elementBytes;
        content.writeUInt32LE(position - at, at);
        content.writeUInt32LE(child.key.length, at + 4);
        content.writeUIntLE(child.page, at + 8, 6);
        content.set(child.key, position);
        position += child.key.length;
      }
    });
    this.addChild(level + 1, { key: (children[0] as Child).key, page });
  }
}
