import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { assertIncludes, eventually } from '#test/support/eventually';
import { answering } from '../scriptedDialogs';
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

describe('saving documents', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  before(async () => {
    cluster = await startTestCluster();
  });
  after(() => cluster?.stop());
  afterEach(closeEditors);

  describe('by hand', () => {
    it('writes in one revision, keeps the lease, and leaves the document clean @packaged', async () => {
      const lease = (await cluster.etcd.etcdctl(['lease', 'grant', '600'])).split(' ')[1] ?? '';
      await cluster.etcd.etcdctl(['put', `--lease=${lease}`, '/save/lease', 'before']);
      const before = await cluster.get('/save/lease');
      const document = await openEditor(uriOf('/save/lease'));
      await typeText(document, 'after it');
      assert.equal(await document.save(), true);
      assert.equal(document.isDirty, false);
      const after = await cluster.get('/save/lease');
      assert.equal(valueText(after), 'after it');
      assert.equal(after?.modRevision, (before?.modRevision ?? 0n) + 1n);
      assert.equal(after?.lease, BigInt(`0x${lease}`));
    });

    it('saves again and again without taking its own writes for those of others', async () => {
      await cluster.put('/save/again', '0');
      const document = await openEditor(uriOf('/save/again'));
      for (const text of ['1', '22', '3', '44', '5']) {
        await typeText(document, text);
        assert.equal(await document.save(), true);
        assert.equal(valueText(await cluster.get('/save/again')), text);
      }
    });

    it('stores what was typed, whatever the settings do to files', async () => {
      const files = vscode.workspace.getConfiguration('files');
      const changes = { insertFinalNewline: true, trimTrailingWhitespace: true, eol: '\r\n' };
      for (const [name, value] of Object.entries(changes)) {
        await files.update(name, value, vscode.ConfigurationTarget.Global);
      }
      try {
        await cluster.put('/save/plain', '5000 ');
        const document = await openEditor(uriOf('/save/plain'));
        await eventually('the language of values', () => assert.equal(document.languageId, 'etcd-value'));
        await typeText(document, '5001 ');
        assert.equal(await document.save(), true);
        assert.equal(valueText(await cluster.get('/save/plain')), '5001 ');
        await typeText(document, 'a\nb');
        assert.equal(await document.save(), true);
        assert.equal(valueText(await cluster.get('/save/plain')), 'a\nb');
      } finally {
        for (const name of Object.keys(changes)) {
          await files.update(name, undefined, vscode.ConfigurationTarget.Global);
        }
      }
    });

    it('writes nothing where nothing was changed', async () => {
      const values = ['same\r\nsame', '\ufeffwith a mark', 'mixed\nline\r\nendings\rhere', '{"a": 1}'];
      for (const [index, value] of values.entries()) {
        const key = `/save/same/${index}`;
        const { revision } = await cluster.put(key, value);
        const document = await openEditor(uriOf(key));
        await vscode.commands.executeCommand('workbench.action.files.save');
        await typeText(document, `${document.getText()}x`);
        await vscode.commands.executeCommand('undo');
        await eventually('the document to be saved', () => !document.isDirty);
        await vscode.commands.executeCommand('workbench.action.files.save');
        assert.equal((await cluster.get(key))?.modRevision, revision, JSON.stringify(value));
      }
    });

    it('writes an earlier text that is undone or typed after a save', async () => {
      for (const [key, value] of [
        ['/save/undone', 'first'],
        ['/save/undone.yaml', 'replicas: 1\n'],
      ] as const) {
        await cluster.put(key, value);
        const document = await openEditor(uriOf(key));
        const save = async (text: string) => {
          assert.equal(document.getText(), text);
          await vscode.commands.executeCommand('workbench.action.files.save');
          assert.equal(document.isDirty, false);
          assert.equal(valueText(await cluster.get(key)), text);
        };
        await typeText(document, `${value}x: 2`);
        await save(`${value}x: 2`);
        await vscode.commands.executeCommand('undo');
        await save(value);
        await vscode.commands.executeCommand('redo');
        await save(`${value}x: 2`);
        await typeText(document, value);
        await save(value);
      }
    });

    it('writes only what the user saves, whatever the settings say about Auto Save', async () => {
      const files = vscode.workspace.getConfiguration('files');
      // In a browser, Auto Save is on by default: without this value, it would disturb the tests that follow.
      const former = files.inspect('autoSave')?.globalValue;
      const saves: vscode.TextDocumentSaveReason[] = [];
      const listening = vscode.workspace.onWillSaveTextDocument(({ reason }) => saves.push(reason));
      await files.update('autoSaveDelay', 1, vscode.ConfigurationTarget.Global);
      await files.update('autoSave', 'afterDelay', vscode.ConfigurationTarget.Global);
      try {
        const { revision } = await cluster.put('/save/auto.yaml', 'a: 1\n');
        const document = await openEditor(uriOf('/save/auto.yaml'));
        await eventually('a language without Auto Save', () => document.languageId === 'etcd-yaml');
        assert.equal(vscode.workspace.getConfiguration('files', document).get('autoSave'), 'off');
        // The user can choose any language.
        await vscode.languages.setTextDocumentLanguage(document, 'yaml');
        await typeText(document, 'a: 2\n');
        await eventually('Auto Save to try', () => assertIncludes(saves, vscode.TextDocumentSaveReason.AfterDelay));
        await typeText(document, 'a: 3\n');
        await files.update('autoSave', 'onFocusChange', vscode.ConfigurationTarget.Global);
        await cluster.put('/save/other', 'b');
        await openEditor(uriOf('/save/other'));
        assert.equal(document.isDirty, true);
        assert.equal((await cluster.get('/save/auto.yaml'))?.modRevision, revision);
        assert.equal(await document.save(), true);
        assert.equal(valueText(await cluster.get('/save/auto.yaml')), 'a: 3\n');
        await openEditor(document.uri);
        await typeText(document, 'a: 4\n');
        // VS Code gives no reason for this save, as when it saves while the window closes.
        await vscode.commands.executeCommand('workbench.action.files.saveWithoutFormatting');
        assert.equal(valueText(await cluster.get('/save/auto.yaml')), 'a: 3\n');
        await vscode.commands.executeCommand('workbench.action.files.saveWithoutFormatting');
        assert.equal(valueText(await cluster.get('/save/auto.yaml')), 'a: 4\n');
      } finally {
        listening.dispose();
        await files.update('autoSave', former, vscode.ConfigurationTarget.Global);
        await files.update('autoSaveDelay', undefined, vscode.ConfigurationTarget.Global);
      }
    });

    it('leaves the line endings of untouched lines alone', async () => {
      await cluster.put('/save/endings', 'one\r\ntwo\nthree\r\n');
      const document = await openEditor(uriOf('/save/endings'));
      const edit = new vscode.WorkspaceEdit();
      edit.replace(document.uri, document.lineAt(1).range, 'zwei');
      await vscode.workspace.applyEdit(edit);
      assert.equal(await document.save(), true);
      assert.match(valueText(await cluster.get('/save/endings')) ?? '', /^one\r\nzwei\r?\nthree\r\n$/);
    });

    it('refuses JSON that no longer is', async () => {
      await cluster.put('/save/json', '{"a": 1}');
      const document = await openEditor(uriOf('/save/json'));
      await typeText(document, '{"a": }');
      assert.equal(await document.save(), false);
      assert.equal(document.isDirty, true);
      assert.equal(valueText(await cluster.get('/save/json')), '{"a": 1}');
      await typeText(document, '{"a": 2}');
      assert.equal(await document.save(), true);
      assert.equal(valueText(await cluster.get('/save/json')), '{"a": 2}');
    });

    it('shows what other hands wrote, once the window writes the key or another extension does', async () => {
      await cluster.put('/save/follow', 'first');
      const document = await openEditor(uriOf('/save/follow'));
      await vscode.workspace.fs.writeFile(document.uri, bytes('second'));
      await eventually('the new value', () => assert.equal(document.getText(), 'second'));
      await typeText(document, 'third!');
      assert.equal(await document.save(), true, 'the text that was read again is the base of the next save');
    });
  });

  describe('conflicts', () => {
    const open = async (key: string, value: string) => {
      await cluster.put(key, value);
      return openEditor(uriOf(key));
    };

    // Typed before somebody else writes: VS Code loads an unchanged document again, soon after it was opened.
    it('asks about a longer value as well, and writes when told to overwrite', async function () {
      const document = await open('/conflict/longer', 'mine');
      await typeText(document, 'mine, edited');
      await cluster.put('/conflict/longer', 'theirs, longer');
      const refused = await answering(this, [undefined], async () => document.save());
      assert.equal(refused.result, false);
      assert.match(refused.dialogs[0]?.detail ?? '', /Overwrite discards the other changes/);
      assert.equal(document.isDirty, true);
      assert.equal(valueText(await cluster.get('/conflict/longer')), 'theirs, longer');
      const { result } = await answering(this, ['Overwrite'], async () => document.save());
      assert.equal(result, true);
      assert.equal(valueText(await cluster.get('/conflict/longer')), 'mine, edited');
    });

    it('refuses a save over a value of the same length', async () => {
      const document = await open('/conflict/same', 'mine');
      await typeText(document, 'edit');
      await cluster.put('/conflict/same', 'them');
      assert.equal(await document.save(), false);
      assert.equal(document.isDirty, true);
      assert.equal(valueText(await cluster.get('/conflict/same')), 'them');
    });

    it('does not take a look at the newer value for having loaded it', async () => {
      const document = await open('/conflict/peek', 'mine');
      await typeText(document, 'edit');
      await cluster.put('/conflict/peek', 'them');
      await eventually("the other client's value", async () =>
        assert.equal(Buffer.from(await vscode.workspace.fs.readFile(document.uri)).toString(), 'them'),
      );
      assert.equal(await document.save(), false);
      assert.equal(valueText(await cluster.get('/conflict/peek')), 'them');
    });

    it('saves after the newer value was loaded', async () => {
      const document = await open('/conflict/revert', 'mine');
      await typeText(document, 'edit');
      await cluster.put('/conflict/revert', 'them');
      assert.equal(await document.save(), false);
      await vscode.commands.executeCommand('workbench.action.files.revert');
      await eventually('the reloaded value', () => {
        assert.equal(document.getText(), 'them');
        assert.equal(document.isDirty, false);
      });
      await typeText(document, 'both');
      assert.equal(await document.save(), true);
      assert.equal(valueText(await cluster.get('/conflict/revert')), 'both');
    });

    it('asks about a value of the same length, names both revisions, and writes nothing when the dialog is closed', async function () {
      const document = await open('/conflict/ask', 'mine');
      const base = (await cluster.get('/conflict/ask'))?.modRevision;
      await typeText(document, 'edit');
      const { revision } = await cluster.put('/conflict/ask', 'them');
      const { result, dialogs } = await answering(this, [undefined], async () => document.save());
      assert.equal(result, false);
      assert.equal(dialogs.length, 1);
      assert.match(dialogs[0]?.message ?? '', new RegExp(`'/conflict/ask' .*revision ${revision}, .*revision ${base}`));
      assert.match(dialogs[0]?.detail ?? '', /Writable/);
      assert.equal(valueText(await cluster.get('/conflict/ask')), 'them');
      assert.equal(document.isDirty, true);
    });

    it('overwrites when that is chosen, and asks once more when the key changed again meanwhile', async function () {
      const document = await open('/conflict/overwrite', 'mine');
      await typeText(document, 'edit');
      await cluster.put('/conflict/overwrite', 'them');
      const { result } = await answering(this, ['Overwrite'], async () => document.save());
      assert.equal(result, true);
      assert.equal(valueText(await cluster.get('/conflict/overwrite')), 'edit');
      await typeText(document, 'next');
      assert.equal(await document.save(), true, 'what was overwritten is the new base');
    });

    it('compares with the newer value when that is chosen', async function () {
      const document = await open('/conflict/compare', 'mine');
      await typeText(document, 'edit');
      await cluster.put('/conflict/compare', 'them');
      const { result } = await answering(this, ['Compare'], async () => document.save());
      assert.equal(result, false);
      const activeInput = () => vscode.window.tabGroups.activeTabGroup.activeTab?.input;
      await eventually('the diff', () => activeInput() instanceof vscode.TabInputTextDiff);
      const input = activeInput();
      assert.ok(input instanceof vscode.TabInputTextDiff);
      assert.match(input.original.query, /^revision=\d+$/);
      assert.equal(input.modified.toString(), document.uri.toString());
      const original = await vscode.workspace.openTextDocument(input.original);
      assert.equal(original.getText(), 'them');
      assert.equal(document.getText(), 'edit');
      assert.equal(valueText(await cluster.get('/conflict/compare')), 'them');
    });

    it('reloads when that is chosen', async function () {
      const document = await open('/conflict/reload', 'mine');
      await typeText(document, 'edit');
      await cluster.put('/conflict/reload', 'them');
      const { result } = await answering(this, ['Reload'], async () => document.save());
      assert.equal(result, false);
      await eventually('the reloaded value', () => {
        assert.equal(document.getText(), 'them');
        assert.equal(document.isDirty, false);
      });
      assert.equal(valueText(await cluster.get('/conflict/reload')), 'them');
    });

    it('does not create a deleted key again by itself', async () => {
      const document = await open('/conflict/deleted', 'mine');
      await typeText(document, 'edit');
      await cluster.store.delete(bytes('/conflict/deleted'));
      assert.equal(await document.save(), false);
      assert.equal(await cluster.get('/conflict/deleted'), undefined);
      assert.equal(document.isDirty, true);
    });

    it('creates a deleted key again when that is chosen, also below a key and where nothing else is', async function () {
      await cluster.put('/lonely', 'a key above');
      const document = await open('/lonely/deep/deleted', 'mine');
      await typeText(document, 'edit');
      await cluster.store.delete(bytes('/lonely/deep/deleted'));
      const { result, dialogs } = await answering(this, ['Create Again'], async () => document.save());
      assert.equal(result, true);
      assert.match(dialogs[0]?.message ?? '', /deleted/);
      assert.equal(valueText(await cluster.get('/lonely/deep/deleted')), 'edit');
    });

    describe('of plain JSON', () => {
      const stored = (host: string, port: number, tags = '1.0') =>
        `{"host": "${host}", "port": ${port}, "tags": [${tags}]}\n`;
      const editPort = async (key: string) => {
        await cluster.put(key, stored('a', 1));
        const document = await openEditor(uriOf(key));
        await typeText(document, document.getText().replace('"port": 1', '"port": 2'));
        return document;
      };

      it('merges different fields without a question, and shows the result', async () => {
        const document = await editPort('/json/merged');
        await cluster.put('/json/merged', stored('b', 1));
        assert.equal(await document.save(), true);
        assert.equal(valueText(await cluster.get('/json/merged')), stored('b', 2));
        await eventually('the merged text', () => assert.match(document.getText(), /"host": "b",\n {2}"port": 2,/));
      });

      it('merges although another extension looks at the file during the save', async () => {
        const document = await editPort('/json/looked-at');
        await cluster.put('/json/looked-at', stored('longer', 1));
        const listener = vscode.workspace.onWillSaveTextDocument(event => {
          event.waitUntil(Promise.all(Array.from({ length: 10 }, () => vscode.workspace.fs.stat(document.uri))));
        });
        try {
          assert.equal(await document.save(), true);
        } finally {
          listener.dispose();
        }
        assert.equal(valueText(await cluster.get('/json/looked-at')), stored('longer', 2));
      });

      it('merges although the key was written between the stat and the read of a reload', async function () {
        this.timeout(180_000);
        // Each round is a race: the user types just after the first reload of a burst of writes.
        for (let round = 0; round < 15; round++) {
          const key = `/json/burst/${round}`;
          await cluster.put(key, stored('a', 1));
          const document = await openEditor(uriOf(key));
          const opened = document.version;
          for (let length = 2; document.version === opened; length++) {
            await cluster.put(key, stored('a'.repeat(length), 1));
          }
          // VS Code refuses an edit that crosses a reload.
          await eventually('the edit', () => typeText(document, document.getText().replace('"port": 1', '"port": 2')));
          assert.equal(await document.save(), true, `round ${round}`);
          assertIncludes(valueText(await cluster.get(key)) ?? '', '"port": 2');
        }
      });

      it('names a list that both have changed', async function () {
        const document = await editPort('/json/list');
        await typeText(document, document.getText().replace('1.0', '1.0, 2'));
        await cluster.put('/json/list', stored('b', 1, '0, 1.0'));
        const { dialogs } = await answering(this, ['Apply My Changes'], async () => document.save());
        assert.match(dialogs[0]?.detail ?? '', /Changed by both: tags\n/);
        assert.equal(valueText(await cluster.get('/json/list')), stored('b', 2, '1.0, 2'));
      });

      it('asks if the key was deleted and created again', async function () {
        const document = await editPort('/json/replaced');
        await cluster.store.delete(bytes('/json/replaced'));
        await cluster.put('/json/replaced', stored('b', 1));
        const { dialogs } = await answering(this, ['Apply My Changes'], async () => document.save());
        assert.match(dialogs[0]?.message ?? '', /deleted and created again/);
        assert.match(dialogs[0]?.detail ?? '', /You changed: port\n/);
        assert.equal(valueText(await cluster.get('/json/replaced')), stored('b', 2));
      });

      it('creates a deleted key again in its former style', async function () {
        const document = await editPort('/json/deleted');
        await cluster.store.delete(bytes('/json/deleted'));
        await answering(this, ['Create Again'], async () => document.save());
        assert.equal(valueText(await cluster.get('/json/deleted')), stored('a', 2));
      });

      it('reverts to the formatted text, also of a packed value', async () => {
        for (const [index, value] of [stored('a', 1), btoa(stored('a', 1))].entries()) {
          await cluster.put(`/json/reverted${index}`, value);
          const document = await openEditor(uriOf(`/json/reverted${index}`));
          const text = document.getText();
          await typeText(document, '{}');
          await vscode.commands.executeCommand('workbench.action.files.revert');
          await eventually('the formatted text', () => assert.equal(document.getText(), text));
        }
      });
    });

    it('says that a key is created again without its lease', async function () {
      const createAgain = async (key: string, remove: (lease: string) => Promise<unknown>) => {
        const lease = (await cluster.etcd.etcdctl(['lease', 'grant', '600'])).split(' ')[1] ?? '';
        await cluster.etcd.etcdctl(['put', `--lease=${lease}`, key, 'locked']);
        const document = await openEditor(uriOf(key));
        await typeText(document, 'edit');
        await remove(lease);
        const { result, dialogs } = await answering(this, ['Create Again'], async () => document.save());
        assert.equal(result, true);
        assert.equal((await cluster.get(key))?.lease, 0n);
        return dialogs[0]?.message ?? '';
      };
      const expired = await createAgain('/conflict/expired', lease => cluster.etcd.etcdctl(['lease', 'revoke', lease]));
      assert.match(expired, /It had a lease, which has ended\. The new key will have none\.$/);
      const deleted = await createAgain('/conflict/leased', () => cluster.store.delete(bytes('/conflict/leased')));
      assert.match(deleted, /It had a lease\. The new key will have none\.$/);
    });

    it('takes the value of somebody who wrote the same for saved', async () => {
      const document = await open('/conflict/equal', 'mine');
      await typeText(document, 'same idea');
      const { revision } = await cluster.put('/conflict/equal', 'same idea');
      assert.equal(await document.save(), true);
      assert.equal((await cluster.get('/conflict/equal'))?.modRevision, revision);
    });

    it('asks before an earlier text that is undone after a save replaces a newer value', async function () {
      const document = await open('/conflict/undone', 'mine');
      await typeText(document, 'edit');
      assert.equal(await document.save(), true);
      await vscode.commands.executeCommand('undo');
      await eventually('an unsaved change', () => document.isDirty);
      await cluster.put('/conflict/undone', 'them');
      const { result, dialogs } = await answering(this, [undefined], async () => document.save());
      assert.equal(result, false);
      assert.equal(dialogs.length, 1);
      assert.equal(valueText(await cluster.get('/conflict/undone')), 'them');
      assert.equal(document.getText(), 'mine');
      assert.equal(document.isDirty, true);
    });

    it('asks also if the text that was opened is typed again', async function () {
      const document = await open('/conflict/typed', 'mine');
      await typeText(document, 'edit');
      await typeText(document, 'mine');
      await eventually('an unsaved change', () => document.isDirty);
      await cluster.put('/conflict/typed', 'them');
      const { result } = await answering(this, ['Overwrite'], async () => document.save());
      assert.equal(result, true);
      assert.equal(valueText(await cluster.get('/conflict/typed')), 'mine');
    });

    it('does not undo the work of others by saving an unchanged document', async () => {
      const document = await open('/conflict/untouched', 'mine');
      const { revision } = await cluster.put('/conflict/untouched', 'them');
      await vscode.commands.executeCommand('workbench.action.files.save');
      assert.equal((await cluster.get('/conflict/untouched'))?.modRevision, revision);
      await eventually("the other client's value", () => assert.equal(document.getText(), 'them'));
    });

    it('does not put back an earlier value by a save while VS Code reads the newer one', async function () {
      this.timeout(180_000);
      // VS Code reads it within some 150 ms of the event; one of these saves comes right then.
      for (let delay = 0; delay < 160; delay += 10) {
        const key = `/conflict/overtaken/${delay}`;
        const document = await open(key, 'mine');
        await vscode.workspace.fs.writeFile(document.uri, bytes('them'));
        await sleep(delay);
        await vscode.commands.executeCommand('workbench.action.files.save');
        await eventually("the other client's value", () => assert.equal(document.getText(), 'them'));
        assert.equal(valueText(await cluster.get(key)), 'them', `after ${delay} ms`);
      }
    });
  });

  describe('deleted keys', () => {
    const isShown = (uri: vscode.Uri) =>
      vscode.window.tabGroups.all.some(({ tabs }) =>
        tabs.some(({ input }) => input instanceof vscode.TabInputText && input.uri.toString() === uri.toString()),
      );

    it('close with their key', async function () {
      await cluster.put('/gone/key', 'here');
      const { uri } = await openEditor(uriOf('/gone/key'));
      assert.equal(isShown(uri), true);
      await answering(this, ['Delete Key'], async () => vscode.commands.executeCommand(commands.deleteKey, uri));
      await eventually('the editor to close', () => !isShown(uri));
    });

    it('stay open where they have unsaved changes, and can be saved again', async function () {
      await cluster.put('/gone/unsaved', 'here');
      const document = await openEditor(uriOf('/gone/unsaved'));
      await typeText(document, 'unsaved work');
      await answering(this, ['Delete Key'], async () =>
        vscode.commands.executeCommand(commands.deleteKey, document.uri),
      );
      assert.equal(await cluster.get('/gone/unsaved'), undefined);
      const { result } = await answering(this, ['Create Again'], async () => document.save());
      assert.equal(result, true);
      assert.equal(isShown(document.uri), true);
      assert.equal(valueText(await cluster.get('/gone/unsaved')), 'unsaved work');
    });
  });
});
