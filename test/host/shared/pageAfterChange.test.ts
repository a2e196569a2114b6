import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { pressButton, shownReport, waitForReportText } from '../shownParts';
import { closeEditors, startTestCluster, type TestCluster } from '../testCluster';

describe('a page after a change @slow', function () {
  this.timeout(120_000);
  let cluster: TestCluster;
  const target = { connectionId: 'writable' };
  const run = vscode.commands.executeCommand;
  const shownText = () => JSON.stringify(shownReport());
  const outdated = /The cluster was changed after this result/;

  before(async function () {
    skipIfPackaged(this);
    cluster = await startTestCluster();
  });
  beforeEach(() => {
    scriptDialogs({
      warning: async (_text: string, options: unknown, button?: string) =>
        typeof options === 'object' ? button : undefined,
      pick: async (items: readonly vscode.QuickPickItem[]) =>
        items.find(({ label }) => label.startsWith('Delete')) ?? items[0],
      input: 'Writable',
    });
  });
  afterEach(closeEditors);
  after(() => cluster?.stop());

  it('Why lists the revert that was started from it', async () => {
    await cluster.put('/app/mode', '{"mode":"blue"}');
    await cluster.put('/app/mode', '{"mode":"green"}');
    await run(commands.whatChanged, { ...target, prefix: bytesFromText('/app/') });
    await pressButton('Revert This Change…');
    await waitForReportText(/green → blue/);
    assert.doesNotMatch(shownText(), outdated);
  });

  it('Space no longer lists the key that was deleted from it', async () => {
    await cluster.put('/big/one', 'x'.repeat(500_000));
    await run(commands.analyzeSpace, target);
    await waitForReportText(/big\/one[^"]* takes/);
    await pressButton(/^Actions for .*big\/one/);
    await eventually('the deletion', async () => (await cluster.get('/big/one')) === undefined);
    await eventually('the new analysis', () => assert.doesNotMatch(shownText(), /big\/one[^"]* takes/));
  });

  it('Space says that it is outdated after a compaction that was started elsewhere', async () => {
    await cluster.put('/app/port', '80');
    await run(commands.analyzeSpace, target);
    await run(commands.compact, target);
    await waitForReportText(outdated);
    await pressButton(/Again|Refresh/);
    await eventually('the new analysis', () => assert.doesNotMatch(shownText(), outdated));
  });

  it('Leftovers says that it is outdated after a key was deleted', async () => {
    await cluster.put('/registry/namespaces/default', '{"apiVersion":"v1","kind":"Namespace"}');
    await cluster.put('/registry/pods/gone/web', '{"apiVersion":"v1","kind":"Pod"}');
    await run(commands.findLeftovers, target);
    await run(commands.deleteKey, { ...target, key: bytesFromText('/registry/pods/gone/web') });
    await waitForReportText(outdated);
    await cluster.etcd.etcdctl(['del', '--prefix', '/registry/']);
  });

  it('Access lists the user that was added', async () => {
    await run(commands.showAccess, target);
    await pressButton('Add User…');
    await eventually('the user', () => assert.match(JSON.stringify(shownReport()?.sections), /Writable/));
  });

  it('Access says that authentication is enabled, and lists root', async () => {
    await run(commands.showAccess, target);
    await pressButton('Enable Authentication…');
    await eventually('the verdict', () => assert.equal(shownReport()?.verdict.sentence, 'Authentication is enabled'));
    assert.match(JSON.stringify(shownReport()?.sections), /"root"/);
    assert.doesNotMatch(shownText(), /state before/);
    assert.match(await cluster.etcd.etcdctl(['--user', 'root:Writable', 'auth', 'status']), /Status: true/);
  });
});
