/** Counts the stored objects by API version, and finds those that a release of Kubernetes no longer serves. */

import { BoundedMap, groupBy } from '../base/collections';
import type { KeyValue } from '../base/keyValue';
import type { JsonObject } from '../formats/json';
import { listAt, objectAt, objectsAt } from '../formats/json';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { describeStoredKey } from '../kubernetes/registryObjects';
import type { EtcdPrefixes, RegistryKey } from '../kubernetes/registryPath';
import { describeRegistryKey, resourceNameOf } from '../kubernetes/registryPath';
import { decodeValue } from '../values/decodeValue';
import type { Inspection, InspectionReadOptions } from './inspect';
import type { SummaryCollector, ValueSummary } from './internal/inspectSummaries';
import { inspectSummaries } from './internal/inspectSummaries';
import { isDirectlyIn } from './internal/isDirectlyIn';
import type { StoredType } from './internal/versions/storedType';
import { storedType } from './internal/versions/storedType';
import type { Removal } from './kubernetesReleases';
import { findApiRemoval, minorRelease } from './kubernetesReleases';

/** The objects of a resource that are stored in one API version. */
export interface StoredVersion extends StoredType, Partial<Removal> {
  readonly count: number;
  /** The first of their keys. */
  readonly keys: readonly Uint8Array[];
}

export interface StoredResource {
  /** As kubectl prints it: `secrets`, `ingresses.networking.k8s.io`. */
  readonly resource: string;
  /** The version with the most objects first. */
  readonly versions: readonly StoredVersion[];
  /** Objects without a readable API version, and those that are encrypted with an unknown key. */
  readonly unknown: { readonly count: number; readonly keys: readonly Uint8Array[] };
}

/** A custom resource whose stored objects and definition do not agree, or whose definition can be tidied up. */
export interface CustomResourceVersions {
  readonly resource: string;
  readonly definition: Definition;
  /** API versions of stored objects that the definition no longer has: the API server cannot read these objects. */
  readonly undefinedVersions: readonly string[];
  /**
   * API versions of stored objects that the definition has, but no longer serves. They must be rewritten before it
   * loses them.
   */
  readonly unservedVersions: readonly string[];
  /** Entries of `status.storedVersions` that no object has any more. They can be removed from the list. */
  readonly unusedVersions: readonly string[];
}

export interface StoredVersions extends Inspection {
  /** The target release, such as `1.37`. */
  readonly release: string;
  /** By name. */
  readonly resources: readonly StoredResource[];
  /** Only those that need attention. */
  readonly customResources: readonly CustomResourceVersions[];
  /** Set if some custom resources were not compared with their definitions, which are too many or unreadable. */
  readonly hasUncompared?: true;
}

export interface StoredVersionsOptions extends InspectionReadOptions {
  /** The Kubernetes release to check for, such as `1.37`. */
  readonly release: string;
}

/** The maximum number of keys of a version that are kept. */
const maxKeys = 100;
/** Kubernetes has about 80 resources. A cluster can have thousands of custom resources. */
const maxResources = 5000;
const maxVersions = 50;
const maxDefinitions = 5000;

/**
 * Counts the stored objects of all resources by API version, and compares them with what a Kubernetes release serves.
 * @throws EtcdscopeError `configuration.invalid` for something that is no release, and as `inspect` does.
 */
export async function storedVersions(
  reader: KeyspaceReader,
  { release, decrypt, ...options }: StoredVersionsOptions,
): Promise<StoredVersions> {
  const minor = minorRelease(release);
  const collector = new VersionCollector(reader.etcdPrefixes);
  const inspection = await inspectSummaries(reader, collector, {
    ...options,
    // Secrets are many, and their version is known by their key.
    ...(decrypt && {
      decrypt: async each => (isKnownByKey(each.key, reader.etcdPrefixes) ? undefined : decrypt(each)),
    }),
  });
  return { ...inspection, release: `1.${minor}`, ...collector.result(minor, inspection) };
}

class VersionTally {
  count = 0;
  readonly keys: Uint8Array[] = [];

  constructor(readonly type: StoredType) {}

  add(key: Uint8Array): void {
    this.count++;
    if (this.keys.length < maxKeys) {
      // The key shares the memory of its page.
      this.keys.push(key.slice());
    }
  }
}

interface ResourceTally {
  readonly name: string;
  /** By API version and kind. */
  readonly versions: BoundedMap<VersionTally>;
  readonly unknown: VersionTally;
}

interface Directory {
  /** With its last slash. */
  readonly prefix: Uint8Array;
  readonly described: RegistryKey;
  readonly tally: ResourceTally;
}

const slash = 0x2f;

const otherVersions = 'other versions';
const otherResources = 'other resources';

/** The text of a summary, as JSON. Empty if the value has no readable type. */
type ValueFacts = StoredType & { readonly definition?: Omit<Definition, 'key'> };
const locked: ValueSummary = { numbers: [1], text: '' };
const withoutType: ValueSummary = { numbers: [0], text: '' };

/** Counts objects by resource and API version. Keeps no values. */
class VersionCollector implements SummaryCollector {
  readonly takesAnyOrder = true;
  private readonly resources = new BoundedMap<ResourceTally>(maxResources, newTally, otherResources);

  private readonly definitions: Definition[] = [];
  private hasSkippedDefinition = false;
  /** Neighbors nearly always have the same directory and the same type. */
  private lastDirectory: Directory | undefined;
  private lastSummary = { apiVersion: '', kind: '', summary: withoutType };
  private lastFacts: { readonly text: string; readonly facts?: ValueFacts; readonly id?: string } = { text: '' };

  constructor(private readonly etcdPrefixes: EtcdPrefixes) {}

  summarize({ key }: KeyValue, plaintext: Uint8Array | undefined): ValueSummary {
    const type = plaintext && storedType(plaintext);
    if (!plaintext || !type) {
      return plaintext ? withoutType : locked;
    }
    const { apiVersion, kind } = type;
    if (kind === 'CustomResourceDefinition') {
      return summaryOf({ ...type, definition: definitionFrom(key, plaintext) });
    }
    if (apiVersion !== this.lastSummary.apiVersion || kind !== this.lastSummary.kind) {
      this.lastSummary = { apiVersion, kind, summary: summaryOf(type) };
    }
    return this.lastSummary.summary;
  }

  add(key: Uint8Array, { numbers, text }: ValueSummary): void {
    const directory = this.directoryOf(key);
    if (directory === undefined) {
      return;
    }
    const { described, tally } = directory;
    const { versions, unknown } = tally;
    if (text !== this.lastFacts.text) {
      const facts: ValueFacts | undefined = text === '' ? undefined : JSON.parse(text);
      this.lastFacts = { text, facts, id: facts && idOf(facts) };
    }
    const isUnread = numbers[0] === locked.numbers[0];
    const type: ValueFacts | undefined = isUnread ? typeByKey(described) : this.lastFacts.facts;
    if (type === undefined) {
      unknown.add(key);
      return;
    }
    const version = versions.get(this.lastFacts.id ?? idOf(type));
    if (version.type.apiVersion === type.apiVersion) {
      version.add(key);
    } else {
      // Beyond the maximum number of versions, nothing is known about them.
      unknown.add(key);
    }
    const { definition } = type;
    if (described.resource !== 'customresourcedefinitions') {
      return;
    }
    if (definition && this.definitions.length < maxDefinitions) {
      this.definitions.push({ key: key.slice(), ...definition });
    } else {
      this.hasSkippedDefinition = true;
    }
  }

  /**
   * Describing a key takes longer than everything else here, and all keys of a directory are objects of the same
   * resource.
   */
  private directoryOf(key: Uint8Array): Directory | undefined {
    const last = this.lastDirectory;
    if (last && isDirectlyIn(key, last.prefix)) {
      return last;
    }
    const described = describeRegistryKey(key, this.etcdPrefixes) ?? describeStoredKey(key, this.etcdPrefixes);
    const found = described && {
      prefix: key.slice(0, key.lastIndexOf(slash) + 1),
      described,
      tally: this.resources.get(resourceNameOf(described)),
    };
    // A key without a name is a single record, whose resource is in its last part.
    this.lastDirectory = described?.name === undefined ? undefined : found;
    return found;
  }

  result(
    release: number,
    inspection: Inspection,
  ): Pick<StoredVersions, 'resources' | 'customResources' | 'hasUncompared'> {
    const tallies = [...this.resources.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    const resources = tallies.map(({ name, versions, unknown }) => ({
      resource: name,
      versions: versions
        .values()
        .filter(({ count }) => count > 0)
        .toSorted((a, b) => b.count - a.count)
        .map(({ type, count, keys }) => ({ ...type, count, keys, ...findApiRemoval(type, release) })),
      unknown: { count: unknown.count, keys: unknown.keys },
    }));
    const byName = new Map(resources.map(resource => [resource.resource, resource]));
    const definitions = groupBy(this.definitions, ({ plural, group }) => `${plural}.${group}`);
    const isComplete = inspection.isAtOneRevision && !inspection.isIncomplete && !byName.has(otherResources);
    return {
      resources,
      ...((this.hasSkippedDefinition || byName.has(otherResources)) && { hasUncompared: true }),
      customResources: [...definitions]
        .map(([resource, own]) => comparedWith(own, { resource, stored: byName.get(resource), isComplete }))
        .filter(
          ({ undefinedVersions, unservedVersions, unusedVersions }) =>
            undefinedVersions.length + unservedVersions.length + unusedVersions.length > 0,
        ),
    };
  }
}

function summaryOf(facts: ValueFacts): ValueSummary {
  return { ...withoutType, text: JSON.stringify(facts) };
}

function idOf({ apiVersion, kind }: StoredType): string {
  return `${apiVersion} ${kind}`;
}

function newTally(name: string): ResourceTally {
  return {
    name,
    versions: new BoundedMap(
      maxVersions,
      type => {
        const [apiVersion = '', kind = ''] = type.split(' ');
        return new VersionTally({ apiVersion, kind });
      },
      otherVersions,
    ),
    unknown: new VersionTally({ apiVersion: '', kind: '' }),
  };
}

/** The kinds of the core group that are usually encrypted. The group has never had a version other than v1. */
const coreKinds: Readonly<Record<string, string>> = { secrets: 'Secret', configmaps: 'ConfigMap' };

function isKnownByKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  const described = describeRegistryKey(key, etcdPrefixes);
  return described !== undefined && typeByKey(described) !== undefined;
}

function typeByKey({ resource, group }: RegistryKey): StoredType | undefined {
  const kind = group === undefined ? coreKinds[resource] : undefined;
  return kind === undefined ? undefined : { apiVersion: 'v1', kind };
}

interface Compared {
  readonly resource: string;
  readonly stored: StoredResource | undefined;
  /** True if no object can have been missed. */
  readonly isComplete: boolean;
}

/** @param definitions Several API servers in one etcd can each have their own definition of a resource. */
function comparedWith(
  definitions: readonly Definition[],
  { resource, stored, isComplete }: Compared,
): CustomResourceVersions {
  const definition = definitions[0] as Definition;
  const apiVersionOf = (name: string) => `${definition.group}/${name}`;
  const found = new Set(stored?.versions.map(({ apiVersion }) => apiVersion));
  const known = definitions.flatMap(({ versions }) => versions);
  const definedAs = (apiVersion: string) => known.filter(({ name }) => apiVersionOf(name) === apiVersion);
  // An entry may only go if no object can have that version: all were read, at one revision, and each has a readable
  // version.
  const isCertain = isComplete && definitions.length === 1 && !stored?.unknown.count;
  return {
    resource,
    definition,
    undefinedVersions: [...found].filter(version => definedAs(version).length === 0),
    unservedVersions: [...found].filter(version => {
      const defined = definedAs(version);
      return defined.length > 0 && defined.every(({ isServed }) => !isServed);
    }),
    unusedVersions: isCertain
      ? definition.storedVersions.filter(
          name => !found.has(apiVersionOf(name)) && !definedAs(apiVersionOf(name)).some(({ isStored }) => isStored),
        )
      : [],
  };
}

/** A version of a custom resource in its definition. */
export interface DefinedVersion {
  readonly name: string;
  readonly isServed: boolean;
  readonly isStored: boolean;
}

/** What a CustomResourceDefinition says about the versions of its objects. */
export interface Definition {
  /** Its own key in etcd. */
  readonly key: Uint8Array;
  readonly group: string;
  /** The name of the resource in keys, such as `widgets`. */
  readonly plural: string;
  readonly versions: readonly DefinedVersion[];
  /** `status.storedVersions`: the versions in which objects may still be stored, according to the API server. */
  readonly storedVersions: readonly string[];
}

/** Returns undefined for a value that is no readable definition. */
function definitionFrom(key: Uint8Array, value: Uint8Array): Omit<Definition, 'key'> | undefined {
  const { object } = decodeValue(key, value);
  const spec = objectAt(object, 'spec');
  const names = objectAt(spec, 'names');
  const { group } = spec;
  if (typeof group !== 'string' || typeof names.plural !== 'string') {
    return undefined;
  }
  return {
    group,
    plural: names.plural,
    versions: readDefinedVersions(spec),
    storedVersions: listAt(object, 'status', 'storedVersions').filter(name => typeof name === 'string'),
  };
}

function readDefinedVersions({ versions, version }: JsonObject): readonly DefinedVersion[] {
  const listed = objectsAt(versions);
  if (listed.length > 0) {
    return listed.map(({ name, served, storage }) => ({
      name: typeof name === 'string' ? name : '',
      isServed: served === true,
      isStored: storage === true,
    }));
  }
  // apiextensions.k8s.io/v1beta1 allowed a single version without a list.
  return typeof version === 'string' ? [{ name: version, isServed: true, isStored: true }] : [];
}
