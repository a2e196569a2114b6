import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { createEncryptionConfiguration } from '#core/encryption/createEncryptionConfiguration';
import { sealAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { commands } from '#manifest/commands';
import { extensionId, views } from '#manifest/ids';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { slowDownMember } from '#test/support/etcd/troubledMember';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { describeRow, shownReport } from '../shownParts';
import { closeEditors, lensesOf, uriOf } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const connectionId = 'stalled';
const key = bytesFromText('/app/a');
const favorites = [
  { kind: 'key', connectionId, key },
  { kind: 'prefix', connectionId, prefix: bytesFromText('/app/db/') },
];

describe('the tree, favorites, a document and a key rollout on a member that stalls @slow', function () {
  this.timeout(180_000);
  const configuration = createEncryptionConfiguration({ provider: 'aescbc', keyName: 'new' }).text;
  let etcd: RunningEtcd;
  /** Connected to the two other members, which keep their quorum. */
  let writer: EtcdStore;
  let document: vscode.TextDocument;
  let writes = 0;

  /** Each returns a function that ends the stall. */
  const stalls = {
    'is stopped': async () => {
      etcd.members[0]?.pause();
      return () => etcd.members[0]?.resume();
    },
    // It still has a leader, and answers progress requests with its own revision.
    'falls behind its quorum': async () => {
      const end = await slowDownMember(etcd, 0, 50_000);
      for (let count = 0; count < 450; count++) {
        await writer.put(bytesFromText('other'), new Uint8Array(20_000));
      }
      return end;
    },
  };

  /** Changes what each view shows. */
  async function write(): Promise<void> {
    writes++;
    const secret = bytesFromText(`/registry/secrets/shop/${writes}`);
    const plaintext = bytesFromText('{"kind":"Secret","apiVersion":"v1"}');
    await writer.put(secret, (await sealAtRest(secret, plaintext, parseEncryptionConfiguration(configuration))).value);
    await writer.put(bytesFromText(`/app/db/${writes}`), bytesFromText('host'));
    await writer.put(key, bytesFromText(`value${writes}`));
  }

  async function readViews(): Promise<Record<string, string>> {
    const row = (...labels: readonly string[]) => describeRow(views.keyspace, 'Stalled', ...labels);
    const lenses = await lensesOf(document.uri);
    return {
      tree: `${await row('/', 'app')}: ${await row('/', 'app', 'a')}`,
      favoriteKey: await row('app/a'),
      favoriteDirectory: await row('app/db/'),
      document: [document.getText(), ...lenses.map(lens => lens?.title)].join(' '),
      rollout: shownReport()?.verdict.sentence ?? '',
    };
  }

  async function listLiveViews(): Promise<readonly string[]> {
    const texts = Object.entries(await readViews());
    return texts.filter(([, text]) => !/not current|not reachable|may be outdated/i.test(text)).map(([view]) => view);
  }

  const untilCurrent = () =>
    eventually('the last write in every view', async () => {
      const shown = await readViews();
      assert.deepEqual(await listLiveViews(), Object.keys(shown), JSON.stringify(shown));
      assert.match(shown.tree ?? '', new RegExp(`: value${writes}$`));
      assert.match(shown.favoriteKey ?? '', new RegExp(`value${writes}$`));
      assert.match(shown.favoriteDirectory ?? '', new RegExp(`\\b${writes}$`));
      assert.equal(shown.document, `value${writes}`);
      assert.equal(shown.rollout, `With the new key: ${writes} of ${writes} objects.`);
    });

  before(async function () {
    skipIfPackaged(this);
    etcd = await startEtcd({ members: 3, hasPeerProxies: true });
    writer = await openEtcd({ endpoints: etcd.endpoints.slice(1) });
    await etcd.etcdctl(['move-leader', (await writer.status()).header.memberId.toString(16)]);
    await write();
    await vscode.extensions.getExtension(extensionId)?.activate();
    await setConnections([{ id: connectionId, name: 'Stalled', endpoints: etcd.endpoints.slice(0, 1) }]);
    await untilConnected(connectionId);
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId, key });
    for (const favorite of favorites) {
      await vscode.commands.executeCommand(commands.addFavorite, favorite);
    }
    const file = join(await temporaryFolder(), 'encryption.yaml');
    await writeFile(file, configuration);
    const choices = ['Rollout That Has Begun…', 'Choose a File…', 'new'];
    scriptDialogs({
      open: file,
      pick: async (items: readonly vscode.QuickPickItem[]) => items.find(({ label }) => choices.includes(label)),
    });
    await vscode.commands.executeCommand(commands.rotateEncryptionKey, { connectionId });
    const beside = { viewColumn: vscode.ViewColumn.Beside };
    ({ document } = await vscode.window.showTextDocument(uriOf('/app/a', connectionId), beside));
  });
  after(async () => {
    for (const favorite of favorites) {
      await vscode.commands.executeCommand(commands.removeFavorite, favorite);
    }
    await closeEditors();
    await setConnections(undefined);
    writer?.close();
    await etcd?.stop();
  });

  it('are current before that, and a favorite directory notices a new value', async () => {
    await untilCurrent();
    assert.equal((await readViews()).favoriteDirectory, '1');
    await writer.put(bytesFromText('/app/db/1'), bytesFromText('new host'));
    await eventually('the mark', async () => assert.equal((await readViews()).favoriteDirectory, 'changed · 1'));
  });

  for (const [trouble, stall] of Object.entries(stalls)) {
    it(`do not claim to be live while it ${trouble}, and catch up afterwards`, async () => {
      await untilCurrent();
      const end = await stall();
      try {
        await write();
        await eventually('a sign in every view', async () => {
          assert.deepEqual(await listLiveViews(), [], JSON.stringify(await readViews()));
        });
        // A new stream or a new attempt must not remove the sign.
        for (let round = 0; round < 20; round++) {
          await sleep(500);
          assert.deepEqual(await listLiveViews(), [], JSON.stringify(await readViews()));
        }
      } finally {
        end();
      }
      await untilCurrent();
    });
  }
});
