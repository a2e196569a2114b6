import assert from 'node:assert/strict';
import { describeLogCopy } from '#capabilities/logCopy';
import { openEtcd } from '#core/etcd/openEtcd';
import { startEtcd } from '#test/support/etcd/index';

describe('how far back a write-ahead log reaches @oldEtcd', function () {
  this.timeout(60_000);

  it('is not estimated from the first minutes of a member', async () => {
    const etcd = await startEtcd();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      await etcd.etcdctl(['put', 'key', 'value']);
      assert.equal((await describeLogCopy(store)).reach, undefined);
    } finally {
      store.close();
      await etcd.stop();
    }
  });
});
