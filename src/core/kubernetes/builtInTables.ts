import type { JsonObject, JsonValue } from '../formats/json';
import { isBeingDeleted, listAt, numberAt, objectAt, objectsAt, textAt, timeAt } from '../formats/json';
import { formatTargets } from './internal/tables/autoscalerTargets';
import { podTable } from './internal/tables/podTable';
import { formatLabelSelector, formatLabels } from './internal/tables/selectorCells';
import type { RegistryKey } from './registryPath';
import type { Cell } from './tableCells';
import { formatKubectlDuration } from './tableCells';
import type { ObjectHealth, ObjectSummary, TableLayout, TableLayouts } from './tableLayout';
import { ageSince, commonFields, findStatusCondition, isConditionTrue, noneCell, objectAge } from './tableLayout';

type ReadCell = (object: JsonValue) => Cell;
/** By their titles. */
type Columns = Readonly<Record<string, ReadCell | { readonly wide: ReadCell }>>;
type Judge = (object: JsonValue) => Omit<ObjectSummary, 'cells'>;

const unset = '<unset>';
const age = objectAge;

/** @param paths The fields that the columns and the judge read, besides the {@link commonFields}. */
function table(
  paths: readonly string[],
  columns: Columns,
  judge?: Judge,
  traits?: Pick<TableLayout, 'hidesName'>,
): TableLayouts {
  const fields = commonFields.with(...paths);
  const all = Object.entries(columns).map(([title, column]) =>
    'wide' in column ? { title, isWide: true, read: column.wide } : { title, isWide: false, read: column },
  );
  const layOut = (shown: typeof all): TableLayout => ({
    ...traits,
    fields,
    columns: shown.map(({ title, isWide }) => ({ title, isWide })),
    summarize: object => ({ cells: shown.map(({ read }) => read(object)), ...judge?.(object) }),
  });
  return { narrow: layOut(all.filter(({ isWide }) => !isWide)), wide: layOut(all) };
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

const readyReplicas: ReadCell = object => judgeReplicas(object).status;

const labelsIn = (path: string) => (object: JsonValue) => formatLabels(objectAt(object, ...path.split('.')));

/** @param spec The path of the specification that has the template of the Pods. */
function containerColumns(spec = 'spec'): Columns {
  const path = `${spec}.template.spec.containers`.split('.');
  const joined = (field: string) => (object: JsonValue) =>
    objectsAt(object, ...path)
      .map(textIn(field))
      .join();
  return { CONTAINERS: { wide: joined('name') }, IMAGES: { wide: joined('image') } };
}

/** @param spec As for {@link containerColumns}. */
function workloadColumns(spec = 'spec'): Columns {
  const path = `${spec}.selector`.split('.');
  return { ...containerColumns(spec), SELECTOR: { wide: object => formatLabelSelector(objectAt(object, ...path)) } };
}

/** Returns the fields of {@link workloadColumns}. */
function templateFields(spec = 'spec'): readonly string[] {
  return [`${spec}.selector`, `${spec}.template.spec.containers.name`, `${spec}.template.spec.containers.image`];
}

const workloadFields = ['spec.replicas', 'status', ...templateFields()];

const replicaCounts: Columns = {
  DESIRED: countIn('spec.replicas'),
  CURRENT: countIn('status.replicas'),
  READY: countIn('status.readyReplicas'),
  AGE: age,
};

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

function jobDuration(job: JsonValue): Cell {
  const start = timeAt(job, 'status', 'startTime');
  if (start === undefined) {
    return '';
  }
  const end = timeAt(job, 'status', 'completionTime');
  return end === undefined ? ageSince(start) : formatKubectlDuration(end - start);
}

function lastSchedule(cronJob: JsonValue): Cell {
  const time = timeAt(cronJob, 'status', 'lastScheduleTime');
  return time === undefined ? noneCell : ageSince(time);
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
      return own.join() || noneCell;
  }
}

function servicePorts(service: JsonValue): string {
  const format = (port: JsonObject) =>
    `${[numberAt(port, 'port'), numberAt(port, 'nodePort')].filter(Boolean).join(':')}/${textIn('protocol', 'TCP')(port)}`;
  return objectsAt(service, 'spec', 'ports').map(format).join() || noneCell;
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
  return sortDistinct([...roles, textAt(labels, 'kubernetes.io/role') ?? '']).join() || noneCell;
}

const nodeAddress = (type: string) => (node: JsonValue) =>
  textAt(
    objectsAt(node, 'status', 'addresses').find(each => each.type === type),
    'address',
  ) ?? noneCell;
const nodeInfo = (field: string) => (node: JsonValue) => textAt(node, 'status', 'nodeInfo', field) || '<unknown>';

function nodeKernel(node: JsonValue): string {
  const architecture = textAt(node, 'status', 'nodeInfo', 'architecture');
  return nodeInfo('kernelVersion')(node) + (architecture ? ` (${architecture})` : '');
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
  (cell: ReadCell): ReadCell =>
  claim =>
    textAt(claim, 'spec', 'volumeName') ? cell(claim) : '';
const volumeClasses: Columns = {
  STORAGECLASS: object =>
    textAt(object, 'metadata', 'annotations', 'volume.beta.kubernetes.io/storage-class') ??
    textIn('spec.storageClassName')(object),
  VOLUMEATTRIBUTESCLASS: textIn('spec.volumeAttributesClassName', unset),
};

const volumeFields = ['metadata.annotations', 'spec', 'status'];
const volumeMode = textIn('spec.volumeMode', 'Filesystem');

function namespacedName(reference: JsonValue): string {
  return `${textIn('namespace')(reference)}/${textIn('name')(reference)}`;
}

function volumeClaim(volume: JsonValue): string {
  const { claimRef } = objectAt(volume, 'spec');
  return claimRef ? namespacedName(claimRef) : '';
}

const entryCount: ReadCell = object =>
  String(Object.keys({ ...objectAt(object, 'data'), ...objectAt(object, 'binaryData') }).length);

const eventFields = [
  'metadata.name',
  'type',
  'reason',
  'message',
  'involvedObject',
  'source',
  'reportingComponent',
  'reportingInstance',
  'count',
  'series',
  'eventTime',
  'firstTimestamp',
  'lastTimestamp',
];

const lastSeen: ReadCell = event =>
  ageSince(
    timeAt(event, 'series', 'lastObservedTime') ??
      timeAt(event, 'lastTimestamp') ??
      timeAt(event, 'firstTimestamp') ??
      timeAt(event, 'eventTime'),
  );
const eventTarget: ReadCell = event =>
  [textIn('involvedObject.kind')(event).toLowerCase(), textIn('involvedObject.name')(event)].filter(Boolean).join('/');

function eventSource(event: JsonValue): string {
  const component = textAt(event, 'source', 'component') || textIn('reportingComponent')(event);
  const instance = textAt(event, 'source', 'host') || textAt(event, 'reportingInstance');
  return instance ? `${component}, ${instance}` : component;
}

const firstSeen: ReadCell = event => ageSince(timeAt(event, 'firstTimestamp') ?? timeAt(event, 'eventTime'));
const eventCount: ReadCell = event => String(numberAt(event, 'series', 'count') ?? (numberAt(event, 'count') || 1));

/** Returns `Deployment/web` for the reference at a path. */
const referenceIn = (path: string) => (object: JsonValue) =>
  `${textIn(`${path}.kind`)(object)}/${textIn(`${path}.name`)(object)}`;

function subjects(kind: string, format = textIn('name')): ReadCell {
  return binding =>
    objectsAt(binding, 'subjects')
      .filter(subject => subject.kind === kind)
      .map(format)
      .join(', ');
}

const bindingTable = table(['roleRef', 'subjects'], {
  ROLE: referenceIn('roleRef'),
  AGE: age,
  USERS: { wide: subjects('User') },
  GROUPS: { wide: subjects('Group') },
  SERVICEACCOUNTS: { wide: subjects('ServiceAccount', namespacedName) },
});

/** By the name of the resource. */
const tables = new Map<string, TableLayouts>(
  Object.entries({
    pods: podTable,
    deployments: table(
      workloadFields,
      {
        READY: readyReplicas,
        'UP-TO-DATE': countIn('status.updatedReplicas'),
        AVAILABLE: countIn('status.availableReplicas'),
        AGE: age,
        ...workloadColumns(),
      },
      judgeReplicas,
    ),
    statefulsets: table(workloadFields, { READY: readyReplicas, AGE: age, ...containerColumns() }, judgeReplicas),
    replicasets: table(workloadFields, { ...replicaCounts, ...workloadColumns() }, judgeReplicas),
    replicationcontrollers: table(
      workloadFields,
      { ...replicaCounts, ...containerColumns(), SELECTOR: { wide: labelsIn('spec.selector') } },
      judgeReplicas,
    ),
    daemonsets: table(
      [...workloadFields, 'spec.template.spec.nodeSelector'],
      {
        DESIRED: countIn('status.desiredNumberScheduled'),
        CURRENT: countIn('status.currentNumberScheduled'),
        READY: countIn('status.numberReady'),
        'UP-TO-DATE': countIn('status.updatedNumberScheduled'),
        AVAILABLE: countIn('status.numberAvailable'),
        'NODE SELECTOR': labelsIn('spec.template.spec.nodeSelector'),
        AGE: age,
        ...workloadColumns(),
      },
      object => judgeReplicas(object, ['status.numberReady', 'status.desiredNumberScheduled']),
    ),
    jobs: table(
      [...workloadFields, 'spec.parallelism', 'spec.completions'],
      { STATUS: jobStatus, COMPLETIONS: jobCompletions, DURATION: jobDuration, AGE: age, ...workloadColumns() },
      judgeBy(jobStatus, {
        Running: 'good',
        Complete: 'neutral',
        SuccessCriteriaMet: 'neutral',
        Suspended: 'neutral',
        Failed: 'bad',
        FailureTarget: 'bad',
      }),
    ),
    cronjobs: table(
      ['spec.schedule', 'spec.timeZone', 'spec.suspend', 'status', ...templateFields('spec.jobTemplate.spec')],
      {
        SCHEDULE: textIn('spec.schedule'),
        TIMEZONE: textIn('spec.timeZone', noneCell),
        SUSPEND: object => (objectAt(object, 'spec').suspend ? 'True' : 'False'),
        ACTIVE: object => String(listAt(object, 'status', 'active').length),
        'LAST SCHEDULE': lastSchedule,
        AGE: age,
        ...workloadColumns('spec.jobTemplate.spec'),
      },
    ),
    horizontalpodautoscalers: table(['spec', 'status'], {
      REFERENCE: referenceIn('spec.scaleTargetRef'),
      TARGETS: formatTargets,
      MINPODS: countIn('spec.minReplicas'),
      MAXPODS: countIn('spec.maxReplicas'),
      REPLICAS: countIn('status.currentReplicas'),
      AGE: age,
    }),
    services: table(['spec', 'status.loadBalancer'], {
      TYPE: textIn('spec.type'),
      'CLUSTER-IP': textIn('spec.clusterIP', noneCell),
      'EXTERNAL-IP': externalAddresses,
      'PORT(S)': servicePorts,
      AGE: age,
      SELECTOR: { wide: labelsIn('spec.selector') },
    }),
    ingresses: table(['spec.ingressClassName', 'spec.rules.host', 'spec.tls', 'status'], {
      CLASS: textIn('spec.ingressClassName', noneCell),
      HOSTS: ingressHosts,
      ADDRESS: object => listBalancers(object).join(),
      PORTS: object => (listAt(object, 'spec', 'tls').length > 0 ? '80, 443' : '80'),
      AGE: age,
    }),
    nodes: table(
      ['metadata.labels', 'spec.unschedulable', 'status.conditions', 'status.addresses', 'status.nodeInfo'],
      {
        STATUS: nodeStatus,
        ROLES: nodeRoles,
        AGE: age,
        VERSION: textIn('status.nodeInfo.kubeletVersion'),
        'INTERNAL-IP': { wide: nodeAddress('InternalIP') },
        'EXTERNAL-IP': { wide: nodeAddress('ExternalIP') },
        'OS-IMAGE': { wide: nodeInfo('osImage') },
        'KERNEL-VERSION': { wide: nodeKernel },
        'CONTAINER-RUNTIME': { wide: nodeInfo('containerRuntimeVersion') },
      },
      judgeBy(nodeStatus, { Ready: 'good', NotReady: 'bad', 'NotReady,SchedulingDisabled': 'bad' }),
    ),
    namespaces: table(
      ['status.phase'],
      { STATUS: textIn('status.phase'), AGE: age },
      judgeBy(textIn('status.phase'), { Active: 'good' }),
    ),
    persistentvolumes: table(
      volumeFields,
      {
        CAPACITY: textIn('spec.capacity.storage', '0'),
        'ACCESS MODES': accessModes('spec'),
        'RECLAIM POLICY': textIn('spec.persistentVolumeReclaimPolicy'),
        STATUS: volumePhase,
        CLAIM: volumeClaim,
        ...volumeClasses,
        REASON: textIn('status.reason'),
        AGE: age,
        VOLUMEMODE: { wide: volumeMode },
      },
      judgeVolume,
    ),
    persistentvolumeclaims: table(
      volumeFields,
      {
        STATUS: volumePhase,
        VOLUME: textIn('spec.volumeName'),
        CAPACITY: ifBound(textIn('status.capacity.storage', '0')),
        'ACCESS MODES': ifBound(accessModes('status')),
        ...volumeClasses,
        AGE: age,
        VOLUMEMODE: { wide: volumeMode },
      },
      judgeVolume,
    ),
    configmaps: table(['data', 'binaryData'], { DATA: entryCount, AGE: age }),
    secrets: table(['type', 'data'], { TYPE: textIn('type'), DATA: entryCount, AGE: age }),
    rolebindings: bindingTable,
    clusterrolebindings: bindingTable,
    events: table(
      eventFields,
      {
        'LAST SEEN': lastSeen,
        TYPE: textIn('type'),
        REASON: textIn('reason'),
        OBJECT: eventTarget,
        SUBOBJECT: { wide: textIn('involvedObject.fieldPath') },
        SOURCE: { wide: eventSource },
        MESSAGE: event => textIn('message')(event).trim(),
        'FIRST SEEN': { wide: firstSeen },
        COUNT: { wide: eventCount },
        NAME: { wide: textIn('metadata.name') },
      },
      event => ({
        status: textAt(event, 'reason'),
        health: textAt(event, 'type') === 'Warning' ? 'warning' : 'neutral',
      }),
      { hidesName: true },
    ),
  }),
);

/** For all other resources. */
export const ageTable = table([], { AGE: age });

/** A custom resource can have the name of a built-in one, as the Services of Knative have. */
export function findBuiltInTable({ resource, what }: RegistryKey): TableLayouts | undefined {
  return what === 'customResource' ? undefined : tables.get(resource);
}

/** Like the `summarize` of a layout, with the state of an object whose table does not show that it is being deleted. */
export function summarizeRow(layout: TableLayout, object: JsonValue): ObjectSummary {
  const summary = layout.summarize(object);
  return isBeingDeleted(object) && !layout.showsDeletion
    ? { ...summary, status: 'Terminating', health: 'warning' }
    : summary;
}
