import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { save, typeOver, waitForEditorText } from '../support/editor';
import { useWorkbench } from '../support/journey';
import { waitForNotification } from '../support/messages';
import { clickRow } from '../support/pointer';
import { expandRow, openRow, openViewContainer, revealRow, treeRow } from '../support/tree';

describe('a key of a cluster that lost its quorum', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd({ members: 3 });
    const store = await openEtcd({ endpoints: etcd.endpoints });
    await store.put(bytesFromText('/shop/price'), bytesFromText('5000'));
    await store.put(bytesFromText('/shop/stock'), bytesFromText('12'));
    await store.put(bytesFromText('/shop/rates'), bytesFromText('0.19'));
    store.close();
  });
  after(() => etcd?.stop());

  const workbench = useWorkbench(() => ({
    settings: { 'etcdscope.connections': [{ id: 'shop', name: 'Shop', endpoints: etcd.endpoints }] },
  }));

  it('says so when it is saved, and names the key and not the folder above it', async () => {
    const { page, screenshot } = workbench();
    await openViewContainer(page, 'etcd');
    await expandRow(await revealRow(page, ['Shop']));
    await expandRow(treeRow(page, '/shop'));
    await clickRow(treeRow(page, 'stock'), { clickCount: 2 });
    await waitForEditorText(page, '12');
    await typeOver(page, '11');
    await Promise.all(etcd.members.slice(1).map(member => member.kill()));
    await save(page);
    await waitForNotification(page, /Failed to save.*'\/shop\/stock' cannot be read or written/);
    await screenshot('save without quorum');
  });

  it('shows the value of a member, which may be outdated', async () => {
    const { page, screenshot } = workbench();
    await openRow(treeRow(page, 'price'));
    await waitForEditorText(page, '5000');
    await page.locator('.codelens-decoration').getByText('value may be outdated').waitFor();
    await screenshot('value of one member');
  });

  it('says so when no member is left, and shows the value as soon as the members are back', async () => {
    const { page, screenshot } = workbench();
    await etcd.members[0]?.kill();
    await clickRow(treeRow(page, 'rates'));
    await page.locator('.monaco-editor-pane-placeholder').waitFor();
    await screenshot('no member');
    await Promise.all(etcd.members.map(member => member.restart()));
    await waitForEditorText(page, '0.19');
  });
});
