import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import type { EventEntry } from './listEntry';

/**
 * Reads the previous value of an event's key. Returns undefined if it was compacted.
 * @throws EtcdscopeError The other errors of `range`.
 */
export async function readBefore(
  reader: KeyspaceReader,
  { key, modRevision }: EventEntry,
): Promise<Uint8Array | undefined> {
  const revision = modRevision - 1n;
  // For etcd, 0 means the newest revision.
  if (revision <= 0n) {
    return undefined;
  }
  const before = await readKeyAtRevision(reader, key, { revision });
  return before === 'compacted' ? undefined : before?.value;
}
