import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { emptyBytes } from '#core/base/bytes';
import { DisposableOwner } from '#core/base/disposable';
import { isFile } from '#core/connections/connectionConfiguration';
import { type LineAction, lineContext } from '#protocol/history';
import { type Connection, isLive } from '../shared/connections/connection';
import { chooseConnection } from '../shared/dialogs/chooseConnection';
import type { Services } from '../shared/services';
import { givenTarget } from '../shared/targets/commandTarget';
import { isConnectionTarget, isKeyTarget, isPrefixTarget } from '../shared/targets/keyTarget';
import { HistoryPage } from './historyPage';
import { parseSavedHistory } from './savedHistory';

/** The pages History of this window, one for each connection. */
export class HistoryPages extends DisposableOwner {
  private readonly pages = new Map<string, HistoryPage>();

  constructor(private readonly services: Services) {
    super();
  }

  /**
   * Shows the history of a key, a prefix or a connection. Without a target, that of the key in the active editor, if
   * there is one.
   */
  async show(given: unknown, { isDeleted }: { readonly isDeleted: boolean }): Promise<void> {
    const { services } = this;
    const target = isConnectionTarget(given) || isDeleted ? given : givenTarget(given);
    // The deletions of a cluster include those in the open files, but a file would miss what was just deleted.
    const isAmbiguous = (each: Connection) => isDeleted && isFile(each) && services.connections.all.some(isLive);
    const connection = await chooseConnection(services, target, { title: l10n.t('History'), isAmbiguous });
    if (!connection) {
      return;
    }
    const prefix = isPrefixTarget(target) ? target.prefix : emptyBytes;
    const { id } = connection.configuration;
    const page = this.pages.get(id) ?? this.add(id);
    page.reveal();
    await page.show(isKeyTarget(target) ? { key: target.key } : { prefix }, isDeleted);
  }

  /** Takes over a tab of an earlier window. Returns false if its connection no longer exists. */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    const saved = parseSavedHistory(kept);
    if (!saved || !this.services.connections.find(saved.connectionId)) {
      return false;
    }
    if (this.pages.has(saved.connectionId)) {
      tab.dispose();
    } else {
      const shown = this.add(saved.connectionId, tab).show(saved.scope, saved.isDeleted);
      shown.catch(error => this.services.log.error('Restoring a history', error));
    }
    return true;
  }

  /** Runs an action from the context menu of a line. Does nothing if the line has been removed in the meantime. */
  async act(context: unknown, action: LineAction): Promise<void> {
    if (lineContext(context)) {
      await Promise.all([...this.pages.values()].map(page => page.act(context.line, action)));
    }
  }

  private add(connectionId: string, restoredTab?: vscode.WebviewPanel): HistoryPage {
    const page = this.disposables.add(new HistoryPage(this.services, connectionId, restoredTab));
    this.pages.set(connectionId, page);
    page.panel.onDidDispose(() => {
      this.pages.delete(connectionId);
      this.disposables.delete(page);
    });
    return page;
  }
}
