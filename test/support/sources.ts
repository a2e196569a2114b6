import { clusterSource, type Source, snapshotSource, walSource } from '#capabilities/source';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import type { Connection } from '#vscode/shared/connections/connection';

/** Sources and connections over what a test has opened. */
const lab: ConnectionConfiguration = { id: 'lab', name: 'lab', endpoints: [] };

export function sourceOver(opened: EtcdStore | SnapshotStore | WriteAheadLog, configuration = lab): Source {
  if ('memberAccess' in opened) {
    return clusterSource(configuration, opened);
  }
  return 'report' in opened ? walSource(configuration, opened) : snapshotSource(configuration, opened, {});
}

/** Returns a source without a store, for code that only reads keys. */
export function readerSource(reader: KeyspaceReader, configuration = lab): Source {
  return {
    kind: 'cluster',
    configuration,
    reader,
    wholeReader: reader,
    etcdPrefixes: reader.etcdPrefixes,
    version: '3.5.16',
  } as Source;
}

export function connectedTo(source: Source): Connection {
  return {
    configuration: source.configuration,
    state: { kind: 'connected' },
    source,
    etcdPrefixes: source.etcdPrefixes,
  };
}
