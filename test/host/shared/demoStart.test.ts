import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { extensionId } from '#manifest/ids';
import { showOverviewAtStart } from '#test/support/demo/startExtension';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { assertIncludes, eventually } from '#test/support/eventually';
import { memoryStorage } from '#test/support/memoryStorage';
import { busyDeployment } from '#test/support/production/workload';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { collectIn, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { closeEditors } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

describe('the first view of npm start, beside a connection of the user @slow', function () {
  this.timeout(60_000);
  let clusters: readonly RunningEtcd[] = [];
  const demo: { activate?(context: object): Promise<void> } = {};
  const context = { workspaceState: memoryStorage() };
  const listTabs = () => vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs.map(({ label }) => label));

  before(async function () {
    skipIfPackaged(this);
    clusters = await Promise.all([startEtcd(), startEtcd()]);
    await clusters[0]?.etcdctl(['put', busyDeployment, '{"apiVersion":"apps/v1","kind":"Deployment"}']);
    await vscode.extensions.getExtension(extensionId)?.activate();
    await setConnections(['demo', 'own'].map((id, index) => ({ id, name: id, endpoints: clusters[index]?.endpoints })));
    await untilConnected('demo');
    await untilConnected('own');
    const folder = temporaryFolder();
    await showOverviewAtStart(folder);
    const script = await readFile(join(folder, 'etcdscope.demo-0.0.0/main.js'), 'utf8');
    runInNewContext(script, { exports: demo, require: () => vscode, TextEncoder });
  });
  beforeEach(() => vscode.commands.executeCommand(commands.revealInTree, { connectionId: 'own' }));
  afterEach(closeEditors);
  after(async () => {
    await setConnections(undefined);
    await Promise.all(clusters.map(etcd => etcd.stop()));
  });

  it('is about the demo, and its notification names that', async () => {
    const messages: string[] = [];
    scriptDialogs({ information: collectIn(messages) });
    await demo.activate?.(context);
    await eventually('the Overview', () => assertIncludes(listTabs(), 'Overview: demo'));
    assert.match(messages.join(), /kubernetes-a is a copy/);
  });

  it('is not shown again after a reload', async () => {
    const messages: string[] = [];
    scriptDialogs({ information: collectIn(messages) });
    await demo.activate?.(context);
    assert.deepEqual([listTabs(), messages], [[], []]);
  });
});
