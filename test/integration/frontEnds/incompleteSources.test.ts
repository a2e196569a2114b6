import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type CapabilityName, capabilities, capabilityNames } from '#capabilities/index';
import { bytesFromText as bytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { deleteFirstFile, withoutPagesOf } from '#test/support/etcd/damagedFiles';
import { fillLogFile } from '#test/support/etcd/fillLogFile';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { withMcpServer } from '#test/support/mcpClient';
import { putTogether } from '#test/support/putTogether';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

const sample = join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz');
const recent = '/registry/configmaps/shop/recent';
const earlyKeys = 1500;
const lateKeys = 100;

/** The arguments of each capability that reads keys. */
const calls: Partial<Record<CapabilityName, readonly string[]>> = {
  get: [recent],
  list: ['/'],
  search: ['recent'],
  changes: [],
  why: [recent],
  history: [recent],
  blame: [recent],
  deleted: [],
  wal: [],
  diff: [sample],
  space: [],
  leftovers: [],
  locks: [],
  audit: [],
  'upgrade-check kubernetes': ['1.37'],
  export: ['/'],
  manifests: ['/registry/'],
  'snapshot restore-plan': ['--system=kubeadm'],
};

describe('an answer from an incomplete source', function () {
  this.timeout(240_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let folder: string;
  const path = (name: string) => join(folder, name);

  before(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    const [endpoint = ''] = etcd.endpoints;
    const value = Buffer.alloc(300, 'a value ');
    for (let from = 0; from < earlyKeys; from += 100) {
      await putTogether(
        endpoint,
        Array.from({ length: 100 }, (_, index) => ({ key: `/app/early/${from + index}.`, value })),
      );
    }
    const lease = /^lease (\w+)/.exec(await etcd.etcdctl(['lease', 'grant', '3600']))?.[1];
    await etcd.etcdctl(['put', '/app/leased', 'running', `--lease=${lease}`]);
    await fillLogFile(endpoint);
    for (let index = 0; index < lateKeys; index++) {
      await store.put(bytes(`/app/late/${index}`), value);
    }
    const metadata = { name: 'recent', namespace: 'shop', uid: 'a' };
    await store.put(bytes(recent), bytes(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata })));
    await etcd.etcdctl(['snapshot', 'save', path('intact.db')]);
    const intact = await readFile(path('intact.db'));
    await writeFile(path('pages.db'), withoutPagesOf('/app/early/700.', Buffer.from(intact)));
    await writeFile(path('digest.db'), Buffer.concat([intact.subarray(0, -32), Buffer.alloc(32)]));
    await cp(join(etcd.members[0]?.dataDirectory ?? '', 'member/wal'), path('late/wal'), { recursive: true });
    await deleteFirstFile(path('late/wal'));
    await cp(path('late/wal'), path('damaged/member/wal'), { recursive: true });
    await cp(path('pages.db'), path('damaged/member/snap/db'));
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  /**
   * Runs each capability with a report and with data as its output, and returns those that do not say that they are
   * incomplete.
   */
  async function silentOn(options: readonly string[], gap: RegExp, applies = (_name: string) => true) {
    const silent: string[] = [];
    for (const [name, args] of Object.entries(calls).filter(([each]) => applies(each))) {
      const { streams = {} } = await capabilities[name as CapabilityName]();
      const outputs = ['table', Object.keys(streams)[0] ?? 'json'];
      const runs = outputs.map(async output => {
        const { code, stdout, stderr } = await runCommandLine([...name.split(' '), ...args, ...options, '-o', output]);
        const isRefused = code === 2 && /Permission denied/.test(stderr);
        // A search that has found something succeeds, and must still say what it has skipped.
        const hasFound = name === 'search' && stdout.includes(recent);
        if (!isRefused && (code !== (hasFound ? 0 : 1) || !gap.test((stdout + stderr).replace(/\s+/g, ' ')))) {
          silent.push(`${name} -o ${output}: ${code} ${stderr}`);
        }
      });
      await Promise.all(runs);
    }
    return silent;
  }

  it('is tested with every capability that reads keys', async () => {
    const all = await Promise.all(capabilityNames.map(async name => ({ name, ...(await capabilities[name]()) })));
    const reading = all.filter(({ effect, needs }) => effect === 'reads' && (needs === 'keyspace' || needs === 'file'));
    assert.deepEqual(reading.map(({ name }) => name).sort(), Object.keys(calls).sort());
  });

  it('says so and ends with 1 if pages of a snapshot are unreadable @slow', async () => {
    assert.deepEqual(await silentOn(['--snapshot', path('pages.db')], /Keys can be missing.+pages are corrupted/), []);
  });

  it('does not prove that a namespace is missing', async () => {
    const saysMissing = async (file: string) =>
      /namespace gone does not exist/.test(
        (await runCommandLine(['search', 'cm', '-n', 'gone', '--snapshot', path(file)])).stdout,
      );
    assert.deepEqual([await saysMissing('intact.db'), await saysMissing('pages.db')], [true, false]);
  });

  it('is named if an answer has two sources', async () => {
    const { stdout, stderr } = await runCommandLine(['diff', path('pages.db'), '--snapshot', path('intact.db')]);
    assert.match((stdout + stderr).replace(/\s+/g, ' '), /pages\.db'?: Keys can be missing/);
  });

  it('says so and ends with 1 if a snapshot does not match its digest @slow', async () => {
    assert.deepEqual(await silentOn(['--snapshot', path('digest.db')], /corrupted/), []);
  });

  it('says so and ends with 1 if a log begins late, unless the answer is about one key that it has @slow', async () => {
    const aboutWrites = ['get', 'history', 'blame'];
    const options = ['--wal', path('late/wal')];
    assert.deepEqual(
      await silentOn(
        options,
        /Keys can be missing.+lacks its beginning/,
        name => !aboutWrites.includes(name) && name !== 'snapshot restore-plan',
      ),
      [],
    );
    const plan = await runCommandLine(['snapshot', 'restore-plan', '--system=kubeadm', ...options]);
    assert.match(plan.stderr, /The log lacks its beginning/);
    assert.equal((await runCommandLine(['get', recent, ...options])).code, 0);
    assert.match((await runCommandLine(['get', '/app/early/1.', ...options])).stderr, /not in this file/);
  });

  it('says so and ends with 1 if the snapshot that completes a log is corrupted, and with 2 if it is missing', async () => {
    const get = (snapshot: string) =>
      runCommandLine(['get', '/app/early/1.', '--wal', path('late/wal'), '--snapshot', path(snapshot)]);
    const answers = await Promise.all(['intact.db', 'digest.db', 'typo.db'].map(get));
    assert.deepEqual(
      answers.map(({ code }) => code),
      [0, 1, 2],
    );
  });

  it('has all readable keys of a member with an unreadable page, and its log', async () => {
    const exported = async (...source: readonly string[]) => {
      const { code, stdout, stderr } = await runCommandLine(['export', '/app/', ...source]);
      return { code, stderr, keys: stdout.match(/^\{"key"/gm)?.length ?? 0 };
    };
    const readable = await exported('--snapshot', path('pages.db'));
    assert.ok(readable.keys > earlyKeys + lateKeys - 30 && readable.keys <= earlyKeys + lateKeys, `${readable.keys}`);
    const member = await exported('--snapshot', path('damaged'));
    assert.deepEqual([member.code, member.keys], [1, readable.keys]);
    assert.match(member.stderr, /Keys can be missing/);
    assert.deepEqual(await exported('--snapshot', path('intact.db')), {
      code: 0,
      stderr: '',
      keys: earlyKeys + lateKeys + 1,
    });
  });

  it('says so in the exported file, and again when that is imported or the snapshot is restored from', async () => {
    const exported = (format: string) =>
      runCommandLine(['export', '/app/', '--snapshot', path('pages.db'), '-o', format]);
    assert.match((await exported('script')).stdout, /\n# INCOMPLETE: Keys can be missing.*\n/);
    await writeFile(path('part.jsonl'), (await exported('jsonl')).stdout);
    await store.delete(bytes('/app/late/0'));
    const cluster = `--endpoints=${etcd.endpoints}`;
    assert.match((await runCommandLine(['import', path('part.jsonl'), cluster])).stdout, /This file is incomplete/);
    const restore = (from: string) =>
      runCommandLine(['restore', '/app/', '--prefix', '--from', path(from), '--only-deleted', '--yes', cluster]);
    assert.equal((await runCommandLine(['import', path('part.jsonl'), '--yes', cluster])).code, 1);
    const answers = [await restore('intact.db'), await restore('pages.db'), await restore('late/wal')];
    assert.deepEqual(
      answers.map(({ code }) => code !== 0),
      [false, true, true],
    );
  });

  it('says so if a compaction has made an export continue at a later revision @slow', async () => {
    const value = Buffer.alloc(200_000, 'a value ');
    for (let index = 0; index < 200; index++) {
      await store.put(bytes(`/large/${index}`), value);
    }
    const child = startCommandLine(['export', '/large/', `--endpoints=${etcd.endpoints}`]);
    // The pipe is full, so the export waits.
    await once(child.stdout, 'readable');
    const { revision } = await store.put(bytes('/large/renamed'), value);
    await etcd.etcdctl(['compact', String(revision)]);
    const { code, stderr } = await ended(child);
    assert.equal(code, 1);
    assert.match(stderr, /not of one revision/);
    assert.equal((await runCommandLine(['changes', '--since=5', `--endpoints=${etcd.endpoints}`])).code, 1);
  });

  it('says so and ends with 1 if Secrets are encrypted and cannot be exported or searched', async () => {
    const manifests = await runCommandLine([
      'manifests',
      '--namespace=shop',
      '--include-secrets',
      '--snapshot',
      sample,
    ]);
    assert.deepEqual([manifests.code, /NOT INCLUDED.*encrypted/.test(manifests.stderr)], [1, true]);
    const search = await runCommandLine(['search', 'web', '--in=values', '-o', 'name', '--snapshot', sample]);
    assert.deepEqual([search.code, /encrypted and were not searched/.test(search.stderr)], [0, true]);
  });

  describe('for a user with few permissions', () => {
    const asRoot = (...args: readonly string[]) => etcd.etcdctl(['--user=root:root', ...args]);
    let options: readonly string[];
    before(async () => {
      options = [`--endpoints=${etcd.endpoints}`, '--user=reader:reader'];
      for (const command of [
        'user add root:root',
        'user grant-role root root',
        'user add reader:reader',
        'role add reader',
        'role grant-permission reader read /registry/configmaps/ --prefix',
        'user grant-role reader reader',
        'auth enable',
      ]) {
        await etcd.etcdctl(command.split(' '));
      }
    });

    it('says so and ends with 1, unless all keys of the answer are readable @slow', async () => {
      const unaffected = ['get', 'history', 'blame', 'wal', 'snapshot restore-plan'];
      assert.deepEqual(await silentOn(options, /can read only a part/, name => !unaffected.includes(name)), []);
      for (const args of [
        ['get', recent],
        ['export', '/registry/configmaps/'],
      ]) {
        const { code, stderr } = await runCommandLine([...args, ...options]);
        assert.deepEqual([code, stderr], [0, '']);
      }
    });

    it('tells an agent, and has more keys as soon as they are permitted', () =>
      withMcpServer(options, async ask => {
        const list = () => ask('read', { connection: 'cluster', what: 'list', prefix: '/app/' });
        assert.match(await list(), /can read only a part/);
        await asRoot('role', 'grant-permission', 'reader', 'read', '/app/', '--prefix');
        assert.match(await list(), /\/app\/leased/);
      }));
  });
});
