import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { emptyBytes } from '#core/base/bytes';
import { isRecord } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import type { CommandId } from '#manifest/commands';
import { panels } from '#manifest/ids';
import { rowContext } from '#protocol/tableMessages';
import { handleForCaller, showLostRow } from '../../shared/commandRegistry';
import { shownSource } from '../../shared/connections/connectedSource';
import { chooseConnection } from '../../shared/dialogs/chooseConnection';
import type { Services } from '../../shared/services';
import { isPrefixTarget, type PrefixTarget } from '../../shared/targets/keyTarget';
import { chooseKind } from './chooseTable';
import { KeyViews } from './keyViews';
import { leasedFilter, lockFilter } from './rowFilter';
import type { RowChoice } from './savedTable';
import { readSavedTable, type TableChoice } from './savedTable';
import { leaseColumn } from './tableContent';
import { TablePanel } from './tablePanel';

/** The tables of this window, one tab each. */
export class TableTabs extends DisposableOwner {
  private readonly panels = new Map<number, TablePanel>();
  private readonly keyViews: KeyViews;
  private nextNumber = 0;

  constructor(private readonly services: Services) {
    super();
    this.keyViews = new KeyViews(services.storage);
    this.disposables.add(
      handleForCaller({
        // VS Code adds this field after those of the page, so a page can neither forge nor hide it.
        isCaller: context => isRecord(context) && context.webview === panels.table,
        handler: (context, command) => this.runFromMenu(command, context),
      }),
    );
  }

  /** Shows the table of a directory. Without one, it asks for the connection and the kind. */
  async open(row: unknown): Promise<void> {
    const target = isPrefixTarget(row) ? row : await this.askTarget(row);
    if (target) {
      await this.show(target);
    }
  }

  /** Shows all keys with a lease, those of one lease next to each other. */
  async showLeases(row: unknown): Promise<void> {
    const target = await this.askWholeKeyspace(row, l10n.t('Show Leases'));
    if (target) {
      await this.show(target, { filter: leasedFilter, sort: { column: leaseColumn.name, isDescending: false } });
    }
  }

  /** Shows who holds the locks of a cluster or of a directory, and who waits. */
  async showLocks(row: unknown): Promise<void> {
    const target = isPrefixTarget(row) ? row : await this.askWholeKeyspace(row, l10n.t('Show Locks and Elections'));
    if (target) {
      await this.show(target, { filter: lockFilter, sort: undefined });
    }
  }

  private async show(target: PrefixTarget, selection?: RowChoice): Promise<void> {
    const { connectionId, prefix } = target;
    await this.services.connections.connect(connectionId);
    const existing = [...this.panels.values()].find(panel => panel.shows(target));
    if (existing) {
      existing.reveal(selection);
    } else {
      this.add({ connectionId, prefix, filter: '', sort: this.keyViews.find(target).sort, ...selection });
    }
  }

  private async askWholeKeyspace(row: unknown, title: string): Promise<PrefixTarget | undefined> {
    const connection = await chooseConnection(this.services, row, { title });
    return connection && { connectionId: connection.configuration.id, prefix: emptyBytes };
  }

  /**
   * Restores a tab of an earlier window. Returns false if its connection no longer exists, or if its saved state is
   * invalid.
   */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    const choice = readSavedTable(kept);
    if (!choice || !this.services.connections.find(choice.connectionId)) {
      return false;
    }
    this.add(choice, tab);
    return true;
  }

  private async askTarget(row: unknown): Promise<PrefixTarget | undefined> {
    const connection = await chooseConnection(this.services, row, { title: l10n.t('Open as Table') });
    if (!connection) {
      return undefined;
    }
    const connectionId = connection.configuration.id;
    const prefix = await chooseKind(await shownSource(this.services.connections, connectionId));
    return prefix && { connectionId, prefix };
  }

  private add(choice: TableChoice, restoredTab?: vscode.WebviewPanel): void {
    const number = this.nextNumber++;
    const panel = this.disposables.add(
      new TablePanel({ ...this.services, keyViews: this.keyViews }, choice, number, restoredTab),
    );
    this.panels.set(number, panel);
    panel.onDidDispose(() => {
      this.panels.delete(number);
      this.disposables.delete(panel);
    });
  }

  private async runFromMenu(command: CommandId, context: unknown): Promise<void> {
    if (rowContext(context) && this.panels.has(context.table)) {
      await this.panels.get(context.table)?.runFromMenu(command, context);
    } else {
      showLostRow();
    }
  }
}
