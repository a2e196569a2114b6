import assert from 'node:assert/strict';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { statusBarTexts, waitForStatus } from '../shownParts';
import { closeEditors, lensesOf, openEditor, untilLens, uriOf } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

describe('an open document whose cluster loses its quorum', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;

  before(async () => {
    etcd = await startEtcd({ members: 3 });
    await etcd.etcdctl(['put', '/shop/price', '5000']);
    await setConnections([{ id: 'shop', name: 'Shop', endpoints: etcd.endpoints }]);
    await untilConnected('shop');
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    await etcd?.stop();
  });

  it('says that changes cannot be saved, until the quorum is back', async () => {
    const document = await openEditor(uriOf('/shop/price', 'shop'));
    assert.equal(document.getText(), '5000');
    const stopped = etcd.members.slice(1);
    await Promise.all(stopped.map(member => member.kill()));
    await untilLens(document.uri, /Quorum lost, value may be outdated/);
    await waitForStatus('Quorum Lost');
    await Promise.all(stopped.map(member => member.restart()));
    await eventually('the warnings to disappear', async () => {
      const lenses = (await lensesOf(document.uri)).map(lens => lens?.title);
      assert.doesNotMatch([...lenses, ...statusBarTexts()].join('\n'), /Quorum lost, value|Quorum Lost/);
    });
  });
});
