/** What a front end without tabs passes to a capability, from a source that it has opened. */
import type { KeyspaceSource, Sources } from '../capabilities/capability';
import { EtcdscopeError } from '../core/base/errors';
import type { SnapshotStore, WriteAheadLog } from '../core/snapshot';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';
import type { OpenedConnection } from './openedConnection';

export interface RunSource extends KeyspaceSource {
  /** The reader, if it is a file. */
  readonly file?: SnapshotStore | WriteAheadLog | undefined;
}

/** Limits the reader to the keys that the user can read. */
export function runSourceOf(
  configuration: ConnectionConfiguration,
  { reader, store, readable }: Pick<OpenedConnection, 'reader' | 'store' | 'readable'>,
): RunSource {
  return {
    configuration,
    reader: readable ?? reader,
    store,
    file: store ? undefined : (reader as SnapshotStore | WriteAheadLog),
    isPartlyReadable: () => readable?.knownParts !== undefined,
  };
}

/** Returns the part of a source that a capability needs. @throws EtcdscopeError `input.wrongSource`. */
export function neededSource(needs: keyof Sources, source: RunSource): Sources[keyof Sources] {
  const { configuration, store, file } = source;
  const sources: { readonly [Needs in keyof Sources]: Sources[Needs] | undefined } = {
    keyspace: source,
    cluster: store && { configuration, store },
    file: file && { configuration, file },
    snapshot: file && configuration.file?.kind === 'snapshot' ? { configuration, databasePath: file.path } : undefined,
  };
  const needed = sources[needs];
  if (!needed) {
    throw new EtcdscopeError('input.wrongSource', { needs, name: configuration.name });
  }
  return needed;
}
