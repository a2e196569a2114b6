import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { showDeleted } from './support/history';
import { useWorkbench } from './support/journey';
import { dialogText, pressDialogButton, waitForNotification } from './support/messages';
import { panelPage } from './support/panel';
import { enterText, runCommand } from './support/quickInput';
import {
  chooseFromContextMenu,
  contextMenuTitles,
  expandRow,
  openViewContainer,
  treeRow,
  treeRows,
} from './support/tree';

describe('a directory that is opened as a folder', function () {
  this.timeout(180_000);
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    workspaceFiles: {
      'prepared.code-workspace': JSON.stringify({
        folders: [{ path: '.' }, { uri: 'etcd://lab/shop', name: 'build output' }],
      }),
    },
    settings: {
      'etcdscope.connections': [{ id: 'lab', name: 'Laboratory', endpoints: etcd.endpoints }],
      'explorer.compactFolders': false,
    },
  }));

  const url = (name: string, value: string) => `${new URL(workbench().page.url()).origin}/?${name}=${value}`;
  const untilRestored = async () => {
    const { page } = workbench();
    await page.waitForFunction(() => 'driver' in globalThis);
    await page.evaluate('driver.whenWorkbenchRestored()');
  };
  /**
   * Confirms the question. In a browser, VS Code can reload before it has finished: then it opens its old address, or a
   * workspace file that it has not written completely.
   */
  const openFolder = async (workspaceFile: () => Promise<string>) => {
    const { page } = workbench();
    await Promise.all([page.waitForEvent('load'), pressDialogButton(page, 'Open Folder')]);
    // Until then the server may still carry out writes of the window before.
    await untilRestored();
    const file = await workspaceFile();
    const isWritten = (await readFile(file, 'utf8')).includes('etcd://lab/shop');
    if (isWritten && page.url().includes(basename(file))) {
      await openViewContainer(page, 'Explorer');
      const empty = page.getByText('You have not yet added a folder');
      await empty.or(treeRows(page)).first().waitFor();
      if (!(await empty.isVisible())) {
        return;
      }
    }
    const address = url('workspace', file);
    // This window must not see the file change.
    await page.goto('about:blank');
    if (!isWritten) {
      const folders = [{ path: workbench().folder }, { uri: 'etcd://lab/shop', name: '/shop/ · Laboratory' }];
      await writeFile(file, JSON.stringify({ folders }));
    }
    await page.goto(address);
    await untilRestored();
    await openViewContainer(page, 'Explorer');
  };

  it('can be searched for when all keys are deleted, also before the cluster is connected', async () => {
    const { page } = workbench();
    await etcd.etcdctl(['put', '/shop/gone', '1']);
    await etcd.etcdctl(['del', '/shop/gone']);
    await openViewContainer(page, 'etcd');
    await showDeleted(treeRow(page, 'Laboratory'));
    await panelPage(page).getByRole('button', { name: 'Restore /shop/gone' }).waitFor();
    await expandRow(treeRow(page, 'Laboratory'));
    await treeRow(page, 'No keys').waitFor();
    assert.ok((await contextMenuTitles(treeRow(page, 'Laboratory'))).includes('History…'));
  });

  it('has its keys after the window has reloaded', async () => {
    const { page, screenshot } = workbench();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    for (const name of ['web/theme', 'web/title', 'orders/database']) {
      await store.put(bytesFromText(`/shop/${name}`), bytesFromText(name));
    }
    store.close();
    await chooseFromContextMenu(treeRow(page, 'Laboratory'), 'Refresh');
    await chooseFromContextMenu(treeRow(page, '/shop'), 'Pin to Explorer');
    assert.match(await dialogText(page), /connects again/);
    const untitled = join(workbench().folder, '../server/data/User/Workspaces');
    await openFolder(async () => join(untitled, ...(await readdir(untitled))));
    await expandRow(treeRow(page, '/shop/ · Laboratory'));
    await treeRow(page, 'web').waitFor();
    await screenshot('folder after the reload');
  });

  it('shows the keys of a folder that was expanded during an outage', async () => {
    const { page, screenshot } = workbench();
    const member = etcd.members[0] ?? assert.fail();
    member.pause();
    try {
      await expandRow(treeRow(page, 'web'));
      await waitForNotification(page, /Laboratory/);
      await screenshot('folder during an outage');
    } finally {
      member.resume();
    }
    await treeRow(page, 'theme').waitFor();
    await screenshot('folder after an outage');
  });

  it('is no permission for a different workspace with the same folders to connect', async () => {
    const { page, folder } = workbench();
    const prepared = join(folder, 'prepared.code-workspace');
    await page.goto(url('folder', folder));
    await untilRestored();
    await openViewContainer(page, 'etcd');
    // The connection can resume and expand automatically, and a click would then collapse it.
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, '/shop/');
    // The search ends by giving the row the focus, which would close a menu.
    await page.locator('.monaco-list:focus .monaco-list-row.selected', { hasText: '/shop' }).waitFor();
    await treeRow(page, 'orders').waitFor();
    await chooseFromContextMenu(treeRow(page, '/shop'), 'Pin to Explorer');
    // It opens instead of the workspace that VS Code has made.
    const headers = { location: url('workspace', prepared) };
    await page.route(/workspace=.*Untitled/, route => route.fulfill({ status: 302, headers }));
    await openFolder(async () => prepared);
    const row = treeRow(page, 'build output');
    const unreadable = row.getByLabel('Unable to resolve');
    await unreadable.or(treeRow(page, 'web')).waitFor();
    await openViewContainer(page, 'etcd');
    assert.match((await treeRow(page, 'Laboratory').textContent()) ?? '', /disconnected/);
  });
});
