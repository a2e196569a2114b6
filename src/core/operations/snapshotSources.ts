/** Chooses the member that sends a snapshot. */

import { EtcdscopeError } from '../base/errors';
import { judgeClusterCondition } from '../health/clusterCondition';
import type { ClusterFacts, MemberFacts } from '../health/healthFacts';

/** A member that answers. */
export type SnapshotSource = MemberFacts & { readonly endpoint: string };

/**
 * Returns the members to save a snapshot from, those with the newest data first: the leader if there is a quorum, then
 * the members that have applied the most. If their data differs, a member of the majority comes before all of these.
 * One that was reached only through a proxy or a load balancer comes last, because any member can then send the
 * snapshot.
 * @throws {EtcdscopeError} the reason why no member can be reached.
 */
export function snapshotSources(facts: ClusterFacts): readonly [SnapshotSource, ...SnapshotSource[]] {
  const appliedIndex = ({ status }: MemberFacts): bigint => status.value?.raftAppliedIndex ?? -1n;
  const { outage } = judgeClusterCondition(facts);
  const isLeading = ({ id }: MemberFacts): boolean => !outage && id === facts.leader;
  // If most members agree, the median is one of them, also while writes keep their revisions slightly apart.
  const revisions = facts.members
    .flatMap(({ status, isLearner }) => (status.value && !isLearner ? [status.value.header.revision] : []))
    .sort((a, b) => Number(a - b));
  const median = facts.revisionGap && revisions[Math.floor(revisions.length / 2)];
  const isTypical = ({ status }: MemberFacts): boolean =>
    median !== undefined && status.value?.header.revision === median;
  const [first, ...others] = facts.members
    .filter((member): member is SnapshotSource => member.endpoint !== undefined)
    .sort(
      (a, b) =>
        Number(!b.isEndpointShared) - Number(!a.isEndpointShared) ||
        Number(isTypical(b)) - Number(isTypical(a)) ||
        Number(isLeading(b)) - Number(isLeading(a)) ||
        Math.sign(Number(appliedIndex(b) - appliedIndex(a))),
    );
  if (!first) {
    throw outage ?? new EtcdscopeError('connection.unreachable');
  }
  return [first, ...others];
}

/** Returns the name of the member that sends the snapshot, or the endpoint if that is not certain. */
export function sourceName({ name, endpoint, isEndpointShared }: SnapshotSource): string {
  return name === '' || isEndpointShared ? endpoint : name;
}
