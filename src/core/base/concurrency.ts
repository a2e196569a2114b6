/** Limits and interleaves work that runs at the same time. */
import type { LimitFunction } from 'p-limit';
import pLimit from 'p-limit';
import { onAbort } from './abortSignals';
import { EtcdscopeError, throwIfAborted } from './errors';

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
 * Resolves with the first answer that matches, or with undefined if all have arrived and none matches. If none matches
 * and some failed, rejects with the first failure.
 */
export function firstMatchingAnswer<Answer>(
  answers: readonly Promise<Answer>[],
  fits: (answer: Answer) => boolean,
): Promise<Answer | undefined> {
  return new Promise((resolve, reject) => {
    const failures: unknown[] = [];
    const checked = answers.map(coming =>
      coming.then(
        answer => {
          if (fits(answer)) {
            resolve(answer);
          }
        },
        (failure: unknown) => failures.push(failure),
      ),
    );
    // Has no effect if an answer has fitted.
    void Promise.all(checked).then(() => (failures.length > 0 ? reject(failures[0]) : resolve(undefined)));
  });
}
