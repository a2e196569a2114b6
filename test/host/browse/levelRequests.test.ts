import { setImmediate } from 'node:timers/promises';
import * as vscode from 'vscode';
import { contextKeys, views } from '#manifest/ids';
import { assertIncludes, eventually } from '#test/support/eventually';
import { LevelRequests } from '#vscode/browse/levelRequests';
import { setContext } from '#vscode/shared/commandRegistry';

describe('the requests of a tree for its levels', () => {
  after(() => setContext(contextKeys.hasSearch, false));

  it('fill an expanded directory if its parent is refreshed just when its rows are sent', async () => {
    const { Collapsed, Expanded } = vscode.TreeItemCollapsibleState;
    const changes = new vscode.EventEmitter<string | undefined>();
    const requests = new LevelRequests<string>(row => changes.fire(row));
    const asked: (string | undefined)[] = [];
    const rowsOf = async (parent?: string) => {
      asked.push(parent);
      if (parent === 'connection' && asked.filter(each => each === parent).length === 1) {
        void setImmediate().then(() => changes.fire(parent));
      }
      if (parent === undefined) {
        return ['connection'];
      }
      return parent === 'connection' ? ['directory'] : [];
    };
    const view = vscode.window.createTreeView<string>(views.search, {
      treeDataProvider: {
        onDidChangeTreeData: changes.event,
        getParent: () => undefined,
        getChildren: parent => requests.rows(parent, rowsOf(parent)),
        getTreeItem: id =>
          requests.item(id, () => ({ id, label: id, collapsibleState: id === 'connection' ? Collapsed : Expanded })),
      },
    });
    try {
      await setContext(contextKeys.hasSearch, true);
      await vscode.commands.executeCommand(`${views.search}.focus`);
      await eventually('the row to be selected', async () => {
        // This fails until the view shows the row.
        await view.reveal('connection').then(undefined, () => undefined);
        return view.selection.length > 0;
      });
      await view.reveal('connection', { expand: true });
      await eventually('the request for the directory', () => assertIncludes(asked, 'directory'));
    } finally {
      view.dispose();
      await setContext(contextKeys.hasSearch, false);
    }
  });
});
