import * as vscode from 'vscode';
import { isKeyDocument } from '../openDocuments';

/**
 * Covers the `stringData` of a Secret in its last-applied annotation, where `kubectl apply` leaves it as plaintext,
 * until the cursor is in it. This only protects a shared screen: the text of the document stays complete.
 */
export function coverStringData(): vscode.Disposable {
  const cover = vscode.window.createTextEditorDecorationType({
    color: 'transparent',
    backgroundColor: new vscode.ThemeColor('badge.background'),
  });
  const update = () => {
    for (const editor of vscode.window.visibleTextEditors.filter(({ document }) => isKeyDocument(document))) {
      const { document, selection } = editor;
      const found = document.uri.path.includes('/secrets/') && /(?<="stringData\\?":\{).+/.exec(document.getText());
      const range =
        found && new vscode.Range(document.positionAt(found.index), document.positionAt(found.index + found[0].length));
      editor.setDecorations(cover, range && !range.contains(selection.active) ? [range] : []);
    }
  };
  update();
  return vscode.Disposable.from(
    cover,
    vscode.window.onDidChangeVisibleTextEditors(update),
    vscode.window.onDidChangeTextEditorSelection(update),
    vscode.workspace.onDidChangeTextDocument(update),
  );
}
