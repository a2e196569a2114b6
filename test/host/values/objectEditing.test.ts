import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import type { JsonObject } from '#core/formats/json';
import { encodeNew } from '#core/kubernetes/encodeEdit';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { decodeValue } from '#core/values/decodeValue';
import { commands } from '#manifest/commands';
import { assertIncludes, assertSome, eventually } from '#test/support/eventually';
import { answering } from '../scriptedDialogs';
import { closeEditors, openEditor, startTestCluster, type TestCluster, type, untilLens, uriOf } from '../testCluster';

describe('editing objects like code', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  /** Stores an object in the namespace `lab`, and returns its key. */
  const put = async (resource: string, name: string, object: object) => {
    const key = `/registry/${resource}/lab/${name}`;
    const text = JSON.stringify({ apiVersion: 'v1', metadata: { name, namespace: 'lab', uid: name }, ...object });
    await cluster.put(key, encodeNew(bytesFromText(key), text, 'json', registryPrefixes));
    return key;
  };
  const objectOf = async (key: string) =>
    decodeValue(bytesFromText(key), (await cluster.get(key))?.value ?? new Uint8Array()).object as JsonObject;
  const edit = async (document: vscode.TextDocument, text: string) => {
    await type(document, text);
    await eventually('an unsaved change', () => document.isDirty);
  };
  const problemsOf = ({ uri }: vscode.TextDocument) => vscode.languages.getDiagnostics(uri);

  before(async function () {
    cluster = await startTestCluster();
    // Only the first save on a connection is explained.
    const text = bytesFromText('apiVersion: v1\nkind: Namespace\nmetadata:\n  name: lab\n');
    await answering(this, ['Save and Allow in This Window'], async () =>
      vscode.workspace.fs.writeFile(uriOf('/registry/namespaces/lab'), text),
    );
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  describe('an entry', () => {
    const openEntry = async (key: string, name: string) => {
      await vscode.commands.executeCommand(commands.editEntry, uriOf(key), name);
      await eventually('the editor of the entry', () =>
        assert.equal(vscode.window.activeTextEditor?.document.uri.query.endsWith(`=${name}`), true),
      );
      return vscode.window.activeTextEditor?.document as vscode.TextDocument;
    };

    it('of a Secret opens after a notice, and is saved beside what another client changed', async function () {
      const key = await put('secrets', 'db', { kind: 'Secret', data: { password: 'b2xk', key: 'AP8=' } });
      const declined = await answering(this, [undefined], async () =>
        vscode.commands.executeCommand(commands.editEntry, uriOf(key), 'password'),
      );
      assert.match(declined.dialogs[0]?.detail ?? '', /chat[\s\S]*backup in plaintext/);
      assert.ok(vscode.workspace.textDocuments.every(({ uri }) => uri.path !== key));
      const { result: document } = await answering(this, ['Open in Editor'], () => openEntry(key, 'password'));
      assert.equal(document.getText(), 'old');
      await eventually('the language of values', () => assert.equal(document.languageId, 'etcd-value'));
      await edit(document, 'new');
      await put('secrets', 'db', { kind: 'Secret', data: { password: 'b2xk', key: 'AP4=' } });
      await answering(this, [], async () => assert.equal(await document.save(), true));
      assert.deepEqual((await objectOf(key)).data, { password: 'bmV3', key: 'AP4=' });

      const bytes = await openEntry(key, 'key');
      assert.equal(bytes.getText(), '00 fe');
      await edit(bytes, '00 ff');
      await answering(this, [], async () => assert.equal(await bytes.save(), true));
      assert.deepEqual((await objectOf(key)).data, { password: 'bmV3', key: 'AP8=' });
    });

    it('of a ConfigMap has its language and its problems', async () => {
      const key = await put('configmaps', 'settings', { kind: 'ConfigMap', data: { 'a.yaml': 'a: 1\nb: 2\n' } });
      await untilLens((await openEditor(uriOf(key))).uri, /^Edit Entry/);
      const document = await openEntry(key, 'a.yaml');
      await eventually('the language YAML', () => assert.equal(document.languageId, 'yaml'));
      await edit(document, 'a: 1\na: 2\n');
      await eventually('the problem in the entry', () =>
        assertSome(problemsOf(document), ({ code, range }) => code === 'brokenText' && range.start.line === 1),
      );
    });
  });

  describe('an object', () => {
    const containers = [{ name: 'a', image: 'a' }];
    const behind = (document: vscode.TextDocument, text: string) =>
      document.positionAt(document.getText().indexOf(text) + text.length);
    const proposals = async (document: vscode.TextDocument, text: string) => {
      const command = 'vscode.executeCompletionItemProvider';
      const list = await vscode.commands.executeCommand<vscode.CompletionList>(
        command,
        document.uri,
        behind(document, text),
      );
      const own = list.items.filter(({ kind }) => kind !== vscode.CompletionItemKind.Text);
      return own.map(({ label }) => (typeof label === 'string' ? label : label.label));
    };
    const untilProblem = (document: vscode.TextDocument, wanted: string) =>
      eventually(`the problem ${wanted}`, () => assertSome(problemsOf(document), ({ code }) => code === wanted));
    const fix = async (document: vscode.TextDocument, code: string, title: string) => {
      const { range } = await untilProblem(document, code);
      let action: vscode.CodeAction | undefined;
      await eventually(`the quick fix ${title}`, async () => {
        const command = 'vscode.executeCodeActionProvider';
        const actions = await vscode.commands.executeCommand<vscode.CodeAction[]>(command, document.uri, range);
        action = actions.find(each => each.title === title);
        return action !== undefined;
      });
      assert.ok(action?.edit && (await vscode.workspace.applyEdit(action.edit)));
    };

    it('has proposals and hovers from its cluster', async () => {
      const size = { type: 'integer', default: 3, description: 'The number of [parts](command:a).' };
      const schema = { properties: { spec: { properties: { size, secretName: { type: 'string' } } } } };
      const definition = { spec: { versions: [{ name: 'v1', schema: { openAPIV3Schema: schema } }] } };
      await cluster.put(
        '/registry/apiextensions.k8s.io/customresourcedefinitions/parts.a.b',
        JSON.stringify(definition),
      );
      await put('secrets', 'token', { kind: 'Secret' });
      const key = await put('a.b/parts', 'a', {
        apiVersion: 'a.b/v1',
        kind: 'Part',
        spec: { secretName: 'x', size: 1 },
      });
      const document = await openEditor(uriOf(key));
      assert.ok((await proposals(document, 'secretName: ')).includes('token'));
      assert.deepEqual(await proposals(document, '  si'), ['size']);
      const position = behind(document, '  si');
      const hovers = await vscode.commands.executeCommand<vscode.Hover[]>(
        'vscode.executeHoverProvider',
        document.uri,
        position,
      );
      const text = hovers.flatMap(({ contents }) => contents.map(each => (each as vscode.MarkdownString).value)).join();
      assert.match(text.replaceAll('\\', ''), /\*\*size\*\* integer · default: 3\n\nThe number of/);
      assert.doesNotMatch(text, /\]\(command/);
    });

    it('is corrected by quick fixes, and saved with a refusal only after a question', async function () {
      const metadata = { name: 'a', namespace: 'lab', uid: 'a', generation: 4, labels: { app: 'a' } };
      const key = await put('pods', 'a', { kind: 'Pod', metadata, spec: { containers } });
      const document = await openEditor(uriOf(key));
      await edit(document, document.getText().replace('app: a', 'app: a b').replace('image: a', 'imag: b'));
      await fix(document, 'unknownField', "Change to 'image'");
      await eventually('the correction', () => assertIncludes(document.getText(), 'image: b'));
      const refusal = await untilProblem(document, 'format');
      assert.match(document.lineAt(refusal.range.start).text, /app: a b|labels:/);
      const kept = await answering(this, ['Keep Editing'], async () => assert.equal(await document.save(), false));
      assert.match(kept.dialogs[0]?.detail ?? '', /would refuse 'metadata\.labels[\s\S]*Not checked/);
      assert.deepEqual((await objectOf(key)).metadata, metadata);
      await answering(this, ['Save Anyway'], async () => assert.equal(await document.save(), true));
      assert.deepEqual((await objectOf(key)).metadata, { ...metadata, generation: 5, labels: { app: 'a b' } });
      // What was stored before is no reason to ask again.
      await edit(document, document.getText().replace('image: b', 'image: c'));
      await answering(this, [], async () => assert.equal(await document.save(), true));
    });

    it('is not merged without a question if the API server would refuse the result', async function () {
      const putTemplate = (spec: object) => put('podtemplates', 'a', { kind: 'PodTemplate', template: { spec } });
      const volumes = [{ name: 'cache', emptyDir: {} }];
      const key = await putTemplate({ containers, volumes });
      const document = await openEditor(uriOf(key));
      await edit(document, document.getText().replace('name: cache', 'name: renamed'));
      const volumeMounts = [{ name: 'cache', mountPath: '/cache' }];
      await putTemplate({ containers: [{ ...containers[0], volumeMounts }], volumes });
      const theirs = await objectOf(key);
      const kept = await answering(this, ['Keep Editing'], async () => assert.equal(await document.save(), false));
      assert.match(kept.dialogs[0]?.detail ?? '', /would refuse '.*volumeMounts/);
      assert.deepEqual(await objectOf(key), theirs);
      assertIncludes(document.getText(), 'name: renamed');
    });

    it('shows a merged change that leaves its text equally long', async function () {
      const key = await put('configmaps', 'merged', { kind: 'ConfigMap', data: { a: 'old', b: 'old' } });
      const document = await openEditor(uriOf(key));
      await edit(document, document.getText().replace('a: old', 'a: own'));
      await put('configmaps', 'merged', { kind: 'ConfigMap', data: { a: 'old', b: 'new' } });
      await answering(this, [], async () => assert.equal(await document.save(), true));
      await eventually('both changes', () => assert.match(document.getText(), /a: own\s+b: new/));
    });

    it('keeps the cursor when it is reloaded, and the changes of others when that is undone', async function () {
      const key = await put('configmaps', 'busy', { kind: 'ConfigMap', data: { m: 'old' } });
      const document = await openEditor(uriOf(key));
      const editor = vscode.window.activeTextEditor ?? assert.fail();
      editor.selection = new vscode.Selection(behind(document, 'm: old'), behind(document, 'm: old'));
      await put('configmaps', 'busy', { kind: 'ConfigMap', data: { a: 'new', m: 'old', z: 'new' } });
      await eventually('the new entries', () => assertIncludes(document.getText(), 'z: new'));
      await vscode.commands.executeCommand('type', { text: 'er' });
      await eventually('the typed text at the cursor', () => assertIncludes(document.getText(), 'm: older'));
      await vscode.commands.executeCommand('undo');
      await vscode.commands.executeCommand('undo');
      await eventually('the text before the reload', () => !document.getText().includes('z: new'));
      await edit(document, document.getText().replace('m: old', 'm: own'));
      await answering(this, [], async () => assert.equal(await document.save(), true));
      assert.deepEqual((await objectOf(key)).data, { a: 'new', m: 'own', z: 'new' });
    });

    it('says that applying an edit brings back what another client removed', async function () {
      const key = await put('pods', 'renamed', { kind: 'Pod', spec: { containers } });
      const document = await openEditor(uriOf(key));
      await edit(document, document.getText().replace('image: a', 'image: b'));
      await put('pods', 'renamed', { kind: 'Pod', spec: { containers: [{ name: 'z', image: 'a' }] } });
      const asked = await answering(this, [undefined], async () => assert.equal(await document.save(), false));
      assertIncludes(asked.dialogs[0]?.detail ?? '', 'removed or renamed spec.containers[a]');
    });

    it('shows who uses it, and which objects are missing', async () => {
      const used = await put('configmaps', 'used', { kind: 'ConfigMap' });
      const volumes = ['used', 'lost'].map(name => ({ name: `of-${name}`, configMap: { name } }));
      const key = await put('pods', 'user', { kind: 'Pod', spec: { containers, volumes } });
      const user = await openEditor(uriOf(key));
      assert.equal(user.getText((await untilProblem(user, 'missingObject')).range), 'lost');
      const { uri } = await openEditor(uriOf(used));
      const lens = await untilLens(uri, /^Who Uses This/);
      await vscode.commands.executeCommand(lens.command, ...(lens.arguments ?? []));
      await untilLens(uri, /^Used by 1 Pod · as of \d/);
      const start = new vscode.Position(0, 0);
      const found = await vscode.commands.executeCommand<vscode.Location[]>(
        'vscode.executeReferenceProvider',
        uri,
        start,
      );
      assert.deepEqual(
        found.map(place => [place.uri.path, user.getText(place.range)]),
        [[key, 'used']],
      );
    });
  });
});
