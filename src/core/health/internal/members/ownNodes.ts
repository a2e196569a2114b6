/**
 * Members that all advertise the same loopback address, as those of k0s do. Each can be reached only from its own node.
 */

import { parseRoute } from '../../../base/routeName';
import type { EndpointFacts, MemberFacts } from '../../healthFacts';
import { needsSshToItsNode } from '../../quorum';

/**
 * Assigns the routes of silent hosts to the members that did not answer, so that a node that is down is one unreachable
 * member. A member gets those of the host that has its name or its address. One that listens only on its own node gets
 * all, if each missing member can have one. That only explains silence: no call is ever sent to a member because of it.
 * @param unmatched The endpoints of the connection that lead to no member.
 */
export function withSilentHosts(
  members: readonly MemberFacts[],
  unmatched: readonly EndpointFacts[],
): readonly MemberFacts[] {
  const findHost = ({ url }: EndpointFacts) => parseRoute(url).via;
  const silent = unmatched.filter(route => route.answeredBy?.problem && findHost(route) !== undefined);
  const missing = members.filter(({ isStarted, endpoint }) => isStarted && endpoint === undefined);
  const hasHostForEach = new Set(silent.map(findHost)).size >= missing.length;
  return members.map(member => {
    const named = silent.filter(route => isNodeOf(member, findHost(route) ?? ''));
    const routes = named.length === 0 && hasHostForEach && needsSshToItsNode(member) ? silent : named;
    const problem = routes[0]?.answeredBy?.problem;
    if (!problem || !missing.includes(member)) {
      return member;
    }
    return needsSshToItsNode(member)
      ? { ...member, endpoints: routes, status: { problem } }
      : { ...member, endpoints: [...member.endpoints, ...routes] };
  });
}

/** @param host As for ssh: `[user@]host[:port]`. */
function isNodeOf({ name, peerUrls }: MemberFacts, host: string): boolean {
  const node = host.replace(/^.*@|:\d+$/g, '');
  return node === name || peerUrls.some(url => url.includes(`//${node}:`));
}
