import { Emitter } from '../../../core/base/emitter';

/** How many Secrets the last audit of each connection found in plaintext. */
export class PlaintextSecrets {
  /** It has one number for each connection that the user has audited. */
  private readonly counts = new Map<string, number>();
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
