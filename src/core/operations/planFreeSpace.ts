import { presentItems } from '../base/collections';
import { hashCheck } from '../health/hashCheck';
import type { ClusterFacts, HealthFacts, MemberFacts, ResourceFacts } from '../health/healthFacts';
import type { HealthCheck } from '../health/healthReport';
import { type MemberSpace, memberSpaceOf } from '../health/memberSpace';
import { classifyAbsence, hasSharedEndpoint } from '../health/quorum';
import { spaceConcern } from '../health/spaceConcern';
import { defaultThresholds } from '../health/thresholds';
import { estimateKeyPages, minDatabaseSize, roundToPages } from './internal/databaseSize';
import { type Plan, type PlanMember, type PlanStep, roomyQuotaUse } from './plan';

/** How far {@link planFreeSpace} compacts, and which quota it assumes. */
export interface FreeSpaceOptions {
  /**
   * The revisions before this one are removed; 0n removes none. Defaults to the current revision, unless the cluster
   * was compacted recently.
   */
  readonly compactRevision?: bigint;
  /** How far history reaches back from now after that, in milliseconds; absent if unknown. */
  readonly keptHistory?: number;
  /** The quota in bytes of members that do not report theirs. */
  readonly quota?: number;
}

/** What fills the database: what to free depends on it. */
export type SpaceCause =
  /** A defragmentation frees them. */
  | 'freePages'
  /** A compaction frees them, and then a defragmentation. */
  | 'oldRevisions'
  /** Only deleting keys, or a larger quota, helps. */
  | 'liveData'
  /** Old revisions or current data: how much is live was not measured. */
  | 'unknown';

/** The database of one member now, and what the plan leaves. In bytes; absent if unknown. */
export interface SpaceForecast {
  readonly member: bigint;
  readonly quota?: number;
  readonly size: number;
  readonly inUse: number;
  /**
   * An estimate of the size after the plan. If `liveBytes` is unknown, and the plan compacts, the most that it can be.
   */
  readonly sizeAfter: number;
}

/** Why there is no plan. `member` is the one concerned. */
export interface PlanObstacle {
  readonly reason:
    | 'noQuorum'
    | 'membersUnknown'
    /** A call can reach any member. */
    | 'endpointShared'
    | 'memberUnreachable'
    /** None of its addresses is an endpoint of the connection, so it can be healthy. */
    | 'memberNotAsked'
    /** It listens only on its own node, to which the connection does not lead. */
    | 'memberOnOwnNode'
    /** The user may not read the status of the member. */
    | 'notPermitted'
    /** The member was added but never started. */
    | 'memberNotStarted'
    | 'corrupt'
    /** The alarm NOSPACE must not be disarmed before all members are below 90 % of their quota. */
    | 'quotaUnknown';
  readonly member?: bigint;
}

/** A plan that frees database space, with a forecast of its effect. */
export interface FreeSpacePlan extends Plan {
  /** What takes the largest part of the largest database. */
  readonly cause: SpaceCause;
  readonly space: readonly SpaceForecast[];
  /**
   * An estimate of the bytes of a database with only the keys and their current values; absent if it is unknown before
   * the compaction.
   */
  readonly liveBytes?: number;
  /** True if there is history that a compaction can remove; undefined if that could not be read. */
  readonly hasHistory: boolean | undefined;
  /** Set if the cluster was never compacted, and has no Kubernetes API server that would do it. */
  readonly lacksCompaction?: true;
  /** How far history will reach back, in milliseconds; absent if unknown, or if the plan does not compact. */
  readonly keptHistory?: number;
  /** The prefixes with the most data, largest first. */
  readonly largest: readonly ResourceFacts[];
  /** Set if Kubernetes objects were found. If the keys could not be read, `largest` is empty. */
  readonly hasKubernetes?: true;
  /** See {@link spaceConcern}. */
  readonly concern?: HealthCheck;
  /** If there are any, there are no steps. */
  readonly obstacles: readonly PlanObstacle[];
}

/** A defragmentation that frees a smaller share of a database is not worth the pause. */
const minReclaimableShare = 0.1;

/**
 * Milliseconds. Kubernetes compacts every five minutes, and keeps as much history. Removing that makes its clients
 * start anew.
 */
const recentHistory = 10 * 60 * 1000;

const maxLargest = 5;

/**
 * Plans how to free space in the databases of a cluster, in the order that interrupts its clients the least: compact,
 * defragment the followers one by one, move leadership to one of them, defragment the old leader, disarm the alarm
 * NOSPACE, prove that writes work. If the alarm has outlasted its cause, and no history is chosen, only the last two.
 *
 * @param facts From `collectFacts`.
 * @returns A plan without steps if there are obstacles, or nothing to free.
 */
export function planFreeSpace(facts: HealthFacts, options: FreeSpaceOptions = {}): FreeSpacePlan {
  const raised = spaceAlarms(facts);
  const { clusterId, members } = maintenancePlanOf(facts, [], options);
  const isRoomy = facts.members.every(member => {
    const space = memberSpaceOf(member);
    return (space.size ?? Number.POSITIVE_INFINITY) < (quotaOf(space, options) ?? 0) * roomyQuotaUse;
  });
  const isAlarmOnly = raised.length > 0 && isRoomy && options.compactRevision === undefined;
  const liveBytes = liveBytesOf(facts);
  const isUrgent = raised.length > 0 || isFillingWithHistory(facts, options, liveBytes);
  const compactRevision = isAlarmOnly ? 0n : compactRevisionOf(facts, options, isUrgent);
  const kept = keptShare(facts, compactRevision);
  const space = facts.members.flatMap(member => forecast(member, options, liveBytes, kept));
  const obstacles = obstaclesOf(facts, members, raised.length > 0);
  const largest = [...(facts.kubernetes?.value?.resources ?? []), ...(facts.otherPrefixes?.value ?? [])]
    .sort((a, b) => b.estimatedBytes - a.estimatedBytes)
    .slice(0, maxLargest);
  const keptHistory = compactRevision === facts.compaction.value?.currentRevision ? 0 : options.keptHistory;
  const concern = spaceConcern(facts);
  const history = facts.compaction.value;
  const plan = {
    clusterId,
    members,
    cause: causeOf(space, liveBytes),
    space,
    ...(liveBytes !== undefined && { liveBytes }),
    hasHistory: history && history.currentRevision > history.compactRevision,
    ...(facts.compaction.value?.compactRevision === 0n && !facts.kubernetes && { lacksCompaction: true as const }),
    ...(hashCheck.evaluate(facts, defaultThresholds)?.status === 'critical' && { hasDifferentData: true as const }),
    ...(compactRevision > 0n && keptHistory !== undefined && { keptHistory }),
    largest,
    ...(facts.kubernetes?.value && { hasKubernetes: true as const }),
    ...(concern && { concern }),
    obstacles,
  };
  if (obstacles.length > 0) {
    return { ...plan, steps: [] };
  }
  const chooseMembersToDefragment = () => {
    if (isAlarmOnly) {
      return [];
    }
    // How much a compaction frees is an estimate at best, and the alarm needs every database below its quota.
    return compactRevision > 0n || raised.length > 0
      ? members.filter(({ isAbsent }) => !isAbsent).map(({ id }) => id)
      : worthwhile(space);
  };
  const changes: readonly PlanStep[] = presentItems([
    compactRevision > 0n && ({ kind: 'compact', revision: compactRevision } as const),
    ...defragmentations(facts, chooseMembersToDefragment()),
    ...[...new Set(raised.map(({ memberId }) => memberId))].map(
      member => ({ kind: 'disarmAlarm', member, alarm: 'NOSPACE' }) as const,
    ),
  ]);
  return {
    ...plan,
    space: space.map(forecast =>
      isDefragmented(forecast, changes) ? forecast : { ...forecast, sizeAfter: forecast.size },
    ),
    steps: changes.length > 0 ? [...changes, { kind: 'proveWrites' }] : [],
  };
}

/** Returns a plan with these steps, for the members of the cluster as they are now. */
export function planOf(facts: ClusterFacts, steps: readonly PlanStep[], options: FreeSpaceOptions = {}): Plan {
  const members = facts.members.map((member): PlanMember => {
    const { id, name, peerUrls, isLearner } = member;
    const quota = quotaOf(memberSpaceOf(member), options);
    return { id, name, peerUrls, isLearner, ...(quota !== undefined && { quota }) };
  });
  return {
    clusterId: facts.clusterId ?? 0n,
    members,
    steps,
    ...(facts.revisionGap && { hasDifferentData: true }),
    ...(facts.intermediaries?.some(({ hasNamespace }) => hasNamespace) && { exceedsNamespace: true }),
  };
}

/**
 * Like {@link planOf}, for Free Space and for each of its steps on its own, so that they follow one rule: a member that
 * is down prevents them, unless etcd is out of space.
 */
export function maintenancePlanOf(
  facts: AlarmedFacts,
  steps: readonly PlanStep[],
  options: FreeSpaceOptions = {},
): Plan {
  const plan = planOf(facts, steps, options);
  const isNeeded = (id: bigint) =>
    steps.some(
      step => (step.kind === 'defragment' && step.member === id) || (step.kind === 'moveLeader' && step.to === id),
    );
  const absent = dispensableMembers(facts).filter(id => !isNeeded(id));
  return {
    ...plan,
    members: plan.members.map(member => (absent.includes(member.id) ? { ...member, isAbsent: true } : member)),
  };
}

type AlarmedFacts = ClusterFacts & Partial<Pick<HealthFacts, 'alarmList'>>;

/** Returns the members that maintenance does not wait for. */
export function dispensableMembers(facts: AlarmedFacts): readonly bigint[] {
  return spaceAlarms(facts).length > 0 ? facts.members.filter(isDead).map(({ id }) => id) : [];
}

function spaceAlarms({ alarmList, members }: AlarmedFacts): MemberFacts['alarms'] {
  return (alarmList?.value ?? members.flatMap(({ alarms }) => alarms)).filter(({ type }) => type === 'NOSPACE');
}

/** Only a quota that the member reports, or that the user knows: an assumed one can be wrong. */
function quotaOf({ quota, quotaSource }: MemberSpace, options: FreeSpaceOptions): number | undefined {
  return quotaSource === 'assumed' ? options.quota : quota;
}

/**
 * Returns true if a database needs maintenance, and most of it is old revisions. That happens, for example, right after
 * somebody has deleted large keys to make room.
 */
function isFillingWithHistory(facts: HealthFacts, options: FreeSpaceOptions, liveBytes: number | undefined): boolean {
  const space = facts.members.flatMap(member => forecast(member, options, liveBytes, 1));
  const isCrowded = space.some(({ size, quota = 0 }) => quota > 0 && size >= quota * roomyQuotaUse);
  return isCrowded && causeOf(space, liveBytes) === 'oldRevisions';
}

/** @param isUrgent True if even recent history must be removed. */
function compactRevisionOf(
  { compaction, takenAt }: HealthFacts,
  { compactRevision }: FreeSpaceOptions,
  isUrgent: boolean,
): bigint {
  if (!compaction.value) {
    return compactRevision ?? 0n;
  }
  const { currentRevision, compactRevision: last, oldestRevisionAt, lastCompactionAt } = compaction.value;
  if (compactRevision !== undefined) {
    return compactRevision > last ? compactRevision : 0n;
  }
  const oldest = oldestRevisionAt ?? lastCompactionAt;
  const isRecent = !isUrgent && oldest !== undefined && takenAt - oldest < recentHistory;
  return isRecent || currentRevision <= last ? 0n : currentRevision;
}

/**
 * Estimates the pages that all keys and their current values need. Returns undefined if a sample of them was not
 * typical.
 */
function liveBytesOf({ kubernetes, otherPrefixes, valueSizes, members }: HealthFacts): number | undefined {
  const { bytes, count: keys = 0 } = valueSizes?.value ?? {};
  const parts = [...(kubernetes?.value?.resources ?? []), ...(otherPrefixes?.value ?? [])];
  if (bytes !== undefined) {
    // The average of all keys would hide that most are small and a few are large. Those of one part are more alike.
    const groups = parts.length > 0 ? parts : [{ count: keys, estimatedBytes: bytes }];
    const padding = groups.reduce(
      (sum, { count, estimatedBytes }) => sum + estimateKeyPages(count, estimatedBytes) - estimatedBytes,
      0,
    );
    return minDatabaseSize + bytes + padding;
  }
  const isWhole =
    otherPrefixes?.value &&
    !kubernetes?.problem &&
    kubernetes?.value?.isComplete !== false &&
    !parts.some(({ isAtLeast }) => isAtLeast);
  const live = parts.reduce((sum, { count, estimatedBytes }) => sum + estimateKeyPages(count, estimatedBytes), 0);
  // More than there is.
  const isTooMuch = live > Math.max(...members.map(member => memberSpaceOf(member).inUse ?? 0));
  return isWhole && !isTooMuch ? minDatabaseSize + live : undefined;
}

/** Returns the share of the old revisions that a compaction keeps, as if all of them had the same size. */
function keptShare({ compaction }: HealthFacts, compactRevision: bigint): number {
  if (compactRevision === 0n || !compaction.value) {
    return compactRevision === 0n ? 1 : 0;
  }
  const { currentRevision, compactRevision: last } = compaction.value;
  return currentRevision > last ? Number(currentRevision - compactRevision) / Number(currentRevision - last) : 0;
}

function forecast(
  member: MemberFacts,
  options: FreeSpaceOptions,
  liveBytes: number | undefined,
  kept: number,
): readonly SpaceForecast[] {
  const found = memberSpaceOf(member);
  const { size, inUse = size } = found;
  if (size === undefined || inUse === undefined) {
    return [];
  }
  const quota = quotaOf(found, options);
  const live = Math.min(inUse, liveBytes ?? inUse);
  const sizeAfter = Math.min(size, roundToPages(live + (inUse - live) * kept));
  return [{ member: member.id, ...(quota !== undefined && { quota }), size, inUse, sizeAfter }];
}

function causeOf(space: readonly SpaceForecast[], liveBytes: number | undefined): SpaceCause {
  const { size, inUse } = space.reduce((largest, each) => (each.size > largest.size ? each : largest), {
    size: 0,
    inUse: 0,
  });
  const free = size - inUse;
  if (liveBytes === undefined) {
    return free >= inUse ? 'freePages' : 'unknown';
  }
  const live = Math.min(liveBytes, inUse);
  const old = inUse - live;
  if (free >= old && free >= live) {
    return 'freePages';
  }
  return old >= live ? 'oldRevisions' : 'liveData';
}

function obstaclesOf(
  { members, memberList, quorum, alarmList }: HealthFacts,
  planned: readonly PlanMember[],
  isFull: boolean,
): readonly PlanObstacle[] {
  if (hasSharedEndpoint({ members })) {
    return [{ reason: 'endpointShared' }];
  }
  if (!memberList.value) {
    return [{ reason: 'membersUnknown' }];
  }
  const isPlanned = (id: bigint) => planned.some(member => member.id === id && member.isAbsent);
  const unreachable = members
    .filter(({ id, endpoint, status }) => !isPlanned(id) && (endpoint === undefined || !status.value))
    .map((member): PlanObstacle => ({ reason: silenceOf(member), member: member.id }));
  const corrupt = (alarmList.value ?? members.flatMap(({ alarms }) => alarms)).find(({ type }) => type === 'CORRUPT');
  const withoutQuota = isFull ? planned.find(({ quota, isAbsent }) => quota === undefined && !isAbsent) : undefined;
  return presentItems([
    !quorum?.isProven && ({ reason: 'noQuorum' } as const),
    ...unreachable,
    corrupt && ({ reason: 'corrupt', member: corrupt.memberId } as const),
    withoutQuota && ({ reason: 'quotaUnknown', member: withoutQuota.id } as const),
  ]);
}

function silenceOf(member: MemberFacts): PlanObstacle['reason'] {
  if (!member.isStarted) {
    return 'memberNotStarted';
  }
  if (member.status.problem?.code.startsWith('auth.')) {
    return 'notPermitted';
  }
  return classifyAbsence(member);
}

/**
 * Returns true for a member that is down, or has never started. While etcd refuses writes, waiting for it costs more
 * than a pause of those that are left: without space, it could not even be replaced.
 */
function isDead(member: MemberFacts): boolean {
  const isSilent = member.endpoint === undefined || !member.status.value;
  return isSilent && ['memberUnreachable', 'memberNotStarted'].includes(silenceOf(member));
}

function isDefragmented({ member }: SpaceForecast, steps: readonly PlanStep[]): boolean {
  return steps.some(step => step.kind === 'defragment' && step.member === member);
}

function worthwhile(space: readonly SpaceForecast[]): readonly bigint[] {
  return space
    .filter(({ size, sizeAfter }) => size - sizeAfter >= size * minReclaimableShare)
    .map(({ member }) => member);
}

/**
 * Returns the steps that defragment members in the order that interrupts clients the least: the followers one by one,
 * then the leader, after one of the others has taken over.
 */
export function defragmentations({ members, leader }: ClusterFacts, chosen: readonly bigint[]): readonly PlanStep[] {
  // A learner refuses it.
  const isVoter = (id: bigint) => members.some(member => member.id === id && !member.isLearner);
  const followers = chosen.filter(member => member !== leader && isVoter(member));
  const steps = followers.map((member): PlanStep => ({ kind: 'defragment', member }));
  if (leader === undefined || !chosen.includes(leader)) {
    return steps;
  }
  const candidates = members.filter(({ id, isLearner, status }) => id !== leader && !isLearner && status.value);
  // If possible, one that is defragmented before the leader.
  const successor = candidates.find(({ id }) => followers.includes(id)) ?? candidates[0];
  return presentItems([
    ...steps,
    successor && ({ kind: 'moveLeader', member: leader, to: successor.id } as const),
    { kind: 'defragment', member: leader },
  ]);
}
