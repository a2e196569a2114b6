import * as l10n from '@vscode/l10n';
import type { KeyValue } from '#core/base/keyValue';
import { keyText } from '#core/keyspace/keyText';
import { isElectionLock, locksHeldBy } from '#core/keyspace/locks';
import { quoted } from '#report/keyInput';
import { type ClusterChange, noChange, questionOf } from '../clusterChange';
import { clientText, type LockClient, readClients } from './lockClients';
import { singlePlan } from './plans/keyPlan';
import type { ChangedCluster } from './shared/changedCluster';
import { connectionLine } from './shared/changeLines';

/**
 * Returns the change that takes a lock from the client of a key. Its `apply` throws `key.conflict` if the client has
 * released the lock.
 * @throws whatever the cluster throws.
 */
export async function planLockRelease(cluster: ChangedCluster, holding: KeyValue): Promise<ClusterChange> {
  const [lock] = await locksHeldBy(cluster.reader, [holding]);
  const [holder, next] = await readClients(cluster, lock?.keys.slice(0, 2) ?? [], {});
  if (!lock || !holder || holder.isGone) {
    return noChange(l10n.t('{0} does not hold a lock, or no longer does.', quoted(holding.key)));
  }
  const isElection = isElectionLock(lock, holder.keyValue.value);
  const { configuration } = cluster;
  const name = quoted(lock.name);
  const { key, lease, modRevision } = holder.keyValue;
  return {
    plan: singlePlan(cluster, { key, lease, before: holder.keyValue }),
    ...questionOf(configuration, {
      question: isElection
        ? l10n.t('End the leadership of {0} in {1}?', clientText(holder), name)
        : l10n.t('Release the lock {0}?', name),
      confirmLabel: isElection ? l10n.t('End Leadership') : l10n.t('Release'),
      lines: [connectionLine(configuration), ...consequences(isElection, next)],
      extent: { existingKeys: 1 },
    }),
    apply: async ({ writer }) => {
      const store = await writer(cluster);
      // Only if the same client still holds it.
      await store.delete(key, { expectedModRevision: modRevision });
      return {
        level: 'good',
        sentence: isElection ? l10n.t('Ended the leadership in {0}.', name) : l10n.t('Released the lock {0}.', name),
        logLine: `Released the lock ${keyText(lock.name)} on ${configuration.id}`,
        changed: [{ key }],
      };
    },
  };
}

function consequences(isElection: boolean, next: LockClient | undefined): readonly string[] {
  if (isElection) {
    return [
      l10n.t('It is not stopped, and may still believe that it is the leader.'),
      next
        ? l10n.t('{0} becomes the leader at once. Both can then do the same work.', clientText(next))
        : l10n.t('Any client can then become the leader.'),
    ];
  }
  return [
    l10n.t('Its holder is not stopped, and may still believe that it has the lock.'),
    next
      ? l10n.t('{0} gets the lock at once. Both can then do the same work.', clientText(next))
      : l10n.t('Any client can then get the lock.'),
  ];
}
