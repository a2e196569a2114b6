import { bytesFromText } from '#core/base/bytes';
import { throwIfUnanswered } from '#core/base/errors';
import { textAt } from '#core/formats/json';
import { decodeValue } from '#core/values/decodeValue';
import { knownRegistries } from './knownRegistries';
import type { Source } from './source';

/** Returns true if two keyspaces are known to belong to different clusters. */
export async function areDifferentClusters(one: Source, other: Source): Promise<boolean> {
  return (await findRelation(one, other)) === 'different';
}

/** Returns true if two keyspaces are known to belong to the same cluster. */
export async function areSameClusters(one: Source, other: Source): Promise<boolean> {
  return (await findRelation(one, other)) === 'same';
}

/** Whether two keyspaces belong to the same cluster. A cluster that was set up anew is a different one. */
export type ClusterRelation = 'same' | 'different' | 'unknown';

/**
 * Compares the uids of the namespaces `kube-system`, which live as long as their Kubernetes clusters, also if etcd is
 * restored. Without them, compares the ID of the cluster that wrote a log. It says nothing about two live clusters,
 * which users may compare on purpose.
 * @throws EtcdscopeError if a cluster does not answer, because `unknown` drops the warning about a different cluster.
 */
export async function findRelation(one: Source, other: Source): Promise<ClusterRelation> {
  const hasLog = [one, other].some(({ kind }) => kind === 'wal');
  for (const idsOf of hasLog ? [readUids, readClusterId] : [readUids]) {
    const [left, right] = await Promise.all([one, other].map(source => idsOf(source).catch(throwIfUnanswered)));
    const equal = [...(left ?? noIds)].flatMap(([place, id]) => (right?.has(place) ? [right.get(place) === id] : []));
    if (equal.length > 0) {
      // Of several Kubernetes clusters in one etcd, some can have been set up anew.
      if (equal.every(Boolean)) {
        return 'same';
      }
      return equal.some(Boolean) ? 'unknown' : 'different';
    }
  }
  return 'unknown';
}

/** IDs by what they belong to. */
type Ids = ReadonlyMap<string, string>;
const noIds: Ids = new Map();

/** Maximum number of Kubernetes clusters in an etcd whose uids are compared. */
const maxRegistries = 100;

/** Returns the uid of each Kubernetes cluster, by its prefix. */
async function readUids({ reader }: Source): Promise<Ids> {
  const registries = (await knownRegistries(reader)).slice(0, maxRegistries);
  const results = await reader.ranges(
    registries.map(registry => ({
      key: bytesFromText(`${registry}/namespaces/kube-system`),
      allowsMissingValues: true,
    })),
  );
  const ids = new Map<string, string>();
  for (const [index, { keyValues }] of results.entries()) {
    const [found] = keyValues;
    const object = found && decodeValue(found.key, found.value).object;
    const uid = textAt(object, 'metadata', 'uid');
    if (uid !== undefined) {
      ids.set(registries[index] ?? '', uid);
    }
  }
  return ids;
}

async function readClusterId(source: Source): Promise<Ids> {
  const id = source.kind === 'wal' ? source.file.clusterId : ((await source.store?.status())?.header.clusterId ?? 0n);
  return id === 0n ? noIds : new Map([['etcd', String(id)]]);
}
