/** Compares the members with each other, by their hashes and their revisions. */

import { bytesFromText } from '../base/bytes';
import type { KeyspaceHash } from '../etcd/memberStatus';
import type { DeadlineOptions } from './deadline';
import type { Fact } from './fact';
import { knownFact, notAskedFact, settleAsFact } from './fact';
import type { ConsistencyFacts, HashFacts, MemberFacts, RevisionGap } from './healthFacts';
import { leaderOf } from './quorum';

/** A member's status, or the reason why it has none; further answers are pending. */
export type MemberStanding = Pick<MemberFacts, 'id' | 'endpoint' | 'isEndpointShared' | 'status'>;

export interface ComparisonOptions extends Omit<DeadlineOptions, 'access'> {
  readonly access: Pick<DeadlineOptions['access'], 'hashKv' | 'look'>;
}

export interface HashOptions extends ComparisonOptions {
  readonly isSkipped?: boolean | undefined;
}

export interface MemberHashes {
  readonly consistency: Fact<ConsistencyFacts>;
  /** By member id. */
  readonly hashes: ReadonlyMap<bigint, Fact<HashFacts>>;
}

/**
 * Bytes in use, equal to etcd's default quota. Larger databases are not hashed: the member reads the whole database for
 * that, which takes seconds even at this size.
 */
const maxHashedBytes = 2 * 1024 ** 3;

/** A compaction can happen between the members' answers. The next attempt probably runs after it. */
const maxAttempts = 3;

/**
 * Asks all reached members for the hash of their keys, at the newest revision that all of them have.
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function hashMembers(members: readonly MemberStanding[], options: HashOptions): Promise<MemberHashes> {
  const { access, deadline, signal, isSkipped } = options;
  const refusal = isSkipped ? notAskedFact('notWanted') : whyNot(members);
  if (refusal) {
    return { consistency: refusal, hashes: new Map() };
  }
  let asked = members.flatMap(({ id, endpoint, status }) =>
    endpoint !== undefined && status.value ? [{ id, endpoint, revision: status.value.header.revision }] : [],
  );
  for (let attempt = 1; ; attempt++) {
    const revision = asked.reduce(
      (least, each) => (each.revision < least ? each.revision : least),
      asked[0]?.revision ?? 0n,
    );
    const answers = await Promise.all(
      asked.map(({ endpoint }) =>
        settleAsFact(access.hashKv(endpoint, revision, { timeoutMilliseconds: deadline.left, signal })),
      ),
    );
    const isUneven = new Set(answers.map(({ value }) => value?.compactRevision)).size > 1;
    if (!isUneven || attempt === maxAttempts || deadline.hasPassed) {
      return {
        consistency: knownFact({ revision }),
        hashes: new Map(asked.map(({ id }, index) => [id, factsOf(answers[index] as Fact<KeyspaceHash>)])),
      };
    }
    // Each answer contains the current revision of its member.
    asked = asked.map((each, index) => ({
      ...each,
      revision: answers[index]?.value?.header.revision ?? each.revision,
    }));
    const newest = asked.reduce((max, each) => (each.revision > max ? each.revision : max), 0n);
    asked = asked.map((each, index) => (answers[index]?.value ? each : { ...each, revision: newest }));
  }
}

/**
 * Finds out whether members count different revisions for the same writes. A member that only lags catches up before it
 * answers a linearizable read, so a revision below one that was seen before is proof. Hashes miss this: up to the
 * lowest revision they can be equal, and usually the other members have compacted it (etcd-io/etcd#13766).
 * @throws {EtcdscopeError} `cancelled`.
 */
export async function findRevisionGap(
  members: readonly MemberStanding[],
  { access, deadline, signal }: ComparisonOptions,
): Promise<RevisionGap | undefined> {
  // Members that follow different leaders can be separate clusters, which a different check reports.
  const leader = leaderOf(members);
  const followers = members.flatMap(({ id, endpoint, status: { value } }) =>
    endpoint !== undefined && value && value.leader === leader && !value.isLearner
      ? [{ id, endpoint, revision: value.header.revision }]
      : [],
  );
  const revision = newest(followers.map(each => each.revision)) ?? 0n;
  const options = { timeoutMilliseconds: deadline.left, signal };
  const lower = followers.filter(each => each.revision < revision);
  const answers = await Promise.all(
    lower.map(({ endpoint }) => settleAsFact(access.look(endpoint, { key: anyKey, isSerializable: false }, options))),
  );
  const behind = lower.filter((_, index) => (answers[index]?.value?.revision ?? revision) < revision);
  return behind.length > 0 ? { revision, behind: behind.map(({ id }) => id) } : undefined;
}

function whyNot(members: readonly MemberStanding[]): ReturnType<typeof notAskedFact> | undefined {
  if (members.some(({ isEndpointShared }) => isEndpointShared)) {
    return notAskedFact('sharedEndpoint');
  }
  const statuses = members.flatMap(({ endpoint, status }) =>
    endpoint !== undefined && status.value ? [status.value] : [],
  );
  if (statuses.length < 2) {
    return notAskedFact('nothingToCompare');
  }
  const size = Math.max(...statuses.map(({ databaseSizeInUse }) => Number(databaseSizeInUse)));
  return size > maxHashedBytes ? notAskedFact('databaseTooLarge', { size, limit: maxHashedBytes }) : undefined;
}

function factsOf({ value, problem }: Fact<KeyspaceHash>): Fact<HashFacts> {
  return value ? knownFact({ hash: value.hash, compactRevision: value.compactRevision }) : { problem };
}

export const anyKey = bytesFromText('health');

export function newest(revisions: readonly bigint[]): bigint | undefined {
  return revisions.reduce<bigint | undefined>(
    (max, revision) => (max === undefined || revision > max ? revision : max),
    undefined,
  );
}
