import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { commands } from '#manifest/commands';
import { eventually } from '#test/support/eventually';
import { uriFromKey } from '#vscode/shared/targets/keyUri';
import { openReview } from '../reviewPages';
import { answering, collectIn, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { closeEditors, startTestCluster, type TestCluster, valueText } from '../testCluster';

describe('saving with a review', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async function () {
    skipIfPackaged(this);
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  const read = async (key: string) => valueText(await cluster.get(key));

  /** Stores a value, and changes a part of it in an editor. */
  async function edit(key: string, value: string, [from, to]: readonly [string, string], connectionId = 'writable') {
    await cluster.put(key, value);
    const { document } = await vscode.window.showTextDocument(uriFromKey({ connectionId, key: bytesFromText(key) }), {
      preview: false,
    });
    const at = document.getText().indexOf(from);
    const change = new vscode.WorkspaceEdit();
    change.replace(document.uri, new vscode.Range(document.positionAt(at), document.positionAt(at + from.length)), to);
    assert.ok(at >= 0 && (await vscode.workspace.applyEdit(change)));
    return document;
  }

  it('writes the ticked documents in one revision, and ends their unsaved changes', async () => {
    const documents = [
      await edit('/one/a', '{"max":1}', ['1', '2']),
      await edit('/one/b', '\ufeffold\r\nline\r\n', ['old', 'new']),
      await edit('/one/c', 'old', ['old', 'new']),
    ];
    const page = await openReview(commands.saveTogether);
    assert.equal(page.view.apply?.label, 'Save 3 Keys');
    await page.tick('/one/c', false);
    const outcome = await page.apply();
    await page.ended;
    const { keyValues, revision } = await cluster.store.range(prefixRange(bytesFromText('/one/')));
    assert.equal(outcome, `Changed 2 keys in revision ${revision}.`);
    assert.deepEqual(
      keyValues.map(({ value, modRevision }) => [Buffer.from(value).toString(), modRevision === revision]),
      [
        ['{"max":2}', true],
        ['\ufeffnew\r\nline\r\n', true],
        ['old', false],
      ],
    );
    assert.deepEqual(
      documents.map(({ isDirty }) => isDirty),
      [false, false, true],
    );
    await page.press('Undo');
    assert.equal(await read('/one/a'), '{"max":1}');
  });

  it('writes none if one conflicts, before the review or during it', async () => {
    const documents = [await edit('/two/a', 'old', ['old', 'new']), await edit('/two/b', 'old', ['old', 'new'])];
    const page = await openReview(commands.saveTogether);
    await cluster.put('/two/b', 'theirs');
    for (const _attempt of [1, 2, 3]) {
      assert.match(await page.apply(), /^Nothing was written\. Another client has changed '\/two\/b'/);
    }
    assert.match(
      (await page.press('Refresh')).hazards.join(),
      /Nothing was written, because of '\/two\/b'\. It conflicts/,
    );
    assert.deepEqual([await read('/two/a'), await read('/two/b')], ['old', 'theirs']);
    assert.deepEqual(
      documents.map(each => [each.isDirty, each.getText()]),
      [
        [true, 'new'],
        [true, 'new'],
      ],
    );
  });

  it('writes nothing that was typed after the page was opened', async () => {
    const document = await edit('/typed', 'old', ['old', 'new']);
    const page = await openReview(commands.saveTogether);
    const change = new vscode.WorkspaceEdit();
    change.insert(document.uri, new vscode.Position(0, 3), 'er');
    await vscode.workspace.applyEdit(change);
    await page.apply();
    assert.equal(await read('/typed'), 'old');
    await page.press('Refresh');
    await page.apply();
    assert.equal(await read('/typed'), 'newer');
  });

  it('refuses objects that need a revision each', async () => {
    const messages: string[] = [];
    for (const name of ['a', 'b']) {
      const widget = {
        apiVersion: 'lab.example.com/v1',
        kind: 'Widget',
        metadata: { name, namespace: 'shop', uid: name },
        size: 'old',
      };
      await edit(`/registry/lab.example.com/widgets/shop/${name}`, JSON.stringify(widget), ['old', 'new']);
    }
    scriptDialogs({ information: collectIn(messages) });
    await vscode.commands.executeCommand(commands.saveTogether);
    assert.match(messages.join(), /cannot be saved together\. Kubernetes objects of one resource need a revision each/);
  });

  it('shows the changed fields once before it writes to production, without secrets', async function () {
    const document = await edit(
      '/three',
      '{"max":1,"password":"old-word"}',
      ['1,\n  "password": "old', '2,\n  "password": "new'],
      'production',
    );
    await answering(this, [undefined], async () => document.save());
    assert.match((await read('/three')) ?? '', /old-word/);
    const { dialogs } = await answering(this, ['Save'], async () => document.save());
    assert.match(dialogs[0]?.detail ?? '', /^PRODUCTION: .*\n• max 1 → 2\n• password changed$/);
    assert.deepEqual([dialogs.length, await read('/three')], [1, '{"max":2,"password":"new-word"}']);
  });

  it('asks on any connection if a schema of the settings warns, also right after the edit', async function () {
    const settings = vscode.workspace.getConfiguration('json');
    const schema = { type: 'object', additionalProperties: false, properties: { uri: { type: 'string' } } };
    await settings.update('schemas', [{ fileMatch: ['**/routes/*'], schema }], vscode.ConfigurationTarget.Global);
    try {
      const first = await edit('/routes/1', '{"uri":"/a"}', ['uri', 'urii']);
      await eventually('the language server', () => vscode.languages.getDiagnostics(first.uri).length > 0);
      const document = await edit('/routes/2', '{"uri":"/a"}', ['uri', 'urii']);
      const { dialogs } = await answering(this, ['Keep Editing'], async () => document.save());
      assert.match(dialogs[0]?.detail ?? '', /⚠ line 2: Property urii is not allowed/);
      assert.equal(await read('/routes/2'), '{"uri":"/a"}');
      await answering(this, ['Save Anyway'], async () => document.save());
      assert.equal(await read('/routes/2'), '{"urii":"/a"}');
    } finally {
      await settings.update('schemas', undefined, vscode.ConfigurationTarget.Global);
    }
  });
});
