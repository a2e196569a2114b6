import { createHash } from 'node:crypto';
import { emptyBytes } from '#core/base/bytes';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { currentRevision } from '#core/keyspace/readKey';
import { walkValues } from '#core/keyspace/walkValues';
import type { ClusterSource, SnapshotSource } from '../../source';

/**
 * Returns true if a cluster has not changed since a backup. A restored or a different cluster can have the same
 * revision, so all keys and values are compared.
 * @throws any error of the readers.
 */
export async function isCurrent(backup: SnapshotSource, cluster: ClusterSource, signal: AbortSignal): Promise<boolean> {
  const { revision } = backup.file;
  if ((await currentRevision(cluster.wholeReader, { signal })) !== revision) {
    return false;
  }
  const [saved, live] = await Promise.all(
    [backup, cluster].map(({ wholeReader }) => hashValues(wholeReader, revision, signal)),
  );
  return saved === live;
}

async function hashValues(reader: KeyspaceReader, revision: bigint, signal: AbortSignal): Promise<string> {
  const hash = createHash('sha256');
  for await (const { keyValues } of walkValues(reader, [emptyBytes], { revision, signal, sharesMemory: true })) {
    for (const { key, value, modRevision } of keyValues) {
      hash.update(`${modRevision} ${key.length} ${value.length} `).update(key).update(value);
    }
  }
  return hash.digest('hex');
}
