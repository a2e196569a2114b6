import { emptyBytes } from '../../base/bytes';
import { yieldIfDue } from '../../base/eventLoop';
import type { KeyValue } from '../../base/keyValue';
import type { CachedSummary } from '../../keyspace/cachedPage';
import type { KeyCache, Summarizer } from '../../keyspace/keyCache';
import { isIncompleteAt, type KeyspaceReader } from '../../keyspace/keyspaceReader';
import { readCached } from '../../keyspace/readCached';
import { disjointSpans } from '../../keyspace/spans';
import { isEncryptedAtRest } from '../../kubernetes/atRestLabel';
import { type Collector, type Inspection, type InspectionReadOptions, inspectValues, withPlaintext } from '../inspect';
import { ValueMapper } from '../valueMapper';
import type { TaskOrder } from '../valueTask';

/**
 * A {@link Collector} that first summarizes each value, and then adds up the summaries. The summaries of unchanged keys
 * can be cached.
 */
export interface SummaryCollector extends Pick<Collector, 'takesAnyOrder'> {
  /** The cache key of its summaries, within one connection. */
  readonly name: string;
  /** Summarizes a value. The result must depend only on the arguments, which are those of {@link Collector.add}. */
  summarize(keyValue: KeyValue, plaintext: Uint8Array | undefined): CachedSummary;
  /** Does the same as `summarize` in other threads. See `ValueWork`. */
  readonly order?: TaskOrder<CachedSummary>;
  /**
   * Adds a summary to the result.
   * @param key Valid only during the call.
   */
  add(key: Uint8Array, summary: CachedSummary): void;
}

export interface SummaryOptions extends InspectionReadOptions {
  /**
   * The cache of earlier inspections of the same live cluster. With it, only the values that have changed since are
   * transferred.
   */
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
  const { order, takesAnyOrder } = collector;
  const { decrypt } = options;
  const summarize = withPlaintext(decrypt, (keyValue, plaintext) => collector.summarize(keyValue, plaintext));
  if (!kept || options.revision !== undefined) {
    const add = (key: Uint8Array, summary: CachedSummary) => collector.add(key, summary);
    return inspectValues(reader, { summarize, order, add, takesAnyOrder }, options);
  }
  const mapper = new ValueMapper({ summarize, order });
  const summarizer: Summarizer = {
    summarize: keyValues => mapper.map(keyValues),
    // Summaries of encrypted values are not cached, because the user can add or remove the keys that decrypt them.
    isCacheable: value => !decrypt || !isEncryptedAtRest(value),
  };
  try {
    return await inspectCached(reader, collector, { ...options, kept, summarizer });
  } finally {
    mapper.close();
  }
}

async function inspectCached(
  reader: KeyspaceReader,
  collector: SummaryCollector,
  options: InspectionReadOptions & { readonly kept: KeyCache; readonly summarizer: Summarizer },
): Promise<Inspection> {
  const { prefixes = [emptyBytes], signal, onProgress, kept, summarizer } = options;
  let added = 0;
  let last = { revision: 0n, walked: 0, moves: 0 };
  for await (const step of readCached(reader, kept.named(collector.name), disjointSpans(prefixes), {
    signal,
    summarizer,
  })) {
    for (const { key, summary } of step.keys ?? step.page.keys()) {
      collector.add(key, summary as CachedSummary);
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
