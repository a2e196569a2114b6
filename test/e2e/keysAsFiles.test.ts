import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { useWorkbench } from './support/journey';
import { dialog, waitForNotification } from './support/messages';
import { clickRow } from './support/pointer';
import { chooseFromContextMenu, expandRow, openViewContainer, treeRow } from './support/tree';

const workspace = JSON.stringify({
  folders: [{ path: 'disk' }, { uri: 'etcd://lab/', name: 'cluster' }],
  settings: { 'explorer.confirmDragAndDrop': false },
});

const binary = Uint8Array.of(0, 255, 1, 254, 2, 0, 7);
/** As an API server stores custom resources; the document leaves out managedFields. */
const widget =
  '{"kind":"Widget","apiVersion":"lab.example.com/v1","metadata":{"name":"first","managedFields":[{"manager":"me"}]},"size":1}';

describe('keys in the Explorer', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const widgetKey = bytesFromText('/widget');

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    await store.put(bytesFromText('/binary'), binary);
    await store.put(widgetKey, bytesFromText(widget));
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
    await dialog(page).getByText('The Explorer only opens and saves keys').waitFor();
    await screenshot('move an object to a disk');
    await page.keyboard.press('Escape');
    assert.match(await readFile(join(folder, 'disk', 'widget'), 'utf8'), /^apiVersion: lab.example.com/);
    assert.ok(await store.get(widgetKey));
  });

  it('creates no folder, and says where the commands are', async () => {
    const { page } = workbench();
    await chooseFromContextMenu(treeRow(page, 'cluster'), 'New Folder...');
    const name = page.locator('.explorer-folders-view input');
    await name.fill('empty');
    await name.press('Enter');
    await waitForNotification(page, /in the etcd view, use New Key/);
  });
});
