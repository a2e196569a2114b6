import { batchesOf } from '#core/base/collections';
import type { CallOptions } from '#core/base/keyValue';
import type { DeletedKey } from '#core/keyspace/deletedKeys';
import { keyText } from '#core/keyspace/keyText';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { placeOfStoredKey } from '#core/kubernetes/registryObjects';
import { keysPerTransaction } from '#core/writes/changePlan';
import { whatItDependsOn } from '#core/writes/objectLinks';
import { beforeDeletion } from '#core/writes/usableStates';
import { prefixesOfSources } from '../../knownRegistries';
import type { Source } from '../../source';

/** Each takes a read. Further ones were removed much later than the first. */
const maxObjects = 1000;

/**
 * Returns the last revision before the first of some keys was deleted. For Kubernetes, that is before the object, its
 * namespace or its definition was marked for deletion: a cluster that is restored with the mark deletes them again.
 * @returns undefined without keys, or if the mark is older than the history.
 * @throws EtcdscopeError what the source throws.
 */
export async function revisionBeforeDeletions(
  source: Source,
  deletions: readonly Pick<DeletedKey, 'key' | 'leftRevision'>[],
  options: CallOptions = {},
): Promise<bigint | undefined> {
  const oldestFirst = deletions.toSorted((a, b) => Number(a.leftRevision - b.leftRevision));
  let revision = oldestFirst[0]?.leftRevision;
  if (revision === undefined) {
    return undefined;
  }
  const etcdPrefixes = await prefixesOfSources(source);
  const { wholeReader: reader } = source;
  const unmarked = async (key: Uint8Array, at: bigint) => {
    const stored = await readKeyAtRevision(reader, key, { ...options, revision: at });
    return typeof stored === 'object' ? (await beforeDeletion(reader, stored, at, options))?.revision : at;
  };
  const keys = oldestFirst.slice(0, maxObjects).flatMap(({ key }) => {
    const place = placeOfStoredKey(key, etcdPrefixes);
    return place ? [key, ...Object.values(whatItDependsOn(place))] : [];
  });
  // An object that is removed later, such as a Pod with a grace period, can have been marked first.
  for (const batch of batchesOf([...new Map(keys.map(key => [keyText(key), { key }])).values()], keysPerTransaction)) {
    const at: bigint = revision;
    for (const before of await Promise.all(batch.map(({ key }) => unmarked(key, at)))) {
      if (before === undefined) {
        return undefined;
      }
      revision = before < revision ? before : revision;
    }
  }
  return revision;
}
