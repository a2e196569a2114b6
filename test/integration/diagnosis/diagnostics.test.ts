import assert from 'node:assert/strict';
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { gatherDiagnostics } from '#sources/diagnostics/index';
import { runProbe } from '#sources/nodes/runProbe';
import { ended, runCommandLine, startCommandLine } from '#test/support/commandLine';
import { freePorts, startEtcd } from '#test/support/etcd/index';
import { withEtcd } from '#test/support/etcd/withEtcd';
import { withMcpServer } from '#test/support/mcpClient';
import { orSkip } from '#test/support/reach/debianPrograms';
import { startKubeApi } from '#test/support/reach/kubeApi';
import { startSshServer } from '#test/support/reach/sshServer';
import { placeTroubledNode } from '#test/support/reach/troubledNode';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { filesOfCase, troubleSample } from '#test/support/troubleCases';
import { zipOf } from '#test/support/zipOf';

describe('the diagnostic data of a diagnosis', function () {
  this.timeout(120_000);
  let folder: string;
  let log: string;
  const removed = /cp-2 was removed from the cluster/;

  before(async () => {
    folder = temporaryFolder();
    log = (await filesOfCase('case-32'))['cp-2/2.log'] ?? '';
  });

  it('can be an archive, a pipe, or a file that is compressed or in UTF-16', async () => {
    const files = {
      'a.gz': gzipSync(log),
      'a.zip': zipOf('logs/etcd.log', Buffer.from(log)),
      'a.txt': Buffer.from(`\uFEFF${log}`, 'utf16le'),
    };
    for (const [name, content] of Object.entries(files)) {
      await writeFile(join(folder, name), content);
    }
    const piped = startCommandLine(['diagnose', '-']);
    piped.stdin.end(log);
    const paths = [troubleSample, ...Object.keys(files).map(name => join(folder, name))];
    for (const { code, stdout } of await Promise.all([
      ended(piped),
      ...paths.map(path => runCommandLine(['diagnose', path])),
    ])) {
      assert.equal(code, 1);
      assert.match(stdout, removed);
    }
  });

  it('does not take the name of a pipe for that of a member', async () => {
    const piped = startCommandLine(['diagnose', '-']);
    piped.stdin.end(
      '    Command:\n      etcd\n      --data-dir=/var/lib/etcd\n      --listen-client-urls=https://127.0.0.1:2379\n    Last State: Terminated\n      Reason: OOMKilled\n',
    );
    const { stdout } = await ended(piped);
    assert.match(stdout, /etcd is killed for lack of memory/);
    assert.doesNotMatch(stdout, /On stdin/);
  });

  it('is read as far as an archive goes, and what is not used is listed', async () => {
    const archive = await readFile(troubleSample);
    await writeFile(join(folder, 'cut.tar.gz'), archive.subarray(0, -3000));
    await writeFile(join(folder, 'notes.md'), 'permission denied\n');
    const { stdout } = await runCommandLine(['diagnose', join(folder, 'cut.tar.gz'), join(folder, 'notes.md')]);
    assert.match(stdout, /was removed.*Not Used.*cannot be read completely.*notes\.md has nothing about etcd/s);
    for (const [name, message] of [
      ['notes.md', /nothing to diagnose/],
      ['typo', /does not exist/],
    ] as const) {
      const { code, stderr } = await runCommandLine(['diagnose', join(folder, name)]);
      assert.deepEqual([code, message.test(stderr)], [2, true]);
    }
  });

  it('does not include what a link leads to outside of the folder', async () => {
    await mkdir(join(folder, 'bundle'));
    await writeFile(join(folder, 'outside.txt'), log);
    await symlink(join(folder, 'outside.txt'), join(folder, 'bundle/etcd.log'));
    assert.match(
      (await runCommandLine(['diagnose', join(folder, 'bundle')])).stderr,
      /is a link that leaves the folder/,
    );
  });

  it('is available to an agent only if its server was started with it', async () => {
    const input = { connection: 'files', what: 'diagnose' };
    assert.match(await withMcpServer([troubleSample], ask => ask('check', input)), removed);
    assert.match(
      await withMcpServer([], ask => ask('check', { ...input, paths: [troubleSample] })),
      /started without files/,
    );
  });

  it('includes what an endpoint says without credentials', async () => {
    const etcd = await startEtcd({ tls: 'mutual' });
    try {
      const diagnose = async (...args: readonly string[]) =>
        JSON.parse((await runCommandLine(['diagnose', ...args, '-o', 'json'])).stdout);
      assert.deepEqual((await diagnose(`--endpoints=${etcd.endpoints}`)).causes, []);
      assert.equal((await diagnose(`--endpoints=${etcd.endpoints}`, '--now=2099-01-01')).causes[0].id, 'cert-expired');
      const [, port] = await freePorts(3);
      const { symptoms, verdict } = await diagnose(`--endpoints=127.0.0.1:${port}`);
      assert.deepEqual([symptoms[0].id, verdict.level], ['member-down', 'bad']);
    } finally {
      await etcd.stop();
    }
  });

  it('leaves a node without passwords and keys, in whatever file they are', async function () {
    if (process.platform !== 'linux') {
      skip(this, 'the probe is for Linux');
    }
    const root = join(folder, 'node');
    const files = {
      'etc/etcd/etcd-key.der': 'madeup',
      'etc/etcd/etcd-root.password': 'madeup',
      'etc/etcd/etcd.env':
        'ETCD_NAME=m1\nETCDCTL_USER=root:madeup\nETCD_ROOT_PW="a madeup"\n# madeup\nETCD_LISTEN_PEER_URLS=http://a:madeup@b:1',
      'etc/etcd/etcd.yml': 'data-dir: /srv/etcd # madeup\ndiscovery: https://example/madeup\nauth-token: madeup',
      'etc/kubernetes/manifests/other.yaml': 'kind: Pod\nname: madeup',
      'etc/kubernetes/manifests/etcd.yaml': [
        'kind: Pod',
        'command: ["etcd", "--listen-client-urls=http://a:1", "--discovery-password", "madeup"]',
        'env:\n- name: ANY\n  value: madeup',
        'script: |\n  echo madeup | etcdctl --user root:madeup',
      ].join('\n'),
      'var/log/etcd.log': [
        '{"environment-variable":"ETCD_ROOT_PASSWORD=a\\"madeup"}\n{"args":["--discovery-password","madeup"]}',
        'dial postgres://k3s:a@madeup/madeup@db',
        JSON.stringify('parse "postgres://k3s:madeup": invalid port ":madeup" after host'),
      ].join('\n'),
    };
    for (const [path, content] of Object.entries(files)) {
      await mkdir(dirname(join(root, path)), { recursive: true });
      await writeFile(join(root, path), content);
    }
    const sent = JSON.stringify(
      await runProbe(undefined, 'logs', { root, programs: {}, signal: new AbortController().signal }),
    );
    assert.match(sent, /--listen-client-urls=http:\/\/a:1.*ETCD_NAME=m1.*data-dir: \/srv\/etcd.*ETCD_ROOT_PASSWORD/);
    assert.match(sent, /postgres:\S+ invalid port \S+ after host/);
    assert.doesNotMatch(sent, /madeup/);
  });

  it('counts for less than what a member answers now', () =>
    withEtcd({}, async ({ etcd }) => {
      await etcd.etcdctl(['put', 'a', 'b']);
      const file = join(folder, 'client.log');
      await writeFile(file, 'Error: etcdserver: mvcc: database space exceeded');
      assert.match((await runCommandLine(['diagnose', file])).stdout, /✕ The database has reached its quota/);
      const { stdout } = await runCommandLine(['diagnose', file, `--endpoints=${etcd.endpoints}`]);
      assert.match(stdout, /✓ No fault found.*the members no longer have/s);
      etcd.members[0]?.pause();
      const frozen = await runCommandLine(['diagnose', `--endpoints=${etcd.endpoints}`]);
      etcd.members[0]?.resume();
      assert.match(`${frozen.code} ${frozen.stdout}`, /^1 .*✕ \S+ does not answer on its client port/s);
    }));

  it('is fetched through a real sshd, without private keys @slow', async function () {
    const ssh = await orSkip(this, startSshServer());
    try {
      await placeTroubledNode(ssh);
      const { code, stdout } = await runCommandLine(['diagnose', '--ssh', 'node', '--ssh', 'closed'], {
        PATH: ssh.environment.PATH ?? '',
      });
      assert.equal(code, 1);
      assert.match(stdout, /was removed.*node\/var\/log\/pods\/\S+\/2\.log:57.*closed cannot be read/s);
      let fetched = '';
      const options = { signal: new AbortController().signal, programs: { environment: ssh.environment } };
      for await (const file of gatherDiagnostics({ hosts: ['node'] }, options)) {
        for await (const chunk of file.kind === 'text' ? file.content : []) {
          fetched += Buffer.from(chunk).toString();
        }
      }
      assert.deepEqual(
        ['BEGIN CERTIFICATE', 'kind: Pod', 'PRIVATE KEY'].map(text => fetched.includes(text)),
        [true, true, false],
      );
    } finally {
      await ssh.stop();
    }
  });

  it('shows that etcd is not running on a host, if all processes are visible @slow', async function () {
    const ssh = await orSkip(this, startSshServer());
    const diagnoseWith = async (path: string, content: string) => {
      await mkdir(dirname(join(ssh.root, path)), { recursive: true });
      await writeFile(join(ssh.root, path), content);
      const { code, stdout } = await runCommandLine(['diagnose', '--ssh', 'node'], {
        PATH: ssh.environment.PATH ?? '',
      });
      return `${code} ${stdout}`;
    };
    try {
      const manifest = (await filesOfCase('case-32'))['cp-2/etcd.yaml'] ?? '';
      assert.match(await diagnoseWith('etc/kubernetes/manifests/etcd.yaml', manifest), /it is unknown whether/);
      assert.match(await diagnoseWith('proc/1/comm', 'systemd\n'), /^1 .*✕ etcd is not running on cp-2/s);
      assert.match(await diagnoseWith('proc/70/comm', 'etcd\n'), /running, no answer/);
      assert.match(await diagnoseWith('proc/70/comm', 'etcdctl\n'), /is not running/);
      assert.match(await diagnoseWith('proc/1/net/tcp', '0: 0100007F:094B 00000000:0000 0A\n'), /running, no answer/);
    } finally {
      await ssh.stop();
    }
  });

  it('is fetched with a real kubectl, also from a stopped container @slow', async function () {
    const api = await orSkip(this, startKubeApi());
    try {
      const metadata = { name: 'etcd-cp-2', namespace: 'kube-system' };
      const previousLog = log.replaceAll(' stderr F ', ' ');
      api.objects.push({ kind: 'Pod', metadata, spec: { containers: [{ name: 'etcd' }] }, previousLog });
      const { PATH = '', KUBECONFIG = '' } = api.environment;
      const { stdout } = await runCommandLine(['diagnose', '--kube-context', 'lab'], {
        PATH,
        KUBECONFIG,
        HOME: folder,
      });
      assert.match(stdout, /was removed.*etcd-cp-2\/previous\.log:57/s);
    } finally {
      await api.stop();
    }
  });
});
