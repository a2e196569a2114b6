/** What a key of Kubernetes names. It is cheap to load. */

import { latin1FromBytes, textFromBytes } from '../base/bytes';

// Interprets the keys of the API server: `/registry/<resource>[/<namespace>]/<name>` for its own resources, with the
// group before the resource for all others (k8s.io/kubernetes, pkg/kubeapiserver/default_storage_factory_builder.go,
// pkg/registry and k8s.io/apiserver, pkg/registry/generic).
//
// A key alone does not reveal whether a part is a group, a namespace or a name, so keys of unknown resources are
// interpreted by their shape. This module is cheap to load: the tree imports it, without the schema.

/** The classes of objects that have their own icon. */
export type ObjectClass =
  | 'pod'
  | 'workload'
  | 'job'
  | 'secret'
  | 'configMap'
  | 'service'
  | 'node'
  | 'namespace'
  | 'storage'
  | 'access'
  | 'event'
  | 'lease'
  | 'policy'
  | 'definition'
  | 'customResource'
  | 'other';

/** The Kubernetes object or directory that a key names. */
export interface RegistryKey {
  /** The plural that kubectl uses: `nodes` for keys under `minions`. */
  readonly resource: string;
  /** Set only if it is in the key, or known for the resource. Absent for the core group. */
  readonly group?: string;
  readonly namespace?: string;
  /** Absent for a directory. */
  readonly name?: string;
  readonly what: ObjectClass;
}

/** The default prefix of Kubernetes, and the two prefixes of OpenShift. */
export const registryPrefixes: readonly string[] = ['/registry', '/kubernetes.io', '/openshift.io'];

/** Where the API servers of a store keep their objects, as far as a search has found them. */
export interface Registries {
  /** Prefixes without a trailing slash. */
  readonly found: readonly string[];
  /**
   * False if the search ended early, so that there can be more. Then nothing can be said about all objects of a store.
   */
  readonly isComplete: boolean;
}

/**
 * The prefixes below which the API servers of one store keep their objects (`--etcd-prefix`), without trailing slashes.
 * They decide what a key means, so pass those of the store that it is from: `reader.etcdPrefixes`. Undefined stands for
 * {@link registryPrefixes}. In a list, the first prefix that matches counts.
 */
export type EtcdPrefixes = ReadonlySet<string> | readonly string[] | undefined;

/** An etcd serves a few API servers, or one for each of a thousand tenants. */
const maxPrefixes = 10_000;
/** The maximum number of slashes in a prefix. */
const maxRegistryDepth = 8;

/** Adds prefixes to those of a store, for all readers of that store. */
export function addEtcdPrefixes(
  { etcdPrefixes }: { readonly etcdPrefixes?: Set<string> },
  found: Iterable<string> = [],
): void {
  for (const prefix of found) {
    if (etcdPrefixes && etcdPrefixes.size < maxPrefixes) {
      etcdPrefixes.add(prefix);
    }
  }
}

/**
 * Returns the prefix below which a key or a directory is, without a trailing slash; undefined outside of Kubernetes.
 */
export function registryOfKey(key: Uint8Array | string, etcdPrefixes: EtcdPrefixes): string | undefined {
  const text = typeof key === 'string' ? key : (textFromBytes(key) ?? '');
  const prefixes = etcdPrefixes ?? registryPrefixes;
  if (!('has' in prefixes)) {
    return prefixes.find(prefix => text.startsWith(prefix) && text[prefix.length] === '/');
  }
  let found: string | undefined;
  for (let depth = 0, end = text.indexOf('/', 1); end > 0 && depth < maxRegistryDepth; depth++) {
    const prefix = text.slice(0, end);
    // One API server can use a directory inside the prefix of another one.
    found = prefixes.has(prefix) ? prefix : found;
    end = text.indexOf('/', end + 1);
  }
  return found;
}

interface KnownResource {
  /** The name that kubectl uses, if the directory has a different one. */
  readonly resource?: string;
  readonly group?: string;
  readonly isNamespaced: boolean;
  readonly what: ObjectClass;
}

/** Known resources by directory, as rows of `directory[=resource][@group]`. `+` marks namespaced resources. */
export const knownResources = readRows({
  pod: '+pods +podtemplates',
  workload: `+deployments@apps +replicasets@apps +statefulsets@apps +daemonsets@apps +controllerrevisions@apps
    +controllers=replicationcontrollers +horizontalpodautoscalers@autoscaling`,
  job: '+jobs@batch +cronjobs@batch',
  secret: '+secrets',
  configMap: '+configmaps',
  service: `+services/specs=services +services/endpoints=endpoints +endpointslices@discovery.k8s.io
    +ingress=ingresses@networking.k8s.io ingressclasses@networking.k8s.io ipaddresses@networking.k8s.io
    servicecidrs@networking.k8s.io ranges/serviceips=serviceips ranges/servicenodeports=servicenodeports`,
  node: 'minions=nodes csinodes@storage.k8s.io runtimeclasses@node.k8s.io',
  namespace: 'namespaces',
  storage: `persistentvolumes +persistentvolumeclaims storageclasses@storage.k8s.io volumeattachments@storage.k8s.io
    csidrivers@storage.k8s.io +csistoragecapacities@storage.k8s.io volumeattributesclasses@storage.k8s.io
    +resourceclaims@resource.k8s.io +resourceclaimtemplates@resource.k8s.io deviceclasses@resource.k8s.io
    resourceslices@resource.k8s.io devicetaintrules@resource.k8s.io resourcepoolstatusrequests@resource.k8s.io`,
  access: `+serviceaccounts +roles@rbac.authorization.k8s.io +rolebindings@rbac.authorization.k8s.io
    clusterroles@rbac.authorization.k8s.io clusterrolebindings@rbac.authorization.k8s.io
    certificatesigningrequests@certificates.k8s.io clustertrustbundles@certificates.k8s.io
    +podcertificaterequests@certificates.k8s.io`,
  event: '+events',
  lease: `+leases@coordination.k8s.io +leasecandidates@coordination.k8s.io masterleases peerserverleases`,
  policy: `+limitranges +resourcequotas +networkpolicies@networking.k8s.io +poddisruptionbudgets@policy
    podsecuritypolicy=podsecuritypolicies@policy priorityclasses@scheduling.k8s.io +workloads@scheduling.k8s.io
    +podgroups@scheduling.k8s.io +compositepodgroups@scheduling.k8s.io
    +evictions@lifecycle.k8s.io +evictionrequests@lifecycle.k8s.io flowschemas@flowcontrol.apiserver.k8s.io
    prioritylevelconfigurations@flowcontrol.apiserver.k8s.io
    validatingwebhookconfigurations@admissionregistration.k8s.io
    mutatingwebhookconfigurations@admissionregistration.k8s.io
    validatingadmissionpolicies@admissionregistration.k8s.io
    validatingadmissionpolicybindings@admissionregistration.k8s.io
    mutatingadmissionpolicies@admissionregistration.k8s.io
    mutatingadmissionpolicybindings@admissionregistration.k8s.io`,
  definition: `apiextensions.k8s.io/customresourcedefinitions=customresourcedefinitions@apiextensions.k8s.io
    apiregistration.k8s.io/apiservices=apiservices@apiregistration.k8s.io
    storageversions@internal.apiserver.k8s.io
    storageversionmigrations@storagemigration.k8s.io`,
});

/** Returns the name of a resource as kubectl prints it: `secrets`, `deployments.apps`. */
export function resourceNameOf({ resource, group }: Pick<RegistryKey, 'resource' | 'group'>): string {
  return group ? `${resource}.${group}` : resource;
}

/**
 * Returns what a key under a registry prefix refers to; undefined for every other key. The key of a directory may end
 * with a slash.
 */
export function describeRegistryKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): RegistryKey | undefined {
  const text = textFromBytes(key);
  const prefix = registryOfKey(text ?? '', etcdPrefixes);
  if (text === undefined || prefix === undefined) {
    return undefined;
  }
  const path = text.slice(prefix.length + 1, text.endsWith('/') ? -1 : undefined);
  const parts = partsOf(path, maxObjectParts);
  const [first, second] = parts;
  if (first === undefined || first === '') {
    return undefined;
  }
  const known = knownResources.get(first);
  if (known) {
    return describe(known.resource ?? first, known, parts.slice(1));
  }
  const two = second === undefined ? undefined : knownResources.get(`${first}/${second}`);
  if (two) {
    return describe(two.resource ?? first, two, parts.slice(2));
  }
  return describeUnknown(first, parts.slice(1));
}

/** Maximum number of parts: two for the resource and one for the namespace. Everything after them is the name. */
const maxObjectParts = 4;

/** Splits a path at its slashes. The last part contains all of the rest, because a key can have a million slashes. */
export function partsOf(path: string, maxParts: number): readonly string[] {
  const parts: string[] = [];
  let start = 0;
  for (let slash = path.indexOf('/'); slash >= 0 && parts.length < maxParts - 1; slash = path.indexOf('/', start)) {
    parts.push(path.slice(start, slash));
    start = slash + 1;
  }
  parts.push(path.slice(start));
  return parts;
}

/**
 * Returns the name to show for a directory under a registry prefix, or undefined if its own name is correct: `nodes`
 * for `/registry/minions/`, `services` for `/registry/services/specs/`.
 */
export function registryDirectoryName(key: Uint8Array, etcdPrefixes: EtcdPrefixes): string | undefined {
  const described = describeRegistryKey(key, etcdPrefixes);
  const own = textFromBytes(key)?.replace(/\/$/, '').split('/').at(-1);
  const isDirectoryOfResource = described && described.name === undefined && described.namespace === undefined;
  return isDirectoryOfResource && described.resource !== own && described.resource !== ''
    ? described.resource
    : undefined;
}

function describe(
  resource: string,
  { group, isNamespaced, what }: KnownResource,
  rest: readonly string[],
): RegistryKey {
  // Scans describe every key, and spreading the optional fields would take most of that time.
  const described: { -readonly [Name in keyof RegistryKey]: RegistryKey[Name] } = { resource, what };
  const names = isNamespaced ? rest.slice(1) : rest;
  if (group !== undefined) {
    described.group = group;
  }
  if (isNamespaced && rest.length > 0) {
    described.namespace = rest[0];
  }
  if (names.length > 0) {
    described.name = names.join('/');
  }
  return described;
}

/**
 * Interprets the key of an unknown resource. A first part with a dot is a group, because resources have no dots. It is
 * followed by the resource and one or two parts: an optional namespace, and the name.
 */
function describeUnknown(first: string, rest: readonly string[]): RegistryKey {
  if (!first.includes('.')) {
    const [namespace, ...names] = rest.length > 1 ? rest : [undefined, ...rest];
    return {
      resource: first,
      ...(namespace !== undefined && { namespace }),
      ...(names.length > 0 && { name: names.join('/') }),
      what: 'other',
    };
  }
  const [resource = '', ...names] = rest;
  const isNamespaced = names.length > 1;
  return {
    resource,
    group: first,
    ...(isNamespaced && { namespace: names[0] as string }),
    ...(names.length > 0 && { name: names.slice(isNamespaced ? 1 : 0).join('/') }),
    what: 'customResource',
  };
}

function readRows(rows: Readonly<Partial<Record<ObjectClass, string>>>): ReadonlyMap<string, KnownResource> {
  const known = new Map<string, KnownResource>();
  for (const [what, text] of Object.entries(rows)) {
    for (const row of text.split(/\s+/)) {
      const { namespaced, directory, resource, group } =
        /^(?<namespaced>\+?)(?<directory>[^=@]+)(?:=(?<resource>[^@]+))?(?:@(?<group>.+))?$/.exec(row)?.groups ?? {};
      if (directory !== undefined) {
        known.set(directory, {
          ...(resource !== undefined && { resource }),
          ...(group !== undefined && { group }),
          isNamespaced: namespaced === '+',
          what: what as ObjectClass,
        });
      }
    }
  }
  return known;
}

/**
 * Returns the directories that Kubernetes usually has directly below a prefix, each with its slash: hints for
 * `listLevel`.
 */
export function usualDirectories(prefix: Uint8Array, etcdPrefixes: EtcdPrefixes): readonly string[] {
  const path = latin1FromBytes(prefix);
  if (path === '/') {
    return registryPrefixes.map(registry => `${registry.slice(1)}/`);
  }
  const isRegistry = [...(etcdPrefixes ?? registryPrefixes)].some(registry => path === `${registry}/`);
  return isRegistry ? [...new Set(Array.from(knownResources.keys(), resource => `${resource.split('/')[0]}/`))] : [];
}
