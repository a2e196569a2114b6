import { emptyBytes, latin1FromBytes, textFromBytes } from '../../../base/bytes';
import { BoundedMap, getOrCreate } from '../../../base/collections';
import { yieldIfDue } from '../../../base/eventLoop';
import type { ProviderCheck } from '../../../encryption/keyCandidates';
import { timeAt } from '../../../formats/json';
import { isBuiltInGroup } from '../../../kubernetes/manifests';
import { groupOfApiVersion } from '../../../kubernetes/objectKinds';
import { internalRecords, isResourceName, type ObjectKey, objectOfKey } from '../../../kubernetes/registryObjects';
import { resourceNameOf } from '../../../kubernetes/registryPath';
import type {
  FoundObjects,
  Leftover,
  LeftoverReason,
  LeftoverReport,
  TerminatingNamespace,
} from '../../leftoverReport';
import type { ValueSummary } from '../inspectSummaries';
import { isDirectlyIn } from '../isDirectlyIn';
import { IntegerSet } from './integerSet';
import { maxOwners, type ObjectDetails, type Owner, traits } from './objectFacts';

/** Objects that wait for the end of the read, some 300 bytes each. Those beyond that are not checked. */
const maxWaiting = 200_000;
/** Names or uids, some 50 bytes each. A keyspace with more of them is not one of Kubernetes, and has no leftovers. */
const maxKnown = 10_000_000;
/** Namespaces, some 3 KB each. */
const maxTerminating = 10_000;
/** A deletion that takes less time is under way. Milliseconds. */
const usualDeletion = 10 * 60_000;

const slash = 0x2f;
const definitionsResource = 'customresourcedefinitions.apiextensions.k8s.io';

/** What a key says about its object, except for the name. */
interface Place extends Pick<ObjectKey, 'namespace' | 'what'> {
  /** The key up to the name. */
  readonly prefix: Uint8Array;
  /** With its group. */
  readonly resource: string;
  readonly isInternal: boolean;
}

/** An object that may turn out to be a leftover at the end. */
interface Candidate extends StoredObject {
  readonly namespace: string | undefined;
}

/** An object with owners that have not been read yet. */
interface Dependent extends Omit<Candidate, 'key'> {
  /** In Latin-1, because a string has less overhead than an array. */
  readonly key: string;
  readonly owners: readonly Owner[];
}

interface Deleted extends Candidate {
  readonly finalizers: string;
  /** Milliseconds since 1970. */
  readonly since: number;
}

type CollectedLeftovers = Pick<LeftoverReport, 'leftovers' | 'terminating' | 'encrypted' | 'isEachChecked'>;

type Terminating = Pick<TerminatingNamespace, 'name' | 'key' | 'since' | 'finalizers' | 'messages' | 'isFinalized'>;

/**
 * Finds the leftovers of one cluster: remembers what exists, and which objects refer to something that has not been
 * read yet.
 */
export class LeftoverCollector {
  /** The beginnings of the uids of all objects. */
  private readonly uids = new IntegerSet();
  /** The names of objects whose uids are unknown. */
  private readonly unread = new Set<string>();
  private readonly namespaces = new Set<string>();
  private readonly nodes = new Set<string>();
  /**
   * The custom resources, and whether their objects are in namespaces. Undefined if the definition could not be read.
   */
  private readonly definitions = new Map<string, boolean | undefined>();
  /** The namespaces of known resources. In keys of other resources, that part can be something else. */
  private readonly usedNamespaces = new Set<string>();
  private readonly byNamespace = objectGroups();
  private readonly byCustomResource = objectGroups();
  private readonly versions = new Map<string, readonly string[]>();
  private readonly byVersion = new LeftoverGroups('versionGone');
  private readonly encrypted = new ObjectGroup('');
  private readonly found = new Map<LeftoverReason, LeftoverGroups>();
  /** The first Service with each address, until it is reported. */
  private readonly addresses = new Map<string, StoredObject | 'reported'>();
  private dependents: Dependent[] = [];
  private readonly deleted: Deleted[] = [];
  private readonly nodeLeases: (StoredObject & { readonly node: string })[] = [];
  private readonly terminating = new Map<string, Terminating>();
  /** The latest time that an object was created. Milliseconds since 1970. */
  private newest = 0;
  private uidsAtLastSearch = 0;
  private waitingAtNextSearch = 0;
  private hasForgotten = false;
  /** True if an object was not checked because of a limit. */
  private hasSkipped = false;
  /** Neighbors nearly always have the same directory, and often the same owners. */
  private lastPlace: Place | undefined;
  private lastDetails: { readonly text: string; readonly details: ObjectDetails } = { text: '', details: {} };

  /** @param registries The prefixes of the API server, without a trailing slash. */
  constructor(
    private readonly registries: readonly string[],
    private readonly hasProvider?: ProviderCheck,
  ) {}

  /** @param summary from `summarizeObject`. */
  add(key: Uint8Array, { numbers, text }: ValueSummary): void {
    const place = this.placeOf(key);
    if (place === undefined || place.isInternal) {
      return;
    }
    const { resource, namespace, what } = place;
    const bits = numbers[0] as number;
    const object = { key, resource, namespace };
    this.addPlace(place, object);
    if (bits & traits.locked) {
      this.encrypted.add(object);
    } else if (bits & traits.corrupted && (!(bits & traits.foreign) || isResourceName(resource))) {
      this.report('corrupted', '', object);
    } else if (bits & traits.plaintext && bits & traits.metadata && this.hasProvider?.(key, emptyBytes) === false) {
      this.report('undecryptable', 'identity', object);
    } else if (what === 'event' && !(bits & traits.leased)) {
      this.report('neverExpires', '', object);
    }
    if (!(bits & traits.metadata)) {
      this.remember(this.unread, nameOf(key));
      return;
    }
    if (bits & traits.uid) {
      this.remember(this.uids, numbers[1] as number);
    }
    this.newest = Math.max(this.newest, numbers[2] as number);
    if (text !== this.lastDetails.text) {
      this.lastDetails = { text, details: JSON.parse(text || '{}') };
    }
    const {
      owners,
      deletion,
      isClusterScoped,
      fullField,
      addresses = [],
      version,
      versions = [],
    } = this.lastDetails.details;
    for (const address of addresses) {
      this.addAddress(address, object);
    }
    if (what === 'namespace' && !deletion) {
      // Only the objects of a missing or terminating namespace are listed.
      this.byNamespace.get(nameOf(key)).dropKeys();
    }
    if (fullField !== undefined) {
      this.report('tooLarge', fullField, object);
    }
    if (resource === definitionsResource) {
      this.definitions.set(nameOf(key), !isClusterScoped);
      this.versions.set(nameOf(key), versions);
    } else if (what === 'customResource' && version !== undefined) {
      this.byVersion.add(version, object);
    }
    if (owners) {
      this.addDependent(object, owners);
    } else if (deletion && what !== 'namespace' && this.hasRoom(this.deleted.length)) {
      this.deleted.push({
        ...object,
        key: key.slice(),
        finalizers: deletion.cause,
        since: timeAt(deletion.since) ?? 0,
      });
    } else if (deletion && what === 'namespace' && this.hasRoom(this.terminating.size, maxTerminating)) {
      const { since, finalizers, messages, isFinalized } = deletion;
      this.terminating.set(nameOf(key), {
        name: nameOf(key),
        key: key.slice(),
        since,
        finalizers,
        messages,
        isFinalized,
      });
    }
  }

  /** @param time as in `LeftoverOptions`. */
  async result(time = this.newest): Promise<CollectedLeftovers> {
    const isStuck = (since: number) => time - since > usualDeletion;
    const waiting = new Map([...this.terminating.keys()].map(name => [name, new LeftoverGroups('stuckDeletion')]));
    for (const { finalizers, since, ...object } of this.deleted.filter(each => this.hasPlace(each))) {
      const inTerminating = waiting.get(object.namespace ?? '');
      if (inTerminating) {
        inTerminating.add(finalizers, object);
      } else if (isStuck(since)) {
        this.report('stuckDeletion', finalizers, object);
      }
    }
    const groups = new Set([...this.definitions.keys()].map(name => name.slice(name.indexOf('.') + 1)));
    for (const { owners, key, resource, namespace } of this.dependents) {
      await yieldIfDue();
      const object = !this.hasOwner(owners) && { key: keyFrom(key), resource, namespace };
      if (object && this.hasPlace(object) && owners.every(owner => isStoredHere(owner, groups))) {
        this.report('ownerGone', owners[0]?.kind ?? '', object);
      }
    }
    for (const { node, ...object } of this.nodeLeases) {
      if (!this.nodes.has(node)) {
        this.report('nodeGone', '', object);
      }
    }
    const byNamespace = this.byNamespace.values();
    const contents = new Map(byNamespace.map(group => [group.cause, group]));
    // Has objects of all namespaces without a group of their own. Their keys must not pass for those of one of them.
    const shared = { resource: '', count: contents.get('')?.found().count ?? 0, keys: [] };
    const leftovers = [
      ...leftoversOf(
        'namespaceGone',
        byNamespace.filter(({ cause }) => this.isGone(cause)),
      ),
      ...leftoversOf(
        'definitionGone',
        this.byCustomResource.values().filter(({ cause }) => cause !== '' && !this.definitions.has(cause)),
      ),
      ...this.byVersion.list().filter(group => this.lacksVersion(group)),
      ...[...this.found.values()].flatMap(each => each.list()),
    ];
    return {
      leftovers: this.hasForgotten ? [] : leftovers,
      terminating: [...this.terminating.values()].map(namespace => ({
        ...namespace,
        ...(contents.get(namespace.name)?.found() ?? shared),
        isStuck: isStuck(timeAt(namespace.since) ?? 0),
        waiting: waiting.get(namespace.name)?.list() ?? [],
      })),
      encrypted: this.encrypted.found(),
      isEachChecked: !this.hasForgotten && !this.hasSkipped && !this.hasSharedGroup(),
    };
  }

  /** Returns true if objects have gone into a group without a name, whose namespace or definition is not checked. */
  private hasSharedGroup(): boolean {
    return [this.byNamespace.values(), this.byCustomResource.values(), this.byVersion.list()].some(
      groups => groups.length > maxGroups,
    );
  }

  private lacksVersion({ resource, cause }: Leftover): boolean {
    const versions = this.versions.get(resource) ?? [];
    return cause !== '' && versions.length > 0 && !versions.includes(cause);
  }

  private isGone(namespace: string): boolean {
    return this.usedNamespaces.has(namespace) && !this.namespaces.has(namespace);
  }

  /**
   * Returns false for objects that are reported because their namespace or definition is gone, or that do not fit their
   * definition. What else is wrong with them does not matter then, and kubectl might take their names for those of
   * other objects.
   */
  private hasPlace({ key, resource, namespace }: Candidate): boolean {
    const isCustom = objectOfKey(key, this.registries)?.what === 'customResource';
    return (
      !(namespace !== undefined && this.isGone(namespace)) &&
      (!isCustom || this.definitions.get(resource) === (namespace !== undefined))
    );
  }

  /** Returns undefined for a key that no API server of this cluster keeps an object at. */
  private placeOf(key: Uint8Array): Place | undefined {
    const last = this.lastPlace;
    if (last && key.length > last.prefix.length && isDirectlyIn(key, last.prefix)) {
      return last;
    }
    const described = objectOfKey(key, this.registries);
    const place = described && {
      prefix: key.slice(0, key.lastIndexOf(slash) + 1),
      resource: resourceNameOf(described),
      namespace: described.namespace,
      what: described.what,
      isInternal: internalRecords.has(described.resource),
    };
    // In a directory such as `ranges`, the last part of a key can be a resource.
    this.lastPlace = place?.what === 'other' && place.namespace === undefined ? undefined : place;
    return place;
  }

  /** Remembers what a key alone proves. */
  private addPlace({ namespace, what }: Place, object: StoredObject): void {
    const { key, resource } = object;
    if (what === 'namespace') {
      this.remember(this.namespaces, nameOf(key));
    } else if (resource === 'nodes') {
      this.remember(this.nodes, nameOf(key));
    } else if (resource === definitionsResource) {
      this.definitions.set(nameOf(key), undefined);
    } else if (what === 'customResource') {
      this.byCustomResource.get(resource).add(object);
    }
    if (namespace !== undefined) {
      this.byNamespace.get(namespace).add(object);
      if (what !== 'other') {
        this.remember(this.usedNamespaces, namespace);
      }
    }
    if (what === 'lease' && namespace === 'kube-node-lease' && this.hasRoom(this.nodeLeases.length)) {
      this.nodeLeases.push({ key: key.slice(), resource, node: nameOf(key) });
    }
  }

  private addAddress(address: string, { key, resource }: StoredObject): void {
    const first = this.addresses.get(address);
    if (first === undefined) {
      if (this.hasRoom(this.addresses.size)) {
        this.addresses.set(address, { key: key.slice(), resource });
      }
      return;
    }
    if (first !== 'reported') {
      this.report('sharedAddress', address, first);
      this.addresses.set(address, 'reported');
    }
    this.report('sharedAddress', address, { key, resource });
  }

  private addDependent({ key, resource, namespace }: Candidate, owners: readonly Owner[]): void {
    if (this.hasOwner(owners) || !this.hasRoom(owners.length - 1, maxOwners)) {
      return;
    }
    // A full list that stays full would otherwise be searched again for each object.
    if (
      this.dependents.length >= this.waitingAtNextSearch &&
      this.uids.size >= this.uidsAtLastSearch + maxWaiting / 20
    ) {
      this.uidsAtLastSearch = this.uids.size;
      this.forgetOwned();
    }
    if (this.hasRoom(this.dependents.length)) {
      this.dependents.push({ key: latin1FromBytes(key), resource, namespace, owners });
    }
  }

  private hasRoom(count: number, max = maxWaiting): boolean {
    this.hasSkipped ||= count >= max;
    return count < max;
  }

  private remember<T>(known: { readonly size: number; add(value: T): void }, value: T): void {
    if (known.size < maxKnown) {
      known.add(value);
    } else {
      this.hasForgotten = true;
    }
  }

  private forgetOwned(): void {
    this.dependents = this.dependents.filter(({ owners }) => !this.hasOwner(owners));
    this.waitingAtNextSearch = Math.min(maxWaiting, 2 * this.dependents.length);
  }

  /** The garbage collector keeps an object as long as one of its owners exists. */
  private hasOwner(owners: readonly Owner[]): boolean {
    return owners.some(({ uid, name }) => this.uids.has(uid) || this.unread.has(name));
  }

  private report(reason: LeftoverReason, cause: string, object: StoredObject): void {
    getOrCreate(this.found, reason, () => new LeftoverGroups(reason)).add(cause, object);
  }
}

function keyFrom(latin1: string): Uint8Array {
  return new Uint8Array(Buffer.from(latin1, 'latin1'));
}

function nameOf(key: Uint8Array): string {
  return textFromBytes(key.subarray(key.lastIndexOf(slash) + 1)) ?? '';
}

function leftoversOf(reason: LeftoverReason, groups: readonly ObjectGroup[]): readonly Leftover[] {
  return groups.map(group => ({ reason, cause: group.cause, ...group.found() }));
}

/**
 * Returns false for owners that an aggregated API server can keep elsewhere.
 * @param groups those of the custom resources.
 */
function isStoredHere({ apiVersion }: Owner, groups: ReadonlySet<string>): boolean {
  const group = groupOfApiVersion(apiVersion);
  return isBuiltInGroup(group) || groups.has(group);
}

/** The keys that a group keeps. A cluster can have ten thousand namespaces, and each is a group until the end. */
const maxKeys = 50;
const maxGroups = 50_000;

export interface StoredObject {
  readonly key: Uint8Array;
  readonly resource: string;
}

/** Counts objects and keeps the first of their keys. */
export class ObjectGroup {
  private resource = '';
  private count = 0;
  /** As in {@link Dependent}. */
  private keys: string[] | undefined = [];

  constructor(readonly cause: string) {}

  add({ key, resource }: StoredObject): void {
    this.resource = this.count === 0 || this.resource === resource ? resource : '';
    this.count++;
    if (this.keys && this.keys.length < maxKeys) {
      this.keys.push(latin1FromBytes(key));
    }
  }

  /** From now on, objects are only counted. */
  dropKeys(): void {
    this.keys = undefined;
  }

  found(): FoundObjects {
    const { resource, count, keys = [] } = this;
    return { resource, count, keys: keys.map(keyFrom) };
  }
}

/** Creates groups by name. After many, all others share one without a name. */
export function objectGroups(): BoundedMap<ObjectGroup> {
  return new BoundedMap(maxGroups, name => new ObjectGroup(name), '');
}

/** Leftovers for the same reason, by resource and cause. */
export class LeftoverGroups {
  private readonly groups = new BoundedMap(maxGroups, id => new ObjectGroup(id.slice(id.indexOf(' ') + 1)), '');

  constructor(private readonly reason: LeftoverReason) {}

  add(cause: string, object: StoredObject): void {
    this.groups.get(`${object.resource} ${cause}`).add(object);
  }

  list(): readonly Leftover[] {
    return leftoversOf(this.reason, this.groups.values());
  }
}
