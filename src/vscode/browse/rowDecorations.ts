import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { LevelNode, RowMark } from './treeNode';

/** Scheme of the URIs that decorate rows. */
const scheme = 'etcdscope-row';

type Decorated = RowMark | 'terminating' | 'corrupted' | 'plaintext';

/** Registers the colors and badges of rows that have just changed, or whose object needs attention. */
export function registerRowDecorations(): vscode.Disposable {
  const decorations: Readonly<Record<Decorated, () => vscode.FileDecoration>> = {
    new: () => decoration('+', l10n.t('New just now'), 'gitDecoration.addedResourceForeground'),
    changed: () => decoration('●', l10n.t('Changed just now'), 'gitDecoration.modifiedResourceForeground'),
    terminating: () => decoration('T', l10n.t('Terminating'), 'editorWarning.foreground'),
    corrupted: () => decoration('!', l10n.t('Not decodable'), 'list.errorForeground'),
    plaintext: () => decoration('!', l10n.t('Secrets in plaintext'), 'editorWarning.foreground'),
  };
  return vscode.window.registerFileDecorationProvider({
    provideFileDecoration: uri => (uri.scheme === scheme ? decorations[uri.path.slice(1) as Decorated]?.() : undefined),
  });
}

function decoration(badge: string, tooltip: string, color: string): vscode.FileDecoration {
  return new vscode.FileDecoration(badge, tooltip, new vscode.ThemeColor(color));
}

/** Returns a URI only while the row is decorated, because the decorations of other extensions are not intended for rows. */
export function decorationUri(node: LevelNode, hasPlaintextSecrets = false): vscode.Uri | undefined {
  const decorated = node.mark ?? (hasPlaintextSecrets ? 'plaintext' : decorationOfObject(node));
  return decorated && vscode.Uri.from({ scheme, path: `/${decorated}` });
}

function decorationOfObject(node: LevelNode): Decorated | undefined {
  const details = node.kind === 'key' ? node.details : undefined;
  return details?.isCorrupted ? 'corrupted' : details?.isTerminating ? 'terminating' : undefined;
}
