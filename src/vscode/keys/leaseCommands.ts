/** The commands for the lease of a key, and for the lock that the key holds. */

import * as l10n from '@vscode/l10n';
import { errorAbout } from '#capabilities/errorAbout';
import { leaseChange, parseTimeToLive, planLockRelease, planRenewal, planRevocation } from '#capabilities/keys/index';
import type { ChangedCluster } from '#capabilities/keys/shared/changedCluster';
import { kubernetesLine } from '#capabilities/keys/shared/changeLines';
import { isLeaseId, requireLease } from '#capabilities/knownLeases';
import type { KeyValue } from '#core/base/keyValue';
import type { Lease } from '#core/etcd/leases';
import { readKey } from '#core/keyspace/readKey';
import { keyFromInput, quoted } from '#report/keyInput';
import { durationText } from '#report/messageText';
import { showInformationMessage, showInputBox } from '../shared/dialogs/dialogs';
import { validatePrefix } from '../shared/dialogs/validatePrefix';
import type { Services } from '../shared/services';
import { findTimeProblem } from '../shared/writes/askSeconds';
import { confirmAndApply } from '../shared/writes/confirmAndApply';
import { clusterToChange } from '../shared/writes/confirmChange';
import { existingKey, keyToChange } from './givenKey';

/** A key of a cluster that can be changed, in its current state. */
interface ChosenKey {
  readonly cluster: ChangedCluster;
  readonly current: KeyValue;
}

/** Runs a command for the key of a row or of the editor. It fails before the user types anything. */
async function withKey(services: Services, row: unknown, run: (chosen: ChosenKey) => Promise<unknown>): Promise<void> {
  const target = keyToChange(row);
  if (!target) {
    return;
  }
  try {
    const cluster = await clusterToChange(services, target.connectionId, [{ key: target.key }]);
    await run({ cluster, current: await existingKey(cluster.store, target) });
  } catch (error) {
    throw errorAbout(error, target);
  }
}

/** Like {@link withKey}, but only says so if the key has no lease. */
function withLease(services: Services, row: unknown, run: (chosen: ChosenKey, lease: Lease) => Promise<unknown>) {
  return withKey(services, row, async chosen => {
    const lease = await readLease(chosen);
    return lease
      ? run(chosen, lease)
      : void showInformationMessage(l10n.t('{0} has no lease.', quoted(chosen.current.key)));
  });
}

async function readLease({ cluster, current }: ChosenKey): Promise<Lease | undefined> {
  return current.lease === 0n ? undefined : cluster.store.leases.read(current.lease);
}

/** The answer that removes the lease of a key. An empty one changes nothing. */
const never = 'never';

/** Lets a key expire after some time, or never. */
export function setTimeToLive(services: Services, row: unknown): Promise<void> {
  return withKey(services, row, async ({ cluster, current }) => {
    const { key } = current;
    const lease = await readLease({ cluster, current });
    const typed = await showInputBox({
      title: l10n.t('Time to Live: {0}', quoted(key)),
      prompt: lease
        ? l10n.t(
            'The key expires in {0}. Enter another time, such as 30s, 10m or 2h. To remove its lease, enter {1}.',
            durationText(lease.remaining * 1000),
            never,
          )
        : l10n.t('The key does not expire. Enter a time after which etcd deletes it, such as 30s, 10m or 2h.'),
      validateInput: text => (text === '' || text.trim() === never ? undefined : findTimeProblem(text)),
    });
    if (!typed || (typed.trim() === never && !lease)) {
      return;
    }
    const seconds = parseTimeToLive(typed);
    const change = leaseChange(cluster, current, seconds === undefined ? 'none' : { seconds });
    await confirmAndApply(services, cluster, change, { skipsDialog: !kubernetesLine([key], cluster.etcdPrefixes) });
  });
}

export function attachToLease(services: Services, row: unknown): Promise<void> {
  return withKey(services, row, async ({ cluster, current }) => {
    const typed = await showInputBox({
      title: l10n.t('Attach {0} to a Lease', quoted(current.key)),
      prompt: l10n.t('Enter the ID of a lease, in hexadecimal or decimal digits, or a key that has the lease.'),
      validateInput: validatePrefix,
    });
    if (typed) {
      const existing = await findNamedLease(cluster, typed);
      await confirmAndApply(services, cluster, leaseChange(cluster, current, { existing }));
    }
  });
}

/** @throws EtcdscopeError `input.badLease`. */
async function findNamedLease(cluster: ChangedCluster, text: string): Promise<Lease> {
  const other = isLeaseId(text.trim()) ? undefined : await readKey(cluster.store, keyFromInput(text));
  const lease = other && (await readLease({ cluster, current: other }));
  return lease ?? requireLease(cluster, text.trim());
}

export function renewLease(services: Services, row: unknown): Promise<void> {
  return withLease(services, row, ({ cluster }, lease) =>
    confirmAndApply(services, cluster, planRenewal(cluster, lease), { skipsDialog: true }),
  );
}

export function revokeLease(services: Services, row: unknown): Promise<void> {
  return withLease(services, row, async ({ cluster }, { id }) =>
    confirmAndApply(services, cluster, await planRevocation(cluster, id)),
  );
}

export function releaseLock(services: Services, row: unknown): Promise<void> {
  return withKey(services, row, async ({ cluster, current }) =>
    confirmAndApply(services, cluster, await planLockRelease(cluster, current)),
  );
}
