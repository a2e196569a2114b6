import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { waitForActiveTab, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { clickRow } from '../support/pointer';
import { enterText, pick, quickInput, runCommand } from '../support/quickInput';
import { contextMenuTitles, openViewContainer, treeRow } from '../support/tree';

describe('an application’s etcd with many keys side by side', () => {
  const workbench = useWorkbench({ settings: { 'etcdscope.pageSize': 20 } });
  let etcd: RunningEtcd;

  before(async function () {
    this.timeout(60_000);
    etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    for (let index = 0; index < 300; index++) {
      await store.put(bytesFromText(`/jobs/${1000 + index}`), bytesFromText('done'));
    }
    store.close();
  });
  after(() => etcd?.stop());

  it('reveals a key among its neighbours, and loads on in both directions', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await page.getByRole('button', { name: 'Add Connection', exact: true }).click();
    await quickInput(page).getByText('Add Connection', { exact: true }).waitFor();
    await enterText(page, etcd.endpoints[0] ?? '');
    await quickInput(page).getByText('Add Connection (2/').waitFor();
    await enterText(page, 'jobs');
    await pick(page, 'Save and Connect');
    await treeRow(page, '/jobs').waitFor();
    await runCommand(page, 'Search Keys…');
    await enterText(page, '/jobs/1200');
    await waitForActiveTab(page, '1200');
    // The tab is there before its document is read, and until then the palette offers no command for `etcd:` documents.
    await waitForEditorText(page, 'done');
    await runCommand(page, 'Reveal in etcd View');
    await treeRow(page, '1200').and(page.locator('.selected')).waitFor();
    await treeRow(page, 'Load next…').waitFor();
    await screenshot('many siblings');
    await clickRow(treeRow(page, 'Load previous…'));
    await treeRow(page, '1189').and(page.locator('.selected')).waitFor();
  });

  it('offers nothing that only makes sense with Kubernetes', async () => {
    const { page } = workbench();
    await page.keyboard.press('Home');
    const titles = await contextMenuTitles(treeRow(page, 'jobs', { level: 1 }));
    assert.ok(titles.includes('Run Health Check'), titles.join(', '));
    assert.deepEqual(
      titles.filter(title => /Encrypt|KMS/.test(title)),
      [],
    );
  });
});
