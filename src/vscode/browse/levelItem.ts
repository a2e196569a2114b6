import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { detailSentences, detailTexts } from '#capabilities/keys/shared/objectDetailTexts';
import { presentItems } from '#core/base/collections';
import { maxDocumentKey } from '#core/keyspace/keyPath';
import { describeRegistryKey, type EtcdPrefixes, registryOfKey } from '#core/kubernetes/registryPath';
import { commands } from '#manifest/commands';
import { shortenedKey } from '#report/keyInput';
import { atRevision, keysText, numberText, shortened } from '#report/messageText';
import { withoutLinks } from '../shared/dialogs/inertText';
import { appearanceOfDirectory, appearanceOfKey, appearanceOfResource } from '../shared/targets/keyAppearance';
import { uriFromKey } from '../shared/targets/keyUri';
import { describeProblems } from './describeProblems';
import { keyDescription } from './live/ageRows';
import { directoryUri, keyDecorationUri } from './rowDecorations';
import { listTraitTokens, type RowTraits } from './rowTraits';
import { exists, type KeyNode, nodeId, type PrefixNode, type TreeNode } from './treeNode';

const favoriteIcon = 'star-full';

/** Returns the row of a directory. */
export function prefixItem(
  node: PrefixNode,
  traits: RowTraits,
  etcdPrefixes: EtcdPrefixes,
  isExpanded = false,
): vscode.TreeItem {
  const { note, icon } = node.isResource
    ? appearanceOfResource(node.prefix, etcdPrefixes)
    : appearanceOfDirectory(node.prefix, etcdPrefixes);
  const label = shortened(node.favorite ? node.name : (note ?? node.name));
  const item = new vscode.TreeItem(
    label,
    node.isAlone ? vscode.TreeItemCollapsibleState.Expanded : vscode.TreeItemCollapsibleState.Collapsed,
  );
  item.id = nodeId(node);
  item.iconPath = new vscode.ThemeIcon(node.favorite ? favoriteIcon : icon);
  const hasCount = !(isExpanded && node.isCountHidden) && node.favorite?.isRead !== false;
  // An expanded row is not drawn again, so only its decoration marks it.
  const changed = node.favorite?.hasChanged && !isExpanded && l10n.t('changed');
  const age = node.outdatedSince !== undefined && l10n.t('not current');
  const doubt = node.favorite?.isDenied ? l10n.t('permission denied') : age;
  const problems = describeProblems(node, isExpanded);
  // The number is before the problems, because a narrow view cuts off the end.
  const storedName = note !== undefined && !node.favorite && shortened(node.name);
  const words = [changed, doubt, hasCount && numberText(node.count), ...problems, storedName];
  item.description = presentItems(words).join(' · ');
  const sentences = presentItems([changed, doubt, hasCount && keysText(node.count), ...problems]);
  item.tooltip = tooltipOf(node.prefix, ...sentences);
  const described = describeRegistryKey(node.prefix, etcdPrefixes);
  item.contextValue = tokens('prefix', traits, {
    kubernetes: registryOfKey(node.prefix, etcdPrefixes) !== undefined,
    table: !registryOfKey(node.prefix, etcdPrefixes) || (Boolean(described?.resource) && described?.what !== 'other'),
  });
  item.resourceUri = directoryUri(node);
  item.accessibilityInformation = { label: [label, l10n.t('directory'), ...sentences].join(', ') };
  return item;
}

/** Returns the row of a key. Clicking it opens the key. */
export function keyItem(node: KeyNode, traits: RowTraits, etcdPrefixes: EtcdPrefixes): vscode.TreeItem {
  if (!exists(node)) {
    return deletedItem(node);
  }
  const { note, icon, color } = appearanceOfKey(node.key, etcdPrefixes, node.details);
  const item = new vscode.TreeItem(keyLabel(node), vscode.TreeItemCollapsibleState.None);
  item.id = nodeId(node);
  item.iconPath = new vscode.ThemeIcon(
    node.favorite ? favoriteIcon : icon,
    color === undefined ? undefined : new vscode.ThemeColor(color),
  );
  const sentences = sentencesOf(node);
  item.description = node.description = keyDescription(node);
  const hasDocument = node.key.length <= maxDocumentKey;
  // Without a tooltip, VS Code asks for one when the pointer rests on the row: see `resolveTreeItem`.
  if (note !== undefined || !traits.isLive || traits.isFormer) {
    item.tooltip = keyTooltip(node, etcdPrefixes);
  }
  item.contextValue = tokens('key', traits, {
    kubernetes: note !== undefined,
    healthy: isKnownHealthy(node, etcdPrefixes),
  });
  item.resourceUri = keyDecorationUri(node);
  // VS Code's own command opens the key as the Explorer does, including to the side or permanently, and does not depend
  // on this item. The arguments of any other command are discarded when the row is created again, and a click in
  // between fails.
  if (node.favorite?.hasChanged) {
    // Its editor can be active already, and VS Code then does not report that the user has opened it again.
    item.command = { command: commands.openFavorite, title: l10n.t('Open Key'), arguments: [node] };
  } else if (hasDocument) {
    const { revision } = node;
    item.command = {
      command: 'vscode.open',
      title: l10n.t('Open Key'),
      arguments: [
        uriFromKey(node, { revision }),
        undefined,
        revision && atRevision(withoutLinks(shortened(node.name)), revision),
      ],
    };
  }
  item.accessibilityInformation = { label: [shortened(node.name), note ?? l10n.t('key'), ...sentences].join(', ') };
  return item;
}

/** The characters of name and status that fit into a sidebar of the default width, five levels deep. */
const rowWidth = 25;
const minNameLength = 10;

/**
 * Returns the name of a key. If its state needs attention, or if it is an id and its value has a name, the middle is
 * omitted, because VS Code would cut off the state or that name instead.
 */
function keyLabel({ name, details }: KeyNode): string {
  const label = shortened(name);
  if (details?.valueName !== undefined) {
    // Generated ids often share their beginning.
    return label.replace(/([\w-]{3})[\w-]{4,}([\w-]{6})$/, '$1…$2');
  }
  if (!details || !(details.health === 'bad' || details.isCorrupted || details.isTerminating)) {
    return label;
  }
  const [state = ''] = detailTexts(details, 0);
  const characters = [...label];
  const length = Math.max(minNameLength, rowWidth - state.length);
  if (characters.length <= length) {
    return label;
  }
  // The Pods of a workload differ in their last five characters.
  return `${characters.slice(0, length - 6).join('')}…${characters.slice(-5).join('')}`;
}

function deletedItem(node: KeyNode): vscode.TreeItem {
  const name = shortened(node.name);
  const item = new vscode.TreeItem(name, vscode.TreeItemCollapsibleState.None);
  item.id = nodeId(node);
  item.iconPath = new vscode.ThemeIcon('trash', new vscode.ThemeColor('disabledForeground'));
  item.description = presentItems([l10n.t('deleted'), node.outdatedSince !== undefined && l10n.t('not current')]).join(
    ' · ',
  );
  item.tooltip = tooltipOf(node.key, l10n.t('Click to open its last value, which you can restore'));
  item.contextValue = 'gone';
  item.resourceUri = keyDecorationUri(node);
  item.command = { command: commands.openKey, title: l10n.t('Open Key'), arguments: [node, { preserveFocus: true }] };
  item.accessibilityInformation = { label: `${name}, ${item.description}` };
  return item;
}

/** Returns the tooltip of a key, with what else is known about it. */
export function keyTooltip(node: KeyNode, etcdPrefixes: EtcdPrefixes, ...notes: readonly string[]): string {
  return tooltipOf(node.key, appearanceOfKey(node.key, etcdPrefixes).note, ...sentencesOf(node), ...notes);
}

function sentencesOf({ key, details, favorite }: KeyNode): readonly string[] {
  return presentItems([
    favorite?.hasChanged && l10n.t('Changed since you last opened it'),
    favorite?.isDenied && l10n.t('You have no permission to read this key'),
    key.length > maxDocumentKey && l10n.t('Too long to open: you can copy or delete this key'),
    details?.isPlaintextSecret && l10n.t('Not encrypted at rest: readable by anyone with access to etcd'),
    ...(details ? detailSentences(details, Date.now()) : []),
  ]);
}

/** A Deployment with all replicas ready can still be stuck in a rollout, so only a Pod shows that by its status. */
function isKnownHealthy({ key, details }: KeyNode, etcdPrefixes: EtcdPrefixes): boolean {
  const { what } = describeRegistryKey(key, etcdPrefixes) ?? {};
  const isHealthy =
    what === 'pod'
      ? details?.health === 'good' || details?.health === 'neutral'
      : what === 'configMap' || what === 'secret';
  return isHealthy && !details?.isTerminating;
}

/** Returns the tokens that package.json matches with `viewItem`. */
function tokens(kind: string, traits: RowTraits, ofRow: Readonly<Record<string, boolean>>): string {
  return [kind, ...listTraitTokens(traits), ...Object.keys(ofRow).filter(token => ofRow[token])].join(' ');
}

/** Returns plain text, not Markdown, so that no part of a key becomes a link or an image. */
function tooltipOf(key: Uint8Array, ...notes: readonly (string | undefined)[]): string {
  return [shortenedKey(key), ...notes].filter(line => line !== undefined).join('\n');
}

/**
 * Sorts a complete level of directories in which some have a different label than their name, such as `nodes` for
 * `minions`.
 */
export function sortedByLabel(rows: TreeNode[], etcdPrefixes: EtcdPrefixes): TreeNode[] {
  const noteOf = (row: PrefixNode) => appearanceOfDirectory(row.prefix, etcdPrefixes).note;
  return rows.every(row => row.kind === 'prefix') && rows.some(noteOf)
    ? rows.sort((a, b) => ((noteOf(a) ?? a.name) < (noteOf(b) ?? b.name) ? -1 : 1))
    : rows;
}
