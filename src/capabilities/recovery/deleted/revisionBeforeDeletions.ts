import type { CallOptions } from '#core/base/keyValue';
import { BatchedReader } from '#core/keyspace/batchedReader';
import type { DeletedKey } from '#core/keyspace/deletedKeys';
import { keyText } from '#core/keyspace/keyText';
import { readKeyAtRevision } from '#core/keyspace/readKey';
import { placeOfStoredKey } from '#core/kubernetes/registryObjects';
import { beforeDeletion } from '#core/restoration/usableStates';
import { whatItDependsOn } from '#core/writes/objectLinks';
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
  const [oldest] = oldestFirst;
  if (!oldest) {
    return undefined;
  }
  let revision = oldest.leftRevision;
  const etcdPrefixes = await prefixesOfSources(source);
  const reader = new BatchedReader(source.wholeReader, options);
  const unmarked = async (key: Uint8Array, at: bigint) => {
    const stored = await readKeyAtRevision(reader, key, { revision: at });
    return typeof stored === 'object' ? (await beforeDeletion(reader, stored, at))?.revision : at;
  };
  const keys = oldestFirst.slice(0, maxObjects).flatMap(({ key }) => {
    const place = placeOfStoredKey(key, etcdPrefixes);
    return place ? [key, ...Object.values(whatItDependsOn(place))] : [];
  });
  // An object that is removed later, such as a Pod with a grace period, can have been marked first.
  const distinct = new Map(keys.map(key => [keyText(key), key]));
  for await (const before of reader.each([...distinct.values()], key => unmarked(key, revision))) {
    if (before === undefined) {
      return undefined;
    }
    revision = before < revision ? before : revision;
  }
  return revision;
}
