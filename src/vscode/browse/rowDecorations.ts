import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import { DisposableOwner } from '../../core/base/disposable';
import { ageText, keysText } from '../../report/messageText';
import { exists, type KeyNode, nodeId, type PrefixNode, type RowMark } from './treeNode';

/** Scheme of the URIs that decorate rows. */
const scheme = 'etcdscope-row';

type Decorated = RowMark | 'deleted' | 'terminating' | 'corrupted' | 'unhealthy';

/** The maximum number of directories that have a decoration. */
const maxDirectories = 5000;
/** As wide as a plus sign. A directory always has a badge, because one that appears would move its buttons under the pointer. */
const blankBadge = '\u2007';

const decorations: Readonly<Record<Decorated, () => vscode.FileDecoration>> = {
  new: () => decoration('+', l10n.t('New just now'), 'gitDecoration.addedResourceForeground'),
  changed: () => decoration('●', l10n.t('Changed just now'), 'gitDecoration.modifiedResourceForeground'),
  deleted: () => decoration('D', l10n.t('Deleted'), 'disabledForeground'),
  terminating: () => decoration('T', l10n.t('Terminating'), 'editorWarning.foreground'),
  unhealthy: () => decoration('!', l10n.t('Unhealthy'), 'list.errorForeground'),
  corrupted: () => decoration('!', l10n.t('Not decodable'), 'list.errorForeground'),
};

/** The colors and badges of rows. The URI of a key names its decoration. That of a directory is fixed, so that it need not be drawn again. */
export class RowDecorations extends DisposableOwner {
  private readonly changes = this.disposables.add(new vscode.EventEmitter<vscode.Uri>());
  private readonly directories = new LRUCache<string, vscode.FileDecoration>({ max: maxDirectories });

  constructor() {
    super();
    this.disposables.add(
      vscode.window.registerFileDecorationProvider({
        onDidChangeFileDecorations: this.changes.event,
        provideFileDecoration: uri => (uri.scheme === scheme ? this.find(uri) : undefined),
      }),
    );
  }

  update(row: PrefixNode, hasPlaintextSecrets: boolean): void {
    const uri = directoryUri(row);
    const current = directoryDecoration(row, hasPlaintextSecrets);
    if (!isDeepStrictEqual(current, this.directories.get(uri.path))) {
      this.directories.set(uri.path, current);
      this.changes.fire(uri);
    }
  }

  private find({ path }: vscode.Uri): vscode.FileDecoration {
    return (
      decorations[path.slice(1) as Decorated]?.() ?? this.directories.get(path) ?? new vscode.FileDecoration(blankBadge)
    );
  }
}

function decoration(badge: string, tooltip: string, color: string): vscode.FileDecoration {
  return new vscode.FileDecoration(badge, tooltip, new vscode.ThemeColor(color));
}

export function directoryDecoration(row: PrefixNode, hasPlaintextSecrets: boolean): vscode.FileDecoration | undefined {
  const { count, drawnCount = count, outdatedSince, mark } = row;
  if (!exists(row)) {
    return decorations.deleted();
  }
  if (outdatedSince !== undefined) {
    return decoration('?', l10n.t('keys read {0}', ageText(outdatedSince)), 'disabledForeground');
  }
  if (hasPlaintextSecrets) {
    return decoration('!', l10n.t('Secrets in plaintext'), 'editorWarning.foreground');
  }
  if (count !== drawnCount) {
    const tooltip = l10n.t('Now {0}. Refresh to update the number.', keysText(count));
    return new vscode.FileDecoration(count > drawnCount ? '+' : '−', tooltip);
  }
  return mark && decorations[mark]();
}

export function directoryUri(row: PrefixNode): vscode.Uri {
  return vscode.Uri.from({ scheme, path: `/${nodeId(row)}` });
}

/** Returns a URI only while the row is decorated, because the decorations of other extensions are not intended for rows. */
export function keyDecorationUri(row: KeyNode): vscode.Uri | undefined {
  const decorated = exists(row) ? (row.mark ?? decorationOfObject(row)) : 'deleted';
  return decorated && vscode.Uri.from({ scheme, path: `/${decorated}` });
}

function decorationOfObject({ details }: KeyNode): Decorated | undefined {
  if (details?.isCorrupted) {
    return 'corrupted';
  }
  if (details?.isTerminating) {
    return 'terminating';
  }
  return details?.health === 'bad' ? 'unhealthy' : undefined;
}
