import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { RangeRequest, RangeResult } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { BatchedReader } from '#core/keyspace/batchedReader';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { seededRandom } from '#test/support/seededRandom';

const writes = 600;
const compacted = 100;

describe('reads that are sent in batches @newEtcd', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;
  const random = seededRandom(145);
  const randomKey = () => bytesFromText(`/${random.below(3)}/${random.below(40)}`);

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (let count = 0; count < writes; count++) {
      const key = randomKey();
      await store.put(key, random.bytes(20));
      if (count % 10 === 0) {
        await store.delete(key);
      }
    }
    await etcd.etcdctl(['compact', String(compacted)]);
  });

  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  /** Returns a reader of the store that notes the size of each call, and the most calls at once. */
  function observe() {
    const seen = { sizes: [] as number[], running: 0, mostAtOnce: 0 };
    const note = <Result>(size: number, call: Promise<Result>) => {
      seen.sizes.push(size);
      seen.mostAtOnce = Math.max(seen.mostAtOnce, ++seen.running);
      return call.finally(() => seen.running--);
    };
    const reader: KeyspaceReader = {
      range: (request, options) => note(1, store.range(request, options)),
      ranges: (requests, options) => note(requests.length, store.ranges(requests, options)),
    };
    return { reader, seen };
  }

  function randomRequest(): RangeRequest {
    const list = { ...prefixRange(bytesFromText(`/${random.below(4)}/`)), limit: random.pick([0, 3, 16, 17, 30, 500]) };
    return {
      ...random.pick([{ key: randomKey() }, list]),
      ...random.pick([{}, {}, { keysOnly: true }, { countOnly: true }]),
      // Some are compacted, and some have not been reached.
      revision: random.pick([undefined, BigInt(1 + random.below(writes + 2 * compacted))]),
    };
  }

  const settle = (reading: Promise<RangeResult>) =>
    reading.then(
      ({ keyValues, count, more, revision }) => ({ keyValues, count, more, revision }),
      error => error.code,
    );

  it('each get the result or the error that they get alone', async () => {
    const requests = Array.from({ length: 1500 }, randomRequest);
    const { reader, seen } = observe();
    const batched = new BatchedReader(reader);
    const results = await Promise.all(requests.map(request => settle(batched.range(request))));
    for (const [index, request] of requests.entries()) {
      assert.deepEqual(results[index], await settle(store.range(request)));
    }
    assert.ok(results.includes('revision.compacted') && results.includes('revision.future'));
    assert.equal(seen.mostAtOnce, 16);
  });

  it('share their transactions, and are not sent twice', async () => {
    const requests = Array.from({ length: 320 }, (_, index) => ({ key: randomKey(), revision: BigInt(200 + index) }));
    const { reader, seen } = observe();
    const batched = new BatchedReader(reader);
    await batched.map([...requests, ...requests], request => batched.range(request));
    assert.deepEqual(seen.sizes, [64, 128, 128]);
  });

  it('are few at a time if the values are large', async () => {
    const keys = Array.from({ length: 100 }, (_, index) => bytesFromText(`/large/${index}`));
    for (const key of keys) {
      await store.put(key, new Uint8Array(256 * 1024));
    }
    const { reader, seen } = observe();
    const batched = new BatchedReader(reader);
    await batched.map(keys, key => batched.range({ key }));
    // Nothing is known about the first page. The others have 2 MiB each.
    assert.deepEqual(seen.sizes, [64, 8, 8, 8, 8, 4]);
  });

  it('all end if they are cancelled', async () => {
    const controller = new AbortController();
    const batched = new BatchedReader(store, { signal: controller.signal });
    const reads = Array.from({ length: 3000 }, () => settle(batched.range({ key: randomKey() })));
    controller.abort();
    assert.deepEqual(new Set(await Promise.all(reads)), new Set(['cancelled']));
  });
});
