import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import type { Urgency } from '#capabilities/health/shared/clusterSummary';
import { presentItems } from '#core/base/collections';
import { shortened } from '#report/messageText';
import { acceptedItem, createQuickPick, separator } from '../shared/dialogs/dialogs';
import type { ClusterStatus, RankedCluster } from '../shared/facts/clusterStatus';

interface ClusterItem extends vscode.QuickPickItem {
  readonly connectionId?: string;
}

/**
 * Lists all clusters, the most urgent first, and returns the id of the one that the user picks.
 * @param glance Runs a brief check of a connected cluster. The list is updated as the results arrive.
 */
export async function pickCluster(
  status: ClusterStatus,
  glance: (connectionId: string) => Promise<void>,
): Promise<string | undefined> {
  const pick = createQuickPick<ClusterItem>();
  let shown = '';
  const show = () => {
    const items = itemsOf(status.clusters);
    const json = JSON.stringify(items);
    if (json !== shown) {
      shown = json;
      // The active item is kept when the list is reordered, so that Enter opens the cluster that the user has chosen.
      const [active] = pick.activeItems;
      pick.items = items;
      const same = items.find(
        ({ connectionId }) => connectionId !== undefined && connectionId === active?.connectionId,
      );
      if (same) {
        pick.activeItems = [same];
      }
    }
  };
  pick.title = l10n.t('All Clusters');
  pick.placeholder = l10n.t('Choose a cluster to open its Overview');
  pick.matchOnDescription = true;
  pick.busy = true;
  show();
  const following = status.onDidChange(show);
  void Promise.all(status.clusters.map(({ connection }) => glance(connection.configuration.id))).then(() => {
    pick.busy = false;
  });
  const chosen = await acceptedItem(pick);
  following.dispose();
  return chosen?.connectionId;
}

function itemsOf(clusters: readonly RankedCluster[]): readonly ClusterItem[] {
  const looks: Readonly<Record<Urgency, readonly [group: string, icon: string]>> = {
    outage: [l10n.t('availability'), 'error'],
    threat: [l10n.t('availability'), 'warning'],
    findings: [l10n.t('security and other findings'), 'shield'],
    fine: [l10n.t('no findings'), 'check'],
    unchecked: [l10n.t('not checked'), 'question'],
    closed: [l10n.t('not connected'), 'debug-disconnect'],
  };
  return clusters.flatMap(({ urgency, name, summary, problems, connection }, index) => {
    const [group, icon] = looks[urgency];
    const before = clusters[index - 1];
    const [problem] = problems;
    return presentItems([
      before && looks[before.urgency][0] === group ? undefined : separator(group),
      {
        label: shortened(name),
        description: summary,
        ...(problem !== undefined && { detail: shortened(problem) }),
        iconPath: new vscode.ThemeIcon(icon),
        connectionId: connection.configuration.id,
      },
    ]);
  });
}
