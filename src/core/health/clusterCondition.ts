/** Whether a cluster is reachable and has a quorum. */

import { EtcdscopeError, isOutage } from '../base/errors';
import { errorOfFact } from './fact';
import type { ClusterFacts, MemberFacts } from './healthFacts';
import { findCutOff } from './judgeMembers';
import { hasAlarm, hasProvenQuorum, isDown } from './quorum';

/** Whether a cluster is reachable and has a quorum. */
export interface ClusterCondition {
  /**
   * Why writes and linearizable reads are blocked; absent if they are not. With `isQuorumLost`, `cluster.noLeader` has `reachable`
   * and `voters`, the numbers of voting members, and `unreachable`, the names of the unreachable ones.
   */
  readonly outage?: EtcdscopeError;
  /**
   * `cluster.corrupt` or `cluster.noSpace` while an alarm is active: then writes are refused, although there is a
   * quorum.
   */
  readonly alarm?: EtcdscopeError;
  /** Names of the members that were asked and did not answer. */
  readonly unreachable: readonly string[];
  /** Names of the members that answer, but cannot reach the quorum that others have. Absent if there are none. */
  readonly cutOff?: readonly string[];
}

const maxMembersNamed = 10;

export function judgeClusterCondition(facts: ClusterFacts): ClusterCondition {
  const unreachable = facts.members.filter(isDown).map(nameOf).sort();
  const outage = outageOf(facts, unreachable.slice(0, maxMembersNamed).join(', '));
  const alarm = alarmOf(facts);
  const cutOff = findCutOff(facts).map(nameOf).sort();
  return { unreachable, ...(cutOff.length > 0 && { cutOff }), ...(outage && { outage }), ...(alarm && { alarm }) };
}

function alarmOf(facts: ClusterFacts): EtcdscopeError | undefined {
  if (hasAlarm(facts, 'CORRUPT')) {
    return new EtcdscopeError('cluster.corrupt');
  }
  return hasAlarm(facts, 'NOSPACE') ? new EtcdscopeError('cluster.noSpace') : undefined;
}

function outageOf({ members, memberList, quorum }: ClusterFacts, unreachable: string): EtcdscopeError | undefined {
  const reached = members.filter(({ endpoint }) => endpoint !== undefined);
  if (reached.length === 0) {
    return errorOfFact(memberList.problem ?? members.find(({ status }) => status.problem)?.status.problem);
  }
  if (hasProvenQuorum(reached)) {
    return undefined;
  }
  const outage = reached.map(({ linearizableRead }) => errorOfFact(linearizableRead.problem)).find(isOutage);
  // A member without a leader can be cut off from the others, so those that were not asked can still have a quorum.
  const maxAgreeing = outage?.code === 'cluster.noLeader' ? 0 : (quorum?.reachable ?? 0);
  const isQuorumLost = quorum && maxAgreeing + quorum.notAsked < quorum.quorum;
  if (!outage || !isQuorumLost) {
    return outage;
  }
  const { reachable, voters } = quorum;
  const { endpoint } = outage.facts;
  return new EtcdscopeError('cluster.noLeader', {
    endpoint,
    isQuorumLost,
    reachable,
    voters,
    ...(unreachable && { unreachable }),
  });
}

function nameOf({ name, clientUrls, peerUrls }: MemberFacts): string {
  return name || clientUrls[0] || peerUrls[0] || '?';
}
