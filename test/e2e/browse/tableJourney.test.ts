import assert from 'node:assert/strict';
import { bytesFromText, latin1FromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { watchersOf } from '#test/support/etcd/watchers';
import { eventually } from '#test/support/eventually';
import { type PodFacts, podKey, podValue } from '#test/support/storedPods';
import { waitForActiveTab } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { dialogText, pressDialogButton, waitForNotification } from '../support/messages';
import { panelPage, waitForFit } from '../support/panel';
import { enterText, pick, quickInput, runCommand } from '../support/quickInput';
import { reloadWindow } from '../support/reloadWindow';
import { applyReview, reviewButton } from '../support/reviewPage';
import { chooseFromMenu, chooseFromRowMenu } from '../support/tree';

describe('the table as a browser', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const put = (key: string, value: string, lease?: bigint) =>
    store.put(bytesFromText(key), bytesFromText(value), { lease });
  const putPod = (name: string, facts: Partial<PodFacts> = {}) => {
    const pod = { namespace: 'shop', name, labels: { app: name.split('-')[0] ?? '' }, ...facts };
    return store.put(podKey(pod), podValue(pod));
  };
  const storedPods = async () => {
    const { keyValues } = await store.range(prefixRange(bytesFromText('/registry/pods/shop/')));
    return keyValues.map(({ key }) => latin1FromBytes(key).split('/').at(-1));
  };

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const name of ['shop', 'batch']) {
      await put(
        `/registry/namespaces/${name}`,
        JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }),
      );
    }
    for (const name of ['cart-1', 'db-0', 'web-1', 'web-2', 'web-3', 'web-4']) {
      await putPod(name);
    }
    await putPod('checkout-7d9c6b5f48-x2lqv', { status: 'ImagePullBackOff', node: 'worker-2' });
    for (let index = 100; index < 400; index++) {
      await putPod(`job-${index}`, { namespace: 'batch' });
    }
    const involvedObject = { kind: 'Pod', name: 'checkout-7d9c6b5f48-x2lqv' };
    const event = {
      involvedObject,
      type: 'Warning',
      reason: 'Failed',
      message: 'Failed to pull image "checkout:2.1": not found',
    };
    await put(
      '/registry/events/shop/checkout.1',
      JSON.stringify({ apiVersion: 'v1', kind: 'Event', metadata: { name: 'checkout.1' }, ...event }),
    );
    const lease = await store.leases.grant(3600);
    await put('/app/mode', 'green');
    await put('/app/password', 'hunter2');
    await put(`/app/jobs/${lease.toString(16)}`, '', lease);
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    size: { width: 1440, height: 800 },
    settings: {
      'workbench.secondarySideBar.defaultVisibility': 'hidden',
      'etcdscope.connections': [{ name: 'prod', endpoints: etcd.endpoints }],
    },
  }));
  const panel = () => panelPage(workbench().page);
  const row = (text: string) => panel().getByRole('row').filter({ hasText: text });
  const header = (name: string) => panel().getByRole('columnheader', { name, exact: true });
  const waitForCount = (text: string) => panel().getByText(text, { exact: true }).waitFor();
  const waitForSelected = (count: number) =>
    eventually('the selection', async () =>
      assert.equal(await panel().getByRole('row', { selected: true }).count(), count),
    );
  const switchNamespace = async (name: string) => {
    await panel().getByTitle('Switch the namespace').click();
    await pick(workbench().page, name);
    await waitForActiveTab(workbench().page, `Pods · ${name}`);
  };

  it('opens from the palette, and keeps its rows in place while others come and go', async () => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Open as Table');
    await pick(page, 'Pods');
    await waitForCount('307 Pods');
    await switchNamespace('batch');
    await row('job-100').click();
    await page.keyboard.press('End');
    await row('job-399')
      .and(panel().getByRole('row', { selected: true }))
      .waitFor();
    await page.keyboard.press('PageUp');
    await page.keyboard.press('PageUp');
    await row('job-399').waitFor({ state: 'hidden' });
    const selected = panel().getByRole('row', { selected: true });
    const name = await selected.locator('.cut-text').textContent();
    const place = await selected.boundingBox();
    for (const added of ['a-1', 'a-2', 'a-3']) {
      await putPod(added, { namespace: 'batch' });
    }
    await store.delete(podKey({ namespace: 'batch', name: 'job-100' }));
    await waitForCount('302 Pods');
    assert.equal(await selected.locator('.cut-text').textContent(), name);
    assert.deepEqual(await selected.boundingBox(), place);

    await runCommand(page, 'File: New Untitled Text File');
    // The watch of the Secrets remains, because the etcd view is visible.
    await eventually('a hidden table to end its watch', async () => (await watchersOf(etcd)) === 1);
    await runCommand(page, 'View: Close Editor');
    await eventually('the same place', async () => assert.deepEqual(await selected.boundingBox(), place));
  });

  it('shows a change at once, and filters', async () => {
    const { page, checkPage } = workbench();
    await switchNamespace('shop');
    await waitForCount('7 Pods');
    await putPod('db-0', { status: 'CrashLoopBackOff', restarts: 4 });
    await row('db-0').getByText('CrashLoopBackOff').waitFor();
    await header('NODE').waitFor();
    await checkPage('live table');
    await panel().getByRole('button', { name: '2 unhealthy' }).click();
    await waitForCount('2 of 7 Pods');
    await page.keyboard.press('/');
    await page.keyboard.type('app=web !web-4');
    await page.keyboard.press('Enter');
    await waitForCount('3 of 7 Pods');
    await waitForSelected(1);
  });

  it('deletes the selected rows, and none that were hidden, moved there or created again', async () => {
    const { page } = workbench();
    await page.keyboard.press('ControlOrMeta+A');
    await waitForSelected(3);
    await putPod('web-0');
    await store.delete(podKey({ namespace: 'shop', name: 'web-2' }));
    await putPod('web-2');
    await waitForCount('4 of 8 Pods');
    await waitForSelected(2);
    await page.keyboard.press('Delete');
    await reviewButton(page, 'Delete 2 Keys').waitFor();
    await putPod('web-00');
    await applyReview(page, 'Delete 2 Keys');
    await waitForCount('3 of 7 Pods');
    assert.deepEqual((await storedPods()).slice(3), ['web-0', 'web-00', 'web-2', 'web-4']);
    await waitForSelected(0);
  });

  it('has the menu of the tree, for one row and for several', async () => {
    const { page } = workbench();
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await row('web-00').click();
    await row('web-2').click({ modifiers: ['Shift'] });
    await waitForSelected(2);
    await row('web-2').click({ button: 'right' });
    await chooseFromRowMenu(page, 'Copy Name');
    await eventually('the names', async () =>
      assert.equal(await page.evaluate('navigator.clipboard.readText()'), 'web-00\nweb-2'),
    );
    await row('web-00').click({ modifiers: ['ControlOrMeta'] });
    await waitForSelected(1);
    await row('web-00').click({ button: 'right' });
    await page.locator('.monaco-menu').waitFor();
    await store.delete(podKey({ namespace: 'shop', name: 'web-00' }));
    await waitForCount('2 of 6 Pods');
    await chooseFromMenu(page, 'Delete Key…');
    await waitForNotification(page, /Nothing was done/);
  });

  it('opens an object beside it, and keeps the main columns when it is narrow', async () => {
    const { page } = workbench();
    await panel().getByRole('textbox', { name: 'Filter' }).press('Escape');
    await waitForCount('6 Pods');
    await page.keyboard.press('Home');
    await page.keyboard.press('Enter');
    await page.locator('.view-line').filter({ hasText: 'cart-1' }).first().waitFor();
    await waitForFit(page, 600);
    await header('STATUS').waitFor();
    await header('IP').waitFor({ state: 'hidden' });
    await header('STATUS').getByRole('button').click();
    await panel().locator('[aria-sort=ascending]').waitFor();
    await page.keyboard.press(':');
    await quickInput(page).getByPlaceholder('Choose a kind').waitFor();
    // This is also a part of other names.
    await enterText(page, 'ev');
    await waitForActiveTab(page, 'Events · shop');
    await row('pod/checkout').getByText('Failed to pull').waitFor();
    assert.equal(await panel().locator('[aria-sort=ascending]:visible').count(), 0, 'The order is kept by name');
  });

  it('opens a kind in a namespace as k9s does, and leads back with Escape', async () => {
    const { page } = workbench();
    await page.keyboard.press(':');
    await quickInput(page).getByPlaceholder('Choose a kind').waitFor();
    await enterText(page, 'po batch');
    await waitForActiveTab(page, 'Pods · batch');
    await row('job-101').click();
    await page.keyboard.press('Escape');
    await waitForActiveTab(page, 'Events · shop');
    await row('pod/checkout').waitFor();
  });

  it('shows other keys with their values, leases and locks, also after a reload', async () => {
    const { page } = workbench();
    await page.keyboard.press(':');
    await quickInput(page).getByPlaceholder('Choose a kind').waitFor();
    await enterText(page, '/app/');
    await row('jobs/')
      .filter({ hasText: /[1-5]\dm/ })
      .filter({ hasText: 'holder' })
      .waitFor();
    await row('password').getByText('(hidden)').waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('mode');
    await waitForCount('1 of 3 keys');
    await reloadWindow(page);
    await waitForCount('3 keys');
    assert.equal(await panel().getByRole('textbox', { name: 'Filter' }).inputValue(), '', 'The filter is not saved');
    await put('/app/mode', 'blue');
    await row('mode').getByText('blue').waitFor();
  });

  it('shows locks and leases, and releases and revokes from their rows', async () => {
    const { page, checkPage } = workbench();
    const lease = await store.leases.grant(600);
    await put(`/app/jobs/${lease.toString(16)}`, '', lease);
    await put('/services/worker-2', '10.0.3.13:8080', lease);
    const choose = async (text: string, title: string) => {
      await row(text).click({ button: 'right' });
      await page.locator('.monaco-menu').waitFor();
      await chooseFromRowMenu(page, title);
    };
    await runCommand(page, 'View: Close All Editors');
    await runCommand(page, 'etcd: Show Locks and Elections');
    await row('waiting').waitFor();
    await row('worker-2').waitFor({ state: 'hidden' });
    await choose('holder', 'Release Lock…');
    assert.match(await dialogText(page), /worker-2 gets the lock at once/);
    await pressDialogButton(page, 'Release');
    await row('waiting').waitFor({ state: 'hidden' });
    await runCommand(page, 'etcd: Show Leases');
    await header('LEASE').waitFor();
    await row('worker-2').filter({ hasText: /\dm/ }).waitFor();
    await checkPage('leases in the table');
    await choose('worker-2', 'Revoke Lease…');
    await pressDialogButton(page, 'Revoke');
    await row('holder').waitFor({ state: 'hidden' });
    assert.equal(await store.leases.read(lease), undefined);
  });
});
