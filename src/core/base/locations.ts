/** Names of what is elsewhere: remote paths, sockets and routes. */

/** The name of the standard input among paths. */
export const pipeName = '-';

export interface RemotePath {
  /** `[user@]host[:port]`, as for `--ssh`. */
  readonly host: string;
  /** Absolute, or beginning with `~/`. */
  readonly path: string;
}

/**
 * Parses `HOST:/PATH`, as scp writes it. Returns undefined for a URL, and for a path on this machine, also one with a
 * drive letter.
 */
export function parseRemotePath(location: string): RemotePath | undefined {
  const [, host, path] = /^([\w[][\w.@:[\]-]+):(~?\/(?!\/).*)$/s.exec(location) ?? [];
  return host && path ? { host, path } : undefined;
}

/** Returns true if a file must be copied before it can be opened. */
export function isElsewhere(location: string): boolean {
  return location === pipeName || parseRemotePath(location) !== undefined;
}

/**
 * Returns the absolute path of an endpoint such as `unix:///var/lib/rancher/k3s/server/kine.sock`; undefined for any
 * other text.
 */
export function socketPathOf(endpoint: string): string | undefined {
  return /^unix:\/\/(\/[\w./:+-]{1,200})$/.exec(endpoint.trim())?.[1];
}

// A route is an address and the host from which it is dialed: `https://127.0.0.1:2379` is a different member on each
// node. Only a connection with several hosts names them, so the name of every other route is its URL.

/** Neither a URL nor a host contains a space. */
const separator = ' via ';

/** Returns a name such as `https://127.0.0.1:2379 via cp2`. */
export function nameRoute(url: string, via: string | undefined): string {
  return via === undefined ? url : url + separator + via;
}

/** Returns the parts of a name from {@link nameRoute}. */
export function parseRoute(name: string): { readonly url: string; readonly via: string | undefined } {
  const [url = '', via] = name.split(separator);
  return { url, via };
}

/** Returns the names of all routes of a connection: to each endpoint from each host. */
export function listRoutes(urls: readonly string[], hosts: readonly string[]): readonly string[] {
  return hosts.length > 1 ? hosts.flatMap(host => urls.map(url => nameRoute(url, host))) : urls;
}
