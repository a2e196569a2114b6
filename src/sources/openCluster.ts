/** Opens a cluster with the code that VS Code uses, for front ends that ask no questions. */

import type { ClusterSource } from '#capabilities/source';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { createOpenConnection } from './openConnection';
import type { OpenedConnection, SecretKind } from './openedConnection';
import type { RemoteTools } from './tunnels/openRemote';

export interface ClusterOpening {
  readonly signal?: AbortSignal;
  readonly callTimeoutSeconds?: number;
  readonly dialTimeoutSeconds?: number | undefined;
  /** For a connection that uses ssh, kubectl or talosctl. */
  readonly programs?: RemoteTools;
  /** Makes the client refuse every write, even if the connection permits them. */
  readonly isReadOnly?: boolean;
}

export type ClusterSecrets = { readonly [Kind in SecretKind]?: string | undefined };

/**
 * Connects to a cluster.
 * @param secrets A password is sent even without TLS. The caller asks `permitPassword` first.
 * @throws EtcdscopeError the errors of `openEtcd`, and `file.unreadable` for a certificate.
 */
export async function openClusterSource(
  configuration: ConnectionConfiguration,
  { password = '', passphrase }: ClusterSecrets = {},
  {
    signal = new AbortController().signal,
    callTimeoutSeconds = 10,
    dialTimeoutSeconds,
    programs = {},
    isReadOnly,
  }: ClusterOpening = {},
): Promise<ClusterSource & Pick<OpenedConnection, 'close'>> {
  const { openEtcd } = await import('#core/etcd/openEtcd');
  const open = createOpenConnection({
    openEtcd: options => openEtcd({ ...options, readOnly: isReadOnly || options.readOnly }),
    secrets: { get: async (_, kind) => (kind === 'password' ? password : passphrase), remember: () => undefined },
    askSecret: async () => undefined,
    maySendPassword: async () => true,
    onSecretProved: () => undefined,
    callTimeoutSeconds: () => callTimeoutSeconds,
    dialTimeoutSeconds,
    remoteTools: async () => programs,
  });
  const { source, close } = await open(configuration, { signal });
  return { ...source, close };
}
