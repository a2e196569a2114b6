import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { commands } from '#manifest/commands';
import { views } from '#manifest/ids';
import { collectIn, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { treeView } from '../shownParts';
import { startTestCluster, type TestCluster } from '../testCluster';

const key = bytesFromText('/registry/deployments/shop/web');
const prefix = bytesFromText('/registry/deployments/');

describe('the keys of the sample', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let connectionId: string;

  before(async function () {
    skipIfPackaged(this);
    cluster = await startTestCluster();
    await vscode.commands.executeCommand(commands.openSample);
    const [row] = treeView(views.keyspace).selection as readonly { connectionId: string }[];
    assert.ok(row);
    connectionId = row.connectionId;
  });
  after(async () => {
    if (cluster) {
      await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId });
      await cluster.stop();
    }
  });

  /** Runs a command, closes each of its questions, and returns what it has shown. */
  const run = async (command: string, target: object) => {
    const messages: string[] = [];
    const offered: string[] = [];
    const endScript = scriptDialogs({
      information: collectIn(messages),
      warning: collectIn(offered),
      pick: async (items: readonly vscode.QuickPickItem[]) => void offered.push(...items.map(({ label }) => label)),
    });
    try {
      await vscode.commands.executeCommand(command, target);
    } finally {
      endScript();
    }
    return { messages: messages.join('\n'), offered };
  };

  const writes: Readonly<Record<string, () => readonly [command: string, target: object]>> = {
    'restored as one key': () => [commands.restoreFrom, { connectionId, key }],
    'restored as a directory': () => [commands.restoreFrom, { connectionId, prefix }],
    'restored from their history': () => [commands.restoreRevision, { connectionId, key, revision: 1n }],
    copied: () => [commands.copyToConnection, { connectionId, prefix }],
    'dropped on a cluster': () => [
      commands.copyToConnection,
      { rows: [{ connectionId, prefix }], to: 'writable', mapping: { from: prefix, to: prefix } },
    ],
  };
  for (const [name, write] of Object.entries(writes)) {
    it(`are not ${name}`, async () => {
      const { messages, offered } = await run(...write());
      assert.match(messages, /these keys belong to the sample/);
      assert.deepEqual(offered, []);
      assert.equal((await cluster.store.range({ ...prefixRange(emptyBytes), countOnly: true })).count, 0);
    });
  }

  it('are not offered for a comparison with a cluster, from either side', async () => {
    const ofCluster = (await run(commands.compareWith, { connectionId: 'writable' })).offered;
    assert.ok(ofCluster.includes('Frozen') && !ofCluster.includes('Sample cluster'), ofCluster.join());
    const ofSample = (await run(commands.compareWith, { connectionId })).offered;
    assert.ok(ofSample.includes('Sample cluster') && !ofSample.includes('Writable'), ofSample.join());
  });
});
