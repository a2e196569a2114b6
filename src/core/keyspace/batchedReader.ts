/** Lets code that reads one key at a time share its round trips. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { LRUCache } from 'lru-cache';
import { latin1FromBytes } from '../base/bytes';
import { batchesOf, sumOf } from '../base/collections';
import { hasCode, throwIfAborted } from '../base/errors';
import { nextKey } from '../base/keyRange';
import type { CallOptions, RangeRequest, RangeResult } from '../base/keyValue';
import { PageSize, probePageSize } from './internal/pageSize';
import { type KeyspaceReader, maxKeyBytesTogether, maxRangesTogether } from './keyspaceReader';

/** As many as a walk sends to a distant member. */
const maxRequests = 16;
/** The size of the results that are remembered, in bytes. */
const maxRememberedBytes = 16 * 1024 * 1024;
/** What a result or a key takes in memory beside its bytes. */
const overhead = 256;
/** Each read can be followed by the decoding of a value, and the event loop has to wait for that. */
const turnLimits = { maxItems: 16, maxSize: Number.POSITIVE_INFINITY, sizeOf: () => 0 };

interface WaitingRead {
  readonly request: RangeRequest;
  resolve(result: RangeResult): void;
  reject(error: unknown): void;
}

/**
 * Collects the reads that begin in the same turn of the event loop, and sends them in transactions of about one page.
 * Each read still gets its own result or error. A read at a revision is sent only once, so an instance is meant for one
 * answer: it would not notice a later compaction.
 */
export class BatchedReader implements KeyspaceReader {
  private readonly size = new PageSize(2 * maxRequests * maxRangesTogether);
  private readonly waiting: WaitingRead[] = [];
  /** Batches that must be sent as they are: the parts of one that has failed, and single large reads. */
  private readonly fixedBatches: (readonly WaitingRead[])[] = [];
  private readonly running = new Map<string, Promise<RangeResult>>();
  private readonly remembered = new LRUCache<string, RangeResult>({
    maxSize: maxRememberedBytes,
    sizeCalculation: ({ keyValues }, id) =>
      id.length + overhead + sumOf(keyValues, ({ key, value }) => key.length + value.length + overhead),
  });
  private requests = 0;
  private isScheduled = false;
  /** The number of {@link inTurns} that have not ended. */
  private turnTakers = 0;

  /** @param options Its signal cancels all reads. Those of single calls are ignored. */
  constructor(
    private readonly source: KeyspaceReader,
    private readonly options: CallOptions = {},
  ) {}

  get etcdPrefixes(): Set<string> | undefined {
    return this.source.etcdPrefixes;
  }

  /** @throws whatever the source throws for this request. */
  async range(request: RangeRequest): Promise<RangeResult> {
    throwIfAborted(this.options.signal);
    if (!request.revision) {
      return this.enqueue(request);
    }
    const id = identify(request);
    const known = this.remembered.get(id) ?? this.running.get(id);
    if (known) {
      return known;
    }
    const reading = this.readAtRevision(request);
    this.running.set(id, reading);
    const result = await reading.finally(() => this.running.delete(id));
    this.remembered.set(id, result);
    return result;
  }

  ranges(requests: readonly RangeRequest[]): Promise<readonly RangeResult[]> {
    // Only one transaction gives the same current revision to all of them.
    return requests.every(({ revision }) => revision)
      ? Promise.all(requests.map(request => this.range(request)))
      : this.source.ranges(requests, this.options);
  }

  /**
   * Yields the results of a task in the order of the items. So many tasks run at once that their values fill a page.
   * @param task It reads with this reader.
   */
  async *pages<Item, Result>(
    items: readonly Item[],
    task: (item: Item) => Promise<Result>,
  ): AsyncGenerator<readonly Result[], void, undefined> {
    for (let start = 0; start < items.length; ) {
      const part = items.slice(start, start + Math.max(this.size.limit, probePageSize));
      start += part.length;
      const results: Promise<Result>[] = [];
      await this.inTurns(part, item => {
        const result = task(item);
        // It can fail before it is awaited.
        result.catch(() => undefined);
        results.push(result);
      });
      yield await Promise.all(results);
    }
  }

  /** Like {@link pages}, one result at a time. */
  async *each<Item, Result>(
    items: readonly Item[],
    task: (item: Item) => Promise<Result>,
  ): AsyncGenerator<Result, void, undefined> {
    for await (const page of this.pages(items, task)) {
      yield* page;
    }
  }

  /** Like {@link pages}, for results that are small enough to keep all of them. */
  async map<Item, Result>(items: readonly Item[], task: (item: Item) => Promise<Result>): Promise<Result[]> {
    const results: Result[] = [];
    for await (const page of this.pages(items, task)) {
      results.push(...page);
    }
    return results;
  }

  /** Most lists are short. So their first keys are read in a batch, and only the rest takes a request of its own. */
  private async readAtRevision(request: RangeRequest): Promise<RangeResult> {
    if (countKeys(request) <= probePageSize) {
      return this.enqueue(request);
    }
    const first = await this.enqueue({ ...request, limit: probePageSize });
    const last = first.keyValues.at(-1);
    if (!first.more || !last) {
      return first;
    }
    const limit = request.limit && request.limit - first.keyValues.length;
    const rest = await this.enqueue({ ...request, key: nextKey(last.key), limit });
    return { ...first, keyValues: [...first.keyValues, ...rest.keyValues], more: rest.more };
  }

  private enqueue(request: RangeRequest): Promise<RangeResult> {
    return new Promise((resolve, reject) => {
      const read = { request, resolve, reject };
      if (countKeys(request) > probePageSize) {
        this.fixedBatches.push([read]);
      } else {
        this.waiting.push(read);
      }
      this.schedule();
    });
  }

  /** Lets the event loop run between a few items. Nothing is sent meanwhile, so that their next reads stay together. */
  private async inTurns<Item>(items: readonly Item[], act: (item: Item) => void): Promise<void> {
    this.turnTakers++;
    try {
      for (const part of batchesOf(items, turnLimits)) {
        part.forEach(act);
        await nextTurn();
      }
    } finally {
      this.turnTakers--;
      this.schedule();
    }
  }

  private schedule(): void {
    if (this.isScheduled) {
      return;
    }
    this.isScheduled = true;
    setImmediate(() => {
      this.isScheduled = false;
      const hasReads = () => this.fixedBatches.length + this.waiting.length > 0;
      while (this.turnTakers === 0 && this.requests < maxRequests && hasReads()) {
        void this.send(this.fixedBatches.shift() ?? this.takeBatch());
      }
    });
  }

  private takeBatch(): readonly WaitingRead[] {
    let count = 0;
    let keys = 0;
    let keyBytes = 0;
    for (const { request } of this.waiting.slice(0, maxRangesTogether)) {
      keys += countKeys(request);
      keyBytes += request.key.length + (request.rangeEnd?.length ?? 0);
      if (count > 0 && (keys > this.size.limit || keyBytes > maxKeyBytesTogether)) {
        break;
      }
      count++;
    }
    return this.waiting.splice(0, count);
  }

  private async send(batch: readonly WaitingRead[]): Promise<void> {
    this.requests++;
    try {
      const requests = batch.map(({ request }) => request);
      const [only] = requests;
      const results =
        only && requests.length === 1
          ? [await this.source.range(only, this.options)]
          : await this.source.ranges(requests, this.options);
      this.learnSize(results, requests);
      await this.inTurns([...batch.entries()], ([index, read]) => read.resolve(results[index] as RangeResult));
    } catch (error) {
      this.handleFailure(batch, error);
    } finally {
      this.requests--;
      this.schedule();
    }
  }

  /** Missing keys say nothing about the size of values, so they let a page grow only beyond its first size. */
  private learnSize(results: readonly RangeResult[], requests: readonly RangeRequest[]): void {
    const keyValues = results.flatMap((result, index) => (requests[index]?.keysOnly ? [] : result.keyValues));
    const bytes = sumOf(keyValues, ({ value }) => value.length);
    if (keyValues.length > 0 || sumOf(requests, countKeys) >= this.size.limit) {
      this.size.learn(keyValues.length, bytes);
    }
  }

  /** One read can fail a whole transaction. It is found by sending the parts again. */
  private handleFailure(batch: readonly WaitingRead[], error: unknown): void {
    const isAboutOneRead = hasCode(
      error,
      'revision.compacted',
      'revision.future',
      'log.valueMissing',
      'auth.permissionDenied',
      'message.tooLarge',
    );
    if (isAboutOneRead && batch.length > 1) {
      const length = Math.ceil(batch.length / maxRequests);
      for (let start = 0; start < batch.length; start += length) {
        this.fixedBatches.push(batch.slice(start, start + length));
      }
      return;
    }
    // After a timeout, each further batch would wait for its own.
    const others = isAboutOneRead ? [] : [...this.waiting.splice(0), ...this.fixedBatches.splice(0).flat()];
    for (const { reject } of [...batch, ...others]) {
      reject(error);
    }
  }
}

/** Returns the maximum number of values that a request makes the member load. */
function countKeys({ rangeEnd, limit, countOnly }: RangeRequest): number {
  if (countOnly) {
    return 0;
  }
  return rangeEnd ? limit || Number.POSITIVE_INFINITY : 1;
}

function identify({ key, rangeEnd, ...options }: RangeRequest): string {
  const range = [key, rangeEnd].map(each => each && latin1FromBytes(each));
  return JSON.stringify(range) + Object.entries(options).join();
}
