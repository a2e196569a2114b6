import assert from 'node:assert/strict';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { putKubernetesKeys } from '#test/support/overviewKnowledge';
import { useWorkbench } from '../support/journey';
import { pressDialogButton } from '../support/messages';
import { panelPage, visibleWebview, waitForFit } from '../support/panel';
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
    size: { width: 1440, height: 900 },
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
    await chooseFromContextMenu(treeRow(page, 'banner'), 'Delete Key…');
    await pressDialogButton(page, 'Delete Key');
    await treeRow(page, 'banner').waitFor({ state: 'detached' });
    await overview().getByText('You have changed keys since the last check.').waitFor();
    const undo = overview().getByRole('listitem').filter({ hasText: 'banner' }).getByRole('button', { name: 'Undo' });
    // A notification can cover it.
    await undo.press('Enter');
    await treeRow(page, 'banner').waitFor();
    await undo.waitFor({ state: 'detached' });
  });

  it('fits one screen, and keeps the result of a check that it has offered', async () => {
    const { page, checkPage } = workbench();
    const link = overview().getByRole('button', { name: 'Leftovers', exact: true });
    await link.press('Enter');
    await overview().getByRole('link', { name: 'Back to Overview' }).click();
    await overview().getByRole('button', { name: 'etcd Upgrade' }).waitFor();
    await link.waitFor({ state: 'detached' });
    assert.deepEqual(await page.locator('.tab').allTextContents(), ['Overview: production']);
    const html = overview().locator('html');
    assert.ok(await html.evaluate(({ scrollHeight, clientHeight }) => scrollHeight <= clientHeight));
    await checkPage('overview');
  });

  it('has the same strip on each page, and moves one to the side', async () => {
    const { page } = workbench();
    const strip = overview().getByRole('navigation', { name: 'Pages' });
    const names = ['Overview', 'Members', 'Health', 'Encryption', 'History', 'Space', 'Backups'];
    for (const name of ['History', 'Health', 'Members']) {
      await strip.getByRole('link', { name, exact: true }).click();
      await strip.locator('[aria-current]', { hasText: name }).waitFor();
      assert.deepEqual(await strip.locator(':scope > .page').allTextContents(), names);
      assert.deepEqual(await page.locator('.tab').allTextContents(), [`${name}: production`]);
    }
    await strip.getByText('More').click();
    await strip.getByRole('link', { name: 'Open to the Side' }).click();
    await page.getByRole('tab', { name: 'Health: production' }).waitFor();
    await page.getByRole('tab', { name: 'Members: production' }).getByRole('button', { name: 'Close' }).click();
    await eventually('one page', async () => assert.equal(await page.locator(visibleWebview).count(), 1));
    await strip.getByRole('link', { name: 'Overview', exact: true }).click();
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
    await treeRow(page, 'All Clusters').getByText('production: no quorum').waitFor();
    await screenshot('overview without a quorum');
    await page.setViewportSize({ width: 780, height: 1400 });
    await waitForFit(page, 480);
    await screenshot('overview narrow');
  });
});
