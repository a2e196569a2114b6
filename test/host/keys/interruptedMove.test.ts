import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { countKeys } from '#core/keyspace/countKeys';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { startWork } from '#test/support/startWork';
import { answering, scriptDialogs } from '../scriptedDialogs';
import { startTestCluster, type TestCluster } from '../testCluster';
import { untilConnected } from '../testConnections';

describe('a move that was interrupted with its window', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());

  it('is reported when its cluster is connected again, and can be finished', async function () {
    const { etcd, put, store } = cluster;
    for (let index = 0; index < 200; index++) {
      await put(`old/${index}`, 'a');
    }
    const count = (prefix: string) => countKeys(store, bytesFromText(prefix));
    const { kill } = await startWork('move', { endpoint: etcd.endpoints[0] ?? '', connectionId: 'writable' });
    await kill();
    const left = await count('old/');
    assert.ok(left > 0 && left < 200, String(left));
    await vscode.commands.executeCommand(commands.disconnect, { connectionId: 'writable' });
    // The rest has more keys than a click can move: the user types the name of the connection.
    scriptDialogs({ input: async (options: vscode.InputBoxOptions) => options.placeHolder });
    const { dialogs } = await answering(this, ['Finish Move', 'Move'], async () => {
      await untilConnected('writable');
      await eventually('all keys to be moved', async () => assert.equal(await count('new/'), 200));
    });
    assert.match(
      dialogs[0]?.message ?? '',
      new RegExp(`^Moving keys on 'Writable' was interrupted .*: ${left} keys\\.$`),
    );
    assert.equal(await count('old/'), 0);
  });
});
