import { isIP } from 'node:net';
import type { MemberFacts } from '../../healthFacts';

/**
 * Returns the peer URL that a member would have on the host of its client URL, if the two are on different IP
 * addresses. A member publishes its client URLs at each start, but keeps the peer URLs of its first one.
 */
export function movedPeerUrl({ peerUrls = [], clientUrls = [] }: Partial<MemberFacts> = {}): string | undefined {
  const parsed = (urls: readonly string[]) => urls.filter(url => URL.canParse(url)).map(url => new URL(url));
  // A name can lead to any address, and the defaults of etcd say nothing about the machine.
  const isOwn = ({ hostname }: URL) =>
    isIP(hostname.replace(/^\[|\]$/g, '')) !== 0 && !/^(127\.0\.0\.1|0\.0\.0\.0|\[::1?\])$/.test(hostname);
  const [peer, ...others] = parsed(peerUrls);
  const clients = parsed(clientUrls);
  const client = clients.find(isOwn);
  if (!peer || !client || others.length > 0 || !isOwn(peer) || clients.some(each => each.hostname === peer.hostname)) {
    return undefined;
  }
  peer.hostname = client.hostname;
  return /^https?:$/.test(peer.protocol) ? peer.origin : undefined;
}
