/** When rows stop being live, and how they say so. What they contain: liveTree.test.ts and liveTable.test.ts. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { bytesFromText as bytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import type { Freshness } from '#core/etcd/liveFollower';
import { LiveRows } from '#core/etcd/liveRows';
import { openEtcd } from '#core/etcd/openEtcd';
import { withEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { startTcpProxy } from '#test/support/tcpProxy';

describe('live rows', function () {
  this.timeout(120_000);
  let live: LiveRows<number>;
  afterEach(() => live?.dispose());

  const untilFreshness = (kind: Freshness['kind']) => eventually(kind, () => assert.equal(live.freshness.kind, kind));
  const isFlooded = () => live.freshness.kind === 'polled' && live.freshness.reason === 'flood';

  /** The cells of a row are the length of its value. */
  async function follow(store: EtcdStore, maxRows = 100): Promise<void> {
    live = new LiveRows({ reader: store, store, maxRows, summarize: ({ value }) => value.length });
    live.follow({ spans: [prefixRange(bytes('app/'))] });
    await untilFreshness('live');
  }

  it('are stale while their member has no quorum, although it answers @slow', () =>
    withEtcd({ members: 3 }, async ({ etcd }) => {
      const [own, ...others] = etcd.members;
      const store = await openEtcd({ endpoints: [own?.endpoint ?? ''] });
      try {
        await follow(store);
        await Promise.all(others.map(member => member.kill()));
        await untilFreshness('stale');
        await Promise.all(others.map(member => member.restart()));
        await untilFreshness('live');
      } finally {
        store.close();
      }
    }));

  it('are polled if their events queue up on a narrow link @slow', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const link = await startTcpProxy(etcd.members[0]?.port ?? 0);
      const near = await open();
      const far = await openEtcd({ endpoints: [`http://127.0.0.1:${link.port}`] });
      try {
        await follow(far);
        link.narrow(100_000);
        // This is five times what the link carries, and far below a flood.
        await eventually('the fallback', async () => {
          await near.put(bytes('app/large'), new Uint8Array(50_000));
          await sleep(50);
          return isFlooded();
        });
        await near.put(bytes('app/large'), new Uint8Array(7));
        await eventually('the last value', () => assert.equal(live.rows.get('app/large')?.cells, 7));
      } finally {
        link.narrow(Number.POSITIVE_INFINITY);
        far.close();
        await link.close();
      }
    }));

  it('say that there are more keys than rows', () =>
    withEtcd({}, async ({ open }) => {
      const store = await open();
      await Promise.all(['a', 'b'].map(name => store.put(bytes(`app/${name}`), bytes(name))));
      await follow(store, 2);
      assert.equal(live.isPartial, false);
      await store.put(bytes('app/c'), bytes('c'));
      await eventually('the mark', () => live.isPartial);
      assert.equal(live.rows.size, 2);
    }));
});
