/**
 * The files of a write-ahead log, and what they show without a replay.
 *
 * The files of a member's write-ahead log: `member/wal` in its data directory (etcd-io/etcd, server/storage/wal).
 */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdscopeError } from '../base/errors';
import { fullPath } from '../base/regularFile';

/** Sequence number and index of the first entry. Others are preallocated, or were set aside by etcd. */
const segmentName = /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/;

/** In bytes. etcd begins a new file after 64 MB. */
export const maxSegmentBytes = 256 * 1024 * 1024;

/** Five by default (`--max-wals`). */
const maxSegments = 200;

export interface SegmentNames {
  /** The newest files, oldest first. */
  readonly names: readonly string[];
  /** The newest files without a missing one in between. */
  readonly consecutive: readonly string[];
  /** True if `consecutive` has all files of the folder. */
  readonly isComplete: boolean;
}

/**
 * Returns the names of the log's files in a folder.
 * @throws EtcdscopeError `file.unreadable`, also with the reason `noLog` if the folder has no log.
 */
export async function listLogSegments(folder: string): Promise<SegmentNames> {
  const all = (await filesIn(folder)).filter(name => segmentName.test(name)).sort();
  if (all.length === 0) {
    throw new EtcdscopeError('file.unreadable', { path: folder, reason: 'noLog' });
  }
  const names = all.slice(-maxSegments);
  const sequence = names.map(name => BigInt(`0x${name.slice(0, 16)}`));
  const gap = sequence.findLastIndex((number, at) => at > 0 && number !== (sequence[at - 1] ?? 0n) + 1n);
  const consecutive = names.slice(Math.max(0, gap));
  return { names, consecutive, isComplete: consecutive.length === all.length };
}

/** Folders in a folder that are searched for a log. A cluster has at most nine members. */
const maxFolders = 50;

/**
 * Finds the log of a member: in the folder itself, in a folder `member`, or in the data directory that contains it. The
 * data directory can also be the only one in the folder.
 * @throws EtcdscopeError `file.unreadable`, also with the reason `noLog`, or `severalLogs` for the copies of several
 * members.
 */
export async function findLogFolder(path: string): Promise<string> {
  const own = await logFolderOf(path);
  if (own !== undefined) {
    return own;
  }
  const inside = (await filesIn(path)).slice(0, maxFolders).map(name => logFolderOf(join(path, name)));
  const found = (await Promise.all(inside)).filter(folder => folder !== undefined);
  const [only] = found;
  if (only === undefined || found.length > 1) {
    throw new EtcdscopeError('file.unreadable', { path, reason: only === undefined ? 'noLog' : 'severalLogs' });
  }
  return only;
}

async function logFolderOf(path: string): Promise<string | undefined> {
  for (const folder of [path, join(path, 'wal'), join(path, 'member', 'wal')]) {
    const names = await readdir(fullPath(folder)).catch((): string[] => []);
    if (names.some(name => segmentName.test(name))) {
      return folder;
    }
  }
  return undefined;
}

async function filesIn(folder: string): Promise<readonly string[]> {
  try {
    return await readdir(fullPath(folder));
  } catch (error) {
    throw new EtcdscopeError('file.unreadable', { path: folder, reason: (error as NodeJS.ErrnoException).code });
  }
}

export interface LogState {
  /** 0n if unknown. */
  readonly memberId: bigint;
  readonly clusterId: bigint;
  /** The Raft index and the term of the last entry that etcd would read. */
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The index up to which it has recorded that entries are committed. */
  readonly committed: number;
  /** The committed indexes at which the member has saved its state, the newest last. */
  readonly savedIndexes: readonly number[];
  /**
   * `corrupted`: etcd does not start. `torn`: it drops the last record, which a crash has left incomplete. `hole`: it
   * takes zeros for the end, and drops what follows them.
   */
  readonly damage?: { readonly kind: 'corrupted' | 'torn' | 'hole'; readonly segment: number };
}
