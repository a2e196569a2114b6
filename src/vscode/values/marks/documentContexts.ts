import * as vscode from 'vscode';
import { hasEncodedData } from '#capabilities/values/shared/documentFormat';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { type ContextKey, contextKeys } from '#manifest/ids';
import { setContext } from '../../shared/commandRegistry';
import type { DocumentStates } from '../documentStates';
import { openDocuments } from '../openDocuments';
import type { DocumentFacts } from '../opening/loadedDocument';
import type { EditPermissions } from '../saving/editPermissions';

/** A context key, and the condition for the documents that it lists. */
type Group = readonly [key: ContextKey, belongs: (facts: DocumentFacts, uri: vscode.Uri) => boolean];

/**
 * Lists the open documents that each command applies to, so that the title of an editor offers the commands for its own
 * document and not those for the active one.
 */
export function keepDocumentContexts(bases: DocumentStates, permissions: EditPermissions): Disposable {
  const groups: readonly Group[] = [
    [contextKeys.managedDocuments, ({ managedFields }) => managedFields !== undefined],
    [
      contextKeys.secretDocuments,
      (facts, { query }) => hasEncodedData(facts) && facts.keyValue !== undefined && query === '',
    ],
    [contextKeys.hiddenDocuments, ({ secretValues }) => secretValues === 'hidden'],
    [contextKeys.decryptedDocuments, (facts, uri) => permissions.needsPermission(uri, facts)],
  ];
  const disposables = new DisposableStore();
  const update = () => {
    for (const [key, belongs] of groups) {
      const documents = openDocuments().filter(({ uri }) => {
        const facts = bases.shownBy(uri.toString())?.facts;
        return facts !== undefined && belongs(facts, uri);
      });
      const uris = documents.map(({ uri }) => uri.toString());
      void setContext(key, uris);
    }
  };
  disposables.add(bases.onDidChange(update));
  disposables.add(permissions.onDidChange(update));
  disposables.add(vscode.workspace.onDidOpenTextDocument(update));
  disposables.add(vscode.workspace.onDidCloseTextDocument(update));
  return disposables;
}
