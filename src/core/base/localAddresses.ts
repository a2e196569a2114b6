/** Recognizes addresses that never leave a machine: loopback addresses and Unix sockets. */

/** RFC 6761 (6.3), RFC 1122 (3.2.1.3), RFC 4291 (2.5.3), and IPv4-mapped IPv6 addresses. */
const loopback = /^(localhost|.*\.localhost|127(\.\d{1,3}){3}|\[::1\]|\[::ffff:7f[\da-f]{2}:[\da-f]{1,4}\])$/;

/**
 * Returns true if a host, without brackets, is this machine, in any spelling: system resolvers also accept `127.1`,
 * `2130706433` and `0x7f000001` for 127.0.0.1 (inet_aton), and an IPv6 address has many forms.
 */
export function isLoopback(host: string): boolean {
  return loopback.test(canonicalHost(host));
}

/** Returns true for `0.0.0.0` and `::`, which do not identify a machine. A connection to them reaches this machine. */
export function isUnspecified(host: string): boolean {
  return ['0.0.0.0', '[::]', '[::ffff:0:0]'].includes(canonicalHost(host));
}

export function isLoopbackUrl(url: string): boolean {
  const authority = /^https?:\/\/([^/?#]*)/i.exec(url)?.[1] ?? '';
  const host = authority.replace(/:\d*$/, '').replace(/^\[|\]$/g, '');
  return isLoopback(host);
}

/**
 * Returns the loopback URLs that occur more than once. If members advertise them, each member means its own machine.
 */
export function findRepeatedLoopback(urls: readonly string[]): ReadonlySet<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const url of urls) {
    if (seen.has(url) && isLoopbackUrl(url)) {
      repeated.add(url);
    }
    seen.add(url);
  }
  return repeated;
}

/** Returns true if data that is sent to the URL crosses a network without TLS. */
export function isUnencrypted(url: string): boolean {
  return /^http:/i.test(url) && !isLoopbackUrl(url);
}

/**
 * Returns the host in the canonical form of the URL Standard, with brackets for IPv6. An invalid host is only converted
 * to lowercase.
 */
function canonicalHost(host: string): string {
  const url = `http://${host.includes(':') ? `[${host}]` : host}`;
  return (URL.canParse(url) ? new URL(url).hostname : host.toLowerCase()).replace(/\.$/, '');
}

/**
 * Returns the absolute path of an endpoint such as `unix:///var/lib/rancher/k3s/server/kine.sock`; undefined for any
 * other text.
 */
export function socketPathOf(endpoint: string): string | undefined {
  return /^unix:\/\/(\/[\w./:+-]{1,200})$/.exec(endpoint.trim())?.[1];
}
