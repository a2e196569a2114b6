/** Verdicts about a live cluster, from the answers of its members. */

import { healthReport } from '#capabilities/health/checks/healthReportView';
import { quorumView } from '#capabilities/health/members/quorumView';
import { etcdUpgradeView } from '#capabilities/maintenance/etcdUpgrade/etcdUpgradeView';
import { freeSpaceView } from '#capabilities/maintenance/operations/freeSpaceView';
import { evaluateHealth } from '#core/health/evaluateHealth';
import type { HealthFacts, MemberFacts } from '#core/health/healthFacts';
import { quorumOf } from '#core/health/quorum';
import { defaultThresholds } from '#core/health/thresholds';
import { checkEtcdUpgrade } from '#core/operations/checkEtcdUpgrade';
import { planFreeSpace } from '#core/operations/planFreeSpace';
import {
  denied,
  healthFacts,
  memberFacts,
  statusFacts,
  takenAt,
  timeout,
  unreachable,
} from '#test/support/healthFacts';
import { changed, type Subject } from './subject';

type Change = (facts: HealthFacts) => HealthFacts;

const configuration = { id: 'a', name: 'production', endpoints: ['https://10.0.0.1:2379'] };
const wording = { connections: { all: [] } };
const notAsked = { problem: { code: 'notAsked', facts: { reason: 'unverifiedAddress' } } } as const;

/** As over HTTP with authentication: the address is only in the member list, where the token must not go. */
function notAskedMember({ id }: MemberFacts): MemberFacts {
  const url = `http://10.0.0.${id}:2379`;
  const endpoints = [{ url, isConfigured: false, isAdvertised: true, answeredBy: notAsked }];
  return unreachable(id, { status: notAsked, endpoints });
}

/** An alarm, as every member reports it. */
const withAlarm =
  (type: 'NOSPACE' | 'CORRUPT'): Change =>
  facts => {
    const alarms = [{ memberId: 1n, type }];
    const known = withMembers(member => (member.status.value ? { ...member, alarms } : member))(facts);
    return { ...known, ...(facts.alarmList.value && { alarmList: { value: alarms } }) };
  };

function withMembers(change: (member: MemberFacts) => MemberFacts, ids: readonly bigint[] = [1n, 2n, 3n]): Change {
  return facts => {
    const members = facts.members.map(member => (ids.includes(member.id) ? change(member) : member));
    const quorum = quorumOf(members);
    return { ...facts, members, ...(quorum && { quorum }) };
  };
}

const learner = memberFacts(4n, {
  isLearner: true,
  role: 'learner',
  status: statusFacts(4n, { isLearner: true }),
  linearizableRead: { problem: { code: 'call.unsupported', facts: {} } },
});

/** What nobody can see, and who does not answer. */
const gaps: Readonly<Record<string, Change>> = {
  'a member is silent': withMembers(({ id }) => unreachable(id), [3n]),
  'a member was not asked': withMembers(notAskedMember, [3n]),
  'the status of the members is not permitted': facts => ({
    ...withMembers(member => ({ ...member, status: { problem: denied }, alarms: [] }))(facts),
    alarmList: { problem: denied },
  }),
  'the metrics cannot be read': withMembers(member => ({ ...member, metrics: { problem: timeout } })),
  'the data of the members was not compared': facts => ({ ...facts, consistency: { problem: timeout } }),
  'the certificates are unknown': withMembers(member => ({ ...member, certificate: { problem: timeout } })),
  'a learner': facts => ({ ...facts, members: [...facts.members, learner] }),
  'the keys cannot be read': facts => ({
    ...facts,
    kubernetes: { problem: denied },
    valueSizes: { problem: denied },
    compaction: { problem: denied },
  }),
};

const plaintextSecrets: Change = facts => {
  const kubernetes = facts.kubernetes?.value;
  return kubernetes
    ? { ...facts, kubernetes: { value: { ...kubernetes, secrets: { ...kubernetes.secrets, plaintext: 2 } } } }
    : facts;
};

const situations: Readonly<Record<string, Change>> = {
  'all is well': facts => facts,
  'Secrets in plaintext': plaintextSecrets,
  'out of space': facts =>
    withMembers(member => ({
      ...member,
      ...(member.status.value && { status: statusFacts(member.id, { databaseSize: 2n * 1024n ** 3n }) }),
    }))(withAlarm('NOSPACE')(facts)),
  'an alarm that is no longer true': withAlarm('NOSPACE'),
  'members disagree': withAlarm('CORRUPT'),
  'quorum lost': facts =>
    withMembers(
      member => ({ ...member, linearizableRead: { problem: timeout } }),
      [1n],
    )(withMembers(({ id }) => unreachable(id), [2n, 3n])(facts)),
};

const factsOf = (situation: string, missing: ReadonlySet<string>) =>
  changed(changed(healthFacts(), gaps, missing), situations, [situation]);

const aboutKeys = 'It is about the members and their data, not about what is stored.';

export const health: Subject = {
  title: 'Health report',
  situations: Object.keys(situations),
  gaps: Object.keys(gaps),
  verdictOf: async (situation, missing) => {
    const facts = factsOf(situation, missing);
    const outcome = { kind: 'examined', configuration, facts, report: evaluateHealth(facts) } as const;
    return healthReport(outcome, { wording }).verdict;
  },
};

export const dashboard: Subject = {
  title: 'Member dashboard',
  situations: ['all is well', 'quorum lost'],
  gaps: Object.keys(gaps),
  beyond: {
    'the keys cannot be read': aboutKeys,
    'the status of the members is not permitted': 'It says who is reachable, which their reads have shown.',
    'the metrics cannot be read': 'It says who is reachable.',
    'the data of the members was not compared': 'It says who is reachable.',
    'the certificates are unknown': 'It says who is reachable.',
    'a learner': 'It counts voting members.',
  },
  verdictOf: async (situation, missing) => {
    const context = { ...wording, language: 'en', now: takenAt, thresholds: defaultThresholds };
    return quorumView(factsOf(situation, missing), context) ?? { level: 'information', sentence: '' };
  },
};

export const etcdUpgrade: Subject = {
  title: 'etcd upgrade',
  situations: ['all is well', 'out of space', 'members disagree', 'quorum lost'],
  gaps: [...Object.keys(gaps), 'the flags of a member', 'the v2 store'],
  beyond: {
    'the keys cannot be read': aboutKeys,
    'the metrics cannot be read': 'No obstacle depends on them.',
    'the data of the members was not compared': 'A health check does that, and it is a step of the upgrade.',
    'the certificates are unknown': 'The upgrade does not change them.',
  },
  verdictOf: async (situation, missing) => {
    // Only etcd 3.6 refuses to start with content in the v2 store. Every other upgrade has a finding of its own.
    const isFirstWithoutV2 = missing.has('the v2 store');
    const status = { version: isFirstWithoutV2 ? '3.5.36' : '3.6.17' };
    const running = withMembers(
      member => ({ ...member, ...(member.status.value && { status: statusFacts(member.id, status) }) }),
      [1n, 2n, 3n, 4n],
    );
    const facts = running(factsOf(situation, missing));
    const configurations = facts.members
      .slice(missing.has('the flags of a member') ? 1 : 0)
      .map(({ id }) => ({ source: `${id}.yaml`, text: '- --data-dir=/var/lib/etcd' }));
    const report = checkEtcdUpgrade(facts, { to: isFirstWithoutV2 ? '3.6' : '3.5', configurations });
    return etcdUpgradeView({ configuration, report, time: 'now', checkedOn: '2026-12-17' }).verdict;
  },
};

export const freeSpace: Subject = {
  title: 'Free space',
  situations: ['all is well', 'out of space', 'members disagree', 'quorum lost'],
  gaps: Object.keys(gaps),
  beyond: {
    'the keys cannot be read': 'It is about the size of the database files.',
    'the data of the members was not compared': 'It is about space.',
    'the certificates are unknown': 'It is about space.',
    'a learner': 'Its database counts, too.',
  },
  verdictOf: async (situation, missing) => {
    const plan = planFreeSpace(factsOf(situation, missing));
    const state = { plan, takenAt, phase: 'planned', steps: [] } as const;
    return freeSpaceView(state, 'production').verdict;
  },
};
