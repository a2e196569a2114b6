import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import type { Services } from '../shared/services';
import { titleOfDocument } from '../shared/targets/documentTitle';
import { isKeyTarget } from '../shared/targets/keyTarget';
import { uriFromKey } from '../shared/targets/keyUri';
import { openLastValue } from '../shared/values/openLastValue';

/**
 * Opens the document of a key, in a preview tab unless the caller specifies otherwise. If the key cannot be read, the
 * editor shows why and offers to try again. For the row of a deleted key, opens its last value.
 */
export async function openKey(
  { connections }: Pick<Services, 'connections'>,
  target: unknown,
  options?: unknown,
): Promise<void> {
  if (!isKeyTarget(target)) {
    throw new EtcdscopeError('key.invalid');
  }
  const { connectionId } = target;
  // Reading a document does not ask for a password, and does not reconnect a cluster that the user has disconnected.
  if (connections.find(connectionId)?.state.kind !== 'connected') {
    await connections.connect(connectionId);
  }
  const showOptions = { preview: true, ...(isShowOptions(options) && options) };
  if ('deletedAt' in target && target.deletedAt !== undefined) {
    return openLastValue(connections, target, showOptions);
  }
  await vscode.commands.executeCommand(
    'vscode.open',
    uriFromKey(target, { revision: target.revision }),
    showOptions,
    titleOfDocument(target),
  );
}

/**
 * Returns true if the second argument of a command says how to show a document. A tree passes its selected rows there.
 */
export function isShowOptions(value: unknown): value is vscode.TextDocumentShowOptions {
  return isRecord(value) && ['preview', 'preserveFocus', 'viewColumn'].some(name => name in value);
}
