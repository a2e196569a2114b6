import assert from 'node:assert/strict';
import { leftoverFinding, terminatingFinding } from '#capabilities/maintenance/leftovers/leftoverFindings';
import { bytesFromText } from '#core/base/bytes';
import { findLeftovers } from '#core/inspection/findLeftovers';
import { keyText } from '#core/keyspace/keyText';
import { MemoryReader } from '#test/support/memoryReader';

const uid = (index: number) => `${String(index).padStart(8, '0')}-1111-4222-8333-444444444444`;
const now = '2026-12-01T12:00:00Z';

interface Metadata {
  readonly uid?: string;
  readonly [name: string]: unknown;
}

const objectOf = (kind: string, metadata: Metadata, rest: object = {}) =>
  bytesFromText(JSON.stringify({ kind, apiVersion: 'v1', metadata: { creationTimestamp: now, ...metadata }, ...rest }));

const encrypted = bytesFromText('k8s:enc:aescbc:v1:key1:0123456789abcdef0123456789abcdef');

/** A cluster in which everything has its place. */
const healthy = {
  '/registry/namespaces/shop': objectOf('Namespace', { uid: uid(1) }),
  '/registry/namespaces/kube-node-lease': objectOf('Namespace', { uid: uid(2) }),
  '/registry/minions/worker-1': objectOf('Node', { uid: uid(3) }),
  '/registry/leases/kube-node-lease/worker-1': objectOf('Lease', {
    uid: uid(4),
    ownerReferences: [{ kind: 'Node', name: 'worker-1', uid: uid(3) }],
  }),
  '/registry/replicasets/shop/web': objectOf('ReplicaSet', { uid: uid(5) }),
  '/registry/pods/shop/web-1': objectOf('Pod', {
    uid: uid(6),
    ownerReferences: [{ kind: 'ReplicaSet', name: 'web', uid: uid(5) }],
  }),
  '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com': objectOf('CustomResourceDefinition', {
    uid: uid(7),
  }),
  '/registry/example.com/widgets/shop/a': objectOf('Widget', { uid: uid(8) }),
  // Deleted a moment ago, which is no leftover.
  '/registry/pods/shop/ending': objectOf('Pod', { uid: uid(9), deletionTimestamp: '2026-12-01T11:59:50Z' }),
};

async function leftoversOf(more: Readonly<Record<string, Uint8Array>>, time?: string) {
  const reader = new MemoryReader();
  reader.put(...Object.entries({ ...healthy, ...more }));
  const { leftovers, terminating } = await findLeftovers(reader, time ? { time: Date.parse(time) } : {});
  return {
    terminating,
    found: leftovers.map(({ reason, cause, count, keys }) => [
      reason,
      cause,
      count,
      keyText(keys[0] ?? new Uint8Array()),
    ]),
  };
}

describe('findLeftovers', () => {
  it('finds nothing where everything has its place', async () => {
    assert.deepEqual(await leftoversOf({}), { found: [], terminating: [] });
  });

  it('names what a deleted claim or Pod waits for', async () => {
    const deleted = { deletionTimestamp: '2026-12-01T10:00:00Z' };
    const user = (claimName: string) =>
      objectOf('Pod', {}, { spec: { volumes: [{ persistentVolumeClaim: { claimName } }] } });
    const objects = {
      '/registry/persistentvolumeclaims/shop/data': objectOf('PersistentVolumeClaim', {
        ...deleted,
        finalizers: ['kubernetes.io/pvc-protection'],
      }),
      '/registry/pods/shop/db': user('data'),
      '/registry/pods/shop/other': user('logs'),
      '/registry/pods/shop/lost': objectOf('Pod', deleted, { spec: { nodeName: 'worker-2' } }),
      '/registry/pods/shop/slow': objectOf('Pod', deleted, { spec: { nodeName: 'worker-1' } }),
    };
    const reader = new MemoryReader();
    reader.put(...Object.entries({ ...healthy, ...objects }));
    const [pods, claims] = (await findLeftovers(reader)).leftovers.map(leftoverFinding);
    assert.deepEqual(pods?.paragraphs[0]?.text, ["No Node object was found for: '/registry/pods/shop/lost'."]);
    assert.deepEqual(
      [claims?.paragraphs[0]?.text, claims?.commands],
      [["Still used by: '/registry/pods/shop/db'."], []],
    );
    reader.put(['/registry/namespaces/shop', objectOf('Namespace', deleted)]);
    const [namespace = assert.fail()] = (await findLeftovers(reader)).terminating;
    const { paragraphs, commands } = terminatingFinding(namespace, true, undefined);
    assert.match(JSON.stringify(paragraphs), /Still used by/);
    assert.doesNotMatch(commands.join(), /edit persistentvolumeclaims/);
  });

  it('finds objects whose owners are all gone', async () => {
    const gone = { kind: 'Job', name: 'old', uid: uid(99) };
    const alive = { kind: 'ReplicaSet', name: 'web', uid: uid(5) };
    const { found } = await leftoversOf({
      '/registry/pods/shop/old-1': objectOf('Pod', { uid: uid(20), ownerReferences: [gone] }),
      '/registry/pods/shop/shared': objectOf('Pod', { uid: uid(30), ownerReferences: [gone, alive] }),
    });
    assert.deepEqual(found, [['ownerGone', 'Job', 1, '/registry/pods/shop/old-1']]);
  });

  it('does not call an owner gone whose uid cannot be read', async () => {
    const { found } = await leftoversOf({
      '/registry/configmaps/shop/a': objectOf('ConfigMap', {
        uid: uid(20),
        ownerReferences: [{ kind: 'Secret', name: 'sealed', uid: uid(99) }],
      }),
      '/registry/secrets/shop/sealed': encrypted,
    });
    assert.deepEqual(found, []);
  });

  it('does not call an owner gone that an aggregated API server can keep elsewhere', async () => {
    const owned = (apiVersion: string) =>
      objectOf('ConfigMap', {
        uid: uid(20),
        ownerReferences: [{ apiVersion, kind: 'Machine', name: 'a', uid: uid(99) }],
      });
    assert.deepEqual((await leftoversOf({ '/registry/configmaps/shop/a': owned('virt.example.net/v1') })).found, []);
    const { found } = await leftoversOf({ '/registry/configmaps/shop/a': owned('example.com/v1') });
    assert.deepEqual(found, [['ownerGone', 'Machine', 1, '/registry/configmaps/shop/a']]);
  });

  it('believes no key that only resembles one of the API server', async () => {
    const orphan = { uid: uid(20), ownerReferences: [{ kind: 'Job', name: 'old', uid: uid(99) }] };
    assert.deepEqual(
      (
        await leftoversOf({
          '/registry/pods/shop/web-1/': objectOf('Pod', orphan),
          '/registry/networking.k8s.io/ingresses/shop/web': objectOf('Ingress', orphan),
          '/registry/nodes/worker-1': objectOf('Node', orphan),
          // Without the namespace that its definition requires.
          '/registry/example.com/widgets/a': objectOf('Widget', orphan),
        })
      ).found,
      [],
    );
    const { found } = await leftoversOf({
      '/registry/configmaps/gone/a': objectOf('ConfigMap', { uid: uid(21) }),
      '/registry/namespaces/gone/': objectOf('Namespace', { uid: uid(22) }),
    });
    assert.deepEqual(found, [['namespaceGone', 'gone', 1, '/registry/configmaps/gone/a']]);
  });

  it('reports an object without a definition for that reason only', async () => {
    const orphan = { uid: uid(20), ownerReferences: [{ kind: 'Job', name: 'old', uid: uid(99) }] };
    const { found } = await leftoversOf({ '/registry/v1.apps/deployments/shop/web': objectOf('Deployment', orphan) });
    assert.deepEqual(found, [['definitionGone', 'deployments.v1.apps', 1, '/registry/v1.apps/deployments/shop/web']]);
  });

  it('does not miss a definition that is encrypted', async () => {
    const { found } = await leftoversOf({
      '/registry/apiextensions.k8s.io/customresourcedefinitions/gadgets.example.org': encrypted,
      '/registry/example.org/gadgets/shop/a': objectOf('Gadget', { uid: uid(22) }),
    });
    assert.deepEqual(found, []);
  });

  it('keeps clusters apart that share an etcd', async () => {
    const reader = new MemoryReader();
    reader.put(
      ['/registry/configmaps/gone/a', objectOf('ConfigMap', { uid: uid(21) })],
      ['/other/namespaces/gone', objectOf('Namespace', { uid: uid(22) })],
    );
    const { leftovers } = await findLeftovers(reader, { registries: ['/registry', '/other'] });
    assert.deepEqual(
      leftovers.map(({ reason, cause }) => [reason, cause]),
      [['namespaceGone', 'gone']],
    );
  });

  it('survives objects with hundreds of thousands of owners', async () => {
    const ownerReferences = Array.from({ length: 200_000 }, () => ({}));
    const { found } = await leftoversOf({
      '/registry/pods/shop/a': objectOf('Pod', { uid: uid(20), ownerReferences }),
    });
    assert.deepEqual(found, []);
  });

  it('reports a deletion only when it has taken too long', async () => {
    assert.deepEqual((await leftoversOf({}, '2026-12-01T12:05:00Z')).found, []);
    const { found } = await leftoversOf({}, '2026-12-01T13:00:00Z');
    assert.deepEqual(found, [['stuckDeletion', '', 1, '/registry/pods/shop/ending']]);
  });

  it('finds objects without their namespace, and without their definition', async () => {
    const { found } = await leftoversOf({
      '/registry/configmaps/gone/a': objectOf('ConfigMap', { uid: uid(21) }),
      '/registry/example.org/gadgets/shop/a': objectOf('Gadget', { uid: uid(22) }),
    });
    assert.deepEqual(found, [
      ['namespaceGone', 'gone', 1, '/registry/configmaps/gone/a'],
      ['definitionGone', 'gadgets.example.org', 1, '/registry/example.org/gadgets/shop/a'],
    ]);
  });

  it('finds deletions that wait, and says for what', async () => {
    const deleted = { uid: uid(23), deletionTimestamp: '2026-12-01T10:00:00Z', finalizers: ['example.com/backup'] };
    const { found, terminating } = await leftoversOf({
      '/registry/persistentvolumeclaims/shop/data': objectOf('PersistentVolumeClaim', deleted),
      '/registry/namespaces/old': objectOf(
        'Namespace',
        { uid: uid(24), deletionTimestamp: '2026-11-01T10:00:00Z' },
        {
          spec: { finalizers: ['kubernetes'] },
          status: { conditions: [{ type: 'NamespaceContentRemaining', status: 'True', message: 'Some remain' }] },
        },
      ),
      '/registry/configmaps/old/a': objectOf('ConfigMap', { uid: uid(25) }),
    });
    assert.deepEqual(found, [['stuckDeletion', 'example.com/backup', 1, '/registry/persistentvolumeclaims/shop/data']]);
    const [old] = terminating;
    assert.deepEqual([old?.name, old?.finalizers, old?.messages, old?.count], ['old', [], ['Some remain'], 1]);
  });

  it('finds what a node left behind, Events that never expire, and unreadable values', async () => {
    const { found } = await leftoversOf({
      '/registry/leases/kube-node-lease/worker-9': objectOf('Lease', { uid: uid(26) }),
      '/registry/events/shop/a.1': objectOf('Event', { uid: uid(27) }),
      '/registry/secrets/shop/sealed': encrypted,
      '/registry/configmaps/shop/cut': objectOf('ConfigMap', { uid: uid(28) }).subarray(0, 30),
      // Go writes this character as it is.
      '/registry/configmaps/shop/del': objectOf('ConfigMap', { uid: uid(29), annotations: { a: '\u007f' } }),
      // Not deleted.
      '/registry/configmaps/shop/null': objectOf('ConfigMap', { uid: uid(30), deletionTimestamp: null }),
    });
    assert.deepEqual(found.map(([reason]) => reason).sort(), ['corrupted', 'neverExpires', 'nodeGone']);
  });
});
