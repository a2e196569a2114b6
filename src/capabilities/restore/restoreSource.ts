import * as l10n from '@vscode/l10n';
import { shortened } from '../../report/messageText';
import { revisionText } from '../../report/revisionText';
import { valueCodec } from '../atRest/connectionCodec';
import type { ChangedCluster } from '../keys/changedCluster';
import { areDifferentClusters, areSameClusters } from '../sameCluster';
import type { Source } from '../source';

/** Returns both sides as `core/changes` takes them. */
export function sidesOf(cluster: ChangedCluster, { configuration, wholeReader }: Source) {
  return {
    from: { reader: wholeReader, codec: valueCodec(cluster, configuration.id) },
    to: { reader: cluster.store, codec: valueCodec(cluster, cluster.configuration.id) },
  };
}

export async function isFromOtherCluster({ store }: ChangedCluster, source: Source): Promise<boolean> {
  return source.store !== store && areDifferentClusters(source.reader, store);
}

/** Returns the line of a question that names the source. */
export function sourceLine({ configuration, file }: Source, revision: bigint): string {
  const isEstimate = file?.hasEstimates(revision) ?? false;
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
  source: Source,
  leases: readonly bigint[],
): Promise<ReadonlySet<bigint>> {
  const ids = [...new Set(leases)].filter(id => id !== 0n);
  if (ids.length === 0 || !(source.store === store || (await areSameClusters(source.wholeReader, store)))) {
    return new Set();
  }
  const found = await store.leases.readAll(ids.slice(0, maxLeases));
  // The others are tried: etcd refuses a key whose lease does not exist.
  return new Set([...found.leases.map(({ id }) => id), ...ids.slice(maxLeases)]);
}
