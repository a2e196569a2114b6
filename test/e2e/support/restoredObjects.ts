import type { KeyValue } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';

/** Controllers create these again. */
const leftToControllers = /\/(?:pods|endpointslices|services\/endpoints)\/|\/kube-root-ca\.crt$/;
/** The tables lack their alpha version, and no other stored object shows that the API server knows it. */
const inUnknownVersion = /^\/registry\/(?:podgroups|workloads)\//;

/** Returns true for what etcdscope writes without Write Anyway when a namespace of kubernetes-a is restored. */
export function isRestored({ key }: Pick<KeyValue, 'key'>): boolean {
  return !leftToControllers.test(keyText(key)) && !inUnknownVersion.test(keyText(key));
}

/** Returns keys and values as text, in order, without uids: restored objects have new ones. */
export function linesWithoutUids(objects: readonly Pick<KeyValue, 'key' | 'value'>[]): readonly string[] {
  const uid = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
  return objects
    .map(({ key, value }) => `${keyText(key)} ${Buffer.from(value).toString('latin1').replaceAll(uid, 'uid')}`)
    .sort();
}
