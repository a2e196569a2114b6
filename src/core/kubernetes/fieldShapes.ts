/**
 * The fields that an object of a kind can have.
 *
 * What the fields of an object can be: from the schema table for built-in kinds, from its definition for a custom
 * resource.
 */

import type { FieldPath, JsonObject, JsonValue } from '../formats/json';
import { isJsonObject, listAt, objectAt, objectsAt } from '../formats/json';
import { withDefaults } from './internal/create/apiDefaults';
import { fieldsByName } from './internal/encode/readObject';
import { currentDefinition } from './internal/manifests/currentDefinition';
import { findListKeys } from './internal/schema/listKeys';
import { fieldFacts } from './internal/validation/messageRules';
import { withoutFields } from './objectCopies';
import type { FieldType, MessageType } from './schema';
import { findKind, findMessage } from './schema';

export interface FieldShape {
  /** The type as `kubectl explain` prints it, such as `string` or `[]Container`. */
  readonly type: string;
  readonly form: 'scalar' | 'object' | 'list' | 'map';
  readonly isRequired?: boolean;
  readonly default?: JsonValue | undefined;
  /** The values of an enumeration. */
  readonly values?: readonly JsonValue[] | undefined;
  /** The description from a definition. It comes from the cluster, so it is untrusted. */
  readonly description?: string | undefined;
  /** The fields that identify an element of a list. Without them, Kubernetes treats the list as a whole. */
  readonly listKeys?: readonly string[] | undefined;
  /** The names of the fields of an object. */
  readonly names?: readonly string[];
  /**
   * Returns a field of an object, or the element of a list or a map.
   * @param siblings the other fields, on which some defaults depend.
   */
  child?(part: string | number, siblings?: JsonObject): FieldShape | undefined;
}

const text: FieldShape = { type: 'string', form: 'scalar' };

/** Returns the shape of an object. For an unknown kind without a definition, only the metadata is known. */
export function shapeOfKind(apiVersion: string, kind: string, definition?: JsonObject): FieldShape {
  const type = findKind(apiVersion, kind);
  const own = type ? messageShape(type) : schemaShape(schemaOf(definition ?? {}, apiVersion));
  const metadata = findMessage('meta.v1.ObjectMeta');
  const common = new Map<unknown, FieldShape | undefined>([
    ['apiVersion', { ...text, isRequired: true }],
    ['kind', { ...text, isRequired: true }],
    ['metadata', metadata && messageShape(metadata)],
  ]);
  return {
    type: kind,
    form: 'object',
    names: [...new Set(['apiVersion', 'kind', 'metadata', ...(own.names ?? [])])],
    child: (part, siblings) => common.get(part) ?? own.child?.(part, siblings),
  };
}

export function shapeAt(root: FieldShape, path: FieldPath): FieldShape | undefined {
  return path.reduce<FieldShape | undefined>((shape, part) => shape?.child?.(part), root);
}

function collection(form: 'list' | 'map', element: FieldShape): FieldShape {
  return {
    type: `${form === 'list' ? '[]' : 'map[string]'}${element.type}`,
    form,
    values: element.values,
    child: part => ((typeof part === 'number') === (form === 'list') ? element : undefined),
  };
}

function messageShape(type: MessageType): FieldShape {
  const fields = fieldsByName(type);
  return {
    type: type.name.slice(type.name.lastIndexOf('.') + 1),
    form: 'object',
    names: [...fields.keys()],
    child: (part, siblings = {}) => {
      const field = typeof part === 'string' ? fields.get(part) : undefined;
      if (!field) {
        return undefined;
      }
      const { isRequired, values } = fieldFacts(type, field.name);
      const element = { ...elementShape(field), values };
      const given = withDefaults(type, withoutFields(siblings, field.name))[field.name];
      // A zero value that Go would omit is not a default.
      const isDefault = typeof given !== 'object' && (field.isPointer || Boolean(given));
      const shape = field.shape === 'single' ? element : collection(field.shape, element);
      const listKeys = field.shape === 'list' ? findListKeys(type, field) : undefined;
      return { ...shape, isRequired, listKeys, default: isDefault ? given : undefined };
    },
  };
}

const typeNames: Partial<Record<FieldType['type'], string>> = {
  bool: 'boolean',
  bytes: 'base64',
  double: 'number',
  int32: 'integer',
  int64: 'integer',
};

function elementShape({ message, type }: FieldType): FieldShape {
  if (!message) {
    return type === 'RawJson' ? { type: 'object', form: 'object' } : { type: typeNames[type] ?? type, form: 'scalar' };
  }
  const only = message.json === 'list' ? message.fields.find(Boolean) : undefined;
  if (only) {
    return collection('list', elementShape(only));
  }
  return message.json === 'object' ? messageShape(message) : { type: 'object', form: 'object' };
}

function schemaOf(definition: JsonObject, apiVersion: string): JsonObject {
  const spec = objectAt(currentDefinition(definition), 'spec');
  const version = objectsAt(spec, 'versions').find(({ name }) => isText(name) && apiVersion.endsWith(`/${name}`));
  return objectAt(version, 'schema', 'openAPIV3Schema');
}

const isText = (value: JsonValue | undefined): value is string => typeof value === 'string';

function schemaShape(schema: JsonObject): FieldShape {
  const { type, description, items, additionalProperties, required } = schema;
  const facts = {
    default: schema.default,
    description: isText(description) ? description : undefined,
    ...(Array.isArray(schema.enum) && { values: schema.enum }),
  };
  if (type === 'array' || isJsonObject(additionalProperties)) {
    const element = type === 'array' ? items : additionalProperties;
    const keys = listAt(schema, 'x-kubernetes-list-map-keys').filter(isText);
    const listKeys = schema['x-kubernetes-list-type'] === 'map' && keys.length > 0 ? keys : undefined;
    return { ...collection(type === 'array' ? 'list' : 'map', schemaShape(objectAt(element))), ...facts, listKeys };
  }
  if (schema['x-kubernetes-int-or-string'] === true) {
    return { type: 'IntOrString', form: 'scalar', ...facts };
  }
  if (isText(type) && type !== 'object') {
    return { type, form: 'scalar', ...facts };
  }
  const properties = objectAt(schema, 'properties');
  const requiredNames = new Set(Array.isArray(required) ? required : []);
  return {
    type: 'object',
    form: 'object',
    ...facts,
    names: Object.keys(properties),
    child: part => {
      if (typeof part !== 'string' || !Object.hasOwn(properties, part)) {
        return undefined;
      }
      const shape = schemaShape(objectAt(properties, part));
      return { ...shape, isRequired: requiredNames.has(part) && shape.default === undefined };
    },
  };
}
