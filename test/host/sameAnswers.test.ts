/** Each test sends one input through VS Code and through the command line. */

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import { isEncryptedAtRest } from '#core/values/atRestLabel';
import { commands } from '#manifest/commands';
import { settings, views } from '#manifest/ids';
import { runCommandLine } from '#test/support/commandLine';
import { startRestorableEtcd } from '#test/support/etcd/restorableEtcd';
import { assertIncludes, eventually } from '#test/support/eventually';
import { storedKeys } from '#test/support/kubernetesA';
import { ownedObjects } from '#test/support/ownedObjects';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import { showComparison } from './reviewPages';
import { answering, collectIn, scriptDialogs, skipIfPackaged } from './scriptedDialogs';
import { showDeleted, untilHistory } from './shownHistory';
import { waitForViewText } from './shownParts';
import { closeEditors, openEditor, startTestCluster, type TestCluster, type, uriOf } from './testCluster';
import { setConnections, untilConnected } from './testConnections';

const web = '/registry/deployments/shop/web';
const kubernetesA = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
const kubeSystem = JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-system', uid: 'a' } });

describe('a window and a terminal', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let folder: string;
  const opened: string[] = [];

  const inWindow = async (command: string, ...args: readonly unknown[]) =>
    vscode.commands.executeCommand(command, ...args);
  const inTerminal = (...args: readonly string[]) =>
    runCommandLine(args, { ETCDCTL_ENDPOINTS: cluster.etcd.endpoints.join() });
  const jsonInTerminal = async (...args: readonly string[]) =>
    JSON.parse((await inTerminal(...args, '-o', 'json')).stdout);
  /** Returns the lines of the question that a command of the command line prints. */
  const consequences = ({ notes }: { readonly notes: readonly string[] }) => notes;

  async function saveSnapshot(name: string): Promise<string> {
    const path = join(folder, name);
    await cluster.etcd.etcdctl(['snapshot', 'save', path]);
    return path;
  }

  async function openFile(path: string): Promise<string> {
    assert.equal(await inWindow(commands.openSnapshot, vscode.Uri.file(path)), true);
    const { id } = snapshotEntry(path, []);
    opened.push(id);
    return id;
  }

  before(async () => {
    cluster = await startTestCluster();
    folder = temporaryFolder();
    await cluster.put('/registry/namespaces/kube-system', kubeSystem);
  });
  beforeEach(() => {
    scriptDialogs({
      pick: async (items: readonly vscode.QuickPickItem[]) => items.find(({ label }) => label === 'Writable'),
    });
  });
  afterEach(async () => {
    await closeEditors();
    for (const connectionId of opened.splice(0)) {
      await inWindow(commands.closeSnapshot, { connectionId });
    }
  });
  after(async () => {
    await cluster?.stop();
  });

  it('object to the same write, for the same reasons', async function () {
    const { key, value } = storedKeys().find(each => keyText(each.key) === web) ?? assert.fail();
    const { revision } = await cluster.put(key, value);
    const document = await openEditor(uriOf(web));
    const edited = document.getText().replace(/^ {2}replicas: \d+$/m, '  replicas: -3');
    const file = join(folder, 'web.yaml');
    await writeFile(file, edited);
    const reason = "The API server would refuse 'spec.replicas': Must be at least 0.";

    await type(document, edited);
    const saved = await answering(this, ['Keep Editing'], async () => document.save());
    assertIncludes(saved.dialogs[0]?.detail ?? '', reason);
    await closeEditors();

    const refused = await inTerminal('put', web, '--file', file, '--yes', '-o', 'json');
    assert.equal(refused.code, 2);
    assert.ok(consequences(JSON.parse(refused.stdout)).includes(reason), refused.stdout);

    scriptDialogs({ open: file });
    const target = { connectionId: 'writable', key };
    const loaded = await answering(this, ['Replace', 'Keep Editing'], () => inWindow(commands.loadValue, target));
    assertIncludes(loaded.dialogs[1]?.detail ?? '', reason);
    assert.equal((await cluster.get(key))?.modRevision, revision);

    const force = ['put', web, '--file', file, '--yes', '--skip-validation'];
    assert.match((await inTerminal(...force, '--dry-run')).stdout, /What changes: spec\.replicas \d+ → -3/);
    assert.match((await inTerminal(...force)).stdout, /^Updated /);
  });

  it('do not replace an encrypted Secret with plaintext', async function () {
    const secrets = storedKeys().filter(({ key }) => keyText(key).startsWith('/registry/secrets/'));
    const encrypted = secrets.find(({ value }) => isEncryptedAtRest(value)) ?? assert.fail();
    const plain = secrets.find(({ value }) => !isEncryptedAtRest(value)) ?? assert.fail();
    const { revision } = await cluster.put(plain.key, encrypted.value);
    const file = join(folder, 'secret.bin');
    await writeFile(file, plain.value);
    assert.equal((await inTerminal('put', keyText(plain.key), '--file', file, '--yes')).code, 2);
    skipIfPackaged(this);
    const messages: string[] = [];
    scriptDialogs({ open: file, information: collectIn(messages), warning: collectIn(messages) });
    await inWindow(commands.loadValue, { connectionId: 'writable', key: plain.key });
    await eventually('the refusal', () => assert.match(messages.join(), /plaintext/));
    assert.equal((await cluster.get(plain.key))?.modRevision, revision);
  });

  it('find the same revision for a time, and accept revisions as they print them', async () => {
    const connectionId = await openFile(kubernetesA);
    for (const [typed, expected] of [
      ['2026-11-20T22:12:30Z', '878'],
      ['1,324', '1,324'],
    ] as const) {
      const { stdout } = await inTerminal(
        'list',
        '/registry/',
        '--snapshot',
        kubernetesA,
        '--at',
        typed,
        '-o',
        'table',
      );
      assertIncludes(stdout, `revision ${expected}`);
      scriptDialogs({ input: async () => typed });
      await inWindow(commands.browseAtRevision, { connectionId });
      await inWindow(`${views.keyspace}.focus`);
      await waitForViewText(views.keyspace, new RegExp(`revision ${expected}\\b`));
    }
  });

  it('warn before keys are restored from a snapshot with a wrong digest', async function () {
    await cluster.put('/digest/a', 'intact value');
    await cluster.put('/digest/b', '2');
    const path = await saveSnapshot('digest.db');
    await writeFile(path, (await readFile(path, 'latin1')).replaceAll('intact value', 'broken value'), 'latin1');
    await cluster.store.deletePrefix(bytesFromText('/digest/'));
    const warning = /does not match its SHA-256 digest/;
    for (const selection of [['/digest/a'], ['/digest/', '--prefix']]) {
      assert.match(consequences(await jsonInTerminal('restore', ...selection, '--from', path)).join('\n'), warning);
    }
    // The first message is the notification about the file.
    const { dialogs } = await answering(this, [undefined, undefined], async () => {
      await inWindow(commands.restoreFrom, { connectionId: await openFile(path), prefix: bytesFromText('/digest/') });
    });
    assert.match(dialogs.at(-1)?.detail ?? '', warning);
    const restore = ['restore', '/digest/a', '--from', path];
    const { mustType } = await jsonInTerminal(...restore);
    const { code, stdout } = await inTerminal(...restore, '--yes', `--confirm=${mustType}`, '-o', 'json');
    assert.equal(code, 1);
    assert.match(JSON.parse(stdout).outcome.sentence, warning);
  });

  it('find the same deleted keys, also in the unused pages of a snapshot', async () => {
    const prefix = '/registry/configmaps/unused/';
    await cluster.put('/registry/namespaces/unused', kubeSystem.replace('kube-system', 'unused'));
    for (const { key, value } of ownedObjects('unused', 200)) {
      await cluster.put(key, value);
    }
    const { revision } = await cluster.store.deletePrefix(bytesFromText(prefix));
    await cluster.etcd.etcdctl(['compact', '--physical', String(revision)]);
    const path = await saveSnapshot('unused.db');
    const { keys, page } = await jsonInTerminal('deleted', '--prefix', prefix, '--snapshot', path);
    assert.ok(page.total > 0, 'etcd has not yet overwritten all pages');
    const shown = await showDeleted({ connectionId: await openFile(path), prefix: bytesFromText(prefix) });
    assert.equal(shown.headline, `${page.total} deleted keys were found`);
    assert.match(shown.text, /in an unused part of the file/);
    const restored = await inTerminal('restore', keys[0].key, '--from', path, '--yes');
    assert.match(restored.stderr + restored.stdout, /CAN BE OUTDATED.*Restored/s);
  });

  it('take no writes from a file that disagrees with a restored cluster', async () => {
    const key = bytesFromText('/flag');
    const other = bytesFromText('/other');
    const etcd = await startRestorableEtcd();
    const setting = vscode.workspace.getConfiguration(settings.section).get<object[]>(settings.connections) ?? [];
    const write = (...keys: readonly Uint8Array[]) =>
      etcd.asColleague(async store => {
        for (const each of keys) {
          await store.put(each, bytesFromText(kubeSystem));
        }
      });
    try {
      await write(bytesFromText('/registry/namespaces/kube-system'), key);
      const backup = await etcd.backUp();
      await write(other, key);
      const abandoned = await etcd.backUp();
      await etcd.restore(backup);
      await write(key, other);
      await setConnections([...setting, { id: 'restored', name: 'Restored', endpoints: etcd.endpoints }]);
      await untilConnected('restored');
      await openFile(abandoned);
      await inWindow(commands.showHistory, { connectionId: 'restored', key });
      await untilHistory(/was not used: it has different writes at the same revisions/);
      const history = await jsonInTerminal('history', '/flag', '--from', abandoned, `--endpoints=${etcd.endpoints}`);
      assert.deepEqual([history.writes.length, history.disagreeing], [2, [abandoned]]);
      const earlier = await jsonInTerminal('history', '/flag', '--from', backup, `--endpoints=${etcd.endpoints}`);
      assert.deepEqual(earlier.disagreeing, []);
    } finally {
      await setConnections(setting);
      await etcd.stop();
    }
  });

  it('count a restored object with a new uid as the same', async () => {
    const prefix = '/registry/configmaps/again/';
    const [{ key, value } = assert.fail()] = ownedObjects('again', 1);
    await cluster.put(key, value);
    await cluster.put(`${prefix}changed`, '1');
    const path = await saveSnapshot('again.db');
    await cluster.store.delete(key);
    await cluster.put(key, Buffer.from(value).toString().replace('00000000-', '11111111-'));
    await cluster.put(`${prefix}changed`, '2');
    scriptDialogs({ input: async () => prefix });
    const page = await showComparison({ connectionId: await openFile(path), prefix: bytesFromText(prefix) });
    assert.match(`${page.view.headline} ${page.lines}`, /^1 changed .* new uids: 1 key/s);
    const { counts, restored, keys } = await jsonInTerminal('diff', path, '--prefix', prefix);
    assert.deepEqual(
      page.rows.map(row => row.key),
      keys.map((row: { key: string }) => row.key),
    );
    assert.deepEqual([counts, restored], [{ created: 0, changed: 1, deleted: 0 }, 1]);
  });

  it("treat OpenShift's tokens as secret", async () => {
    const key = '/openshift.io/oauth/accesstokens/a';
    const token = { apiVersion: 'oauth.openshift.io/v1', kind: 'OAuthAccessToken', metadata: { name: 'a' } };
    await cluster.put(key, JSON.stringify({ ...token, userName: 'needle-in-a-token' }));
    const { stdout } = await inTerminal('search', 'needle', '--in', 'values');
    assertIncludes(stdout, key);
    assert.doesNotMatch(stdout, /in-a-token/);
    const document = await openEditor(uriOf(key));
    await eventually('the language of Secrets', () => assert.equal(document.languageId, 'etcd-secret-yaml'));
  });
});
