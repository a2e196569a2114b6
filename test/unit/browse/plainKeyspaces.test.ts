import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { MemoryReader } from '#test/support/memoryReader';
import { PlainKeyspaces } from '#vscode/browse/plainKeyspaces';
import { FakeConnections } from './fakeConnections';

describe('connections without anything of Kubernetes', () => {
  it('are found when they are connected, and looked at again with each connection', async () => {
    const changes = new EventEmitter();
    const changedOnes: string[] = [];
    const reader = new MemoryReader(['/app/config']);
    const connections = new FakeConnections(reader);
    const plain = new PlainKeyspaces(connections, {
      untilListed: async () => {},
      changed: areAll => changes.emit('change', areAll),
      changedOne: id => changedOnes.push(id),
      logProblem: assert.fail,
    });
    const connected = async () => (await Promise.all([once(changes, 'change'), connections.connect()]))[0];
    assert.deepEqual(await connected(), [true]);
    await connections.disconnect();
    reader.put(['/registry/pods/shop/web']);
    assert.deepEqual(await connected(), [false]);
    // The menus of its rows change each time.
    assert.equal(changedOnes.length, 2);
    plain.dispose();
  });
});
