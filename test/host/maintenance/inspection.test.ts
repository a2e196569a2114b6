import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { extensionId } from '#manifest/ids';
import type { ReportView } from '#report/reportView';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { acceptUntilEnd } from '../connections/quickInput';
import { closeEditors } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const connectionId = 'inspected';

describe('inspecting a keyspace', function () {
  this.timeout(60_000);
  let directory: string;
  let etcd: RunningEtcd;

  before(async function () {
    this.timeout(120_000);
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    await vscode.extensions.getExtension(extensionId)?.activate();
    await setConnections([{ id: connectionId, name: 'inspected', endpoints: etcd.endpoints }]);
    await untilConnected(connectionId);
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    await etcd?.stop();
  });

  it('shows what takes the space, and what has grown since @packaged', async () => {
    const analyze = () => vscode.commands.executeCommand<ReportView>(commands.analyzeSpace, { connectionId });
    const first = await analyze();
    assert.match(first.verdict.detail, /^\/registry\/configmaps\/data-platform\/big-500k takes \d+% of/);
    assert.match(first.verdict.sentence, /^[\d.]+ MiB on disk, of a quota of 2 GiB: nothing to do$/);
    const titles = ({ sections }: ReportView) => sections.map(({ title }) => title);
    assert.ok(!titles(first).includes('What Has Changed'));
    assert.ok(titles(await analyze()).includes('What Has Changed'));
  });

  it('checks the upgrade to the release after that of the nodes', async () => {
    let view: ReportView | undefined;
    const check = vscode.commands
      .executeCommand<ReportView>(commands.checkKubernetesUpgrade, { connectionId })
      .then(result => {
        view = result;
      });
    await acceptUntilEnd(check);
    assert.equal(view?.title, 'Kubernetes Upgrade to 1.37');
    assert.equal(view?.verdict.level, 'bad');
  });
});
