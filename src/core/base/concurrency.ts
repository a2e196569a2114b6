/** Limits, interleaves and cancels work that runs at the same time. */

import { setMaxListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import pLimit, { type LimitFunction } from 'p-limit';
import { EtcdscopeError, hasCode, throwIfAborted } from './errors';
import type { CallOptions } from './keyValue';

/** Calls the listener when the signal fires. Returns a function that removes the listener. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (!signal) {
    return () => {};
  }
  // Hundreds of calls can share a signal for a while. Node would report this as a leak.
  setMaxListeners(0, signal);
  signal.addEventListener('abort', listener, { once: true });
  return () => signal.removeEventListener('abort', listener);
}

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

/** Milliseconds. In VS Code, all extensions share one thread, and none of them responds while one works. */
const maxWork = 5;

let lastYield = 0;

/** Lets the event loop run if it may not have run for some time. Call this between the steps of any long work. */
export async function yieldIfDue(): Promise<void> {
  if (performance.now() - lastYield > maxWork) {
    await setImmediate();
    lastYield = performance.now();
  }
}

/**
 * Yields the items of several sources as they arrive, each with the index of its source. Ends when all have ended, or
 * with the first error. It does not wait for the sources when it ends: the caller must end those that are still
 * waiting, for example with a signal.
 */
export async function* interleave<Item>(
  sources: readonly AsyncIterable<Item>[],
): AsyncGenerator<{ readonly index: number; readonly item: Item }, void, undefined> {
  const iterators = sources.map(source => source[Symbol.asyncIterator]());
  // `Promise.race` would add a listener to a silent source for each item of the others, without a bound.
  const arrived: { readonly index: number; readonly result: Promise<IteratorResult<Item>> }[] = [];
  let wake = () => {};
  const ask = (index: number) => {
    const result = (iterators[index] as AsyncIterator<Item>).next();
    const arrive = () => {
      arrived.push({ index, result });
      wake();
    };
    result.then(arrive, arrive);
  };
  for (const index of iterators.keys()) {
    ask(index);
  }
  try {
    for (let open = iterators.length; open > 0; ) {
      const next = arrived.shift();
      if (!next) {
        await new Promise<void>(resolve => {
          wake = resolve;
        });
        continue;
      }
      const { done, value } = await next.result;
      if (done) {
        open--;
      } else {
        yield { index: next.index, item: value };
        ask(next.index);
      }
    }
  } finally {
    for (const iterator of iterators) {
      iterator.return?.().catch(() => undefined);
    }
  }
}

/**
 * Waits for work that other callers can also wait for. The signal ends the waiting (code `cancelled`), not the work.
 */
export async function withSignal<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  // If this caller has already stopped, nobody else may handle a failure of the work, which would end the process.
  work.catch(() => undefined);
  throwIfAborted(signal);
  return new Promise<T>((resolve, reject) => {
    const forget = onAbort(signal, () => reject(new EtcdscopeError('cancelled')));
    work.then(resolve, reject).finally(forget);
  });
}

/** Resolves after the given time, or as soon as the signal fires. */
export function pause(milliseconds: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise(resolve => {
    const end = () => {
      clearTimeout(timer);
      forget();
      resolve();
    };
    const timer = setTimeout(end, milliseconds);
    const forget = onAbort(signal, end);
    if (signal?.aborted) {
      end();
    }
  });
}

/** The options of a call to one member, which always has a timeout. */
export interface MemberCallOptions extends CallOptions {
  /** The time limit for the whole call, including the connection setup. After it, `call.timeout` is thrown. */
  readonly timeoutMilliseconds: number;
  /** Milliseconds that it can take in addition, as long as its connection delivers data. */
  readonly transferMilliseconds?: number;
}

/**
 * Waits for the work until its deadline. Then aborts its signal, without waiting for the work to end.
 *
 * @throws {EtcdscopeError} `call.timeout` with facts `endpoint` and `milliseconds`; `cancelled` after the caller's
 * signal fires; whatever the work throws.
 */
export function withinDeadline<Result>(
  endpoint: string,
  { timeoutMilliseconds, signal }: MemberCallOptions,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  throwIfAborted(signal);
  const ending = new AbortController();
  return new Promise<Result>((resolve, reject) => {
    const end = (error: EtcdscopeError) => {
      reject(error);
      ending.abort();
    };
    const timeout = () => new EtcdscopeError('call.timeout', { endpoint, milliseconds: timeoutMilliseconds });
    const timer = setTimeout(() => end(timeout()), timeoutMilliseconds);
    const forget = onAbort(signal, () => end(new EtcdscopeError('cancelled', { endpoint })));
    const finish = () => {
      clearTimeout(timer);
      forget();
    };
    work(ending.signal)
      .then(resolve, (error: unknown) => {
        // The signal only stops the work. The reason, timeout or cancellation, is known only here.
        reject(hasCode(error, 'cancelled') && !signal?.aborted ? timeout() : error);
      })
      .finally(finish);
  });
}
