import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { activeEditor, waitForEditorText } from '../support/editor';
import { historyRow, pressLineButton } from '../support/history';
import { useWorkbench } from '../support/journey';
import { notificationTexts, waitForNotification } from '../support/messages';
import { panelPage } from '../support/panel';
import { pick, runCommand } from '../support/quickInput';
import {
  chooseFromContextMenu,
  expandRow,
  goToDirectory,
  openRow,
  openViewContainer,
  treeRow,
  treeTexts,
  viewContainerTab,
} from '../support/tree';

const packed = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');

describe('a snapshot file without a cluster', () => {
  const workbench = useWorkbench({
    settings: { 'workbench.tree.enableStickyScroll': false, 'files.simpleDialog.enable': true },
  });

  it('opens from the Explorer and shows the keyspace', async () => {
    const { page, folder, screenshot } = workbench();
    writeFileSync(join(folder, 'snapshot.db'), gunzipSync(readFileSync(packed)));
    await openViewContainer(page, 'etcd');
    await screenshot('snapshot welcome');
    await openViewContainer(page, 'Explorer');
    await treeRow(page, 'snapshot.db').waitFor();
    await chooseFromContextMenu(treeRow(page, 'snapshot.db'), 'Open Snapshot File…');
    await treeRow(page, 'configmaps').waitFor();
    await screenshot('snapshot tree');
    // VS Code can draw the children of a row before its new description.
    await eventually('the revision', async () =>
      assert.deepEqual((await treeTexts(page))[0], { label: 'snapshot.db', description: 'revision 1,460 · snapshot' }),
    );
  });

  it('opens when it is dropped on the view', async () => {
    const { page, folder, screenshot } = workbench();
    await copyFile(packed, join(folder, 'dropped.db.gz'));
    await openViewContainer(page, 'Explorer');
    await treeRow(page, 'dropped.db.gz').hover();
    const file = await treeRow(page, 'dropped.db.gz').boundingBox();
    const icon = await viewContainerTab(page, 'etcd').boundingBox();
    assert.ok(file && icon);
    await page.mouse.down();
    await page.mouse.move(file.x + 70, file.y + 12, { steps: 4 });
    // The view opens under a pointer that rests on its icon with something in hand.
    const row = treeRow(page, 'configmaps');
    let moves = 0;
    await eventually('the view to open', async () => {
      await page.mouse.move(icon.x + 20 + (moves++ % 2), icon.y + 20, { steps: 8 });
      await page.waitForTimeout(100);
      return await row.isVisible();
    });
    const place = await row.boundingBox();
    assert.ok(place);
    await page.mouse.move(place.x + 100, place.y + 10, { steps: 8 });
    await page.mouse.up();
    await treeRow(page, 'dropped.db.gz').filter({ hasText: 'revision 1,460' }).waitFor();
    // Below the rows of the first one, and yet with rows of its own in sight.
    await treeRow(page, 'dropped.db.gz').and(page.locator('.selected')).waitFor();
    const rows = await treeTexts(page);
    assert.ok(rows.findIndex(({ label }) => label === 'dropped.db.gz') < rows.length - 5);
    await screenshot('snapshot dropped');
    await chooseFromContextMenu(treeRow(page, 'dropped.db.gz'), 'Close File');
    await treeRow(page, 'dropped.db.gz').waitFor({ state: 'detached' });
  });

  it('warns of a file that was changed after it was saved', async () => {
    const { page, folder, screenshot } = workbench();
    const database = gunzipSync(readFileSync(packed));
    // In the middle of a value, where no page notices.
    database[database.indexOf('S3cr3t-plain') + 2] = 'X'.charCodeAt(0);
    writeFileSync(join(folder, 'corrupted.db'), database);
    await openViewContainer(page, 'Explorer');
    await chooseFromContextMenu(treeRow(page, 'corrupted.db'), 'Open Snapshot File…');
    await treeRow(page, 'corrupted.db').filter({ hasText: 'corrupted: wrong digest · revision 1,460' }).waitFor();
    await screenshot('snapshot corrupted');
    await waitForNotification(page, /SHA-256 digest/);
    const messages = (await notificationTexts(page)).filter(text => text.includes('corrupted.db'));
    assert.equal(messages.length, 1);
    assert.match(messages[0] ?? '', /does not match its SHA-256 digest/);
    await page.keyboard.press('Escape');
    await chooseFromContextMenu(treeRow(page, 'corrupted.db'), 'Close File');
    await treeRow(page, 'corrupted.db').waitFor({ state: 'detached' });
  });

  it('opens a Secret', async () => {
    const { page, pictures } = workbench();
    await goToDirectory(page, '/registry/secrets/');
    await expandRow(treeRow(page, 'shop'));
    await openRow(treeRow(page, 'plain-opaque'));
    await waitForEditorText(page, 'password: (hidden by etcdscope');
    // The name of a field becomes an element of its own when the grammar has colored it.
    await activeEditor(page).getByText('password', { exact: true }).waitFor();
    await pictures('snapshot');
  });

  it('shows the history of a Deployment, and what a write changed', async () => {
    const { page, checkPage } = workbench();
    await goToDirectory(page, '/registry/deployments/shop/');
    await chooseFromContextMenu(treeRow(page, 'web'), 'History…');
    const image = historyRow(page, /kubectl-set.*image nginx:1\.29 → nginx:1\.29\.1/);
    await historyRow(page, 'restarted').waitFor();
    await historyRow(page, /history begins/).waitFor();
    await image.click();
    await panelPage(page).getByRole('button', { name: 'Restore This Version…' }).waitFor();
    await checkPage('snapshot history');
    await pressLineButton(image, 'Before and After');
    await page.locator('.monaco-diff-editor .view-line').filter({ hasText: 'nginx:1.29.1' }).waitFor();
    await historyRow(page, 'restarted').locator('.fold').click();
    await historyRow(page, /Nov 2\d, .*kube-controller-manager.*status\.availableReplicas \d → 3/).dblclick();
    await page.locator('.monaco-diff-editor .view-line').filter({ hasText: 'availableReplicas: 3' }).waitFor();
    await runCommand(page, 'View: Close Editors in Other Groups');
  });

  it('shows the tree at that revision, and comes back', async () => {
    const { page, screenshot } = workbench();
    await pressLineButton(historyRow(page, /status\.availableReplicas \d → 3/), 'Browse Here');
    await treeRow(page, 'web').and(page.locator('.selected')).waitFor();
    await page.keyboard.press('Home');
    await treeRow(page, 'snapshot.db').filter({ hasText: 'at revision 1,314' }).waitFor();
    await screenshot('snapshot past');
    await chooseFromContextMenu(treeRow(page, 'snapshot.db'), 'Back to Current Revision');
    await treeRow(page, 'snapshot.db').filter({ hasNotText: 'at revision' }).waitFor();
  });

  it('says what the file is', async () => {
    const { page, checkPage } = workbench();
    await chooseFromContextMenu(treeRow(page, 'snapshot.db'), 'Snapshot Status');
    const preview = panelPage(page);
    await preview.locator('details', { hasText: '2782951412' }).locator('summary').click();
    await preview.getByText('2782951412').waitFor();
    await checkPage('snapshot status');
  });

  it('lists the steps that restore a cluster from it', async () => {
    const { page, checkPage } = workbench();
    await chooseFromContextMenu(treeRow(page, 'snapshot.db'), 'Restore Plan…');
    await pick(page, 'kubeadm');
    await pick(page, 'No Member Is Reachable');
    await panelPage(page).locator('.verdict-sentence', { hasText: 'Restore only if' }).waitFor();
    await panelPage(page)
      .getByRole('checkbox', { name: /^Done: 1\. / })
      .check();
    await checkPage('restore plan');
  });
});
