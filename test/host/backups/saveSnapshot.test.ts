import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import { uriFromKey } from '#vscode/shared/targets/keyUri';
import { collectIn, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { startTestCluster, type TestCluster } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const secretKey = '/registry/secrets/b/a';
const secret = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a', namespace: 'b' }, data: {} });

describe('Save Snapshot', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let folder: string;

  before(async function () {
    skipIfPackaged(this);
    cluster = await startTestCluster();
    folder = temporaryFolder();
  });

  after(async () => {
    await cluster?.stop();
  });

  for (const name of ['backup.db', 'backup.db.gz']) {
    it(`saves ${name}, warns of Secrets in plaintext, and opens it`, async () => {
      await cluster.put(secretKey, secret);
      const path = join(folder, name);
      const messages: string[] = [];
      let question: vscode.SaveDialogOptions | undefined;
      scriptDialogs({
        save: async (options: vscode.SaveDialogOptions) => {
          question = options;
          return vscode.Uri.file(path);
        },
        warning: async (message: string, ...buttons: readonly string[]) => {
          messages.push(message);
          return buttons.find(button => button === 'Open');
        },
      });
      await vscode.commands.executeCommand(commands.saveSnapshot, { connectionId: 'writable' });

      assert.match(question?.defaultUri?.path ?? '', /\/Writable-\d{4}-\d\d-\d\d-\d{6}\.db$/);
      assert.equal(messages.length, 1);
      assert.match(
        messages[0] ?? '',
        /^Saved .+: 1 key at revision \d+ \([\d.]+ (B|KiB)\)\. The digest is correct\. Plaintext: 1 Secret\. Store the file encrypted\.$/,
      );
      assert.ok((await readdir(folder)).includes(name));
      const connectionId = snapshotEntry(path, []).id;
      const opened = await vscode.workspace.fs.readFile(uriFromKey({ connectionId, key: bytesFromText(secretKey) }));
      assert.match(Buffer.from(opened).toString(), /kind: Secret/);
      await vscode.commands.executeCommand(commands.closeSnapshot, { connectionId });
    });
  }

  it('offers the members that still answer if quorum is lost', async () => {
    const etcd = await startEtcd({ members: 3 });
    try {
      await setConnections([{ id: 'broken', name: 'Broken', endpoints: etcd.endpoints }]);
      await untilConnected('broken');
      await Promise.all(etcd.members.slice(1).map(member => member.kill()));
      const path = join(folder, 'broken.db');
      const offered: (readonly vscode.QuickPickItem[])[] = [];
      const messages: string[] = [];
      scriptDialogs({
        pick: async (items: readonly vscode.QuickPickItem[]) => {
          offered.push(items);
          return items[0];
        },
        save: path,
        warning: collectIn(messages),
      });
      await vscode.commands.executeCommand(commands.saveSnapshot, { connectionId: 'broken' });
      assert.deepEqual(
        offered.map(items => items.map(({ label }) => label)),
        [['member1']],
      );
      assert.match(offered[0]?.[0]?.detail ?? '', /^Applied index \d+, the newest of the members that answer\./);
      assert.match(messages.join(), /The digest is correct\. Quorum is lost, so the latest writes can be missing\./);
    } finally {
      await setConnections(undefined);
      await etcd.stop();
    }
  });
});
