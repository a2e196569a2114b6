import assert from 'node:assert/strict';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { useWorkbench } from '../support/journey';
import { clickRow } from '../support/pointer';
import { enterText, quickInput } from '../support/quickInput';
import { chooseFromContextMenu, expandRow, openViewContainer, treeRow, treeTexts } from '../support/tree';

describe('a permission that is revoked while its keys are shown', () => {
  let etcd: RunningEtcd;
  const grant = (prefix: string) => etcd.etcdctl(['role', 'grant-permission', 'dev', 'read', prefix, '--prefix']);

  before(async function () {
    this.timeout(60_000);
    const permissions = ['/app/', '/jobs/'].map(prefix => ({ prefix, type: 'read' }) as const);
    const users = [{ name: 'dev', password: 'password', permissions }];
    etcd = await startEtcd({ auth: { rootPassword: 'root-password', users } });
    for (const key of ['/app/mode', '/app/port', '/jobs/1']) {
      await etcd.etcdctl(['put', key, 'old']);
    }
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [{ name: 'team', endpoints: etcd.endpoints, username: 'dev' }] },
  }));

  it('takes its rows out of the tree, and marks the favorite and the document', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await clickRow(treeRow(page, 'team'));
    await quickInput(page).getByText('Password of user dev').first().waitFor();
    await enterText(page, 'password');
    await expandRow(treeRow(page, '/app'));
    await clickRow(treeRow(page, 'mode'));
    await chooseFromContextMenu(treeRow(page, 'mode'), 'Add to Favorites');
    await treeRow(page, 'app/mode').getByText('old').waitFor();

    await etcd.etcdctl(['role', 'revoke-permission', 'dev', '/app/', '--prefix']);
    await etcd.etcdctl(['put', '/app/mode', 'new']);
    await treeRow(page, 'app/mode').getByText('permission denied').waitFor();
    await treeRow(page, '/app').waitFor({ state: 'detached' });
    await page.getByText(/Permission.denied.·.may.be.outdated/).waitFor();
    await screenshot('revoked permission');
    assert.doesNotMatch(JSON.stringify(await treeTexts(page)), /deleted/);
  });

  it('brings them back when it is granted again', async () => {
    const { page } = workbench();
    await grant('/app/');
    await treeRow(page, '/app').waitFor();
    await treeRow(page, 'app/mode').getByText('new').waitFor();
    await page.getByText(/Permission.denied/).waitFor({ state: 'detached' });
    await chooseFromContextMenu(treeRow(page, 'app/mode'), 'Remove from Favorites');
  });
});
