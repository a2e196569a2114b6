/**
 * Counts the values in a live cluster that were replaced or deleted but are still stored. A compaction removes them.
 * etcd has no call to list them: they are the keys at the compacted revision, and all events after it.
 */

import { startsWithBytes } from '../../base/bytes';
import { Limiter } from '../../base/concurrency';
import { hasCode } from '../../base/errors';
import { prefixRange } from '../../base/keyRange';
import { PastKeys, type PastValues, type PastValuesOptions } from '../../keyspace/pastValues';
import { walkValues } from '../../keyspace/walkValues';
import { isReadableAtRest } from '../../values/atRestLabel';
import type { WatchEvent } from '../watchKeys';
import { type PastSource, readEvents } from './pastEvents';

/** The maximum number of compactions to tolerate while the history is read. */
const maxCompactions = 4;
/** The maximum number of concurrent watches. Each can have a batch of events in memory. */
const maxWatches = 8;
/** Counts the values of a live cluster. Reads each value once, one batch at a time. */
export async function livePastValues(source: PastSource, options: PastValuesOptions): Promise<PastValues> {
  let compactRevision = 0n;
  for (let compactions = 0; ; compactions++) {
    try {
      return await countSince(source, compactRevision, options);
    } catch (error) {
      if (!hasCode(error, 'revision.compacted') || compactions === maxCompactions) {
        throw error;
      }
      // The error of a range does not contain the compacted revision, that of a watch does.
      const { compactRevision: compacted } = error.facts;
      compactRevision = typeof compacted === 'bigint' ? compacted : 0n;
    }
  }
}

async function countSince(
  source: PastSource,
  compactRevision: bigint,
  options: PastValuesOptions,
): Promise<PastValues> {
  const { prefixes, revision, signal } = options;
  const stored = prefixes.map(() => 0);
  const keys = new PastKeys();
  const count = ({ key, value }: Pick<WatchEvent, 'key' | 'value'>): void => {
    const index = value ? prefixes.findIndex(prefix => startsWithBytes(key, prefix)) : -1;
    if (value && index >= 0 && isReadableAtRest(value)) {
      stored[index] = (stored[index] ?? 0) + 1;
      keys.add(key);
    }
  };
  if (compactRevision > 0n) {
    const walk = { revision: compactRevision, sharesMemory: true, signal };
    for await (const { keyValues } of walkValues(source, prefixes, walk)) {
      keyValues.forEach(count);
    }
  }
  if (compactRevision >= revision) {
    return { compactRevision, stored, keys: keys.list(), isConfirmed: true };
  }
  // Watches spend most of their time waiting for the server to confirm that it has sent everything.
  const limiter = new Limiter(maxWatches);
  const controller = new AbortController();
  const watchSignal = signal ? AbortSignal.any([signal, controller.signal]) : controller.signal;
  try {
    const confirmed = await Promise.all(
      prefixes.map(prefix => {
        const range = { ...prefixRange(prefix), startRevision: compactRevision + 1n };
        return limiter.run(() => readEvents(source, range, revision, count, watchSignal), watchSignal);
      }),
    );
    return { compactRevision, stored, keys: keys.list(), isConfirmed: confirmed.every(Boolean) };
  } finally {
    controller.abort();
  }
}
