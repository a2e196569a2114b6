import * as l10n from '@vscode/l10n';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import type { SnapshotStore, WriteAheadLog } from '../../core/snapshot';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import { shortened } from '../../report/messageText';
import { revisionText } from '../../report/revisionText';
import { valueCodec } from '../atRest/connectionCodec';
import type { ChangedCluster } from '../keys/changedCluster';
import { areDifferentClusters, areSameClusters } from '../sameCluster';

/** Where restored keys are from: the cluster itself, another one, a snapshot or a write-ahead log. */
export interface RestoreSource {
  readonly configuration: ConnectionConfiguration;
  readonly reader: KeyspaceReader | SnapshotStore | WriteAheadLog;
  readonly isClusterItself: boolean;
  /** True for a snapshot whose content does not match its SHA-256 digest. */
  readonly hasWrongDigest?: boolean;
}

/** Returns both sides as `core/changes` takes them. */
export function sidesOf(cluster: ChangedCluster, { configuration, reader }: RestoreSource) {
  return {
    from: { reader, codec: valueCodec(cluster, configuration.id) },
    to: { reader: cluster.store, codec: valueCodec(cluster, cluster.configuration.id) },
  };
}

export async function isFromOtherCluster(
  { store }: ChangedCluster,
  { reader, isClusterItself }: RestoreSource,
): Promise<boolean> {
  return !isClusterItself && areDifferentClusters(reader, store);
}

/** Returns true for a corrupted snapshot. */
export function isDamaged({ reader }: RestoreSource): boolean {
  return 'damage' in reader && 'unreadablePages' in reader.damage && reader.damage.unreadablePages > 0;
}

/** Returns the line of a question that names the source. */
export function sourceLine({ configuration, reader }: RestoreSource, revision: bigint): string {
  const isEstimate = 'hasEstimates' in reader && reader.hasEstimates(revision);
  return l10n.t('From: {0}', `${shortened(configuration.name)} @ ${revisionText(revision, isEstimate)}`);
}

/** The maximum number of leases to read. */
const maxLeases = 1000;

/**
 * Returns the leases of the source that restored keys can have, because they still exist in the cluster. None if the source is not known to
 * be of the same cluster: there, the same id can be a different lease.
 * @throws {EtcdscopeError} whatever the store throws.
 */
export async function existingLeases(
  { store }: ChangedCluster,
  { reader, isClusterItself }: RestoreSource,
  leases: readonly bigint[],
): Promise<ReadonlySet<bigint>> {
  const ids = [...new Set(leases)].filter(id => id !== 0n);
  if (ids.length === 0 || !(isClusterItself || (await areSameClusters(reader, store)))) {
    return new Set();
  }
  const found = await store.leases.readAll(ids.slice(0, maxLeases));
  // The others are tried: etcd refuses a key whose lease does not exist.
  return new Set([...found.leases.map(({ id }) => id), ...ids.slice(maxLeases)]);
}
