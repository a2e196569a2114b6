/** Checks whether the members are reachable, and whether they report themselves as healthy. */

import type { CheckStatus, Evaluation, MemberFinding } from '../../checkResult';
import type { Fact } from '../../fact';
import { failedMemberStatus, memberCountStatus, quorumStatus, worstOfStatuses } from '../../gradeStatus';
import type { EndpointFacts, HealthFacts, MemberFacts, ProbeFacts, QuorumFacts } from '../../healthFacts';
import {
  findCutOff,
  findMemberReadProblem,
  findUnavailable,
  isConnectedToPeers,
  judgeMembers,
  type Unavailability,
} from '../../judgeMembers';
import type { MemberState } from '../../memberState';
import {
  unusedEndpoints as endpointsWithoutMember,
  findUnusedHosts,
  hasSharedEndpoint,
  unreachedPeers,
} from '../../quorum';
import { movedPeerUrl } from '../members/unreachedPeers';
import { findingOf, firstProblem, hex, type MemberAnswer, reported, worstStatus } from './checkTools';
import { defineCheck } from './defineCheck';

/**
 * Members that answer a linearizable read, or that deny permission for it. Unlike `etcdctl endpoint health`, ignores
 * alarms.
 */
interface EndpointHealthMeasures {
  readonly healthy: number;
  readonly members: number;
  /** The name of the only member, if nobody answers now. */
  readonly onlyMember?: string;
  /** Set behind a gRPC proxy, which does not show how many members there are. */
  readonly isThroughProxy?: true;
  readonly unavailable?: Unavailability;
}

/**
 * A member is healthy if a linearizable read succeeds or is not permitted, as for `etcdctl endpoint health`
 * (etcdctl/ctlv3/command/ep_command.go). etcdctl also reports every endpoint as unhealthy while any alarm is active.
 * Here, alarms are separate checks: their causes and remedies are unrelated to a member that does not answer. Learners
 * serve no linearizable reads by design, so a serializable read counts for them.
 */
export const endpointHealth = defineCheck({
  id: 'endpointHealth',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: true,
  threatensService: true,
  isLasting: false,
  evaluate: (facts): Evaluation<EndpointHealthMeasures> => {
    const { members } = facts;
    const failed = failedMemberStatus(members);
    const unused = endpointsWithoutMember(facts);
    const findings = [
      ...[...judgeMembers(facts)]
        .filter(([{ isStarted }]) => isStarted)
        .map(([member, state]) => findingOf(member, { ...rateMember(member, state, members), state: state.kind })),
      ...facts.unmatchedEndpoints
        .filter(endpoint => !unused.includes(endpoint))
        .map(endpoint => unmatched(endpoint, failed)),
    ];
    const unavailable = findUnavailable(facts);
    const [only, ...others] = facts.lastMemberList ?? [];
    const statuses = findings.map(({ status }) => status);
    return {
      status: findings.length === 0 ? 'critical' : worstOfStatuses(statuses),
      measured: {
        healthy: statuses.filter(status => status === 'ok').length,
        members: findings.length,
        ...(only && others.length === 0 && { onlyMember: only.name }),
        ...(!facts.quorum && hasSharedEndpoint(facts) && { isThroughProxy: true }),
        ...(unavailable && { unavailable }),
      },
      members: findings,
    };
  },
});

/** The finding for a configured endpoint that leads to no member of this cluster. */
function unmatched({ url, answeredBy }: EndpointFacts, failed: CheckStatus): MemberFinding {
  const id = answeredBy?.value;
  return {
    memberId: id === undefined ? '' : hex(id),
    name: '',
    endpoint: url,
    status: id === undefined ? failed : 'warning',
    ...(answeredBy?.problem && { problem: reported(answeredBy.problem) }),
  };
}

function rateMember(member: MemberFacts, { kind }: MemberState, all: readonly MemberFacts[]): MemberAnswer {
  const problem = member.endpoint === undefined ? member.status.problem : findMemberReadProblem(member);
  // Different data and a missing vote have their own checks.
  if (!problem) {
    return { status: 'ok', value: (member.isLearner ? member.serializableRead : member.linearizableRead).value };
  }
  if (kind === 'notAsked') {
    return { status: 'unknown', problem };
  }
  return { status: kind === 'silent' ? rateSilence(member, all) : failedMemberStatus(all), problem };
}

/** A member that is silent only at the addresses that it advertises can be in a network that this machine is not in. */
function rateSilence(member: MemberFacts, all: readonly MemberFacts[]): CheckStatus {
  const isConnected = isConnectedToPeers(member, all);
  const hasFailed =
    member.endpoints.some(({ isConfigured }) => isConfigured) || member.endpoint !== undefined || isConnected === false;
  if (hasFailed) {
    return failedMemberStatus(all);
  }
  if (isConnected) {
    return 'warning';
  }
  return member.status.problem?.code === 'connection.refused' ? failedMemberStatus(all) : 'unknown';
}

interface ProbeMeasures {
  readonly ok: number;
  readonly asked: number;
}

export const livez = defineCheck({
  id: 'livez',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: ({ members }): Evaluation<ProbeMeasures> => probe('livez', members),
});

/** Omits members that are not ready only for reasons that separate checks cover. */
export const readyz = defineCheck({
  id: 'readyz',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: (facts): Evaluation<ProbeMeasures> => {
    const { members, alarmList } = facts;
    const cutOff = findCutOff(facts);
    const alarms = alarmList.value ?? members.flatMap(member => member.alarms);
    const isCorrupt = alarms.some(({ type }) => type === 'CORRUPT');
    return probe(
      'readyz',
      members.filter(member => {
        const { isLearner, readyz: answer } = member;
        const failed = answer?.value?.parts.filter(({ isOk }) => !isOk) ?? [];
        const isExplained = ({ name }: { readonly name: string }) =>
          (name === 'non_learner' && isLearner) ||
          (name === 'linearizable_read' && cutOff.includes(member)) ||
          (name === 'data_corruption' && isCorrupt);
        return failed.length === 0 || !failed.every(isExplained);
      }),
    );
  },
});

function probe(path: 'livez' | 'readyz', members: readonly MemberFacts[]): Evaluation<ProbeMeasures> {
  const findings = members.flatMap(member => {
    const fact: Fact<ProbeFacts> | undefined = member[path];
    return fact ? [findingOf(member, probeAnswer(fact))] : [];
  });
  if (findings.length === 0) {
    return undefined;
  }
  const asked = findings.filter(({ status }) => status !== 'unknown');
  return {
    status: worstStatus(findings.map(({ status }) => status)),
    ...(asked.length > 0
      ? { measured: { ok: asked.filter(({ status }) => status === 'ok').length, asked: asked.length } }
      : firstProblem(findings)),
    members: findings,
  };
}

function probeAnswer({ value, problem }: Fact<ProbeFacts>): MemberAnswer {
  if (!value) {
    return { status: 'unknown', problem };
  }
  const failed = value.parts.filter(({ isOk }) => !isOk).map(({ name }) => name);
  return { status: value.isOk ? 'ok' : 'critical', ...(failed.length > 0 && { details: failed }) };
}

/** The advertised addresses that were tried, and how many of them do not lead to their member. */
interface AdvertisedAddressesMeasures {
  readonly tried: number;
  readonly failed: number;
}

/**
 * Checks whether the advertised addresses of each reached member lead to it. Clients that discover members depend on
 * that.
 */
export const advertisedAddresses = defineCheck({
  id: 'advertisedAddresses',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: ({ members }): Evaluation<AdvertisedAddressesMeasures> => {
    let tried = 0;
    let failed = 0;
    const findings = members.flatMap(member => {
      const answers = member.endpoints.filter(({ isAdvertised, answeredBy }) => isAdvertised && answeredBy);
      // Members behind a load balancer advertise that, or addresses of a different network.
      if (member.endpoint === undefined || member.isEndpointShared || answers.length === 0) {
        return [];
      }
      const wrong = answers.filter(({ answeredBy }) => answeredBy?.value !== member.id);
      tried += answers.length;
      failed += wrong.length;
      const problem = wrong.find(({ answeredBy }) => answeredBy?.problem)?.answeredBy?.problem;
      return [
        findingOf(member, {
          status: wrong.length > 0 ? 'warning' : 'ok',
          ...(wrong.length > 0 && { details: wrong.map(({ url }) => url) }),
          ...(problem && { problem }),
        }),
      ];
    });
    if (findings.length === 0) {
      return undefined;
    }
    return {
      status: worstStatus(findings.map(({ status }) => status)),
      measured: { tried, failed },
      members: findings,
    };
  },
});

/** Members that work, but to whose peer URLs the others cannot connect. */
interface PeerUrlsMeasures {
  readonly unreached: number;
  /** For the only member, which has no peer that would notice: its peer URL on the host of its client URL. */
  readonly moved?: string;
}

export const peerUrls = defineCheck({
  id: 'peerUrls',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: ({ members }): Evaluation<PeerUrlsMeasures> => {
    const moved = members.length === 1 ? movedPeerUrl(members[0]) : undefined;
    const unreached = moved === undefined ? unreachedPeers(members) : members;
    return unreached.length === 0
      ? undefined
      : {
          status: 'warning',
          measured: { unreached: unreached.length, ...(moved !== undefined && { moved }) },
          members: unreached.map(member => findingOf(member, { status: 'warning', details: member.peerUrls })),
        };
  },
});

type QuorumMeasures = Omit<QuorumFacts, 'learners'> & {
  /** Voting members that were added and never started; absent if there are none. */
  readonly unstarted?: number;
};

/** Checks whether enough voting members are available, and how many more can fail. */
export const quorum = defineCheck({
  id: 'quorum',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: true,
  threatensService: true,
  isLasting: false,
  evaluate: (facts): Evaluation<QuorumMeasures> => {
    if (!facts.quorum) {
      return { status: 'unknown', ...whyNoList(facts) };
    }
    const { voters, quorum: needed, reachable, notAsked, needsHosts, tolerance, isProven } = facts.quorum;
    const unstarted = facts.members.filter(({ isStarted, isLearner }) => !isStarted && !isLearner).length;
    return {
      status: quorumStatus(facts.quorum),
      measured: {
        voters,
        quorum: needed,
        reachable,
        notAsked,
        ...(needsHosts && { needsHosts }),
        ...(unstarted > 0 && { unstarted }),
        tolerance,
        isProven,
      },
    };
  },
});

/**
 * A learner keeps reporting its last leader, and returns no member list. Only its connections show whether a voter is
 * left.
 */
export const noVoter = defineCheck({
  id: 'noVoter',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: true,
  isLasting: false,
  evaluate: ({ members }): Evaluation<{ readonly learners: number }> => {
    const reached = members.filter(({ endpoint }) => endpoint !== undefined);
    if (reached.length === 0 || reached.some(({ isLearner }) => !isLearner)) {
      return undefined;
    }
    const hasPeer = reached.some(({ metrics }) =>
      metrics.value?.activePeers?.some(peer => reached.every(({ id }) => id !== peer)),
    );
    return { status: hasPeer ? 'warning' : 'critical', measured: { learners: reached.length } };
  },
});

interface ForceNewClusterMeasures {
  readonly names: readonly string[];
}

export const forceNewCluster = defineCheck({
  id: 'forceNewCluster',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: ({ members }): Evaluation<ForceNewClusterMeasures> => {
    const names = members.filter(({ forcesNewCluster }) => forcesNewCluster).map(({ name }) => name);
    const status = members.length > 1 ? 'critical' : 'warning';
    return names.length > 0 ? { status, measured: { names } } : undefined;
  },
});

export const memberCount = defineCheck({
  id: 'memberCount',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: (facts, thresholds): Evaluation<{ readonly voters: number }> => {
    const threshold = thresholds.memberCount;
    if (!facts.quorum) {
      return { status: 'unknown', threshold, ...whyNoList(facts) };
    }
    const { voters } = facts.quorum;
    return { status: memberCountStatus(facts.quorum, threshold), measured: { voters }, threshold };
  },
});

/** Endpoints of the connection that belong to no member, although all started members were found. */
interface UnusedEndpointsMeasures {
  readonly endpoints: readonly string[];
  /** Set if a member has not joined yet. Its client URL is unknown, so it can be one of these. */
  readonly hasUnstarted?: true;
  /** The ssh hosts that lead to no member, if there are any. The same addresses can be right on other hosts. */
  readonly hosts?: readonly string[];
}

/** An endpoint that remained after its member was replaced makes no member unhealthy. */
export const unusedEndpoints = defineCheck({
  id: 'unusedEndpoints',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: (facts): Evaluation<UnusedEndpointsMeasures> => {
    const unused = endpointsWithoutMember(facts);
    const hasUnstarted = facts.members.some(({ isStarted }) => !isStarted);
    const hosts = findUnusedHosts(facts);
    return unused.length === 0
      ? undefined
      : {
          status: 'warning',
          measured: {
            endpoints: unused.map(({ url }) => url),
            ...(hasUnstarted && { hasUnstarted }),
            ...(hosts.length > 0 && { hosts }),
          },
          members: unused.map(endpoint => unmatched(endpoint, 'warning')),
        };
  },
});

interface UnstartedMembersMeasures {
  readonly unstarted: number;
  /** How many of them have no vote. */
  readonly learners: number;
}

/**
 * A voting member that was added but never started counts towards the quorum, but cannot vote. A learner takes the
 * place of the only one that etcd permits by default.
 */
export const unstartedMembers = defineCheck({
  id: 'unstartedMembers',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: (facts): Evaluation<UnstartedMembersMeasures> => {
    if (!facts.quorum) {
      return { status: 'unknown', ...whyNoList(facts) };
    }
    const unstarted = [...judgeMembers(facts)].flatMap(([member, { kind }]) => (kind === 'unstarted' ? [member] : []));
    return {
      status: unstarted.length > 0 ? 'warning' : 'ok',
      measured: { unstarted: unstarted.length, learners: unstarted.filter(({ isLearner }) => isLearner).length },
      members: unstarted.map(member => findingOf(member, { status: 'warning', details: member.peerUrls })),
    };
  },
});

interface LearnersMeasures {
  readonly learners: number;
  readonly voters: number;
}

/**
 * A learner is meant to be promoted. One that remains a learner was probably forgotten, unless it has never started.
 */
export const learners = defineCheck({
  id: 'learners',
  theme: 'availability',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: false,
  evaluate: (facts): Evaluation<LearnersMeasures> => {
    if (!facts.quorum) {
      return { status: 'unknown', ...whyNoList(facts) };
    }
    const all = facts.members.filter(({ isLearner }) => isLearner);
    const found = all.filter(({ isStarted }) => isStarted);
    if (found.length === 0 && all.length > 0) {
      return undefined;
    }
    return {
      status: found.length > 0 ? 'warning' : 'ok',
      measured: { learners: found.length, voters: facts.quorum.voters },
      members: found.map(member => findingOf(member, { status: 'warning' })),
    };
  },
});

function whyNoList({ memberList }: HealthFacts) {
  return memberList.problem ? { problem: reported(memberList.problem) } : {};
}
