import assert from 'node:assert/strict';
import { truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { maxValueFileBytes } from '#capabilities/keys/shared/changedCluster';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { collectIn, scriptDialogs } from '../scriptedDialogs';
import { closeEditors, openEditor, startTestCluster, type TestCluster, type, uriOf, valueText } from '../testCluster';

const bytes = bytesFromText;
const connectionId = 'writable';
const key = (name: string) => ({ connectionId, key: bytes(name) });
const directory = (name: string) => ({ connectionId, prefix: bytes(name) });
const secret = '/registry/secrets/shop/a';
const configMap = '/registry/configmaps/shop/a';

describe('commands that refuse to write', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let messages: string[];

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  beforeEach(async () => {
    messages = [];
    scriptDialogs({ information: collectIn(messages), error: collectIn(messages) });
    await cluster.put('/d/a', 'a');
    await cluster.put('/d/b', 'b');
    await cluster.put(secret, `k8s:enc:aesgcm:v1:key:${'x'.repeat(48)}`);
    await cluster.put(configMap, JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } }));
  });
  afterEach(async () => {
    await closeEditors();
    await cluster.store.deletePrefix(emptyBytes);
  });

  const currentRevision = async () => (await cluster.store.range({ key: bytes('/') })).revision;

  async function assertRefused(reason: RegExp, command: string, ...input: readonly unknown[]): Promise<void> {
    const revision = await currentRevision();
    await vscode.commands.executeCommand(command, ...input);
    await eventually('the reason', () => assert.match(messages.at(-1) ?? '', reason));
    assert.equal(await currentRevision(), revision);
  }

  it('a row is not dropped where its key would be lost or useless', async () => {
    await assertRefused(/already exists/, commands.renameKey, key('/d/a'), bytes('/d/b'));
    await assertRefused(/into itself/, commands.renameKey, directory('/d/'), bytes('/d/inner/'));
    await assertRefused(/decrypted/, commands.renameKey, key(secret), bytes('/registry/secrets/other/a'));
    await assertRefused(/API server/, commands.renameKey, key(configMap), bytes('/registry/configmaps/other/a'));
  });

  it('keys are not copied if they are gone, or would be useless under the new name', async () => {
    const copy = (from: string) => ({
      rows: [directory(from)],
      to: connectionId,
      mapping: { from: bytes(from), to: bytes(from.replace(/\/$/, '2/')) },
    });
    await assertRefused(/no such keys/, commands.copyToConnection, copy('/gone/'));
    await assertRefused(/decrypted/, commands.copyToConnection, copy('/registry/secrets/shop/'));
    await assertRefused(/part of the object/, commands.copyToConnection, copy('/registry/configmaps/shop/'));
  });

  it('a key at an earlier revision is not changed', async () => {
    const revision = await currentRevision();
    await assertRefused(/Earlier revisions/, commands.renameKey, { ...key('/d/a'), revision }, bytes('/d/c'));
  });

  it('a key with unsaved changes is not renamed', async () => {
    await type(await openEditor(uriOf('/d/a')), 'unsaved');
    scriptDialogs({ input: '/d/c' });
    await assertRefused(/Save or undo/, commands.renameKey, key('/d/a'));
  });

  it('a file is not loaded if it is too large, or if the key was changed during the question', async () => {
    const file = join(temporaryFolder(), 'value');
    await writeFile(file, 'from the file');
    const agreeLate = async () => {
      await cluster.put('/d/a', 'newer');
      return 'Replace';
    };
    scriptDialogs({ open: file, warning: agreeLate });
    await vscode.commands.executeCommand(commands.loadValue, key('/d/a'));
    assert.match(messages.join(), /changed in the meantime/);
    assert.equal(valueText(await cluster.get('/d/a')), 'newer');
    await truncate(file, maxValueFileBytes + 1);
    await assertRefused(/value'? is too large: the limit is [\d.]+ MiB\./, commands.loadValue, key('/d/a'));
  });
});
