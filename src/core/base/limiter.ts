import pLimit, { type LimitFunction } from 'p-limit';
import { EtcdscopeError, throwIfAborted } from './errors';
import { onAbort } from './onAbort';

/** Runs a limited number of tasks at once, in the order of their calls. It adds cancellation to p-limit. */
export class Limiter {
  private readonly limit: LimitFunction;

  constructor(maxRunning: number) {
    this.limit = pLimit(maxRunning);
  }

  /**
   * Runs a task. Rejects with code `cancelled` if the signal fires before the task starts. A running task must handle
   * the signal itself.
   */
  run<T>(task: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return new Promise((resolve, reject) => {
      throwIfAborted(signal);
      const forget = onAbort(signal, () => reject(new EtcdscopeError('cancelled')));
      this.limit(() => {
        forget();
        throwIfAborted(signal);
        return task();
      }).then(resolve, reject);
    });
  }
}

/**
 * Returns the results in the order of the items, with a limited number of tasks running at once. After a failure, no
 * further one starts.
 */
export async function mapAtOnce<Item, Result>(
  items: readonly Item[],
  maxRunning: number,
  task: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const limit = pLimit(maxRunning);
  return Promise.all(items.map(item => limit(task, item))).finally(() => limit.clearQueue());
}
