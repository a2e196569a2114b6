/** Finds the objects in a namespace. */

import { bytesFromText, textFromBytes } from '../base/bytes';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { WalkOptions } from '../keyspace/walkKeys';
import { walkKeys } from '../keyspace/walkKeys';
import { describeRegistryKey, registryPrefixes, resourceNameOf } from '../kubernetes/registryPath';

/** A keyspace with keys that are not of Kubernetes can have any number of them. */
const maxResources = 1000;

export interface NamespaceContent {
  /** The number of keys of the objects in the namespace. */
  readonly count: number;
  /** The resources of these objects, such as `deployments.apps`. */
  readonly resources: readonly string[];
}

/**
 * Returns what is in a namespace, without the namespace itself. Reads all keys of its API server, but no values.
 * @param key The key of the namespace, under any `--etcd-prefix`.
 * @throws EtcdscopeError as `walkKeys` does.
 */
export async function namespaceContent(
  reader: KeyspaceReader,
  key: Uint8Array,
  options: WalkOptions = {},
): Promise<NamespaceContent> {
  const [, registry = '', name] = /^(.*)\/namespaces\/([^/]+)$/s.exec(textFromBytes(key) ?? '') ?? [];
  // The prefixes of OpenShift share their namespaces.
  const prefixes = registryPrefixes.includes(registry) ? registryPrefixes : [registry];
  const resources = new Set<string>();
  let count = 0;
  for (const prefix of prefixes) {
    for await (const { keys } of walkKeys(reader, bytesFromText(`${prefix}/`), options)) {
      for (const each of keys) {
        const described = describeRegistryKey(each, [prefix]);
        if (described?.namespace !== undefined && described.namespace === name) {
          count++;
          if (resources.size < maxResources) {
            resources.add(resourceNameOf(described));
          }
        }
      }
    }
  }
  return { count, resources: [...resources] };
}
