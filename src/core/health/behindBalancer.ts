import { notAskedFact } from './fact';
import type { MemberFacts } from './healthFacts';

/**
 * Corrects why members did not answer, if one was reached only through a load balancer. This machine is then outside
 * their network, and silence at their addresses proves nothing. Only a member that works, and is not connected to them,
 * shows that they are down.
 * @param outsideEndpoint An endpoint that is known to lead into their network in a different way, such as a tunnel.
 */
export function correctForBalancer(members: readonly MemberFacts[], outsideEndpoint?: string): readonly MemberFacts[] {
  const endpoint = members.find(({ isEndpointShared }) => isEndpointShared)?.endpoint ?? outsideEndpoint;
  if (endpoint === undefined) {
    return members;
  }
  const peerLists = members.flatMap(({ linearizableRead, metrics }) =>
    linearizableRead.value !== undefined && metrics.value?.activePeers ? [metrics.value.activePeers] : [],
  );
  return members.map((member): MemberFacts => {
    if (member.endpoint !== undefined || !member.isStarted) {
      return member;
    }
    const isDisconnected = peerLists.length > 0 && !peerLists.flat().includes(member.id);
    const status = isDisconnected
      ? { problem: { code: 'cluster.memberDisconnected' as const, facts: { endpoint } } }
      : notAskedFact('behindBalancer');
    return { ...member, status };
  });
}
