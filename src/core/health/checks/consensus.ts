/** Checks whether the members agree on the leader and the term, and how far each has progressed. */
import { known, type MemberFacts } from '../healthFacts';
import { highestOf } from '../members/quorum';
import {
  type Check,
  findingOfStatus,
  firstProblem,
  gradeAgreement,
  hex,
  mapFact,
  missingMetric,
  worstOfMembers,
} from './checkTools';
import { perHour, readingsOf } from './latency';

export const leaderAgreement: Check<'leaderAgreement'> = ({ members }) => {
  const findings = members.map(member =>
    findingOfStatus(member, ({ leader }) =>
      leader === 0n ? { status: 'critical' } : { status: 'ok', details: [hex(leader)] },
    ),
  );
  const answered = findings.filter(({ status }) => status !== 'unknown');
  if (answered.length === 0) {
    return {
      id: 'leaderAgreement',
      theme: 'consensus',
      status: 'unknown',
      members: findings,
      ...firstProblem(findings),
    };
  }
  const leaders = [...new Set(findings.flatMap(({ details }) => details ?? []))].sort();
  const withoutLeader = answered.filter(({ status }) => status === 'critical').length;
  return {
    id: 'leaderAgreement',
    theme: 'consensus',
    status: leaders.length === 1 && withoutLeader === 0 ? 'ok' : 'critical',
    measured: { leaders, withoutLeader, ...(members.filter(leadsQuorum).length > 1 && { isSplit: true as const }) },
    members: findings,
  };
};

function leadsQuorum({ id, status, linearizableRead }: MemberFacts): boolean {
  return status.value?.leader === id && linearizableRead.value !== undefined;
}

export const leaderChanges: Check<'leaderChanges'> = ({ members }, thresholds) =>
  worstOfMembers('leaderChanges', 'consensus', thresholds.leaderChanges, members, member =>
    // Every member counts one leader change when it starts, which is normal.
    perHour(member, 'etcd_server_leader_changes_seen_total', ({ leaderChanges }) =>
      leaderChanges === undefined ? undefined : Math.max(0, leaderChanges - 1),
    ),
  );

export const raftTerm: Check<'raftTerm'> = ({ members }) => {
  const findings = members.map(member =>
    findingOfStatus(member, ({ raftTerm }) => ({ status: 'ok', details: [raftTerm.toString()] })),
  );
  const terms = [...new Set(findings.flatMap(({ details }) => details ?? []))].sort();
  return {
    id: 'raftTerm',
    theme: 'consensus',
    status: gradeAgreement(terms),
    ...(terms.length > 0 ? { measured: { terms } } : firstProblem(findings)),
    members: findings,
  };
};

/** The lag behind the most advanced member. The members are not asked at exactly the same time. */
export const raftIndexLag: Check<'raftIndexLag'> = ({ members }, thresholds) => {
  const furthest = highestOf(members, ({ raftIndex }) => raftIndex);
  return worstOfMembers('raftIndexLag', 'consensus', thresholds.raftIndexLag, startedOf(members), ({ status }) =>
    mapFact(status, ({ raftIndex }) => known({ value: Number(furthest - raftIndex) })),
  );
};

export const appliedLag: Check<'appliedLag'> = ({ members }, thresholds) =>
  worstOfMembers('appliedLag', 'consensus', thresholds.appliedLag, startedOf(members), ({ status }) =>
    mapFact(status, ({ raftIndex, raftAppliedIndex }) =>
      known({ value: Math.max(0, Number(raftIndex - raftAppliedIndex)) }),
    ),
  );

function startedOf(members: readonly MemberFacts[]): readonly MemberFacts[] {
  return members.filter(({ isStarted }) => isStarted);
}

/**
 * The list of alarms is a proposal, like every write. A member whose write-ahead log has lost entries that it had applied serves linearizable
 * reads, but answers no proposal (seen with etcd 3.5.30).
 */
export const proposalTimeout: Check<'proposalTimeout'> = ({ alarmList: { problem }, members }) => {
  const asked = members.find(({ endpoint }) => endpoint === problem?.facts.endpoint);
  return problem?.code === 'call.timeout' && asked?.linearizableRead.value !== undefined
    ? { id: 'proposalTimeout', theme: 'consensus', status: 'critical', measured: { name: asked.name } }
    : undefined;
};

/** Checks whether writes succeed. */
export const proposalsFailed: Check<'proposalsFailed'> = ({ members }, thresholds) =>
  worstOfMembers('proposalsFailed', 'consensus', thresholds.proposalsFailed, members, member =>
    perHour(member, 'etcd_server_proposals_failed_total', ({ proposalsFailed: failed }) => failed),
  );

/** Uses the lower of two readings if there are two, because proposals are often pending only for a moment. */
export const proposalsPending: Check<'proposalsPending'> = ({ members }, thresholds) =>
  worstOfMembers('proposalsPending', 'consensus', thresholds.proposalsPending, members, member =>
    mapFact(readingsOf(member), ({ first, last }) => {
      const pending = last.proposalsPending;
      return pending === undefined
        ? missingMetric('etcd_server_proposals_pending')
        : known({ value: Math.min(pending, first.proposalsPending ?? pending) });
    }),
  );
