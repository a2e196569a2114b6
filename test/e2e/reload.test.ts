import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { activeEditor, save, typeOver, waitForActiveTab, waitForDirty, waitForEditorText } from './support/editor';
import { useWorkbench } from './support/journey';
import {
  dialogText,
  notificationTexts,
  pressDialogButton,
  pressNotificationButton,
  waitForNotification,
} from './support/messages';
import { panelPage } from './support/panel';
import { clickRow } from './support/pointer';
import { enterText, pick, quickInput, runCommand } from './support/quickInput';
import { reloadWindow } from './support/reloadWindow';
import { chooseFromContextMenu, openViewContainer, treeRow } from './support/tree';

const key = '/registry/configmaps/default/kube-root-ca.crt';

describe('a reload of the window', function () {
  this.timeout(300_000);
  let directory: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    settings: {
      'editor.autoSurround': 'never',
      'etcdscope.connections': [
        { id: 'closed', name: 'closed', endpoints: etcd.endpoints },
        { id: 'cluster', name: 'kubernetes-a', endpoints: etcd.endpoints },
      ],
    },
  }));
  const panel = () => panelPage(workbench().page);
  const put = (name: string) => store.put(bytesFromText(name), bytesFromText('value'));
  const reload = async () => {
    const { page } = workbench();
    const tabs = await page.locator('.tab').allTextContents();
    await reloadWindow(page);
    return tabs;
  };

  it('connects what was open again, and leaves closed what the user has closed', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await clickRow(treeRow(page, 'closed'));
    await treeRow(page, 'configmaps').waitFor();
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, '/registry/namespaces/default');
    await waitForEditorText(page, 'kind: Namespace');
    await runCommand(page, 'View: Keep Editor');
    await chooseFromContextMenu(treeRow(page, 'closed'), 'Disconnect');
    await treeRow(page, 'configmaps').waitFor({ state: 'detached' });
    await clickRow(treeRow(page, 'kubernetes-a'));
    await treeRow(page, 'configmaps').waitFor();
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, key);
    await waitForEditorText(page, 'BEGIN CERTIFICATE');
    await runCommand(page, 'View: Keep Editor');
    await reload();
    await treeRow(page, 'configmaps').waitFor();
    await waitForEditorText(page, 'BEGIN CERTIFICATE');
    await screenshot('reload connections');
    await page.locator('.tab', { hasText: 'default' }).click();
    await page.getByRole('button', { name: 'Try Again' }).waitFor();
    await waitForNotification(page, /^Connect to/);
    assert.deepEqual(await notificationTexts(page), ["Connect to 'closed' to open its keys."]);
    await screenshot('reload closed');
    assert.match((await treeRow(page, 'closed').textContent()) ?? '', /disconnected/);
    await pressNotificationButton(page.locator('.notifications-center .notification-list-item'), 'Connect');
    await waitForEditorText(page, 'kind: Namespace');
    await chooseFromContextMenu(treeRow(page, 'closed'), 'Disconnect');
  });

  const open = async (name: string, text: string) => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, name);
    await waitForActiveTab(page, name.slice(name.lastIndexOf('/') + 1));
    await waitForEditorText(page, text);
  };
  const editAndReload = async (text: string, meanwhile?: () => Promise<unknown>) => {
    const { page } = workbench();
    await typeOver(page, text);
    // Nothing shows when VS Code has stored its copy of the text, which it does after a second.
    await page.waitForTimeout(3000);
    await meanwhile?.();
    await reload();
    await waitForEditorText(page, text);
    // The text appears before the cluster is connected.
    await activeEditor(page).click();
  };
  const value = async (name: string) => Buffer.from((await store.get(bytesFromText(name)))?.value ?? []).toString();
  const compact = async () => etcd.etcdctl(['compact', String((await put('/compacted')).revision)]);

  it('saves an edit from before without a question, unless the key was changed', async () => {
    const { page } = workbench();
    await put('/registry/edited');
    await open('/registry/edited', 'value');
    await editAndReload('first');
    await save(page);
    await waitForDirty(page, false);
    await editAndReload('second', async () => {
      await put('/registry/edited');
      await compact();
    });
    await save(page);
    assert.match(await dialogText(page), /was changed at revision [\d,]+, and your text is based on revision \d/);
    await pressDialogButton(page, 'Cancel');
    await waitForNotification(page, /was changed since you opened it/);
    await page
      .locator('.statusbar')
      .getByText(/kubernetes-a · Revision [\d,]+ · Text · Outdated/)
      .waitFor({ timeout: 20_000 });
    await activeEditor(page).click();
    await save(page);
    await pressDialogButton(page, 'Overwrite');
    await waitForDirty(page, false);
  });

  it('says that the base of an edit is unknown if it is compacted, and the key has a different format', async () => {
    const { page } = workbench();
    await editAndReload('[3]', async () => {
      await store.put(bytesFromText('/registry/edited'), bytesFromText('[]'));
      await compact();
    });
    await save(page);
    assert.match(await dialogText(page), /unknown which revision/);
    await pressDialogButton(page, 'Cancel');
    await waitForNotification(page, /You canceled the save/);
    await page.locator('.statusbar').getByText('kubernetes-a · May Be Outdated').waitFor({ timeout: 20_000 });
    await activeEditor(page).click();
    await save(page);
    await pressDialogButton(page, 'Overwrite');
    await waitForDirty(page, false);
  });

  it('merges an edit from before, also of a secret whose own revision is compacted', async () => {
    const { page, screenshot } = workbench();
    const putConfig = (host: string) =>
      store.put(bytesFromText('/app/config'), bytesFromText(`{"host":"${host}","port":1,"password":"correct-horse"}`));
    await putConfig('a');
    await compact();
    await open('/app/config', '"port": 1,');
    await screenshot('reload formatted JSON');
    await editAndReload('{"host": "a", "port": 2, "password": "correct-horse"}', async () => {
      await putConfig('b');
      await putConfig('c');
    });
    await page.getByText('Changed in the meantime').waitFor();
    await save(page);
    await waitForEditorText(page, '"host": "c",');
    assert.equal(await value('/app/config'), '{"host":"c","port":2,"password":"correct-horse"}');
  });

  it('knows that a key is new, and creates it without a question', async () => {
    const { page, screenshot } = workbench();
    await chooseFromContextMenu(treeRow(page, 'kubernetes-a'), 'New Key…');
    await enterText(page, '/app/fresh');
    await waitForActiveTab(page, 'fresh');
    await editAndReload('never stored');
    await page.locator('.statusbar').getByText('New Key, Not Saved').waitFor();
    // VS Code checks a moment later whether a file is deleted.
    await page.waitForTimeout(1000);
    await screenshot('reload new key');
    assert.equal(await page.locator('.tab.active .strikethrough').count(), 0);
    await save(page);
    await waitForDirty(page, false);
    assert.equal(await value('/app/fresh'), 'never stored');
  });

  it('brings back the dashboard', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'etcd: Show Members');
    await panel().locator('.member[data-reach="reachable"]').waitFor();
    const tabs = await reload();
    await panel().locator('.member[data-reach="reachable"]').waitFor();
    assert.deepEqual(await page.locator('.tab').allTextContents(), tabs);
    await screenshot('reload dashboard');
  });

  it('opens no second tab for a page that has been hidden since', async () => {
    const { page } = workbench();
    await page.locator('.tab', { hasText: 'edited' }).click();
    await reload();
    await page.locator('.statusbar').getByText(/rev/i).first().waitFor();
    await runCommand(page, 'etcd: Show Members');
    await panel().locator('.member[data-reach="reachable"]').waitFor();
    assert.equal(await page.locator('.tab', { hasText: 'Members' }).count(), 1);
  });

  it('opens other pages in the tab of the dashboard, goes back, and brings back the last page', async () => {
    const { page, screenshot } = workbench();
    const link = (name: string) =>
      panel().getByRole('navigation', { name: 'Pages' }).getByRole('link', { name, exact: true });
    const member = panel().locator('.member[data-reach="reachable"]');
    const openAccess = async () => {
      await panel().getByRole('navigation', { name: 'Pages' }).getByText('More').click();
      await link('Access').click();
    };
    const count = await page.locator('.tab').count();
    await openAccess();
    await page.locator('.tab', { hasText: 'Access: kubernetes-a' }).waitFor();
    await link('Back to Members').waitFor();
    await screenshot('reload pages');
    await link('Back to Members').press('Alt+ArrowLeft');
    await member.waitFor();
    await link('Overview').press('Enter');
    await link('Back to Members').click();
    await member.waitFor();
    await openAccess();
    await panel().locator('h1', { hasText: 'Access' }).waitFor();
    assert.equal(await page.locator('.tab').count(), count);
    await reload();
    await panel().locator('.verdict', { hasText: 'was not kept' }).waitFor();
    await link('Members').click();
    await member.waitFor();
    assert.equal(await page.locator('.tab').count(), count);
  });

  it('replays the events of a watch, and continues it', async () => {
    const { page, screenshot } = workbench();
    const event = (hasText: string | RegExp) => panel().locator('.table-body [role="row"]:not([hidden])', { hasText });
    await runCommand(page, 'etcd: Watch…');
    await quickInput(page).getByText('Use What Was Typed').waitFor();
    await enterText(page, '/watched/');
    await panel().locator('.state-empty').waitFor();
    await put('/watched/first');
    await event('/watched/first').waitFor();
    await reload();
    await event('/watched/first').waitFor();
    await event(/events after revision [\d,]+ are replayed/).waitFor();
    await event(/Watching from revision [\d,]+ on/).waitFor();
    await put('/watched/second');
    await event('/watched/second').waitFor();
    await put('/watched/third');
    await event('/watched/third').waitFor();
    await screenshot('reload watch');
  });

  it('says when an audit was made, and runs none', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'etcd: Audit Encryption at Rest…');
    const verdict = panel().locator('.verdict-sentence');
    await verdict.filter({ hasText: '9 of 25 Secrets' }).waitFor();
    await reload();
    await verdict.filter({ hasText: /^Result of .+: Not encrypted: 9 of 25 Secrets/ }).waitFor();
    await screenshot('reload audit');
    await panel().getByRole('button', { name: 'Audit Again' }).click();
    await pick(page, 'Without a Configuration');
    await verdict.filter({ hasText: /^Not encrypted: 9 of 25 Secrets/ }).waitFor();
  });

  it('shows no message for any of it', async () => {
    assert.deepEqual(await notificationTexts(workbench().page), []);
  });
});
