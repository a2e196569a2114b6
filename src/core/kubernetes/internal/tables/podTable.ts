/** The columns of a Pod. Their rules are those of printPod in pkg/printers/internalversion of Kubernetes 1.38. */

import {
  isBeingDeleted,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  listAt,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  timeAt,
} from '../../../formats/json';
import type { Cell } from '../../tableCells';
import {
  commonFields,
  findStatusCondition,
  isConditionTrue,
  noneCell,
  type ObjectHealth,
  type ObjectSummary,
  objectAge,
  type TableLayout,
  type TableLayouts,
} from '../../tableLayout';

const fieldsOfContainerStatus = [
  'name',
  'ready',
  'started',
  'restartCount',
  'state.waiting.reason',
  'state.running',
  'state.terminated.reason',
  'state.terminated.signal',
  'state.terminated.exitCode',
  'lastState.terminated.finishedAt',
];

const narrowFields = commonFields.with(
  'spec.containers.name',
  'spec.initContainers.name',
  'spec.initContainers.restartPolicy',
  'status.phase',
  'status.reason',
  'status.conditions.type',
  'status.conditions.status',
  'status.conditions.reason',
  ...fieldsOfContainerStatus.map(path => `status.containerStatuses.${path}`),
  ...fieldsOfContainerStatus.map(path => `status.initContainerStatuses.${path}`),
);

const wideFields = narrowFields.with(
  'spec.nodeName',
  'spec.readinessGates',
  'status.podIP',
  'status.podIPs',
  'status.nominatedNodeName',
);

/** The states that a healthy Pod passes through. */
const transient =
  /^(?:Pending|ContainerCreating|PodInitializing|SchedulingGated|Terminating|NotReady|Running|Init:\d+\/\d+|)$/;

const narrow: TableLayout = {
  columns: ['READY', 'STATUS', 'RESTARTS', 'AGE'].map(title => ({ title, isWide: false })),
  showsDeletion: true,
  fields: narrowFields,
  summarize: summarizePod,
};

const wide: TableLayout = {
  columns: [
    ...narrow.columns,
    ...['IP', 'NODE', 'NOMINATED NODE', 'READINESS GATES'].map(title => ({ title, isWide: true })),
  ],
  showsDeletion: true,
  fields: wideFields,
  summarize: pod => {
    const summary = summarizePod(pod);
    return { ...summary, cells: [...summary.cells, ...readWideCells(pod)] };
  },
};

export const podTable: TableLayouts = { narrow, wide };

function readWideCells(pod: JsonValue): readonly string[] {
  const gates = objectsAt(pod, 'spec', 'readinessGates');
  const conditions = objectsAt(pod, 'status', 'conditions');
  const trueTypes = new Set(conditions.filter(({ status }) => status === 'True').map(({ type }) => type));
  const passed = gates.filter(({ conditionType }) => trueTypes.has(conditionType));
  return [
    textAt(pod, 'status', 'podIP') || textAt(pod, 'status', 'podIPs', 0, 'ip') || noneCell,
    textAt(pod, 'spec', 'nodeName') || noneCell,
    textAt(pod, 'status', 'nominatedNodeName') || noneCell,
    gates.length > 0 ? `${passed.length}/${gates.length}` : noneCell,
  ];
}

function summarizePod(pod: JsonValue): ObjectSummary {
  const init = readInitialization(pod);
  const hasStarted = init.reason === undefined || isConditionTrue(pod, 'Initialized');
  const containers = hasStarted ? objectsAt(pod, 'status', 'containerStatuses') : [];
  const running = containers.filter(
    each => each.ready === true && isJsonObject(objectAt(each, 'state').running),
  ).length;
  const reason = containers.map(explainContainer).find(Boolean) ?? init.reason ?? explainPhase(pod);
  const status = explainDeletion(pod) ?? (reason === 'Completed' ? explainCompleted(pod, containers, running) : reason);
  const ready = running + init.readySidecars;
  const total = listAt(pod, 'spec', 'containers').length + init.allSidecars;
  const restarts = countRestarts(hasStarted ? [...init.sidecars, ...containers] : init.reached);
  // A node that is lost leaves its containers ready, but not its Pods.
  const isServing = ready === total && findStatusCondition(pod, 'Ready')?.status !== 'False';
  return {
    cells: [`${ready}/${total}`, status, restarts, objectAge(pod)],
    status: status === 'Running' && ready < total ? `Running ${ready}/${total}` : status,
    // A Pod can have failed although all its containers are Completed.
    health: textAt(pod, 'status', 'phase') === 'Failed' ? 'bad' : judgeStatus(status, isServing),
  };
}

function judgeStatus(status: string, isServing: boolean): ObjectHealth {
  if (status === 'Completed' || status === 'Succeeded') {
    return 'neutral';
  }
  if (status === 'Running' && isServing) {
    return 'good';
  }
  return transient.test(status) ? 'warning' : 'bad';
}

/**
 * Init containers run in order, so only those up to the first one that blocks count. A sidecar is one that keeps
 * running.
 */
function readInitialization(pod: JsonValue) {
  const specified = objectsAt(pod, 'spec', 'initContainers');
  const sidecarNames = new Set(specified.filter(each => each.restartPolicy === 'Always').map(({ name }) => name));
  const statuses = objectsAt(pod, 'status', 'initContainerStatuses');
  const hasSucceeded = (each: JsonObject) => numberAt(each, 'state', 'terminated', 'exitCode') === 0;
  const position = statuses.findIndex(each => !hasSucceeded(each) && !(sidecarNames.has(each.name) && each.started));
  const blocking = statuses[position];
  const reached = blocking ? statuses.slice(0, position + 1) : statuses;
  const sidecars = reached.filter(({ name }) => sidecarNames.has(name));
  const problem = blocking && explainContainer(blocking);
  return {
    reached,
    sidecars,
    allSidecars: sidecarNames.size,
    readySidecars: sidecars.filter(each => each.started && each.ready && !hasSucceeded(each)).length,
    reason:
      blocking && `Init:${problem && problem !== 'PodInitializing' ? problem : `${position}/${specified.length}`}`,
  };
}

/** Returns why a container does not run; undefined if it does, or if its status does not say. */
function explainContainer(container: JsonObject): string | undefined {
  const { waiting, terminated } = objectAt(container, 'state');
  const reason = textAt(waiting, 'reason') || textAt(terminated, 'reason');
  if (reason || !isJsonObject(terminated)) {
    return reason || undefined;
  }
  const signal = numberAt(terminated, 'signal');
  return signal ? `Signal:${signal}` : `ExitCode:${numberAt(terminated, 'exitCode') ?? 0}`;
}

function explainPhase(pod: JsonValue): string {
  const isGated = findStatusCondition(pod, 'PodScheduled')?.reason === 'SchedulingGated';
  return isGated ? 'SchedulingGated' : textAt(pod, 'status', 'reason') || textAt(pod, 'status', 'phase') || '';
}

/** Returns the status of a Pod whose first container has completed. The others can still run, or can have failed. */
function explainCompleted(pod: JsonValue, containers: readonly JsonObject[], running: number): string {
  if (running > 0 && isConditionTrue(pod, 'Ready')) {
    return 'Running';
  }
  const failed = containers.find(each => numberAt(each, 'state', 'terminated', 'exitCode'));
  return (failed && explainContainer(failed)) ?? (running > 0 ? 'NotReady' : 'Completed');
}

function explainDeletion(pod: JsonValue): string | undefined {
  if (!isBeingDeleted(pod)) {
    return undefined;
  }
  const { reason, phase } = objectAt(pod, 'status');
  if (reason === 'NodeLost') {
    return 'Unknown';
  }
  return phase === 'Succeeded' || phase === 'Failed' ? undefined : 'Terminating';
}

function countRestarts(containers: readonly JsonObject[]): Cell {
  const count = containers.reduce((sum, each) => sum + (numberAt(each, 'restartCount') ?? 0), 0);
  const last = containers.reduce(
    (time, each) => Math.max(time, timeAt(each, 'lastState', 'terminated', 'finishedAt') ?? 0),
    0,
  );
  return count > 0 && last > 0 ? { before: `${count} (`, time: last, after: ' ago)' } : String(count);
}
