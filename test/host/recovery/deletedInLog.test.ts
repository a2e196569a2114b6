import assert from 'node:assert/strict';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { LogWriter, message, put } from '#test/unit/core/wal/logWriter';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import { answering, scriptDialogs } from '../scriptedDialogs';
import { pressHistoryButton, showDeleted, untilHistory, writeFromLine } from '../shownHistory';
import { reportAfter } from '../shownParts';
import { closeEditors, openEditor, startTestCluster, type TestCluster, uriOf, valueText } from '../testCluster';
import { untilConnected } from '../testConnections';

describe('the write-ahead log of a member', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let folder: string;
  let offered: readonly string[] = [];
  const connectionId = () => snapshotEntry(folder, []).id;

  before(async () => {
    cluster = await startTestCluster();
    for (const name of ['a', 'b', 'c']) {
      await cluster.put(`/lost/${name}`, `value of ${name}`);
    }
    await cluster.store.deletePrefix(bytesFromText('/lost/'));
    const { revision } = await cluster.put('/lost/c', 'another');
    await cluster.etcd.etcdctl(['compact', String(revision)]);
    folder = temporaryFolder();
    // While the server writes to it.
    await cp(cluster.etcd.members[0]?.dataDirectory ?? '', folder, { recursive: true });
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => {
        offered = items.map(({ label }) => label);
        return items.find(({ label }) => label === 'Writable');
      },
    });
    assert.equal(await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(folder)), true);
  });
  after(async () => {
    await closeEditors();
    await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId: connectionId() });
    await cluster?.stop();
  });

  it('says when something was deleted that is still missing', async () => {
    const target = { connectionId: connectionId() };
    assert.equal((await showDeleted(target)).text, '2 keys with the prefix /lost/ | deleted');
  });

  it('shows former values in documents that cannot be written @packaged', async () => {
    const uri = uriOf('/lost/a', connectionId()).with({ query: 'revision=2' });
    const document = await openEditor(uri);
    assert.equal(document.getText(), 'value of a');
    await assert.rejects(async () => vscode.workspace.fs.writeFile(uri, bytesFromText('x')));
  });

  it('lets the user choose between its active page and a connected cluster', async () => {
    await untilConnected('writable');
    await vscode.commands.executeCommand(commands.showDeletedKeys, { connectionId: connectionId() });
    const activeTab = () => vscode.window.tabGroups.activeTabGroup.activeTab?.label ?? '';
    await eventually('the page of the log', () => assert.match(activeTab(), /^History: /));
    offered = [];
    await vscode.commands.executeCommand(commands.showDeletedKeys);
    await eventually('the page of the cluster', () => assert.equal(activeTab(), 'History: Writable'));
    assert.ok(offered.includes('Writable') && offered.length > 1, String(offered));
    await closeEditors();
  });

  it('is offered by History and Why for what the cluster has compacted', async () => {
    await untilConnected('writable');
    await vscode.commands.executeCommand(commands.showHistory, { connectionId: 'writable' });
    await untilHistory(/earlier revisions were compacted\.\nFor earlier writes, open the write-ahead log/);
    await pressHistoryButton(/^Continue in /);
    await untilHistory(/^\/lost\/a \| deleted/m);
    await closeEditors();
    await vscode.commands.executeCommand(commands.whatChanged, { connectionId: 'writable' });
    assert.match(JSON.stringify((await reportAfter(/^Read Write-Ahead Log/)).sections), /\/lost\/.* deleted/);
    await closeEditors();
  });

  it('restores deleted keys to the cluster, and no others', async function () {
    const target = { connectionId: connectionId(), prefix: emptyBytes };
    await untilConnected('writable');
    await showDeleted(target);
    const { dialogs } = await answering(this, ['Restore 2 Keys'], async () =>
      writeFromLine(/^2 keys with the prefix \/lost\//, 'restore'),
    );
    assert.equal(dialogs[0]?.message, 'Restore 2 keys?');
    const values = await Promise.all(['a', 'b', 'c'].map(name => cluster.get(`/lost/${name}`)));
    assert.deepEqual(values.map(valueText), ['value of a', 'value of b', 'another']);
  });

  it('also has what was deleted after it was copied, and says that it may be outdated', async function () {
    await cluster.put('/lost/c', 'later');
    const { revision } = await cluster.store.delete(bytesFromText('/lost/c'));
    const rows = async () => {
      await closeEditors();
      return (await showDeleted({ connectionId: 'writable' })).text;
    };
    assert.match(await rows(), /^\/lost\/c \| deleted$/);
    await cluster.etcd.etcdctl(['compact', String(revision)]);
    assert.match(await rows(), /^\/lost\/c \| after the file was saved · From: .+ the last changes can be missing$/);
    const { dialogs } = await answering(this, ['Restore Key'], () => writeFromLine(/^\/lost\/c/, 'restore'));
    assert.match(dialogs[0]?.detail ?? '', /after the file was saved/);
    assert.equal(valueText(await cluster.get('/lost/c')), 'another');
    // The restored key opens last, and would cover the page of the next test.
    await eventually('its editor', () =>
      vscode.window.visibleTextEditors.some(({ document }) => document.getText() === 'another'),
    );
    // The log has only the first deletion of these keys.
    await cluster.store.delete(bytesFromText('/lost/a'));
    await cluster.etcd.etcdctl(['compact', String((await cluster.store.delete(bytesFromText('/lost/b'))).revision)]);
    assert.match(await rows(), /^2 keys with the prefix \/lost\/ \| .+ the last changes can be missing$/);
    const again = await answering(this, ['Restore 2 Keys'], async () =>
      writeFromLine(/^2 keys with the prefix \/lost\//, 'restore'),
    );
    assert.match(again.dialogs[0]?.detail ?? '', /its later value is not restored/);
    await closeEditors();
  });

  it('is the only way back to compacted lines, so Why asks before it drops them', async function () {
    for (const name of 'abcdefghijkl') {
      await cluster.put(`/${name}/mode`, 'on');
      await cluster.put(`/${name}/mode`, name);
    }
    await vscode.commands.executeCommand(commands.whatChanged, { connectionId: 'writable' });
    await cluster.etcd.etcdctl(['compact', String((await cluster.put('/last', '')).revision)]);
    const { dialogs } = await answering(this, ['Replace Page'], async () => reportAfter('Show More Lines'));
    assert.match(dialogs[0]?.message ?? '', /lose its earlier lines/);
  });

  it('says what is uncertain in a log without its beginning, whose last write may not have been committed', async () => {
    const directory = temporaryFolder();
    const deletion = (key: string) => message({ 1: 9, 5: message({ 1: bytesFromText(key) }) });
    const writer = new LogWriter().entry(50, message({ 1: 9, 4: put('/app/a', '1') }));
    await mkdir(join(directory, 'wal'));
    await writeFile(
      join(directory, 'wal', `${'0'.repeat(16)}-${'0'.repeat(16)}.wal`),
      writer.commit(50).entry(51, deletion('/app/a')).finish(),
    );
    const target = { connectionId: snapshotEntry(directory, []).id };
    try {
      assert.equal(await vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(directory)), true);
      const { warnings, headline = '', guide } = await showDeleted(target);
      assert.match(
        warnings.join(),
        /The last write in this log is not shown, .* committed: the deletion of '\/app\/a'\./,
      );
      assert.match(headline, /the search is incomplete/);
      assert.match(JSON.stringify(guide), /estimates and can be far too low/);
    } finally {
      await vscode.commands.executeCommand(commands.closeSnapshot, target);
    }
  });
});
