/**
 * A route is an address and the host from which it is dialed: `https://127.0.0.1:2379` is a different member on each
 * node. Only a connection with several hosts names them, so the name of every other route is its URL.
 */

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
