/** What the user does with favorites: adds them, removes them, and opens them. */

import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { concatBytes, equalBytes, startsWithBytes } from '#core/base/bytes';
import { type Disposable, DisposableStore } from '#core/base/disposable';
import type { Event } from '#core/base/emitter';
import { isInRange } from '#core/base/keyRange';
import { isCluster } from '#core/connections/connectionConfiguration';
import { maxDocumentKey } from '#core/keyspace/keyPath';
import type { MoveRequest } from '#core/writes/changeJournal';
import { keyScheme } from '#manifest/ids';
import { showInformationMessage } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { isKeyTarget, isPrefixTarget } from '../../shared/targets/keyTarget';
import { targetFromUri } from '../../shared/targets/keyUri';
import { type KeysRow, rangeOfRow } from '../../shared/targets/selectedRows';
import type { KeyspaceModel } from '../keyspaceModel';
import type { TreeNode } from '../treeNode';
import { type Favorites, isSameTarget, maxFavorites } from './favorites';

/** The part of `KeyspaceView` that favorites need. */
interface FavoritesView {
  readonly model: KeyspaceModel;
  readonly onDidToggle: Event<TreeNode>;
  showFavorites(connectionId: string): void;
}

export class FavoriteActions implements Disposable {
  private readonly disposables = new DisposableStore();

  constructor(
    private readonly favorites: Favorites,
    private readonly view: FavoritesView,
    private readonly services: Pick<Services, 'connections' | 'keyChanges' | 'log'>,
  ) {
    this.disposables.addAll(
      vscode.window.onDidChangeActiveTextEditor(editor => this.followEditor(editor)),
      view.onDidToggle(row => row.kind === 'prefix' && void this.markOpened(row)),
      // What the user writes is no news to them.
      services.keyChanges.event(change => {
        if (change.move) {
          this.followMove(change.connectionId, change.move).catch(error =>
            services.log.error('Moving favorites', error),
          );
        }
        for (const { target } of favorites.list(change.connectionId)) {
          if ('key' in target ? isInRange(target.key, change) : startsWithBytes(change.key, target.prefix)) {
            void this.markOpened(target);
          }
        }
      }),
    );
  }

  dispose(): void {
    this.disposables.dispose();
  }

  async add(row: unknown): Promise<void> {
    const target = this.findTarget(row);
    if (!target || this.favorites.find(target)) {
      return;
    }
    if (this.favorites.list(target.connectionId).length >= maxFavorites) {
      void showInformationMessage(
        l10n.t(
          'A connection can have {0} favorites. To add a favorite, remove a different one first.',
          String(maxFavorites),
        ),
      );
      return;
    }
    await this.favorites.add(target);
    this.view.showFavorites(target.connectionId);
    await this.markOpened(target);
  }

  async remove(row: unknown): Promise<void> {
    const target = this.findTarget(row);
    if (target) {
      await this.favorites.remove(target);
      this.view.showFavorites(target.connectionId);
    }
  }

  /** Records the current state of a key or a prefix as seen, if it is a favorite. Never rejects. */
  async markOpened(target: KeysRow): Promise<void> {
    const { connections, log } = this.services;
    const store = connections.find(target.connectionId)?.source?.store;
    if (!store || !this.favorites.find(target)) {
      return;
    }
    try {
      await this.favorites.setSeen(target, await store.range({ ...rangeOfRow(target), countOnly: true }));
      const row = this.view.model.loadedTree(target.connectionId)?.favorites.find(each => isSameTarget(each, target));
      if (row?.favorite?.hasChanged) {
        row.favorite.hasChanged = false;
        this.view.model.showRows([row]);
      }
    } catch (error) {
      log.error('Reading a favorite', error);
    }
  }

  /** Gives favorites the new names of their keys, unless something is left under the old name. */
  private async followMove(connectionId: string, { from, to, isPrefix }: MoveRequest): Promise<void> {
    const store = this.services.connections.find(connectionId)?.source?.store;
    const exists = async (row: KeysRow) => (await store?.range({ ...rangeOfRow(row), countOnly: true }))?.count !== 0;
    for (const { target } of this.favorites.list(connectionId)) {
      const name = 'key' in target ? target.key : target.prefix;
      const isMoved = isPrefix ? startsWithBytes(name, from) : 'key' in target && equalBytes(name, from);
      const newName = concatBytes(to, name.subarray(from.length));
      const renamed = 'key' in target ? { connectionId, key: newName } : { connectionId, prefix: newName };
      if (isMoved && !(await exists(target)) && (await exists(renamed))) {
        await this.favorites.remove(target);
        await this.add(renamed);
      }
    }
  }

  private followEditor(editor: vscode.TextEditor | undefined): void {
    const target = editor?.document.uri.scheme === keyScheme ? targetFromUri(editor.document.uri) : undefined;
    if (target && target.revision === undefined) {
      void this.markOpened(target);
    }
  }

  /** Returns a row if it can be a favorite, and otherwise says what can. */
  private findTarget(row: unknown): KeysRow | undefined {
    if ((isKeyTarget(row) || isPrefixTarget(row)) && rangeOfRow(row).key.length <= maxDocumentKey) {
      const connection = this.services.connections.find(row.connectionId);
      if (connection && isCluster(connection)) {
        return row;
      }
    }
    void showInformationMessage(l10n.t('Select a key or a directory of a cluster in the etcd view first.'));
    return undefined;
  }
}
