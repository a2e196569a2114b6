/** The write-ahead logs of all sources as one, with what is needed to begin a replay at any of its entries. */

import { getOrCreate } from '../../../base/collections';
import { EtcdscopeError } from '../../../base/errors';
import { scaled } from '../../../snapshot/internal/jobs/withProgress';
import type { JobFile } from '../../../snapshot/internal/pages/fileReads';
import { SmallMessage } from '../../../snapshot/internal/smallMessages';
import { EntryRequests } from '../entryRequests';
import { hashOfRow } from '../knownRevisions';
import { type LoggedEntries, readEntries } from '../logEntries';
import { type AlarmRequest, type LeaseRequest, putsIn } from '../loggedRequest';
import { hasSameRequest } from '../readLogs';
import { SegmentMemory } from '../segmentMemory';
import { otherHistory } from './storedRevisions';
import type { StoredTree } from './storedTree';
import { changesUsersOrRoles, isFromUser } from './usersAndRoles';

export interface LogOfSource {
  /** The number of the source. */
  readonly source: number;
  /** Oldest first. */
  readonly segments: readonly JobFile[];
}

export type LeaseEvent = LeaseRequest & { readonly index: number };
export type AlarmEvent = AlarmRequest & { readonly index: number };

/** A `Map` holds 2^24 entries. The newest writes that fit are not needed to begin a replay: an earlier one will do. */
const maxWrites = 2 ** 22;
/** Requests about leases and alarms, and changes of users and roles. Each takes about 100 bytes of a heap of 512 MB. */
const maxEvents = 2 ** 21;

export class JoinedLog {
  /**
   * True if the logs of all voters show that no majority has the entries after `last`, so that no client got an answer
   * for them.
   */
  isRestUnacknowledged = false;
  readonly requests: EntryRequests;
  /** The Raft index of the last entry that was certainly committed. */
  last: number;
  readonly leaseEvents = new Map<bigint, LeaseEvent[]>();
  readonly alarmEvents: AlarmEvent[] = [];
  /** The entries that revoke a lease in the name of a user other than root. */
  readonly userRevocations = new Set<number>();
  readonly authChanges: { readonly index: number; readonly request: Uint8Array }[] = [];
  /** For each `hashOfRow`, the entry that writes it; 0 if several do. */
  private readonly writes = new Map<number, number>();

  constructor(
    /** The source whose log reaches furthest. */
    readonly source: number,
    /** The other sources with logs. Those that are unused end before it begins. */
    readonly others: { readonly used: readonly number[]; readonly unused: readonly number[] },
    readonly entries: LoggedEntries,
    readonly segments: readonly JobFile[],
    memory: SegmentMemory,
    firstSource: number,
  ) {
    this.requests = new EntryRequests(entries, segments, memory, firstSource);
    this.last = entries.committed;
  }

  /** Returns the only entry that writes a value to a key; 0 if there is none. */
  entryOf(hash: number): number {
    return this.writes.get(hash) ?? 0;
  }

  /** Returns true if any entry writes a value to a key, by their `hashOfRow`. */
  hasWrite(hash: number): boolean {
    return this.writes.has(hash);
  }

  /** Returns true if entries are unreadable between the states after two entries. */
  hasHole(one: number, other: number): boolean {
    return (
      one !== other &&
      this.entries.holes.some(({ from, to }) => to > Math.min(one, other) && from <= Math.max(one, other))
    );
  }

  /** Returns the last entry up to which all are readable and committed, from one on. */
  lastFrom(first: number): number {
    return Math.min(
      this.last,
      (this.entries.holes.find(({ to }) => to >= first)?.from ?? Number.POSITIVE_INFINITY) - 1,
    );
  }

  /** Returns true if the last entry that was applied to a database is in the log, or directly before it. */
  reaches({ index, facts }: Pick<StoredTree, 'index' | 'facts'>): boolean {
    const { first, last } = this.entries;
    // A restore begins with new terms.
    const term = index === this.entries.restoredAt ? 0 : Number(facts.term ?? 0n);
    return (
      index > 0 && index >= first - 1 && index <= last && (term === 0 || (this.entries.termOf(index) ?? term) === term)
    );
  }

  /** Returns the whole `InternalRaftRequest` of an entry in the bytes of its file. */
  wholeRequest(index: number, bytes: Uint8Array): Uint8Array {
    const { start, end } = this.entries.requestAt(index);
    return bytes.subarray(start, end);
  }

  /**
   * What a database has applied was committed. So was everything after it, if it shows that the member was the only
   * one.
   */
  confirmBy(trees: readonly StoredTree[]): void {
    const { memberId, voters, holes, last } = this.entries;
    for (const { index, facts } of trees.filter(tree => this.reaches(tree))) {
      const isAlone = facts.members.length === 1 && facts.members[0]?.id === memberId;
      const staysAlone = !voters.changeAfter(index) && holes.every(({ to }) => to <= index);
      this.last = Math.max(this.last, isAlone && staysAlone ? last : index);
    }
  }

  /**
   * Reads all entries. Call it once.
   * @param findsWrites False if {@link entryOf} and {@link hasWrite} are not needed.
   */
  *scan(findsWrites = true): Generator<number, void> {
    let events = 0;
    yield* this.requests.visit({ first: this.entries.first, last: this.entries.last }, (index, request, source) => {
      if (!request) {
        const whole = this.wholeRequest(index, source.bytes);
        if (changesUsersOrRoles(new SmallMessage(whole))) {
          events += 1 + Math.floor(whole.length / 100);
          this.authChanges.push({ index, request: Uint8Array.from(whole) });
        }
      } else if (request.kind === 'grant' || request.kind === 'revoke') {
        events++;
        getOrCreate(this.leaseEvents, request.lease, () => []).push({ ...request, index });
        if (request.kind === 'revoke' && isFromUser(new SmallMessage(this.wholeRequest(index, source.bytes)))) {
          this.userRevocations.add(index);
        }
      } else if (request.kind === 'alarm') {
        events++;
        this.alarmEvents.push({ ...request, index });
      } else if (findsWrites && this.writes.size < maxWrites) {
        for (const { key, value } of putsIn(request)) {
          const hash = hashOfRow({ source, key, value });
          this.writes.set(hash, (this.writes.get(hash) ?? index) === index ? index : 0);
        }
      }
      if (events > maxEvents) {
        throw new EtcdscopeError('snapshot.tooLarge', { events, limit: maxEvents });
      }
    });
  }
}

/**
 * Joins the logs of members of one cluster. Returns undefined if none has an entry. Yields the progress from 0 to 1.
 * @param firstSource The number of the first file of a log among the files with values.
 * @throws EtcdscopeError `snapshot.notRebuilt` with the reason `otherCluster` or `otherHistory`; `snapshot.unreadable`,
 * `snapshot.tooLarge`.
 */
export function* joinLogs(
  logs: readonly LogOfSource[],
  firstSource: number,
  includesUncommitted = false,
): Generator<number, JoinedLog | undefined> {
  const memory = new SegmentMemory();
  const read: (LogOfSource & { readonly entries: LoggedEntries })[] = [];
  for (const [at, log] of logs.entries()) {
    const entries = yield* scaled(readEntries(log.segments, memory, true), at / logs.length, (at + 1) / logs.length);
    if (entries.count > 0) {
      read.push({ ...log, entries });
    }
  }
  // Raft elects the member whose last entry has the highest term, so that log has all that was committed.
  const termOf = ({ entries }: (typeof read)[number]) => entries.termOf(entries.last) ?? 0;
  const [own, ...others] = read.sort((a, b) => termOf(b) - termOf(a) || b.entries.last - a.entries.last);
  if (!own) {
    return undefined;
  }
  const { entries } = own;
  const segments = [...own.segments];
  const unused: number[] = [];
  for (const other of others) {
    const firstOther = segments.length;
    segments.push(...other.segments);
    if (other.entries.clusterId !== entries.clusterId && entries.clusterId * other.entries.clusterId !== 0n) {
      throw otherCluster(own.source, other.source);
    }
    const isSame = hasSameRequest(entries, other.entries, segments, firstOther);
    if (isSame === false) {
      throw otherHistory(own.source, other.source);
    }
    if (isSame) {
      entries.confirmBy(other.entries);
      entries.prepend(other.entries, firstOther);
      entries.fillFrom(other.entries, firstOther);
    } else {
      unused.push(other.source);
    }
  }
  const recordedCommit = entries.committed;
  // An entry is committed once a majority has it from the leader of its own term (Ongaro and Ousterhout, 5.4.2).
  const used = read.filter(log => !unused.includes(log.source));
  const current = used.filter(log => termOf(log) === termOf(own));
  for (const { entries: candidate } of current) {
    const having = current.filter(log => log.entries.last >= candidate.last).map(log => log.entries.memberId);
    if (entries.voters.areMajority(having, entries.committed)) {
      entries.committed = Math.max(entries.committed, candidate.last);
    }
  }
  if (includesUncommitted) {
    entries.committed = entries.last;
  }
  const log = new JoinedLog(
    own.source,
    { used: used.slice(1).map(({ source }) => source), unused },
    entries,
    segments,
    memory,
    firstSource,
  );
  // A log that ends before what another knows to be committed can be an old copy.
  const intact = current
    .map(each => each.entries)
    .filter(each => !each.isEndLost && each.corruptedFiles === 0 && each.last >= recordedCommit);
  log.isRestUnacknowledged = entries.voters.areAll(
    intact.map(({ memberId }) => memberId),
    entries.committed,
  );
  yield* scaled(log.scan(), 1, 1);
  return log;
}

export function otherCluster(source: number, otherSource: number): EtcdscopeError {
  return new EtcdscopeError('snapshot.notRebuilt', { reason: 'otherCluster', source, otherSource });
}
