/** Decides which values a document hides until the user asks for them, and replaces them with placeholders. */

import { latin1FromBytes } from '../base/bytes';
import { type FieldPath, isJsonList, isJsonObject, type JsonObject, type JsonValue, objectAt } from '../formats/json';
import type { DecodedValue } from '../kubernetes/decodedValue';
import { createPlaceholder } from '../kubernetes/placeholders';
import { describeRegistryKey, type EtcdPrefixes } from '../kubernetes/registryPath';
import { containsSecret, SecretCopies } from '../secrets/secretText';
import { helmReleaseStart, isSecretObject, lastApplied, secretFieldsOf } from '../secrets/secretValue';
import { isReadableAtRest } from './atRestLabel';

const secretKindName = new RegExp(`Secret|EncryptionConfig|OAuth|${helmReleaseStart}`);

/**
 * Returns a value whose object has placeholders for the values of each Secret in it, and for their copies in
 * annotations. `encodeEdit` fills them in again. Fields without a name are omitted, because they can be secret too.
 */
export function hideValues(decoded: DecodedValue, placeholderKey: Uint8Array): DecodedValue {
  const { object, unknownFields: _unknown, structure: _structure, ...rest } = decoded;
  const replace: Replace = (path, value) => createPlaceholder(path, value, placeholderKey);
  return object === undefined ? decoded : { ...rest, object: replaceSecrets(object, [], [], replace) };
}

/**
 * Returns how the secret values of a value can be hidden: as `fields`, with {@link hideValues}, or only with the `whole`
 * text. Undefined if it has none.
 */
export function findValuesToHide(
  key: Uint8Array,
  decoded: DecodedValue,
  etcdPrefixes: EtcdPrefixes,
): 'fields' | 'whole' | undefined {
  const { object, format, kind, problem, structure, value } = decoded;
  if (format === 'encrypted' && !isReadableAtRest(value)) {
    return undefined;
  }
  if (kind === undefined && describeRegistryKey(key, etcdPrefixes)?.what === 'secret') {
    return 'whole';
  }
  // In a corrupted value, the bytes of a secret can be read as any field. A very large object is decoded as empty.
  if (object === undefined || problem || structure || Object.keys(object ?? {}).length === 0) {
    return isSecretObject(decoded) || containsSecret(latin1FromBytes(value), 'manifestValues') ? 'whole' : undefined;
  }
  if (isSecretObject(decoded)) {
    return 'fields';
  }
  // Most values name no such kind, and visiting all fields of a large one would block the event loop.
  if (!secretKindName.test(latin1FromBytes(value))) {
    return undefined;
  }
  let isFound = false;
  replaceSecrets(object, [], [], (_path, secret) => {
    isFound = true;
    return secret;
  });
  return isFound ? 'fields' : undefined;
}

type Replace = (path: FieldPath, secret: JsonValue) => JsonValue;

/** @param inherited The secret fields of the object that contains the value: the items of a list have no kind. */
function replaceSecrets(value: JsonValue, path: FieldPath, inherited: readonly string[], replace: Replace): JsonValue {
  if (typeof value === 'string') {
    return containsSecret(value, 'manifestValues') ? replace(path, value) : value;
  }
  if (!isJsonObject(value)) {
    return mapChildren(value, (child, index) => replaceSecrets(child, [...path, index], inherited, replace));
  }
  const fields = secretFieldsOf(value) ?? inherited;
  return mapChildren(value, (child, name) => {
    const childPath = [...path, name];
    if (fields.includes(String(name))) {
      return replaceAll(child, childPath, replace);
    }
    return name === 'metadata' && fields.length > 0
      ? replaceCopies(value, childPath, replace)
      : replaceSecrets(child, childPath, fields, replace);
  });
}

function replaceAll(value: JsonValue, path: FieldPath, replace: Replace): JsonValue {
  return typeof value === 'object'
    ? mapChildren(value, (child, name) => replaceAll(child, [...path, name], replace))
    : replace(path, value);
}

/**
 * Returns the metadata of a Secret without the annotations that repeat its values. Besides kubectl, kapp keeps a copy of
 * the object there, Rancher a compressed one, and OpenShift the token of a pull secret.
 */
function replaceCopies(secret: JsonObject, path: FieldPath, replace: Replace): JsonValue {
  const copies = new SecretCopies();
  for (const encoded of Object.values(objectAt(secret, 'data'))) {
    if (typeof encoded === 'string') {
      copies.add(encoded);
      copies.add(Buffer.from(encoded, 'base64').toString());
    }
  }
  const isCopy = (text: string) =>
    text.startsWith(helmReleaseStart) ||
    containsSecret(text, 'manifestValues') ||
    copies.isIn(text) ||
    containsSecret(text, 'field');
  const replaceCopy = (text: JsonValue, name: string | number) =>
    name === lastApplied || typeof text !== 'string' || isCopy(text)
      ? replaceAll(text, [...path, 'annotations', name], replace)
      : text;
  return mapChildren(secret.metadata ?? null, (child, name) =>
    name === 'annotations' ? mapChildren(child, replaceCopy) : child,
  );
}

function mapChildren(value: JsonValue, map: (child: JsonValue, name: string | number) => JsonValue): JsonValue {
  if (isJsonList(value)) {
    return value.map((child, index) => map(child, index));
  }
  return isJsonObject(value)
    ? Object.fromEntries(Object.entries(value).map(([name, child]) => [name, map(child, name)]))
    : value;
}
