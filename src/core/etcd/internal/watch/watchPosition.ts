import { equalBytes } from '../../../base/bytes';
import { EtcdscopeError } from '../../../base/errors';
import type { WatchEvent } from '../../watchKeys';

/**
 * The position of a watch across all its streams: where the next stream begins, and which of its events were already
 * delivered.
 *
 * etcd sends whole revisions in ascending order, and the events of a revision in the order in which they were written.
 * Only the parts of a large response can divide a revision, so at most one revision is partially delivered. For that
 * one, the last delivered key is stored. A new stream begins with the same revision again, and its events are skipped
 * up to that key. No key occurs twice in a revision.
 */
export class WatchPosition {
  /**
   * The first revision with events that may not have been delivered. Undefined until a server reports its current
   * revision.
   */
  private next: bigint | undefined;
  /** The last delivered key of revision `next`, if the revision was partially delivered. */
  private lastKeyOfPart: Uint8Array | undefined;
  private isSkipping = false;

  constructor(startRevision: bigint | undefined) {
    this.next = startRevision;
  }

  /** The revision that a new stream must begin with. */
  get startRevision(): bigint | undefined {
    return this.next;
  }

  /** The last revision that was completely delivered; undefined if it is unknown. */
  get completeRevision(): bigint | undefined {
    return this.next === undefined ? undefined : this.next - 1n;
  }

  /** Called before the first response of a new stream. */
  begin(): void {
    this.isSkipping = this.lastKeyOfPart !== undefined;
  }

  /** Called when the server has created the watch, with the revision of its store. */
  created(revision: bigint): void {
    this.next ??= revision + 1n;
  }

  /** Called when the server reports that there are no more events up to this revision. */
  progressed(revision: bigint): void {
    if (this.next === undefined || revision >= this.next) {
      this.next = revision + 1n;
      this.lastKeyOfPart = undefined;
      this.isSkipping = false;
    }
  }

  /**
   * Returns those of the received events that were not delivered before.
   * @param isPart True if the same response can have more events of the last event's revision.
   * @throws {EtcdscopeError} `revision.compacted` if the delivered part of a revision no longer exists: then the rest,
   * which was not delivered, may be missing too.
   */
  accept(events: readonly WatchEvent[], isPart: boolean): readonly WatchEvent[] {
    const last = events.at(-1);
    if (last === undefined) {
      return events;
    }
    const fresh = this.isFresh(events[0]) ? events : events.filter(event => this.isNew(event));
    if (this.next === undefined || last.modRevision >= this.next) {
      if (isPart) {
        this.next = last.modRevision;
        this.lastKeyOfPart = this.isSkipping ? this.lastKeyOfPart : last.key;
      } else {
        this.next = last.modRevision + 1n;
        this.lastKeyOfPart = undefined;
        this.isSkipping = false;
      }
    }
    return fresh;
  }

  /** Returns true if a response that begins with this event contains no events that were delivered before. */
  private isFresh(first: WatchEvent | undefined): boolean {
    return !this.isSkipping && (this.next === undefined || (first !== undefined && first.modRevision >= this.next));
  }

  private isNew(event: WatchEvent): boolean {
    const { next, lastKeyOfPart } = this;
    if (next !== undefined && event.modRevision < next) {
      return false;
    }
    if (this.isSkipping && lastKeyOfPart) {
      if (event.modRevision !== next) {
        throw new EtcdscopeError('revision.compacted', { revision: next, reason: 'changedByCompaction' });
      }
      this.isSkipping = !equalBytes(event.key, lastKeyOfPart);
      return false;
    }
    return true;
  }
}
