/** Decides which changes a rebuilt snapshot has, and how certain each of its keys is. */
import { startsWithBytes } from '../../base/bytes';
import { noValue } from '../../base/keyValue';
import type { ReplayedKeys } from '../wal/replayedKeys';
import { mark } from './changeTable';
import type { Doubt, JoinedHistory } from './joinedHistory';
import type { WrittenRecord } from './writeSnapshot';

export interface KeyChoices {
  readonly isWithoutHistory?: boolean | undefined;
  /** Prefixes of keys to leave out. That drops the history too, which would otherwise have holes. */
  readonly without?: readonly Uint8Array[] | undefined;
  /** Prefixes of keys to include although they may have been deleted. */
  readonly include?: readonly Uint8Array[] | undefined;
}

/** Some keys, of which only the first are named if there are very many. */
export interface KeyList {
  readonly count: number;
  readonly keys: readonly Uint8Array[];
}

export const keyClasses = [
  /** In the result. A later change or deletion can be in a gap. */
  'outdated',
  /** In the result or deleted from it, by a request whose outcome, revision or version could not be proven. */
  'estimated',
  /** In the result, with a value whose bytes can have changed. */
  'suspect',
  /** Not in the result: only an older source or a stray page has it, and it can have been deleted since. */
  'withheld',
  /** The same, but in the result on request. */
  'included',
  /** Not in the result, although the log may have written it. */
  'lost',
  /** Changed after the revision of the result. */
  'discarded',
] as const;
export type KeyClass = (typeof keyClasses)[number];

export interface KeyAccount extends Readonly<Record<KeyClass, KeyList>> {
  /** The number of keys in the result; of those among them that are certain; and of those whose values nothing has checked. */
  readonly total: number;
  readonly certain: number;
  readonly unchecked: number;
  /** The number of keys that were left out on request. */
  readonly omitted: number;
  /** The prefixes to leave out that no key has. */
  readonly unmatched: readonly Uint8Array[];
  /** The number of changes after the revision of the result. */
  readonly discardedWrites: number;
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

/** @param numbers Those of keys in a table. */
export function keyListOf(keys: ReplayedKeys, numbers: readonly number[]): KeyList {
  return { count: numbers.length, keys: numbers.slice(0, maxNamedKeys).map(key => keys.bytesOf(key).slice()) };
}

export function chooseKeys(history: JoinedHistory, revision: number, choices: KeyChoices): ChosenKeys {
  const { table, trees } = history;
  const { rows, replay } = table;
  const { without = [], include = [], isWithoutHistory = without.length > 0 } = choices;
  const lastGap = Math.min(revision, history.gaps.findLast(({ from }) => from <= revision)?.to ?? 0);
  // An older file has the keys that the newest one no longer has because they were deleted.
  const newest = trees.reduce(
    (best, tree) => (tree.revision > best.revision ? tree : best),
    trees[0] as (typeof trees)[0],
  );
  const ownHolders = trees.reduce(
    (bits, { database }, number) => (database === newest.database ? bits | (1 << number) : bits),
    0,
  );
  const exactAt = history.exactAt.findLast(each => each <= revision) ?? 0;
  const { doubtedAt, unprovenAfter } = findOpenDoubts(history, revision, exactAt);
  const isUnproven = (row: number) =>
    !table.has(row, mark.stored) && table.revisionOf(row) > (unprovenAfter ?? Number.POSITIVE_INFINITY);

  const lists = Object.fromEntries(keyClasses.map(name => [name, { count: 0, keys: [] as Uint8Array[] }])) as Record<
    KeyClass,
    { count: number; keys: Uint8Array[] }
  >;
  const counts = { total: 0, certain: 0, unchecked: 0, omitted: 0, discardedWrites: 0 };
  const leases = new Set<bigint>();
  let unmatched = without;
  /** For each key, the row of its value in the result; -1 if it has none. */
  const current = new Int32Array(replay.keys.table.count).fill(-1);
  for (let key = 0; key < current.length; key++) {
    const bytes = replay.keys.bytesOf(key);
    const isBelow = (prefix: Uint8Array) => startsWithBytes(bytes, prefix);
    const add = (name: KeyClass) => lists[name].count++ < maxNamedKeys && lists[name].keys.push(bytes.slice());
    let row = table.lastRowOf(key);
    const isChangedLater = row >= 0 && table.revisionOf(row) > revision;
    for (; row >= 0 && table.revisionOf(row) > revision; row = table.before[row] as number) {
      counts.discardedWrites += table.has(row, mark.inferred) ? 0 : 1;
    }
    const isMissed = table.has(row, mark.maybe);
    row = isMissed ? (table.before[row] as number) : row;
    const exists = row >= 0 && rows.isDeletion[row] === 0;
    if (without.some(isBelow)) {
      unmatched = unmatched.filter(prefix => !isBelow(prefix));
      counts.omitted += exists ? 1 : 0;
      continue;
    }
    if (isChangedLater) {
      add('discarded');
    }
    const isEstimated = (table.has(row, mark.estimated) && table.revisionOf(row) > exactAt) || isUnproven(row);
    const isDoubted = isEstimated || (doubtedAt.get(key) ?? -1) >= (row < 0 ? 0 : history.lastUntil(row));
    if (!exists) {
      if (isDoubted) {
        add(isEstimated ? 'estimated' : 'lost');
      }
      continue;
    }
    const isBeforeGap = isMissed || history.lastUntil(row) < lastGap;
    const isOlder = isMissed || (isBeforeGap && ((table.holders[row] as number) & ownHolders) === 0);
    if (isOlder && !include.some(isBelow)) {
      add('withheld');
      continue;
    }
    const doubt = table.has(row, mark.suspect)
      ? 'suspect'
      : isOlder
        ? 'included'
        : isBeforeGap
          ? 'outdated'
          : isDoubted
            ? 'estimated'
            : undefined;
    if (doubt) {
      add(doubt);
    }
    counts.total++;
    counts.certain += doubt || history.disputed.has(key) || history.dependsOnOrigin(row) ? 0 : 1;
    counts.unchecked += table.has(row, mark.verified) ? 0 : 1;
    current[key] = row;
    leases.add(rows.lease[row] as bigint);
  }
  leases.delete(0n);

  // etcd counts the versions of a key from its first record, so history may begin only where all numbers are right.
  let compactRevision = isWithoutHistory || without.length > 0 ? revision : lastGap;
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
  const kept = keptRows(history, current, compactRevision, revision);
  let [count, bytes] = [0, 0];
  for (let row = 0; row < rows.count; row++) {
    count += kept[row] as number;
    bytes += (kept[row] as number) * ((rows.length[row] as number) + 200);
  }
  function* records(): Generator<WrittenRecord, void> {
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
  return {
    account: { ...counts, ...lists, unmatched },
    unprovenAfter,
    compactRevision: compactRevision > 1 ? compactRevision : 0,
    leases,
    records: records(),
    count,
    bytes,
  };
}

/** Returns the doubts that matter for a result at a revision: for each key the last one, and the first that affects all later writes. */
function findOpenDoubts(history: JoinedHistory, revision: number, exactAt: number) {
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
    const first = isLastDeletion ? row : !isChanged ? (current[key] as number) : rows.isDeletion[row] === 0 ? row : -1;
    if (first >= 0) {
      kept[first] = 1;
    }
  }
  return kept;
}
