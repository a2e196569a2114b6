import { LRUCache } from 'lru-cache';
import { hexFromBytes } from '../base/bytes';
import type { KeyValue } from '../base/keyValue';
import type { AppliedChange } from './applyChanges';
import type { UidReplacements } from './replaceUids';

/** The maximum number of states to remember: about 2 MB. */
const maxStates = 20_000;

/**
 * Remembers which states undoing has brought back. A key that is written again as it was has a new revision, but an
 * earlier change of it can still be undone.
 */
export class FormerStates {
  private readonly revisions = new LRUCache<string, bigint>({ max: maxStates });
  private readonly newUids = new LRUCache<string, string>({ max: maxStates });
  /**
   * The writes of the last Undo that were not confirmed, with the revisions that they bring back. At most those that
   * are sent at once.
   */
  readonly unconfirmed = new Map<AppliedChange, bigint>();

  /** The uids that Kubernetes objects have since they were brought back, by their former ones. */
  get uids(): UidReplacements {
    return this.newUids;
  }

  /** Records the uids that objects were brought back with. */
  addUids(uids: ReadonlyMap<string, string>): void {
    for (const [former, uid] of [...this.newUids]) {
      const latest = uids.get(uid);
      if (latest !== undefined) {
        this.newUids.set(former, latest);
      }
    }
    for (const [former, uid] of uids) {
      this.newUids.set(former, uid);
    }
  }

  /** Records that the write of a revision has given a key its state of a former revision. */
  add(key: Uint8Array, revision: bigint, former: bigint): void {
    this.revisions.set(nameOf(key, revision), this.revisionOf({ key, modRevision: former }));
  }

  /** Returns the revision that first had the state of a key. */
  revisionOf({ key, modRevision }: Pick<KeyValue, 'key' | 'modRevision'>): bigint {
    return this.revisions.get(nameOf(key, modRevision)) ?? modRevision;
  }
}

function nameOf(key: Uint8Array, revision: bigint): string {
  return `${revision} ${hexFromBytes(key)}`;
}
