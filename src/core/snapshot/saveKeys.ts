import { compareBytes } from '../base/bytes';
import { yieldIfDue } from '../base/eventLoop';
import type { KeyValue } from '../base/keyValue';
import { writeSnapshot } from './internal/writing/writeSnapshot';

/**
 * Writes keys that have no revisions as a snapshot, so that what reads snapshots can read them. All get revision 1.
 * @param file An empty file that is open for reading and writing.
 * @throws EtcdscopeError `snapshot.notSaved`, `snapshot.unreadable`.
 */
export async function saveKeys(
  file: number,
  keys: readonly (Pick<KeyValue, 'key' | 'value'> & Partial<Pick<KeyValue, 'lease'>>)[],
): Promise<void> {
  const numbers = { createRevision: 1n, modRevision: 1n, version: 1n, isDeletion: false };
  // The values can be on disk, so each is used only when it is written.
  function* listRecords() {
    for (const { key, value, lease = 0n } of keys.toSorted((a, b) => compareBytes(a.key, b.key))) {
      yield { key, value, lease, ...numbers };
    }
  }
  const content = { records: listRecords(), count: keys.length, compactRevision: 0n, buckets: () => new Map() };
  for (const _share of writeSnapshot(file, content)) {
    await yieldIfDue();
  }
}
