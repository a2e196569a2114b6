import assert from 'node:assert/strict';
import { openEtcd } from '../../../src/core/etcd';
import { type RunningEtcd, startEtcd } from '../../support/etcd';
import { eventually } from '../../support/eventually';
import { putKubernetesKeys } from '../../support/overviewKnowledge';
import { useWorkbench } from '../support/journey';
import { pressDialogButton } from '../support/messages';
import { panelPage, waitForFit } from '../support/panel';
import { pick, quickInput } from '../support/quickInput';
import { chooseFromContextMenu, openViewContainer, treeRow } from '../support/tree';

describe('the Overview of one of several clusters', () => {
  let etcd: RunningEtcd;

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd({ members: 3 });
    const store = await openEtcd({ endpoints: etcd.endpoints });
    await putKubernetesKeys(store).finally(() => store.close());
    await etcd.etcdctl(['put', 'banner', 'hello']);
  });
  after(async () => {
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    size: { width: 1440, height: 1100 },
    settings: {
      'etcdscope.connections': ['production', 'staging', 'lab'].map(name => ({ name, endpoints: etcd.endpoints })),
    },
  }));
  const overview = () => panelPage(workbench().page);
  const tile = (name: string) => overview().getByRole('region', { name, exact: true });

  it('opens from the row above them, and connects only to that one', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'All Clusters').getByText('3 not connected').click();
    await quickInput(page).getByPlaceholder('Choose a cluster').waitFor();
    await pick(page, 'production');
    await tile('Members').getByText('3 of 3 reachable').waitFor();
    await overview().getByRole('button', { name: 'Show Details' }).waitFor();
    await treeRow(page, 'All Clusters').getByText('2 not connected').waitFor();
  });

  it('takes a change back', async () => {
    const { page } = workbench();
    const keyCount = async () =>
      Number((await overview().locator('.facts span', { hasText: /keys$/ }).innerText()).replace(/\D/g, ''));
    const before = await keyCount();
    assert.ok(before > 0);
    await chooseFromContextMenu(treeRow(page, 'banner'), 'Delete Key…');
    await pressDialogButton(page, 'Delete Key');
    await treeRow(page, 'banner').waitFor({ state: 'detached' });
    await eventually('a new health check', async () => assert.equal(await keyCount(), before - 1));
    const undo = overview().getByRole('listitem').filter({ hasText: 'banner' }).getByRole('button', { name: 'Undo' });
    // A notification can cover it.
    await undo.press('Enter');
    await treeRow(page, 'banner').waitFor();
    await undo.waitFor({ state: 'detached' });
  });

  it('opens the page of a tile in the same tab, and keeps its result', async () => {
    const { page, checkPage } = workbench();
    await tile('Leftovers').getByText('Not checked').waitFor();
    await tile('Leftovers').getByRole('button').press('Enter');
    await overview().getByRole('link', { name: 'Back to Overview' }).click();
    await tile('Leftovers')
      .getByText(/just now|ago/)
      .waitFor();
    assert.deepEqual(await page.locator('.tab').allTextContents(), ['Overview: production']);
    await checkPage('overview');
  });

  it('checks again when the button of a tile is pressed again', async () => {
    await etcd.etcdctl([
      'put',
      '/registry/configmaps/vanished/settings',
      '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"settings","namespace":"vanished"}}',
    ]);
    await tile('Leftovers').getByRole('button').press('Enter');
    await overview().getByText('vanished').first().waitFor({ state: 'attached' });
    await overview().getByRole('link', { name: 'Back to Overview' }).click();
  });

  it('finds an object by what was typed into its field', async () => {
    const { page } = workbench();
    await overview().getByRole('button', { name: 'Find an object' }).click();
    await quickInput(page).getByPlaceholder('What do you want to do').fill('plain-opaque');
    await quickInput(page).locator('.label-name', { hasText: 'plain-opaque' }).first().waitFor();
    await page.keyboard.press('Escape');
  });

  it('shows a lost quorum without a click, also in a narrow tab', async () => {
    const { page, screenshot } = workbench();
    await Promise.all(etcd.members.slice(1).map(member => member.kill()));
    await overview().locator('.verdict-sentence', { hasText: 'Quorum is lost' }).waitFor();
    await treeRow(page, 'All Clusters')
      .getByText(/production: (no quorum|quorum lost)/)
      .waitFor();
    await screenshot('overview without a quorum');
    await page.setViewportSize({ width: 780, height: 1400 });
    await waitForFit(page, 480);
    await screenshot('overview narrow');
  });
});
