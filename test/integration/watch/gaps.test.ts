/** A watch that loses writes, on the command line and for agents. etcdctl judges which events etcd still has. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { type Ended, ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd, startRestorableEtcd } from '#test/support/etcd/index';
import { watchersOf } from '#test/support/etcd/watchers';
import { eventually } from '#test/support/eventually';
import { withMcpServer } from '#test/support/mcpClient';
import { startTcpProxy } from '#test/support/tcpProxy';
import { undoAtEnd } from '#test/support/undoAtEnd';

/** A cluster whose watches can be cut off, while etcdctl still reaches it. */
async function startCluster() {
  const etcd = await startEtcd();
  const proxy = await startTcpProxy(Number(new URL(etcd.endpoints[0] ?? '').port));
  undoAtEnd(() => etcd.stop());
  undoAtEnd(() => proxy.close());
  const write = async (...words: readonly string[]): Promise<number> =>
    JSON.parse(await etcd.etcdctl([...words, '-w', 'json'])).header.revision;
  await write('put', '/w/old', 'v');
  return {
    etcd,
    write,
    endpoints: `--endpoints=127.0.0.1:${proxy.port}`,
    disconnect: () => {
      proxy.refuse(() => true);
      proxy.cut();
    },
    reconnect: () => proxy.refuse(() => false),
  };
}

function startWatch(...words: readonly string[]) {
  const child = startCommandLine(words);
  undoAtEnd(() => void child.kill());
  const result = ended(child);
  let printed = '';
  child.stdout.on('data', chunk => (printed += chunk));
  child.stderr.on('data', chunk => (printed += chunk));
  return {
    result,
    until: (text: string) => eventually(`the watch to print ${text}`, () => assert.ok(printed.includes(text), printed)),
    interrupt: (): Promise<Ended> => {
      child.kill('SIGINT');
      return result;
    },
  };
}

function untilWatched(etcd: RunningEtcd, count: number): Promise<unknown> {
  return eventually('the watches to begin', async () => assert.ok((await watchersOf(etcd)) >= count));
}

function parseLines(stdout: string) {
  return stdout
    .trimEnd()
    .split('\n')
    .map(line => JSON.parse(line));
}

/** Returns the events from a revision up to the put of `/w/after`, as etcdctl prints them. */
async function watchWithEtcdctl(etcd: RunningEtcd, revision: number): Promise<readonly string[]> {
  const words = [`--endpoints=${etcd.endpoints}`, 'watch', '/w/', '--prefix', `--rev=${revision}`];
  const child = spawn(etcd.binaries.etcdctl, words);
  let printed = '';
  child.stdout.on('data', chunk => (printed += chunk));
  await eventually('the events of etcdctl', () => assert.match(printed, /\/w\/after\n/)).finally(() => child.kill());
  return [...printed.matchAll(/^(PUT|DELETE)\n(.*)$/gm)].map(([, type = '', key]) => `${type.toLowerCase()} ${key}`);
}

describe('a watch that loses writes @slow', function () {
  this.timeout(120_000);

  for (const last of [
    ['put', '/w/kept', 'v'],
    ['del', '/w/old'],
  ]) {
    it(`has a gap that ends before the ${last[0]} at the compacted revision, unless etcd loses that @newEtcd`, async () => {
      const { etcd, write, endpoints, disconnect, reconnect } = await startCluster();
      const watches = [['-o', 'jsonl'], ['--prefix', '-w', 'json'], []].map(words =>
        startWatch('watch', '/w/', ...words, endpoints),
      );
      await untilWatched(etcd, watches.length);
      const before = await write('put', '/w/before', 'v');
      await Promise.all(watches.map(watch => watch.until('/w/before')));
      disconnect();
      await write('put', '/w/lost', '1');
      await write('put', '/w/lost', '2');
      const compacted = await write(...last);
      await etcd.etcdctl(['compact', String(compacted), '--physical']);
      await write('put', '/w/after', 'v');
      reconnect();
      await Promise.all(watches.map(watch => watch.until('/w/after')));
      const outputs = await Promise.all(watches.map(watch => watch.interrupt()));
      const remaining = await watchWithEtcdctl(etcd, compacted);
      for (const { code, stderr } of outputs) {
        assert.equal(code, 1);
        assert.match(stderr, new RegExp(`revisions ${before + 1} to ${compacted - 1} were compacted`));
      }
      const lostDeletions = etcd.binaries.version.startsWith('3.4.') ? [`gap ${compacted} ${compacted}`] : [];
      assert.ok(remaining.length === 2 || lostDeletions.length > 0);
      const summarize = (stdout: string) =>
        parseLines(stdout).map(({ type, key, fromRevision, toRevision, incomplete }) =>
          incomplete ? `${type} ${fromRevision} ${toRevision}` : `${type} ${key}`,
        );
      for (const { stdout } of outputs.slice(0, 2)) {
        const gap = `gap ${before + 1} ${compacted - 1}`;
        assert.deepEqual(summarize(stdout), ['put /w/before', gap, ...lostDeletions, ...remaining]);
      }

      const replay = await runCommandLine(['watch', '/w/', `--rev=${compacted}`, '--seconds=2', '-o=jsonl', endpoints]);
      assert.deepEqual(summarize(replay.stdout), [...lostDeletions, ...remaining]);
      assert.equal(replay.code, lostDeletions.length);
    });
  }

  it('has the gap in a report, and in the answer for an agent', async () => {
    const { etcd, write, endpoints, disconnect, reconnect } = await startCluster();
    await withMcpServer([endpoints], async ask => {
      const answer = ask('changes', { connection: 'cluster', what: 'watch', prefix: '/w/', seconds: 15 });
      const formats = ['json', 'markdown', 'junit'];
      const reports = formats.map(format => startWatch('watch', '/w/', '--seconds=15', '-o', format, endpoints).result);
      await untilWatched(etcd, formats.length + 1);
      disconnect();
      await write('put', '/w/lost', '1');
      await etcd.etcdctl(['compact', String(await write('put', '/w/lost', '2'))]);
      reconnect();
      const outputs = await Promise.all(reports);
      for (const { code, stdout } of outputs) {
        assert.deepEqual([code, /Writes can be missing/.test(stdout)], [1, true]);
      }
      assert.match(JSON.parse(outputs[0]?.stdout ?? '').incomplete.join(), /compacted/);
      assert.match(await answer, /Writes can be missing/);
    });
  });

  it('exits with 0 after Ctrl+C only if it has missed nothing', async () => {
    const { etcd, write, endpoints, disconnect, reconnect } = await startCluster();
    const [cutOff, resumed] = [1, 2].map(() => startWatch('watch', '/w/', '-o', 'jsonl', endpoints));
    assert.ok(cutOff && resumed);
    await untilWatched(etcd, 2);
    await write('put', '/w/before', 'v');
    await Promise.all([cutOff.until('/w/before'), resumed.until('/w/before')]);
    disconnect();
    await write('put', '/w/late', 'v');
    await cutOff.until('Reconnecting');
    const { code, stdout } = await cutOff.interrupt();
    assert.deepEqual([code, parseLines(stdout).map(({ type }) => type)], [1, ['put', 'gap']]);
    reconnect();
    await resumed.until('/w/late');
    assert.equal((await resumed.interrupt()).code, 0);
  });

  it('ends with a gap if the cluster is restored', async () => {
    const etcd = await startRestorableEtcd();
    undoAtEnd(() => etcd.stop());
    const backup = await etcd.backUp();
    const store = await openEtcd({ endpoints: etcd.endpoints });
    for (let count = 0; count < 5; count++) {
      await store.put(bytesFromText(`/w/${count}`), bytesFromText('v'));
    }
    store.close();
    const watch = startWatch('watch', '/w/', '--since=1', '-o', 'jsonl', `--endpoints=${etcd.endpoints}`);
    await watch.until('/w/4');
    await etcd.restore(backup);
    const { code, stdout } = await watch.result;
    assert.equal(code, 1);
    assert.match(parseLines(stdout).at(-1).incomplete.join(), /restored/);
  });
});
