import { batchesOf, runsOf, sumOf } from '../base/collections';
import { hasCode } from '../base/errors';
import { nextKey } from '../base/keyRange';
import type { CallOptions, KeyValue, RangeRequest, RangeResult } from '../base/keyValue';
import { PageSize, probePageSize } from './internal/pageSize';
import { type KeyspaceReader, multiRangeLimits } from './keyspaceReader';

/** Returns true if the value of a key is still worth reading, after so many bytes of other values. */
export type ValueBudget = (key: Uint8Array, bytesRead: number) => boolean;

/** Keys that exist at a revision. */
export interface ListedKeys {
  /** In key order. No other key is between those of a run. */
  readonly runs: readonly (readonly Uint8Array[])[];
  readonly revision: bigint;
}

interface ReadKeysOptions extends CallOptions {
  readonly wantsValue?: ValueBudget | undefined;
}

interface Read extends RangeRequest {
  /** The number of its keys. */
  readonly limit: number;
}

const limits = { ...multiRangeLimits, sizeOf: ({ key, rangeEnd }: Read) => key.length + (rangeEnd?.length ?? 0) };

/**
 * Yields listed keys with their values, in pages of about 2 MiB. A key whose value is not wanted has `isValueMissing`.
 * @throws whatever the reader throws, such as `revision.compacted`.
 */
export async function* readKeys(
  reader: KeyspaceReader,
  { runs, revision }: ListedKeys,
  { wantsValue, signal }: ReadKeysOptions,
): AsyncGenerator<readonly KeyValue[], void, undefined> {
  const keys = runs.flatMap(run => run.map(key => ({ key, run })));
  const size = new PageSize(undefined, probePageSize);
  let bytesRead = 0;
  for (let from = 0; from < keys.length; ) {
    const isSkipped = (key: Uint8Array) => wantsValue?.(key, bytesRead) === false;
    // Without values, each key is read alone, because etcd 3.7 would omit the leases of a range.
    const groups = runsOf(keys.slice(from, from + size.limit), ({ key, run }) => (isSkipped(key) ? key : run));
    const wanted = groups.map((group): Read => {
      const { key } = group[0] as (typeof keys)[number];
      const last = group.length > 1 ? group.at(-1) : undefined;
      const range = last ? { key, rangeEnd: nextKey(last.key) } : { key };
      return { ...range, limit: group.length, revision, keysOnly: isSkipped(key), allowsMissingValues: true };
    });
    const [reads = []] = batchesOf(wanted, limits);
    const count = sumOf(reads, ({ limit }) => limit);
    let results: readonly RangeResult[];
    try {
      results = await reader.ranges(reads, { signal });
    } catch (error) {
      if (hasCode(error, 'message.tooLarge') && size.shrink(count)) {
        continue;
      }
      throw error;
    }
    const page = results.flatMap(({ keyValues }, index) =>
      reads[index]?.keysOnly ? keyValues.map((stored): KeyValue => ({ ...stored, isValueMissing: true })) : keyValues,
    );
    const bytes = sumOf(page, ({ value }) => value.length);
    size.learn(count, bytes);
    bytesRead += bytes;
    from += count;
    yield page;
  }
}
