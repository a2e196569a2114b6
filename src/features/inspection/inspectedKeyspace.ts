import * as l10n from '@vscode/l10n';
import type { Capability, KeyspaceSource } from '../../capabilities/capability';
import { decrypting } from '../../host/atRest/decrypting';
import type { Connection } from '../../host/connections/connection';
import { isPartlyReadable } from '../../host/connections/partlyReadable';
import { shownKeyspace } from '../../host/connections/shownKeyspace';
import { chooseConnection } from '../../host/dialogs/chooseConnection';
import { withCancellableProgress } from '../../host/dialogs/progress';
import type { Services } from '../../host/services';

/** Returns the keyspace that a command is about. Connects if necessary. Undefined if the user closes the list of connections. */
export async function chooseKeyspace(
  services: Services,
  target: unknown,
  { title, needs }: Pick<Capability, 'title' | 'needs'>,
): Promise<KeyspaceSource | undefined> {
  const connection = await chooseConnection(services, target, {
    title,
    ...(needs === 'cluster' && {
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
): Promise<KeyspaceSource> {
  const { reader, revision } = await shownKeyspace(services.connections, configuration.id);
  const state = services.connections.find(configuration.id)?.state;
  const store = revision === undefined && state?.kind === 'connected' ? state.store : undefined;
  return { configuration, reader, store, isPartlyReadable: () => isPartlyReadable(services, configuration.id) };
}

/** Runs a capability with progress and a button that cancels it. Values are decrypted as the connection permits. */
export async function runWithProgress<Input, Result>(
  services: Services,
  capability: Capability<'keyspace', Input, Result>,
  source: KeyspaceSource,
  { input, title }: { readonly input: Input; readonly title: string },
): Promise<Result> {
  return withCancellableProgress(title, undefined, (report, signal) =>
    capability.run(source, input, {
      signal,
      progress: share => report({ share }),
      decrypt: decrypting(services, source.configuration.id, signal),
    }),
  );
}
