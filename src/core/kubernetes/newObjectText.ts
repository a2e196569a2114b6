/** The text with which a new object begins. */

import { emptyBytes } from '../base/bytes';
import type { JsonObject } from '../formats/json';
import { objectAt, objectsAt } from '../formats/json';
import type { EditLanguage } from '../formats/readYamlText';
import type { DecodedValue } from './decodedValue';
import { findTemplate } from './internal/create/objectTemplates';
import type { TypeMeta } from './internal/encode/checkIdentity';
import { currentDefinition } from './internal/manifests/currentDefinition';
import { groupOfApiVersion, kindOfResource, placeOfKey } from './objectKinds';
import { objectOfKey } from './registryObjects';
import type { EtcdPrefixes } from './registryPath';
import { renderJson, renderYaml } from './renderValue';
import { findKind } from './schema';

/**
 * Returns the text with which a new object at a key begins: the smallest one that an API server accepts. Undefined for
 * keys of other values, and for kinds that only API servers and controllers create.
 *
 * @param type the type of the other objects of this resource, if there are any, or of those in the definition of a
 * custom resource.
 */
export function newObjectText(
  key: Uint8Array,
  type: TypeMeta | undefined,
  language: EditLanguage,
  etcdPrefixes: EtcdPrefixes,
): string | undefined {
  const described = objectOfKey(key, etcdPrefixes);
  const place = placeOfKey(described);
  if (!described || !place) {
    return undefined;
  }
  const { name, namespace, what, resource, group = '' } = described;
  const metadata = { name, ...(namespace !== undefined && { namespace }) };
  if (what === 'customResource') {
    return type && text({ ...type, metadata, spec: {} }, language);
  }
  const kind = kindOfResource(resource);
  const template = kind === undefined ? undefined : findTemplate(kind);
  if (kind === undefined || template === undefined || groupOfApiVersion(template.apiVersion) !== group) {
    return undefined;
  }
  // Every API server reads a stable version. Of the others, it reads the one that it has already stored.
  const isUsed = type?.kind === kind && groupOfApiVersion(type.apiVersion) === group && findKind(type.apiVersion, kind);
  const apiVersion = isUsed && !stableVersion.test(template.apiVersion) ? type.apiVersion : template.apiVersion;
  return text({ apiVersion, kind, metadata, ...template.fields(name) }, language);
}

/**
 * Returns the type in which the API server stores the objects of a custom resource, according to its definition.
 * Undefined for any other value.
 */
export function definedType({ object }: Pick<DecodedValue, 'object'>): TypeMeta | undefined {
  const spec = objectAt(currentDefinition(objectAt(object)), 'spec');
  const { kind } = objectAt(spec, 'names');
  const stored = objectsAt(spec, 'versions').find(({ storage }) => storage === true);
  return typeof kind === 'string' && typeof spec.group === 'string' && typeof stored?.name === 'string'
    ? { apiVersion: `${spec.group}/${stored.name}`, kind }
    : undefined;
}

const stableVersion = /(?:^|\/)v\d+$/;

function text(object: JsonObject, language: EditLanguage): string {
  return (language === 'json' ? renderJson : renderYaml)({ value: emptyBytes, format: 'json', object });
}
