/**
 * Divides the work on the values of a walk among threads, and returns the results in the order of the values. Only the
 * calling thread reads, so a member gets the same requests with and without threads.
 */
import type { BatchLimits } from '../base/collections';
import { batchesOf } from '../base/collections';
import { yieldIfDue } from '../base/eventLoop';
import type { KeyValue } from '../base/keyValue';
import { usableProcessors } from '../base/processors';
import type { ValuesPage } from '../keyspace/walkValues';
import { maxBytesOfTurn } from '../keyspace/walkValues';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { declaredSize } from '../values/compressedStorage';
import { packedSize } from './internal/threads/packedValues';
import { findWorkerFile, maxBatchBytes, ValueThread } from './internal/threads/valueThread';
import type { TaskOrder } from './valueTask';

export interface ValueWork<Result> {
  /** Does the work in the calling thread. Only that one decrypts, so no other gets an encryption key. */
  summarize(stored: KeyValue): Result | Promise<Result>;
  /** The same work for other threads. Omit it if the work takes less time than a copy of the value. */
  readonly order?: TaskOrder<Result> | undefined;
}

/** A thread takes as long to start, and to optimize its code, as the work on several thousand objects. */
export const minKeysOfThread = 10_000;
/**
 * The calling thread reads and adds up for all of them. That is a quarter of the work, so more threads would only wait.
 */
const maxThreads = 3;
/** How many batches can wait for an earlier one, such as the first of a thread that is still starting. */
const maxPendingBatches = 256;

const batchLimits: BatchLimits<KeyValue> = { maxItems: 500, maxSize: maxBatchBytes, sizeOf: packedSize };

interface PendingBatch<Result> {
  readonly keys: readonly Uint8Array[];
  /** One for each key. */
  readonly results: Promise<readonly Result[]>;
  isSettled: boolean;
}

/** Some keys with their results, and the page that they are from. */
export interface MappedBatch<Page, Result> {
  readonly page: Omit<Page, 'keyValues'>;
  readonly keys: readonly Uint8Array[];
  readonly results: readonly Result[];
}

/**
 * Yields the results for all values in their order, and at least one batch for each page. It is done with the values of
 * a page when it asks for the next one.
 * @throws EtcdscopeError `call.failed` if a thread fails, and whatever the pages and the work throw.
 */
export async function* mapValuePages<Page extends Pick<ValuesPage, 'keyValues' | 'total'>, Result>(
  pages: AsyncIterable<Page>,
  work: ValueWork<Result>,
): AsyncGenerator<MappedBatch<Page, Result>, void, undefined> {
  const mapper = new ValueMapper(work);
  const pending: { readonly page: Omit<Page, 'keyValues'>; readonly batch: PendingBatch<Result> }[] = [];
  async function* takeSettled(maxLeft: number) {
    for (let [first] = pending; first && (first.batch.isSettled || pending.length > maxLeft); [first] = pending) {
      pending.shift();
      yield { page: first.page, keys: first.batch.keys, results: await first.batch.results };
      await yieldIfDue();
    }
  }
  try {
    for await (const { keyValues, ...page } of pages as AsyncIterable<Page & { readonly total: number }>) {
      mapper.expect(page.total);
      for (const values of keyValues.length > 0 ? batchesOf(keyValues, batchLimits) : [keyValues]) {
        pending.push({ page, batch: await mapper.start(values) });
        yield* takeSettled(maxPendingBatches);
      }
    }
    yield* takeSettled(0);
  } finally {
    mapper.close();
  }
}

/** Must be closed. */
export class ValueMapper<Result> {
  private readonly threads: ValueThread<Result>[] = [];
  private readonly maxThreads = Math.min(maxThreads, usableProcessors() - 1);

  constructor(private readonly work: ValueWork<Result>) {}

  /** Starts the threads that this number of keys is worth. */
  expect(keys: number): void {
    const { order } = this.work;
    const wanted = Math.min(Math.floor(keys / minKeysOfThread), this.maxThreads);
    if (!order || this.threads.length >= wanted) {
      return;
    }
    const file = findWorkerFile();
    while (file !== undefined && this.threads.length < wanted) {
      this.threads.push(new ValueThread(file, order));
    }
  }

  /**
   * Resolves when the values are no longer needed. The calling thread does the work itself if no other has room for it.
   */
  async start(values: readonly KeyValue[]): Promise<PendingBatch<Result>> {
    const keys = values.map(({ key }) => key);
    const thread = this.findIdlestThread();
    const sent = thread ? values.filter(canBeSent) : [];
    if (!thread || sent.length === 0) {
      return { keys, results: Promise.resolve(await this.summarizeHere(values)), isSettled: true };
    }
    const answer = thread.run(sent);
    // It can fail before it is awaited, or after the consumer has stopped.
    answer.catch(() => undefined);
    const isSent = values.map(canBeSent);
    const own = await this.summarizeHere(values.filter((_, index) => !isSent[index]));
    const batch = { keys, results: answer.then(theirs => interleave(isSent, theirs, own)), isSettled: false };
    const settle = () => {
      batch.isSettled = true;
    };
    batch.results.then(settle, settle);
    return batch;
  }

  /** For a caller that waits for all results of a page. So the calling thread does its share of the work. */
  async mapPage(values: readonly KeyValue[]): Promise<readonly Result[]> {
    const ownCount = Math.ceil(values.length / (this.threads.length + 1));
    const sent = [...batchesOf(values.slice(ownCount), batchLimits)].map(each => this.start(each));
    const [own, batches] = await Promise.all([this.summarizeHere(values.slice(0, ownCount)), Promise.all(sent)]);
    const others = await Promise.all(batches.map(({ results }) => results));
    return own.concat(...others);
  }

  close(): void {
    for (const thread of this.threads.splice(0)) {
      thread.endSoon();
    }
  }

  private findIdlestThread(): ValueThread<Result> | undefined {
    const [idlest] = this.threads.toSorted((a, b) => b.room - a.room);
    return idlest && idlest.room > 0 ? idlest : undefined;
  }

  private async summarizeHere(values: readonly KeyValue[]): Promise<readonly Result[]> {
    const results: Result[] = [];
    let bytes = 0;
    for (const stored of values) {
      const result = this.work.summarize(stored);
      // Most results are ready, and an `await` takes as long as the work on a small value.
      results.push(result instanceof Promise ? await result : result);
      bytes += stored.key.length + declaredSize(stored.value);
      // The size of a compressed object is unknown while it is encrypted.
      if (bytes >= maxBytesOfTurn || result instanceof Promise) {
        bytes = 0;
        await yieldIfDue();
      }
    }
    return results;
  }
}

function canBeSent(stored: KeyValue): boolean {
  return !stored.isValueMissing && packedSize(stored) <= maxBatchBytes && !isEncryptedAtRest(stored.value);
}

/** Returns the next item of the first list for each `true`, and of the second for each `false`. */
function interleave<T>(isFirst: readonly boolean[], first: readonly T[], second: readonly T[]): readonly T[] {
  let inFirst = 0;
  let inSecond = 0;
  return isFirst.map(each => (each ? first[inFirst++] : second[inSecond++]) as T);
}
