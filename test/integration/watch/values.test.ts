import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { formatLeaseId } from '#core/base/keyValue';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { createRoute } from '#test/support/demo/applicationKeys';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { watchersOf } from '#test/support/etcd/watchers';
import { eventually } from '#test/support/eventually';

describe('the values in `etcdscope watch`', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const watch = (...args: readonly string[]) => ['watch', ...args, '--endpoints', etcd.endpoints.join()];

  it('come with the time and the lease of a short registration', async () => {
    const output = ended(startCommandLine(watch('/w/', '--limit', '2')));
    await eventually('the watch', async () => (await watchersOf(etcd)) === 1, 30_000);
    const startedAt = Date.now();
    const lease = await store.leases.grant(60);
    await store.put(bytesFromText('/w/a'), bytesFromText('10.0.0.1:80'), { lease });
    await store.delete(bytesFromText('/w/a'));
    const lines = (await output).stdout
      .trimEnd()
      .split('\n')
      .map(line => line.split('\t'));
    assert.deepEqual(
      lines.map(cells => cells.slice(2)),
      [
        ['put', '/w/a', '', `created: 10.0.0.1:80 · lease ${formatLeaseId(lease)}`],
        ['delete', '/w/a', '', `last value: 10.0.0.1:80 · lease ${formatLeaseId(lease)}`],
      ],
    );
    assert.ok(lines.every(([time = '']) => Date.parse(time) >= startedAt && Date.parse(time) <= Date.now()));
  });

  it('include the replaced value with --prev-kv, without its secrets', async () => {
    const key = bytesFromText('/previous/key');
    const first = `{"password":"hunter2-hunter2","text":"${'word '.repeat(100)}end"}`;
    const since = String((await store.put(key, bytesFromText(first))).revision);
    await store.put(key, bytesFromText('second'));
    const replay = async (...options: readonly string[]) =>
      (await runCommandLine(watch('/previous/', '--since', since, '--limit', '1', '--prev-kv', ...options))).stdout;
    assert.equal(JSON.parse(await replay('-o', 'jsonl', '--include-secrets')).previous.value, first);
    for (const output of [await replay(), await replay('-o', 'jsonl')]) {
      assert.match(output, /previous.*word word/);
      assert.doesNotMatch(output, /hunter2/);
    }
  });

  it('are whole in jsonl, as etcdctl prints them, and earlier writes have no time', async () => {
    const values = [createRoute(1).value.replaceAll('/', '\\/'), '# pool\nmax: 5\nmin: 1\n', 'word '.repeat(500), ''];
    const since = String((await store.put(bytesFromText('/start'), bytesFromText(''))).revision);
    for (const value of [...values, '\0\x01']) {
      await store.put(bytesFromText('/whole/key'), bytesFromText(value));
    }
    const replay = async (...options: readonly string[]) => {
      const { stdout } = await runCommandLine(
        watch('/whole/', '--since', since, '--limit', '5', '-o', 'jsonl', ...options),
      );
      return stdout
        .trimEnd()
        .split('\n')
        .map(line => JSON.parse(line));
    };
    const lines = await replay();
    assert.deepEqual(
      lines.map(({ value }) => value),
      [...values, '(hidden)'],
    );
    assert.ok(lines.every(({ time }) => time === undefined));
    assert.equal((await replay('--include-secrets')).at(-1).valueBase64, 'AAE=');
  });
});
