import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { flag } from '#core/base/shape';
import { decryptAtRest } from '#core/encryption/decryptAtRest';
import { sealAtRest } from '#core/encryption/encryptAtRest';
import { parseAtRest } from '#core/encryption/parseAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openKmsPlugin } from '#core/etcd/kmsPlugin';
import { openEtcd } from '#core/etcd/openEtcd';
import { commands } from '#manifest/commands';
import { extensionId, settings } from '#manifest/ids';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { assertSome, eventually } from '#test/support/eventually';
import { startKmsPlugin, type TestKmsPlugin } from '#test/support/kmsPlugin';
import { editorStorage } from '#test/support/memoryStorage';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { backupsBeside } from '#test/support/vscode/backups';
import { noUnixSockets, skipOnWindows } from '#test/support/windows';
import { explainBackups } from '#vscode/values/saving/backupNotice';
import { acceptUntilEnd } from '../connections/quickInput';
import { answering } from '../scriptedDialogs';
import { statusBarTexts, waitForStatus } from '../shownParts';
import { closeEditors, openEditor, type, uriOf } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const secret = '/registry/secrets/ci/gcm-regcred';

/** The real cluster's configuration, with another provider first. */
async function realConfiguration(first?: string): Promise<string> {
  const compressed = await readFile(join(repositoryRoot, 'test/fixtures/kubernetes-a/encryption.yaml.gz'));
  const text = gunzipSync(compressed).toString();
  return first === undefined ? text : text.replace('    - identity: {}\n', `    - ${first}\n`);
}

const fresh = `aescbc: {keys: [{name: fresh, secret: "${Buffer.alloc(32, 1).toString('base64')}"}]}`;

describe('documents of encrypted values', function () {
  this.timeout(60_000);
  let directory: string;
  let file: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let plugin: TestKmsPlugin;
  /** A different one for each test, because the first save on a connection is explained once per window. */
  let connectionId: string;
  let connectionCount = 0;

  before(async function () {
    skipOnWindows(this, noUnixSockets);
    this.timeout(120_000);
    directory = temporaryFolder();
    file = join(directory, 'encryption.yaml');
    etcd = await startDemoEtcd(directory);
    store = await openEtcd({ endpoints: etcd.endpoints });
    plugin = await startKmsPlugin(join(directory, 'kms.sock'));
    await vscode.extensions.getExtension(extensionId)?.activate();
  });
  beforeEach(() => {
    connectionId = `sealed-${++connectionCount}`;
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    await plugin?.stop();
    store?.close();
    await etcd?.stop();
    if (directory) {
    }
  });
  afterEach(closeEditors);

  const connect = async (text: string | undefined, fields: object = {}) => {
    if (text !== undefined) {
      await writeFile(file, text);
    }
    const named = text === undefined ? {} : { encryptionConfigurationFile: file };
    await setConnections([{ id: connectionId, name: 'Sealed', endpoints: etcd.endpoints, ...named, ...fields }]);
    await untilConnected(connectionId);
  };
  const lensTitles = async (uri: vscode.Uri) => {
    const lenses = await vscode.commands.executeCommand<vscode.CodeLens[]>('vscode.executeCodeLensProvider', uri, 10);
    return lenses.map(({ command }) => command?.title ?? '');
  };
  /** Opens a decrypted value and asks to edit it. Returns its text as it was stored. */
  const openToEdit = async (context: Mocha.Context, key: string) => {
    const document = await openEditor(uriOf(key, connectionId));
    const text = document.getText();
    const allow = () => vscode.commands.executeCommand(commands.editDecryptedValue, document.uri);
    // The explanation shows only once, perhaps in an earlier test.
    await answering(context, ['Edit Value'], async () => allow()).catch(error => {
      assert.match(String(error), /dialogs that never showed/);
    });
    await eventually('the editor to be writable', async () => {
      await vscode.commands.executeCommand('type', { text: ' ' });
      return document.isDirty;
    });
    return { document, text };
  };
  const backups = () => backupsBeside(vscode.workspace.workspaceFolders?.[0]?.uri.fsPath ?? '');
  const hasBackup = async (text: string) => (await backups()).some(backup => backup.includes(text));
  /** Stores a Secret as an API server with that configuration does, without the dialogs of saving one here. */
  const putUnderPlugin = async (key: string, configuration: string) => {
    const client = openKmsPlugin({ name: 'new-kms', socket: plugin.socket });
    const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'under-kms', namespace: 'shop' } };
    const sealed = await sealAtRest(
      bytesFromText(key),
      bytesFromText(JSON.stringify(object)),
      parseEncryptionConfiguration(configuration),
      { kmsEncrypt: (_, seed, options) => client.encrypt(seed, options) },
    ).finally(() => client.close());
    assert.equal(sealed.keyName, 'new-kms');
    await store.put(bytesFromText(key), sealed.value);
  };

  it('are closed without a configuration, and offer to choose one', async () => {
    await connect(undefined);
    const document = await openEditor(uriOf(secret, connectionId));
    assert.match(document.getText(), /^A value encrypted at rest by aesgcm v1 with the key 'gcm-128', as a hex dump/);
    assert.match(document.lineAt(1).text, /set the EncryptionConfiguration of the API server/);
    await eventually('the lens that asks for the configuration', async () =>
      assertSome(await lensTitles(document.uri), title => title.includes('Choose EncryptionConf')),
    );
  });

  it('open once it is set, without being opened anew @packaged', async () => {
    await connect(undefined);
    const document = await openEditor(uriOf(secret, connectionId));
    await connect(await realConfiguration());
    await eventually('the decrypted object', () => document.getText().startsWith('apiVersion: v1\n'));
    assert.match(document.getText(), /^kind: Secret$/m);
    await eventually('the language of Secrets', () =>
      assert.equal(vscode.window.activeTextEditor?.document.languageId, 'etcd-secret-yaml'),
    );
    await eventually('the lens that names the key', async () =>
      assertSome(await lensTitles(document.uri), title => /Decrypted · gcm-128/.test(title)),
    );
  });

  it('warn about a Secret in plaintext, until a different client encrypts it', async () => {
    const configuration = await realConfiguration(fresh);
    await connect(configuration);
    const key = bytesFromText('/registry/secrets/shop/readable');
    const object = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'readable', namespace: 'shop' } };
    const plaintext = bytesFromText(JSON.stringify(object));
    await store.put(key, plaintext);
    const { uri } = await openEditor(uriOf(key, connectionId));
    const warnings = async () =>
      [...(await lensTitles(uri)), ...statusBarTexts()].filter(text =>
        /Not encrypted at rest|Secret in plaintext/.test(text),
      );
    await eventually('the lens and the status', async () => assert.equal((await warnings()).length, 2));
    await store.put(key, (await sealAtRest(key, plaintext, parseEncryptionConfiguration(configuration))).value);
    await waitForStatus('Decrypted: fresh');
    assert.deepEqual(await warnings(), []);
    await store.put(key, plaintext);
    await eventually('the warnings to return', async () => assert.equal((await warnings()).length, 2));
    await store.delete(key);
  });

  it('show their other forms decrypted, and their bytes as they are stored', async () => {
    await connect(await realConfiguration());
    const hex = await openEditor(uriOf(secret, connectionId).with({ query: 'format=hex' }));
    assert.match(hex.getText(), /^This text is hidden/);
    await vscode.commands.executeCommand(commands.revealValues);
    await eventually('the decrypted bytes', () => assert.match(hex.getText(), /6b 38 73 00/));
    await vscode.commands.executeCommand(commands.showRawBytes, { connectionId, key: bytesFromText(secret) });
    assert.match(vscode.window.activeTextEditor?.document.getText() ?? '', /Encrypted at rest by aesgcm v1/);
  });

  it('are read-only until the user knows that VS Code will back up unsaved changes', async function () {
    await connect(await realConfiguration(fresh));
    const document = await openEditor(uriOf(secret, connectionId));
    const edit = () => vscode.commands.executeCommand(commands.editDecryptedValue);
    const { dialogs } = await answering(this, [undefined], async () => edit());
    assert.match(dialogs[0]?.message ?? '', /back up your unsaved changes in plaintext/);
    await vscode.commands.executeCommand('type', { text: ' ' });
    assert.equal(document.isDirty, false);
    assert.equal(await hasBackup(secret), false);
  });

  it('have a backup until they are reverted', async function () {
    await connect(await realConfiguration(fresh));
    const { document, text } = await openToEdit(this, '/registry/secrets/shop/cbc2-opaque');
    await type(document, text.replace(/^metadata:\n/m, 'metadata:\n  generateName: reverted\n'));
    await eventually('the backup', () => hasBackup('generateName: reverted'));
    await vscode.commands.executeCommand('workbench.action.files.revert');
    await eventually('the backup to be deleted', async () => !(await hasBackup('cbc2-opaque')));
    assert.equal(document.getText(), text);
  });

  it('are saved under the first key of the file, which removes their backup', async function () {
    const key = '/registry/secrets/shop/gcm-opaque';
    const text = await realConfiguration(fresh);
    await connect(text);
    const { document, text: before } = await openToEdit(this, key);
    await type(document, before.replace(/^metadata:\n/m, 'metadata:\n  labels:\n    saved: "yes"\n'));
    await eventually('the backup', () => hasBackup('saved: "yes"'));
    const answers = ['Save and Allow in This Window', 'All API Servers Have Loaded It'];
    const { dialogs } = await answering(this, answers, async () => assert.equal(await document.save(), true));
    await eventually('the backup to be deleted', async () => !(await hasBackup(key)));
    assert.match(dialogs[0]?.message ?? '', /bypassing the Kubernetes API server/);
    assert.match(dialogs[1]?.message ?? '', /with the key 'fresh'\?$/);
    assert.equal(dialogs[1]?.choices[0], "Keep Its Current Key 'gcm-128'");
    const value = (await store.get(bytesFromText(key)))?.value ?? new Uint8Array(0);
    assert.deepEqual([parseAtRest(value)?.provider, parseAtRest(value)?.keyName], ['aescbc', 'fresh']);
    const opened = await decryptAtRest(bytesFromText(key), value, parseEncryptionConfiguration(text));
    assert.match(Buffer.from(opened.plaintext).toString('latin1'), /saved/);
    await eventually('the lens that names the new key', async () =>
      assertSome(await lensTitles(document.uri), title => /Decrypted · fresh$/.test(title)),
    );
    assert.match(document.getText(), /saved: "?yes/);
  });

  it('ask before they become plaintext', async function () {
    await connect(await realConfiguration());
    const key = '/registry/secrets/shop/cbc-opaque';
    const before = await store.get(bytesFromText(key));
    const { document, text } = await openToEdit(this, key);
    await type(document, text.replace(/^metadata:\n/m, 'metadata:\n  generateName: changed\n'));
    const { dialogs } = await answering(this, ['Save and Allow in This Window', undefined], async () =>
      assert.equal(await document.save(), false),
    );
    assert.match(dialogs.at(-1)?.message ?? '', /is encrypted\. Store it as plaintext\?/);
    assert.deepEqual(dialogs.at(-1)?.choices, ['Keep It Encrypted', 'Store Plaintext']);
    assert.equal((await store.get(bytesFromText(key)))?.modRevision, before?.modRevision);
  });

  it('say which key is wrong, and how', async () => {
    const wrong = Buffer.alloc(16, 3).toString('base64');
    await connect((await realConfiguration()).replaceAll('GZLbVBy3pMy1qSRZY8Jc0w==', wrong));
    const document = await openEditor(uriOf('/registry/configmaps/payments/encrypted-config', connectionId));
    assert.match(
      document.getText(),
      /cannot be decrypted with the key 'gcm-128' \(aesgcm v1\): its\s+(?:# )?authentication tag/,
    );
    assert.doesNotMatch(document.getText(), /kind: ConfigMap/);
  });

  it('say which plugin they need, and open through it once it is named', async () => {
    const text = await realConfiguration(
      'kms: {apiVersion: v2, name: new-kms, endpoint: "unix:///run/elsewhere.sock"}',
    );
    const key = '/registry/secrets/shop/under-kms';
    await putUnderPlugin(key, text);
    const uri = uriOf(key, connectionId);
    await connect(text);
    const document = await openEditor(uri);
    assert.match(document.lineAt(1).text, /Only the plugin 'new-kms' \(kms v2\) can decrypt this value/);
    await eventually('the lens that asks for the plugin', async () =>
      assertSome(await lensTitles(uri), title => /Set KMS Plugin 'new-kms'/.test(title)),
    );
    const setting = () =>
      vscode.workspace.getConfiguration(settings.section).get<{ readonly kmsPlugins?: object }[]>(settings.connections);
    // The suggestion is the configuration's own socket, which nobody listens at here.
    await acceptUntilEnd(vscode.commands.executeCommand(commands.setKmsPlugin, { connectionId, plugin: 'new-kms' }));
    assert.deepEqual(setting()?.[0]?.kmsPlugins, { 'new-kms': '/run/elsewhere.sock' });
    await eventually('the name of the socket', () =>
      assert.match(document.lineAt(1).text, /The socket \/run\/elsewhere\.sock/),
    );
    await connect(text, { kmsPlugins: { 'new-kms': plugin.socket } });
    await eventually('the decrypted Secret', () => assert.match(document.getText(), /^kind: Secret$/m));
  });

  // The last one, because the window itself explains backups only once, and an earlier test expects it.
  it('explain their backup with the first edit of a Secret that is not encrypted, not of a similar kind', async () => {
    await connect(undefined);
    const notice = editorStorage().value('knowsBackups', flag);
    const explaining = explainBackups(notice);
    try {
      for (const kind of ['SecretStore', 'Secret']) {
        const key = `/backup/${kind}`;
        await store.put(bytesFromText(key), bytesFromText(`kind: ${kind}\nmetadata:\n  name: a\n`));
        const document = await openEditor(uriOf(key, connectionId));
        await type(document, `kind: ${kind}\nmetadata:\n  name: b\n`);
        await eventually('an unsaved change', () => document.isDirty);
        assert.equal(!notice.read(), kind !== 'Secret');
      }
    } finally {
      explaining.dispose();
    }
  });
});
