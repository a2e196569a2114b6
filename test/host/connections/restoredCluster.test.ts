import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { commands } from '#manifest/commands';
import { extensionId } from '#manifest/ids';
import { type RestorableEtcd, startRestorableEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { answering, collectIn, scriptDialogs } from '../scriptedDialogs';
import { closeEditors, openEditor, type as typeText, untilLens, uriOf, valueText } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const bytes = bytesFromText;

describe('a cluster that is restored under an open window', function () {
  this.timeout(120_000);
  let etcd: RestorableEtcd;

  before(async () => {
    etcd = await startRestorableEtcd();
    await vscode.extensions.getExtension(extensionId)?.activate();
    await setConnections([{ id: 'restored', name: 'Restored', endpoints: etcd.endpoints }]);
    await untilConnected('restored');
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    await etcd?.stop();
  });

  it('reloads documents, and asks before a save overwrites what a colleague wrote at the same revision', async function () {
    // The log of a restored cluster is shorter by its revisions. A new member adds a few entries that have none.
    await etcd.asColleague(async store => {
      for (let index = 0; index < 10; index++) {
        await store.put(bytes('/earlier'), bytes(''));
      }
    });
    const backup = await etcd.backUp();
    const opened = await etcd.asColleague(async store => {
      await store.put(bytes('/clean'), bytes('opened'));
      return store.put(bytes('/edited'), bytes('opened'));
    });
    const clean = await openEditor(uriOf('/clean', 'restored'));
    const edited = await openEditor(uriOf('/edited', 'restored'));
    await typeText(edited, 'my own text');
    const messages: string[] = [];
    const endScript = scriptDialogs({ error: collectIn(messages) });

    await etcd.restore(backup);
    const theirs = await etcd.asColleague(async store => {
      await store.put(bytes('/clean'), bytes('theirs'));
      return store.put(bytes('/edited'), bytes('theirs'));
    });
    assert.equal(theirs.revision, opened.revision);

    await untilLens(edited.uri, /restored or replaced/);
    const { result, dialogs } = await answering(this, [undefined], async () => edited.save());
    assert.equal(result, false, 'nothing was written');
    assert.match(dialogs[0]?.message ?? '', /restored from a backup or replaced since you opened '\/edited'/);
    assert.equal(edited.getText(), 'my own text');
    const found = await etcd.asColleague(store => store.get(bytes('/edited')));
    assert.equal(valueText(found), 'theirs');
    // If the window reconnects before the colleague writes, it updates this document only when its editor is visible.
    await openEditor(clean.uri);
    await eventually('the restored value and a message', () => {
      assert.equal(clean.getText(), 'theirs');
      assert.ok(messages.length > 0);
    });
    endScript();
    assert.equal(messages.length, 1, messages.join('\n'));
    assert.match(messages[0] ?? '', /^'Restored' .* was restored from a backup or replaced by a different cluster\. /);

    const overwriting = await answering(this, ['Overwrite'], async () => edited.save());
    assert.equal(overwriting.result, true);
    assert.equal(valueText(await etcd.asColleague(store => store.get(bytes('/edited')))), 'my own text');
  });

  it('deletes nothing of a prefix that was restored while the question was shown', async function () {
    const put = (...names: readonly string[]) =>
      etcd.asColleague(async store => {
        for (const name of names) {
          await store.put(bytes(name), bytes('value'), { expectedModRevision: 0n });
        }
      });
    await put('/prefix/kept');
    const backup = await etcd.backUp();
    await put('/prefix/shown');
    const { dialogs } = await answering(this, ['Delete 2 Keys'], async () => {
      const answered = vscode.window.showWarningMessage;
      scriptDialogs({
        warning: async (...args: Parameters<typeof answered>) => {
          await etcd.restore(backup);
          await put('/prefix/never-shown');
          return answered(...args);
        },
      });
      await vscode.commands.executeCommand(commands.deletePrefix, {
        connectionId: 'restored',
        prefix: bytes('/prefix/'),
      });
    });
    assert.match(dialogs[0]?.detail ?? '', /shown/);
    const found = await etcd.asColleague(store => store.range(prefixRange(bytes('/prefix/'))));
    assert.deepEqual(
      found.keyValues.map(({ key }) => Buffer.from(key).toString()),
      ['/prefix/kept', '/prefix/never-shown'],
    );
  });
});
