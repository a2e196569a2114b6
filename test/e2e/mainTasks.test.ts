import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { eventually } from '#test/support/eventually';
import { type Production, startProduction } from '#test/support/production/startProduction';
import { busyDeployment, readField, updateField } from '#test/support/production/workload';
import { chooseInBusyTree } from './support/busyTree';
import { replaceLine, save, waitForActiveTab, waitForDirty, waitForEditorText } from './support/editor';
import { useWorkbench } from './support/journey';
import { dialog, dialogText, pressDialogButton } from './support/messages';
import { panelPage } from './support/panel';
import { enterText, pick, quickInput, runCommand } from './support/quickInput';
import { expandRow, goToDirectory, openRow, openViewContainer, treeRow, treeRows, treeTexts } from './support/tree';

describe('the main tasks on a Kubernetes that is busy and far away, from an empty window @quick', () => {
  let production: Production;

  before(async function () {
    this.timeout(120_000);
    production = await startProduction();
  });
  after(() => production?.stop());

  const workbench = useWorkbench(() => ({
    hasChat: true,
    // Rows that stick to the top would cover those that the pointer is meant for.
    settings: { 'workbench.tree.enableStickyScroll': false, 'http.proxy': production.proxyUrl },
  }));
  const panel = () => panelPage(workbench().page);
  const storedDeadline = () => readField(production.store, busyDeployment, 'spec', 'progressDeadlineSeconds');

  it('offers to add a connection where there is none', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await page.getByRole('button', { name: 'Add Connection', exact: true }).waitFor();
    await screenshot('welcome');
  });

  it('adds one from an etcdctl command and shows the keyspace', async () => {
    const { page, pictures } = workbench();
    await page.getByRole('button', { name: 'Add Connection', exact: true }).click();
    await quickInput(page).getByText('Add Connection', { exact: true }).waitFor();
    await enterText(page, `etcdctl --endpoints=${production.endpoint} --cacert=${production.caFile}`);
    await quickInput(page).getByText('Add Connection (2/').waitFor();
    await enterText(page, 'kubernetes-a');
    await pick(page, 'Continue');
    await quickInput(page).getByText('Save and Connect').waitFor();
    await pictures('add connection');
    await pick(page, 'Save and Connect');
    await treeRow(page, 'configmaps').waitFor();
    const rows = await treeTexts(page);
    assert.deepEqual(rows[0], { label: 'kubernetes-a', description: `etcd ${production.etcd.binaries.version}` });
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
    await waitForEditorText(page, 'password: (hidden by etcdscope');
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
    await panel().locator('.verdict-sentence', { hasText: '9 of 25 Secrets are stored in plaintext' }).waitFor();
    assert.equal(production.proxiedRequests, 0);
    await runCommand(page, 'etcd: Show Members');
    await panel().locator('.member[data-reach="reachable"]', { hasText: 'member1' }).waitFor();
  });

  it('watches a Deployment while it is edited', async () => {
    const { page } = workbench();
    await goToDirectory(page, '/registry/deployments/shop/');
    await chooseInBusyTree(treeRow(page, 'web'), 'Watch…', page.getByRole('tab', { name: /^Watch/ }));
    await panel().locator('.state-live').waitFor();
    await openRow(treeRow(page, 'web'));
    await waitForEditorText(page, 'kind: Deployment');
    await replaceLine(page, 'progressDeadlineSeconds: 300', 'progressDeadlineSeconds: 777');
    await waitForDirty(page, true);
    await save(page);
    await dialogText(page);
    await updateField(production.store, busyDeployment, ['spec', 'paused'], () => true);
    await pressDialogButton(page, 'Allow Changes and Save');
    await eventually('the new value', async () => assert.equal(await storedDeadline(), 777));
    assert.equal(await readField(production.store, busyDeployment, 'spec', 'paused'), true);
    await page.getByRole('tab', { name: /^Watch/ }).click();
    await panel().getByRole('row').filter({ hasText: 'progressDeadlineSeconds 300 → 777' }).waitFor();
  });

  it('deletes it after a question', async () => {
    const { page } = workbench();
    await chooseInBusyTree(treeRow(page, 'web'), 'Delete Key…', dialog(page));
    assert.match(await dialogText(page), /\/registry\/deployments\/shop\/web/);
    assert.equal(await storedDeadline(), 777);
    await updateField(production.store, busyDeployment, ['status', 'readyReplicas'], () => 1);
    await pressDialogButton(page, 'Delete Key');
    await panel().getByRole('row').filter({ hasText: 'Deleted' }).waitFor();
    await treeRow(page, 'web').waitFor({ state: 'detached' });
    // The last step of a deletion selects a neighbor. It would open this view again if the next test had just left it.
    await treeRows(page).and(page.locator('.selected')).waitFor();
    assert.equal(await storedDeadline(), undefined);
  });

  it('marks a Secret that another client deletes, and restores it from its row', async () => {
    const { page, screenshot } = workbench();
    const key = bytesFromText('/registry/secrets/shop/plain-opaque');
    await goToDirectory(page, '/registry/secrets/shop/');
    const row = treeRow(page, 'plain-opaque');
    await production.store.delete(key);
    await row.getByText('deleted').waitFor();
    await openRow(row);
    await waitForActiveTab(page, /^plain-opaque \(deleted\)/);
    await screenshot('deleted row');
    await page.getByRole('button', { name: /read-only.·.Restore/ }).click();
    await pressDialogButton(page, 'Restore Key');
    await row.getByText('deleted').waitFor({ state: 'detached' });
    assert.ok(await production.store.get(key));
  });

  it('is listed among the installed extensions', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'Extensions');
    const name = page.locator('.part.sidebar .extension-list-item .name').filter({ hasText: /^etcdscope$/ });
    await name.waitFor();
  });
});
