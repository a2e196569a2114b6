/**
 * Combines readings of a cluster that were taken at different times. A newer reading replaces what it has asked for, and
 * nothing else.
 */

import { knownFact } from './fact';
import type { ClusterFacts, HealthFacts, KubernetesFacts, MemberFacts } from './healthFacts';
import { compactionFacts } from './internal/members/sharedFacts';

function findSame(member: MemberFacts, facts: ClusterFacts | undefined): MemberFacts | undefined {
  // All members have the ID 0n if the user may not read it.
  return facts?.members.find(({ id, endpoint }) => id === member.id && (id !== 0n || endpoint === member.endpoint));
}

function listAnswering({ members }: ClusterFacts): readonly bigint[] {
  return members.flatMap(({ id, endpoint }) => (endpoint === undefined ? [] : [id]));
}

/** Returns true if a member answers in only one of two readings. */
function areOthersAnswering(one: ClusterFacts, other: ClusterFacts): boolean {
  return listAnswering(one).toSorted().join() !== listAnswering(other).toSorted().join();
}

/** Adds the metrics and the certificate of an earlier reading to a member that was asked only briefly. */
export function completeMember(member: MemberFacts, earlier: ClusterFacts | undefined): MemberFacts {
  const before = findSame(member, earlier);
  if (member.metrics.problem?.facts.reason !== 'notWanted' || before?.endpoint === undefined) {
    return member;
  }
  const { metrics, certificate } = before;
  return { ...member, metrics, ...(certificate && { certificate }) };
}

/** As {@link completeMember}, for all members. */
export function completeMembers(facts: ClusterFacts, earlier: ClusterFacts | undefined): ClusterFacts {
  const hasOtherPeers = earlier !== undefined && areOthersAnswering(facts, earlier);
  const members = facts.members.map(member => {
    const completed = completeMember(member, earlier);
    return hasOtherPeers && completed !== member ? withoutPeers(completed) : completed;
  });
  return { ...facts, members };
}

/** Earlier connections between the members would contradict that one of them has stopped or returned. */
function withoutPeers(member: MemberFacts): MemberFacts {
  if (!member.metrics.value) {
    return member;
  }
  const { activePeers: _, ...metrics } = member.metrics.value;
  return { ...member, metrics: knownFact(metrics) };
}

/** Returns true if the members, their roles, their availability or their alarms differ between two readings. */
export function haveMembersChanged(earlier: ClusterFacts, newer: ClusterFacts): boolean {
  const describe = ({ members, revisionGap }: ClusterFacts) =>
    [...members.map(describeMember).sort(), revisionGap !== undefined].join('\n');
  return describe(earlier) !== describe(newer);
}

function describeMember({ id, isStarted, peerUrls, role, status, linearizableRead, alarms }: MemberFacts): string {
  const alarmTypes = alarms.map(({ type }) => type).sort();
  return [
    id,
    isStarted,
    peerUrls,
    role,
    status.value?.version,
    linearizableRead.value !== undefined,
    alarmTypes,
  ].join();
}

/**
 * Returns the facts of a health check with a newer reading of the members. Unless {@link haveMembersChanged}, only the
 * sizes of the databases and the compaction are replaced: a single reading of a latency or a lag would make findings come and go.
 */
export function withNewerMembers(checked: HealthFacts, newer: ClusterFacts): HealthFacts {
  const facts = withLaterCompaction(checked, newer);
  if (!haveMembersChanged(facts, newer)) {
    return { ...facts, members: facts.members.map(member => withSize(member, findSame(member, newer))) };
  }
  const { quorum: _quorum, leader: _leader, revisionGap: _gap, lastMemberList: _list, ...rest } = facts;
  const members = newer.members.map(member => withProbes(member, findSame(member, facts)));
  const hasStatus = members.some(({ status }) => status.value);
  return {
    ...rest,
    ...newer,
    takenAt: facts.takenAt,
    durationMilliseconds: facts.durationMilliseconds,
    members,
    ...(hasStatus && { alarmList: knownFact(members.flatMap(({ alarms }) => alarms)) }),
  };
}

/** The oldest revision keeps its time, which only a check finds. The history may then be shorter than it seems. */
function withLaterCompaction(facts: HealthFacts, { members }: ClusterFacts): HealthFacts {
  const checked = facts.compaction.value;
  const newer = compactionFacts(members, new Map()).value;
  if (!checked || !newer || newer.compactRevision <= checked.compactRevision) {
    return facts;
  }
  return { ...facts, compaction: knownFact({ ...checked, ...newer }) };
}

/** Whether authentication was enabled at a time, in milliseconds since 1970. */
export interface AuthenticationReading {
  readonly isEnabled: boolean;
  readonly at: number;
}

/** Returns the facts of a health check with a reading of whether authentication is enabled, if that is newer. */
export function withNewerAuthentication(facts: HealthFacts, { isEnabled, at }: AuthenticationReading): HealthFacts {
  return at > facts.takenAt ? { ...facts, authentication: knownFact({ isEnabled }) } : facts;
}

/** Returns true if a member has asked for a user name, which it does only if authentication is enabled. */
export function asksForUser({ memberList, members }: ClusterFacts): boolean {
  return [memberList, ...members.map(({ status }) => status)].some(({ problem }) => problem?.code === 'auth.required');
}

function withSize(member: MemberFacts, newer: MemberFacts | undefined): MemberFacts {
  if (!member.status.value || !newer?.status.value) {
    return member;
  }
  const { databaseSize, databaseSizeInUse } = newer.status.value;
  return { ...member, status: knownFact({ ...member.status.value, databaseSize, databaseSizeInUse }) };
}

/** Keeps what only a health check asks a member for, as long as the member answers. */
function withProbes(member: MemberFacts, checked: MemberFacts | undefined): MemberFacts {
  if (member.endpoint === undefined || checked?.endpoint === undefined) {
    return member;
  }
  const { health, livez, readyz, ...lasting } = checked;
  // A probe also fails during an alarm and without a quorum, so a failure can be over.
  const isConfirmed = (probe: MemberFacts['readyz']) =>
    probe?.value?.isOk && member.linearizableRead.value !== undefined;
  return {
    ...lasting,
    ...member,
    ...(member.clock.problem && { clock: checked.clock }),
    ...(isConfirmed(health) && { health }),
    ...(isConfirmed(livez) && { livez }),
    ...(isConfirmed(readyz) && { readyz }),
  };
}

/**
 * Returns the facts of a health check with a newer count of the Secrets.
 * @param secrets `sampled` of the `count` Secrets were read.
 */
export function withNewerSecrets(
  facts: HealthFacts,
  { count, sampled, plaintext }: KubernetesFacts['secrets'],
): HealthFacts {
  const checked = facts.kubernetes?.value;
  if (!checked && count === 0) {
    return facts;
  }
  const rest = checked ?? { prefixes: [], resources: [], isComplete: false, hasEncrypted: false, largestObjects: [] };
  const hasEncrypted = rest.hasEncrypted || plaintext < sampled;
  return { ...facts, kubernetes: knownFact({ ...rest, secrets: { count, sampled, plaintext }, hasEncrypted }) };
}
