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
