import * as l10n from '@vscode/l10n';
import { hasCode } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { parseDuration } from '#core/kubernetes/parseDuration';
import { writeIgnoringStatus } from '#core/writes/concurrentChanges';
import { expectedState } from '#core/writes/writeAttempts';
import { quoted } from '#report/keyInput';
import { durationText } from '#report/messageText';
import { type ClusterChange, questionOf } from '../../clusterChange';
import { type ChangedCluster, objectReader } from './changedCluster';
import { connectionLine, kubernetesLine } from './changeLines';
import { singleWrite } from './undoableWrite';

/** Seconds. etcd refuses longer leases (etcd-io/etcd, server/lease/lessor.go, MaxLeaseTTL). */
const maxSeconds = 9_000_000_000;

/** Returns whole seconds; undefined for a text that is not a time. A number alone means seconds. */
export function parseTimeToLive(text: string): number | undefined {
  const nanoseconds = parseDuration(/^\d+$/.test(text.trim()) ? `${text.trim()}s` : text.trim());
  const seconds = nanoseconds === undefined ? 0 : Math.ceil(Number(nanoseconds) / 1e9);
  return seconds >= 1 && seconds <= maxSeconds ? seconds : undefined;
}

/**
 * Runs a write with a new lease. Only a conflict revokes it: after any other failure, the key can have been written,
 * and would be deleted.
 */
export async function withNewLease<T>(
  { leases }: EtcdStore,
  seconds: number,
  write: (lease: bigint) => Promise<T>,
): Promise<T> {
  const lease = await leases.grant(seconds);
  try {
    return await write(lease);
  } catch (error) {
    if (hasCode(error, 'key.conflict')) {
      await leases.revoke(lease).catch(() => undefined);
    }
    throw error;
  }
}

/**
 * Returns the change that lets a key expire. Its `apply` throws `key.conflict` if more than a status has changed.
 * @param seconds Undefined to keep the key until it is deleted.
 */
export function timeToLiveChange(cluster: ChangedCluster, shown: KeyValue, seconds: number | undefined): ClusterChange {
  const { configuration, etcdPrefixes } = cluster;
  const { key } = shown;
  const time = seconds === undefined ? undefined : durationText(seconds * 1000);
  return {
    ...questionOf(configuration, {
      question: time
        ? l10n.t('Delete {0} in {1}?', quoted(key), time)
        : l10n.t('Keep {0} until it is deleted?', quoted(key)),
      confirmLabel: l10n.t('Set Time to Live'),
      lines: [connectionLine(configuration), kubernetesLine([key], etcdPrefixes)],
      extent: { existingKeys: 1 },
    }),
    apply: async ({ writer }) => {
      const store = await writer(cluster);
      const write = (lease: bigint) =>
        writeIgnoringStatus(objectReader(cluster, store), shown, state =>
          store.put(key, state.value, { ...expectedState(state), lease }),
        );
      const { revision, before } = seconds === undefined ? await write(0n) : await withNewLease(store, seconds, write);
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
