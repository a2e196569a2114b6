/** Waits until a cluster is ready for a step of a plan. */

import { EtcdscopeError, throwIfAborted, throwUnless } from '../base/errors';
import { pause } from '../base/timers';
import type { EtcdReader } from '../etcd/etcdReader';
import { collectMembers } from '../health/collectMembers';
import type { ClusterFacts } from '../health/healthFacts';
import { isSendingSnapshot } from './internal/runningSnapshots';
import { conditionOfStep } from './internal/stepConditions';
import type { Plan, PlanStep } from './plan';
import type { Surprise } from './planConditions';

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
      throw planStoppedError(progress, surprise);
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
export async function retryUntilConnected<Result>(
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
      throw planStoppedError(progress, { reason: 'notConnected' });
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
      throw planStoppedError(progress, surprise);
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
export function planStoppedError({ store, plan }: PlanInProgress, { reason, member }: Surprise): EtcdscopeError {
  const name = plan.members.find(({ id }) => id === member)?.name || member?.toString(16);
  return new EtcdscopeError('operation.stopped', { endpoint: store.endpoints[0], reason, member: name });
}
