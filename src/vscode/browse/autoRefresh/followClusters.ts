import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import type { EtcdReader } from '../../../core/etcd';
import type { Services } from '../../shared/services';
import { refreshesItself } from '../../shared/settings';
import type { KeyspaceView } from '../keyspaceView';
import type { ParentNode } from '../treeNode';
import { TreeFollower } from './treeFollower';

interface Following {
  readonly store: EtcdReader;
  readonly follower: TreeFollower;
}

/** Starts auto-refresh: one watch per connected cluster while the setting is enabled and the view is visible. */
export function followClusters(view: KeyspaceView, services: Services): Disposable {
  const { connections, log } = services;
  const { model, tree, collapsed } = view;
  const disposables = new DisposableStore();
  const following = new Map<string, Following>();

  const stop = (id: string) => {
    following.get(id)?.follower.dispose();
    following.delete(id);
  };
  const start = (id: string, store: EtcdReader) => {
    const follower = new TreeFollower(store, {
      loaded: () => model.loadedTree(id),
      isCollapsed: (node: ParentNode) => collapsed.has(node),
      show: node => model.show(node),
      showRows: rows => model.showRows(rows),
      readAgain: (loaded, parent, rows) => model.readAgain(loaded, parent, rows),
      readableParts: async () => connections.find(id)?.source?.readable?.parts(),
      logProblem: error => log.error('Auto-refresh', error),
    });
    following.set(id, { store, follower });
  };
  const update = () => {
    const wanted = new Map<string, EtcdReader>();
    if (refreshesItself() && tree.visible) {
      for (const { configuration, source, browsedRevision } of connections.all) {
        if (source?.store && browsedRevision === undefined) {
          wanted.set(configuration.id, source.store);
        }
      }
    }
    for (const [id, { store }] of following) {
      if (wanted.get(id) !== store) {
        stop(id);
      }
    }
    for (const [id, store] of wanted) {
      if (!following.has(id)) {
        start(id, store);
      }
    }
  };

  disposables.add(tree.onDidChangeVisibility(update));
  disposables.add(connections.onDidChangeState(update));
  disposables.add(connections.onDidChangeList(update));
  disposables.add(vscode.workspace.onDidChangeConfiguration(update));
  disposables.add({
    dispose: () => {
      for (const id of [...following.keys()]) {
        stop(id);
      }
    },
  });
  update();
  return disposables;
}
