/** Keeps the expanded rows current without a watch, which would receive every value that is written. */

import * as vscode from 'vscode';
import { getOrCreate } from '../../core/base/collections';
import type { Disposable } from '../../core/base/disposable';
import type { Connection } from '../shared/connections/connection';
import type { Services } from '../shared/services';
import { refreshesItself } from '../shared/settings';
import type { ConnectionTree } from './connectionTree';
import type { KeyspaceModel } from './keyspaceModel';
import { keyDescription } from './levelItem';
import { LevelPoller, pollInterval } from './levelPoller';
import type { LoadedLevel, ParentNode, TreeNode } from './treeNode';

/** Milliseconds after which a directory shows that its rows are old. */
const maxSilentAge = 30_000;
/** Milliseconds for which a deleted row stays. */
const deletedRowTime = 60_000;

interface ShownTree {
  readonly model: KeyspaceModel;
  readonly tree: Pick<vscode.TreeView<TreeNode>, 'visible' | 'onDidChangeVisibility'>;
  readonly collapsed: WeakSet<TreeNode>;
}

/** Polls the expanded levels while the view is visible, and updates what changes with time alone. */
export function rereadTree({ model, tree: view, collapsed }: ShownTree, { connections, log }: Services): Disposable {
  const pollers = new WeakMap<ConnectionTree, LevelPoller>();
  const logProblem = (error: unknown) => log.error('Listing keys again', error);
  const update = ({ configuration, source, condition }: Connection) => {
    const tree = model.loadedTree(configuration.id);
    if (!tree) {
      return;
    }
    const levels = expandedLevels(tree, tree.root, collapsed);
    const store = refreshesItself() ? undefined : source?.store;
    const showTime = () => {
      for (const level of levels) {
        removeDeletedRows(model, level);
        showAges(model, level, store !== undefined);
      }
    };
    const poller = store && getOrCreate(pollers, tree, () => new LevelPoller(model, tree, store, logProblem));
    // Rows that leave and rows that arrive are then drawn together.
    void Promise.resolve(condition?.outage ?? poller?.poll(levels)).then(showTime);
  };
  const round = () => view.visible && connections.all.map(update);
  const timer = setInterval(round, pollInterval);
  return vscode.Disposable.from(view.onDidChangeVisibility(round), { dispose: () => clearInterval(timer) });
}

function removeDeletedRows(model: KeyspaceModel, level: LoadedLevel): void {
  const rows = level.rows.filter(({ deletedAt }) => deletedAt === undefined || Date.now() - deletedAt < deletedRowTime);
  if (rows.length < level.rows.length) {
    level.rows = rows;
    model.show(level.parent);
  }
}

/** An object also gets older in a file, under a watch and in an outage, when nothing is read. */
function showAges(model: KeyspaceModel, { parent, rows, readAt = 0 }: LoadedLevel, isPolled: boolean): void {
  model.showRows(rows.filter(row => row.kind === 'key' && row.description && row.description !== keyDescription(row)));
  if (parent.kind === 'prefix') {
    parent.outdatedSince = isPolled && Date.now() - readAt > maxSilentAge ? readAt : undefined;
    model.showRows([parent]);
  }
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
