import * as l10n from '@vscode/l10n';
import type * as vscode from 'vscode';
import { DisposableOwner } from '#core/base/disposable';
import { record, text } from '#core/base/shape';
import { placeOf } from '#report/connectionConfiguration';
import { chooseCluster } from '../../shared/dialogs/chooseConnection';
import type { Services } from '../../shared/services';
import { isConnectionTarget } from '../../shared/targets/keyTarget';
import { ClusterMemory } from './clusterMemory';
import { DashboardPanel } from './dashboardPanel';

/** The state that a tab keeps for the next window. */
const keptDashboard = record({ connectionId: text(500) });

/** The dashboards of this window, one tab per connection. */
export class Dashboards extends DisposableOwner {
  private readonly panels = new Map<string, DashboardPanel>();
  /** Kept after a tab is closed, so that its charts continue when it is opened again. */
  private readonly memories = new Map<string, { readonly place: string; readonly memory: ClusterMemory }>();

  constructor(private readonly services: Services) {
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
    const memory = this.memoryOf(connectionId);
    const panel = this.disposables.add(new DashboardPanel(this.services, connectionId, memory, restoredTab));
    this.panels.set(connectionId, panel);
    panel.onDidDispose(() => {
      this.panels.delete(connectionId);
      this.disposables.delete(panel);
    });
  }

  /**
   * Returns the data of a connection. It starts empty if the endpoints or hosts have changed, because they can belong
   * to a different cluster.
   */
  private memoryOf(connectionId: string): ClusterMemory {
    const connection = this.services.connections.find(connectionId);
    const place = connection ? placeOf(connection.configuration) : '';
    const kept = this.memories.get(connectionId);
    if (kept?.place === place) {
      return kept.memory;
    }
    const memory = new ClusterMemory();
    this.memories.set(connectionId, { place, memory });
    return memory;
  }

  private closeRemoved(): void {
    // Every panel has a memory.
    for (const connectionId of this.memories.keys()) {
      if (!this.services.connections.find(connectionId)) {
        this.panels.get(connectionId)?.dispose();
        this.memories.delete(connectionId);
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
