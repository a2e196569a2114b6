import assert from 'node:assert/strict';
import { loadOf, loadReport } from '#capabilities/health/load/loadView';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import { openEtcd } from '#core/etcd/openEtcd';
import { startMeasuringLoad } from '#core/health/measureLoad';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { startEtcd } from '#test/support/etcd/index';

describe('the load of a cluster @newEtcd', () => {
  it('shows a client that lists everything as Range calls and bytes sent, next to the keys that are written most', async () => {
    const etcd = await startEtcd();
    const { endpoints } = etcd;
    const store = await openEtcd({ endpoints });
    const client = await openEtcd({ endpoints });
    try {
      const lists = 40;
      const size = 50_000;
      await client.put(bytesFromText('/large'), new Uint8Array(size));
      const list = () => client.range(prefixRange(bytesFromText('/')));
      // Not counted: that is before the measurement.
      await Promise.all(Array.from({ length: lists }, list));

      const finish = await startMeasuringLoad(store);
      for (let index = 0; index < lists; index++) {
        await list();
      }
      for (const key of ['/cold', '/hot', '/hot', '/hot']) {
        await client.put(bytesFromText(key), bytesFromText('12345'));
      }
      const load = loadOf({ id: 'lab', name: 'lab', endpoints }, await finish());

      assert.deepEqual(load.gaps, []);
      const { methods, sentBytes } = load.members[0] ?? assert.fail();
      const { method, calls, failed, slow } = methods[0] ?? assert.fail();
      assert.deepEqual([method, failed], ['Range', 0]);
      assert.ok(calls >= lists && calls < 1.5 * lists, `${calls} calls`);
      assert.ok(sentBytes >= lists * size && sentBytes < 1.5 * lists * size, `${sentBytes} bytes`);
      const isTimed = /^3\.[7-9]/.test((await store.status()).version);
      assert.equal(slow !== undefined, isTimed);
      assert.ok((slow ?? 0) < lists);
      const report = markdownOfReport(loadReport(load)).replaceAll('\\', '');
      assert.match(report, /most frequent request is Range[\s\S]+neither the clients nor the keys/);
      assert.match(report, /measurement: 4\.[\s\S]+`\/hot` \| 3 \| 15 B \|\n\| `\/cold` \| 1 \|[\s\S]+took too long/);
    } finally {
      store.close();
      client.close();
      await etcd.stop();
    }
  });
});
