import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { activeEditor, save, waitForActiveTab, waitForDirty } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { bell, dialog, dialogText, pressDialogButton, waitForNotification } from '../support/messages';
import { panelPage, waitForFit } from '../support/panel';
import { clickRow } from '../support/pointer';
import { acceptInput, enterText, quickInput, runCommand } from '../support/quickInput';
import { applyReview } from '../support/reviewPage';
import { chooseFromMenu, expandRow, openViewContainer, treeRow, viewContainerTab } from '../support/tree';

const narrow = { width: 620, height: 800 };
const longKey = `/config/${'services/'.repeat(12)}replicas`;

describe('an etcd without Kubernetes, by keyboard', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const put = (key: string, value: string) => store.put(bytesFromText(key), bytesFromText(value));

  before(async function () {
    this.timeout(60_000);
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const name of ['a', 'b', 'c', 'd']) {
      await put(`/config/${name}`, 'host: db\nport: 1\n');
    }
    await put('/other', '');
    await put('/app/service', 'port: 1\nhost: needle\n');
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    theme: 'light',
    settings: {
      'etcdscope.connections': [{ id: 'app', name: 'app', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));

  /**
   * Opens the messages only when there is a new one: they take the focus, and the commands here are about the row that
   * has it.
   */
  const waitForMessage = async (pattern: RegExp) => {
    const { page } = workbench();
    await bell(page).locator('.codicon-bell-dot').waitFor();
    // The dot does not say which message is new.
    await waitForNotification(page, pattern);
    await bell(page).click();
  };

  describe('in the tree', () => {
    const focusedRow = (label: string) =>
      treeRow(workbench().page, label).and(workbench().page.locator('.monaco-list:focus .focused'));

    it('deletes the row that has the focus, not the one that is selected, and stays beside it', async () => {
      const { page } = workbench();
      await openViewContainer(page, 'etcd');
      await expandRow(treeRow(page, 'config'));
      await clickRow(treeRow(page, 'b'));
      await treeRow(page, 'b').and(page.locator('.selected')).waitFor();
      await focusedRow('b').waitFor();
      await page.keyboard.press('ArrowDown');
      await page.keyboard.press('Delete');
      assert.match(await dialogText(page), /^Delete the key '\/config\/c'\?/);
      await dialog(page)
        .getByRole('button', { name: /^Delete/ })
        .click();
      await focusedRow('d').waitFor();
      assert.equal(await treeRow(page, 'c').count(), 0);
      await waitForMessage(/^Deleted/);
    });

    it('renames a key with F2, and takes it back with Ctrl+Z', async () => {
      const { page } = workbench();
      await clickRow(treeRow(page, 'd'));
      await focusedRow('d').waitFor();
      await page.keyboard.press('F2');
      await quickInput(page).getByText('Rename or Move').waitFor();
      await enterText(page, '/config/e');
      await focusedRow('e').waitFor();
      assert.equal(await treeRow(page, 'd').count(), 0);
      await page.keyboard.press('ControlOrMeta+Z');
      assert.match(await dialogText(page), /^Undo this change\?[\s\S]*Renamed '\/config\/d' to '\/config\/e'/);
      await pressDialogButton(page, 'Undo');
      await treeRow(page, 'd').waitFor();
      await clickRow(treeRow(page, 'd'));
      await focusedRow('d').waitFor();
    });

    it('does not open the view again if it was left while a deletion waited for etcd', async () => {
      const { page } = workbench();
      const [member = assert.fail()] = etcd.members;
      await clickRow(treeRow(page, 'a'));
      await focusedRow('a').waitFor();
      await page.keyboard.press('Delete');
      await dialog(page).waitFor();
      member.pause();
      await pressDialogButton(page, 'Delete Key');
      await openViewContainer(page, 'Explorer');
      await treeRow(page, 'config').waitFor({ state: 'hidden' });
      member.resume();
      await waitForMessage(/^Deleted '\/config\/a'/);
      // The extension shows this input after all that the deletion has started.
      await runCommand(page, 'etcd: Search Values…');
      await quickInput(page).getByText('Search Values').waitFor();
      await page.keyboard.press('Escape');
      assert.equal(await viewContainerTab(page, 'Explorer').getAttribute('aria-selected'), 'true');
      await openViewContainer(page, 'etcd');
      await treeRow(page, 'a').waitFor({ state: 'detached' });
      await clickRow(treeRow(page, 'd'));
      await focusedRow('d').waitFor();
      // A later test changes this key.
      await put('/config/a', 'host: db\nport: 1\n');
    });

    it('renames a connection, and asks before it removes one', async () => {
      const { page } = workbench();
      await page.keyboard.press('Home');
      await page.keyboard.press('F2');
      await quickInput(page).getByText('Rename Connection').waitFor();
      await enterText(page, 'shop');
      await treeRow(page, 'shop').waitFor();
      await treeRow(page, 'shop').focus();
      await page.keyboard.press('Delete');
      assert.match(await dialogText(page), /^Remove the connection 'shop'\?/);
      await pressDialogButton(page, 'Cancel');
    });
  });

  it('finds a value, edits it, renames its key, and undoes both', async () => {
    const { page } = workbench();
    const key = '/app/service';
    const storedText = async (name: string) =>
      Buffer.from((await store.get(bytesFromText(name)))?.value ?? []).toString();

    await runCommand(page, 'etcd: Search Values…');
    await enterText(page, 'needle');
    const results = page.locator('.pane', { has: page.getByText('Search Results') });
    await results.getByText('1 key found.').waitFor();
    // The rows come after the message, and keys that are pressed before them do nothing.
    await results.locator('.monaco-list:focus .monaco-list-row').first().waitFor();
    await page.keyboard.press('Home');
    await page.keyboard.press('Enter');
    await waitForActiveTab(page, 'service');
    // The match is selected.
    await page.getByText('(6 selected)').waitFor();
    await activeEditor(page).and(page.locator('.focused')).waitFor();
    await page.keyboard.insertText('thread');
    await waitForDirty(page, true);
    await save(page);
    await waitForDirty(page, false);
    assert.equal(await storedText(key), 'port: 1\nhost: thread\n');

    await runCommand(page, 'etcd: Rename or Move…');
    await enterText(page, '/app/renamed');
    await waitForActiveTab(page, 'renamed');
    assert.equal(await storedText('/app/renamed'), 'port: 1\nhost: thread\n');
    for (const [done, undone] of [
      [/Renamed '\/app\/service'/, /^Undid the change to '\/app\/renamed'/],
      [/Saved '\/app\/service'/, /^Undid the change to '\/app\/service'/],
    ] as const) {
      await runCommand(page, 'etcd: Undo Last Change');
      assert.match(await dialogText(page), done);
      await pressDialogButton(page, 'Undo');
      await waitForMessage(undone);
    }
    assert.equal(await storedText(key), 'port: 1\nhost: needle\n');
  });

  it('completes a key level by level, and does not mistake the list for what was typed', async () => {
    const { page } = workbench();
    for (const name of ['a', 'b']) {
      await put(`/levels/first/${name}`, 'text');
      await put(`/levels/second/${name}`, 'text');
    }
    const input = quickInput(page).locator('input').first();
    await runCommand(page, 'etcd: Search Keys…');
    await input.fill('/levels/se');
    await quickInput(page)
      .getByRole('option', { name: /^second/ })
      .waitFor();
    await page.keyboard.press('Enter');
    await quickInput(page).getByRole('option', { name: /^b/ }).waitFor();
    assert.equal(await input.inputValue(), '/levels/second/');
    await input.fill('/levels/second/b');
    await page.keyboard.press('Enter');
    await waitForActiveTab(page, 'b');
  });

  it('replaces a text in all values after it has shown the changes, and undoes that at once', async () => {
    const { page } = workbench();
    const texts = async () =>
      (await store.range(prefixRange(bytesFromText('/hosts/')))).keyValues.map(({ value }) =>
        Buffer.from(value).toString(),
      );
    for (const name of ['a', 'b', 'c']) {
      await put(`/hosts/${name}`, 'host: old.example\n');
    }
    await runCommand(page, 'etcd: Search Values…');
    await enterText(page, 'old.example');
    await page.locator('.pane').getByText('3 keys found.').waitFor();
    await runCommand(page, 'etcd: Replace in Values…');
    await enterText(page, 'new.example');
    await applyReview(page, 'Replace in 3 Keys');
    assert.deepEqual(await texts(), Array(3).fill('host: new.example\n'));
    await runCommand(page, 'etcd: Undo Last Change');
    await pressDialogButton(page, 'Undo');
    await waitForMessage(/^Undid the change to 3 keys/);
    assert.deepEqual(await texts(), Array(3).fill('host: old.example\n'));
  });

  describe('in a watch', () => {
    const panel = () => panelPage(workbench().page);
    const grid = () => panel().getByRole('grid', { name: 'Events' });
    const row = (hasText: string) => grid().getByRole('row').filter({ hasText }).last();

    it('starts with the prefix that is selected', async () => {
      const { page } = workbench();
      await clickRow(treeRow(page, 'config'));
      await runCommand(page, 'etcd: Watch…');
      await quickInput(page).getByText('Use What Was Typed').waitFor();
      assert.equal(await quickInput(page).locator('input').first().inputValue(), '/config/');
      await acceptInput(page);
      await panel().locator('.state-live').waitFor();
    });

    it('names the line that changed, the end of a long key, and no writer where nobody is known', async () => {
      const { page, screenshot } = workbench();
      await put('/config/a', 'host: db\nport: 2\n');
      await put(longKey, '3');
      await row('port 1 → 2').waitFor();
      await row('replicas').waitFor();
      const [start, end] = await row('replicas').locator('.cut-text > *').all();
      assert.equal(await end?.textContent(), '/replicas');
      assert.ok(await start?.evaluate(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth));
      assert.ok(await end?.evaluate(({ scrollWidth, clientWidth }) => scrollWidth <= clientWidth));
      assert.equal(await grid().getByRole('columnheader', { name: 'Key' }).count(), 1);
      assert.equal(await grid().getByRole('columnheader', { name: 'Written By' }).count(), 0);
      await screenshot('watch without Kubernetes');
      const size = page.viewportSize();
      await page.setViewportSize(narrow);
      await page.keyboard.press('ControlOrMeta+B');
      await waitForFit(page, narrow.width);
      await screenshot('watch without Kubernetes narrow');
      await page.keyboard.press('ControlOrMeta+B');
      await page.setViewportSize(size ?? narrow);
    });

    it('reaches the buttons of a row by arrow keys, and leaves the list with one Tab', async () => {
      const { page } = workbench();
      await grid().focus();
      await page.keyboard.press('End');
      await panel().getByRole('region', { name: 'Event details' }).getByText(longKey).waitFor();
      await page.keyboard.press('ArrowRight');
      await row('replicas').locator('vscode-button:focus').waitFor();
      await page.keyboard.press('ArrowLeft');
      await grid().and(panel().locator(':focus')).waitFor();
      await page.keyboard.press('Tab');
      await panel().getByRole('region', { name: 'Event details' }).locator(':focus').first().waitFor();
      await page.keyboard.press('Shift+Tab');
      await page.keyboard.press('Shift+Tab');
      await panel().getByRole('toolbar').locator(':focus').first().waitFor();
    });

    it('keeps the focus on its row while a key is deleted', async () => {
      const { page } = workbench();
      await grid().focus();
      await page.keyboard.press('End');
      await page.keyboard.press('Shift+F10');
      await chooseFromMenu(page, 'Delete Key…');
      await dialog(page)
        .getByRole('button', { name: /^Delete/ })
        .click();
      await row('Deleted').waitFor();
      await grid().and(panel().locator(':focus')).waitFor();
      await page.keyboard.press('ArrowDown');
      await row('Deleted').and(panel().locator('[aria-selected="true"]')).waitFor();
    });
  });
});
