import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText, equalBytes } from '#core/base/bytes';
import type { JsonObject } from '#core/formats/json';
import { encodeEdit } from '#core/kubernetes/encodeEdit';
import { renderYaml } from '#core/kubernetes/renderValue';
import { decodeValue } from '#core/values/decodeValue';
import { commands } from '#manifest/commands';
import { settings } from '#manifest/ids';
import { assertIncludes, eventually } from '#test/support/eventually';
import { storedKeys } from '#test/support/kubernetesA';
import { type DocumentFormat, uriFromKey } from '#vscode/shared/targets/keyUri';
import { acceptUntilEnd } from '../connections/quickInput';
import { answering } from '../scriptedDialogs';
import { closeEditors, openEditor, startTestCluster, type TestCluster, type as typeText, uriOf } from '../testCluster';

const bytes = bytesFromText;
const deployment = '/registry/deployments/shop/web';
const widget = '/registry/lab.example.com/widgets/shop/first';
const secret = '/registry/secrets/shop/plain-opaque';

describe('documents of Kubernetes', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  const storedValue = (key: string) => {
    const found = storedKeys().find(entry => Buffer.from(entry.key).toString() === key);
    assert.ok(found, key);
    return found.value;
  };
  /** Stores an object of the real cluster, at its own key or at another. */
  const restore = async (of: string, key = of) => {
    const value = storedValue(of);
    const current = await cluster.store.get(bytes(key));
    // A write of the same would be one that a document of an earlier test, with the same text, does not know of.
    if (!current || !equalBytes(current.value, value)) {
      await cluster.store.put(bytes(key), value);
    }
  };
  const get = async (key: string) => {
    const found = await cluster.store.get(bytes(key));
    assert.ok(found, key);
    return found;
  };
  const objectOf = async (key: string) => decodeValue(bytes(key), (await get(key)).value).object as JsonObject;
  const specOf = async (key: string) => (await objectOf(key)).spec as JsonObject;
  const open = async (key: string, of = key, connectionId = 'writable') => {
    await restore(of, key);
    const document = await openEditor(uriOf(key, connectionId));
    // A document of an earlier test may still be there, and is read again only now.
    const text = renderYaml(decodeValue(bytes(key), storedValue(of)), { hideManagedFields: true });
    await eventually('the YAML of the object', () => {
      assert.ok(document.languageId.endsWith('yaml'));
      assert.equal(document.getText(), text);
      assert.equal(document.isDirty, false);
    });
    return document;
  };
  const edit = async (document: vscode.TextDocument, from: RegExp, to: string) => {
    assert.match(document.getText(), from);
    await typeText(document, document.getText().replace(from, to));
    await eventually('an unsaved change', () => document.isDirty);
  };
  const setReplicas = (document: vscode.TextDocument, count: number) =>
    edit(document, /^ {2}replicas: \d+$/m, `  replicas: ${count}`);
  const problemsOf = ({ uri }: vscode.TextDocument) =>
    vscode.languages.getDiagnostics(uri).filter(({ source }) => source === 'etcd');
  const setSetting = (name: string, value: unknown) =>
    vscode.workspace.getConfiguration(settings.section).update(name, value, vscode.ConfigurationTarget.Global);
  const formatUri = (key: string, format: DocumentFormat) =>
    uriFromKey({ connectionId: 'writable', key: bytes(key) }, { format });

  before(async function () {
    cluster = await startTestCluster();
    // Dialogs cannot be answered there, and the tests that save are skipped.
    if (process.env.ETCDSCOPE_HOST_EXTENSION !== 'packaged') {
      // Only the first save on a connection is explained.
      await answering(this, ['Save and Allow in This Window'], async () =>
        vscode.workspace.fs.writeFile(uriOf(widget), storedValue(widget)),
      );
    }
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  describe('saving', () => {
    it('changes the field that was edited, and nothing else', async function () {
      const document = await open(deployment);
      const before = await objectOf(deployment);
      await setReplicas(document, 7);
      await answering(this, [], async () => assert.equal(await document.save(), true));
      assert.equal(document.isDirty, false);
      const after = await objectOf(deployment);
      const { managedFields } = after.metadata as JsonObject;
      assert.match(JSON.stringify(managedFields), /"manager":"etcdscope"/);
      assert.deepEqual(after, {
        ...before,
        metadata: { ...(before.metadata as JsonObject), managedFields, generation: 5 },
        spec: { ...(before.spec as JsonObject), replicas: 7 },
      });
      assert.equal((await get(deployment)).value[0], 'k'.charCodeAt(0));
      assert.match(document.getText(), /^ {2}replicas: 7$/m);
    });

    it('saves again and again', async function () {
      const document = await open(widget);
      await answering(this, [], async () => {
        for (const size of [1, 22, 3]) {
          await edit(document, /^ {2}size: \d+$/m, `  size: ${size}`);
          assert.equal(await document.save(), true);
          assert.equal((await specOf(widget)).size, size);
        }
      });
      assert.equal((await get(widget)).value[0], '{'.charCodeAt(0));
    });

    it('writes nothing where nothing was changed, and shows what is stored', async () => {
      const document = await open(deployment);
      const text = document.getText();
      const { modRevision } = await get(deployment);
      await vscode.commands.executeCommand('workbench.action.files.save');
      await typeText(document, `# a remark\n${text}`);
      assert.equal(await document.save(), true);
      assert.equal((await get(deployment)).modRevision, modRevision);
      await eventually('the saved text', () => {
        assert.equal(document.getText(), text);
        assert.equal(document.isDirty, false);
      });
    });

    it('shows numbers and fields as they were stored', async function () {
      const document = await open(deployment);
      await edit(document, /^ {2}replicas: \d+$/m, '  minReadySeconds: 0x10 # a while\n  replicas: 4');
      await answering(this, [], async () => assert.equal(await document.save(), true));
      assert.equal((await specOf(deployment)).minReadySeconds, 16);
      await eventually('the saved field', () => {
        assert.match(document.getText(), /^ {2}minReadySeconds: 16$/m);
        assert.equal(document.isDirty, false);
      });
      await setReplicas(document, 5);
      await answering(this, [], async () => assert.equal(await document.save(), true));
      assert.equal((await specOf(deployment)).replicas, 5);
    });

    it('asks before it replaces what somebody else wrote, and keeps what the text does not show', async function () {
      const document = await open(deployment);
      await setReplicas(document, 8);
      const theirs = decodeValue(bytes(deployment), storedValue(deployment));
      const theirText = renderYaml(theirs).replace('manager: kubectl-set', 'manager: somebody');
      // As long as the other text, so that VS Code itself sees no conflict.
      await cluster.store.put(
        bytes(deployment),
        encodeEdit(theirs, theirText.replace(/^ {2}replicas: 3$/m, '  replicas: 9'), 'yaml'),
      );
      const refused = await answering(this, [undefined], async () => document.save());
      assert.equal(refused.result, false);
      assert.equal((await specOf(deployment)).replicas, 9);
      const { result } = await answering(this, ['Apply My Changes'], async () => document.save());
      assert.equal(result, true);
      assert.equal((await specOf(deployment)).replicas, 8);
      assert.match(JSON.stringify((await objectOf(deployment)).metadata), /"manager":"somebody"/);
    });

    it('applies only what the user changed to the value of somebody else', async function () {
      const document = await open(deployment);
      await setReplicas(document, 8);
      const theirs = decodeValue(bytes(deployment), storedValue(deployment));
      const theirText = renderYaml(theirs).replace(/^ {2}annotations:\n/m, '  annotations:\n    note: theirs\n');
      await cluster.store.put(bytes(deployment), encodeEdit(theirs, theirText, 'yaml'));
      const { result, dialogs } = await answering(this, [], async () => document.save());
      assert.equal(result, true);
      assert.deepEqual(dialogs, []);
      assert.equal((await specOf(deployment)).replicas, 8);
      await eventually("the other client's annotation", () => {
        assert.match(document.getText(), /^ {4}note: theirs$/m);
        assert.equal(document.isDirty, false);
      });
    });

    it('warns before it stores text where the API server lists objects', async function () {
      const uri = uriOf('/registry/pods/b');
      const write = async () => vscode.workspace.fs.writeFile(uri, bytes('b'));
      const { dialogs } = await answering(this, ['Keep Editing'], () => assert.rejects(write));
      assert.match(dialogs[0]?.detail ?? '', /cannot decode '\/registry\/pods\/b', and cannot list/);
      assert.equal(await cluster.get('/registry/pods/b'), undefined);
      await answering(this, ['Save Invalid Object'], write);
      assert.ok(await cluster.get('/registry/pods/b'));
      await cluster.store.delete(bytes('/registry/pods/b'));
    });

    it('writes for other extensions as well', async function () {
      await restore(widget);
      const text = Buffer.from(await vscode.workspace.fs.readFile(uriOf(widget))).toString();
      await answering(this, [], async () =>
        vscode.workspace.fs.writeFile(uriOf(widget), bytes(text.replace('size: 14', 'size: 15'))),
      );
      assert.equal((await specOf(widget)).size, 15);
      assert.ok(((await objectOf(widget)).metadata as JsonObject).managedFields);
    });

    it('refuses to write to a read-only connection', async () => {
      await restore(deployment);
      const uri = uriOf(deployment, 'frozen');
      assert.equal((await vscode.workspace.fs.stat(uri)).permissions, vscode.FilePermission.Readonly);
    });
  });

  describe('problems', () => {
    it('show where they are when a save is refused, and go with the next one', async function () {
      const document = await open(deployment);
      const { modRevision } = await get(deployment);
      await edit(document, /^ {2}replicas: \d+$/m, '  replica: 3');
      assert.equal(await document.save(), false);
      assert.equal((await get(deployment)).modRevision, modRevision);
      const [problem] = problemsOf(document);
      assert.ok(problem);
      assert.equal(document.getText(problem.range), 'replica');
      assert.equal(problem.code, 'unknownField');
      assert.match(problem.message, /'spec\.replica'.*'replicas'/);
      await edit(document, /^ {2}replica: 3$/m, '  replicas: 3\n  minReadySeconds: 1');
      await answering(this, [], async () => assert.equal(await document.save(), true));
      assert.deepEqual(problemsOf(document), []);
    });

    it('show while the text is being typed, and go when it is right @packaged', async () => {
      const document = await open(deployment);
      await edit(document, /^ {2}replicas: \d+$/m, '  replicas: many\n  paused: "no"');
      await eventually('two problems', () => assert.equal(problemsOf(document).length, 2));
      assert.deepEqual(
        problemsOf(document).map(({ range, code }) => [document.getText(range), code]),
        [
          ['many', 'wrongType'],
          ['"no"', 'wrongType'],
        ],
      );
      await edit(document, /replicas: many\n {2}paused: "no"/, 'replicas: 2\n  paused: true');
      await eventually('the problems to disappear', () => assert.deepEqual(problemsOf(document), []));
    });

    it('go with the changes that made them', async () => {
      const document = await open(deployment);
      await edit(document, /^kind: .*$/m, 'kind: Secret');
      await eventually('a problem', () => problemsOf(document).length > 0);
      await vscode.commands.executeCommand('workbench.action.files.revert');
      await eventually('the problem to disappear', () => assert.deepEqual(problemsOf(document), []));
    });

    it('say where the key and the object disagree', async () => {
      const document = await open('/registry/pods/payments/other', deployment);
      await eventually('three problems', () => assert.equal(problemsOf(document).length, 3));
      const lines = problemsOf(document).map(({ range, severity, message }) => {
        assert.equal(severity, vscode.DiagnosticSeverity.Warning);
        return `${document.lineAt(range.start).text.trim()} | ${message}`;
      });
      assert.match(lines.join('\n'), /^kind: Deployment \| .*'pods'/m);
      assert.match(lines.join('\n'), /^name: web \| .*'other'/m);
      assert.match(lines.join('\n'), /^namespace: shop \| .*'payments'/m);
    });
  });

  describe('managedFields', () => {
    it('are hidden until they are asked for, and stay hidden or shown through a save', async function () {
      const document = await open(deployment);
      const { uri } = document;
      assert.doesNotMatch(document.getText(), /managedFields/);
      await vscode.commands.executeCommand(commands.toggleManagedFields, uri);
      await eventually('managedFields', () => assertIncludes(document.getText(), 'managedFields'));
      await setReplicas(document, 2);
      await answering(this, [], async () => assert.equal(await document.save(), true));
      assert.match(document.getText(), /managedFields/);
      await vscode.commands.executeCommand(commands.toggleManagedFields, uri);
      await eventually('managedFields to be hidden', () => !document.getText().includes('managedFields'));
      assert.ok(((await objectOf(deployment)).metadata as JsonObject).managedFields);
    });

    it('stay where they are while there are unsaved changes', async () => {
      const document = await open(deployment);
      await setReplicas(document, 2);
      await vscode.commands.executeCommand(commands.toggleManagedFields, document.uri);
      assert.doesNotMatch(document.getText(), /managedFields/);
      assert.equal(document.isDirty, true);
    });

    it('show by setting', async () => {
      const document = await open(deployment);
      try {
        await setSetting(settings.kubernetesHideManagedFields, false);
        await eventually('managedFields', () => assertIncludes(document.getText(), 'managedFields'));
      } finally {
        await setSetting(settings.kubernetesHideManagedFields, undefined);
      }
      await eventually('managedFields to be hidden', () => !document.getText().includes('managedFields'));
    });
  });

  describe('other forms', () => {
    it('opens objects as JSON where the setting says so, and saves them', async function () {
      await setSetting(settings.kubernetesLanguage, 'json');
      try {
        await restore(deployment);
        const document = await openEditor(uriOf(deployment));
        await eventually('the object as JSON', () => {
          assert.equal(document.languageId, 'json');
          assertIncludes(document.getText(), '"replicas": 3');
        });
        assert.equal(JSON.parse(document.getText()).spec.replicas, 3);
        await edit(document, /"replicas": 3/, '"replicas": 11');
        await answering(this, [], async () => assert.equal(await document.save(), true));
        assert.equal((await specOf(deployment)).replicas, 11);
      } finally {
        await setSetting(settings.kubernetesLanguage, undefined);
      }
    });

    it('shows one key in every form, read-only beside its own document @packaged', async () => {
      const own = await open(deployment);
      const expected: readonly (readonly [DocumentFormat, string, RegExp])[] = [
        ['yaml', 'yaml', /^kind: Deployment$/m],
        ['json', 'json', /"kind": "Deployment"/],
        ['hex', 'etcd-binary', /6b 38 73 00/],
        ['structure', 'etcd-binary', /^1 length-delimited, reads as a message/m],
      ];
      for (const [format, language, text] of expected) {
        const uri = formatUri(deployment, format);
        const document = await openEditor(uri);
        assert.match(document.getText(), text);
        await eventually('the language of the form', () => assert.equal(document.languageId, language));
        assert.equal((await vscode.workspace.fs.stat(uri)).permissions, vscode.FilePermission.Readonly);
        await assert.rejects(async () => vscode.workspace.fs.writeFile(uri, bytes('{}')), /read-only view/);
      }
      assert.equal(own.isClosed, false);
    });

    it('follows the key in every form', async function () {
      const own = await open(widget);
      const json = await openEditor(formatUri(widget, 'json'));
      await edit(own, /^ {2}size: \d+$/m, '  size: 99');
      await answering(this, [], async () => assert.equal(await own.save(), true));
      await eventually('the new value as JSON', () => assertIncludes(json.getText(), '"size": 99'));
    });

    it('knows no other queries', async () => {
      await restore(widget);
      for (const query of [
        'format=xml',
        'format=json&revision=1',
        'format=',
        'fields=all',
        'revision=1&format=json&',
      ]) {
        await assert.rejects(
          async () => vscode.workspace.fs.stat(uriOf(widget).with({ query })),
          error => error instanceof vscode.FileSystemError && error.code === 'FileNotFound',
          query,
        );
      }
    });
  });

  describe('a Secret', () => {
    const lensesOf = async ({ uri }: vscode.TextDocument) =>
      ((await vscode.commands.executeCommand<vscode.CodeLens[]>('vscode.executeCodeLensProvider', uri)) ?? []).filter(
        ({ command }) => command?.title === 'Show Decoded Data',
      );

    it('shows placeholders, and its data decoded in a panel, which no text document contains', async () => {
      // VS Code keeps documents for minutes after their editors are closed, also those of earlier tests.
      const earlier = new Set(vscode.workspace.textDocuments);
      await restore(secret);
      const document = await openEditor(uriOf(secret));
      assert.match(document.getText(), /^ {2}password: \(hidden by etcdscope \w+\)$/m);
      // VS Code suggests the words of one document in all others of its language.
      await eventually('the language of Secrets', () => assert.equal(document.languageId, 'etcd-secret-yaml'));
      let lens: vscode.CodeLens | undefined;
      await eventually('a lens', async () => {
        [lens] = await lensesOf(document);
        return lens !== undefined;
      });
      assert.ok(lens?.command);
      assert.equal(document.lineAt(lens.range.start).text, 'data:');
      await vscode.commands.executeCommand(lens.command.command, ...(lens.command.arguments ?? []));
      await eventually(
        'the tab of the decoded data',
        () => vscode.window.tabGroups.activeTabGroup.activeTab?.input instanceof vscode.TabInputWebview,
      );
      assert.equal(vscode.window.tabGroups.activeTabGroup.activeTab?.label, 'plain-opaque (decoded)');
      const opened = vscode.workspace.textDocuments.filter(each => !earlier.has(each));
      assert.ok(opened.every(each => !each.getText().includes('S3cr3t-plain!')));
    });

    it('is the only kind that offers it', async () => {
      assert.deepEqual(await lensesOf(await open(deployment)), []);
    });
  });

  describe('a new object', () => {
    const openNew = async (path: string) => {
      const target = { connectionId: 'writable', prefix: bytes(path) };
      await acceptUntilEnd(vscode.commands.executeCommand(commands.newKey, target));
      const document = vscode.window.activeTextEditor?.document;
      assert.equal(document?.uri.toString(), uriOf(path).toString());
      return document;
    };

    it('begins with the smallest one, which is complete after the save, and keeps its uid', async function () {
      const path = '/registry/deployments/shop/made-here';
      const document = await openNew(path);
      await eventually('the language YAML', () => assert.equal(document.languageId, 'yaml'));
      assert.match(document.getText(), /^ {2}name: made-here\n {2}namespace: shop\nspec:$/m);
      assert.equal(document.isDirty, false);
      assert.equal(await cluster.store.get(bytes(path)), undefined);
      await answering(this, [], async () => vscode.commands.executeCommand('workbench.action.files.save'));
      const { metadata, spec } = (await objectOf(path)) as { readonly metadata: JsonObject; readonly spec: JsonObject };
      assert.match(String(metadata.uid), /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
      assert.match(String(metadata.creationTimestamp), /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/);
      assert.deepEqual([metadata.generation, spec.replicas], [1, 1]);
      await eventually('the uid of the new object', () => {
        assertIncludes(document.getText(), `uid: ${metadata.uid}`);
        assert.equal(document.isDirty, false);
      });

      const { modRevision } = await get(path);
      await edit(document, /^ {2}uid: .*$/m, '  uid: another');
      assert.equal(await document.save(), false);
      assert.deepEqual(
        problemsOf(document).map(({ code }) => code),
        ['identityChanged'],
      );
      assert.equal((await get(path)).modRevision, modRevision);
      await edit(document, /^ {2}uid: .*\n/m, '');
      assert.equal(await document.save(), false);
      assert.deepEqual(
        problemsOf(document).map(({ code }) => code),
        ['uidRemoved'],
      );
      await edit(document, /^metadata:\n/m, `metadata:\n  uid: ${metadata.uid}\n`);
      await setReplicas(document, 2);
      await answering(this, [], async () => assert.equal(await document.save(), true));
      const changed = await objectOf(path);
      assert.deepEqual(
        [(changed.metadata as JsonObject).uid, (changed.spec as JsonObject).replicas],
        [metadata.uid, 2],
      );
    });

    it('is complete in the editor before it is written, so that the next save removes nothing', async function () {
      const path = '/registry/jobs/shop/made-here';
      const document = await openNew(path);
      await edit(document, /^metadata:\n {2}name: .*\n {2}namespace: .*\n/m, '');
      await answering(this, [], async () => assert.equal(await document.save(), true));
      const { metadata, spec } = (await objectOf(path)) as { readonly metadata: JsonObject; readonly spec: JsonObject };
      assert.deepEqual(spec.selector, { matchLabels: { 'batch.kubernetes.io/controller-uid': metadata.uid } });
      // At once, without waiting for VS Code to read the document again.
      await edit(document, /^ {2}backoffLimit: 6$/m, '  backoffLimit: 3');
      await answering(this, [], async () => assert.equal(await document.save(), true));
      assert.deepEqual(await objectOf(path), {
        ...(await objectOf(path)),
        metadata: { ...metadata, generation: 2 },
        spec: { ...spec, backoffLimit: 3 },
      });
    });

    it('of a custom resource has the type of its definition', async () => {
      await restore('/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.lab.example.com');
      const document = await openNew('/registry/lab.example.com/widgets/shop/made-here');
      assert.match(
        document.getText(),
        /^apiVersion: lab\.example\.com\/v1\w*\nkind: Widget\nmetadata:\n {2}name: made-here$/m,
      );
    });

    it('is a Secret from the beginning, whose words no other document suggests', async () => {
      const document = await openNew('/registry/secrets/shop/made-here');
      await eventually('the language of Secrets', () => assert.equal(document.languageId, 'etcd-secret-yaml'));
    });

    const key = '/registry/configmaps/shop/made-here';
    const text =
      'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: made-here\n  namespace: shop\ndata:\n  "on": "1e3"\n';

    it('is stored as the API server would store it', async function () {
      await cluster.store.delete(bytes(key));
      const document = await openNew(key);
      await eventually('the language YAML', () => assert.equal(document.languageId, 'yaml'));
      await typeText(document, text.replace('kind: ConfigMap', 'kind: ConfigMap\nspec: {}'));
      await eventually('a problem', () => assert.equal(problemsOf(document).length, 1));
      assert.equal(problemsOf(document)[0]?.code, 'unknownField');
      assert.equal(await document.save(), false);
      assert.equal(await cluster.store.get(bytes(key)), undefined);
      await typeText(document, text);
      await answering(this, [], async () => assert.equal(await document.save(), true));
      assert.equal(decodeValue(bytes(key), (await get(key)).value).format, 'kubernetes-protobuf');
      assert.deepEqual((await objectOf(key)).data, { on: '1e3' });
      const shown = renderYaml(decodeValue(bytes(key), (await get(key)).value));
      await eventually('the saved text', () => {
        assert.equal(document.isDirty, false);
        assert.equal(document.getText(), shown);
      });
    });
  });

  it('outlines an object @packaged', async () => {
    const document = await open(deployment);
    const symbols = await vscode.commands.executeCommand<vscode.DocumentSymbol[]>(
      'vscode.executeDocumentSymbolProvider',
      document.uri,
    );
    assert.deepEqual(
      symbols.map(({ name }) => name),
      ['apiVersion', 'kind', 'metadata', 'spec', 'status'],
    );
    const names = (path: readonly string[]) =>
      path
        .reduce((level, name) => level.find(symbol => symbol.name === name)?.children ?? [], symbols)
        .map(({ name }) => name);
    assert.deepEqual(names(['spec', 'template', 'spec', 'containers']), ['web', 'exporter']);
  });
});
