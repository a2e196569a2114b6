/**
 * Decides how deleted Kubernetes objects return so that they stay. The garbage collector remembers the uids of deleted
 * owners until kube-controller-manager restarts, and deletes whatever names one of them as its only owner
 * (k8s.io/kubernetes, pkg/controller/garbagecollector, absentOwnerCache). Other controllers create what they miss
 * within milliseconds: a StatefulSet without its claims gets new, empty volumes.
 */

import { randomUUID } from 'node:crypto';
import { bytesFromText } from '../../base/bytes';
import { batchesOf, getOrCreate } from '../../base/collections';
import { prefixRange } from '../../base/keyRange';
import type { CallOptions } from '../../base/keyValue';
import type { KeyspaceReader } from '../../keyspace/keyspaceReader';
import { keysPerTransaction } from '../../keyspace/keyspaceReader';
import { keyText } from '../../keyspace/keyText';
import { groupOfApiVersion, type ObjectName, placesOfKind } from '../../kubernetes/objectKinds';
import { placeOfStoredKey, type StoredPlace } from '../../kubernetes/registryObjects';
import { withCurrentStates } from '../../writes/changePlan';
import { type ObjectLinks, type OwnerLink, readObjectLinks } from '../../writes/objectLinks';
import { publishedNames } from '../returningObject';

/** A key that is to be written with its former value. */
export interface ReturningKey {
  readonly key: Uint8Array;
  /** From the former value; see {@link readObjectLinks}. */
  readonly links: ObjectLinks;
  /** True if the key exists now, and would be overwritten. */
  readonly exists: boolean;
}

export interface ReturnPlan<T> {
  /** The uids to write, by the former ones. */
  readonly uids: ReadonlyMap<string, string>;
  /**
   * In the order in which they must be written. The keys of one part belong into one transaction, as far as it has room
   * for them.
   */
  readonly parts: readonly (readonly T[])[];
  /** Not to be written: their controllers create them again, such as the Pods of a Deployment. */
  readonly recreated: readonly T[];
  /**
   * Not to be written: none of their owners exists, or their namespace is being deleted, so that Kubernetes would
   * delete them again.
   */
  readonly ownerless: readonly T[];
  /** True if a namespace of the keys is being deleted, and does not return itself. */
  readonly hasEndingNamespace: boolean;
}

/**
 * Whose uid others name that do not return with them: a volume that of its claim, a signed token that of its service
 * account.
 */
const keepTheirUid: ReadonlySet<string> = new Set(['persistentvolumeclaims', 'serviceaccounts']);

/** Whose objects come and go with their controller. */
const replaceable: ReadonlySet<string> = new Set(['pods', 'endpointslices']);

/**
 * Which a controller deletes when there are too many. If it still exists, it has deleted these, or creates them again.
 */
const limited: ReadonlySet<string> = new Set(['jobs', 'replicasets', 'controllerrevisions']);

/**
 * By resource, the directory of the objects that its controller creates, with names that begin with that of their
 * owner.
 */
const dependents: ReadonlyMap<string, string> = new Map([
  ['deployments', 'replicasets'],
  ['replicasets', 'pods'],
  ['replicationcontrollers', 'pods'],
  ['statefulsets', 'pods'],
  ['daemonsets', 'pods'],
  ['jobs', 'pods'],
  ['cronjobs', 'jobs'],
  ['services', 'endpointslices'],
]);

/** Maximum number of objects with a fitting name to read for each owner. */
const maxDependents = 8;

interface Item<T> {
  readonly given: T;
  readonly place: StoredPlace | undefined;
}

/**
 * Plans the return of keys with their former values. Keys that are no objects of an API server come first, in the given
 * order.
 * @param target The cluster that they return to, as it is now.
 * @throws {EtcdscopeError} whatever the reader throws.
 */
export async function planReturn<T extends ReturningKey>(
  target: KeyspaceReader,
  keys: readonly T[],
  options: CallOptions = {},
): Promise<ReturnPlan<T>> {
  const items = keys.map(given => ({ given, place: placeOfStoredKey(given.key, target.etcdPrefixes) }));
  const ofUid = new Map(items.flatMap(item => (item.given.links.uid ? [[item.given.links.uid, item] as const] : [])));
  const owners = await findOwners(target, items, ofUid, options);
  const uids = new Map([...owners.uids, ...(await newUids(target, items, options))]);
  const ending = await endingNamespaces(target, items, options);
  const fates = new Map<Item<T>, Fate>();
  const ownerOf = ({ uid }: OwnerLink) => ofUid.get(uid);
  // Of owners that name each other in a circle, the first one returns.
  const fateOf = (owner: Item<T>) => fates.get(owner) ?? 'returns';
  for (const item of ownersFirst(items, ownerOf)) {
    const isEnding = !item.given.exists && ending.has(namespaceKey(item) ?? '');
    const fate = decide(item, owners, ownerOf, fateOf);
    fates.set(item, isEnding && fate === 'returns' ? 'ownerless' : fate);
  }
  const withFate = (fate: Fate) => items.filter(item => fates.get(item) === fate);
  return {
    uids,
    parts: partsOf(withFate('returns'), ofUid),
    recreated: withFate('recreated').map(({ given }) => given),
    ownerless: withFate('ownerless').map(({ given }) => given),
    hasEndingNamespace: ending.size > 0,
  };
}

/** Returns items behind their owners. Without recursion, because a chain of owners can be as long as the list. */
function ownersFirst<T extends ReturningKey>(
  items: readonly Item<T>[],
  ownerOf: (link: OwnerLink) => Item<T> | undefined,
): readonly Item<T>[] {
  const sorted = new Set<Item<T>>();
  const entered = new Set<Item<T>>();
  for (const item of items) {
    const path = [item];
    for (let last = path.at(-1); last; last = path.at(-1)) {
      const waiting = entered.has(last) ? [] : last.given.links.owners.flatMap(link => ownerOf(link) ?? []);
      entered.add(last);
      const next = waiting.filter(owner => !entered.has(owner));
      if (next.length === 0) {
        sorted.add(last);
        path.pop();
      }
      path.push(...next);
    }
  }
  return [...sorted];
}

function namespaceKey<T>({ place }: Item<T>): string | undefined {
  return place?.described.namespace === undefined
    ? undefined
    : `${place.prefix}/namespaces/${place.described.namespace}`;
}

/** Returns the keys of namespaces that are being deleted, and do not return themselves. */
async function endingNamespaces<T extends ReturningKey>(
  target: KeyspaceReader,
  items: readonly Item<T>[],
  options: CallOptions,
): Promise<ReadonlySet<string>> {
  const keys = new Set(items.flatMap(item => namespaceKey(item) ?? []));
  for (const { given } of items) {
    keys.delete(keyText(given.key));
  }
  const found = await readLinks(target, [...keys].map(bytesFromText), options);
  return new Set([...found].flatMap(([key, { isTerminating }]) => (isTerminating ? [key] : [])));
}

type Fate = 'returns' | 'recreated' | 'ownerless';

/** The owners that do not return themselves, by their former uids. */
interface OtherOwners {
  /** The new uids of those that exist again. */
  readonly uids: ReadonlyMap<string, string>;
  readonly absent: ReadonlySet<string>;
  /** A later object with the name of such an owner returns. */
  readonly replaced: ReadonlySet<string>;
}

function decide<T extends ReturningKey>(
  { given: { links, exists }, place }: Item<T>,
  { absent, replaced }: OtherOwners,
  ownerOf: (link: OwnerLink) => Item<T> | undefined,
  fateOf: (item: Item<T>) => Fate,
): Fate {
  const { resource = '', name = '' } = place?.described ?? {};
  const controller = links.owners.find(({ isController }) => isController);
  const fateOfOwner = (link: OwnerLink): Fate => {
    const owner = ownerOf(link);
    if (owner) {
      return fateOf(owner);
    }
    return absent.has(link.uid) ? 'ownerless' : 'returns';
  };
  if (controller && replaceable.has(resource) && replaced.has(controller.uid)) {
    return 'recreated';
  }
  const isKept = links.hasMoreOwners || links.owners.some(link => fateOfOwner(link) !== 'ownerless');
  if (!exists && links.owners.length > 0 && !isKept) {
    return 'ownerless';
  }
  const isRecreated =
    (controller && (replaceable.has(resource) || fateOfOwner(controller) === 'recreated')) ||
    (controller && !exists && limited.has(resource) && !ownerOf(controller)) ||
    (links.isManaged && (resource === 'endpoints' || resource === 'endpointslices')) ||
    (resource === 'configmaps' && publishedNames.has(name));
  return isRecreated ? 'recreated' : 'returns';
}

/** Looks for the owners that do not return themselves: they may exist, also with a new uid. */
async function findOwners<T extends ReturningKey>(
  target: KeyspaceReader,
  items: readonly Item<T>[],
  ofUid: ReadonlyMap<string, Item<T>>,
  options: CallOptions,
): Promise<OtherOwners> {
  const returning = new Set(items.map(({ given }) => keyText(given.key)));
  const wanted = new Map<string, { readonly keys: readonly Uint8Array[]; readonly isGuess: boolean }>();
  for (const { given, place } of items) {
    for (const owner of place ? given.links.owners : []) {
      if (!ofUid.has(owner.uid) && !wanted.has(owner.uid)) {
        wanted.set(owner.uid, keysOfOwner(owner, place as StoredPlace));
      }
    }
  }
  const found = await readLinks(
    target,
    [...wanted.values()].flatMap(({ keys }) => keys),
    options,
  );
  const uids = new Map<string, string>();
  const absent = new Set<string>();
  const replaced = new Set<string>();
  for (const [uid, { keys, isGuess }] of wanted) {
    if (keys.some(key => returning.has(keyText(key)))) {
      replaced.add(uid);
    }
    const links = keys.map(key => found.get(keyText(key))).find(Boolean);
    if (links?.uid !== undefined && links.uid !== uid) {
      uids.set(uid, links.uid);
    } else if (!links && !isGuess) {
      absent.add(uid);
    }
  }
  return { uids, absent, replaced };
}

/** Returns the keys at which an owner of an object can be. */
export function keysOfOwner({ apiVersion, kind, name }: OwnerLink, { prefix, described }: StoredPlace) {
  const group = groupOfApiVersion(apiVersion);
  const meant: ObjectName = { kind, group, name, namespace: described.namespace };
  const { paths, isGuess } = placesOfKind(meant);
  return { keys: paths.map(path => bytesFromText(`${prefix}/${path}`)), isGuess };
}

/**
 * Returns the uids that returning objects get: that of the object they overwrite, or a new one that nobody has deleted.
 */
async function newUids<T extends ReturningKey>(
  target: KeyspaceReader,
  items: readonly Item<T>[],
  options: CallOptions,
): Promise<ReadonlyMap<string, string>> {
  const objects = items.filter(({ given, place }) => place && given.links.uid !== undefined);
  const existing = objects.filter(({ given }) => given.exists);
  const current = await readLinks(
    target,
    existing.map(({ given }) => given.key),
    options,
  );
  const uids = new Map<string, string>();
  for (const { given } of existing) {
    const uid = current.get(keyText(given.key))?.uid;
    if (uid !== undefined && uid !== given.links.uid) {
      uids.set(given.links.uid as string, uid);
    }
  }
  const created = objects.filter(
    ({ given, place }) =>
      !given.exists && !given.links.isEncrypted && !keepTheirUid.has(place?.described.resource ?? ''),
  );
  const owned = await uidsWithDependents(target, created, options);
  for (const { given } of created) {
    if (!owned.has(given.links.uid as string)) {
      uids.set(given.links.uid as string, randomUUID());
    }
  }
  return uids;
}

/**
 * Returns the former uids that existing objects still name as their owner. That is so if no controller has run since
 * the deletion. With a new uid, the running Pods of a Deployment would be replaced.
 */
async function uidsWithDependents<T extends ReturningKey>(
  target: KeyspaceReader,
  created: readonly Item<T>[],
  options: CallOptions,
): Promise<ReadonlySet<string>> {
  const ranges = created.flatMap(({ place }) => {
    const { prefix, described } = place as StoredPlace;
    const directory = dependents.get(described.resource);
    return directory === undefined
      ? []
      : [prefixRange(bytesFromText(`${prefix}/${directory}/${described.namespace}/${described.name}-`))];
  });
  const named = new Set<string>();
  for (const part of batchesOf(ranges, keysPerTransaction)) {
    const results = await target.ranges(
      part.map(range => ({ ...range, limit: maxDependents })),
      options,
    );
    for (const { value } of results.flatMap(({ keyValues }) => keyValues)) {
      for (const { uid } of readObjectLinks(value).owners) {
        named.add(uid);
      }
    }
  }
  return named;
}

async function readLinks(
  target: KeyspaceReader,
  keys: readonly Uint8Array[],
  options: CallOptions,
): Promise<ReadonlyMap<string, ObjectLinks>> {
  const found = new Map<string, ObjectLinks>();
  const requests = keys.map(key => ({ key }));
  for await (const [{ key }, state] of withCurrentStates(target, requests, options)) {
    if (state) {
      found.set(keyText(key), readObjectLinks(state.value));
    }
  }
  return found;
}

/**
 * The order of parts. Whatever a workload uses must exist before its controller acts. Volumes are last: Kubernetes
 * deletes one whose claim does not exist, with its data if that is its reclaim policy
 * (pkg/controller/volume/persistentvolume, syncVolume). A claim waits for its volume. A quota counts what exists when
 * it returns; what is written to etcd later is missing for up to five minutes (pkg/controller/resourcequota). An
 * autoscaler reports an error if its workload does not exist.
 */
const stages = [
  'other',
  'definition',
  'namespace',
  'cluster',
  'account',
  'independent',
  'owned',
  'customResource',
  'workload',
  'dependent',
  'volume',
] as const;
type Stage = (typeof stages)[number];

function stageOf<T extends ReturningKey>({ given, place }: Item<T>): Stage {
  if (!place) {
    return 'other';
  }
  const { what, namespace, resource } = place.described;
  if (resource === 'persistentvolumes') {
    return 'volume';
  }
  if (resource === 'resourcequotas' || resource === 'horizontalpodautoscalers') {
    return 'dependent';
  }
  switch (what) {
    case 'definition':
    case 'namespace':
    case 'customResource':
      return what;
    case 'pod':
    case 'job':
    case 'workload':
      return resource === 'podtemplates' ? 'independent' : 'workload';
    default:
      if (namespace === undefined) {
        return 'cluster';
      }
      if (resource === 'serviceaccounts') {
        return 'account';
      }
      return given.links.owners.length > 0 ? 'owned' : 'independent';
  }
}

/**
 * Puts objects together with their owners, and the account `default` with its namespace, in which it would be created
 * at once.
 */
function partsOf<T extends ReturningKey>(
  items: readonly Item<T>[],
  ofUid: ReadonlyMap<string, Item<T>>,
): readonly (readonly T[])[] {
  const returning = new Set(items);
  const namespaces = new Map(
    items.flatMap(item =>
      item.place?.described.what === 'namespace' ? [[item.place.described.name, item] as const] : [],
    ),
  );
  const ownerOf = ({ given, place }: Item<T>): Item<T> | undefined => {
    const { resource, name, namespace } = place?.described ?? {};
    const owner =
      resource === 'serviceaccounts' && name === 'default'
        ? namespaces.get(namespace)
        : given.links.owners.map(({ uid }) => ofUid.get(uid)).find(Boolean);
    return owner && returning.has(owner) ? owner : undefined;
  };
  /** For each item, the last of its owners, and the number of owners up to that one. */
  const roots = new Map<Item<T>, { readonly root: Item<T>; readonly depth: number }>();
  const parts = new Map<Item<T>, { readonly item: Item<T>; readonly depth: number }[]>();
  for (const item of items) {
    const path = new Set<Item<T>>();
    for (let next: Item<T> | undefined = item; next && !roots.has(next) && !path.has(next); next = ownerOf(next)) {
      path.add(next);
    }
    for (const each of [...path].reverse()) {
      const above = roots.get(ownerOf(each) ?? each);
      roots.set(each, above ? { root: above.root, depth: above.depth + 1 } : { root: each, depth: 0 });
    }
    const { root, depth } = roots.get(item) ?? { root: item, depth: 0 };
    getOrCreate(parts, root, () => []).push({ item, depth });
  }
  return [...parts.values()]
    .map(part => {
      const own = part.map(({ item }) => stages.indexOf(stageOf(item)));
      const namespace = stages.indexOf('namespace');
      const stage = own.includes(namespace) ? namespace : own.reduce((a, b) => Math.max(a, b));
      return { stage, keys: part.toSorted((a, b) => a.depth - b.depth).map(({ item }) => item.given) };
    })
    .toSorted((a, b) => a.stage - b.stage)
    .map(({ keys }) => keys);
}
