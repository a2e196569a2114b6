import { bytesFromText } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';

/** Returns ConfigMaps with the names 000, 001 and so on. The first one owns all others. */
export function ownedObjects(namespace: string, count: number): readonly Pick<KeyValue, 'key' | 'value'>[] {
  const uidOf = (index: number) => `${String(index).padStart(8, '0')}-0000-4000-8000-000000000000`;
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: '000', uid: uidOf(0) }];
  return Array.from({ length: count }, (_, index) => {
    const name = String(index).padStart(3, '0');
    const metadata = { name, namespace, uid: uidOf(index), ...(index > 0 && { ownerReferences }) };
    return {
      key: bytesFromText(`/registry/configmaps/${namespace}/${name}`),
      value: bytesFromText(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata })),
    };
  });
}
