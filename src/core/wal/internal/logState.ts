/**
 * Reads a write-ahead log as etcd does when it starts (etcd-io/etcd, server/storage/wal: `ValidSnapshotEntries`,
 * `ReadAll`, `Repair`).
 */

import { WireReader } from '../../protobuf/wireReader';
import type { JobFile } from '../../snapshot/internal/pages/fileReads';
import type { LogState } from '../../snapshot/logFiles';
import { frameBytes, LogRecords, recordType } from './logRecords';
import { readRaftEntry, readRaftId, readRaftNumber } from './raftEntry';
import { SegmentMemory } from './segmentMemory';

/** The unit in which a disk writes, in bytes. */
const sector = 512;
/** etcd keeps five saved states. */
const maxSaved = 100;

/** The field numbers of `raftpb.HardState`, `walpb.Snapshot` and `etcdserverpb.Metadata`. */
const hardStateField = { commit: 3 } as const;
const snapshotField = { index: 1, term: 2 } as const;
const metadataField = { memberId: 1, clusterId: 2 } as const;

type DamageKind = NonNullable<LogState['damage']>['kind'];

/** What the records so far contain. Its saved indexes include those that are not committed. */
type RecordedState = { -readonly [Name in Exclude<keyof LogState, 'damage'>]: LogState[Name] };

/**
 * Reads the files of a log, oldest first. Yields the progress from 0 to 1.
 * @throws EtcdscopeError `snapshot.unreadable`.
 */
export function* readLogState(segments: readonly JobFile[]): Generator<number, LogState> {
  const state = emptyState();
  const memory = new SegmentMemory();
  let damage: LogState['damage'];
  let sum = 0;
  for (const [segment, file] of segments.entries()) {
    const bytes = memory.load(file);
    const records = new LogRecords(bytes, sum);
    const kind = readSegment(state, records, bytes, segment === segments.length - 1);
    if (kind) {
      damage = { kind, segment };
      break;
    }
    sum = records.sum;
    yield (segment + 1) / segments.length;
  }
  const savedIndexes = state.savedIndexes.filter(index => index <= state.committed);
  return { ...state, savedIndexes, ...(damage && { damage }) };
}

function emptyState(): RecordedState {
  return { memberId: 0n, clusterId: 0n, lastIndex: 0, lastTerm: 0, committed: 0, savedIndexes: [] };
}

/**
 * Returns what both ends of the last file of a log say. Each file begins with the IDs. A number is 0 if it is unknown.
 * @param end Can begin within a record, at a multiple of 8.
 */
export function readLogEnds(
  start: Uint8Array,
  end: Uint8Array,
): Pick<LogState, 'memberId' | 'clusterId' | 'committed'> {
  const [first, last] = [start, end].map(bytes => Buffer.from(bytes)) as [Buffer, Buffer];
  const atStart = emptyState();
  readSegment(atStart, new LogRecords(first), first, true);
  const atEnd = emptyState();
  const records = new LogRecords(last);
  while (records.skipCorrupted()) {
    readSegment(atEnd, records, last, true);
  }
  return { memberId: atStart.memberId, clusterId: atStart.clusterId, committed: atEnd.committed || atStart.committed };
}

/** Applies the records of one file to the state. Returns the damage that ends them, if any. */
function readSegment(
  state: RecordedState,
  records: LogRecords,
  bytes: Buffer,
  isLast: boolean,
): DamageKind | undefined {
  const reader = new WireReader(bytes);
  let start = 0;
  let isIntact = true;
  while (records.next()) {
    isIntact = records.isIntact();
    if (!isIntact) {
      break;
    }
    applyRecord(state, records, reader);
    start = records.position;
  }
  if (!isIntact || records.isCut) {
    return isLast ? classifyBrokenEnd(records, bytes, start) : 'corrupted';
  }
  if (records.hasUnreadRest) {
    // The checksum at the start of a further file does not continue.
    return isLast ? 'hole' : 'corrupted';
  }
  return undefined;
}

function applyRecord(state: RecordedState, { type, dataStart, dataEnd }: LogRecords, reader: WireReader): void {
  if (type === recordType.entry) {
    const { index = state.lastIndex, term = state.lastTerm } = readRaftEntry(reader, dataStart, dataEnd) ?? {};
    state.lastIndex = index;
    state.lastTerm = term;
  } else if (type === recordType.hardState) {
    state.committed = readRaftNumber(reader, dataStart, dataEnd, hardStateField.commit);
  } else if (type === recordType.snapshot) {
    const index = readRaftNumber(reader, dataStart, dataEnd, snapshotField.index);
    state.savedIndexes = [...state.savedIndexes.slice(-maxSaved), index];
    // The leader sends a snapshot instead of the entries up to it.
    if (index > state.lastIndex) {
      state.lastIndex = index;
      state.lastTerm = readRaftNumber(reader, dataStart, dataEnd, snapshotField.term);
    }
  } else if (type === recordType.metadata) {
    state.memberId = readRaftId(reader, dataStart, dataEnd, metadataField.memberId);
    state.clusterId = readRaftId(reader, dataStart, dataEnd, metadataField.clusterId);
  }
}

/** @param start The position of the unreadable record in the last file. */
function classifyBrokenEnd(records: LogRecords, bytes: Buffer, start: number): DamageKind {
  if (records.position > bytes.length) {
    return 'torn';
  }
  if (!hasEmptySector(bytes, start + frameBytes, records.position)) {
    return 'corrupted';
  }
  return records.hasUnreadRest ? 'hole' : 'torn';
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
