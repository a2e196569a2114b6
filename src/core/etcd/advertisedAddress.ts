/** The addresses that members advertise, and whether this machine can use them. */

import { presentItems } from '../base/collections';
import { isLoopback, isUnspecified } from '../base/localAddresses';
import type { Endpoint } from './endpoint';
import { parseEndpoints } from './endpoint';
import type { Transport } from './transport';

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
 * Checks whether a client URL from the member list can be used from this machine. The list comes from the cluster and
 * is not trusted: a loopback address is used only if the connection itself uses one, and an unencrypted one only if the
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

/** kubeadm, k3s, RKE2 and Talos serve metrics without TLS on 2381 if clients use 2379, by default only on loopback. */
const usualClientPort = 2379;
const usualMetricsPort = 2381;
/** Since Talos 1.14, with the client certificate (siderolabs/talos, CHANGELOG.md). */
const talosHttpPort = 2383;

/**
 * Returns the addresses at which a member probably serves its metrics. None is returned that would make a connection
 * with TLS read unencrypted answers from the network.
 */
export function usualMetricsAddresses(
  { host, port, socketPath, isSecure }: Endpoint,
  own: readonly Endpoint[],
  transport: Transport | undefined,
): readonly Endpoint[] {
  const isPermitted = isLoopback(host) || transport?.isPerMember || own.every(each => !each.isSecure);
  const hosts = presentItems([isPermitted && host, transport && !transport.isPerMember && '127.0.0.1']);
  const inUrl = (name: string) => (name.includes(':') ? `[${name}]` : name);
  const urls = presentItems([
    ...hosts.map(each => `http://${inUrl(each)}:${usualMetricsPort}`),
    isSecure && `https://${inUrl(host)}:${talosHttpPort}`,
  ]);
  return port === usualClientPort && !socketPath ? urls.flatMap(url => parseEndpoints([url], false)) : [];
}
