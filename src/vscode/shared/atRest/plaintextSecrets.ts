import { LRUCache } from 'lru-cache';
import { Emitter } from '../../../core/base/emitter';

/** The maximum number of connections. */
const maxKept = 100;

/** How many Secrets the last audit of each connection found in plaintext. */
export class PlaintextSecrets {
  private readonly counts = new LRUCache<string, number>({ max: maxKept });
  private readonly changes = new Emitter<string>();

  /** Fires with the id of a connection. */
  readonly onDidChange = this.changes.event;

  /** Returns undefined if no audit of the connection included its Secrets. */
  get(connectionId: string): number | undefined {
    return this.counts.get(connectionId);
  }

  set(connectionId: string, count: number): void {
    this.counts.set(connectionId, count);
    this.changes.fire(connectionId);
  }
}
