/** The views that the README and the Marketplace show, on a real control plane. */
import { type Shop, startShop } from '#test/support/controlPlane/startShop';
import { skip } from '#test/support/skip';
import { UnavailableError } from '#test/support/unavailableError';
import { closeAllEditors, waitForActiveTab, waitForEditorText } from './support/editor';
import { useWorkbench } from './support/journey';
import { panelPage } from './support/panel';
import { enterText, quickInput, runCommand } from './support/quickInput';
import { chooseFromContextMenu, goToDirectory, openRow, openViewContainer, treeRow } from './support/tree';

describe('the main views, on a real control plane', function () {
  this.timeout(600_000);
  let shop: Shop;
  before(async function () {
    try {
      shop = await startShop();
    } catch (error) {
      if (error instanceof UnavailableError) {
        skip(this, error.message);
      }
      throw error;
    }
  });
  after(() => shop?.plane.stop());

  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [shop.connection], 'workbench.tree.enableStickyScroll': false },
  }));
  const panel = () => panelPage(workbench().page);

  it('shows a decoded object beside the tree', async () => {
    const { page, pictures } = workbench();
    await shop.rollOut('checkout', '2.4.1');
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'registry').waitFor();
    await goToDirectory(page, '/registry/deployments/shop/');
    await openRow(treeRow(page, 'checkout'));
    await waitForEditorText(page, 'kind: Deployment');
    await pictures('showcase object');
    await closeAllEditors(page);
  });

  it('finds the Secrets that were written before encryption was turned on', async () => {
    const { page, pictures } = workbench();
    await goToDirectory(page, '/registry/secrets/payments/');
    await runCommand(page, 'etcd: Audit Encryption at Rest…');
    await panel().getByText('Not encrypted: 3 of 19 Secrets').first().waitFor();
    await pictures('showcase audit');
  });

  it('shows the members', async () => {
    const { page, pictures } = workbench();
    await runCommand(page, 'etcd: Show Members');
    await panel().getByText('All 3 voting members reachable; one can fail').first().waitFor();
    await page.keyboard.press('ControlOrMeta+B');
    await panel().locator('.line-chart canvas').first().waitFor();
    await pictures('showcase members');
    await page.keyboard.press('ControlOrMeta+B');
    await closeAllEditors(page);
  });

  it('watches a rollout', async () => {
    const { page, pictures } = workbench();
    await runCommand(page, 'etcd: Watch…');
    await quickInput(page).getByText('Use What Was Typed').waitFor();
    await enterText(page, '/registry/deployments/shop/');
    await panel().getByRole('button', { name: 'Pause' }).waitFor();
    await goToDirectory(page, '/registry/pods/shop/');
    await shop.rollOut('web', '2.5.0');
    await panel().getByRole('row').filter({ hasText: 'web:2.5.0' }).first().click();
    await panel().getByRole('list', { name: 'What Changed' }).getByRole('listitem').first().waitFor();
    await pictures('showcase watch');
    await closeAllEditors(page);
  });

  it("shows the fields of an application's keys", async () => {
    const { page, pictures } = workbench();
    await goToDirectory(page, '/gateway/routes/');
    await chooseFromContextMenu(treeRow(page, 'routes'), 'Open as Table');
    await waitForActiveTab(page, /routes/);
    await panel().getByRole('columnheader', { name: 'uri', exact: true }).waitFor();
    await pictures('showcase application');
    await closeAllEditors(page);
  });

  it('names a member that is down', async () => {
    const { page, pictures } = workbench();
    await shop.plane.etcd.members[2]?.kill();
    await runCommand(page, 'etcd: Run Health Check');
    await panel()
      .getByRole('heading', { name: /cp-3 is down/ })
      .last()
      .waitFor();
    await pictures('showcase health');
  });
});
