import type { KeyValue } from '../../base/keyValue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { type Collector, type Inspection, type InspectionReadOptions, inspectValues, withPlaintext } from '../inspect';
import type { TaskOrder } from '../valueTask';

/** What an inspection has learned from a value, in a form that is cheap to pass between threads. */
export interface ValueSummary {
  /** Numbers such as sizes. */
  readonly numbers: readonly number[];
  /** A text. It must not be a slice of a longer string, which V8 would keep in memory. */
  readonly text: string;
}

/** A {@link Collector} that first summarizes each value, and then adds up the summaries. */
export interface SummaryCollector extends Pick<Collector, 'takesAnyOrder'> {
  /** Summarizes a value. The result must depend only on the arguments, which are those of {@link Collector.add}. */
  summarize(keyValue: KeyValue, plaintext: Uint8Array | undefined): ValueSummary;
  /** Does the same as `summarize` in other threads. See `ValueWork`. */
  readonly order?: TaskOrder<ValueSummary>;
  /**
   * Adds a summary to the result.
   * @param key Valid only during the call.
   */
  add(key: Uint8Array, summary: ValueSummary): void;
}

/**
 * Runs an inspection as `inspect` does.
 * @throws EtcdscopeError as `inspect` does.
 */
export function inspectSummaries(
  reader: KeyspaceReader,
  collector: SummaryCollector,
  options: InspectionReadOptions,
): Promise<Inspection> {
  const { order, takesAnyOrder } = collector;
  const summarize = withPlaintext(options.decrypt, (keyValue, plaintext) => collector.summarize(keyValue, plaintext));
  const add = (key: Uint8Array, summary: ValueSummary) => collector.add(key, summary);
  return inspectValues(reader, { summarize, order, add, takesAnyOrder }, options);
}
