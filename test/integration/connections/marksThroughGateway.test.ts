import assert from 'node:assert/strict';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { clusterIdPaths } from '#sources/protection/clusterIds';
import { decideProtection } from '#sources/protection/decideProtection';
import { type Environment, runCommandLine, runInTerminal } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { type RunningProxy, startProxy } from '#test/support/etcd/startProxy';
import { withMcpServer } from '#test/support/mcpClient';
import { plantRecords } from '#test/support/stateFolder';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('a mark, through a gateway or a proxy', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let lab: RunningEtcd;
  let gateway: RunningProxy;
  let proxy: RunningProxy;
  let member: string;
  /** In hexadecimal, as etcdctl reports it. */
  let clusterId: string;
  let settings: string;
  let count = 0;

  before(async () => {
    [etcd, lab] = await Promise.all([startEtcd(), startEtcd()]);
    [gateway, proxy] = await Promise.all([startProxy(etcd, 'gateway'), startProxy(etcd, 'grpc-proxy')]);
    [member = ''] = etcd.endpoints;
    const fields = await etcd.etcdctl(['get', '/none', '-w', 'fields']);
    clusterId = BigInt(/"ClusterID" : (\d+)/.exec(fields)?.[1] ?? assert.fail(fields)).toString(16);
    settings = join(temporaryFolder(), 'settings.json');
  });
  after(async () => {
    await Promise.all([gateway?.stop(), proxy?.stop()]);
    await Promise.all([etcd?.stop(), lab?.stop()]);
  });

  const save = (endpoint: string, fields: object = { readOnly: true }) =>
    writeFile(
      settings,
      JSON.stringify({ 'etcdscope.connections': [{ name: 'live', endpoints: [endpoint], ...fields }] }),
    );
  const run = (args: readonly string[], environment?: Environment) =>
    runCommandLine([...args, `--settings=${settings}`], environment);
  const open = (environment?: Environment) => run(['list', '-c', 'live'], environment);
  const recordOf = (endpoint: string) => clusterIdPaths({ endpoints: [endpoint] })[0] ?? assert.fail();

  /** Writes a new key, and lets etcdctl say whether it has arrived. */
  async function put(endpoint: string, options: readonly string[] = [], environment?: Environment) {
    const key = `/key/${count++}`;
    const ended = await run(['put', key, '1', '--yes', `--endpoints=${endpoint}`, ...options], environment);
    const judge = lab.endpoints.includes(endpoint) ? lab : etcd;
    return { ...ended, isWritten: (await judge.etcdctl(['get', key])) !== '' };
  }

  async function assertAsksForName(endpoint: string, environment?: Environment): Promise<void> {
    const { code, stderr, isWritten } = await put(endpoint, [], environment);
    assert.deepEqual([code, isWritten], [2, false], stderr);
    assert.match(stderr, /same ID as 'live'.*--confirm=live$/ms);
  }

  for (const mark of ['readOnly', 'production']) {
    it(`requires the name of a connection with ${mark} that was never opened, and then writes @slow`, async () => {
      for (const [marked, used] of [
        [gateway.endpoint, member],
        [proxy.endpoint, member],
        [member, proxy.endpoint],
        [gateway.endpoint, proxy.endpoint],
        [proxy.endpoint, gateway.endpoint],
      ] as const) {
        await save(marked, { [mark]: true });
        await assertAsksForName(used, { XDG_STATE_HOME: temporaryFolder() });
        assert.equal((await put(used, ['--confirm=live'])).isWritten, true);
      }
    });
  }

  it('refuses a write through a gateway whose member list has the read-only address', async () => {
    await save(member);
    const { stderr, isWritten } = await put(gateway.endpoint, ['--confirm=live']);
    assert.match(stderr, /'live' .*is read-only/);
    assert.equal(isWritten, false);
  });

  it('applies if it was set after the last use, and the gateway is down', async () => {
    const stopped = await startProxy(etcd, 'gateway');
    await save(stopped.endpoint, {});
    await open().finally(() => stopped.stop());
    assert.deepEqual(JSON.parse(await readFile(recordOf(stopped.endpoint), 'utf8')), { version: 1, clusterId });
    await save(stopped.endpoint);
    await assertAsksForName(member);
    await save(stopped.endpoint, { readOnly: true, tls: { caFile: 'invalid.crt' } });
    await assertAsksForName(member);
  });

  it('ends with the mark, stays with the address, and leaves other clusters alone', async () => {
    const assertWrites = async (endpoint: string) => {
      const { stderr, isWritten } = await put(endpoint);
      assert.deepEqual([stderr, isWritten], ['', true]);
    };
    await save(gateway.endpoint);
    await open();
    await assertWrites(lab.endpoints.join());
    await save(gateway.endpoint, {});
    await assertWrites(member);
    await save(lab.endpoints.join());
    await assertWrites(member);
  });

  it('says so if the ID is unknown, because asking would require a password', async () => {
    await save(gateway.endpoint, { readOnly: true, username: 'root' });
    const { stderr, isWritten } = await put(member);
    assert.match(stderr, /cluster ID of 'live' is unknown/);
    assert.equal(isWritten, true);
  });

  it('is not satisfied by the prefix that a script confirms anyway', async () => {
    await save(gateway.endpoint);
    await etcd.etcdctl(['put', '/old/a', '1']);
    const remove = (text: string) =>
      run(['del', '/old/', '--prefix', '--yes', `--confirm=${text}`, `--endpoints=${member}`]);
    assert.match((await remove('/old/')).stderr, /--confirm=live:\/old\/$/m);
    assert.notEqual(await etcd.etcdctl(['get', '/old/a']), '');
    await remove('live:/old/');
    assert.equal(await etcd.etcdctl(['get', '/old/a']), '');
  });

  it('has the name typed in a terminal @slow', async () => {
    await save(gateway.endpoint);
    const args = ['put', '/typed', '1', `--endpoints=${member}`, `--settings=${settings}`];
    assert.match((await runInTerminal(args, 'y')).stdout, /SAME CLUSTER ID AS 'live'.*Nothing was changed/s);
    assert.equal(await etcd.etcdctl(['get', '/typed']), '');
    assert.equal((await runInTerminal(args, 'live')).code, 0);
  });

  it('never matches the ID 0', async () => {
    plantRecords([recordOf(proxy.endpoint)], { version: 1, clusterId: '0' });
    const marked = { id: 'live', name: 'live', endpoints: [proxy.endpoint], readOnly: true };
    const given = { id: 'lab', name: 'lab', endpoints: lab.endpoints };
    const listMembers = async () => [{ name: 'lab', clientUrls: lab.endpoints, peerUrls: [] }];
    assert.equal((await decideProtection(given, [marked], { clusterId: 0n, listMembers })).state, 'unmarked');
  });

  it('replaces a corrupted record, and keeps what a later release has written @slow', async () => {
    const path = recordOf(gateway.endpoint);
    const stored = async () => JSON.parse(await readFile(path, 'utf8'));
    await save(gateway.endpoint);
    for (const content of ['', '{"version":1,"clus', '[]', '{"version":1,"clusterId":7}']) {
      plantRecords([path], content);
      await assertAsksForName(member);
      assert.deepEqual(await stored(), { version: 1, clusterId });
    }
    plantRecords([path], { version: 1, clusterId: 'abc', seenAt: 5 });
    await open();
    assert.deepEqual(await stored(), { version: 1, clusterId, seenAt: 5 });
    plantRecords([path], { version: 2, ids: ['abc'] });
    await open();
    await assertAsksForName(member);
    assert.deepEqual(await stored(), { version: 2, ids: ['abc'] });
  });

  it('loses no ID if several processes write at once @slow', async () => {
    const endpoints = [gateway.endpoint, proxy.endpoint, member];
    const connections = endpoints.map((endpoint, index) => ({ name: `c${index}`, endpoints: [endpoint] }));
    await writeFile(settings, JSON.stringify({ 'etcdscope.connections': connections }));
    await Promise.all([...connections, ...connections].map(({ name }) => run(['list', '-c', name])));
    for (const endpoint of endpoints) {
      assert.equal(JSON.parse(await readFile(recordOf(endpoint), 'utf8')).clusterId, clusterId);
    }
    assert.equal((await readdir(dirname(recordOf(member)))).length, endpoints.length);
  });

  it('applies although the home folder cannot be written', async () => {
    // Not even root can create a folder inside of a file.
    const environment = { HOME: settings, USERPROFILE: settings, XDG_STATE_HOME: '' };
    await save(gateway.endpoint);
    const { code, stderr } = await open(environment);
    assert.equal(code, 0);
    assert.match(stderr, /could not be saved/);
    await assertAsksForName(member, environment);
  });

  it('keeps agents out of production, and lets them prepare a change that requires the name', async () => {
    await etcd.etcdctl(['put', '/agent', '1']);
    await save(gateway.endpoint, { production: true });
    await withMcpServer([`--settings=${settings}`, `--endpoints=${member}`], async ask => {
      const input = { connection: 'cluster', key: '/agent' };
      assert.match(await ask('read', { ...input, what: 'get' }), /^ERROR .*ID of a cluster that agents may not use/);
      await save(gateway.endpoint);
      assert.match(await ask('prepare_change', { ...input, what: 'delete' }), /SAME CLUSTER ID AS 'live'/);
    });
  });
});
