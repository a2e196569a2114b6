import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { walkValues } from '#core/keyspace/walkValues';
import { loadKeys } from '#test/bench/snapshot/loadKeys';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';

const keys = 20_000;
const all = prefixRange(bytesFromText('/registry/'));

describe('streaming a range from a real member @newEtcd', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  /** Since 3.7, and without values since 3.7.3. */
  let canStream: { readonly values: boolean; readonly keys: boolean };

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    await loadKeys(etcd.endpoints[0] as string, keys, new Uint8Array(200));
    const [major = 0, minor = 0, patch = 0] = (await store.status()).version.split(/[.-]/).map(Number);
    const version = major * 1e6 + minor * 1e3 + patch;
    canStream = { values: version >= 3_007_000, keys: version >= 3_007_003 };
  });
  after(async () => {
    await store?.close();
    await etcd?.stop();
  });

  const read = async (request: Parameters<EtcdStore['stream']>[0]) => {
    const found: KeyValue[] = [];
    for await (const part of store.stream(request)) {
      found.push(...part);
    }
    return found;
  };

  it('returns what a range returns, or nothing if the member is too old', async () => {
    const { keyValues } = await store.range({ ...all, limit: keys });
    assert.equal(keyValues.length, keys);
    assert.deepEqual(await read(all), canStream.values ? keyValues : []);
    const found = await read({ ...all, keysOnly: true });
    assert.deepEqual(
      found.map(({ key }) => key),
      canStream.keys ? keyValues.map(({ key }) => key) : [],
    );
  });

  it('reads at a revision, and gives the same as pages do', async () => {
    const { revision } = await store.put(bytesFromText('/registry/new'), new Uint8Array(1));
    const count = async (at: bigint) => {
      let walked = 0;
      for await (const page of walkValues(store, [bytesFromText('/registry/')], { revision: at })) {
        walked = page.walked;
      }
      return walked;
    };
    assert.equal(await count(revision - 1n), keys);
    assert.equal(await count(revision), keys + 1);
    const past = await read({ ...all, revision: revision - 1n });
    assert.equal(past.length, canStream.values ? keys : 0);
  });

  it('ends when the signal fires, and when the member stops', async () => {
    const controller = new AbortController();
    const parts = store.stream(all, { signal: controller.signal })[Symbol.asyncIterator]();
    await parts.next();
    controller.abort();
    assert.equal((await parts.next()).done, true);

    const interrupted = store.stream(all)[Symbol.asyncIterator]();
    await interrupted.next();
    await etcd.stop();
    for (let part = await interrupted.next(); !part.done; part = await interrupted.next());
  });
});
