import assert from 'node:assert/strict';
import { appendFile, cp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText, hexFromBytes } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { settings } from '#manifest/ids';
import { assertSome, eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { acceptUntilEnd } from '../connections/quickInput';
import { scriptDialogs } from '../scriptedDialogs';
import { untilHistory } from '../shownHistory';
import { waitForStatus } from '../shownParts';
import { closeEditors, openEditor, startTestCluster, type TestCluster, type, uriOf } from '../testCluster';

/** `id: 7`, `callback_url: staging`. */
const order = '0807120773746167696e67';

describe('documents of protobuf messages', function () {
  this.timeout(60_000);
  const api = join(vscode.workspace.workspaceFolders?.[0]?.uri.fsPath ?? '', 'api');
  const orderFile = join(api, 'shop/v1/order.proto');
  let cluster: TestCluster;
  let messages: string[];

  const setTypes = (types?: readonly object[]) =>
    vscode.workspace
      .getConfiguration(settings.section)
      .update(settings.protobufTypes, types, vscode.ConfigurationTarget.Global);
  const stored = async (key: string) => hexFromBytes((await cluster.get(key))?.value ?? Uint8Array.of());
  const open = async (key: string, value = order) => {
    await cluster.put(key, Buffer.from(value, 'hex'));
    return await openEditor(uriOf(key));
  };
  const waitForText = (document: vscode.TextDocument, pattern: RegExp) =>
    eventually(`${pattern} in the document`, () => assert.match(document.getText(), pattern));
  const replaceLine = (document: vscode.TextDocument, field: string, value: string) =>
    type(document, document.getText().replace(new RegExp(`^.*\\b${field}:.*$`, 'm'), `${field}: ${value}`));

  before(async () => {
    cluster = await startTestCluster();
  });
  after(async () => {
    await cluster?.stop();
    await setTypes(undefined);
    await rm(api, { recursive: true, force: true });
  });
  beforeEach(async () => {
    for (const name of ['shop/v1/order.proto', 'common/money.proto']) {
      await cp(join(repositoryRoot, 'test/fixtures/protobuf', name), join(api, name));
    }
    await setTypes([{ prefix: '/orders/', file: orderFile, message: 'shop.v1.Order' }]);
    messages = [];
    const note = async (message: string) => void messages.push(message);
    scriptDialogs({ warning: note, error: note });
  });
  afterEach(async () => {
    await closeEditors();
  });

  it('lead from the hex dump to the names of a .proto file in the workspace', async () => {
    await setTypes(undefined);
    const document = await open('/orders/untyped');
    await waitForText(document, /Open As/);
    const labels = ['Protobuf Message…', 'order.proto', 'shop.v1.Order'];
    let offered: readonly vscode.QuickPickItem[] = [];
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => {
        const wanted = labels.shift();
        offered = items;
        return assertSome(items, ({ label }) => label === wanted);
      },
      input: async ({ prompt, value }: vscode.InputBoxOptions) =>
        prompt?.startsWith('The prefix of the keys') ? value : undefined,
    });
    await vscode.commands.executeCommand(commands.openAs, document.uri);
    assert.deepEqual([offered[0]?.label, offered[0]?.description], ['shop.v1.Order', 'has all fields of this value']);
    await waitForText(document, /callback_url: staging/);
    await waitForStatus('shop.v1.Order');
  });

  it('mark a wrong value as it is typed, save a right one, and name its field in the history', async () => {
    const document = await open('/orders/first');
    await replaceLine(document, 'state', 'PAYED');
    const { severity } = await eventually('the problem', () =>
      assertSome(vscode.languages.getDiagnostics(document.uri), ({ message }) =>
        message.includes("'state' must be one of NEW, PAID, ON."),
      ),
    );
    assert.equal(severity, vscode.DiagnosticSeverity.Error);
    await replaceLine(document, 'state', 'PAID');
    assert.equal(await document.save(), true);
    assert.equal(await stored('/orders/first'), `${order}1801`);
    await vscode.commands.executeCommand(commands.showHistory, document.uri);
    await untilHistory(/state NEW → PAID/);
  });

  it('keep a value of a newer program read-only, until the file has its field', async () => {
    const document = await open('/orders/newer', `${order}a00601`);
    await waitForText(document, /would lose the field 100/);
    await waitForText(document, /# 100 varint: 1/);
    await waitForStatus('Read-Only');
    await writeFile(orderFile, (await readFile(orderFile, 'utf8')).replace('uint64 id = 1;', '$& bool added = 100;'));
    await waitForText(document, /added: true/);
  });

  it('begin a new key with an empty message', async () => {
    const target = { connectionId: 'writable', prefix: bytesFromText('/orders/second') };
    await acceptUntilEnd(vscode.commands.executeCommand(commands.newKey, target));
    const document = await eventually('the editor of the new key', () => {
      const shown = vscode.window.activeTextEditor?.document;
      assert.ok(shown);
      assert.match(`${shown.uri.path} ${shown.getText()}`, /second .*id:/s);
      return shown;
    });
    await replaceLine(document, 'id', '8');
    assert.equal(await document.save(), true);
    assert.equal(await stored('/orders/second'), '0808');
    assert.deepEqual(messages, []);
  });

  it('say why the names are gone if the file is broken', async () => {
    await appendFile(join(api, 'common/money.proto'), 'broken\n');
    await waitForText(await open('/orders/third'), /Probably a protobuf/);
    await eventually('the warning', () =>
      assert.match(messages.join(), /without their type\. .*money\.proto has an error in line 15\./),
    );
  });
});
