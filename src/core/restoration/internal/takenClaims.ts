import { bytesFromText } from '../../base/bytes';
import { throwUnless } from '../../base/errors';
import { prefixRange } from '../../base/keyRange';
import type { CallOptions, KeyValue } from '../../base/keyValue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { keyText } from '../../keyspace/keyText';
import { placeOfStoredKey } from '../../kubernetes/registryObjects';
import type { EtcdPrefixes } from '../../kubernetes/registryPath';
import { readObjectLinks } from '../../writes/objectLinks';

/** Maximum number of namespaces, and of claims in one of them. */
const maxNamespaces = 50;
const maxClaims = 1000;

export interface TakenClaim {
  /** The claim before the deletion. */
  readonly former: KeyValue;
  /** The claim now, if it only waits for its Pods to end. */
  readonly current?: KeyValue;
}

/** Returns true for objects that can own volume claims. */
export function ownsClaims(key: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  const { described } = placeOfStoredKey(key, etcdPrefixes) ?? {};
  return described?.resource === 'statefulsets' || described?.what === 'customResource';
}

/**
 * Returns the volume claims that Kubernetes has deleted, or is about to delete, because their owners were deleted.
 * Without them, a StatefulSet that returns gets new, empty volumes.
 *
 * @param deleted The deleted objects as they were.
 * @param revision A revision from before their deletion. If it was compacted, or the user may not read claims, nothing
 * is returned.
 * @throws {EtcdscopeError} whatever else the reader throws.
 */
export async function takenClaims(
  store: KeyspaceReader,
  deleted: readonly Pick<KeyValue, 'key' | 'value'>[],
  revision: bigint,
  options: CallOptions = {},
): Promise<readonly TakenClaim[]> {
  const owners = new Set<string>();
  const directories = new Set<string>();
  for (const { key, value } of deleted.filter(each => ownsClaims(each.key, store.etcdPrefixes))) {
    const { prefix, described } = placeOfStoredKey(key, store.etcdPrefixes) ?? {};
    const { uid } = described?.namespace === undefined ? {} : readObjectLinks(value);
    if (uid !== undefined && directories.size < maxNamespaces) {
      owners.add(uid);
      directories.add(`${prefix}/persistentvolumeclaims/${described?.namespace}/`);
    }
  }
  const known = new Set(deleted.map(({ key }) => keyText(key)));
  const taken: TakenClaim[] = [];
  for (const directory of directories) {
    const range = { ...prefixRange(bytesFromText(directory)), limit: maxClaims };
    const before = await store
      .range({ ...range, revision }, options)
      .catch(error => throwUnless(error, 'revision.compacted', 'auth.permissionDenied'));
    const owned = (before?.keyValues ?? []).filter(
      ({ key, value }) => !known.has(keyText(key)) && readObjectLinks(value).owners.some(({ uid }) => owners.has(uid)),
    );
    if (owned.length > 0) {
      const { keyValues } = await store.range(range, options);
      const states = new Map(keyValues.map(state => [keyText(state.key), state]));
      for (const former of owned) {
        const current = states.get(keyText(former.key));
        if (!current || readObjectLinks(current.value).isTerminating) {
          taken.push({ former, ...(current && { current }) });
        }
      }
    }
  }
  return taken;
}
