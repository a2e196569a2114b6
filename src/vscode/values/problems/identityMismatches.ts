import { isJsonObject } from '#core/formats/json';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { groupOfApiVersion, placeOfKey } from '#core/kubernetes/objectKinds';
import { describeRegistryKey, type EtcdPrefixes, type RegistryKey } from '#core/kubernetes/registryPath';

/** A field in which an object disagrees with its key. */
export interface IdentityMismatch {
  readonly what: 'kind' | 'group' | 'name' | 'namespace';
  /** The value that the key implies; for `kind`, this is the resource. Empty if there is none. */
  readonly inKey: string;
  readonly inObject: string;
}

/** Compares an object with what its key implies, if the key belongs to an API server. */
export function identityMismatches(
  key: Uint8Array,
  decoded: DecodedValue,
  etcdPrefixes: EtcdPrefixes,
): readonly IdentityMismatch[] {
  const { object, apiVersion, kind } = decoded;
  const described = describeRegistryKey(key, etcdPrefixes);
  const place = placeOfKey(described);
  if (!described || !place || !isJsonObject(object) || apiVersion === undefined || kind === undefined) {
    return [];
  }
  const metadata = isJsonObject(object.metadata) ? object.metadata : {};
  const { name, namespace } = metadata;
  const pairs: readonly (readonly [IdentityMismatch['what'], string | undefined, unknown])[] = [
    ...typeOf(described, apiVersion, kind),
    ['name', place.name, name],
    ['namespace', place.namespace, namespace],
  ];
  return pairs.flatMap(([what, inKey = '', inObject = '']) =>
    inKey === inObject ? [] : [{ what, inKey, inObject: String(inObject) }],
  );
}

/**
 * Compares the types of the key and the object. The key of a custom resource has its group, and a plural that only its
 * definition specifies. Kubernetes' own resources have moved between groups, but their plurals can be derived from
 * their kinds.
 */
function typeOf(
  { what, group, resource }: RegistryKey,
  apiVersion: string,
  kind: string,
): readonly (readonly [IdentityMismatch['what'], string, string])[] {
  if (what === 'customResource') {
    return [['group', group ?? '', groupOfApiVersion(apiVersion)]];
  }
  return what === 'other' || resource === pluralOf(kind) ? [] : [['kind', resource, kind]];
}

/** Returns the plural of a kind, as `UnsafeGuessKindToResource` of k8s.io/apimachinery, pkg/api/meta, does. */
function pluralOf(kind: string): string {
  const word = kind.toLowerCase();
  if (word.endsWith('endpoints')) {
    return word;
  }
  if (word.endsWith('s')) {
    return `${word}es`;
  }
  return word.endsWith('y') ? `${word.slice(0, -1)}ies` : `${word}s`;
}
