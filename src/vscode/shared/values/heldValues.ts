import { LRUCache } from 'lru-cache';
import { latin1FromBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import type { KeyTarget } from '../targets/keyTarget';

/** Maximum number of values: both sides of a few open comparisons. */
const maxHeld = 40;

/**
 * Earlier values that are already in memory, for documents that show a key at a revision. They come from a watch or
 * from the page Deleted, and etcd itself may have compacted them since.
 */
export class HeldValues {
  private readonly held = new LRUCache<string, KeyValue>({ max: maxHeld });

  /** Stores the value of a key at a revision. */
  hold(target: KeyTarget, revision: bigint, keyValue: KeyValue): void {
    this.held.set(nameOf(target, revision), keyValue);
  }

  /**
   * Drops the values of a connection whose cluster was replaced, because the same revisions now have different values.
   */
  forget(connectionId: string): void {
    for (const name of [...this.held.keys()]) {
      if (name.startsWith(`${connectionId} `)) {
        this.held.delete(name);
      }
    }
  }

  /** Drops the values that a closed page has provided. */
  release(isOfPage: (keyValue: KeyValue) => boolean): void {
    for (const [name, keyValue] of [...this.held]) {
      if (isOfPage(keyValue)) {
        this.held.delete(name);
      }
    }
  }

  find(target: KeyTarget, revision: bigint): KeyValue | undefined {
    return this.held.get(nameOf(target, revision));
  }
}

/** The values of this window. They are not in `Services`, so that activation does not load lru-cache. */
export const heldValues = new HeldValues();

function nameOf({ connectionId, key }: KeyTarget, revision: bigint): string {
  return `${connectionId} ${revision} ${latin1FromBytes(key)}`;
}
