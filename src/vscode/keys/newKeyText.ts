import { bytesFromText, textFromBytes } from '../../core/base/bytes';
import { prefixRange } from '../../core/base/keyValue';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { definedType, newObjectText } from '../../core/kubernetes/create/newObjectText';
import { decodeValue } from '../../core/kubernetes/decodeValue';
import { objectOfKey } from '../../core/kubernetes/registryObjects';
import { registryOfKey, resourceNameOf } from '../../core/kubernetes/registryPath';
import { objectSettings } from '../shared/values/objectSettings';

/** Returns the text with which the document of a new key begins: the smallest object where an API server stores one, or nothing. */
export async function newKeyText(reader: KeyspaceReader, key: Uint8Array): Promise<string> {
  if (!objectOfKey(key, reader.etcdPrefixes)) {
    return '';
  }
  // The user may have no permission for these keys.
  const type = await typeOfResource(reader, key).catch(() => undefined);
  return newObjectText(key, type, objectSettings().language, reader.etcdPrefixes) ?? '';
}

/** Returns the type in which the objects of a resource are stored, from the definition of a custom resource or from another object. */
async function typeOfResource(reader: KeyspaceReader, key: Uint8Array) {
  const object = objectOfKey(key, reader.etcdPrefixes);
  const path = textFromBytes(key) ?? '';
  const prefix = registryOfKey(key, reader.etcdPrefixes);
  if (!object || prefix === undefined) {
    return undefined;
  }
  const place = object.namespace === undefined ? object.name : `${object.namespace}/${object.name}`;
  const definition = `${prefix}/apiextensions.k8s.io/customresourcedefinitions/${resourceNameOf(object)}`;
  const [defined, stored] = (
    await reader.ranges([
      { key: bytesFromText(definition) },
      { ...prefixRange(bytesFromText(path.slice(0, -place.length))), limit: 1 },
    ])
  ).map(({ keyValues: [found] }) => found && decodeValue(found.key, found.value));
  const { apiVersion, kind } = stored ?? {};
  return (
    (defined && definedType(defined)) ??
    (apiVersion !== undefined && kind !== undefined ? { apiVersion, kind } : undefined)
  );
}
