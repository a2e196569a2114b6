import assert from 'node:assert/strict';
import { bytesFromText as bytes, emptyBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { nextKey, prefixRange } from '#core/base/keyRange';
import type { KeyValue, RangeRequest } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import type { WatchEvent, WatchOptions } from '#core/etcd/watchKeys';
import { KeyCache } from '#core/keyspace/keyCache';
import { listLevel } from '#core/keyspace/listLevel';
import { liveHistory } from '#core/keyspace/liveHistory';
import { readCached } from '#core/keyspace/readCached';
import { openFileSource } from '#sources/openFileSource';
import { decideProtection } from '#sources/protection/decideProtection';
import { membershipOf } from '#sources/protection/matchCluster';
import { runCommandLine } from '#test/support/commandLine';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { findKine, k3sKeys, kineBuildMilliseconds, type RunningKine, startKine } from '#test/support/etcd/startKine';
import { MemoryReader } from '#test/support/memoryReader';
import { seededRandom } from '#test/support/seededRandom';

const text = (content: Uint8Array | undefined) => content && Buffer.from(content).toString('latin1');
/** Keys that SQL's LIKE confuses, and keys that are also directories. */
const confusing = ['/x/a/', '/x/A/0', '/x/a/1', '/x/a_b', '/x/a-b', '/x/a%/2', '/x/ab/3', '/x/a'];

for (const series of ['0.17', '0.13'] as const) {
  describe(`kine ${series}`, () => {
    let kine: RunningKine;
    let store: EtcdStore;
    let expected: MemoryReader;
    let keys: readonly Uint8Array[];
    /** The last revision before the tests write. */
    let revision: bigint;

    before(async function () {
      this.timeout(kineBuildMilliseconds);
      kine = await startKine(await findKine(this, series));
      const more = [...confusing, ...Array.from({ length: 600 }, (_, index) => `/many/${index}`)];
      const added = more.map(key => ({ key: bytes(key), value: bytes(`of ${key}`) }));
      for (const { key, value } of added) {
        revision = await kine.write(key, value, true);
      }
      store = await openEtcd({ endpoints: kine.endpoints });
      const health = await store.get(bytes('/registry/health'));
      const all = presentItems([...k3sKeys(), ...added, health]);
      keys = all.map(({ key }) => key);
      expected = new MemoryReader();
      expected.put(...all.map(({ key, value }) => [key, value] as const));
    });
    after(async () => {
      store?.close();
      await kine?.stop();
    });

    it('lists a member, so that a marked connection to a different cluster keeps no agent out', async () => {
      const given = { id: 'kine', name: 'kine', endpoints: kine.endpoints };
      const marked = { id: 'prod', name: 'prod', endpoints: ['http://192.0.2.1:2379'], production: true };
      assert.equal((await decideProtection(given, [marked], membershipOf(store))).state, 'unmarked');
    });

    const run = (...args: string[]) => runCommandLine([...args, '--endpoints', kine.endpoints.join()]);
    const eventsOf = async (options: WatchOptions, count: number, whenLive?: () => Promise<unknown>) => {
      const events: WatchEvent[] = [];
      for await (const updates of store.watch(options)) {
        if (updates.some(({ type }) => type === 'live')) {
          await whenLive?.();
        }
        events.push(...updates.filter(update => 'key' in update));
        if (events.length >= count) {
          break;
        }
      }
      return events.map(({ type, key, value, previous }) => [type, text(key), text(value), text(previous?.value)]);
    };

    it('has the same keys in its database file while it runs', async () => {
      const file = await openFileSource(kine.database);
      const inFile = await file.reader.range(prefixRange(emptyBytes)).finally(file.close);
      const { keyValues } = await store.range(prefixRange(emptyBytes));
      const shown = ({ key, value, modRevision }: KeyValue) => [text(key), text(value), modRevision];
      assert.deepEqual(inFile.keyValues.map(shown), keyValues.map(shown));
    });

    it('has its keys kept for a search', async () => {
      const kept = new KeyCache();
      for (const prefix of ['/x/a', '', '/many/', '']) {
        const found: (string | undefined)[] = [];
        for await (const { page } of readCached(store, kept, [prefixRange(bytes(prefix))])) {
          found.push(...page.keys().map(key => text(key)));
        }
        const { keyValues } = await expected.range(prefixRange(bytes(prefix)));
        assert.deepEqual(
          found,
          keyValues.map(({ key }) => text(key)),
        );
      }
    });

    it('answers any range as etcd would', async () => {
      const random = seededRandom(41);
      const anyKey = () => {
        const key = random.pick(keys);
        return random.pick([key, nextKey(key), key.subarray(0, 1 + random.below(key.length))]);
      };
      const requests: RangeRequest[] = [
        ...[...confusing, '/x/_', '/x/', '/x/A', 'compact_rev_key'].flatMap(key => [
          { key: bytes(key) },
          prefixRange(bytes(key)),
        ]),
        prefixRange(emptyBytes),
        ...Array.from({ length: 90 }, (_, index) => ({
          ...(index % 2 ? prefixRange(anyKey()) : { key: anyKey(), rangeEnd: anyKey() }),
          limit: [1, 2, 7, 100, 0][index % 5],
          keysOnly: index % 3 === 0,
          countOnly: index % 7 === 0,
        })),
      ];
      const plain = ({ key, value }: KeyValue) => [text(key), text(value)];
      for (const request of requests) {
        const actual = await store.range({ ...request, revision });
        const wanted = await expected.range(request);
        assert.deepEqual(
          [actual.count, actual.keyValues.map(plain), request.countOnly || actual.more],
          [wanted.count, wanted.keyValues.map(plain), request.countOnly || wanted.more],
          JSON.stringify({ ...request, key: text(request.key), rangeEnd: text(request.rangeEnd) }),
        );
      }
    });

    it('lists the levels of the tree', async () => {
      for (const prefix of ['', '/', '/registry/', '/registry/pods/', '/x/', '/many/'].map(bytes)) {
        const { children } = await listLevel(store, prefix, { revision });
        assert.ok(children.length > 0);
        const names = (_: string, value: unknown) => {
          if (typeof value === 'bigint') {
            return undefined;
          }
          return value instanceof Uint8Array ? text(value) : value;
        };
        assert.equal(
          JSON.stringify(children, names),
          JSON.stringify((await listLevel(expected, prefix)).children, names),
        );
      }
    });

    it('watches a prefix that is no directory, from now on', async () => {
      await kine.write(bytes('/watch/pod-0'), bytes('earlier'));
      const events = await eventsOf({ ...prefixRange(bytes('/watch/pod')), previous: true }, 3, async () => {
        await kine.write(bytes('/watch/other'), bytes('1'));
        await kine.write(bytes('/watch/pod-1'), bytes('1'));
        await kine.write(bytes('/watch/pod-1'), bytes('2'));
        await kine.write(bytes('/watch/pod-1'));
      });
      assert.deepEqual(events, [
        ['put', '/watch/pod-1', '1', undefined],
        ['put', '/watch/pod-1', '2', '1'],
        ['delete', '/watch/pod-1', undefined, '2'],
      ]);
    });

    it('has the history of a key, and its deletion', async () => {
      const key = bytes('/history/key');
      const written = [await kine.write(key, bytes('1')), await kine.write(key, bytes('2'))];
      const { revisions } = await liveHistory(store, key);
      assert.deepEqual(
        revisions.map(({ modRevision, version }) => [modRevision, version]),
        [
          [written[0], 1n],
          [written[1], 0n],
        ],
      );
      const deleted = await kine.write(key);
      assert.equal(await store.get(key), undefined);
      assert.equal(text((await store.get(key, { revision: written[0] }))?.value), '1');
      const { deletions } = await store.deletions(bytes('/history/'));
      assert.deepEqual(
        deletions.map(each => [text(each.key), each.revision]),
        [['/history/key', deleted]],
      );
      await rejectsWith(store.range({ ...prefixRange(emptyBytes), revision: deleted + 1000n }), 'revision.future');
    });

    it('is read by the command line', async () => {
      for (const [args, output] of [
        [['list', '/registry/'], /configmaps/],
        [['get', '/registry/namespaces/shop'], /kind: Namespace/],
        [['search', 'of /x/a_b', '--in', 'values'], /\/x\/a_b/],
        [['health', '--all'], /kine works[\s\S]*revisions are kept/],
        [['space'], /\/registry\//],
      ] as const) {
        const { stdout, stderr } = await run(...args);
        assert.match(stdout, output, stderr);
      }
    });

    it('refuses writes and maintenance, and says why', async () => {
      await rejectsWith(store.put(bytes('/new'), emptyBytes), 'store.readOnly', { reason: 'kine' });
      for (const args of [['delete', '/x/a', '--yes'], ['members'], ['access', 'show'], ['free-space']]) {
        assert.match((await run(...args)).stderr, /is kine, which emulates only a part of etcd/, args[0]);
      }
      assert.ok(await store.get(bytes('/x/a')));
    });

    it('keeps trying to watch while it is down', async function () {
      const other = await startKine(await findKine(this, series));
      const opened = await openEtcd({ endpoints: other.endpoints }).finally(other.stop);
      for await (const [update] of opened.watch({ key: bytes('/x/a') })) {
        opened.close();
        assert.equal(update?.type, 'reconnecting');
        break;
      }
      const { stderr } = await runCommandLine(['list', '/', '--endpoints', other.endpoints.join()]);
      assert.match(stderr, /Could not open the socket/);
    });
  });
}
