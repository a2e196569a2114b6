import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('a key that has a lease on only one side @newEtcd', () => {
  let etcd: RunningEtcd;
  let lease: string;

  before(async () => {
    etcd = await startEtcd();
    lease = (await ctl('lease', 'grant', '3600')).split(' ')[1] ?? '';
  });
  after(() => etcd?.stop());

  const ctl = (...args: readonly string[]) => etcd.etcdctl(args);
  const run = (...args: readonly string[]) => runCommandLine([...args, `--endpoints=${etcd.endpoints}`]);
  const read = async (key: string) => JSON.parse(await ctl('get', key, '-w', 'json')).kvs[0];
  const hasLease = async (key: string) => (await read(key)).lease !== undefined;
  /** Returns the revision of the write. */
  async function put(key: string, value: string, id = '0'): Promise<string> {
    await ctl('put', key, value, `--lease=${id}`);
    return String((await read(key)).mod_revision);
  }

  it('is a difference from a revision, a snapshot and an export, but not from a flat map @slow', async () => {
    const [snapshot = '', exported = '', map = ''] = ['a.db', 'a.jsonl', 'a.json'].map(name =>
      join(temporaryFolder(), name),
    );
    await put('/diff/renewed', 'same', (await ctl('lease', 'grant', '3600')).split(' ')[1]);
    await put('/diff/added', 'same');
    const revision = await put('/diff/removed', 'same', lease);
    await ctl('snapshot', 'save', snapshot);
    await run('export', '/diff/', '--out', exported);
    await writeFile(map, JSON.stringify({ '/diff/added': 'same', '/diff/removed': 'same', '/diff/renewed': 'same' }));
    assert.equal((await run('diff', exported)).code, 0);
    await put('/diff/renewed', 'same', lease);
    await put('/diff/added', 'same', lease);
    await put('/diff/removed', 'same');
    for (const earlier of [`--since=${revision}`, snapshot, exported]) {
      const { code, stdout } = await run('diff', earlier, '--prefix=/diff/');
      assert.equal(code, 1, earlier);
      assert.match(stdout, /added .*lease added.*removed .*lease removed/s);
      assert.doesNotMatch(stdout, /renewed/);
    }
    const { keys } = JSON.parse((await run('diff', snapshot, '-o', 'json')).stdout);
    assert.deepEqual(
      keys.map((item: { lease: string }) => item.lease),
      ['added', 'removed'],
    );
    assert.equal((await run('diff', map)).code, 0);
  });

  for (const selection of [[], ['--prefix']]) {
    for (const later of ['first', 'second']) {
      it(`is restored with its former lease, or without one: ${later} value ${selection} @slow`, async () => {
        const key = `/restore/${later}${selection.length}`;
        const restore = (revision: string, ...more: readonly string[]) =>
          run('restore', key, ...selection, `--revision=${revision}`, '--yes', ...more);
        const leased = await put(key, 'first', lease);
        const permanent = await put(key, later);
        assert.deepEqual([(await restore(leased)).code, await hasLease(key)], [0, true]);
        assert.deepEqual([(await restore(permanent)).code, await hasLease(key)], [2, true]);
        assert.match(JSON.stringify(await restore(permanent, '--overwrite-leased')), /no longer expire/i);
        assert.equal(await hasLease(key), false);
      });
    }
  }

  it('keeps its lease when an exported script runs', async () => {
    const script = join(temporaryFolder(), 'keys.sh');
    await put('/script/leader', 'nobody');
    await put('/script/other', 'first');
    await run('export', '/script/', '-o', 'script', '--out', script);
    await put('/script/leader', 'node-1', lease);
    await put('/script/other', 'second');
    const env = {
      PATH: `${dirname(etcd.binaries.etcdctl)}:${process.env.PATH}`,
      ETCDCTL_ENDPOINTS: `${etcd.endpoints}`,
    };
    const { status, stderr } = spawnSync('bash', [script], { env, encoding: 'utf8' });
    assert.match(stderr, /Not written, because it has a lease: \/script\/leader/);
    assert.deepEqual([status, await hasLease('/script/leader')], [1, true]);
    assert.equal(atob((await read('/script/other')).value), 'first');
    assert.equal(spawnSync('bash', [script], { env: { ...env, OVERWRITE_LEASED: '1' } }).status, 0);
    assert.equal(await hasLease('/script/leader'), false);
  });
});
