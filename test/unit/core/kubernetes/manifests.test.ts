import assert from 'node:assert/strict';
import { parseAllDocuments } from 'yaml';
import { bytesFromText } from '#core/base/bytes';
import { isJsonObject, type JsonObject } from '#core/formats/json';
import type { DecodedValue } from '#core/kubernetes/decodedValue';
import { ManifestList, manifestOf } from '#core/kubernetes/manifests';
import { placesOfKind } from '#core/kubernetes/objectKinds';
import { decodeValue } from '#core/values/decodeValue';
import { storedKeys, truthFiles } from '#test/support/kubernetesA';

interface StoredObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
}

/** Returns an object as an API server stores it as JSON, under its own key. */
function stored(object: StoredObject): readonly [key: Uint8Array, value: DecodedValue] {
  const { apiVersion, kind, metadata } = object;
  const group = apiVersion.includes('/') ? apiVersion.split('/')[0] : '';
  const [path = ''] = placesOfKind({ kind, group, ...metadata }).paths;
  const key = bytesFromText(`/registry/${path}`);
  return [key, decodeValue(key, bytesFromText(JSON.stringify(object)))];
}

function manifest(object: StoredObject): JsonObject {
  const made = manifestOf(...stored(object));
  assert.ok('object' in made, JSON.stringify(made));
  return made.object;
}

const omission = (object: StoredObject) => {
  const made = manifestOf(...stored(object));
  return 'omitted' in made ? made.omitted : undefined;
};

describe('manifests for kubectl apply', () => {
  const values = storedKeys().map(({ key, value }) => [key, decodeValue(key, value)] as const);

  it('contain every object of a real cluster that a person made, in the order of their kinds', () => {
    const list = new ManifestList();
    for (const value of values) {
      list.add(...value);
    }
    assert.deepEqual(Object.fromEntries(list.omitted), { made: 391, encrypted: 21, finished: 1 });
    assert.equal(list.count, values.length - 391 - 21 - 1);
    const documents = parseAllDocuments(list.text()).map(document => document.toJS() as JsonObject);
    assert.equal(documents.length, list.count);
    const kinds = [...new Set(documents.map(({ kind }) => kind))];
    const place = (kind: string) => kinds.indexOf(kind);
    assert.deepEqual(kinds.slice(0, 2), ['Namespace', 'CustomResourceDefinition']);
    assert.ok(place('Secret') < place('Widget') && place('Widget') < place('Deployment'));
    assert.match(String(kinds.at(-1)), /WebhookConfiguration$/);
    for (const { kind, metadata, ...object } of documents) {
      assert.ok(isJsonObject(metadata) && !('status' in object), String(kind));
      assert.deepEqual(
        Object.keys(metadata).filter(name => !/^(name|namespace|labels|annotations|finalizers)$/.test(name)),
        [],
      );
    }
  });

  it('name the namespaces that must exist first', () => {
    const list = new ManifestList();
    const add = (kind: string, metadata: StoredObject['metadata']) =>
      list.add(...stored({ apiVersion: 'v1', kind, metadata }));
    add('ConfigMap', { name: 'settings', namespace: 'shop' });
    add('ConfigMap', { name: 'settings', namespace: 'default' });
    add('ConfigMap', { name: 'settings', namespace: 'web' });
    add('Namespace', { name: 'web' });
    assert.deepEqual(list.namespaces, ['shop']);
  });

  it('have definitions of custom resources as an API server returns them, not as it stores them', () => {
    const { items } = truthFiles().get('customresourcedefinitions.apiextensions.k8s.io.json') as {
      readonly items: readonly JsonObject[];
    };
    const made = values
      .filter(([, { kind }]) => kind === 'CustomResourceDefinition')
      .map(([key, value]) => manifestOf(key, value));
    assert.equal(made.length, 4);
    for (const definition of made) {
      assert.ok('object' in definition);
      const { metadata, spec, apiVersion } = definition.object;
      const name = isJsonObject(metadata) ? metadata.name : undefined;
      const served = items.find(item => isJsonObject(item.metadata) && item.metadata.name === name);
      assert.equal(apiVersion, 'apiextensions.k8s.io/v1');
      assert.deepEqual(spec, served?.spec);
    }
  });

  it('can leave out Secrets', () => {
    const list = new ManifestList();
    list.add(
      ...stored({
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: 'a', namespace: 'b' },
        data: { key: 'aHVudGVyMg==' },
      }),
    );
    list.add(...stored({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'b', namespace: 'b' } }));
    assert.equal(list.secrets, 1);
    assert.match(list.text(), /aHVudGVyMg/);
    assert.doesNotMatch(list.text({ withoutSecrets: true }), /Secret|aHVudGVyMg/);
  });

  it('name a ConfigMap of a namespace, not the one that belongs to every namespace', () => {
    const configMap = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace: 'a' } });
    assert.equal(omission(configMap('kube-root-ca.crt')), 'made');
    assert.equal(omission(configMap('settings')), undefined);
  });

  it('let a Job get its own selector, and leave out one that is finished', () => {
    const labels = { app: 'a', 'controller-uid': '1', 'batch.kubernetes.io/job-name': 'a' };
    const job = {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: 'a', namespace: 'b', uid: '1' },
      spec: { selector: { matchLabels: { 'controller-uid': '1' } }, template: { metadata: { labels }, spec: {} } },
    };
    assert.deepEqual(manifest(job).spec, { template: { metadata: { labels: { app: 'a' } }, spec: {} } });
    const finished = { ...job, status: { conditions: [{ type: 'Complete', status: 'True' }] } };
    assert.equal(omission(finished), 'finished');
  });

  it('keep the address of a Service only if somebody chose it', () => {
    const service = (fields: object) => ({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'a', namespace: 'b', managedFields: [{ manager: 'kubectl', fieldsV1: { 'f:spec': fields } }] },
      spec: { clusterIP: '10.96.0.10', clusterIPs: ['10.96.0.10'], ports: [{ port: 80, nodePort: 30080 }] },
    });
    assert.deepEqual(manifest(service({})).spec, { ports: [{ port: 80 }] });
    const made = manifestOf(...stored(service({})));
    assert.match('notes' in made ? made.notes.join() : '', /clusterIP 10\.96\.0\.10, nodePort 30080/);
    const chosen = service({
      'f:clusterIP': {},
      'f:ports': { 'k:{"port":80,"protocol":"TCP"}': { 'f:nodePort': {} } },
    });
    assert.deepEqual(manifest(chosen).spec, chosen.spec);
  });

  it('leave out the Pods of a Deployment, but not what an operator made with data of its own', () => {
    const owned = (kind: string, owner: object) => ({
      apiVersion: 'v1',
      kind,
      metadata: { name: 'a', namespace: 'b', ownerReferences: [{ ...owner, name: 'b', uid: '1', controller: true }] },
    });
    const statefulSet = { apiVersion: 'apps/v1', kind: 'StatefulSet' };
    assert.equal(omission(owned('Pod', { apiVersion: 'apps/v1', kind: 'ReplicaSet' })), 'made');
    assert.equal(omission(owned('PersistentVolumeClaim', { apiVersion: 'v1', kind: 'Pod' })), 'made');
    assert.deepEqual(manifest(owned('PersistentVolumeClaim', statefulSet)).metadata, { name: 'a', namespace: 'b' });
    const database = { apiVersion: 'postgres.example/v1', kind: 'Database' };
    assert.deepEqual(manifest(owned('Secret', database)).metadata, { name: 'a', namespace: 'b' });
  });

  it('keep the finalizers of other tools only', () => {
    const finalizers = ['foregroundDeletion', 'kubernetes.io/pvc-protection', 'resources-finalizer.argocd.example/x'];
    const { metadata } = manifest({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'a', namespace: 'b', finalizers },
    });
    assert.deepEqual(metadata, { name: 'a', namespace: 'b', finalizers: ['resources-finalizer.argocd.example/x'] });
  });

  it('leave out what kubectl would make something else of', () => {
    const binding = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRoleBinding', metadata: { name: 'a' } };
    const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'a', namespace: 'b' } };
    assert.equal(omission(widget), undefined);
    assert.equal(omission({ ...widget, ...{ items: [binding] } }), 'deceptive');
    const key = bytesFromText('/registry/configmaps/dev/settings');
    const hidden = decodeValue(key, bytesFromText(JSON.stringify(binding)));
    assert.deepEqual(manifestOf(key, hidden), { omitted: 'deceptive' });
  });

  it('stay one object each, whatever its texts contain', () => {
    const list = new ManifestList();
    const hostile = 'x\n---\nkind: ClusterRoleBinding\n';
    list.add(
      ...stored({
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: hostile, namespace: 'b', labels: JSON.parse('{"__proto__":"a"}') },
        spec: { volumeName: hostile },
      }),
    );
    const [document, ...others] = parseAllDocuments(list.text());
    assert.deepEqual(others, []);
    assert.equal(document?.get('kind'), 'PersistentVolumeClaim');
    assert.equal(document?.getIn(['spec', 'volumeName']), hostile);
    assert.equal(document?.getIn(['metadata', 'labels', '__proto__']), 'a');
  });
});
