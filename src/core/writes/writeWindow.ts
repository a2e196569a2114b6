/** Milliseconds that transactions may wait in the member. The writes of other clients wait behind them. */
const maxQueueTime = 20;
/** The maximum number of transactions on their way, and of the keys in them. */
const maxTransactions = 64;
const maxKeys = 2048;
const firstSize = 4;
/** Milliseconds. No cluster is replaced in so short a time after it has answered. */
const maxPause = 500;

/**
 * Decides how many transactions are on their way at once. As in TCP Vegas, the number grows while the answers come as
 * fast as the link allows, and shrinks when they take longer.
 */
export class WriteWindow {
  private size = firstSize;
  private fastest = Number.POSITIVE_INFINITY;
  private transactions = 0;
  private keys = 0;
  private answeredAt = Number.NEGATIVE_INFINITY;

  hasRoomFor(keys: number): boolean {
    const size = this.isBusy ? this.size : Math.min(this.size, firstSize);
    return this.transactions < size && this.keys + keys <= maxKeys;
  }

  /** @param send Gets the option `followsWrite` of `writeTogether`. */
  async send<Result>(keys: number, send: (followsWrite: boolean) => Promise<Result>): Promise<Result> {
    const followsWrite = this.isBusy;
    const sentAt = performance.now();
    this.transactions++;
    this.keys += keys;
    try {
      const result = await send(followsWrite);
      this.answeredAt = performance.now();
      // The time of the others can include a check of the history.
      if (followsWrite) {
        this.adapt(this.answeredAt - sentAt);
      }
      return result;
    } finally {
      this.transactions--;
      this.keys -= keys;
    }
  }

  private get isBusy(): boolean {
    return performance.now() - this.answeredAt < maxPause;
  }

  private adapt(milliseconds: number): void {
    this.fastest = Math.min(this.fastest, milliseconds);
    if (milliseconds - this.fastest > Math.max(maxQueueTime, this.fastest / 4)) {
      this.size = Math.max(1, Math.min(this.size, this.transactions) - 1);
    } else {
      this.size = Math.min(maxTransactions, this.size + 1);
    }
  }
}
