/** Reads the values in a write-ahead log without replaying it. */

import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { throwIfAborted } from '../base/errors';
import { fullPath, readRegularFile } from '../base/regularFile';
import { WireReader } from '../protobuf/wireReader';
import { listLogSegments, maxSegmentBytes } from '../snapshot/logFiles';
import type { LoggedPut } from './internal/loggedRequest';
import { putsIn } from './internal/loggedRequest';
import { LogRecords, recordType } from './internal/logRecords';
import { entryType, readRaftEntry } from './internal/raftEntry';
import { RequestReader } from './internal/requestReader';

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
  const { names, isComplete: hasAll } = await listLogSegments(folder);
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
