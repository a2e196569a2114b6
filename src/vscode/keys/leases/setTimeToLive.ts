import * as l10n from '@vscode/l10n';
import { errorAbout } from '#capabilities/errorAbout';
import { parseTimeToLive, timeToLiveChange } from '#capabilities/keys/index';
import { kubernetesLine } from '#capabilities/keys/shared/changeLines';
import { quoted } from '#report/keyInput';
import { durationText } from '#report/messageText';
import { showInformationMessage, showInputBox } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { clusterToChange, confirmAndApply } from '../../shared/writes/confirmChange';
import { existingKey } from '../givenKey';

/** Lets a key expire after some time, or never. */
export async function setTimeToLive(services: Services, row: unknown): Promise<void> {
  const target = givenTarget(row);
  if (!target || target.revision !== undefined) {
    void showInformationMessage(l10n.t('Open a key or select one in the etcd view first.'));
    return;
  }
  try {
    await askAndWrite(services, target);
  } catch (error) {
    throw errorAbout(error, target);
  }
}

async function askAndWrite(services: Services, target: KeyTarget): Promise<void> {
  const { connectionId, key } = target;
  // Fails before the user types anything.
  const cluster = await clusterToChange(services, connectionId, [{ key }]);
  const { store } = cluster;
  const current = await existingKey(store, target);
  const lease = current.lease === 0n ? undefined : await store.leases.read(current.lease);
  const typed = await showInputBox({
    title: l10n.t('Time to Live: {0}', quoted(key)),
    prompt: lease
      ? l10n.t(
          'The key expires in {0}. Enter another time, such as 30s, 10m or 2h, or nothing to keep it.',
          durationText(lease.remaining * 1000),
        )
      : l10n.t('The key does not expire. Enter a time after which etcd deletes it, such as 30s, 10m or 2h.'),
    validateInput: text =>
      text === '' || parseTimeToLive(text) !== undefined ? undefined : l10n.t('Enter a time such as 30s, 10m or 2h.'),
  });
  if (typed === undefined || (typed === '' && !lease)) {
    return;
  }
  await confirmAndApply(services, cluster, timeToLiveChange(cluster, current, parseTimeToLive(typed)), {
    skipsDialog: !kubernetesLine([key], cluster.etcdPrefixes),
  });
}
