/** Parses the endpoints of a connection. */

import { EtcdscopeError } from '../base/errors';
import { socketPathOf } from '../base/localAddresses';
import { nameRoute } from '../base/routeName';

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
