/**
 * Names from a cluster that VS Code would render as links that run commands, or as icons, in every place that shows
 * them. The window's own dialogs are replaced by ones that write down what they would render and answer nothing.
 */

import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import * as vscode from 'vscode';
import { detailTexts } from '#capabilities/keys/shared/objectDetailTexts';
import { bytesFromText } from '#core/base/bytes';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { describeChange } from '#core/values/describeChange';
import { commandList } from '#manifest/commandList';
import { type CommandName, commands } from '#manifest/commands';
import { changeWords } from '#report/changeWords';
import { assertSome, eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';
import { snapshotEntry } from '#vscode/backups/snapshotEntry';
import {
  createInputBox,
  createQuickPick,
  StatusBarEntry,
  showInputBox,
  showQuickPick,
} from '#vscode/shared/dialogs/dialogs';
import { uriFromKey } from '#vscode/shared/targets/keyUri';
import { replaceInWindow } from '../scriptedDialogs';
import { closeEditors, openEditor, startTestCluster, type TestCluster } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const link = '[open](command:workbench.action.terminal.new)';
const icon = '$(flame)';
const hostile = `${link}${icon}`;
const isLink = /\]\(/;
const isIcon = /(?<!\\)\$\(/;

interface Rendered {
  readonly text: string;
  readonly renders: 'links' | 'icons';
}

/**
 * Everything that `task` shows in messages, progress, inputs and picks, all of which are closed at once.
 * @param progressShown Called when progress is shown.
 */
async function renderedBy(task: () => Promise<unknown>, progressShown?: () => void): Promise<readonly Rendered[]> {
  const rendered: Rendered[] = [];
  const note = (renders: Rendered['renders'], ...texts: readonly unknown[]) => {
    rendered.push(...texts.filter(text => typeof text === 'string').map(text => ({ text, renders })));
  };
  const { createQuickPick, createInputBox } = vscode.window;
  const message = async (text: string, options?: vscode.MessageOptions | string) =>
    note('links', text, typeof options === 'object' ? options.detail : undefined);
  const picks: vscode.QuickPick<vscode.QuickPickItem>[] = [];
  const noteItems = (items: readonly vscode.QuickPickItem[]) => {
    for (const { label, description, detail } of items) {
      note('icons', label, description, detail);
    }
  };
  const replaced = {
    showInformationMessage: message,
    showWarningMessage: message,
    showErrorMessage: message,
    showInputBox: async (options: vscode.InputBoxOptions) => {
      const texts = [options.prompt, await options.validateInput?.(`${hostile}\\x`)];
      note('links', ...texts);
      note('icons', ...texts);
    },
    showQuickPick: async (items: readonly vscode.QuickPickItem[]) => noteItems(items),
    setStatusBarMessage: (text: string) => note('icons', text),
    withProgress: (options: vscode.ProgressOptions, job: Parameters<typeof vscode.window.withProgress>[1]) => {
      note('links', options.title);
      progressShown?.();
      const report = (step: { readonly message?: string }) => note('links', step.message);
      return job({ report }, new vscode.CancellationTokenSource().token);
    },
    createQuickPick: () => {
      const pick = closedAtOnce(createQuickPick());
      picks.push(pick);
      return pick;
    },
    createInputBox: () => closedAtOnce(createInputBox()),
    showOpenDialog: async () => undefined,
    showSaveDialog: async () => undefined,
  };
  const endScript = replaceInWindow(replaced);
  try {
    await task();
    for (const pick of picks) {
      noteItems(pick.items);
    }
  } finally {
    endScript();
  }
  return rendered;
}

function assertInert(rendered: readonly Rendered[]): void {
  for (const { text, renders } of rendered) {
    assert.doesNotMatch(text, renders === 'links' ? isLink : isIcon);
  }
  // VS Code names a document by its path, in messages of its own.
  for (const { uri } of vscode.workspace.textDocuments) {
    assert.doesNotMatch(uri.toString(true), isLink);
  }
}

/** An input that closes when the command shows it, as if the user pressed Escape. */
function closedAtOnce<T extends vscode.QuickInput>(input: T): T {
  const { show } = input;
  input.show = () => {
    show.call(input);
    input.hide();
  };
  return input;
}

describe('hostile names', function () {
  this.timeout(120_000);
  let cluster: TestCluster;
  let proxy: TcpProxy;
  const key = bytesFromText(`/${hostile}/${hostile}`);
  const target = { connectionId: 'hostile', key };
  const prefix = { connectionId: 'hostile', prefix: bytesFromText(`/${hostile}/`) };

  before(async function () {
    if (process.env.ETCDSCOPE_HOST_EXTENSION === 'packaged') {
      skip(this, 'what dialogs render can only be read of an extension under development');
    }
    cluster = await startTestCluster();
    const { endpoints } = cluster.etcd;
    proxy = await startTcpProxy(cluster.etcd.members[0]?.port ?? 0);
    await setConnections([
      { id: 'hostile', name: hostile, endpoints },
      { id: 'slow', name: hostile, endpoints: [`http://127.0.0.1:${proxy.port}`] },
    ]);
    await untilConnected('hostile');
    await untilConnected('slow');
  });
  after(async () => {
    await cluster?.stop();
    await proxy?.close();
  });
  beforeEach(() => cluster.put(key, '{"a":1}'));
  afterEach(() => closeEditors());

  describe('run no command from what is shown by', () => {
    // Removing the connection or closing it would leave nothing to name. Grouping replaces the row with the focus.
    // The sample would stay open in later tests.
    const left: readonly string[] = [
      commands.removeConnection,
      commands.disconnect,
      commands.groupByNamespace,
      commands.openSample,
    ];
    const tried = (Object.keys(commandList) as CommandName[])
      .map(name => commands[name])
      .filter(id => !left.includes(id));
    let ended = 0;
    let named = 0;
    // For the commands that are about the row with the focus.
    before(async () => vscode.commands.executeCommand(commands.revealInTree, target));
    for (const command of tried) {
      it(command, async () => {
        // Without a key, Dismiss looks for the focus among the results of a search, and there are none.
        // Each measurement of the load takes five seconds.
        const others =
          command === commands.dismissResult || command === commands.measureLoad
            ? []
            : [prefix, { connectionId: 'hostile' }];
        for (const row of [target, ...others]) {
          const rendered = await renderedBy(async () => vscode.commands.executeCommand(command, row));
          assertInert(rendered);
          named += rendered.filter(({ text }) => text.includes('command:')).length;
        }
        ended++;
      });
    }
    // Otherwise nothing was tested.
    after(() => assert.ok(named > 5 || ended < tried.length, `only ${named} texts named the key or the connection`));
  });

  it('run no command from the progress of what takes long', async () => {
    proxy.stall();
    const open = async () => vscode.commands.executeCommand(commands.whatChanged, { connectionId: 'slow', key });
    const rendered = await renderedBy(open, () => proxy.resume());
    assert.match(rendered[0]?.text ?? '', /writes of .*command:/);
    assertInert(rendered);
  });

  it('run no command from the name of a snapshot file', async function () {
    skipOnWindows(this, 'Windows has no colons in the names of files');
    const directory = temporaryFolder();
    const path = join(directory, `${hostile}.db`);
    const target = { connectionId: snapshotEntry(path, []).id };
    const open = async () => vscode.commands.executeCommand(commands.openSnapshot, vscode.Uri.file(path));
    try {
      await writeFile(path, 'no database');
      const refused = await renderedBy(open);
      assert.ok(refused.some(({ text }) => text.includes('command:')));
      assertInert(refused);
      const packed = await readFile(join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz'));
      await writeFile(path, gunzipSync(packed));
      assertInert(await renderedBy(open));
      const rendered = await renderedBy(async () =>
        vscode.commands.executeCommand(commands.showSnapshotStatus, target),
      );
      await eventually('the tab of the file', () =>
        assertSome(vscode.window.tabGroups.all, ({ tabs }) => tabs.some(({ label }) => label.includes('command:'))),
      );
      assertInert(rendered);
    } finally {
      await vscode.commands.executeCommand(commands.closeSnapshot, target);
    }
  });

  it('run no command from what VS Code itself says of a file', async () => {
    const name = bytesFromText('/registry/configmaps/default/names');
    const text = (data: string) =>
      `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: names\n  namespace: default\ndata:\n  ${data}\n`;
    await cluster.put(name, JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', data: { [link]: 'a' } }));
    const uri = uriFromKey({ connectionId: 'hostile', key: name });
    await openEditor(uri);
    const saving = vscode.workspace.fs.writeFile(uri, Buffer.from(text(`"${link}": 5`)));
    await assert.rejects(Promise.resolve(saving), (error: Error) => {
      assert.match(error.message, /command:/);
      assert.doesNotMatch(error.message, isLink);
      return true;
    });
    // VS Code names a file by its path, with the percent-encoding of the URI undone.
    assert.doesNotMatch(uriFromKey(target).toString(true), isLink);
  });

  it('are quoted where they could pass for what etcdscope says', () => {
    const value = (kind: string) => bytesFromText(JSON.stringify({ kind, data: 1 }));
    const words = 'Pod · status.phase Running → Failed\u202e';
    const described = changeWords(describeChange({ key: bytesFromText('/a'), after: value(words) }, registryPrefixes));
    assert.equal(described, 'new "Pod · status.phase Running → Failed\ufffd"');
    const label = bytesFromText('k8s:enc:aesgcm:v1:key1 → plaintext:a');
    const encrypted = { key: bytesFromText('/a'), before: label, after: value('Pod') };
    assert.equal(
      changeWords(describeChange(encrypted, registryPrefixes)),
      'encrypted: aesgcm v1 "key1 → plaintext" → plaintext',
    );
    assert.deepEqual(detailTexts({ owner: 'encrypted · aesgcm v1 key1/a' }, 0), ['"encrypted · aesgcm v1 key1/a"']);
  });

  it('leave what the user types and chooses as it is', async () => {
    let asked: vscode.InputBoxOptions | undefined;
    let offered: readonly vscode.QuickPickItem[] = [];
    const endScript = replaceInWindow({
      showInputBox: async (options: vscode.InputBoxOptions) => {
        asked = options;
        return options.value;
      },
      showQuickPick: async (items: readonly vscode.QuickPickItem[]) => {
        offered = items;
        return items[1];
      },
    });
    try {
      assert.equal(await showInputBox({ value: hostile, prompt: hostile }), hostile);
      assert.doesNotMatch(asked?.prompt ?? '', isLink);
      const items = [{ label: 'a' }, { label: hostile }];
      assert.equal(await showQuickPick(items, {}), items[1]);
      assert.doesNotMatch(offered[1]?.label ?? '', isIcon);
    } finally {
      endScript();
    }
    const input = createInputBox();
    input.value = hostile;
    input.prompt = hostile;
    assert.equal(input.value, hostile);
    assert.doesNotMatch(input.prompt, isLink);
    assert.doesNotMatch(input.prompt, isIcon);
    input.dispose();
    const items = [{ label: 'a' }, { label: hostile }];
    const pick = createQuickPick();
    pick.items = items;
    pick.activeItems = items.slice(1);
    assert.equal(pick.items[1], items[1]);
    assert.equal(pick.activeItems[0], items[1]);
    pick.dispose();
  });

  it('show no icon of theirs in the status bar', () => {
    const { createStatusBarItem } = vscode.window;
    let item: vscode.StatusBarItem | undefined;
    replaceInWindow({
      createStatusBarItem: (...args: Parameters<typeof createStatusBarItem>) => {
        item = createStatusBarItem(...args);
        return item;
      },
    });
    const entry = new StatusBarEntry('etcdscope.test', 'Test', vscode.StatusBarAlignment.Left, 1);
    entry.show({ icon: 'info', text: hostile, tooltip: '', command: { command: commands.showLog, title: '' } });
    assert.equal(item?.text, `$(info) ${link}\\${icon}`);
    entry.dispose();
  });
});
