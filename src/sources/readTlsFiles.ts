import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { TlsOptions } from '#core/etcd/tlsOptions';
import { readPemFile } from './readPemFile';

/**
 * Reads the PEM files of a configuration. They are read for each connection, so that a renewed certificate is used the
 * next time. Returns undefined if there are none. Throws `file.unreadable` as {@link readPemFile} does.
 */
export async function readTlsFiles(tls: ConnectionConfiguration['tls']): Promise<TlsOptions | undefined> {
  if (tls === undefined) {
    return undefined;
  }
  const read = (path: string | undefined) => (path === undefined ? undefined : readPemFile(path));
  const [ca, certificate, key] = await Promise.all([read(tls.caFile), read(tls.certificateFile), read(tls.keyFile)]);
  return {
    ...(ca && { ca }),
    ...(certificate && { certificate }),
    ...(key && { key }),
    ...(tls.serverName !== undefined && { serverName: tls.serverName }),
  };
}
