import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { differenceKinds, type ListedDifference, type Side } from '../../../capabilities/recovery';
import { hexFromBytes } from '../../../core/base/bytes';
import type { DifferenceKind } from '../../../core/keyspace/compare/compareKeyspaces';
import { pathFromKey } from '../../../core/keyspace/keyPath';
import { keyText } from '../../../core/keyspace/keyText';
import { commands } from '../../../manifest/commands';
import { numberText, shortened } from '../../../report/messageText';
import type { DifferenceNode, DifferenceTreeNode, DirectoryNode, KindCounts, MoreNode } from './differenceTree';

interface Appearance {
  /** The letter that git uses. */
  readonly letter: string;
  readonly icon: string;
  readonly color: string;
  /** What happened to the key. */
  readonly word: () => string;
}

/** Differences use the letters, icons and colors that VS Code uses for file changes, which users already know. */
export const differenceAppearances: Readonly<Record<DifferenceKind, Appearance>> = {
  created: {
    letter: 'A',
    icon: 'diff-added',
    color: 'gitDecoration.addedResourceForeground',
    word: () => l10n.t('created'),
  },
  changed: {
    letter: 'M',
    icon: 'diff-modified',
    color: 'gitDecoration.modifiedResourceForeground',
    word: () => l10n.t('changed'),
  },
  deleted: {
    letter: 'D',
    icon: 'diff-removed',
    color: 'gitDecoration.deletedResourceForeground',
    word: () => l10n.t('deleted'),
  },
};

/** The names of two places that are compared, such as staging and production. */
export interface Places {
  readonly left: string;
  readonly right: string;
}

/** The looks of the differences between two places, of which neither is the older one. */
const placeLooks: Readonly<Record<DifferenceKind, Appearance>> = {
  created: {
    letter: 'R',
    // An arrow would look like the buttons that copy.
    icon: 'layout-sidebar-right',
    color: 'charts.purple',
    word: () => l10n.t('only on the right side'),
  },
  changed: { ...differenceAppearances.changed, letter: '≠', word: () => l10n.t('different') },
  deleted: {
    letter: 'L',
    icon: 'layout-sidebar-left',
    color: 'charts.blue',
    word: () => l10n.t('only on the left side'),
  },
};

/** Returns what distinguishes the sides of a key, such as "deleted", or "only in staging" for two places. */
export function kindText(kind: DifferenceKind, places: Places | undefined): string {
  return !places
    ? differenceAppearances[kind].word()
    : kind === 'changed'
      ? placeLooks.changed.word()
      : l10n.t('only in {0}', kind === 'created' ? places.right : places.left);
}

/** Returns the counts as text, such as "3 created, 1 deleted". Zero counts are omitted. */
export function countsText({ created, changed, deleted }: KindCounts, places?: Places): string {
  if (places) {
    const counts = { deleted, created, changed };
    return (['deleted', 'created', 'changed'] as const)
      .filter(kind => counts[kind] > 0)
      .map(kind => `${numberText(counts[kind])} ${kindText(kind, places)}`)
      .join(', ');
  }
  return [
    created === 0 ? undefined : l10n.t('{0} created', numberText(created)),
    changed === 0 ? undefined : l10n.t('{0} changed', numberText(changed)),
    deleted === 0 ? undefined : l10n.t('{0} deleted', numberText(deleted)),
  ]
    .filter(part => part !== undefined)
    .join(', ');
}

/** Scheme of the URIs that rows have so that they can be decorated. These URIs cannot be opened. */
const scheme = 'etcd-difference';

function decoratedUri({ key, kind }: ListedDifference, connectionId: string, isOfPlaces: boolean): vscode.Uri {
  const fragment = isOfPlaces ? placesFragment : '';
  return vscode.Uri.from({ scheme, authority: connectionId, path: pathFromKey(key), query: kind, fragment });
}

const placesFragment = 'places';

/** Provides the letters and colors of the rows. */
export const differenceDecorations: vscode.FileDecorationProvider = {
  provideFileDecoration: uri => {
    const kind = uri.scheme === scheme ? differenceKinds.find(known => known === uri.query) : undefined;
    if (!kind) {
      return undefined;
    }
    const { letter, color, word } = (uri.fragment === placesFragment ? placeLooks : differenceAppearances)[kind];
    return new vscode.FileDecoration(letter, word(), new vscode.ThemeColor(color));
  },
};

interface ItemContext {
  /** Set if two places are compared. */
  readonly places: Places | undefined;
  /** True if a side can be written to. */
  readonly isWritable: Readonly<Record<Side, boolean>>;
  /** True if directories are expanded initially. VS Code then requests all rows at once. */
  readonly opensDirectories: boolean;
  /** The names of the two sides. */
  readonly left: string;
  readonly right: string;
  /** Formats a revision of a side. */
  readonly revisionOn: (side: Side, revision: bigint) => string;
}

export function differenceItem(node: DifferenceTreeNode, context: ItemContext): vscode.TreeItem {
  switch (node.kind) {
    case 'directory':
      return directoryItem(node, context);
    case 'difference':
      return keyItem(node, context);
    case 'more':
      return moreItem(node);
  }
}

function directoryItem(
  { prefix, name, counts }: DirectoryNode,
  { opensDirectories, isWritable, places }: ItemContext,
): vscode.TreeItem {
  const text = countsText(counts, places);
  const { Expanded, Collapsed } = vscode.TreeItemCollapsibleState;
  const item = new vscode.TreeItem(shortened(name), opensDirectories ? Expanded : Collapsed);
  item.id = `directory ${hexFromBytes(prefix)}`;
  item.iconPath = new vscode.ThemeIcon('folder');
  item.description = text;
  item.tooltip = `${shortened(keyText(prefix))}\n${text}`;
  const has = { left: counts.deleted + counts.changed > 0, right: counts.created + counts.changed > 0 };
  item.contextValue = ['directory', ...writingTokens(has, { isWritable, places })].join(' ');
  item.accessibilityInformation = { label: [name, l10n.t('directory'), text].join(', ') };
  return item;
}

/** Returns what can be written, for the `when` clauses in package.json. */
function writingTokens(
  has: Readonly<Record<Side, boolean>>,
  { isWritable, places }: Pick<ItemContext, 'isWritable' | 'places'>,
): readonly string[] {
  return places
    ? [...(has.left && isWritable.right ? ['toRight'] : []), ...(has.right && isWritable.left ? ['toLeft'] : [])]
    : has.left && isWritable.right
      ? ['restorable']
      : [];
}

function keyItem(node: DifferenceNode, context: ItemContext): vscode.TreeItem {
  const { isWritable, places } = context;
  const { kind } = node.difference;
  const { icon, color } = (places ? placeLooks : differenceAppearances)[kind];
  const item = new vscode.TreeItem(shortened(node.name), vscode.TreeItemCollapsibleState.None);
  item.id = `key ${hexFromBytes(node.difference.key)}`;
  item.iconPath = new vscode.ThemeIcon(icon, new vscode.ThemeColor(color));
  item.description = node.difference.isValueMissing ? l10n.t('value not available') : '';
  item.resourceUri = decoratedUri(node.difference, node.connectionId, places !== undefined);
  item.tooltip = [shortened(keyText(node.key)), ...revisionLines(node, context)].join('\n');
  // package.json matches these tokens with `viewItem`.
  const has = { left: kind !== 'created', right: kind !== 'deleted' };
  const isRemovable = kind === 'created' ? isWritable.right : places && kind === 'deleted' && isWritable.left;
  item.contextValue = [
    'difference',
    kind,
    ...(has.right || places ? ['existing'] : []),
    ...(isRemovable ? ['removable'] : []),
    ...writingTokens(has, context),
  ].join(' ');
  item.command = { command: commands.openDifference, title: l10n.t('Open Difference'), arguments: [node] };
  item.accessibilityInformation = { label: [node.name, kindText(kind, places)].join(', ') };
  return item;
}

function revisionLines({ difference }: DifferenceNode, context: ItemContext): readonly string[] {
  return (['left', 'right'] as const).map(side => {
    const numbers = difference[side];
    return numbers
      ? l10n.t(
          '{0}: last written at revision {1}',
          context[side],
          context.revisionOn(side, BigInt(numbers.modRevision)),
        )
      : l10n.t('{0}: does not exist', context[side]);
  });
}

function moreItem({ prefix, count }: MoreNode): vscode.TreeItem {
  const item = new vscode.TreeItem(l10n.t('{0} more', numberText(count)), vscode.TreeItemCollapsibleState.None);
  item.id = `more ${hexFromBytes(prefix)}`;
  item.description = l10n.t('click to filter');
  item.iconPath = new vscode.ThemeIcon('info');
  item.command = { command: commands.filterDifferences, title: l10n.t('Filter Differences…') };
  return item;
}
