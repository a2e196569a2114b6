import { emptyBytes } from '../base/bytes';
import type { KeyValue } from '../base/keyValue';
import { yieldIfDue } from '../base/yieldIfDue';
import type { Summary } from '../keyspace/cache/cachedPage';
import type { KeyCache } from '../keyspace/cache/keyCache';
import { readCached } from '../keyspace/cache/readCached';
import type { Summarizer } from '../keyspace/cache/updatePage';
import { isIncompleteAt, type KeyspaceReader } from '../keyspace/keyspaceReader';
import { disjointSpans } from '../keyspace/walkValues';
import { isEncryptedAtRest } from '../kubernetes/atRest/atRestNames';
import { type Collector, type Inspection, inspect, type ReadOptions } from './inspect';

/** A {@link Collector} that first summarizes each value, and then adds up the summaries. The summaries of unchanged keys can be cached. */
export interface SummaryCollector extends Pick<Collector, 'takesAnyOrder'> {
  /** The cache key of its summaries, within one connection. */
  readonly name: string;
  /** Summarizes a value. The result must depend only on the arguments, which are those of {@link Collector.add}. */
  summarize(keyValue: KeyValue, plaintext: Uint8Array | undefined): Summary;
  /**
   * Adds a summary to the result.
   * @param key Valid only during the call.
   */
  add(key: Uint8Array, summary: Summary): void;
}

export interface SummaryOptions extends ReadOptions {
  /** The cache of earlier inspections of the same live cluster. With it, only the values that have changed since are transferred. */
  readonly kept?: KeyCache | undefined;
}

/** A cached page has thousands of keys. */
const keysOfTurn = 128;

/**
 * Runs an inspection as `inspect` does. The result is the same with and without the cache.
 * @throws EtcdscopeError as `inspect` does.
 */
export async function inspectSummaries(
  reader: KeyspaceReader,
  collector: SummaryCollector,
  { kept, ...options }: SummaryOptions,
): Promise<Inspection> {
  const { prefixes = [emptyBytes], signal, onProgress } = options;
  if (!kept || options.revision !== undefined) {
    const add: Collector['add'] = (each, plaintext) => collector.add(each.key, collector.summarize(each, plaintext));
    return inspect(reader, { ...options, collectors: [{ add, takesAnyOrder: collector.takesAnyOrder }] });
  }
  const summarizer = summarizerOf(collector, options);
  let added = 0;
  let last = { revision: 0n, walked: 0, moves: 0 };
  for await (const step of readCached(reader, kept.named(collector.name), disjointSpans(prefixes), {
    signal,
    summarizer,
  })) {
    for (const { key, summary } of step.keys ?? step.page.keys()) {
      collector.add(key, summary as Summary);
      if (++added % keysOfTurn === 0) {
        await yieldIfDue();
      }
    }
    last = step;
    onProgress?.({ inspected: step.walked, total: step.total, withoutValue: 0 });
  }
  const { revision, walked: keys, moves } = last;
  return {
    revision,
    keys,
    isAtOneRevision: moves === 0,
    isIncomplete: isIncompleteAt(reader, revision),
    withoutValue: 0,
  };
}

function summarizerOf(collector: SummaryCollector, { decrypt }: ReadOptions): Summarizer {
  return {
    summarize: async keyValues => {
      const summaries: Summary[] = [];
      for (const each of keyValues) {
        summaries.push(collector.summarize(each, isEncryptedAtRest(each.value) ? await decrypt?.(each) : each.value));
      }
      return summaries;
    },
    // Summaries of encrypted values are not cached, because the user can add or remove the keys that decrypt them.
    isCacheable: value => !decrypt || !isEncryptedAtRest(value),
  };
}
