import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { planRevocation } from '#capabilities/keys/index';
import { presentItems } from '#core/base/collections';
import { formatLeaseId } from '#core/base/keyValue';
import type { Lease } from '#core/etcd/leases';
import { shortenedKey } from '#report/keyInput';
import { durationText, keysText, numberText, shortened } from '#report/messageText';
import { showInformationMessage, showQuickPick, withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { clusterToChange, confirmAndApply } from '../../shared/writes/confirmChange';
import { openKey } from '../openKey';
import { chooseLiveCluster, type KeyChoice, type LiveCluster } from './liveCluster';

/** The maximum number of keys of a lease in a list. */
const maxListed = 1000;

/** Lists the leases of a cluster, those that expire first at the top, with the keys that expire with them. */
export async function showLeases(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Leases');
  const cluster = await chooseLiveCluster(services, target, title);
  if (!cluster) {
    return;
  }
  const name = shortened(cluster.configuration.name);
  const { count, leases, isPartial } = await withCancellableProgress(
    l10n.t('Reading leases'),
    async (_report, signal) => {
      const ids = await cluster.store.leases.list({ signal });
      return { count: ids.length, ...(await cluster.store.leases.readAll(ids, { signal, withKeys: true })) };
    },
  );
  if (leases.length === 0) {
    void showInformationMessage(l10n.t("'{0}' has no leases.", name));
    return;
  }
  const items = leases.toSorted((a, b) => a.remaining - b.remaining).map(lease => ({ ...leaseItem(lease), lease }));
  const unused = leases.filter(({ keys }) => keys.length === 0).length;
  const chosen = await showQuickPick(items, {
    title: isPartial ? l10n.t('Leases (partial): {0}', name) : `${title}: ${name}`,
    placeHolder: isPartial
      ? l10n.t('Only {0} of {1} leases were read: choose one', numberText(leases.length), numberText(count))
      : phraseLeasePrompt(unused, leases.length),
    matchOnDescription: true,
    matchOnDetail: true,
  });
  if (chosen) {
    await showKeys(services, cluster, chosen.lease);
  }
}

function phraseLeasePrompt(unused: number, total: number): string {
  return unused > 1
    ? l10n.t('{0} of {1} leases have no keys. Choose a lease to see its keys', numberText(unused), numberText(total))
    : l10n.t('Choose a lease to see its keys');
}

function leaseItem({ id, remaining, granted, keys: [first, ...others] }: Lease): vscode.QuickPickItem {
  const name = first ? shortenedKey(first) : l10n.t('No keys');
  return {
    label: others.length > 0 ? l10n.t('{0} and {1} more', name, numberText(others.length)) : name,
    description: l10n.t('expires in {0}', durationText(remaining * 1000)),
    detail: l10n.t('Lease {0}, granted for {1}', formatLeaseId(id), durationText(granted * 1000)),
  };
}

async function showKeys(services: Services, cluster: LiveCluster, lease: Lease): Promise<void> {
  const { configuration, store } = cluster;
  const revoke: KeyChoice = {
    label: l10n.t('Revoke This Lease…'),
    description: l10n.t('deletes {0}', keysText(lease.keys.length)),
    iconPath: new vscode.ThemeIcon('trash'),
  };
  const { length: count } = lease.keys;
  const keys = lease.keys.slice(0, maxListed).map((key): KeyChoice => ({ label: shortenedKey(key), key }));
  const title = l10n.t('Lease {0}', formatLeaseId(lease.id));
  const chosen = await showQuickPick(presentItems([...keys, !store.isReadOnly && revoke]), {
    title,
    placeHolder:
      count > maxListed
        ? l10n.t('The first {0} of {1} keys: choose one to open it', numberText(maxListed), numberText(count))
        : l10n.t('Choose a key to open it'),
  });
  if (chosen?.key) {
    await openKey(services, { connectionId: configuration.id, key: chosen.key });
  } else if (chosen) {
    const changed = await clusterToChange(services, configuration.id);
    await confirmAndApply(services, changed, await planRevocation(changed, lease.id));
  }
}
