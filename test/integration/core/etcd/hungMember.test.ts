/** One of three members hangs: its process is stopped, while its port and its connections stay open. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { freePorts, type RunningEtcd, startEtcd, withEtcd } from '#test/support/etcd/index';

const key = bytesFromText('/hung');

/** Milliseconds, beyond the time limit of a test: only a different member can end a call. */
const timeouts = { connect: 300_000, call: 300_000, range: 300_000 };

/** Milliseconds for which a connection was idle, as before most saves. */
const idle = 600;

describe('a cluster of three with a member that hangs', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let stores: EtcdStore[];

  const open = async (endpoints: readonly string[]): Promise<EtcdStore> => {
    const store = await openEtcd({ endpoints, timeouts });
    stores.push(store);
    return store;
  };
  const findLeader = async (): Promise<number> => {
    const statuses = await Promise.all(etcd.endpoints.map(async endpoint => (await open([endpoint])).status()));
    return statuses.findIndex(({ header, leader }) => header.memberId === leader);
  };

  before(async () => {
    etcd = await startEtcd({ members: 3 });
  });
  beforeEach(() => {
    stores = [];
  });
  afterEach(() => {
    for (const store of stores) {
      store.close();
    }
  });
  after(() => etcd?.stop());

  for (const [title, hangsLeader, isInUse] of [
    ['a follower that is in use', false, true],
    ['the leader, in use', true, true],
    ['the leader, while a follower is in use', true, false],
  ] as const) {
    it(`reads, writes and connects: ${title}`, async () => {
      const leader = await findLeader();
      const hung = hangsLeader ? leader : (leader + 1) % 3;
      const fromHungOn = [...etcd.endpoints.slice(hung), ...etcd.endpoints.slice(0, hung)];
      const endpoints = isInUse ? fromHungOn : fromHungOn.toReversed();
      const reader = await open(endpoints);
      const writer = await open(endpoints);
      await writer.put(key, bytesFromText('before'));
      await reader.get(key);
      await sleep(idle);
      etcd.members[hung]?.pause();
      try {
        const [found] = await Promise.all([reader.get(key), writer.put(bytesFromText('/hung/new'), key)]);
        assert.equal(found && textFromBytes(found.value), 'before');
        await reader.put(key, bytesFromText('after'), { expectedModRevision: found?.modRevision });
        const later = await (await open(endpoints)).get(key);
        assert.equal(later && textFromBytes(later.value), 'after');
      } finally {
        etcd.members[hung]?.resume();
      }
    });
  }
});

it('a read returns to a member that is only slow, if no other one answers', () =>
  withEtcd({}, async ({ etcd, open }) => {
    const unused = (await freePorts(2)).map(port => `http://127.0.0.1:${port}`);
    const store = await open({ endpoints: [...etcd.endpoints, ...unused] });
    await store.put(key, key);
    etcd.members[0]?.pause();
    const read = store.get(key);
    // Long enough for the read to leave the member.
    await sleep(2000);
    etcd.members[0]?.resume();
    assert.deepEqual((await read)?.value, key);
  }));
