import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { latin1FromBytes } from '#core/base/bytes';
import { leaseEntry } from '#core/snapshot/internal/writing/writeSnapshot';
import { runCommandLine } from '#test/support/commandLine';
import { withRestored } from '#test/support/etcd/deadMember';
import { etcdVersionUnderTest, startEtcd } from '#test/support/etcd/index';
import { type RunningEtcd, restoreSnapshot } from '#test/support/etcd/startEtcd';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { GatewayClient, password } from '#test/support/rebuilds/gatewayClient';
import { judgeRebuilds } from '#test/support/rebuilds/judgeRebuilds';
import { recordCluster } from '#test/support/rebuilds/recordCluster';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

type Work = (client: GatewayClient) => Promise<unknown>;

const key = btoa('/app/object');
const other = btoa('/other');
const alarm = (client: GatewayClient, action: string, memberID: number) =>
  client.send('maintenance/alarm', { action, memberID, alarm: 'NOSPACE' });

/** Gives the lease 1 a key that the user `app` may not write. */
const leaseOfOthers: Work = async client => {
  await client.send('lease/grant', { ID: 1, TTL: 600 });
  await client.send('kv/put', { key: btoa('/private'), lease: 1 });
  await client.send('auth/role/add', { name: 'app' });
  await client.send('auth/role/grant', { name: 'app', perm: { permType: 'READWRITE', key } });
  for (const name of ['root', 'app']) {
    await client.send('auth/user/add', { name, password });
    await client.send('auth/user/grant', { user: name, role: name });
  }
  await client.send('auth/enable', {});
  client.logOut();
};

const refusals: Readonly<Record<string, Work>> = {
  'a put while the alarm of a second member remains': async client => {
    await alarm(client, 'ACTIVATE', 1);
    await alarm(client, 'ACTIVATE', 2);
    await alarm(client, 'DEACTIVATE', 1);
    assert.ok((await client.send('kv/put', { key })).code);
    await alarm(client, 'DEACTIVATE', 2);
  },
  'a grant during an alarm, and a put with its lease': async client => {
    await alarm(client, 'ACTIVATE', 1);
    await client.send('lease/grant', { ID: 1, TTL: 500 });
    await alarm(client, 'DEACTIVATE', 1);
    assert.ok((await client.send('kv/put', { key, lease: 1 })).code);
    await client.send('lease/grant', { ID: 1, TTL: 600 });
  },
  'a put with the lease of a forbidden key': async client => {
    await leaseOfOthers(client);
    assert.ok((await client.send('kv/put', { key, lease: 1 }, 'app')).code);
  },
  'the revocation of such a lease': async client => {
    await leaseOfOthers(client);
    assert.ok((await client.send('lease/revoke', { ID: 1 }, 'app')).code);
  },
};

/**
 * Updates a key as Kubernetes does.
 * @param offset By how much the revisions of the client differ from the real ones.
 */
async function update(client: GatewayClient, offset = 0): Promise<void> {
  await client.send('kv/put', { key });
  for (let count = 0; count < 20; count++) {
    const { kvs } = await client.send('kv/range', { key });
    const revision = Number((kvs as { mod_revision: string }[])[0]?.mod_revision) + offset;
    await client.send('kv/put', { key: other });
    const compare = [{ key, target: 'MOD', mod_revision: revision }];
    await client.send('kv/txn', { compare, success: [{ request_put: { key, value: btoa(String(count)) } }] });
  }
}

describe('the certainty of a rebuild @newEtcd @slow', function () {
  this.timeout(180_000);
  let folder: string;
  before(function () {
    if (etcdVersionUnderTest() === '3.4') {
      skip(this, 'etcd 3.4 neither reports whether authentication is on nor raises revisions');
    }
  });
  beforeEach(() => {
    folder = temporaryFolder();
  });

  const rebuildWithout = async (lost: 'snap' | 'wal', work: Work) => {
    const dataDirectory = await mkdtemp(join(folder, 'data-'));
    const etcd = await startEtcd({ dataDirectory });
    const client = new GatewayClient(etcd.endpoints[0] ?? '');
    const state = await work(client)
      .then(() => client.readState())
      .finally(() => etcd.stop());
    await rm(join(dataDirectory, 'member', lost), { recursive: true });
    const path = `${dataDirectory}.db`;
    return { path, state, ...(await runCommandLine(['snapshot', 'rebuild', path, `--from=${dataDirectory}`])) };
  };

  for (const [name, refuse] of Object.entries(refusals)) {
    it(`holds after etcd has refused ${name}`, async () => {
      const { path, state, code, stdout } = await rebuildWithout('snap', client =>
        refuse(client).then(() => update(client)),
      );
      assert.equal(code, 0, stdout);
      assert.deepEqual(
        await withRestored(path, ({ endpoints }) => new GatewayClient(endpoints[0] ?? '').readState()),
        state,
      );
    });
  }

  it('ends where clients name revisions that the replay does not have', async () => {
    const { code, stdout } = await rebuildWithout('snap', client => update(client, 1));
    assert.match(stdout, /Nothing confirms the writes after revision 2/);
    assert.equal(code, 1);
  });

  it('needs a later comparison for an outcome that the log does not decide', async () => {
    const work: Work = async client => {
      const corrupt = { memberID: 1, alarm: 'CORRUPT' };
      await alarm(client, 'ACTIVATE', 1);
      await client.send('maintenance/alarm', { action: 'ACTIVATE', ...corrupt });
      await client.send('kv/put', { key: btoa('/refused') });
      await client.send('maintenance/alarm', { action: 'DEACTIVATE', ...corrupt });
      await alarm(client, 'DEACTIVATE', 1);
      await client.send('kv/put', { key: other });
    };
    assert.match((await rebuildWithout('snap', work)).stdout, /Nothing confirms the writes after revision 1/);
    assert.equal((await rebuildWithout('snap', client => work(client).then(() => update(client)))).code, 0);
  });

  it('is missing without the log, and without any key', async () => {
    const withoutLog = await rebuildWithout('wal', update);
    assert.match(withoutLog.stdout, /▲ Writes after revision 42 can be lost[\s\S]*No write-ahead log/);
    const empty = await rebuildWithout('snap', async () => {});
    assert.match(empty.stdout, /✕ The result has no keys/);
    assert.deepEqual([withoutLog.code, empty.code], [1, 1]);
  });

  it('distinguishes the backups from before and after a restore', async () => {
    const save = (etcd: RunningEtcd, name: string) => etcd.etcdctl(['snapshot', 'save', join(folder, name)]);
    const rebuild = async (...names: readonly string[]) => {
      const { code, stdout, stderr } = await runCommandLine(
        ['snapshot', 'rebuild', ...names.map(name => `--from=${name}`)],
        {},
        folder,
      );
      return `${code} ${stdout}${stderr}`;
    };
    await withEtcd({}, async ({ etcd }) => {
      await etcd.etcdctl(['role', 'add', 'revoked']);
      await etcd.etcdctl(['put', 'a', 'first']);
      await save(etcd, 'origin.db');
      await etcd.etcdctl(['put', 'b', 'discarded']);
      await save(etcd, 'abandoned.db');
    });
    const dataDirectory = await restoreSnapshot(join(folder, 'origin.db'), { into: folder });
    await withEtcd({ dataDirectory }, async ({ etcd }) => {
      await etcd.etcdctl(['role', 'delete', 'revoked']);
      await save(etcd, 'unwritten.db');
      await etcd.kill();
      assert.match(await rebuild(dataDirectory, 'abandoned.db'), /^2 /);
      await etcd.restart();
      await etcd.etcdctl(['put', 'a', 'second']);
      await save(etcd, 'later.db');
      await etcd.etcdctl(['put', 'a', 'third']);
    });
    assert.doesNotMatch(await rebuild('origin.db', 'unwritten.db'), /^0 /);
    await rm(join(dataDirectory, 'member/snap/db'));
    assert.match(await rebuild(dataDirectory, 'later.db', 'origin.db'), /revision 4, all certain/);
  });

  it('takes the TTL of the log if the database has a changed one, and says so', async () => {
    const dataDirectory = join(folder, 'data');
    const path = join(folder, 'rebuilt.db');
    await withEtcd({ dataDirectory }, async ({ etcd }) => {
      await leaseOfOthers(new GatewayClient(etcd.endpoints[0] ?? ''));
    });
    const database = join(dataDirectory, 'member/snap/db');
    const record = (timeToLive: bigint) => latin1FromBytes(leaseEntry(1n, timeToLive).value);
    await writeFile(database, (await readFile(database, 'latin1')).replaceAll(record(600n), record(601n)), 'latin1');
    const { stdout } = await runCommandLine(['snapshot', 'rebuild', path, `--from=${dataDirectory}`]);
    assert.match(stdout, /▲ Leases can be missing, or have a different TTL/);
    assert.ok((await readFile(path, 'latin1')).includes(record(600n)));
  });

  it('is not doubted for a client that names a revision from before a restore', async () => {
    const backup = join(folder, 'backup.db');
    await withEtcd({}, async ({ etcd }) => {
      await etcd.etcdctl(['put', atob(key), 'a']);
      await etcd.etcdctl(['snapshot', 'save', backup]);
    });
    const dataDirectory = await restoreSnapshot(backup, { into: folder });
    await withEtcd({ dataDirectory }, async ({ etcd }) => {
      await etcd.etcdctl(['put', atob(other), 'b']);
      await etcd.etcdctl(['snapshot', 'save', backup]);
      const compare = [{ key, target: 'MOD', mod_revision: 50 }];
      await new GatewayClient(etcd.endpoints[0] ?? '').send('kv/txn', { compare, success: [{ request_put: { key } }] });
    });
    await rm(join(dataDirectory, 'member/snap/db'));
    assert.match(
      (await runCommandLine(['snapshot', 'rebuild', `--from=${dataDirectory}`, `--from=${backup}`])).stdout,
      /all certain/,
    );
  });

  // Three members, and a restore with raised revisions. `npm run bench -- rebuilds` has all other kinds.
  for (const seed of [1, 2]) {
    it(`is never claimed wrongly in ten rebuilds of the random workload ${seed}`, async () => {
      const results = await judgeRebuilds(await recordCluster(folder, seed, etcdVersionUnderTest()));
      assert.deepEqual(
        results.filter(({ wrongParts }) => wrongParts.length > 0),
        [],
      );
      assert.deepEqual(
        results.filter(({ damage, certainKeys }) => damage === 'intact' && certainKeys === 0),
        [],
      );
    });
  }
});
