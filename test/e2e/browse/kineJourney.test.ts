import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { findKine, kineBuildMilliseconds, type RunningKine, startKine } from '#test/support/etcd/startKine';
import { closeAllEditors, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { panelPage } from '../support/panel';
import { enterText, quickInput, runCommand } from '../support/quickInput';
import { contextMenuTitles, openRow, openViewContainer, revealRow, treeRow } from '../support/tree';

describe('browsing a k3s without an etcd', () => {
  let kine: RunningKine;
  before(async function () {
    this.timeout(kineBuildMilliseconds);
    kine = await startKine(await findKine(this, '0.13'));
  });
  after(() => kine?.stop());

  const workbench = useWorkbench(() => ({
    settings: {
      'etcdscope.connections': [{ id: 'k3s', name: 'k3s', endpoints: kine.endpoints, connectOnStart: true }],
    },
  }));

  it('says what it is, and offers only what it can do', async () => {
    const { page } = workbench();
    await openViewContainer(page, 'etcd');
    const row = treeRow(page, 'k3s');
    await row.getByText('read-only · kine').waitFor();
    const titles = await contextMenuTitles(row);
    assert.ok(titles.includes('Search Values…'), titles.join(', '));
    assert.deepEqual(
      titles.filter(title => /New Key|Dashboard|Snapshot|Free Space/.test(title)),
      [],
    );
    await runCommand(page, 'etcd: Show Members');
    await page.getByText('is kine, which emulates only a part of etcd').first().waitFor();
    await runCommand(page, 'etcd: Run Health Check');
    await panelPage(page).getByText('kine answers a read').first().waitFor({ state: 'attached' });
    await workbench().screenshot('kine overview');
    await closeAllEditors(page);
  });

  it('opens a key, and follows it', async () => {
    const { page } = workbench();
    await treeRow(page, 'bootstrap').waitFor();
    await openRow(await revealRow(page, ['k3s', '/', 'bootstrap', '0123456789ab']));
    await waitForEditorText(page, 'encrypted');
    await page.locator('.statusbar').getByText('Read-Only').waitFor();
    await kine.write(bytesFromText('/bootstrap/0123456789ab'), bytesFromText('rotated'));
    await waitForEditorText(page, 'rotated');
  });

  it('watches', async () => {
    const { page } = workbench();
    await runCommand(page, 'etcd: Watch…');
    await quickInput(page).getByText('Use What Was Typed').waitFor();
    await enterText(page, '/registry/');
    await panelPage(page).locator('.state-live').waitFor();
    await kine.write(bytesFromText('/registry/namespaces/shop'));
    await panelPage(page).getByRole('row').filter({ hasText: 'shop' }).waitFor();
  });
});
