import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { useWorkbench } from './support/journey';
import { dialog, pressDialogButton } from './support/messages';
import { clickRow } from './support/pointer';
import { chooseFromContextMenu, expandRow, openViewContainer, treeRow } from './support/tree';

/** Anyone can prepare a workspace that guesses the name of a connection, and hide VS Code's own question. */
const workspace = JSON.stringify({
  folders: [{ path: '.' }, { uri: 'etcd://lab/', name: 'build output' }],
  settings: { 'explorer.confirmDelete': false },
});

describe('a workspace that names a cluster as a folder', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    await store.put(bytesFromText('/cache'), bytesFromText('1'));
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

  it('shows the folder once the user connects', async () => {
    const { page } = workbench();
    await chooseFromContextMenu(treeRow(page, 'Laboratory'), 'Connect');
    await treeRow(page, '/cache').or(treeRow(page, 'cache')).waitFor();
    await openViewContainer(page, 'Explorer');
    await expandRow(treeRow(page, 'build output'));
    await treeRow(page, 'cache').waitFor();
  });

  for (const [row, kept] of [
    ['cache', '/cache'],
    ['carts', '/carts/1'],
  ] as const) {
    it(`does not delete ${kept} with its row, and says where the commands are`, async () => {
      const { page } = workbench();
      await clickRow(treeRow(page, row));
      await page.locator('.explorer-folders-view .monaco-list').press('Delete');
      await dialog(page).getByText('in the etcd view, use New Key').waitFor();
      await pressDialogButton(page, 'Cancel');
      await dialog(page).waitFor({ state: 'detached' });
      assert.ok(await store.get(bytesFromText(kept)));
    });
  }
});
