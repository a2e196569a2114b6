/** Installs the files of `npm run release` as their users do. */

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { chmod, cp, mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Database } from 'node-sqlite3-wasm';
import { parse } from 'yaml';
import { minKeysOfThread } from '#core/inspection/valueMapper';
import { guardScript } from '#sources/tunnels/helperScripts';
import { type Environment, ended, plainEnvironment } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/startEtcd';
import { assertIncludes } from '#test/support/eventually';
import { fillLargeCluster } from '#test/support/largeCluster';
import { withMcpServer } from '#test/support/mcpClient';
import { orSkip } from '#test/support/reach/debianPrograms';
import { startKubeApi } from '#test/support/reach/kubeApi';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { troubleSample } from '#test/support/troubleCases';

const release = join(repositoryRoot, 'dist/release');
const nodeVersions = ['20.11.0', '26.15.1'];
const execute = promisify(execFile);

type Program = readonly [string, ...string[]];

describe('the files of a release', () => {
  let folder: string;
  let etcd: RunningEtcd;
  /** It has enough keys for a thread. */
  let large: RunningEtcd;
  const read = (name: string) => readFile(join(release, name), 'utf8');
  const run = ([program, ...first]: Program, line: string, environment?: Environment) =>
    ended(spawn(program, [...first, ...line.split(' ')], { cwd: folder, env: plainEnvironment(environment) }));

  before(async function () {
    if (process.platform !== 'linux') {
      skip(this, 'the executables of a local release are for Linux');
    }
    folder = temporaryFolder();
    await execute('tar', ['-xzf', join(release, `etcdscope-linux-${process.arch}.tar.gz`)], { cwd: folder });
    await cp(troubleSample, join(folder, 'logs.tgz'));
    await cp(join(repositoryRoot, 'test/fixtures/incidents/bad-rollout.tar.gz'), join(folder, 'member.tgz'));
    await mkdir(join(folder, 'tmp'));
    const kine = new Database(join(folder, 'state.db'));
    kine.exec(`CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name INTEGER, created INTEGER, deleted INTEGER,
      create_revision INTEGER, prev_revision INTEGER, lease INTEGER, value BLOB, old_value BLOB);
      INSERT INTO kine VALUES (2, '/app/mode', 1, 0, 0, 0, 0, CAST('from kine' AS BLOB), NULL)`);
    kine.close();
    etcd = await startEtcd();
    await etcd.etcdctl(['put', '/app/long', 'needle '.repeat(10_000)]);
    await etcd.etcdctl(['snapshot', 'save', join(folder, 'backup.db')]);
    large = await startEtcd();
    await fillLargeCluster(large.endpoints[0] ?? '', minKeysOfThread, false);
    await execute('chmod', ['-R', 'a+rX', folder]);
    await chmod(join(folder, 'tmp'), 0o1777);
  });
  after(async () => {
    await etcd?.stop();
    await large?.stop();
    if (folder) {
    }
  });

  /** Together, these use all kinds of thread, WebAssembly and `proto/`. */
  async function assertWorks(program: Program, name: string): Promise<void> {
    const cluster = `--endpoints=${etcd.endpoints}`;
    for (const [line, expected] of [
      [`health ${cluster}`, /passed/],
      [`access add-user ${name} --certificate-only --yes ${cluster}`, new RegExp(`^Added the user '${name}'`)],
      [`search needle --in values -o name ${cluster}`, /^\/app\/long\n$/],
      [`leftovers --endpoints=${large.endpoints}`, /10,000 keys/],
      ['diagnose logs.tgz', /cp-2 was removed from the cluster/],
      [`snapshot rebuild tmp/${name}.db --from member.tgz`, /revision/],
      [`get ns/kube-system --snapshot tmp/${name}.db`, /^kind: Namespace$/m],
      ['get /app/mode --snapshot state.db', /^from kine/],
      [`sample tmp/${name}`, /^Wrote the sample/],
      [`get deploy/web -n shop --snapshot tmp/${name}/backup.db`, /^kind: Deployment$/m],
    ] as const) {
      const { stdout, stderr } = await run(program, line);
      // A change of access prints what it means there.
      assert.ok(stderr === '' || line.startsWith('access'), `${line}: ${stderr}`);
      assert.match(stdout, expected);
    }
    assert.match(
      await withMcpServer(
        [cluster],
        ask => ask('read', { connection: 'cluster', what: 'list', prefix: '/app/' }),
        {},
        program,
      ),
      /long/,
    );
  }

  it('have checksums, and manifests that agree with them', async () => {
    const { stdout } = await execute('sha256sum', ['--check', 'SHA256SUMS'], { cwd: release });
    assert.equal(stdout.match(/: OK$/gm)?.length, (await readdir(release)).length - 1);
    const { platforms, version } = parse(await read('krew.yaml')).spec;
    assert.equal(platforms.length, 2);
    for (const { uri, sha256 } of platforms) {
      assertIncludes(await read('SHA256SUMS'), `${sha256}  ${uri.split('/').at(-1)}`);
    }
    assert.equal(`v${JSON.parse(await read('server.json')).packages[0].version}`, version);
    assert.match(await read('sbom.cdx.json'), /pkg:npm\/%40bufbuild\/protobuf@.*pkg:npm\/etcd3@.*pkg:generic\/node@/s);
  });

  it('run with only the C libraries, as a user without a home', async function () {
    if (process.getuid?.() !== 0) {
      skip(this, 'chroot requires root');
    }
    for (const library of (await execute('ldd', [join(folder, 'etcdscope')])).stdout.match(/\/\S+/g) ?? []) {
      await cp(library, join(folder, library), { dereference: true });
    }
    const program = ['chroot', '--userspec=65534:65534', folder, '/etcdscope'] as const;
    await assertWorks(program, 'bare');
    const readOnly = { TMPDIR: '/lib', HOME: '/lib' };
    assert.match((await run(program, 'list /app/ --snapshot backup.db', readOnly)).stdout, /long/);
    assert.match((await run(program, 'wal member.tgz', readOnly)).stderr, /Set TMPDIR/);
  });

  it('run the helper scripts of tunnels, but no code from their environment', async () => {
    const program = join(folder, 'etcdscope');
    const marker = `console.log('MARK'+'ER')`;
    const asNode = { ELECTRON_RUN_AS_NODE: '1' };
    await writeFile(join(folder, 'marker.cjs'), marker);
    const preloaded = await run([program], 'get /app/mode --snapshot state.db', {
      NODE_OPTIONS: '--require ./marker.cjs',
    });
    assert.match(preloaded.stdout, /^from kine\s*$/);
    assert.doesNotMatch((await run([program], `-e ${marker}`, asNode)).stdout, /MARKER/);
    const guard = spawn(program, ['-e', guardScript], { env: asNode });
    guard.stdin.end();
    assert.equal((await ended(guard)).code, 0);
  });

  it('run as a plugin of kubectl, with its context', async function () {
    const api = await orSkip(this, startKubeApi());
    try {
      const spec = { containers: [{ name: 'etcd', image: 'etcd' }] };
      const metadata = { name: 'etcd-0', namespace: 'db', labels: { app: 'etcd' } };
      api.objects.push({
        kind: 'Pod',
        metadata,
        spec,
        status: { phase: 'Running', podIP: '10.0.0.1' },
        localPort: etcd.members[0]?.port,
      });
      await symlink('etcdscope', join(folder, 'kubectl-etcdscope'));
      const { PATH, KUBECONFIG } = api.environment;
      const kubectl = (line: string) =>
        run(['kubectl'], `${line} --kubeconfig ${KUBECONFIG}`, { PATH: `${folder}:${PATH}`, HOME: folder });
      assert.match((await kubectl('etcdscope get --help')).stdout, /^Usage: kubectl etcdscope get/);
      await kubectl('config unset current-context');
      assert.match((await kubectl('etcdscope list')).stderr, /no current context/);
      assert.equal((await kubectl('etcdscope list --recursive --context lab')).stdout, '/app/long\n');
      await kubectl('config use-context lab');
      assert.equal((await kubectl('etcdscope list --recursive')).stdout, '/app/long\n');
    } finally {
      await api.stop();
    }
  });

  for (const version of nodeVersions) {
    it(`install with npm into an empty folder, and run on Node.js ${version}`, async () => {
      const archive = (await readdir(release)).find(name => name.endsWith('.tgz')) ?? '';
      const prefix = join(folder, version);
      const runtime = `node-linux-${process.arch}`;
      const options = ['--prefix', prefix, '--ignore-scripts', '--prefer-offline', '--no-audit'];
      await execute('npm', ['install', ...options, join(release, archive), `${runtime}@${version}`]);
      const installed = join(prefix, 'node_modules');
      await assertWorks([join(installed, runtime, 'bin/node'), join(installed, '.bin/etcdscope')], `node-${version}`);
    });
  }
});
