import type { HealthOutcome } from '#capabilities/health/index';
import type { Disposable } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { throwIfAborted } from '#core/base/errors';

/** With `members`, the facts about keys are those of the check before. */
export type CheckScope = 'all' | 'members';

/** Checks one connection. Rejects with `cancelled` once the signal is aborted. */
export type Examine = (connectionId: string, signal: AbortSignal, scope: CheckScope) => Promise<HealthOutcome>;

interface Running {
  readonly scope: CheckScope;
  readonly controller: AbortController;
  readonly outcome: Promise<HealthOutcome>;
}

/** The health checks of this window: at most one at a time per connection, and the last outcome of each connection. */
export class HealthChecks implements Disposable {
  private readonly finished = new Emitter<FinishedCheck>();
  private readonly lastOutcomes = new Map<string, HealthOutcome>();
  private readonly running = new Map<string, Running>();

  /** Fires when a check has finished. */
  readonly onDidFinish = this.finished.event;

  constructor(private readonly examine: Examine) {}

  /** The last outcome of each connection. */
  get outcomes(): readonly HealthOutcome[] {
    return [...this.lastOutcomes.values()];
  }

  last(connectionId: string): HealthOutcome | undefined {
    return this.lastOutcomes.get(connectionId);
  }

  isRunning(connectionId: string): boolean {
    return this.running.has(connectionId);
  }

  /** Checks the connection, or joins the check that is running. Rejects like {@link Examine}. */
  run(connectionId: string, scope: CheckScope = 'all'): Promise<HealthOutcome> {
    if (scope === 'all' && this.running.get(connectionId)?.scope === 'members') {
      this.stop(connectionId);
    }
    const running = this.running.get(connectionId) ?? this.start(connectionId, scope);
    return running.outcome;
  }

  /** Takes an outcome that required no check: the connection itself has failed. */
  take(connectionId: string, outcome: HealthOutcome): void {
    this.lastOutcomes.set(connectionId, outcome);
    this.finished.fire({ connectionId, outcome });
  }

  /** Cancels the running check for all callers. */
  stop(connectionId: string): void {
    this.running.get(connectionId)?.controller.abort();
    // The next call starts a new check.
    this.running.delete(connectionId);
  }

  forget(connectionId: string): void {
    this.stop(connectionId);
    this.lastOutcomes.delete(connectionId);
  }

  dispose(): void {
    for (const { controller } of this.running.values()) {
      controller.abort();
    }
    this.finished.dispose();
  }

  private start(connectionId: string, scope: CheckScope): Running {
    const controller = new AbortController();
    const outcome = this.finish(connectionId, controller.signal, scope).finally(() => {
      if (this.running.get(connectionId) === running) {
        this.running.delete(connectionId);
      }
    });
    const running = { controller, outcome, scope };
    this.running.set(connectionId, running);
    return running;
  }

  private async finish(connectionId: string, signal: AbortSignal, scope: CheckScope): Promise<HealthOutcome> {
    const outcome = await this.examine(connectionId, signal, scope);
    throwIfAborted(signal);
    this.take(connectionId, outcome);
    return outcome;
  }
}

export interface FinishedCheck {
  readonly connectionId: string;
  readonly outcome: HealthOutcome;
}
