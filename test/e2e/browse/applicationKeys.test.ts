import assert from 'node:assert/strict';
import { bytesFromText, latin1FromBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { readKey } from '#core/keyspace/readKey';
import { createCheckoutFile, createRoute, writeApplicationKeys } from '#test/support/demo/applicationKeys';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { closeAllEditors, replaceLine, waitForActiveTab, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { dialogText, pressDialogButton } from '../support/messages';
import { panelPage } from '../support/panel';
import { clickRow } from '../support/pointer';
import { enterText, quickInput, runCommand } from '../support/quickInput';
import { reloadWindow } from '../support/reloadWindow';
import { chooseFromContextMenu, expandRow, goToDirectory, openViewContainer, treeRow } from '../support/tree';

describe("an application's keys", () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const checkout = '/config/prod/checkout.yaml';
  const put = (key: string, value: string) => store.put(bytesFromText(key), bytesFromText(value));
  const read = async (key: string) =>
    latin1FromBytes((await readKey(store, bytesFromText(key)))?.value ?? assert.fail());

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    await writeApplicationKeys(store);
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    size: { width: 1440, height: 800 },
    settings: {
      'workbench.secondarySideBar.defaultVisibility': 'hidden',
      'etcdscope.connections': [{ name: 'shop', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));
  const panel = () => panelPage(workbench().page);
  const row = (text: string) => panel().getByRole('row').filter({ hasText: text });
  const header = (name: string) => panel().getByRole('columnheader', { name, exact: true });
  const waitForCount = (text: string) => panel().getByText(text, { exact: true }).waitFor();

  it('are browsed by directory with Enter and Escape, and have their fields as columns', async () => {
    const { page, checkPage } = workbench();
    await openViewContainer(page, 'etcd');
    await goToDirectory(page, '/gateway/routes/');
    await treeRow(page, '512…643514').getByText('checkout-list').waitFor();
    await runCommand(page, 'etcd: Open as Table');
    await enterText(page, '/');
    await row('gateway/').click();
    await page.keyboard.press('Enter');
    await row('routes/').dblclick();
    await header('uri').waitFor();
    await checkPage('application table');
    await page.keyboard.press('/');
    await page.keyboard.type('payments.shop');
    await page.keyboard.press('Enter');
    await waitForCount('3 of 12 keys');
    await page.keyboard.press('Escape');
    await waitForCount('12 keys');
    await page.keyboard.press('Escape');
    await row('routes/')
      .and(panel().getByRole('row', { selected: true }))
      .waitFor();
    await page.keyboard.press('Enter');
    await waitForActiveTab(page, '/gateway/routes/');
  });

  it('keep the columns and the order that the user has chosen for their prefix', async () => {
    const { page } = workbench();
    await header('uri').waitFor();
    await panel().getByRole('button', { name: 'Columns' }).click();
    for (const name of ['upstream.nodes', 'priority']) {
      await quickInput(page).getByText(name, { exact: true }).click();
    }
    await quickInput(page).getByRole('button', { name: 'OK' }).click();
    await header('upstream.nodes').waitFor({ state: 'detached' });
    await header('priority').getByRole('button').click();
    await eventually('the order', async () =>
      assert.match((await row('/api/').last().textContent()) ?? '', /cart-list/),
    );
    await closeAllEditors(page);
    await runCommand(page, 'etcd: Open as Table');
    await enterText(page, '/gateway/routes/');
    await header('priority').and(panel().locator('[aria-sort="ascending"]')).waitFor();
    assert.equal(await header('upstream.nodes').count(), 0);
    await closeAllEditors(page);
  });

  it('are starred, and a favorite is marked until it is opened, also after a reload', async () => {
    const { page, screenshot } = workbench();
    await goToDirectory(page, '/config/prod/');
    await chooseFromContextMenu(treeRow(page, 'checkout.yaml'), 'Add to Favorites');
    await chooseFromContextMenu(treeRow(page, 'routes'), 'Add to Favorites');
    const file = treeRow(page, 'prod/checkout.yaml');
    const routes = treeRow(page, 'gateway/routes/');
    await routes.getByText('12', { exact: true }).waitFor();
    assert.equal(await file.getByText('changed').count(), 0);
    await put(checkout, createCheckoutFile('prod', 50, 'info'));
    await put(createRoute(2).key, createRoute(2).value);
    await file.getByText('changed').waitFor();
    await routes.getByText('changed · 12').waitFor();
    await screenshot('favorites');
    await clickRow(file);
    await waitForEditorText(page, 'max: 50');
    await file.getByText('changed').waitFor({ state: 'detached' });
    await reloadWindow(page);
    await routes.getByText('changed · 12').waitFor();
    assert.equal(await file.getByText('changed').count(), 0);
    await expandRow(routes);
    await put('/gateway/routes/1', createRoute(20).value);
    await page.getByText('checkout1-update').first().waitFor();
    await chooseFromContextMenu(treeRow(page, 'gateway/routes/'), 'Remove from Favorites');
    await routes.waitFor({ state: 'detached' });
  });

  it('merge an edit of YAML with that of another client, and ask only about the same field', async () => {
    const { page } = workbench();
    await clickRow(treeRow(page, 'prod/checkout.yaml'));
    await replaceLine(page, 'max: 50', 'max: 80');
    await put(checkout, createCheckoutFile('prod', 50, 'warn'));
    await page.keyboard.press('ControlOrMeta+S');
    await eventually('the merge', async () =>
      assert.equal(await read(checkout), createCheckoutFile('prod', 80, 'warn')),
    );
    await page.locator('.statusbar').getByText('merged with the changes of another client').waitFor();
    await waitForEditorText(page, 'level: warn');
    await replaceLine(page, 'max: 80', 'max: 90');
    await put(checkout, createCheckoutFile('prod', 70, 'error'));
    await page.keyboard.press('ControlOrMeta+S');
    assert.match(await dialogText(page), /Changed by both: database\.pool\.max/);
    await pressDialogButton(page, 'Apply My Changes');
    await eventually('the merge', async () =>
      assert.equal(await read(checkout), createCheckoutFile('prod', 90, 'error')),
    );
    // Later journeys use this window, with a connection of the same name.
    await chooseFromContextMenu(treeRow(page, 'prod/checkout.yaml'), 'Remove from Favorites');
    await treeRow(page, 'prod/checkout.yaml').waitFor({ state: 'detached' });
  });

  it('are created with a completed path, and as YAML if they are named so', async () => {
    const { page } = workbench();
    await chooseFromContextMenu(treeRow(page, 'config'), 'New Key…');
    await quickInput(page).getByText('prod/', { exact: true }).waitFor();
    await page.keyboard.type('st');
    // The list for "s" has the same directory, and is replaced a moment later.
    await quickInput(page).getByText('/config/st', { exact: true }).waitFor();
    await quickInput(page).getByText('prod/', { exact: true }).waitFor({ state: 'detached' });
    await quickInput(page).getByText('staging/', { exact: true }).click();
    await quickInput(page).getByText('mail.properties').waitFor();
    await page.keyboard.type('checkout.yaml');
    await quickInput(page).getByText('This key already exists.').waitFor();
    await enterText(page, '/config/staging/cart.yaml');
    await waitForActiveTab(page, 'cart.yaml');
    await page.locator('.statusbar').getByText('YAML').waitFor();
    await closeAllEditors(page);
  });

  it('are compared by field when two directories are selected', async () => {
    const { page } = workbench();
    await clickRow(treeRow(page, 'staging'));
    await treeRow(page, 'prod').click({ modifiers: ['ControlOrMeta'] });
    await chooseFromContextMenu(treeRow(page, 'prod'), 'Compare Selected');
    await panel().getByText('database.pool.max').first().waitFor();
  });
});
