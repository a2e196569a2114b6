import * as l10n from '@vscode/l10n';
import { type ClusterChange, questionOf } from '../../../capabilities/clusterChange';
import { errorAbout } from '../../../capabilities/errorAbout';
import { parseTimeToLive, withNewLease } from '../../../capabilities/keys';
import { type ChangedCluster, objectReader } from '../../../capabilities/keys/changedCluster';
import { connectionLine, kubernetesLine } from '../../../capabilities/keys/changeLines';
import { singleWrite } from '../../../capabilities/keys/undoableWrite';
import type { KeyValue } from '../../../core/base/keyValue';
import { writeIgnoringStatus } from '../../../core/writes/concurrentChanges';
import { expectedState } from '../../../core/writes/writeAttempts';
import { quoted } from '../../../report/keyInput';
import { durationText } from '../../../report/messageText';
import { showInformationMessage, showInputBox } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { givenTarget } from '../../shared/targets/commandTarget';
import type { KeyTarget } from '../../shared/targets/keyTarget';
import { clusterToChange, confirmAndApply } from '../../shared/writes/clusterChanges';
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

async function askAndWrite(services: Services, { connectionId, key }: KeyTarget): Promise<void> {
  // Fails before the user types anything.
  const cluster = await clusterToChange(services, connectionId, [{ key }]);
  const { store } = cluster;
  const current = await existingKey(store, { connectionId, key });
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
  await confirmAndApply(services, cluster, expiry(cluster, current, parseTimeToLive(typed)), {
    skipsDialog: !kubernetesLine([key], cluster.etcdPrefixes),
  });
}

function expiry(cluster: ChangedCluster, shown: KeyValue, seconds: number | undefined): ClusterChange {
  const { configuration, store } = cluster;
  const { key } = shown;
  const time = seconds === undefined ? undefined : durationText(seconds * 1000);
  return {
    ...questionOf(configuration, {
      question: time
        ? l10n.t('Delete {0} in {1}?', quoted(key), time)
        : l10n.t('Keep {0} until it is deleted?', quoted(key)),
      confirmLabel: l10n.t('Set Time to Live'),
      lines: [connectionLine(configuration), kubernetesLine([key], store.etcdPrefixes)],
      extent: { existingKeys: 1 },
    }),
    apply: async () => {
      const write = (lease: bigint) =>
        writeIgnoringStatus(objectReader(cluster), shown, state =>
          store.put(key, state.value, { ...expectedState(state), lease }),
        );
      const { revision, before } = await (seconds === undefined ? write(0n) : withNewLease(store, seconds, write));
      return {
        level: 'good',
        sentence: time
          ? l10n.t('{0} expires in {1}.', quoted(key), time)
          : l10n.t('{0} no longer expires.', quoted(key)),
        logLine: `Set the time to live of a key on ${configuration.id}: ${seconds ?? 'none'}, revision ${revision}`,
        changed: [{ key }],
        undo: singleWrite(key, { before, value: before.value, revision }),
      };
    },
  };
}
