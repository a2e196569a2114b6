/** Examines what the peers of a member and other clients depend on, but this connection does not use. */

import type { HttpAnswer } from '../../../etcd/memberStatus';
import { listAt, tryParseJson } from '../../../formats/json';
import type { DeadlineOptions } from '../../deadline';
import { settleAsFact } from '../../fact';
import type { GatewayState, MemberFacts } from '../../healthFacts';

/** A firewall usually drops connections to a peer port, which must not delay the whole check. */
const maxMilliseconds = 1500;
const notFound = 404;
const serviceUnavailable = 503;

/**
 * Returns the state of the JSON gateway and the peer certificate of a member, as far as they answer from here.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function probeOtherPorts(
  member: MemberFacts,
  { access, deadline, signal }: DeadlineOptions,
): Promise<Pick<MemberFacts, 'gateway' | 'peerCertificate'>> {
  const { endpoint, isEndpointShared, isStarted } = member;
  const [peerUrl] = member.peerUrls;
  const options = { timeoutMilliseconds: deadline.atMost(maxMilliseconds), signal };
  // With --listen-client-http-urls, this port serves no HTTP at all.
  const hasHttp =
    endpoint !== undefined && !isEndpointShared && member.metricsUrl === undefined && member.metrics.value;
  const [answer, peer] = await Promise.all([
    hasHttp ? settleAsFact(access.gatewayStatus(endpoint, options)) : undefined,
    isStarted && peerUrl !== undefined ? settleAsFact(access.peerCertificate(peerUrl, options)) : undefined,
  ]);
  const gateway = answer?.problem?.code === 'call.timeout' ? 'silent' : answer?.value && gatewayState(answer.value);
  return { ...(gateway && { gateway }), ...(peer?.value && { peerCertificate: peer.value }) };
}

/**
 * Returns what the HTTP handlers of a member show about how it was started. Also a light check asks, so that it is not
 * green over them.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function readStartFlags(
  member: MemberFacts,
  { access, deadline, signal }: DeadlineOptions,
): Promise<Pick<MemberFacts, 'forcesNewCluster' | 'hasOnlyV2Keys'>> {
  const { endpoint, isEndpointShared, metrics, metricsUrl, status } = member;
  if (endpoint === undefined || isEndpointShared || metricsUrl !== undefined || !metrics.value) {
    return {};
  }
  const read = async (path: string) => {
    const { value } = await settleAsFact(
      access.httpGet(endpoint, path, { timeoutMilliseconds: deadline.atMost(maxMilliseconds), signal }),
    );
    return value && tryParseJson(value.body.toString());
  };
  const [variables, v2] = await Promise.all([
    read('/debug/vars'),
    status.value?.header.revision === 1n ? read('/v2/keys') : undefined,
  ]);
  const isForced = listAt(variables, 'cmdline').some(
    word => typeof word === 'string' && /^--?force-new-cluster(=(1|t|true))?$/i.test(word),
  );
  return {
    ...(isForced && { forcesNewCluster: true }),
    ...(listAt(v2, 'node', 'nodes').length > 0 && { hasOnlyV2Keys: true }),
  };
}

/**
 * Source: etcd-io/etcd, server/embed/serve.go. A refusal for lack of a user proves that the gateway reaches its member.
 */
function gatewayState({ status, body }: HttpAnswer): GatewayState {
  if (body.includes('CommonName of client')) {
    return 'refusesCommonName';
  }
  if (status === notFound) {
    return 'off';
  }
  return status === serviceUnavailable && !body.includes('etcdserver:') ? 'fails' : 'works';
}
