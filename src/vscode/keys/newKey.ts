import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { emptyBytes } from '../../core/base/bytes';
import { prefixRange } from '../../core/base/keyValue';
import { delimitersFrom, parentOf } from '../../core/keyspace/delimiters';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { keyText } from '../../core/keyspace/keyText';
import { keyFromInput } from '../../report/keyInput';
import { shortened } from '../../report/messageText';
import { writerOf } from '../shared/connections/writePermissions';
import { pickWritableConnection } from '../shared/dialogs/chooseConnection';
import { showInputBox } from '../shared/dialogs/dialogs';
import type { Services } from '../shared/services';
import { delimiterOf } from '../shared/settings';
import { isConnectionTarget, isPrefixTarget } from '../shared/targets/keyTarget';
import { uriFromKey } from '../shared/targets/keyUri';
import { keyNameValidation, type NameProblem, nameError } from './keyNameInput';
import { newKeyText } from './newKeyText';

/**
 * Asks for a key and opens a document for it: empty, or with the smallest object where an API server stores one. Nothing is written until
 * the user saves, and then only if the key still does not exist.
 */
export async function newKey(services: Services, target: unknown): Promise<void> {
  const { connections } = services;
  const title = l10n.t('New Key');
  const connection = isConnectionTarget(target)
    ? connections.find(target.connectionId)
    : await pickWritableConnection(connections, title);
  if (!connection) {
    return;
  }
  const connectionId = connection.configuration.id;
  const parent = isPrefixTarget(target) ? target.prefix : emptyBytes;
  // Fails before the user types anything.
  await writerOf(connections, connectionId, [prefixRange(parent)], 'any');
  const prefix = keyText(parent);
  const text = await showInputBox({
    title: `${title}: ${shortened(connection.configuration.name)}`,
    prompt: l10n.t(
      'The full key. Nothing is written until you save. Write bytes that are not text as \\x00 to \\xff, and a backslash as \\\\.',
    ),
    value: prefix,
    valueSelection: [prefix.length, prefix.length],
    validateInput: keyNameValidation(services, connectionId, async key =>
      lookUp(
        await connections.reader(connectionId),
        key,
        parentOf(key, delimitersFrom(delimiterOf(connection.configuration))),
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
  services.pendingKeys.set(uri.toString(), await newKeyText(reader, key));
  await vscode.window.showTextDocument(uri, { preview: false });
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
      message: l10n.t("There are no keys with the prefix '{0}' yet.", shortened(keyText(parent))),
      severity: vscode.InputBoxValidationSeverity.Warning,
    };
  }
  return undefined;
}
