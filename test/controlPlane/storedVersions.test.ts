import assert from 'node:assert/strict';
import { reviewWrites } from '#capabilities/values/shared/reviewWrites';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { placesOfKind } from '#core/kubernetes/objectKinds';
import { knownKinds } from '#core/kubernetes/schema';
import { type ControlPlane, startControlPlane } from '#test/support/controlPlane/startControlPlane';
import type { AnyObject } from '#test/support/recordedIncidents';

interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly key: Uint8Array;
  readonly path: string;
  readonly namespace: string | undefined;
}

const specialNames: Readonly<Record<string, string>> = {
  APIService: 'v1.probe.example.com',
  CustomResourceDefinition: 'probes.example.com',
};
const nameFor = (kind: string) => specialNames[kind] ?? 'probe';

/** The API server itself acts on these kinds, so they must be valid. */
const requiredFields: Readonly<Record<string, object>> = {
  APIService: { spec: { group: 'probe.example.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 } },
  CustomResourceDefinition: {
    spec: {
      group: 'example.com',
      scope: 'Cluster',
      names: { plural: 'probes', kind: 'Probe' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
    },
  },
  PriorityLevelConfiguration: { spec: { type: 'Limited', limited: { limitResponse: { type: 'Reject' } } } },
  FlowSchema: { spec: { priorityLevelConfiguration: { name: 'catch-all' } } },
};

describe('the gate, with a real API server', function () {
  this.timeout(600_000);
  let plane: ControlPlane;
  let store: EtcdStore;

  before(async () => {
    plane = await startControlPlane();
    // Controllers would act on objects that have nothing but a name.
    await plane.freeze();
    store = await openEtcd({ endpoints: plane.etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await plane?.stop();
  });

  async function listResources(): Promise<readonly Resource[]> {
    const { groups }: AnyObject = await plane.api.get('/apis');
    const resources: Resource[] = [];
    for (const apiVersion of ['v1', ...groups.map((each: AnyObject) => each.preferredVersion.groupVersion)]) {
      const base = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
      const served: AnyObject = await plane.api.get(base);
      for (const { name, kind, namespaced, verbs } of served.resources) {
        const namespace = namespaced ? 'default' : undefined;
        const { paths, isGuess } = placesOfKind({ kind, namespace, name: nameFor(kind) });
        if (verbs.includes('watch') && !name.includes('/')) {
          assert.ok(!isGuess, `The directory of ${kind} is known.`);
          resources.push({
            apiVersion,
            kind,
            namespace,
            key: bytesFromText(`/registry/${paths[0]}`),
            path: `${base}/${name}`,
          });
        }
      }
    }
    return resources;
  }

  /** Returns its own type, each other one that our tables have for its kind, and some wrong ones. */
  function listTypes({ apiVersion, kind }: Resource): readonly { apiVersion: string; kind: string }[] {
    const versions = [
      apiVersion,
      ...knownKinds().flatMap(each => (each.kind === kind ? each.apiVersion : [])),
      ...['v9', 'v1beta9', 'v2', 'v1beta1'].map(version => apiVersion.replace(/[^/]+$/, version)),
      ...['v1', 'apps/v1', 'extensions/v1beta1', 'example.com/v1'],
    ];
    const kinds = ['Pod', 'Secret', 'Status', `${kind}List`, kind.toLowerCase()].filter(other => other !== kind);
    return [
      ...Array.from(new Set(versions), other => ({ apiVersion: other, kind })),
      ...kinds.map(other => ({ apiVersion, kind: other })),
    ];
  }

  async function review(key: Uint8Array, value: Uint8Array) {
    const atRest = { open: async (_: unknown, plaintext: Uint8Array) => ({ plaintext }) };
    const target = { reader: store, atRest, connectionId: '', etcdPrefixes: store.etcdPrefixes };
    return reviewWrites(target, [{ key, value }], { origin: 'copied' });
  }

  /** Ignores the fields that an object lacks, so that its type alone decides. */
  async function isRefused(key: Uint8Array, value: Uint8Array): Promise<boolean> {
    const { remarks } = await review(key, value);
    return remarks.some(({ isHazard, level }) => isHazard && level !== 'warning');
  }

  it('refuses a definition whose name has no dot, on whose deletion the API server crashes', async () => {
    const key = bytesFromText('/registry/apiextensions.k8s.io/customresourcedefinitions/probe');
    for (const version of ['v1', 'v1beta1']) {
      for (const fields of [{}, requiredFields.CustomResourceDefinition]) {
        const type = { apiVersion: `apiextensions.k8s.io/${version}`, kind: 'CustomResourceDefinition' };
        const value = bytesFromText(JSON.stringify({ ...type, metadata: { name: 'probe' }, ...fields }));
        const { objection, remarks } = await review(key, value);
        assert.equal(objection, 'refused');
        assert.match(remarks.map(({ sentence }) => sentence).join(), /can crash/);
      }
    }
  });

  it('lets through only what it can list, for each built-in kind with a wrong group, version and kind', async () => {
    const resources = await listResources();
    assert.ok(resources.length > 50);
    const faults: string[] = [];
    for (const resource of resources) {
      const { key, path, namespace } = resource;
      for (const type of listTypes(resource)) {
        const value = bytesFromText(
          JSON.stringify({
            ...type,
            metadata: { name: nameFor(resource.kind), namespace },
            ...requiredFields[resource.kind],
          }),
        );
        const name = `${type.kind} of ${type.apiVersion} at ${path}`;
        if (await isRefused(key, value)) {
          if (type.apiVersion === resource.apiVersion && type.kind === resource.kind) {
            faults.push(`refused: ${name}`);
          }
          continue;
        }
        const { revision } = await store.put(key, value);
        // With an exact revision, the API server reads etcd or its cache as of this write.
        await plane.api
          .list(`${path}?resourceVersion=${revision}&resourceVersionMatch=Exact`)
          .catch(error => faults.push(`${name}: ${String(error).slice(-150)}`));
        await store.delete(key);
      }
    }
    assert.deepEqual(faults, []);
  });
});
