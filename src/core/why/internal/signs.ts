/** Reads the signs of a problem from the state of one object. `symptoms.ts` follows them over time. */

import {
  fieldAt,
  isBeingDeleted,
  type JsonObject,
  type JsonValue,
  listAt,
  numberAt,
  objectAt,
  textAt,
  timeAt,
} from '../../formats/json';
import type { Symptom } from '../changeTimeline';
import { maxName, type ObjectProblem, ownerOf, type Place } from './timelineFacts';
import { conditionOf, reasonIn } from './writtenObject';

/** What the state of one object shows. */
export interface Sign extends Pick<ObjectProblem, 'isUnnoticed' | 'hasNeverWorked'> {
  readonly symptom: Symptom;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  /** When it began, if the object has recorded that. */
  readonly time?: number | undefined;
  readonly missing?: number;
  /** True for what is normal for a moment, such as a Pod that starts. It is a problem only if it lasts. */
  readonly isPending?: boolean;
  /**
   * True for what some clusters have for weeks. It is a problem only after a change in the span, or if the user asks
   * about it.
   */
  readonly canBeIntended?: boolean;
}

/**
 * The reasons with which a kubelet reports a container that does not run (pkg/kubelet/container, pkg/kubelet/images).
 */
const containerSymptoms: readonly (readonly [RegExp, Symptom])[] = [
  [/^OOMKilled$/, 'memory'],
  [/Image/, 'image'],
  [/^CreateContainerConfigError$/, 'configuration'],
  [/^CrashLoopBackOff$|Error$|^ContainerCannotRun$/, 'crash'],
];

export function signOfCondition(symptom: Symptom, condition: JsonValue | undefined): Sign {
  const reason = reasonIn(textAt(condition, 'reason'));
  const message = textAt(condition, 'message');
  return { symptom, reason, message, time: timeAt(condition, 'lastTransitionTime') };
}

export function signOfPod(pod: JsonObject): Sign | undefined {
  const disruption = conditionOf(pod, 'DisruptionTarget', 'True');
  const ready = conditionOf(pod, 'Ready');
  // A drain asks the eviction API, which respects the budgets. It is a problem only if a replacement does not run.
  if (disruption && textAt(disruption, 'reason') !== 'EvictionByEvictionAPI') {
    const isPreempted = textAt(disruption, 'reason') === 'PreemptionByScheduler';
    return signOfCondition(isPreempted ? 'preempted' : 'evicted', disruption);
  }
  const status = objectAt(pod, 'status');
  if (textAt(ready, 'status') === 'True' || status.phase === 'Succeeded' || isBeingDeleted(pod)) {
    return undefined;
  }
  const time = timeAt(ready, 'lastTransitionTime') ?? timeAt(pod, 'metadata', 'creationTimestamp');
  if (status.reason === 'Evicted') {
    return { symptom: 'evicted', reason: 'Evicted', message: textAt(status, 'message'), time };
  }
  const states = [...listAt(status, 'initContainerStatuses'), ...listAt(status, 'containerStatuses')]
    .filter(each => fieldAt(each, ['ready']) !== true)
    .flatMap(each =>
      ['state.waiting', 'state.terminated', 'lastState.terminated'].map(at => fieldAt(each, at.split('.'))),
    );
  for (const [pattern, symptom] of containerSymptoms) {
    const state = states.find(each => pattern.test(textAt(each, 'reason') ?? ''));
    if (state) {
      // What the program has said says more than the notice of the next restart.
      const message = states.map(each => textAt(each, 'message')).findLast(Boolean);
      return { symptom, reason: reasonIn(textAt(state, 'reason')), message, time };
    }
  }
  const unscheduled = conditionOf(pod, 'PodScheduled', 'False');
  if (unscheduled) {
    return signOfCondition('unschedulable', unscheduled);
  }
  return { symptom: textAt(pod, 'spec', 'nodeName') ? 'notReady' : 'unschedulable', time, isPending: true };
}

/** A loop has at least two restarts, and a kubelet waits at most five minutes before the next one. */
const minRestarts = 2;
const maxRestartAge = 5 * 60_000;

/** Returns the sign of a Pod that is ready only between two crashes. */
export function signOfRestarts(pod: JsonObject, now: number | undefined): Sign | undefined {
  for (const container of listAt(pod, 'status', 'containerStatuses').slice(0, 50)) {
    const last = fieldAt(container, ['lastState', 'terminated']);
    const reason = textAt(last, 'reason');
    const started = timeAt(last, 'startedAt');
    const time = timeAt(last, 'finishedAt');
    const symptom = containerSymptoms.find(([pattern]) => pattern.test(reason ?? ''))?.[1];
    // A container that has run for long before it failed is not in a loop.
    const isLooping = (now ?? Number.NaN) - (started ?? Number.NaN) <= maxRestartAge;
    if (symptom && isLooping && (numberAt(container, 'restartCount') ?? 0) >= minRestarts) {
      return { symptom, reason: reasonIn(reason), message: textAt(last, 'message'), time };
    }
  }
  return undefined;
}

export function signOfWorkload(workload: JsonObject): Sign | undefined {
  const number = (...path: string[]) => numberAt(workload, ...path) ?? 0;
  const missing =
    workload.kind === 'DaemonSet'
      ? number('status', 'desiredNumberScheduled') - number('status', 'currentNumberScheduled')
      : number('spec', 'replicas') - number('status', 'replicas');
  const failure = conditionOf(workload, 'ReplicaFailure', 'True');
  const isUnseen = number('status', 'observedGeneration') < number('metadata', 'generation');
  // A Deployment only repeats its ReplicaSets, and a StatefulSet waits for each of its Pods.
  const isWaiting =
    workload.kind === 'Deployment' ||
    (workload.kind === 'StatefulSet' && number('status', 'readyReplicas') < number('status', 'replicas'));
  const pods = { missing: Math.max(0, missing) || 0, isPending: true };
  if (failure && workload.kind !== 'Deployment') {
    return { ...signOfCondition('notCreated', failure), missing: pods.missing };
  }
  // The condition counts only if its Pods show nothing.
  return isUnseen || (missing > 0 && !isWaiting)
    ? { symptom: 'notCreated', ...pods }
    : (signOfRollout(workload) ?? signOfOther(workload));
}

/**
 * Returns the sign of a rollout that its own settings hold back, or whose deadline has passed
 * (pkg/controller/deployment/progress.go).
 */
function signOfRollout(workload: JsonObject): Sign | undefined {
  const spec = objectAt(workload, 'spec');
  const status = objectAt(workload, 'status');
  const wanted = numberAt(spec, 'replicas') ?? numberAt(status, 'desiredNumberScheduled') ?? 0;
  const updated = numberAt(status, 'updatedReplicas') ?? numberAt(status, 'updatedNumberScheduled') ?? 0;
  const isReady = (numberAt(status, 'readyReplicas') ?? numberAt(status, 'numberReady')) === wanted;
  const reason = [
    spec.paused === true && 'DeploymentPaused',
    textAt(spec, 'updateStrategy', 'type') === 'OnDelete' && 'OnDelete',
    isReady && (numberAt(spec, 'updateStrategy', 'rollingUpdate', 'partition') ?? 0) >= wanted - updated && 'Partition',
  ].find(Boolean);
  const expired = conditionOf(workload, 'Progressing', 'False');
  if (reason && updated < wanted) {
    return { symptom: 'stalled', reason, canBeIntended: true };
  }
  return expired ? signOfCondition('stalled', expired) : undefined;
}

/**
 * The conditions of a namespace that cannot be emptied, the most specific first (pkg/controller/namespace/deletion).
 */
const deletionFailures = [
  'DeletionDiscoveryFailure',
  'DeletionContentFailure',
  'FinalizersRemaining',
  'ContentRemaining',
];
const maxFinalizers = 5;

export function signOfDeletion(object: JsonObject, time: number): Sign {
  const failure = deletionFailures.map(type => conditionOf(object, `Namespace${type}`, 'True')).find(Boolean);
  const finalizers = listAt(object, 'metadata', 'finalizers')
    .slice(0, maxFinalizers)
    .map(each => textAt(each))
    .join(', ')
    .slice(0, maxName);
  const { reason, message = finalizers && `finalizers: ${finalizers}` } = signOfCondition('terminating', failure);
  return { symptom: 'terminating', reason, message, time, isPending: !reason?.endsWith('Failed') };
}

/** pkg/controller/podautoscaler/horizontal.go. A target without replicas disables it on purpose. */
function signOfAutoscaler(autoscaler: JsonObject): Sign | undefined {
  const failed = conditionOf(autoscaler, 'AbleToScale', 'False') ?? conditionOf(autoscaler, 'ScalingActive', 'False');
  return failed && textAt(failed, 'reason') !== 'ScalingDisabled'
    ? { ...signOfCondition('warning', failed), isPending: true }
    : undefined;
}

export function signOfSlice(slice: JsonObject): Sign | undefined {
  // A slice that has not been written since its creation never had an endpoint.
  const hasNeverWorked = (numberAt(slice, 'metadata', 'generation') ?? 2) < 2;
  // An API server empties the slice of the Service `kubernetes` when it stops, and nothing owns that one.
  return hasEndpoints(slice) || !ownerOf(slice) ? undefined : { symptom: 'noEndpoints', hasNeverWorked };
}

export function hasEndpoints(slice: JsonObject): boolean {
  const isReady = listAt(slice, 'endpoints').some(each => fieldAt(each, ['conditions', 'ready']) !== false);
  // If no container has the port that a Service names, its slice has an empty list. A headless Service can have no port
  // at all.
  const isHeadless = fieldAt(slice, ['metadata', 'labels', 'service.kubernetes.io/headless']) !== undefined;
  return isReady && (isHeadless || listAt(slice, 'ports').length > 0);
}

function signOfNode(node: JsonObject): Sign | undefined {
  const ready = conditionOf(node, 'Ready');
  return ready === undefined || textAt(ready, 'status') === 'True' ? undefined : signOfCondition('notReady', ready);
}

function signOfClaim(claim: JsonObject): Sign | undefined {
  // A new claim is stored without a phase, and the API server adds Pending when it reads it
  // (test/otherPrograms/kubernetes-claim-phase.sh).
  const phase = textAt(claim, 'status', 'phase');
  return phase === undefined || phase === 'Pending' || phase === 'Lost'
    ? { symptom: 'waiting', reason: phase, isPending: true }
    : undefined;
}

function signOfOther(object: JsonObject): Sign | undefined {
  const failed =
    conditionOf(object, 'Ready', 'False') ??
    conditionOf(object, 'Available', 'False') ??
    conditionOf(object, 'Failed', 'True');
  return !failed ? undefined : { ...signOfCondition('warning', failed), isPending: true };
}

const signsByResource: Readonly<Record<string, (object: JsonObject) => Sign | undefined>> = {
  pods: signOfPod,
  nodes: signOfNode,
  deployments: signOfWorkload,
  replicasets: signOfWorkload,
  replicationcontrollers: signOfWorkload,
  statefulsets: signOfWorkload,
  daemonsets: signOfWorkload,
  endpointslices: signOfSlice,
  persistentvolumeclaims: signOfClaim,
  horizontalpodautoscalers: signOfAutoscaler,
  jobs: signOfOther,
  apiservices: signOfOther,
};

export function signsOf({ resource, what }: Place): ((object: JsonObject) => Sign | undefined) | undefined {
  if (what === 'customResource') {
    return signOfOther;
  }
  return Object.hasOwn(signsByResource, resource) ? signsByResource[resource] : undefined;
}
