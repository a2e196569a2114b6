import * as l10n from '@vscode/l10n';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { formatLeaseId } from '#core/base/keyValue';
import { maxLeaseSeconds } from '#core/base/leaseId';
import { parseTypedDuration } from '#core/base/typedDuration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import type { Lease } from '#core/etcd/leases';
import type { PlannedChange } from '#core/writes/changePlan';
import { writeIgnoringStatus } from '#core/writes/concurrentChanges';
import { expectedState } from '#core/writes/writeAttempts';
import { quoted } from '#report/keyInput';
import { durationText } from '#report/messageText';
import { field } from '../../capability';
import { type ClusterChange, noChange, questionOf, routine } from '../../clusterChange';
import { type KeyPlan, singlePlan } from '../plans/keyPlan';
import { type ChangedCluster, objectReader } from './changedCluster';
import { connectionLine, kubernetesLine } from './changeLines';
import { singleWrite } from './undoableWrite';

/** Returns whole seconds; undefined for a text that is not a time. A number alone means seconds. */
export function parseTimeToLive(text: string): number | undefined {
  const seconds = Math.ceil((parseTypedDuration(text, 's') ?? 0) / 1000);
  return seconds >= 1 && seconds <= maxLeaseSeconds ? seconds : undefined;
}

export function timeToLiveField(description: string) {
  return field.text(
    description,
    (value): value is string => typeof value === 'string' && parseTimeToLive(value) !== undefined,
  );
}

/** The lease that a key is to get: a new one with a time to live, one that exists, or none. */
export type WantedLease = { readonly seconds: number } | { readonly existing: Lease } | 'none';

/** The errors with which etcd has certainly not written. */
const refusals = ['key.conflict', 'auth.permissionDenied', 'request.tooLarge', 'cluster.noSpace'] as const;

/**
 * Runs a write with a lease. It revokes only a lease that it has granted itself, and only if the write has certainly
 * failed, because a key that was written would be deleted with the lease.
 * @param wanted Undefined to keep the lease that the key has.
 * @throws EtcdscopeError `input.badLease` if an existing lease has ended in the meantime, and what `write` throws.
 */
export async function writeWithLease<T>(
  { leases }: EtcdStore,
  wanted: WantedLease | undefined,
  write: (lease: bigint | undefined) => Promise<T>,
): Promise<T> {
  if (typeof wanted !== 'object') {
    return write(wanted && 0n);
  }
  if ('existing' in wanted) {
    const { id } = wanted.existing;
    return write(id).catch((error: unknown) => {
      throw hasCode(error, 'lease.notFound')
        ? new EtcdscopeError('input.badLease', { name: formatLeaseId(id) })
        : error;
    });
  }
  const lease = await leases.grant(wanted.seconds);
  try {
    return await write(lease);
  } catch (error) {
    if (hasCode(error, ...refusals) && error.facts.outcome !== 'unknown') {
      await leases.revoke(lease).catch(() => undefined);
    }
    throw error;
  }
}

/** No lease has a negative ID. */
const newLeaseId = -1n;

/** Returns the plan that writes one key. @param wanted Undefined if the key keeps its lease. */
export function planWithLease(
  cluster: ChangedCluster,
  write: Omit<PlannedChange, 'lease'>,
  wanted: WantedLease | undefined,
): KeyPlan {
  if (wanted === undefined || wanted === 'none') {
    return singlePlan(cluster, { ...write, lease: wanted ? 0n : (write.before?.lease ?? 0n) });
  }
  return 'seconds' in wanted
    ? { ...singlePlan(cluster, { ...write, lease: newLeaseId }), newLeases: new Map([[newLeaseId, wanted.seconds]]) }
    : singlePlan(cluster, { ...write, lease: wanted.existing.id });
}

/** Returns the line of a question about the lease that a key gets. */
export function describeWantedLease(wanted: WantedLease): string {
  if (wanted === 'none') {
    return l10n.t('The key has no lease afterwards, and does not expire.');
  }
  if ('seconds' in wanted) {
    return l10n.t('The key gets a new lease, and is DELETED in {0}.', durationText(wanted.seconds * 1000));
  }
  return l10n.t(
    'The key is attached to the lease {0}, and is DELETED with it: in {1}, unless a client renews the lease.',
    formatLeaseId(wanted.existing.id),
    durationText(wanted.existing.remaining * 1000),
  );
}

/** Returns true if a key already has the wanted lease. A new lease is always a different one. */
export function hasLease({ lease }: KeyValue, wanted: WantedLease): boolean {
  return wanted === 'none' ? lease === 0n : 'existing' in wanted && wanted.existing.id === lease;
}

/**
 * Returns the change that gives a key a different lease, and keeps its value. Its `apply` throws `key.conflict` if more
 * than a status has changed.
 */
export function leaseChange(cluster: ChangedCluster, shown: KeyValue, wanted: WantedLease): ClusterChange {
  const { configuration, etcdPrefixes } = cluster;
  const { key } = shown;
  if (hasLease(shown, wanted)) {
    return noChange(
      wanted === 'none'
        ? l10n.t('{0} has no lease. Nothing was written.', quoted(key))
        : l10n.t('{0} already has this lease. Nothing was written.', quoted(key)),
    );
  }
  const { done, ...texts } = phraseLeaseChange(quoted(key), wanted);
  return {
    effects: [{ action: 'overwrite', key }],
    plan: planWithLease(cluster, { key, before: shown, value: shown.value }, wanted),
    ...questionOf(configuration, {
      ...texts,
      lines: [
        routine(connectionLine(configuration)),
        routine(describeWantedLease(wanted)),
        shown.lease !== 0n && leftLeaseLine(shown.lease),
        kubernetesLine([key], etcdPrefixes),
      ],
      extent: { existingKeys: 1 },
    }),
    apply: async ({ writer }) => {
      const store = await writer(cluster);
      const { revision, before } = await writeWithLease(store, wanted, lease =>
        writeIgnoringStatus(objectReader(cluster, store), shown, state =>
          store.put(key, state.value, { ...expectedState(state), lease }),
        ),
      );
      return {
        level: 'good',
        sentence: done,
        logLine: `Changed the lease of a key on ${configuration.id}, revision ${revision}`,
        changed: [{ key }],
        undo: singleWrite(key, { before, value: before.value, revision }),
      };
    },
  };
}

export function leftLeaseLine(id: bigint): string {
  return l10n.t(
    'The key leaves the lease {0}, so the client of that lease no longer keeps it alive.',
    formatLeaseId(id),
  );
}

function phraseLeaseChange(name: string, wanted: WantedLease) {
  const confirmLabel = l10n.t('Set Time to Live');
  if (wanted === 'none') {
    const question = l10n.t('Keep {0} until it is deleted?', name);
    return { question, confirmLabel, done: l10n.t('{0} no longer expires.', name) };
  }
  if ('seconds' in wanted) {
    const time = durationText(wanted.seconds * 1000);
    const question = l10n.t('Delete {0} in {1}?', name, time);
    return { question, confirmLabel, done: l10n.t('{0} expires in {1}.', name, time) };
  }
  const id = formatLeaseId(wanted.existing.id);
  return {
    question: l10n.t('Attach {0} to the lease {1}?', name, id),
    confirmLabel: l10n.t('Attach'),
    done: l10n.t('Attached {0} to the lease {1}.', name, id),
  };
}
