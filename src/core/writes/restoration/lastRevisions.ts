import { type BatchLimits, batchesOf } from '../../base/collections';
import type { CallOptions } from '../../base/keyValue';
import { type KeyspaceReader, maxKeyBytesTogether } from '../../keyspace/keyspaceReader';
import { readPastKeys } from '../../keyspace/readKey';

/** A key that was deleted between two revisions. It may exist again. */
export interface GoneKey {
  readonly key: Uint8Array;
  readonly createRevision: bigint;
  /** A revision at which it existed. */
  readonly from: bigint;
  /** A later revision at which it did not exist, or was a new key. */
  readonly to: bigint;
}

/** The keys that are read together, without values. */
const together: BatchLimits<GoneKey> = {
  maxItems: 128,
  maxSize: maxKeyBytesTogether,
  sizeOf: ({ key }) => key.length,
};

/**
 * Returns the last revision at which each key existed, in the order of the keys. Each costs a few small reads: a watch would have to read all
 * revisions of the store. If that revision was compacted, the result is one that cannot be read.
 * @throws {EtcdscopeError} whatever the reader throws.
 */
export async function lastRevisions(
  reader: KeyspaceReader,
  keys: readonly GoneKey[],
  { signal }: CallOptions = {},
): Promise<readonly bigint[]> {
  const found: bigint[] = [];
  for (const part of batchesOf(keys, together)) {
    const spans = part.map(key => ({ key, from: key.from, to: key.to }));
    for (let open = spans; open.length > 0; ) {
      open = open.filter(({ from, to }) => to - from > 1n);
      const middles = open.map(({ key: { key }, from, to }) => ({ key, revision: (from + to) / 2n }));
      const states = await readPastKeys(reader, middles, { signal, keysOnly: true });
      for (const [index, span] of open.entries()) {
        const state = states[index];
        const existed = state === 'compacted' || state?.createRevision === span.key.createRevision;
        span[existed ? 'from' : 'to'] = middles[index]?.revision as bigint;
      }
    }
    found.push(...spans.map(({ from }) => from));
  }
  return found;
}
