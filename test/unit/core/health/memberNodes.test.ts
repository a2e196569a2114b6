import assert from 'node:assert/strict';
import { membersWithoutNode } from '#core/health/membersWithoutNode';
import { MemoryReader } from '#test/support/memoryReader';

const members = (...names: readonly string[]) => names.map((name, index) => ({ id: BigInt(index + 1), name }));

describe('members whose node was deleted', () => {
  const nodes = new MemoryReader(['/registry/minions/control-1', '/registry/minions/server-2']);

  it('are those without a Node object of their name, as kubeadm and k3s assign it', async () => {
    assert.deepEqual(await membersWithoutNode(nodes, members('control-1', 'control-3')), [2n]);
    assert.deepEqual(await membersWithoutNode(nodes, members('server-2-0a1b2c3d', 'server-4-0a1b2c3d')), [2n]);
  });

  it('are unknown if no member has the name of a node, because etcd then runs elsewhere', async () => {
    assert.equal(await membersWithoutNode(nodes, members('etcd-1', 'etcd-2')), undefined);
    assert.equal(await membersWithoutNode(nodes, members('')), undefined);
  });
});
