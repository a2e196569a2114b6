import { bytesFromText } from '../../../core/base/bytes';
import type { CallOptions } from '../../../core/base/keyValue';
import type { DeletedKey } from '../../../core/keyspace/history/deletedKeys';
import { readPast } from '../../../core/keyspace/readKey';
import { objectOfKey } from '../../../core/kubernetes/registryObjects';
import { registryOfKey } from '../../../core/kubernetes/registryPath';
import { beforeDeletion } from '../../../core/writes/beforeDeletion';
import { prefixesOfSources } from '../../knownRegistries';
import type { Source } from '../../source';

/**
 * Returns the last revision before the first of some keys was deleted. For Kubernetes, that is before the object or its namespace was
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
  const namespace = objectOfKey(first.key, etcdPrefixes)?.namespace;
  const { wholeReader: reader } = source;
  const unmarked = async (key: Uint8Array, revision: bigint) => {
    const stored = await readPast(reader, key, { ...options, revision });
    return typeof stored === 'object' ? (await beforeDeletion(reader, stored, revision, options))?.revision : revision;
  };
  const own = await unmarked(first.key, first.leftRevision);
  return own === undefined || !namespace
    ? own
    : unmarked(bytesFromText(`${registryOfKey(first.key, etcdPrefixes)}/namespaces/${namespace}`), own);
}
