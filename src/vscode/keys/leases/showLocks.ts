import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { errorAbout } from '#capabilities/errorAbout';
import {
  clientText,
  type HeldLock,
  type LockClient,
  lockRelease,
  noLocksText,
  positionText,
  readClients,
  readLocks,
} from '#capabilities/keys/index';
import { presentItems } from '#core/base/collections';
import { formatLeaseId } from '#core/base/keyValue';
import { quoted, shortenedKey } from '#report/keyInput';
import { durationText, firstTexts, numberText, shortened } from '#report/messageText';
import { readableReader } from '../../shared/connections/connectedSource';
import { showInformationMessage, showQuickPick, withCancellableProgress } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { isPrefixTarget } from '../../shared/targets/keyTarget';
import { clusterToChange, confirmAndApply } from '../../shared/writes/confirmChange';
import { openKey } from '../openKey';
import { chooseLiveCluster, type KeyChoice, type LiveCluster } from './liveCluster';

/** The maximum number of other keys of a lease to name. */
const maxNamed = 3;

/**
 * Lists the locks and elections of a cluster or a directory that the user can read: who holds them, and how many wait.
 */
export async function showLocks(services: Services, target: unknown): Promise<void> {
  const title = l10n.t('Locks and Elections');
  const cluster = await chooseLiveCluster(services, target, title);
  if (!cluster) {
    return;
  }
  const prefix = isPrefixTarget(target) ? target.prefix : new Uint8Array(0);
  const name = prefix.length > 0 ? shortenedKey(prefix) : shortened(cluster.configuration.name);
  const reader = await readableReader(services.connections, cluster.configuration.id);
  const { locks, isPartial } = await withCancellableProgress(l10n.t('Looking for locks'), (report, signal) =>
    readLocks({ ...cluster, reader }, { prefix, signal, onProgress: share => report({ share }) }),
  );
  if (locks.length === 0) {
    void showInformationMessage(noLocksText(name));
    return;
  }
  const placeHolder = isPartial
    ? l10n.t('There are too many locks to list them all: choose one')
    : l10n.t('Choose a lock to see who holds it and who waits');
  const items = locks.map(held => ({ ...lockItem(held), held }));
  const chosen = await showQuickPick(items, {
    title: isPartial ? l10n.t('Locks and Elections (partial): {0}', name) : `${title}: ${name}`,
    placeHolder,
    matchOnDetail: true,
  });
  if (chosen) {
    await showClients(services, cluster, chosen.held);
  }
}

function lockItem({ lock, holder, isElection }: HeldLock): vscode.QuickPickItem {
  const waiting = lock.keys.length - 1;
  const { lease, keyValue } = holder;
  return {
    label: shortenedKey(lock.name),
    iconPath: new vscode.ThemeIcon(isElection ? 'star' : 'lock'),
    description: waiting === 0 ? l10n.t('nobody waits') : l10n.t('{0} waiting', numberText(waiting)),
    detail: presentItems([
      ...holderTexts(holder),
      l10n.t('since revision {0}', numberText(keyValue.createRevision)),
      lease && l10n.t('expires in {0} unless its client keeps it alive', durationText(lease.remaining * 1000)),
    ]).join(' · '),
  };
}

function holderTexts(client: LockClient): readonly string[] {
  const lease = l10n.t('lease {0}', formatLeaseId(client.keyValue.lease));
  const text = clientText(client);
  return text === formatLeaseId(client.keyValue.lease) ? [lease] : [text, lease];
}

async function showClients(services: Services, cluster: LiveCluster, held: HeldLock): Promise<void> {
  const { id: connectionId } = cluster.configuration;
  const { lock, isElection } = held;
  const reader = await readableReader(services.connections, connectionId);
  const known = await withCancellableProgress(l10n.t('Reading clients'), (_report, signal) =>
    readClients({ ...cluster, reader }, lock.keys, { signal }),
  );
  const clients = known.filter(({ isGone }) => !isGone);
  const [holder] = clients;
  if (!holder) {
    void showInformationMessage(l10n.t('{0} has been released in the meantime.', quoted(lock.name)));
    return;
  }
  const items = clients.map((client, index): KeyChoice => {
    const detail = clientDetail(client);
    return {
      label: clientText(client),
      description: positionText(index, isElection),
      ...(detail !== '' && { detail }),
      key: client.keyValue.key,
    };
  });
  const release: KeyChoice = {
    label: isElection ? l10n.t('End Its Leadership…') : l10n.t('Release the Lock…'),
    iconPath: new vscode.ThemeIcon('unlock'),
  };
  const chosen = await showQuickPick(presentItems([...items, !cluster.store.isReadOnly && release]), {
    title: shortenedKey(lock.name),
    placeHolder: l10n.t('Choose a client to open its key'),
    matchOnDetail: true,
  });
  if (chosen?.key) {
    await openKey(services, { connectionId, key: chosen.key });
  } else if (chosen) {
    const changed = await clusterToChange(services, connectionId);
    await confirmAndApply(services, changed, lockRelease(changed, { ...held, holder }, clients[1])).catch(error => {
      throw errorAbout(error, { connectionId, key: holder.keyValue.key });
    });
  }
}

/** Names the lease, and the other keys that show where the client runs. */
function clientDetail(client: LockClient): string {
  return [...holderTexts(client).slice(1), ...firstTexts(client.otherKeys, maxNamed, shortenedKey)].join(' · ');
}
