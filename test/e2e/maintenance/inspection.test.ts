import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import type { RunningEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { panelPage, waitForFit } from '../support/panel';
import { enterText, pick, pickLabels } from '../support/quickInput';
import { chooseFromContextMenu, openViewContainer, treeRow } from '../support/tree';

/** What an older API server left behind, and a definition whose first version is no longer in use. */
const leftFromEarlierReleases = {
  '/registry/flowschemas/batch-jobs': {
    kind: 'FlowSchema',
    apiVersion: 'flowcontrol.apiserver.k8s.io/v1beta3',
    metadata: { name: 'batch-jobs' },
    spec: { matchingPrecedence: 9000 },
  },
  '/registry/apiextensions.k8s.io/customresourcedefinitions/backups.example.com': {
    kind: 'CustomResourceDefinition',
    apiVersion: 'apiextensions.k8s.io/v1beta1',
    metadata: { name: 'backups.example.com' },
    spec: {
      group: 'example.com',
      names: { plural: 'backups', kind: 'Backup' },
      versions: [{ name: 'v1', served: true, storage: true }],
    },
    status: { storedVersions: ['v1beta1', 'v1'] },
  },
};

const meta = { uid: '5d2ab1c7-7a4e-4d6f-9e0b-0d7f6a3c9b21', creationTimestamp: '2026-05-04T09:00:00Z' };

/** What nobody cleans up: a project whose namespace cannot be deleted, and one whose namespace is gone. */
const leftovers = {
  '/registry/namespaces/web-preview': {
    kind: 'Namespace',
    apiVersion: 'v1',
    metadata: { ...meta, name: 'web-preview', deletionTimestamp: '2026-05-06T14:12:09Z' },
    spec: { finalizers: ['kubernetes'] },
    status: {
      phase: 'Terminating',
      conditions: [
        {
          type: 'NamespaceFinalizersRemaining',
          status: 'True',
          message:
            'Some content in the namespace has finalizers remaining: backup.example.com/uploads in 1 resource instances',
        },
      ],
    },
  },
  '/registry/persistentvolumeclaims/web-preview/uploads': {
    kind: 'PersistentVolumeClaim',
    apiVersion: 'v1',
    metadata: {
      ...meta,
      name: 'uploads',
      namespace: 'web-preview',
      deletionTimestamp: '2026-05-06T14:12:10Z',
      finalizers: ['backup.example.com/uploads'],
    },
  },
  '/registry/configmaps/old-shop/settings': {
    kind: 'ConfigMap',
    apiVersion: 'v1',
    metadata: { ...meta, name: 'settings', namespace: 'old-shop' },
  },
};

describe('what a keyspace contains', () => {
  let directory: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async function () {
    this.timeout(120_000);
    directory = temporaryFolder();
    etcd = await startDemoEtcd(directory);
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const [key, object] of Object.entries({ ...leftFromEarlierReleases, ...leftovers })) {
      await store.put(bytesFromText(key), bytesFromText(JSON.stringify(object)));
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    size: { width: 1280, height: 1000 },
    settings: {
      'etcdscope.connections': [{ id: 'cluster', name: 'production', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));
  const panel = () => panelPage(workbench().page);

  beforeEach(async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'configmaps').waitFor();
    // The keys can be drawn before their connection is, whose menu is shorter until then.
    await treeRow(page, 'production').filter({ hasText: 'etcd 3.' }).waitFor();
  });

  it('names the objects that the next release of Kubernetes cannot read', async () => {
    const { page, checkPage } = workbench();
    await chooseFromContextMenu(treeRow(page, 'production'), 'Check Kubernetes Upgrade…');
    assert.equal((await pickLabels(page))[0], '1.37');
    await pick(page, '1.37');
    await panel().locator('.verdict-sentence', { hasText: 'Kubernetes 1.37 cannot read 2 objects' }).waitFor();
    await checkPage('kubernetes upgrade');
  });

  it('opens one of them', async () => {
    const { page } = workbench();
    await panel().getByRole('button', { name: 'Show Objects…' }).first().click();
    await pick(page, /podgroups/);
    await waitForEditorText(page, 'apiVersion: scheduling.k8s.io/v1alpha2');
  });

  it('finds what nobody cleans up', async () => {
    const { page, checkPage } = workbench();
    await chooseFromContextMenu(treeRow(page, 'production'), 'Find Leftovers…');
    await panel().locator('.verdict-sentence', { hasText: '1 namespace cannot be deleted' }).waitFor();
    await checkPage('leftovers');
    const oldShop = panel().getByRole('article').filter({ hasText: 'the namespace old-shop, which does not exist' });
    await oldShop.getByRole('button', { name: 'Show Objects…' }).click();
    await waitForEditorText(page, 'namespace: old-shop');
  });

  it('shows what has to be done before an upgrade of etcd', async () => {
    const { page, checkPage } = workbench();
    await chooseFromContextMenu(treeRow(page, 'production'), 'Check etcd Upgrade…');
    await pick(page, '3.6');
    await panel().locator('.verdict-detail', { hasText: 'Do not upgrade to etcd 3.6 yet' }).waitFor();
    await panel().getByRole('button', { name: 'Check Databases' }).click();
    // The other check remains.
    await panel().getByRole('button', { name: 'Check Databases' }).waitFor({ state: 'detached' });
    await panel().getByRole('button', { name: 'Check Files…' }).waitFor();
    await checkPage('etcd upgrade');
  });

  it('searches values, and opens a line that matches', async () => {
    const { page, pictures } = workbench();
    await chooseFromContextMenu(treeRow(page, 'production'), 'Search Values…');
    await enterText(page, 'backup.example.com');
    const results = page.locator('.pane', { has: page.getByText('Search Results') });
    await results.getByText('2 keys found').waitFor();
    await results.locator('.monaco-highlighted-label', { hasText: 'backup.example.com/uploads' }).first().click();
    await waitForEditorText(page, 'backup.example.com/uploads');
    await pictures('search values');
    await chooseFromContextMenu(treeRow(page, 'production'), 'Search Values…');
    await enterText(page, 'data.size=256mb');
    await results.getByText('This was searched as text, not as a field. Write a size as 1Gi').waitFor();
  });

  it('shows what takes the space', async () => {
    const { page, screenshot, checkPage } = workbench();
    await chooseFromContextMenu(treeRow(page, 'production'), 'Analyze Space…');
    await panel().locator('.treemap canvas').waitFor();
    await checkPage('space');
    // By mouse: the largest area is at the top left, and its title says what it is.
    await panel()
      .locator('.treemap canvas')
      .hover({ position: { x: 20, y: 8 } });
    await panel()
      .locator('.treemap-hint', { hasText: /^configmaps · 53\d KiB · 4\d%$/ })
      .waitFor();
    await panel()
      .locator('.treemap canvas')
      .click({ position: { x: 20, y: 8 } });
    const position = panel().getByRole('navigation', { name: 'Position' });
    await position.getByText('configmaps').waitFor();
    await position.getByRole('button', { name: '/registry' }).click();
    await panel().getByRole('button', { name: 'events', exact: true }).click();
    await screenshot('space of events');
    const size = page.viewportSize();
    await page.setViewportSize({ width: 620, height: 1000 });
    await waitForFit(page, 620);
    await screenshot('space narrow');
    await page.setViewportSize(size ?? { width: 1280, height: 1000 });
  });

  it('offers what can be done with a part', async () => {
    const { page } = workbench();
    await panel().getByRole('navigation', { name: 'Position' }).getByRole('button', { name: '/registry' }).click();
    await panel().getByRole('button', { name: 'Actions for events' }).click();
    assert.deepEqual(await pickLabels(page), ['Reveal in Tree', 'Search Keys…', 'Watch…', 'Delete Prefix…']);
    await pick(page, 'Reveal in Tree');
    await treeRow(page, 'events').and(page.locator('.selected')).waitFor();
  });
});
