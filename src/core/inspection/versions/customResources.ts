import { decodeValue } from '../../kubernetes/decodeValue';
import { objectAt, objectsAt } from '../../kubernetes/json';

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
export function definitionFrom(key: Uint8Array, value: Uint8Array): Definition | undefined {
  const { object } = decodeValue(key, value);
  const spec = objectAt(object, 'spec');
  const names = objectAt(spec, 'names');
  const { group, versions, version } = spec;
  if (typeof group !== 'string' || typeof names.plural !== 'string') {
    return undefined;
  }
  const listed = objectsAt(versions);
  const { storedVersions } = objectAt(object, 'status');
  return {
    key,
    group,
    plural: names.plural,
    versions:
      listed.length > 0
        ? listed.map(({ name, served, storage }) => ({
            name: typeof name === 'string' ? name : '',
            isServed: served === true,
            isStored: storage === true,
          }))
        : // apiextensions.k8s.io/v1beta1 allowed a single version without a list.
          typeof version === 'string'
          ? [{ name: version, isServed: true, isStored: true }]
          : [],
    storedVersions: Array.isArray(storedVersions) ? storedVersions.filter(name => typeof name === 'string') : [],
  };
}
