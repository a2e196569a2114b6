import assert from 'node:assert/strict';
import { inspect as printed } from 'node:util';
import { LRUCache } from 'lru-cache';
import { bytesFromText, concatBytes, emptyBytes, equalBytes, textFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { findLeftovers } from '#core/inspection/findLeftovers';
import type { SummaryOptions } from '#core/inspection/internal/inspectSummaries';
import { measureSpace } from '#core/inspection/measureSpace';
import { storedVersions } from '#core/inspection/storedVersions';
import { KeyCache } from '#core/keyspace/keyCache';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { ReadableKeyspace } from '#core/keyspace/readableKeyspace';
import { walkValues } from '#core/keyspace/walkValues';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { storedKeys } from '#test/support/kubernetesA';
import { type Put, putTogether } from '#test/support/putTogether';

const objects = storedKeys().map(({ key, value }) => ({ key: textFromBytes(key) ?? '', value }));
const firstIn = (prefix: string) => objects.find(({ key }) => key.startsWith(prefix)) as Put;

async function inspectAll(reader: KeyspaceReader, options: SummaryOptions = {}) {
  return {
    space: await measureSpace(reader, options),
    versions: await storedVersions(reader, { ...options, release: '1.37' }),
    leftovers: await findLeftovers(reader, options),
  };
}

async function putAll(endpoint = '', puts: readonly Put[]): Promise<void> {
  for (let from = 0; from < puts.length; from += 40) {
    await putTogether(endpoint, puts.slice(from, from + 40));
  }
}

/** Returns all that a cache holds. lru-cache keeps its entries in private fields, which Node does not print. */
function printMemory(cache: KeyCache): string {
  const fields = Object.values(cache).map(field => (field instanceof LRUCache ? [...field] : field));
  return printed(fields, { depth: null, maxStringLength: null });
}

describe('a second inspection @newEtcd', () => {
  it('transfers only the values that have changed, also after a compaction, and equals a first one', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const filler = Array.from({ length: 2500 }, (_, index) => ({ key: `/app/${index}`, value: bytesFromText('a') }));
      await putAll(etcd.endpoints[0], [...objects, ...filler]);
      const store = await open();
      let values = 0;
      const reader: KeyspaceReader = {
        ranges: (requests, options) => store.ranges(requests, options),
        range: async (request, options) => {
          const result = await store.range(request, options);
          // Analyze Space reads single keys for their writers.
          values += request.keysOnly || request.limit === 1 ? 0 : result.keyValues.length;
          return result;
        },
      };
      const kept = new KeyCache();
      const first = await inspectAll(reader, { kept });
      assert.deepEqual(first, await inspectAll(store));

      const pod = firstIn('/registry/pods/');
      await store.delete(bytesFromText(firstIn('/registry/replicasets/').key));
      await store.delete(bytesFromText('/registry/namespaces/default'));
      await store.put(bytesFromText(`${pod.key}-copy`), pod.value);
      const { revision } = await store.put(bytesFromText(pod.key), pod.value.subarray(0, 100));
      await etcd.etcdctl(['compaction', String(revision)]);
      values = 0;
      const second = await inspectAll(reader, { kept });
      assert.equal(values, 3 * 2);
      assert.deepEqual(second, await inspectAll(store));
      assert.notDeepEqual(second.leftovers.leftovers, first.leftovers.leftovers);
    }));

  it('keeps no value, and nothing that was learned by decrypting', () =>
    withEtcd({}, async ({ open }) => {
      const store = await open();
      const secret = {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { uid: 'a', annotations: { a: 'hunter2' } },
        data: { a: 'hunter2' },
      };
      const value = bytesFromText(JSON.stringify(secret));
      await store.put(bytesFromText('/registry/secrets/shop/plain'), value);
      const kept = new KeyCache();
      await inspectAll(store, { kept });
      const memory = printMemory(kept);
      assert.ok(memory.includes('Secret') && !memory.includes('hunter2'));

      await store.put(
        bytesFromText('/registry/secrets/shop/sealed'),
        concatBytes(bytesFromText('k8s:enc:aescbc:v1:a:'), new Uint8Array(32)),
      );
      const locked = async (plaintext?: Uint8Array) =>
        (await findLeftovers(store, { kept, decrypt: async () => plaintext })).encrypted.count;
      assert.deepEqual([await locked(), await locked(value), await locked()], [1, 0, 1]);
    }));

  it('forgets the keys that the user may no longer read', () => {
    const permissions = ['/a/', '/b/'].map(prefix => ({ prefix, type: 'read' as const }));
    const auth = { rootPassword: 'password', users: [{ name: 'client', password: 'password', permissions }] };
    return withEtcd({ auth }, async ({ etcd, open }) => {
      for (const key of ['/a/1', '/b/1', '/c/1']) {
        await etcd.etcdctl(['put', key, 'value']);
      }
      const reader = new ReadableKeyspace(await open({ auth: { username: 'client', password: 'password' } }));
      const kept = new KeyCache();
      assert.equal((await measureSpace(reader, { kept })).keys, 2);
      assert.ok(kept.named('space').covers(prefixRange(emptyBytes)));
      // This changes no revision.
      await etcd.etcdctl(['role', 'revoke-permission', '--prefix', 'client', '/b/']);
      assert.equal((await measureSpace(reader, { kept })).keys, 1);
    });
  });
});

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
