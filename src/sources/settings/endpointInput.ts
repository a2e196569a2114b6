/** Parses the client URL of an etcd member: `http(s)://host:port` or `unix:///path`. */
import { socketPathOf } from '#core/base/localAddresses';

export type EndpointProblem =
  | 'unknownScheme'
  | 'noHost'
  | 'badPort'
  /**
   * An IPv6 address with a zone, such as `fe80::1%eth0`. gRPC's client for Node puts the address into a URL, which
   * cannot have a zone.
   */
  | 'addressZone'
  /** A user name or a password. They would be stored in the settings, where others can read them. */
  | 'credentialsInside'
  /** A path, a query or a fragment. etcd clients use gRPC at the root of a port. */
  | 'moreThanHostAndPort';

export type Scheme = 'http' | 'https';

/** etcd's registered port for clients (IANA service etcd-client). */
const defaultPort = 2379;
const highestPort = 65535;

/** Scheme, authority, and the rest. */
const parts = /^(?:([a-z][a-z0-9+.-]*):\/\/)?([^/?#]*)(.*)$/is;
/** A name, an IPv4 address, or an IPv6 address in brackets, followed by an optional port. */
const hostAndPort = /^(\[[0-9a-f:.]+\]|[^\s:[\]]+)(?::(\d+))?$/i;

/**
 * Returns the endpoint with its scheme and port, or what is wrong with the text.
 *
 * @param defaultScheme for a text without a scheme, such as `127.0.0.1:2379`.
 */
export function parseEndpoint(
  text: string,
  defaultScheme: Scheme,
): { readonly endpoint: string } | { readonly problem: EndpointProblem } {
  if (socketPathOf(text)) {
    return { endpoint: text.trim() };
  }
  const [, scheme = defaultScheme, authority = '', rest = ''] = parts.exec(text.trim()) ?? [];
  if (authority.includes('@')) {
    return { problem: 'credentialsInside' };
  }
  if (!/^https?$/i.test(scheme)) {
    return { problem: 'unknownScheme' };
  }
  if (rest !== '' && rest !== '/') {
    return { problem: 'moreThanHostAndPort' };
  }
  if (authority.includes('%')) {
    return { problem: 'addressZone' };
  }
  const match = hostAndPort.exec(authority);
  if (match === null) {
    return { problem: 'noHost' };
  }
  const port = match[2] === undefined ? defaultPort : Number(match[2]);
  if (port < 1 || port > highestPort) {
    return { problem: 'badPort' };
  }
  return { endpoint: `${scheme}://${match[1]}:${port}`.toLowerCase() };
}

/** Returns the scheme that a text begins with, if any. */
export function schemeOf(text: string): string | undefined {
  return parts.exec(text.trim())?.[1]?.toLowerCase();
}

/** Returns the endpoints of those texts that begin with `http://`. The others have got their scheme from us. */
export function listSpelledEndpoints(texts: readonly unknown[]): readonly string[] {
  return texts.flatMap(text => {
    const result = typeof text === 'string' && schemeOf(text) === 'http' ? parseEndpoint(text, 'http') : undefined;
    return result && 'endpoint' in result ? [result.endpoint] : [];
  });
}

/** Splits a list at commas, spaces and line breaks, as operators paste it. */
export function splitEndpoints(text: string): readonly string[] {
  return text.split(/[\s,]+/).filter(part => part !== '');
}

export function usesTls(endpoints: readonly string[]): boolean {
  return endpoints.some(endpoint => /^https:/i.test(endpoint));
}
