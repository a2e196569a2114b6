import type { Disposable } from '#core/base/disposable';

export interface BatcherOptions {
  /** The minimum number of milliseconds between the starts of two runs. */
  readonly interval: number;
  /** The maximum number of batches that are sent and not acknowledged. */
  readonly max: number;
  /** Milliseconds after which batches without an acknowledgement count as lost. */
  readonly patience: number;
}

/** The minimum pause after a run, as a multiple of its duration: the process has other work to do. */
const restForWork = 3;

/**
 * Runs a task soon after it was requested, for events that can occur thousands of times per second. It waits until an
 * interval has passed, and until the receiver has acknowledged earlier batches. A slow receiver therefore has no
 * backlog, and its next batch is up to date.
 */
export class Batcher implements Disposable {
  private timer: NodeJS.Timeout | undefined;
  private lost: NodeJS.Timeout | undefined;
  private isWanted = false;
  private underWay = 0;
  private nextRun = Number.NEGATIVE_INFINITY;

  /** @param task Returns true if it sent a batch, which the receiver acknowledges with {@link taken}. */
  constructor(
    private readonly task: () => boolean,
    private readonly options: BatcherOptions,
  ) {}

  ask(): void {
    this.isWanted = true;
    this.plan();
  }

  /** Must be called when the receiver has acknowledged a batch. */
  taken(): void {
    this.underWay = Math.max(0, this.underWay - 1);
    this.plan();
  }

  /** Cancels the request for a run. A new one can be made at any time. */
  cancel(): void {
    clearTimeout(this.timer);
    clearTimeout(this.lost);
    this.timer = undefined;
    this.isWanted = false;
    this.underWay = 0;
  }

  dispose(): void {
    this.cancel();
  }

  private plan(): void {
    if (this.isWanted && this.underWay < this.options.max && this.timer === undefined) {
      this.timer = setTimeout(() => this.run(), Math.max(0, this.nextRun - performance.now()));
    }
  }

  private run(): void {
    const { interval, patience } = this.options;
    const start = performance.now();
    this.isWanted = false;
    const isSent = this.task();
    const end = performance.now();
    this.nextRun = Math.max(start + interval, end + (end - start) * restForWork);
    this.timer = undefined;
    if (isSent) {
      this.underWay++;
      clearTimeout(this.lost);
      this.lost = setTimeout(() => this.giveUp(), patience);
    }
    this.plan();
  }

  private giveUp(): void {
    this.underWay = 0;
    this.plan();
  }
}
