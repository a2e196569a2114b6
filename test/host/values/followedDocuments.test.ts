import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { commands } from '#manifest/commands';
import { watchersOf } from '#test/support/etcd/watchers';
import { assertIncludes, assertSome, eventually } from '#test/support/eventually';
import { answering } from '../scriptedDialogs';
import {
  closeEditors,
  lensesOf,
  openEditor,
  startTestCluster,
  type TestCluster,
  type as typeText,
  untilLens,
  uriOf,
  valueText,
} from '../testCluster';

describe('documents whose keys other clients write', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
    // The tree watches its keys, too.
    await vscode.commands.executeCommand('workbench.view.explorer');
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  it('show the new value, over one watch for a key that closes with its editors', async () => {
    await cluster.put('/follow/clean', 'old');
    const document = await openEditor(uriOf('/follow/clean'));
    const dump = uriOf('/follow/clean').with({ query: 'format=hex' });
    const asBytes = (await vscode.window.showTextDocument(dump, { viewColumn: vscode.ViewColumn.Beside })).document;
    await eventually('one watch', async () => assert.equal(await watchersOf(cluster.etcd), 1));
    await cluster.put('/follow/clean', 'new');
    await eventually('the new value in both documents', () => {
      assert.equal(document.getText(), 'new');
      assertIncludes(asBytes.getText(), '6e 65 77');
    });
    assert.equal(document.isDirty, false);
    await closeEditors();
    // On a busy machine, the new connections can be revealed in the tree only now.
    await vscode.commands.executeCommand('workbench.view.explorer');
    await eventually('the watch to end', async () => assert.equal(await watchersOf(cluster.etcd), 0));
  });

  it('keep unsaved changes, say that there is a newer value, and still ask before they overwrite it', async function () {
    await cluster.put('/follow/edited', 'mine');
    const document = await openEditor(uriOf('/follow/edited'));
    await typeText(document, 'my text');
    // Of the same length: VS Code's own check does not notice that.
    await cluster.put('/follow/edited', 'ours');
    const { command, arguments: given = [] } = await untilLens(document.uri, /Changed in the meantime/);
    assert.equal(document.getText(), 'my text');
    await vscode.commands.executeCommand(command, ...given);
    await eventually('our value in a document', () =>
      assertSome(vscode.workspace.textDocuments, other => other.getText() === 'ours'),
    );
    const { result, dialogs } = await answering(this, [undefined], async () => document.save());
    assert.equal(result, false);
    assert.match(dialogs[0]?.message ?? '', /'.+' was changed at revision \d+/);
    assert.equal(valueText(await cluster.get('/follow/edited')), 'ours');
  });

  it('show what was written while another tab was in front', async () => {
    await cluster.put('/follow/behind', 'old');
    const document = await openEditor(uriOf('/follow/behind'));
    await cluster.put('/follow/front', '');
    await openEditor(uriOf('/follow/front'));
    await cluster.put('/follow/behind', 'new');
    await vscode.window.showTextDocument(document);
    await eventually('the new value', () => assert.equal(document.getText(), 'new'));
  });

  it('show the new value once unsaved changes are undone', async () => {
    await cluster.put('/follow/undone', 'mine');
    const document = await openEditor(uriOf('/follow/undone'));
    await typeText(document, 'my text');
    await cluster.put('/follow/undone', 'theirs');
    await untilLens(document.uri, /Changed in the meantime/);
    await vscode.window.showTextDocument(document);
    await vscode.commands.executeCommand('undo');
    await eventually("the other client's value", () => assert.equal(document.getText(), 'theirs'));
    assert.equal(document.isDirty, false);
    assert.deepEqual(await lensesOf(document.uri), []);
  });

  it('say that the key was deleted, and no longer once it is back', async () => {
    await cluster.put('/follow/deleted', 'old');
    const document = await openEditor(uriOf('/follow/deleted'));
    await cluster.store.delete(Buffer.from('/follow/deleted'));
    assert.equal((await untilLens(document.uri, /Deleted ·/)).command, commands.restoreFrom);
    assert.equal(document.getText(), 'old');
    await cluster.put('/follow/deleted', 'back');
    await eventually('the restored value', () => assert.equal(document.getText(), 'back'));
    assert.deepEqual(await lensesOf(document.uri), []);
  });

  it('say that the key was deleted with its lease', async () => {
    const granted = await cluster.etcd.etcdctl(['lease', 'grant', '600']);
    const [, lease] = /lease ([0-9a-f]+) granted/.exec(granted) ?? [];
    assert.ok(lease);
    await cluster.store.put(Buffer.from('/follow/leased'), Buffer.from('old'), { lease: BigInt(`0x${lease}`) });
    const document = await openEditor(uriOf('/follow/leased'));
    await cluster.etcd.etcdctl(['lease', 'revoke', lease]);
    await untilLens(document.uri, /Deleted; its lease has ended/);
  });
});
