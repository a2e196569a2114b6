/** Reads the other objects of a cluster that the editor needs for validation and completion. */
import { LRUCache } from 'lru-cache';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { getOrCreate } from '#core/base/collections';
import { throwIfUnexpected } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { ConnectionKey } from '#core/connections/connectionConfiguration';
import { isJsonObject, type JsonObject, objectsAt, textAt } from '#core/formats/json';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { readKey } from '#core/keyspace/readKey';
import { describeRegistryKey, registryOfKey } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import type { AtRestValues } from '../encryption/shared/atRestValues';

export interface ObjectSource {
  /** Undefined while the cluster is not connected. */
  readonly reader: KeyspaceReader | undefined;
  readonly atRest: Pick<AtRestValues, 'open'>;
}

/** The maximum number of cached definitions for each reader. One can take megabytes. */
const maxKept = 4;
const kept = new WeakMap<KeyspaceReader, LRUCache<string, JsonObject>>();

/** Returns the CustomResourceDefinition of a custom resource; undefined for other keys, and if it cannot be read. */
export async function readDefinition(
  { reader, atRest }: ObjectSource,
  target: ConnectionKey,
): Promise<JsonObject | undefined> {
  const { what, resource, group } = describeRegistryKey(target.key, reader?.etcdPrefixes) ?? {};
  if (!reader || what !== 'customResource') {
    return undefined;
  }
  const path = `${registryOfKey(target.key, reader?.etcdPrefixes)}/apiextensions.k8s.io/customresourcedefinitions/${resource}.${group}`;
  const key = bytesFromText(path);
  const definitions = getOrCreate(kept, reader, () => new LRUCache<string, JsonObject>({ max: maxKept }));
  return unlessUnreadable(async () => {
    const head = await readKey(reader, key, { keysOnly: true });
    const known = head && definitions.get(`${head.modRevision} ${path}`);
    const stored = head && !known ? await readKey(reader, key) : undefined;
    if (!stored) {
      return known;
    }
    const { plaintext } = await atRest.open({ connectionId: target.connectionId, key }, stored.value);
    const { object } = decodeValue(key, plaintext);
    if (!isJsonObject(object)) {
      return undefined;
    }
    definitions.set(`${stored.modRevision} ${path}`, object);
    return object;
  });
}

/**
 * Returns true if a CustomResourceDefinition does not have a version, so that the API server cannot convert its
 * objects.
 */
export function lacksVersion(definition: JsonObject | undefined, apiVersion: string | undefined): boolean {
  const versions = objectsAt(definition, 'spec', 'versions');
  const group = textAt(definition, 'spec', 'group') ?? apiVersion?.split('/')[0];
  return (
    versions.length > 0 && !versions.some(({ name }) => typeof name === 'string' && apiVersion === `${group}/${name}`)
  );
}

/**
 * Returns the names of the objects directly below some prefixes, without reading their values. If there are more than
 * `limit`, returns the first ones that begin with what the user typed, and `hasMore`.
 */
export async function readNames(
  reader: KeyspaceReader,
  { prefixes, typed }: { readonly prefixes: readonly string[]; readonly typed: string },
  limit: number,
): Promise<{ readonly names: readonly string[]; readonly hasMore: boolean }> {
  const read = async (start: string) => {
    const requests = prefixes.map(prefix => ({ ...prefixRange(bytesFromText(prefix + start)), keysOnly: true, limit }));
    return (await unlessUnreadable(() => reader.ranges(requests))) ?? [];
  };
  const all = await read('');
  const hasMore = all.some(({ count }) => count > limit);
  const names = (hasMore && typed !== '' ? await read(typed) : all).flatMap(({ keyValues }, index) =>
    keyValues.map(({ key }) => (textFromBytes(key) ?? '').slice(prefixes[index]?.length)),
  );
  return { names: [...new Set(names.filter(name => /^[^/\p{Cc}]{1,253}$/u.test(name)))], hasMore };
}

/** Returns undefined if a read fails. The user did not ask for these reads, and may have no permission for them. */
export async function unlessUnreadable<Result>(read: () => Promise<Result>): Promise<Result | undefined> {
  try {
    return await read();
  } catch (error) {
    throwIfUnexpected(error);
    return undefined;
  }
}
