/** Determines which keys the user of a connection has permission to write. Documents of other keys are read-only. */
import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { shortened } from '#report/messageText';
import type { Connections } from '../../shared/connections/connection';
import { canWriteKey } from '../../shared/connections/writePermissions';
import type { DocumentStates } from '../documentStates';
import { findTarget, isCurrentDocument } from '../fileSystem/fileOfKey';
import { registerLenses } from '../marks/registerLenses';

/** Returns false if the user is known to have no permission to write the key. */
export function isWritePermitted(connections: Pick<Connections, 'find'>, uri: vscode.Uri): boolean {
  const target = findTarget(uri);
  return !target || canWriteKey(connections.find(uri.authority), target.key);
}

/**
 * Shows above the text why the document is read-only. VS Code can show a reason only if a whole file system is
 * read-only.
 */
export function explainMissingPermission(connections: Pick<Connections, 'find'>, bases: DocumentStates): Disposable {
  return registerLenses([bases.onDidChange], ({ uri }) =>
    !isCurrentDocument(uri) || isWritePermitted(connections, uri)
      ? []
      : [new vscode.CodeLens(new vscode.Range(0, 0, 0, 0), lensFor(connections, uri))],
  );
}

function lensFor(connections: Pick<Connections, 'find'>, uri: vscode.Uri): vscode.Command {
  const user = connections.find(uri.authority)?.configuration.username;
  return {
    title: l10n.t('$(lock)\u00a0Read-only · no write permission'),
    tooltip:
      user === undefined
        ? l10n.t('Your user has no write permission for this key')
        : l10n.t("User '{0}' has no write permission for this key", shortened(user)),
    command: '',
  };
}
