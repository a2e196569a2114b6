import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';

describe('the last value of a key before a compaction', function () {
  this.timeout(120_000);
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

  it('is read and restored by the revision that its history shows, unlike an older value or a prefix', async () => {
    const put = async (key: string, value: string) =>
      (await store.put(bytesFromText(key), bytesFromText(value))).revision;
    const run = async (...args: string[]) => {
      const { code, stdout, stderr } = await runCommandLine(args, { ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
      return `${code} ${stdout}${stderr}`;
    };
    const gone = await put('/app/mode', 'old');
    const kept = await put('/app/mode', 'good');
    await store.maintenance.compact(store.endpoints[0] ?? '', await put('/app/other', 'later'), {
      timeoutMilliseconds: 20_000,
    });
    await put('/app/mode', 'broken');

    assert.match(await run('get', '/app/mode', `--at=${kept}`), /^0 good\n.*same value at revision 4/s);
    for (const args of [
      ['get', '/app/mode', `--at=${gone}`],
      ['get', '/app/other', `--at=${kept}`],
      ['restore', '/app/mode', `--revision=${gone}`, '--yes'],
      ['restore', '/app/mode', '--prefix', `--revision=${kept}`, '--yes'],
    ]) {
      assert.match(await run(...args), /^2 .*can no longer be read/, args.join(' '));
    }
    assert.match(await run('restore', '/app/mode', `--revision=${kept}`, '--yes'), /^0 /);
    assert.equal(await run('get', '/app/mode'), '0 good\n');
  });
});
