/**
 * The states of keys that were read before a change.
 *
 * Proves with the history of a cluster that it is the one that a state was read from. A cluster that the same script
 * has set up again can have the same revisions, so a key that does not exist there says nothing.
 */
import { equalBytes } from '../base/bytes';
import { digestOfValue } from '../base/checksums';
import { batchesOf, groupBy } from '../base/collections';
import { hasCode, throwUnless } from '../base/errors';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { EtcdReader } from '../etcd/etcdReader';
import { keysPerTransaction } from '../keyspace/keyspaceReader';
import type { KeySample } from '../keyspace/sampleKeys';

/** What a key was at a revision. */
export interface KnownState extends Pick<KeyValue, 'key' | 'modRevision'> {
  readonly revision: bigint;
  /** The value, or its digest if the value is not kept. */
  readonly content: Uint8Array | string;
}

/** Returns the states of a sample that was read with its values, without keeping the values. */
export function knownStatesOf({ keys, modRevisions, values = [], revision }: KeySample): readonly KnownState[] {
  return values.map((value, index) => ({
    key: keys[index] as Uint8Array,
    modRevision: modRevisions[index] as bigint,
    revision,
    content: digestOfValue(value),
  }));
}

/**
 * Compares known states with the history of the cluster, the newest first. Those that were compacted prove nothing.
 * @throws {EtcdscopeError} `cluster.replaced` if a key had a different state, and any other error of the store.
 */
export async function checkHistory(
  store: Pick<EtcdReader, 'ranges' | 'history'>,
  states: readonly KnownState[],
  options: CallOptions = {},
): Promise<void> {
  const newestFirst = states.toSorted((one, other) => (one.revision > other.revision ? -1 : 1));
  try {
    for (const [revision, same] of groupBy(newestFirst, state => state.revision)) {
      for (const part of batchesOf(same, keysPerTransaction)) {
        const results = await store.ranges(
          part.map(({ key }) => ({ key, revision })),
          options,
        );
        if (!part.every((state, index) => isSame(state, results[index]?.keyValues[0]))) {
          throw store.history.end();
        }
      }
    }
  } catch (error) {
    if (hasCode(error, 'revision.future')) {
      throw store.history.end();
    }
    throwUnless(error, 'revision.compacted');
  }
}

function isSame({ modRevision, content }: KnownState, found: KeyValue | undefined): boolean {
  return (
    found?.modRevision === modRevision &&
    (typeof content === 'string' ? digestOfValue(found.value) === content : equalBytes(found.value, content))
  );
}
