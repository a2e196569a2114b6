import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';
import { presentItems } from '#core/base/collections';
import { eventually } from '#test/support/eventually';
import { waitForActiveTab, waitForEditorText } from './support/editor';
import { historyRow } from './support/history';
import { useWorkbench } from './support/journey';
import { dialog, pressDialogButton } from './support/messages';
import { panelPage } from './support/panel';
import { renewTour, renewWalkthrough } from './support/pictures';
import { enterText, pick, quickInput, runCommand } from './support/quickInput';
import { openViewContainer, treeRow } from './support/tree';

describe('the first hour, without a cluster', () => {
  const workbench = useWorkbench({
    hasChat: true,
    settings: { 'workbench.tree.enableStickyScroll': false, 'etcdscope.blame': true },
  });

  it('says that a managed cluster is not reachable, and opens the sample instead', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await page.getByRole('button', { name: 'Explore a Sample Cluster' }).waitFor();
    await page.getByRole('button', { name: 'Add Connection', exact: true }).click();
    await quickInput(page).getByText('EKS, GKE or AKS').waitFor();
    await screenshot('tour connect');
    await pick(page, 'EKS, GKE or AKS');
    await dialog(page).getByText('nobody else can connect to it').waitFor();
    const refused: string[] = [];
    page.on('console', message => refused.push(...presentItems([/style-src/.test(message.text()) && message.text()])));
    await pressDialogButton(page, 'Explore a Sample Cluster');
    await panelPage(page).getByRole('button', { name: 'See a Recorded Incident' }).waitFor();
    await screenshot('overview of the sample');
    assert.deepEqual(refused, []);
    await panelPage(page).getByRole('button', { name: 'Find an object' }).click();
    await quickInput(page).getByPlaceholder('What do you want to do').waitFor();
    await enterText(page, 'deploy/web -n shop');
    await waitForActiveTab(page, 'web');
    await waitForEditorText(page, 'kind: Deployment');
    await runCommand(page, 'etcd: Reveal in etcd View');
    await treeRow(page, 'web').waitFor();
  });

  it('shows who changed an object, from the line above it', async () => {
    const { page, screenshot } = workbench();
    const lens = page.locator('.codelens-decoration').getByText(/[Cc]hange.*History/);
    await lens.waitFor();
    await screenshot('tour sample');
    await runCommand(page, 'etcd: Show Blame');
    await page.waitForFunction(
      `[...document.querySelectorAll('.view-line span')].some(span => /kubectl/.test(getComputedStyle(span, '::before').content))`,
    );
    // VS Code aligns a lens with the text of its line. While it draws the lens again, that has no position.
    const left = async (part: Locator) => (await part.boundingBox())?.x ?? Number.NaN;
    const lines = page.locator('.part.editor .view-lines');
    await eventually('the lens to move behind the marks', async () => (await left(lens)) > (await left(lines)) + 100);
    await screenshot('tour history');
    // On a busy machine, a click can get lost, probably because VS Code replaces the lens at that moment.
    await eventually('the click to open the history', async () => {
      await lens.click();
      return historyRow(page, 'restarted')
        .waitFor({ timeout: 10_000 })
        .then(
          () => true,
          () => false,
        );
    });
  });

  it('has a walkthrough, which leads to an incident', async () => {
    const { page, screenshot } = workbench();
    await runCommand(page, 'Welcome: Open Walkthrough...');
    await pick(page, 'Get Started with etcdscope');
    await page.getByText('Find what was deleted').first().click();
    await page.getByText('recorded incident').click();
    await waitForActiveTab(page, /Sample incident/);
    await panelPage(page)
      .getByText(/Deployment shop\/web: .*web:1\.9\.0-rc1/)
      .first()
      .waitFor();
    await screenshot('tour timeline');
    await renewTour(['sample', 'history', 'timeline', 'connect']);
    await renewWalkthrough(['sample', 'history', 'connect']);
  });
});
