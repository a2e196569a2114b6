import type { Disposable } from '#core/base/disposable';

export interface PollerOptions {
  /** Never rejects. Ends soon after the signal fires. */
  readonly work: (signal: AbortSignal) => Promise<void>;
  /** Returns the milliseconds until the next round, after one that took `elapsed` milliseconds. */
  readonly pauseAfter: (elapsed: number) => number;
}

/** Repeats its work with pauses, one round at a time, between start and stop. */
export class Poller implements Disposable {
  private round: AbortController | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: PollerOptions) {}

  get isRunning(): boolean {
    return this.round !== undefined;
  }

  /** Starts with a round immediately. Does nothing if the poller is already running. */
  start(): void {
    if (!this.isRunning) {
      void this.run();
    }
  }

  /** Cancels the current round, and starts another one immediately. */
  restart(): void {
    this.stop();
    this.start();
  }

  stop(): void {
    clearTimeout(this.timer);
    this.round?.abort();
    this.round = undefined;
  }

  dispose(): void {
    this.stop();
  }

  private async run(): Promise<void> {
    const round = new AbortController();
    this.round = round;
    const started = performance.now();
    await this.options.work(round.signal);
    if (this.round === round) {
      const pause = this.options.pauseAfter(performance.now() - started);
      this.timer = setTimeout(() => void this.run(), Math.max(0, pause));
    }
  }
}
