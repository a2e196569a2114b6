import * as l10n from '@vscode/l10n';
import { formatLeaseId } from '#core/base/keyValue';
import type { ShapeType } from '#core/base/shape';
import { keyText } from '#core/keyspace/keyText';
import { currentRevision } from '#core/keyspace/readKey';
import { buildTable } from '#report/buildTable';
import { prefixFromInput } from '#report/keyInput';
import type { KubernetesPresence } from '#report/kubernetesAdvice';
import { durationText, numberText } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { argument, type Capability, field, inputOf, jsonFormat } from '../capability';
import { detectKubernetes } from '../detectKubernetes';
import { collectPage, headlineWithPage, type Listed, pageFields, pageText } from '../listed';
import { type SourceFacts, sourceFacts, sourceHeader } from '../sourceFacts';
import { clientText, type LockClient, noLocksText, positionText, readClients, readLocks } from './lockClients';

const input = inputOf({ prefix: argument(field.key(l10n.t('Only keys with this prefix.'))), ...pageFields() });

/** A client that holds a lock, or waits for it. */
interface QueuedClient {
  readonly lock: Uint8Array;
  readonly isElection: boolean;
  /** 0 for the holder. */
  readonly position: number;
  readonly key: Uint8Array;
  readonly name: string;
  /** Hexadecimal, as in etcdctl. */
  readonly lease: string;
  /** Until the lease expires, unless the client keeps it alive. Unknown in a file. */
  readonly remainingSeconds: number | undefined;
}

interface FoundLocks {
  readonly source: SourceFacts;
  /** Only asked if there are no locks. */
  readonly hasKubernetes: KubernetesPresence;
  readonly prefix: string;
  readonly count: number;
  /** True if the cluster has not returned the lease of a listed client. */
  readonly lacksLeases: boolean;
  readonly clients: Listed<QueuedClient>;
}

export const locksCapability: Capability<'keyspace', ShapeType<typeof input>, FoundLocks> = {
  title: l10n.t('Locks and Elections'),
  description: l10n.t('Lists who holds each lock or leads each election, and who waits.'),
  needs: 'keyspace',
  effect: 'reads',
  input,
  run: async (source, { prefix = '', ...page }, { signal, progress, completeness }) => {
    const { locks, isPartial } = await readLocks(source, {
      prefix: prefixFromInput(prefix),
      signal,
      onProgress: progress,
    });
    if (isPartial) {
      completeness?.omit(l10n.t('There are too many locks to list them all. Specify a prefix.'));
    }
    const queued = await collectPage(
      locks.flatMap(({ lock, isElection }) =>
        lock.keys.map((keyValue, position) => ({ lock: lock.name, isElection, position, keyValue })),
      ),
      page,
    );
    const clients = await readClients(
      source,
      queued.items.map(({ keyValue }) => keyValue),
      { signal },
    );
    const items = queued.items.map(({ keyValue: { key, lease }, ...place }, index) => {
      const client = clients[index] as LockClient;
      return {
        ...place,
        key,
        name: clientText(client),
        lease: formatLeaseId(lease),
        remainingSeconds: client.lease?.remaining,
      };
    });
    const [revision, hasKubernetes] = await Promise.all([
      currentRevision(source.reader, { signal }),
      locks.length === 0 ? detectKubernetes(source) : undefined,
    ]);
    return {
      source: sourceFacts(source, revision),
      hasKubernetes,
      prefix,
      count: locks.length,
      lacksLeases: source.store !== undefined && items.some(({ remainingSeconds }) => remainingSeconds === undefined),
      clients: { ...queued, items },
    };
  },
  report: locksView,
  formats: [jsonFormat(l10n.t('the entries of a page'), ({ hasKubernetes: _, ...found }) => found)],
};

function locksView({ source, prefix, count, lacksLeases, clients, hasKubernetes }: FoundLocks): ReportView {
  const table = buildTable(clients.items, [
    { title: l10n.t('Name'), cell: ({ lock }) => [{ code: keyText(lock) }] },
    { title: l10n.t('Client'), cell: ({ name }) => name },
    { title: l10n.t('State'), cell: ({ position, isElection }) => positionText(position, isElection) },
    { title: l10n.t('Lease'), cell: ({ lease }) => lease },
    {
      title: l10n.t('Time left'),
      cell: ({ remainingSeconds }) => (remainingSeconds === undefined ? [] : durationText(remainingSeconds * 1000)),
    },
  ]);
  return {
    ...sourceHeader(source),
    title: locksCapability.title,
    verdict: {
      level: 'information',
      sentence:
        count === 0
          ? noLocksText(prefix || source.name, hasKubernetes)
          : headlineWithPage(l10n.t('Locks and elections: {0}', numberText(count)), clients, 'rows'),
      detail: lacksLeases ? l10n.t('Some leases could not be read, so their time left is unknown.') : '',
    },
    sections: count === 0 ? [] : [{ title: l10n.t('Holders and Queues'), text: pageText(clients), table }],
  };
}
