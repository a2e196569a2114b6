/** Keeps the expanded rows current without a watch, which would receive every value that is written. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Disposable } from '../../core/base/disposable';
import { hasCode, isOutage } from '../../core/base/errors';
import { ageText } from '../../report/messageText';
import type { Services } from '../shared/services';
import { refreshesItself } from '../shared/settings';
import type { ConnectionTree } from './connectionTree';
import type { KeyspaceModel } from './keyspaceModel';
import { keyDescription } from './levelItem';
import type { LevelNode, LoadedLevel, ParentNode, TreeNode } from './treeNode';

/** Milliseconds between two rounds, and the number of levels in one. */
const minPause = 10_000;
const maxLevels = 20;
const maxSilentAge = 60_000;
/** After a round, it pauses this many times as long as the round took, because etcd counts large directories slowly. */
const pauseFactor = 30;

interface ShownTree {
  readonly model: KeyspaceModel;
  readonly tree: Pick<vscode.TreeView<TreeNode>, 'visible' | 'onDidChangeVisibility' | 'description' | 'message'>;
  readonly collapsed: WeakSet<TreeNode>;
}

/** Lists the expanded levels again while the view is visible, and shows the age of the oldest in its title. */
export function rereadTree({ model, tree: view, collapsed }: ShownTree, { connections, log }: Services): Disposable {
  const shownLevels = () =>
    connections.all
      .flatMap(({ configuration, source, condition }) => {
        const tree = source?.store && !refreshesItself() ? model.loadedTree(configuration.id) : undefined;
        return tree
          ? expandedLevels(tree, tree.root, collapsed).map(level => ({ tree, level, outage: condition?.outage }))
          : [];
      })
      .sort((a, b) => (a.level.readAt ?? 0) - (b.level.readAt ?? 0));
  const showAge = () => {
    const [oldest] = shownLevels();
    const readAt = oldest?.level.readAt;
    const isOld = readAt !== undefined && Date.now() - readAt > maxSilentAge;
    // In the first minute of an outage, "just now" would suggest that the cluster answers.
    view.description = readAt && (isOld || !oldest?.outage) ? l10n.t('keys read {0}', ageText(readAt)) : undefined;
    // VS Code omits the description of a view that is alone. A message moves the rows, so it appears only if they are old.
    view.message = view.visible && isOld ? view.description : undefined;
  };
  // An object also gets older in a file, under a watch and in an outage, when nothing is read.
  const showObjectAges = () => {
    const aged = (view.visible ? connections.all : [])
      .flatMap(({ configuration }) => model.loadedTree(configuration.id) ?? [])
      .flatMap(tree => expandedLevels(tree, tree.root, collapsed).flatMap(({ rows }) => rows))
      .filter(row => row.kind === 'key' && row.description && row.description !== keyDescription(row));
    if (aged.length > 0) {
      model.showRows(aged);
    }
  };
  let dueAt = 0;
  const round = async () => {
    showObjectAges();
    const startedAt = Date.now();
    if (!view.visible || startedAt < dueAt) {
      showAge();
      return;
    }
    dueAt = Number.POSITIVE_INFINITY;
    const due = shownLevels().filter(({ level, outage }) => !outage && startedAt - (level.readAt ?? 0) > minPause / 2);
    const failed = new Set<ConnectionTree>();
    for (const { tree, level } of due.slice(0, maxLevels)) {
      await (failed.has(tree) ||
        rereadLevel(model, tree, level).catch(error => {
          failed.add(tree);
          if (!hasCode(error, 'cancelled') && !isOutage(error)) {
            log.error('Listing keys again', error);
          }
        }));
    }
    // The time limit of a cluster that did not answer says nothing about its load.
    dueAt =
      Date.now() +
      Math.min(failed.size > 0 ? 3 * minPause : Number.POSITIVE_INFINITY, (Date.now() - startedAt) * pauseFactor);
    showAge();
  };
  const timer = setInterval(round, minPause);
  return vscode.Disposable.from(view.onDidChangeVisibility(round), connections.onDidChangeCondition(showAge), {
    dispose: () => clearInterval(timer),
  });
}

function expandedLevels(
  tree: ConnectionTree,
  parent: ParentNode,
  collapsed: WeakSet<TreeNode>,
): readonly LoadedLevel[] {
  const level = collapsed.has(parent) ? undefined : tree.loadedLevel(parent);
  return level?.readAt === undefined
    ? []
    : [level, ...level.rows.flatMap(row => (row.kind === 'prefix' ? expandedLevels(tree, row, collapsed) : []))];
}

/** Draws only what has changed, because a row that is drawn again loses its hover. */
async function rereadLevel(model: KeyspaceModel, tree: ConnectionTree, level: LoadedLevel): Promise<void> {
  const countOf = (row: LevelNode) => (row.kind === 'prefix' ? row.count : 1);
  const before = new Map(level.rows.map(row => [row, countOf(row)]));
  const hadNext = level.next !== undefined;
  await tree.reread(level);
  const changed = level.rows.filter(row => before.get(row) !== countOf(row));
  if (
    level.rows.length !== before.size ||
    changed.some(row => !before.has(row)) ||
    hadNext !== (level.next !== undefined)
  ) {
    model.show(level.parent);
  } else if (changed.length > 0) {
    model.showRows(changed);
  }
}
