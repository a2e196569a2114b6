import { LRUCache } from 'lru-cache';
import { compareBytes, latin1FromBytes } from '../../base/bytes';
import { hasCode } from '../../base/errors';
import { prefixRange } from '../../base/keyRange';
import type { Deletion, Deletions, DeletionsOptions } from '../../keyspace/deletedKeys';
import { oldestRevision } from '../../keyspace/oldestRevision';
import { maxPastRevisions } from '../../keyspace/replayLimits';
import { type PastSource, readEvents } from './pastEvents';

/** The maximum number of keys to remember, the last deleted ones. */
const maxDeletions = 50_000;
/** The maximum number of compactions to tolerate. */
const maxCompactions = 4;

/** Returns what was deleted below a prefix since the last compaction, within the limit. */
export async function liveDeletions(
  source: PastSource,
  prefix: Uint8Array,
  { signal, parts }: DeletionsOptions = {},
): Promise<Deletions> {
  const ranges = parts ?? [prefixRange(prefix)];
  const [first = prefixRange(prefix)] = ranges;
  const options = signal ? { signal } : {};
  for (let compactions = 0; ; compactions++) {
    const { revision } = await source.range({ ...first, countOnly: true }, options);
    const oldest = await oldestRevision(source, first.key, revision, options);
    const since = revision - oldest > maxPastRevisions ? revision - maxPastRevisions : oldest;
    const found = new LRUCache<string, Deletion>({ max: maxDeletions });
    let dropped = 0;
    const take = ({ key, modRevision }: { readonly key: Uint8Array; readonly modRevision: bigint }): void => {
      const name = latin1FromBytes(key);
      if (found.size === maxDeletions && !found.has(name)) {
        dropped++;
      }
      found.set(name, { key, revision: modRevision });
    };
    try {
      let isComplete = true;
      for (const range of since < revision ? ranges : []) {
        const past = { ...range, startRevision: since + 1n, onlyDeletions: true };
        isComplete = (await readEvents(source, past, revision, take, signal)) && isComplete;
      }
      return {
        deletions: [...found.values()].sort((a, b) => compareBytes(a.key, b.key)),
        since,
        revision,
        isComplete: isComplete && dropped === 0,
        ...(isComplete && dropped > 0 && { limit: maxDeletions }),
      };
    } catch (error) {
      if (!hasCode(error, 'revision.compacted') || compactions === maxCompactions) {
        throw error;
      }
    }
  }
}
