/** Commands of kubectl for objects whose names come from a cluster. They run nothing else, whatever the names are. */
import { usesPowerShell, withBinaryPipes } from '../base/localShell';
import type { ObjectKey } from './registryObjects';
import { isResourceName, objectOfKey } from './registryObjects';
import type { RegistryKey } from './registryPath';
import { resourceNameOf } from './registryPath';

/** The maximum number of objects that a command names. */
const maxNamed = 20;
/** Names of objects that need no quotes in a shell, and are no options. Kubernetes permits few others. */
const plainName = /^[a-z0-9][a-z0-9.-]*$/;

/** Returns true if a name can be part of a command. Anybody can write a key with another one. */
export function isSafeForKubectl(name: string): boolean {
  return plainName.test(name);
}

/**
 * Returns the object that kubectl would find by the name in a key. A copy below a different prefix has the same name,
 * and the command would affect the object in use.
 */
export function namedByKubectl(key: Uint8Array): ObjectKey | undefined {
  return objectOfKey(key, ['/registry']);
}

/**
 * Returns a command for each object, on lines of their own: by its name, because `--all` would affect others as well.
 * Undefined if there are too many objects, or if a name does not fit.
 * @param found the keys of the objects, and their number.
 * @param verb such as `delete`.
 * @param typeOf the type as kubectl takes it. Defaults to the name of the resource.
 */
export function objectCommands(
  { keys, count }: { readonly keys: readonly Uint8Array[]; readonly count: number },
  verb: string,
  typeOf: (object: RegistryKey) => string = resourceNameOf,
): string | undefined {
  const objects = keys.flatMap(key => namedByKubectl(key) ?? []);
  const isPlain = objects.every(
    object =>
      isResourceName(resourceNameOf(object)) &&
      isSafeForKubectl(object.name) &&
      isSafeForKubectl(object.namespace ?? 'default'),
  );
  if (!isPlain || count === 0 || count > maxNamed || objects.length !== count) {
    return undefined;
  }
  return objects
    .map(object => {
      const place = object.namespace === undefined ? '' : ` --namespace ${object.namespace}`;
      return `kubectl ${verb} ${typeOf(object)} ${object.name}${place}`;
    })
    .join('\n');
}

/**
 * Returns the command that removes a field below `status`. Undefined for any other field, and if a name does not fit.
 */
export function clearStatusCommand(key: Uint8Array, path: readonly string[]): string | undefined {
  const isPlain = path[0] === 'status' && path.length > 1 && path.every(name => /^[a-zA-Z]\w*$/.test(name));
  const patch = isPlain && objectCommands({ keys: [key], count: 1 }, 'patch');
  // YAML without quotes, which every shell passes on unchanged. kubectl would take a text that begins with a brace for
  // JSON.
  const removal = path.reduceRight((inner, name) => `{${name}: ${inner}}`, 'null').slice(1, -1);
  return patch ? `${patch} --subresource=status --type=merge --patch '${removal}'` : undefined;
}

/**
 * Returns a command that lists the objects of a namespace, of the resources that the keys have. Undefined if a name
 * does not fit.
 */
export function listCommand(keys: readonly Uint8Array[], namespace: string): string | undefined {
  const resources = new Set(keys.flatMap(key => namedByKubectl(key) ?? []).map(resourceNameOf));
  return resources.size > 0 && [...resources].every(isResourceName) && isSafeForKubectl(namespace)
    ? `kubectl get ${[...resources].join(',')} --namespace ${namespace}`
    : undefined;
}

/**
 * Returns the command that replaces `spec.finalizers` of a namespace, which only this subresource can change. Undefined
 * if its name does not fit.
 * @param key The key of the namespace.
 * @param finalizer The only one to set. Defaults to none, which completes a deletion.
 */
export function finalizeCommand(key: Uint8Array, finalizer?: 'kubernetes'): string | undefined {
  const { what, name = '' } = namedByKubectl(key) ?? {};
  if (what !== 'namespace' || !isSafeForKubectl(name)) {
    return undefined;
  }
  const list = finalizer ? '[$finalizer]' : '[]';
  // cmd would pass single quotes on to jq.
  const filter = usesPowerShell() ? `.spec.finalizers=${list}` : `'.spec.finalizers = ${list}'`;
  const jq = finalizer ? `jq --arg finalizer ${finalizer} ${filter}` : `jq ${filter}`;
  return withBinaryPipes(
    `kubectl get namespace ${name} -o json | ${jq} | kubectl replace --raw /api/v1/namespaces/${name}/finalize -f -`,
  );
}

/**
 * Returns the command that reserves a released volume for a new claim with the name of its former one. Undefined if its
 * name does not fit.
 */
export function reserveVolumeCommand(name: string): string | undefined {
  return isSafeForKubectl(name)
    ? `kubectl patch persistentvolume ${name} --type=merge --patch 'spec: {claimRef: {uid: null, resourceVersion: null}}'`
    : undefined;
}
