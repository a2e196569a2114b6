import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { editorText, save, typeOver, waitForActiveTab, waitForDirty, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { dialog, dialogText, notificationTexts, pressDialogButton, pressNotificationButton } from '../support/messages';
import { clickRow } from '../support/pointer';
import { acceptInput, enterText, quickInput, runCommand } from '../support/quickInput';
import {
  chooseFromContextMenu,
  chooseFromMenu,
  expandRow,
  openRow,
  openViewContainer,
  revealRow,
  treeRow,
} from '../support/tree';

const failedSave = (page: Page) =>
  page.locator('.notifications-center .notification-list-item').filter({ hasText: 'Failed to save' });

describe('editing keys by hand', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const put = (key: string, value: string) => store.put(bytesFromText(key), bytesFromText(value));
  const value = async (key: string) => {
    const found = await store.get(bytesFromText(key));
    return found && Buffer.from(found.value).toString();
  };
  const openKey = async (name: string) => {
    await openRow(treeRow(workbench().page, name));
    await waitForEditorText(workbench().page, /mine/);
  };

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const name of ['longer', 'same', 'again', 'reload', 'twice']) {
      await put(`/shop/${name}`, `mine ${name}`);
    }
    await put('/shop/config', '{"mine": 30}');
    for (let index = 0; index < 12; index++) {
      await put(`/shop/carts/${index}`, 'cart');
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  // Hooks run in this order: the window is told of the cluster above.
  const workbench = useWorkbench(() => ({
    settings: {
      'editor.autoSurround': 'never',
      'etcdscope.connections': [
        { id: 'copy', name: 'The Copy', endpoints: etcd.endpoints },
        { id: 'shop', name: 'Shop', endpoints: etcd.endpoints, production: true },
      ],
    },
  }));

  it('opens a key and shows where it is from', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    const shop = await revealRow(page, ['Shop']);
    await expandRow(shop);
    await expandRow(treeRow(page, '/shop'));
    await openKey('longer');
    const status = page.locator('.part.statusbar .statusbar-item').filter({ hasText: /Shop · Revision \d+ · Text/ });
    await status.waitFor();
    await screenshot('document');
  });

  it('asks before a field of JSON changes its type', async () => {
    const { page, screenshot } = workbench();
    await openKey('config');
    await typeOver(page, '{"mine": "30"}');
    await save(page);
    assert.match(
      await dialogText(page),
      /^'\/shop\/config' has problems.*⚠ 'mine' has the type string.*mine 30 → "30"/s,
    );
    await screenshot('changed type');
    assert.equal(await value('/shop/config'), '{"mine": 30}');
    await pressDialogButton(page, 'Save Anyway');
    await waitForDirty(page, false);
    assert.deepEqual(JSON.parse((await value('/shop/config')) ?? ''), { mine: '30' });
  });

  it('asks about a change of the same length, compares, and overwrites', async () => {
    const { page, screenshot } = workbench();
    await openKey('same');
    await typeOver(page, 'edited by me');
    await put('/shop/same', 'them same');
    await page.locator('.codelens-decoration').getByText('Changed in the meantime').waitFor();
    await save(page);
    assert.match(await dialogText(page), /'\/shop\/same' was changed at revision \d+/);
    await screenshot('conflict of the same length');
    await pressDialogButton(page, 'Compare');
    await page.locator('.monaco-diff-editor').waitFor();
    await screenshot('comparing');
    assert.equal(await value('/shop/same'), 'them same');
    // VS Code reports each save that fails, whoever chose that.
    await page.getByRole('button', { name: /Notification/ }).click();
    const report = failedSave(page);
    await report.filter({ hasText: "'/shop/same' was changed" }).waitFor();
    await screenshot('after comparing');
    // A narrow diff is not side by side, and also shows deleted lines in this editor.
    await page.locator('.monaco-diff-editor .editor.modified .view-lines:not(.line-delete)').click();
    await save(page);
    await pressDialogButton(page, 'Overwrite');
    await pressDialogButton(page, 'Save');
    await eventually('the value to be overwritten', async () =>
      assert.equal(await value('/shop/same'), 'edited by me'),
    );
    await report.waitFor({ state: 'detached' });
  });

  it('reloads what somebody else wrote', async () => {
    const { page } = workbench();
    await openKey('reload');
    await typeOver(page, 'edited by me');
    await put('/shop/reload', 'them reload');
    await save(page);
    await pressDialogButton(page, 'Cancel');
    await page.getByRole('button', { name: /Notification/ }).click();
    await failedSave(page).waitFor();
    await save(page);
    await pressDialogButton(page, 'Reload');
    await waitForEditorText(page, 'them reload');
    await waitForDirty(page, false);
    assert.equal(await editorText(page), 'them reload');
    await failedSave(page).waitFor({ state: 'detached' });
  });

  it('creates a key below a row', async () => {
    const { page, screenshot } = workbench();
    await chooseFromContextMenu(treeRow(page, 'carts'), 'New Key…');
    const input = quickInput(page).locator('input').first();
    await eventually('the prefix in the input', async () => assert.equal(await input.inputValue(), '/shop/carts/'));
    await page.keyboard.type('new');
    await screenshot('new key');
    await acceptInput(page);
    const status = page.locator('.part.statusbar .statusbar-item').filter({ hasText: 'New Key, Not Saved' });
    await status.waitFor();
    assert.equal(await value('/shop/carts/new'), undefined);
    await typeOver(page, 'first');
    await save(page);
    await pressDialogButton(page, 'Save');
    await eventually('the new key', async () => assert.equal(await value('/shop/carts/new'), 'first'));
    await treeRow(page, 'carts').filter({ hasText: '13' }).waitFor();
  });

  it('deletes a prefix of production only when it is typed', async () => {
    const { page, screenshot } = workbench();
    await chooseFromContextMenu(treeRow(page, 'carts'), 'Delete Prefix…');
    const question = await dialogText(page);
    assert.match(question, /13 keys with the prefix '\/shop\/carts\/'/);
    assert.match(question, /PRODUCTION: Shop/);
    assert.match(question, /Keys to delete: .*, …/);
    await screenshot('delete prefix');
    await pressDialogButton(page, 'Delete 13 Keys');
    await quickInput(page).waitFor();
    await enterText(page, '/shop/cart');
    await screenshot('delete prefix typed');
    assert.equal(await value('/shop/carts/new'), 'first');
    await enterText(page, '/shop/carts/');
    await eventually('the prefix to be deleted', async () => assert.equal(await value('/shop/carts/new'), undefined));
    await treeRow(page, 'carts').waitFor({ state: 'detached' });
    assert.equal(await value('/shop/longer'), 'mine longer');
  });

  it('deletes a key after asking', async () => {
    const { page, screenshot } = workbench();
    await chooseFromContextMenu(treeRow(page, 'again'), 'Delete Key…');
    assert.match(await dialogText(page), /Delete the key '\/shop\/again'\?/);
    await screenshot('delete key');
    await pressDialogButton(page, 'Delete Key');
    await quickInput(page).waitFor();
    await acceptInput(page);
    assert.equal(await value('/shop/again'), 'mine again', 'Enter alone does not delete a key of production');
    await enterText(page, 'Shop');
    await eventually('the key to be deleted', async () => assert.equal(await value('/shop/again'), undefined));
    await treeRow(page, 'again').waitFor({ state: 'detached' });
    assert.equal(await dialog(page).count(), 0);
  });

  it('brings the key back from the message', async () => {
    const { page, screenshot } = workbench();
    await notificationTexts(page);
    const message = page.locator('.notifications-center .notification-list-item', {
      hasText: "Deleted '/shop/again'.",
    });
    await message.hover();
    await screenshot('undo deletion');
    await pressNotificationButton(message, 'Undo');
    await treeRow(page, 'again').waitFor();
    assert.equal(await value('/shop/again'), 'mine again');
  });

  it('copies and deletes the selected row by the keyboard, after asking', async () => {
    const { page } = workbench();
    await openRow(treeRow(page, 'longer'));
    await waitForEditorText(page, 'mine longer');
    await runCommand(page, 'Focus on Keyspace View');
    await page.keyboard.press('ControlOrMeta+C');
    await page.locator('.part.statusbar').getByText('Key copied').waitFor();
    await page.keyboard.press('Delete');
    assert.match(await dialogText(page), /Delete the key '\/shop\/longer'\?/);
    await page.keyboard.press('Escape');
    await dialog(page).waitFor({ state: 'detached' });
    assert.equal(await value('/shop/longer'), 'mine longer');
    await page.keyboard.press('Delete');
    await pressDialogButton(page, 'Delete Key');
    await quickInput(page).waitFor();
    await enterText(page, 'Shop');
    await eventually('the key to be deleted', async () => assert.equal(await value('/shop/longer'), undefined));
  });

  it('says once that a key was already deleted, and keeps its editor', async () => {
    const { page, screenshot } = workbench();
    const deleteTooLate = async (name: string) => {
      // A row that is known to be deleted no longer offers the command.
      await clickRow(treeRow(page, name), { button: 'right' });
      await store.delete(bytesFromText(`/shop/${name}`));
      await chooseFromMenu(page, 'Delete Key…');
      await treeRow(page, name).getByText('deleted').waitFor();
    };
    // The message about the last deletion can be later than its row.
    await eventually('the message about the deletion', async () =>
      assert.equal((await notificationTexts(page))[0], "Deleted '/shop/longer'."),
    );
    const messages = await notificationTexts(page);
    await openRow(treeRow(page, 'same'));
    await waitForActiveTab(page, 'same');
    await deleteTooLate('same');
    await openRow(treeRow(page, 'reload'));
    await waitForEditorText(page, 'them reload');
    await typeOver(page, 'unsaved');
    await deleteTooLate('reload');
    await eventually('two more messages', async () =>
      assert.equal((await notificationTexts(page)).length, messages.length + 2),
    );
    assert.deepEqual(await notificationTexts(page), [
      "'/shop/reload' was already deleted.",
      "'/shop/same' was already deleted.",
      ...messages,
    ]);
    assert.equal(await editorText(page), 'unsaved');
    await page.locator('.tab', { hasText: /^same/ }).waitFor();
    await screenshot('already deleted');
  });

  it('names the clusters of a key that is open from both', async () => {
    const { page, screenshot } = workbench();
    await clickRow(treeRow(page, 'twice'), { clickCount: 2 });
    await waitForEditorText(page, 'mine twice');
    // Rows with equal names cannot be told apart.
    await clickRow(treeRow(page, 'Shop'), { isOnTwistie: true });
    await clickRow(await revealRow(page, ['The Copy', '/shop', 'twice']), { clickCount: 2 });
    const tabs = page.locator('.tab', { hasText: /^twice/ });
    await tabs.filter({ hasText: /copy/ }).waitFor();
    await tabs.filter({ hasText: /shop/ }).hover();
    await page.locator('.monaco-hover').filter({ hasText: 'PRODUCTION: Shop' }).waitFor();
    await screenshot('the same key of two clusters');
  });
});
