import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { reportAfter, waitForReportText } from '../shownParts';
import { closeEditors, startTestCluster, type TestCluster } from '../testCluster';

describe('the page Why for a healthy object', function () {
  this.timeout(60_000);
  const key = '/registry/services/specs/data/db';
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
    const metadata = { name: 'db', namespace: 'data', uid: 'db' };
    for (const port of [5432, 5433]) {
      const spec = { ports: [{ port }], selector: { app: 'db' } };
      await cluster.put(key, JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata, spec }));
    }
  });
  afterEach(closeEditors);
  after(() => cluster?.stop());

  it('reads the other namespaces only after a click', async () => {
    await vscode.commands.executeCommand(commands.whyUnhealthy, { connectionId: 'writable', key: bytesFromText(key) });
    await waitForReportText(/can affect other namespaces, which were not checked/);
    const report = JSON.stringify(await reportAfter('Check Effects on Other Namespaces'));
    assert.match(report, /All namespaces were read/);
    assert.doesNotMatch(report, /Check Effects on Other Namespaces|--effects/);
  });
});
