/**
 * The sources of the connections of this window. The asynchronous functions connect if necessary, and throw the errors
 * of connecting.
 */

import { basename } from 'node:path';
import { type ClusterSource, type FileSource, type Source, sourceAt } from '#capabilities/source';
import { EtcdscopeError } from '#core/base/errors';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { Span } from '#core/keyspace/spans';
import { sampleFiles } from '#manifest/ids';
import type { Connections } from './connection';

/** Returns the source of a connection, at its current revision. */
export async function connectedSource(connections: Connections, connectionId: string): Promise<Source> {
  await connections.connect(connectionId);
  const source = connections.find(connectionId)?.source;
  if (!source) {
    throw new EtcdscopeError('connection.closed', { connectionId });
  }
  return source;
}

/** Returns the source as the tree shows it: at the browsed revision. */
export async function shownSource(connections: Connections, connectionId: string): Promise<Source> {
  return sourceAt(await connectedSource(connections, connectionId), connections.find(connectionId)?.browsedRevision);
}

/**
 * Returns the source of a live cluster, for calls about its members.
 * @throws EtcdscopeError `store.notLive` for a file; `call.unsupported` for kine.
 */
export async function connectedCluster(connections: Connections, connectionId: string): Promise<ClusterSource> {
  const source = await connectedServer(connections, connectionId);
  source.store.requireEtcd();
  return source;
}

/** As {@link connectedCluster}, but also for kine. */
export async function connectedServer(connections: Connections, connectionId: string): Promise<ClusterSource> {
  const source = await connectedSource(connections, connectionId);
  if (source.kind !== 'cluster') {
    throw new EtcdscopeError('store.notLive', { connectionId });
  }
  return source;
}

/** Returns the store of {@link connectedCluster}. */
export async function liveStore(connections: Connections, connectionId: string): Promise<EtcdReader> {
  return (await connectedCluster(connections, connectionId)).store;
}

/** Returns a reader for the current keys that the user can read. */
export async function readableReader(connections: Connections, connectionId: string): Promise<KeyspaceReader> {
  return (await connectedSource(connections, connectionId)).reader;
}

/** Returns the parts of the keyspace that the user can read; undefined if that is everything. */
export async function readableParts(
  connections: Connections,
  connectionId: string,
): Promise<readonly Span[] | undefined> {
  return (await connectedSource(connections, connectionId)).readable?.parts();
}

/** Returns true for the files that come with the extension. They have nothing of any user's cluster. */
export function isSample({ configuration: { file } }: Pick<Source, 'configuration'>): boolean {
  return Object.values(sampleFiles).includes(basename(file?.path ?? ''));
}

/**
 * Returns the snapshots and write-ahead logs that are open, except the samples and that of one connection. Opens none.
 */
export function otherFiles({ all }: Pick<Connections, 'all'>, connectionId: string): readonly FileSource[] {
  return all.flatMap(({ configuration, source }) =>
    source?.file && configuration.id !== connectionId && !isSample(source) ? [source] : [],
  );
}
