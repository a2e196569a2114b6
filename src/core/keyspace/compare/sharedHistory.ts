/**
 * Determines whether two sides are states of one history, in which equal revisions of a key mean equal values. The ids
 * of cluster and members do not show this: a cluster that was restored from a snapshot with the same names and the same
 * token has the same ids (etcd-io/etcd, etcdutl/snapshot, restore), but then writes different data at the same
 * revisions. Therefore this compares the keys: two histories that diverged contradict each other at the first key that
 * only one of them wrote.
 */
import type { KeyValue } from '../../base/keyValue';

/** The metadata of a key on one side: everything except its value. */
export type KeyNumbers = Pick<KeyValue, 'createRevision' | 'modRevision' | 'version' | 'lease'>;

/**
 * The maximum number of keys with equal revisions whose values are read at the end, those that were written last. They
 * reveal a history that diverged but wrote the same keys in the same order.
 */
const maxVerified = 256;

/** Returns true if both sides wrote a key at the same revisions. If they share a history, its values are equal. */
export function hasEqualRevisions(a: KeyNumbers, b: KeyNumbers): boolean {
  return a.modRevision === b.modRevision && a.createRevision === b.createRevision && a.version === b.version;
}

/**
 * Returns true if no history can lead from the older state of a key to the newer one: the older side must have
 * everything that the newer side wrote up to the revision of the older side.
 */
export function isContradiction(
  older: KeyNumbers | undefined,
  newer: KeyNumbers | undefined,
  olderRevision: bigint,
): boolean {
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
export class NewestKeys {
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
