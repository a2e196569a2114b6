import assert from 'node:assert/strict';
import { bytesFromText, equalBytes, textFromBytes } from '#core/base/bytes';
import type { KeyValue } from '#core/base/keyValue';
import { walkValues } from '#core/keyspace/walkValues';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { type Put, putTogether } from '#test/support/putTogether';

async function putAll(endpoint = '', puts: readonly Put[]): Promise<void> {
  for (let from = 0; from < puts.length; from += 40) {
    await putTogether(endpoint, puts.slice(from, from + 40));
  }
}

describe('a walk that frees its values', () => {
  it('frees each page when the next one is requested, and leaves the keys, also one that is most of its page', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const value = new Uint8Array(1000).fill(1);
      const keys = Array.from({ length: 400 }, (_, index) => `/app/${String(index).padStart(3, '0')}`);
      const long = `/long/${'k'.repeat(20_000)}`;
      await putAll(
        etcd.endpoints[0],
        [...keys, long].map(key => ({ key, value })),
      );
      const store = await open();
      const walk = async (prefix: string) => {
        const all: KeyValue[] = [];
        const options = { sharesMemory: true, freesValues: true, readsAhead: true };
        for await (const { keyValues } of walkValues(store, [bytesFromText(prefix)], options)) {
          assert.ok(keyValues.every(each => equalBytes(each.value, value)));
          all.push(...keyValues);
        }
        return all.map(each => [textFromBytes(each.key), each.value.length]);
      };
      assert.deepEqual(
        await walk('/app/'),
        keys.map(key => [key, 0]),
      );
      assert.deepEqual(await walk('/long/'), [[long, value.length]]);
    }));
});
