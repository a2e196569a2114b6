import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { storedKeys } from '#test/support/kubernetesA';
import { activeEditor, replaceLine, waitForActiveTab, waitForDirty, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { enterText, quickInput, runCommand } from '../support/quickInput';
import { openViewContainer, revealRow } from '../support/tree';

const deployment = '/registry/deployments/shop/web';

describe('editing objects of Kubernetes by hand', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  const openKey = async (key: string) => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, key);
  };
  const pressTitleAction = (name: string) =>
    workbench().page.locator('.editor-group-container.active .editor-actions').getByRole('button', { name }).click();

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const { key, value } of storedKeys()) {
      await store.put(key, value);
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  // Hooks run in this order: the window is told of the cluster above.
  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'lab', name: 'lab', endpoints: etcd.endpoints }],
      'workbench.tree.enableStickyScroll': false,
    },
  }));

  it('opens a Deployment without managedFields, with an outline', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await revealRow(page, ['lab']);
    await openKey(deployment);
    await waitForEditorText(page, 'kind: Deployment');
    await waitForActiveTab(page, 'web');
    await page.locator('.breadcrumbs-control').getByText('web').first().waitFor();
    await runCommand(page, 'Go to Symbol in Editor...');
    await quickInput(page).getByText('annotations', { exact: true }).first().waitFor();
    await screenshot('outline');
    await page.keyboard.press('Escape');
    await screenshot('deployment');
  });

  it('shows what is wrong while it is typed', async () => {
    const { page, pictures } = workbench();
    await replaceLine(page, 'progressDeadlineSeconds: 300', 'replica: 4');
    await activeEditor(page).locator('.squiggly-error').first().waitFor();
    await runCommand(page, 'View: Toggle Problems');
    await page.locator('.markers-panel').getByText("Unknown field 'spec.replica'").waitFor();
    await pictures('problems');
    await runCommand(page, 'View: Toggle Problems');
    await runCommand(page, 'File: Revert File');
    await waitForDirty(page, false);
  });

  it('shows managedFields by the button in the title', async () => {
    const { page, screenshot } = workbench();
    await pressTitleAction('Toggle managedFields');
    await waitForEditorText(page, 'managedFields:');
    await screenshot('managed fields');
    await pressTitleAction('Toggle managedFields');
    await activeEditor(page)
      .locator('.view-line')
      .filter({ hasText: 'managedFields' })
      .first()
      .waitFor({ state: 'detached' });
  });
});
