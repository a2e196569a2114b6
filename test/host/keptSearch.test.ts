import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type * as vscode from 'vscode';
import { commands } from '../../src/host/ids';
import { quickPickOf } from './quickInput';
import { startTestCluster, type TestCluster, until } from './testCluster';

describe('Search Keys… for the second time', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());

  const labelsOf = (pick: vscode.QuickPick<vscode.QuickPickItem>) => pick.items.map(({ label }) => label);

  it('lists the keys that it has kept while the cluster does not answer, with their age, and then the current ones', async function () {
    const target = { connectionId: 'writable', query: 'apple' };
    await cluster.put('/fruit/apple-1', '');
    const first = await quickPickOf(this, commands.searchKeys, target);
    await until(() => !first.busy);
    assert.deepEqual(labelsOf(first), ['/fruit/apple-1']);
    first.hide();

    await cluster.put('/fruit/apple-2', '');
    // A shorter age is not shown.
    await sleep(2100);
    const [member] = cluster.etcd.members;
    member?.pause();
    let second: vscode.QuickPick<vscode.QuickPickItem>;
    try {
      second = await quickPickOf(this, commands.searchKeys, target);
      await until(() => / · as read \d+ seconds ago$/.test(second.title ?? ''));
      assert.deepEqual([labelsOf(second), second.busy], [['/fruit/apple-1'], true]);
    } finally {
      member?.resume();
    }
    await until(() => !second.busy);
    assert.deepEqual(labelsOf(second), ['/fruit/apple-1', '/fruit/apple-2']);
    assert.doesNotMatch(second.title ?? '', /ago/);
    second.hide();
  });
});
