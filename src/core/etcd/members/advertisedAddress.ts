import { isLoopback, isUnspecified } from '../../base/loopback';
import { type Endpoint, parseEndpoints } from '../endpoint';

/** The reason why an advertised address of a member is not used. */
export type UnusableAddress =
  | 'unspecifiedAddress'
  | 'loopbackAddress'
  | 'plaintextAddress'
  | 'malformedAddress'
  | 'unverifiedAddress'
  | 'tooManyAddresses';

/** A DNS name has at most 253 characters. */
const maxCharacters = 300;

/**
 * Checks whether a client URL from the member list can be used from this machine. The list comes from the cluster and is
 * not trusted: a loopback address is used only if the connection itself uses one, and an unencrypted one only if the
 * connection does not use TLS.
 *
 * @param own The endpoints of the connection.
 */
export function advertisedAddress(url: string, own: readonly Endpoint[]): Endpoint | UnusableAddress {
  let endpoint: Endpoint | undefined;
  try {
    [endpoint] = url.length > maxCharacters ? [] : parseEndpoints([url], false);
  } catch {
    // The list can contain any string. The exact problem does not matter.
    return 'malformedAddress';
  }
  // A cluster must not make us dial a socket of this machine.
  if (!endpoint || endpoint.socketPath) {
    return 'malformedAddress';
  }
  if (isUnspecified(endpoint.host)) {
    return 'unspecifiedAddress';
  }
  if (isLoopback(endpoint.host) && !own.some(({ host }) => isLoopback(host))) {
    return 'loopbackAddress';
  }
  if (!endpoint.isSecure && own.some(({ isSecure }) => isSecure)) {
    return 'plaintextAddress';
  }
  return endpoint;
}
