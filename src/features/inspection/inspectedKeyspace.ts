import * as l10n from '@vscode/l10n';
import type { ReadOptions } from '../../core/inspection';
import type { KeyspaceReader } from '../../core/keyspace/keyspaceReader';
import { decrypting } from '../../host/atRest/decrypting';
import type { Connection } from '../../host/connections/connection';
import { shownKeyspace } from '../../host/connections/shownKeyspace';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import { withCancellableProgress } from '../../host/dialogs/progress';
import type { Services } from '../../host/services';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';

/** The keys of a connection, as the tree shows them, to be read as a whole. */
export interface InspectedKeyspace {
  readonly configuration: ConnectionConfiguration;
  readonly reader: KeyspaceReader;
  /** True if the tree shows the current revision of a live cluster. */
  readonly isCurrent: boolean;
}

/** Returns the keyspace that a command is about. Connects if necessary. Undefined if the user closes the list of connections. */
export async function chooseKeyspace(
  services: Services,
  target: unknown,
  { title, isLiveOnly = false }: { readonly title: string; readonly isLiveOnly?: boolean },
): Promise<InspectedKeyspace | undefined> {
  const connection = await chooseConnection(services, target, {
    title,
    ...(isLiveOnly && {
      applies: ({ configuration }) => configuration.snapshot === undefined,
      none: l10n.t('There is no connection to a cluster. Add one first.'),
    }),
  });
  return connection && inspectedKeyspace(services, connection);
}

/** Returns the keyspace of a connection. Connects if necessary, and throws the errors of connecting. */
export async function inspectedKeyspace(
  services: Pick<Services, 'connections'>,
  { configuration }: Connection,
): Promise<InspectedKeyspace> {
  const { reader, revision } = await shownKeyspace(services.connections, configuration.id);
  return { configuration, reader, isCurrent: revision === undefined && configuration.snapshot === undefined };
}

/** Reads a keyspace with progress and a button that cancels it. Values are decrypted as the connection permits. */
export async function readWithProgress<T>(
  services: Services,
  connectionId: string,
  title: string,
  read: (options: ReadOptions) => Promise<T>,
): Promise<T> {
  return withCancellableProgress(title, undefined, (report, signal) =>
    read({
      signal,
      onProgress: ({ inspected, total }) => report({ share: inspected / Math.max(1, total) }),
      decrypt: decrypting(services, connectionId, signal),
    }),
  );
}
