import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { storedKeys } from '#test/support/kubernetesA';
import { seededRandom } from '#test/support/seededRandom';
import { documentFormats, targetFromUri, uriFromKey } from '#vscode/shared/targets/keyUri';
import { answering, collectIn, scriptDialogs } from '../scriptedDialogs';
import {
  closeEditors,
  openEditor,
  startTestCluster,
  type TestCluster,
  type as typeText,
  uriOf,
  valueText,
} from '../testCluster';

const bytes = bytesFromText;

function isFileSystemError(code: string) {
  return (error: unknown) => {
    assert.ok(error instanceof vscode.FileSystemError, String(error));
    assert.equal(error.code, code, error.message);
    return true;
  };
}

describe('documents', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  describe('opening', () => {
    it('shows text as it is stored', async () => {
      await cluster.put('/open/text', 'first\nsecond');
      const document = await openEditor(uriOf('/open/text'));
      assert.equal(document.getText(), 'first\nsecond');
      await eventually('the language of values', () => assert.equal(document.languageId, 'etcd-value'));
    });

    it('shows JSON formatted, in its stored order, as JSON whatever the key is called', async () => {
      await cluster.put('/open/json', '{"b":1,   "a":[]}');
      const document = await openEditor(uriOf('/open/json'));
      assert.equal(document.getText(), '{\n  "b": 1,\n  "a": []\n}\n');
      await eventually('the language JSON', () => assert.equal(document.languageId, 'json'));
    });

    it('shows a value with a credential exactly, in a language that protects it', async () => {
      for (const [name, text, language] of [
        ['settings', '{\n"db":{"pass":"correct-horse"}}', 'etcd-secret-json'],
        ['app.ini', '[mail]\nurl = smtps://me:correct-horse@mail.example\n', 'etcd-value'],
      ] as const) {
        await cluster.put(`/open/${name}`, text);
        const document = await openEditor(uriOf(`/open/${name}`));
        assert.equal(document.getText(), text);
        await eventually('the protected language', () => assert.equal(document.languageId, language));
      }
    });

    it('marks where a value that is meant as JSON is invalid', async () => {
      await cluster.put('/skydns/local/test/c', '{"host":10.9.0.3,"ttl":60}');
      const document = await openEditor(uriOf('/skydns/local/test/c'));
      const problems = () => vscode.languages.getDiagnostics(document.uri).filter(({ source }) => source === 'etcd');
      await eventually('a problem', () => problems().length > 0);
      assert.deepEqual(
        problems().map(({ range }) => document.getText(range)),
        ['10.9.0.3'],
      );
      await cluster.put('/skydns/local/test/c', '{"host":"10.9.0.3","ttl":60}');
      await eventually('the problem to disappear', () => assert.deepEqual(problems(), []));
    });

    it('shows an object of Kubernetes as YAML @packaged', async () => {
      const namespace = storedKeys().find(({ key }) => Buffer.from(key).toString() === '/registry/namespaces/default');
      assert.ok(namespace);
      await cluster.put(namespace.key, namespace.value);
      const document = await openEditor(uriOf(namespace.key));
      assert.match(document.getText(), /^apiVersion: v1\nkind: Namespace\nmetadata:\n/);
      await eventually('the language YAML', () => assert.equal(document.languageId, 'yaml'));
    });

    it('lets nobody edit what is shown otherwise than it is stored', async () => {
      const value = Uint8Array.of(0xff, 0x00, 0x80);
      await cluster.put('/open/dumped', value);
      const { uri } = await openEditor(uriOf('/open/dumped'));
      assert.equal((await vscode.workspace.fs.stat(uri)).permissions, vscode.FilePermission.Readonly);
      await assert.rejects(
        async () => vscode.workspace.fs.writeFile(uri, bytes('other')),
        isFileSystemError('NoPermissions'),
      );
      assert.deepEqual((await cluster.get('/open/dumped'))?.value, value);
    });

    it('shows anything else as a hex dump that says so', async () => {
      await cluster.put('/open/binary.json', Uint8Array.of(0xff, 0x00, 0x80));
      const document = await openEditor(uriOf('/open/binary.json'));
      assert.match(document.lineAt(0).text, /hex dump/);
      assert.match(document.getText(), /ff 00 80/);
      await eventually('the language of hex dumps', () => assert.equal(document.languageId, 'etcd-binary'));
    });

    it('shows more brackets than VS Code can show as a hex dump', async () => {
      // Harmless: VS Code shows so many within a second.
      await cluster.put('/open/brackets.json', `[\n${'[],'.repeat(26_000)}0]`);
      const document = await openEditor(uriOf('/open/brackets.json'));
      assert.match(document.lineAt(0).text, /hex dump/);
      await eventually('the language of hex dumps', () => assert.equal(document.languageId, 'etcd-binary'));
    });

    it('names the provider of an encrypted value', async () => {
      await cluster.put('/open/encrypted', 'k8s:enc:aescbc:v1:key1:\u0001\u0002');
      const document = await openEditor(uriOf('/open/encrypted'));
      assert.match(document.lineAt(0).text, /aescbc v1 .*'key1'/);
    });

    it('keeps a language that the user chose', async () => {
      await cluster.put('/open/chosen', '{"a":1}');
      const document = await openEditor(uriOf('/open/chosen'));
      await eventually('the language JSON', () => assert.equal(document.languageId, 'json'));
      const changed = await vscode.languages.setTextDocumentLanguage(document, 'plaintext');
      await typeText(changed, '{"a":2}');
      assert.equal(await changed.save(), true);
      assert.equal(changed.languageId, 'plaintext');
      assert.equal(valueText(await cluster.get('/open/chosen')), '{"a":2}');
    });

    const awkward: readonly (readonly [string, Uint8Array])[] = [
      ['no leading slash', bytes('relative/key')],
      ['a key that is also a prefix', bytes('relative')],
      ['an empty segment', bytes('/a//b')],
      ['a slash at the end', bytes('/a/')],
      ['only a slash', bytes('/')],
      ['dot segments', bytes('/a/../b/./c')],
      ['NUL', Uint8Array.of(0x2f, 0x00, 0x61)],
      ['a single NUL', Uint8Array.of(0)],
      ['bytes that are no UTF-8', Uint8Array.of(0x2f, 0xff, 0xfe)],
      ['percent signs, spaces, question marks, hashes', bytes('/100%25 ?#[]:@&')],
      ['a drive letter', bytes('/C:/x')],
      ['a backslash', bytes('/a\\b')],
      ['capitals', bytes('/UPPER')],
      ['the same in small letters', bytes('/upper')],
      ['other scripts', bytes('/ключ/鍵/🔑')],
    ];
    for (const [name, key] of awkward) {
      it(`opens and saves a key with ${name}`, async () => {
        await cluster.put(key, `value of ${name}`);
        const document = await openEditor(uriOf(key));
        assert.equal(document.getText(), `value of ${name}`);
        await typeText(document, `saved ${name}`);
        assert.equal(await document.save(), true);
        assert.equal(valueText(await cluster.store.get(key)), `saved ${name}`);
        await cluster.store.delete(key);
      });
    }

    it('shows a key as it was at a revision, read-only', async () => {
      const { revision } = await cluster.put('/open/past', 'then');
      await cluster.put('/open/past', 'now');
      const uri = uriFromKey({ connectionId: 'writable', key: bytes('/open/past') }, { revision });
      assert.equal((await openEditor(uri)).getText(), 'then');
      const stat = await vscode.workspace.fs.stat(uri);
      assert.equal(stat.permissions, vscode.FilePermission.Readonly);
      assert.equal(stat.mtime, Number(revision));
      await assert.rejects(
        async () => vscode.workspace.fs.writeFile(uri, bytes('other')),
        isFileSystemError('NoPermissions'),
      );
    });

    it('opens keys as text that are named like notebooks, pictures or workspaces @packaged', async () => {
      const notebook = { cells: [], metadata: {}, nbformat: 4, nbformat_minor: 5 };
      for (const name of ['a.ipynb', 'b.png', 'c.svg', 'd.mp4', 'e.md', 'f.code-workspace']) {
        await cluster.put(`/named/${name}`, JSON.stringify(notebook));
        const uri = uriOf(`/named/${name}`);
        await vscode.commands.executeCommand('vscode.open', uri, { preview: false });
        await vscode.commands.executeCommand('vscode.diff', uri, uri, name, { preview: false });
      }
      const inputs = vscode.window.tabGroups.all.flatMap(({ tabs }) => tabs.map(({ input }) => input));
      assert.equal(inputs.filter(input => input instanceof vscode.TabInputText).length, 6);
      assert.equal(inputs.filter(input => input instanceof vscode.TabInputTextDiff).length, 6);
      await closeEditors();
    });

    it('opens no value as a notebook, even if the settings of a workspace ask for it', async () => {
      const output = { output_type: 'display_data', data: { 'text/html': ['<script>1</script>'] }, metadata: {} };
      const cell = { cell_type: 'code', execution_count: 1, metadata: {}, outputs: [output], source: [''] };
      const notebook = { cells: [cell], metadata: {}, nbformat: 4, nbformat_minor: 5 };
      await cluster.put('/notebook/a.ipynb', JSON.stringify(notebook));
      const uri = uriOf('/notebook/a.ipynb');
      const workbench = vscode.workspace.getConfiguration('workbench');
      const associations = { 'etcd:/notebook/**': 'jupyter-notebook' };
      await workbench.update('editorAssociations', associations, vscode.ConfigurationTarget.Global);
      try {
        await vscode.commands.executeCommand('vscode.open', uri, { preview: false });
        await vscode.commands.executeCommand('vscode.diff', uri, uri.with({ query: 'format=json' }), 'a', {
          preview: false,
        });
        await vscode.commands.executeCommand('vscode.openWith', uri, 'jupyter-notebook', { preview: false });
        assert.deepEqual(vscode.workspace.notebookDocuments, []);
      } finally {
        await workbench.update('editorAssociations', undefined, vscode.ConfigurationTarget.Global);
        await closeEditors();
      }
    });

    it('opens by the command of a row', async () => {
      await cluster.put('/open/row', 'by command');
      await vscode.commands.executeCommand(commands.openKey, { connectionId: 'writable', key: bytes('/open/row') });
      await eventually('the value in an editor', () =>
        assert.equal(vscode.window.activeTextEditor?.document.getText(), 'by command'),
      );
    });
  });

  it('gives every key one URI, which means that key and no other', () => {
    const random = seededRandom(3);
    for (let round = 0; round < 5000; round++) {
      // The bytes that paths and URIs treat in their own ways come often.
      const key = Uint8Array.from({ length: 1 + random.below(10) }, () => {
        const special = random.pick([...'/.%\\:?#CcX2eE '].map(character => character.charCodeAt(0)));
        return random.pick([special, random.below(256)]);
      });
      const revision = random.pick([undefined, 1n, 2n ** 63n - 1n]);
      const format = random.pick([undefined, ...documentFormats]);
      const uri = uriFromKey({ connectionId: 'writable', key }, { revision, format });
      const parsed = vscode.Uri.parse(uri.toString(), true);
      assert.equal(parsed.toString(), uri.toString());
      for (const same of [uri, parsed]) {
        const target = targetFromUri(same);
        assert.deepEqual(
          [target.connectionId, target.key, target.revision, target.format],
          ['writable', key, revision, format],
        );
      }
    }
  });

  describe('the file system', () => {
    it('tells revisions as times, and the size of what is shown', async () => {
      const created = await cluster.put('/stat/key', 'ä');
      const first = await vscode.workspace.fs.stat(uriOf('/stat/key'));
      assert.deepEqual(
        [first.type, first.ctime, first.mtime, first.size, first.permissions],
        [vscode.FileType.File, Number(created.revision), Number(created.revision), 2, undefined],
      );
      await cluster.put('/elsewhere', 'not this key');
      assert.equal((await vscode.workspace.fs.stat(uriOf('/stat/key'))).mtime, first.mtime);
      const changed = await cluster.put('/stat/key', 'longer');
      const second = await vscode.workspace.fs.stat(uriOf('/stat/key'));
      assert.deepEqual(
        [second.ctime, second.mtime, second.size],
        [Number(created.revision), Number(changed.revision), 6],
      );
    });

    it('knows no file where there is no key', async () => {
      const missing = uriOf('/stat/missing');
      await assert.rejects(async () => vscode.workspace.fs.stat(missing), isFileSystemError('FileNotFound'));
      await assert.rejects(async () => vscode.workspace.fs.readFile(missing), isFileSystemError('FileNotFound'));
      const notCanonical = missing.with({ path: '/stat//missing' });
      await assert.rejects(async () => vscode.workspace.fs.stat(notCanonical), isFileSystemError('FileNotFound'));
    });

    it('fails clearly for a connection that does not exist', async () => {
      await assert.rejects(
        async () => vscode.workspace.fs.readFile(uriOf('/a', 'nowhere')),
        error => {
          assert.ok(error instanceof vscode.FileSystemError);
          assert.equal(error.code, 'Unavailable');
          assert.match(error.message, /nowhere/);
          return true;
        },
      );
    });

    it('writes no hex dump as the value of a key', async () => {
      await cluster.put('/copy/binary', Uint8Array.of(0xff, 0x00, 0x80));
      // As Save As does: the text of the editor under a new name.
      const dump = await openEditor(uriOf('/copy/binary'));
      await eventually('the language of hex dumps', () => assert.equal(dump.languageId, 'etcd-binary'));
      await assert.rejects(
        async () => vscode.workspace.fs.writeFile(uriOf('/copy/third'), bytes(dump.getText())),
        isFileSystemError('NoPermissions'),
      );
      assert.equal(await cluster.get('/copy/third'), undefined);
    });

    it('renames, copies and deletes nothing, and says where the commands are', async () => {
      await cluster.put('/refused/key', 'a');
      const { revision } = await cluster.put('/refused/other', 'b');
      const { fs } = vscode.workspace;
      const key = uriOf('/refused/key');
      const folder = uriOf('/refused');
      const operations = [
        () => fs.rename(key, uriOf('/refused/new')),
        () => fs.rename(key, uriOf('/refused/other'), { overwrite: true }),
        () => fs.rename(folder, uriOf('/refused-too')),
        () => fs.copy(key, uriOf('/refused/new')),
        () => fs.copy(folder, uriOf('/refused-too')),
        () => fs.delete(key),
        () => fs.delete(folder, { recursive: true }),
      ];
      for (const operation of operations) {
        await assert.rejects(async () => operation(), {
          code: 'NoPermissions',
          message: /in the etcd view, use New Key, Rename or Move, Duplicate, Delete Key or Delete Prefix\./,
        });
      }
      assert.equal((await cluster.store.range({ key: bytes('/refused/key') })).revision, revision);
    });

    it('moves the other keys if one is deleted while the page is open', async function () {
      for (const name of ['a', 'b', 'c']) {
        await cluster.put(`/fewer/${name}`, name);
      }
      const messages: string[] = [];
      scriptDialogs({
        information: collectIn(messages),
        input: '/moved/',
      });
      await answering(this, ['Move'], async () => {
        const answer = vscode.window.showWarningMessage as (...question: readonly unknown[]) => Thenable<unknown>;
        const warning = async (...question: readonly unknown[]) => {
          await cluster.store.deletePrefix(bytes('/fewer/b'));
          return answer(...question);
        };
        scriptDialogs({ warning });
        const { authority: connectionId } = uriOf('/fewer');
        await vscode.commands.executeCommand(commands.renameKey, { connectionId, prefix: bytes('/fewer/') });
        await eventually('a message', () => messages.length > 0);
      });
      assert.deepEqual(messages, ["Moved 2 keys to '/moved/'."]);
    });

    it('lists all keys of a large folder', async () => {
      const names = Array.from({ length: 1500 }, (_, index) => `/many/${index}`);
      // In parts, so that none of the writes waits longer than a call may take.
      for (let start = 0; start < names.length; start += 100) {
        await Promise.all(names.slice(start, start + 100).map(name => cluster.put(name, '')));
      }
      const entries = await vscode.workspace.fs.readDirectory(uriOf('/many/0').with({ path: '/many' }));
      assert.equal(entries.length, names.length);
    });

    it('lists keys as files in folders', async () => {
      for (const key of ['/list/a', '/list/a/b', '/list/dir/c', '/list//d', 'list/relative']) {
        await cluster.put(key, '');
      }
      assert.deepEqual(await vscode.workspace.fs.readDirectory(uriOf('/list/a').with({ path: '/list' })), [
        ['%', vscode.FileType.Directory],
        ['a', vscode.FileType.File],
        ['dir', vscode.FileType.Directory],
      ]);
      const root = await vscode.workspace.fs.readDirectory(uriOf('/list').with({ path: '/' }));
      assert.ok(root.some(([name, type]) => name === 'list' && type === vscode.FileType.Directory));
      const relative = await vscode.workspace.fs.readDirectory(uriOf('/list').with({ path: '/%relative' }));
      assert.ok(relative.some(([name]) => name === 'list'));
      assert.equal((await vscode.workspace.fs.stat(uriOf('/list/dir'))).type, vscode.FileType.Directory);
    });

    it('declares a read-only connection, and refuses to write to it', async () => {
      await cluster.put('/frozen', 'ice');
      const uri = uriOf('/frozen', 'frozen');
      assert.equal((await vscode.workspace.fs.stat(uri)).permissions, vscode.FilePermission.Readonly);
      await assert.rejects(
        async () => vscode.workspace.fs.writeFile(uri, bytes('water')),
        isFileSystemError('NoPermissions'),
      );
      assert.equal(valueText(await cluster.get('/frozen')), 'ice');
    });

    it('writes and creates for other extensions', async () => {
      await cluster.put('/fs/first', 'a');
      await vscode.workspace.fs.writeFile(uriOf('/fs/first'), bytes('b'));
      await vscode.workspace.fs.writeFile(uriOf('/fs/second'), bytes('c'));
      assert.equal(valueText(await cluster.get('/fs/first')), 'b');
      assert.equal(valueText(await cluster.get('/fs/second')), 'c');
    });

    it('creates keys below a new prefix, whose folders VS Code creates first', async () => {
      await vscode.workspace.fs.writeFile(uriOf('/fresh/of/another/extension'), bytes('a'));
      assert.equal(valueText(await cluster.get('/fresh/of/another/extension')), 'a');
      // As New File in the Explorer does.
      const edit = new vscode.WorkspaceEdit();
      edit.createFile(uriOf('/fresh/from/the/explorer'), { contents: bytes('b') });
      assert.equal(await vscode.workspace.applyEdit(edit), true);
      assert.equal(valueText(await cluster.get('/fresh/from/the/explorer')), 'b');
    });
  });
});
