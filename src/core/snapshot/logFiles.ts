/** The files of a write-ahead log, and what they show without a replay. */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { EtcdscopeError, throwIfAborted } from '../base/errors';
import { fullPath, readRegularFile } from '../base/regularFile';
import { WireReader } from '../kubernetes/wireFormat';
import { type LoggedPut, putsIn } from './internal/wal/loggedRequest';
import { LogRecords, recordType } from './internal/wal/logRecords';
import { entryType, readRaftEntry } from './internal/wal/raftEntry';
import { RequestReader } from './internal/wal/requestReader';

// The files of a member's write-ahead log: `member/wal` in its data directory (etcd-io/etcd, server/storage/wal).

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
export async function segmentsIn(folder: string): Promise<SegmentNames> {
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

export interface ReadLog {
  readonly files: number;
  /**
   * False if files are missing, empty or too many, or if a record cannot be read. Only the last file may end in the
   * middle of a record, because etcd can have been writing to it.
   */
  readonly isComplete: boolean;
}

/** The number of bytes after which other work gets its turn: about 10 ms. */
const turn = 4 * 1024 * 1024;

/**
 * Calls a function for each value in the log, in order: also for those of failed transactions, because they are in the
 * file as well. The bytes are valid during the call only.
 * @param folder The copy of `member/wal`.
 * @throws EtcdscopeError `file.unreadable`, also with the reason `noLog` if the folder has no log; `cancelled`.
 */
export async function readLoggedPuts(
  folder: string,
  onPut: (bytes: Uint8Array, put: LoggedPut) => void,
  signal?: AbortSignal,
): Promise<ReadLog> {
  const { names, isComplete: hasAll } = await segmentsIn(folder);
  let isComplete = hasAll;
  for (const [index, name] of names.entries()) {
    const bytes = await readRegularFile(join(fullPath(folder), name), maxSegmentBytes);
    const isLast = index === names.length - 1;
    const { records, isWhole } = await readSegment(bytes, onPut, signal);
    isComplete &&= records > 0 && (isWhole || isLast);
  }
  return { files: names.length, isComplete };
}

/** Returns the number of records, and whether all of them could be read. */
async function readSegment(
  bytes: Buffer,
  onPut: (bytes: Uint8Array, put: LoggedPut) => void,
  signal?: AbortSignal,
): Promise<{ readonly records: number; readonly isWhole: boolean }> {
  const log = new LogRecords(bytes);
  const requests = new RequestReader(bytes);
  const reader = new WireReader(bytes);
  let records = 0;
  let nextTurn = turn;
  for (; log.next(); records++) {
    if (log.position > nextTurn) {
      nextTurn = log.position + turn;
      await setImmediate();
      throwIfAborted(signal);
    }
    const entry = log.type === recordType.entry ? readRaftEntry(reader, log.dataStart, log.dataEnd) : undefined;
    const request = entry?.type === entryType.request ? requests.read(entry.data.start, entry.data.end) : undefined;
    for (const put of request ? putsIn(request) : []) {
      onPut(bytes, put);
    }
  }
  return { records, isWhole: !log.isCut };
}
