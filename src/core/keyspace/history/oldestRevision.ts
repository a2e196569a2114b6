import type { CallOptions } from '../../base/keyValue';
import type { KeyspaceReader } from '../keyspaceReader';
import { readPast } from '../readKey';

/**
 * Returns the oldest revision that can be read: that of the last compaction, or 1n. etcd has no call for this, so it is searched for
 * with about 25 small reads.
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
    const middle = (low + high) / 2n;
    if ((await readPast(reader, key, { ...options, revision: middle, keysOnly: true })) === 'compacted') {
      low = middle + 1n;
    } else {
      high = middle;
    }
  }
  return high;
}

/**
 * Returns a revision at which a key can be read as it was at the given one. A compaction keeps the last write before it, but etcd refuses
 * to read at the revision of that write. Returns the given revision if it is readable, or if that state of the key is gone.
 * @throws {EtcdscopeError} whatever reading throws; `cancelled`.
 */
export async function readableRevision(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  revision: bigint,
  { signal }: CallOptions = {},
): Promise<bigint> {
  const readAt = (at: bigint) => readPast(reader, key, { revision: at, keysOnly: true, signal });
  if ((await readAt(revision)) !== 'compacted') {
    return revision;
  }
  const newest = await reader.range({ key, countOnly: true }, { signal });
  const oldest = await oldestRevision(reader, key, newest.revision, { signal });
  const kept = await readAt(oldest);
  return kept && kept !== 'compacted' && kept.modRevision <= revision && revision < oldest ? oldest : revision;
}
