import { bytesFromText, startsWithBytes } from '../base/bytes';
import { presentItems } from '../base/collections';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { Registries } from '../kubernetes/registryPath';
import { findResources } from './auditableResources';
import type { EncryptionConfiguration } from './encryptionConfiguration';
import { groupResourceFrom, providersOf } from './encryptionConfiguration';

/**
 * Returns the prefixes of all resources that a configuration names, also of those that have no objects yet. No prefix
 * begins with another one.
 * @param candidates The prefixes below which there can be API servers. Those that have objects are returned.
 * @throws Any error of the reader.
 */
export async function configuredPrefixes(
  reader: KeyspaceReader,
  configuration: EncryptionConfiguration,
  candidates: Registries,
): Promise<{ readonly prefixes: readonly Uint8Array[]; readonly registries: Registries }> {
  const { resources, registries: used, isComplete } = await findResources(reader, candidates);
  const found = used.found.length > 0 ? used.found : candidates.found.slice(0, 1);
  const registries = { ...candidates, found };
  const names = configuration.entries.flatMap(entry => entry.resources.map(groupResourceFrom));
  if (!isComplete || names.some(({ resource }) => resource === '*')) {
    return { prefixes: found.map(registry => bytesFromText(`${registry}/`)), registries };
  }
  // Keys contain the groups of custom resources, but not those of Kubernetes itself.
  const directories = names.flatMap(({ resource, group }) =>
    presentItems([resource, group !== '' && `${group}/${resource}`]),
  );
  const prefixes = [
    ...resources
      .filter(({ name }) => providersOf(configuration, groupResourceFrom(name)) !== undefined)
      .map(({ prefix }) => prefix),
    ...found.flatMap(registry => directories.map(directory => bytesFromText(`${registry}/${directory}/`))),
  ];
  const isInside = (prefix: Uint8Array, index: number) =>
    prefixes.some(
      (other, at) => at !== index && startsWithBytes(prefix, other) && (prefix.length > other.length || at < index),
    );
  return { prefixes: prefixes.filter((prefix, index) => !isInside(prefix, index)), registries };
}
