/** Collects the facts of a cluster, and judges them. */

import { bytesFromText } from '../base/bytes';
import { type MemberCallOptions, withinDeadline } from '../base/concurrency';
import { throwIfAborted } from '../base/errors';
import type { MemberStatus } from '../etcd/clusterTypes';
import type { EtcdReader } from '../etcd/etcdStore';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { oldestRevision } from '../keyspace/liveHistory';
import { copyKeyspace } from '../keyspace/walkKeys';
import {
  type CheckResult,
  type CheckStatus,
  type CheckTheme,
  defaultThresholds,
  type Evaluation,
  type HealthArea,
  isProblem,
  mapFact,
  type ThresholdChanges,
  thresholdsWith,
} from './checkResult';
import {
  authenticationFacts,
  compactionFacts,
  findRevisionGap,
  hashMembers,
  type MemberStanding,
  type ReachedMember,
  surveyMembers,
} from './collectMembers';
import { type ClusterFacts, type Fact, type HealthFacts, known, notAsked, settleAsFact } from './healthFacts';
import { type AnyCheck, checkList } from './internal/checks/checkList';
import { hex } from './internal/checks/checkTools';
import type { Check } from './internal/checks/defineCheck';
import { quotaUse, quotaUseOf } from './internal/checks/space';
import {
  type SampledKeyspace,
  sampleKeyspace,
  type UnsampledKeyspace,
  withKeyspace,
} from './internal/kubernetes/keyspaceFacts';
import type { SamplingOptions } from './internal/kubernetes/sampling';
import { MemberProbing } from './internal/members/probeMember';
import { probeOtherPorts, readStartFlags } from './internal/members/probePorts';
import { alarmType, Deadline, type DeadlineOptions, sleep } from './memberState';

export interface CollectFactsOptions {
  /** Takes no sample of the keyspace, so that the facts about it are absent. */
  readonly skipsKeys?: boolean;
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
      return sampleKeyspace(copy, deadline, signal);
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
  return sampled ? withKeyspace(facts, sampled, signal) : facts;
}

/**
 * Collects the facts that kine has: those of its keys, its history and the size of its database.
 * @throws {EtcdscopeError} `cancelled`, and the error of the first read.
 */
export async function collectKineFacts(
  store: EtcdReader,
  { signal, isLight, skipsKeys }: CollectFactsOptions = {},
): Promise<HealthFacts> {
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
    skipsKeys ? { reader: store } : sampleKeyspace(store, deadline, signal, isLight ? { maxBytes: maxLightBytes } : {}),
  ]);
  const absent = notAsked('notWanted');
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
    compaction: mapFact(oldest, revision => known({ currentRevision, compactRevision: revision > 1n ? revision : 0n })),
  };
  return withKeyspace(facts, sampled, signal);
}

/** Milliseconds. At 250 kB/s, that is enough for all Secrets that are checked, beside the other reads. */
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
    return known(undefined);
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
    const problem = notAsked('memberUnreachable');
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
  return mapFact(asked, alarms => known(alarms.map(({ memberId, type }) => ({ memberId, type: alarmType(type) }))));
}

/** A value that is found once or not at all. */
function firstOne<Value>() {
  let settle: (value: Value | undefined) => void = () => {};
  const wait = new Promise<Value | undefined>(resolve => {
    settle = resolve;
  });
  return { wait, settle };
}

// The result of a health check, as plain data that JSON can represent: 64-bit numbers are strings, member ids are
// hexadecimal as in etcdctl, byte sizes and counts are numbers.

export type CheckId = AnyCheck['id'];

/** The measurements of each check, as its rule returns them. */
export type CheckMeasures = {
  readonly [Each in AnyCheck as Each['id']]: NonNullable<NonNullable<ReturnType<Each['evaluate']>>['measured']>;
};

/** The result of one check in a report. */
export interface CheckOf<Id extends CheckId> extends CheckResult<CheckMeasures[Id]> {
  readonly id: Id;
  readonly theme: CheckTheme;
  /**
   * Set for a finding of an earlier check that could not be repeated: the time of that check, in milliseconds since 1970.
   */
  readonly foundAt?: number;
}

/** A union that is discriminated by `id`. */
export type HealthCheck = { readonly [Id in CheckId]: CheckOf<Id> }[CheckId];

/** The result of `evaluateHealth`: each check, and the verdicts that follow from them. */
export interface HealthReport {
  /** The worst status of all checks; `unknown` if there is no problem, but `notChecked` is not empty. */
  readonly verdict: CheckStatus;
  /** The same for each area that was evaluated. */
  readonly verdicts: { readonly [Area in HealthArea]?: CheckStatus };
  /** The checks without a result that a cluster must pass to be called healthy, and those whose call has failed. */
  readonly notChecked: readonly CheckId[];
  readonly counts: Readonly<Record<CheckStatus, number>>;
  /**
   * In the order of their `position` in `checkList`, regardless of their results. Checks that do not apply (Kubernetes,
   * TLS) are omitted.
   */
  readonly checks: readonly HealthCheck[];
  /** Milliseconds since 1970, when the facts were collected. */
  readonly takenAt: number;
  readonly durationMilliseconds: number;
  /** Hexadecimal; absent if no member reported it. */
  readonly clusterId?: string;
}

// Answers questions about a check by its id, so that no caller needs a list of ids.

type ChecksById = { readonly [Id in CheckId]: Check<Id, CheckMeasures[Id]> };

const checksById = Object.fromEntries(checkList.map(({ check }) => [check.id, check])) as ChecksById;

/** Returns the definition of a check, with its traits. */
function findCheck<Id extends CheckId>(id: Id): Check<Id, CheckMeasures[Id]> {
  return checksById[id];
}

/** Returns the area under whose headline the findings of a check appear. */
export function areaOfCheck(id: CheckId): HealthArea {
  return findCheck(id).area;
}

/** Returns true if the findings of a check do not affect whether etcd works or keeps its data. */
export function isAboutExposure(id: CheckId): boolean {
  const check = findCheck(id);
  return check.area === 'security' && check.isAboutExposure;
}

/** Returns true if every finding of a check can block writes or return wrong data now. */
export function alwaysThreatensService(id: CheckId): boolean {
  return findCheck(id).threatensService === true;
}

/** Returns true if a result is a problem that affects all clients now. */
export function isThreatToService<Id extends CheckId>({ id, status, measured }: CheckOf<Id>): boolean {
  if (!isProblem(status)) {
    return false;
  }
  const { threatensService } = findCheck(id);
  if (typeof threatensService === 'boolean') {
    return threatensService;
  }
  return measured !== undefined && threatensService(measured);
}

/** Compares two checks for sorting, the more urgent one first. */
export function compareUrgency(a: CheckId, b: CheckId): number {
  const findIndex = (id: CheckId) => checkList.findIndex(({ check }) => check.id === id);
  return findIndex(a) - findIndex(b);
}

/** Returns what the rule of a check has found as an entry of a report; undefined if the check does not apply. */
function labelResult({ id, theme }: AnyCheck, result: Evaluation<unknown>): HealthCheck | undefined {
  // The result comes from the rule of this check, so its measures fit the id.
  return result && ({ id, theme, ...result } as HealthCheck);
}

/**
 * Returns the results of a check, with the earlier findings that it could neither confirm nor disprove. Otherwise, a
 * slow link or an overloaded member would make a cluster look healthier.
 */
function keepFindings(
  results: readonly HealthCheck[],
  facts: HealthFacts,
  earlier: HealthReport | undefined,
): readonly HealthCheck[] {
  const isOtherCluster =
    facts.clusterId !== undefined && hex(facts.clusterId) !== (earlier?.clusterId ?? hex(facts.clusterId));
  if (!earlier || isOtherCluster) {
    return results;
  }
  const byId = new Map(results.map(result => [result.id, result]));
  for (const finding of earlier.checks.filter(isLasting)) {
    if (isUndecided(finding, byId.get(finding.id), facts)) {
      byId.set(finding.id, { ...finding, foundAt: finding.foundAt ?? earlier.takenAt });
    }
  }
  return [...byId.values()];
}

function isLasting({ id, status }: HealthCheck): boolean {
  return isProblem(status) && findCheck(id).isLasting;
}

function isUndecided(finding: HealthCheck, result: HealthCheck | undefined, facts: HealthFacts): boolean {
  const concerned = (finding.members ?? []).filter(({ status }) => isProblem(status)).map(({ memberId }) => memberId);
  const areRemoved = concerned.length > 0 && facts.memberList.value?.every(({ id }) => !concerned.includes(hex(id)));
  if (areRemoved || isProblem(result?.status)) {
    return false;
  }
  if (!result && finding.measured && 'objects' in finding.measured) {
    return facts.objectProblems?.value === undefined;
  }
  if (!result) {
    // A check is omitted if it does not apply, and also if nothing could be read for it.
    return (
      facts.valueSizes === undefined || (finding.theme === 'kubernetes' && facts.kubernetes?.problem !== undefined)
    );
  }
  const isSilent = result.members?.some(({ memberId, status }) => status === 'unknown' && concerned.includes(memberId));
  // Webhooks that only the API server can try are unknown for good, although the others were checked.
  const isAnswered = result.id === 'webhooks' && result.measured?.isWhole;
  return (result.status === 'unknown' && !isAnswered) || isSilent === true;
}

const checksInReportOrder = checkList.toSorted((a, b) => a.position - b.position).map(({ check }) => check);

/**
 * Evaluates the facts. The same facts always produce the same report. The report is plain data that can be serialized
 * as JSON.
 * @param only Omits the checks of the other area.
 * @param earlier The last report of this cluster. Its findings stay until the facts disprove them.
 */
export function evaluateHealth(
  facts: HealthFacts,
  changes: ThresholdChanges = {},
  only?: HealthArea,
  earlier?: HealthReport,
): HealthReport {
  const thresholds = thresholdsWith(changes);
  const server = facts.kine ? 'kine' : 'etcd';
  const current = checksInReportOrder
    .filter(({ appliesTo }) => appliesTo.includes(server))
    .flatMap(check => labelResult(check, check.evaluate(facts, thresholds)) ?? []);
  const all = keepFindings(current, facts, earlier);
  const ofArea = (area: HealthArea) => all.filter(({ id }) => areaOfCheck(id) === area);
  const results = only ? ofArea(only) : all;
  const areas = only ? [only] : (['operation', 'security'] as const);
  return {
    verdict: decideVerdict(results),
    verdicts: Object.fromEntries(areas.map(area => [area, decideVerdict(ofArea(area))])),
    notChecked: results.filter(lacksProof).map(({ id }) => id),
    counts: countStatuses(results),
    checks: results,
    takenAt: facts.takenAt,
    durationMilliseconds: facts.durationMilliseconds,
    ...(facts.clusterId !== undefined && { clusterId: hex(facts.clusterId) }),
  };
}

export function countStatuses(results: readonly { readonly status: CheckStatus }[]): HealthReport['counts'] {
  const counts = { ok: 0, warning: 0, critical: 0, unknown: 0 };
  for (const { status } of results) {
    counts[status]++;
  }
  return counts;
}

/** A check that fails with one of these was asked in vain, unlike one that has too little data to judge. */
const failedCalls: readonly unknown[] = [
  'call.timeout',
  'call.failed',
  'cluster.tooManyRequests',
  'auth.permissionDenied',
];

function lacksProof({ id, status, problem }: HealthCheck): boolean {
  return status === 'unknown' && (findCheck(id).provesHealth || failedCalls.includes(problem?.code));
}

function decideVerdict(results: readonly HealthCheck[]): CheckStatus {
  const problem = (['critical', 'warning'] as const).find(status => results.some(result => result.status === status));
  return problem ?? (results.some(lacksProof) ? 'unknown' : 'ok');
}

/**
 * Returns the worst finding of the health check about space; undefined if it has none. No other view may then call the
 * space fine.
 */
export function spaceConcern(facts: HealthFacts, more: readonly AnyCheck[] = []): HealthCheck | undefined {
  const checks = checkList
    .map(({ check }) => check)
    .filter(check => check.theme === 'space' && check.judgesDatabaseSize);
  const found = [...checks, ...more]
    .flatMap(check => labelResult(check, check.evaluate(facts, defaultThresholds)) ?? [])
    .filter(({ status }) => isProblem(status));
  return found.find(({ status }) => status === 'critical') ?? found[0];
}

/** As {@link spaceConcern}, for a view that has only asked the members. */
export function quotaConcern(facts: ClusterFacts): HealthCheck | undefined {
  const check = labelResult(quotaUse, quotaUseOf(facts, defaultThresholds.quotaUse));
  return isProblem(check?.status) ? check : undefined;
}
