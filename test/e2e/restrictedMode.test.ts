import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { activeEditor, save, typeOver, waitForActiveTab, waitForDirty, waitForEditorText } from './support/editor';
import { useWorkbench } from './support/journey';
import { waitForNotification } from './support/messages';
import { clickRow } from './support/pointer';
import { enterText, runCommand } from './support/quickInput';
import { openViewContainer, treeRow } from './support/tree';

describe('a reload in Restricted Mode', function () {
  this.timeout(300_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    isRestricted: true,
    settings: { 'etcdscope.connections': [{ name: 'cluster', endpoints: etcd.endpoints }] },
  }));

  it('lets a tab wait for its connection without an error, and does not write a failed save later', async () => {
    const { page } = workbench();
    await page.locator('.statusbar').getByText('Restricted Mode').waitFor();
    await openViewContainer(page, 'etcd');
    await clickRow(treeRow(page, 'cluster'));
    for (const name of ['clean', 'edited']) {
      await store.put(bytesFromText(`/${name}`), bytesFromText(`stored ${name}`));
      await runCommand(page, 'etcd: Search Keys…');
      await enterText(page, `/${name}`);
      await waitForEditorText(page, `stored ${name}`);
      await runCommand(page, 'View: Keep Editor');
    }
    await typeOver(page, 'unsaved');
    // Nothing shows when VS Code has stored its copy of the text, which it does after a second.
    await page.waitForTimeout(3000);
    await page.evaluate(() => Object.assign(globalThis, { isOld: true }));
    await runCommand(page, 'Developer: Reload Window');
    await page.waitForFunction(() => !('isOld' in globalThis));
    await waitForEditorText(page, 'unsaved');
    await waitForNotification(page, /Restricted Mode does not connect/);
    await activeEditor(page).click();
    await save(page);
    await waitForNotification(page, /Nothing was written: 'cluster' was not connected/);

    const select = async (name: string) => {
      await page.locator('.tab', { hasText: name }).click();
      await waitForActiveTab(page, name);
    };
    await select('clean');
    await runCommand(page, 'Notifications: Clear All Notifications');
    await clickRow(treeRow(page, 'cluster'));
    await waitForEditorText(page, 'stored clean');
    await select('edited');
    await waitForDirty(page, true);
    assert.equal((await store.get(bytesFromText('/edited')))?.version, 1n);
  });
});
