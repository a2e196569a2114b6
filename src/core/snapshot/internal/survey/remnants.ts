import { crc32c } from '../../../base/checksums';
import { readDatabaseLayout } from '../../databaseLayout';
import { emptyRecord, isDeletion, isRevision, readRecord, signed64 } from '../keyIndex/storedRecord';
import type { ElementVisitor } from '../pages/boltPage';
import { newWalk } from '../pages/buckets';
import { readUint64 } from '../pages/fileReads';
import { PageReader } from '../pages/pageReader';
import { visitFreePages, visitTree } from './visitFreePages';

/** A value in a free page. */
export interface RemnantValue {
  readonly modRevision: bigint;
  readonly createRevision: bigint;
  readonly version: bigint;
  readonly lease: bigint;
  /** Its position in the file, and its size in bytes. */
  readonly position: number;
  readonly length: number;
  /** CRC-32C: a server that uses the file can write to a free page at any time. */
  readonly checksum: number;
}

/** A key of which only free pages have a value: it was deleted before the last compaction. */
export interface Remnant {
  readonly key: Uint8Array;
  /** The values that are left, oldest first. There can have been others in between, and after them. */
  readonly values: readonly RemnantValue[];
  /** The revision of its deletion, if that is left as well. */
  readonly deletedAt?: bigint;
}

export interface Remnants {
  readonly remnants: readonly Remnant[];
  /** True if there are more than this list can have. */
  readonly isPartial: boolean;
}

/** About 100 MB in all. The keys of a corrupted page can be as long as the page. */
const maxKeys = 100_000;
const maxValues = 300_000;
const maxKeyBytes = 64 * 1024 * 1024;

/**
 * Finds the keys that exist only in free pages: bbolt does not overwrite the content of a page until it needs it. Reads
 * the tree twice.
 * @param size Bytes of the database in the file, excluding the digest.
 * @throws EtcdscopeError `snapshot.notDatabase`, `snapshot.changed`, `snapshot.tooLarge`, `snapshot.unreadable`.
 */
export function* findRemnants(file: number, size: number): Generator<number, Remnants> {
  const layout = readDatabaseLayout(file, size);
  const found = new FoundRemnants(layout.pageSize);
  const walk = newWalk(new PageReader(file, layout));
  yield* visitTree(walk, () => undefined);
  yield* visitFreePages(walk, found.addFree);
  yield* visitTree(newWalk(new PageReader(file, layout)), found.removeStored);
  return found.list();
}

class FoundRemnants {
  private readonly record = emptyRecord();
  private readonly values = new Map<string, Map<bigint, RemnantValue>>();
  private readonly deletions = new Map<string, bigint>();
  private count = 0;
  private keyBytes = 0;
  private isPartial = false;

  constructor(private readonly pageSize: number) {}

  /** A free page can have any content, so each record is checked by its own revision. */
  readonly addFree: ElementVisitor = (
    { bytes, view, id, start: pageStart },
    _index,
    isBucket,
    start,
    end,
    valueEnd,
  ) => {
    const { record } = this;
    // A former `key` bucket can be within another page, whose ID it does not have.
    const isWholePage = !isBucket && readUint64(bytes, pageStart) === id;
    if (!isWholePage || !isRevision(bytes, start, end) || !readRecord(bytes, end, valueEnd, record)) {
      return;
    }
    const modRevision = view.getBigInt64(start);
    const keyLength = record.keyEnd - record.keyStart;
    if (this.keyBytes + keyLength > maxKeyBytes) {
      this.isPartial = true;
      return;
    }
    const name = nameIn(bytes, record.keyStart, record.keyEnd);
    if (isDeletion(bytes, start, end)) {
      if (this.deletions.size < maxKeys && modRevision > (this.deletions.get(name) ?? 0n)) {
        this.keyBytes += this.deletions.has(name) ? 0 : keyLength;
        this.deletions.set(name, modRevision);
      }
      return;
    }
    if (signed64(record.modLow, record.modHigh) !== modRevision) {
      return;
    }
    const values = this.values.get(name) ?? new Map<bigint, RemnantValue>();
    if (this.count >= maxValues || (values.size === 0 && this.values.size >= maxKeys)) {
      this.isPartial = true;
      return;
    }
    this.count += values.has(modRevision) ? 0 : 1;
    this.keyBytes += values.size === 0 ? keyLength : 0;
    this.values.set(name, values);
    values.set(modRevision, {
      modRevision,
      createRevision: signed64(record.createLow, record.createHigh),
      version: signed64(record.versionLow, record.versionHigh),
      lease: signed64(record.leaseLow, record.leaseHigh),
      position: id * this.pageSize + record.valueStart - pageStart,
      length: record.valueEnd - record.valueStart,
      checksum: crc32c(0, bytes.subarray(record.valueStart, record.valueEnd)),
    });
  };

  /** The tree has later values of a key, or its deletion. */
  readonly removeStored: ElementVisitor = ({ bytes }, _index, isBucket, start, end, valueEnd) => {
    const { record } = this;
    if (!isBucket && isRevision(bytes, start, end) && readRecord(bytes, end, valueEnd, record)) {
      const name = nameIn(bytes, record.keyStart, record.keyEnd);
      if (!isDeletion(bytes, start, end)) {
        this.values.delete(name);
      }
    }
  };

  list(): Remnants {
    const remnants = [...this.values].map(([name, found]): Remnant => {
      const values = [...found.values()].sort((a, b) => (a.modRevision < b.modRevision ? -1 : 1));
      const deletedAt = this.deletions.get(name) ?? 0n;
      const isLast = deletedAt > (values.at(-1)?.modRevision ?? 0n);
      return { key: new Uint8Array(Buffer.from(name, 'latin1')), values, ...(isLast && { deletedAt }) };
    });
    return { remnants, isPartial: this.isPartial };
  }
}

function nameIn(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
}
