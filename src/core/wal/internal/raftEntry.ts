import { readWireFields, type WireReader, wireType } from '../../protobuf/wireReader';
import type { Span } from './loggedRequest';

/** An entry of the Raft log (etcd-io/raft, raftpb/raft.proto). */
export interface RaftEntry {
  readonly index: number;
  readonly term: number;
  readonly type: number;
  /** The request, or the change of a member; empty in the first entry of a new leader. */
  readonly data: Span;
}

/** The types of entries that etcd writes (`EntryType`). */
export const entryType = { request: 0, memberChange: 1 } as const;

const typeTag = 1 * 8;
const termTag = 2 * 8;
const indexTag = 3 * 8;
const dataTag = 4 * 8 + wireType.bytes;

/** Returns undefined if the entry is malformed. */
export function readRaftEntry(reader: WireReader, start: number, end: number): RaftEntry | undefined {
  let type = 0;
  let term = 0;
  let index = 0;
  let data = { start: end, end };
  const isWhole = readWireFields(reader, start, end, tag => {
    if (tag === typeTag) {
      type = reader.uint32();
    } else if (tag === termTag) {
      term = Number(reader.int64());
    } else if (tag === indexTag) {
      index = Number(reader.int64());
    } else if (tag === dataTag) {
      const from = reader.lengthDelimited();
      data = { start: from, end: reader.position };
    } else {
      return false;
    }
    return true;
  });
  return isWhole && Number.isSafeInteger(index) && index > 0 ? { index, term, type, data } : undefined;
}

/**
 * Returns a number of a message: of `HardState` (etcd-io/raft, raftpb/raft.proto) or `walpb.Snapshot`. Returns 0 if it
 * is absent, malformed or too large to be real.
 */
export function readRaftNumber(reader: WireReader, start: number, end: number, field: number): number {
  const number = Number(readRaftId(reader, start, end, field));
  return Number.isSafeInteger(number) ? number : 0;
}

/**
 * Returns the number of a message that uses all 64 bits, such as the ID of a member. Returns 0n if it is absent or
 * malformed.
 */
export function readRaftId(reader: WireReader, start: number, end: number, field: number): bigint {
  let id = 0n;
  const isWhole = readWireFields(reader, start, end, tag => {
    if (tag !== field * 8) {
      return false;
    }
    id = BigInt.asUintN(64, BigInt(reader.int64()));
    return true;
  });
  return isWhole ? id : 0n;
}
