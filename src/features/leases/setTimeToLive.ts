import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '../../core/base/errors';
import { readKey } from '../../core/keyspace/readKey';
import { parseDuration } from '../../core/kubernetes/encode/readTime';
import { liveStore } from '../../host/connections/liveStore';
import { writerOf } from '../../host/connections/writePermissions';
import { confirmDanger } from '../../host/dialogs/confirmation';
import { showInformationMessage, showInputBox } from '../../host/dialogs/dialogs';
import { givenTarget } from '../../host/keys/commandTarget';
import { confirmChange } from '../../host/keys/confirmChange';
import { connectionLine, kubernetesLine } from '../../host/keys/deletionQuestion';
import { errorAbout } from '../../host/keys/errorAbout';
import { quoted } from '../../host/keys/keyInput';
import type { KeyTarget } from '../../host/keys/keyTarget';
import { durationText } from '../../host/keys/objectDetailTexts';
import { singleWrite } from '../../host/keys/recentWrites';
import type { Services } from '../../host/services';

/** Seconds. etcd refuses longer leases (etcd-io/etcd, server/lease/lessor.go, MaxLeaseTTL). */
const maxSeconds = 9_000_000_000;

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
  const { connections, keyChanges, log } = services;
  // Fails before the user types anything.
  const writer = await writerOf(connections, connectionId, [{ key }]);
  const store = await liveStore(connections, connectionId);
  const { configuration, generation } = connections.find(connectionId) ?? {};
  const current = await readKey(store, key);
  if (!current || !configuration) {
    throw new EtcdscopeError('key.notFound', { key: quoted(key) });
  }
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
      text === '' || secondsFrom(text) !== undefined ? undefined : l10n.t('Enter a time such as 30s, 10m or 2h.'),
  });
  if (typed === undefined || (typed === '' && !lease)) {
    return;
  }
  const seconds = secondsFrom(typed);
  const question =
    seconds === undefined
      ? l10n.t('Keep {0} until it is deleted?', quoted(key))
      : l10n.t('Delete {0} in {1}?', quoted(key), durationText(seconds * 1000));
  const kubernetes = kubernetesLine(key);
  const isConfirmed =
    !kubernetes ||
    (await confirmDanger({
      message: question,
      detail: [connectionLine(configuration), kubernetes].join('\n'),
      confirmLabel: l10n.t('Set Time to Live'),
    }));
  if (!isConfirmed || !(await confirmChange(question, configuration, { existingKeys: 1 }))) {
    return;
  }
  const granted = seconds === undefined ? 0n : await store.leases.grant(seconds);
  const { modRevision: expectedModRevision, value } = current;
  const { revision } = await writer
    .put(key, value, { expectedModRevision, expectedValue: value, lease: granted })
    .catch(async error => {
      // Nothing else uses the new lease. If this fails as well, it expires.
      await (granted === 0n ? undefined : store.leases.revoke(granted).catch(() => undefined));
      throw error;
    });
  log.info(`Set the time to live of a key on ${connectionId}: ${seconds ?? 'none'}, revision ${revision}`);
  keyChanges.fire({ connectionId, key });
  void (await services.recentWrites()).announce({
    connectionId,
    generation,
    sentence:
      seconds === undefined
        ? l10n.t('{0} no longer expires.', quoted(key))
        : l10n.t('{0} expires in {1}.', quoted(key), durationText(seconds * 1000)),
    ...singleWrite(key, { before: current, value, revision }),
  });
}

/** Returns whole seconds; undefined for a text that is not a time. A number alone means seconds. */
function secondsFrom(text: string): number | undefined {
  const nanoseconds = parseDuration(/^\d+$/.test(text.trim()) ? `${text.trim()}s` : text.trim());
  const seconds = nanoseconds === undefined ? 0 : Math.ceil(Number(nanoseconds) / 1e9);
  return seconds >= 1 && seconds <= maxSeconds ? seconds : undefined;
}
