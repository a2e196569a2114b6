import assert from 'node:assert/strict';
import { whatChangedCapability } from '#capabilities/history/whatChanged/whatChangedCapability';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { whatChanged } from '#core/why/whatChanged';
import { textOfReport } from '#report/writers/reportText';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd, withEtcd } from '#test/support/etcd/index';
import { runToResult } from '#test/support/runInTest';
import { sourceOver } from '#test/support/sources';

describe('the timeline of a cluster', () => {
  let etcd: RunningEtcd;
  before(async () => {
    etcd = await startEtcd();
  });
  after(() => etcd?.stop());

  it('has earlier values and leases, and says what it could not read', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      const source = sourceOver(store);
      const readRecording = async (since: string) =>
        textOfReport(whatChangedCapability.report(await runToResult(whatChangedCapability, source, { since })));
      const [lease = ''] = /[0-9a-f]{16}/.exec(await etcd.etcdctl(['lease', 'grant', '600'])) ?? [];
      await store.put(bytesFromText('/config/mode'), bytesFromText('slow'));
      const { revision } = await store.put(bytesFromText('/services/a'), bytesFromText('up'), {
        lease: BigInt(`0x${lease}`),
      });
      await etcd.etcdctl(['compact', String(revision)]);
      await store.put(bytesFromText('/config/mode'), bytesFromText('fast'));
      await etcd.etcdctl(['lease', 'revoke', lease]);
      const timeline = await readRecording('1');
      assert.match(timeline, /before revision 3 is compacted/);
      assert.match(
        timeline,
        new RegExp(`/config/mode: slow → fast.+/services/a was deleted; it is unknown .* its lease ${lease}`, 's'),
      );
      assert.match(await readRecording('3h'), /The known history begins later.+slow → fast/s);
    } finally {
      store.close();
    }
  });

  it('says so if a compaction takes the objects away while they are read', async () => {
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      const focus = bytesFromText('/registry/configmaps/shop/a');
      await store.put(focus, bytesFromText('{}'));
      assert.equal((await whatChanged(store, { focus })).gap, undefined);
      const readWrites = store.readWrites.bind(store);
      store.readWrites = async (...args) => {
        const read = await readWrites(...args);
        await etcd.etcdctl(['compact', String((await store.put(focus, bytesFromText('{}'))).revision)]);
        return read;
      };
      assert.equal((await whatChanged(store, { focus })).gap, 'overtaken');
    } finally {
      store.close();
    }
  });

  it('does not warn about deleted keys that are back', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const store = await open();
      const putAll = () =>
        Promise.all([...'abcdefghi'].map(name => store.put(Buffer.from(`/qa/${name}`), Buffer.from('1'))));
      const headline = async () => (await runCommandLine(['changes', `--endpoints=${etcd.endpoints}`])).stdout;
      await putAll();
      await store.deletePrefix(Buffer.from('/qa/'));
      assert.match(await headline(), /^▲ \/qa\/a was deleted$/m);
      await putAll();
      assert.doesNotMatch(await headline(), /▲/);
    }));
});
