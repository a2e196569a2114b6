/** Live rows and watches on members in trouble, directly and behind the proxies of etcd. The judge is a fresh read. */

import assert from 'node:assert/strict';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { inspect } from 'node:util';
import { bytesFromText as bytes, latin1FromBytes } from '#core/base/bytes';
import { hasCode, isEtcdscopeError, isOutage } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { LiveRows } from '#core/etcd/liveRows';
import { openEtcd } from '#core/etcd/openEtcd';
import { currentRevision } from '#core/keyspace/readKey';
import { errorSentence } from '#report/errors/errorSentences';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { etcdVersionUnderTest, findEtcd } from '#test/support/etcd/findEtcd';
import {
  type RunningEtcd,
  rejectsWith,
  startEtcd,
  startFailingProxy,
  startProxy,
  startRestorableEtcd,
} from '#test/support/etcd/index';
import { cutOffMember, slowDownMember } from '#test/support/etcd/troubledMember';
import { watchersOf } from '#test/support/etcd/watchers';
import { eventually, retryWhile } from '#test/support/eventually';
import { type SeededRandom, seededRandom } from '#test/support/seededRandom';
import { startTcpProxy } from '#test/support/tcpProxy';
import { WatchRecorder } from '../watch/watchRecorder';

const range = prefixRange(bytes('app/'));

describe('live rows and watches with something in between @slow', function () {
  this.timeout(240_000);
  const stops: (() => unknown)[] = [];
  afterEach(async () => {
    for (const stop of stops.splice(0).reverse()) {
      await stop();
    }
  });

  async function start(members: 1 | 3): Promise<RunningEtcd> {
    const etcd = await startEtcd({ members, hasPeerProxies: members > 1 });
    stops.push(etcd.stop);
    return etcd;
  }

  async function open(endpoints: readonly string[]): Promise<EtcdStore> {
    const store = await retryWhile('a connection', isOutage, () => openEtcd({ endpoints }));
    stops.push(() => store.close());
    return store;
  }

  async function startBetween(etcd: Parameters<typeof startProxy>[0], way: 'grpc-proxy' | 'gateway'): Promise<string> {
    const proxy = await startProxy(etcd, way, { args: way === 'gateway' ? ['--retry-delay=1s'] : [] });
    stops.push(proxy.stop);
    return proxy.endpoint;
  }

  /** Rows and a watch on one connection, with every error that they have reported. */
  async function follow(endpoints: readonly string[]) {
    const store = await open(endpoints);
    const errors: unknown[] = [];
    const live = new LiveRows({
      reader: store,
      store,
      maxRows: 1000,
      summarize: ({ value }) => latin1FromBytes(value),
    });
    live.onDidChange(() => live.freshness.kind === 'stale' && errors.push(live.freshness.error));
    live.follow({ spans: [range] });
    const watch = new WatchRecorder(store, { ...range, isVerified: true }, state => {
      if (state.type === 'reconnecting') {
        errors.push(state.error);
      }
    });
    stops.push(
      () => live.dispose(),
      () => watch.stop(),
    );
    await watch.untilState('confirmed');
    await eventually('live rows', () => live.freshness.kind === 'live');
    return { live, watch, errors };
  }

  type View = Awaited<ReturnType<typeof follow>>;

  interface Write {
    readonly id: string;
    readonly revision: bigint;
    /** When the cluster had acknowledged it. */
    readonly time: number;
  }

  async function change(writer: EtcdStore, random: SeededRandom, writes: Write[]): Promise<void> {
    const id = `app/${random.below(8)}`;
    const { revision } = await writer.put(bytes(id), bytes(String(writes.length)), {
      expectedModRevision: (await writer.get(bytes(id)))?.modRevision ?? 0n,
    });
    writes.push({ id, revision, time: Date.now() });
  }

  /** Fails if a view claims to be current at a time at which it lacks a write. This does not depend on its speed. */
  function assertHonest({ live, watch, errors }: View, writes: readonly Write[]): void {
    for (const { id, revision } of writes.filter(({ time }) => time < (live.confirmedAt ?? 0))) {
      assert.ok((live.rows.get(id)?.modRevision ?? 0n) >= revision, `The rows are confirmed without ${revision}`);
    }
    const confirmedAt = watch.states.findLast(state => state.type === 'confirmed')?.time ?? 0;
    const received = new Set(watch.events.map(({ modRevision }) => modRevision));
    for (const { revision } of writes.filter(({ time }) => time < confirmedAt)) {
      assert.ok(received.has(revision), `The watch is confirmed without ${revision}`);
    }
    assert.deepEqual(
      errors.filter(error => isEtcdscopeError(error) && error.facts.isQuorumLost),
      [],
    );
  }

  async function assertRowsAreFresh({ live }: View, writer: EtcdStore): Promise<void> {
    const { keyValues } = await writer.range(range);
    assert.deepEqual(
      new Map([...live.rows].map(([id, { cells }]) => [id, cells])),
      new Map(keyValues.map(({ key, value }) => [latin1FromBytes(key), latin1FromBytes(value)])),
    );
  }

  const listRevisions = (all: readonly ({ revision: bigint } | { modRevision: bigint })[]) =>
    all.map(each => ('revision' in each ? each.revision : each.modRevision));

  /** Returns the member with the most watches, and makes a different one the leader. */
  async function chooseWatchedFollower(etcd: RunningEtcd): Promise<number> {
    const counts = await Promise.all(etcd.endpoints.map(endpoint => watchersOf({ endpoints: [endpoint] })));
    const member = counts.indexOf(Math.max(...counts));
    const { header } = await (await open([etcd.endpoints[(member + 1) % 3] ?? ''])).status();
    await etcd.etcdctl(['move-leader', header.memberId.toString(16)]);
    return member;
  }

  const troubles = {
    'is cut off': cutOffMember,
    lags: async (etcd: RunningEtcd, member: number, writer: EtcdStore) => {
      const end = await slowDownMember(etcd, member, 50_000);
      // Three minutes of what the member can receive, in pieces that leave it in contact with its leader.
      for (let count = 0; count < 450; count++) {
        await writer.put(bytes('other'), new Uint8Array(20_000));
      }
      return end;
    },
    restarts: async ({ members }: RunningEtcd, member: number) => {
      await members[member]?.kill();
      await members[member]?.restart();
      return () => undefined;
    },
  };

  for (const way of ['three endpoints', 'grpc-proxy', 'gateway'] as const) {
    for (const [trouble, begin] of Object.entries(troubles)) {
      it(`equal a fresh read through ${way} while their member ${trouble}`, async () => {
        const etcd = await start(3);
        const view = await follow(way === 'three endpoints' ? etcd.endpoints : [await startBetween(etcd, way)]);
        const member = await chooseWatchedFollower(etcd);
        const writer = await open(etcd.endpoints.filter((_, index) => index !== member));
        const random = seededRandom(141);
        const writes: Write[] = [];
        await change(writer, random, writes);
        const end = await begin(etcd, member, writer);
        for (let round = 0; round < 24; round++) {
          await change(writer, random, writes);
          await sleep(500);
          assertHonest(view, writes);
        }
        await eventually('the rows', () => assertRowsAreFresh(view, writer), 60_000);
        const assertComplete = () => assert.deepEqual(listRevisions(view.watch.events), listRevisions(writes));
        if (way === 'grpc-proxy') {
          // The proxy keeps its stream to the member, so a new watch need not do better.
          assert.ok(view.watch.reconnections > 0 || view.watch.events.length === writes.length, 'It shows no sign');
          end();
        }
        await eventually('the events', assertComplete, 60_000);
        assertHonest(view, writes);
      });
    }
  }

  /** `write` changes so many keys, to a value that depends on their number. */
  async function startRestorable(way: 'grpc-proxy' | 'gateway') {
    const etcd = await startRestorableEtcd();
    stops.push(etcd.stop);
    const write = (count: number) =>
      etcd.asColleague(store =>
        Promise.all(
          Array.from({ length: count }, (_, index) => store.put(bytes(`app/${index}`), bytes(`of ${count}`))),
        ),
      );
    const binaries = await findEtcd(etcdVersionUnderTest());
    return { etcd, write, proxy: await startBetween({ binaries, endpoints: etcd.endpoints }, way) };
  }

  function record(store: EtcdStore): WatchRecorder {
    const watch = new WatchRecorder(store, { ...range, isVerified: true });
    stops.push(() => watch.stop());
    return watch;
  }

  async function assertReportsRestore(watch: WatchRecorder): Promise<void> {
    const end = await Promise.race([watch.ended, sleep(90_000, undefined, { ref: false })]);
    assert.ok(hasCode(end, 'cluster.replaced'), inspect(watch.states.at(-1)));
  }

  for (const way of ['grpc-proxy', 'gateway'] as const) {
    it(`report a restore behind ${way}, also if the cluster soon passes its former revision`, async () => {
      const { etcd, write, proxy } = await startRestorable(way);
      const backup = await etcd.backUp();
      await write(60);
      const { live } = await follow([proxy]);
      // As `etcdscope watch`, it has a connection of its own, and has read no value.
      const watch = record(await open([proxy]));
      await watch.untilState('confirmed');
      await write(1);
      await watch.untilEvents(1);
      await etcd.restore(backup);
      await write(200);
      await assertReportsRestore(watch);
      await eventually(
        'the rows',
        () => live.freshness.kind === 'stale' && hasCode(live.freshness.error, 'cluster.replaced'),
      );
    });

    it(`report a restore behind ${way} if events of the new history arrive before any read returns`, async () => {
      const { etcd, write, proxy } = await startRestorable(way);
      const front = await startFailingProxy(Number(new URL(proxy).port));
      stops.push(front.close);
      const watch = record(await open([front.endpoint]));
      await watch.untilState('confirmed');
      // These writes are in the backup, so they prove nothing.
      for (const count of [1, 2, 3]) {
        await write(1);
        await watch.untilEvents(count);
      }
      const backup = await etcd.backUp();
      await write(1);
      await watch.untilEvents(4);
      front.decide = () => 'overloaded';
      await etcd.restore(backup);
      await write(200);
      const held: Readable[] = [];
      front.observe = (method, response) => method === 'KV/Range' && held.push(response.pause());
      front.decide = () => undefined;
      await watch.untilEvents(5);
      front.observe = () => undefined;
      for (const response of held) {
        response.resume();
      }
      await assertReportsRestore(watch);
    });
  }

  it('report a restore behind grpc-proxy after values of the new history were read on the same connection', async () => {
    const { etcd, write, proxy } = await startRestorable('grpc-proxy');
    const store = await open([proxy]);
    const backup = await etcd.backUp();
    await write(1);
    await store.range(range);
    await etcd.restore(backup);
    await write(200);
    await retryWhile('the proxy to reach etcd', isOutage, () => store.range(range));
    await assertReportsRestore(record(store));
  });

  describe('behind a proxy that fails only watches', () => {
    async function startBehindProxy() {
      const etcd = await start(1);
      const proxy = await startFailingProxy(etcd.members[0]?.port);
      stops.push(proxy.close);
      const writer = await open(etcd.endpoints);
      await writer.put(bytes('app/old'), bytes('1'));
      return { proxy, writer, view: await follow([proxy.endpoint]) };
    }

    const changes = {
      modified: (writer: EtcdStore) => writer.put(bytes('app/old'), bytes('2')),
      deleted: (writer: EtcdStore) => writer.delete(bytes('app/old')),
    };
    for (const [action, write] of Object.entries(changes)) {
      it(`notice that a key was ${action} after the proxy has lost them`, async () => {
        const { proxy, writer, view } = await startBehindProxy();
        proxy.muteWatches();
        await write(writer);
        await eventually('the rows', () => assertRowsAreFresh(view, writer));
        await view.watch.untilEvents(1);
        assert.ok(view.errors.some(error => hasCode(error, 'watch.behind')));
      });
    }

    it('stay live without any progress while only other keys change', async () => {
      const { proxy, writer, view } = await startBehindProxy();
      proxy.muteWatches();
      await eventually('three confirmations', async () => {
        await writer.put(bytes('other'), bytes(''));
        return view.watch.states.filter(({ type }) => type === 'confirmed').length > 3;
      });
      assert.deepEqual(
        view.errors.filter(error => hasCode(error, 'watch.behind')),
        [],
      );
    });

    it('name the time limit of the proxy, and do not blame etcd', async () => {
      const { proxy, view } = await startBehindProxy();
      view.live.pause();
      await eventually(
        'two streams of the same age',
        async () => {
          const count = view.watch.states.filter(({ type }) => type === 'live').length;
          proxy.resetWatches();
          await view.watch.untilState('live', count + 1);
          const sentence = errorSentence(view.errors.at(-1), { all: [] });
          assert.match(sentence, /was lost|time limit of a proxy/);
          return sentence.includes('time limit') || sleep(5500, false);
        },
        90_000,
      );
    });
  });

  it('are old as soon as the computer wakes up, and use a new connection', async () => {
    const etcd = await start(1);
    const link = await startTcpProxy(etcd.members[0]?.port ?? 0);
    stops.push(link.close);
    const { live, errors } = await follow([`http://127.0.0.1:${link.port}`]);
    const { accepted } = link;
    const { now } = Date;
    const ages: number[] = [];
    live.onDidChange(() => live.freshness.kind === 'stale' && ages.push(Date.now() - (live.freshness.readAt ?? 0)));
    stops.push(() => Object.assign(Date, { now }));
    link.stall();
    await sleep(100);
    Date.now = () => now() + 600_000;
    await eventually('the sign', () => ages.length > 0);
    assert.ok(hasCode(errors[0], 'watch.slept') && (ages[0] ?? 0) >= 600_000);
    link.resume();
    await eventually('live rows', () => live.freshness.kind === 'live' && link.accepted > accepted);
  });

  it('lets every write through a balancer succeed while one member is cut off', async () => {
    const etcd = await start(3);
    const gateway = await startBetween(etcd, 'gateway');
    const member = await chooseWatchedFollower(etcd);
    const stores = [];
    for (let count = 0; count < 6; count++) {
      stores.push(await open([gateway]));
    }
    const direct = await open([etcd.endpoints[member] ?? '']);
    await cutOffMember(etcd, member);
    await eventually('the member to lose its leader', async () => (await direct.status()).leader === 0n);
    for (const [index, store] of stores.entries()) {
      await store.put(bytes(`app/${index}`), bytes(''));
    }
    const written = await stores[0]?.range(range);
    assert.deepEqual(
      written?.keyValues.map(({ version }) => version),
      stores.map(() => 1n),
    );

    const error = await rejectsWith(direct.get(bytes('app/0')), 'cluster.noLeader');
    assert.match(
      errorSentence(error, { all: [] }),
      /has no leader\. It is unknown whether the other members have a quorum/,
    );
  });

  it('says that the quorum is lost only if the other members show it', async () => {
    const etcd = await start(3);
    const [own = ''] = etcd.endpoints;
    await Promise.all(etcd.members.slice(1).map(member => member.kill()));
    const get = async (endpoints: string) => (await runCommandLine(['get', 'a', `--endpoints=${endpoints}`])).stderr;
    await eventually('the loss', async () => assert.match(await get(etcd.endpoints.join()), /Quorum is lost/));
    assert.match(await get(own), /unknown whether the other members have a quorum/);
  });

  it('lets `etcdscope watch` report a gap, and continue', async () => {
    const etcd = await start(1);
    const link = await startTcpProxy(etcd.members[0]?.port ?? 0);
    const writer = await open(etcd.endpoints);
    const child = startCommandLine(['watch', 'app/', `--endpoints=http://127.0.0.1:${link.port}`]);
    stops.push(link.close, () => child.kill());
    const end = ended(child);
    let printed = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', chunk => (printed += chunk));
    }
    const untilPrinted = (key: string) =>
      eventually(key, async () => (await writer.put(bytes(key), bytes(''))) && printed.includes(key));
    await untilPrinted('app/before');
    link.refuse(() => true);
    link.cut();
    const { revision: missed } = await writer.put(bytes('app/missed'), bytes(''));
    // With two more writes, the gap always has several revisions.
    await writer.put(bytes('other'), bytes(''));
    await writer.put(bytes('other'), bytes(''));
    await etcd.etcdctl(['compact', String(await currentRevision(writer))]);
    link.refuse(() => false);
    await untilPrinted('app/after');
    child.kill('SIGINT');
    const [, from = '', to = ''] = /the revisions (\d+) to (\d+) were compacted/.exec((await end).stderr) ?? [];
    assert.ok(BigInt(from) <= missed && missed <= BigInt(to), printed);
  });
});
