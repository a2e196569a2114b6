import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { hasTwoPrefixes, maxListed, type Side } from '../../../capabilities/recovery';
import { hasGap } from '../../../capabilities/sourceGaps';
import { DisposableOwner } from '../../../core/base/disposable';
import { keyText } from '../../../core/keyspace/keyText';
import { contextKeys, views } from '../../../manifest/ids';
import { errorSentence } from '../../../report/errors/errorSentences';
import { quoted } from '../../../report/keyInput';
import { firstTexts, numberText, shortened } from '../../../report/messageText';
import { setContext } from '../../shared/commandRegistry';
import { type Connections, isReadOnly } from '../../shared/connections/connection';
import { revisionIn } from '../../shared/connections/revisionIn';
import { delimiterOf } from '../../shared/settings';
import { keepsFocus } from '../../shared/targets/keepsFocus';
import { areTwoPlaces, placeName } from './comparedPlaces';
import type { Comparison } from './comparison';
import { countsText, differenceItem, type Places } from './differenceItem';
import { DifferenceTree, type DifferenceTreeNode } from './differenceTree';
import { nameOf, sideText } from './openDifference';

/** Maximum number of selected rows that the title names. */
const maxNamedParts = 3;
/** Maximum number of differences for which all directories are expanded initially. */
const maxOpened = 200;

/** The view that lists the differences. It is visible while there is a comparison. */
export class DifferencesView extends DisposableOwner implements vscode.TreeDataProvider<DifferenceTreeNode> {
  private readonly changes = this.disposables.add(new vscode.EventEmitter<undefined>());
  private readonly view: vscode.TreeView<DifferenceTreeNode>;
  private tree: DifferenceTree | undefined;
  private comparison: Comparison | undefined;

  readonly onDidChangeTreeData = this.changes.event;

  constructor(private readonly connections: Connections) {
    super();
    const options = { treeDataProvider: this, showCollapseAll: true, canSelectMany: true, ...keepsFocus };
    this.view = this.disposables.add(vscode.window.createTreeView(views.differences, options));
  }

  get selection(): readonly DifferenceTreeNode[] {
    return this.view.selection;
  }

  /** Shows a comparison, or hides the view if there is none. */
  async show(comparison: Comparison | undefined): Promise<void> {
    this.comparison = comparison;
    await setContext(contextKeys.hasComparison, comparison !== undefined);
    this.update();
    if (comparison) {
      await vscode.commands.executeCommand(`${views.differences}.focus`);
    }
  }

  /** Updates the view to the current state of the comparison. */
  update(): void {
    const { comparison } = this;
    this.tree = comparison && this.treeOf(comparison);
    this.view.description = comparison && this.titleOf(comparison);
    this.view.message = comparison && this.messageOf(comparison);
    void setContext(
      contextKeys.comparesPlaces,
      comparison !== undefined && this.placesOf(comparison.request) !== undefined,
    );
    void setContext(contextKeys.comparisonIsFiltered, comparison?.list.isFiltered === true);
    this.changes.fire(undefined);
  }

  getChildren(node?: DifferenceTreeNode): DifferenceTreeNode[] {
    return node && node.kind !== 'directory' ? [] : [...(this.tree?.children(node) ?? [])];
  }

  getTreeItem(node: DifferenceTreeNode): vscode.TreeItem {
    const { comparison } = this;
    const request = comparison?.request;
    const textOf = (side: Side) =>
      comparison ? sideText(this.connections, comparison.request[side].connectionId, comparison.revisionOf(side)) : '';
    const places = request && this.placesOf(request);
    // A revision of one of two places cannot be written to. Restoring always writes to the current one.
    const isWritable = (side: Side) =>
      this.isWritable(request?.[side].connectionId) && !(places && request?.[side].revision !== undefined);
    return differenceItem(node, {
      places,
      isWritable: { left: isWritable('left'), right: isWritable('right') },
      opensDirectories: (this.comparison?.list.visible.length ?? 0) <= maxOpened,
      left: textOf('left'),
      right: textOf('right'),
      revisionOn: (side, revision) => revisionIn(this.connections.find(request?.[side].connectionId ?? ''), revision),
    });
  }

  private treeOf({ request, list }: Comparison): DifferenceTree {
    const { left, right } = request;
    const configuration = this.connections.find(right.connectionId)?.configuration;
    const delimiter = configuration ? delimiterOf(configuration) : '/';
    const leftId = this.placesOf(request) && left.connectionId;
    return new DifferenceTree(list.visible, right.connectionId, delimiter, leftId);
  }

  /** Returns the names of the sides; undefined if they are states of the same keys. */
  placesOf(request: Comparison['request']): Places | undefined {
    const { connections } = this;
    return areTwoPlaces(connections, request)
      ? { left: placeName(connections, request, 'left'), right: placeName(connections, request, 'right') }
      : undefined;
  }

  private isWritable(connectionId: string | undefined): boolean {
    const connection = connectionId === undefined ? undefined : this.connections.find(connectionId);
    return connection !== undefined && !isReadOnly(connection) && !connection.configuration.file;
  }

  private titleOf(comparison: Comparison): string {
    const { left, right, prefix, leftPrefix = prefix, parts = [] } = comparison.request;
    const hasTwo = hasTwoPrefixes(comparison.request);
    const scope = [
      ...(prefix.length === 0 || hasTwo ? [] : [shortened(keyText(prefix))]),
      ...firstTexts(parts, maxNamedParts, part =>
        'namespace' in part ? l10n.t('namespace {0}', shortened(part.namespace)) : nameOfPart(part),
      ),
    ];
    const sides = [
      ...(hasTwo ? [quoted(leftPrefix)] : []),
      sideText(this.connections, left.connectionId, comparison.revisionOf('left')),
      this.placesOf(comparison.request) ? '↔' : '→',
      ...(hasTwo ? [quoted(prefix)] : []),
      sideText(this.connections, right.connectionId, comparison.revisionOf('right')),
    ].join(' ');
    return [sides, ...scope].join(' · ');
  }

  private messageOf({ request, state, progress, list, isLimited }: Comparison): string | undefined {
    const counts = { created: list.count('created'), changed: list.count('changed'), deleted: list.count('deleted') };
    const found = countsText(counts, this.placesOf(request));
    const filtered = list.isFiltered
      ? l10n.t('{0} of {1} pass the filter', numberText(list.visible.length), numberText(list.listed.length))
      : undefined;
    const unlisted =
      list.unlisted > 0
        ? l10n.t('{0} more; only {1} are listed', numberText(list.unlisted), numberText(maxListed))
        : undefined;
    const sentence = {
      running: () =>
        progress
          ? l10n.t('Comparing: {0} of {1} keys. {2}', numberText(progress.compared), numberText(progress.total), found)
          : l10n.t('Comparing…'),
      done: () => (found === '' ? l10n.t('No differences in {0} keys.', numberText(keysOf(progress))) : found),
      cancelled: () => [l10n.t('Canceled. These are partial results.'), found].filter(part => part !== '').join(' '),
      failed: () => (state.kind === 'failed' ? errorSentence(state.error, this.connections) : ''),
    }[state.kind]();
    const restored =
      list.restored.size > 0
        ? l10n.t('{0} restored: the same except for new uids', numberText(list.restored.size))
        : undefined;
    const whole = [sentence, restored, unlisted, filtered].filter(part => part !== undefined).join(' · ');
    const limited = isLimited ? [l10n.t('Only the keys that you can read.')] : [];
    return [whole, ...limited, ...this.incompleteNotes(request)].join(' · ');
  }

  /** Returns a warning for each corrupted file, and each log without its beginning: keys that it lacks look the same as deleted keys. */
  private incompleteNotes({ left, right }: Comparison['request']): string[] {
    return [left, right].flatMap(({ connectionId, revision }) => {
      const source = this.connections.find(connectionId)?.source;
      const name = nameOf(this.connections, connectionId);
      if (hasGap(source, 'unreadablePages')) {
        return l10n.t(
          '⚠ {0} is corrupted: keys that seem to be missing can be unreadable, and others can be outdated.',
          name,
        );
      }
      return hasGap(source, 'startsLate', revision)
        ? l10n.t('⚠ {0} lacks keys that were last written before it begins.', name)
        : [];
    });
  }
}

function nameOfPart(part: { readonly key: Uint8Array } | { readonly prefix: Uint8Array }): string {
  return shortened(keyText('key' in part ? part.key : part.prefix));
}

function keysOf(progress: Comparison['progress']): number {
  return progress?.compared ?? 0;
}
