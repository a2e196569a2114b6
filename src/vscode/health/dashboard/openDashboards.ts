import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { record, text } from '#core/base/shape';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import type { FactStore } from '../../shared/facts/factStore';
import type { Services } from '../../shared/services';
import { isConnectionTarget } from '../../shared/targets/keyTarget';
import { DashboardPanel } from './dashboardPanel';

/** The state that a tab keeps for the next window. */
const keptDashboard = record({ connectionId: text(500) });

/** The dashboards of this window, one tab per connection. */
export class Dashboards extends DisposableOwner {
  private readonly panels = new Map<string, DashboardPanel>();

  constructor(
    private readonly services: Services,
    private readonly facts: FactStore,
  ) {
    super();
    this.disposables.add(services.connections.onDidChangeList(() => this.closeRemoved()));
  }

  /** Shows the tab of a connection. Asks for the connection if the target names none. */
  async show(target: unknown): Promise<void> {
    const connectionId = await this.connectionOf(target);
    if (connectionId === undefined) {
      return;
    }
    this.services.connections.find(connectionId)?.source?.store?.requireEtcd();
    const existing = this.panels.get(connectionId);
    if (existing) {
      existing.reveal();
    } else {
      this.open(connectionId);
    }
  }

  /** Restores a tab of an earlier window. Returns false if its connection no longer exists. */
  restore(tab: vscode.WebviewPanel, kept: unknown): boolean {
    if (!keptDashboard(kept) || !this.services.connections.find(kept.connectionId)) {
      return false;
    }
    const existing = this.panels.get(kept.connectionId);
    if (existing) {
      tab.dispose();
      existing.reveal();
    } else {
      this.open(kept.connectionId, tab);
    }
    return true;
  }

  private open(connectionId: string, restoredTab?: vscode.WebviewPanel): void {
    const panel = this.disposables.add(new DashboardPanel(this.services, connectionId, this.facts, restoredTab));
    this.panels.set(connectionId, panel);
    panel.onDidDispose(() => {
      this.panels.delete(connectionId);
      this.disposables.delete(panel);
    });
  }

  private closeRemoved(): void {
    for (const [connectionId, panel] of this.panels) {
      if (!this.services.connections.find(connectionId)) {
        panel.dispose();
      }
    }
  }

  private async connectionOf(target: unknown): Promise<string | undefined> {
    if (isConnectionTarget(target)) {
      return target.connectionId;
    }
    const connection = await chooseCluster(this.services, undefined, l10n.t('Show Members'));
    return connection?.configuration.id;
  }
}
