import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { answering } from '../scriptedDialogs';
import { startTestCluster, type TestCluster } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

describe('the first change on a new connection', function () {
  this.timeout(120_000);
  let cluster: TestCluster;
  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());

  const saved = () => vscode.workspace.getConfiguration('etcdscope').get<Record<string, unknown>[]>('connections')?.[0];

  async function add(id: string): Promise<void> {
    await setConnections([{ id, name: id, endpoints: cluster.etcd.endpoints, askBeforeFirstChange: true }]);
    await untilConnected(id);
  }

  /** Returns the questions, and whether the key is gone. */
  async function remove(context: Mocha.Context, connectionId: string, answers: readonly (string | undefined)[]) {
    await cluster.put('/key', 'value');
    const { dialogs } = await answering(context, answers, async () =>
      vscode.commands.executeCommand(commands.deleteKey, { connectionId, key: bytesFromText('/key') }),
    );
    return [...dialogs.map(({ message }) => message.split(' ')[0]), !(await cluster.get('/key'))];
  }

  it('is asked about once, and only if the cluster stores Kubernetes', async function () {
    await add('first');
    assert.deepEqual(await remove(this, 'first', ['Delete Key']), ['Delete', true]);

    await cluster.put('/registry/namespaces/shop', '{}');
    assert.deepEqual(await remove(this, 'first', [undefined]), ['Allow', false]);
    assert.deepEqual(await remove(this, 'first', ['Allow Changes', 'Delete Key']), ['Allow', 'Delete', true]);
    assert.deepEqual(await remove(this, 'first', ['Delete Key']), ['Delete', true]);
  });

  it('changes no setting with its default button', async function () {
    await cluster.put('/registry/namespaces/shop', '{}');
    await add('second');
    assert.deepEqual(await remove(this, 'second', ['Keep Read-only']), ['Allow', false]);
    assert.deepEqual([saved()?.readOnly, saved()?.askBeforeFirstChange], [undefined, true]);
  });
});
