/** Finds the resources and prefixes that an audit can cover. */

import { bytesFromText } from '../base/bytes';
import { mapAtOnce } from '../base/concurrency';
import { prefixRange } from '../base/keyRange';
import type { CallOptions } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import type { LevelChild } from '../keyspace/levelChild';
import { readRangesInBatches } from '../keyspace/limitedReader';
import { listLevel } from '../keyspace/listLevel';
import { describeGroupedKey } from '../kubernetes/registryObjects';
import type { Registries } from '../kubernetes/registryPath';
import { registryPrefixes, resourceNameOf } from '../kubernetes/registryPath';

/** A resource that can be audited: a directory below a registry prefix. */
export interface AuditableResource {
  /** The name as kubectl prints it: `secrets`, `widgets.lab.example.com`. */
  readonly name: string;
  readonly prefix: Uint8Array;
  /** The number of keys below the prefix. */
  readonly count: number;
  readonly isCustom: boolean;
  /** The prefix under which its API server stores all objects. */
  readonly registry: string;
}

/** The resources that can be audited, as far as they were listed. */
export interface StoredResources {
  /** In key order. */
  readonly resources: readonly AuditableResource[];
  /** The registries below which there are keys. */
  readonly registries: Registries;
  /** False if there are more resources. */
  readonly isComplete: boolean;
}

/**
 * The maximum number of resources and API groups per level. A cluster has about 100, plus those of custom resources.
 */
const maxChildren = 2000;
/** The maximum number of API groups of custom resources whose directories are listed, one level each. */
const maxGroups = 200;
const groupsAtOnce = 8;

/**
 * Lists the resources that have objects below the registries.
 * @throws Any error of the reader.
 */
export async function findResources(reader: KeyspaceReader, registries: Registries): Promise<StoredResources> {
  const resources: AuditableResource[] = [];
  const used: string[] = [];
  let isComplete = true;
  let groups = 0;
  for (const registry of registries.found) {
    const { children, next } = await listLevel(reader, bytesFromText(`${registry}/`), { limit: maxChildren });
    isComplete &&= next === undefined;
    if (children.length > 0) {
      used.push(registry);
    }
    const resourcesIn = async ({ key, count }: LevelChild) => {
      const resource = resourceOf(key, count, registry);
      if (resource) {
        return [resource];
      }
      // The directory of an API group has its resources one level below.
      const level = groups++ < maxGroups ? await listLevel(reader, key, { limit: maxChildren }) : undefined;
      isComplete &&= level !== undefined && level.next === undefined;
      const directories = level?.children.filter(({ isLeaf }) => !isLeaf) ?? [];
      return directories.flatMap(child => resourceOf(child.key, child.count, registry) ?? []);
    };
    for (const found of await mapAtOnce(
      children.filter(({ isLeaf }) => !isLeaf),
      groupsAtOnce,
      resourcesIn,
    )) {
      resources.push(...found);
    }
  }
  return { resources, registries: { ...registries, found: used }, isComplete };
}

/** Returns those of some prefixes of API servers below which there are keys. @throws Any error of the reader. */
export async function registriesWithKeys(
  reader: KeyspaceReader,
  registries: readonly string[],
  options?: CallOptions,
): Promise<readonly string[]> {
  const requests = registries.map(registry => ({ ...prefixRange(bytesFromText(`${registry}/`)), countOnly: true }));
  const results = await readRangesInBatches(reader, requests, options);
  return registries.filter((_, index) => results[index]?.count);
}

/** Returns the resource of a directory, or undefined for the directory of an API group. */
function resourceOf(prefix: Uint8Array, count: number, registry: string): AuditableResource | undefined {
  const described = describeGroupedKey(prefix, [registry]);
  if (described === undefined || described.resource === '') {
    return undefined;
  }
  const isCustom = described.what === 'customResource';
  return { name: resourceNameOf(described), prefix, count, isCustom, registry };
}

/** Returns the prefixes of all Secrets, one per registry prefix. */
export function secretsPrefixes(registries: readonly string[] = registryPrefixes): readonly Uint8Array[] {
  return registries.map(registry => bytesFromText(`${registry}/secrets/`));
}
