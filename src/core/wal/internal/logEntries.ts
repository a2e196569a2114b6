import { copiedInto } from '../../base/collections';
import { EtcdscopeError } from '../../base/errors';
import { WireReader } from '../../protobuf/wireReader';
import type { JobFile } from '../../snapshot/internal/pages/fileReads';
import type { Span } from './loggedRequest';
import { LoggedVoters } from './loggedVoters';
import { LogRecords, recordType } from './logRecords';
import { entryType, readRaftEntry, readRaftId, readRaftNumber } from './raftEntry';
import type { SegmentMemory } from './segmentMemory';

/** Entries that a member does not have: it received a snapshot from the leader instead, or its log is corrupted. */
export interface EntryGap {
  /** The Raft index of the first and of the last missing entry. */
  readonly from: bigint;
  readonly to: bigint;
}

/** More than 200 files of 64 MB can have. */
const maxEntries = 2 ** 28;

/**
 * The entries that a log with holes can span, and the number of its holes. The index after a hole can be any number.
 */
const maxBridged = 2 ** 24;
const maxHoles = 1000;

/** The number of bytes between two yields. */
const step = 1024 * 1024;

/**
 * The positions of the entries that are in effect, without a missing one. Raft overwrites entries that were never
 * committed: if an index is logged again, all entries from there on are void.
 */
export class LoggedEntries {
  /** The Raft index of the first entry. */
  first = 1;
  count = 0;
  /** The highest index that is known to be committed. Later entries may never have happened. */
  committed = 0;
  /** The ID of the member that wrote the log; 0n if unknown. */
  memberId = 0n;
  /** 0n if unknown. */
  clusterId = 0n;
  /** The number of files that end with a corrupted record although others follow. */
  corruptedFiles = 0;
  /**
   * True if the last file ends within a record, or lacks the zeros that etcd allocates in advance. Later entries can be
   * lost then.
   */
  isEndLost = false;
  /** True if the log begins with the first write to an empty keyspace. */
  isFromBeginning = true;
  readonly voters = new LoggedVoters();
  gaps: EntryGap[] = [];
  /** The entries between the first and the last one that are unreadable. They have no request. Only if `keepsHoles`. */
  holes: { readonly from: number; readonly to: number }[] = [];
  /**
   * For a member that `etcdutl snapshot restore` has made: the last entry before the first one that continues the
   * snapshot.
   */
  restoredAt: number | undefined;
  private segment = new Uint16Array(1024);
  private start = new Uint32Array(1024);
  private end = new Uint32Array(1024);
  /** The term of each entry, as pairs of the first index and the term, because it rarely changes. */
  private readonly terms: (readonly [index: number, term: number])[] = [];
  private hasRequests = false;

  /**
   * @param keepsHoles True to keep the entries before those that are unreadable. Otherwise only those after them are in
   * effect.
   */
  constructor(private readonly keepsHoles = false) {}

  get last(): number {
    return this.first + this.count - 1;
  }

  /** The entries before, between and after the holes. */
  get readable(): readonly { readonly from: number; readonly to: number }[] {
    const starts = [this.first, ...this.holes.map(({ to }) => to + 1)];
    return starts
      .map((from, at) => ({ from, to: (this.holes[at]?.from ?? this.last + 1) - 1 }))
      .filter(({ from, to }) => from <= to);
  }

  /** Returns undefined if the entry is not in the log. */
  termOf(index: number): number | undefined {
    const isMissing =
      index < this.first || index > this.last || this.holes.some(({ from, to }) => index >= from && index <= to);
    return isMissing ? undefined : this.terms.findLast(([from]) => from <= index)?.[1];
  }

  /** Returns the file and the position of an entry's request, which is empty for entries that have none. */
  requestAt(index: number): Span & { readonly segment: number } {
    const at = index - this.first;
    return { segment: this.segment[at] as number, start: this.start[at] as number, end: this.end[at] as number };
  }

  add(index: number, term: number, segment: number, { start, end }: Span): void {
    if (this.count === 0 || index < this.first) {
      this.beginAt(index);
    } else if (
      index > this.last + 1 &&
      this.keepsHoles &&
      index - this.first < maxBridged &&
      this.holes.length < maxHoles
    ) {
      this.addHole(index, term);
    } else if (index > this.last + 1) {
      this.skipTo(index);
    } else if (index <= (this.holes.at(-1)?.to ?? 0)) {
      this.holes = this.holes.flatMap(({ from, to }) => (from < index ? { from, to: Math.min(to, index - 1) } : []));
    }
    this.voters.addEntry(index);
    const at = index - this.first;
    if (at === this.start.length) {
      this.enlarge();
    }
    while ((this.terms.at(-1)?.[0] ?? 0) >= index) {
      this.terms.pop();
    }
    if (this.terms.at(-1)?.[1] !== term) {
      this.terms.push([index, term]);
    }
    this.segment[at] = segment;
    this.start[at] = start;
    this.end[at] = end;
    this.count = at + 1;
    this.hasRequests ||= end > start;
  }

  /**
   * Adds the entries that the log of another member has from before this one: committed entries with the same index are
   * equal on all members.
   * @param firstSegment The number of its first file among all files.
   * @returns false if that log is of a different cluster, or does not reach up to this one.
   */
  prepend(other: LoggedEntries, firstSegment: number): boolean {
    const missing = this.first - other.first;
    if (this.count === 0 || missing <= 0 || other.committed < this.first - 1 || other.clusterId !== this.clusterId) {
      return false;
    }
    const count = missing + this.count;
    const segment = new Uint16Array(count);
    const start = new Uint32Array(count);
    const end = new Uint32Array(count);
    segment.set(other.segment.subarray(0, missing).map(number => number + firstSegment));
    segment.set(this.segment.subarray(0, this.count), missing);
    start.set(other.start.subarray(0, missing));
    start.set(this.start.subarray(0, this.count), missing);
    end.set(other.end.subarray(0, missing));
    end.set(this.end.subarray(0, this.count), missing);
    this.segment = segment;
    this.start = start;
    this.end = end;
    this.holes.unshift(
      ...other.holes.flatMap(({ from, to }) => (from < this.first ? { from, to: Math.min(to, this.first - 1) } : [])),
    );
    this.terms.unshift(...other.terms.filter(([index]) => index < this.first));
    this.first = other.first;
    this.count = count;
    this.isFromBeginning = other.isFromBeginning;
    this.corruptedFiles = other.corruptedFiles;
    this.gaps = other.gaps;
    this.restoredAt = other.restoredAt;
    return true;
  }

  /**
   * Takes the entries of its holes from the log of another member, as far as that has them and knows that they were
   * committed.
   * @param firstSegment The number of its first file among all files.
   */
  fillFrom(other: LoggedEntries, firstSegment: number): void {
    const readable = other.readable.map(({ from, to }) => ({ from, to: Math.min(to, other.committed) }));
    for (const { from, to } of readable) {
      this.holes = this.holes.flatMap(hole => {
        const first = Math.max(from, hole.from);
        const last = Math.min(to, hole.to);
        for (let index = first; index <= last; index++) {
          const { segment, start, end } = other.requestAt(index);
          const at = index - this.first;
          this.segment[at] = segment + firstSegment;
          this.start[at] = start;
          this.end[at] = end;
        }
        if (first > last) {
          return hole;
        }
        const terms = other.terms.filter(([index]) => index > first && index <= last);
        const kept = this.terms.splice(0).filter(([index]) => index < first || index > last);
        this.terms.push(...[...kept, [first, other.termOf(first) ?? 0] as const, ...terms].sort(([a], [b]) => a - b));
        return [
          { ...hole, to: first - 1 },
          { ...hole, from: last + 1 },
        ].filter(rest => rest.from <= rest.to);
      });
    }
  }

  /**
   * Takes over up to where the log of another member is known to be committed. Logs that have the same term at an index
   * are equal up to it (Ongaro and Ousterhout, 5.3, "Log Matching Property").
   */
  confirmBy(other: LoggedEntries): void {
    const index = Math.min(this.last, other.committed);
    if (index > this.committed && other.clusterId === this.clusterId && other.termOf(index) === this.termOf(index)) {
      this.committed = index;
    }
  }

  /** Records that the member has saved its state, or has received it, up to an index. */
  saveSnapshot(index: number): void {
    if (index > 0 && !this.hasRequests) {
      // `etcdutl snapshot restore` writes this after the entries for the members: the keyspace is not empty.
      this.restoredAt = this.isFromBeginning && index === this.last ? index : this.restoredAt;
      this.isFromBeginning = false;
    }
    if (index > this.last) {
      this.skipTo(index + 1);
    }
  }

  private beginAt(index: number): void {
    if (index !== this.first) {
      this.voters.forget();
    }
    this.first = index;
    this.count = 0;
    this.terms.length = 0;
    this.holes = [];
    this.restoredAt = undefined;
    this.isFromBeginning &&= index === 1;
  }

  private addHole(next: number, term: number): void {
    // With a new leader, the unreadable part can have overwritten entries that were not committed.
    const from =
      this.termOf(this.last) === term ? this.last + 1 : Math.max(this.first, Math.min(this.last, this.committed) + 1);
    while (next - this.first >= this.start.length) {
      this.enlarge();
    }
    this.end.fill(0, from - this.first, next - this.first);
    this.start.fill(0, from - this.first, next - this.first);
    this.holes = [
      ...this.holes.filter(({ to }) => to < from),
      { from: Math.min(from, ...this.holes.flatMap(hole => (hole.to >= from ? hole.from : []))), to: next - 1 },
    ];
    this.voters.forget();
  }

  private skipTo(index: number): void {
    if (this.count > 0) {
      this.gaps.push({ from: BigInt(this.last + 1), to: BigInt(index - 1) });
    }
    this.beginAt(index);
  }

  private enlarge(): void {
    const length = this.start.length * 2;
    if (length > maxEntries) {
      throw new EtcdscopeError('snapshot.tooLarge', { entries: length, limit: maxEntries });
    }
    this.segment = copiedInto(this.segment, new Uint16Array(length));
    this.start = copiedInto(this.start, new Uint32Array(length));
    this.end = copiedInto(this.end, new Uint32Array(length));
  }
}

/**
 * Reads the entries of consecutive files, oldest first. Yields the progress from 0 to 1.
 * @param keepsHoles True to read on after a corrupted record, and to permit missing files. See `LoggedEntries.holes`.
 * @throws EtcdscopeError `snapshot.unreadable`, `snapshot.tooLarge`.
 */
export function* readEntries(
  segments: readonly JobFile[],
  memory: SegmentMemory,
  keepsHoles = false,
): Generator<number, LoggedEntries> {
  const entries = new LoggedEntries(keepsHoles);
  let sum = 0;
  for (const [segment, file] of segments.entries()) {
    const records = new LogRecords(memory.load(file), keepsHoles ? 0 : sum);
    const reader = new WireReader(memory.bytes);
    let nextYield = step;
    let isCounted = false;
    // A record that is cut off or corrupted ends a file. If entries follow in the next one, the missing ones are a gap.
    do {
      let isIntact = true;
      while (records.next()) {
        isIntact = records.isIntact();
        if (!isIntact) {
          break;
        }
        readEntry(entries, records, reader, segment);
        if (records.position >= nextYield) {
          nextYield = records.position + step;
          yield (segment + records.position / memory.bytes.length) / segments.length;
        }
      }
      const isCorrupted = !isIntact || records.isCut;
      isCounted ||= (isCorrupted && segment < segments.length - 1) || records.hasUnreadRest;
      entries.isEndLost = isCorrupted || records.hasUnreadRest || records.position + 8 > memory.bytes.length;
      // The next file begins with the right sum.
      sum = isCorrupted ? 0 : records.sum;
    } while (keepsHoles && records.skipCorrupted());
    entries.corruptedFiles += isCounted ? 1 : 0;
    yield (segment + 1) / segments.length;
  }
  const { committed, last, memberId, voters } = entries;
  // etcd records that an entry is committed with the next one. On a quiet cluster, that can take long.
  entries.committed = voters.isOnly(memberId, committed) ? last : Math.min(committed, last);
  return entries;
}

function readEntry(entries: LoggedEntries, records: LogRecords, reader: WireReader, segment: number): void {
  const { type, dataStart, dataEnd } = records;
  if (type === recordType.entry) {
    const entry = readRaftEntry(reader, dataStart, dataEnd);
    if (entry) {
      const { data, index, term, type } = entry;
      entries.add(index, term, segment, type === entryType.request ? data : { start: data.start, end: data.start });
      if (type === entryType.memberChange) {
        entries.voters.change(index, reader, data.start, data.end);
      } else if (type !== entryType.request) {
        entries.voters.forget(index);
      }
    }
  } else if (type === recordType.hardState) {
    entries.committed = Math.max(entries.committed, readRaftNumber(reader, dataStart, dataEnd, 3));
  } else if (type === recordType.snapshot) {
    const index = readRaftNumber(reader, dataStart, dataEnd, 1);
    entries.saveSnapshot(index);
    entries.voters.save(index, reader, dataStart, dataEnd);
  } else if (type === recordType.metadata) {
    entries.memberId = readRaftId(reader, dataStart, dataEnd, 1);
    entries.clusterId = readRaftId(reader, dataStart, dataEnd, 2);
  }
}
