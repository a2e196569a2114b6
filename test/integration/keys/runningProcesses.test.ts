import assert from 'node:assert/strict';
import { join } from 'node:path';
import { bytesFromText as bytes } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { undoChanges } from '#core/restoration/undo';
import { applyChanges } from '#core/writes/applyChanges';
import { planChanges } from '#core/writes/changePlan';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('keys of running processes', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let folder: string;
  const leader = '/service/pg/leader';
  const config = '/service/pg/config';

  before(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd();
  });
  after(async () => {
    await etcd?.stop();
  });

  async function run(...args: readonly string[]) {
    const { code, stdout, stderr } = await runCommandLine(args, { ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
    return { code, said: (stdout + stderr).replace(/\s+/g, ' ') };
  }
  const newLease = async () => /^lease 0*(\w+)/.exec(await etcd.etcdctl(['lease', 'grant', '600']))?.[1] ?? '';
  const stored = async (key: string) => (await etcd.etcdctl(['get', key, '--print-value-only'])).trim();

  /** Lets pg1 lead, as Patroni writes it, saves that state, and fails over to pg2. */
  async function failOver() {
    const file = join(folder, 'keys.jsonl');
    const snapshot = join(folder, 'keys.db');
    await etcd.etcdctl(['put', config, 'ttl=30']);
    await etcd.etcdctl(['put', leader, 'pg1', `--lease=${await newLease()}`]);
    await run('export', '/service/', '--out', file);
    await etcd.etcdctl(['snapshot', 'save', snapshot]);
    await etcd.etcdctl(['put', config, 'ttl=60']);
    await etcd.etcdctl(['put', leader, 'pg2', `--lease=${await newLease()}`]);
    return { import: ['import', file], restore: ['restore', '/service/', '--prefix', '--from', snapshot], snapshot };
  }

  for (const command of ['import', 'restore'] as const) {
    it(`are left alone by ${command}, unless it is asked to overwrite them`, async () => {
      const args = (await failOver())[command];
      const { code, said } = await run(...args, '--yes');
      assert.deepEqual([code, await stored(config), await stored(leader)], [1, 'ttl=30', 'pg2']);
      assert.match(said, /NOT WRITTEN, because they now have a different lease.*\/service\/pg\/leader/);
      assert.match(said, /use --overwrite-leased/);
      assert.match(said, /config +ttl=60 → ttl=30/);
      assert.equal((await run(...args, '--yes')).code, 2);
      const forced = await run(...args, '--yes', '--overwrite-leased');
      assert.match(forced.said, /OVERWRITTEN, although they belong to running processes/);
      assert.equal(await stored(leader), 'pg1');
    });
  }

  it('are left alone by the restore of one key, and by Undo', async () => {
    const { snapshot } = await failOver();
    assert.equal((await run('restore', leader, '--from', snapshot, '--yes')).code, 2);
    const store = await openEtcd({ endpoints: etcd.endpoints });
    try {
      const applied = await applyChanges(
        store,
        await planChanges(store, [{ key: bytes(leader), value: bytes('pg3') }]),
      );
      await etcd.etcdctl(['put', leader, 'pg3', `--lease=${await newLease()}`]);
      assert.equal((await undoChanges(store, applied)).conflicts, 1);
      assert.equal(await stored(leader), 'pg3');
    } finally {
      store.close();
    }
  });

  it('get a warning before the holder of a lock or an election is deleted', async () => {
    await failOver();
    const queue: string[] = [];
    for (const name of ['node-a', 'node-b']) {
      const lease = await newLease();
      queue.push(`/election/scheduler/${lease}`);
      await etcd.etcdctl(['put', `/election/scheduler/${lease}`, name, `--lease=${lease}`]);
    }
    const [holder = '', waiting = ''] = queue;
    const warned = async (...args: readonly string[]) =>
      /holder of a lock or an election: '([^']+)'/.exec((await run('delete', ...args, '--dry-run')).said)?.[1];
    assert.deepEqual(
      await Promise.all([
        warned(holder),
        warned('/election/', '--prefix'),
        warned(leader),
        warned(waiting),
        warned(config),
      ]),
      ['/election/scheduler', '/election/scheduler', leader, undefined, undefined],
    );
  });

  it('are shown with what a write changes in them, unless that can be secret', async () => {
    await etcd.etcdctl(['put', '/app/mode', 'slow']);
    await etcd.etcdctl(['put', '/app/db/pass', 'first']);
    const preview = async (key: string) => (await run('put', key, 'fast', '--dry-run')).said;
    assert.match(await preview('/app/mode'), /What changes: slow → fast/);
    assert.match(await preview('/app/new'), /The value will be: fast/);
    assert.match(await preview('/app/db/pass'), /will have 4 \w+ instead of 5 \w+\. It is not shown/);
  });
});
