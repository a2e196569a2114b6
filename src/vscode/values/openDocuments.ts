import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { keyScheme } from '#manifest/ids';
import type { DocumentStates } from './documentStates';
import { digestOfText } from './saving/baseRevision';

/** Returns the key documents that are open in this window. */
export function openDocuments(): readonly vscode.TextDocument[] {
  return vscode.workspace.textDocuments.filter(isKeyDocument);
}

export function isKeyDocument({ uri, isClosed }: vscode.TextDocument): boolean {
  return uri.scheme === keyScheme && !isClosed;
}

export function findOpenDocument(uri: string): vscode.TextDocument | undefined {
  return openDocuments().find(document => document.uri.toString() === uri);
}

/** Records in the document states which texts the open documents show, and when a save begins. */
export function trackDocumentStates(bases: DocumentStates): Disposable {
  const disposables = new DisposableStore();
  const look = (document: vscode.TextDocument) => {
    if (isKeyDocument(document) && !document.isDirty) {
      bases.documentIsClean(document.uri.toString(), digestOfText(document.getText()));
    }
  };
  disposables.add(vscode.workspace.onDidOpenTextDocument(look));
  // This event also fires, without changes, when a document no longer has unsaved changes.
  disposables.add(vscode.workspace.onDidChangeTextDocument(({ document }) => look(document)));
  disposables.add(
    vscode.workspace.onWillSaveTextDocument(({ document }) => {
      if (isKeyDocument(document)) {
        bases.saveBegins(document.uri.toString());
      }
    }),
  );
  return disposables;
}

/** Calls `closed` when the last editor of a document was closed. VS Code keeps the document itself for minutes. */
export function onDidCloseEditors(closed: (uri: vscode.Uri) => void): Disposable {
  return vscode.window.tabGroups.onDidChangeTabs(change => {
    for (const uri of change.closed.flatMap(urisOf)) {
      if (uri.scheme === keyScheme && !hasEditor(uri.toString())) {
        closed(uri);
      }
    }
  });
}

/** Returns true if a tab shows the document or is about to. */
export function hasEditor(uri: string): boolean {
  const tabs = vscode.window.tabGroups.all.flatMap(group => group.tabs);
  return tabs.some(tab => urisOf(tab).some(shown => shown.toString() === uri));
}

/** Returns true if a tab shows the file as a notebook or is about to. */
export function isOpenAsNotebook(uri: string): boolean {
  const tabs = vscode.window.tabGroups.all.flatMap(group => group.tabs);
  return tabs.some(({ input }) => {
    const shown = listNotebookUris(input);
    return shown.some(each => each.toString() === uri);
  });
}

function listNotebookUris(input: unknown): readonly vscode.Uri[] {
  if (input instanceof vscode.TabInputNotebook) {
    return [input.uri];
  }
  return input instanceof vscode.TabInputNotebookDiff ? [input.original, input.modified] : [];
}

/** Returns the files that a tab shows as text. */
export function urisOf({ input }: vscode.Tab): readonly vscode.Uri[] {
  if (input instanceof vscode.TabInputText) {
    return [input.uri];
  }
  return input instanceof vscode.TabInputTextDiff ? [input.original, input.modified] : [];
}

/**
 * Calls `look` for every open document, for every document that is opened, and when the state of a document changes.
 */
export function followDocuments(bases: DocumentStates, look: (document: vscode.TextDocument) => void): Disposable {
  const disposables = new DisposableStore();
  disposables.add(vscode.workspace.onDidOpenTextDocument(look));
  disposables.add(
    bases.onDidChange(uri => {
      const document = findOpenDocument(uri);
      if (document) {
        look(document);
      }
    }),
  );
  openDocuments().forEach(look);
  return disposables;
}
