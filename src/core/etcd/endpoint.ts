/** The addresses of members. */

import { presentItems } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import { nameRoute, socketPathOf } from '../base/locations';
import { isLoopback, isUnspecified } from '../base/thisMachine';

/** The client URL of a member. */
export interface Endpoint {
  /** Scheme, host and port, and `via` if there is one: the name of the route, as displayed and as used in facts. */
  readonly url: string;
  readonly isSecure: boolean;
  /** A host name or an address; IPv6 without brackets. */
  readonly host: string;
  readonly port: number;
  /** Of a Unix socket, which is dialed instead of host and port. */
  readonly socketPath?: string;
  /** The one of `Transport.hosts` from which it is dialed. Without it, any of them will do. */
  readonly via?: string;
}

/** Returns an endpoint as one of several hosts dials it. */
export function endpointVia(endpoint: Endpoint, via: string | undefined): Endpoint {
  return via === undefined ? endpoint : { ...endpoint, url: nameRoute(endpoint.url, via), via };
}

/**
 * Returns each endpoint once for each host, or else as it is.
 * @throws {EtcdscopeError} `configuration.invalid` with reason `tooMany`.
 */
export function endpointsViaEach(endpoints: readonly Endpoint[], hosts: readonly string[] = []): readonly Endpoint[] {
  if (endpoints.length * hosts.length > maxEndpoints) {
    throw invalid('tooMany');
  }
  return hosts.length === 0 ? endpoints : hosts.flatMap(host => endpoints.map(each => endpointVia(each, host)));
}

/** etcd's registered client port (etcd-io/etcd, server/embed/config.go, DefaultListenClientURLs). */
const defaultPort = 2379;

/** More endpoints than this are a mistake in the settings: etcd recommends at most seven members. */
const maxEndpoints = 64;

const pattern = /^(?:([a-z][a-z0-9+.-]*):\/\/)?(\[[0-9a-f:.]+\]|[^\s/?#@:%[\]]+)(?::(\d+))?\/?$/i;

/**
 * Parses endpoints of the form `http(s)://host:port` or `unix:///path`. As with etcdctl, the scheme is optional: it
 * defaults to https if TLS material is configured, otherwise to http. The port defaults to 2379. Duplicate endpoints
 * are removed.
 *
 * @throws {EtcdscopeError} `configuration.invalid` with facts `field`, `reason` (`empty`, `malformed`, `scheme`,
 * `port`, `mixedSchemes`, `tlsOverHttp`, `tooMany`) and, if a single endpoint is the cause and has the right form,
 * `endpoint`.
 */
export function parseEndpoints(texts: readonly string[], hasTls: boolean): readonly Endpoint[] {
  if (!Array.isArray(texts) || texts.length === 0) {
    throw invalid('empty');
  }
  if (texts.length > maxEndpoints) {
    throw invalid('tooMany');
  }
  const byUrl = new Map(texts.map(text => parseEndpoint(text, hasTls)).map(endpoint => [endpoint.url, endpoint]));
  const endpoints = [...byUrl.values()];
  const plain = endpoints.find(endpoint => !endpoint.isSecure);
  if (plain && endpoints.some(endpoint => endpoint.isSecure)) {
    throw invalid('mixedSchemes', plain.url);
  }
  // Certificates show that encryption is intended: a typo in the scheme must not send a password unencrypted.
  if (plain && hasTls) {
    throw invalid('tlsOverHttp', plain.url);
  }
  return endpoints;
}

function parseEndpoint(text: string, hasTls: boolean): Endpoint {
  const socketPath = typeof text === 'string' ? socketPathOf(text) : undefined;
  if (socketPath) {
    return { url: `unix://${socketPath}`, isSecure: false, host: 'localhost', port: defaultPort, socketPath };
  }
  const match = typeof text === 'string' ? pattern.exec(text.trim()) : null;
  if (!match) {
    // The text can contain a password.
    throw invalid('malformed');
  }
  const scheme = match[1]?.toLowerCase() ?? (hasTls ? 'https' : 'http');
  if (scheme !== 'http' && scheme !== 'https') {
    throw invalid('scheme', text);
  }
  const port = match[3] === undefined ? defaultPort : Number(match[3]);
  if (port < 1 || port > 65535) {
    throw invalid('port', text);
  }
  const host = (match[2] ?? '').toLowerCase();
  return { url: `${scheme}://${host}:${port}`, isSecure: scheme === 'https', host: host.replace(/^\[|\]$/g, ''), port };
}

function invalid(reason: string, endpoint?: string): EtcdscopeError {
  return new EtcdscopeError('configuration.invalid', { field: 'endpoints', reason, endpoint });
}

// The interface of tunnels, for members that this machine cannot dial. `core` only asks a tunnel for a local address of
// each endpoint.

/** A Unix socket, or a port of this machine. */
export type LocalAddress = { readonly path: string } | { readonly host: string; readonly port: number };

/** An endpoint and where to dial it. Its host remains the name that the certificate must contain. */
export interface Target extends Endpoint {
  /** Absent to dial the endpoint itself. */
  readonly address?: LocalAddress;
}

/** A local address for one attempt to connect. Only a response from etcd proves that the tunnel behind it works. */
export interface Route {
  readonly address: LocalAddress;
  answered(): void;
  /** Reports a failed attempt. Returns the error for the caller, because the tunnel can know a more precise reason. */
  failed(error: EtcdscopeError): EtcdscopeError;
}

/** A tunnel. If a connection has one, neither its endpoints nor advertised addresses are dialed directly. */
export interface Transport {
  /** True if each route ends on the machine of its member, as a port forward does. Otherwise, they end on a host. */
  readonly isPerMember?: boolean;
  /** Set if there are several hosts. Each endpoint of the connection is then dialed from each of them. */
  readonly hosts?: readonly string[];
  /**
   * Returns a local address that leads to an endpoint. The call has its own deadline.
   * @throws {EtcdscopeError} `connection.…`
   */
  routeTo(endpoint: Endpoint): Promise<Route>;
  close(): void;
}

/** Returns the options of `net.connect`. */
export function addressOf({ address, host, port, socketPath }: Target): LocalAddress {
  return address ?? (socketPath ? { path: socketPath } : { host, port });
}

/** Returns the options of an HTTP request. */
export function requestAddressOf(target: Target) {
  const address = addressOf(target);
  return 'path' in address ? { socketPath: address.path } : address;
}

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
