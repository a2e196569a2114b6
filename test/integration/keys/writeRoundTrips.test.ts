/**
 * Runs every command that writes keys with few keys, and with ten times as many. The second may take one more round trip
 * for each additional full transaction. It usually takes far fewer, but how many depends on the pace of the machine.
 */

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { capabilities, capabilityNames } from '#capabilities/index';
import { bytesFromText } from '#core/base/bytes';
import { batchesOf } from '#core/base/collections';
import { openEtcd } from '#core/etcd/openEtcd';
import { applyChanges } from '#core/writes/applyChanges';
import { runCommandLine } from '#test/support/commandLine';
import { countRoundTrips, type RoundTrips } from '#test/support/countRoundTrips';
import { type FailingProxy, startFailingProxy } from '#test/support/etcd/failingProxy';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { putTogether } from '#test/support/putTogether';
import { startTcpProxy, type TcpProxy } from '#test/support/tcpProxy';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';

const fewKeys = 130;
/** For the last transaction of each reading and writing, which is not full, and for the checks of a new connection. */
const maxExtraRoundTrips = 8;

describe('the round trips of writes', function () {
  this.timeout(300_000);
  let etcd: RunningEtcd;
  let link: TcpProxy;
  let proxy: FailingProxy;

  before(async () => {
    link = await startTcpProxy(0);
    proxy = await startFailingProxy(link.port);
    etcd = await startEtcd({ advertise: () => proxy.endpoint });
    link.redirect(etcd.members[0]?.port ?? 0);
    link.delay(15);
  });
  after(async () => {
    proxy?.close();
    await Promise.all([link?.close(), etcd?.stop()]);
  });

  async function runCommands(count: number): Promise<ReadonlyMap<string, RoundTrips>> {
    const folder = temporaryFolder();
    const root = `/${count}/`;
    const keys = Array.from({ length: count }, (_, index) => `${root}a/${index}`);
    const mapOf = (value: string) => JSON.stringify(Object.fromEntries(keys.map(key => [key, value])));
    await writeFile(join(folder, 'first.json'), mapOf('one'));
    await writeFile(join(folder, 'second.json'), mapOf('two'));
    await writeFile(join(folder, 'list'), keys.join('\n'));
    const counted = new Map<string, RoundTrips>();
    const run = async (line: string) => {
      const words = [...line.split(' '), '--yes', `--confirm=${proxy.endpoint}`];
      const variables = { ETCDCTL_ENDPOINTS: proxy.endpoint, EDITOR: 'echo edited >' };
      let printed = '';
      const trips = await countRoundTrips(proxy, async () => {
        const { code, stdout, stderr } = await runCommandLine(words, variables, folder);
        printed = stdout + stderr;
        assert.equal(code, 0, `${line}: ${printed}`);
      });
      counted.set(`${counted.size} ${words[0]}`, trips);
      return /etcdscope revert (\S+)/.exec(printed)?.[1] ?? '';
    };
    const imported = await run('import first.json');
    await run('import second.json --save-plan plan.jsonl');
    await run('apply plan.jsonl');
    await run(`revert ${await run(`replace two three --prefix ${root}a/`)}`);
    await run(`copy ${root}a/ ${root}b/ --prefix`);
    await run(`move ${root}b/ ${root}c/ --prefix`);
    await run('delete --keys-from list');
    await run(`restore ${root}a/ --prefix --revision ${imported.split('-').at(-1)}`);
    await run(`put ${root}a/0 four`);
    await run(`edit ${root}a/0`);
    return counted;
  }

  it('do not grow with the number of keys, other than by full transactions @slow', async function () {
    skipOnWindows(this, 'The editor is a command of sh');
    const small = await runCommands(fewKeys);
    const large = await runCommands(10 * fewKeys);
    const faults = [...large].flatMap(([name, { chain, full }]) => {
      const few = small.get(name) as RoundTrips;
      const allowed = few.chain.length + Math.max(0, full - few.full) + maxExtraRoundTrips;
      console.log(`${name}: ${few.chain.length} and ${chain.length} round trips, ${allowed} allowed`);
      return chain.length > allowed ? `${name}: ${chain.length} instead of ${allowed} (${chain})` : [];
    });
    assert.deepEqual(faults, []);
    for (const name of capabilityNames) {
      const isRun = [...large.keys()].some(each => each.endsWith(` ${name}`));
      assert.ok(isRun || !(await capabilities[name]()).changesKeys, `Add ${name} to this test.`);
    }
  });

  it('are shared by the directories in which the neighbors of new values are read @slow', async () => {
    const directories = 50;
    const folder = temporaryFolder();
    const entries = Array.from({ length: directories }, (_, index) => [`/new/team/${index}/config`, '{"port":80}']);
    await writeFile(join(folder, 'spread.json'), JSON.stringify(Object.fromEntries(entries)));
    const { chain } = await countRoundTrips(proxy, async () => {
      const words = ['import', 'spread.json', '--yes', `--confirm=${proxy.endpoint}`];
      const { code, stderr } = await runCommandLine(words, { ETCDCTL_ENDPOINTS: proxy.endpoint }, folder);
      assert.equal(code, 0, stderr);
    });
    // One after the other, each of these directories takes three round trips.
    assert.ok(chain.length < 2 * directories, `${chain.length} round trips`);
  });

  it('are shared by the keys of applications, but not by the objects of different resources', async () => {
    const store = await openEtcd({ endpoints: [proxy.endpoint] });
    const countWrites = async (keys: readonly string[]) => {
      const puts = keys.map(key => ({ key, value: bytesFromText('old') }));
      for (const batch of batchesOf(puts, { maxItems: 128, maxSize: 0, sizeOf: () => 0 })) {
        await putTogether(`http://127.0.0.1:${etcd.members[0]?.port}`, batch);
      }
      const changes = [];
      for (const batch of batchesOf(keys, { maxItems: 128, maxSize: 0, sizeOf: () => 0 })) {
        const results = await store.ranges(batch.map(key => ({ key: bytesFromText(key) })));
        const states = results.flatMap(({ keyValues }) => keyValues);
        changes.push(...states.map(before => ({ key: before.key, before, value: bytesFromText('new'), lease: 0n })));
      }
      // Nothing is answered until all that can be sent has been sent.
      let sent = 0;
      const writeTogether: typeof store.writeTogether = (...request) => {
        sent++;
        return store.writeTogether(...request);
      };
      const applying = applyChanges(Object.create(store, { writeTogether: { value: writeTogether } }), {
        changes,
        unchanged: 0,
      });
      const atOnce = sent;
      const revisions = (await applying).changes.map(({ revision }) => Number(revision));
      return { atOnce, transactions: new Set(revisions).size, revisions };
    };
    try {
      const plain = await countWrites(Array.from({ length: 256 }, (_, index) => `/plain/${index}`));
      assert.deepEqual([plain.atOnce, plain.transactions], [4, 4]);
      const resources = ['namespaces/a', 'namespaces/b', 'namespaces/c', 'pods/a/x', 'pods/a/y', 'pods/a/z'];
      const { atOnce, revisions } = await countWrites(resources.map(name => `/registry/${name}`));
      const [a = 0, b = 0, c = 0, x = 0, y = 0, z = 0] = revisions;
      assert.ok(
        atOnce === 2 && a !== b && y !== z && Math.max(a, b) < c && c <= x && x < Math.min(y, z),
        `${revisions}`,
      );
    } finally {
      store.close();
    }
  });
});
