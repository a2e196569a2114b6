import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { recordedWrites } from '#test/support/recordedIncidents';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { assertAccessible } from '../support/accessibility';
import { closeAllEditors } from '../support/editor';
import { historyRow } from '../support/history';
import { useWorkbench } from '../support/journey';
import { panelPage } from '../support/panel';
import { enterPath, pick, runCommand } from '../support/quickInput';
import { chooseFromContextMenu, openViewContainer, revealRow, treeRow } from '../support/tree';

describe('the timeline of a rollout that failed', () => {
  let etcd: RunningEtcd;

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    for (const [key, value] of (await recordedWrites('bad-rollout')).slice(220, 545)) {
      if (value) {
        await store.put(bytesFromText(key), value);
      } else {
        await store.delete(bytesFromText(key));
      }
    }
    store.close();
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'shop', name: 'shop', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));
  const panel = () => panelPage(workbench().page);
  const cause = /Deployment shop\/web: .*web:1\.9\.0-rc1 \(by argocd-controller\)/;

  it('shows who has changed the image, with the results of that change folded into its line', async () => {
    const { page, checkPage } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'leases').waitFor();
    await runCommand(page, 'etcd: History…');
    const image = historyRow(page, /deploymentsshop\/web.*image .*web:1\.9\.0-rc1/);
    await image.locator('.fold').click();
    // The list has only the rows that are on screen, and the details cover the older ones.
    await historyRow(page, /podsshop\/web-.*deleted/).waitFor();
    await panel().getByRole('region', { name: 'Details of the write' }).getByText('argocd-controller').waitFor();
    await checkPage('history');
    await panel().getByRole('textbox').fill('argocd image');
    await historyRow(page, 'new Route').waitFor({ state: 'hidden' });
    await image.waitFor();
  });

  it('names the problem and its cause, also for one object', async () => {
    const { page, screenshot } = workbench();
    await panel().getByRole('button', { name: 'Why: Find Causes' }).click();
    await panel().getByRole('button', { name: 'Choose Span…' }).click();
    await pick(page, 'All History');
    await panel().getByText(cause).first().waitFor();
    await assertAccessible(page);
    await screenshot('what changed');
    const store = await openEtcd({ endpoints: etcd.endpoints });
    // A new key would move the rows of the tree whenever that is listed again.
    const { keyValues } = await store.range(prefixRange(bytesFromText('/registry/leases/')));
    const { key, value } = keyValues[0] ?? assert.fail();
    await store.put(key, value).finally(() => store.close());
    await panel().getByRole('button', { name: 'Refresh' }).click();
    await panel().getByText('Writes in this span: 326.').first().waitFor();
    await chooseFromContextMenu(
      await revealRow(page, ['shop', '/registry', 'deployments', 'shop', 'web']),
      'Why Is This Unhealthy?',
    );
    await panel().getByRole('heading', { name: 'Why Is This Unhealthy?' }).waitFor();
    await panel().getByText('Deployment shop/web: 2 Pods not ready').first().waitFor();
    await screenshot('why is this unhealthy');
  });

  it('opens the line into its writes, and the first one into its diff', async () => {
    const { page } = workbench();
    await panel()
      .getByRole('button', { name: /^Show \d+ Writes$/ })
      .first()
      .click();
    await panel().getByRole('table').getByRole('button', { name: 'Compare' }).first().click();
    await page.getByRole('tab', { name: /^web: \d+ ↔ \d+/ }).waitFor();
    await page.locator('.monaco-diff-editor .editor.modified').getByText('1.9.0-rc1').first().waitFor();
  });

  it('names the user of a different incident, after its audit log is opened', async () => {
    const { page, folder, screenshot } = workbench();
    const name = 'network-policy.tar.gz';
    // The dialog draws only the first files of a large folder.
    copyFileSync(join(repositoryRoot, 'test/fixtures/incidents', name), join(folder, name));
    await runCommand(page, 'etcd: Open Snapshot File…');
    await enterPath(page, folder, name);
    await treeRow(page, name).filter({ hasText: 'revisions' }).waitFor();
    await treeRow(page, 'clusterroles').waitFor();
    await closeAllEditors(page);
    await runCommand(page, 'etcd: History…');
    await panel().getByRole('button', { name: 'Open Audit Log…' }).click();
    await enterPath(page, folder, name);
    await historyRow(page, /user bob.*default-deny/).waitFor();
    await panel().getByRole('button', { name: 'Why: Find Causes' }).click();
    await panel()
      .getByText(/default-deny was created \(.*user bob/)
      .first()
      .waitFor();
    await screenshot('what changed, with users');
  });
});
