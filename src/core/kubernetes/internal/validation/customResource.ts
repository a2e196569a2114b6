/**
 * Checks a custom resource against the schema of its definition. Source: kubernetes.io, "Extend the Kubernetes API with
 * CustomResourceDefinitions".
 */

import {
  childOf,
  equalJson,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  listAt,
  objectAt,
  objectsAt,
  setProperty,
} from '../../../formats/json';
import { type StringFormatName, stringFormats } from '../../stringFormats';
import { type Field, newFindings } from './checkedField';
import { goPattern } from './goPattern';
import { identityOf, range, unique } from './rules';

export interface DefinedVersion {
  readonly schema: JsonObject;
  /** False for definitions from before v1, whose objects can have any field. */
  readonly prunes: boolean;
  readonly subresources: JsonObject;
}

/**
 * Returns the schema and the subresources of a version. In v1beta1, the parts that all versions share are in the spec
 * itself.
 */
export function definedVersion(definition: JsonObject, apiVersion: string): DefinedVersion | undefined {
  const spec = objectAt(definition, 'spec');
  const version = objectsAt(spec, 'versions').find(({ name }) =>
    equalJson(apiVersion.split('/'), [spec.group ?? '', name ?? '']),
  );
  const schema = version && childOf(version.schema ?? spec.validation, 'openAPIV3Schema');
  return isJsonObject(schema)
    ? {
        schema,
        prunes: spec.preserveUnknownFields !== true,
        subresources: { ...objectAt(spec, 'subresources'), ...objectAt(version, 'subresources') },
      }
    : undefined;
}

/** Returns the schema of an element or of an entry. */
export function innerSchema(schema: JsonObject, name: string | number): JsonObject | undefined {
  const inner =
    typeof name === 'number' ? schema.items : (childOf(schema.properties, name) ?? schema.additionalProperties);
  return isJsonObject(inner) ? inner : undefined;
}

/** The fields that every resource has, whether its schema names them or not. */
export const resourceFields = ['apiVersion', 'kind', 'metadata'];

/** Applies the defaults of a schema, and drops the nulls that it does not allow. */
export function withSchemaDefaults(schema: JsonObject, value: JsonValue): JsonValue {
  if (Array.isArray(value)) {
    const items = innerSchema(schema, 0) ?? {};
    return value.map(item =>
      withSchemaDefaults(items, item === null && !items.nullable ? (items.default ?? null) : item),
    );
  }
  if (!isJsonObject(value)) {
    return value;
  }
  const result: Record<string, JsonValue> = {};
  for (const name of Object.keys({ ...value, ...objectAt(schema, 'properties') })) {
    const inner = innerSchema(schema, name);
    const given = childOf(value, name);
    const kept = given === undefined || (given === null && inner && !inner.nullable) ? inner?.default : given;
    if (kept !== undefined) {
      setProperty(result, name, inner ? withSchemaDefaults(inner, kept) : kept);
    }
  }
  return result;
}

function typeOf(value: JsonValue | undefined): string {
  if (typeof value === 'number' || typeof value === 'bigint') {
    return Number.isInteger(Number(value)) ? 'integer' : 'number';
  }
  if (value === null) {
    return 'null';
  }
  return Array.isArray(value) ? 'array' : typeof value;
}

export const schemaTypes = ['object', 'array', 'string', 'integer', 'number', 'boolean'];

function hasType(schema: JsonObject, field: Field): boolean {
  const { type } = schema;
  const types = schema['x-kubernetes-int-or-string']
    ? ['integer', 'string']
    : schemaTypes.filter(each => each === type);
  const actual = typeOf(field.value);
  const fits = types.length === 0 || types.includes(actual) || (actual === 'integer' && type === 'number');
  if (!fits) {
    field.refuse('wrongType', { type: types.join(' | ') });
  }
  return fits;
}

const numberIn = (schema: JsonObject, name: string) => Number(schema[name] ?? Number.NaN);
function checkNumber(schema: JsonObject, field: Field): void {
  const min = numberIn(schema, 'minimum');
  const max = numberIn(schema, 'maximum');
  const factor = numberIn(schema, 'multipleOf');
  const { number } = field;
  if (number < min || (number === min && schema.exclusiveMinimum)) {
    field.refuse('tooSmall', { min, isExclusive: schema.exclusiveMinimum === true });
  } else if (number > max || (number === max && schema.exclusiveMaximum)) {
    field.refuse('tooLarge', { max, isExclusive: schema.exclusiveMaximum === true });
  } else if (Math.abs(number / factor - Math.round(number / factor)) > 1e-9 * Math.abs(number / factor)) {
    field.refuse('multipleOf', { factor });
  } else if (schema.format === 'int32') {
    range(-(2 ** 31), 2 ** 31 - 1)(field);
  }
}

const schemaFormats = new Map<JsonValue | undefined, StringFormatName>([
  ['date-time', 'dateTime'],
  ['datetime', 'dateTime'],
  ['byte', 'base64'],
  ['k8s-short-name', 'dnsLabel'],
  ['k8s-long-name', 'dnsSubdomain'],
  ...(['date', 'ipv4', 'ipv6', 'cidr', 'uuid'] as const).map(name => [name, name] as const),
]);

/** The other formats that the API server checks. It ignores all that it does not know. */
const uncheckedFormats =
  /^(?:uri|email|hostname|mac|duration|uuid\d|isbn\d*|bsonobjectid|creditcard|ssn|hexcolor|rgbcolor)$/;

function checkString(schema: JsonObject, field: Field): void {
  const { text } = field;
  const min = numberIn(schema, 'minLength');
  const max = numberIn(schema, 'maxLength');
  const length = min > 0 || max >= 0 ? [...text].length : 0;
  if (length < min) {
    field.refuse('tooShort', { min });
  } else if (length > max) {
    field.refuse('tooLong', { max });
  }
  const format = schemaFormats.get(schema.format);
  if (format && !stringFormats[format](text)) {
    field.refuse('format', { format });
  }
  const pattern = typeof schema.pattern === 'string' ? schema.pattern : '';
  // The API server accepts an unchanged string, so its pattern, which can be slow, is skipped.
  if (text !== field.stored) {
    const isMatch = pattern === '' || goPattern(pattern)?.test(text);
    if (isMatch === false) {
      field.refuse('pattern', { pattern });
    } else if (isMatch === undefined || uncheckedFormats.test(String(schema.format))) {
      field.skip('pattern');
    }
  }
}

function checkSize(schema: JsonObject, field: Field, of: 'Items' | 'Properties'): void {
  const min = numberIn(schema, `min${of}`);
  const max = numberIn(schema, `max${of}`);
  const { length } = field.items;
  if (length < min) {
    field.refuse('tooFew', { min });
  } else if (length > max) {
    field.refuse('tooMany', { max });
  }
}

/** How a part of a schema is applied. */
interface Mode {
  readonly prunes: boolean;
  /** False below a list whose elements cannot be paired with the stored ones. */
  readonly isPaired: boolean;
}

function checkList(schema: JsonObject, list: Field, mode: Mode): void {
  checkSize(schema, list, 'Items');
  const type = schema['x-kubernetes-list-type'];
  const keys = type === 'map' ? listAt(schema, 'x-kubernetes-list-map-keys').map(String) : [];
  if (type === 'set' || keys.length > 0) {
    unique(...keys)(list);
  }
  const keyOf = (item: JsonValue | undefined) => identityOf(keys.map(key => childOf(item, key) ?? null));
  const stored = new Map(
    keys.length > 0 && Array.isArray(list.stored) ? list.stored.map(item => [keyOf(item), item]) : [],
  );
  const items = innerSchema(schema, 0) ?? {};
  const prunes = mode.prunes && !schema['x-kubernetes-preserve-unknown-fields'];
  for (const item of list.items) {
    const paired = keys.length > 0 ? item.paired(stored.get(keyOf(item.value))) : item;
    checkAgainstSchema(items, paired, { prunes, isPaired: mode.isPaired && keys.length > 0 });
  }
}

function checkObject(schema: JsonObject, object: Field, mode: Mode): void {
  checkSize(schema, object, 'Properties');
  const isEmbedded = schema['x-kubernetes-embedded-resource'] === true;
  for (const name of [...listAt(schema, 'required'), ...(isEmbedded ? ['apiVersion', 'kind'] : [])]) {
    const field = object.child(String(name));
    if (!field.isSet) {
      field.refuse('required', {});
    }
  }
  const keepsUnknown = !mode.prunes || schema['x-kubernetes-preserve-unknown-fields'] || schema.additionalProperties;
  for (const field of object.items) {
    const inner = innerSchema(schema, field.name);
    const isStandard = (isEmbedded || !object.parent) && resourceFields.includes(String(field.name));
    if (inner) {
      checkAgainstSchema(inner, field, isStandard ? { ...mode, prunes: false } : mode);
    } else if (!keepsUnknown && !isStandard) {
      field.refuse('unknownField', {});
    }
  }
}

function checkAlternatives(schema: JsonObject, field: Field): void {
  const mode = { prunes: false, isPaired: false };
  let isCertain = true;
  const fits = (alternative: JsonObject) => {
    const findings = newFindings();
    checkAgainstSchema(alternative, field.paired(undefined, findings), mode);
    isCertain &&= findings.unchecked.length === 0;
    return findings.refusals.length === 0;
  };
  const anyOf = objectsAt(schema, 'anyOf');
  const oneOf = objectsAt(schema, 'oneOf');
  const keyword =
    (anyOf.length > 0 && !anyOf.some(fits) && 'anyOf') ||
    (oneOf.length > 0 && oneOf.filter(fits).length !== 1 && 'oneOf') ||
    (isJsonObject(schema.not) && fits(schema.not) && 'not');
  if (!isCertain && field.isChanged) {
    field.skip('pattern');
  } else if (isCertain && keyword) {
    field.refuse('alternatives', { keyword });
  }
  for (const each of objectsAt(schema, 'allOf')) {
    checkAgainstSchema(each, field, mode);
  }
}

/**
 * Checks a value against a schema. A hostile schema can make this run indefinitely, so call it only with a time limit.
 */
export function checkAgainstSchema(
  schema: JsonObject,
  field: Field,
  mode: Mode = { prunes: false, isPaired: false },
): void {
  const { value } = field;
  if ((value === null && schema.nullable) || !hasType(schema, field)) {
    return;
  }
  const values = listAt(schema, 'enum');
  if (values.length > 0 && !values.some(each => equalJson(each, value))) {
    field.refuse('notSupported', { values: values.map(each => (typeof each === 'string' ? each : identityOf(each))) });
  }
  if (typeof value === 'string') {
    checkString(schema, field);
  } else if (Array.isArray(value)) {
    checkList(schema, field, mode);
  } else if (isJsonObject(value)) {
    checkObject(schema, field, mode);
  } else {
    checkNumber(schema, field);
  }
  checkAlternatives(schema, field);
  const rules = objectsAt(schema, 'x-kubernetes-validations');
  if (rules.length > 0 && value !== null && !equalJson(value, field.stored)) {
    field.withCel(({ checkRules }) => checkRules(rules, schema, mode.isPaired ? field : field.paired(undefined)));
  }
}

/** Checks that the number of replicas is valid for the subresource `scale`. */
export function checkScale({ subresources }: DefinedVersion, object: Field): void {
  const { specReplicasPath } = objectAt(subresources, 'scale');
  if (typeof specReplicasPath === 'string') {
    range(0, 2 ** 31 - 1)(object.at(specReplicasPath.slice(1)));
  }
}
