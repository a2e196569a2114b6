import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { useWorkbench } from '../support/journey';
import { waitForNotification } from '../support/messages';
import { clickRow } from '../support/pointer';
import { runCommand } from '../support/quickInput';
import { chooseFromContextMenu, expandRow, openViewContainer, treeRow, treeTexts } from '../support/tree';

/** Milliseconds. A cluster is checked every ten seconds, and a few more pass until an outage is certain. */
const timeToNotice = 45_000;

describe('an outage', function () {
  this.timeout(180_000);
  let etcd: RunningEtcd;

  before(async function () {
    this.timeout(120_000);
    etcd = await startEtcd({ members: 3 });
    for (const key of ['/app/a', '/job/b']) {
      await etcd.etcdctl(['put', key, '1']);
    }
  });
  after(async () => {
    await etcd?.stop();
  });
  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [{ id: 'cluster', name: 'production', endpoints: etcd.endpoints }] },
  }));

  const killTwo = () => Promise.all(etcd.members.slice(1).map(member => member.kill()));
  const restartTwo = () => Promise.all(etcd.members.slice(1).map(member => member.restart()));

  it('shows on the row of the connection, and in place of keys that cannot be listed', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await clickRow(treeRow(page, 'production'));
    await treeRow(page, 'app').waitFor();
    await killTwo();
    await connectionRow(page, 'no quorum').waitFor({ timeout: timeToNotice });
    await clickRow(treeRow(page, 'app'));
    await treeRow(page, 'no quorum').waitFor();
    await screenshot('outage');
    await runCommand(page, 'etcd: Run Health Check');
    await clusterEntry(page, /no quorum/).waitFor();
  });

  it('ends without a click: in the tree, and in the status bar', async () => {
    const { page, screenshot } = workbench();
    await restartTwo();
    await treeRow(page, 'a').waitFor({ timeout: timeToNotice });
    await connectionRow(page, 'etcd 3.').waitFor();
    assert.equal(await treeRow(page, 'no quorum').count(), 0);
    // An etcd without TLS and users is never called healthy.
    await clusterEntry(page, /\d problems?/).waitFor({ timeout: timeToNotice });
    await screenshot('outage over');
  });

  it('lets a connection be made, and names the members that are missing', async () => {
    const { page, screenshot } = workbench();
    await chooseFromContextMenu(treeRow(page, 'production'), 'Disconnect');
    await connectionRow(page, 'disconnected').waitFor();
    await clusterEntry(page, /disconnected/).waitFor();
    await killTwo();
    await chooseFromContextMenu(treeRow(page, 'production'), 'Connect');
    await connectionRow(page, 'no quorum').waitFor({ timeout: timeToNotice });
    const warning = page.locator('.notification-list-item-message', { hasText: '1 of 3 voting members reachable' });
    await waitForNotification(page, /1 of 3 voting members reachable/);
    await warning.waitFor();
    assert.match((await warning.textContent()) ?? '', /member2, member3/);
    assert.deepEqual(
      (await treeTexts(page)).map(({ label, description }) => [label, description]),
      [
        ['production', 'no quorum'],
        ['no quorum', 'click to retry'],
      ],
    );
    await screenshot('outage while connecting');
    await connectionRow(page, 'no quorum').hover();
    const tooltip = page.locator('.monaco-hover:visible', { hasText: 'has lost its quorum' });
    // Lines wrap at these spaces, and not at non-breaking ones.
    assert.match((await tooltip.textContent()) ?? '', /Start the members that are not reachable/);
    await restartTwo();
    await expandRow(treeRow(page, 'app'));
    await treeRow(page, 'a').waitFor();
  });
});

function connectionRow(page: Page, state: string) {
  return treeRow(page, 'production').filter({ has: page.locator('.label-description', { hasText: state }) });
}

function clusterEntry(page: Page, summary: RegExp) {
  return page.locator('.part.statusbar .statusbar-item', { hasText: new RegExp(`production: ${summary.source}`) });
}
