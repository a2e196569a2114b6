/**
 * Reads who a member is and how far it has come from its files, which can be on a different machine and in use. It
 * takes no lock, and reads only the meta pages, one path through each tree, and both ends of the last file of the log.
 */

import { bytesFromText, compareBytes, equalBytes } from '../base/bytes';
import { getOrCreate } from '../base/collections';
import { throwUnless } from '../base/errors';
import type { KeyValue } from '../base/keyValue';
import { type DatabaseLayout, metaPagesEnd, parseDatabaseLayout } from '../snapshot/databaseLayout';
import { compactedRevision } from '../snapshot/internal/keyIndex/buildKeyIndex';
import { isDeletion, isRevision, keyValueFrom, separator } from '../snapshot/internal/keyIndex/storedRecord';
import {
  checkedPage,
  childPages,
  elementCount,
  elementHeaderRange,
  overflowPages,
  type Page,
  pageHeaderBytes,
  pageKind,
  visitElements,
} from '../snapshot/internal/pages/boltPage';
import { type Bucket, type BucketEntry, bucketAt, inlinePage } from '../snapshot/internal/pages/buckets';
import { readLogEnds } from './internal/logState';

/** The files of one member. A file that is missing or too short gives fewer bytes. */
export interface MemberFiles {
  /** @param start A multiple of 1,024. */
  readDatabase(start: number, length: number): Promise<Uint8Array>;
  /** Returns the first bytes of the newest file of the log, and its last written ones from a multiple of 8. */
  readLogEnds(): Promise<readonly [start: Uint8Array, end: Uint8Array]>;
}

/** Each field is undefined if its file is missing or corrupted. */
export interface StoredPosition {
  /** In hexadecimal digits, as in the logs. */
  readonly memberId?: string | undefined;
  readonly clusterId?: string | undefined;
  /** The last entry of Raft that it knows to be committed. */
  readonly commitIndex?: number | undefined;
  /** That of the database. After a crash, the log can have the writes of a further 100 ms. */
  readonly revision?: bigint | undefined;
  /** The number of members that its database lists. */
  readonly memberCount?: number | undefined;
}

/** Bytes. A leaf has at most four values of 1.5 MiB, unless --max-request-bytes is raised. */
const maxPageBytes = 8 * 1024 ** 2;
/** Three are usual. A corrupted tree can have a cycle. */
const maxLevels = 12;
const maxRevision = 2n ** 63n - 1n;

/** The data of one member. All methods throw only what {@link MemberFiles} throws. */
export class StoredMember {
  private readonly pages = new Map<number, Promise<Page | undefined>>();

  private constructor(
    private readonly files: MemberFiles,
    private readonly layout: DatabaseLayout | undefined,
  ) {}

  static async open(files: MemberFiles): Promise<StoredMember> {
    const start = await files.readDatabase(0, metaPagesEnd);
    try {
      const layout = parseDatabaseLayout((at, length) => start.subarray(at, at + length), Number.POSITIVE_INFINITY);
      return new StoredMember(files, layout);
    } catch (error) {
      throwUnless(error, 'snapshot.notDatabase', 'snapshot.tooLarge');
      return new StoredMember(files, undefined);
    }
  }

  async readPosition(): Promise<StoredPosition> {
    const log = readLogEnds(...(await this.files.readLogEnds()));
    const meta = await this.readLeaf('meta');
    const applied = meta?.find(({ key }) => equalBytes(key, bytesFromText('consistent_index')))?.value;
    // etcd buffers a new commit index until it has an entry to write, so the database can be ahead of the log.
    const commitIndex = Math.max(log.committed, applied?.length === 8 ? Number(readBigEndian(applied)) : 0);
    return {
      memberId: log.memberId === 0n ? undefined : log.memberId.toString(16),
      clusterId: log.clusterId === 0n ? undefined : log.clusterId.toString(16),
      commitIndex: commitIndex > 0 && Number.isSafeInteger(commitIndex) ? commitIndex : undefined,
      revision: meta && (await this.readRevision(compactedRevision(meta))),
      memberCount: (await this.readLeaf('members'))?.length,
    };
  }

  /** Returns the last put up to a revision; undefined if a compaction can have removed a later one. */
  async findLastWrite(revision: bigint): Promise<KeyValue | undefined> {
    const records = await this.readRecords(revision);
    const last = records?.findLast(({ key }) => !isDeletion(key, 0, key.length));
    const write = last && keyValueFrom(last.value, 0, last.value.length);
    return write && write.modRevision > (await this.readCompaction()) ? write : undefined;
  }

  /** Returns true if this member has made a write of a different member too; undefined if that cannot be known. */
  async hasWrite(write: KeyValue): Promise<boolean | undefined> {
    const records = await this.readRecords(write.modRevision);
    const same = (records ?? []).filter(({ key }) => readBigEndian(key) === write.modRevision);
    const stored = same.flatMap(({ value }) => keyValueFrom(value, 0, value.length) ?? []);
    if (stored.some(each => isSameWrite(each, write))) {
      return true;
    }
    // Both writes are the last of their revision, unless deletions follow, which can fill the leaf.
    const isComplete = records !== undefined && same.length > 0 && same.length < records.length;
    const endsWithPut = same.slice(-1).some(({ key }) => !isDeletion(key, 0, key.length));
    return (isComplete || endsWithPut) && write.modRevision > (await this.readCompaction()) ? false : undefined;
  }

  private async readCompaction(): Promise<bigint> {
    const meta = await this.readLeaf('meta');
    return meta ? compactedRevision(meta) : maxRevision;
  }

  /** A compaction can remove the last records, and etcd then continues from its revision (mvcc/kvstore.go, restore). */
  private async readRevision(compacted: bigint): Promise<bigint | undefined> {
    const records = await this.readRecords(maxRevision);
    const last = records?.at(-1);
    const stored = last ? readBigEndian(last.key) : 1n;
    // A changed bit in the key of a record must not make a member look like the newest one.
    const isPut = last !== undefined && !isDeletion(last.key, 0, last.key.length);
    if (!records || (isPut && keyValueFrom(last.value, 0, last.value.length)?.modRevision !== stored)) {
      return undefined;
    }
    const revision = stored > compacted ? stored : compacted;
    return revision <= Number.MAX_SAFE_INTEGER ? revision : undefined;
  }

  /** Returns the records up to a revision that share a leaf with the last of them. */
  private async readRecords(revision: bigint): Promise<readonly BucketEntry[] | undefined> {
    const limit = Buffer.alloc(9, separator + 1);
    limit.writeBigUInt64BE(revision);
    const entries = await this.readLeaf('key', limit);
    return entries?.filter(({ key }) => isRevision(key, 0, key.length) && compareBytes(key, limit) < 0);
  }

  /** Returns the entries of the leaf of a bucket in which a key would be. A small bucket has only one leaf. */
  private async readLeaf(name: string, key: Uint8Array = new Uint8Array()): Promise<BucketEntry[] | undefined> {
    const bucket = await this.findBucket(bytesFromText(name));
    const leaf = bucket?.inline ? inlinePage(bucket.inline, 0) : bucket && (await this.findLeaf(bucket.rootPage, key));
    if (typeof leaf !== 'object') {
      return undefined;
    }
    const entries: BucketEntry[] = [];
    const broken = visitElements(leaf, ({ bytes }, _index, _isBucket, start, end, valueEnd) => {
      entries.push({ key: bytes.subarray(start, end), value: bytes.subarray(end, valueEnd) });
    });
    return broken === 0 ? entries : undefined;
  }

  private async findBucket(name: Uint8Array): Promise<Bucket | undefined> {
    const leaf = this.layout && (await this.findLeaf(this.layout.rootPage, name));
    let bucket: Bucket | undefined;
    if (leaf) {
      visitElements(leaf, (page, _index, isBucket, start, end, valueEnd) => {
        if (isBucket && equalBytes(page.bytes.subarray(start, end), name)) {
          bucket = bucketAt(page, start, end, valueEnd);
        }
      });
    }
    return bucket;
  }

  private async findLeaf(root: number, key: Uint8Array): Promise<Page | undefined> {
    let id = root;
    for (let level = 0; level < maxLevels; level++) {
      const page = await getOrCreate(this.pages, id, () => this.readPage(id));
      if (!page || page.isLeaf) {
        return page;
      }
      const children = childPages(page);
      id = children.findLast((_, index) => compareBytes(readBranchKey(page, index), key) <= 0) ?? children[0] ?? 0;
    }
    return undefined;
  }

  private async readPage(id: number): Promise<Page | undefined> {
    const { pageSize = 0, highWater = 0 } = this.layout ?? {};
    let bytes = id < highWater ? await this.files.readDatabase(id * pageSize, pageSize) : new Uint8Array();
    const length = bytes.length < pageHeaderBytes ? 0 : (overflowPages(bytes, 0) + 1) * pageSize;
    if (length === 0 || length > maxPageBytes) {
      return undefined;
    }
    if (length > pageSize) {
      bytes = await this.files.readDatabase(id * pageSize, length);
    }
    const kind = bytes.length === length && pageKind(bytes, 0, id);
    if (kind !== 'leaf' && kind !== 'branch') {
      return undefined;
    }
    const view = new DataView(bytes.buffer, bytes.byteOffset, length);
    const count = elementCount(bytes, 0);
    const page = checkedPage({ id, isLeaf: kind === 'leaf', count, bytes, view, start: 0, end: length });
    return typeof page === 'string' ? undefined : page;
  }
}

export function isSameWrite(a: KeyValue, b: KeyValue): boolean {
  return a.modRevision === b.modRevision && equalBytes(a.key, b.key) && equalBytes(a.value, b.value);
}

/** Returns the first key below an element of a branch. */
function readBranchKey({ bytes, view }: Page, index: number): Uint8Array {
  const [at] = elementHeaderRange(index);
  const start = at + view.getUint32(at, true);
  return bytes.subarray(start, start + view.getUint32(at + 4, true));
}

function readBigEndian(bytes: Uint8Array): bigint {
  return new DataView(bytes.buffer, bytes.byteOffset, 8).getBigUint64(0);
}
