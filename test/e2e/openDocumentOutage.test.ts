import { bytesFromText } from '../../src/core/base/bytes';
import { openEtcd } from '../../src/core/etcd';
import { type RunningEtcd, startEtcd } from '../support/etcd';
import { waitForEditorText } from './support/editor';
import { expandRow, openRow, openViewContainer, revealRow, treeRow } from './support/tree';
import { useWorkbench } from './support/workbench';

describe('an open document whose cluster loses its quorum', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd({ members: 3 });
    const store = await openEtcd({ endpoints: etcd.endpoints });
    await store.put(bytesFromText('/shop/price'), bytesFromText('5000'));
    store.close();
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [{ id: 'shop', name: 'Shop', endpoints: etcd.endpoints }] },
  }));

  it('says that changes cannot be saved, until the quorum is back', async () => {
    const { page, screenshot } = workbench();
    const lens = page.locator('.codelens-decoration').getByText('Quorum lost, value may be outdated');
    const status = page.locator('.part.statusbar .statusbar-item', { hasText: 'Quorum Lost' });
    const stopped = etcd.members.slice(1);
    await openViewContainer(page, 'etcd');
    await expandRow(await revealRow(page, ['Shop']));
    await expandRow(treeRow(page, '/shop'));
    await openRow(treeRow(page, 'price'));
    await waitForEditorText(page, '5000');
    await Promise.all(stopped.map(member => member.kill()));
    await lens.waitFor();
    await status.waitFor();
    await screenshot('open document without quorum');
    await Promise.all(stopped.map(member => member.restart()));
    await lens.waitFor({ state: 'detached' });
    await status.waitFor({ state: 'detached' });
  });
});
