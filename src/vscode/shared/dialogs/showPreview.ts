import * as vscode from 'vscode';

const previewScheme = 'etcd-changes';

/**
 * Shows a text that VS Code never writes to a disk.
 * @param title The name of its tab.
 */
export async function showPreview(text: string, title: string): Promise<void> {
  const provider = vscode.workspace.registerTextDocumentContentProvider(previewScheme, {
    provideTextDocumentContent: () => text,
  });
  try {
    const uri = vscode.Uri.from({ scheme: previewScheme, path: title, query: String(Date.now()) });
    await vscode.window.showTextDocument(uri, { preview: true });
  } finally {
    provider.dispose();
  }
}

let diffs = 0;

/** Shows two such texts in the diff editor, beside the page that has the focus. */
export async function showPreviewDiff(
  texts: Readonly<Record<'before' | 'after' | 'ending', string>>,
  title: string,
): Promise<void> {
  const query = String(++diffs);
  const sides = ['before', 'after'] as const;
  const uris = sides.map(side => vscode.Uri.from({ scheme: previewScheme, path: `${side}.${texts.ending}`, query }));
  const provider = vscode.workspace.registerTextDocumentContentProvider(previewScheme, {
    provideTextDocumentContent: uri =>
      uri.query === query ? texts[uri.path.startsWith('before') ? 'before' : 'after'] : undefined,
  });
  try {
    const options = { preview: true, preserveFocus: true, viewColumn: vscode.ViewColumn.Beside };
    await vscode.commands.executeCommand('vscode.diff', ...uris, title, options);
  } finally {
    provider.dispose();
  }
}
