import type { HealthOutcome } from '#capabilities/health/index';
import type { Disposable } from '#core/base/disposable';
import { throwIfAborted } from '#core/base/errors';

/** Checks one connection. Rejects with `cancelled` once the signal is aborted. */
export type Examine = (connectionId: string, signal: AbortSignal) => Promise<HealthOutcome>;

interface Running {
  readonly controller: AbortController;
  readonly outcome: Promise<HealthOutcome>;
}

/** The running health checks of this window: at most one at a time per connection. */
export class HealthChecks implements Disposable {
  private readonly running = new Map<string, Running>();

  /** @param onOutcome Called once for each check that was not cancelled. */
  constructor(
    private readonly examine: Examine,
    private readonly onOutcome: (outcome: HealthOutcome) => void,
  ) {}

  isRunning(connectionId: string): boolean {
    return this.running.has(connectionId);
  }

  /** Checks the connection, or joins the check that is running. Rejects like {@link Examine}. */
  run(connectionId: string): Promise<HealthOutcome> {
    return (this.running.get(connectionId) ?? this.start(connectionId)).outcome;
  }

  /** Cancels the running check for all callers. */
  stop(connectionId: string): void {
    this.running.get(connectionId)?.controller.abort();
    // The next call starts a new check.
    this.running.delete(connectionId);
  }

  dispose(): void {
    for (const { controller } of this.running.values()) {
      controller.abort();
    }
  }

  private start(connectionId: string): Running {
    const controller = new AbortController();
    const outcome = this.finish(connectionId, controller.signal).finally(() => {
      if (this.running.get(connectionId) === running) {
        this.running.delete(connectionId);
      }
    });
    const running = { controller, outcome };
    this.running.set(connectionId, running);
    return running;
  }

  private async finish(connectionId: string, signal: AbortSignal): Promise<HealthOutcome> {
    const outcome = await this.examine(connectionId, signal);
    throwIfAborted(signal);
    this.onOutcome(outcome);
    return outcome;
  }
}
