import assert from 'node:assert/strict';
import { openEtcd } from '#core/etcd/openEtcd';
import { lastApplied } from '#core/secrets/internal/secretObjects';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { storedKeys } from '#test/support/kubernetesA';
import { backupsBeside } from '#test/support/vscode/backups';
import { assertAccessible } from './support/accessibility';
import {
  activeEditor,
  editorText,
  replaceLine,
  save,
  waitForActiveTab,
  waitForDirty,
  waitForEditorText,
} from './support/editor';
import { useWorkbench } from './support/journey';
import { dialogText, pressDialogButton } from './support/messages';
import { panelPage, waitForFit } from './support/panel';
import { enterText, runCommand } from './support/quickInput';
import { openViewContainer, revealRow } from './support/tree';

const password = 'S3cr3t-plain!';
const appliedKey = '/registry/secrets/shop/applied';

describe('the data of a Secret beside the chat', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    for (const { key, value } of storedKeys()) {
      await store.put(key, value);
    }
    store.close();
  });
  after(() => etcd?.stop());
  const workbench = useWorkbench(() => ({
    hasChat: true,
    settings: {
      'etcdscope.connections': [{ id: 'lab', name: 'lab', endpoints: etcd.endpoints }],
      // The default of VS Code. Other windows hide the chat when pictures are taken.
      'workbench.secondarySideBar.defaultVisibility': 'visibleInWorkspace',
    },
  }));
  /** What the chat adds to the next prompt. Without a selection, it only suggests the active file. */
  const attached = () => workbench().page.locator('.chat-attached-context-attachment:not(.disabled)');
  const lens = (text: string) => workbench().page.locator('.codelens-decoration a').filter({ hasText: text });
  const openSecret = async (name: string) => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, `/registry/secrets/shop/${name}`);
    await waitForActiveTab(page, name);
    await page.locator('.part.statusbar').getByText('etcd Secret (YAML)').waitFor();
  };

  it('opens with placeholders, and shows the values at one click', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await revealRow(page, ['lab']);
    await openSecret('plain-opaque');
    await waitForEditorText(page, 'password: (hidden by etcdscope');
    await lens('Reveal Values').waitFor();
    await screenshot('hidden values');
    await lens('Reveal Values').click();
    await waitForEditorText(page, `password: ${Buffer.from(password).toString('base64')}`);
    await lens('Hide Values').waitFor();
    await screenshot('revealed values');
    await lens('Hide Values').click();
    await waitForEditorText(page, 'password: (hidden by etcdscope');
  });

  it('shows the decoded data in a panel, whose selection the chat does not read', async () => {
    const { page, screenshot } = workbench();
    await activeEditor(page).getByText('password', { exact: true }).dblclick();
    await attached().waitFor();
    await screenshot('selection in the chat');
    await page.keyboard.press('Home');
    await attached().waitFor({ state: 'detached' });

    await runCommand(page, 'etcd: Show Decoded Data');
    await waitForActiveTab(page, 'plain-opaque (decoded)');
    const panel = panelPage(page);
    const value = panel.getByRole('region', { name: 'password' });
    const button = panel.getByRole('button', { name: 'Reveal password' });
    await button.waitFor();
    assert.ok(!(await panel.locator('html').innerHTML()).includes(password));
    await button.press('Enter');
    await value.waitFor();
    assert.equal(await value.textContent(), password);
    await value.click();
    await page.keyboard.press('ControlOrMeta+A');
    // The chat follows a selection after half a second.
    await page.waitForTimeout(1500);
    assert.equal(await attached().count(), 0);
    assert.equal(await page.locator('.monaco-editor').getByText(password).count(), 0);
    await assertAccessible(page);

    await panel.getByRole('button', { name: 'Copy password' }).click();
    await page.locator('.part.statusbar').getByText('Value copied').waitFor();
    await button.click();
    await value.waitFor({ state: 'detached' });
  });

  it('masks the values again whenever the tab is shown, and fits beside the chat', async () => {
    const { page } = workbench();
    const size = page.viewportSize();
    await panelPage(page).getByRole('button', { name: 'Reveal conn.json' }).click();
    await panelPage(page).getByRole('region', { name: 'conn.json' }).waitFor();
    await page.getByRole('tab', { name: /^plain-opaque,/ }).click();
    await waitForEditorText(page, 'kind: Secret');
    await page.getByRole('tab', { name: /^plain-opaque \(decoded\)/ }).click();
    await panelPage(page).getByRole('button', { name: 'Reveal conn.json', pressed: false }).waitFor();
    assert.equal(await panelPage(page).getByRole('region').count(), 0);
    await page.setViewportSize({ width: 900, height: 800 });
    await waitForFit(page, 400);
    await page.setViewportSize(size ?? { width: 1280, height: 800 });
  });

  it('follows a Secret that another client changes and deletes, and keeps what is revealed until then', async () => {
    const { page } = workbench();
    const panel = panelPage(page);
    const key = Buffer.from('/registry/secrets/shop/plain-opaque');
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      const original = await store.get(key);
      assert.ok(original);
      const value = panel.getByRole('region', { name: 'password' });
      await panel.getByRole('button', { name: 'Reveal password', pressed: false }).click();
      await value.waitFor();
      await store.put(
        key,
        Buffer.from(Buffer.from(original.value).toString('latin1').replace(password, 'Ch4nged-now!!'), 'latin1'),
      );
      await value.waitFor({ state: 'detached' });
      await panel.getByRole('button', { name: 'Reveal password', pressed: false }).click();
      await panel.getByText('Ch4nged-now!!').waitFor();
      await store.delete(key);
      await panel.getByText(/no longer exists/).waitFor();
      await store.put(key, original.value);
      await panel.getByText(/no longer exists/).waitFor({ state: 'hidden' });
    } finally {
      store.close();
    }
  });

  it('has a page that passes the checks of all pages', async () => {
    const { page, checkPage } = workbench();
    await runCommand(page, 'View: Toggle Secondary Side Bar Visibility');
    await page.getByRole('tab', { name: /^plain-opaque \(decoded\)/ }).click();
    await panelPage(page).getByRole('button', { name: 'Reveal password' }).click();
    await panelPage(page).getByRole('region', { name: 'password' }).waitFor();
    await checkPage('secret data');
  });

  it('opens one value in an editor when it is asked to, after a notice', async () => {
    const { page, screenshot } = workbench();
    await panelPage(page).getByRole('button', { name: 'Edit password' }).click();
    assert.match(await dialogText(page), /chat and other extensions can read/);
    await pressDialogButton(page, 'Open in Editor');
    await waitForActiveTab(page, 'plain-opaque › password');
    await waitForEditorText(page, password);
    await screenshot('entry of a secret');
  });

  it('hides the plaintext that kubectl apply leaves in an annotation', async () => {
    const { page } = workbench();
    const annotations = { [lastApplied]: '{"kind":"Secret","stringData":{"a":"madeup"}}\n' };
    const metadata = { name: 'applied', namespace: 'shop', annotations };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data: { kept: 'a2VwdA==', typed: 'b2xk' } };
    await etcd.etcdctl(['put', appliedKey, JSON.stringify(secret)]);
    await openSecret('applied');
    await waitForEditorText(page, 'typed: (hidden by etcdscope');
    const text = await editorText(page);
    assert.match(text, /last-applied-configuration:/);
    assert.doesNotMatch(text, /madeup/);
  });

  /** Types a value, reloads the window, and saves the text that VS Code has restored. Returns the stored object. */
  const saveAfterReload = async (typed: string) => {
    const { page, folder } = workbench();
    await replaceLine(page, 'typed:', `typed: ${typed}`);
    await eventually('the backup', async () => (await backupsBeside(folder)).some(text => text.includes(typed)));
    page.once('dialog', dialog => dialog.accept());
    await page.reload();
    await waitForEditorText(page, `typed: ${typed}`);
    await lens('Edit Entry…').waitFor();
    await activeEditor(page).getByText(typed).click();
    await save(page);
    await pressDialogButton(page, 'Save and Allow in This Window');
    await waitForDirty(page, false);
    return JSON.parse(String(await etcd.etcdctl(['get', appliedKey, '--print-value-only'])));
  };

  it('keeps the hidden values of an unsaved text across a reload', async () => {
    const { data, metadata } = await saveAfterReload('Zmlyc3Q=');
    assert.deepEqual(data, { kept: 'a2VwdA==', typed: 'Zmlyc3Q=' });
    assert.match(metadata.annotations[lastApplied], /madeup/);
    await waitForEditorText(workbench().page, 'typed: (hidden by etcdscope');
  });

  it('saves a restored text that has the values themselves, and hides them in the next window', async () => {
    const { page, folder } = workbench();
    await lens('Reveal Values').click();
    await waitForEditorText(page, 'kept: a2VwdA==');
    assert.deepEqual((await saveAfterReload('c2Vjb25k')).data, { kept: 'a2VwdA==', typed: 'c2Vjb25k' });
    await lens('Hide Values').waitFor();
    await eventually('no backup', async () => !(await backupsBeside(folder)).some(text => text.includes('c2Vjb25k')));
    await page.reload();
    await waitForEditorText(page, 'kept: (hidden by etcdscope');
  });
});
