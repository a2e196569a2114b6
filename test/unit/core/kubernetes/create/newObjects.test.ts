import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { isEditError } from '#core/formats/editError';
import { isJsonObject, type JsonObject, type JsonValue } from '#core/formats/json';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { withDefaults } from '#core/kubernetes/internal/create/apiDefaults';
import { validateObject } from '#core/kubernetes/internal/validation/validateObject';
import { definedType, newObjectText } from '#core/kubernetes/newObjectText';
import { placesOfKind } from '#core/kubernetes/objectKinds';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { findKind } from '#core/kubernetes/schema';
import { decodeValue } from '#core/values/decodeValue';
import { storedKeys } from '#test/support/kubernetesA';
import { repositoryRoot } from '#test/support/repositoryRoot';

interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

interface MinimalObject {
  readonly sent: KubernetesObject & JsonObject;
  readonly returned: KubernetesObject & JsonObject;
}

interface CreatedObject extends JsonObject {
  readonly metadata: JsonObject;
  readonly spec: JsonObject & { readonly template: { readonly spec: { readonly containers: readonly JsonObject[] } } };
  readonly status: JsonObject;
}

const minimalObjects: readonly MinimalObject[] = JSON.parse(
  gunzipSync(readFileSync(join(repositoryRoot, 'test/fixtures/validation/minimal.json.gz'))).toString(),
);

const creation = { uid: '2d7b1a52-6c0e-4b1e-9d0a-3a4f5f6b7c8d', time: '2026-01-31T12:00:00Z' };

/**
 * What a server returns but does not store, what it takes from other objects or its own settings, and what is newer
 * than it, by path.
 */
const addedByServer: Readonly<Record<string, readonly string[]>> = {
  // Admission plugins: ServiceAccount, DefaultTolerationSeconds, Priority. The kubelet computes the quality of service.
  Pod: [
    'spec.volumes',
    'spec.containers.0.volumeMounts',
    'spec.serviceAccountName',
    'spec.serviceAccount',
    'spec.tolerations',
    'spec.priority',
    'spec.preemptionPolicy',
    'status.qosClass',
  ],
  // Copied from the template whenever the object is read.
  Job: ['metadata.labels'],
  ReplicationController: ['metadata.labels'],
  // Derived from the address whenever the object is read.
  Service: ['spec.clusterIPs', 'spec.ipFamilies', 'spec.ipFamilyPolicy'],
  PersistentVolume: ['status.lastPhaseTransitionTime'],
  // New in Kubernetes 1.37.
  CSINode: ['status'],
  // Only in the older version, which is converted from the stored one.
  HorizontalPodAutoscaler: ['spec.targetCPUUtilizationPercentage'],
};

describe('kubernetes: new objects', () => {
  for (const { sent, returned } of minimalObjects) {
    const { apiVersion, kind, metadata } = sent;
    const key = keyOf(sent);

    it(`stores a ${kind} of ${apiVersion} as the API server does`, () => {
      const { clusterIP } = (returned.spec ?? {}) as JsonObject;
      const text = clusterIP ? { ...sent, spec: { ...(sent.spec as JsonObject), clusterIP } } : sent;
      const stored = decodeValue(key, encodeNew(key, JSON.stringify(text), 'json', registryPrefixes, creation));
      assert.equal(stored.format, 'kubernetes-protobuf');
      const without = addedByServer[kind] ?? [];
      assert.deepEqual(comparable(stored.object, without), comparable(returned, without));
    });

    it(`begins a ${kind} of ${apiVersion} with the smallest object`, async () => {
      for (const language of ['yaml', 'json'] as const) {
        const text = newObjectText(key, { apiVersion, kind }, language, registryPrefixes) ?? '';
        const { object } = decodeValue(key, encodeNew(key, text, language, registryPrefixes, creation));
        const begun = decodeValue(
          key,
          bytesFromText(newObjectText(key, { apiVersion, kind }, 'json', registryPrefixes) ?? ''),
        ).object;
        assert.ok(isJsonObject(object) && isJsonObject(begun));
        assert.deepEqual(begun.metadata, metadata);
        assert.deepEqual((await validateObject(object)).refusals, []);
        assert.equal((object.metadata as JsonObject).uid, creation.uid);
        if (kind !== 'Service' && kind !== 'ValidatingAdmissionPolicy') {
          assert.deepEqual(pathsOf({ ...begun, apiVersion }), pathsOf(sent));
        }
      }
    });
  }

  // Except for what is new in Kubernetes 1.37, and a default that the server adds only when it reads.
  it('never changes what a real API server has stored', () => {
    let compared = 0;
    for (const { key, value } of storedKeys()) {
      const { format, apiVersion = '', kind = '', object } = decodeValue(key, value);
      const type = format === 'kubernetes-protobuf' ? findKind(apiVersion, kind) : undefined;
      if (type && isJsonObject(object)) {
        compared++;
        const { apiVersion: _, kind: __, ...fields } = object;
        const without = { CSINode: ['status'], PersistentVolumeClaim: ['status.phase'] }[kind] ?? [];
        const name = Buffer.from(key).toString();
        assert.deepEqual(comparable(withDefaults(type, fields), without), comparable(fields, without), name);
      }
    }
    assert.ok(compared > 600);
  });

  it('keeps every field that the text has', () => {
    const text = `apiVersion: apps/v1
kind: Deployment
metadata: {labels: {a: b}}
spec:
  replicas: 0
  selector: {matchLabels: {app: web}}
  strategy: {type: Recreate}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: 'registry.example.com:5000/web', imagePullPolicy: Never}, {name: b, image: b}]}
`;
    const { metadata, spec } = created('/registry/deployments/shop/web', text);
    const { uid, time: creationTimestamp } = creation;
    assert.deepEqual(metadata, {
      name: 'web',
      namespace: 'shop',
      uid,
      creationTimestamp,
      generation: 1,
      labels: { a: 'b' },
    });
    assert.equal(spec.replicas, 0);
    assert.deepEqual(spec.strategy, { type: 'Recreate' });
    assert.deepEqual(
      spec.template.spec.containers.map(container => container.imagePullPolicy),
      ['Never', 'Always'],
    );
  });

  it('adds nothing but the place to an object with a uid, which was created before', () => {
    const text = 'apiVersion: v1\nkind: Pod\nmetadata: {uid: earlier}\nspec: {containers: [{name: a}]}\n';
    const { metadata, spec } = created('/registry/pods/shop/web', text);
    assert.deepEqual(metadata, { name: 'web', namespace: 'shop', uid: 'earlier' });
    assert.equal(spec.restartPolicy, undefined);
  });

  it('gives a custom resource the type of its definition, and a definition the versions that it stores', () => {
    const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
spec:
  group: example.com
  names: {kind: Widget, plural: widgets}
  scope: Namespaced
  versions: [{name: v1, served: true, storage: false}, {name: v2, served: true, storage: true}]
`;
    const object = created('/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com', definition);
    assert.deepEqual(object.status.storedVersions, ['v2']);
    const type = definedType({ object });
    assert.deepEqual(type, { apiVersion: 'example.com/v2', kind: 'Widget' });
    const key = '/registry/example.com/widgets/shop/first';
    const text = newObjectText(bytesFromText(key), type, 'yaml', registryPrefixes) ?? '';
    assert.equal(
      text,
      'apiVersion: example.com/v2\nkind: Widget\nmetadata:\n  name: first\n  namespace: shop\nspec: {}\n',
    );
    const { metadata } = created(key, text);
    assert.deepEqual([metadata.uid, metadata.generation], [creation.uid, 1]);
  });

  it('requires the address of a Service, which nothing would allocate', () => {
    const service = (spec: string) => `apiVersion: v1\nkind: Service\nspec: ${spec}\n`;
    for (const spec of ['{}', '{clusterIP: ""}', '{type: NodePort}']) {
      assert.throws(
        () => created('/registry/services/specs/shop/web', service(spec)),
        error => isEditError(error) && error.problems[0]?.code === 'missingClusterIp',
      );
    }
    for (const spec of [
      '{clusterIP: None}',
      '{clusterIP: 10.96.0.10}',
      '{type: ExternalName, externalName: a.example}',
    ]) {
      created('/registry/services/specs/shop/web', service(spec));
    }
  });

  it('has no template for other keys', () => {
    for (const key of [
      '/app/config',
      '/registry/pods/web',
      '/registry/masterleases/10.0.0.1',
      '/registry/example.com/a/b',
    ]) {
      assert.equal(newObjectText(bytesFromText(key), undefined, 'yaml', registryPrefixes), undefined, key);
    }
  });
});

/** Returns the fields of a new object that a test reads. */
function created(path: string, text: string): CreatedObject {
  const key = bytesFromText(path);
  return decodeValue(key, encodeNew(key, text, 'yaml', registryPrefixes, creation)).object as unknown as CreatedObject;
}

function keyOf({ apiVersion, kind, metadata }: KubernetesObject): Uint8Array {
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  return bytesFromText(`/registry/${placesOfKind({ kind, group, ...metadata }).paths[0]}`);
}

/** Returns an object with one value for all times and uids, and without some of its fields. */
function comparable(object: JsonValue | undefined, without: readonly string[]): unknown {
  const text = JSON.stringify(object)
    .replaceAll(/"\d{4}-\d\d-\d\dT[^"]*Z"/g, '"(set)"')
    .replaceAll(/"[\da-f]{8}-[\da-f-]{27}"/g, '"(set)"');
  const copy = JSON.parse(text);
  for (const path of without) {
    const names = path.split('.');
    const parent = names.slice(0, -1).reduce((value, name) => value?.[name], copy);
    delete parent?.[names.at(-1) as string];
  }
  return copy;
}

/** Returns the paths of all fields, without those of labels and parameters, whose names are free. */
function pathsOf(value: JsonValue, path = ''): readonly string[] {
  if (typeof value !== 'object' || value === null || /(?:matchLabels|labels|parameters|limits)$/.test(path)) {
    return [path];
  }
  return Object.keys(value)
    .sort()
    .flatMap(name => pathsOf((value as JsonObject)[name] as JsonValue, `${path}.${name}`));
}
