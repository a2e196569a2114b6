import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { closeSync, existsSync, openSync } from 'node:fs';
import { cp, readFile, truncate, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import {
  type Environment,
  ended,
  runCommandLine,
  startCommandLine,
  startWithFileLimit,
} from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { storedKeys } from '#test/support/kubernetesA';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';

describe('an exported file', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let folder: string;
  let variables: Environment;
  const path = (name: string) => join(folder, name);
  const run = (...args: readonly string[]) => runCommandLine(args, variables, folder);
  const put = (key: string, value: string | Uint8Array) => store.put(bytesFromText(key), Buffer.from(value));
  const listKeys = async () => (await etcd.etcdctl(['get', '', '--prefix', '--keys-only'])).split('\n').filter(Boolean);
  const exportLines = async (prefix: string) => (await run('export', prefix)).stdout.split(/(?<=\n)/);
  const keys = ['/app/a', '/app/b', '/app/c', '/app/d'];

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    variables = { ETCDCTL_ENDPOINTS: etcd.endpoints.join() };
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });
  beforeEach(async () => {
    folder = temporaryFolder();
    await store.deletePrefix(emptyBytes);
    for (const key of keys) {
      await put(key, 'on');
    }
  });

  it('has marks on its first and last record, and no controls that a terminal obeys', async () => {
    await put('/app/b', '\u009b\u202e');
    assert.deepEqual(await exportLines('/app/'), [
      '{"key":"/app/a","value":"on","exportVersion":2,"exportedPrefix":"/app/"}\n',
      '{"key":"/app/b","value":"\\u009b\\u202e"}\n',
      '{"key":"/app/c","value":"on"}\n',
      '{"key":"/app/d","value":"on","exportedKeys":4}\n',
    ]);
    assert.deepEqual(await exportLines('/app/a'), [
      '{"key":"/app/a","value":"on","exportVersion":2,"exportedPrefix":"/app/a","exportedKeys":1}\n',
    ]);
  });

  it('is refused by import and diff if lines are missing, unless --partial is given', async () => {
    const [a, b, c, d] = await exportLines('/app/');
    for (const [lines, reason, imported] of [
      [[a, b], /but not its end/, ['/app/a', '/app/b']],
      [[c, d], /but not its beginning/, ['/app/c', '/app/d']],
      [[a, c, d], /only 3 of the 4 keys/, ['/app/a', '/app/c', '/app/d']],
    ] as const) {
      await store.deletePrefix(emptyBytes);
      await writeFile(path('part.jsonl'), lines.join(''));
      for (const { code, stderr } of [await run('import', 'part.jsonl', '--yes'), await run('diff', 'part.jsonl')]) {
        assert.match(stderr, reason);
        assert.match(`${code} ${stderr}`, /^2 .*--partial/);
      }
      assert.deepEqual(await listKeys(), []);
      assert.equal((await run('import', 'part.jsonl', '--partial', '--yes')).code, 0);
      assert.deepEqual(await listKeys(), imported);
      assert.equal((await run('diff', 'part.jsonl', '--partial')).code, 0);
    }
  });

  it('is refused from a pipe that ends early', async () => {
    const lines = await exportLines('/app/');
    await store.deletePrefix(emptyBytes);
    const importPiped = async (text: string) => {
      const child = startCommandLine(['import', '-', '--yes'], variables);
      child.stdin.end(text);
      return [(await ended(child)).code, await listKeys()];
    };
    assert.deepEqual(await importPiped(lines.slice(0, -1).join('')), [2, []]);
    assert.deepEqual(await importPiped(lines.join('')), [0, keys]);
  });

  it('of version 1 is imported with every byte', async () => {
    await store.deletePrefix(emptyBytes);
    const file = join(repositoryRoot, 'test/fixtures/exports/version-1.jsonl');
    assert.equal((await run('import', file, '--new-leases', '--yes')).code, 0);
    const { kvs } = JSON.parse(await etcd.etcdctl(['get', '', '--prefix', '-w', 'json']));
    const values = ['up', Uint8Array.of(255, 0), 'leader', 'right\u202eleft'];
    assert.deepEqual(
      kvs.map(({ value, lease }: { value: string; lease?: number }) => [value, lease !== undefined]),
      values.map(value => [Buffer.from(value).toString('base64'), value === 'leader']),
    );
    await cp(file, path('nightly.jsonl'));
    assert.equal((await run('export', '--out', 'nightly.jsonl')).code, 0);
  });

  it('is compared with its whole prefix, unless its keys were renamed', async () => {
    await put('/svc/a/1', 'on');
    await run('export', '/svc/', '--out', 'svc.jsonl');
    const text = await readFile(path('svc.jsonl'), 'utf8');
    await put('/svc/b/1', 'new');
    const { code, stdout } = await run('diff', 'svc.jsonl', '-o', 'json');
    assert.deepEqual([code, JSON.parse(stdout).keys.map(({ key }: { key: string }) => key)], [1, ['/svc/b/1']]);
    await put('/copy/a/1', 'on');
    await writeFile(path('copy.jsonl'), text.replace('"/svc/', '"/copy/'));
    assert.equal((await run('diff', 'copy.jsonl')).code, 0);
  });

  it('stays as it is if the next export finds nothing, fails, or is of a different kind', async () => {
    const object = storedKeys().find(({ key }) => Buffer.from(key).toString().startsWith('/registry/configmaps/shop/'));
    assert.ok(object);
    await store.put(object.key, object.value);
    await run('export', '--out', 'keys.jsonl');
    await run('manifests', '--out', 'objects.yaml');
    await run('snapshot', 'save', 'a.db');
    await writeFile(path('a.db.gz'), gzipSync(await readFile(path('a.db'))));
    await writeFile(path('corrupted.db'), (await readFile(path('a.db'))).fill(0, 0, 8192));
    await writeFile(path('notes.yaml'), 'kind: ConfigMap\n');
    const assertKept = async (file: string, expected: RegExp, ...args: readonly string[]) => {
      const before = await readFile(path(file));
      const { code, stderr } = await run(...args, file);
      assert.match(`${code} ${stderr}`, expected);
      assert.ok(before.equals(await readFile(path(file))), args.join(' '));
    };
    await assertKept(
      'keys.jsonl',
      /^1 There are no keys to export.*No key matches '\/ap\/'/,
      'export',
      '/ap/',
      '--out',
    );
    await assertKept('keys.jsonl', /^2 [^{]*revision/, 'export', '--at', '99999999', '--out');
    await assertKept('keys.jsonl', /^2 .*is an export of keys in JSON Lines/, 'export', '-o', 'yaml', '--out');
    await assertKept('keys.jsonl', /^2 .*is an export of keys/, 'snapshot', 'save', '--overwrite');
    await assertKept('objects.yaml', /^2 .*is an export of manifests/, 'export', '-o', 'yaml', '--out');
    await assertKept('notes.yaml', /^2 .*is a different kind of file/, 'manifests', '--out');
    await assertKept('a.db.gz', /^2 .*is a snapshot/, 'get', '/app/a', '-o', 'raw', '--out');
    await assertKept('corrupted.db', /^2 .*is a different kind of file/, 'list', '--out');
    await store.deletePrefix(emptyBytes);
    await assertKept('keys.jsonl', /^1 There are no keys to export/, 'export', '--out');
    await assertKept('objects.yaml', /^1 There are no Kubernetes objects/, 'manifests', '--out');
    assert.deepEqual([(await run('export', '--out', 'new.jsonl')).stdout, existsSync(path('new.jsonl'))], ['', false]);
  });

  it('is replaced by an incomplete export only if it lacks the same', async () => {
    const exportTo = (file: string) => run('export', '-o', 'script', '--out', file);
    await exportTo('whole.sh');
    const whole = await readFile(path('whole.sh'), 'utf8');
    await put('/app/zero\0byte', 'on');
    const { code, stderr } = await exportTo('whole.sh');
    assert.match(`${code} ${stderr}`, /^2 .*this export is incomplete.*zero bytes/s);
    assert.equal(await readFile(path('whole.sh'), 'utf8'), whole);
    assert.equal((await exportTo('part.sh')).code, 1);
    await put('/app/later', 'on');
    assert.equal((await exportTo('part.sh')).code, 1);
    assert.match(await readFile(path('part.sh'), 'utf8'), /\/app\/later/);
  });

  it('does not lack an encrypted Secret if it has no Secrets anyway', async () => {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'shop' } };
    const encrypted = `k8s:enc:aescbc:v1:one:${'x'.repeat(48)}`;
    const exportAll = (...options: string[]) => run('manifests', '/registry/', '--out', 'all.yaml', ...options);
    await put('/registry/configmaps/shop/a', JSON.stringify(object));
    assert.equal((await exportAll()).code, 0);
    await put('/registry/secrets/shop/a', encrypted);
    const { code, stderr } = await exportAll();
    assert.match(`${code} ${stderr}`, /^0 Not included: Secrets \(1\)/);
    assert.equal((await exportAll('--include-secrets')).code, 1);
    await put('/registry/configmaps/shop/b', encrypted);
    assert.equal((await exportAll()).code, 1);
  });

  it('writes no key if it is a script that is cut off', async function () {
    skipOnWindows(this, 'Windows has no bash');
    const script = (await run('export', '-o', 'script')).stdout;
    await store.deletePrefix(emptyBytes);
    const env = { ...variables, PATH: `${dirname(etcd.binaries.etcdctl)}:${process.env.PATH}` };
    for (const end of [script.indexOf('set -euo'), script.indexOf("'/app/c'"), script.lastIndexOf('printf'), -2]) {
      await writeFile(path('cut.sh'), script.slice(0, end));
      await assert.rejects(promisify(execFile)('bash', [path('cut.sh')], { env }), /unexpected end of file/);
    }
    assert.deepEqual(await listKeys(), []);
  });

  it('is an error with its own code if the disk fills during the last write', async function () {
    skipOnWindows(this, 'Windows has no limit on the size of a file');
    await put('/app/large', 'a'.repeat(300 * 1024));
    await put('/app/last', 'a'.repeat(20 * 1024));
    const output = openSync(path('redirected'), 'w');
    const limited = startWithFileLimit(310, output, variables, folder);
    try {
      const redirected = await limited.run(['export']);
      assert.deepEqual(redirected, { code: 2, stderr: 'The output cannot be written (EFBIG).\n' });
      const { code, stderr } = await limited.run(['export', '-o', 'jsonl', '--out', 'keys.jsonl']);
      assert.deepEqual([code, JSON.parse(stderr).error.code], [2, 'file.unwritable']);
    } finally {
      limited.close();
      closeSync(output);
    }
  });

  it('is refused by its size, with the limit and a way out', async () => {
    // The files are sparse. If their zero bytes were read, the refusal would be that they are not text.
    for (const [start, mebibytes, refusal] of [
      ['{"header":{},"kvs":[', 257, /the limit is 256 MiB.*An export in JSON Lines can have any size/],
      ['/a: 1\n', 9, /larger than 8 MiB.*Convert it to JSON/],
    ] as const) {
      await writeFile(path('large'), start.repeat(1000));
      await truncate(path('large'), mebibytes * 1024 ** 2);
      assert.match((await run('import', './large')).stderr, refusal);
      assert.match((await run('diff', './large')).stderr, refusal);
    }
    await truncate(path('large'), 100 * 1024 ** 2);
    for (const command of ['put /a --file', 'delete --keys-from', 'decode', 'list --encryption-configuration']) {
      const { stderr } = await run(...command.split(' '), 'large');
      assert.match(stderr, /large is too large: the limit is [\d.]+ MiB\. \w/, command);
    }
  });
});

describe('the report or the list of an earlier run', () => {
  it('does not outlast a cluster that cannot be read', async () => {
    const folder = temporaryFolder();
    const afterFailure = async (old: string, ...args: readonly string[]) => {
      await writeFile(join(folder, 'out'), old);
      assert.equal((await runCommandLine([...args, '--snapshot', 'missing.db', '--out', 'out'], {}, folder)).code, 2);
      return readFile(join(folder, 'out'), 'utf8').catch(() => 'deleted');
    };
    assert.match(await afterFailure('old', 'audit', '-o', 'junit'), /failures="1".*missing\.db does not exist/s);
    assert.match(JSON.parse(await afterFailure('old', 'space', '-o', 'json')).error.message, /does not exist/);
    assert.equal(await afterFailure('/app/a\n', 'list'), 'deleted');
    assert.equal(await afterFailure('NAME   READY\nweb    1/1\n', 'get', 'pods'), 'deleted');
    assert.equal(await afterFailure('port: 80\n', 'get', '/app/config'), 'port: 80\n');
    assert.equal(await afterFailure('old', 'list', '--dry-run'), 'old');
  });
});
