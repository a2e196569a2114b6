import { isDeepStrictEqual } from 'node:util';
import * as l10n from '@vscode/l10n';
import { LRUCache } from 'lru-cache';
import * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { durationText } from '#report/messageText';
import { problemTexts } from './describeProblems';
import { exists, type GroupNode, type KeyNode, nodeId, type PrefixNode, type Problems, type RowMark } from './treeNode';

/** Scheme of the URIs that decorate rows. */
const scheme = 'etcdscope-row';

type Decorated = RowMark['kind'] | 'plaintext' | 'deleted' | 'terminating' | 'corrupted' | 'unhealthy' | 'unseen';

/** The maximum number of directories that have a decoration. */
const maxDirectories = 5000;
/**
 * As wide as a digit. A directory always has a badge, because one that appears would move its buttons under the
 * pointer.
 */
const blankBadge = '\u2007';

const decorations: Readonly<Record<Decorated, () => vscode.FileDecoration>> = {
  new: () => decoration('+', l10n.t('New just now'), 'gitDecoration.addedResourceForeground'),
  changed: () => decoration('●', l10n.t('Changed just now'), 'gitDecoration.modifiedResourceForeground'),
  unseen: () => decoration('●', l10n.t('Changed since you last opened it'), 'gitDecoration.modifiedResourceForeground'),
  // These rows say their state in words, which need the room of a badge.
  deleted: () => decoration(undefined, l10n.t('Deleted'), 'disabledForeground'),
  terminating: () => decoration(undefined, l10n.t('Terminating'), 'editorWarning.foreground'),
  unhealthy: () => decoration(undefined, l10n.t('Unhealthy'), 'list.errorForeground'),
  plaintext: () => decoration('!', l10n.t('Not encrypted at rest'), 'list.errorForeground'),
  corrupted: () => decoration('!', l10n.t('Not decodable'), 'list.errorForeground'),
};

/**
 * The colors and badges of rows. The URI of a key names its decoration. That of a directory is fixed, so that it need
 * not be drawn again.
 */
export class RowDecorations extends DisposableOwner {
  private readonly changes = this.disposables.add(new vscode.EventEmitter<vscode.Uri>());
  private readonly directories = new LRUCache<string, vscode.FileDecoration>({ max: maxDirectories });

  constructor() {
    super();
    this.disposables.add(
      vscode.window.registerFileDecorationProvider({
        onDidChangeFileDecorations: this.changes.event,
        provideFileDecoration: ({ scheme: given, path }) =>
          given === scheme ? (this.directories.get(path) ?? findKeyDecoration(path)) : undefined,
      }),
    );
  }

  update(row: PrefixNode | GroupNode): void {
    const uri = directoryUri(row);
    const { badge = blankBadge, tooltip, color } = findStateDecoration(row) ?? {};
    const current = new vscode.FileDecoration(badge, tooltip, color);
    if (!isDeepStrictEqual(current, this.directories.get(uri.path))) {
      this.directories.set(uri.path, current);
      this.changes.fire(uri);
    }
  }
}

function findKeyDecoration(path: string): vscode.FileDecoration | undefined {
  return decorations[path.slice(1) as Decorated]?.();
}

function decoration(badge: string | undefined, tooltip: string, color: string): vscode.FileDecoration {
  return new vscode.FileDecoration(badge, tooltip, new vscode.ThemeColor(color));
}

/** Returns the worst that is true of a directory or a namespace, with the rest in its tooltip. */
export function findStateDecoration(row: PrefixNode | GroupNode): vscode.FileDecoration | undefined {
  if (row.kind === 'prefix' && !exists(row)) {
    return decorations.deleted();
  }
  const found = [
    row.kind === 'prefix' ? ageDecoration(row) : undefined,
    row.problems && problemDecoration(row.problems),
    row.kind === 'prefix' && row.favorite?.hasChanged ? decorations.unseen() : undefined,
  ].filter(each => each !== undefined);
  const [worst] = found;
  return worst && new vscode.FileDecoration(worst.badge, found.map(({ tooltip }) => tooltip).join(' · '), worst.color);
}

function ageDecoration({ outdatedSince }: PrefixNode): vscode.FileDecoration | undefined {
  if (outdatedSince === undefined) {
    return undefined;
  }
  const tooltip = l10n.t('Not current: read {0} ago', durationText(Date.now() - outdatedSince));
  return decoration(undefined, tooltip, 'disabledForeground');
}

/** A badge has at most two characters. */
function problemDecoration(problems: Problems): vscode.FileDecoration {
  const count = problems.unhealthy || problems.plaintext;
  const tooltip = l10n.t('Among the objects that were read: {0}', problemTexts(problems).join(', '));
  return decoration(count > 99 ? '!' : String(count), tooltip, 'list.errorForeground');
}

export function directoryUri(row: PrefixNode | GroupNode): vscode.Uri {
  return vscode.Uri.from({ scheme, path: `/${nodeId(row)}` });
}

/**
 * Returns a URI only while the row is decorated, because the decorations of other extensions are not intended for rows.
 */
export function keyDecorationUri(row: KeyNode): vscode.Uri | undefined {
  const change = row.favorite?.hasChanged ? 'unseen' : row.mark?.kind;
  const decorated = exists(row) ? (decorationOfObject(row) ?? change) : 'deleted';
  return decorated && vscode.Uri.from({ scheme, path: `/${decorated}` });
}

function decorationOfObject({ details }: KeyNode): Decorated | undefined {
  if (details?.isCorrupted) {
    return 'corrupted';
  }
  if (details?.isTerminating) {
    return 'terminating';
  }
  if (details?.isPlaintextSecret) {
    return 'plaintext';
  }
  return details?.health === 'bad' ? 'unhealthy' : undefined;
}
