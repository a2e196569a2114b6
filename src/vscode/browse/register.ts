import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { isRecord } from '#core/base/collections';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import { type CommandId, commands } from '#manifest/commands';
import { keyScheme, settings } from '#manifest/ids';
import { handleForCaller, registerCommand } from '../shared/commandRegistry';
import { showInformationMessage } from '../shared/dialogs/dialogs';
import { registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';
import { delimiterOf, groupsByNamespace, onDidChangeSettings, pageSize } from '../shared/settings';
import { selectedTarget } from '../shared/targets/commandTarget';
import {
  type ConnectionTarget,
  isConnectionTarget,
  isKeyTarget,
  isPrefixTarget,
  rowsOf,
} from '../shared/targets/keyTarget';
import { targetFromUri } from '../shared/targets/keyUri';
import type { FavoriteActions } from './favorites/favoriteActions';
import { KeyspaceModel } from './keyspaceModel';
import { KeyspaceView } from './keyspaceView';
import { isParentNode, isTreeNode } from './treeNode';

const load = () => import('.');

/** Registers the keyspace view in the sidebar, and the commands that browse and find keys in it. */
export function register(services: Services): Disposable {
  const { atRest, connections, keyChanges, log } = services;
  const disposables = new DisposableStore();
  const model = disposables.add(
    new KeyspaceModel(connections, {
      delimiterOf,
      pageSize,
      logProblem: (what, error) => log.error(what, error),
      isVisible: (): boolean => view.tree.visible,
    }),
  );
  const view = disposables.add(new KeyspaceView(model, services));
  services.selection.targets = () => (view.tree.visible ? view.selection : []);
  services.selection.choose = connectionId => view.choose(connectionId);
  services.selection.focused = async () => (await load()).rowsInFocus(view);
  const add = (id: CommandId, handler: (target: unknown, others: unknown) => unknown) =>
    disposables.add(registerCommand(services, id, handler));

  let favoriteActions: Promise<FavoriteActions> | undefined;
  const loadFavorites = () => {
    favoriteActions ??= import('./rows').then(rows =>
      disposables.add(new rows.FavoriteActions(new rows.Favorites(services.storage), view, services)),
    );
    return favoriteActions;
  };
  add(commands.addFavorite, async row => (await loadFavorites()).add(row ?? selectedTarget(services)));
  add(commands.removeFavorite, async row => (await loadFavorites()).remove(row ?? selectedTarget(services)));
  add(commands.openFavorite, async row => {
    if (isKeyTarget(row)) {
      await vscode.commands.executeCommand(commands.openKey, row, { preserveFocus: true });
      await (await loadFavorites()).markOpened(row);
    }
  });

  disposables.addAll(
    vscode.window.onDidChangeActiveTextEditor(editor => {
      if (editor?.document.uri.scheme === keyScheme) {
        services.selection.update(editor.document.uri.authority);
      }
    }),
    registerTabs(services, 'table', async () => new (await load()).TableTabs(services), {
      openAsTable: async (tabs, row) => {
        await tabs.open(row);
        if (isPrefixTarget(row)) {
          await (await loadFavorites()).markOpened(row);
        }
      },
      showLeases: (tabs, row) => tabs.showLeases(row),
      showLocks: (tabs, row) => tabs.showLocks(row),
    }),
    keyChanges.event(change => {
      const { calledOn } = change;
      if (isTreeNode(calledOn)) {
        void load().then(({ followDeletion }) => followDeletion(view, change, calledOn));
      } else {
        void model.followChange(change);
      }
    }),
    atRest.onDidChange(id => {
      model.refresh(model.connectionNode(id)).catch(error => log.error('Looking at encrypted values again', error));
    }),
    onDidChangeSettings([settings.delimiter, settings.rowDetails], () => model.refreshAll()),
  );

  const whenConnecting = disposables.add(
    connections.onDidChangeState(() => {
      disposables.delete(whenConnecting);
      Promise.all([import('./rows'), loadFavorites()]).then(
        ([{ keepTreesCurrent, Favorites }]) =>
          disposables.add(keepTreesCurrent(view, { ...services, favorites: new Favorites(services.storage) })),
        error => log.error('Keeping the tree current', error),
      );
    }),
  );
  const followLayout = async () => {
    const part = groupsByNamespace() ? await load() : undefined;
    model.setLayout(groupsByNamespace() ? part?.NamespaceLayout : undefined);
  };
  disposables.add(vscode.workspace.onDidChangeConfiguration(followLayout));
  void followLayout();
  const set = (name: string, isOn: boolean) =>
    vscode.workspace.getConfiguration(settings.section).update(name, isOn, vscode.ConfigurationTarget.Global);
  add(commands.groupByNamespace, () => set(settings.byNamespace, true));
  add(commands.showKeysAsStored, () => set(settings.byNamespace, false));
  add(commands.refreshAll, () => model.refreshAll());
  add(commands.refresh, target => {
    const node = isTreeNode(target) ? target : view.selection[0];
    return node && view.refresh(isParentNode(node) ? node : model.parentOrConnection(node));
  });
  add(commands.loadMore, node => (isTreeNode(node) && node.kind === 'loadMore' ? view.loadMore(node) : undefined));
  add(commands.revealInTree, (target, options) => {
    const key = revealTargetOf(target);
    const { preserveFocus, isLate } = isRecord(options) ? options : {};
    return key
      ? view.revealAndReport(key, { preserveFocus: preserveFocus === true, isLate: isLate === true })
      : void showInformationMessage(l10n.t('Open a key to reveal it in the etcd view.'));
  });
  const isCaller = (argument: unknown) => argument === 'focused';
  disposables.addAll(
    handleForCaller({
      id: commands.deleteKeys,
      isCaller,
      handler: async () => (await load()).deleteFocusedRow(view, services),
    }),
    handleForCaller({
      id: commands.renameKey,
      isCaller,
      handler: async () => (await load()).renameFocusedRow(view, services),
    }),
  );
  add(commands.copyKey, async (target, selected) => {
    const { copyKeys, rowsInFocus } = await load();
    // The key binding in package.json passes `focused` to copy the row that has the focus.
    await copyKeys(target === 'focused' ? await rowsInFocus(view) : rowsOf(target, target ? selected : view.selection));
  });
  add(commands.copyName, async (target, selected) =>
    (await load()).copyNames(rowsOf(target, target ? selected : view.selection)),
  );
  return disposables;
}

/**
 * Returns what to reveal: the target that the caller passed, the document of an editor's title, or the active document.
 */
function revealTargetOf(target: unknown): ConnectionTarget | undefined {
  if (isConnectionTarget(target)) {
    return target;
  }
  const uri = target instanceof vscode.Uri ? target : activeUri();
  return uri?.scheme === keyScheme ? targetFromUri(uri) : undefined;
}

/** Returns the URI of the document in the active tab, regardless of the kind of editor. */
function activeUri(): vscode.Uri | undefined {
  const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
  return input instanceof vscode.TabInputText || input instanceof vscode.TabInputCustom ? input.uri : undefined;
}
