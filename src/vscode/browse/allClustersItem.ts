import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { allClustersText, type Urgency } from '#capabilities/health/shared/clusterSummary';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import type { ClusterStatus } from '../shared/facts/clusterStatus';

/** The row above several clusters, which names the one that needs attention first. */
export class AllClustersRow implements Disposable {
  private readonly following: Disposable;
  private shown = '';

  /** @param changed Called if the row has to be drawn again. */
  constructor(
    private readonly status: ClusterStatus,
    changed: () => void,
  ) {
    this.following = status.onDidChange(() => this.shown !== JSON.stringify(this.content()) && changed());
  }

  item(): vscode.TreeItem {
    const content = this.content();
    this.shown = JSON.stringify(content);
    const { description, urgency } = content;
    const title = l10n.t('All Clusters');
    const iconPath = chooseIcon(urgency);
    return {
      id: ' all clusters',
      label: title,
      description,
      tooltip: description,
      iconPath,
      command: { command: commands.showOverview, arguments: ['all'], title },
    };
  }

  dispose(): void {
    this.following.dispose();
  }

  private content() {
    const { clusters } = this.status;
    return { description: allClustersText(clusters), urgency: clusters[0]?.urgency };
  }
}

function chooseIcon(urgency: Urgency | undefined): vscode.ThemeIcon {
  if (urgency === 'outage') {
    return new vscode.ThemeIcon('error', new vscode.ThemeColor('list.errorForeground'));
  }
  if (urgency === 'threat') {
    return new vscode.ThemeIcon('warning', new vscode.ThemeColor('editorWarning.foreground'));
  }
  return new vscode.ThemeIcon('pulse');
}
