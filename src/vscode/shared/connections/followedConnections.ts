import type { Disposable } from '#core/base/disposable';
import type { Connections } from './connection';

/** Keeps the conditions of a changing set of connections up to date. */
export class FollowedConnections implements Disposable {
  private readonly followed = new Map<string, Disposable>();

  constructor(private readonly connections: Pick<Connections, 'follow'>) {}

  /** Follows exactly these connections. */
  set(ids: ReadonlySet<string>): void {
    for (const [id, following] of this.followed) {
      if (!ids.has(id)) {
        following.dispose();
        this.followed.delete(id);
      }
    }
    for (const id of ids) {
      if (!this.followed.has(id)) {
        this.followed.set(id, this.connections.follow(id));
      }
    }
  }

  dispose(): void {
    this.set(new Set());
  }
}
