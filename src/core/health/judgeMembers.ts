/** Judges the members, and measures their load. */

import { presentItems } from '../base/collections';
import { throwIfAborted } from '../base/errors';
import { prefixRange } from '../base/keyValue';
import type { EtcdReader } from '../etcd/etcdStore';
import { currentRevision } from '../keyspace/keyReads';
import { grade, type Limit } from './checkResult';
import { collectMembers } from './collectMembers';
import {
  type ClusterFacts,
  type Fact,
  type HealthFacts,
  type MemberFacts,
  notAsked,
  type Problem,
  settleAsFact,
} from './healthFacts';
import {
  type LoadCounters,
  type MemberCounters,
  type MethodCounters,
  readLoadCounters,
} from './internal/metrics/loadCounters';
import {
  areMembersHealthy,
  type ComparedData,
  Deadline,
  decideMemberState,
  doesMajorityAgree,
  findDivergedMembers,
  hasProvenQuorum,
  type MemberObservation,
  type MemberState,
  wasNotAsked,
} from './memberState';
import { fetchMetrics } from './readMetrics';

// Turns the answers of the members into their states. Health and Members take every judgment about a member from here.

/** Only a health check has the list of alarms. */
type Facts = Pick<ClusterFacts, 'members' | 'quorum' | 'leader' | 'revisionGap'> &
  Partial<Pick<HealthFacts, 'alarmList'>>;

/** Returns the state of each member. */
export function judgeMembers(facts: Facts): ReadonlyMap<MemberFacts, MemberState> {
  const { members } = facts;
  const diverged = findDiverged(facts);
  const observe = (member: MemberFacts): MemberObservation => ({
    listing: member.isLearner ? 'learner' : 'voter',
    hasStarted: member.isStarted,
    answer: classifyAnswer(member, members),
    data: diverged.get(member),
  });
  return new Map(members.map(member => [member, decideMemberState(observe(member))]));
}

/** Returns true if a member that was asked is not healthy. Alarms are not counted: each has its own finding. */
export function hasUnhealthyMember(facts: Facts): boolean {
  const asked = [...judgeMembers(facts).values()].filter(({ kind }) => kind !== 'notAsked');
  return asked.length > 0 && !areMembersHealthy(asked, []);
}

function countVoters({ members }: Facts): number {
  return members.filter(({ isLearner }) => !isLearner).length;
}

function findDiverged(facts: Facts) {
  const { members, leader, revisionGap, alarmList } = facts;
  const alarms = alarmList?.value ?? members.flatMap(member => member.alarms);
  const isBehind = ({ id, isLearner, status, linearizableRead }: MemberFacts) => {
    if (!revisionGap || revisionGap.behind.includes(id)) {
      return revisionGap && true;
    }
    const wasCompared = !isLearner && status.value?.leader === leader && linearizableRead.value !== undefined;
    return wasCompared ? false : undefined;
  };
  const compare = (member: MemberFacts): ComparedData => ({
    hash: member.hash?.value,
    isBehind: isBehind(member),
    isLearner: member.isLearner,
    // An alarm for member 0 concerns the whole cluster.
    isAccused: member.id !== 0n && alarms.some(({ type, memberId }) => type === 'CORRUPT' && memberId === member.id),
  });
  return findDivergedMembers(new Map(members.map(member => [member, compare(member)])), countVoters(facts));
}

function classifyAnswer(member: MemberFacts, all: readonly MemberFacts[]): MemberObservation['answer'] {
  if (member.status.problem?.facts.isDefragmenting) {
    return 'defragments';
  }
  if (member.endpoint === undefined) {
    const isBehindBalancer = member.status.problem?.facts.reason === 'behindBalancer';
    return wasNotAsked(member) && (isBehindBalancer || isConnectedToPeers(member, all) !== false) ? 'notAsked' : 'none';
  }
  const code = readProblemOf(member)?.code;
  if (code === undefined) {
    return 'serves';
  }
  return code === 'call.timeout' || code === 'cluster.noLeader' ? 'noQuorum' : 'none';
}

/** Returns why a member serves no reads; undefined if it does. A learner rejects linearizable ones by design. */
export function readProblemOf({ isLearner, linearizableRead, serializableRead }: MemberFacts): Problem | undefined {
  if (!isLearner || linearizableRead.problem?.code !== 'call.unsupported') {
    return linearizableRead.problem;
  }
  return serializableRead.problem?.code === 'notAsked' ? undefined : serializableRead.problem;
}

/** Returns undefined if no member reports its connections. */
export function isConnectedToPeers({ id }: MemberFacts, all: readonly MemberFacts[]): boolean | undefined {
  const lists = all.flatMap(({ metrics }) => (metrics.value?.activePeers ? [metrics.value.activePeers] : []));
  return lists.length > 0 ? lists.flat().includes(id) : undefined;
}

/**
 * Returns the members to replace, because their data differs from that of a majority. Empty also if members differ, but
 * no majority shows which of them is right.
 */
export function findOutvoted(facts: Facts): readonly MemberFacts[] {
  const diverged = findDiverged(facts);
  const others = facts.members
    .filter(member => !diverged.has(member) && !member.isLearner && member.status.value)
    .map(({ hash }) => ({ hash: hash?.value }));
  return doesMajorityAgree(others, [...diverged.values()], countVoters(facts)) ? [...diverged.keys()] : [];
}

/** Returns the members that cannot reach the majority that others have. What else they report follows from that. */
export function findCutOff(facts: Facts): readonly MemberFacts[] {
  return hasProvenQuorum(facts.members)
    ? facts.members.filter(member => classifyAnswer(member, facts.members) === 'noQuorum')
    : [];
}

/** A member that has started, but serves nothing. */
export interface UnavailableMember {
  readonly name: string;
  /**
   * `down` requires that no other member is connected to it. `unreachable` is one that the others are connected to, at
   * an address that only the member list names.
   */
  readonly reason: 'down' | 'silent' | 'unreachable' | 'cutOff' | 'defragmenting';
}

/** The members that serve nothing, and what that means for the quorum. */
export interface Unavailability {
  readonly members: readonly UnavailableMember[];
  /** How many more voting members can fail; absent if that is unknown, or if the quorum is lost. */
  readonly tolerance?: number;
}

/** Returns undefined if there is no such member. Without a quorum, those that only wait for it are omitted. */
export function findUnavailable(facts: Facts): Unavailability | undefined {
  const states = [...judgeMembers(facts)];
  const members = states.flatMap(([member, state]) => {
    const reason = explainUnavailable(member, state, facts.members);
    return reason ? [{ name: member.name || (member.endpoint ?? member.id.toString(16)), reason }] : [];
  });
  if (members.length === 0) {
    return undefined;
  }
  const serving = states.filter(([, { kind }]) => kind === 'serving').length;
  const isCertain =
    states.every(([, { kind }]) => kind !== 'notAsked' && kind !== 'diverged') &&
    members.every(({ reason }) => reason !== 'unreachable');
  const tolerance = facts.quorum && isCertain ? serving - facts.quorum.quorum : -1;
  return { members, ...(tolerance >= 0 && { tolerance }) };
}

function explainUnavailable(
  member: MemberFacts,
  { kind }: MemberState,
  all: readonly MemberFacts[],
): UnavailableMember['reason'] | undefined {
  switch (kind) {
    case 'busy':
      return 'defragmenting';
    case 'cutOff':
      return hasProvenQuorum(all) ? 'cutOff' : undefined;
    case 'silent':
      return explainSilence(member, all);
    default:
      return undefined;
  }
}

function explainSilence(member: MemberFacts, all: readonly MemberFacts[]): UnavailableMember['reason'] {
  const code = member.status.problem?.code ?? '';
  // Only a process that runs can present a certificate.
  if (member.endpoint !== undefined || code.startsWith('tls.')) {
    return 'silent';
  }
  const isConnected = isConnectedToPeers(member, all);
  if (isConnected === false || (isConnected === undefined && code === 'connection.refused')) {
    return 'down';
  }
  return member.endpoints.some(({ isConfigured }) => isConfigured) ? 'silent' : 'unreachable';
}

// Measures what clients ask of each member, as the difference between two readings of /metrics, and which keys they
// write in between.

export interface MethodLoad extends Pick<MethodCounters, 'calls' | 'failed' | 'messages'> {
  readonly method: string;
  /** Calls that took longer than `slowSeconds`; undefined if the member did not measure them. */
  readonly slow: number | undefined;
}

export interface MeasuredLoad extends MemberCounters {
  readonly seconds: number;
  /** The methods, with the most calls first. */
  readonly methods: readonly MethodLoad[];
}

export interface MemberLoad {
  readonly member: MemberFacts;
  /** The load, or `restarted` if the member has reset its counters between the readings. */
  readonly load: Fact<MeasuredLoad | 'restarted'>;
}

export interface WrittenKeys {
  /** The keys, with the most writes first. */
  readonly keys: readonly { readonly key: Uint8Array; readonly writes: number; readonly bytes: number }[];
  readonly writes: number;
  /** False if there were too many writes or keys to count all of them. */
  readonly isComplete: boolean;
}

export interface ClusterLoad {
  readonly members: readonly MemberLoad[];
  readonly written: Fact<WrittenKeys>;
  /** Set if the member list is unknown, so that `members` has only those of the connection's endpoints. */
  readonly listProblem?: Problem | undefined;
}

interface Reading {
  readonly counters: LoadCounters;
  readonly time: number;
}

const timeoutMilliseconds = 5000;

/**
 * Takes the first readings, and returns a function that takes the second ones.
 * @throws {EtcdscopeError} `cancelled`; `call.unsupported` for kine.
 */
export async function beginLoad(store: EtcdReader, signal?: AbortSignal): Promise<() => Promise<ClusterLoad>> {
  const { members, memberList } = await collectMembers(store, { signal, isBrief: true });
  const readAll = () => Promise.all(members.map(member => readMember(store, member, signal)));
  const from = await settleAsFact(currentRevision(store, { signal }));
  const first = await readAll();
  return async () => {
    const second = await readAll();
    const written = from.value === undefined ? from : await settleAsFact(writtenSince(store, from.value, signal));
    throwIfAborted(signal);
    return {
      members: members.map((member, index) => ({
        member,
        load: between(first[index] as Fact<Reading>, second[index] as Fact<Reading>),
      })),
      written,
      listProblem: memberList.problem,
    };
  };
}

async function readMember(
  store: EtcdReader,
  { id, endpoint, status }: MemberFacts,
  signal?: AbortSignal,
): Promise<Fact<Reading>> {
  if (endpoint === undefined) {
    return status.problem ? { problem: status.problem } : notAsked('noAddress');
  }
  const deadline = new Deadline(timeoutMilliseconds);
  const { answer } = await fetchMetrics({ access: store.memberAccess, id, endpoint, deadline, signal });
  if (!answer.value) {
    return answer;
  }
  const counters = readLoadCounters(answer.value.body.toString('latin1'));
  // A response without any methods is not from etcd, which has at least counted our own calls.
  return counters.methods.size > 0
    ? { value: { counters, time: performance.now() } }
    : { problem: { code: 'call.unsupported', facts: { endpoint, path: '/metrics', status: answer.value.status } } };
}

function between(first: Fact<Reading>, second: Fact<Reading>): MemberLoad['load'] {
  if (!first.value) {
    return first;
  }
  if (!second.value) {
    return second;
  }
  const before = first.value.counters;
  const after = second.value.counters;
  const since = (name: keyof MemberCounters) => after.member[name] - before.member[name];
  const member = {
    sentBytes: since('sentBytes'),
    receivedBytes: since('receivedBytes'),
    slowApplies: since('slowApplies'),
  };
  // The start time can differ by a few seconds without a restart: it is derived from the boot time, which moves when
  // the clock is adjusted.
  if (Math.abs((after.startedAt ?? 0) - (before.startedAt ?? 0)) > 2 || member.sentBytes < 0) {
    return { value: 'restarted' };
  }
  const methods = [...after.methods].map(([method, counters]) => {
    const of = (name: keyof MethodCounters) => Math.max(0, counters[name] - (before.methods.get(method)?.[name] ?? 0));
    const slow = counters.timed > 0 ? Math.max(0, of('timed') - of('fast')) : undefined;
    return { method, calls: of('calls'), failed: of('failed'), messages: of('messages'), slow };
  });
  return {
    value: {
      ...member,
      seconds: (second.value.time - first.value.time) / 1000,
      methods: methods.filter(({ calls, messages }) => calls + messages > 0).sort((a, b) => b.calls - a.calls),
    },
  };
}

const maxWrites = 100_000;
const maxKeys = 20_000;
/** Longer keys are counted by their first bytes. */
const maxKeyBytes = 512;
const listedKeys = 10;

/**
 * Counts the writes since a revision. They are read from the history afterwards, because a watch during the measurement
 * would add to the measured bytes.
 */
async function writtenSince(store: EtcdReader, from: bigint, outer?: AbortSignal): Promise<WrittenKeys> {
  const last = await currentRevision(store, { signal: outer });
  const counts = new Map<string, { key: Uint8Array; writes: number; bytes: number }>();
  const ended = new AbortController();
  const timer = setTimeout(() => ended.abort(), 2 * timeoutMilliseconds);
  const signal = AbortSignal.any(presentItems([ended.signal, outer]));
  let reached = from;
  let writes = 0;
  let hasRoom = true;
  try {
    const range = prefixRange(new Uint8Array());
    for await (const updates of last > from ? store.watch({ ...range, startRevision: from + 1n, signal }) : []) {
      for (const update of updates) {
        if ((update.type === 'put' || update.type === 'delete') && update.modRevision <= last) {
          const name = Buffer.from(update.key.subarray(0, maxKeyBytes)).toString('latin1');
          const count = counts.get(name) ?? { key: new Uint8Array(Buffer.from(name, 'latin1')), writes: 0, bytes: 0 };
          count.writes++;
          count.bytes += update.value?.length ?? 0;
          hasRoom &&= counts.size < maxKeys;
          if (hasRoom) {
            counts.set(name, count);
          }
          writes++;
          reached = update.modRevision;
        }
      }
      if (reached >= last || writes >= maxWrites) {
        break;
      }
    }
  } finally {
    clearTimeout(timer);
    ended.abort();
  }
  const keys = [...counts.values()].sort((a, b) => b.writes - a.writes || b.bytes - a.bytes).slice(0, listedKeys);
  return { keys, writes, isComplete: hasRoom && reached >= last };
}

/**
 * The latencies of a member's linearizable reads, in milliseconds. One or several of each member, over the same time.
 */
type Latencies = readonly number[];

/**
 * The number of slow reads that each follower must have if there are several readings, so that one delay at each of
 * them at different times is not taken for the leader's.
 */
const minSlowReads = 2;

/**
 * Returns true if the leader is the likely cause of slow reads. Followers ask it for each linearizable read, so a
 * leader that stops for moments delays all of them, while its own reads are fast: it answers the ones that arrive while
 * it runs. A machine that is far away would make the leader's reads slow, too.
 */
export function isLeaderSlow(leader: Latencies, followers: readonly Latencies[], limit: Limit): boolean {
  const slow = (latencies: Latencies) => latencies.filter(latency => grade(latency, limit) !== 'ok').length;
  const slowEverywhere = Math.min(...followers.map(slow));
  const needed = Math.min(minSlowReads, Math.max(1, ...followers.map(({ length }) => length)));
  return (
    // One follower alone can be slow for its own reasons.
    followers.length >= 2 && leader.length > 0 && slowEverywhere >= needed && slow(leader) * 3 <= slowEverywhere
  );
}
