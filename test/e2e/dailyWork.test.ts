import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { busyPods } from '#test/support/production/workload';
import { type PodFacts, podKey, podValue } from '#test/support/storedPods';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { waitForActiveTab } from './support/editor';
import { useWorkbench } from './support/journey';
import { panelPage, visibleWebview } from './support/panel';
import { enterText, quickInput, runCommand } from './support/quickInput';
import { chooseFromContextMenu, goToDirectory, openViewContainer, treeRow, treeRows } from './support/tree';

describe('the tree, the table and the watch side by side', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startDemoEtcd(temporaryFolder());
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    size: { width: 1440, height: 900 },
    settings: {
      'etcdscope.connections': [{ id: 'cluster', name: 'lab', endpoints: etcd.endpoints, connectOnStart: true }],
      'workbench.tree.enableStickyScroll': false,
    },
  }));

  /** The rows of a visible page, counted in the order in which the pages were opened. */
  function rowsOfPage(index: number): Locator {
    const frame = workbench().page.locator(visibleWebview).nth(index).contentFrame();
    return frame.frameLocator('#active-frame').getByRole('row');
  }

  function putPod(name: string, facts: Partial<PodFacts> = {}) {
    const pod = { namespace: 'shop', name, ...facts };
    return store.put(podKey(pod), podValue(pod));
  }

  it('open for one directory', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, '/registry').waitFor();
    await goToDirectory(page, busyPods);
    await chooseFromContextMenu(treeRow(page, 'shop'), 'Open as Table');
    await waitForActiveTab(page, 'Pods · shop');
    // A page that is still loading has the focus, but passes no key on to the window.
    await panelPage(page).getByRole('row').first().waitFor();
    await runCommand(page, 'etcd: Watch…');
    await quickInput(page).getByText('Use What Was Typed').waitFor();
    await enterText(page, busyPods);
    await waitForActiveTab(page, /^Watch/);
    await panelPage(page).getByRole('button', { name: 'Pause' }).waitFor();
    await runCommand(page, 'View: Move Editor into Group Below');
    await eventually('both pages', async () => assert.equal(await page.locator(visibleWebview).count(), 2));
  });

  it('show the same failure of a Pod, without a click', async () => {
    const { page, screenshot } = workbench();
    const name = 'checkout-7d9c6b5f48-x2lqv';
    await putPod('cart-5b8f6d7c94-k7m2p');
    await putPod(name);
    await putPod(name, { status: 'CrashLoopBackOff' });
    await rowsOfPage(0).filter({ hasText: name }).filter({ hasText: 'CrashLoopBackOff' }).waitFor();
    await rowsOfPage(1).filter({ hasText: name }).filter({ hasText: 'True → False' }).waitFor();
    await treeRows(page).filter({ hasText: 'CrashLoopBackOff' }).waitFor();
    await screenshot('daily work');
  });
});
