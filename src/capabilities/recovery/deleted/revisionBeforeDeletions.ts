import type { CallOptions } from '../../../core/base/keyValue';
import type { DeletedKey } from '../../../core/keyspace/history/deletedKeys';
import { readPast } from '../../../core/keyspace/readKey';
import { placeOfStoredKey } from '../../../core/kubernetes/registryObjects';
import { beforeDeletion } from '../../../core/writes/beforeDeletion';
import { whatItDependsOn } from '../../../core/writes/restoration/objectLinks';
import { prefixesOfSources } from '../../knownRegistries';
import type { Source } from '../../source';

/**
 * Returns the last revision before the first of some keys was deleted. For Kubernetes, that is before the object, its namespace or its definition was
 * marked for deletion: a cluster that is restored with the mark deletes them again.
 * @returns undefined without keys, or if the mark is older than the history.
 * @throws EtcdscopeError what the source throws.
 */
export async function revisionBeforeDeletions(
  source: Source,
  deletions: readonly Pick<DeletedKey, 'key' | 'leftRevision'>[],
  options: CallOptions = {},
): Promise<bigint | undefined> {
  const first = deletions.reduce((a, b) => (a && a.leftRevision <= b.leftRevision ? a : b), deletions[0]);
  if (!first) {
    return undefined;
  }
  const etcdPrefixes = await prefixesOfSources(source);
  const place = placeOfStoredKey(first.key, etcdPrefixes);
  const { wholeReader: reader } = source;
  const unmarked = async (key: Uint8Array, revision: bigint) => {
    const stored = await readPast(reader, key, { ...options, revision });
    return typeof stored === 'object' ? (await beforeDeletion(reader, stored, revision, options))?.revision : revision;
  };
  let revision: bigint | undefined = first.leftRevision;
  for (const key of [first.key, ...Object.values(place ? whatItDependsOn(place) : {})]) {
    revision &&= await unmarked(key, revision);
  }
  return revision;
}
