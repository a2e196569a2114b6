/** Examines what the peers of a member and other clients depend on, but this connection does not use. */

import type { HttpAnswer } from '../../etcd/members/httpGet';
import { factOf, type GatewayState, type MemberFacts } from '../healthFacts';
import type { DeadlineOptions } from './deadline';

/** A firewall usually drops connections to a peer port, which must not delay the whole check. */
const maxMilliseconds = 1500;

/**
 * Adds the state of the JSON gateway and the peer certificate to the facts of a member, as far as they answer from here.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function withOtherPorts(
  member: MemberFacts,
  { access, deadline, signal }: DeadlineOptions,
): Promise<MemberFacts> {
  const { endpoint, isEndpointShared, isStarted } = member;
  const [peerUrl] = member.peerUrls;
  const options = { timeoutMilliseconds: deadline.atMost(maxMilliseconds), signal };
  // With --listen-client-http-urls, this port serves no HTTP at all.
  const hasHttp =
    endpoint !== undefined && !isEndpointShared && member.metricsUrl === undefined && member.metrics.value;
  const [answer, peer] = await Promise.all([
    hasHttp ? factOf(access.gatewayStatus(endpoint, options)) : undefined,
    isStarted && peerUrl !== undefined ? factOf(access.peerCertificate(peerUrl, options)) : undefined,
  ]);
  const gateway = answer?.problem?.code === 'call.timeout' ? 'silent' : answer?.value && gatewayState(answer.value);
  return { ...member, ...(gateway && { gateway }), ...(peer?.value && { peerCertificate: peer.value }) };
}

/** Source: etcd-io/etcd, server/embed/serve.go. A refusal for lack of a user proves that the gateway reaches its member. */
function gatewayState({ status, body }: HttpAnswer): GatewayState {
  if (body.includes('CommonName of client')) {
    return 'refusesCommonName';
  }
  return status === 404 ? 'off' : status === 503 && !body.includes('etcdserver:') ? 'fails' : 'works';
}
