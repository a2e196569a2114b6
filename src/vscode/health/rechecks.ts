import type { Disposable } from '#core/base/disposable';
import type { CheckStatus } from '#core/health/checkResult';
import type { Connections } from '../shared/connections/connection';

/**
 * Milliseconds until a bad verdict is checked again. The pause doubles for as long as the verdict stays the same: a
 * check makes the members hash their data, which is an additional load on a cluster with problems.
 */
const firstPause = 30_000;
const maxPause = 3_600_000;
/**
 * The maximum pause while members are down. It is shorter because the condition of a connection does not include
 * members that are not among its endpoints.
 */
const maxOutagePause = 300_000;

interface Planned {
  readonly verdict: CheckStatus;
  readonly pause: number;
  readonly timer: NodeJS.Timeout;
  /** Keeps the condition of the cluster up to date, to notice when it recovers. */
  readonly following: Disposable;
}

/** Repeats health checks until their verdict is good again. */
export class Rechecks implements Disposable {
  private readonly planned = new Map<string, Planned>();

  constructor(
    private readonly connections: Pick<Connections, 'follow'>,
    private readonly check: (connectionId: string) => void,
  ) {}

  /** Schedules the next check. Must be called with the verdict of every check, and whether members were down. */
  plan(connectionId: string, verdict: CheckStatus, isAnyDown: boolean): void {
    if (verdict === 'ok' || verdict === 'unknown') {
      this.forget(connectionId);
      return;
    }
    const before = this.planned.get(connectionId);
    clearTimeout(before?.timer);
    const pause =
      before?.verdict === verdict ? Math.min(before.pause * 2, isAnyDown ? maxOutagePause : maxPause) : firstPause;
    const timer = setTimeout(() => this.check(connectionId), pause);
    const following = before?.following ?? this.connections.follow(connectionId);
    this.planned.set(connectionId, { verdict, pause, timer, following });
  }

  /** Starts again with a short pause, because the earlier verdicts were about a different condition of the cluster. */
  restart(connectionId: string): void {
    const planned = this.planned.get(connectionId);
    if (planned) {
      this.planned.set(connectionId, { ...planned, pause: firstPause / 2 });
    }
  }

  forget(connectionId: string): void {
    const planned = this.planned.get(connectionId);
    clearTimeout(planned?.timer);
    planned?.following.dispose();
    this.planned.delete(connectionId);
  }

  dispose(): void {
    for (const id of [...this.planned.keys()]) {
      this.forget(id);
    }
  }
}
