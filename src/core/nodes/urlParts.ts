/** The host, address and port in the URL of a member. */

/** Returns the host of a URL or of `host:port`, without the brackets of IPv6. */
export function hostOfUrl(address: string | undefined): string {
  return addressOf(address)
    .replace(/:\d+$/, '')
    .replace(/^\[|\]$/g, '');
}

/** Returns `host:port` of a URL. */
export function addressOf(url: string | undefined): string {
  return (url ?? '').replace(/^\w+:\/\//, '').replace(/\/$/, '');
}

/** Returns the port of a peer URL. */
export function peerPortOfUrl(url: string | undefined): number {
  return Number(/:(\d{1,5})\/?$/.exec(url ?? '')?.[1] ?? 2380);
}
