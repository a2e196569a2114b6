import assert from 'node:assert/strict';
import { openEtcd } from '#core/etcd/openEtcd';
import { lastApplied } from '#core/kubernetes/shownValue';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { storedKeys } from '#test/support/kubernetesA';
import { assertAccessible } from './support/accessibility';
import { activeEditor, waitForActiveTab, waitForEditorText } from './support/editor';
import { useWorkbench } from './support/journey';
import {
  dialogText,
  notificationTexts,
  pressDialogButton,
  pressNotificationButton,
  waitForNotification,
} from './support/messages';
import { panelPage, waitForFit } from './support/panel';
import { enterText, runCommand } from './support/quickInput';
import { openViewContainer, revealRow } from './support/tree';

const password = 'S3cr3t-plain!';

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
  const chatNotices = async () =>
    (await notificationTexts(workbench().page)).filter(text => text.includes("VS Code's chat can add text"));
  const openSecret = async (name: string) => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, `/registry/secrets/shop/${name}`);
    await waitForActiveTab(page, name);
    await page.locator('.part.statusbar').getByText('etcd Secret (YAML)').waitFor();
  };

  it('explains that the chat reads editors, when the first Secret opens', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await revealRow(page, ['lab']);
    await openSecret('plain-opaque');
    await waitForNotification(page, /VS Code's chat can add text/);
    assert.equal((await chatNotices()).length, 1);
    await screenshot('chat notice');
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

  it('turns the context of the chat off at a click, and does not explain it again', async () => {
    const { page, checkPage } = workbench();
    assert.equal((await chatNotices()).length, 1);
    const notice = page.locator('.notification-list-item').filter({ hasText: "VS Code's chat" });
    await pressNotificationButton(notice, 'Turn Off Automatic Context');
    await openSecret('shop-tls');
    await activeEditor(page).getByText('kind', { exact: true }).dblclick();
    await page.locator('.chat-attached-context-attachment').first().waitFor({ state: 'detached' });
    await runCommand(page, 'View: Toggle Secondary Side Bar Visibility');
    await page.getByRole('tab', { name: /^plain-opaque \(decoded\)/ }).click();
    await panelPage(page).getByRole('button', { name: 'Reveal password' }).click();
    await panelPage(page).getByRole('region', { name: 'password' }).waitFor();
    await checkPage('secret data');
    assert.deepEqual(await chatNotices(), []);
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

  it('covers the plaintext that kubectl apply leaves in an annotation', async () => {
    const annotations = { [lastApplied]: '{"kind":"Secret","stringData":{"a":"madeup"}}\n' };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'applied', namespace: 'shop', annotations } };
    await etcd.etcdctl(['put', '/registry/secrets/shop/applied', JSON.stringify(secret)]);
    await openSecret('applied');
    const text = workbench().page.locator('.view-line').getByText('madeup');
    await eventually('the cover', async () =>
      assert.equal(
        await text.evaluate(node => node.ownerDocument.defaultView.getComputedStyle(node).color),
        'rgba(0, 0, 0, 0)',
      ),
    );
  });
});
