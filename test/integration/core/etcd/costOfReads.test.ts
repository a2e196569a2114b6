import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { healthCapability } from '#capabilities/health/checks/healthCapability';
import { clusterSource } from '#capabilities/source';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import { sumOf } from '#core/base/collections';
import { mapAtOnce } from '#core/base/concurrency';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { readEvents } from '#core/etcd/internal/pastEvents';
import { hasReliableProgress } from '#core/etcd/internal/watch/watchStream';
import { openEtcd } from '#core/etcd/openEtcd';
import { watchKeys } from '#core/etcd/watchKeys';
import { keyText } from '#core/keyspace/keyText';
import { liveHistory } from '#core/keyspace/liveHistory';
import { maxReplayedRevisions } from '#core/keyspace/replayLimits';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { eventually } from '#test/support/eventually';
import { putKubernetesKeys } from '#test/support/overviewKnowledge';
import { runToResult } from '#test/support/runInTest';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';

describe('what reads cost a cluster and a link', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let link: TcpProxy;
  let store: EtcdStore;
  const far = () => `http://127.0.0.1:${link.port}`;
  before(async () => {
    link = await startTcpProxy(0);
    etcd = await startEtcd({ advertise: far });
    link.redirect(etcd.members[0]?.port ?? 0);
    store = await openEtcd({ endpoints: [far()] });
    await putKubernetesKeys(store);
  });
  after(async () => {
    store?.close();
    await Promise.all([link?.close(), etcd?.stop()]);
  });

  async function readCounters() {
    const metrics = await (await fetch(`${etcd.endpoints[0]}/metrics`)).text();
    const sum = (line: RegExp) => sumOf([...metrics.matchAll(line)], ([, value]) => Number(value));
    return {
      reads: sum(/^grpc_server_started_total\{grpc_method="(?:Range|Txn)".* (.*)/gm),
      allocated: sum(/^go_memstats_alloc_bytes_total (.*)/gm),
    };
  }

  async function measure<Result>(work: () => Promise<Result>) {
    const before = await readCounters();
    const sent = link.answeredBytes;
    const result = await work();
    const { reads, allocated } = await readCounters();
    return {
      result,
      reads: reads - before.reads,
      allocated: allocated - before.allocated,
      bytes: link.answeredBytes - sent,
    };
  }

  const maxReads = { 'get deploy/web -n shop': 12, 'list /registry/configmaps/': 6, health: 7, audit: 14 };
  for (const [command, most] of Object.entries(maxReads)) {
    it(`${command} takes at most ${most} reads`, async () => {
      const { reads, result } = await measure(() => runCommandLine([...command.split(' '), `--endpoints=${far()}`]));
      assert.equal(result.stderr, '');
      assert.ok(reads > 0 && reads <= most, String(reads));
    });
  }

  it('a health check reads each value once', async () => {
    const source = clusterSource({ id: 'a', name: 'a', endpoints: [far()] }, store);
    const data = await measure(() => store.range(prefixRange(emptyBytes)));
    const check = await measure(() => runToResult(healthCapability, source, {}));
    // Without gzip, the metrics alone have 175 kB.
    assert.ok(check.bytes < data.bytes + 40_000, String(check.bytes));
  });

  it('a health check reads each value once also if most of the database is history', async () => {
    const key = bytesFromText('/rewritten');
    for (let count = 0; count < 40; count++) {
      await store.put(key, new Uint8Array(1_000_000));
    }
    await store.put(key, emptyBytes);
    await eventually('the commit', async () => (await store.status()).databaseSizeInUse > 35_000_000n);
    const data = await measure(() => store.range(prefixRange(emptyBytes)));
    const { bytes } = await measure(() => runCommandLine(['health', `--endpoints=${far()}`]));
    assert.ok(bytes < 1.2 * data.bytes + 40_000, `${bytes} ${data.bytes}`);
  });

  it('a replay is complete if the server permits only a few streams, and says if it ends early @slow @newEtcd', async () => {
    const narrow = await startEtcd({ arguments: ['--max-concurrent-streams=4'] });
    const own = await openEtcd({ endpoints: narrow.endpoints, timeouts: { watch: 1000 } });
    try {
      // One watch gets 1,000 revisions every 100 ms, so these take longer than the second below.
      const keys = Array.from({ length: 13_000 }, (_, index) => bytesFromText(`/${index % 10}/${index}`));
      await mapAtOnce(keys, 4, key => own.put(key, emptyBytes));
      const seen: bigint[] = [];
      const past = { ...prefixRange(emptyBytes), startRevision: 2n };
      assert.ok(await readEvents(own, past, 13_001n, ({ modRevision }) => seen.push(modRevision)));
      assert.deepEqual(
        seen,
        keys.map((_, index) => BigInt(index + 2)),
      );
      const { stderr } = await runCommandLine([
        'watch',
        '/',
        '--since=1',
        '--seconds=1',
        `--endpoints=${narrow.endpoints[0]}`,
      ]);
      assert.match(stderr, /Writes can be missing/);
    } finally {
      own.close();
      await narrow.stop();
    }
  });

  it('a long replay is announced, costs a part of one watch, and has each event once and in order @slow @newEtcd', async () => {
    const writers = 42;
    const each = 500;
    const startRevision = (await store.put(bytesFromText('/start'), emptyBytes)).revision + 1n;
    const write = async (_: unknown, writer: number) => {
      for (let count = 0; count < each; count++) {
        await store.put(bytesFromText(`/history/${writer}`), new Uint8Array(200));
      }
    };
    await Promise.all(Array.from({ length: writers }, write));
    const prefix = bytesFromText('/history/');
    await store.deletePrefix(prefix);
    const announced: number[] = [];
    store.onWillReplay(revisions => announced.push(revisions));
    const replay = async (count: number, onEvent?: (index: number) => unknown) => {
      const events: string[] = [];
      for await (const update of watchKeys(store, { prefix, startRevision })) {
        if ('key' in update) {
          await onEvent?.(events.length);
          if (events.push(`${update.modRevision} ${update.type} ${keyText(update.key)}`) === count) {
            break;
          }
        }
      }
      return events;
    };
    const count = writers * (each + 1);
    const split = await measure(() => replay(count));
    assert.deepEqual(announced, [writers * each]);
    const rival = await measure(async () => {
      const watch = spawn(etcd.binaries.etcdctl, [
        `--endpoints=${far()}`,
        'watch',
        '--prefix',
        '/history/',
        `--rev=${startRevision}`,
        '-w',
        'json',
      ]);
      const events: string[] = [];
      for await (const line of createInterface(watch.stdout)) {
        for (const { type, kv } of JSON.parse(line).Events) {
          events.push(`${kv.mod_revision} ${type ? 'delete' : 'put'} ${atob(kv.key)}`);
        }
        if (events.length === count) {
          watch.kill();
        }
      }
      return events;
    });
    assert.deepEqual(split.result, rival.result);
    // A replay is not split on releases whose progress can come before its events.
    if (hasReliableProgress(etcd.binaries.version)) {
      assert.ok(split.allocated < 0.6 * rival.allocated, String(split.allocated / rival.allocated));
    }

    link.cutAfter(1_500_000);
    const continued = await replay(
      count + 1,
      index => index === count - 1 && etcd.etcdctl(['put', '/history/live', 'a']),
    );
    assert.deepEqual(continued.slice(0, -1), rival.result);
    assert.match(continued.at(-1) ?? '', /put \/history\/live/);
  });

  it('a history that was never compacted is not loaded by a watch, an audit or the history of a key @slow @newEtcd', async function () {
    this.timeout(600_000);
    const key = bytesFromText('/old');
    const { revision: startRevision } = await store.put(key, emptyBytes);
    const writers = 200;
    const write = async () => {
      for (let count = 0; count <= Number(maxReplayedRevisions) / writers; count++) {
        await store.put(bytesFromText('/new'), emptyBytes);
      }
    };
    await Promise.all(Array.from({ length: writers }, write));
    const { revision } = await store.range({ key });
    const { allocated } = await measure(async () => {
      const { end, revisions } = await liveHistory(store, key);
      assert.deepEqual([end, revisions.length], ['limit', 1]);
      await assert.rejects(store.countPastValues({ prefixes: [key], revision }), { code: 'revision.tooFarBack' });
      const { stderr } = await runCommandLine([
        'watch',
        '/old',
        `--since=${startRevision}`,
        '--seconds=20',
        `--endpoints=${far()}`,
      ]);
      assert.match(stderr, /Start at revision [\d,]+ or later, or save a snapshot/);
    });
    // One pass takes more than 100 bytes for each revision.
    assert.ok(allocated < 100n * maxReplayedRevisions, String(allocated));
  });
});
