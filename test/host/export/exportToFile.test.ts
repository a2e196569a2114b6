import assert from 'node:assert/strict';
import { access, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import { notWrittenSentence } from '#report/notWrittenSentence';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { answering, scriptDialogs } from '../scriptedDialogs';
import { startTestCluster, type TestCluster } from '../testCluster';

describe('exporting keys to a file', function () {
  this.timeout(60_000);
  let cluster: TestCluster;
  let folder: string;

  before(async () => {
    cluster = await startTestCluster();
    folder = temporaryFolder();
    await cluster.put('/kept/a', 'value');
    await cluster.put(bytesFromText('/kept/b\0c'), 'value');
  });
  after(async () => {
    await cluster?.stop();
  });

  /** Exports the directory `/kept/`, or what is selected, and returns the first message. */
  const exportTo = (path: string, format: string, fromPalette = false, prefix = '/kept/') =>
    new Promise<string>((resolve, reject) => {
      const show = async (message: string) => resolve(message);
      scriptDialogs({
        error: show,
        information: show,
        warning: show,
        pick: async (items: readonly vscode.QuickPickItem[]) => items.find(({ label }) => label === format),
        save: path,
      });
      const row = { connectionId: 'writable', prefix: bytesFromText(prefix) };
      const passed = fromPalette ? [] : [row, [row]];
      vscode.commands.executeCommand(commands.exportKeys, ...passed).then(undefined, reject);
    });

  it('says which keys a script does not write', async () => {
    const file = join(folder, 'keys.sh');
    assert.equal(
      await exportTo(file, 'Script'),
      'Exported 1 key. Not exported, because no shell can pass their zero bytes: 1 key. Run this script with bash. It cannot be imported: for that, export JSON Lines.',
    );
    assert.equal((await readFile(file, 'utf8')).match(/etcdctl put/g)?.length, 1);
  });

  it('exports the selected rows if it is called from the Command Palette', async () => {
    for (const name of ['/kept/a', '/more/a', '/other/a']) {
      await cluster.put(name, 'value');
    }
    await vscode.commands.executeCommand(commands.refreshAll);
    await vscode.commands.executeCommand(commands.revealInTree, {
      connectionId: 'writable',
      prefix: bytesFromText('/more/'),
    });
    const exported = async (file: string) => {
      await exportTo(join(folder, file), 'JSON Lines', true);
      const lines = (await readFile(join(folder, file), 'utf8')).trim().split('\n');
      return lines.map(line => JSON.parse(line).key);
    };
    assert.deepEqual(await exported('one.jsonl'), ['/more/a']);
    await vscode.commands.executeCommand('list.collapse');
    await vscode.commands.executeCommand('list.expandSelectionDown');
    // VS Code reports a selection some time after the command that changed it.
    await eventually('both rows to be selected', async () => {
      await vscode.commands.executeCommand(commands.copyKey);
      return (await vscode.env.clipboard.readText()) === '/more/\n/other/';
    });
    assert.deepEqual(await exported('two.jsonl'), ['/more/a', '/other/a']);
  });

  it('leaves a file alone if there are no keys, or if it is of a different kind', async () => {
    const file = join(folder, 'kept.jsonl');
    await exportTo(file, 'JSON Lines');
    const before = await readFile(file, 'utf8');
    assert.match(await exportTo(file, 'JSON Lines', false, '/none/'), /^There are no keys to export/);
    assert.match(await exportTo(file, 'YAML'), /is an export of keys in JSON Lines/);
    assert.equal(await readFile(file, 'utf8'), before);
  });

  it('is imported without its end only after a question', async function () {
    const file = join(folder, 'cut.jsonl');
    await writeFile(file, '{"key":"/cut/a","value":"on","exportVersion":2}\n');
    const importWith = (...answers: readonly (string | undefined)[]) =>
      answering(this, answers, async () => {
        scriptDialogs({ open: file, information: async () => undefined });
        await vscode.commands.executeCommand(commands.importKeys, { connectionId: 'writable' });
        return cluster.etcd.etcdctl(['get', '/cut/a', '--print-value-only']);
      });
    const declined = await importWith(undefined);
    assert.match(declined.dialogs[0]?.detail ?? '', /has the beginning of an export, but not its end/);
    assert.equal(declined.result.trim(), '');
    assert.equal((await importWith('Use Partial File', 'Import')).result.trim(), 'on');
  });

  it('says why nothing was written', async () => {
    const file = join(folder, 'file');
    await writeFile(file, '');
    assert.match(
      await exportTo(folder, 'Folder'),
      /has files that are not from an export\. Choose a new or an empty folder\.$/,
    );
    for (const format of ['Folder', 'YAML']) {
      assert.match(await exportTo(join(file, 'keys'), format), /cannot be written \(ENOTDIR\)\.$/);
    }
    await access(file);
    // The user that runs the tests can be root, who can write everywhere.
    assert.equal(
      notWrittenSentence('/etc/keys', Object.assign(new Error(), { code: 'EACCES' })),
      'The current user has no permission to write /etc/keys. Choose a different folder.',
    );
  });
});
