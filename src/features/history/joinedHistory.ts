import type { SourcedRevision } from '../../capabilities/history/revisionRow';
import { areSameClusters } from '../../capabilities/sameCluster';
import type { CallOptions } from '../../core/base/keyValue';
import { hasHistory, type KeyHistory, liveHistory } from '../../core/keyspace/history/liveHistory';
import { connectedSource } from '../../host/connections/connectedSource';
import type { KeyTarget } from '../../host/keys/keyTarget';
import type { Services } from '../../host/services';

export interface JoinedHistory extends KeyHistory {
  readonly revisions: readonly SourcedRevision[];
}

/**
 * Returns the history of a key: that of its connection, and what open snapshots and write-ahead logs of the same cluster have from before.
 * Connects first.
 * @throws EtcdscopeError what the connection throws; `cancelled`. Files that cannot be read are left out.
 */
export async function joinedHistory(
  { connections, log }: Services,
  { connectionId, key }: KeyTarget,
  options: CallOptions = {},
): Promise<JoinedHistory> {
  const reader = await connections.reader(connectionId);
  const store = connections.find(connectionId)?.source?.store;
  const own: KeyHistory = hasHistory(reader)
    ? await reader.historyOf(key, options)
    : store
      ? await liveHistory(store, key, options)
      : { revisions: [], end: 'limit', revision: 0n };
  const revisions = new Map(own.revisions.map(revision => [revision.modRevision, { ...revision, connectionId }]));
  for (const { configuration, source } of connections.all) {
    if (configuration.id === connectionId || !source?.file) {
      continue;
    }
    try {
      const other = await source.file.historyOf(key, options);
      // The revisions of different clusters have nothing to do with each other.
      if (
        other.revisions.length > 0 &&
        (await areSameClusters(await connectedSource(connections, connectionId), source))
      ) {
        for (const revision of other.revisions.filter(({ modRevision }) => !revisions.has(modRevision))) {
          revisions.set(revision.modRevision, { ...revision, connectionId: configuration.id });
        }
      }
    } catch (error) {
      options.signal?.throwIfAborted();
      log.error(`Reading a history in ${configuration.id}`, error);
    }
  }
  const sorted = [...revisions.values()].sort((a, b) => Number(a.modRevision - b.modRevision));
  return { ...own, revisions: sorted };
}
