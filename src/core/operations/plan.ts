/** A plan of maintenance steps, with its conditions and its journal. */

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pause } from '../base/concurrency';
import { EtcdscopeError, throwIfAborted, throwUnless } from '../base/errors';
import { readContent, sharedFolder } from '../base/ownFiles';
import { count, record, text } from '../base/shape';
import type { EtcdReader } from '../etcd/etcdStore';
import { collectMembers } from '../health/collectMembers';
import type { AlarmType, ClusterFacts, MemberFacts } from '../health/healthFacts';
import {
  classifyAbsence,
  hasProvenQuorum,
  hasSharedEndpoint,
  highestOf,
  spaceOf,
  wasNotAsked,
} from '../health/memberState';
import { isSendingSnapshot } from './internal/runningSnapshots';

// A plan is data: steps with what each of them changes, made from facts by a pure function. `runPlan` carries it out,
// after checking before each step that the cluster is still as the plan expects.

/** One change to the cluster. `member` is the id of the member that it concerns. */
export type PlanStep =
  /** Removes the revisions before this one, except the last one of each key. */
  | { readonly kind: 'compact'; readonly revision: bigint }
  /** Gives the free pages of a member's database back to its disk. The member answers no requests meanwhile. */
  | { readonly kind: 'defragment'; readonly member: bigint }
  /** Moves leadership from a member to a different one. */
  | { readonly kind: 'moveLeader'; readonly member: bigint; readonly to: bigint }
  | { readonly kind: 'disarmAlarm'; readonly member: bigint; readonly alarm: Exclude<AlarmType, 'unknown'> }
  /** Proves that the cluster accepts writes, without touching a key. */
  | { readonly kind: 'proveWrites' }
  /** Adds a member to the cluster. After that, it has to be started. */
  | {
      readonly kind: 'addMember';
      readonly name: string;
      readonly peerUrls: readonly string[];
      readonly isLearner: boolean;
    }
  /** Waits until a member has started and received the data. Without an id, the member that the plan has added. */
  | { readonly kind: 'awaitMember'; readonly member?: bigint }
  /** Gives a learner a vote. Without an id, the member that the plan has added. */
  | { readonly kind: 'promoteMember'; readonly member?: bigint }
  | { readonly kind: 'removeMember'; readonly member: bigint }
  | { readonly kind: 'updateMember'; readonly member: bigint; readonly peerUrls: readonly string[] };

/** A member as a plan expects to find it. */
export interface PlanMember {
  readonly id: bigint;
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
  /** In bytes; undefined if unknown. */
  readonly quota?: number;
  /**
   * True if the plan takes into account that it does not answer. All other members must be healthy before each step.
   */
  readonly isAbsent?: boolean;
}

/** The steps of a guided operation in order, with the cluster for which they were planned. */
export interface Plan {
  readonly clusterId: bigint;
  /** The members of the cluster. If one is added or removed, the plan is outdated. */
  readonly members: readonly PlanMember[];
  readonly steps: readonly PlanStep[];
  /**
   * Set if the data of the members is known to differ. It is no obstacle: a cluster that is out of space has to be
   * compacted anyway.
   */
  readonly hasDifferentData?: true;
  /** Set if the connection shows only the namespace of a gRPC proxy, while the steps affect all keys. */
  readonly exceedsNamespace?: true;
}

/** The share of its quota that every database must be below before the alarm NOSPACE is disarmed. */
export const maxQuotaUse = 0.9;

/** The share of its quota below which a database needs no maintenance. */
export const roomyQuotaUse = 0.5;

/**
 * Returns the members of the cluster after a step.
 * @param added The id of the member that the plan adds; 0n before etcd has assigned one.
 */
export function membersAfter(members: readonly PlanMember[], step: PlanStep, added = 0n): readonly PlanMember[] {
  const changed = (id: bigint, change: Partial<PlanMember>) =>
    members.map(member => (member.id === id ? { ...member, ...change } : member));
  switch (step.kind) {
    case 'addMember':
      return [
        ...members,
        { id: added, name: step.name, peerUrls: step.peerUrls, isLearner: step.isLearner, isAbsent: true },
      ];
    case 'awaitMember':
      return changed(step.member ?? added, { isAbsent: false });
    case 'promoteMember':
      return changed(step.member ?? added, { isLearner: false });
    case 'updateMember':
      return changed(step.member, { peerUrls: step.peerUrls });
    case 'removeMember':
      return members.filter(({ id }) => id !== step.member);
    default:
      return members;
  }
}

/** Counts the votes: of how many members there are, how many answer, and how many a decision requires. */
export function votesOf(members: readonly Pick<PlanMember, 'isLearner' | 'isAbsent'>[]) {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return {
    voters: voters.length,
    present: voters.filter(({ isAbsent }) => !isAbsent).length,
    quorum: Math.floor(voters.length / 2) + 1,
  };
}

/** What is to change about the members of a cluster. `member` is the id of an existing one. */
export type MemberChange =
  /** As a learner, the new member is promoted when it has caught up. */
  | {
      readonly kind: 'add';
      readonly name: string;
      readonly peerUrls: readonly string[];
      readonly isLearner: boolean;
      /** The id of the new member, if an earlier run has added it. The plan continues from there. */
      readonly joined?: bigint;
    }
  | {
      readonly kind: 'replace';
      readonly member: bigint;
      readonly name: string;
      readonly peerUrls: readonly string[];
      readonly joined?: bigint;
    }
  | { readonly kind: 'remove'; readonly member: bigint }
  | { readonly kind: 'promote'; readonly member: bigint }
  | { readonly kind: 'updatePeerUrls'; readonly member: bigint; readonly peerUrls: readonly string[] };

/**
 * `quotaUnknown` if the size could not be compared with anything; `filled` if the cluster ran out of space during the
 * save.
 */
export type QuotaWarning = 'quotaUnknown' | 'filled';

/** The progress of a guided operation. `steps` is the number of all its steps. */
export interface JournalEntry {
  /** Milliseconds since 1970. */
  readonly startedAt: number;
  readonly steps: number;
  /** The number of steps that were finished. */
  readonly done: number;
}

export interface StoredEntry extends JournalEntry {
  readonly run: string;
}

/** Milliseconds without a sign of life after which a run has ended, with its window or its machine. */
const silence = 30_000;

/**
 * Returns where the last run on a cluster ended, if its process ended in the middle. Never throws: an unreadable
 * journal counts as none.
 */
export async function interruptedRun(
  clusterId: bigint,
  folder = sharedFolder('operations'),
): Promise<JournalEntry | undefined> {
  const path = pathOf(clusterId, folder);
  return (await isAlive(path)) ? undefined : read(path);
}

export function pathOf(clusterId: bigint, folder: string): string {
  return join(folder, `${clusterId.toString(16)}.json`);
}

export async function isAlive(path: string): Promise<boolean> {
  const modified = (await stat(path).catch(() => undefined))?.mtimeMs;
  // The clock of this machine can have been set back since.
  return modified !== undefined && Math.abs(Date.now() - modified) < silence;
}

const isEntry = record({ run: text(), startedAt: count, steps: count, done: count });

export async function read(path: string): Promise<StoredEntry | undefined> {
  const entry = await readContent(path);
  return isEntry(entry) && entry.startedAt <= Date.now() ? entry : undefined;
}

/** Why the cluster is not as the plan expects. `member` is the one concerned. */
export interface Surprise {
  readonly reason:
    | 'clusterReplaced'
    | 'membersChanged'
    | 'memberUnreachable'
    /** Its addresses are not safe to contact. */
    | 'memberNotAsked'
    /** It listens only on its own node, to which the connection does not lead. */
    | 'memberOnOwnNode'
    /** The user may not read the status of the member. */
    | 'notPermitted'
    | 'memberBehind'
    | 'noQuorum'
    | 'leaderChanged'
    | 'corrupt'
    | 'aboveQuota'
    | 'quotaUnknown'
    /** The endpoint leads to different members, as behind a load balancer. */
    | 'endpointShared'
    /** A defragmentation would wait for its end, and the member would answer nobody until then. */
    | 'snapshotInProgress'
    /** The defragmentation made the database no smaller, although it had free pages. */
    | 'notFreed'
    /** It was added, and has not been started yet. */
    | 'memberNotStarted'
    /** It was dead when the plan was made, and answers again. */
    | 'memberReturned'
    /** Too few voting members would answer after the step. */
    | 'quorumAtRisk'
    /** etcd changes its members only after they have been connected to each other for a few seconds. */
    | 'notConnected'
    /** A different process has begun to work on the cluster, for example while this machine slept. */
    | 'takenOver';
  readonly member?: bigint;
}

/** What to do about a step: carry it out, skip it because its purpose is already fulfilled, or stop. */
export type Condition = 'ready' | 'fulfilled' | Surprise;

/** The maximum number of log entries that a member can be behind and still take over at once. */
const maxLag = 1000n;

/** @throws {EtcdscopeError} `operation.badInput` if a call can reach any member, so that none can be chosen. */
export function requireOwnEndpoints(facts: ClusterFacts): void {
  if (hasSharedEndpoint(facts)) {
    throw new EtcdscopeError('operation.badInput', { reason: 'throughProxy' });
  }
}

/** Checks whether a step can be carried out now. */
export function conditionOfStep(step: PlanStep, plan: Plan, facts: ClusterFacts): Condition {
  const surprise = surpriseOf(plan, facts);
  if (surprise) {
    return surprise;
  }
  switch (step.kind) {
    case 'defragment': {
      // All requests would wait for the leader. Alone, it has nobody to hand over to.
      const hasOthers = plan.members.filter(({ isLearner }) => !isLearner).length > 1;
      return facts.leader === step.member && hasOthers ? { reason: 'leaderChanged', member: step.member } : 'ready';
    }
    case 'moveLeader':
      return facts.leader === step.member ? 'ready' : 'fulfilled';
    case 'disarmAlarm':
      return fullMember(plan, facts) ?? 'ready';
    case 'awaitMember':
      return incompleteMember(step.member, facts) ?? 'ready';
    case 'promoteMember':
      return facts.members.some(({ id, isLearner }) => id === step.member && !isLearner)
        ? 'fulfilled'
        : (rateRisk(step, facts) ?? 'ready');
    case 'addMember':
      return rateRisk(step, facts) ?? 'ready';
    case 'removeMember':
      return returnedMember(step.member, plan, facts) ?? rateRisk(step, facts) ?? 'ready';
    default:
      return 'ready';
  }
}

function incompleteMember(id: bigint | undefined, { members }: ClusterFacts): Surprise | undefined {
  const member = members.find(each => each.id === id);
  if (!member?.isStarted) {
    return { reason: 'memberNotStarted', ...(id !== undefined && { member: id }) };
  }
  if (!member.status.value) {
    // etcd also promotes a learner that has died since it caught up.
    return { reason: classifyAbsence(member), member: member.id };
  }
  return isBehind(member, members) ? { reason: 'memberBehind', member: member.id } : undefined;
}

function returnedMember(id: bigint, { members }: Plan, facts: ClusterFacts): Surprise | undefined {
  const wasAbsent = members.some(member => member.id === id && member.isAbsent);
  const isBack = facts.members.some(member => member.id === id && !isSilent(member));
  return wasAbsent && isBack ? { reason: 'memberReturned', member: id } : undefined;
}

function rateRisk(step: PlanStep, { members }: ClusterFacts): Surprise | undefined {
  const now = members.map(member => ({ ...member, isAbsent: isSilent(member) }));
  const { present, quorum } = votesOf(membersAfter(now, step));
  return present < quorum ? { reason: 'quorumAtRisk' } : undefined;
}

/**
 * Returns the first reason not to touch the cluster: while one member is busy, all others must be healthy.
 * @param facts Can be brief, see `CollectMembersOptions`.
 */
export function surpriseOf(plan: Plan, facts: ClusterFacts): Surprise | undefined {
  const { members, leader, clusterId } = facts;
  const absent = new Set(plan.members.filter(({ isAbsent }) => isAbsent).map(({ id }) => id));
  const isShared = hasSharedEndpoint(facts);
  // Any member can take a compaction, so one that cannot be asked from here does not prevent it.
  const isForAnyMember = isShared && plan.steps.every(({ kind }) => kind === 'compact');
  const expected = members.filter(member => !absent.has(member.id) && !(isForAnyMember && wasNotAsked(member)));
  const silent = expected.find(isSilent);
  const isSameList =
    facts.memberList.value === undefined ||
    (members.length === plan.members.length && plan.members.every(({ id }) => members.some(other => other.id === id)));
  if (clusterId !== undefined && clusterId !== plan.clusterId) {
    return { reason: 'clusterReplaced' };
  }
  if (!isSameList) {
    return { reason: 'membersChanged' };
  }
  if (isShared && !isForAnyMember) {
    return { reason: 'endpointShared' };
  }
  const refusing = members.find(({ status }) => status.problem?.code.startsWith('auth.'));
  if (refusing) {
    return { reason: 'notPermitted', member: refusing.id };
  }
  if (!hasProvenQuorum(members) || leader === undefined) {
    return { reason: 'noQuorum', ...(silent?.endpoint === undefined && silent && { member: silent.id }) };
  }
  if (silent) {
    return { reason: classifyAbsence(silent), member: silent.id };
  }
  const corrupt = members.flatMap(({ alarms }) => alarms).find(({ type }) => type === 'CORRUPT');
  if (corrupt) {
    return { reason: 'corrupt', member: corrupt.memberId };
  }
  const behind = expected.find(member => isBehind(member, members));
  return behind && { reason: 'memberBehind', member: behind.id };
}

/** A member that rewrites its database still reports its status. A learner answers no linearizable reads. */
export function isSilent({ endpoint, status, isLearner, linearizableRead }: MemberFacts): boolean {
  return endpoint === undefined || !status.value || (!isLearner && linearizableRead.value === undefined);
}

function isBehind(member: MemberFacts, members: readonly MemberFacts[]): boolean {
  const newest = highestOf(members, status => status.raftAppliedIndex);
  return newest - (member.status.value?.raftAppliedIndex ?? 0n) > maxLag;
}

/** etcd raises the alarm again with the next write to a member that is still too large. */
function fullMember(plan: Plan, { members }: ClusterFacts): Surprise | undefined {
  const isAbsent = (member: MemberFacts) =>
    isSilent(member) && plan.members.some(({ id, isAbsent }) => id === member.id && isAbsent);
  for (const member of members.filter(each => !each.isLearner && !isAbsent(each))) {
    const quota = plan.members.find(({ id }) => id === member.id)?.quota;
    if (quota === undefined) {
      return { reason: 'quotaUnknown', member: member.id };
    }
    // A quota below 0 means that there is none.
    if (quota > 0 && (spaceOf(member).size ?? 0) >= quota * maxQuotaUse) {
      return { reason: 'aboveQuota', member: member.id };
    }
  }
  return undefined;
}

/** A plan and where it is carried out. Its members are those that the cluster should have now. */
export interface PlanInProgress<Store extends EtcdReader = EtcdReader> {
  readonly store: Store;
  readonly plan: Plan;
}

export interface AwaitOptions {
  /** The maximum time to wait for members that do not answer, in milliseconds. */
  readonly patienceMilliseconds?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called after each check that found a surprise. */
  readonly onWait?: (surprise: Surprise) => void;
}

const defaultPatience = 60_000;
/** Milliseconds. */
const metricsMilliseconds = 5000;
/** Milliseconds between two checks of the members. */
const checkInterval = 500;
/** Milliseconds after which all members know that one was added or removed. */
const memberListPatience = 3000;

/**
 * Checks the members again and again until there is no surprise: a single check can fail because of a short election or
 * a slow answer.
 * @throws {EtcdscopeError} `operation.stopped` with the last surprise; `cancelled`.
 */
export async function awaitCluster(
  progress: PlanInProgress,
  check: (facts: ClusterFacts) => Surprise | undefined,
  { patienceMilliseconds = defaultPatience, signal, onWait }: AwaitOptions = {},
): Promise<ClusterFacts> {
  const startedAt = performance.now();
  for (;;) {
    throwIfAborted(signal);
    const facts = await collectMembers(progress.store, { isBrief: true });
    const surprise = check(facts);
    if (!surprise) {
      return facts;
    }
    if (performance.now() - startedAt > Math.min(patienceMilliseconds, patienceWith(surprise))) {
      throw stopped(progress, surprise);
    }
    onWait?.(surprise);
    await pause(checkInterval, undefined);
  }
}

/** Returns how long a healthy cluster can take to recover from a surprise, in milliseconds. */
function patienceWith({ reason }: Surprise): number {
  switch (reason) {
    case 'memberUnreachable':
    case 'memberBehind':
    case 'memberNotStarted':
    case 'noQuorum':
      return Number.POSITIVE_INFINITY;
    // A member that is busy can miss the time to answer at its own address.
    case 'endpointShared':
    case 'membersChanged':
      return memberListPatience;
    default:
      return 0;
  }
}

/** Milliseconds. For a short election or a slow answer. */
const checkPatience = 5000;

/**
 * Checks whether the first step of a plan can be carried out now, before somebody is asked to confirm it.
 * @throws {EtcdscopeError} `operation.stopped` with the reason; `cancelled`.
 */
export async function checkPlan(store: EtcdReader, plan: Plan, options: AwaitOptions = {}): Promise<void> {
  const [step] = plan.steps;
  if (step) {
    await awaitStep(step, { store, plan }, { patienceMilliseconds: checkPatience, ...options });
  }
}

/**
 * Sends a change of the members again as long as etcd refuses it because they have not been connected long enough, or
 * because a learner has not caught up. A refusal changes nothing, but the cluster can change in the meantime.
 * @param step is checked again before each attempt but the first.
 * @throws {EtcdscopeError} `operation.stopped` if it still refuses after the usual patience; the errors of the change.
 */
export async function onceConnected<Result>(
  step: PlanStep,
  progress: PlanInProgress,
  change: () => Promise<Result>,
  { patienceMilliseconds = defaultPatience, signal, onWait }: AwaitOptions,
): Promise<Result> {
  for (const startedAt = performance.now(); ; ) {
    try {
      return await change();
    } catch (error) {
      throwUnless(error, 'cluster.membersNotReady');
    }
    if (performance.now() - startedAt > patienceMilliseconds) {
      throw stopped(progress, { reason: 'notConnected' });
    }
    onWait?.({ reason: 'notConnected' });
    await pause(checkInterval, undefined);
    await awaitStep(step, progress, { patienceMilliseconds, signal, onWait });
  }
}

/**
 * Waits until a member is sending no snapshot. Until that is sent, a defragmentation would block all requests to the
 * member.
 * @param step is checked again after a wait.
 * @returns the milliseconds of the wait; 0 if there was none.
 * @throws {EtcdscopeError} `operation.stopped` if it still sends one after the usual patience; `cancelled`.
 */
export async function untilSnapshotSent(
  step: PlanStep & { readonly kind: 'defragment' },
  endpoint: string,
  progress: PlanInProgress,
  { patienceMilliseconds = defaultPatience, signal, onWait }: AwaitOptions,
): Promise<number> {
  const surprise = { reason: 'snapshotInProgress', member: step.member } as const;
  const startedAt = performance.now();
  let waited = 0;
  while (await isSendingSnapshot(progress.store.memberAccess, { id: step.member, endpoint }, metricsMilliseconds)) {
    if (performance.now() - startedAt > patienceMilliseconds) {
      throw stopped(progress, surprise);
    }
    onWait?.(surprise);
    await pause(checkInterval, undefined);
    await awaitStep(step, progress, { patienceMilliseconds, signal, onWait });
    waited = Math.floor(performance.now() - startedAt);
  }
  return waited;
}

/** Waits until a step can be carried out, or is fulfilled. */
export function awaitStep(step: PlanStep, progress: PlanInProgress, options: AwaitOptions): Promise<ClusterFacts> {
  const check = (facts: ClusterFacts) => {
    const condition = conditionOfStep(step, progress.plan, facts);
    return typeof condition === 'string' ? undefined : condition;
  };
  return awaitCluster(progress, check, options);
}

/** Returns the error of a plan that stops because of a surprise. */
export function stopped({ store, plan }: PlanInProgress, { reason, member }: Surprise): EtcdscopeError {
  const name = plan.members.find(({ id }) => id === member)?.name || member?.toString(16);
  return new EtcdscopeError('operation.stopped', { endpoint: store.endpoints[0], reason, member: name });
}
