import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { withMcpServer } from '#test/support/mcpClient';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the protection of a cluster', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let lab: RunningEtcd;
  let folder: string;
  let first: string;
  let second: string;
  let count = 0;

  async function settings(connections: object, agents?: object, path = join(folder, `${count++}.json`)) {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(
      path,
      JSON.stringify({ 'etcdscope.connections': connections, 'etcdscope.agents.connections': agents }),
    );
    return `--settings=${path}`;
  }

  before(async () => {
    folder = temporaryFolder();
    [etcd, lab] = await Promise.all([startEtcd({ members: 3 }), startEtcd()]);
    [first = '', second = ''] = etcd.endpoints;
    await etcd.etcdctl(['put', '/key', 'before']);
  });
  after(async () => {
    await Promise.all([etcd?.stop(), lab?.stop()]);
  });

  /** Other ways to the cluster of an entry with these marks. */
  const detours = async (marks: object): Promise<Record<string, readonly string[]>> => {
    const entry = { name: 'live', endpoints: [first], ...marks };
    const other = (endpoint: string) => ({ name: 'other', endpoints: [endpoint] });
    return {
      'a different member': [await settings([entry]), '--endpoints', second],
      'a broken entry': [await settings([{ ...entry, tls: { caFile: 'ca.crt' } }]), '--endpoints', first],
      'endpoints that are no list': [await settings([{ ...entry, endpoints: first }]), '--endpoints', second],
      'an endpoint with a user and a path': [
        await settings([{ ...entry, endpoints: [`${first.replace('//', '//root:x@')}/v3`], kubectl: null }]),
        '--endpoints',
        first,
      ],
      'a setting that is no list': [
        await settings({ ...entry, endpoints: undefined, Endpoints: [first] }),
        '--endpoints',
        first,
      ],
      'an address of the same machine that no member advertises': [
        await settings([{ ...entry, endpoints: [first.replace('127.0.0.1', '127.0.0.2')] }]),
        '--endpoints',
        second,
      ],
      'an entry with a part of a tunnel': [
        await settings([{ ...entry, kubectl: { context: 'a' } }]),
        '--endpoints',
        first,
      ],
      'ssh to this machine, with a port': [
        await settings([{ ...entry, ssh: 'root@localhost:22' }]),
        '--endpoints',
        first,
      ],
      'a list in the list': [await settings([[entry]]), '--endpoints', first],
      'a second connection': [await settings([entry, other(first)]), '-c', 'other'],
      'a second connection to a different member': [await settings([entry, other(second)]), '-c', 'other'],
    };
  };

  for (const [effect, marks, refusal] of [
    ['refuses writes', { readOnly: true }, /'live' .*is read-only/],
    ['requires its name', { production: true }, /--confirm=live/],
  ] as const) {
    it(`${effect} through any member, connection and broken entry`, async () => {
      for (const [detour, options] of Object.entries(await detours(marks))) {
        const { code, stderr } = await runCommandLine(['put', '/key', 'after', '--yes', ...options]);
        assert.equal(code, 2, detour);
        assert.match(stderr, refusal, detour);
      }
    });
  }

  it('allows reads, and writes to a different cluster', async () => {
    const marked = await settings([{ name: 'live', endpoints: [first], readOnly: true }]);
    assert.equal((await runCommandLine(['put', '/key', '1', '--yes', marked, `--endpoints=${lab.endpoints}`])).code, 0);
    assert.match((await runCommandLine(['get', '/key', marked, '--endpoints', second])).stdout, /^before/);
  });

  it('holds if it is in the settings of a different editor', async function () {
    if (process.platform !== 'linux') {
      skip(this, 'the folder of the settings cannot be chosen on this system');
    }
    const file = (editor: string) => join(folder, 'editors', editor, 'User/settings.json');
    await settings([{ name: 'lab', endpoints: lab.endpoints }], undefined, file('Code'));
    await settings(
      [{ name: 'live', endpoints: [first], readOnly: true }],
      undefined,
      file('Cursor').replace('User', 'User/profiles/1a'),
    );
    const environment = { XDG_CONFIG_HOME: join(folder, 'editors') };
    const { stderr } = await runCommandLine(['put', '/key', 'after', '--yes', '--endpoints', first], environment);
    assert.match(stderr, /'live' .*is read-only/);
  });

  const readsKey = (options: readonly string[]) =>
    withMcpServer(options, async ask => {
      const connection = options.includes('other') ? 'other' : 'cluster';
      return (await ask('read', { connection, what: 'get', key: '/key' })).includes('before');
    });

  it('keeps agents out on the same ways @slow', async () => {
    for (const [detour, options] of Object.entries(await detours({ production: true }))) {
      assert.equal(await readsKey(options), false, detour);
    }
    for (const [detour, options] of Object.entries(await detours({}))) {
      assert.equal(await readsKey(options), true, detour);
    }
    const both = [
      { name: 'live', endpoints: [first], production: true },
      { name: 'other', endpoints: [second] },
    ];
    assert.equal(await readsKey([await settings(both, { other: true }), '-c', 'other']), true);
    assert.equal(await readsKey([await settings(both, { cluster: true }), '--endpoints', first]), false);
  });

  it('serves agents what the settings allow, and not what the environment names', async () => {
    const onlyLab = await settings([{ name: 'lab', endpoints: lab.endpoints }], { '*': false, lab: true });
    const listed = await withMcpServer([onlyLab], ask => ask('connections'), { ETCDCTL_ENDPOINTS: first });
    assert.deepEqual(listed.match(/^\w+(?=\tcluster)/gm), ['lab']);
    assert.equal(await readsKey([onlyLab, '--endpoints', first]), false);
    const get = { connection: 'cluster', what: 'get', key: '/key' };
    const asRoot = { ETCDCTL_USER: 'root:root' };
    assert.match(await withMcpServer([`--endpoints=${first}`], ask => ask('read', get), asRoot), /before/);
    assert.match(
      await withMcpServer([onlyLab, `--endpoints=${lab.endpoints}`], ask => ask('connections')),
      /^cluster\t/m,
    );
  });
});
