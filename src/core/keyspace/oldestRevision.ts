/** Finds the revisions that a compaction has left. */

import type { CallOptions } from '../base/keyValue';
import type { KeyspaceReader } from './keyspaceReader';
import { readKeyAtRevision } from './readKey';

/** Each is a lookup of one key without its value, which costs the server very little. */
const readsAtOnce = 32;

/**
 * Returns the oldest revision that can be read: that of the last compaction, or 1n. etcd has no call for this, so it is
 * searched for with small reads, in three to six round trips.
 * @param key Any key that the user can read. It need not exist.
 * @param newest The current revision.
 * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
 */
export async function oldestRevision(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  newest: bigint,
  options: CallOptions = {},
): Promise<bigint> {
  let low = 1n;
  let high = newest;
  while (low < high) {
    const tried = [
      ...new Set(
        Array.from({ length: readsAtOnce }, (_, index) => low + ((high - low) * BigInt(index)) / BigInt(readsAtOnce)),
      ),
    ];
    const answers = await Promise.all(
      tried.map(revision => readKeyAtRevision(reader, key, { ...options, revision, keysOnly: true })),
    );
    const compacted = answers.lastIndexOf('compacted');
    low = (tried[compacted] ?? low - 1n) + 1n;
    high = tried[compacted + 1] ?? high;
  }
  return high;
}

/**
 * Returns a revision at which a key can be read as it was at the given one. A compaction keeps the last write before
 * it, but etcd refuses to read at the revision of that write. Returns the given revision if it is readable, or if that
 * state of the key is gone.
 * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
 */
export async function readableRevision(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  revision: bigint,
  { signal }: CallOptions = {},
): Promise<bigint> {
  const readAt = (at: bigint) => readKeyAtRevision(reader, key, { revision: at, keysOnly: true, signal });
  if ((await readAt(revision)) !== 'compacted') {
    return revision;
  }
  const newest = await reader.range({ key, countOnly: true }, { signal });
  const oldest = await oldestRevision(reader, key, newest.revision, { signal });
  const kept = await readAt(oldest);
  return kept && kept !== 'compacted' && kept.modRevision <= revision && revision < oldest ? oldest : revision;
}
