/** The end of keys and leases in clusters whose log or state is not the simple one. */
import assert from 'node:assert/strict';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { runCommandLine } from '#test/support/commandLine';
import { trimLog } from '#test/support/etcd/deadMember';
import { fillLogFile } from '#test/support/etcd/fillLogFile';
import { type RunningEtcd, type StartEtcdOptions, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { putTogether } from '#test/support/putTogether';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the end of leases @newEtcd', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let dataDirectory: string;
  afterEach(() => etcd?.stop());

  async function start(options: StartEtcdOptions = {}): Promise<void> {
    dataDirectory = join(temporaryFolder(), 'data');
    etcd = await startEtcd({ ...options, dataDirectory });
  }

  const ctl = (...args: readonly string[]) => etcd.etcdctl(args);

  async function putWithLease(key: string, seconds = 600): Promise<string> {
    const id = (await ctl('lease', 'grant', String(seconds))).split(' ')[1] ?? '';
    await ctl('put', key, 'up', '--lease', id);
    return id;
  }

  /** Returns what the data directory says about each deleted key. */
  async function readEnds(): Promise<Readonly<Record<string, string>>> {
    const { stdout, stderr } = await runCommandLine([
      'deleted',
      '/svc/',
      '--all',
      '--wal',
      dataDirectory,
      '-o',
      'json',
    ]);
    assert.notEqual(stdout, '', stderr);
    const groups: readonly { readonly keys: readonly Record<string, string>[] }[] = JSON.parse(stdout).groups;
    return Object.fromEntries(groups.flatMap(({ keys }) => keys.map(({ key, end }) => [key, end])));
  }

  it('is found in a log that has lost its beginning, with the writes of the keys @slow', async () => {
    await start();
    const [revoked = '', closed = '', early = ''] = await Promise.all(
      ['revoked', 'closed', 'early', 'alive'].map(name => putWithLease(`/svc/${name}`)),
    );
    await ctl('del', '/svc/early');
    // A file of the log has 64 MB.
    for (let count = 0; count < 70; count++) {
      await putTogether(etcd.endpoints[0] ?? '', [{ key: '/filler', value: bytesFromText('x'.repeat(1_000_000)) }]);
    }
    await ctl('del', '/svc/alive');
    await ctl('del', '/svc/c', '--prefix');
    for (const id of [revoked, closed, early]) {
      await ctl('lease', 'revoke', id);
    }
    await etcd.stop();
    const folder = join(dataDirectory, 'member/wal');
    const [first = '', ...later] = (await readdir(folder)).filter(name => name.endsWith('.wal')).sort();
    assert.ok(later.length > 0);
    await rm(join(folder, first));
    assert.deepEqual(await readEnds(), {
      '/svc/revoked': 'leaseEnded',
      '/svc/closed': 'deleted',
      '/svc/alive': 'deleted',
      '/svc/early': 'unknown',
    });
  });

  it('is not taken from requests that etcd has denied', async () => {
    const permissions = [{ prefix: '/svc/', type: 'read' }] as const;
    await start({ auth: { rootPassword: 'root', users: [{ name: 'app', password: 'app', permissions }] } });
    const [kept = '', deleted = '', revoked = ''] = await Promise.all(
      ['kept', 'deleted', 'revoked'].map(name => putWithLease(`/svc/${name}`)),
    );
    for (const denied of [
      ['lease', 'revoke', kept],
      ['lease', 'revoke', deleted],
      ['del', '/svc/revoked'],
    ]) {
      await assert.rejects(ctl(...denied, '--user=app:app'), /permission denied/);
    }
    await ctl('del', '/svc/deleted');
    await ctl('lease', 'revoke', revoked);
    await ctl('snapshot', 'save', join(temporaryFolder(), 'commits.db'));
    await etcd.stop();
    const ends = { '/svc/deleted': 'deleted', '/svc/revoked': 'leaseEnded' };
    assert.deepEqual(await readEnds(), ends);
    await rm(join(dataDirectory, 'member/snap'), { recursive: true });
    assert.deepEqual(await readEnds(), ends);
    assert.equal((await runCommandLine(['export', '--wal', dataDirectory])).code, 0);
  });

  it('is doubted by history and changes where no file has the permissions of a request @slow', async () => {
    const permissions = [{ prefix: '/svc/', type: 'read' }] as const;
    await start({ auth: { rootPassword: 'root', users: [{ name: 'app', password: 'app', permissions }] } });
    await ctl('auth', 'disable');
    await fillLogFile(etcd.endpoints[0] ?? '');
    await ctl('auth', 'enable');
    await putWithLease('/svc/a');
    await assert.rejects(ctl('del', '/svc/a', '--user=app:app'), /permission denied/);
    await etcd.stop();
    await trimLog(join(dataDirectory, 'member/wal'), true);
    await rm(join(dataDirectory, 'member/snap'), { recursive: true });
    for (const command of [['history', '/svc/a'], ['changes']]) {
      const { code, stdout } = await runCommandLine([...command, '--wal', dataDirectory]);
      assert.match(`${code} ${stdout}`, /^1 .*requests that etcd has denied/s);
    }
  });

  it('has not come for a lease that is overdue, and still has its keys', async () => {
    await start();
    const id = await putWithLease('/svc/stuck', 4);
    // etcd revokes no lease during this alarm.
    const body = JSON.stringify({ action: 'ACTIVATE', alarm: 'CORRUPT', memberID: '1' });
    assert.ok((await fetch(`${etcd.endpoints[0]}/v3/maintenance/alarm`, { method: 'POST', body })).ok);
    await eventually(
      'the time to be over',
      async () => /"ttl":-\d+,"granted-ttl":4/.test(await ctl('lease', 'timetolive', id, '-w', 'json')),
      20_000,
    );
    const { stdout } = await runCommandLine(['lease', 'list', id, '--endpoints', etcd.endpoints.join()]);
    assert.match(stdout, /has expired, but is not revoked yet.*\/svc\/stuck/s);
  });
});
