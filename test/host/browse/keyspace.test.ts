/**
 * VS Code shows no tests the rows of a tree. What is selected can be told all the same: a copy without a row copies the
 * selected one. The rows themselves are looked at in test/unit/browse and in the journeys of test/e2e.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import * as vscode from 'vscode';
import { bytesFromText, concatBytes } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { commands } from '#manifest/commands';
import { settings } from '#manifest/ids';
import { eventually } from '#test/support/eventually';
import { keyItem } from '#vscode/browse/levelItem';
import type { TreeNode } from '#vscode/browse/treeNode';
import { focusedRow } from '#vscode/shared/targets/focusedRow';
import { targetFromUri, uriFromKey } from '#vscode/shared/targets/keyUri';
import { acceptUntilEnd } from '../connections/quickInput';
import { answering } from '../scriptedDialogs';
import { openEditor, startTestCluster, type TestCluster, uriOf } from '../testCluster';

const connectionId = 'writable';

function bytesOf(key: string | Uint8Array): Uint8Array {
  return typeof key === 'string' ? bytesFromText(key) : key;
}

async function clipboardAfter(command: string, ...args: readonly unknown[]): Promise<string> {
  await vscode.env.clipboard.writeText('nothing was copied');
  await vscode.commands.executeCommand(command, ...args);
  return vscode.env.clipboard.readText();
}

/** The exact key, or prefix, of the selected row. */
function selected(): Promise<string> {
  return clipboardAfter(commands.copyKey);
}

async function reveal(key: string | Uint8Array): Promise<string> {
  await vscode.commands.executeCommand(commands.revealInTree, { connectionId, key: bytesOf(key) });
  return selected();
}

describe('keyspace', function () {
  this.timeout(60_000);
  let cluster: TestCluster;

  const put = (...keys: readonly (string | Uint8Array)[]) =>
    Promise.all(keys.map(key => cluster.store.put(bytesOf(key), bytesFromText('value'))));

  before(async () => {
    cluster = await startTestCluster();
    await put('/registry/pods/default/web', '/registry/secrets/kube-system/token', 'compact_rev_key');
    await vscode.commands.executeCommand(commands.refreshAll);
  });
  after(() => cluster?.stop());

  it('reveals a key level by level, in a view that was never opened', async () => {
    assert.equal(await reveal('/registry/secrets/kube-system/token'), '/registry/secrets/kube-system/token');
    assert.equal(await clipboardAfter(commands.copyName), 'token');
    assert.equal(await reveal('compact_rev_key'), 'compact_rev_key');
  });

  it('reveals a directory, and copies it with its delimiter', async () => {
    const prefix = bytesFromText('/registry/secrets/');
    await vscode.commands.executeCommand(commands.revealInTree, { connectionId, prefix });
    assert.equal(await selected(), '/registry/secrets/');
    assert.equal(await clipboardAfter(commands.copyName), 'secrets');
  });

  it('reveals the key of the active editor @packaged', async () => {
    await openEditor(uriOf('/registry/pods/default/web'));
    await vscode.commands.executeCommand(commands.revealInTree);
    assert.equal(await selected(), '/registry/pods/default/web');
  });

  it('selects the nearest row of a key that is not there', async () => {
    assert.equal(await reveal('/registry/pods/default/nobody'), '/registry/pods/default/');
  });

  it('reveals what another client wrote after the level was loaded', async () => {
    assert.equal(await reveal('/registry/pods/default/web'), '/registry/pods/default/web');
    await put('/registry/pods/default/later', '/registry/pods/new/later');
    assert.equal(await reveal('/registry/pods/default/later'), '/registry/pods/default/later');
    assert.equal(await reveal('/registry/pods/new/later'), '/registry/pods/new/later');
  });

  it('keeps the selected row while the tree is listed again', async () => {
    const key = '/registry/pods/default/web';
    assert.equal(await reveal(key), key);
    for (let refreshes = 0; refreshes < 5; refreshes++) {
      await vscode.commands.executeCommand(commands.refreshAll);
      for (let copies = 0; copies < 4; copies++) {
        assert.equal(await selected(), key);
      }
    }
  });

  it('follows what this window creates and deletes', async function () {
    await put('/application/web');
    await vscode.commands.executeCommand(commands.refreshAll);
    assert.equal(await reveal('/application/web'), '/application/web');
    await vscode.workspace.fs.writeFile(uriOf('/application/own'), bytesFromText('text'));
    await eventually('the row of the key', async () =>
      assert.equal(await reveal('/application/own'), '/application/own'),
    );
    await answering(this, ['Delete Key'], async () =>
      vscode.commands.executeCommand(commands.deleteKey, uriOf('/application/own')),
    );
    await eventually('the row of the directory', async () =>
      assert.equal(await reveal('/application/own'), '/application/'),
    );
  });

  it('tells awkward keys apart, and copies those that are no text as they are spelled', async () => {
    const binary = Uint8Array.of(0xff, 0x00, 0x2f, 0x80);
    await put('/odd', '/odd/', '/odd//x', '/odd/x', 'odd', binary, concatBytes(binary, bytesFromText('/')));
    await vscode.commands.executeCommand(commands.refreshAll);
    for (const key of ['/odd', '/odd/', '/odd//x', '/odd/x', 'odd']) {
      assert.equal(await reveal(key), key);
    }
    assert.equal(await reveal(binary), '\\xff\\x00/\\x80');
    assert.equal(await reveal(concatBytes(binary, bytesFromText('/'))), '\\xff\\x00/\\x80/');
  });

  it('opens no key whose URI would block the window, but copies and deletes it', async function () {
    const key = bytesFromText(`/long/${'x'.repeat(400_000)}`);
    await put(key);
    await vscode.commands.executeCommand(commands.refreshAll);
    const node = { kind: 'key', connectionId, key, name: 'x'.repeat(400_000) } as const;
    assert.equal(keyItem(node, { isWritable: true, isLive: true }, registryPrefixes).command, undefined);
    assert.throws(() => uriFromKey(node), { code: 'key.tooLong' });
    assert.equal((await reveal(key)).length, key.length);
    await answering(this, ['Delete Key'], async () => vscode.commands.executeCommand(commands.deleteKey, node));
    assert.equal(await cluster.get(key), undefined);
  });

  it('reveals a key however many siblings are before it', async () => {
    const section = vscode.workspace.getConfiguration(settings.section);
    await section.update(settings.pageSize, 10, vscode.ConfigurationTarget.Global);
    try {
      await put(...Array.from({ length: 400 }, (_, index) => `/many/${String(index).padStart(3, '0')}`));
      await vscode.commands.executeCommand(commands.refreshAll);
      assert.equal(await reveal('/many/123'), '/many/123');
      assert.equal(await reveal('/many/399'), '/many/399');
      assert.equal(await reveal('/many/005'), '/many/005');
    } finally {
      await section.update(settings.pageSize, undefined, vscode.ConfigurationTarget.Global);
    }
  });

  it('goes to a key by opening it, and to a directory by selecting it @packaged', async () => {
    const key = bytesFromText('/registry/secrets/kube-system/token');
    await acceptUntilEnd(vscode.commands.executeCommand(commands.searchKeys, { connectionId, query: keyText(key) }));
    await eventually('the editor of the key', () => {
      const input = vscode.window.tabGroups.activeTabGroup.activeTab?.input;
      return (
        input instanceof vscode.TabInputText &&
        Buffer.from(targetFromUri(input.uri).key).equals(key) &&
        targetFromUri(input.uri).connectionId === connectionId
      );
    });
    const prefix = bytesFromText('/registry/pods/');
    await acceptUntilEnd(vscode.commands.executeCommand(commands.searchKeys, { connectionId, query: keyText(prefix) }));
    assert.equal(await selected(), '/registry/pods/');
  });

  it('finds the row that has the focus, whether it is selected or not', async () => {
    await put('/focus/a', '/focus/b');
    assert.equal(await reveal('/focus/a'), '/focus/a');
    const focused = () => clipboardAfter(commands.copyKey, 'focused');
    assert.equal(await focused(), '/focus/a');
    await vscode.commands.executeCommand('list.focusDown');
    assert.equal(await selected(), '/focus/a');
    assert.equal(await focused(), '/focus/b');
    assert.equal(await selected(), '/focus/b');
  });

  it('finds the row that has the focus, not the selected one, while rows are requested again', async () => {
    const [chosen, focused] = ['chosen', 'focused'].map(
      (name): TreeNode => ({ kind: 'key', connectionId, key: bytesOf(name), name }),
    );
    // What VS Code reports before and after each change of the selection. At first, it lacks the selected row.
    const selections = [[], [chosen, focused], [chosen], [chosen], [chosen, focused], [chosen]];
    const tree = {
      get selection() {
        return selections.shift() ?? [];
      },
      onDidChangeSelection: (report: () => void) => {
        const timer = setTimeout(report);
        return { dispose: () => clearTimeout(timer) };
      },
    };
    assert.equal(await focusedRow(tree), focused);
  });

  it('stays disconnected, although VS Code was about to request rows', async () => {
    const key = '/registry/pods/default/last';
    await put(key);
    for (const delay of [0, 2, 5, 10, 20]) {
      await reveal(key);
      // VS Code acts on a change at once only after a pause.
      await sleep(500);
      await vscode.commands.executeCommand(commands.refresh);
      await sleep(delay);
      await vscode.commands.executeCommand(commands.disconnect, { connectionId });
      await sleep(500);
      const folder = vscode.Uri.parse(`etcd://${connectionId}/`);
      await assert.rejects(async () => vscode.workspace.fs.readDirectory(folder), /Connect to/, `after ${delay} ms`);
    }
  });

  it('lists anew after a disconnect', async () => {
    await vscode.commands.executeCommand(commands.disconnect, { connectionId });
    await put('/registry/pods/default/meanwhile');
    assert.equal(await reveal('/registry/pods/default/meanwhile'), '/registry/pods/default/meanwhile');
  });
});
