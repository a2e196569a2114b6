/** The state of a member, and the quorum that follows from all of them. */

import { groupBy } from '../base/collections';
import { EtcdscopeError, isOutage } from '../base/errors';
import { parseRoute } from '../base/locations';
import type { MemberStatus, RoundTrips } from '../etcd/clusterTypes';
import type { MemberReader } from '../etcd/memberAccess';
import type {
  AlarmFacts,
  AlarmType,
  ClusterFacts,
  EndpointFacts,
  HashFacts,
  MemberFacts,
  Problem,
  QuorumFacts,
} from './healthFacts';

// The one state of a member that Health, Diagnose and Repair share. Each of them collects what it can see, and only
// this file judges it.

/**
 * What shows that a member has different data than the others: its `hash`, its `revision` for the same writes, the
 * `alarm` CORRUPT, or a separate `history`, as after a restore of this member alone.
 */
export type Divergence = 'hash' | 'revision' | 'alarm' | 'history';

export type MemberState =
  /** It votes, serves linearizable reads, and nothing shows that its data differs. */
  | { readonly kind: 'serving' }
  | { readonly kind: 'diverged'; readonly by: Divergence }
  /** It has joined, and was not promoted. */
  | { readonly kind: 'learner' }
  /** It was added, and has never run. */
  | { readonly kind: 'unstarted'; readonly isLearner: boolean }
  /** Its node is still set up for the cluster, which does not list it. */
  | { readonly kind: 'removed' }
  /** It belongs to an unrelated cluster. */
  | { readonly kind: 'stranger' }
  /** It is listed, and its node answers, but has neither settings nor a process for it. */
  | { readonly kind: 'reset' }
  /** Its data is corrupted or missing. With `servesEmptyCluster`, it has founded a new cluster instead. */
  | { readonly kind: 'withoutData'; readonly servesEmptyCluster: boolean }
  /** It answers, but cannot reach a majority. */
  | { readonly kind: 'cutOff' }
  /** It serves nothing until it has finished. */
  | { readonly kind: 'busy'; readonly activity: 'defragmenting' }
  /** Its node shows that it does not run. Nothing shows a fault in its data. */
  | { readonly kind: 'stopped' }
  /** It was asked, and has not answered. */
  | { readonly kind: 'silent' }
  /** It can be healthy. */
  | { readonly kind: 'notAsked' };

/** What is known about a member. Health sees no nodes and no files. */
export interface MemberObservation {
  /** `stranger` is not listed either, and nothing connects it with the cluster. */
  readonly listing: 'voter' | 'learner' | 'unlisted' | 'stranger';
  /** False until it has published its name in the member list. */
  readonly hasStarted: boolean;
  readonly answer: 'serves' | 'noQuorum' | 'defragments' | 'none' | 'notAsked';
  /** Undefined unless something shows a fault. */
  readonly data?: Divergence | 'unusable' | 'emptyCluster' | undefined;
  /** Undefined if its process runs, or if that is unknown. */
  readonly node?: 'stopped' | 'reset' | undefined;
}

export function decideMemberState({ listing, hasStarted, answer, data, node }: MemberObservation): MemberState {
  if (listing === 'stranger') {
    return { kind: 'stranger' };
  }
  if (node === 'reset' && hasStarted) {
    return { kind: 'reset' };
  }
  if (data !== undefined && data !== 'unusable' && data !== 'emptyCluster') {
    return { kind: 'diverged', by: data };
  }
  if (listing === 'unlisted') {
    return { kind: 'removed' };
  }
  if (data !== undefined) {
    return { kind: 'withoutData', servesEmptyCluster: data === 'emptyCluster' };
  }
  switch (answer) {
    case 'serves':
      return { kind: listing === 'learner' ? 'learner' : 'serving' };
    case 'noQuorum':
      return { kind: 'cutOff' };
    case 'defragments':
      return { kind: 'busy', activity: 'defragmenting' };
    default:
      if (!hasStarted) {
        return { kind: 'unstarted', isLearner: listing === 'learner' };
      }
      if (node === 'stopped') {
        return { kind: 'stopped' };
      }
      return { kind: answer === 'none' ? 'silent' : 'notAsked' };
  }
}

/** The definition of a healthy cluster: every member serves the same data, and no alarm blocks writes. */
export function areMembersHealthy(states: readonly MemberState[], alarms: readonly unknown[]): boolean {
  return states.length > 0 && states.every(({ kind }) => kind === 'serving') && alarms.length === 0;
}

export function isMajority(votes: number, voters: number): boolean {
  return votes * 2 > voters;
}

/** What one member has reported when all were compared. */
export interface ComparedData {
  readonly hash: HashFacts | undefined;
  /** Whether it was below the others in a `RevisionGap`; undefined if it was not compared, or if there is none. */
  readonly isBehind: boolean | undefined;
  /** True if an alarm CORRUPT has its ID. */
  readonly isAccused: boolean;
  /** A learner has only a copy from the leader, so it adds nothing to a majority. */
  readonly isLearner: boolean;
}

/**
 * Returns the members whose data differs from that of a majority. If members differ and no majority agrees, it returns
 * all of them.
 * @param voters The number of voting members, also those that have not answered.
 */
export function findDivergedMembers<Member>(
  compared: ReadonlyMap<Member, ComparedData>,
  voters: number,
): ReadonlyMap<Member, Divergence> {
  const all = [...compared].map(([member, data]) => ({ member, ...data }));
  const diverged = new Map<Member, Divergence>();
  const countVotes = (group: typeof all) => group.filter(({ isLearner }) => !isLearner).length;
  const addMinority = (groups: readonly (typeof all)[], by: Divergence) => {
    const minority = groups.length > 1 ? groups.filter(group => !isMajority(countVotes(group), voters)) : [];
    for (const { member } of minority.flat()) {
      diverged.set(member, by);
    }
  };
  const inGap = all.filter(({ isBehind }) => isBehind !== undefined);
  addMinority([...groupBy(inGap, ({ isBehind }) => isBehind).values()], 'revision');
  // Two hashes are comparable only if both members had compacted to the same revision.
  const hashed = all.filter(({ hash }) => hash);
  const comparable = [...groupBy(hashed, ({ hash }) => hash?.compactRevision).values()];
  for (const members of comparable) {
    addMinority([...groupBy(members, ({ hash }) => hash?.hash).values()], 'hash');
  }
  // The leader raises the alarm for those that differ from itself, and the alarm outlasts its cause. So a hash counts
  // for more.
  for (const own of all.filter(({ isAccused }) => isAccused)) {
    const isCompared = comparable.some(members => members.length > 1 && members.includes(own));
    if (!isCompared && !diverged.has(own.member)) {
      diverged.set(own.member, 'alarm');
    }
  }
  return diverged;
}

/**
 * Returns true if a majority agrees against the members with different data, so that those can be replaced.
 * @param others The voting members that answer, and that have not diverged.
 * @param divergences What shows the difference of each member that has diverged.
 * @param voters The number of voting members, also those that have not answered.
 */
export function doesMajorityAgree(
  others: readonly Pick<ComparedData, 'hash'>[],
  divergences: readonly Divergence[],
  voters: number,
): boolean {
  if (!divergences.includes('hash')) {
    return isMajority(others.length, voters);
  }
  // A member without a comparable hash can be on either side.
  const hashes = others.flatMap(({ hash }) => hash ?? []);
  const sides = groupBy(hashes, ({ hash, compactRevision }) => `${hash} ${compactRevision}`);
  return [...sides.values()].some(side => isMajority(side.length, voters));
}

/** Returns true for a member that was not asked, because the connection does not lead to its node. */
export function needsOwnHost({ status }: Pick<MemberFacts, 'status'>): boolean {
  return status.problem?.code === 'notAsked' && status.problem.facts.reason === 'ownNodeOnly';
}

/**
 * Counts the votes and how many more members can fail. Learners have no vote; a member that never started counts as a
 * voter.
 */
export function quorumOf(members: readonly MemberFacts[]): QuorumFacts {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const quorum = Math.floor(voters.length / 2) + 1;
  const reachable = voters.filter(({ endpoint }) => endpoint !== undefined).length;
  return {
    voters: voters.length,
    learners: members.length - voters.length,
    quorum,
    reachable,
    notAsked: voters.filter(wasNotAsked).length,
    ...(voters.some(needsOwnHost) && { needsHosts: true }),
    tolerance: reachable - quorum,
    isProven: hasProvenQuorum(members),
  };
}

/** Returns true if a member served a linearizable read. Only a quorum can agree to that. */
export function hasProvenQuorum(members: readonly MemberFacts[]): boolean {
  return members.some(({ linearizableRead }) => linearizableRead.value !== undefined);
}

/**
 * Returns true for a member that has started but was not asked, because none of its addresses is an endpoint of the
 * connection or safe to contact. It may be healthy.
 */
export function wasNotAsked({ isStarted, endpoint, status }: MemberFacts): boolean {
  return isStarted && endpoint === undefined && status.problem?.code === 'notAsked';
}

/** Returns why a member that does not answer is an obstacle. */
export function classifyAbsence(member: MemberFacts): 'memberOnOwnNode' | 'memberNotAsked' | 'memberUnreachable' {
  if (needsOwnHost(member)) {
    return 'memberOnOwnNode';
  }
  return wasNotAsked(member) ? 'memberNotAsked' : 'memberUnreachable';
}

/** Returns true for a member that does not answer, unless it {@link wasNotAsked}. */
export function isDown(member: MemberFacts): boolean {
  return member.endpoint === undefined && !wasNotAsked(member);
}

export function hasAlarm({ members }: ClusterFacts, type: AlarmType): boolean {
  return members.some(({ alarms }) => alarms.some(alarm => alarm.type === type));
}

/** Returns the highest value in the statuses of the members; 0n if none has reported one. */
export function highestOf(members: readonly MemberFacts[], numberOf: (status: MemberStatus) => bigint): bigint {
  const numbers = members.map(({ status }) => (status.value ? numberOf(status.value) : 0n));
  return numbers.reduce((highest, next) => (next > highest ? next : highest), 0n);
}

/**
 * Returns true if a call cannot be sent to each member, because the connection leads through a proxy or a load
 * balancer.
 */
export function hasSharedEndpoint({ members }: Pick<ClusterFacts, 'members'>): boolean {
  return members.some(({ isEndpointShared }) => isEndpointShared);
}

/**
 * Returns the endpoints of the connection that belong to no member. While a member is missing, one of them can be its
 * address, so there are none then.
 */
export function unusedEndpoints({ memberList, members, unmatchedEndpoints }: ClusterFacts): readonly EndpointFacts[] {
  const isComplete =
    memberList.value && members.every(({ isStarted, endpoint }) => !isStarted || endpoint !== undefined);
  return isComplete ? unmatchedEndpoints : [];
}

/** Returns the ssh hosts of which every route is one of the {@link unusedEndpoints}. */
export function findUnusedHosts(facts: ClusterFacts): readonly string[] {
  const unused = new Set(unusedEndpoints(facts).map(({ url }) => url));
  const used = new Set(facts.configuredEndpoints.filter(url => !unused.has(url)).map(url => parseRoute(url).via));
  return [...new Set([...unused].flatMap(url => parseRoute(url).via ?? []))].filter(host => !used.has(host));
}

/** Returns the leader that most members report; if several are tied, the one with the highest term. */
export function leaderOf(members: readonly Pick<MemberFacts, 'status'>[]): bigint | undefined {
  const named = new Map<bigint, { count: number; term: bigint }>();
  for (const { status } of members) {
    if (status.value && status.value.leader !== 0n) {
      const { leader, raftTerm } = status.value;
      const before = named.get(leader) ?? { count: 0, term: 0n };
      named.set(leader, { count: before.count + 1, term: raftTerm > before.term ? raftTerm : before.term });
    }
  }
  const [first] = [...named].sort(([, a], [, b]) => b.count - a.count || Number(b.term - a.term));
  return first?.[0];
}

/** Whether a cluster is reachable and has a quorum. */
export interface ClusterCondition {
  /**
   * Why writes and linearizable reads are blocked; absent if they are not. `cluster.noLeader` has the facts `reachable`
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
}

const maxMembersNamed = 10;

export function conditionOf(facts: ClusterFacts): ClusterCondition {
  const unreachable = facts.members.filter(isDown).map(nameOf).sort();
  const outage = outageOf(facts, unreachable.slice(0, maxMembersNamed).join(', '));
  const alarm = alarmOf(facts);
  return { unreachable, ...(outage && { outage }), ...(alarm && { alarm }) };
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
    return errorOf(memberList.problem ?? members.find(({ status }) => status.problem)?.status.problem);
  }
  if (hasProvenQuorum(reached)) {
    return undefined;
  }
  const outage = reached.map(({ linearizableRead }) => errorOf(linearizableRead.problem)).find(isOutage);
  const isQuorumLost =
    quorum && (outage?.code === 'cluster.noLeader' || quorum.reachable + quorum.notAsked < quorum.quorum);
  if (!outage || !isQuorumLost) {
    return outage;
  }
  const { reachable, voters } = quorum;
  const { endpoint } = outage.facts;
  return new EtcdscopeError('cluster.noLeader', { endpoint, reachable, voters, ...(unreachable && { unreachable }) });
}

/** Returns the error behind the problem of a fact. */
export function errorOf(problem: Problem | undefined): EtcdscopeError | undefined {
  return problem && problem.code !== 'notAsked' ? new EtcdscopeError(problem.code, problem.facts) : undefined;
}

function nameOf({ name, clientUrls, peerUrls }: MemberFacts): string {
  return name || clientUrls[0] || peerUrls[0] || '?';
}

const maxAlarms = 100;

/**
 * Returns the alarms among the errors in a member's status. etcd reports each in protobuf's text format, such as
 * `memberID:8630161756594109333 alarm:NOSPACE ` (server/etcdserver/api/v3rpc/maintenance.go, Status), which omits
 * zeros: an alarm of member 0, which etcd raises when it cannot determine which member is corrupted (3.5.7, 3.4.23), is
 * `alarm:CORRUPT `. The Alarm call is not used because it goes through consensus, which writes to the log of every
 * member each time.
 */
export function statusAlarms(status: MemberStatus): readonly AlarmFacts[] {
  return status.errors.slice(0, maxAlarms).flatMap(text => alarmOfError(text) ?? []);
}

/** Returns the alarm that an error in a member's status describes; undefined for any other error. */
export function alarmOfError(text: string): AlarmFacts | undefined {
  const [, memberId = '0', type] = /^(?:memberID:\s?(\d{1,20}) +)?alarm:\s?(\w{1,40})/.exec(text) ?? [];
  return type === undefined ? undefined : { memberId: BigInt(memberId), type: alarmType(type) };
}

/** @param type The name of an AlarmType, or its number (etcd-io/etcd, api/etcdserverpb/rpc.proto). */
export function alarmType(type: string | number): AlarmType {
  if (type === 'NOSPACE' || type === 1) {
    return 'NOSPACE';
  }
  return type === 'CORRUPT' || type === 2 ? 'CORRUPT' : 'unknown';
}

/** Bytes; omitted if the member does not report them. */
export interface MemberSpace {
  readonly size?: number;
  readonly inUse?: number;
  /** The space that a defragmentation would free. */
  readonly reclaimable?: number;
  readonly quota?: number;
  /**
   * `reported` if the member reports its quota, `default` if it reports that none is set, `assumed` if it reports
   * neither: then the quota may be different.
   */
  readonly quotaSource: 'reported' | 'default' | 'assumed';
}

/** etcd's default quota (etcd-io/etcd, server/storage/quota.go, DefaultQuotaBytes). */
export const defaultQuota = 2 * 1024 ** 3;

/** Returns the size and quota of a member's database from its status, or from the /metrics of older servers. */
export function spaceOf({ status, metrics }: Pick<MemberFacts, 'status' | 'metrics'>): MemberSpace {
  const size = numberOf(status.value?.databaseSize) ?? metrics.value?.databaseSize;
  const inUse = numberOf(status.value?.databaseSizeInUse) ?? metrics.value?.databaseSizeInUse;
  const inStatus = numberOf(status.value?.databaseQuota);
  // 0 means the default quota. Some versions before 3.6.6 report 0 in the status, whatever it is.
  const reported = inStatus || (metrics.value?.quota ?? inStatus);
  return {
    ...(size !== undefined && { size }),
    ...(inUse !== undefined && { inUse }),
    ...(size !== undefined && inUse !== undefined && { reclaimable: Math.max(0, size - inUse) }),
    ...(size !== undefined && { quota: reported || defaultQuota }),
    quotaSource: classifyQuota(reported),
  };
}

function classifyQuota(reported: number | undefined): MemberSpace['quotaSource'] {
  if (reported === undefined) {
    return 'assumed';
  }
  return reported === 0 ? 'default' : 'reported';
}

/** Converts a file size to a number. File sizes are far below the limit of safe integers. */
function numberOf(bytes: bigint | undefined): number | undefined {
  return bytes === undefined ? undefined : Number(bytes);
}

/** The share of its quota below which a database can grow again. */
export const enoughSpace = 0.9;

/**
 * Returns the member with the smallest quota, if every database would have space with the largest one. Each member
 * checks its own quota, but its alarm stops the writes of all (etcd-io/etcd, server/etcdserver/api/v3rpc/quota.go).
 */
export function smallestQuota<Member extends Pick<MemberSpace, 'size' | 'quota'>>(
  members: readonly Member[],
): { readonly member: Member; readonly quota: number; readonly largest: number } | undefined {
  const quotas = members.flatMap(({ quota = 0 }) => (quota > 0 ? [quota] : []));
  const quota = Math.min(...quotas);
  const largest = Math.max(...quotas);
  const member = members.find(each => each.quota === quota);
  return member && quota < largest && members.every(({ size = 0 }) => size < largest * enoughSpace)
    ? { member, quota, largest }
    : undefined;
}

/**
 * Returns the members that work although no other member can connect to them, as after their IP address has changed.
 * They get the writes over the connections that they open themselves, but a snapshot is sent to their peer URL
 * (etcd-io/etcd, server/etcdserver/api/rafthttp).
 */
export function unreachedPeers(members: readonly MemberFacts[]): readonly MemberFacts[] {
  const working = members.filter(({ linearizableRead }) => linearizableRead.value !== undefined);
  return working.filter(({ id, status }) => {
    const others = working.filter(other => other.id !== id && other.status.value?.leader === status.value?.leader);
    return others.length > 0 && others.every(({ metrics }) => metrics.value?.activePeers?.includes(id) === false);
  });
}

/** The minimum timeout of a request in milliseconds, so that no request is sent with a timeout of zero. */
const minMilliseconds = 1;

/**
 * A request on a new connection takes this many round trips: for a check of the port, TCP, TLS, a token, and the
 * request itself.
 */
const roundTripsOfRequest = 10;
/** Milliseconds. A slower link extends no deadline any further. */
const maxRoundTrip = 600;

/** The time that a series of requests spends on the link. */
export interface LinkAllowance {
  /** Read at each use, because the first answers measure it. */
  readonly link: Pick<RoundTrips, 'shortest'>;
  /** The number of round trips in sequence. */
  readonly roundTrips: number;
}

/**
 * The time that the cluster has for a series of requests. The time on the link is added, so that distance does not
 * change a result.
 */
export class Deadline {
  private readonly started = performance.now();

  constructor(
    private readonly milliseconds: number,
    private readonly allowance?: LinkAllowance,
  ) {}

  /** The timeout of the next request in whole milliseconds, because it appears in the facts of its error. */
  get left(): number {
    return this.atMost(this.milliseconds);
  }

  get hasPassed(): boolean {
    return this.usedShare >= 1;
  }

  /** 0 at the start, 1 at the end. */
  get usedShare(): number {
    return (performance.now() - this.started) / this.total;
  }

  /** Returns the timeout of a request for which the cluster has at most this many milliseconds. */
  atMost(milliseconds: number): number {
    const remaining = this.started + this.total - performance.now();
    return Math.max(
      minMilliseconds,
      Math.round(Math.min(remaining, milliseconds + roundTripsOfRequest * this.roundTrip)),
    );
  }

  /** Milliseconds from the start to the end. */
  get total(): number {
    return this.milliseconds + (this.allowance?.roundTrips ?? 0) * this.roundTrip;
  }

  private get roundTrip(): number {
    return Math.min(maxRoundTrip, this.allowance?.link.shortest ?? 0);
  }
}

/** What every step of a check needs to send its requests. */
export interface DeadlineOptions {
  readonly access: MemberReader;
  readonly deadline: Deadline;
  readonly signal?: AbortSignal;
}

/** Resolves after the given time. Does not prevent the process from exiting. */
export function sleep(milliseconds: number): Promise<undefined> {
  return new Promise(resolve => setTimeout(() => resolve(undefined), milliseconds).unref());
}

/**
 * Resolves with the first answer that matches, or with undefined if all have arrived and none matches. If none matches
 * and some failed, rejects with the first failure.
 */
export function firstThat<Answer>(
  answers: readonly Promise<Answer>[],
  fits: (answer: Answer) => boolean,
): Promise<Answer | undefined> {
  return new Promise((resolve, reject) => {
    const failures: unknown[] = [];
    const checked = answers.map(coming =>
      coming.then(
        answer => fits(answer) && resolve(answer),
        (failure: unknown) => failures.push(failure),
      ),
    );
    // Has no effect if an answer has fitted.
    void Promise.all(checked).then(() => (failures.length > 0 ? reject(failures[0]) : resolve(undefined)));
  });
}
