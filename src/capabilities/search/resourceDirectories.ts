import { bytesFromText } from '#core/base/bytes';
import { throwUnless } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import { prefixRange } from '#core/base/keyRange';
import type { CallOptions, KeyValue } from '#core/base/keyValue';
import { registriesWithKeys } from '#core/encryption/auditableResources';
import { type JsonObject, listAt, objectAt, textAt } from '#core/formats/json';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { walkKeys } from '#core/keyspace/walkKeys';
import { walkValues } from '#core/keyspace/walkValues';
import { type KindReading, parseObjectQuery } from '#core/kubernetes/objectQuery';
import { describeRegistryKey, knownResources, registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { knownRegistries } from '../knownRegistries';

/** Where an API server stores the objects of one resource. */
export interface ResourceDirectory {
  /** With a trailing slash: `/registry/services/specs/`. */
  readonly path: string;
  readonly isNamespaced: boolean;
}

export const definitions = 'apiextensions.k8s.io/customresourcedefinitions/';
/**
 * A cluster can have a thousand definitions of up to a megabyte. Plurals and regular kinds are found without this
 * search.
 */
const maxDefinitionBytes = 64 * 1024 * 1024;
const maxCandidates = 20;

/**
 * Returns the directories of a resource type as kubectl takes it: `svc`, `Service`, `certificates.cert-manager.io`. As
 * there, a built-in type hides custom ones of the same name. There are several if several API servers or groups have
 * the type.
 * @throws what the reader throws.
 */
export async function resourceDirectories(
  reader: KeyspaceReader,
  type: string,
  options: CallOptions,
): Promise<readonly ResourceDirectory[]> {
  const [reading] = parseObjectQuery(type).readings;
  if (!reading) {
    return [];
  }
  const registries = await usedRegistries(reader, options);
  const builtIn = [...knownResources].filter(([path, { resource = path, group }]) =>
    reading.isKindOf({ resource, group }),
  );
  const found: ResourceDirectory[] = [];
  for (const registry of registries) {
    if (builtIn.length > 0) {
      found.push(
        ...builtIn
          .filter(() => registry !== '/openshift.io')
          .map(([path, { isNamespaced }]) => ({ path: `${registry}/${path}/`, isNamespaced })),
      );
    } else {
      found.push(
        ...((await aggregatedDirectory(reader, registry, reading, options)) ??
          (await customDirectories(reader, registry, type, reading, options))),
      );
    }
  }
  // kubectl also takes `deployments.v1.apps`. All versions share one directory.
  const withoutVersion = type.replace(/^([^.]+)\.v\d+(?:(?:alpha|beta)\d+)?(?=\..)/, '$1');
  return found.length === 0 && withoutVersion !== type ? resourceDirectories(reader, withoutVersion, options) : found;
}

/**
 * Returns the prefixes of API servers that have keys. The usual prefixes are known also in an etcd without Kubernetes.
 */
export async function usedRegistries(reader: KeyspaceReader, options: CallOptions): Promise<readonly string[]> {
  const withKeys = async (registries: readonly string[]) =>
    (await registriesWithKeys(reader, registries, options).catch(error =>
      throwUnless(error, 'auth.permissionDenied'),
    )) ?? [];
  const [known, usual] = await Promise.all([knownRegistries(reader), withKeys(registryPrefixes)]);
  return known.length > registryPrefixes.length ? withKeys(known) : usual;
}

/** OpenShift stores its own resources without definitions, so only an object shows whether they have namespaces. */
async function aggregatedDirectory(
  reader: KeyspaceReader,
  registry: string,
  reading: KindReading,
  options: CallOptions,
) {
  for (const path of reading.directories.map(directory => registry + directory)) {
    const [first] = (await reader.range({ ...prefixRange(bytesFromText(path)), limit: 1, keysOnly: true }, options))
      .keyValues;
    const object = first && describeRegistryKey(first.key, [registry]);
    if (object?.what === 'other' && reading.isKindOf(object)) {
      return [{ path, isNamespaced: object.namespace !== undefined }];
    }
  }
  return undefined;
}

async function customDirectories(
  reader: KeyspaceReader,
  registry: string,
  type: string,
  reading: KindReading,
  options: CallOptions,
): Promise<readonly ResourceDirectory[]> {
  const prefix = bytesFromText(`${registry}/${definitions}`);
  const candidates: Uint8Array[] = [];
  for await (const { keys } of walkKeys(reader, prefix, options)) {
    candidates.push(
      ...keys.filter(key => reading.isKindOf(definedBy(key))).slice(0, maxCandidates - candidates.length),
    );
  }
  const found: ResourceDirectory[] = [];
  let bytes = 0;
  for await (const { keyValues } of walkValues(reader, candidates.length > 0 ? candidates : [prefix], options)) {
    for (const { key, value } of keyValues) {
      await yieldIfDue();
      bytes += value.length;
      found.push(...definedDirectory(registry, { key, value }, type));
    }
    if (bytes > maxDefinitionBytes) {
      break;
    }
  }
  return found;
}

function split(name: string) {
  const [resource = '', ...group] = name.split('.');
  return { resource, group: group.join('.') };
}

function definedBy(key: Uint8Array) {
  return split(keyText(key).replace(/.*\//s, ''));
}

/** Returns the directory of a CustomResourceDefinition, if a type is one of its names. */
export function definedDirectory(
  registry: string,
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
  type: string,
): readonly ResourceDirectory[] {
  const { resource, group } = definedBy(key);
  const wanted = split(type.toLowerCase());
  const spec = objectAt(decodeValue(key, value).object, 'spec');
  const names = [textAt(spec, 'names', 'kind')?.toLowerCase(), ...listAt(spec, 'names', 'shortNames')];
  const isMeant =
    parseObjectQuery(type).readings[0]?.isKindOf({ resource, group }) ||
    (names.includes(wanted.resource) && group.startsWith(wanted.group));
  return isMeant ? [customDirectory(registry, key, spec)] : [];
}

function customDirectory(registry: string, definition: Uint8Array, spec: JsonObject): ResourceDirectory {
  const { resource, group } = definedBy(definition);
  return { path: `${registry}/${group}/${resource}/`, isNamespaced: spec.scope !== 'Cluster' };
}

/**
 * Returns the directories of the custom resources whose definitions name a category, by group and name as kubectl lists
 * them. This reads all definitions.
 * @throws what the reader throws.
 */
export async function findCategoryDirectories(
  reader: KeyspaceReader,
  category: string,
  { signal }: CallOptions,
): Promise<readonly ResourceDirectory[]> {
  const found: ResourceDirectory[] = [];
  for (const registry of await usedRegistries(reader, { signal })) {
    const prefix = bytesFromText(`${registry}/${definitions}`);
    for await (const { keyValues } of walkValues(reader, [prefix], { signal, allowsMissingValues: true })) {
      for (const { key, value } of keyValues) {
        await yieldIfDue();
        const spec = objectAt(decodeValue(key, value).object, 'spec');
        if (listAt(spec, 'names', 'categories').includes(category)) {
          found.push(customDirectory(registry, key, spec));
        }
      }
    }
  }
  return found.sort((one, other) => (one.path < other.path ? -1 : 1));
}
