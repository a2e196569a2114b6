import assert from 'node:assert/strict';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as vscode from 'vscode';
import type { AuditRequest } from '#capabilities/encryption/audit/auditScope';
import { bytesFromText } from '#core/base/bytes';
import { secretsPrefixes } from '#core/encryption/auditableResources';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { commands } from '#manifest/commands';
import { extensionId, rolloutScheme } from '#manifest/ids';
import { runCommandLine } from '#test/support/commandLine';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { assertIncludes, eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { exportAudit } from '#vscode/encryption/audit/audits';
import { Log } from '#vscode/shared/log';
import { acceptUntilEnd } from '../connections/quickInput';
import { scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { closeEditors } from '../testCluster';
import { setConnections } from '../testConnections';
import { servicesOver } from '../testServices';
import { runAudit } from './runAudit';

const connectionId = 'audited';
const forDifferentCluster = 'Create for a Different Cluster';

describe('encryption at rest', function () {
  this.timeout(60_000);
  let directory: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let log: Log;

  before(async function () {
    this.timeout(120_000);
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    store = await openEtcd({ endpoints: etcd.endpoints });
    // Not disposed of: its channel is that of the extension under development, which goes on writing to it.
    log = new Log();
    await vscode.extensions.getExtension(extensionId)?.activate();
    await setConnections([{ id: connectionId, name: 'Audited', endpoints: etcd.endpoints, readOnly: true }]);
    await eventually('the connection', async () =>
      assert.equal(await vscode.commands.executeCommand(commands.connect, { connectionId }), true),
    );
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    store?.close();
    await etcd?.stop();
  });
  afterEach(closeEditors);

  /** The audit as the extension runs it, with a view of what it finds. */
  const audited = (request: Partial<AuditRequest> = {}) => {
    const services = servicesOver(store, log, { id: connectionId, name: 'Audited', endpoints: etcd.endpoints });
    return runAudit(services, { connectionId, prefixes: secretsPrefixes(), ...request });
  };
  const judge = async (request?: Partial<AuditRequest>) => (await audited(request)).report.verdict;

  it('goes from the command to a panel, which Enter alone answers', async () => {
    await acceptUntilEnd(vscode.commands.executeCommand(commands.auditEncryption, { connectionId }));
    await eventually('the tab of the audit', () => assert.equal(panels().length, 1));
    assert.match(panels()[0]?.label ?? '', /Audited/);
    await acceptUntilEnd(vscode.commands.executeCommand(commands.auditEncryption, { connectionId }));
    assert.equal(panels().length, 1, 'a second audit takes the same tab');
    await vscode.commands.executeCommand('workbench.action.closeAllEditors');
    await eventually('the tab to close', () => assert.deepEqual(panels(), []));
  });

  it('judges the Secrets of a real cluster @packaged', async () => {
    const { level, sentence } = await judge();
    assert.deepEqual([level, sentence], ['bad', 'Not encrypted: 9 of 25 Secrets.']);
  });

  it('judges them against the configuration that they were written with', async () => {
    const configurationFile = join(directory, 'encryption.yaml');
    const compressed = await readFile(join(repositoryRoot, 'test/fixtures/kubernetes-a/encryption.yaml.gz'));
    await writeFile(configurationFile, gunzipSync(compressed), { mode: 0o600 });
    const { detail } = await judge({ configurationFile });
    assert.match(detail, /^13 of 16 encrypted objects were decrypted\. 3 need a KMS plugin/);
  });

  it('has the verdict and the findings of the command line', async () => {
    const { verdict, sections } = (await audited()).report;
    const { stdout } = await runCommandLine(['audit', '-o', 'json'], { ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
    const printed = JSON.parse(stdout);
    // Each names its own way to give the keys.
    const withoutAdvice = (each: object) => JSON.stringify(each).replace(/old keys, [^.]+\./, '');
    assert.deepEqual(JSON.parse(withoutAdvice(verdict)), JSON.parse(withoutAdvice(printed.verdict)));
    // The report omits the violation of the policy, because the finding about plaintext has the same objects.
    const distinct = printed.report.findings.filter(({ code }: { code: string }) => code !== 'policyViolated');
    assert.equal(sections.flatMap(({ findings = [] }) => findings).length, distinct.length);
  });

  it('leaves as HTML, Markdown, JSON and CSV, each opened where it can be read', async () => {
    const audit = await audited();
    const begins = {
      HTML: /^<!doctype html>/,
      Markdown: /^# Encryption at Rest: Audited\n/,
      JSON: /^\{\n {2}"name": "Audited"/,
      CSV: /^"key","resource","namespace",/,
    };
    for (const [format, beginning] of Object.entries(begins)) {
      const file = join(directory, `audit.${format}`);
      scriptDialogs({
        pick: async (choices: readonly vscode.QuickPickItem[]) => choices.find(({ label }) => label === format),
        save: file,
      });
      assert.equal(await exportAudit(audit), true);
      const text = await readFile(file, 'utf8');
      assert.match(text, beginning);
      assert.doesNotMatch(text, /S3cr3t-plain!/);
      const opened = vscode.window.activeTextEditor?.document.uri.fsPath;
      assert.equal(opened === file, format !== 'HTML', 'HTML is for a browser');
    }
    scriptDialogs({ pick: async () => undefined });
    assert.equal(await exportAudit(audit), false);
  });

  it('judges the Secrets also if only a different resource was chosen', async () => {
    const { level, sentence } = await judge({ prefixes: [bytesFromText('/registry/nothing/')] });
    assert.equal(level, 'bad');
    assert.match(sentence, /^Not encrypted: \d+ of \d+ Secrets/);
  });

  it('shows the bytes of an encrypted and of a plaintext value', async () => {
    const show = async (key: string) => {
      await vscode.commands.executeCommand(commands.showRawBytes, { connectionId, key: bytesFromText(key) });
      const document = vscode.window.activeTextEditor?.document;
      assert.equal(document?.uri.scheme, 'etcd-raw');
      return document.getText();
    };
    const encrypted = await show('/registry/secrets/ci/gcm-regcred');
    assert.match(encrypted, /Encrypted at rest by aesgcm v1 with the key "gcm-128"/);
    assert.match(encrypted, /^Nonce: 12 bytes\n {2}0000001a {2}([0-9a-f]{2} ){12}/m);
    const plaintext = await show('/registry/secrets/shop/plain-opaque');
    assert.match(plaintext, /^Readable, password: 13 bytes\n {2}\(hidden\)$/m);
    await vscode.commands.executeCommand(commands.revealValues);
    await eventually('the bytes', () =>
      assert.match(
        vscode.window.activeTextEditor?.document.getText() ?? '',
        /^Readable, password: 13 bytes\n.*S3cr3t-plain!$/m,
      ),
    );
    const key = '/registry/changing';
    for (const text of ['first', 'second']) {
      await store.put(bytesFromText(key), bytesFromText(text));
      await show(key);
      await eventually('the text in an editor', () =>
        assertIncludes(vscode.window.activeTextEditor?.document.getText(), text),
      );
    }
    assert.match(await show('/registry/secrets/shop/nobody'), /nobody' no longer exists in 'Audited'/);
  });

  it('cannot edit what shows bytes', async () => {
    const key = bytesFromText('/registry/secrets/shop/plain-opaque');
    await vscode.commands.executeCommand(commands.showRawBytes, { connectionId, key });
    const document = vscode.window.activeTextEditor?.document;
    assert.ok(document);
    await vscode.commands.executeCommand('type', { text: 'x' });
    assert.equal(document.isDirty, false);
  });

  it('writes a configuration that an API server takes, for its owner alone', async function () {
    skipIfPackaged(this);
    const file = join(directory, 'created.yaml');
    const warnings: string[] = [];
    let answer: string | undefined;
    let suggested: vscode.Uri | undefined;
    const endScript = scriptDialogs({
      save: async ({ defaultUri }: vscode.SaveDialogOptions) => {
        suggested = defaultUri;
        return vscode.Uri.file(file);
      },
      warning: async (message: string) => {
        warnings.push(message);
        return answer;
      },
    });
    const create = () => acceptUntilEnd(vscode.commands.executeCommand(commands.createEncryptionConfiguration));
    try {
      await create();
      assert.match(warnings.join(), /^Audited already has encrypted objects\./);
      await assert.rejects(stat(file), { code: 'ENOENT' }, 'the warning comes before the file');
      answer = forDifferentCluster;
      await create();
    } finally {
      endScript();
    }
    assert.equal(suggested?.fsPath, join(homedir(), 'encryption-config.yaml'), 'not in the workspace');
    const [entry] = parseEncryptionConfiguration(await readFile(file, 'utf8')).entries;
    assert.deepEqual(entry?.resources, ['secrets']);
    assert.deepEqual(
      entry?.providers.map(({ kind }) => kind),
      ['secretbox', 'identity'],
    );
    if (process.platform !== 'win32') {
      assert.equal((await stat(file)).mode & 0o777, 0o600);
    }
    const steps = () =>
      vscode.window.tabGroups.all
        .flatMap(({ tabs }) => tabs)
        .flatMap(({ input }) =>
          input instanceof vscode.TabInputCustom && input.uri.scheme === rolloutScheme ? [input.uri] : [],
        );
    await eventually('the next steps', () => assert.equal(steps().length, 1));
    const [uri] = steps();
    assert.ok(uri);
    assert.match((await vscode.workspace.openTextDocument(uri)).getText(), /^# Rolling Out .*created\.yaml/s);
    assert.deepEqual(
      vscode.workspace.textDocuments.filter(({ isDirty }) => isDirty),
      [],
      'nothing asks to be saved',
    );
  });

  it('never writes a configuration over another file', async function () {
    skipIfPackaged(this);
    const used = join(directory, 'used.yaml');
    const fresh = join(directory, 'fresh.yaml');
    await writeFile(used, 'the only copy of a key');
    const answers = [used, fresh];
    const warnings: string[] = [];
    const endScript = scriptDialogs({
      save: async () => vscode.Uri.file(answers.shift() ?? fresh),
      warning: async (message: string, _options: unknown, ...buttons: readonly string[]) => {
        if (buttons.includes(forDifferentCluster)) {
          return forDifferentCluster;
        }
        warnings.push(message);
        return buttons[0];
      },
    });
    try {
      await acceptUntilEnd(vscode.commands.executeCommand(commands.createEncryptionConfiguration));
    } finally {
      endScript();
    }
    assert.equal(warnings.length, 1);
    assert.match(warnings[0] ?? '', /used\.yaml already exists/);
    assert.equal(await readFile(used, 'utf8'), 'the only copy of a key');
    assert.match(await readFile(fresh, 'utf8'), /kind: EncryptionConfiguration/);
  });
});

function panels(): readonly vscode.Tab[] {
  return vscode.window.tabGroups.all
    .flatMap(({ tabs }) => tabs)
    .filter(({ input }) => input instanceof vscode.TabInputWebview && input.viewType.endsWith('etcdscope.pages'));
}
