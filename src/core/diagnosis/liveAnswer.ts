/** What a member says about itself now, which is the strongest evidence. */
import { bytesFromText } from '../base/bytes';
import { presentItems } from '../base/collections';
import { type EtcdscopeError, throwIfUnexpected } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { CallOptions } from '../base/keyValue';
import type { EtcdReader } from '../etcd/etcdReader';
import { settleAsFact } from '../health/fact';
import type { HashFacts } from '../health/healthFacts';
import { statusAlarms } from '../health/statusAlarms';
import { withoutUrlCredentials } from '../secrets/secretText';
import { type Evidence, evidenceWithoutLine } from './evidence';
import type { ListedMember } from './internal/files/pastedOutput';

export interface LiveAnswer {
  /** In hexadecimal, as in the logs. */
  readonly id: string;
  readonly clusterId: string;
  /** False also if it names a leader, but gets no answer to a linearizable read, as in a one-way partition. */
  readonly hasLeader: boolean;
  readonly isLeader: boolean;
  readonly revision: bigint;
  /** The last entry of Raft that it knows to be committed. */
  readonly commitIndex: number;
  readonly version: string;
  readonly alarms: readonly string[];
  /** The members that an alarm CORRUPT names. */
  readonly corruptedIds: readonly string[];
  /** Both are set if it was compared with other members. See `ComparedMemberData`. */
  readonly hash?: HashFacts | undefined;
  readonly isBehind?: boolean | undefined;
  readonly databaseBytes: number;
  /** Since etcd 3.6. */
  readonly quotaBytes: number | undefined;
  readonly members: readonly ListedMember[];
  /** True if it lacks the keys that every cluster of its distribution has. */
  readonly lacksKubernetes: boolean;
  readonly evidence: Evidence;
}

/** The result of asking at one endpoint. */
export interface Inquiry {
  readonly endpoint: string;
  readonly answer?: LiveAnswer;
  /** Why there is no answer. */
  readonly error?: EtcdscopeError;
  /** True if that is the reason. */
  readonly isDefragmenting?: boolean;
}

/**
 * Sends only requests that write nothing. A member without a quorum answers too.
 * @param store Has one endpoint.
 * @param name For the evidence.
 * @param keyPrefix See `Distribution`.
 * @throws EtcdscopeError any error of the store.
 */
export async function readLiveAnswer(
  store: EtcdReader,
  name: string,
  keyPrefix: string | undefined,
  options: CallOptions,
): Promise<LiveAnswer> {
  store.requireEtcd();
  // Somebody can have deleted the keys of the distribution, but hardly all Deployments too.
  const prefixes = keyPrefix ? [keyPrefix, '/registry/deployments/'] : [];
  const requests = prefixes.map(prefix => ({
    ...prefixRange(bytesFromText(prefix)),
    countOnly: true,
    isSerializable: true,
  }));
  const [status, members, keys] = await Promise.all([
    store.status(options),
    // A learner lists no members, and a user can lack the permission to read.
    store.members(options).catch(error => throwIfUnexpected(error)),
    Promise.all(requests.map(request => store.range(request, options))).catch(error => throwIfUnexpected(error)),
  ]);
  const { memberId, clusterId, revision } = status.header;
  const raised = statusAlarms(status);
  const alarms = [...new Set(raised.map(({ type }) => type))];
  const isCutOff = status.leader !== 0n && !status.isLearner && !(await servesReads(store, options));
  const leader = members?.find(({ id }) => id === status.leader)?.name ?? status.leader.toString(16);
  const facts = presentItems([
    `cluster=${clusterId.toString(16)}`,
    members ? `members=${members.map(member => member.name || '?').sort()}` : undefined,
    `leader=${status.leader === 0n ? 'none' : leader}`,
    isCutOff ? 'linearizable-read=timeout' : '',
    `revision=${revision}`,
    ...(alarms.length > 0 ? [`alarms=${alarms}`, `dbSize=${status.databaseSize}`] : []),
  ]);
  const evidence = evidenceWithoutLine(name, facts.filter(Boolean).join(' '));
  return {
    id: memberId.toString(16),
    clusterId: clusterId.toString(16),
    hasLeader: status.leader !== 0n && !isCutOff,
    isLeader: status.leader === memberId && !isCutOff,
    revision,
    commitIndex: Number(status.raftIndex),
    version: status.version,
    alarms,
    corruptedIds: raised.filter(({ type }) => type === 'CORRUPT').map(alarm => alarm.memberId.toString(16)),
    databaseBytes: Number(status.databaseSize),
    quotaBytes: Number(status.databaseQuota) > 0 ? Number(status.databaseQuota) : undefined,
    members: (members ?? []).map(({ id, peerUrls: [peerUrl = ''], clientUrls: [clientUrl = ''], ...rest }) => ({
      ...rest,
      id: id.toString(16),
      peerUrl: withoutUrlCredentials(peerUrl),
      clientUrl: withoutUrlCredentials(clientUrl),
      evidence,
    })),
    lacksKubernetes: prefixes.length > 0 && keys?.every(each => each.count === 0) === true,
    evidence,
  };
}

/** Milliseconds. */
const maxReadTime = 4000;

/** A refusal, such as for a permission or an alarm, says nothing against a member. */
async function servesReads({ memberAccess }: EtcdReader, { signal }: CallOptions): Promise<boolean> {
  const request = { key: bytesFromText('health'), isSerializable: false };
  const reading = memberAccess.look(memberAccess.endpoints[0] ?? '', request, {
    timeoutMilliseconds: maxReadTime,
    signal,
  });
  const { problem } = await settleAsFact(reading);
  return problem?.code !== 'call.timeout' && problem?.code !== 'cluster.noLeader';
}

/** An API server fills an empty etcd with its roles within seconds, so the revision alone does not show this. */
export function isEmptyMember({ revision, lacksKubernetes }: LiveAnswer): boolean {
  return revision <= 1n || lacksKubernetes;
}

/**
 * Returns the answer whose member list counts: of a cluster with data, then of the largest one, then the most current.
 */
export function chooseMainAnswer(answers: readonly LiveAnswer[]): LiveAnswer | undefined {
  const ranks: readonly ((answer: LiveAnswer) => number | boolean | bigint)[] = [
    answer => !isEmptyMember(answer),
    ({ clusterId }) => new Set(answers.filter(each => each.clusterId === clusterId).map(({ id }) => id)).size,
    ({ hasLeader }) => hasLeader,
    ({ members }) => members.length,
    ({ revision }) => revision,
  ];
  return answers
    .filter(({ members }) => members.length > 0)
    .sort((a, b) => ranks.map(rank => Number(rank(b)) - Number(rank(a))).find(Boolean) ?? 0)[0];
}
