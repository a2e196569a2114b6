import * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { keyScheme } from '#manifest/ids';
import { isKeyDocument } from '../openDocuments';
import { linesMoved } from './linesMoved';

/** Lists in the Problems view why documents cannot be saved. Only documents with unsaved changes have such problems. */
export class EditProblems extends DisposableOwner {
  private readonly collection = this.disposables.add(vscode.languages.createDiagnosticCollection(`${keyScheme}.edits`));

  constructor() {
    super();
    this.disposables.add(
      vscode.workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
        const shown = this.collection.get(document.uri) ?? [];
        if (shown.length === 0 || !isKeyDocument(document)) {
          return;
        }
        this.collection.set(
          document.uri,
          document.isDirty ? shown.flatMap(problem => afterChange(problem, contentChanges)) : [],
        );
      }),
    );
    this.disposables.add(vscode.workspace.onDidCloseTextDocument(({ uri }) => this.clear(uri)));
  }

  show(uri: vscode.Uri, problems: readonly vscode.Diagnostic[]): void {
    this.collection.set(uri, problems);
  }

  clear(uri: vscode.Uri): void {
    this.collection.delete(uri);
  }
}

function afterChange(
  diagnostic: vscode.Diagnostic,
  changes: readonly vscode.TextDocumentContentChangeEvent[],
): readonly vscode.Diagnostic[] {
  const lines = linesMoved(diagnostic.range, changes);
  if (lines === undefined) {
    return [];
  }
  const { start, end } = diagnostic.range;
  const moved = new vscode.Diagnostic(
    new vscode.Range(start.translate(lines), end.translate(lines)),
    diagnostic.message,
    diagnostic.severity,
  );
  moved.code = diagnostic.code;
  moved.source = diagnostic.source;
  return [moved];
}
