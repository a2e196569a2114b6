import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { keepWriting, type SteadyWrites } from '#test/support/etcd/keepWriting';
import { waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { panelPage, waitForFit } from '../support/panel';
import { isRenewingPictures } from '../support/pictures';
import { runCommand } from '../support/quickInput';
import { openViewContainer, treeRow } from '../support/tree';

const narrow = { width: 620, height: 900 };
const large = { width: 1440, height: 1000 };
/** Milliseconds. The pictures of the documentation show charts that cover some time; the tests do not need that. */
const chartTime = isRenewingPictures ? 90_000 : 0;

describe('watching the members of a cluster', function () {
  this.timeout(300_000);
  let etcd: RunningEtcd;
  let writes: SteadyWrites;

  before(async () => {
    // With its log flushed to the disk, as in earnest, so that there is a latency to draw.
    etcd = await startEtcd({ members: 3, arguments: ['--unsafe-no-fsync=false'] });
    writes = await keepWriting(etcd.endpoints);
  });
  after(async () => {
    await writes?.stop();
    await etcd?.stop();
  });

  const workbench = useWorkbench(() => ({
    size: large,
    settings: {
      'etcdscope.connections': [{ id: 'cluster', name: 'production', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));
  const panel = () => panelPage(workbench().page);
  const members = () => panel().getByRole('table', { name: 'Members' }).getByRole('row');
  const rows = (reach: string) => members().and(panel().locator(`[data-reach="${reach}"]`));
  const quorum = () => panel().getByRole('region', { name: 'Quorum' });
  const quorumAt = (level: string) => quorum().and(panel().locator(`[data-level="${level}"]`));
  const sentence = (text: string) => quorum().getByText(text);

  it('goes from the palette to a row of each member', async () => {
    const { page, checkPage } = workbench();
    await openViewContainer(page, 'etcd');
    await treeRow(page, 'production').waitFor();
    await runCommand(page, 'etcd: Show Members');
    await rows('reachable').nth(2).waitFor();
    await sentence('All 3 voting members reachable; one can fail').waitFor();
    await members().filter({ hasText: 'Leader' }).waitFor();
    await panel().getByRole('button', { name: 'ID and Raft Figures of member1' }).click();
    await members()
      .filter({ hasText: 'member1' })
      .getByText(/^ID [\da-f]+$/)
      .waitFor();
    await page.keyboard.press('ControlOrMeta+B');
    await panel().locator('.line-chart canvas').first().waitFor();
    await sleep(chartTime);
    // With some of the charts not drawn yet.
    await checkPage('dashboard');
  });

  it('draws every chart', async () => {
    const { screenshot } = workbench();
    await panel().locator('.chart-card').last().scrollIntoViewIfNeeded();
    await panel().locator('.chart-card .line-chart canvas').nth(11).waitFor();
    await screenshot('dashboard charts');
    assert.equal(await panel().locator('.chart-card').count(), 12);
  });

  it('says what a chart shows, and goes through its times by keyboard', async () => {
    const { page } = workbench();
    const chart = panel().getByRole('img', { name: /^Database Size\. member1: .+ now, between .+ and / });
    await chart.focus();
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('ArrowLeft');
    await panel()
      .locator('.chart-card', { hasText: 'Database Size' })
      .locator('[aria-live]')
      .filter({ hasText: /: member1 .+, member2 .+, member3 / })
      .waitFor({ state: 'attached' });
  });

  it('fits a narrow window', async () => {
    const { page, screenshot } = workbench();
    await page.setViewportSize(narrow);
    await panel().getByRole('heading', { level: 1 }).scrollIntoViewIfNeeded();
    await waitForFit(page, narrow.width);
    await screenshot('dashboard narrow');
    await page.setViewportSize(large);
  });

  it('sees a member that hangs, one that ended, and both come back', async () => {
    const { screenshot } = workbench();
    const [, second, third] = etcd.members;
    assert.ok(second && third);
    const seconds = await secondsUntil(
      () => third.pause(),
      () => rows('unreachable').waitFor(),
    );
    console.log(`      a member that hangs is seen after ${seconds} s`);
    await sentence('2 of 3 voting members reachable;').waitFor();
    await screenshot('dashboard member hangs');
    const secondsToTwo = await secondsUntil(
      () => second.kill(),
      () => rows('unreachable').nth(1).waitFor(),
    );
    console.log(`      a member that ended is seen after ${secondsToTwo} s`);
    await quorumAt('bad').waitFor();
    await screenshot('dashboard no quorum');
    third.resume();
    await second.restart();
    await rows('reachable').nth(2).waitFor();
    await quorumAt('good').waitFor();
  });
});

describe('watching a single member with a hostile name', function () {
  this.timeout(300_000);
  const name = '<script>globalThis.pwned</script>](command:x)\u202e';
  const shownName = name.replace('\u202e', '\ufffd');
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd({ names: [name] });
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'cluster', name: 'single', endpoints: etcd.endpoints, connectOnStart: true }],
    },
  }));

  it('shows the name as text, and that the cluster tolerates no failure', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    const row = treeRow(page, 'single');
    await row.hover();
    await row.getByRole('button', { name: 'Show Members' }).click();
    const panel = panelPage(page);
    await panel
      .getByRole('row')
      .filter({ hasText: /Reachable/ })
      .waitFor();
    assert.equal(await panel.locator('.member-name').textContent(), shownName);
    assert.equal(await panel.locator('main script').count(), 0);
    const quorum = panel.getByRole('region', { name: 'Quorum' });
    await quorum.getByText('Single member: if it fails, the cluster is down', { exact: true }).waitFor();
    await screenshot('dashboard single member');
  });

  it('opens the status as JSON, and copies the facts of a member', async () => {
    const { page } = workbench();
    const panel = panelPage(page);
    await panel.getByRole('button', { name: `Copy Details of ${shownName}` }).click();
    await panel.locator('[role="status"]').filter({ hasText: 'Copied' }).waitFor({ state: 'attached' });
    await panel.getByRole('button', { name: 'Status as JSON' }).click();
    await waitForEditorText(page, 'raftAppliedIndex');
  });
});

async function secondsUntil(act: () => unknown, seen: () => Promise<void>): Promise<string> {
  await act();
  const started = performance.now();
  await seen();
  return ((performance.now() - started) / 1000).toFixed(1);
}
