import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { recordedSnapshot } from '#test/support/kubectlTables';
import { assertAccessible } from '../support/accessibility';
import { useWorkbench } from '../support/journey';
import { panelPage } from '../support/panel';
import { enterText, quickInput, runCommand } from '../support/quickInput';
import { chooseFromContextMenu, expandRow, openViewContainer, treeRow } from '../support/tree';

describe('from a login to the state of the Pods in a backup', () => {
  let etcd: RunningEtcd;
  before(async () => {
    etcd = await startEtcd({ auth: { rootPassword: 'secret' } });
    const [, lease] = (await etcd.etcdctl(['lease', 'grant', '3600'])).split(' ');
    await etcd.etcdctl(['put', 'leader', 'node-1', `--lease=${lease}`]);
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    settings: {
      'workbench.tree.enableStickyScroll': false,
      'etcdscope.connections': [
        { name: 'plain', endpoints: etcd.endpoints, backups: dirname(recordedSnapshot), backupMaxAge: '1s' },
      ],
    },
  }));

  it('asks for the name and the password, and previews a value with its lease', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'plain').click();
    await quickInput(page).getByText('requires a user name').waitFor();
    await enterText(page, 'root');
    await quickInput(page).locator('input[type=password]').waitFor();
    await enterText(page, 'secret');
    await treeRow(page, 'leader').filter({ hasText: 'node-1' }).filter({ hasText: 'lease' }).waitFor();
  });

  it('checks the backups, and opens one from its row', async () => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Check Backups');
    const open = panelPage(page).getByRole('button', { name: 'snapshot.db.gz' });
    await open.waitFor();
    await assertAccessible(page);
    await open.click();
    await treeRow(page, 'configmaps').waitFor();
  });

  it('shows the status in the tree and in a table, which leads to the object', async () => {
    const { page } = workbench();
    await expandRow(treeRow(page, 'pods'));
    await expandRow(treeRow(page, 'default'));
    await treeRow(page, 'crashing').filter({ hasText: 'CrashLoopBackOff' }).waitFor();
    await chooseFromContextMenu(treeRow(page, 'pods'), 'Open as Table');
    await panelPage(page).getByText('ContainerCreating').waitFor();
    await assertAccessible(page);
    assert.equal(await panelPage(page).locator('.table-actions').count(), 0, 'No empty cell covers the ages');
    await panelPage(page).getByRole('textbox', { name: 'Filter' }).fill('oomkilled');
    await panelPage(page).getByText('ContainerCreating').waitFor({ state: 'hidden' });
    await panelPage(page).getByText('killed', { exact: true }).filter({ visible: true }).dblclick();
    // The table stays the active editor.
    await page.locator('.view-line').filter({ hasText: 'name:\u00a0killed' }).first().waitFor();
  });
});
