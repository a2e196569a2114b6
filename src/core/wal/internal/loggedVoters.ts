import { readWireFields, type WireReader } from '../../protobuf/wireReader';
import { readRaftId, readRaftNumber } from './raftEntry';

/** The kinds of membership changes (etcd-io/raft, raftpb/raft.proto, `ConfChangeType`). */
const change = { addVoter: 0, remove: 1, update: 2, addLearner: 3 } as const;

/** More than any cluster has. */
const maxVoters = 100;
/** A member has a name and a few URLs. */
const maxMemberBytes = 64 * 1024;

/**
 * The voting members of a cluster, as far as the log of a member names them. A log from the beginning has every change.
 * Others have the members in the records about saved states, since etcd 3.5.
 */
export class LoggedVoters {
  /** Undefined if unknown. */
  private ids: Set<bigint> | undefined = new Set();
  /** The Raft index of the last change. */
  private changedAt = 0;
  /** The members that the log adds, as the JSON that a database has of them. */
  readonly added = new Map<bigint, Uint8Array>();
  readonly removed = new Set<bigint>();

  /**
   * Returns true if the member that wrote the log was the only voting one for all entries after a committed one. Then
   * each of them was committed as soon as it was in the log: a majority of one had it, and no other member can become
   * the leader and overwrite it (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", 5.3 and
   * 5.4; etcd-io/raft, raft.go, `maybeCommit`).
   */
  isOnly(member: bigint, committed: number): boolean {
    return this.ids?.size === 1 && this.ids.has(member) && this.changedAt <= committed;
  }

  /** Returns true if these are known to be a majority of the voting members for all entries after a committed one. */
  areMajority(members: readonly bigint[], committed: number): boolean {
    const { ids } = this;
    return (
      ids !== undefined &&
      this.changedAt <= committed &&
      [...ids].filter(id => members.includes(id)).length > ids.size / 2
    );
  }

  /** Returns true if these are all who vote on the entries after a committed one. */
  areAll(members: readonly bigint[], committed: number): boolean {
    return this.areMajority(members, committed) && [...(this.ids ?? [])].every(id => members.includes(id));
  }

  /** Returns true if the log changes the members after an entry. */
  changeAfter(index: number): boolean {
    return this.changedAt > index;
  }

  /** Forgets the members, because entries are missing or unknown, until a later state names them. */
  forget(changedAt = 0): void {
    this.ids = undefined;
    this.changedAt = changedAt;
  }

  /** Must be called for each entry. */
  addEntry(index: number): void {
    if (index <= this.changedAt) {
      // Raft has overwritten the last change.
      this.forget();
    }
  }

  /** Reads the change in an entry: `ConfChange`. */
  change(index: number, reader: WireReader, start: number, end: number): void {
    this.changedAt = index;
    const kind = readRaftNumber(reader, start, end, 2);
    const member = readRaftId(reader, start, end, 3);
    readWireFields(reader, start, end, tag => {
      const isContext = tag === 4 * 8 + 2 && kind === change.addVoter && this.added.size < maxVoters;
      if (isContext) {
        const from = reader.lengthDelimited();
        this.added.set(
          member,
          Uint8Array.from(reader.bytes.subarray(from, Math.min(reader.position, from + maxMemberBytes))),
        );
      }
      return isContext;
    });
    if (kind === change.addVoter) {
      this.ids?.add(member);
    } else if (kind === change.remove || kind === change.addLearner) {
      this.ids?.delete(member);
      this.added.delete(member);
      if (kind === change.remove && this.removed.size < maxVoters) {
        this.removed.add(member);
      }
    } else if (kind !== change.update) {
      this.ids = undefined;
    }
    if ((this.ids?.size ?? 0) > maxVoters) {
      this.ids = undefined;
    }
  }

  /** Reads the members at a saved state: `ConfState` in `walpb.Snapshot`. Older versions of etcd did not write them. */
  save(index: number, reader: WireReader, start: number, end: number): void {
    const ids = index > 0 && index >= this.changedAt ? readVoters(reader, start, end) : undefined;
    this.ids = ids ?? this.ids;
  }
}

/** Returns undefined if the message has none, or is malformed. */
function readVoters(reader: WireReader, start: number, end: number): Set<bigint> | undefined {
  let state: { readonly start: number; readonly end: number } | undefined;
  const hasState = readWireFields(reader, start, end, tag => {
    if (tag !== 3 * 8 + 2) {
      return false;
    }
    const from = reader.lengthDelimited();
    state = { start: from, end: reader.position };
    return true;
  });
  if (!hasState || !state) {
    return undefined;
  }
  const voters = new Set<bigint>();
  // etcd never changes several members at once, for which there are other fields.
  const isWhole = readWireFields(reader, state.start, state.end, tag => {
    if (tag !== 1 * 8 || voters.size > maxVoters) {
      return false;
    }
    voters.add(BigInt.asUintN(64, BigInt(reader.int64())));
    return true;
  });
  return isWhole && voters.size > 0 && voters.size <= maxVoters ? voters : undefined;
}
