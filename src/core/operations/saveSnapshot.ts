/** Saves a snapshot of a live cluster. */

import { createHash } from 'node:crypto';
import type { ReadStream } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { lstat, rename, rm, stat, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { concatBytes, equalBytes, hexFromBytes } from '../base/bytes';
import { EtcdscopeError, hasCode, isEtcdscopeError, throwIfAborted, throwIfUnexpected } from '../base/errors';
import { freeMemory } from '../base/memory';
import { checkReplaceable, partialPath, removePartialFilesAtExit } from '../base/partialFiles';
import { createPrivateFile, fullPath, openRegularFile, syncFolder } from '../base/regularFile';
import type { EtcdReader } from '../etcd/etcdReader';
import type { Intermediary } from '../etcd/intermediary';
import type { MemberReader } from '../etcd/memberAccess';
import type { MemberStatus } from '../etcd/memberStatus';
import { collectMembers } from '../health/collectMembers';
import { describeSnapshot, snapshotStatus } from '../snapshot/openSnapshot';
import type { SnapshotStatus } from '../snapshot/snapshotDescription';
import { digestBytes } from '../snapshot/snapshotDigest';
import { QuotaGuard } from './internal/quotaGuard';
import { beginSnapshot } from './internal/runningSnapshots';
import type { PlanQuotaWarning } from './plan';
import { snapshotSources } from './snapshotSources';

/** Which member {@link saveSnapshot} reads from, and how it handles the file. */
export interface SaveSnapshotOptions {
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: SaveProgress) => void;
  /** The endpoint of the member to save from, as in `MemberFacts`. Defaults to the first of `snapshotSources`. */
  readonly member?: string;
  /** The member that must answer there, unless a proxy or a load balancer is in between. */
  readonly memberId?: bigint;
  /**
   * Called with the path of the verified, uncompressed database before the file gets its name. The database can be
   * deleted afterwards.
   */
  readonly inspect?: (databasePath: string) => Promise<void>;
  /** Fails instead of replacing a file of that name. */
  readonly keepsExisting?: boolean;
  /** Continues even if the database of the member grows up to its quota. */
  readonly ignoresQuota?: boolean | undefined;
  /** The maximum time without any data from the member. Defaults to one minute. */
  readonly silentMilliseconds?: number;
}

/** The progress of the current step of {@link saveSnapshot}. */
export interface SaveProgress {
  readonly step: 'receive' | 'check' | 'compress';
  /** Bytes of the uncompressed snapshot. */
  readonly done: number;
  /** In bytes. */
  readonly total: number;
}

/** A snapshot file that was saved and verified. */
export interface SavedSnapshot {
  readonly path: string;
  /** The size of the file in bytes. */
  readonly size: number;
  /** The SHA-256 digest of the database, in hexadecimal digits. */
  readonly digest: string;
  /** The SHA-256 of the whole file, as `sha256sum` prints it. */
  readonly checksum: string;
  readonly status: SnapshotStatus;
  /**
   * What the member itself reports, if it disagrees with the file: its revision before the snapshot, which the file
   * does not reach, or the number of its keys at the revision of the file. The database of this member is then not to
   * be trusted.
   */
  readonly disagreement?: { readonly revision: bigint } | { readonly keys: number };
  /** Set if it is unknown which member has sent the file. */
  readonly intermediary?: Intermediary;
  readonly quotaWarning?: PlanQuotaWarning;
}

const defaultSilentMilliseconds = 60_000;

/** The timeout for each of the member's other answers. Counting ten million keys takes it a second. */
const answerMilliseconds = 10_000;

/**
 * Saves a snapshot of a live cluster from one member, and proves that it is good: checks the digest while receiving,
 * then reads the complete file, before it gets its name. Until then, an existing file of that name remains. A snapshot
 * that fails or is cancelled leaves nothing behind.
 *
 * Only the owner can read the file, because it contains every Secret. If the path ends in `.gz`, the file is compressed
 * after the member has sent everything: while it sends, it cannot reuse the pages of its database, which then grows.
 *
 * @throws {EtcdscopeError} `snapshot.notSaved` with facts `path`, `endpoint` and `reason`: `exists`, `wrongDigest`,
 * `nearQuota` (with `size` and `limit`) if the database would grow to its quota before the end, `tooLong` if the member
 * sends more than it announced, `corruptedDatabase` if the database of the member itself is corrupted, `noSpace` (with
 * `needed` and `free` bytes, if known), or an errno code; `snapshot.tooLarge` if it is too large to be checked; any
 * error of a call to the member; `operation.badInput` if a different member than `memberId` answers; `cancelled`.
 */
export async function saveSnapshot(
  store: EtcdReader,
  path: string,
  options: SaveSnapshotOptions = {},
): Promise<SavedSnapshot> {
  const { signal } = options;
  const endpoint =
    options.member ??
    snapshotSources(await collectMembers(store, { isBrief: true, isCompared: true, signal }))[0].endpoint;
  return new Saving(store.memberAccess, endpoint, fullPath(path), options).run();
}

/** A gigabyte comes in 30,000 chunks, and listeners format a text for each report. */
const maxProgressReports = 1000;
/** The share of a disk that stays free. */
const reservedShare = 0.02;

/** The size of the parts in which a file is compressed, in bytes. */
const bufferBytes = 1024 * 1024;

class Saving {
  private readonly temporary: string;
  private readonly packed: string;

  constructor(
    private readonly access: MemberReader,
    private readonly endpoint: string,
    private readonly path: string,
    private readonly options: SaveSnapshotOptions,
  ) {
    this.temporary = partialPath(path);
    this.packed = `${this.temporary}.gz`;
  }

  async run(): Promise<SavedSnapshot> {
    const cleanup = await removePartialFilesAtExit([this.temporary, this.packed]);
    try {
      await this.checkName();
      const before = await this.access.status(this.endpoint, this.answering());
      const intermediary = await this.access.intermediaryAt(this.endpoint, this.answering(), before.header.memberId);
      const { memberId = before.header.memberId } = this.options;
      if (!intermediary && memberId !== before.header.memberId) {
        throw new EtcdscopeError('operation.badInput', { reason: 'otherMember', member: memberId.toString(16) });
      }
      const guard = new QuotaGuard(this.access, this.endpoint, before);
      // Behind an intermediary, the status can be that of a different member than the one that sends.
      await guard.start({
        signal: this.options.signal,
        mayStop: !this.options.ignoresQuota,
        isOfSender: !intermediary,
      });
      const { digest, status, ...received } = await this.receive(memberId, guard).finally(() => guard.end());
      const { warning: quotaWarning } = guard;
      // A different member can be ahead of the file, and a namespace has fewer keys.
      const disagreement = intermediary ? undefined : await this.disagreement(before, status);
      await this.options.inspect?.(this.temporary);
      const isPacked = this.path.endsWith('.gz');
      const file = isPacked ? await this.compress(received.size, digest) : received;
      throwIfAborted(this.options.signal);
      await this.checkName();
      await rename(isPacked ? this.packed : this.temporary, this.path);
      await syncFolder(dirname(this.path));
      return {
        path: this.path,
        ...file,
        digest,
        status,
        disagreement,
        ...(intermediary && { intermediary }),
        ...(quotaWarning && { quotaWarning }),
      };
    } catch (error) {
      throw this.describeError(error);
    } finally {
      await rm(this.temporary, { force: true });
      await rm(this.packed, { force: true });
      await cleanup.remove();
    }
  }

  /** Not a hard link, which would fail by itself: many disks for backups have none. */
  private async checkName(): Promise<void> {
    if (this.options.keepsExisting && (await lstat(this.path).catch(() => undefined))) {
      throw this.notSaved('exists');
    }
    await checkReplaceable(this.path);
  }

  private async receive(
    memberId: bigint,
    guard: QuotaGuard,
  ): Promise<Pick<SavedSnapshot, 'digest' | 'checksum' | 'size' | 'status'>> {
    const file = await createPrivateFile(this.temporary);
    const end = beginSnapshot(memberId);
    try {
      const hashes = await this.write(file, guard).finally(end);
      guard.end();
      // The disk limits one, the processor the other.
      const syncing = file.sync();
      syncing.catch(() => undefined);
      const { size } = await file.stat();
      const status = await this.check(size);
      await syncing;
      return { ...hashes, size, status };
    } catch (error) {
      throw guard.reason && hasCode(error, 'cancelled') ? guard.reason : error;
    } finally {
      await file.close();
    }
  }

  /**
   * Writes what the member sends, and returns its digest. The first chunk announces the size, which must fit on the
   * disk. More is not accepted, so that a server cannot fill the disk with an endless stream.
   */
  private async write(file: FileHandle, guard: QuotaGuard): Promise<Pick<SavedSnapshot, 'digest' | 'checksum'>> {
    const { onProgress, silentMilliseconds = defaultSilentMilliseconds } = this.options;
    const signal = AbortSignal.any([guard.signal, this.options.signal ?? guard.signal]);
    const digest = new SnapshotDigest();
    const writer = new BlockWriter(file);
    let done = 0;
    let nextProgress = 0;
    let total: number | undefined;
    for await (const chunk of this.access.snapshot(this.endpoint, { silentMilliseconds, signal })) {
      const { bytes, remaining } = chunk;
      if (total === undefined) {
        total = bytes.length + remaining;
        await this.requireSpace(total + digestBytes);
      }
      done += bytes.length;
      if (done > total + digestBytes) {
        throw this.notSaved('tooLong');
      }
      guard.noteProgress(done, total);
      digest.update(bytes);
      await writer.add(bytes);
      if (done >= Math.min(nextProgress, total)) {
        nextProgress = done + total / maxProgressReports;
        onProgress?.({ step: 'receive', done: Math.min(done, total), total });
      }
    }
    await writer.end();
    const verified = digest.finish();
    if (verified === undefined) {
      throw this.notSaved('wrongDigest');
    }
    return { digest: verified, checksum: digest.checksum() };
  }

  private async requireSpace(needed: number): Promise<void> {
    const { bavail, blocks, bsize } = await statfs(dirname(this.path));
    // etcd often has its data on the same disk, and fails when it is full.
    const free = bavail * bsize - blocks * bsize * reservedShare;
    // Some network file systems do not report their size.
    if (blocks > 0 && free < needed) {
      throw this.notSaved('noSpace', { needed, free });
    }
  }

  /** Reads all keys and values of the file. */
  private async check(total: number): Promise<SnapshotStatus> {
    const { signal, onProgress } = this.options;
    try {
      return await snapshotStatus(this.temporary, {
        signal,
        isSequential: true,
        onProgress: share => onProgress?.({ step: 'check', done: share * total, total }),
      });
    } catch (error) {
      // The digest is correct, so this is the state of the member's own database.
      throw hasCode(error, 'snapshot.damaged', 'snapshot.notDatabase', 'snapshot.noKeyBucket')
        ? this.notSaved('corruptedDatabase')
        : error;
    }
  }

  /** Compares the file with what the member reports about its keys in memory. */
  private async disagreement({ header }: MemberStatus, status: SnapshotStatus): Promise<SavedSnapshot['disagreement']> {
    // An empty keyspace is at revision 1, which no file contains.
    const revision = status.revision || 1n;
    if (revision < header.revision && !(await this.isCompactedAt(header.revision))) {
      return { revision: header.revision };
    }
    try {
      const keys = await this.access.countKeys(this.endpoint, revision, this.answering());
      return keys === status.keys ? undefined : { keys };
    } catch (error) {
      throwIfUnexpected(error, 'cancelled');
      // The file is good. The member may have stopped since, or have compacted this revision.
      return undefined;
    }
  }

  /** Returns true if a compaction can have removed the last revision, because that deleted a key. */
  private async isCompactedAt(revision: bigint): Promise<boolean> {
    const { scheduledCompactRevision = 0n } = await describeSnapshot(this.temporary);
    return scheduledCompactRevision >= revision;
  }

  /** Describes the compressed file, after it was read back and compared with the digest. */
  private async compress(total: number, digest: string): Promise<Pick<SavedSnapshot, 'size' | 'checksum'>> {
    const { signal, onProgress } = this.options;
    const file = await createPrivateFile(this.packed);
    const input = await this.readStream(this.temporary);
    const packing = pipeline(input, createGzip(), file.createWriteStream({ flush: true }), { signal });
    // Only now: a stream begins to flow with its first listener, and the pipeline would miss what came before.
    input.on('data', () => onProgress?.({ step: 'compress', done: input.bytesRead, total }));
    await packing;
    const readBack = new SnapshotDigest();
    const update = async (unpacked: AsyncIterable<Uint8Array>) => {
      for await (const bytes of unpacked) {
        readBack.update(bytes);
      }
    };
    const packed = await this.readStream(this.packed);
    const checksum = createHash('sha256');
    const unpacking = pipeline(packed, createGunzip({ chunkSize: bufferBytes }), update, { signal });
    packed.on('data', bytes => checksum.update(bytes));
    await unpacking;
    if (readBack.finish() !== digest) {
      // The disk did not keep what was written.
      throw this.notSaved('EIO');
    }
    return { size: (await stat(this.packed)).size, checksum: checksum.digest('hex') };
  }

  private async readStream(path: string): Promise<ReadStream> {
    return (await openRegularFile(path)).handle.createReadStream({ highWaterMark: bufferBytes });
  }

  private answering() {
    const { signal } = this.options;
    return { timeoutMilliseconds: answerMilliseconds, signal };
  }

  private notSaved(reason: string, facts = {}): EtcdscopeError {
    return new EtcdscopeError('snapshot.notSaved', { path: this.path, endpoint: this.endpoint, reason, ...facts });
  }

  private describeError(error: unknown): unknown {
    if (this.options.signal?.aborted) {
      return new EtcdscopeError('cancelled', { endpoint: this.endpoint });
    }
    if (hasCode(error, 'auth.permissionDenied')) {
      return new EtcdscopeError(error.code, { ...error.facts, role: 'root' }, { cause: error.cause });
    }
    if (isEtcdscopeError(error)) {
      // The user knows only the final name.
      return error.facts.path === this.temporary
        ? new EtcdscopeError(error.code, { ...error.facts, path: this.path }, { cause: error.cause })
        : error;
    }
    const code = error instanceof Error && 'code' in error ? String(error.code) : undefined;
    return new EtcdscopeError(
      'snapshot.notSaved',
      { path: this.path, endpoint: this.endpoint, reason: code === 'ENOSPC' || code === 'EDQUOT' ? 'noSpace' : code },
      { cause: error },
    );
  }
}

/**
 * Checks a stream whose last 32 bytes are the SHA-256 digest of all bytes before them, wherever the stream is divided.
 */
export class SnapshotDigest {
  private readonly hash = createHash('sha256');
  /** The last bytes so far, which can be the digest. */
  private end = new Uint8Array(0);

  update(bytes: Uint8Array): void {
    if (bytes.length >= digestBytes) {
      this.hash.update(this.end);
      this.hash.update(bytes.subarray(0, -digestBytes));
      this.end = bytes.slice(-digestBytes);
    } else {
      const end = concatBytes(this.end, bytes);
      this.hash.update(end.subarray(0, -digestBytes));
      this.end = end.slice(-digestBytes);
    }
  }

  /** Returns the digest in hexadecimal digits; undefined if it is missing or wrong. */
  finish(): string | undefined {
    return equalBytes(this.hash.copy().digest(), this.end) ? hexFromBytes(this.end) : undefined;
  }

  /** Returns the SHA-256 of the whole stream, with its digest. */
  checksum(): string {
    return this.hash.copy().update(this.end).digest('hex');
  }
}

/** In bytes. One block is collected while the other one is written. */
const blockBytes = 1024 * 1024;

/** The maximum number of chunks in a block. A server can send one byte at a time. */
const maxChunks = 256;

/** Appends small chunks to a file in large blocks, without copying them. */
export class BlockWriter {
  private chunks: Uint8Array[] = [];
  private collected = 0;
  private writing: Promise<void> = Promise.resolve();

  constructor(private readonly file: Pick<FileHandle, 'writev' | 'appendFile'>) {}

  /**
   * Frees the bytes when they are written: the garbage collector would let 60 MB accumulate while a snapshot is
   * received. Waits if the disk is slower than the caller, and throws its errors, possibly of earlier bytes.
   */
  async add(bytes: Uint8Array): Promise<void> {
    this.chunks.push(bytes);
    // A chunk keeps its whole message in memory.
    this.collected += bytes.buffer.byteLength;
    if (this.collected >= blockBytes || this.chunks.length === maxChunks) {
      await this.flush();
    }
  }

  /** Writes what remains. */
  async end(): Promise<void> {
    await this.flush();
    await this.writing;
  }

  private async flush(): Promise<void> {
    await this.writing;
    this.writing = this.write(this.chunks);
    // The next call throws it.
    this.writing.catch(() => undefined);
    this.chunks = [];
    this.collected = 0;
  }

  private async write(chunks: Uint8Array[]): Promise<void> {
    let { bytesWritten } = await this.file.writev(chunks);
    for (const chunk of chunks) {
      // If the disk becomes full, `writev` returns early without an error. Writing the rest reports it.
      if (bytesWritten < chunk.length) {
        await this.file.appendFile(chunk.subarray(bytesWritten));
      }
      bytesWritten = Math.max(0, bytesWritten - chunk.length);
    }
    chunks.forEach(freeMemory);
  }
}
