/** The tables of kubectl, as the API server of Kubernetes 1.34 makes them. test/controlPlane/kubectlTables.test.ts compares each cell. */

import type { DecodedValue } from '../decodedValue';
import { decodePartly } from '../decodeValue';
import {
  isBeingDeleted,
  type JsonObject,
  type JsonValue,
  listAt,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  timeAt,
} from '../json';
import type { RegistryKey } from '../registryPath';
import { podTable } from './podTable';
import {
  findStatusCondition,
  formatAge,
  formatObjectAge,
  isConditionTrue,
  type ObjectHealth,
  type ObjectSummary,
  type TableLayout,
} from './tableLayout';

type Cell = (object: JsonValue, now: number) => string;
type Judge = (object: JsonValue) => Omit<ObjectSummary, 'cells'>;

const [none, unset] = ['<none>', '<unset>'];
const age = formatObjectAge;

function table(cells: Readonly<Record<string, Cell>>, judge?: Judge): TableLayout {
  const all = Object.values(cells);
  return {
    columns: Object.keys(cells),
    summarize: (object, now) => ({ cells: all.map(cell => cell(object, now)), ...judge?.(object) }),
  };
}

const textIn =
  (path: string, missing = '') =>
  (object: JsonValue) =>
    textAt(object, ...path.split('.')) ?? missing;
const countIn = (path: string) => (object: JsonValue) => String(numberAt(object, ...path.split('.')) ?? 0);
const listTexts = (object: JsonValue, ...path: readonly string[]) =>
  listAt(object, ...path).filter(each => typeof each === 'string');
const sortDistinct = (texts: readonly string[]) => [...new Set(texts)].filter(Boolean).sort();

/** @param states Any other state is a warning. */
function judgeBy(cell: (object: JsonValue) => string, states: Readonly<Record<string, ObjectHealth>>): Judge {
  return object => {
    const status = cell(object);
    return { status, health: Object.hasOwn(states, status) ? states[status] : 'warning' };
  };
}

function judgeReplicas(
  object: JsonValue,
  paths = ['status.readyReplicas', 'spec.replicas'],
): Required<ReturnType<Judge>> {
  const [ready = 0, desired = 0] = paths.map(path => Number(countIn(path)(object)));
  const status = `${ready}/${desired}`;
  if (ready < desired) {
    return { status, health: ready === 0 ? 'bad' : 'warning' };
  }
  return { status, health: desired === 0 ? 'neutral' : 'good' };
}

const readyReplicas: Cell = object => judgeReplicas(object).status;

function nodeSelector(object: JsonValue): string {
  const labels = objectAt(object, 'spec', 'template', 'spec', 'nodeSelector');
  return sortDistinct(Object.keys(labels).map(name => `${name}=${textAt(labels, name)}`)).join() || none;
}

function jobStatus(job: JsonValue): string {
  const isTrue = (state: string) => (state === 'Terminating' ? isBeingDeleted(job) : isConditionTrue(job, state));
  return (
    ['Complete', 'Failed', 'Terminating', 'Suspended', 'FailureTarget', 'SuccessCriteriaMet'].find(isTrue) ?? 'Running'
  );
}

function jobCompletions(job: JsonValue): string {
  const parallelism = numberAt(job, 'spec', 'parallelism') ?? 0;
  const wanted = numberAt(job, 'spec', 'completions') ?? (parallelism > 1 ? `1 of ${parallelism}` : 1);
  return `${countIn('status.succeeded')(job)}/${wanted}`;
}

function jobDuration(job: JsonValue, now: number): string {
  const start = timeAt(job, 'status', 'startTime');
  return start === undefined ? '' : formatAge(start, timeAt(job, 'status', 'completionTime') ?? now);
}

function lastSchedule(cronJob: JsonValue, now: number): string {
  const time = timeAt(cronJob, 'status', 'lastScheduleTime');
  return time === undefined ? none : formatAge(time, now);
}

function listBalancers(object: JsonValue): readonly string[] {
  return sortDistinct(
    objectsAt(object, 'status', 'loadBalancer', 'ingress').map(
      each => textAt(each, 'ip') || textAt(each, 'hostname') || '',
    ),
  );
}

function externalAddresses(service: JsonValue): string {
  const own = listTexts(service, 'spec', 'externalIPs');
  switch (textAt(service, 'spec', 'type')) {
    case 'ExternalName':
      return textIn('spec.externalName')(service);
    case 'LoadBalancer':
      return [...listBalancers(service), ...own].join() || '<pending>';
    default:
      return own.join() || none;
  }
}

function servicePorts(service: JsonValue): string {
  const format = (port: JsonObject) =>
    `${[numberAt(port, 'port'), numberAt(port, 'nodePort')].filter(Boolean).join(':')}/${textIn('protocol', 'TCP')(port)}`;
  return objectsAt(service, 'spec', 'ports').map(format).join() || none;
}

const maxHosts = 3;

function ingressHosts(ingress: JsonValue): string {
  const rules = objectsAt(ingress, 'spec', 'rules');
  const shown = rules.filter(rule => textAt(rule, 'host')).slice(0, maxHosts);
  const hasMore = shown.length === maxHosts && shown.at(-1) !== rules.at(-1);
  return (shown.map(textIn('host')).join() || '*') + (hasMore ? ` + ${rules.length - maxHosts} more...` : '');
}

function nodeStatus(node: JsonValue): string {
  const reported = isConditionTrue(node, 'Ready') ? 'Ready' : 'NotReady';
  return (
    (findStatusCondition(node, 'Ready') ? reported : 'Unknown') +
    (objectAt(node, 'spec').unschedulable ? ',SchedulingDisabled' : '')
  );
}

function nodeRoles(node: JsonValue): string {
  const labels = objectAt(node, 'metadata', 'labels');
  const roles = Object.keys(labels).map(name => /^node-role\.kubernetes\.io\/(.*)/.exec(name)?.[1] ?? '');
  return sortDistinct([...roles, textAt(labels, 'kubernetes.io/role') ?? '']).join() || none;
}

const modeNames = { ReadWriteOnce: 'RWO', ReadOnlyMany: 'ROX', ReadWriteMany: 'RWX', ReadWriteOncePod: 'RWOP' };
const accessModes = (part: string) => (object: JsonValue) =>
  Object.entries(modeNames)
    .flatMap(([mode, short]) => (listAt(object, part, 'accessModes').includes(mode) ? short : []))
    .join();
// A new claim is stored without a phase. The API server adds it when it reads.
const volumePhase = (object: JsonValue) =>
  isBeingDeleted(object) ? 'Terminating' : textIn('status.phase', 'Pending')(object);
const judgeVolume = judgeBy(volumePhase, {
  Bound: 'good',
  Available: 'neutral',
  Released: 'neutral',
  Lost: 'bad',
  Failed: 'bad',
});
const ifBound =
  (cell: Cell): Cell =>
  (claim, now) =>
    textAt(claim, 'spec', 'volumeName') ? cell(claim, now) : '';
const volumeClasses: Readonly<Record<string, Cell>> = {
  STORAGECLASS: object =>
    textAt(object, 'metadata', 'annotations', 'volume.beta.kubernetes.io/storage-class') ??
    textIn('spec.storageClassName')(object),
  VOLUMEATTRIBUTESCLASS: textIn('spec.volumeAttributesClassName', unset),
};

function volumeClaim(volume: JsonValue): string {
  const { claimRef } = objectAt(volume, 'spec');
  return claimRef ? `${textIn('namespace')(claimRef)}/${textIn('name')(claimRef)}` : '';
}

const entryCount: Cell = object =>
  String(Object.keys({ ...objectAt(object, 'data'), ...objectAt(object, 'binaryData') }).length);

const lastSeen: Cell = (event, now) =>
  formatAge(
    timeAt(event, 'series', 'lastObservedTime') ??
      timeAt(event, 'lastTimestamp') ??
      timeAt(event, 'firstTimestamp') ??
      timeAt(event, 'eventTime'),
    now,
  );
const eventTarget: Cell = event =>
  [textIn('involvedObject.kind')(event).toLowerCase(), textIn('involvedObject.name')(event)].filter(Boolean).join('/');

/** By the name of the resource. */
const tables = new Map<string, TableLayout>(
  Object.entries({
    pods: podTable,
    deployments: table(
      {
        READY: readyReplicas,
        'UP-TO-DATE': countIn('status.updatedReplicas'),
        AVAILABLE: countIn('status.availableReplicas'),
        AGE: age,
      },
      judgeReplicas,
    ),
    statefulsets: table({ READY: readyReplicas, AGE: age }, judgeReplicas),
    replicasets: table(
      {
        DESIRED: countIn('spec.replicas'),
        CURRENT: countIn('status.replicas'),
        READY: countIn('status.readyReplicas'),
        AGE: age,
      },
      judgeReplicas,
    ),
    daemonsets: table(
      {
        DESIRED: countIn('status.desiredNumberScheduled'),
        CURRENT: countIn('status.currentNumberScheduled'),
        READY: countIn('status.numberReady'),
        'UP-TO-DATE': countIn('status.updatedNumberScheduled'),
        AVAILABLE: countIn('status.numberAvailable'),
        'NODE SELECTOR': nodeSelector,
        AGE: age,
      },
      object => judgeReplicas(object, ['status.numberReady', 'status.desiredNumberScheduled']),
    ),
    jobs: table(
      { STATUS: jobStatus, COMPLETIONS: jobCompletions, DURATION: jobDuration, AGE: age },
      judgeBy(jobStatus, {
        Running: 'good',
        Complete: 'neutral',
        SuccessCriteriaMet: 'neutral',
        Suspended: 'neutral',
        Failed: 'bad',
        FailureTarget: 'bad',
      }),
    ),
    cronjobs: table({
      SCHEDULE: textIn('spec.schedule'),
      TIMEZONE: textIn('spec.timeZone', none),
      SUSPEND: object => (objectAt(object, 'spec').suspend ? 'True' : 'False'),
      ACTIVE: object => String(listAt(object, 'status', 'active').length),
      'LAST SCHEDULE': lastSchedule,
      AGE: age,
    }),
    services: table({
      TYPE: textIn('spec.type'),
      'CLUSTER-IP': textIn('spec.clusterIP', none),
      'EXTERNAL-IP': externalAddresses,
      'PORT(S)': servicePorts,
      AGE: age,
    }),
    ingresses: table({
      CLASS: textIn('spec.ingressClassName', none),
      HOSTS: ingressHosts,
      ADDRESS: object => listBalancers(object).join(),
      PORTS: object => (listAt(object, 'spec', 'tls').length > 0 ? '80, 443' : '80'),
      AGE: age,
    }),
    nodes: table(
      { STATUS: nodeStatus, ROLES: nodeRoles, AGE: age, VERSION: textIn('status.nodeInfo.kubeletVersion') },
      judgeBy(nodeStatus, { Ready: 'good', NotReady: 'bad', 'NotReady,SchedulingDisabled': 'bad' }),
    ),
    namespaces: table(
      { STATUS: textIn('status.phase'), AGE: age },
      judgeBy(textIn('status.phase'), { Active: 'good' }),
    ),
    persistentvolumes: table(
      {
        CAPACITY: textIn('spec.capacity.storage', '0'),
        'ACCESS MODES': accessModes('spec'),
        'RECLAIM POLICY': textIn('spec.persistentVolumeReclaimPolicy'),
        STATUS: volumePhase,
        CLAIM: volumeClaim,
        ...volumeClasses,
        REASON: textIn('status.reason'),
        AGE: age,
      },
      judgeVolume,
    ),
    persistentvolumeclaims: table(
      {
        STATUS: volumePhase,
        VOLUME: textIn('spec.volumeName'),
        CAPACITY: ifBound(textIn('status.capacity.storage', '0')),
        'ACCESS MODES': ifBound(accessModes('status')),
        ...volumeClasses,
        AGE: age,
      },
      judgeVolume,
    ),
    configmaps: table({ DATA: entryCount, AGE: age }),
    secrets: table({ TYPE: textIn('type'), DATA: entryCount, AGE: age }),
    events: {
      hidesName: true,
      ...table(
        {
          'LAST SEEN': lastSeen,
          TYPE: textIn('type'),
          REASON: textIn('reason'),
          OBJECT: eventTarget,
          MESSAGE: event => textIn('message')(event).trim(),
        },
        event => ({
          status: textAt(event, 'reason'),
          health: textAt(event, 'type') === 'Warning' ? 'warning' : 'neutral',
        }),
      ),
    },
  }),
);

/** For all other resources. */
export const ageTable = table({ AGE: age });

/** A custom resource can have the name of a built-in one, as the Services of Knative have. */
export function findBuiltInTable({ resource, what }: RegistryKey): TableLayout | undefined {
  return what === 'customResource' ? undefined : tables.get(resource);
}

/** Decodes what a table needs of a value. Never write the result back. */
export function decodeForTable(layout: TableLayout, value: Uint8Array): DecodedValue {
  return decodePartly(value, layout.omits ?? (name => name === 'managedFields'), 'structure');
}

/** Like the `summarize` of a layout, with the state of an object whose table does not show that it is being deleted. */
export function summarizeRow(layout: TableLayout, object: JsonValue, now: number): ObjectSummary {
  const summary = layout.summarize(object, now);
  return isBeingDeleted(object) && layout !== podTable
    ? { ...summary, status: 'Terminating', health: 'warning' }
    : summary;
}
