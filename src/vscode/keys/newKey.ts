import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { bytesFromText, emptyBytes, textFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { delimitersFrom, parentByDelimiter } from '#core/keyspace/delimiters';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { definedType, newObjectText } from '#core/kubernetes/newObjectText';
import { objectOfKey } from '#core/kubernetes/registryObjects';
import { registryOfKey, resourceNameOf } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { keyFromInput, shortenedKey } from '#report/keyInput';
import { shortened } from '#report/messageText';
import type { Connection } from '../shared/connections/connection';
import { requireWriteAccess } from '../shared/connections/writePermissions';
import { chooseWritableConnection } from '../shared/dialogs/chooseConnection';
import type { Services } from '../shared/services';
import { delimiterOf } from '../shared/settings';
import { type ConnectionTarget, isConnectionTarget, isKeyTarget, isPrefixTarget } from '../shared/targets/keyTarget';
import { uriFromKey } from '../shared/targets/keyUri';
import { objectSettings } from '../shared/values/objectSettings';
import { pendingKeys } from '../shared/values/pendingKeys';
import { askNewKey } from './askNewKey';
import { keyNameValidation, type NameProblem, nameError } from './keyNameInput';
import { isShowOptions } from './openKey';

/**
 * Asks for a key and opens a document for it: empty, or with the smallest object where an API server stores one.
 * Nothing is written until the user saves, and then only if the key still does not exist.
 */
export async function newKey(services: Services, target: unknown, options?: unknown): Promise<void> {
  const { connections } = services;
  const title = l10n.t('New Key');
  const connection = isConnectionTarget(target)
    ? connections.find(target.connectionId)
    : await chooseWritableConnection(services, title);
  if (!connection) {
    return;
  }
  const connectionId = connection.configuration.id;
  const parent = findDirectory(isConnectionTarget(target) ? target : services.selection.targets()[0], connection);
  // Fails before the user types anything.
  await requireWriteAccess(connections, connectionId, [prefixRange(parent)], 'any');
  const text = await askNewKey({
    title: `${title}: ${shortened(connection.configuration.name)}`,
    text: keyText(parent),
    delimiter: delimiterOf(connection.configuration),
    reader: () => connections.reader(connectionId),
    validate: keyNameValidation(services, connectionId, async key =>
      lookUp(
        await connections.reader(connectionId),
        key,
        parentByDelimiter(key, delimitersFrom(delimiterOf(connection.configuration))),
      ),
    ),
  });
  if (text === undefined) {
    return;
  }
  const key = keyFromInput(text);
  // VS Code would report the error of a cluster that does not respond as its own.
  const reader = await connections.reader(connectionId);
  await reader.range({ key, countOnly: true });
  const uri = uriFromKey({ connectionId, key });
  pendingKeys.set(uri.toString(), await newKeyText(reader, key));
  await vscode.window.showTextDocument(uri, { preview: false, ...(isShowOptions(options) && options) });
}

/** Returns the directory that a row is, or is in. Empty if the row is not one of this connection. */
function findDirectory(row: ConnectionTarget | undefined, { configuration }: Connection): Uint8Array {
  if (row?.connectionId !== configuration.id) {
    return emptyBytes;
  }
  if (isKeyTarget(row)) {
    return parentByDelimiter(row.key, delimitersFrom(delimiterOf(configuration)));
  }
  return isPrefixTarget(row) ? row.prefix : emptyBytes;
}

async function lookUp(reader: KeyspaceReader, key: Uint8Array, parent: Uint8Array): Promise<NameProblem> {
  const [same, below] = await reader.ranges([
    { key, keysOnly: true },
    { ...prefixRange(parent), countOnly: true },
  ]);
  if (same && same.count > 0) {
    return nameError(l10n.t('This key already exists.'));
  }
  if (parent.length > 0 && below?.count === 0) {
    return {
      message: l10n.t("There are no keys with the prefix '{0}' yet.", shortenedKey(parent)),
      severity: vscode.InputBoxValidationSeverity.Warning,
    };
  }
  return undefined;
}

/**
 * Returns the text with which the document of a new key begins: the smallest object where an API server stores one, or
 * nothing.
 */
async function newKeyText(reader: KeyspaceReader, key: Uint8Array): Promise<string> {
  if (!objectOfKey(key, reader.etcdPrefixes)) {
    return '';
  }
  // The user may have no permission for these keys.
  const type = await typeOfResource(reader, key).catch(() => undefined);
  return newObjectText(key, type, objectSettings().language, reader.etcdPrefixes) ?? '';
}

/**
 * Returns the type in which the objects of a resource are stored, from the definition of a custom resource or from
 * another object.
 */
async function typeOfResource(reader: KeyspaceReader, key: Uint8Array) {
  const object = objectOfKey(key, reader.etcdPrefixes);
  const path = textFromBytes(key) ?? '';
  const prefix = registryOfKey(key, reader.etcdPrefixes);
  if (!object || prefix === undefined) {
    return undefined;
  }
  const place = object.namespace === undefined ? object.name : `${object.namespace}/${object.name}`;
  const definition = `${prefix}/apiextensions.k8s.io/customresourcedefinitions/${resourceNameOf(object)}`;
  const [defined, stored] = (
    await reader.ranges([
      { key: bytesFromText(definition) },
      { ...prefixRange(bytesFromText(path.slice(0, -place.length))), limit: 1 },
    ])
  ).map(({ keyValues: [found] }) => found && decodeValue(found.key, found.value));
  const { apiVersion, kind } = stored ?? {};
  return (
    (defined && definedType(defined)) ??
    (apiVersion !== undefined && kind !== undefined ? { apiVersion, kind } : undefined)
  );
}
