import { bytesFromText } from '../core/base/bytes';
import { findRegistries, hasKubernetes } from '../core/health/kubernetes/findRegistries';
import { type KeyspaceReader, maxRangesTogether } from '../core/keyspace/keyspaceReader';
import { addRegistries } from '../core/kubernetes/registryPath';

/** By the reader of a store, which is replaced when the connection is opened again. */
const searches = new WeakMap<KeyspaceReader, Promise<readonly string[]>>();

/**
 * Returns the prefixes below which API servers keep their objects. Afterwards, everything that interprets keys knows them. Searches once per
 * connection, and again after a failure. Of the keys outside of large API servers, it reads only one page of names.
 * @param reader As `readableReader` or `shownSource` returns it.
 * @throws any error of the reader.
 */
export function knownRegistries(reader: KeyspaceReader): Promise<readonly string[]> {
  const known = searches.get(reader);
  if (known !== undefined) {
    return known;
  }
  const search = findRegistries(reader, { isOver: () => true }).then(({ found }) => {
    addRegistries(found);
    return found;
  });
  searches.set(reader, search);
  search.catch(() => searches.delete(reader));
  return search;
}

/** As {@link hasKubernetes}, for a connection. */
export async function storesKubernetes(reader: KeyspaceReader): Promise<boolean | undefined> {
  return hasKubernetes(reader, await knownRegistries(reader));
}

/** Returns the key of a namespace for each API server that has one of this name, and whose prefix begins with `prefix`. */
export async function namespaceKeys(
  reader: KeyspaceReader,
  name: string,
  prefix: string,
): Promise<readonly Uint8Array[]> {
  const registries = (await knownRegistries(reader)).filter(each => `${each}/`.startsWith(prefix));
  const keys = registries.slice(0, maxRangesTogether).map(registry => bytesFromText(`${registry}/namespaces/${name}`));
  const results = await reader.ranges(keys.map(key => ({ key, countOnly: true })));
  return keys.filter((_, index) => results[index]?.count === 1);
}
