/** Collects the facts for a health check. */

import { bytesFromText } from '../base/bytes';
import { throwIfAborted } from '../base/errors';
import type { MemberCallOptions } from '../base/timers';
import { sleep, withinDeadline } from '../base/timers';
import type { EtcdReader } from '../etcd/etcdReader';
import type { MemberStatus } from '../etcd/memberStatus';
import { copyKeyspace } from '../keyspace/copyKeyspace';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { oldestRevision } from '../keyspace/oldestRevision';
import type { ReachedMember } from './collectMembers';
import { surveyMembers } from './collectMembers';
import type { DeadlineOptions } from './deadline';
import { Deadline } from './deadline';
import type { Fact } from './fact';
import { knownFact, mapFact, notAskedFact, settleAsFact } from './fact';
import type { MemberStanding } from './hashMembers';
import { findRevisionGap, hashMembers } from './hashMembers';
import type { HealthFacts } from './healthFacts';
import { withAllSecrets } from './internal/kubernetes/countSecrets';
import type { SampledKeyspace, UnsampledKeyspace } from './internal/kubernetes/keyspaceFacts';
import { sampleKeyspace, withKeyspace } from './internal/kubernetes/keyspaceFacts';
import type { SamplingOptions } from './internal/kubernetes/sampling';
import { MemberProbing } from './internal/members/probeMember';
import { probeOtherPorts, readStartFlags } from './internal/members/probePorts';
import { authenticationFacts, compactionFacts } from './internal/members/sharedFacts';
import { alarmType } from './statusAlarms';

export interface CollectFactsOptions {
  /** Takes no sample of the keyspace, so that the facts about it are absent. */
  readonly skipsKeys?: boolean;
  /** Reads only the first Secrets, for a caller that does not ask whether they are encrypted. */
  readonly samplesSecrets?: boolean;
  /**
   * Omits the handshakes without a client certificate, which etcd logs as rejected. Only the checks of security require
   * them.
   */
  readonly skipsHandshakes?: boolean;
  /** Gets the copy that a full check makes of a small keyspace, so that further checks need not read it again. */
  readonly onCopy?: (copy: KeyspaceReader) => void;
  readonly signal?: AbortSignal;
  /**
   * The deadline for all requests together, 6000 by default, plus the time on the link. Requests that are unanswered by
   * then are recorded as facts with a problem.
   */
  readonly deadlineMilliseconds?: number;
  /**
   * For a check that nobody has asked for: the members do not hash their data, and only a sample of the values is read.
   */
  readonly isLight?: boolean;
}

const defaultDeadline = 6000;
/** A check takes about 50 round trips in sequence, and its samples must end in half of the time. */
const roundTripsOfCheck = 120;
/**
 * The share of the total time for asking the members. The rest is for requests that depend on the answers of all
 * members.
 */
const shareForMembers = 0.6;
const maxForMembers = 3000;
const maxForLeases = 1000;
/** The bytes of values that a light check reads in search of large ones. */
const maxLightBytes = 256 * 1024;

/**
 * Collects the facts for a health check: about each member from its own answers, about the cluster, and about the
 * Kubernetes objects in it. All requests run in parallel and end by the deadline. Whatever has not arrived by then, or
 * is not permitted, is recorded as a fact with its problem.
 *
 * Only reads, but the list of alarms goes through consensus, as it does for every client.
 * @throws {EtcdscopeError} `cancelled` when the signal fires; nothing else.
 */
export async function collectFacts(store: EtcdReader, options: CollectFactsOptions = {}): Promise<HealthFacts> {
  const { signal, isLight, skipsHandshakes, deadlineMilliseconds = defaultDeadline } = options;
  store.requireEtcd();
  throwIfAborted(signal);
  const started = performance.now();
  const deadline = new Deadline(deadlineMilliseconds, {
    link: store.memberAccess.roundTrips,
    roundTrips: roundTripsOfCheck,
  });
  const chosen = firstOne<ReachedMember>();
  const standings = firstOne<readonly MemberStanding[]>();
  const asking = { access: store.memberAccess, deadline, signal };
  const probing = new MemberProbing({ ...asking, skipsHandshakes });
  const sample = async ({ endpoint, status }: ReachedMember) => {
    // The samples would delay the reads of the members that are still being timed.
    await Promise.race([standings.wait, sleep(deadline.atMost(0))]);
    const reader = store.memberAccess.reader(endpoint, () => ({ timeoutMilliseconds: deadline.left, signal }));
    if (options.skipsKeys) {
      return { reader };
    }
    if (isLight) {
      return sampleKeyspace(reader, deadline, signal, { maxBytes: maxLightBytes });
    }
    const { value: copy, problem } = await copyIfSmall(reader, status.value, asking);
    if (copy) {
      options.onCopy?.(copy);
      return sampleKeyspace(copy, deadline, signal, { isCopy: true });
    }
    // What the member has already sent of the copy would be in the way of the Secrets.
    const separate = problem?.code === 'call.timeout' ? store.memberAccess.openConnection(endpoint) : undefined;
    const forSecrets = allowForTransfer(
      separate?.reader ?? (each => store.memberAccess.reader(endpoint, each)),
      asking,
    );
    return sampleKeyspace(reader, deadline, signal, { forSecrets }).finally(() => separate?.close());
  };
  let sampling: Promise<SampledKeyspace | UnsampledKeyspace> | undefined;
  const surveying = surveyMembers(store, {
    signal,
    deadlineMilliseconds: Math.min(maxForMembers, deadlineMilliseconds * shareForMembers),
    onMember: member => probing.complete(member),
    onReached: reached => {
      probing.begin(reached);
      // A learner neither reads keys for clients nor lists alarms.
      if (!sampling && !reached.status.value?.isLearner) {
        chosen.settle(reached);
        sampling = sample(reached);
        // Awaited below, unless the signal has cancelled everything before.
        sampling.catch(() => undefined);
      }
    },
    onAllReached: standings.settle,
  }).finally(() => {
    chosen.settle(undefined);
    standings.settle(undefined);
  });
  const [cluster, whole, { consistency, hashes }, revisionGap] = await Promise.all([
    surveying,
    askCluster(store, chosen.wait, asking),
    standings.wait.then((members = []) => hashMembers(members, { ...asking, isSkipped: isLight })),
    standings.wait.then((members = []) => findRevisionGap(members, asking)),
  ]);
  const counting =
    isLight || cluster.quorum?.isProven === false
      ? undefined
      : settleAsFact(
          withinDeadline('', { timeoutMilliseconds: deadline.atMost(maxForLeases), signal }, limited =>
            store.leases.list({ signal: limited }),
          ),
        );
  // Awaited below, unless the signal has cancelled everything before.
  counting?.catch(() => undefined);
  const members = await Promise.all(
    cluster.members.map(async member => {
      const [probed, flags, ports] = await Promise.all([
        probing.whole(member),
        readStartFlags(member, asking),
        isLight || skipsHandshakes ? {} : probeOtherPorts(member, asking),
      ]);
      return { ...probed, ...flags, ...ports };
    }),
  );
  const leases = (await counting)?.value;
  const facts: HealthFacts = {
    ...cluster,
    ...(leases && { leaseCount: leases.length }),
    ...(isLight && { isLight }),
    durationMilliseconds: performance.now() - started,
    members: members.map(member => {
      const hash = hashes.get(member.id);
      // A single member has no other member to compare with.
      return hash && members.length > 1 ? { ...member, hash } : member;
    }),
    hasCredentials: store.memberAccess.hasCredentials,
    hasClientCertificate: store.memberAccess.hasClientCertificate,
    ...whole,
    consistency,
    ...(revisionGap && { revisionGap }),
    compaction: compactionFacts(members, hashes),
  };
  const sampled = await sampling;
  return sampled ? completeSecrets(await withKeyspace(facts, sampled, signal), store, options) : facts;
}

/** Milliseconds for the Secrets that did not fit beside the other reads, and their pages in sequence. */
const maxForAllSecrets = 20_000;
const roundTripsOfSecrets = 40;

/** Adds the Secrets that a full check has not read yet. @throws {EtcdscopeError} `cancelled`. */
async function completeSecrets(
  facts: HealthFacts,
  store: EtcdReader,
  { isLight, samplesSecrets, signal }: CollectFactsOptions,
): Promise<HealthFacts> {
  if (isLight || samplesSecrets) {
    return facts;
  }
  const started = performance.now();
  const { memberAccess: access } = store;
  const deadline = new Deadline(maxForAllSecrets, { link: access.roundTrips, roundTrips: roundTripsOfSecrets });
  // The store might choose a member that hangs.
  const { endpoint } = facts.members.find(({ linearizableRead }) => linearizableRead.value !== undefined) ?? {};
  const reader = endpoint ? access.reader(endpoint, () => ({ timeoutMilliseconds: deadline.left, signal })) : store;
  const completed = await withAllSecrets(facts, reader, { isOver: () => deadline.hasPassed, signal });
  return { ...completed, durationMilliseconds: facts.durationMilliseconds + performance.now() - started };
}

/**
 * Collects the facts that kine has: those of its keys, its history and the size of its database.
 * @throws {EtcdscopeError} `cancelled`, and the error of the first read.
 */
export async function collectKineFacts(store: EtcdReader, options: CollectFactsOptions = {}): Promise<HealthFacts> {
  const { signal, isLight } = options;
  const takenAt = Date.now();
  const started = performance.now();
  const key = bytesFromText('/registry/health');
  const { revision: currentRevision } = await store.range({ key }, { signal });
  const elapsed = performance.now() - started;
  const { memberAccess: access } = store;
  // kine answers this without its database.
  await settleAsFact(access.members(access.endpoints[0] ?? '', { timeoutMilliseconds: maxForMembers, signal }));
  const readMilliseconds = Math.max(0, elapsed - access.roundTrips.shortest);
  const deadline = new Deadline(defaultDeadline, { link: access.roundTrips, roundTrips: roundTripsOfCheck });
  const [status, oldest, sampled] = await Promise.all([
    settleAsFact(store.status({ signal })),
    settleAsFact(oldestRevision(store, key, currentRevision, { signal })),
    sampleKeyspace(store, deadline, signal, isLight ? { maxBytes: maxLightBytes } : {}),
  ]);
  const absent = notAskedFact('notWanted');
  const facts: HealthFacts = {
    takenAt,
    durationMilliseconds: performance.now() - started,
    ...(isLight && { isLight }),
    kine: { readMilliseconds, ...(status.value && { databaseSize: Number(status.value.databaseSize) }) },
    configuredEndpoints: store.endpoints,
    members: [],
    unmatchedEndpoints: [],
    hasCredentials: false,
    hasClientCertificate: store.memberAccess.hasClientCertificate,
    memberList: absent,
    alarmList: absent,
    authentication: absent,
    consistency: absent,
    compaction: mapFact(oldest, revision =>
      knownFact({ currentRevision, compactRevision: revision > 1n ? revision : 0n }),
    ),
  };
  return completeSecrets(await withKeyspace(facts, sampled, signal), store, options);
}

/** Milliseconds. At 250 kB/s, that is enough for the first Secrets, beside the other reads. */
const maxTransferOfSecrets = 45_000;
/** Milliseconds in which a link that is in use delivers something. */
const minAnswerTime = 1000;

/**
 * Returns how to read the Secrets beyond the deadline, as long as the link delivers data: one in plaintext is the worst
 * finding.
 */
function allowForTransfer(
  openReader: (options: () => MemberCallOptions) => KeyspaceReader,
  { deadline, signal }: DeadlineOptions,
): SamplingOptions['forSecrets'] {
  const transfer = new Deadline(deadline.left + maxTransferOfSecrets);
  const reader = openReader(() => ({
    timeoutMilliseconds: Math.max(deadline.left, minAnswerTime),
    transferMilliseconds: transfer.left,
    signal,
  }));
  return { reader, isOver: () => transfer.hasPassed };
}

/** If the link is too narrow for the copy, the rest of the time is enough for samples. */
const shareForCopy = 0.3;

/** The value is undefined if the keyspace is large. @throws {EtcdscopeError} `cancelled`. */
async function copyIfSmall(
  reader: KeyspaceReader,
  status: MemberStatus | undefined,
  { deadline, signal }: DeadlineOptions,
): Promise<Fact<KeyspaceReader | undefined>> {
  if (!status?.databaseSizeInUse || status.leader === 0n) {
    return knownFact(undefined);
  }
  const timeoutMilliseconds = Math.ceil(deadline.left * shareForCopy);
  const copying = withinDeadline('', { timeoutMilliseconds, signal }, limited =>
    copyKeyspace(reader, status.databaseSizeInUse, { signal: limited }),
  );
  return settleAsFact(copying);
}

/** Requests facts about the whole cluster from one member. */
async function askCluster(
  store: EtcdReader,
  choosing: Promise<ReachedMember | undefined>,
  options: DeadlineOptions,
): Promise<Pick<HealthFacts, 'alarmList' | 'authentication'>> {
  const member = await choosing;
  if (!member) {
    const problem = notAskedFact('memberUnreachable');
    return { alarmList: problem, authentication: problem };
  }
  const { endpoint, status } = member;
  const [alarmList, authentication] = await Promise.all([
    // The list requires a quorum. A member without a leader would wait for one.
    status.value?.leader === 0n
      ? { problem: { code: 'cluster.noLeader' as const, facts: { endpoint } } }
      : readAlarms(endpoint, options),
    authenticationFacts(store, endpoint, options),
  ]);
  return { alarmList, authentication };
}

async function readAlarms(
  endpoint: string,
  { access, deadline, signal }: DeadlineOptions,
): Promise<HealthFacts['alarmList']> {
  const asked = await settleAsFact(access.alarms(endpoint, { timeoutMilliseconds: deadline.left, signal }));
  return mapFact(asked, alarms => knownFact(alarms.map(({ memberId, type }) => ({ memberId, type: alarmType(type) }))));
}

/** A value that is found once or not at all. */
function firstOne<Value>() {
  let settle: (value: Value | undefined) => void = () => {};
  const wait = new Promise<Value | undefined>(resolve => {
    settle = resolve;
  });
  return { wait, settle };
}
