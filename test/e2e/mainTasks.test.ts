import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bytesFromText } from '../../src/core/base/bytes';
import { type EtcdStore, openEtcd } from '../../src/core/etcd';
import { decodeValue } from '../../src/core/kubernetes';
import { fieldAt } from '../../src/core/kubernetes/json';
import { startDemoEtcd } from '../support/demo/demoEtcd';
import type { RunningEtcd } from '../support/etcd';
import { eventually } from '../support/eventually';
import { replaceLine, save, waitForActiveTab, waitForDirty, waitForEditorText } from './support/editor';
import { useWorkbench } from './support/journey';
import { dialogText, pressDialogButton } from './support/messages';
import { panelPage } from './support/panel';
import { enterText, pick, quickInput, runCommand } from './support/quickInput';
import {
  chooseFromContextMenu,
  expandRow,
  goToDirectory,
  openRow,
  openViewContainer,
  treeRow,
  treeRows,
  treeTexts,
} from './support/tree';

const deployment = bytesFromText('/registry/deployments/shop/web');

describe('the main tasks on the etcd of Kubernetes, from an empty window @quick', () => {
  const workbench = useWorkbench({
    hasChat: true,
    // Rows that stick to the top would cover those that the pointer is meant for.
    settings: { 'workbench.tree.enableStickyScroll': false },
  });
  let directory: string;
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const panel = () => panelPage(workbench().page);
  const storedDeadline = async () => {
    const found = await store.get(deployment);
    return found && fieldAt(decodeValue(found.key, found.value).object, ['spec', 'progressDeadlineSeconds']);
  };

  before(async function () {
    this.timeout(120_000);
    directory = await mkdtemp(join(tmpdir(), 'etcdscope-journey-'));
    etcd = await startDemoEtcd(directory);
    store = await openEtcd({ endpoints: etcd.endpoints });
    // Two leases would expire during some task. While the tree updates its counts, Watch… gets no row, and asks for a key.
    const { leases } = await store.leases.readAll(await store.leases.list());
    await Promise.all(leases.filter(({ granted }) => granted < 600).map(({ id }) => store.leases.revoke(id)));
  });

  after(async () => {
    store?.close();
    await etcd?.stop();
    await rm(directory, { recursive: true, force: true });
  });

  it('offers to add a connection where there is none', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await page.getByRole('button', { name: 'Add Connection', exact: true }).waitFor();
    await screenshot('welcome');
  });

  it('adds one by its endpoint and shows the keyspace', async () => {
    const { page, pictures } = workbench();
    await page.getByRole('button', { name: 'Add Connection', exact: true }).click();
    await quickInput(page).getByText('Add Connection', { exact: true }).waitFor();
    await enterText(page, etcd.endpoints[0] ?? '');
    await quickInput(page).getByText('Add Connection (2/').waitFor();
    await enterText(page, 'kubernetes-a');
    await quickInput(page).getByText('Save and Connect').waitFor();
    await pictures('add connection');
    await pick(page, 'Save and Connect');
    await treeRow(page, 'configmaps').waitFor();
    const rows = await treeTexts(page);
    assert.deepEqual(rows[0], { label: 'kubernetes-a', description: `etcd ${etcd.binaries.version}` });
    assert.equal(rows[1]?.label, '/registry');
    await waitForActiveTab(page, 'Overview: kubernetes-a');
    await panel().locator('.verdict-sentence').waitFor();
  });

  it('opens a Secret as YAML with one click', async () => {
    const { page, pictures } = workbench();
    await goToDirectory(page, '/registry/secrets/');
    await expandRow(treeRow(page, 'shop'));
    await openRow(treeRow(page, 'plain-opaque'));
    await waitForEditorText(page, 'kind: Secret');
    await waitForActiveTab(page, 'plain-opaque');
    await waitForEditorText(page, 'password: UzNjcjN0LXBsYWluIQ==');
    await page.getByRole('button', { name: /YAML/ }).waitFor();
    await pictures('secret');
  });

  it('finds the Secrets that are stored in plaintext', async () => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Audit Encryption at Rest…');
    await panel().locator('.verdict-sentence', { hasText: 'Not encrypted: 9 of 25 Secrets' }).waitFor();
  });

  it('checks the health from the palette, and shows the members', async () => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Run Health Check');
    await panel().getByRole('heading', { name: 'Needs Attention' }).waitFor();
    await runCommand(page, 'etcd: Show Members');
    await panel().locator('.member[data-reach="reachable"]', { hasText: 'member1' }).waitFor();
  });

  it('watches a Deployment while it is edited', async () => {
    const { page } = workbench();
    await goToDirectory(page, '/registry/deployments/shop/');
    await chooseFromContextMenu(treeRow(page, 'web'), 'Watch…');
    await panel().locator('.state-live').waitFor();
    await openRow(treeRow(page, 'web'));
    await waitForEditorText(page, 'kind: Deployment');
    await replaceLine(page, 'progressDeadlineSeconds: 300', 'progressDeadlineSeconds: 777');
    await waitForDirty(page, true);
    await save(page);
    await pressDialogButton(page, 'Allow Changes');
    await pressDialogButton(page, 'Save and Allow in This Window');
    await eventually('the new value', async () => assert.equal(await storedDeadline(), 777));
    await page.getByRole('tab', { name: /^Watch/ }).click();
    await panel().getByRole('row').filter({ hasText: 'progressDeadlineSeconds 300 → 777' }).waitFor();
  });

  it('deletes it after a question', async () => {
    const { page } = workbench();
    await chooseFromContextMenu(treeRow(page, 'web'), 'Delete Key…');
    assert.match(await dialogText(page), /\/registry\/deployments\/shop\/web/);
    assert.equal(await storedDeadline(), 777);
    await pressDialogButton(page, 'Delete Key');
    await panel().getByRole('row').filter({ hasText: 'Deleted' }).waitFor();
    await treeRow(page, 'web').waitFor({ state: 'detached' });
    // The last step of a deletion selects a neighbor. It would open this view again if the next test had just left it.
    await treeRows(page).and(page.locator('.selected')).waitFor();
    assert.equal(await store.get(deployment), undefined);
  });

  it('is listed among the installed extensions', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'Extensions');
    const name = page.locator('.part.sidebar .extension-list-item .name').filter({ hasText: /^etcdscope$/ });
    await name.waitFor();
  });
});
