/** What real programs other than Kubernetes have left in etcd. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bytesFromText, emptyBytes, textFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { openFileSource } from '#sources/openFileSource';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd, withEtcd } from '#test/support/etcd/index';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the keys of other programs @slow', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let folder: string;

  const fileOf = (name: string) => join(repositoryRoot, `test/fixtures/programs/${name}.db.gz`);
  const run = (...words: string[]) => runCommandLine([...words, `--endpoints=${etcd.endpoints}`]);
  const output = (...words: string[]) => run(...words).then(({ stdout, stderr }) => stdout + stderr);
  const stored = async (key: string) => textFromBytes((await store.get(bytesFromText(key)))?.value ?? emptyBytes);

  before(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    for (const name of ['coredns', 'dex', 'seaweedfs', 'traefik', 'vault']) {
      const file = await openFileSource(fileOf(name));
      const { keyValues } = await file.reader.range(prefixRange(emptyBytes)).finally(file.close);
      await Promise.all(keyValues.map(({ key, value }) => store.put(key, value)));
    }
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  it('refuse a value in a format that neither they nor their neighbors have', async () => {
    const record = '/skydns/test/example/web/x9';
    for (const [key, value, reason] of [
      [record, '{"host":"192.0.2.1",}', /not valid JSON, but those of the neighboring keys are/],
      [record, '{"host":["192.0.2.1"]}', /'host' has the type array. So far, it has had the type string/],
      ['traefik/http/routers/new/priority', '20\n', /ends with a line break/],
    ] as const) {
      assert.match(await output('put', key, value, '--yes'), reason);
      assert.equal(await stored(key), '');
    }
    assert.equal((await run('put', record, '{"host":"192.0.2.1","ttl":60}', '--yes')).code, 0);
    assert.equal((await run('put', record, '{"host":"192.0.2.1","ttl":"60"}', '--yes')).code, 2);
    assert.equal((await run('put', record, '{"host":"192.0.2.1","ttl":"60"}', '--yes', '--skip-validation')).code, 0);
  });

  it('keep their format through get, an edit and put', async () => {
    const file = join(folder, 'value');
    for (const key of ['dex/client/shop', 'traefik/http/routers/shop/rule']) {
      const before = (await stored(key)) ?? '';
      assert.match(before, /shop/);
      await writeFile(file, (await run('get', key)).stdout.replace('shop', 'mall'));
      assert.match(await output('put', key, '--file', file, '--yes'), /line break at the end is not written/);
      assert.equal(await stored(key), before.replace('shop', 'mall'));
    }
    const atFault = ['get', 'traefik/http/routers/shop/priority', '--at=20', `--snapshot=${fileOf('traefik')}`];
    assert.match((await runCommandLine(atFault)).stderr, /ends with a line break/);
  });

  it('show who holds a lock and who waits', async () => {
    const { stdout } = await runCommandLine(['locks', `--snapshot=${fileOf('locks')}`]);
    assert.match(stdout, /\/election\/scheduler +node-\w +is the leader.*\n.*node-\w +position 1 in the queue/);
    const [, lease = ''] = (await etcd.etcdctl(['lease', 'grant', '600'])).split(' ');
    await etcd.etcdctl(['put', '/service/db/leader', 'pg2', `--lease=${lease}`]);
    assert.match(await output('locks', '/service/'), /pg2 +is the leader +\w+ +\d+.* min/);
  });

  it('show no credential in a lock, and that a lock waits for one below it', async () => {
    for (const [name, value] of [
      ['/jobs/a', 'postgres://app:madeup123@db'],
      ['/jobs', 'second'],
    ] as const) {
      const lease = await store.leases.grant(600);
      await store.put(bytesFromText(`${name}/${lease.toString(16)}`), bytesFromText(value), { lease });
    }
    const json = await output('locks', '/jobs', '-o', 'json');
    assert.doesNotMatch(json, /madeup123/);
    const { lock, position } = JSON.parse(json).clients.find(({ name }: { name: string }) => name === 'second');
    assert.deepEqual([lock, position], ['/jobs', 1]);
  });

  it('are named by an import that changes their format', async () => {
    const file = join(folder, 'import.jsonl');
    const records = ['2', '"2"'].map((ttl, index) => ({ key: `imported/${index}`, value: `{"ttl":${ttl}}` }));
    await Promise.all(records.map(({ key }) => etcd.etcdctl(['put', key, '{"ttl":1}'])));
    await writeFile(file, records.map(each => JSON.stringify(each)).join('\n'));
    assert.match(await output('import', file, '--dry-run'), /⚠ 'imported\/1': 'ttl' has the type string/);
  });

  it('are compared with their neighbors by an import of new keys', async () => {
    const file = join(folder, 'new.jsonl');
    const records = ['2', '"2"'].map((ttl, index) => ({ key: `routes/new${index}`, value: `{"ttl":${ttl}}` }));
    await etcd.etcdctl(['put', 'routes/old', '{"ttl":1}']);
    await writeFile(file, records.map(each => JSON.stringify(each)).join('\n'));
    assert.match(await output('import', file, '--dry-run'), /⚠ 'routes\/new1': 'ttl' has the type string/);
  });

  it('are not said to have no neighbors if the user may not read those', () =>
    withEtcd({ auth: { rootPassword: 'root-password' } }, async started => {
      for (const words of [
        ['put', 'routes/old', '{"ttl":1}'],
        ['user', 'add', 'app:password'],
        ['role', 'add', 'app'],
        ['role', 'grant-permission', 'app', 'readwrite', 'routes/new'],
        ['user', 'grant-role', 'app', 'app'],
      ]) {
        await started.etcd.etcdctl(words);
      }
      const connection = [`--endpoints=${started.etcd.endpoints}`, '--user=app:password'];
      const { stdout, stderr } = await runCommandLine(['put', 'routes/new', '{"ttl":"2"}', '--dry-run', ...connection]);
      assert.match(stdout + stderr, /not compared with that of the neighboring keys/);
    }));

  it('can be separated by a zero byte', async () => {
    assert.match(await output('search', 'docs/a.txt'), /docs\\x00a.txt/);
    assert.match(await output('list', 'seaweedfs./', '--delimiter=/ \\x00'), /^seaweedfs.\/docs\\x00$/m);
    for (const words of [['list'], ['delete', '--prefix', '--dry-run']]) {
      assert.match(
        await output(...words, 'seaweedfs./docs/'),
        /Not included: \d keys with the prefix 'seaweedfs.\/docs\\x00'/,
      );
    }
  });

  it('are searched inside base64, and not called plaintext', async () => {
    assert.match(await output('search', 'madeup-github', '--in=values'), /dex\/connector\/github/);
    assert.doesNotMatch(await output('get', '/vault/core/keyring', '-o', 'table'), /Encrypted at rest/);
    assert.match(await output('delete', '/vault/core/keyring', '--dry-run'), /suggest encryption keys/);
  });
});
