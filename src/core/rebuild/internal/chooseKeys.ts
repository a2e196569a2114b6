/** Decides which changes a rebuilt snapshot has, and how certain each of its keys is. */

import { startsWithBytes } from '../../base/bytes';
import { noValue } from '../../base/keyValue';
import type { WrittenRecord } from '../../snapshot/internal/writing/writeSnapshot';
import { mark } from '../../wal/internal/history/changeTable';
import type { Doubt, JoinedHistory } from '../../wal/internal/history/joinedHistory';
import type { ReplayedKeys } from '../../wal/internal/replayedKeys';
import { type KeyAccount, type KeyClass, type KeyList, keyClasses } from '../rebuildAccount';

export interface KeyChoices {
  readonly isWithoutHistory?: boolean | undefined;
  /** Prefixes of keys to leave out. That drops the history too, which would otherwise have holes. */
  readonly without?: readonly Uint8Array[] | undefined;
  /** Prefixes of keys to include although they may have been deleted. */
  readonly include?: readonly Uint8Array[] | undefined;
}

export interface ChosenKeys {
  readonly account: KeyAccount;
  /** The revision before the first request whose outcome is only assumed. */
  readonly unprovenAfter: number | undefined;
  readonly compactRevision: number;
  readonly leases: ReadonlySet<bigint>;
  readonly records: Iterable<WrittenRecord>;
  /** The number of records, and about how many bytes they have. */
  readonly count: number;
  readonly bytes: number;
}

/** Each list must fit into a message between threads, and into a report. */
const maxNamedKeys = 100_000;
/** About how many bytes a record has besides its value. */
const recordOverheadBytes = 200;

/** @param numbers Those of keys in a table. */
export function keyListOf(keys: ReplayedKeys, numbers: readonly number[]): KeyList {
  return { count: numbers.length, keys: numbers.slice(0, maxNamedKeys).map(key => keys.bytesOf(key).slice()) };
}

export function chooseKeys(history: JoinedHistory, revision: number, choices: KeyChoices): ChosenKeys {
  const { rows } = history.table;
  const { without = [], include = [], isWithoutHistory = without.length > 0 } = choices;
  const lastGap = Math.min(revision, history.gaps.findLast(({ from }) => from <= revision)?.to ?? 0);
  const chooser = new KeyChooser(history, revision, lastGap, without, include);
  const account = chooser.chooseAll();
  const earliest = isWithoutHistory || without.length > 0 ? revision : lastGap;
  const compactRevision = findCompactRevision(history, { earliest, revision, lastGap });
  const kept = keptRows(history, chooser.current, compactRevision, revision);
  let count = 0;
  let bytes = 0;
  for (let row = 0; row < rows.count; row++) {
    count += kept[row] as number;
    bytes += (kept[row] as number) * ((rows.length[row] as number) + recordOverheadBytes);
  }
  return {
    account,
    unprovenAfter: chooser.doubts.unprovenAfter,
    compactRevision: compactRevision > 1 ? compactRevision : 0,
    leases: chooser.leases,
    records: readRecords(history, kept),
    count,
    bytes,
  };
}

/** Chooses the value of each key at a revision, and sorts the uncertain keys into their classes. */
class KeyChooser {
  /** For each key, the row of its value in the result; -1 if it has none. */
  readonly current: Int32Array;
  readonly leases = new Set<bigint>();
  readonly doubts: OpenDoubts;
  private readonly lists = createKeyLists();
  private readonly counts = { total: 0, certain: 0, unchecked: 0, omitted: 0, discardedWrites: 0 };
  private readonly ownHolders: number;
  private readonly exactAt: number;
  private unmatched: readonly Uint8Array[];

  constructor(
    private readonly history: JoinedHistory,
    private readonly revision: number,
    private readonly lastGap: number,
    private readonly without: readonly Uint8Array[],
    private readonly include: readonly Uint8Array[],
  ) {
    // An older file has the keys that the newest one no longer has because they were deleted.
    this.ownHolders = findNewestHolders(history);
    this.exactAt = history.exactAt.findLast(each => each <= revision) ?? 0;
    this.doubts = findOpenDoubts(history, revision, this.exactAt);
    this.unmatched = without;
    this.current = new Int32Array(history.table.replay.keys.table.count).fill(-1);
  }

  chooseAll(): KeyAccount {
    for (let key = 0; key < this.current.length; key++) {
      this.choose(key);
    }
    this.leases.delete(0n);
    return { ...this.counts, ...this.lists, unmatched: this.unmatched };
  }

  private choose(key: number): void {
    const { table } = this.history;
    const bytes = table.replay.keys.bytesOf(key);
    const isBelow = (prefix: Uint8Array) => startsWithBytes(bytes, prefix);
    const lastRow = table.lastRowOf(key);
    let row = this.discardLaterWrites(lastRow);
    const isChangedLater = row !== lastRow;
    const isMissed = table.has(row, mark.maybe);
    row = isMissed ? (table.before[row] as number) : row;
    const exists = row >= 0 && table.rows.isDeletion[row] === 0;
    if (this.without.some(isBelow)) {
      this.unmatched = this.unmatched.filter(prefix => !isBelow(prefix));
      this.counts.omitted += exists ? 1 : 0;
      return;
    }
    if (isChangedLater) {
      this.add('discarded', bytes);
    }
    if (!exists) {
      this.addIfAbsenceIsDoubted(key, row, bytes);
      return;
    }
    const isBeforeGap = isMissed || this.history.lastUntil(row) < this.lastGap;
    const isOlder = isMissed || (isBeforeGap && ((table.holders[row] as number) & this.ownHolders) === 0);
    if (isOlder && !this.include.some(isBelow)) {
      this.add('withheld', bytes);
      return;
    }
    this.keep(key, row, bytes, this.classifyKept(key, row, isOlder, isBeforeGap));
  }

  /** Counts the changes of a key after the revision of the result, and returns the row before them. */
  private discardLaterWrites(lastRow: number): number {
    const { revision, counts } = this;
    const { table } = this.history;
    let row = lastRow;
    for (; row >= 0 && table.revisionOf(row) > revision; row = table.before[row] as number) {
      counts.discardedWrites += table.has(row, mark.inferred) ? 0 : 1;
    }
    return row;
  }

  private addIfAbsenceIsDoubted(key: number, row: number, bytes: Uint8Array): void {
    if (this.isEstimated(row)) {
      this.add('estimated', bytes);
    } else if (this.hasOpenDoubt(key, row)) {
      this.add('lost', bytes);
    }
  }

  private classifyKept(key: number, row: number, isOlder: boolean, isBeforeGap: boolean): KeyClass | undefined {
    if (this.history.table.has(row, mark.suspect)) {
      return 'suspect';
    }
    if (isOlder) {
      return 'included';
    }
    if (isBeforeGap) {
      return 'outdated';
    }
    return this.isEstimated(row) || this.hasOpenDoubt(key, row) ? 'estimated' : undefined;
  }

  private keep(key: number, row: number, bytes: Uint8Array, doubt: KeyClass | undefined): void {
    const { history, counts } = this;
    const { table } = history;
    if (doubt) {
      this.add(doubt, bytes);
    }
    counts.total++;
    counts.certain += doubt || history.disputed.has(key) || history.dependsOnOrigin(row) ? 0 : 1;
    counts.unchecked += table.has(row, mark.verified) ? 0 : 1;
    this.current[key] = row;
    this.leases.add(table.rows.lease[row] as bigint);
  }

  private isEstimated(row: number): boolean {
    const { table } = this.history;
    return (table.has(row, mark.estimated) && table.revisionOf(row) > this.exactAt) || this.isUnproven(row);
  }

  private isUnproven(row: number): boolean {
    const { table } = this.history;
    const { unprovenAfter = Number.POSITIVE_INFINITY } = this.doubts;
    return !table.has(row, mark.stored) && table.revisionOf(row) > unprovenAfter;
  }

  private hasOpenDoubt(key: number, row: number): boolean {
    return (this.doubts.doubtedAt.get(key) ?? -1) >= (row < 0 ? 0 : this.history.lastUntil(row));
  }

  private add(name: KeyClass, bytes: Uint8Array): void {
    const list = this.lists[name];
    if (list.count++ < maxNamedKeys) {
      list.keys.push(bytes.slice());
    }
  }
}

function createKeyLists() {
  return Object.fromEntries(keyClasses.map(name => [name, { count: 0, keys: [] as Uint8Array[] }])) as Record<
    KeyClass,
    { count: number; keys: Uint8Array[] }
  >;
}

/** Returns a bit for each tree of the newest file, by its number. */
function findNewestHolders({ trees }: JoinedHistory): number {
  const newest = trees.reduce(
    (best, tree) => (tree.revision > best.revision ? tree : best),
    trees[0] as (typeof trees)[0],
  );
  return trees.reduce((bits, { database }, number) => (database === newest.database ? bits | (1 << number) : bits), 0);
}

/** etcd counts the versions of a key from its first record, so history may begin only where all numbers are right. */
function findCompactRevision(
  history: JoinedHistory,
  { earliest, revision, lastGap }: { earliest: number; revision: number; lastGap: number },
): number {
  const { table, trees } = history;
  const { rows } = table;
  let compactRevision = earliest;
  for (const compacted of [...trees.map(tree => tree.compactRevision), ...history.compactions]) {
    compactRevision = compacted <= revision ? Math.max(compactRevision, compacted) : compactRevision;
  }
  for (let row = 0; row < rows.count; row++) {
    const before = table.before[row] as number;
    const followsGap = before >= 0 && rows.isDeletion[before] === 0 && history.lastUntil(before) < lastGap;
    if (
      (followsGap || table.has(row, mark.estimated)) &&
      !table.has(row, mark.void) &&
      table.revisionOf(row) <= revision
    ) {
      compactRevision = Math.max(compactRevision, table.revisionOf(row));
    }
  }
  return compactRevision;
}

function* readRecords({ table }: JoinedHistory, kept: Uint8Array): Generator<WrittenRecord, void> {
  const { rows, replay } = table;
  for (let row = 0; row < rows.count; row++) {
    if (kept[row] === 1) {
      const isDeletion = rows.isDeletion[row] === 1;
      yield {
        key: replay.keys.bytesOf(rows.key[row] as number),
        value: isDeletion ? noValue : table.valueOf(row),
        modRevision: rows.revision[row] as bigint,
        createRevision: rows.createRevision[row] as bigint,
        version: rows.version[row] as bigint,
        lease: rows.lease[row] as bigint,
        isDeletion,
      };
    }
  }
}

interface OpenDoubts {
  readonly doubtedAt: ReadonlyMap<number, number>;
  readonly unprovenAfter: number | undefined;
}

/**
 * Returns the doubts that matter for a result at a revision: for each key the last one, and the first that affects all
 * later writes.
 */
function findOpenDoubts(history: JoinedHistory, revision: number, exactAt: number): OpenDoubts {
  const lastBefore = revision === history.revision ? revision : revision - 1;
  const isOpen = (doubt: Omit<Doubt, 'key'>) => doubt.revision <= lastBefore && !history.isSuperseded(doubt, revision);
  const assumptions = history.assumptions.filter(isOpen).sort((a, b) => a.revision - b.revision);
  const doubts = [
    ...history.doubts.filter(doubt => doubt.revision >= exactAt && isOpen(doubt)),
    ...assumptions.flatMap(({ keys, ...moment }) => keys.map(key => ({ key, ...moment }))),
  ].sort((a, b) => a.revision - b.revision);
  return {
    doubtedAt: new Map(doubts.map(doubt => [doubt.key, doubt.revision])),
    unprovenAfter: assumptions[0]?.revision,
  };
}

/** Returns 1 for each row that a compaction keeps: all after it, and the values that were current at it. */
function keptRows(
  { table }: JoinedHistory,
  current: Int32Array,
  compactRevision: number,
  revision: number,
): Uint8Array {
  const { rows } = table;
  const kept = new Uint8Array(rows.count);
  for (let key = 0; key < current.length; key++) {
    let row = table.lastRowOf(key);
    let isChanged = false;
    for (; row >= 0 && table.revisionOf(row) > compactRevision; row = table.before[row] as number) {
      kept[row] = table.revisionOf(row) <= revision && !table.has(row, mark.inferred) ? 1 : 0;
      isChanged ||= kept[row] === 1;
    }
    // Like etcd since 3.5.16, this keeps a deletion at the compaction itself, for watches that begin there.
    const isLastDeletion =
      rows.isDeletion[row] === 1 && table.revisionOf(row) === compactRevision && !table.has(row, mark.inferred);
    const currentRow = current[key] as number;
    if (isLastDeletion || (isChanged && rows.isDeletion[row] === 0)) {
      kept[row] = 1;
    } else if (!isChanged && currentRow >= 0) {
      kept[currentRow] = 1;
    }
  }
  return kept;
}
