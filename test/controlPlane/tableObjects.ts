/**
 * Objects in all the states that change a cell of kubectl. No controller may run, because it would replace their
 * status.
 */

import type { ApiClient } from '#test/support/controlPlane/apiClient';
import { releaseUnderTest } from '#test/support/controlPlane/findKubernetes';
import { retryWhile } from '#test/support/eventually';

interface Staged {
  readonly metadata?: object;
  readonly status?: object;
  readonly isDeleted?: boolean;
  readonly [field: string]: unknown;
}

/** The tables are those of 1.38. For the states that depend on this flag, an API server 1.34 prints other cells. */
const isNewest = releaseUnderTest === '1.38';

const past = '2024-01-01T00:00:00Z';
const container = (name: string, more = {}) => ({ name, image: 'app', ...more });
const conditions = (...types: readonly string[]) => types.map(type => ({ type, status: 'True' }));
const running = { ready: true, started: true, state: { running: {} } };
const waiting = (reason: string) => ({ state: { waiting: { reason } } });
const ended = (exitCode: number, more = {}) => ({ state: { terminated: { exitCode, ...more } } });
const completed = ended(0, { reason: 'Completed' });
const restarted = { restartCount: 3, lastState: { terminated: { exitCode: 1, finishedAt: past } } };

function pod(
  phase: string,
  states: readonly object[],
  { init = [] as readonly object[], sidecars = 0, status = {} } = {},
): Staged {
  return {
    metadata: { labels: { phase } },
    spec: {
      nodeName: 'ready',
      containers: states.map((_, index) => container(`c${index}`)),
      initContainers: init.map((_, index) => container(`i${index}`, index < sidecars && { restartPolicy: 'Always' })),
    },
    status: {
      phase,
      containerStatuses: states.map((state, index) => container(`c${index}`, state)),
      initContainerStatuses: init.map((state, index) => container(`i${index}`, state)),
      ...status,
    },
  };
}

const initializing = (init: readonly object[], sidecars = 0) =>
  pod('Pending', [waiting('PodInitializing')], { init, sidecars });
const initialized = { conditions: conditions('Initialized') };
const containers = [container('app')];
const pods = {
  pending: { spec: { containers } },
  nominated: { spec: { containers }, status: { nominatedNodeName: 'ready' } },
  addressed: {
    spec: {
      containers,
      nodeName: 'ready',
      readinessGates: ['a', 'b', 'c'].map(name => ({ conditionType: `example.com/${name}` })),
    },
    status: {
      podIP: '10.0.0.7',
      podIPs: [{ ip: '10.0.0.7' }, { ip: 'fd00::7' }],
      conditions: [...conditions('example.com/a'), { type: 'example.com/b', status: 'False' }],
    },
  },
  gated: { spec: { containers, schedulingGates: [{ name: 'example.com/gate' }] } },
  creating: pod('Pending', [waiting('ContainerCreating')]),
  pulling: pod('Pending', [waiting('ImagePullBackOff'), waiting('ErrImagePull')]),
  running: pod('Running', [running, { ...running, ...restarted }]),
  unready: pod('Running', [running, { ...running, ready: false }]),
  crashing: pod('Running', [running, { ...waiting('CrashLoopBackOff'), ...restarted }]),
  killed: pod('Running', [ended(137, { reason: 'OOMKilled' })]),
  signaled: pod('Running', [ended(137, { signal: 9 })]),
  exited: pod('Failed', [ended(2)]),
  completed: pod('Succeeded', [completed]),
  'half-completed': pod('Running', [completed, running]),
  'half-ready': pod('Running', [completed, running], { status: { conditions: conditions('Ready') } }),
  ...(isNewest && {
    'half-failed': pod('Failed', [completed, ended(1, { reason: 'Error' })]),
    'partly-failed': pod('Running', [completed, running, ended(3), ended(1, { reason: 'Error' })]),
  }),
  evicted: { spec: { containers }, status: { phase: 'Failed', reason: 'Evicted' } },
  init: initializing([completed, { ...running, ready: false }]),
  'init-crashing': initializing([{ ...waiting('CrashLoopBackOff'), ...restarted }]),
  'init-failed': initializing([ended(1, { reason: 'Error' })]),
  'init-exited': initializing([ended(3)]),
  'init-after-sidecar': initializing([running, waiting('PodInitializing')], 1),
  sidecar: pod('Running', [running], {
    init: [
      { ...running, ...restarted },
      { ...completed, ...restarted },
    ],
    sidecars: 1,
    status: initialized,
  }),
  'sidecar-crashing': pod('Running', [running], {
    init: [{ ...waiting('CrashLoopBackOff'), ...restarted }],
    sidecars: 1,
    status: initialized,
  }),
  terminating: { ...pod('Running', [running]), isDeleted: true },
  'terminating-completed': { ...pod('Succeeded', [completed]), isDeleted: true },
  lost: { ...pod('Running', [running], { status: { reason: 'NodeLost' } }), isDeleted: true },
};

const labels = { app: 'web' };
const workload = (more = {}, ofPod = {}) => ({
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: { containers, ...ofPod } },
  ...more,
});
const replicated = {
  web: {
    metadata: { labels },
    spec: workload({ replicas: 4 }),
    status: { replicas: 4, updatedReplicas: 3, readyReplicas: 2, availableReplicas: 1 },
  },
  idle: { spec: workload({ replicas: 0 }) },
  picky: {
    spec: workload(
      {
        selector: {
          matchLabels: labels,
          matchExpressions: [
            { key: 'tier', operator: 'NotIn', values: ['db', 'cache'] },
            { key: 'app', operator: 'In', values: ['web', 'shop'] },
            { key: 'app', operator: 'Exists' },
            { key: 'Canary', operator: 'DoesNotExist' },
          ],
        },
      },
      { containers: [...containers, container('proxy', { image: 'example.com/proxy:1.2' })] },
    ),
  },
};
const job = (more = {}) => ({ template: { spec: { containers, restartPolicy: 'Never' } }, ...more });
const ports = [
  { name: 'a', port: 80 },
  { name: 'b', port: 53, protocol: 'UDP' },
];
const balanced = {
  loadBalancer: { ingress: [{ hostname: 'balancer-with-a-long-name.example.com' }, { ip: '192.0.2.9' }] },
};
const storage = { storage: '5Gi' };
const accessModes = ['ReadWriteMany', 'ReadWriteOnce'];
const volume = { capacity: storage, accessModes, hostPath: { path: '/data' } };
const claim = { accessModes, resources: { requests: storage } };
const involvedObject = { kind: 'Pod', namespace: 'default', name: 'crashing' };

const autoscaler = (metrics: readonly object[], currentMetrics: readonly object[] = []) => ({
  spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 5, metrics },
  status: { currentReplicas: currentMetrics.length, desiredReplicas: 1, currentMetrics },
});
const metricSources = {
  Resource: { name: 'cpu' },
  ContainerResource: { name: 'memory', container: 'app' },
  Pods: { metric: { name: 'requests' } },
  External: { metric: { name: 'queue' } },
  Object: { metric: { name: 'hits' }, describedObject: { kind: 'Service', name: 'web' } },
};
const metric = (type: keyof typeof metricSources, values: object) => ({
  type,
  [type.replace(/^./, letter => letter.toLowerCase())]: { ...metricSources[type], ...values },
});
const utilization = { target: { type: 'Utilization', averageUtilization: 80 } };
const average = { target: { type: 'AverageValue', averageValue: '500m' } };
const total = { target: { type: 'Value', value: '2k' } };
const measured = { current: { averageUtilization: 0, averageValue: '250m', value: '1k' } };
const autoscalers = Object.fromEntries(
  (
    [
      ['Resource', utilization, average],
      ['ContainerResource', utilization, average],
      ['Pods', average, average],
      ['External', total, average],
      ['Object', total, average],
    ] as const
  ).flatMap(([type, ...targets]) => {
    const metrics = targets.map(target => metric(type, target));
    return [
      [
        type.toLowerCase(),
        autoscaler(
          metrics,
          metrics.map(() => metric(type, measured)),
        ),
      ],
      [`${type.toLowerCase()}-unknown`, autoscaler([...metrics, ...metrics])],
    ];
  }),
);

const rbac = 'rbac.authorization.k8s.io';
const roleRef = { apiGroup: rbac, kind: 'ClusterRole', name: 'view' };
const bindings = {
  nobody: { roleRef },
  many: {
    roleRef,
    subjects: ['b', 'a'].flatMap(name => [
      { apiGroup: rbac, kind: 'User', name },
      { apiGroup: rbac, kind: 'Group', name: `team-${name}` },
      { kind: 'ServiceAccount', namespace: 'default', name },
    ]),
  },
};

const columns = [
  ['Ready', 'string', '.status.conditions[?(@.type=="Ready")].status'],
  ['Size', 'integer', '.spec.size'],
  ['Ratio', 'number', '.spec.ratio'],
  ['Is On', 'boolean', '.spec.on'],
  ['Hosts', 'string', '.spec.hosts'],
  ['First', 'string', '.spec.hosts[*]'],
  ['Last', 'string', '.spec.hosts[-1:]'],
  ['Team', 'string', String.raw`.metadata.labels.example\.com/team`],
  ['Wrong', 'integer', '.spec.on'],
  ['Since', 'date', '.spec.since'],
].map(([name, type, jsonPath]) => ({ name, type, jsonPath }));
const definition = (kind: string, additionalPrinterColumns: readonly object[], categories: readonly string[]) => ({
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { kind, plural: `${kind.toLowerCase()}s`, categories },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        additionalPrinterColumns,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
});
const apiVersion = 'example.com/v1';

/** By the path of their resource, in which `@` is the namespace, and by their names. */
const objects: Readonly<Record<string, Readonly<Record<string, Staged>>>> = {
  'apis/apiextensions.k8s.io/v1/customresourcedefinitions': {
    'widgets.example.com': definition(
      'Widget',
      [{ name: 'Wide', type: 'integer', jsonPath: '.spec.size', priority: 1 }, ...columns],
      ['all'],
    ),
    'gadgets.example.com': definition('Gadget', [], ['other', 'all']),
    'gizmos.example.com': definition('Gizmo', [], ['other']),
  },
  'api/v1/@/pods': pods,
  'apis/apps/v1/@/deployments': replicated,
  'apis/apps/v1/@/statefulsets': replicated,
  'apis/apps/v1/@/replicasets': replicated,
  'api/v1/@/replicationcontrollers': {
    web: { spec: workload({ replicas: 3, selector: labels }), status: { replicas: 2, readyReplicas: 1 } },
  },
  'apis/autoscaling/v2/@/horizontalpodautoscalers': autoscalers,
  [`apis/${rbac}/v1/@/rolebindings`]: bindings,
  [`apis/${rbac}/v1/clusterrolebindings`]: bindings,
  'apis/apps/v1/@/daemonsets': {
    all: { spec: workload() },
    some: {
      spec: workload({}, { nodeSelector: { 'disk-type': 'ssd', disk: 'yes' } }),
      status: {
        desiredNumberScheduled: 5,
        currentNumberScheduled: 4,
        numberReady: 3,
        updatedNumberScheduled: 2,
        numberAvailable: 1,
      },
    },
  },
  'apis/batch/v1/@/jobs': {
    parallel: { spec: job({ parallelism: 3 }), status: { startTime: past } },
    complete: {
      spec: job({ completions: 2 }),
      status: {
        succeeded: 2,
        startTime: past,
        completionTime: past,
        conditions: conditions('SuccessCriteriaMet', 'Complete'),
      },
    },
    failed: { spec: job(), status: { startTime: past, conditions: conditions('FailureTarget', 'Failed') } },
    suspended: { spec: job({ suspend: true }), status: { conditions: conditions('Suspended') } },
    terminating: { spec: job(), isDeleted: true },
  },
  'apis/batch/v1/@/cronjobs': {
    never: { spec: { schedule: '@daily', suspend: true, jobTemplate: { spec: job() } } },
    active: {
      spec: { schedule: '*/5 * * * *', timeZone: 'Etc/UTC', jobTemplate: { spec: job() } },
      status: { active: [{ name: 'a' }], lastScheduleTime: past },
    },
  },
  'api/v1/@/services': {
    web: { metadata: { labels }, spec: { ports, selector: { tier: 'front', ...labels }, externalIPs: ['192.0.2.1'] } },
    headless: { spec: { clusterIP: 'None' } },
    node: { spec: { type: 'NodePort', ports: [{ port: 80, nodePort: 30_007 }] } },
    pending: { spec: { type: 'LoadBalancer', ports } },
    balanced: { spec: { type: 'LoadBalancer', ports, externalIPs: ['192.0.2.1'] }, status: balanced },
    external: { spec: { type: 'ExternalName', externalName: 'example.com' } },
  },
  'apis/networking.k8s.io/v1/@/ingresses': {
    any: { spec: { rules: [{}] } },
    many: {
      spec: {
        ingressClassName: 'nginx',
        tls: [{}],
        rules: [...'abcde'].map(name => ({ host: `${name}.example.com` })),
      },
      status: balanced,
    },
  },
  'api/v1/nodes': {
    ready: {
      metadata: { labels: { 'node-role.kubernetes.io/etcd': '', 'kubernetes.io/role': 'agent' } },
      status: {
        conditions: conditions('Ready'),
        addresses: [
          { type: 'Hostname', address: 'ready' },
          { type: 'ExternalIP', address: '192.0.2.4' },
          { type: 'InternalIP', address: '10.0.0.4' },
          { type: 'InternalIP', address: 'fd00::4' },
        ],
        nodeInfo: {
          kubeletVersion: 'v1.34.3',
          osImage: 'Debian GNU/Linux 12',
          kernelVersion: '6.1.0',
          ...(isNewest && { architecture: 'arm64' }),
          containerRuntimeVersion: 'containerd://2.1.0',
        },
      },
    },
    cordoned: { spec: { unschedulable: true }, status: { conditions: [{ type: 'Ready', status: 'Unknown' }] } },
    silent: {},
  },
  'api/v1/namespaces': { leaving: { isDeleted: true } },
  'api/v1/persistentvolumes': {
    bound: {
      spec: {
        ...volume,
        volumeMode: 'Block',
        storageClassName: 'fast',
        claimRef: { namespace: 'default', name: 'bound' },
      },
      status: { phase: 'Bound' },
    },
    failed: { spec: volume, status: { phase: 'Failed', reason: 'Recycling' } },
    terminating: { spec: volume, isDeleted: true },
  },
  'api/v1/@/persistentvolumeclaims': {
    bound: {
      spec: { ...claim, volumeMode: 'Block', storageClassName: 'fast', volumeName: 'bound' },
      status: { phase: 'Bound', accessModes, capacity: storage },
    },
    pending: { spec: { ...claim, volumeAttributesClassName: 'gold' } },
  },
  'api/v1/@/configmaps': { empty: {}, both: { data: { a: '' }, binaryData: { b: 'AA==' } } },
  'api/v1/@/secrets': { login: { type: 'kubernetes.io/basic-auth', stringData: { username: 'a', password: 'b' } } },
  'api/v1/@/events': {
    repeated: {
      involvedObject: { ...involvedObject, fieldPath: 'spec.containers{c1}' },
      source: { component: 'kubelet', host: 'ready' },
      type: 'Warning',
      reason: 'BackOff',
      message: ' first\nsecond',
      count: 4,
      firstTimestamp: past,
      lastTimestamp: past,
    },
    bare: { involvedObject },
    hostless: { involvedObject, source: { component: 'scheduler' } },
    series: {
      involvedObject,
      type: 'Normal',
      reason: 'Pulled',
      action: 'Pull',
      eventTime: '2024-01-01T00:00:00.000000Z',
      series: { count: 7, lastObservedTime: '2024-01-02T00:00:00.000000Z' },
      reportingComponent: 'example.com/puller',
      reportingInstance: 'puller-1',
    },
  },
  'apis/example.com/v1/@/widgets': {
    bare: { apiVersion, kind: 'Widget' },
    full: {
      apiVersion,
      kind: 'Widget',
      metadata: { labels: { 'example.com/team': 'shop' } },
      spec: { size: 3, ratio: 0.5, on: false, hosts: ['a', 'b'], since: past },
      status: { conditions: [{ type: 'Synced', status: 'False' }, ...conditions('Ready')] },
    },
  },
  'apis/example.com/v1/@/gadgets': { bare: { apiVersion, kind: 'Gadget' } },
  'apis/example.com/v1/@/gizmos': { bare: { apiVersion, kind: 'Gizmo' } },
};

/** The arguments of `get`. */
export const tableRequests = [
  ...Object.keys(objects)
    .slice(1)
    .flatMap(path => ['-A', '-A -o wide'].map(options => `${path.split('/').at(-1)} ${options}`)),
  'all -A',
  'all -n default -l app=web -o wide',
  'cm,all,po -n default',
  'po/addressed -n default -o wide',
  'node ready -o wide',
  'deploy,svc,widgets -n default',
  'sts,svc -A -l app=web',
  'po -n default -l phase,phase!=Running',
  'po -n default -l !phase',
];

export async function createTableObjects(api: ApiClient): Promise<void> {
  for (const [resource, byName] of Object.entries(objects)) {
    const path = `/${resource.replace('@', 'namespaces/default')}`;
    await retryWhile(
      'the resource to be served',
      () => true,
      () => api.list(path),
    );
    for (const [name, { isDeleted, ...object }] of Object.entries(byName)) {
      await api.create(path, {
        ...object,
        metadata: { ...object.metadata, name, finalizers: isDeleted ? ['example.com/keep'] : [] },
      });
      if (object.status) {
        await api.patch(`${path}/${name}/status`, { status: object.status });
      }
      if (isDeleted) {
        await api.delete(`${path}/${name}`);
      }
    }
  }
}
