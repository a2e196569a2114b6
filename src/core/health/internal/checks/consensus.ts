/** Checks whether the members agree on the leader and the term, and how far each has progressed. */

import type { Evaluation } from '../../checkResult';
import { knownFact, mapFact } from '../../fact';
import type { HealthFacts, MemberFacts } from '../../healthFacts';
import { findCutOff, findUnavailable } from '../../judgeMembers';
import { highestInStatuses } from '../../quorum';
import {
  findingOfStatus,
  firstProblem,
  gradeAgreement,
  hex,
  missingMetric,
  type WorstMeasure,
  worstOfMembers,
} from './checkTools';
import { defineCheck } from './defineCheck';
import { hour, perHour, readingsOf } from './latency';

interface LeaderAgreementMeasures {
  readonly leaders: readonly string[];
  readonly withoutLeader: number;
  /**
   * Set if several leaders have a quorum of their own, which cannot be in one cluster, except while the leader changes.
   */
  readonly isSplit?: true;
}

export const leaderAgreement = defineCheck({
  id: 'leaderAgreement',
  theme: 'consensus',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: true,
  threatensService: true,
  isLasting: false,
  evaluate: (facts): Evaluation<LeaderAgreementMeasures> => {
    const members = omitCutOff(facts);
    const findings = members.map(member =>
      findingOfStatus(member, ({ leader }) =>
        leader === 0n ? { status: 'critical' } : { status: 'ok', details: [hex(leader)] },
      ),
    );
    const answered = findings.filter(({ status }) => status !== 'unknown');
    if (answered.length === 0) {
      return { status: 'unknown', members: findings, ...firstProblem(findings) };
    }
    const leaders = [...new Set(findings.flatMap(({ details }) => details ?? []))].sort();
    const withoutLeader = answered.filter(({ status }) => status === 'critical').length;
    return {
      status: leaders.length === 1 && withoutLeader === 0 ? 'ok' : 'critical',
      measured: { leaders, withoutLeader, ...(members.filter(leadsQuorum).length > 1 && { isSplit: true as const }) },
      members: findings,
    };
  },
});

/** `endpointHealth` names those members. That they have no leader and hold elections is no further finding. */
function omitCutOff(facts: HealthFacts): readonly MemberFacts[] {
  const cutOff = findCutOff(facts);
  return facts.members.filter(member => !cutOff.includes(member));
}

function leadsQuorum({ id, status, linearizableRead }: MemberFacts): boolean {
  return status.value?.leader === id && linearizableRead.value !== undefined;
}

interface LeaderChangeMeasures extends WorstMeasure {
  /** Set if the leader has changed, and a member is down, or has started within the last hour after a different one. */
  readonly hasRestarts?: true;
}

/** Changes per hour. The change that every start causes is not counted, and the period counts as at least one hour. */
export const leaderChanges = defineCheck({
  id: 'leaderChanges',
  theme: 'consensus',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }, thresholds): Evaluation<LeaderChangeMeasures> => {
    const check = worstOfMembers(thresholds.leaderChanges, members, member =>
      // Every member counts one leader change when it starts, which is normal.
      perHour(member, 'etcd_server_leader_changes_seen_total', ({ leaderChanges }) =>
        leaderChanges === undefined ? undefined : Math.max(0, leaderChanges - 1),
      ),
    );
    return check?.measured?.worst && hasRestarts(members)
      ? { ...check, measured: { ...check.measured, hasRestarts: true } }
      : check;
  },
});

/** The member that has run longest has also counted the elections that stopping the others has caused. */
function hasRestarts(members: readonly MemberFacts[]): boolean {
  const readings = members.flatMap(({ metrics }) => metrics.value ?? []);
  const firstStart = Math.min(...readings.flatMap(({ startedAt }) => startedAt ?? []));
  const hasRecentStart = readings.some(
    ({ startedAt = 0, readAt }) => startedAt > firstStart && readAt - startedAt < hour,
  );
  return hasRecentStart || findUnavailable({ members })?.members.some(({ reason }) => reason === 'down') === true;
}

interface RaftTermMeasures {
  readonly terms: readonly string[];
}

export const raftTerm = defineCheck({
  id: 'raftTerm',
  theme: 'consensus',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: (facts): Evaluation<RaftTermMeasures> => {
    const findings = omitCutOff(facts).map(member =>
      findingOfStatus(member, ({ raftTerm }) => ({ status: 'ok', details: [raftTerm.toString()] })),
    );
    const terms = [...new Set(findings.flatMap(({ details }) => details ?? []))].sort();
    return {
      status: gradeAgreement(terms),
      ...(terms.length > 0 ? { measured: { terms } } : firstProblem(findings)),
      members: findings,
    };
  },
});

/** Entries behind the most advanced member. The members are not asked at exactly the same time. */
export const raftIndexLag = defineCheck({
  id: 'raftIndexLag',
  theme: 'consensus',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }, thresholds): Evaluation<WorstMeasure> => {
    const furthest = highestInStatuses(members, ({ raftIndex }) => raftIndex);
    return worstOfMembers(thresholds.raftIndexLag, startedOf(members), ({ status }) =>
      mapFact(status, ({ raftIndex }) => knownFact({ value: Number(furthest - raftIndex) })),
    );
  },
});

/** Entries that a member has committed but not yet applied. */
export const appliedLag = defineCheck({
  id: 'appliedLag',
  theme: 'consensus',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }, thresholds): Evaluation<WorstMeasure> =>
    worstOfMembers(thresholds.appliedLag, startedOf(members), ({ status }) =>
      mapFact(status, ({ raftIndex, raftAppliedIndex }) =>
        knownFact({ value: Math.max(0, Number(raftIndex - raftAppliedIndex)) }),
      ),
    ),
});

function startedOf(members: readonly MemberFacts[]): readonly MemberFacts[] {
  return members.filter(({ isStarted }) => isStarted);
}

interface ProposalTimeoutMeasures {
  /** The member that did not answer. */
  readonly name: string;
}

/**
 * The list of alarms is a proposal, like every write. A member whose write-ahead log has lost entries that it had
 * applied serves linearizable reads, but answers no proposal (seen with etcd 3.5.30).
 */
export const proposalTimeout = defineCheck({
  id: 'proposalTimeout',
  theme: 'consensus',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: true,
  isLasting: true,
  evaluate: ({ alarmList: { problem }, members }): Evaluation<ProposalTimeoutMeasures> => {
    const asked = members.find(({ endpoint }) => endpoint === problem?.facts.endpoint);
    return problem?.code === 'call.timeout' && asked?.linearizableRead.value !== undefined
      ? { status: 'critical', measured: { name: asked.name } }
      : undefined;
  },
});

/** Checks whether writes succeed. */
export const proposalsFailed = defineCheck({
  id: 'proposalsFailed',
  theme: 'consensus',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }, thresholds): Evaluation<WorstMeasure> =>
    worstOfMembers(thresholds.proposalsFailed, members, member =>
      perHour(member, 'etcd_server_proposals_failed_total', ({ proposalsFailed: failed }) => failed),
    ),
});

/** Uses the lower of two readings if there are two, because proposals are often pending only for a moment. */
export const proposalsPending = defineCheck({
  id: 'proposalsPending',
  theme: 'consensus',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }, thresholds): Evaluation<WorstMeasure> =>
    worstOfMembers(thresholds.proposalsPending, members, member =>
      mapFact(readingsOf(member), ({ first, last }) => {
        const pending = last.proposalsPending;
        return pending === undefined
          ? missingMetric('etcd_server_proposals_pending')
          : knownFact({ value: Math.min(pending, first.proposalsPending ?? pending) });
      }),
    ),
});
