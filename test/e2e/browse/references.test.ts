import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { activeEditor, waitForActiveTab, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { withWideSideBar } from '../support/pictures';
import { enterText, runCommand } from '../support/quickInput';
import { expandRow, goToDirectory, openViewContainer, treeRow, treeRows, treeTexts } from '../support/tree';

const gadgets = Array.from({ length: 80 }, (_, index) => `gadget-${String(index).padStart(2, '0')}`);

function gadget(name: string, generation: number): Uint8Array {
  const ownerReferences = [{ kind: 'Widget', name: `widget-${generation}`, controller: true }];
  const metadata = { name, namespace: 'shop', creationTimestamp: '2020-01-01T00:00:00Z', ownerReferences };
  return bytesFromText(JSON.stringify({ apiVersion: 'lab.example.com/v1', kind: 'Gadget', metadata }));
}

async function waitForDescription(page: Page, label: string, description: RegExp): Promise<void> {
  const row = treeRow(page, label);
  await row.filter({ has: page.locator('.label-description').filter({ hasText: description }) }).waitFor();
}

describe('from a pod to what it depends on', () => {
  let directory: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let web = '';

  const putGadgets = (generation: number) =>
    Promise.all(
      gadgets.map(name =>
        store.put(bytesFromText(`/registry/lab.example.com/gadgets/shop/${name}`), gadget(name, generation)),
      ),
    );

  before(async function () {
    this.timeout(120_000);
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    store = await openEtcd({ endpoints: etcd.endpoints });
    await putGadgets(2);
    await store.put(bytesFromText('/registry/secrets/shop/a-sealed'), bytesFromText('k8s:enc:aescbc:v1:key1:\x01\x02'));
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  // Hooks run in this order: the window is told of the cluster above.
  const workbench = useWorkbench(() => ({
    settings: {
      'workbench.tree.enableStickyScroll': false,
      'etcdscope.connections': [{ id: 'lab', name: 'Lab', endpoints: etcd.endpoints, readOnly: true }],
    },
  }));

  it('says in the rows of pods what their status is and how old they are', async () => {
    const { page, pictures } = workbench();
    await openViewContainer(page, 'etcd');
    await expandRow(treeRow(page, 'Lab'));
    await treeRow(page, 'configmaps').waitFor();
    await goToDirectory(page, '/registry/pods/shop/');
    await treeRows(page)
      .filter({ hasText: /^\s*web-/ })
      .first()
      .waitFor();
    const texts = await treeTexts(page);
    web = texts.find(({ label }) => label.startsWith('web-'))?.label ?? '';
    await waitForDescription(page, web, /^(?:Running.* · )?\d+\w+$/);
    await withWideSideBar(page, () => pictures('row details'));
  });

  it('says of an encrypted Secret who encrypted it', async () => {
    const { page } = workbench();
    await goToDirectory(page, '/registry/secrets/shop/');
    await waitForDescription(page, 'a-sealed', /^encrypted · aescbc$/);
  });

  it('tells in a hover what a field means, and goes there with F12', async () => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Search Keys…');
    await enterText(page, `/registry/pods/shop/${web}`);
    await waitForEditorText(page, 'kind: Pod');
    const value = activeEditor(page)
      .locator('.view-line span')
      .getByText(/^web-\w+$/)
      .first();
    await value.click();
    await page.keyboard.press('ControlOrMeta+K');
    await page.keyboard.press('ControlOrMeta+I');
    const hover = page.locator('.monaco-hover:visible').filter({ hasText: 'ReplicaSet' });
    await hover.filter({ hasText: /Exists/ }).waitFor();
    await hover.filter({ hasText: /Controlled\sby\sDeployment\/web/ }).waitFor();
    await page.keyboard.press('Escape');
    await page.keyboard.press('F12');
    // The pod names the kind of its owner as well; only the owner names a Deployment.
    await waitForEditorText(page, 'kind: Deployment');
    await activeEditor(page).and(page.locator('.focused')).waitFor();
    await waitForActiveTab(page, web.replace(/-\w+$/, ''));
  });

  it('keeps the place and the selection while rows change', async () => {
    const { page } = workbench();
    await goToDirectory(page, '/registry/lab.example.com/gadgets/shop/');
    await waitForDescription(page, 'gadget-00', /widget-2/);
    const distance = 40;
    for (let index = 0; index < distance; index++) {
      await page.keyboard.press('ArrowDown');
    }
    const name = gadgets[distance - 1] ?? '';
    const focused = treeRow(page, name).and(page.locator('.focused'));
    await focused.waitFor();
    const labels = async () => (await treeTexts(page)).map(({ label }) => label);
    const before = await labels();
    await putGadgets(3);
    await runCommand(page, 'Refresh All');
    await waitForDescription(page, name, /widget-3/);
    await focused.waitFor();
    assert.deepEqual(await labels(), before);
  });
});
