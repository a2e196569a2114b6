import assert from 'node:assert/strict';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { useWorkbench } from '../support/journey';
import { dialog, pressDialogButton, pressNotificationButton, waitForNotification } from '../support/messages';
import { enterText, pick } from '../support/quickInput';
import { reviewBox, reviewButton, toggleBox, waitForReviewText } from '../support/reviewPage';
import { chooseFromContextMenu, openViewContainer, treeRow } from '../support/tree';

describe('a repository with a folder of keys', () => {
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd();
    await etcd.etcdctl(['put', '/shop/db.json', '{"max":20,"password":"hunter2","update_time":2}']);
    await etcd.etcdctl(['put', '/shop/features/wishlist', 'off']);
    await etcd.etcdctl(['put', '/shop/hotfix', 'on']);
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [{ id: 'shop', name: 'shop', endpoints: etcd.endpoints }] },
    workspaceFiles: {
      '.etcdscope.json': JSON.stringify({
        environments: { prod: { connection: 'shop', prefix: '/shop/', production: true } },
        ignoreFields: ['update_time'],
      }),
      '.vscode/settings.json': JSON.stringify({
        'etcdscope.connections': [{ name: 'team', endpoints: etcd.endpoints }],
      }),
      'config/.etcdscope-folder.json': JSON.stringify({ version: 1, prefix: '/shop/' }),
      'config/db.json': '{"max":50,"password":"(hidden by etcdscope)","update_time":1}\n',
      'config/features/wishlist': 'on\n',
      'config/features/reviews': 'on',
    },
  }));

  it('offers to import the connections of the workspace', async () => {
    const { page } = workbench();
    await waitForNotification(page, /^This workspace has connections/);
    await pressNotificationButton(page.locator('.notifications-center .notification-list-item'), 'Import Connections…');
    await dialog(page).getByText(/team/).first().waitFor();
    await pressDialogButton(page, 'Add');
    await treeRow(page, 'team').waitFor();
  });

  it('is compared from the Explorer, and applied as production requires it', async () => {
    const { page, checkPage } = workbench();
    await openViewContainer(page, 'Explorer');
    await chooseFromContextMenu(treeRow(page, 'config'), 'Compare with etcd');
    await pick(page, /^prod/);
    await waitForReviewText(page, 'Ignored by rules: fields of 1 key.');
    await toggleBox(reviewBox(page, '/shop/db.json'));
    await toggleBox(reviewBox(page, '/shop/features/wishlist'));
    await waitForReviewText(page, /You can undo this/);
    await checkPage('folder');
    await reviewButton(page, 'Write 2 Keys to shop').click();
    await enterText(page, 'shop');
    await waitForReviewText(page, 'Changed 2 of 2 keys.');
    assert.equal(
      await etcd.etcdctl(['get', '/shop/', '--prefix', '--print-value-only']),
      '{"max":50,"password":"hunter2","update_time":2}\non\non\n',
    );
  });
});
