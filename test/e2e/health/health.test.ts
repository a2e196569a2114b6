import assert from 'node:assert/strict';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { assertAccessible } from '../support/accessibility';
import { closeAllEditors } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { waitForNotification } from '../support/messages';
import { activeFrame, panelPage } from '../support/panel';
import { runCommand } from '../support/quickInput';
import { openViewContainer, treeRow } from '../support/tree';

const memberDown = 'member3 is down; one more failure loses quorum';

describe('checking the health of a cluster', () => {
  let etcd: RunningEtcd;

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd({ members: 3 });
  });
  after(async () => {
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    size: { width: 1280, height: 1000 },
    settings: {
      'etcdscope.connections': [{ id: 'cluster', name: 'production', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));
  const report = () => panelPage(workbench().page);
  const heading = () => report().locator('h1');

  it('goes from the palette to a report', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'production').waitFor();
    await runCommand(page, 'etcd: Run Health Check');
    await heading().waitFor();
    await screenshot('health report all');
    await assertAccessible(page);
  });

  it('tells of a member that was stopped, in the same tab', async () => {
    const { page, screenshot, checkPage } = workbench();
    await haveThirdFollow(etcd);
    await etcd.members[2]?.kill();
    await runCommand(page, 'etcd: Run Health Check');
    await report().getByRole('heading', { name: memberDown }).last().waitFor();
    assert.match((await report().locator('.verdict').first().textContent()) ?? '', /^Warning.*member3 is down/s);
    await report().getByRole('button', { name: 'Diagnose' }).waitFor();
    assert.equal(await page.locator('.tab', { hasText: 'Health: production' }).count(), 1);
    await checkPage('health report');
    await report().locator('.folded > summary').getByText('Members', { exact: true }).click();
    await report().getByRole('table').first().scrollIntoViewIfNeeded();
    const roles = await report().getByRole('table').first().getByRole('row').filter({ hasText: 'Role' }).textContent();
    assert.match(roles ?? '', /leader/);
    await screenshot('health report members');
  });

  it('opens the report again from the status bar', async () => {
    const { page } = workbench();
    await closeAllEditors(page);
    await page.locator('.part.statusbar .statusbar-item', { hasText: 'production' }).click();
    await heading().waitFor();
  });

  it('shows the new report, not the text that VS Code still has of one whose tab was closed', async () => {
    const { page } = workbench();
    const unhealthy = report().getByRole('heading', { name: memberDown });
    // An open report is also renewed automatically, and would not show when the command has ended.
    await closeAllEditors(page);
    await etcd.members[2]?.restart();
    await runCommand(page, 'etcd: Run Health Check');
    await heading().waitFor();
    await unhealthy.waitFor({ state: 'detached' });
    await closeAllEditors(page);
    await haveThirdFollow(etcd);
    await etcd.members[2]?.kill();
    await runCommand(page, 'etcd: Run Health Check');
    await unhealthy.waitFor();
    assert.deepEqual(await page.locator('.tab').allTextContents(), ['Health: production']);
  });

  it('checks the cluster again in a tab that was open when the window was loaded again', async () => {
    const { page, screenshot } = workbench();
    const before = await activeFrame(page);
    // Not the page's own reload, which may come before VS Code has stored what is open.
    await runCommand(page, 'Developer: Reload Window');
    await eventually('the window to reload', () => before.isDetached());
    await report().getByRole('heading', { name: memberDown }).waitFor();
    await screenshot('health report reloaded');
  });

  it('leads from a lost quorum to a restore plan, with a button of the headline', async () => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Open Overview');
    await etcd.members[1]?.kill();
    await report().locator('.verdict').getByRole('button', { name: 'Restore Plan…' }).click();
    await waitForNotification(page, /^No snapshot is open\.$/);
  });
});

/** Without a leader no member is healthy for a while, which is another timeline. */
async function haveThirdFollow(etcd: RunningEtcd): Promise<void> {
  const status = await etcd.etcdctl(['endpoint', 'status', '-w', 'json']);
  const answers = [...status.matchAll(/"Endpoint":"([^"]+)".*?"member_id":(\d+).*?"leader":(\d+)/g)];
  const third = answers.find(([, endpoint]) => endpoint === etcd.members[2]?.endpoint);
  const heir = answers.find(([, endpoint]) => endpoint === etcd.members[0]?.endpoint);
  assert.ok(third && heir, status);
  const [, , id, leader] = third;
  if (id === leader) {
    await etcd.etcdctl(['move-leader', BigInt(heir[2] ?? 0).toString(16)]);
  }
}
