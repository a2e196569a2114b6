import type { ClusterFacts, MemberFacts } from '../../health/healthFacts';
import { memberSpaceOf } from '../../health/memberSpace';
import { assumeSetup } from '../../nodes/distributions';
import { usualDataDirectory } from '../../nodes/nodePaths';
import type { NodeStep } from '../../nodes/nodeStep';
import type { MemberChange, PlanStep } from '../plan';

/**
 * Returns the step that starts the member that joins with a change; undefined if none does. Its client URL is a
 * suggestion, with the scheme and the port of the others. Its quota is the largest that they report.
 */
export function startOf(
  { members }: ClusterFacts,
  change: MemberChange,
  steps: readonly PlanStep[],
): NodeStep<'launch'> | undefined {
  const joining = joiningOf(members, change);
  if (!joining) {
    return undefined;
  }
  const { name, peerUrls } = joining;
  const before = steps.slice(
    0,
    steps.findIndex(({ kind }) => kind === 'awaitMember'),
  );
  const isGone = ({ id }: MemberFacts) => before.some(step => step.kind === 'removeMember' && step.member === id);
  const isJoining = (member: MemberFacts) => member.peerUrls.some(url => peerUrls.includes(url));
  const remaining = members.filter(member => !isGone(member) && !isJoining(member));
  // etcd identifies the others by their URLs, and takes equal names for one member (etcd-io/etcd,
  // server/etcdserver/api/membership/cluster.go, ValidateClusterAndAssignIDs; client/pkg/types/urlsmap.go).
  const isUsable = (own: string) =>
    own !== name && !/[\s,=]/.test(own) && remaining.filter(other => other.name === own).length === 1;
  const urls = [
    ...remaining.flatMap(member =>
      member.peerUrls.map(url => `${isUsable(member.name) ? member.name : member.id.toString(16)}=${url}`),
    ),
    ...peerUrls.map(url => `${name}=${url}`),
  ];
  // On the same machine, the ports are those of its predecessor.
  const predecessor = members.find(member => isJoining(member) && member.clientUrls.length > 0);
  const clientUrls = (predecessor ? [predecessor] : remaining).flatMap(member => member.clientUrls);
  // Some members also listen without TLS, for local tools. A new one must not do so at its public address.
  const pattern = clientUrls.find(url => url.startsWith('https:')) ?? clientUrls[0];
  const taken = [...peerUrls, ...remaining.flatMap(member => [...member.clientUrls, ...member.peerUrls])];
  const quotas = remaining
    .map(memberSpaceOf)
    .flatMap(({ quota, quotaSource }) => (quotaSource === 'reported' && quota !== undefined ? [quota] : []));
  const endpoint = withFreePort(clientUrlLike(pattern, peerUrls[0]), taken);
  return {
    kind: 'launch',
    node: { ...assumeSetup('other', { peerUrl: peerUrls.join(), endpoint, dataDirectory: usualDataDirectory }), name },
    initialCluster: urls.join(','),
    ...(quotas.length > 0 && { quota: Math.max(...quotas) }),
  };
}

function joiningOf(members: readonly MemberFacts[], change: MemberChange) {
  if (change.kind === 'add' || change.kind === 'replace') {
    return change;
  }
  const learner = change.kind === 'promote' && members.find(({ id }) => id === change.member);
  // etcd learns the name of a member when it starts.
  return learner && !learner.isStarted ? { name: hostOf(learner.peerUrls[0]), peerUrls: learner.peerUrls } : undefined;
}

function clientUrlLike(pattern: string | undefined, peerUrl: string | undefined): string {
  const { protocol, port } = parsed(pattern) ?? { protocol: 'http:', port: '2379' };
  return `${protocol}//${hostOf(peerUrl)}:${port || '2379'}`;
}

/** Returns the URL with the next port that none of the others has on the same host. */
function withFreePort(url: string, others: readonly string[]): string {
  const free = new URL(url);
  const taken = new Set(
    others.filter(other => hostOf(other) === free.hostname).map(other => Number(parsed(other)?.port)),
  );
  let port = Number(free.port);
  while (taken.has(port)) {
    port++;
  }
  return `${free.protocol}//${free.hostname}:${port}`;
}

function hostOf(url: string | undefined): string {
  return parsed(url)?.hostname ?? 'localhost';
}

function parsed(url: string | undefined): URL | undefined {
  return url !== undefined && URL.canParse(url) ? new URL(url) : undefined;
}
