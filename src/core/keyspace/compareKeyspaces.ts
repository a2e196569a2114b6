/** Compares two keyspaces. */
import { compareBytes, emptyBytes } from '../base/bytes';
import { throwIfAborted } from '../base/errors';
import type { CallOptions, KeyValue } from '../base/keyValue';
import { withoutBytes } from '../base/keyValue';
import { addLeases } from './internal/addLeases';
import {
  ComparedSide,
  compareStates,
  KeySequence,
  type StateDifference,
  ValueComparison,
} from './internal/compare/comparedSide';
import type { KeyspaceReader } from './keyspaceReader';

// Determines whether two sides are states of one history, in which equal revisions of a key mean equal values. The ids
// of cluster and members do not show this: a cluster that was restored from a snapshot with the same names and the same
// token has the same ids (etcd-io/etcd, etcdutl/snapshot, restore), but then writes different data at the same
// revisions. Therefore this compares the keys: two histories that diverged contradict each other at the first key that
// only one of them wrote.

/** The metadata of a key on one side: everything except its value. */
export type KeyNumbers = Pick<KeyValue, 'createRevision' | 'modRevision' | 'version' | 'lease'>;

/**
 * The maximum number of keys with equal revisions whose values are read at the end, those that were written last. They
 * reveal a history that diverged but wrote the same keys in the same order.
 */
const maxVerified = 256;

/** Returns true if both sides wrote a key at the same revisions. If they share a history, its values are equal. */
function hasEqualRevisions(a: KeyNumbers, b: KeyNumbers): boolean {
  return a.modRevision === b.modRevision && a.createRevision === b.createRevision && a.version === b.version;
}

/**
 * Returns true if no history can lead from the older state of a key to the newer one: the older side must have
 * everything that the newer side wrote up to the revision of the older side.
 */
function isContradiction(older: KeyNumbers | undefined, newer: KeyNumbers | undefined, olderRevision: bigint): boolean {
  if (newer === undefined) {
    // The key was deleted since.
    return false;
  }
  if (newer.modRevision <= olderRevision) {
    return older === undefined || !hasEqualRevisions(older, newer);
  }
  if (newer.createRevision > olderRevision) {
    return false;
  }
  return older === undefined || older.createRevision !== newer.createRevision || older.version >= newer.version;
}

interface Newest {
  readonly key: Uint8Array;
  readonly modRevision: bigint;
}

/** Keeps the keys that were written last, in a heap with the oldest of them at the top. */
class NewestKeys {
  private readonly heap: Newest[] = [];

  add(key: Uint8Array, modRevision: bigint): void {
    const { heap } = this;
    if (heap.length < maxVerified) {
      heap.push({ key, modRevision });
      this.rise(heap.length - 1);
    } else if (modRevision > (heap[0] as Newest).modRevision) {
      heap[0] = { key, modRevision };
      this.sink();
    }
  }

  get keys(): readonly Uint8Array[] {
    return this.heap.map(({ key }) => key);
  }

  private rise(from: number): void {
    for (let at = from; at > 0; ) {
      const parent = (at - 1) >> 1;
      if (this.isInOrder(parent, at)) {
        return;
      }
      this.swap(parent, at);
      at = parent;
    }
  }

  private sink(): void {
    for (let at = 0; ; ) {
      const left = 2 * at + 1;
      const child = left + 1 < this.heap.length && !this.isInOrder(left, left + 1) ? left + 1 : left;
      if (child >= this.heap.length || this.isInOrder(at, child)) {
        return;
      }
      this.swap(at, child);
      at = child;
    }
  }

  private isInOrder(above: number, below: number): boolean {
    return (this.heap[above] as Newest).modRevision <= (this.heap[below] as Newest).modRevision;
  }

  private swap(a: number, b: number): void {
    const { heap } = this;
    [heap[a], heap[b]] = [heap[b] as Newest, heap[a] as Newest];
  }
}

/** The keys and revisions that {@link compareKeyspaces} compares. */
export interface CompareOptions extends CallOptions {
  /** Compares only keys with this prefix. Defaults to all keys. */
  readonly prefix?: Uint8Array;
  /** The revisions to read at. Default to the current revisions, which are then used for the whole comparison. */
  readonly leftRevision?: bigint;
  readonly rightRevision?: bigint;
  /** Reads every value of both sides, even if the revisions of a key are equal. */
  readonly everyValue?: boolean;
  /** Also finds keys with the same value that have a lease on only one side. */
  readonly comparesLeases?: boolean;
  /** Defaults to a comparison of their bytes. */
  readonly areSameValues?: (left: Uint8Array, right: Uint8Array) => boolean;
  /** Finds only the keys that exist on one side, and reads no values. */
  readonly keysOnly?: boolean;
  /**
   * Called when both sides have responded, with the revisions that are compared, then about once per page, and at the
   * end.
   */
  readonly onProgress?: (progress: CompareProgress) => void;
}

/** The state of a comparison. `found` counts the keys that differ so far. */
export interface CompareProgress {
  readonly leftRevision: bigint;
  readonly rightRevision: bigint;
  /** The number of keys compared so far, of both sides together. */
  readonly compared: number;
  /** The number of keys to compare. Increases once if it turns out that all values must be read. */
  readonly total: number;
  /**
   * `revisions` as long as both sides can be states of one history, in which equal revisions of a key mean equal
   * values.
   */
  readonly basis: 'revisions' | 'values';
  /** The number of keys that both sides wrote at the same revisions, as states of one history do. */
  readonly shared: number;
  readonly found: Readonly<Record<DifferenceKind, number>>;
}

/**
 * The number of keys to compare in one step and between progress reports, and of keys to hold back before values are
 * read.
 */
const keysAStep = 2_000;

/** The number of keys that only their values can decide, after which these values are read. */
const maxInDoubt = 512;

/**
 * Yields the differences from the left side to the right, by keys and the bytes of their values. This merges two walks,
 * each at one revision, and keeps a few pages in memory, no matter how many keys there are.
 *
 * Reads values only if they can differ. As long as every key is consistent with one history of both sides (a cluster
 * and its snapshot, or one cluster at two revisions), a key with equal revisions has equal values. To verify this, the
 * values of the keys that were written last are read. At the first contradiction, all values are read.
 *
 * The differences are in key order, except after a late contradiction: then changes of keys before it can follow those
 * after it. Returns the last progress.
 * @throws EtcdscopeError `revision.compacted`, `revision.future`, and whatever the readers throw, with fact `side`;
 * `cancelled`.
 */
export async function* compareKeyspaces(
  left: KeyspaceReader,
  right: KeyspaceReader,
  options: CompareOptions = {},
): AsyncGenerator<KeyDifference, CompareProgress, undefined> {
  const { prefix = emptyBytes, leftRevision, rightRevision, everyValue, keysOnly, signal } = options;
  throwIfAborted(signal);
  const sides = await Promise.all([
    ComparedSide.open('left', left, prefix, { asked: leftRevision, signal }),
    ComparedSide.open('right', right, prefix, { asked: rightRevision, signal }),
  ]);
  const comparison = new Comparison(...sides, prefix, options);
  comparison.report();
  if (keysOnly) {
    yield* comparison.byExistence();
  } else if (everyValue) {
    yield* comparison.byValues();
  } else {
    const trusted = yield* comparison.byRevisions();
    if (trusted !== 'all') {
      yield* comparison.byValues(trusted);
    }
  }
  return comparison.report();
}

/** The keys that were decided by trusting revisions: those before a key, or all of them. */
interface Trusted {
  readonly before?: Uint8Array;
}

/** The states of a key on both sides, one of which can be absent. */
type Pair = readonly [left: KeyValue | undefined, right: KeyValue | undefined, what?: StateDifference | undefined];

class Comparison {
  private readonly found = { created: 0, changed: 0, deleted: 0 };
  private readonly values: ValueComparison;
  private basis: CompareProgress['basis'];
  private total: number;
  private compared = 0;
  private shared = 0;
  private reportedAt = 0;

  constructor(
    private readonly left: ComparedSide,
    private readonly right: ComparedSide,
    private readonly prefix: Uint8Array,
    private readonly options: CompareOptions,
  ) {
    this.values = new ValueComparison(left, right, options);
    this.total = left.count + right.count;
    this.basis = options.everyValue ? 'values' : 'revisions';
  }

  report(): CompareProgress {
    const progress: CompareProgress = {
      leftRevision: this.left.revision,
      rightRevision: this.right.revision,
      compared: this.compared,
      total: this.total,
      basis: this.basis,
      shared: this.shared,
      found: { ...this.found },
    };
    this.reportedAt = this.compared;
    this.options.onProgress?.(progress);
    return progress;
  }

  /** Returns true if the newer side has another revision of a key, although it is as old as the older side. */
  private hasDiverged(left: KeyValue, right: KeyValue): boolean {
    const newer = this.left.revision <= this.right.revision ? right : left;
    const revision = this.left.revision <= this.right.revision ? this.left.revision : this.right.revision;
    const isKnown = !left.isLikely && !right.isLikely;
    return isKnown && newer.modRevision <= revision && left.modRevision !== right.modRevision;
  }

  async *byExistence(): AsyncGenerator<KeyDifference, void, undefined> {
    for await (const pairs of this.pages(true)) {
      for (const [left, right] of pairs) {
        if (left && right && this.hasDiverged(left, right)) {
          this.basis = 'values';
        } else if (left && right && hasEqualRevisions(left, right)) {
          this.shared++;
        }
      }
      yield* this.tellWithLeases(pairs.filter(([left, right]) => !left || !right));
    }
  }

  /**
   * Trusts equal revisions as long as nothing contradicts a shared history. Returns `all` if this holds to the end,
   * otherwise which keys were decided in this way.
   */
  async *byRevisions(): AsyncGenerator<KeyDifference, 'all' | Trusted, undefined> {
    const newest = new NewestKeys();
    const isLeftOlder = this.left.revision <= this.right.revision;
    const olderRevision = isLeftOlder ? this.left.revision : this.right.revision;
    let waiting: Pair[] = [];
    let inDoubt = 0;
    for await (const pairs of this.pages(true)) {
      for (const pair of pairs) {
        const [left, right] = pair;
        const [older, newer] = isLeftOlder ? pair : [right, left];
        if (isContradiction(older, newer, olderRevision)) {
          yield* this.decide(waiting);
          return { before: keyOf(pair) };
        }
        if (left && right && hasEqualRevisions(left, right)) {
          this.shared++;
          newest.add(left.key, left.modRevision);
        } else {
          waiting.push(pair);
          inDoubt += left && right ? 1 : 0;
        }
        if (inDoubt === maxInDoubt || waiting.length === keysAStep) {
          yield* this.decide(waiting);
          waiting = [];
          inDoubt = 0;
        }
      }
    }
    yield* this.decide(waiting);
    const differ = await this.values.differing(newest.keys, this.options);
    return differ.some(what => what === 'value' || what === 'lease') ? {} : 'all';
  }

  /** Reads all values. Of the keys that were already decided, yields only those that were wrongly considered equal. */
  async *byValues(trusted: Trusted = { before: emptyBytes }): AsyncGenerator<KeyDifference, void, undefined> {
    this.basis = 'values';
    this.total = this.compared + this.left.count + this.right.count;
    for await (const pairs of this.pages(false)) {
      for (const pair of pairs) {
        const [left, right] = pair;
        const what = left && right && this.compareRead(left, right);
        if (what === 'none') {
          continue;
        }
        const isDecided = trusted.before === undefined || compareBytes(keyOf(pair), trusted.before) < 0;
        if (!isDecided || (left && right && hasEqualRevisions(left, right))) {
          yield* this.differencesOf([left, right, what]);
        }
      }
    }
  }

  /**
   * Without a value, only the revision can show that nothing was written. A log does not know the other numbers of such
   * a key.
   */
  private compareRead(left: KeyValue, right: KeyValue): StateDifference {
    if (left.isValueMissing || right.isValueMissing) {
      return left.modRevision === right.modRevision ? 'none' : 'value';
    }
    return compareStates(left, right, this.options);
  }

  /** Yields the keys of both sides in order, as pairs. */
  private async *pages(keysOnly: boolean): AsyncGenerator<readonly Pair[], void, undefined> {
    const { signal } = this.options;
    const left = new KeySequence(this.left, this.prefix, { keysOnly, signal });
    const right = new KeySequence(this.right, this.prefix, { keysOnly, signal });
    const before = this.compared;
    try {
      for (;;) {
        await Promise.all([left.load(), right.load()]);
        throwIfAborted(signal);
        const pairs = takePairs(left, right);
        if (pairs.length === 0) {
          return;
        }
        this.compared = before + left.taken + right.taken;
        if (this.compared - this.reportedAt >= keysAStep) {
          this.report();
        }
        yield pairs;
      }
    } finally {
      await Promise.all([left.close(), right.close()]);
    }
  }

  /** Reads the values of the keys that exist on both sides, and yields the pairs that differ. */
  private async *decide(pairs: readonly Pair[]): AsyncGenerator<KeyDifference, void, undefined> {
    const inDoubt = pairs.flatMap(([left, right]) => (left && right ? [left.key] : []));
    const differ = (await this.values.differing(inDoubt, this.options)).values();
    const decided = pairs.map(([left, right]): Pair => [left, right, left && right && differ.next().value]);
    // Another write, whose value is unknown, is a change.
    yield* this.tellWithLeases(decided.filter(([, , what]) => what !== 'none'));
  }

  /** Yields the differences of keys that were read without their values. */
  private async *tellWithLeases(pairs: readonly Pair[]): AsyncGenerator<KeyDifference, void, undefined> {
    const { signal } = this.options;
    const read = (side: ComparedSide, place: 0 | 1) => {
      const states = pairs.map(pair => pair[place]);
      return addLeases(side, states, { revision: side.revision, signal });
    };
    const [lefts, rights] = await Promise.all([read(this.left, 0), read(this.right, 1)]);
    for (const [index, [, , what]] of pairs.entries()) {
      yield* this.differencesOf([lefts[index], rights[index], what]);
    }
  }

  private *differencesOf([left, right, what]: Pair): Generator<KeyDifference, void> {
    const difference = differenceOf(left, right);
    if (difference) {
      this.found[difference.kind]++;
      yield what === 'lease' ? { ...difference, isLeaseOnly: true } : difference;
    }
  }
}

/** Takes the next keys of both sides as pairs. Returns an empty list after the last key. */
function takePairs(left: KeySequence, right: KeySequence): readonly Pair[] {
  const pairs: Pair[] = [];
  while (pairs.length < keysAStep && !left.isEmpty && !right.isEmpty) {
    const { current: ofLeft } = left;
    const { current: ofRight } = right;
    if (!ofLeft && !ofRight) {
      break;
    }
    const order = compareNextKeys(ofLeft?.key, ofRight?.key);
    if (order <= 0) {
      left.take();
    }
    if (order >= 0) {
      right.take();
    }
    pairs.push([order <= 0 ? ofLeft : undefined, order >= 0 ? ofRight : undefined]);
  }
  return pairs;
}

/** A side that has no more keys comes last. */
function compareNextKeys(left: Uint8Array | undefined, right: Uint8Array | undefined): number {
  if (!left) {
    return 1;
  }
  return right ? compareBytes(left, right) : -1;
}

function keyOf([left, right]: Pair): Uint8Array {
  return (left ?? right)?.key ?? emptyBytes;
}

/** How a key changed from the left side to the right one. */
export type DifferenceKind = 'created' | 'changed' | 'deleted';

/** A key that differs between two keyspaces, without its values. */
export interface KeyDifference {
  readonly kind: DifferenceKind;
  readonly key: Uint8Array;
  /** Absent if the key does not exist on the left side. */
  readonly left?: KeyNumbers;
  /** Absent if the key does not exist on the right side. */
  readonly right?: KeyNumbers;
  /** True if the values are equal, and only one side has a lease. */
  readonly isLeaseOnly?: boolean;
  /** True if no file has the value of the left side. */
  readonly isValueMissing?: boolean;
  /** True if the left side is a log that leaves doubts about it, as in `KeyValue`. */
  readonly isLikely?: boolean;
}

/** Returns the difference between the states of a key that is known to differ, or that exists on one side only. */
export function differenceOf(left: KeyValue | undefined, right: KeyValue): KeyDifference;
export function differenceOf(left: KeyValue | undefined, right: KeyValue | undefined): KeyDifference | undefined;
export function differenceOf(left: KeyValue | undefined, right: KeyValue | undefined): KeyDifference | undefined {
  const key = left?.key ?? right?.key;
  return (
    key && {
      kind: classifyDifference(left, right),
      key,
      ...(left && { left: withoutBytes(left) }),
      ...(right && { right: withoutBytes(right) }),
      ...(left?.isValueMissing && { isValueMissing: true }),
      ...(left?.isLikely && { isLikely: true }),
    }
  );
}

function classifyDifference(left: KeyValue | undefined, right: KeyValue | undefined): KeyDifference['kind'] {
  if (left === undefined) {
    return 'created';
  }
  return right === undefined ? 'deleted' : 'changed';
}
