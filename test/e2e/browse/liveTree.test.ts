import assert from 'node:assert/strict';
import type { Locator, Page } from 'playwright-core';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { watchersOf } from '#test/support/etcd/watchers';
import { eventually } from '#test/support/eventually';
import { closeAllEditors, waitForActiveTab } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { dialog } from '../support/messages';
import { clickRow } from '../support/pointer';
import { enterText, pick, quickInput } from '../support/quickInput';
import { reloadWindow } from '../support/reloadWindow';
import {
  chooseFromContextMenu,
  chooseFromRowMenu,
  expandRow,
  lostRowAlert,
  openViewContainer,
  treeRow,
  treeRows,
  treeTexts,
} from '../support/tree';

describe('a tree that follows what others write', () => {
  const workbench = useWorkbench({ theme: 'dark', settings: { 'workbench.tree.enableStickyScroll': false } });
  let etcd: RunningEtcd;
  let somebodyElse: EtcdStore;

  const put = (key: string) => somebodyElse.put(bytesFromText(key), bytesFromText(objectAt(key)));

  before(async function () {
    this.timeout(60_000);
    etcd = await startEtcd();
    somebodyElse = await openEtcd({ endpoints: etcd.endpoints });
    for (const name of ['api', 'web', 'worker']) {
      await put(`/registry/deployments/shop/${name}`);
      await put(`/registry/pods/shop/${name}-0`);
    }
  });

  after(async () => {
    somebodyElse?.close();
    await etcd?.stop();
  });

  it('shows a new key, and marks a deleted one until a refresh', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    await page.getByRole('button', { name: 'Add Connection', exact: true }).click();
    await quickInput(page).getByText('Add Connection', { exact: true }).waitFor();
    await enterText(page, etcd.endpoints[0] ?? '');
    await quickInput(page).getByText('Add Connection (2/').waitFor();
    await enterText(page, 'shop');
    await pick(page, 'Save and Connect');
    await expandRow(treeRow(page, 'pods'));
    await expandRow(treeRow(page, 'shop', { level: 4 }));
    await treeRow(page, 'web-0').waitFor();
    await put('/registry/pods/shop/late');
    await treeRow(page, 'late').waitFor();
    await somebodyElse.delete(bytesFromText('/registry/pods/shop/late'));
    await treeRow(page, 'late').getByText('deleted').waitFor();
    await treeRow(page, 'pods').hover();
    await treeRow(page, 'pods').getByRole('button', { name: 'Refresh' }).click();
    await treeRow(page, 'late').waitFor({ state: 'detached' });
  });

  it('shows new, changed and deleted keys as they come, and counts them', async () => {
    const { page } = workbench();
    await put('/registry/pods/shop/web-1');
    await treeRow(page, 'web-1').waitFor();
    await put('/registry/pods/shop/api-0');
    await put('/registry/pods/shop/web-2');
    await somebodyElse.delete(bytesFromText('/registry/pods/shop/worker-0'));
    await treeRow(page, 'web-2').waitFor();
    await treeRow(page, 'worker-0').getByText('deleted').waitFor();
    await put('/registry/secrets/shop/token');
    await treeRow(page, 'secrets').waitFor();
    // An expanded directory loses its count when that changes, because drawing it again would redraw all its rows.
    const texts = [
      '/registry',
      'deployments 3',
      'pods',
      'shop',
      'api-0',
      'web-0',
      'web-1',
      'web-2',
      'worker-0 deleted',
      'secrets 1',
    ];
    await eventually('the counts', async () => assert.deepEqual(await rowTexts(page), texts));
  });

  it('does not move a row, or open a different key, if its level grows during a click', async () => {
    const { page } = workbench();
    const label = treeRow(page, 'web-0').locator('.label-name');
    const before = await label.boundingBox();
    const selections = await page.locator('.part.sidebar').evaluateHandle(sidebar => {
      const names: string[] = [];
      const note = () =>
        names.push(
          ...[...sidebar.querySelectorAll('.selected[aria-level="5"] .label-name')].map(each => each.textContent),
        );
      new sidebar.ownerDocument.defaultView.MutationObserver(note).observe(sidebar, {
        subtree: true,
        attributeFilter: ['class'],
      });
      return names;
    });
    await label.hover();
    await page.mouse.down();
    await put('/registry/pods/shop/web-0');
    await put('/registry/pods/shop/web-3');
    await treeRow(page, 'web-3').waitFor();
    assert.equal((await label.boundingBox())?.y, before?.y);
    await page.mouse.up();
    // VS Code 1.139 drops this click, see support/pointer.ts.
    await clickRow(treeRow(page, 'api-0'));
    await waitForActiveTab(page, /^api-0/);
    assert.deepEqual(
      [...new Set(await selections.jsonValue())].filter(name => name !== 'web-0'),
      ['api-0'],
    );
  });

  it('does not turn to the open key if the row of a context menu disappears', async () => {
    const { page } = workbench();
    await waitForActiveTab(page, /^api-0/);
    await clickRow(treeRow(page, 'secrets'), { button: 'right' });
    await somebodyElse.delete(bytesFromText('/registry/secrets/shop/token'));
    await treeRow(page, 'secrets').waitFor({ state: 'detached' });
    await chooseFromRowMenu(page, 'Duplicate…');
    await lostRowAlert(page).or(dialog(page)).waitFor();
    assert.deepEqual(await dialog(page).allInnerTexts(), []);
  });

  it('stays expanded when a key beside /registry changes the top row', async () => {
    const { page } = workbench();
    await somebodyElse.put(bytesFromText('/beside'), bytesFromText('1'));
    await treeRow(page, 'web-3', { level: 6 }).waitFor();
    await somebodyElse.delete(bytesFromText('/beside'));
    // Only the levels that have changed are listed again, so the top row is combined again by a refresh.
    await chooseFromContextMenu(treeRow(page, 'shop', { level: 1 }), 'Refresh');
    await treeRow(page, 'web-3', { level: 5 }).waitFor();
  });

  it('keeps the age of an object current while nothing is written', async function () {
    this.timeout(90_000);
    const key = '/registry/pods/shop/young';
    const creationTimestamp = new Date(Date.now() - 105_000).toISOString();
    await somebodyElse.put(bytesFromText(key), bytesFromText(objectAt(key, creationTimestamp)));
    await treeRow(workbench().page, 'young').getByText('2m').waitFor({ timeout: 60_000 });
  });

  it('shows a crash and a Secret in plaintext in their rows, and in the rows above', async () => {
    const { page, pictures } = workbench();
    const key = '/registry/pods/shop/checkout-7d9f8c6b5d-x7k2p';
    const waiting = { state: { waiting: { reason: 'CrashLoopBackOff' } } };
    await put(key);
    await treeRow(page, 'checkout-7d9f8c6b5d-x7k2p').waitFor();
    const crashed = { ...JSON.parse(objectAt(key)), status: { containerStatuses: [waiting] } };
    await somebodyElse.put(bytesFromText(key), bytesFromText(JSON.stringify(crashed)));
    await treeRow(page, 'chec…x7k2p').getByText('CrashLoopBackOff').waitFor();
    for (const parent of ['/registry', 'pods']) {
      await eventually('the badge', async () => assert.match(await readBadge(treeRow(page, parent)), /^"1\b/));
    }
    await put('/registry/pods/shop/zero');
    await treeRow(page, 'zero').waitFor();
    assert.equal(await readBadge(treeRow(page, 'pods')), '"1"');
    await put('/registry/secrets/shop/token');
    await expandRow(treeRow(page, 'secrets'));
    // The Pods have a row of the same name, which is the only one until that of the Secrets is drawn.
    await expandRow(treeRows(page).filter({ hasText: /^shop/ }).and(page.locator('[aria-level="4"]')).nth(1));
    await treeRow(page, 'token').getByText('plaintext').waitFor();
    await clickRow(treeRow(page, 'secrets'));
    await treeRow(page, 'secrets').getByText('1 in plaintext').waitFor();
    await pictures('live tree');
  });

  it('folds many deleted rows into one, which has them', async () => {
    const { page } = workbench();
    for (const name of ['web-1', 'web-2', 'web-3']) {
      await somebodyElse.delete(bytesFromText(`/registry/pods/shop/${name}`));
    }
    const folded = page.getByRole('treeitem', { name: /^\d deleted/ });
    await folded.waitFor();
    await treeRow(page, 'web-2').waitFor({ state: 'detached' });
    await expandRow(folded);
    await clickRow(treeRow(page, 'web-2'));
    await waitForActiveTab(page, /^web-2/);
  });

  it('has the same rows expanded after a reload', async () => {
    const { page } = workbench();
    await closeAllEditors(page);
    await reloadWindow(page);
    await treeRow(page, 'api-0').waitFor();
    assert.equal(await treeRow(page, 'secrets').getAttribute('aria-expanded'), 'false');
  });

  it('watches only the Secrets while the rows of keys are collapsed', async () => {
    const { page } = workbench();
    // These redraw their parents after the reload, and VS Code can drop the event of a row that it is redrawing.
    await treeRow(page, 'secrets').getByText('1 in plaintext').waitFor();
    await treeRow(page, 'chec…x7k2p').getByText('CrashLoopBackOff').waitFor();
    await clickRow(treeRow(page, 'pods'));
    await eventually('the watch to end', async () => assert.equal(await watchersOf(etcd), 1));
  });
});

/** VS Code draws a badge by a style. */
function readBadge(row: Locator): Promise<string> {
  return row
    .locator('.monaco-icon-label')
    .evaluate(label => label.ownerDocument.defaultView.getComputedStyle(label, '::after').content);
}

/** A stored object that the API server could read. */
function objectAt(key: string, creationTimestamp?: string): string {
  const kinds: Readonly<Record<string, string>> = { deployments: 'Deployment', pods: 'Pod', secrets: 'Secret' };
  const [, , resource = '', namespace, name] = key.split('/');
  const apiVersion = resource === 'deployments' ? 'apps/v1' : 'v1';
  return JSON.stringify({ apiVersion, kind: kinds[resource], metadata: { name, namespace, creationTimestamp } });
}

/** Of all rows but the connection's, the label and how many keys are below. */
async function rowTexts(page: Page): Promise<string[]> {
  const rows = await treeTexts(page);
  return rows.slice(1).map(({ label, description }) => `${label} ${description.split(' · ')[0]}`.trim());
}
