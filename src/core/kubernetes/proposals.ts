/** What an editor offers for an object: completions, fixes and the text of a new one. */

import { emptyBytes, textFromBytes } from '../base/bytes';
import { presentItems } from '../base/collections';
import type { DecodedValue } from './decodedValue';
import { nearestName, placeOfKey } from './editError';
import {
  type FieldShape,
  type LinePart,
  ObjectText,
  scalarsOf,
  shapeAt,
  type TextField,
  unquoted,
} from './fieldShapes';
import { findTemplate } from './internal/create/objectTemplates';
import type { TypeMeta } from './internal/encode/checkIdentity';
import type { EditLanguage } from './internal/encode/readYamlText';
import { currentDefinition } from './internal/manifests/currentDefinition';
import { yamlText } from './internal/render/yamlScalar';
import { equalJson, type FieldPath, type JsonObject, type JsonValue, objectAt, objectsAt } from './json';
import { groupOf, kindOfResource, without } from './objectKinds';
import { referencesOf } from './references';
import { objectOfKey } from './registryObjects';
import type { EtcdPrefixes } from './registryPath';
import { renderJson, renderYaml } from './renderValue';
import { findKind } from './schema';

// What can be typed at a position in the text of an object.

export interface Cursor extends TextField {
  readonly text: ObjectText;
  /** True at the name of a field, or where one can begin. */
  readonly isAtName: boolean;
  /** True if the line has no colon yet. The last part of the path is then only a placeholder. */
  readonly isNew: boolean;
  /** What a proposal replaces. */
  readonly place: LinePart;
}

export interface Proposal {
  readonly label: string;
  /** The text to insert. Its further lines are indented relative to the line of the cursor. */
  readonly insertion: string;
  /** Present for a field, absent for a value. */
  readonly field?: FieldShape;
}

/** Maximum number of characters in the line of a cursor. Longer lines are data. */
const maxLine = 1000;
export const maxProposals = 500;
const placeholder = 'placeholder';

/** Returns undefined outside of fields, such as in comments and in strings of several lines. */
export function cursorAt(source: string, line: number, column: number): Cursor | undefined {
  const lines = source.split(/\r\n|\r|\n/);
  const content = lines[line] ?? '';
  if (content.length > maxLine) {
    return undefined;
  }
  const [lead = ''] = /^ *(?:- +)*/.exec(content) ?? [];
  const word = content.slice(lead.length).trimEnd();
  const isNew = /^"?[\w./-]*"?$/.test(word);
  if (column < lead.length && word !== '') {
    return undefined;
  }
  const start = Math.min(lead.length, column);
  const text = new ObjectText(isNew ? lines.with(line, `${lead.slice(0, start)}${placeholder}:`).join('\n') : source);
  const field = text.fieldAt(line);
  const entry = field.entries.at(-1);
  if (entry?.line !== line || entry.kind === 'item') {
    return undefined;
  }
  const found = { ...field, text, isNew };
  if (isNew || column <= entry.endColumn) {
    return {
      ...found,
      isAtName: true,
      place: { line, start, end: isNew ? Math.max(column, start + word.length) : entry.endColumn },
    };
  }
  const value = entry.value === '' ? { line, start: column, end: column } : text.valueOf(entry);
  const isInValue = content[value.start - 1] === ' ' && value.start <= column && column <= value.end;
  return isInValue ? { ...found, isAtName: false, place: value } : undefined;
}

/** Returns the field on the line of the cursor. */
export function shapeAtCursor(root: FieldShape, cursor: Cursor): FieldShape | undefined {
  const { path, text } = cursor;
  return shapeAt(root, path.slice(0, -1))?.child?.(path.at(-1) ?? '', scalarsOf(text.siblingsOf(cursor)));
}

/** Returns the fields that the object at the cursor does not have yet, or the values of the field at the cursor. */
export function proposalsAt(root: FieldShape, cursor: Cursor): readonly Proposal[] {
  const { text, path, entries, isAtName, isNew, place } = cursor;
  if (!isAtName) {
    return valueProposals(shapeAtCursor(root, cursor), text);
  }
  const outer = shapeAt(root, path.slice(0, -1));
  const lacksDash = outer?.form === 'list' && !text.isJson;
  const parent = outer?.form === 'list' ? outer.child?.(0) : outer;
  const dash = lacksDash ? '- ' : '';
  if (parent?.form === 'scalar') {
    return isNew ? valueProposals(parent, text).map(each => ({ ...each, insertion: dash + each.insertion })) : [];
  }
  const others = text.siblingsOf(cursor).filter(entry => entry !== entries.at(-1));
  const present = new Set(others.map(({ name }) => name));
  const siblings = scalarsOf(others);
  const dashes = place.start - (text.lines[place.line] ?? '').search(/\S/) + dash.length;
  const names = (parent?.names ?? []).filter(name => !present.has(name)).slice(0, maxProposals);
  return names.flatMap(label => {
    const field = parent?.child?.(label, siblings);
    const name = scalarText(label, text);
    const insertion = isNew && field ? `${dash}${name}:${afterColon(field, text, dashes)}` : name;
    return field ? [{ label, insertion, field }] : [];
  });
}

/**
 * Returns what follows the colon of a new field.
 * @param indent The number of columns between the indentation of the line and the name.
 */
function afterColon({ form }: FieldShape, { isJson }: ObjectText, indent: number): string {
  return isJson || form === 'scalar' ? ' ' : `\n${' '.repeat(indent)}${form === 'list' ? '- ' : '  '}`;
}

function valueProposals(shape: FieldShape | undefined, text: ObjectText): readonly Proposal[] {
  if (shape?.form !== 'scalar') {
    return [];
  }
  const values = shape.values ?? (shape.type === 'boolean' ? [true, false] : [shape.default ?? null]);
  return values
    .slice(0, maxProposals)
    .filter(value => typeof value !== 'object' && value !== '')
    .map(value => ({ label: String(value), insertion: scalarText(value, text) }));
}

export function scalarText(value: JsonValue, { isJson }: ObjectText): string {
  if (typeof value !== 'string') {
    return String(value);
  }
  return isJson ? JSON.stringify(value) : yamlText(value);
}

/** Where the objects are that a field can refer to. */
export interface NamedObjects {
  readonly kind: string;
  /** Prefixes of keys, each followed by a name. */
  readonly prefixes: readonly string[];
  /** The beginning of a name that is before the cursor. */
  readonly typed: string;
}

/** Returns undefined unless the value at the cursor is the name of a different object. */
export function namedObjectsAt(
  cursor: Cursor,
  key: Uint8Array,
  column: number,
  etcdPrefixes: EtcdPrefixes,
): NamedObjects | undefined {
  const { text, path, isAtName, place } = cursor;
  const metadata = scalarsOf(text.nearest(['metadata']).entries[0]?.children ?? []);
  if (isAtName || (path.length === 2 && path[0] === 'metadata')) {
    return undefined;
  }
  // This builds a minimal object with a placeholder in the field, so that the rules for references can be reused.
  const innermost = { ...scalarsOf(text.siblingsOf(cursor)), [String(path.at(-1))]: placeholder };
  const nested = path
    .slice(0, -1)
    .reduceRight<JsonValue>((inner, part) => (typeof part === 'number' ? [inner] : { [part]: inner }), innermost);
  const own = nested as JsonObject;
  const object = { ...text.typeMeta, ...own, metadata: { ...metadata, ...(own.metadata as JsonObject) } };
  const reference = referencesOf(object, etcdPrefixes, { key }).find(({ name }) => name === placeholder);
  const prefixes = reference?.keys.map(each => (textFromBytes(each) ?? '').slice(0, -placeholder.length)) ?? [];
  const typed = unquoted(text.textOf({ ...place, end: column })).replace(/^["']/, '');
  return reference && { kind: reference.kind, prefixes, typed };
}

// Corrections for the problems in the text of an object.

export interface QuickFix {
  readonly kind: 'replace' | 'quote' | 'unquote' | 'dash' | 'generation';
  readonly place: LinePart;
  readonly text: string;
}

/** The maximum number of values to offer if none is similar to the one that was typed. */
const maxValues = 6;
/** Maximum number of characters of a name to correct. The distance of two names takes quadratic time. */
const maxName = 100;
/** The maximum number of names that a misspelled name is compared with. */
const maxCandidates = 500;

/** Returns the corrections for the problem of a code that begins in a line. */
export function quickFixesAt(text: ObjectText, root: FieldShape, line: number, code: string): readonly QuickFix[] {
  const field = text.fieldAt(line);
  const entry = field.entries.at(-1);
  const dashes = ['wrongType', 'syntax', 'duplicateKey'].includes(code) ? missingDash(text, root, field, code) : [];
  if (entry?.line !== line || dashes.length > 0) {
    return dashes;
  }
  const place = text.valueOf(entry);
  const written = text.textOf(place);
  const shape = shapeAt(root, field.path);
  switch (code) {
    case 'unknownField': {
      const name = nearest(entry.name, shapeAt(root, field.path.slice(0, -1))?.names ?? []);
      const ofName = { line, start: entry.column, end: entry.endColumn };
      return name === undefined ? [] : [{ kind: 'replace', place: ofName, text: scalarText(name, text) }];
    }
    case 'notSupported': {
      if (shape?.form !== 'scalar') {
        return [];
      }
      const values = (shape.values ?? []).filter(value => typeof value === 'string').filter(value => value !== '');
      const meant = nearest(unquoted(written), values);
      const offered = meant === undefined ? values.slice(0, maxValues) : [meant];
      return offered.map(value => ({ kind: 'replace', place, text: scalarText(value, text) }));
    }
    case 'wrongType':
      return shape && entry.children.length === 0 ? retyped(shape, place, written) : [];
    case 'generation':
      return /^\d{1,18}$/.test(written) ? [{ kind: 'generation', place, text: String(BigInt(written) + 1n) }] : [];
    default:
      return [];
  }
}

function nearest(name: string, candidates: readonly string[]): string | undefined {
  return name.length > maxName ? undefined : nearestName(name, candidates.slice(0, maxCandidates));
}

const literals: ReadonlyMap<string, RegExp> = new Map([
  ['integer', /^-?(?:0|[1-9]\d*)$/],
  ['number', /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/],
  ['boolean', /^(?:true|false)$/],
]);

function retyped({ type, form }: FieldShape, place: LinePart, written: string): readonly QuickFix[] {
  const bare = unquoted(written);
  if (type === 'string' && /^[\w.+-]+$/.test(written)) {
    return [{ kind: 'quote', place, text: `"${written}"` }];
  }
  if (bare !== written && literals.get(type)?.test(bare)) {
    return [{ kind: 'unquote', place, text: bare }];
  }
  const isOneItem = form === 'list' && (bare !== written || /^[\w./-]+$/.test(written));
  return isOneItem ? [{ kind: 'replace', place, text: `[${written}]` }] : [];
}

/**
 * Finds a list that begins with a field, and an item that has a field twice. Both lack the dash that begins an item.
 */
function missingDash(text: ObjectText, root: FieldShape, field: TextField, code: string): readonly QuickFix[] {
  const { path, entries } = field;
  const list = entries.find(
    ({ children: [first] }, depth) =>
      first && first.kind !== 'item' && shapeAt(root, path.slice(0, depth + 1))?.form === 'list',
  );
  const item = code === 'duplicateKey' && entries.at(-2)?.kind === 'item' ? entries.at(-2) : undefined;
  const outer = list ? list : item;
  const first = list ? list.children[0] : entries.at(-1);
  if (text.isJson || !outer || !first || first.column - outer.column < 2) {
    return [];
  }
  const start = list ? first.column - 2 : outer.column;
  const place = { line: first.line, start, end: start + 1 };
  return text.textOf(place) === ' ' ? [{ kind: 'dash', place, text: '-' }] : [];
}

// Finds what an API server would have added to an edit, and what is missing if the edit is written directly to etcd.

export interface Omission {
  /** `unallocated`: an address or a port is missing. */
  readonly code: 'generation' | 'unallocated';
  readonly path: FieldPath;
}

/**
 * Returns the omissions of an edited object.
 * @param stored Undefined for a new object.
 */
export function omissionsOf(object: JsonObject, stored: JsonObject | undefined): readonly Omission[] {
  const isService = object.apiVersion === 'v1' && object.kind === 'Service';
  return presentItems([
    stored && keepsGeneration(object, stored) && ({ code: 'generation', path: ['metadata', 'generation'] } as const),
    ...(isService ? allocations(objectAt(object, 'spec'), stored && objectAt(stored, 'spec')) : []),
  ]);
}

/**
 * Returns true if the generation should have been increased. The API server does that for changes outside of metadata
 * and status (kubernetes, pkg/registry, PrepareForUpdate).
 */
function keepsGeneration(object: JsonObject, stored: JsonObject): boolean {
  const { generation } = objectAt(stored, 'metadata');
  return (
    Boolean(generation) &&
    generation === objectAt(object, 'metadata').generation &&
    !hasSameDesiredState(object, stored)
  );
}

/** Returns true if two objects differ at most in their metadata and their status. */
export function hasSameDesiredState(object: JsonObject, other: JsonObject): boolean {
  const desired = (each: JsonObject) => without(each, 'apiVersion', 'metadata', 'status');
  return equalJson(desired(object), desired(other));
}

/**
 * Returns the addresses and ports of a Service that nothing has allocated. Source: kubernetes,
 * pkg/registry/core/service/storage/alloc.go.
 */
function allocations(spec: JsonObject, stored: JsonObject | undefined): readonly Omission[] {
  const before = stored ? allocated(stored) : [];
  const lacking = new Set(before.filter(({ value }) => !value).map(({ path }) => path.join()));
  return allocated(spec)
    .filter(({ path, value }) => !value && !lacking.has(path.join()))
    .map(({ path }) => ({ code: 'unallocated', path }));
}

function allocated(spec: JsonObject): readonly { readonly path: FieldPath; readonly value: unknown }[] {
  const { type, clusterIP, healthCheckNodePort } = spec;
  const isBalanced = type === 'LoadBalancer';
  const needsPorts = type === 'NodePort' || (isBalanced && spec.allocateLoadBalancerNodePorts !== false);
  const needsCheck = isBalanced && spec.externalTrafficPolicy === 'Local';
  return presentItems([
    type !== 'ExternalName' && { path: ['spec', 'clusterIP'], value: clusterIP },
    needsCheck && { path: ['spec', 'healthCheckNodePort'], value: healthCheckNodePort },
    ...objectsAt(spec, 'ports').flatMap(({ nodePort }, index) =>
      needsPorts || nodePort ? [{ path: ['spec', 'ports', index, 'nodePort'], value: nodePort }] : [],
    ),
  ]);
}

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
  if (kind === undefined || template === undefined || groupOf(template.apiVersion) !== group) {
    return undefined;
  }
  // Every API server reads a stable version. Of the others, it reads the one that it has already stored.
  const isUsed = type?.kind === kind && groupOf(type.apiVersion) === group && findKind(type.apiVersion, kind);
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
