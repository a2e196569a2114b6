/** One pass over a keyspace, on several threads. */

import { emptyBytes, startsWithBytes } from '../base/bytes';
import { type BatchLimits, batchesOf } from '../base/collections';
import { yieldIfDue } from '../base/concurrency';
import { throwIfAborted } from '../base/errors';
import type { CallOptions, KeyValue } from '../base/keyValue';
import { usableProcessors } from '../base/processors';
import { isIncompleteAt, type KeyspaceReader, type ScannedPage } from '../keyspace/keyspaceReader';
import { maxBytesOfTurn, splitPage, type ValuesPage, type WalkValuesOptions, walkValues } from '../keyspace/walkKeys';
import { isEncryptedAtRest } from '../kubernetes/atRestLabel';
import { findWorkerFile, maxBatchBytes, ValueThread } from './internal/threads/valueThread';
import { packedSize, type TaskOrder } from './valueTasks';

// Divides the work on the values of a walk among threads, and returns the results in the order of the values. Only the
// calling thread reads, so a member gets the same requests with and without threads.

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
export async function* mapPages<Page extends Pick<ValuesPage, 'keyValues' | 'total'>, Result>(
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
  private seen = 0;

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
   * Returns the results for some values, for a caller that does not know how many will follow.
   * @throws as {@link mapPages}.
   */
  async map(keyValues: readonly KeyValue[]): Promise<readonly Result[]> {
    this.seen += keyValues.length;
    this.expect(this.seen);
    const batches: PendingBatch<Result>[] = [];
    for (const values of batchesOf(keyValues, batchLimits)) {
      // The caller waits for all of them, so this thread takes an equal share.
      const isOwn = batches.length % (this.threads.length + 1) === this.threads.length;
      batches.push(await this.start(values, isOwn));
    }
    return (await Promise.all(batches.map(({ results }) => results))).flat(1) as Result[];
  }

  /**
   * Resolves when the values are no longer needed. The calling thread does the work itself if no other has room for it.
   */
  async start(values: readonly KeyValue[], isOwn = false): Promise<PendingBatch<Result>> {
    const keys = values.map(({ key }) => key);
    const thread = isOwn ? undefined : this.findIdlestThread();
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

  close(): void {
    for (const thread of this.threads) {
      thread.end();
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
      bytes += packedSize(stored);
      if (bytes >= maxBytesOfTurn) {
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

/** Learns from each key of an inspection. Several collectors share one read. */
export interface Collector {
  /**
   * Called for each key, in key order unless {@link takesAnyOrder}.
   * @param keyValue as it is stored. Its value is valid only during the call, because it shares the memory of its page.
   * @param plaintext the value; undefined if it is encrypted at rest and could not be decrypted.
   */
  add(keyValue: KeyValue, plaintext: Uint8Array | undefined): void;
  /** True if the keys can come in any order, which is much faster for a snapshot file. */
  readonly takesAnyOrder?: boolean;
}

export interface InspectionProgress {
  readonly inspected: number;
  /** The number of keys to read, as far as it is known. */
  readonly total: number;
  /**
   * The number of keys that were left out, because no file has their values: a write-ahead log can lack those from
   * before it.
   */
  readonly withoutValue: number;
  /** Set by exports: true if the revision was compacted during the read, so that later keys are from a newer one. */
  readonly hasMoved?: boolean;
}

export interface ReadOptions extends CallOptions {
  /** Reads only keys with one of these prefixes. Defaults to all keys. */
  readonly prefixes?: readonly Uint8Array[];
  /** Defaults to the current revision, which is then used for the whole read. */
  readonly revision?: bigint;
  /** Returns the plaintext of a value that is encrypted at rest; undefined if it cannot be decrypted. */
  readonly decrypt?: (keyValue: Pick<KeyValue, 'key' | 'value'>) => Promise<Uint8Array | undefined>;
  /** Called after each page of keys. */
  readonly onProgress?: (progress: InspectionProgress) => void;
}

export interface InspectOptions extends ReadOptions {
  readonly collectors: readonly Collector[];
}

/** How much of the keyspace {@link inspect} has read, and at which revision. */
export interface Inspection {
  readonly revision: bigint;
  /** The number of keys that were read. */
  readonly keys: number;
  /** False if the read had to continue at a later revision, because the first one was compacted in the meantime. */
  readonly isAtOneRevision: boolean;
  /** True if keys can be missing, for example in a truncated snapshot file. */
  readonly isIncomplete: boolean;
  /** As in {@link InspectionProgress}. */
  readonly withoutValue: number;
}

/**
 * Reads a keyspace once and passes each key to all collectors.
 * @throws EtcdscopeError `cancelled`, `revision.compacted` for a requested revision, and whatever the reader throws.
 */
export async function inspect(reader: KeyspaceReader, options: InspectOptions): Promise<Inspection> {
  const { collectors, decrypt } = options;
  const summarize = withPlaintext(decrypt, (keyValue, plaintext) => {
    for (const collector of collectors) {
      collector.add(keyValue, plaintext);
    }
  });
  const takesAnyOrder = collectors.every(collector => collector.takesAnyOrder);
  return inspectValues(reader, { summarize, add: () => undefined, takesAnyOrder }, options);
}

/** Work on single values, which several threads can share, and what adds up its results. */
interface Question<Result> extends ValueWork<Result>, Pick<Collector, 'takesAnyOrder'> {
  add(key: Uint8Array, result: Result): void;
}

/** The pass behind {@link inspect}, with the same errors. */
export async function inspectValues<Result>(
  reader: KeyspaceReader,
  question: Question<Result>,
  options: ReadOptions,
): Promise<Inspection> {
  const { takesAnyOrder = false } = question;
  const pages = readPages(reader, { ...options, takesAnyOrder, freesValues: true, wholePages: true });
  let last = { revision: options.revision ?? 0n, walked: 0, moves: 0, withoutValue: 0 };
  for await (const { page, keys, results } of mapPages(pages, question)) {
    throwIfAborted(options.signal);
    for (const [index, key] of keys.entries()) {
      question.add(key, results[index] as Result);
    }
    if (page !== last) {
      options.onProgress?.({ inspected: page.walked, total: page.total, withoutValue: page.withoutValue });
    }
    last = page;
  }
  const { revision, walked, moves, withoutValue } = last;
  return {
    revision,
    keys: walked - withoutValue,
    isAtOneRevision: moves === 0,
    isIncomplete: isIncompleteAt(reader, revision),
    withoutValue,
  };
}

/**
 * Returns a function that passes the arguments of {@link Collector.add} to `use`. Only an encrypted value makes it
 * return a promise.
 */
export function withPlaintext<Result>(
  decrypt: ReadOptions['decrypt'],
  use: (keyValue: KeyValue, plaintext: Uint8Array | undefined) => Result,
): ValueWork<Result>['summarize'] {
  return keyValue => {
    if (!isEncryptedAtRest(keyValue.value)) {
      return use(keyValue, keyValue.value);
    }
    return decrypt ? decrypt(keyValue).then(plaintext => use(keyValue, plaintext)) : use(keyValue, undefined);
  };
}

export interface ReadPage extends ValuesPage, Pick<InspectionProgress, 'withoutValue'> {}

/**
 * Yields all keys with their values, which share the memory of their page.
 * @param options With `takesAnyOrder`, the keys of a snapshot come in the order of the file, which is much faster.
 * @throws EtcdscopeError as {@link inspect} does.
 */
export function readPages(
  reader: KeyspaceReader,
  options: ReadOptions & Pick<WalkValuesOptions, 'freesValues' | 'wholePages'> & { readonly takesAnyOrder: boolean },
): AsyncIterable<ReadPage> {
  const { prefixes = [emptyBytes], revision, signal, takesAnyOrder, freesValues = false, wholePages = false } = options;
  if (revision === undefined && reader.scan && takesAnyOrder) {
    return scannedPages(reader.scan({ signal }), prefixes, wholePages);
  }
  const walk = { revision, signal, sharesMemory: true, freesValues, wholePages, allowsMissingValues: true };
  return withValues(walkValues(reader, prefixes, walk));
}

async function* withValues(pages: AsyncIterable<ValuesPage>): AsyncGenerator<ReadPage> {
  let withoutValue = 0;
  for await (const page of pages) {
    const keyValues = page.keyValues.filter(({ isValueMissing }) => !isValueMissing);
    withoutValue += page.keyValues.length - keyValues.length;
    yield { ...page, keyValues, withoutValue };
  }
}

/** Returns the pages of a scan as those of a walk over some prefixes. */
async function* scannedPages(
  scan: AsyncIterable<ScannedPage>,
  prefixes: readonly Uint8Array[],
  wholePages: boolean,
): AsyncGenerator<ReadPage> {
  let walked = 0;
  for await (const { keyValues, revision, total } of scan) {
    for await (const part of wholePages ? [keyValues] : splitPage(keyValues)) {
      const wanted = part.filter(({ key }) => prefixes.some(prefix => startsWithBytes(key, prefix)));
      walked += wanted.length;
      yield { keyValues: wanted, revision, walked, total, moves: 0, withoutValue: 0 };
    }
  }
}
