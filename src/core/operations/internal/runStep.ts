/** How each kind of step is carried out. */

import { hasCode, isEtcdscopeError, throwUnless } from '../../base/errors';
import type { EtcdStore } from '../../etcd/etcdStore';
import type { ClusterFacts, MemberFacts } from '../../health/healthFacts';
import { type MemberSpace, memberSpaceOf } from '../../health/memberSpace';
import {
  type AwaitOptions,
  awaitCluster,
  type PlanInProgress,
  planStoppedError,
  retryUntilConnected,
  untilSnapshotSent,
} from '../awaitCluster';
import type { PlanMember, PlanStep } from '../plan';
import { isSilent, surpriseOf } from './stepConditions';

export interface StepOptions extends AwaitOptions {
  /** As found right before the step. */
  readonly facts: ClusterFacts;
}

/** For calls that a member answers at once. */
export const soon = { timeoutMilliseconds: 15_000 } as const;
/** Milliseconds. Compacting ten million revisions takes etcd two minutes, defragmenting 8 GiB one. */
const longCallMilliseconds = 30 * 60 * 1000;
/** How often a member must identify itself before a call that must not reach a different one. */
const identifications = 5;

export interface StepResult {
  /** The milliseconds of the step in which it waited for the member to finish sending a snapshot. */
  readonly snapshotWait?: number;
  /** The id of the member that the step added. */
  readonly added?: bigint;
  /** The members that did not confirm a compaction that others carried out. */
  readonly unconfirmed?: readonly bigint[];
}

/**
 * Carries out one step.
 * @throws {EtcdscopeError} the errors of the calls, and `operation.stopped`.
 */
export async function runStep(
  step: PlanStep,
  progress: PlanInProgress<EtcdStore>,
  options: StepOptions,
): Promise<StepResult> {
  const { maintenance } = progress.store;
  const { facts } = options;
  const leader = endpointOf(facts, facts.leader);
  const whenConnected = <Result>(change: () => Promise<Result>) => retryUntilConnected(step, progress, change, options);
  switch (step.kind) {
    case 'compact':
      return { unconfirmed: await compact(step.revision, progress, votersOf(facts)) };
    case 'defragment':
      return defragment(step, progress, options);
    case 'moveLeader':
      await checkEndpoint(leader, step.member, progress);
      await maintenance.moveLeader(leader, step.to, soon);
      break;
    case 'disarmAlarm': {
      // Since the plan was made, other members can have raised NOSPACE too: each does with the first write that it is
      // too large for. Another CORRUPT alarm is a different matter, which nobody has confirmed.
      const alarms = facts.members.flatMap(member => member.alarms);
      const raised = step.alarm === 'NOSPACE' ? alarms.filter(({ type }) => type === 'NOSPACE') : [];
      for (const memberId of new Set([step.member, ...raised.map(alarm => alarm.memberId)])) {
        await maintenance.disarmAlarm(leader, { memberId, type: step.alarm }, soon);
      }
      break;
    }
    case 'proveWrites':
      // Each member compares its own database with its quota.
      for (const { endpoint = '' } of votersOf(facts)) {
        await maintenance.proveWrites(endpoint, soon);
      }
      break;
    case 'awaitMember':
      await untilFollowing(step.member, progress, options);
      break;
    case 'addMember':
      return { added: newMember(await whenConnected(() => maintenance.addMember(leader, step, soon)), progress) };
    case 'promoteMember':
      // Its name is known once it has started, and can be a different one than the plan expects.
      await checkMember(leader, step.member, progress, false);
      await whenConnected(() => maintenance.promoteMember(leader, step.member ?? 0n, soon));
      break;
    case 'removeMember': {
      // A member that removes itself can stop before it answers.
      const other = facts.members.find(({ id, endpoint, isLearner }) => id !== step.member && endpoint && !isLearner);
      const endpoint = other?.endpoint ?? leader;
      await checkMember(endpoint, step.member, progress, true);
      await whenConnected(() => maintenance.removeMember(endpoint, step.member, soon));
      break;
    }
    case 'updateMember':
      await checkMember(leader, step.member, progress, true);
      await maintenance.updateMember(leader, { memberId: step.member, peerUrls: step.peerUrls }, soon);
  }
  return {};
}

/** Returns the members that take part in a step. One that does not answer now is one that the plan does without. */
function votersOf({ members }: ClusterFacts): readonly MemberFacts[] {
  return members.filter(member => !member.isLearner && !isSilent(member));
}

/**
 * Waits until a member has received an entry that is newer than the step. A member that has caught up and then lost its
 * connection to the others still answers, and etcd would give it a vote.
 */
async function untilFollowing(
  id: bigint | undefined,
  progress: PlanInProgress<EtcdStore>,
  { facts, signal, onWait }: StepOptions,
): Promise<void> {
  const { maintenance, memberAccess } = progress.store;
  const leader = endpointOf(facts, facts.leader);
  await maintenance.proveWrites(leader, soon).catch(error => {
    // The refusal is an entry of the log, too: etcd raises the alarm with it, or refuses the write when it applies it.
    throwUnless(error, 'cluster.noSpace');
  });
  const { raftIndex } = await memberAccess.status(leader, soon);
  await awaitCluster(
    progress,
    ({ members }) => {
      const applied = members.find(member => member.id === id)?.status.value?.raftAppliedIndex ?? 0n;
      return applied < raftIndex && id !== undefined ? { reason: 'memberBehind', member: id } : undefined;
    },
    { patienceMilliseconds: longCallMilliseconds, signal, onWait },
  );
}

/** The next steps concern the new member, and must not reach a different one. */
function newMember(id: bigint, progress: PlanInProgress): bigint {
  if (progress.plan.members.some(member => member.id === id)) {
    throw planStoppedError(progress, { reason: 'membersChanged' });
  }
  return id;
}

/**
 * The plan names members as one endpoint has listed them. Before a change, the member that receives it must know them
 * by the same names and addresses.
 */
async function checkMember(
  endpoint: string,
  id: bigint | undefined,
  { store, plan }: PlanInProgress,
  isNamed: boolean,
): Promise<void> {
  const { members } = await store.memberAccess.members(endpoint, soon);
  const expected = plan.members.find(member => member.id === id);
  const found = members.find(member => member.id === id);
  const urlsOf = ({ peerUrls }: Pick<PlanMember, 'peerUrls'>) => peerUrls.toSorted().join();
  const isSame =
    expected !== undefined &&
    found !== undefined &&
    urlsOf(expected) === urlsOf(found) &&
    (!isNamed || expected.name === found.name);
  if (!isSame) {
    throw planStoppedError({ store, plan }, { reason: 'membersChanged' });
  }
}

/**
 * Compacts, and waits until each member has removed the revisions: they do so at their own pace. Asked again, a member
 * answers that they are compacted, once it is done. A learner refuses it, and follows the others.
 * @returns the members that did not confirm it, although others did: the revisions are gone.
 * @throws the error of a member if none confirmed it.
 */
export async function compact(
  revision: bigint,
  { store }: Pick<PlanInProgress<EtcdStore>, 'store'>,
  members: readonly Pick<MemberFacts, 'id' | 'endpoint'>[],
): Promise<readonly bigint[]> {
  const options = { timeoutMilliseconds: longCallMilliseconds };
  const failures = new Map<bigint, unknown>();
  for (const { id, endpoint = '' } of members) {
    await store.maintenance.compact(endpoint, revision, options).catch(error => {
      if (!hasCode(error, 'revision.compacted')) {
        failures.set(id, error);
      }
    });
  }
  if (failures.size === members.length) {
    const errors = [...failures.values()];
    // One that can have been carried out counts more than a refused connection.
    throw errors.find(error => isEtcdscopeError(error) && error.facts.outcome === 'unknown') ?? errors[0];
  }
  return [...failures.keys()];
}

/**
 * If the connection breaks, the member continues. Then its next answer shows whether it has finished: a member that was
 * killed in the middle returns with its old database.
 */
async function defragment(
  step: PlanStep & { readonly kind: 'defragment' },
  progress: PlanInProgress<EtcdStore>,
  options: StepOptions,
): Promise<StepResult> {
  const { facts, signal } = options;
  const { member } = step;
  const endpoint = endpointOf(facts, member);
  const snapshotWait = await untilSnapshotSent(step, endpoint, progress, options);
  await checkEndpoint(endpoint, member, progress);
  try {
    await progress.store.maintenance.defragment(endpoint, { timeoutMilliseconds: longCallMilliseconds });
  } catch (error) {
    if (!isEtcdscopeError(error) || error.facts.outcome !== 'unknown') {
      throw error;
    }
    // This can take long if the member hangs, so it can be cancelled.
    const after = await awaitCluster(progress, found => surpriseOf(progress.plan, found), {
      patienceMilliseconds: longCallMilliseconds,
      signal,
    });
    if ((spaceIn(after, member)?.size ?? 0) >= (spaceIn(facts, member)?.size ?? 0)) {
      throw error;
    }
  }
  return { snapshotWait };
}

/**
 * Only its answer proves that a route leads to a member. A load balancer can send each call to a different one, and two
 * of them must not be busy at once.
 */
async function checkEndpoint(endpoint: string, member: bigint, progress: PlanInProgress): Promise<void> {
  for (let count = 0; count < identifications; count++) {
    const { header } = await progress.store.memberAccess.status(endpoint, soon);
    if (header.memberId !== member) {
      throw planStoppedError(progress, { reason: 'endpointShared', member });
    }
  }
}

/** Returns the address at which a member answered; empty if it did not. */
export function endpointOf({ members }: ClusterFacts, id: bigint | undefined): string {
  return members.find(member => member.id === id)?.endpoint ?? '';
}

export function spaceIn({ members }: ClusterFacts, id: bigint): MemberSpace | undefined {
  const member = members.find(each => each.id === id);
  return member && memberSpaceOf(member);
}
