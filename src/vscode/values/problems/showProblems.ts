import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import { keyScheme } from '../../../manifest/ids';
import type { DocumentStates } from '../documentStates';
import { followDocuments, isKeyDocument } from '../openDocuments';
import type { EditCheck, EditCheckParts } from './editCheck';

/** Shows in the Problems view in which fields a stored object disagrees with its key, and where JSON is invalid. */
export function showStoredProblems(bases: DocumentStates, onFailed: (error: unknown) => void): Disposable {
  const disposables = new DisposableStore();
  const collection = disposables.add(vscode.languages.createDiagnosticCollection(`${keyScheme}.identity`));
  const look = (document: vscode.TextDocument) => {
    const { mismatches = [], invalidJsonAt } = bases.shownBy(document.uri.toString())?.facts ?? {};
    if ((mismatches.length > 0 || invalidJsonAt !== undefined) && isKeyDocument(document)) {
      const { version } = document;
      import('./storedDiagnostics').then(({ storedDiagnostics }) => {
        if (document.version === version && isKeyDocument(document)) {
          collection.set(document.uri, storedDiagnostics({ mismatches, invalidJsonAt }, document));
        }
      }, onFailed);
    } else {
      collection.delete(document.uri);
    }
  };
  disposables.add(vscode.workspace.onDidCloseTextDocument(({ uri }) => collection.delete(uri)));
  disposables.add(followDocuments(bases, look));
  return disposables;
}

/** Checks the text of documents while they are edited. The code for this loads with the first edit. */
export function checkEdits(parts: EditCheckParts): Disposable {
  const disposables = new DisposableStore();
  let loading: Promise<EditCheck> | undefined;
  const load = async () => disposables.add(new (await import('./editCheck')).EditCheck(parts));
  disposables.add(
    vscode.workspace.onDidChangeTextDocument(({ document }) => {
      if (isKeyDocument(document) && (loading || document.isDirty)) {
        loading ??= load();
        loading.then(
          check => check.look(document),
          error => parts.log.error('Checking an edited object', error),
        );
      }
    }),
  );
  return disposables;
}
