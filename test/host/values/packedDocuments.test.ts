import assert from 'node:assert/strict';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { encode } from '@msgpack/msgpack';
import * as vscode from 'vscode';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { zstandard } from '#core/formats/zstandard';
import { unpackValue } from '#core/values/unpackValue';
import { commands } from '#manifest/commands';
import { settings, views } from '#manifest/ids';
import { eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { setMessageType } from '#vscode/shared/values/messageTypeSettings';
import { presumeForm } from '#vscode/values/saving/createSaver';
import { DocumentSaver } from '#vscode/values/saving/documentSaver';
import { scriptDialogs } from '../scriptedDialogs';
import { searchValues } from '../search/replaceInValues';
import { waitForStatus, waitForViewText } from '../shownParts';
import { closeEditors, openEditor, startTestCluster, type TestCluster, type, uriOf } from '../testCluster';

describe('documents of packed and encoded values', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let offered: readonly vscode.QuickPickItem[] = [];

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(async () => {
    await closeEditors();
  });

  const openAs = async (key: string, ...labels: readonly string[]) => {
    const left = [...labels];
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => {
        const label = left.shift();
        offered = items;
        return items.find(item => item.label === label) ?? assert.fail(`No item ${label}`);
      },
    });
    await vscode.commands.executeCommand(commands.openAs, uriOf(key));
    return openEditor(uriOf(key));
  };
  const stored = async (key: string) => Buffer.from((await cluster.get(key))?.value ?? []);

  it('show the content, and pack it again when it is saved @packaged', async () => {
    const json = '{"mode": "blue"}';
    await cluster.put('/packed/json', bytesFromText(gzipSync(json).toString('base64')));
    const document = await openEditor(uriOf('/packed/json'));
    const formatted = (mode: string) => `{\n  "mode": "${mode}"\n}\n`;
    assert.equal(document.getText(), formatted('blue'));
    await eventually('the language JSON', () => assert.equal(document.languageId, 'json'));
    const before = await cluster.get('/packed/json');
    await type(document, `${json} `);
    await type(document, formatted('blue'));
    assert.equal(await document.save(), true);
    assert.deepEqual(await cluster.get('/packed/json'), before);
    await type(document, formatted('green'));
    assert.equal(await document.save(), true);
    assert.equal(
      gunzipSync(Buffer.from(String(await stored('/packed/json')), 'base64')).toString(),
      '{"mode": "green"}',
    );
    assert.equal(document.getText(), formatted('green'));
  });

  it('are compressed again with Zstandard @packaged', async () => {
    await cluster.put('/packed/zstandard', await zstandard.pack(bytesFromText('{"mode":"blue"}'), new Uint8Array(0)));
    const document = await openEditor(uriOf('/packed/zstandard'));
    const json = JSON.stringify({ mode: 'green'.repeat(1000) });
    await type(document, json);
    assert.equal(await document.save(), true);
    const value = await stored('/packed/zstandard');
    assert.ok(value.length < json.length / 10, `${value.length} bytes`);
    const { layers, content } = unpackValue(value);
    assert.deepEqual([layers, textFromBytes(content)], [['zstandard'], json]);
  });

  it('name their layers in the status bar', async () => {
    await cluster.put('/packed/layers', gzipSync('{"mode": "blue"}').toString('base64'));
    await openEditor(uriOf('/packed/layers'));
    await waitForStatus('base64 › gzip › JSON');
  });

  it('are saved in their form also if their text is from an earlier window', async () => {
    const saver = new DocumentSaver({
      askToReplace: async () => true,
      presumeForm,
      atRest: { open: async (_, value) => ({ plaintext: value }), seal: async (_, value) => ({ value }) },
      chooseEncryption: () => assert.fail(),
      confirmBrokenText: () => assert.fail(),
      confirmWrite: async () => undefined,
    });
    const saved = async (key: string, text: string) => {
      const target = { connectionId: 'writable', key: bytesFromText(key) };
      const request = { target, content: bytesFromText(text), origin: {}, mayCreate: true, mayReplace: true };
      await saver.save(request, cluster.store, cluster.store);
      return stored(key);
    };
    await cluster.put('/kept/packed', btoa('{"a":1}'));
    assert.equal(String(await saved('/kept/packed', '{"a":2}')), btoa('{"a":2}'));
    assert.equal(String(await saved('/kept/packed', btoa('{"a":3}'))), btoa('{"a":3}'));
    const file = join(repositoryRoot, 'test/fixtures/protobuf/order.binpb');
    await setMessageType({ prefix: '/kept/orders/', file, message: 'shop.v1.Order' });
    try {
      assert.equal((await saved('/kept/orders/1', 'id: 9')).toString('hex'), '0809');
    } finally {
      await vscode.workspace
        .getConfiguration(settings.section)
        .update(settings.protobufTypes, undefined, vscode.ConfigurationTarget.Global);
    }
  });

  it('show the stored text if the user prefers it', async () => {
    const base64 = bytesFromText(Buffer.from('{"mode": "blue"}').toString('base64'));
    await cluster.put('/packed/base64', base64);
    const document = await openAs('/packed/base64', 'As Stored');
    await eventually('the stored text', () => assert.equal(document.getText(), Buffer.from(base64).toString()));
    await type(document, 'eyJhIjoxfQ==');
    assert.equal(await document.save(), true);
    assert.equal(String(await stored('/packed/base64')), 'eyJhIjoxfQ==');
    await openAs('/packed/base64', 'Content');
    await eventually('the content', () => assert.equal(document.getText(), '{\n  "a": 1\n}\n'));
  });

  it('show JSON on its stored line if the user prefers it, and save its whitespace', async () => {
    await cluster.put('/plain/line', '{"a":1}');
    const document = await openAs('/plain/line', 'As Stored');
    await eventually('the stored text', () => assert.equal(document.getText(), '{"a":1}'));
    await type(document, '{ "a": 1 }');
    assert.equal(await document.save(), true);
    assert.equal(String(await stored('/plain/line')), '{ "a": 1 }');
    await openAs('/plain/line', 'Formatted');
    await eventually('the formatted text', () => assert.equal(document.getText(), '{\n  "a": 1\n}\n'));
  });

  it('show text in the encoding that the user chooses, and save it in the same', async () => {
    await cluster.put('/encoded/greeting', Buffer.from('c4fabac30a', 'hex'));
    assert.match((await openEditor(uriOf('/encoded/greeting'))).getText(), /different encoding/);
    const document = await openAs('/encoded/greeting', 'Text in Another Encoding…', 'GBK');
    assert.equal(offered.find(({ label }) => label === 'GBK')?.description, '您好');
    await eventually('the decoded text', () => assert.equal(document.getText(), '您好\n'));
    await type(document, '您好吗\n');
    assert.equal(await document.save(), true);
    assert.equal((await stored('/encoded/greeting')).toString('hex'), 'c4fabac3c2f00a');
    await eventually('the saved text', () => assert.equal(document.getText(), '您好吗\n'));
    await type(document, 'é🙂\n');
    assert.equal(await document.save(), false);
    assert.equal((await stored('/encoded/greeting')).toString('hex'), 'c4fabac3c2f00a');
  });

  it('are named by a search that could not read their text', async () => {
    await cluster.put('/unread/greeting', Buffer.from('c4fabac30a', 'hex'));
    await searchValues({ connectionId: 'writable', prefix: bytesFromText('/unread/') }, '您好');
    await waitForViewText(views.search, /not UTF-8 text: 1 key, such as '\/unread\/greeting'/);
    await waitForViewText(views.search, /partial/);
  });

  it('show the fields of a protobuf message that Snappy has compressed', async () => {
    const ring =
      'fOwKPAoKaW5nZXN0ZXItMRIuCg0xMC4yLjAuMTo5MDk1EOCjo8oGGAAyDceVpgWOr/tp1cK6tQw6BnpvbmXsLTEKPAoKaW5nZXN0ZXItMhIuCg0xMC4yLjAuMjo5MDk1EOCAnsoGGAEyDceVpgWOr/tp1cK6tQw6BnpvDG5lLTI=';
    await cluster.put('/collectors/ring', Buffer.from(ring, 'base64'));
    assert.match((await openEditor(uriOf('/collectors/ring'))).getText(), /length-delimited:.+10\.2\.0\.1:9095/);
  });

  it('show MessagePack as JSON on request', async () => {
    await cluster.put('/encoded/session', encode({ user: 'ada', visits: 3 }));
    const document = await openAs('/encoded/session', 'MessagePack');
    await eventually('the value as JSON', () =>
      assert.equal(document.getText(), '{\n  "user": "ada",\n  "visits": 3\n}\n'),
    );
    await type(document, '{"user": "ada", "visits": 4}');
    assert.equal(await document.save(), true);
    assert.deepEqual(await stored('/encoded/session'), Buffer.from(encode({ user: 'ada', visits: 4 })));
  });
});
