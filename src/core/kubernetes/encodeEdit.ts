import { bytesFromText } from '../base/bytes';
import { presentItems } from '../base/collections';
import { corruptionProblems } from '../base/decodingProblem';
import { checkCborNumbers, editCbor } from '../formats/editCbor';
import { equalJson, isJsonObject, type JsonObject, type JsonValue, objectAt, textAt } from '../formats/json';
import { writeCompactJson } from '../formats/jsonText';
import { ProblemList } from '../formats/problemList';
import { type EditLanguage, readText } from '../formats/readYamlText';
import { entryOf, type MapNode, type TextNode, valueOfTextNode } from '../formats/textNode';
import type { DecodedValue, ValueFormat } from './decodedValue';
import { type Creation, completeObject } from './internal/create/createdObject';
import { checkIdentity, checkPlace, readTypeMeta, textOfEntry } from './internal/encode/checkIdentity';
import { encodeMessage } from './internal/encode/encodeMessage';
import { fillPlaceholders } from './internal/encode/fillPlaceholders';
import { mergeMessage } from './internal/encode/mergeMessage';
import { readObject } from './internal/encode/readObject';
import {
  checkFields,
  editStoredJson,
  editStoredYaml,
  metadataOnly,
  newEnvelope,
  objectNode,
  replaceMessage,
  storedMessage,
} from './internal/encode/storedEnvelope';
import { withoutMetadataField } from './objectCopies';
import { groupOfApiVersion, placeOfKey } from './objectKinds';
import { describeStoredKey } from './registryObjects';
import { describeRegistryKey, type EtcdPrefixes } from './registryPath';
import { renderJson, renderYaml } from './renderValue';
import { findKind } from './schema';

const editableFormats = new Set<ValueFormat>(['kubernetes-protobuf', 'json', 'yaml', 'cbor']);

/** How {@link encodeEdit} treats the identity and the managed fields of an object. */
export interface EditOptions {
  /**
   * True if the text was rendered without `metadata.managedFields`. If the edited text has none, the stored ones are
   * kept.
   */
  readonly hideManagedFields?: boolean;
  /**
   * The key of the value. If the stored object's name or namespace differs from the key, the edited text may change it
   * to that of the key.
   */
  readonly key?: Uint8Array;
  /** The prefixes of the store that has the key. */
  readonly etcdPrefixes?: EtcdPrefixes;
  /** The uid and creation time for an object that is stored without a uid, so that it gets one with its next change. */
  readonly creation?: Creation;
  /**
   * True if a different client may have created the object anew since the text was rendered. Then the uid and creation
   * time of the stored object are kept, whatever the text says.
   */
  readonly keepsIdentity?: boolean;
  /** True to refuse a text without the uid that the stored object has. */
  readonly mustHaveUid?: boolean;
  /** The key with which `hideValues` has made the placeholders of the text. Without it, each one is refused. */
  readonly placeholderKey?: Uint8Array | undefined;
}

/**
 * Returns the bytes of a value after its text was edited, in the format in which it is stored. If the text changes
 * nothing, returns the stored value itself. Fields that did not change keep their bytes and their order, including
 * unknown fields. Unknown fields of a list element move with the element. `metadata.resourceVersion` remains absent:
 * Kubernetes never stores it.
 *
 * @param decoded the result of `decodeValue` for the stored value.
 * @param text the edited text: YAML as the API server reads it, or JSON.
 * @throws {EditError} with every problem of the text and its position, or if the stored value cannot be written.
 */
export function encodeEdit(
  decoded: DecodedValue,
  text: string,
  language: EditLanguage,
  options: EditOptions = {},
): Uint8Array {
  const render = language === 'json' ? renderJson : renderYaml;
  if (text === render(decoded, options)) {
    return decoded.value;
  }
  const problems: ProblemList = new ProblemList(text);
  const { format } = decoded;
  const object = decoded.object ?? largeYaml(decoded);
  // A write would lose the parts that could not be read.
  const isCorrupted = decoded.problem !== undefined && corruptionProblems.has(decoded.problem.code);
  if (object === undefined || isCorrupted || !editableFormats.has(format)) {
    problems.fail('notEditable', { start: 0, end: 0 });
  }
  const node = fillPlaceholders(readText(text, language, problems), object, options.placeholderKey, problems);
  if (format === 'kubernetes-protobuf' && isJsonObject(object)) {
    return editMessage(decoded, object, objectNode(node, problems), options, problems);
  }
  return editDocument(decoded, object, node, options, problems);
}

/** Returns the object of a stored YAML text that is too large for `decodeValue` to parse. */
function largeYaml({ format, text }: DecodedValue): JsonValue | undefined {
  return format === 'yaml' && text !== undefined
    ? valueOfTextNode(readText(text, 'yaml', new ProblemList(text)))
    : undefined;
}

function editMessage(
  { value, envelope, apiVersion = '', kind = '' }: DecodedValue,
  before: JsonObject,
  node: MapNode,
  options: EditOptions,
  problems: ProblemList,
): Uint8Array {
  checkType(node, { apiVersion, kind }, problems);
  checkPlaces(node, before, options, problems);
  const type = findKind(apiVersion, kind) ?? metadataOnly();
  const read = readObject(type, node, before, problems);
  problems.throwIfAny();
  const after = withStoredMetadata(read, before, options);
  const { start, end } = envelope ?? { start: value.length, end: value.length };
  const { apiVersion: _version, kind: _kind, ...fields } = before;
  return equalJson(fields, after) ? value : replaceMessage(value, mergeMessage(type, value, start, end, before, after));
}

/** Edits a value in a self-describing format, which contains the names and types. */
function editDocument(
  { format, text: stored = '', apiVersion, kind, value }: DecodedValue,
  before: JsonValue,
  node: TextNode,
  options: EditOptions,
  problems: ProblemList,
): Uint8Array {
  let after = valueOfTextNode(node);
  if (isJsonObject(before) && apiVersion !== undefined && kind !== undefined) {
    const object = objectNode(node, problems);
    checkType(object, { apiVersion, kind, mayChangeVersion: true }, problems);
    checkPlaces(object, before, options, problems);
    checkFields(object, { apiVersion, kind }, before, problems);
    after = withStoredMetadata(after as JsonObject, before, options);
  }
  if (format === 'cbor') {
    checkCborNumbers(node, problems);
  }
  problems.throwIfAny();
  if (equalJson(before, after)) {
    return value;
  }
  if (format === 'cbor') {
    return editCbor(value, before, after);
  }
  return bytesFromText(format === 'json' ? editStoredJson(stored, after) : editStoredYaml(stored, before, after));
}

function checkType(
  node: MapNode,
  stored: { readonly apiVersion: string; readonly kind: string; readonly mayChangeVersion?: boolean },
  problems: ProblemList,
): void {
  const given = readTypeMeta(node, problems);
  if (given && given.kind !== stored.kind) {
    problems.add('kindChanged', entryOf(node, 'kind')?.value ?? node, { name: 'kind' });
  }
  // The group identifies the owner of the object, so the version may change. But the fields of a protobuf message
  // belong to one version.
  const isSame = stored.mayChangeVersion
    ? groupOfApiVersion(given?.apiVersion) === groupOfApiVersion(stored.apiVersion)
    : given?.apiVersion === stored.apiVersion;
  if (given && !isSame) {
    problems.add('apiVersionChanged', entryOf(node, 'apiVersion')?.value ?? node, { name: 'apiVersion' });
  }
}

function checkPlaces(
  node: MapNode,
  before: JsonObject,
  { key, etcdPrefixes, creation, keepsIdentity, mustHaveUid = false }: EditOptions,
  problems: ProblemList,
): void {
  const metadata = objectAt(before, 'metadata');
  const name = textAt(metadata, 'name');
  const namespace = textAt(metadata, 'namespace');
  const ofKey = key && placeOfKey(describeRegistryKey(key, etcdPrefixes));
  checkPlace(
    node,
    presentItems([{ name, namespace }, ofKey]),
    problems,
    creation !== undefined && isServed({ key, etcdPrefixes }),
  );
  if (!keepsIdentity && isServed({ key, etcdPrefixes })) {
    checkIdentity(node, metadata, mustHaveUid, problems);
  }
}

/**
 * Returns true for the key of an object that an API server serves. A user may store Kubernetes manifests in other keys.
 */
function isServed({ key, etcdPrefixes }: EditOptions): boolean {
  return key !== undefined && placeOfKey(describeStoredKey(key, etcdPrefixes)) !== undefined;
}

/**
 * Restores what a text cannot change: the resourceVersion, managedFields that the text did not show, the uid and the
 * creation time. Gives an object without a uid one.
 */
function withStoredMetadata(after: JsonObject, before: JsonObject, options: EditOptions): JsonObject {
  const { hideManagedFields } = options;
  const stored = objectAt(before, 'metadata');
  if (!isJsonObject(after.metadata) && !(after.metadata === undefined && isServed(options))) {
    return after;
  }
  const { resourceVersion: _given, ...metadata } = objectAt(after, 'metadata');
  return {
    ...after,
    metadata: {
      ...metadata,
      ...(stored.resourceVersion !== undefined && { resourceVersion: stored.resourceVersion }),
      ...(hideManagedFields &&
        metadata.managedFields === undefined &&
        stored.managedFields !== undefined && { managedFields: stored.managedFields }),
      ...identityOf(metadata, stored, options),
    },
  };
}

/**
 * Returns what identifies an object and is missing in its text: the stored fields, or new ones for an object that is
 * stored without a uid.
 */
function identityOf(
  metadata: JsonObject,
  stored: JsonObject,
  { key, etcdPrefixes, creation, keepsIdentity }: EditOptions,
): JsonObject {
  const place = key && placeOfKey(describeStoredKey(key, etcdPrefixes));
  if (!place) {
    return {};
  }
  const { name, namespace, uid, creationTimestamp } = stored;
  const identity = {
    name: metadata.name || name,
    // The text may correct an object with a namespace at a key without one.
    namespace: metadata.namespace || (place.namespace === undefined ? undefined : namespace),
    uid: (keepsIdentity && uid) || metadata.uid || uid || creation?.uid,
    creationTimestamp:
      (keepsIdentity && creationTimestamp) ||
      metadata.creationTimestamp ||
      creationTimestamp ||
      (uid ? undefined : creation?.time),
  };
  return Object.fromEntries(Object.entries(identity).flatMap(([field, value]) => (value ? [[field, value]] : [])));
}

/**
 * Returns the bytes of a new object as the API server would store them: in protobuf for kinds of `k8s.io/api`; in JSON
 * for custom resources, their definitions and APIServices. `metadata.resourceVersion` is omitted.
 *
 * @param key the key under which it will be stored. If the key names an object, the text must have the same name and
 *   namespace.
 * @param creation completes the object as an API server does when it creates one. Without it, the result has only what
 * the text has.
 * @throws {EditError} with every problem of the text and its position.
 */
export function encodeNew(
  key: Uint8Array,
  text: string,
  language: EditLanguage,
  etcdPrefixes: EtcdPrefixes,
  creation?: Creation,
): Uint8Array {
  const problems: ProblemList = new ProblemList(text);
  const node = objectNode(
    fillPlaceholders(readText(text, language, problems), undefined, undefined, problems),
    problems,
  );
  const typeMeta = readTypeMeta(node, problems);
  const described = describeRegistryKey(key, etcdPrefixes);
  const place = placeOfKey(described);
  // The key of an unknown resource may have a different structure.
  checkPlace(node, place ? [place] : [], problems, creation !== undefined && described?.what !== 'other');
  if (typeMeta === undefined) {
    problems.throwIfAny();
    return problems.fail('missingKind', { start: 0, end: 0 });
  }
  const { apiVersion, kind } = typeMeta;
  const type = storedMessage(apiVersion, kind);
  const complete = (given: JsonObject) => {
    const object = withoutMetadataField(given, 'resourceVersion');
    return place && creation ? completeObject(object, type, place, creation) : object;
  };
  if (type === undefined) {
    checkFields(node, typeMeta, undefined, problems);
    problems.throwIfAny();
    return bytesFromText(`${writeCompactJson(sorted(complete(valueOfTextNode(node) as JsonObject)))}\n`);
  }
  const object = readObject(type, node, undefined, problems);
  if (creation && type.name === 'core.v1.Service') {
    checkClusterIp(node, problems);
  }
  problems.throwIfAny();
  return newEnvelope(apiVersion, kind, encodeMessage(type, complete(object)));
}

/**
 * Adds a problem if a Service requires an address and has none. Nothing but its creation by an API server would
 * allocate one.
 */
function checkClusterIp(node: MapNode, problems: ProblemList): void {
  const spec = entryOf(node, 'spec');
  const address = entryOf(spec?.value, 'clusterIP');
  if (textOfEntry(entryOf(spec?.value, 'type')) !== 'ExternalName' && textOfEntry(address) === '') {
    const place = address?.value ?? spec?.range ?? { start: 0, end: 0 };
    problems.within('spec', () => problems.add('missingClusterIp', place, { name: 'clusterIP' }));
  }
}

/** Sorts the keys of all objects. The API server holds custom resources as maps, which Go writes in sorted order. */
function sorted(value: JsonValue): JsonValue {
  if (isJsonObject(value)) {
    return Object.fromEntries(
      Object.keys(value)
        .sort()
        .map(name => [name, sorted(value[name] as JsonValue)]),
    );
  }
  return Array.isArray(value) ? value.map(sorted) : value;
}
