import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, openSync } from 'node:fs';
import { cp, lstat, mkdir, readdir, readFile, rename, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  commandLinePath,
  type Environment,
  ended,
  plainEnvironment,
  runCommandLine,
  startCommandLine,
} from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { withMcpServer } from '#test/support/mcpClient';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';

describe('the files of the command line', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let folder: string;
  let variables: Environment;
  const path = (name: string) => join(folder, name);
  const run = (...args: readonly string[]) => runCommandLine(args, variables);
  const count = async (prefix: string) => JSON.parse((await run('list', prefix, '-o', 'json')).stdout).count;

  before(async () => {
    folder = temporaryFolder();
    etcd = await startEtcd();
    variables = { ETCDCTL_ENDPOINTS: etcd.endpoints.join(), HOME: folder, USERPROFILE: folder, TMPDIR: folder };
    await etcd.etcdctl(['put', '/key', 'first']);
    await etcd.etcdctl(['snapshot', 'save', path('a.db')]);
  });
  after(async () => {
    await etcd?.stop();
  });

  it('replace no link, no pipe and no input', async function () {
    skipOnWindows(this, 'Windows has no named pipes in folders');
    await symlink(path('a.db'), path('link'));
    await symlink(folder, path('same'));
    execFileSync('mkfifo', [path('pipe')]);
    await mkdir(path('member/snap'), { recursive: true });
    await symlink(path('member/snap'), path('deep'));
    await Promise.all(['member/snap/db', 'keys.yaml'].map(name => writeFile(path(name), 'kept')));
    const entry = { name: 'lab', endpoints: etcd.endpoints, encryptionConfigurationFile: '~/keys.yaml' };
    await writeFile(path('settings.json'), JSON.stringify({ 'etcdscope.connections': [entry] }));
    execFileSync('tar', [
      '-xzf',
      join(repositoryRoot, 'test/fixtures/programs/kine-0.17-running.tar.gz'),
      '-C',
      folder,
    ]);
    await cp(join(repositoryRoot, 'test/fixtures/incidents/direct-writes.audit.log.gz'), path('audit.gz'));
    const before = await readFile(path('a.db'));
    for (const [refusal, ...args] of [
      [/is a link, a device/, 'export', '--out', path('link')],
      [/is a link, a device/, 'export', '--out', path('pipe')],
      [/is a link, a device/, 'snapshot', 'save', path('pipe'), '--overwrite'],
      [/itself uses/, 'list', '--snapshot', path('a.db'), '--out', path('same/a.db')],
      [/itself uses/, 'diff', path('link'), '--out', path('a.db')],
      [/itself uses/, 'snapshot', 'status', path('a.db'), '--out', path('a.db')],
      [/itself uses/, 'snapshot', 'save', path('b.db'), '--out', path('b.db')],
      [/itself uses/, 'list', '--snapshot', path('a.db'), '--out', `${path('deep')}/../a.db`],
      [/itself uses/, 'get', '/key', '-c', 'lab', '--settings', path('settings.json'), '--out', path('keys.yaml')],
      [/different kind of file/, 'list', '--snapshot', path('kine.db'), '--out', path('kine.db-wal')],
      [/itself uses/, 'snapshot', 'rebuild', path('kine.db-wal'), '--overwrite', '--from', path('kine.db')],
      [/itself uses/, 'changes', '--audit-log', path('audit.gz'), '--out', path('audit.gz')],
      [/itself uses/, 'deleted', '--audit-log', path('audit.gz'), '--out', path('audit.gz')],
      [/a file of an etcd member/, 'export', '--out', path('deep/db')],
    ] as const) {
      const { code, stderr } = await run(...args);
      assert.equal(code, 2, args.join(' '));
      assert.match(stderr, refusal);
    }
    assert.ok((await lstat(path('link'))).isSymbolicLink() && (await lstat(path('pipe'))).isFIFO());
    assert.ok(before.equals(await readFile(path('a.db'))) && !existsSync(path('b.db')));
  });

  it('keep credentials and copies of keys if a command fails, finds nothing, or prints something else @slow', async () => {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'shop' } };
    await etcd.etcdctl(['put', '/registry/configmaps/shop/a', JSON.stringify(object)]);
    const kept = {
      'sa.key': '-----BEGIN RSA PRIVATE KEY-----\nAAAA\n-----END RSA PRIVATE KEY-----\n',
      'encryption.yaml': '# Keys\n\napiVersion: apiserver.config.k8s.io/v1\r\nkind: EncryptionConfiguration\r\n',
      kubeconfig: 'apiVersion: v1\nclusters: []\nkind: Config\n',
      token: 'K10abc::server:def\n',
      'etcdctl.json': await etcd.etcdctl(['get', '/key', '-w', 'json']),
    };
    const commands = [
      ['list', '/key'],
      ['list', '/typo/', '-o', 'name'],
      ['list', '--at', '999999', '-o', 'name'],
      ['get', '/key'],
      ['get', 'cm', '-n', 'shop', '-o', 'yaml'],
    ];
    for (const [name, content] of Object.entries(kept)) {
      await writeFile(path(name), content);
      for (const args of commands) {
        assert.equal((await run(...args, '--out', path(name))).code, 2, `${name} ${args}`);
        assert.equal(await readFile(path(name), 'utf8'), content, `${name} ${args}`);
      }
    }
    const copies = [
      ['shop', 'shopp', 'get', 'cm', '-o', 'yaml', '-n'],
      ['shop', 'shopp', 'get', 'cm', '-o', 'json', '-n'],
      ['/k', '/typo', 'get', '--prefix', '-w', 'json'],
      ['/k', '/typo', 'get', '--prefix'],
    ];
    for (const [index, [right = '', mistyped = '', ...args]] of copies.entries()) {
      const file = path(`copy-${index}`);
      for (const _ of ['create', 'replace']) {
        assert.equal((await run(...args, right, '--out', file)).code, 0, `${args}`);
      }
      const before = await readFile(file, 'utf8');
      assert.equal((await run(...args, mistyped, '--out', file)).code, 2, `${args}`);
      assert.equal(await readFile(file, 'utf8'), before, `${args}`);
    }
  });

  it('are named if a failed list deletes them', async () => {
    await writeFile(path('names.txt'), '/old\n');
    const { stderr } = await run('list', '--at', '999999', '-o', 'name', '--out', path('names.txt'));
    assert.match(stderr, /Deleted the earlier .*names\.txt/);
    assert.ok(!existsSync(path('names.txt')));
  });

  it('need their original names to be a write-ahead log', async () => {
    const original = join(etcd.members[0]?.dataDirectory ?? '', 'member/wal/0000000000000000-0000000000000000.wal');
    await cp(original, path('renamed/other.wal'));
    assert.match((await run('wal', '--wal', path('renamed/other.wal'))).stderr, /original\s+names/);
  });

  it('are removed after a run was killed', async () => {
    const parts = async () => (await readdir(folder)).filter(name => name.endsWith('.part'));
    const child = startCommandLine(['watch', '-o', 'jsonl', '--out', path('events.jsonl')], variables);
    await eventually('an incomplete file', async () => assert.equal((await parts()).length, 1));
    child.kill('SIGKILL');
    await once(child, 'close');
    assert.match((await run('get', '/key')).stderr, /interrupted while it wrote .*events\.jsonl/);
    assert.deepEqual(await parts(), []);
    assert.equal((await run('get', '/key')).stderr, '');
  });

  it('tell the next run that an import was killed, and that it can be repeated @slow', async () => {
    const lines = Array.from({ length: 20_000 }, (_, index) => JSON.stringify({ key: `/many/${index}`, value: 'a' }));
    await writeFile(path('many.jsonl'), lines.join('\n'));
    const child = startCommandLine(['import', path('many.jsonl'), '--yes'], variables);
    const notes = path('.cache/etcdscope/changes');
    while (child.exitCode === null && !(await etcd.etcdctl(['get', '/many/0'])).includes('/many/0')) {
      // The first transaction has not arrived yet.
    }
    child.kill('SIGKILL');
    await once(child, 'close');
    const { code, stderr } = await run('import', path('many.jsonl'), '--yes');
    assert.match(stderr, /Importing keys was interrupted.+Changed: .+repeat its command\. That is safe/);
    assert.deepEqual([code, await count('/many/'), await readdir(notes)], [0, 20_000, []]);
  });

  it('say what was changed if the output cannot be written', async function () {
    if (!existsSync('/dev/full')) {
      skip(this, 'this system has no /dev/full');
    }
    const toFullDisk = async (...args: readonly string[]) => {
      const child = spawn(process.execPath, [commandLinePath, ...args], {
        env: plainEnvironment(variables),
        stdio: ['ignore', openSync('/dev/full', 'w'), 'pipe'],
      });
      const [stderr, [code]] = await Promise.all([child.stderr?.toArray(), once(child, 'close')]);
      return [code, String(stderr), await count('/full')];
    };
    await etcd.etcdctl(['put', '/full', '1']);
    // This format prints the plan first.
    assert.match(
      (await toFullDisk('delete', '/full', '--yes', '-o', 'markdown')).join(),
      /^2,Nothing was changed.*,1$/s,
    );
    assert.match((await toFullDisk('delete', '/full', '--yes')).join(), /^0,Deleted '\/full'.*,0$/s);
    await etcd.etcdctl(['put', '/full', '1']);
    assert.match((await toFullDisk('delete', '/full', '--yes', '-o', 'json')).join(), /^0,Deleted '\/full'.*,0$/s);
  });

  it('are opened again by a running MCP server if they are replaced', async () => {
    await etcd.etcdctl(['snapshot', 'save', path('nightly.db')]);
    await withMcpServer(['--snapshot', path('nightly.db')], async ask => {
      const get = () => ask('read', { connection: 'nightly-db', what: 'get', key: '/key' });
      assert.match(await get(), /first/);
      await etcd.etcdctl(['put', '/key', 'second']);
      await etcd.etcdctl(['snapshot', 'save', path('next.db')]);
      await rename(path('next.db'), path('nightly.db'));
      assert.match(await get(), /second/);
    });
  });

  it('include the input of the MCP server, which says why a huge message ends it', async () => {
    const child = startCommandLine(['mcp', '--snapshot', path('a.db')]);
    child.stdin.on('error', () => undefined);
    child.stdin.write(' '.repeat(20_000_000));
    const { code, stderr } = await ended(child);
    assert.deepEqual(
      [code, stderr],
      [2, 'The server has stopped, because its client sent a message that is too large.\n'],
    );
  });
});
