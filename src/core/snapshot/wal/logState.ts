/** Reads a write-ahead log as etcd does when it starts (etcd-io/etcd, server/storage/wal: `ValidSnapshotEntries`, `ReadAll`, `Repair`). */
import { WireReader } from '../../kubernetes/protobuf/wireReader';
import type { JobFile } from '../pages/fileReads';
import { LogRecords, recordType } from './logRecords';
import { readRaftEntry, readRaftId, readRaftNumber } from './raftEntry';
import { SegmentMemory } from './segmentMemory';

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
   * `corrupted`: etcd does not start. `torn`: it drops the last record, which a crash has left incomplete. `hole`: it takes zeros for the
   * end, and drops what follows them.
   */
  readonly damage?: { readonly kind: 'corrupted' | 'torn' | 'hole'; readonly segment: number };
}

/** The unit in which a disk writes, in bytes. */
const sector = 512;
/** etcd keeps five saved states. */
const maxSaved = 100;

/** Reads the files of a log, oldest first. Yields the progress from 0 to 1. @throws EtcdscopeError `snapshot.unreadable`. */
export function* readLogState(segments: readonly JobFile[]): Generator<number, LogState> {
  const state = { memberId: 0n, clusterId: 0n, lastIndex: 0, lastTerm: 0, committed: 0 };
  const memory = new SegmentMemory();
  let saved: number[] = [];
  let damage: LogState['damage'];
  let sum = 0;
  for (const [segment, file] of segments.entries()) {
    const bytes = memory.load(file);
    const records = new LogRecords(bytes, sum);
    const reader = new WireReader(bytes);
    let [start, isIntact] = [0, true];
    while (records.next()) {
      const { type, dataStart, dataEnd } = records;
      isIntact = records.isIntact();
      if (!isIntact) {
        break;
      }
      if (type === recordType.entry) {
        const { index = state.lastIndex, term = state.lastTerm } = readRaftEntry(reader, dataStart, dataEnd) ?? {};
        [state.lastIndex, state.lastTerm] = [index, term];
      } else if (type === recordType.hardState) {
        state.committed = readRaftNumber(reader, dataStart, dataEnd, 3);
      } else if (type === recordType.snapshot) {
        const index = readRaftNumber(reader, dataStart, dataEnd, 1);
        saved = [...saved.slice(-maxSaved), index];
        // The leader sends a snapshot instead of the entries up to it.
        if (index > state.lastIndex) {
          [state.lastIndex, state.lastTerm] = [index, readRaftNumber(reader, dataStart, dataEnd, 2)];
        }
      } else if (type === recordType.metadata) {
        state.memberId = readRaftId(reader, dataStart, dataEnd, 1);
        state.clusterId = readRaftId(reader, dataStart, dataEnd, 2);
      }
      start = records.position;
    }
    const isLast = segment === segments.length - 1;
    if (!isIntact || records.isCut) {
      const isTorn = isLast && (records.position > bytes.length || hasEmptySector(bytes, start + 8, records.position));
      damage = {
        kind: !isTorn ? 'corrupted' : records.hasUnreadRest && records.position <= bytes.length ? 'hole' : 'torn',
        segment,
      };
      break;
    }
    if (records.hasUnreadRest) {
      // The checksum at the start of a further file does not continue.
      damage = { kind: isLast ? 'hole' : 'corrupted', segment };
      break;
    }
    sum = records.sum;
    yield (segment + 1) / segments.length;
  }
  return { ...state, savedIndexes: saved.filter(index => index <= state.committed), ...(damage && { damage }) };
}

/** Returns true if the part of a record in one sector has only zeros (decoder.go, `isTornEntry`). */
function hasEmptySector(bytes: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at += sector - (at % sector)) {
    if (bytes.subarray(at, Math.min(end, at + sector - (at % sector))).every(byte => byte === 0)) {
      return true;
    }
  }
  return false;
}
