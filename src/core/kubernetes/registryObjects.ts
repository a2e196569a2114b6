/**
 * What keys and names of resources say about objects, for everything but the tree: `registryPath.ts` loads when VS Code
 * starts.
 */
import { textFromBytes } from '../base/bytes';
import type { EtcdPrefixes, RegistryKey } from './registryPath';
import {
  describeRegistryKey,
  knownResources,
  partsOf,
  registryOfKey,
  registryPrefixes,
  resourceNameOf,
} from './registryPath';

const knownNames = new Set(
  [...knownResources].map(([directory, { resource = directory, group }]) => resourceNameOf({ resource, group })),
);

/** The prefix of the API servers that OpenShift has beside the one of Kubernetes. */
const openShiftPrefix = '/openshift.io';

/**
 * Their resources by directory, as rows of `directory[=resource]@group`, without `.openshift.io`. Unlike those of other
 * custom resources, the directories do not contain the group (openshift-apiserver and oauth-apiserver:
 * specialDefaultResourcePrefixes).
 */
const openShiftResources: ReadonlyMap<string, Pick<RegistryKey, 'resource' | 'group'>> = new Map(
  `routes@route builds@build buildconfigs@build deploymentconfigs@apps images@image imagestreams@image templates@template
  templateinstances@template brokertemplateinstances@template rangeallocations@security users@user groups@user
  useridentities=identities@user oauth/accesstokens=oauthaccesstokens@oauth oauth/authorizetokens=oauthauthorizetokens@oauth
  oauth/clients=oauthclients@oauth oauth/clientauthorizations=oauthclientauthorizations@oauth`
    .split(/\s+/)
    .map(row => {
      const [path = '', group] = row.split('@');
      const [directory = '', resource = directory] = path.split('=');
      return [directory, { resource, group: `${group}.openshift.io` }];
    }),
);

/**
 * Returns the directory of a resource that an API server of OpenShift itself stores, relative to its prefix; undefined
 * for all others.
 */
export function openShiftDirectory(resource: string, group: string): string | undefined {
  return [...openShiftResources].find(([, own]) => own.resource === resource && own.group === group)?.[0];
}

/**
 * As {@link describeRegistryKey}, with the groups of OpenShift's resources, as kubectl and an EncryptionConfiguration
 * name them.
 */
export function describeGroupedKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): RegistryKey | undefined {
  const described = describeRegistryKey(key, etcdPrefixes);
  if (described?.what !== 'other' || !textFromBytes(key)?.startsWith(`${openShiftPrefix}/`)) {
    return described;
  }
  const { resource, namespace, name, what } = described;
  // Like the directory of an API group, this one contains several resources.
  const own = resource === 'oauth' && name === undefined ? { resource: '' } : openShiftResources.get(resource);
  if (own) {
    return { ...described, ...own };
  }
  // A directory of two parts: the second one was taken for the namespace of an object, or for its name.
  const inTwo = openShiftResources.get(`${resource}/${namespace ?? name}`);
  return inTwo ? { ...inTwo, what, ...(namespace !== undefined && name !== undefined && { name }) } : described;
}

/** Returns the resources that Kubernetes and OpenShift have without a definition, such as `deployments.apps`. */
export function listBuiltInResources(): readonly string[] {
  return [...knownNames, ...Array.from(openShiftResources.values(), resourceNameOf)];
}

/**
 * Returns true for a resource that Kubernetes has, such as `secrets` or `deployments.apps`, and for every name with the
 * domain of a custom resource. kubectl also takes other names, such as `all`, but those are not resources.
 */
export function isResourceName(name: string): boolean {
  // A name that begins with a hyphen would be an option of kubectl.
  const [, group = ''] = /^[a-z0-9][a-z0-9-]*\.([a-z0-9][a-z0-9.-]*)$/.exec(name) ?? [];
  return knownNames.has(name) || group.includes('.');
}

/**
 * Internal records of the API servers. Their objects have no names, or names that differ from their keys. They are
 * never encrypted at rest, whatever wildcards an EncryptionConfiguration has (k8s.io/kubernetes,
 * pkg/controlplane/instance.go: their storage does not come from the factory that adds encryption).
 */
export const internalRecords: ReadonlySet<string> = new Set([
  'masterleases',
  'peerserverleases',
  'serviceips',
  'servicenodeports',
]);

/**
 * Maximum length in bytes. Group, resource, namespace and name have at most 822 characters in Kubernetes; the rest is
 * left for a prefix.
 */
const maxObjectKey = 4 * 1024;

/** Maximum number of parts of a key that are tried as its prefix. */
const maxPrefixParts = 16;

/** Directories that every API server has. Other applications can have them too. */
const usualDirectory = /\/(?:namespaces|secrets)\//;

/** Returns the prefix of the API server that a key or a directory can belong to. Its values show if that is true. */
export function possibleRegistryOf(key: Uint8Array): string | undefined {
  const text = textFromBytes(key) ?? '';
  const end = text.search(usualDirectory);
  return end > 0 ? text.slice(0, end) : undefined;
}

/** An object, and the prefix of the API server that stores it. */
export interface StoredPlace {
  /** Without a trailing slash. */
  readonly prefix: string;
  readonly described: RegistryKey;
}

/**
 * Returns what a key refers to that an API server is known to have written, under any `--etcd-prefix`. The prefix ends
 * before a known directory, or before a group with its resource, if it is followed by as many parts as an object has.
 * Returns undefined if no prefix fits.
 */
export function placeOfStoredKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): StoredPlace | undefined {
  if (key.length > maxObjectKey) {
    return undefined;
  }
  const text = textFromBytes(key) ?? '';
  const known = registryOfKey(text, etcdPrefixes);
  if (known !== undefined) {
    const described = describeRegistryKey(key, [known]);
    return described?.name === undefined ? undefined : { prefix: known, described };
  }
  const parts = partsOf(text, maxPrefixParts + 2);
  const found: StoredPlace[] = [];
  for (let index = 1; index < parts.length - 1; index++) {
    // Rules out most keys of other applications, which changes of many keys ask for one by one.
    if (mayBeginObject(parts[index] as string)) {
      const prefix = parts.slice(0, index).join('/');
      const described = describeRegistryKey(key, [prefix]);
      if (described && isWholeObject(described)) {
        found.push({ prefix, described });
      }
    }
  }
  return found.find(({ described }) => described.what !== 'customResource') ?? found[0];
}

const firstDirectories = new Set([...knownResources.keys()].map(directory => directory.split('/')[0]));

/** Returns true for a part of a key that can follow the prefix: a known directory, or a group. */
function mayBeginObject(part: string): boolean {
  return firstDirectories.has(part) || part.includes('.');
}

/** As {@link placeOfStoredKey}, without the prefix. */
export function describeStoredKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): RegistryKey | undefined {
  return placeOfStoredKey(key, etcdPrefixes)?.described;
}

/** Returns true if the result is a complete object. Names have no slash, and resources have no dot, unlike groups. */
function isWholeObject({ resource, name, what }: RegistryKey): boolean {
  const isNamed = name !== undefined && name !== '' && !name.includes('/');
  return isNamed && what !== 'other' && resource !== '' && !resource.includes('.');
}

/** The key of an object. */
export type ObjectKey = RegistryKey & { readonly name: string };

/**
 * Returns the object that an API server keeps at exactly this key. Undefined for directories, and for keys that only
 * resemble those of an object: with a slash at the end, or a built-in resource outside of its own directory.
 */
export function objectOfKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): ObjectKey | undefined {
  const described = describeGroupedKey(key, etcdPrefixes);
  const name = described?.name ?? '';
  const isObject =
    described !== undefined &&
    name !== '' &&
    !name.includes('/') &&
    key.at(-1) !== slash &&
    !((described.what === 'customResource' || described.what === 'other') && knownNames.has(resourceNameOf(described)));
  return isObject ? { ...described, name } : undefined;
}

const slash = 0x2f;

/**
 * Returns true for objects that come and go without anybody deleting them: Events expire, and Leases are renewed by
 * their holders.
 */
export function isShortLived(key: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  const what = describeRegistryKey(key, etcdPrefixes)?.what;
  return what === 'event' || what === 'lease';
}

/** A namespace of one API server. Several of them can use the same etcd, and the same names. */
export interface StoredNamespace {
  readonly namespace: string;
  /** The prefix of the API server, without a trailing slash; absent for the usual ones. */
  readonly registry?: string | undefined;
}

/** Returns the namespace whose own key this is. It stands for everything in the namespace when it is restored. */
export function namespaceOfKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): StoredNamespace | undefined {
  const { what, name } = describeRegistryKey(key, etcdPrefixes) ?? {};
  return what === 'namespace' && name !== undefined
    ? { namespace: name, registry: ownRegistryOf(key, etcdPrefixes) }
    : undefined;
}

/** Returns true for the keys of a namespace: its own, and those of the objects in it. */
export function isInNamespace(
  key: Uint8Array,
  { namespace, registry }: StoredNamespace,
  etcdPrefixes: EtcdPrefixes,
): boolean {
  const described = describeRegistryKey(key, etcdPrefixes);
  return (
    described?.name !== undefined &&
    (described.namespace === namespace || (described.what === 'namespace' && described.name === namespace)) &&
    ownRegistryOf(key, etcdPrefixes) === registry
  );
}

/** Returns undefined for the usual prefixes: those of OpenShift share their namespaces. */
function ownRegistryOf(key: Uint8Array, etcdPrefixes: EtcdPrefixes): string | undefined {
  const registry = registryOfKey(key, etcdPrefixes) ?? '';
  return registryPrefixes.includes(registry) ? undefined : registry;
}

/** Returns the prefixes for keys that can be from either of two stores, such as their differences. */
export function prefixesOfBoth(...stores: readonly { readonly etcdPrefixes?: EtcdPrefixes }[]): Set<string> {
  return new Set(stores.flatMap(({ etcdPrefixes = registryPrefixes }) => [...etcdPrefixes]));
}

/** Returns the prefix of all objects of the resource of a key; undefined if the key is not that of an object. */
export function findResourceDirectory(key: Uint8Array, etcdPrefixes: EtcdPrefixes): Uint8Array | undefined {
  const { namespace, name } = describeStoredKey(key, etcdPrefixes) ?? {};
  if (name === undefined) {
    return undefined;
  }
  const path = namespace === undefined ? name : `${namespace}/${name}`;
  return key.subarray(0, key.length - Buffer.byteLength(path));
}
