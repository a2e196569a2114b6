import assert from 'node:assert/strict';
import { bytesFromText } from '../../src/core/base/bytes';
import { type EtcdStore, openEtcd } from '../../src/core/etcd';
import { type RunningEtcd, startEtcd } from '../support/etcd';
import { eventually } from '../support/eventually';
import { useWorkbench } from './support/journey';
import { dialog, dialogText, pressDialogButton } from './support/messages';
import { clickRow } from './support/pointer';
import { chooseFromContextMenu, expandRow, openViewContainer, treeRow } from './support/tree';

/** Anyone can prepare a workspace that guesses the name of a connection, and hide VS Code's own question. */
const workspace = JSON.stringify({
  folders: [{ path: '.' }, { uri: 'etcd://lab/', name: 'build output' }],
  settings: { 'explorer.confirmDelete': false },
});

describe('a workspace that names a cluster as a folder', function () {
  this.timeout(120_000);
  const key = bytesFromText('/cache');
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    await store.put(key, bytesFromText('1'));
    await store.put(bytesFromText('/carts/1'), bytesFromText('cart'));
    await store.put(bytesFromText('/carts/2'), bytesFromText('cart'));
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    workspaceFiles: { 'prepared.code-workspace': workspace },
    workspace: 'prepared.code-workspace',
    settings: { 'etcdscope.connections': [{ id: 'lab', name: 'Laboratory', endpoints: etcd.endpoints }] },
  }));

  it('connects to nothing when it opens', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'Explorer');
    // VS Code asks for the folder, and marks it as one that it cannot read.
    await treeRow(page, 'build output').locator('[class*="monaco-decoration-itemBadge"]').waitFor();
    await openViewContainer(page, 'etcd');
    const row = treeRow(page, 'Laboratory');
    await row.waitFor();
    assert.doesNotMatch((await row.textContent()) ?? '', /etcd 3/);
  });

  it('shows the folder once the user connects, and deletes nothing without naming the key and the cluster', async () => {
    const { page, screenshot } = workbench();
    await chooseFromContextMenu(treeRow(page, 'Laboratory'), 'Connect');
    await treeRow(page, '/cache').or(treeRow(page, 'cache')).waitFor();
    await openViewContainer(page, 'Explorer');
    await expandRow(treeRow(page, 'build output'));
    await clickRow(treeRow(page, 'cache'));
    await page.locator('.explorer-folders-view .monaco-list').press('Delete');
    const question = await dialogText(page);
    await screenshot('delete from a workspace folder');
    assert.match(question, /Delete the key '\/cache'\?[\s\S]*Laboratory/);
    await page.keyboard.press('Escape');
    // VS Code offers to try again.
    await dialog(page).getByText('Nothing was deleted.').waitFor();
    await pressDialogButton(page, 'Cancel');
    await dialog(page).waitFor({ state: 'detached' });
    assert.ok(await store.get(key));
  });

  it('deletes no folder that has keys, and names the command that does', async () => {
    const { page, screenshot } = workbench();
    await clickRow(treeRow(page, 'carts'));
    await page.locator('.explorer-folders-view .monaco-list').press('Delete');
    await page.getByText('run Delete Prefix in the etcd view').first().waitFor();
    await screenshot('delete a folder');
    await page.keyboard.press('Escape');
    assert.ok(await store.get(bytesFromText('/carts/1')));
  });

  it('keeps a new folder for its first key', async () => {
    const { page, screenshot } = workbench();
    await clickRow(treeRow(page, 'build output'));
    for (const [button, name] of [
      ['New Folder...', 'orders'],
      ['New File...', 'first'],
    ] as const) {
      await page.locator('.part.sidebar').getByRole('button', { name: button }).click();
      const input = page.locator('.explorer-folders-view input');
      await input.fill(name);
      await input.press('Enter');
      // The next one is created in the selected folder.
      await clickRow(treeRow(page, name));
    }
    await screenshot('a new folder');
    await eventually('the new key', async () => (await store.get(bytesFromText('/orders/first'))) !== undefined);
  });
});
