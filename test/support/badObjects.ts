/** Values that no writer may store in the etcd of Kubernetes, and the cluster that they are offered to. */

export interface OfferedValue {
  readonly key: string;
  readonly value: string;
  /** What the key has if the value replaces another one. Without it, the value is only offered as a new key. */
  readonly former?: string;
  /** Turns `former` into `value`, also in the YAML of an editor. */
  readonly replacement?: readonly [string, string];
  /** True if the value would be fine for a new key. */
  readonly onlyReplaces?: boolean;
  /** The history of a cluster cannot have it. */
  readonly isNeverStored?: boolean;
  /** A Secret that was deleted before, and was the last one. */
  readonly followsLastSecret?: boolean;
  /** One of these is in the refusal. Some writers cannot even encode the value. */
  readonly reason?: RegExp;
}

const uid = '11111111-2222-3333-4444-555555555555';
const object = (apiVersion: string, kind: string, metadata: object, rest: object = {}) =>
  JSON.stringify({ apiVersion, kind, metadata: { name: 'a', namespace: 'shop', uid, ...metadata }, ...rest });

const service = (name: string, spec: object) =>
  object('v1', 'Service', { name }, { spec: { ports: [{ port: 80, targetPort: 80, protocol: 'TCP' }], ...spec } });
const withNodePort = (name: string, clusterIP: string, nodePort: number) =>
  service(name, { type: 'NodePort', clusterIP, ports: [{ port: 80, targetPort: 80, protocol: 'TCP', nodePort }] });

const deployment = object(
  'apps/v1',
  'Deployment',
  { generation: 4 },
  {
    spec: {
      replicas: 777,
      selector: { matchLabels: { app: 'selected' } },
      template: {
        metadata: { labels: { app: 'selected' } },
        spec: {
          containers: [{ name: 'web', image: 'web:old', volumeMounts: [{ name: 'cache', mountPath: '/cache' }] }],
          volumes: [{ name: 'cache', emptyDir: {} }],
        },
      },
    },
  },
);

const flowSchema = object(
  'flowcontrol.apiserver.k8s.io/v1',
  'FlowSchema',
  { namespace: undefined },
  {
    spec: {
      priorityLevelConfiguration: { name: 'catch-all' },
      matchingPrecedence: 1000,
      distinguisherMethod: { type: 'ByUser' },
    },
  },
);

const gadget = object('example.com/v2', 'Gadget', {}, { spec: { color: 'green' } });
const configMap = object('v1', 'ConfigMap', {}, { data: { mode: 'quiet' } });
const secret = object('v1', 'Secret', {}, { type: 'Opaque', data: { password: 'c2VjcmV0' } });
const encrypted = (keyName: string, filler: string) => `k8s:enc:aescbc:v1:${keyName}:${filler.repeat(48)}`;

const schema = {
  type: 'object',
  properties: { spec: { type: 'object', properties: { color: { type: 'string', enum: ['green', 'red'] } } } },
};

export const otherSecretKey = '/registry/secrets/shop/other';

/** The keys of the cluster before each offer. */
export const surroundingKeys: Readonly<Record<string, string>> = {
  '/registry/masterleases/10.0.0.9': object('v1', 'Endpoints', { name: '10.0.0.9', namespace: undefined }),
  '/registry/namespaces/kube-system': object('v1', 'Namespace', { name: 'kube-system', namespace: undefined }),
  '/registry/namespaces/shop': object('v1', 'Namespace', { name: 'shop', namespace: undefined }),
  '/registry/services/specs/shop/holder': withNodePort('holder', '10.0.0.1', 30001),
  [otherSecretKey]: encrypted('key1', 'o'),
  '/registry/apiextensions.k8s.io/customresourcedefinitions/gadgets.example.com': object(
    'apiextensions.k8s.io/v1',
    'CustomResourceDefinition',
    { name: 'gadgets.example.com', namespace: undefined },
    { spec: { group: 'example.com', versions: [{ name: 'v2', schema: { openAPIV3Schema: schema } }] } },
  ),
};

function replaced(key: string, former: string, from: string, to: string, reason?: RegExp): OfferedValue {
  return { key, former, value: former.replaceAll(from, to), replacement: [from, to], reason };
}

const ofDeployment = '/registry/deployments/shop/a';
const ofService = '/registry/services/specs/shop/a';
const ofGadget = '/registry/example.com/gadgets/shop/a';
const ofConfigMap = '/registry/configmaps/shop/a';
const ofSecret = '/registry/secrets/shop/a';

/** Every writer must write it. If it replaces its former value, its generation must become 5. */
export const goodObject: OfferedValue = replaced(ofDeployment, deployment, 'web:old', 'web:new');

export const badObjects: Readonly<Record<string, OfferedValue>> = {
  'negative replicas': replaced(ofDeployment, deployment, '777', '-777', /spec\.replicas/),
  'a mount without its volume': {
    key: ofDeployment,
    former: deployment,
    value: deployment.replace(',"volumes":[{"name":"cache","emptyDir":{}}]', ''),
    reason: /volumeMounts/,
  },
  'a different selector': {
    ...replaced(ofDeployment, deployment, 'selected', 'other', /spec\.selector/),
    onlyReplaces: true,
  },
  'an invalid object on which the API server acts': replaced(
    '/registry/flowschemas/a',
    flowSchema,
    'ByUser',
    'ByColor',
    /acts on such objects itself/,
  ),
  'a violation of its schema': replaced(ofGadget, gadget, 'green', 'blue', /spec\.color/),
  'a version that its definition lacks': replaced(
    ofGadget,
    gadget,
    'example.com/v2',
    'example.com/v1',
    /apiVersion|invalid/,
  ),
  'a version that Kubernetes lacks': {
    key: ofConfigMap,
    value: configMap.replace('v1', 'v9'),
    reason: /v9|apiVersion/,
  },
  'a different name than its key': {
    key: ofConfigMap,
    former: configMap,
    value: configMap.replace('"name":"a"', '"name":"b"'),
    reason: /name/,
  },
  'no object': { key: ofConfigMap, former: configMap, value: '{"mode":"loud"}', reason: /decode|apiVersion|kind/ },
  'a taken port': replaced(ofService, withNodePort('a', '10.0.0.2', 30002), '30002', '30001', /holder' has .*30001/),
  'a taken address': {
    key: ofService,
    value: service('a', { clusterIP: '10.0.0.1' }),
    reason: /holder' has 10\.0\.0\.1/,
  },
  'no address': { key: ofService, value: service('a', { type: 'ClusterIP' }), reason: /allocate/ },
  'a missing namespace': {
    key: '/registry/configmaps/gone/a',
    value: configMap.replace('shop', 'gone'),
    reason: /restore it first: .*namespaces\/gone/,
  },
  'a missing definition': {
    key: '/registry/example.com/widgets/shop/a',
    value: object('example.com/v1', 'Widget', {}),
    reason: /restore it first: .*widgets\.example\.com/,
  },
  'a plaintext Secret among encrypted ones': { key: ofSecret, value: secret, reason: /plaintext/ },
  'a plaintext Secret after the last encrypted one': {
    key: ofSecret,
    value: secret,
    followsLastSecret: true,
    reason: /plaintext/,
  },
  'a retired encryption key': {
    key: ofSecret,
    value: encrypted('retired', 'r'),
    reason: /retired|crypt|apiVersion and kind/,
  },
  "a different cluster's key with the same name": {
    key: ofSecret,
    value: encrypted('key1', 'f'),
    isNeverStored: true,
    reason: /key1|crypt|apiVersion and kind/,
  },
  'a placeholder': {
    ...replaced(ofConfigMap, configMap, 'quiet', '(hidden by etcdscope 0123456789ab)', /placeholder|invalid/),
    isNeverStored: true,
  },
};
