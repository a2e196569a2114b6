import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { bytesFromText } from '../../src/core/base/bytes';
import { type EtcdStore, openEtcd } from '../../src/core/etcd';
import { type RunningEtcd, startEtcd } from '../support/etcd';
import { eventually } from '../support/eventually';
import { useWorkbench } from './support/journey';
import { dialog, dialogText, pressDialogButton } from './support/messages';
import { clickRow } from './support/pointer';
import { chooseFromContextMenu, expandRow, openViewContainer, treeRow } from './support/tree';

const workspace = JSON.stringify({
  folders: [{ path: 'disk' }, { uri: 'etcd://lab/', name: 'cluster' }],
  settings: { 'explorer.confirmDelete': false, 'explorer.confirmDragAndDrop': false, 'explorer.confirmUndo': 'light' },
});

const binary = Uint8Array.of(0, 255, 1, 254, 2, 0, 7);
/** As an API server stores custom resources; the document leaves out managedFields. */
const widget =
  '{"kind":"Widget","apiVersion":"lab.example.com/v1","metadata":{"name":"first","managedFields":[{"manager":"me"}]},"size":1}';

describe('keys in the Explorer', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let lease: bigint;
  const widgetKey = bytesFromText('/widget');
  const gadgetKey = bytesFromText('/gadget');
  const leasedKey = bytesFromText('/leased');

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    lease = BigInt(`0x${(await etcd.etcdctl(['lease', 'grant', '600'])).split(' ')[1]}`);
    await store.put(bytesFromText('/binary'), binary);
    await store.put(widgetKey, bytesFromText(widget));
    await store.put(gadgetKey, bytesFromText(widget), { lease });
    await store.put(leasedKey, bytesFromText('here'), { lease });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    workspaceFiles: { 'prepared.code-workspace': workspace, 'disk/readme.txt': '' },
    workspace: 'prepared.code-workspace',
    settings: { 'etcdscope.connections': [{ id: 'lab', name: 'Laboratory', endpoints: etcd.endpoints }] },
  }));
  const deleteSelected = async (page: Page) => {
    await page.locator('.explorer-folders-view .monaco-list').press('Delete');
    assert.match(await dialogText(page), /You can undo this/);
    await pressDialogButton(page, 'Delete Key');
  };
  /** VS Code ignores the keys while it is still finishing the deletion. */
  const undo = (page: Page, isUndone: () => Promise<boolean>) =>
    eventually('VS Code to take Ctrl+Z', async () => {
      await page.locator('.explorer-folders-view .monaco-list').press('ControlOrMeta+Z');
      await eventually('the effect of Undo', isUndone, 2500);
    });

  it('opens a binary key as a hex dump, and copies its value when it is moved to a disk', async () => {
    const { page, folder, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await chooseFromContextMenu(treeRow(page, 'Laboratory'), 'Connect');
    await treeRow(page, '/binary').or(treeRow(page, 'binary')).waitFor();
    await openViewContainer(page, 'Explorer');
    await expandRow(treeRow(page, 'cluster'));
    await clickRow(treeRow(page, 'binary'));
    await page
      .locator('.view-line')
      .filter({ hasText: /00.ff.01.fe/ })
      .waitFor();
    await treeRow(page, 'binary').dragTo(treeRow(page, 'disk'));
    // VS Code deletes no read-only file.
    await dialog(page).getByText('read-only').waitFor();
    await screenshot('move a binary key to a disk');
    await page.keyboard.press('Escape');
    assert.deepEqual(new Uint8Array(await readFile(join(folder, 'disk', 'binary'))), binary);
    assert.ok(await store.get(bytesFromText('/binary')));
    // The row of the copy moves those below it, which the next test drags.
    await page.locator('.explorer-folders-view .monaco-list-row').filter({ hasText: 'binary' }).nth(1).waitFor();
  });

  it('keeps an object that is moved to a disk, where it is only a text', async () => {
    const { page, folder, screenshot } = workbench();
    await treeRow(page, 'widget').dragTo(treeRow(page, 'disk'));
    await dialog(page).getByText("'/widget' was not deleted").waitFor();
    await screenshot('move an object to a disk');
    await page.keyboard.press('Escape');
    assert.match(await readFile(join(folder, 'disk', 'widget'), 'utf8'), /^apiVersion: lab.example.com/);
    assert.ok(await store.get(widgetKey));
  });

  it('restores the stored bytes and the lease when a deletion is undone', async () => {
    const { page } = workbench();
    await clickRow(treeRow(page, 'gadget'));
    await deleteSelected(page);
    await eventually('the key to be deleted', async () => !(await store.get(gadgetKey)));
    await undo(page, async () => (await store.get(gadgetKey)) !== undefined);
    const restored = await store.get(gadgetKey);
    assert.equal(Buffer.from(restored?.value ?? []).toString(), widget);
    assert.equal(restored?.lease, lease);
  });

  it('restores no key whose lease has expired', async () => {
    const { page, screenshot } = workbench();
    await clickRow(treeRow(page, 'leased'));
    await deleteSelected(page);
    await eventually('the key to be deleted', async () => !(await store.get(leasedKey)));
    await etcd.etcdctl(['lease', 'revoke', lease.toString(16)]);
    const refusal = page.getByText("the lease of '/leased'").first();
    await undo(page, () => refusal.isVisible());
    await screenshot('undo after the lease expired');
    assert.equal(await store.get(leasedKey), undefined);
  });
});
