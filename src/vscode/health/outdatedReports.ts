import type { OutdatedReason } from '#capabilities/health/index';
import { type Connections, isLive } from '../shared/connections/connection';
import type { HealthChecks } from './healthChecks';

/** Repeats the checks of clusters whose condition has changed since their last check. */
export class OutdatedReports {
  private readonly outdated = new Set<string>();
  private readonly waiting = new Set<string>();

  /** @param check Runs a new check. Never rejects. */
  constructor(
    private readonly connections: Pick<Connections, 'find'>,
    private readonly checks: HealthChecks,
    private readonly check: (connectionId: string) => Promise<void>,
  ) {}

  reasonFor(connectionId: string): OutdatedReason | undefined {
    if (!this.isConnected(connectionId)) {
      return 'disconnected';
    }
    if (!this.outdated.has(connectionId)) {
      return undefined;
    }
    return this.checks.isRunning(connectionId) ? 'checking' : 'changed';
  }

  /** Must be called after every check, and when a connection is removed. */
  delete(connectionId: string): void {
    this.outdated.delete(connectionId);
  }

  /**
   * Checks a cluster again if it was checked before. A check that is already running does not count, because it began
   * before the change.
   */
  async replace(connectionId: string): Promise<void> {
    if (this.waiting.has(connectionId)) {
      return;
    }
    if (this.checks.isRunning(connectionId)) {
      this.waiting.add(connectionId);
      await this.checks.run(connectionId, 'members').catch(() => undefined);
      this.waiting.delete(connectionId);
    }
    if (this.checks.last(connectionId) && this.isConnected(connectionId)) {
      this.outdated.add(connectionId);
      await this.check(connectionId);
    }
  }

  private isConnected(connectionId: string): boolean {
    const connection = this.connections.find(connectionId);
    return connection !== undefined && isLive(connection);
  }
}
