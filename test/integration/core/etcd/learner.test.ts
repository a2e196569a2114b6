/**
 * Learners, and members that are down, among the endpoints of a connection: everything that a voting member can answer
 * works.
 */
import assert from 'node:assert/strict';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { collectFacts } from '#core/health/collectFacts';
import { rejectsWith, type StartedEtcd, withEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';

const key = bytesFromText('/learner');
const timeouts = { call: 20_000 };

/** Uses each service that a learner refuses. */
async function useEverything(store: EtcdStore): Promise<void> {
  await store.put(key, bytesFromText('1'));
  assert.equal(textFromBytes((await store.get(key))?.value ?? key), '1');
  assert.equal((await store.ranges([{ key }])).length, 1);
  assert.equal((await store.members()).length, 4);
  const lease = await store.leases.grant(600);
  assert.deepEqual(await store.leases.list(), [lease]);
  await store.leases.revoke(lease);
}

/** Writes a key, and waits until the watch delivers it. */
async function delivers(watch: AsyncIterator<readonly { readonly type: string }[]>, store: EtcdStore): Promise<void> {
  await store.put(key, bytesFromText('watched'));
  await eventually('the event', async () => {
    const { done, value } = await watch.next();
    assert.ok(!done, 'The watch has ended');
    return value.some(({ type }) => type === 'put');
  });
}

describe('a learner among the endpoints @newEtcd', function () {
  this.timeout(120_000);

  it('leaves everything to the voting members, also while one of them is down @slow', () =>
    withEtcd({ members: 3 }, async ({ etcd, open }: StartedEtcd) => {
      const [first, second, third] = etcd.endpoints;
      assert.ok(first && second && third);
      const { endpoint: learner } = await etcd.addLearner();
      await useEverything(await open({ endpoints: [learner, first], timeouts }));

      const alone = await open({ endpoints: [learner] });
      await rejectsWith(alone.get(key), 'call.unsupported', { endpoint: learner });
      await assert.rejects(alone.watch({ key })[Symbol.asyncIterator]().next());

      const store = await open({ endpoints: [first, learner, second], timeouts });
      const watch = store.watch({ key })[Symbol.asyncIterator]();
      // From here on, the watch misses nothing.
      assert.equal((await watch.next()).value?.[0]?.type, 'live');
      await delivers(watch, store);
      await etcd.members[0]?.kill();
      // A write whose response is lost is not repeated. A read is, and moves the store to a different member.
      await store.get(key);
      await delivers(watch, store);
      await watch.return?.();
      await useEverything(store);
      await useEverything(await open({ endpoints: [first, learner, third], timeouts }));
    }));

  it('is not asked for a sample of the keys by the health check', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const { endpoint: learner } = await etcd.addLearner();
      const store = await open({ endpoints: [learner, ...etcd.endpoints] });
      await store.put(bytesFromText('/registry/namespaces/default'), bytesFromText('{}'));
      for (let attempt = 0; attempt < 5; attempt++) {
        const { alarmList, authentication, kubernetes } = await collectFacts(store);
        assert.deepEqual(
          [alarmList.problem, authentication.problem, kubernetes?.problem],
          [undefined, undefined, undefined],
        );
      }
    }));
});
