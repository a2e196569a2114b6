import assert from 'node:assert/strict';
import { readNames } from '#capabilities/values/clusterObjects';
import { bytesFromText } from '#core/base/bytes';
import { objectUsers } from '#core/inspection/objectUsers';
import { storedKeys, truthFiles } from '#test/support/kubernetesA';
import { MemoryReader } from '#test/support/memoryReader';
import { usersText } from '#vscode/values/references/usersText';

describe('the objects of a real cluster', () => {
  const reader = new MemoryReader();
  before(() => reader.put(...storedKeys().map(({ key, value }) => [key, value] as const)));
  const open = async (_key: Uint8Array, value: Uint8Array) =>
    Buffer.from(value).toString('latin1').startsWith('k8s:enc:') ? undefined : value;

  it('that use a node include the pods that its API server lists there', async () => {
    type Pods = { readonly items: readonly { readonly spec: { readonly nodeName?: string } }[] };
    const nodes = (truthFiles().get('pods.json') as Pods).items.flatMap(({ spec }) => spec.nodeName ?? []);
    const found = await objectUsers(reader, bytesFromText(`/registry/minions/${nodes[0]}`), { open });
    assert.equal(found.counts.get('Pod'), nodes.filter(node => node === nodes[0]).length);
    assert.equal(found.counts.get('Event'), undefined);
    assert.match(usersText(found, false), /^Used by \d+ Pods.* · not decrypted: \d+$/);
  });

  it('that use a definition are its custom resources', async () => {
    const key = bytesFromText('/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.lab.example.com');
    assert.deepEqual([...(await objectUsers(reader, key, { open })).counts.keys()], ['Widget']);
  });

  it('are never called unused', () => {
    assert.equal(usersText({ counts: new Map(), unread: 0 }, true), 'No references found · not all keys could be read');
    const counts = new Map(Object.entries({ Ingress: 2, NetworkPolicy: 3, Pod: 1 }));
    assert.equal(usersText({ counts, unread: 0 }, false), 'Used by 3 NetworkPolicies, 2 Ingresses, 1 Pod');
  });

  it('are proposed by the beginning of their names if there are too many', async () => {
    const namespaces = { prefixes: ['/registry/namespaces/'], typed: 'sh' };
    assert.ok((await readNames(reader, namespaces, 100)).names.includes('default'));
    assert.deepEqual(await readNames(reader, namespaces, 2), { names: ['shop'], hasMore: true });
  });
});
