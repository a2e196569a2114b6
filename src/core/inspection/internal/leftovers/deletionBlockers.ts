/** Finds what a deleted claim or Pod waits for. Its own object does not say so. */

import { bytesFromText, equalBytes } from '../../../base/bytes';
import { prefixRange } from '../../../base/keyRange';
import type { CallOptions } from '../../../base/keyValue';
import { listAt, textAt } from '../../../formats/json';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import { readKey } from '../../../keyspace/readKey';
import { describeRegistryKey, registryOfKey } from '../../../kubernetes/registryPath';
import { decodeValue } from '../../../values/decodeValue';
import type { Leftover } from '../../leftoverReport';

const maxObjects = 5;
const maxPods = 200;

/**
 * Returns the blockers of the first objects of a leftover. There can be more.
 * @throws what the reader throws.
 */
export async function deletionBlockers(
  reader: KeyspaceReader,
  { reason, cause, keys }: Leftover,
  options: CallOptions,
): Promise<Pick<Leftover, 'usingPods' | 'podsWithoutNode'>> {
  const usingPods: Uint8Array[] = [];
  const podsWithoutNode: Uint8Array[] = [];
  for (const key of reason === 'stuckDeletion' ? keys.slice(0, maxObjects) : []) {
    const registry = registryOfKey(key, reader.etcdPrefixes);
    const { resource, namespace, name } = describeRegistryKey(key, reader.etcdPrefixes) ?? {};
    if (resource === 'persistentvolumeclaims' && cause.includes('kubernetes.io/pvc-protection')) {
      const range = prefixRange(bytesFromText(`${registry}/pods/${namespace}/`));
      for (const pod of (await reader.range({ ...range, limit: maxPods }, options)).keyValues) {
        const volumes = listAt(decodeValue(pod.key, pod.value).object, 'spec', 'volumes');
        const isUser = volumes.some(volume => textAt(volume, 'persistentVolumeClaim', 'claimName') === name);
        if (isUser && !usingPods.some(known => equalBytes(known, pod.key))) {
          usingPods.push(pod.key);
        }
      }
    } else if (resource === 'pods' && cause === '') {
      const pod = await readKey(reader, key, options);
      const node = pod && textAt(decodeValue(key, pod.value).object, 'spec', 'nodeName');
      if (node && !(await readKey(reader, bytesFromText(`${registry}/minions/${node}`), options))) {
        podsWithoutNode.push(key);
      }
    }
  }
  return { ...(usingPods.length > 0 && { usingPods }), ...(podsWithoutNode.length > 0 && { podsWithoutNode }) };
}
