/** The objects and the edits that a running API server judges in judgedValidation.test.ts. */
import { type FieldPath, isJsonObject, type JsonObject, type JsonValue } from '#core/formats/json';
import type { FieldType, MessageType } from '#core/kubernetes/schema';

export interface Edit {
  readonly path: FieldPath;
  /** Undefined removes the field. */
  readonly value?: JsonValue | undefined;
}

const probeValues: Readonly<Partial<Record<FieldType['type'], readonly JsonValue[]>>> = {
  string: ['Not Valid!'],
  int32: [-1, 2 ** 31 - 1],
  int64: [-1, 2 ** 31],
  bool: [true],
};

/**
 * Returns edits that set each scalar field which an object does not have. They come from the schema, so they reach the
 * fields of a new release without a change here.
 * @param seen The fields that already have edits. They are added to it.
 */
export function generateEdits(
  type: MessageType,
  object: JsonObject,
  seen: Set<FieldType>,
  path: FieldPath = [],
): Edit[] {
  const edits: Edit[] = [];
  for (const field of type.fields.flatMap(each => each ?? [])) {
    const { name, message, shape } = field;
    const value = object[name];
    if (path.length === 0 && (name === 'status' || name === 'metadata')) {
      continue;
    }
    if (message && field.isInline) {
      edits.push(...generateEdits(message, object, seen, path));
    } else if (message && shape === 'single' && isJsonObject(value)) {
      edits.push(...generateEdits(message, value, seen, [...path, name]));
    } else if (message && Array.isArray(value)) {
      for (const [index, item] of value.entries()) {
        edits.push(...generateEdits(message, isJsonObject(item) ? item : {}, seen, [...path, name, index]));
      }
    } else if (value === undefined && shape !== 'map' && !seen.has(field)) {
      seen.add(field);
      for (const probe of probeValues[field.type] ?? []) {
        edits.push({ path: [...path, name], value: shape === 'list' ? [probe] : probe });
      }
    }
  }
  return edits;
}

const labels = { app: 'web' };
const items = [{ key: 'a', path: 'a' }];
const podName = [{ path: 'name', fieldRef: { fieldPath: 'metadata.name' } }];
const podCertificate = { signerName: 'example.com/pods', keyType: 'ED25519', credentialBundlePath: 'bundle' };
const template: JsonObject = {
  metadata: { labels },
  spec: {
    containers: [
      {
        name: 'main',
        image: 'app',
        livenessProbe: { httpGet: { port: 80 } },
        readinessProbe: { grpc: { port: 81 } },
        lifecycle: { preStop: { sleep: { seconds: 1 } } },
        volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }],
      },
    ],
    volumes: [
      { name: 'scratch', emptyDir: {} },
      { name: 'secret', secret: { secretName: 'a', items } },
      { name: 'settings', configMap: { name: 'a' } },
      { name: 'facts', downwardAPI: { items: podName } },
      { name: 'model', image: { reference: 'model', pullPolicy: 'Always' } },
      { name: 'token', projected: { sources: [{ serviceAccountToken: { path: 'token' } }] } },
    ],
  },
};
const workload = { selector: { matchLabels: labels }, template };
const metadata = { name: 'web', namespace: 'default' };
const external = { metric: { name: 'queue' }, target: { type: 'Value', value: '1' } };
const utilization = { name: 'cpu', target: { type: 'Utilization', averageUtilization: 80 } };

function autoscaler(metric: JsonObject): JsonObject {
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const spec = { scaleTargetRef, maxReplicas: 2, metrics: [metric] };
  return { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata, spec };
}

function inPod(path: string, value: JsonValue | undefined): Edit {
  const parts = path.split('.').map(part => (/^\d+$/.test(part) ? Number(part) : part));
  return { path: ['spec', 'template', 'spec', ...parts], value };
}

const projected = (source: JsonObject) => inPod('volumes.5.projected.sources.0', source);

/** Objects with the parts that the recorded ones lack, and edits on both sides of the rules that 1.37 and 1.38 changed. */
export const newerCases: readonly { readonly object: JsonObject; readonly edits: readonly Edit[] }[] = [
  {
    object: { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: workload },
    edits: [
      ...[0o1777, 0o2000].map(mode => inPod('volumes.0.emptyDir.mode', mode)),
      ...[1000, -1].flatMap(user => [
        inPod('volumes.1.secret.defaultUser', user),
        inPod('volumes.1.secret.items.0.user', user),
        inPod('volumes.2.configMap.defaultUser', user),
        inPod('volumes.3.downwardAPI.defaultUser', user),
        inPod('volumes.3.downwardAPI.items.0.user', user),
        inPod('volumes.5.projected.defaultUser', user),
        projected({ serviceAccountToken: { path: 'token', user } }),
        projected({ clusterTrustBundle: { name: 'roots', path: 'roots', user } }),
        projected({ podCertificate: { ...podCertificate, user } }),
      ]),
      ...['ECDSAP384', 'RSA1024'].map(keyType => projected({ podCertificate: { ...podCertificate, keyType } })),
      projected({ podCertificate: { ...podCertificate, signerName: '' } }),
      projected({ podCertificate: { signerName: 'example.com/pods', keyType: 'ED25519' } }),
      inPod('volumes.4.image.reference', undefined),
      ...['HTTP1', 'HTTP2', 'HTTP3'].map(protocol => inPod('containers.0.livenessProbe.httpGet.protocol', protocol)),
      inPod('containers.0.livenessProbe.httpGet', { port: 80, protocol: 'HTTP2', scheme: 'HTTPS' }),
      inPod('containers.0.livenessProbe.httpGet', { port: 80, protocol: 'HTTP2', host: 'example.com' }),
      ...['Plaintext', 'TLS', 'Both'].map(mode => inPod('containers.0.readinessProbe.grpc.mode', mode)),
      inPod('containers.0.lifecycle.stopSignal', 'SIGINT'),
    ],
  },
  {
    object: { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: workload },
    edits: [
      { path: ['spec', 'updateStrategy'], value: { type: 'Recreate' } },
      { path: ['spec', 'updateStrategy'], value: { type: 'Recreate', rollingUpdate: { partition: 1 } } },
    ],
  },
  {
    object: autoscaler({ type: 'External', external }),
    edits: [0, -1].map(value => ({ path: ['spec', 'minReplicas'], value })),
  },
  {
    object: autoscaler({ type: 'Resource', resource: utilization }),
    edits: [{ path: ['spec', 'minReplicas'], value: 0 }],
  },
];
