import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { rolloutScheme } from '#manifest/ids';
import { documentName } from '../../shared/dialogs/inertText';

/** The Markdown preview that is built into VS Code. */
const previewEditor = 'vscode.markdown.preview.editor';

/**
 * Shows the rollout steps beside the current editor. The URI of the document contains its text, so that a tab that
 * stays open can show it in a later window. It contains no key.
 */
export async function showRollout(keyName: string, markdown: string): Promise<void> {
  const uri = vscode.Uri.from({
    scheme: rolloutScheme,
    path: `/${l10n.t('Rolling Out {0}', documentName(keyName))}.md`,
    query: Buffer.from(markdown).toString('base64url'),
  });
  await vscode.commands.executeCommand('vscode.openWith', uri, previewEditor, {
    viewColumn: vscode.ViewColumn.Beside,
    preserveFocus: true,
    preview: false,
  });
}

export function textOfRollout({ query }: vscode.Uri): string {
  return Buffer.from(query, 'base64url').toString();
}
