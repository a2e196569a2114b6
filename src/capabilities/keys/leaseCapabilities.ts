import * as l10n from '@vscode/l10n';
import { hexFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { throwIfUnexpected } from '#core/base/errors';
import { formatLeaseId } from '#core/base/keyValue';
import type { ShapeType } from '#core/base/shape';
import { pause } from '#core/base/timers';
import type { Lease } from '#core/etcd/leases';
import { keyText } from '#core/keyspace/keyText';
import { buildTable } from '#report/buildTable';
import { shownKey } from '#report/keyInput';
import { durationText, firstNames, keysText, numberText } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { argument, type Capability, field, inputOf, inTerminal, jsonFormat, required } from '../capability';
import type { ApplyContext, ChangeOutcome } from '../clusterChange';
import { type ClusterChange, changeReport, noChange, questionOf, routine } from '../clusterChange';
import { findLease, isLeaseId, requireLease } from '../knownLeases';
import { collectPage, headlineWithPage, type Listed, pageFields, pageText } from '../listed';
import { refuseOptions } from '../refuseOptions';
import type { ClusterSource } from '../source';
import { planOf } from './plans/keyPlan';
import { type ChangedCluster, writableCluster } from './shared/changedCluster';
import { connectionLine, deletedList, kubernetesLine } from './shared/changeLines';
import { parseTimeToLive, timeToLiveField } from './shared/timeToLive';

const idField = argument(field.text(l10n.t('The ID of a lease, in hexadecimal or decimal digits.'), isLeaseId));

interface ListedLeases {
  readonly name: string;
  /** Also those that were not read. */
  readonly count: number;
  readonly isPartial: boolean;
  /** Set if one lease was asked for. */
  readonly id?: string | undefined;
  /** Those that expire first come first. Times are in seconds. */
  readonly leases: Listed<Omit<Lease, 'id'> & { readonly id: string }>;
}

/** Each takes a call. */
const maxLeases = 20_000;

const listInput = inputOf({ id: idField, ...pageFields() });

export const leasesCapability: Capability<'cluster', ShapeType<typeof listInput>, ListedLeases> = {
  title: l10n.t('Leases'),
  description: l10n.t('Lists the leases of etcd, with their time left and their keys.'),
  needs: 'cluster',
  effect: 'reads',
  isNeverShortened: true,
  input: listInput,
  run: async (source, { id, ...page }, { signal }) => {
    const { store } = source;
    const { name } = source.configuration;
    refuseOptions(page, ['skip'], id && l10n.t('The ID of a lease'));
    store.requireEtcd();
    const ids =
      id === undefined
        ? await store.leases.list({ signal })
        : presentItems([(await findLease(source, id, { signal }))?.id]);
    const { leases, isPartial } = await store.leases.readAll(ids, { signal, withKeys: true, maxLeases });
    const sorted = leases
      .toSorted((a, b) => a.remaining - b.remaining)
      .map(lease => ({ ...lease, id: formatLeaseId(lease.id) }));
    const count = isPartial ? ids.length : leases.length;
    return { name, count, isPartial, id, leases: await collectPage(sorted, page) };
  },
  fails: ({ isPartial }) => isPartial,
  report: ({ name, count, isPartial, id, leases }) => {
    if (id !== undefined) {
      return leaseView(name, leases.items[0]);
    }
    const table = buildTable(leases.items, [
      { title: l10n.t('Lease'), cell: ({ id }) => id },
      {
        title: l10n.t('Time left'),
        cell: ({ remaining, isOverdue }) =>
          isOverdue ? l10n.t('none, but not revoked yet') : durationText(remaining * 1000),
      },
      { title: l10n.t('Granted for'), cell: ({ granted }) => durationText(granted * 1000) },
      { title: l10n.t('Keys'), cell: ({ keys }) => [{ code: describeKeys(keys) }] },
    ]);
    const detail = presentItems([
      isPartial && l10n.t('Only {0} of them were read.', numberText(leases.total)),
      leases.items.some(({ keys }) => keys.length > 1) &&
        l10n.t('To see all keys of a lease, run {0}.', 'etcdscope lease list ID'),
    ]).join(' ');
    return {
      title: leasesCapability.title,
      facts: [name],
      verdict: {
        level: 'information',
        sentence: headlineWithPage(l10n.t('Leases: {0}', numberText(count)), leases),
        detail,
      },
      sections: leases.items.length > 0 ? [{ title: l10n.t('By Time Left'), text: pageText(leases), table }] : [],
      actions: [],
    };
  },
  formats: [jsonFormat(l10n.t('the entries of a page'))],
};

/** Names only the first key, so that a lease takes one line. */
function describeKeys(keys: readonly Uint8Array[]): string {
  return firstNames(keys, 1, shownKey);
}

function leaseView(name: string, lease: ListedLeases['leases']['items'][number] | undefined): ReportView {
  const keys = lease?.keys.map(key => [{ code: keyText(key) }]) ?? [];
  return {
    title: l10n.t('Lease'),
    facts: [name],
    verdict: { level: 'information', sentence: lease ? describeLease(lease) : missingLeaseText(), detail: '' },
    sections: keys.length > 0 ? [{ title: l10n.t('Keys'), items: keys }] : [],
    actions: [],
  };
}

function describeLease({ id, remaining, granted, isOverdue, keys }: ListedLeases['leases']['items'][number]): string {
  const words = {
    id,
    left: durationText(remaining * 1000),
    granted: durationText(granted * 1000),
    keys: keysText(keys.length),
  };
  return isOverdue
    ? l10n.t('Lease {id} has expired, but is not revoked yet. It has {keys}.', words)
    : l10n.t('Lease {id} expires in {left}. It was granted for {granted}, and has {keys}.', words);
}

const grantInput = inputOf({
  ttl: required(argument(timeToLiveField(l10n.t('The time to live: seconds, or a time such as 10m.')))),
});

export const grantLeaseCapability: Capability<'cluster', ShapeType<typeof grantInput>, ClusterChange> = {
  title: l10n.t('Grant Lease'),
  description: l10n.t('Creates a lease, and prints its ID for put --lease.'),
  needs: 'cluster',
  effect: 'changes',
  input: grantInput,
  run: async (source, { ttl }, context) => planGrant(await writableCluster(source, context), parseTimeToLive(ttl) ?? 0),
  report: change => changeReport(grantLeaseCapability.title, change),
};

function planGrant(cluster: ClusterSource, seconds: number): ClusterChange {
  const { configuration } = cluster;
  const time = durationText(seconds * 1000);
  return {
    effects: [{ action: 'grant', seconds }],
    ...questionOf(configuration, {
      question: l10n.t('Grant a lease for {0}?', time),
      confirmLabel: l10n.t('Grant'),
      lines: [routine(connectionLine(configuration))],
      extent: { existingKeys: 0 },
    }),
    apply: async ({ writer }) => {
      const id = formatLeaseId(await (await writer(cluster)).leases.grant(seconds));
      return {
        level: 'good',
        // Scripts for etcdctl take the second word as the ID.
        sentence: l10n.t('Lease {0} was granted for {1}.', id, time),
        lease: id,
        logLine: `Granted lease ${id} on ${configuration.id}`,
      };
    },
  };
}

export const revokeLeaseCapability: Capability<'cluster', { readonly id: string }, ClusterChange> = {
  title: l10n.t('Revoke Lease'),
  description: l10n.t('Ends a lease, which deletes its keys.'),
  needs: 'cluster',
  effect: 'changes',
  input: inputOf({ id: required(idField) }),
  run: async (source, { id }, context) => {
    const cluster = await writableCluster(source, context);
    const lease = await findLease(source, id, context);
    return lease ? planRevocation(cluster, lease.id) : noChange(missingLeaseText());
  },
  report: change => changeReport(revokeLeaseCapability.title, change),
};

const renewInput = inputOf({
  id: required(idField),
  keepAlive: inTerminal(field.flag(l10n.t('Renews the lease again and again, until you press Ctrl+C.'))),
});

export const renewLeaseCapability: Capability<'cluster', ShapeType<typeof renewInput>, ClusterChange> = {
  title: l10n.t('Renew Lease'),
  description: l10n.t('Gives a lease its whole time to live again.'),
  needs: 'cluster',
  effect: 'changes',
  input: renewInput,
  run: async (source, { id, keepAlive }, context) => {
    const cluster = await writableCluster(source, context);
    const lease = await requireLease(source, id, context);
    const renewal = planRenewal(cluster, lease);
    if (!keepAlive) {
      return renewal;
    }
    const question = l10n.t('Renew lease {0} until this command is stopped?', formatLeaseId(lease.id));
    return { ...renewal, question, apply: applying => keepLeaseAlive(cluster, lease, applying) };
  },
  report: change => changeReport(renewLeaseCapability.title, change),
};

/** The pause after a renewal that has failed, as during an election, and the longest one otherwise. Milliseconds. */
const retryPause = 500;
const maxPause = 3_600_000;

/** Renews after a third of the time to live, as the client of etcd does, until the signal aborts or the lease ends. */
async function keepLeaseAlive(
  cluster: ClusterSource,
  { id, granted }: Lease,
  { writer, signal, warn }: ApplyContext,
): Promise<ChangeOutcome> {
  const { leases } = await writer(cluster);
  const name = formatLeaseId(id);
  const interval = Math.min((granted * 1000) / 3, maxPause);
  let renewedAt: number | undefined;
  while (!signal?.aborted) {
    try {
      if ((await leases.renew(id)) === undefined) {
        return { level: 'bad', sentence: l10n.t('Lease {0} has expired, or was revoked.', name) };
      }
    } catch (error) {
      throwIfUnexpected(error);
      if (renewedAt === undefined || performance.now() - renewedAt > granted * 1000) {
        throw error;
      }
      await pause(retryPause, signal);
      continue;
    }
    if (renewedAt === undefined) {
      warn?.(l10n.t('Renewing lease {0} every {1}. To stop, press Ctrl+C.', name, durationText(interval)));
    }
    renewedAt = performance.now();
    await pause(interval, signal);
  }
  const time = durationText(granted * 1000);
  return { level: 'good', sentence: l10n.t('Stopped renewing lease {0}. It expires within {1}.', name, time) };
}

function missingLeaseText(): string {
  return l10n.t('The lease does not exist, or has already ended.');
}

export function planRenewal(cluster: ClusterSource, { id, remaining, granted }: Lease): ClusterChange {
  const { configuration } = cluster;
  const name = formatLeaseId(id);
  return {
    effects: [{ action: 'renew', lease: name }],
    ...questionOf(configuration, {
      question: l10n.t('Renew lease {0}?', name),
      confirmLabel: l10n.t('Renew'),
      lines: [
        connectionLine(configuration),
        l10n.t(
          'The lease then expires in {0} instead of {1}.',
          durationText(granted * 1000),
          durationText(remaining * 1000),
        ),
        l10n.t('Its keys and locks stay that much longer, even if the client of the lease has stopped.'),
      ].map(routine),
      extent: { existingKeys: 0 },
    }),
    apply: async ({ writer }) => {
      const seconds = await (await writer(cluster)).leases.renew(id);
      if (seconds === undefined) {
        return { level: 'bad', sentence: l10n.t('Nothing was renewed: the lease has ended in the meantime.') };
      }
      return {
        level: 'good',
        sentence: l10n.t('Renewed lease {0}. It expires in {1}.', name, durationText(seconds * 1000)),
        logLine: `Renewed lease ${name} on ${configuration.id}`,
      };
    },
  };
}

/** Reads the keys of the lease again, because clients can have attached others since it was shown. */
export async function planRevocation(cluster: ChangedCluster, id: bigint): Promise<ClusterChange> {
  const { configuration, store } = cluster;
  const { keys } = (await store.leases.read(id, { withKeys: true })) ?? {};
  if (!keys) {
    return noChange(missingLeaseText());
  }
  return {
    effects: keys.map(key => ({ action: 'delete', key })),
    plan:
      keys.length > 0
        ? {
            ...planOf(
              cluster,
              keys.map(key => ({ key, lease: id })),
            ),
            isAtomic: true,
          }
        : undefined,
    ...questionOf(configuration, {
      question: l10n.t('Revoke lease {0} and delete {1}?', formatLeaseId(id), keysText(keys.length)),
      confirmLabel: l10n.t('Revoke'),
      lines: [
        routine(connectionLine(configuration)),
        kubernetesLine(keys, store.etcdPrefixes),
        routine(l10n.t('The client that has this lease is not asked. This cannot be undone.')),
      ],
      list: keys.length > 0 ? deletedList(keys) : undefined,
      extent: { existingKeys: keys.length },
    }),
    apply: async ({ writer }) => {
      const { leases } = await writer(cluster);
      const known = new Set(keys.map(hexFromBytes));
      const now = await leases.read(id, { withKeys: true });
      if (now?.keys.some(key => !known.has(hexFromBytes(key)))) {
        return { level: 'warning', sentence: l10n.t('Nothing was deleted: keys were written in the meantime.') };
      }
      await leases.revoke(id);
      return {
        level: 'good',
        sentence: l10n.t('Revoked the lease and deleted {0}.', keysText(keys.length)),
        logLine: `Revoked lease ${formatLeaseId(id)} on ${configuration.id}, ${keys.length} keys`,
        changed: keys.map(key => ({ key })),
      };
    },
  };
}
