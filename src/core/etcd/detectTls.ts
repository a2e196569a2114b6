import { throwIfUnexpected } from '../base/errors';
import { parseEndpoints } from './endpoint';
import type { ReachOptions } from './internal/apiServer';
import { reach } from './internal/reach';

/**
 * Detects whether the server at `host:port` uses TLS. Sends a TLS handshake without a client certificate and, if the
 * server does not understand that, an HTTP/2 connection preface. Never sends a user name, password, token or key.
 *
 * Returns undefined if the server does not respond, or in neither protocol.
 * @throws {EtcdscopeError} `configuration.invalid` if the address is invalid; `connection.apiServer` for an API server
 * of Kubernetes; `cancelled`.
 */
export async function detectTls(address: string, options: ReachOptions): Promise<boolean | undefined> {
  const [endpoint] = parseEndpoints([`https://${address}`], true);
  if (!endpoint) {
    return undefined;
  }
  try {
    await reach(endpoint, {}, options);
    return true;
  } catch (error) {
    throwIfUnexpected(error, 'cancelled', 'connection.apiServer');
    if (error.code === 'connection.tlsToPlaintext') {
      return false;
    }
    if (error.code === 'tls.other' && error.facts.answer === 'closed') {
      return undefined;
    }
    // The certificate is not trusted yet, the server requires a client certificate, or it uses a different protocol
    // over TLS.
    return /^tls\./.test(error.code) || error.code === 'connection.notEtcd' ? true : undefined;
  }
}
