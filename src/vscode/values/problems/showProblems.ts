import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import { keyScheme } from '../../../manifest/ids';
import type { DocumentStates } from '../documentStates';
import { followDocuments, isKeyDocument } from '../openDocuments';
import type { EditCheckParts } from './editCheck';
import { EditCheck } from './editCheck';
import { storedDiagnostics } from './storedDiagnostics';

/** Shows in the Problems view in which fields a stored object disagrees with its key, and where JSON is invalid. */
export function showStoredProblems(bases: DocumentStates): Disposable {
  const disposables = new DisposableStore();
  const collection = disposables.add(vscode.languages.createDiagnosticCollection(`${keyScheme}.identity`));
  const look = (document: vscode.TextDocument) => {
    const { mismatches = [], invalidJsonAt } = bases.shownBy(document.uri.toString())?.facts ?? {};
    if ((mismatches.length > 0 || invalidJsonAt !== undefined) && isKeyDocument(document)) {
      collection.set(document.uri, storedDiagnostics({ mismatches, invalidJsonAt }, document));
    } else {
      collection.delete(document.uri);
    }
  };
  disposables.add(vscode.workspace.onDidCloseTextDocument(({ uri }) => collection.delete(uri)));
  disposables.add(followDocuments(bases, look));
  return disposables;
}

/** Checks the text of documents while they are edited. */
export function checkEdits(parts: EditCheckParts): Disposable {
  const check = new EditCheck(parts);
  return vscode.Disposable.from(
    check,
    vscode.workspace.onDidChangeTextDocument(({ document }) => isKeyDocument(document) && check.look(document)),
  );
}
