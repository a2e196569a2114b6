import * as vscode from 'vscode';
import type { KeyRange } from '../../../core/base/keyValue';
import { isInRange } from '../../../core/keyspace/partition';
import { keyScheme } from '../../../manifest/ids';
import { targetFromUri } from '../targets/keyUri';

/**
 * Returns a key of a range whose document has unsaved changes. A command that writes or removes the key would lose them, or make the next
 * save a conflict.
 */
export function unsavedKey(connectionId: string, range: KeyRange): Uint8Array | undefined {
  return vscode.workspace.textDocuments
    .filter(({ isDirty, uri }) => isDirty && uri.scheme === keyScheme && uri.authority === connectionId)
    .map(({ uri }) => targetFromUri(uri).key)
    .find(key => isInRange(key, range));
}
