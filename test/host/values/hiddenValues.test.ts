import assert from 'node:assert/strict';
import { gunzipSync, gzipSync } from 'node:zlib';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { objectAt } from '#core/formats/json';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { lastApplied } from '#core/secrets/internal/secretObjects';
import { decodeValue } from '#core/values/decodeValue';
import { commands } from '#manifest/commands';
import { assertIncludes, assertSome, eventually } from '#test/support/eventually';
import { answering } from '../scriptedDialogs';
import { closeEditors, openEditor, startTestCluster, type TestCluster, type, untilLens, uriOf } from '../testCluster';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const password = 'plain words';
const data = { password: base64(password), user: base64('shop') };
const annotations = { [lastApplied]: `${JSON.stringify({ kind: 'Secret', stringData: { password } })}\n` };
/** As text, as base64, and in a hex dump. */
const leak = new RegExp(`${password}|${base64(password)}|6c 61 69|77 6f 72`);

describe('the hidden values of a Secret', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let count = 0;

  const write = (key: string, entries: object) => {
    const metadata = { name: key.split('/').at(-1), namespace: 'shop', uid: key, annotations };
    const object = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, type: 'Opaque', data: entries });
    return cluster.put(key, encodeNew(bytesFromText(key), object, 'json', registryPrefixes));
  };
  const open = async (entries: object = data) => {
    const key = `/registry/secrets/shop/db-${++count}`;
    const { revision } = await write(key, entries);
    return { key, revision, document: await openEditor(uriOf(key)) };
  };
  const stored = async (key: string, ...path: readonly string[]) =>
    objectAt(decodeValue(bytesFromText(key), (await cluster.get(key))?.value ?? new Uint8Array()).object, ...path);
  const edit = async (document: vscode.TextDocument, from: string | RegExp, to: string) => {
    await type(document, document.getText().replace(from, to));
    await eventually('an unsaved change', () => document.isDirty);
  };
  const reveal = async (document: vscode.TextDocument) => {
    const { command, arguments: given = [] } = await untilLens(document.uri, /Reveal Values/);
    await vscode.commands.executeCommand(command, ...given);
    await eventually('the values', () => assert.match(document.getText(), leak));
  };

  before(async function () {
    cluster = await startTestCluster();
    const first = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'first', namespace: 'shop' } };
    // Only the first save on a connection is explained.
    await answering(this, ['Save and Allow in This Window'], async () =>
      vscode.workspace.fs.writeFile(uriOf('/registry/configmaps/shop/first'), bytesFromText(JSON.stringify(first))),
    );
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  it('are in no document of its key until they are revealed, and are hidden again when its tabs close', async () => {
    const { key, revision, document } = await open();
    const queries = ['format=json', 'format=hex', 'format=structure', `revision=${revision}`, 'text=password'];
    const documents = [document];
    for (const query of queries) {
      documents.push(await openEditor(uriOf(key).with({ query })));
    }
    await vscode.commands.executeCommand(commands.showRawBytes, { connectionId: 'writable', key: bytesFromText(key) });
    const raw = vscode.window.activeTextEditor?.document;
    assert.ok(raw);
    for (const each of [...documents, raw]) {
      assert.match(each.getText(), /\(hidden/);
      assert.doesNotMatch(each.getText(), leak, each.uri.toString());
    }
    assert.doesNotMatch(Buffer.from(await vscode.workspace.fs.readFile(document.uri)).toString(), leak);

    await reveal(raw);
    for (const each of documents.slice(0, -1)) {
      await eventually(`the values in ${each.uri}`, () => assert.doesNotMatch(each.getText(), /\(hidden/));
    }
    await closeEditors();
    const again = await openEditor(uriOf(key));
    await eventually('the placeholders', () => assert.doesNotMatch(again.getText(), leak));
  });

  it('are revealed and hidden even if the two texts have the same length', async () => {
    const key = '/registry/secrets/shop/as-long';
    const secret = { apiVersion: 'v1', kind: 'Secret', data: { a: 'x'.repeat(32), b: 'y'.repeat(36) } };
    await cluster.put(key, JSON.stringify(secret));
    const document = await openEditor(uriOf(key));
    const hidden = document.getText();
    await vscode.commands.executeCommand(commands.revealValues);
    await eventually('the values', () => assertIncludes(document.getText(), secret.data.a));
    assert.equal(document.getText().length, hidden.length);
    await vscode.commands.executeCommand(commands.hideValues);
    await eventually('the placeholders', () => assert.equal(document.getText(), hidden));
  });

  it('differ in a comparison only where they have changed, and are revealed on both sides', async () => {
    const one = await open();
    const other = await open({ ...data, user: base64('admin') });
    const lineOf = ({ document }: typeof one, name: string) =>
      new RegExp(`^ {2}${name}: .*`, 'm').exec(document.getText())?.[0];
    assert.equal(lineOf(one, 'password'), lineOf(other, 'password'));
    assert.notEqual(lineOf(one, 'user'), lineOf(other, 'user'));
    await vscode.commands.executeCommand('vscode.diff', one.document.uri, other.document.uri);
    await eventually(
      'the comparison',
      () => vscode.window.tabGroups.activeTabGroup.activeTab?.input instanceof vscode.TabInputTextDiff,
    );
    await reveal(other.document);
    await eventually('the other side', () => assert.match(one.document.getText(), leak));
  });

  it('are kept by a save, which hides the value that was typed', async function () {
    const { key, document } = await open();
    await edit(document, /user: .*/, `user: ${base64('admin')}`);
    await answering(this, [], async () => assert.equal(await document.save(), true));
    assert.deepEqual(await stored(key, 'data'), { ...data, user: base64('admin') });
    assert.deepEqual(await stored(key, 'metadata', 'annotations'), annotations);
    await eventually('the new placeholder', () => assert.match(document.getText(), /user: \(hidden/));
  });

  it('do not take back what another client has changed or deleted', async function () {
    const { key, document } = await open({ ...data, old: base64('old') });
    await edit(document, /user: .*/, `user: ${base64('admin')}`);
    await write(key, { ...data, password: base64('rotated') });
    await answering(this, [], async () => assert.equal(await document.save(), true));
    assert.deepEqual(await stored(key, 'data'), { password: base64('rotated'), user: base64('admin') });
  });

  it('are not written for a renamed entry, in another Secret, or after the Secret was deleted', async function () {
    const { key, document } = await open();
    const passwordLine = /^ {2}password: .*/m.exec(document.getText())?.[0] ?? '';
    const isRefused = async (refused: vscode.TextDocument, field: string) => {
      await answering(this, [], async () => assert.equal(await refused.save(), false));
      assertSome(vscode.languages.getDiagnostics(refused.uri), ({ message }) =>
        message.startsWith(`'${field}' is a placeholder`),
      );
    };
    await edit(document, '  password:', '  pass:');
    await isRefused(document, 'data.pass');
    assert.deepEqual(await stored(key, 'data'), data);

    await edit(document, '  pass:', '  password:');
    await edit(document, /user: .*/, `user: ${base64('admin')}`);
    await cluster.store.delete(bytesFromText(key));
    await isRefused(document, 'data.password');
    assert.equal(await cluster.get(key), undefined);

    const other = await open({ password: base64('its own') });
    await edit(other.document, /^ {2}password: .*/m, passwordLine);
    await isRefused(other.document, 'data.password');
    assert.deepEqual(await stored(other.key, 'data'), { password: base64('its own') });
  });

  const manifest = `# Ours\napiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: ${password}\n`;
  const texts = {
    'a manifest': manifest,
    'several manifests': `apiVersion: v1\nkind: Service\n---\n${manifest}`,
    'a compressed manifest': gzipSync(manifest),
  };
  for (const [name, value] of Object.entries(texts)) {
    it(`are hidden in ${name} of an application, which can be edited once it is revealed`, async function () {
      const key = `/app/manifest-${++count}`;
      await cluster.put(key, value);
      const document = await openEditor(uriOf(key));
      assert.doesNotMatch(document.getText(), leak);
      assert.equal((await vscode.workspace.fs.stat(document.uri)).permissions, vscode.FilePermission.Readonly);
      await reveal(document);
      await edit(document, 'name: db', 'name: cache');
      await answering(this, [], async () => assert.equal(await document.save(), true));
      const saved = Buffer.from((await cluster.get(key))?.value ?? []);
      assert.match(
        (typeof value === 'string' ? saved : gunzipSync(saved)).toString(),
        /# Ours[\s\S]*name: cache[\s\S]*password: plain words/,
      );
    });
  }

  it('are copied by Copy Value, which asks for them', async () => {
    const { key, document } = await open();
    await vscode.commands.executeCommand(commands.copyValue, { connectionId: 'writable', key: bytesFromText(key) });
    assertIncludes(await vscode.env.clipboard.readText(), `password: ${data.password}`);
    assert.doesNotMatch(document.getText(), leak);
  });
});
