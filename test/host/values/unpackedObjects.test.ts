/** Its name sorts after encryptedDocuments.test.ts, which must be the first to see the notice about backups. */

import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { fieldAt } from '#core/formats/json';
import { decodeValue } from '#core/values/decodeValue';
import { commands } from '#manifest/commands';
import {
  compressedRecording,
  decryptRecorded,
  isFrame,
  openRecording,
  recordedPassword,
  replayWrites,
} from '#test/support/compressedCluster';
import { eventually } from '#test/support/eventually';
import { scriptDialogs } from '../scriptedDialogs';
import { replaceInValues } from '../search/replaceInValues';
import { closeEditors, openEditor, startTestCluster, type TestCluster, type, untilLens, uriOf } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

describe('documents of objects that the API server has compressed', function () {
  this.timeout(60_000);
  const connectionId = 'compressing';
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
    const recording = await openRecording();
    await replayWrites(recording, cluster.store);
    await recording.close();
    const { endpoints } = cluster.etcd;
    const encryptionConfigurationFile = compressedRecording.encryption;
    await setConnections([{ id: connectionId, name: 'Compressing', endpoints, encryptionConfigurationFile }]);
    await untilConnected(connectionId);
  });
  beforeEach(() => {
    scriptDialogs({
      warning: async (_message: string, ...rest: unknown[]) => rest.find(each => typeof each === 'string'),
    });
  });
  afterEach(closeEditors);
  after(() => cluster?.stop());

  async function readStored(name: string) {
    const key = bytesFromText(name);
    const { value } = (await cluster.get(key)) ?? assert.fail(`No key ${name}`);
    const { plaintext, provider, isCompressed } = await decryptRecorded(key, value);
    const { object, format } = decodeValue(key, plaintext);
    return { value, object, form: { provider, format, isCompressed } };
  }

  for (const [key, field] of [
    ['/registry/deployments/shop/web', 'revisionHistoryLimit'],
    ['/registry/example.com/plains/shop/cbor', 'size'],
    ['/registry/example.com/gcms/shop/json', 'size'],
    ['/registry/cronjobs/shop/main', 'failedJobsHistoryLimit'],
  ] as const) {
    it(`open, and are saved in their format and encryption: ${key}`, async () => {
      const before = await readStored(key);
      assert.equal(before.form.isCompressed, true);
      const document = await openEditor(uriOf(key, connectionId));
      const text = document.getText();
      if (before.form.provider !== 'identity') {
        await vscode.commands.executeCommand(commands.editDecryptedValue, document.uri);
        await eventually('the editor to be writable', async () => {
          await vscode.commands.executeCommand('type', { text: ' ' });
          return document.isDirty;
        });
      }
      await type(document, `${text}# No change\n`);
      assert.equal(await document.save(), true);
      assert.deepEqual((await readStored(key)).value, before.value);
      await type(document, text.replace(new RegExp(`^  ${field}: \\d+`, 'm'), `  ${field}: 7`));
      assert.equal(await document.save(), true);
      const after = await readStored(key);
      assert.equal(fieldAt(after.object, ['spec', field]), 7);
      assert.deepEqual(after.form, { ...before.form, isCompressed: false });
    });
  }

  it('hide the values of a Secret until they are revealed', async () => {
    const key = '/registry/secrets/shop/legacy';
    assert.equal(isFrame((await readStored(key)).value), true);
    const document = await openEditor(uriOf(key, connectionId));
    assert.match(document.getText(), /kind: Secret/);
    assert.ok(!document.getText().includes(btoa(recordedPassword)));
    await vscode.commands.executeCommand(commands.showRawBytes, { connectionId, key: bytesFromText(key) });
    const raw = vscode.window.activeTextEditor?.document.getText();
    assert.match(raw ?? '', /^Compressed, not encrypted: \d+ bytes\n {2}\(hidden\)$/m);
    await openEditor(document.uri);
    const { command, arguments: given = [] } = await untilLens(document.uri, /Reveal Values/);
    await vscode.commands.executeCommand(command, ...given);
    await eventually('the values', () => document.getText().includes(btoa(recordedPassword)));
  });

  it('are changed by Replace in Values', async () => {
    const key = '/registry/example.com/plains/shop/json';
    await replaceInValues({ connectionId, prefix: bytesFromText(key) }, 'marmalade', 'jam');
    await eventually('the replacement', async () =>
      assert.equal(fieldAt((await readStored(key)).object, ['spec', 'routes', 0, 'backend']), 'jam'),
    );
  });
});
