import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, readdir, stat, symlink, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { type EtcdscopeError, isEtcdscopeError, isOutage } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { parseEndpoints } from '#core/etcd/endpoint';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { openEtcd } from '#core/etcd/openEtcd';
import { watchKeys } from '#core/etcd/watchKeys';
import { writerKey } from '#core/etcd/writerKey';
import { collectMembers } from '#core/health/collectMembers';
import { listLevel } from '#core/keyspace/listLevel';
import { allDistributions } from '#core/nodes/distributions';
import { saveSnapshot } from '#core/operations/saveSnapshot';
import { openClusterSource } from '#sources/openCluster';
import { createOpenConnection } from '#sources/openConnection';
import type { SshQuestion } from '#sources/tunnels/askpass';
import { fetchLog } from '#sources/tunnels/fetchLog';
import { connectionThroughSsh } from '#sources/tunnels/foundConnection';
import { findOnHost, readOnHost } from '#sources/tunnels/nodeFinder';
import type { RemoteCredentials } from '#sources/tunnels/openRemote';
import { sshForwarder } from '#sources/tunnels/ssh';
import type { ProgramTools } from '#sources/tunnels/tunnelPrograms';
import { Tunnels } from '#sources/tunnels/tunnels';
import { type Environment, runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually, retryWhile } from '#test/support/eventually';
import { orSkip, runningProcesses } from '#test/support/reach/debianPrograms';
import {
  behindSsh,
  hiddenHost,
  placeCertificates,
  placeDataDirectory,
  type SshServer,
  signalProcess,
  sshPassphrase,
  startApiServerLookalike,
  startSshServer,
} from '#test/support/reach/sshServer';
import { temporaryFolder } from '#test/support/temporaryFolder';

const { signal } = new AbortController();
const patient = { timeoutMilliseconds: 30_000 };
const key = bytesFromText('/app/a');

describe('a cluster behind ssh', function () {
  this.timeout(180_000);
  let sshd: SshServer;
  let etcd: RunningEtcd;
  let programs: ProgramTools;
  let endpoints: readonly string[];
  let files: Awaited<ReturnType<typeof placeCertificates>>;
  let configuration: ConnectionConfiguration;
  const closers: { close(): void }[] = [];

  before(async function () {
    sshd = await orSkip(this, startSshServer());
    etcd = await startEtcd({ members: 3, ...behindSsh });
    programs = { environment: sshd.environment };
    endpoints = etcd.endpoints.map(url => behindSsh.advertise({ url }));
    files = await placeCertificates(join(sshd.home, 'pki'), etcd);
    configuration = { id: 'lab', name: 'lab', endpoints: endpoints.slice(0, 1), ssh: 'node', tls: files };
  });
  afterEach(async () => {
    for (const each of closers.splice(0)) {
      each.close();
    }
    await eventually('ssh to end', () => assert.deepEqual(sshd?.clients() ?? [], []));
  });
  after(async () => {
    await etcd?.stop();
    await sshd?.stop();
  });

  const tls = () => ({ ca: etcd.certificates?.ca, ...etcd.certificates?.client });
  const closing = <T extends { close(): void }>(opened: T) => {
    closers.push(opened);
    return opened;
  };
  const open = async (fields: Partial<ConnectionConfiguration>, tools: ProgramTools = {}) =>
    closing(await openClusterSource({ ...configuration, ...fields }, {}, { programs: { ...programs, ...tools } }));
  const openWith = async (transport: Tunnels, more: Partial<Parameters<typeof openEtcd>[0]> = {}) =>
    closing(await openEtcd({ endpoints, tls: tls(), transport: closing(transport), ...more }));
  const failureOf = (opening: Promise<unknown>) =>
    opening.then(
      () => assert.fail('it succeeded'),
      ({ code, facts }: EtcdscopeError) => `${code} ${facts.reason ?? ''}`.trim(),
    );
  const reachedBy = async (store: EtcdReader) => {
    const { members } = await collectMembers(store, { deadlineMilliseconds: 30_000 });
    return members.toSorted((a, b) => a.name.localeCompare(b.name));
  };

  it('is reached by the command line, with --ssh and as a connection of VS Code', async () => {
    const settings = join(sshd.home, 'settings.json');
    await writeFile(settings, JSON.stringify({ 'etcdscope.connections': [{ ...configuration, production: true }] }));
    const flags = [
      '--ssh',
      'node',
      '--endpoints',
      endpoints[0] ?? '',
      '--cacert',
      files.caFile,
      '--cert',
      files.certificateFile,
      '--key',
      files.keyFile,
    ];
    const run = (...args: string[]) =>
      runCommandLine([...args, '--settings', settings], sshd.environment as Environment);
    assert.match((await run('members', '-c', 'lab')).stdout, /All 3 voting members reachable/);
    // The log is offered only if a part of the history is gone.
    const { store } = await open({});
    const { revision } = await store[writerKey].put(bytesFromText('/compacted'), key);
    assert.equal((await run('compact', String(revision), '-c', 'lab', '--yes', '--confirm=lab')).code, 0);
    assert.match(
      (await run('changes', '--since=1h', '-c', 'lab')).stdout,
      / \(umask 077; set -C; ssh ssh:\/\/node .* > member.tgz\); etcdscope changes --wal member.tgz/,
    );
    assert.match((await run('put', '/from-a-terminal', 'a', '--yes', ...flags)).stderr, /--yes --confirm=lab$/m);
  });

  it('hands over the write-ahead log of its member, completely or not at all', async () => {
    const archive = join(sshd.home, 'member.tgz');
    assert.equal(
      await failureOf(fetchLog('node', archive, programs, signal)),
      'connection.tunnelRefused noDataDirectory',
    );
    assert.equal(existsSync(archive), false);
    const { store } = await open({});
    await store[writerKey].put(key, bytesFromText('old'));
    await store[writerKey].put(key, bytesFromText('new'));
    await store[writerKey].put(bytesFromText('/last'), key);
    await placeDataDirectory(sshd, etcd);
    await fetchLog('node', archive, programs, signal);
    assert.equal((await stat(archive)).mode & 0o077, 0);
    assert.match((await runCommandLine(['changes', '--wal', archive])).stdout, /\/app\/a: old → new/);
  });

  it('is browsed, edited, saved and defragmented through a jump host, with a tunnel for each member', async () => {
    const { store } = await open({ ssh: 'behind' });
    await store[writerKey].put(key, key);
    assert.equal((await listLevel(store, bytesFromText('/app/'))).children.length, 1);
    const members = await reachedBy(store);
    assert.deepEqual(
      members.map(({ endpoint, metrics }) => [endpoint, metrics.problem]),
      endpoints.map(endpoint => [endpoint, undefined]),
    );
    for (const [index, endpoint] of endpoints.entries()) {
      await store[writerKey].maintenance.defragment(endpoint, patient);
      await saveSnapshot(store, join(sshd.home, `${index}.db`), { member: endpoint });
      assert.equal((await store.memberAccess.certificate(endpoint, patient))?.subject, 'elsewhere');
      assert.equal(await store.memberAccess.acceptsNoCertificate(endpoint, patient), false);
    }
    assert.equal(sshd.clients().filter(({ command }) => command.includes(' -L ')).length, 3);
  });

  it('dials nothing from this machine, and compares the certificate with the endpoint', async () => {
    // These addresses lead to etcd from here as well, if anything dials them.
    const [local = ''] = etcd.endpoints;
    const { store } = await open({ endpoints: [local], tls: { ...files, serverName: hiddenHost } });
    const other = etcd.endpoints[1] ?? '';
    await store.memberAccess.status(other, patient);
    assert.ok(sshd.clients().some(({ command }) => command.includes(`[127.0.0.1]:${etcd.members[1]?.port} `)));
    assert.equal(await failureOf(open({ endpoints: [local] })), 'tls.wrongHost');
  });

  it('is reached through an account that can only forward', async () => {
    const store = await retryWhile('the connection through the bastion', isEtcdscopeError, () =>
      openWith(new Tunnels(sshForwarder('bastion', programs))),
    );
    await store[writerKey].put(key, key);
  });

  it('forwards from a port, as on Windows', async () => {
    const store = await openWith(new Tunnels(sshForwarder('node', programs, true)), {
      endpoints: endpoints.slice(0, 1),
    });
    assert.equal((await store.memberAccess.httpGet(endpoints[0] ?? '', '/version', patient)).status, 200);
    assert.match(sshd.clients()[0]?.command ?? '', / -L 127\.0\.0\.1:\d+:/);
  });

  it('loses and doubles none of 10,000 events while ssh is killed and frozen, sshd restarts and a member fails @slow', async () => {
    const direct = closing(await openEtcd({ endpoints: etcd.endpoints, tls: { ...tls(), serverName: hiddenHost } }));
    const transport = new Tunnels(sshForwarder('node', programs));
    const store = await retryWhile('the connection through the tunnel', isEtcdscopeError, () =>
      openEtcd({ endpoints, tls: tls(), transport, timeouts: { connect: 2000, watch: 500 } }),
    );
    closers.push(store, transport);
    const { revision } = await direct.put(key, key);
    const stopping = new AbortController();
    closers.push({ close: () => stopping.abort() });
    const seen: string[] = [];
    let watched = '';
    const options = { prefix: bytesFromText('/events/'), startRevision: revision, signal: stopping.signal };
    const watching = (async () => {
      for await (const update of watchKeys(store, options)) {
        if (update.type === 'put') {
          seen.push(Buffer.from(update.key).toString());
        } else if (update.type === 'live') {
          watched = update.endpoint;
        }
      }
    })().catch(error => assert.equal(error.code, 'cancelled'));
    const signalAll = (name: NodeJS.Signals) => sshd.clients().map(({ pid }) => signalProcess(pid, name));
    const written: string[] = [];
    const write = async () => {
      const names = Array.from({ length: 100 }, (_, index) => `/events/${written.length + index}`);
      written.push(...names);
      // If an attempt succeeded without a response, the next one has a conflict and writes nothing.
      const writes = names.map(name => ({ key: bytesFromText(name), value: key, expectedModRevision: 0n }));
      await retryWhile('the write', isEtcdscopeError, () => direct.writeTogether(writes));
    };
    const faults = [
      () => undefined,
      () => signalAll('SIGKILL'),
      () => signalAll('SIGSTOP'),
      () => sshd.restart(),
      () => etcd.members[endpoints.indexOf(watched)]?.kill(),
    ];
    for (const fault of faults) {
      for (let batch = 0; batch < 20; batch++) {
        await Promise.all([write(), batch === 5 && fault()]);
      }
      await eventually('all events', () =>
        assert.ok(seen.length >= written.length, `${seen.length} of ${written.length}`),
      );
      await retryWhile('a read through the new tunnel', isEtcdscopeError, () => store.get(key));
    }
    stopping.abort();
    await watching;
    assert.equal(written.length, 10_000);
    assert.deepEqual(seen, written);
    await Promise.allSettled(etcd.members.map(member => member.restart()));
    // Frozen processes that no call has needed since.
    signalAll('SIGCONT');
  });

  it('keeps the tunnel to a member that is down, and reports the member', async () => {
    const member = etcd.members[2];
    const endpoint = endpoints[2] ?? '';
    const store = await openWith(new Tunnels(sshForwarder('node', programs)), { timeouts: { connect: 30_000 } });
    await store.memberAccess.status(endpoint, patient);
    const tunnel = () => sshd.clients().find(({ command }) => command.includes(`]:${member?.port} `))?.pid;
    const before = tunnel();
    await member?.kill();
    try {
      const status = () => failureOf(store.memberAccess.status(endpoint, patient));
      await eventually('the member to refuse connections', async () =>
        assert.equal(await status(), 'connection.refused'),
      );
    } finally {
      await member?.restart();
    }
    await store.memberAccess.status(endpoint, patient);
    assert.ok(before !== undefined && tunnel() === before);
  });

  it('asks once for a new host key and a passphrase, again after a wrong one, and not after a refusal @slow', async () => {
    const questions: SshQuestion[] = [];
    const replies = [undefined, 'yes', 'wrong', sshPassphrase];
    const asking = { answers: new Map(), ask: async (question: SshQuestion) => replies[questions.push(question) - 1] };
    assert.equal(await failureOf(open({ ssh: 'asking' }, { asking })), 'cancelled');
    const { store } = await open({ ssh: 'asking' }, { asking });
    assert.equal((await reachedBy(store)).filter(({ endpoint }) => endpoint).length, 3);
    assert.deepEqual(
      questions.map(({ kind }) => kind),
      ['confirmation', 'confirmation', 'secret', 'secret'],
    );
    assert.match(questions[0]?.text ?? '', /SHA256:/);
  });

  it('works with a TMPDIR that is too long for a socket', async () => {
    const { TMPDIR = '' } = process.env;
    const long = join(sshd.home, 'long'.repeat(30));
    await mkdir(long);
    process.env.TMPDIR = long;
    try {
      await open({}, { asking: { answers: new Map(), ask: async () => undefined } });
    } finally {
      process.env.TMPDIR = TMPDIR;
    }
  });

  it('says why ssh failed, and repeats no sign-in that was refused', async () => {
    const asking = { answers: new Map(), ask: async () => undefined };
    const lines: string[] = [];
    const reasonFor = (ssh: string, environment = sshd.environment) =>
      failureOf(open({ ssh, tls: undefined }, { asking, environment, log: line => lines.push(line) }));
    assert.equal(await reasonFor('stranger'), 'connection.tunnelRefused signIn');
    assert.equal(lines.filter(line => line.includes('Permission denied')).length, 1);
    assert.equal(await reasonFor('changed'), 'connection.tunnelRefused hostKeyChanged');
    assert.equal(await reasonFor('closed'), 'connection.tunnelDown unreachable');
    assert.equal(await reasonFor('-V'), 'connection.tunnelRefused badName');
    assert.equal(await reasonFor('node', { PATH: sshd.home }), 'connection.tunnelRefused missing');

    const [endpoint] = parseEndpoints(endpoints, true);
    assert.ok(endpoint);
    lines.length = 0;
    const transport = closing(new Tunnels(sshForwarder('stranger', { ...programs, log: line => lines.push(line) })));
    for (let attempt = 0; attempt < 3; attempt++) {
      await assert.rejects(transport.routeTo(endpoint), error => !isOutage(error));
    }
    assert.equal(lines.length, 1);
  });

  it('leaves no process and no socket after 100 connections, nor after kill -9 @slow', async () => {
    const folder = temporaryFolder();
    const { TMPDIR } = process.env;
    const nothingIsLeft = () =>
      eventually('all processes of the tunnels to end', async () => {
        const guards = runningProcesses().filter(
          each => each.parent === process.pid && each.command.includes('readline'),
        );
        assert.deepEqual([...sshd.clients(), ...guards, ...(await readdir(folder))], []);
      });
    process.env.TMPDIR = folder;
    try {
      const tenTimes = async () => {
        for (let count = 0; count < 10; count++) {
          const transport = new Tunnels(sshForwarder('node', programs));
          (
            await openEtcd({ endpoints: endpoints.slice(0, 1), tls: tls(), transport, timeouts: { connect: 30_000 } })
          ).close();
          transport.close();
        }
      };
      await Promise.all(Array.from({ length: 10 }, tenTimes));
      await nothingIsLeft();

      const script = `require(process.argv[1]).openClusterSource(JSON.parse(process.argv[2])).then(() => console.log('open'))`;
      const args = [
        require.resolve('../../../src/sources/openCluster'),
        JSON.stringify({ ...configuration, ssh: 'behind' }),
      ];
      const host = spawn(process.execPath, ['-e', script, ...args], { env: { ...sshd.environment, TMPDIR: folder } });
      await Promise.race([once(host.stdout, 'data'), once(host, 'exit')]);
      const count = sshd.clients().length;
      host.kill('SIGKILL');
      assert.ok(count >= 2, 'ssh and its jump host');
      await nothingIsLeft();
    } finally {
      if (TMPDIR === undefined) {
        delete process.env.TMPDIR;
      } else {
        Object.assign(process.env, { TMPDIR });
      }
    }
  });

  it('reads the key only with permission, keeps it, and reads it again after a renewal', async () => {
    let stored: RemoteCredentials | undefined;
    let isPermitted = false;
    const asked: boolean[] = [];
    const keeper = {
      stored: async () => stored,
      store: async (credentials: RemoteCredentials) => {
        stored = credentials;
      },
      mayRead: async (isRenewal: boolean) => asked.push(isRenewal) > 0 && isPermitted,
      askForCopies: async () => false,
    };
    const connect = createOpenConnection({
      openEtcd,
      secrets: { get: async () => undefined, remember: () => undefined },
      askSecret: async () => undefined,
      maySendPassword: async () => true,
      onSecretProved: () => undefined,
      callTimeoutSeconds: () => 30,
      remoteTools: async () => ({ ...programs, keeper }),
    });
    assert.equal(await failureOf(connect(configuration, { signal })), 'cancelled');
    isPermitted = true;
    assert.equal(await failureOf(connect(configuration, { signal, mayAsk: () => false })), 'cancelled');
    assert.equal(stored, undefined);
    closing(await connect(configuration, { signal }));
    closing(await connect(configuration, { signal, mayAsk: () => false }));
    stored = { ...tls(), ...etcd.certificates?.expiredClient };
    closing(await connect(configuration, { signal }));
    assert.deepEqual(asked, [false, false, true]);
    assert.deepEqual(stored, tls());
  });

  describe('the finder', () => {
    /** Returns a folder to search in place of `/`, with these empty files. */
    async function rootWith(...paths: string[]): Promise<string> {
      const root = await mkdtemp(join(sshd.home, "it's a root "));
      await chmod(root, 0o755);
      for (const path of paths) {
        await mkdir(dirname(root + path), { recursive: true });
        await writeFile(root + path, '');
      }
      return root;
    }

    it('reads the flags of a running API server, and connects with them', async () => {
      const server = startApiServerLookalike(endpoints[0] ?? '', files);
      closers.push({ close: () => server.stdin.end() });
      // Other API servers can run on this machine.
      const root = join(sshd.home, 'running');
      await mkdir(join(root, 'proc'), { recursive: true });
      await symlink(`/proc/${server.pid}`, join(root, 'proc/1'));
      const reach = { endpoints: endpoints.slice(0, 1), ssh: 'node', tls: files };
      assert.deepEqual(await findOnHost('node', programs, signal, root), [
        { system: 'kube-apiserver', prefix: '/tenant', reach },
      ]);
      const { store } = await open(await connectionThroughSsh('node', { programs, root }));
      assert.equal((await store.members()).length, 3);
      // The API server of k3s is no separate process, so this one belongs to a guest cluster.
      await mkdir(`${root}/var/lib/rancher/k3s/server/tls/etcd`, { recursive: true });
      await writeFile(`${root}/var/lib/rancher/k3s/server/tls/etcd/client.crt`, '');
      assert.deepEqual(
        (await findOnHost('node', programs, signal, root)).map(({ system }) => system),
        ['kube-apiserver', 'k3s'],
      );
      await assert.rejects(connectionThroughSsh('node', { programs, root }));
      const empty = await rootWith();
      assert.equal(
        await failureOf(connectionThroughSsh('node', { programs, root: empty })),
        'connection.tunnelRefused nothingFound',
      );
    });

    it('does not take an API server for that of the distribution if its CA is outside of the usual folder', async () => {
      const pki = '/etc/kubernetes/pki';
      const root = await rootWith(`${pki}/etcd/healthcheck-client.crt`);
      await mkdir(`${root}/proc/1`, { recursive: true });
      const systemsWith = async (caFile: string) => {
        const words = ['kube-apiserver', `--etcd-servers=${endpoints[0]}`, `--etcd-cafile=${caFile}`];
        await writeFile(`${root}/proc/1/cmdline`, words.join('\0'));
        return (await findOnHost('node', programs, signal, root)).map(({ system }) => system);
      };
      assert.deepEqual(await systemsWith(`${pki}/etcd/ca.crt`), ['kube-apiserver']);
      assert.deepEqual(await systemsWith(`${pki}/../../../tmp/ca.crt`), ['kube-apiserver', 'kubeadm']);
    });

    it('knows where each distribution has its certificates', async () => {
      const node = hostname().split('.')[0];
      const pair = (path: string) => [`${path}.crt`, `${path}.key`];
      const apiServer = (folder: string) => [`${folder}/etcd/ca.crt`, ...pair(`${folder}/apiserver-etcd-client`)];
      const rancher = (folder: string) => [`${folder}/server-ca.crt`, ...pair(`${folder}/client`)];
      const pki = '/etc/kubernetes/pki';
      const trees = {
        kubeadm: [`${pki}/etcd/ca.crt`, ...pair(`${pki}/etcd/healthcheck-client`), ...apiServer(pki)],
        'Canonical Kubernetes': apiServer(pki),
        minikube: apiServer('/var/lib/minikube/certs'),
        k3s: rancher('/var/lib/rancher/k3s/server/tls/etcd'),
        RKE2: rancher('/var/lib/rancher/rke2/server/tls/etcd'),
        k0s: apiServer('/var/lib/k0s/pki'),
        MicroK8s: ['/var/snap/microk8s/current/certs/ca.crt', ...pair('/var/snap/microk8s/current/certs/server')],
        Kubespray: ['ca.pem', `admin-${node}.pem`, `admin-${node}-key.pem`].map(name => `/etc/ssl/etcd/ssl/${name}`),
      };
      const withCertificates = allDistributions.filter(({ client }) => client).map(({ label }) => label);
      assert.deepEqual(Object.keys(trees).sort(), withCertificates.sort());
      for (const [system, paths] of Object.entries(trees)) {
        const root = await rootWith(...paths);
        const [caFile, certificateFile, keyFile] = paths.map(path => root + path);
        const reach = {
          endpoints: [`https://127.0.0.1:${system === 'MicroK8s' ? 12379 : 2379}`],
          ssh: 'node',
          tls: { source: 'ssh', caFile, certificateFile, keyFile },
        };
        assert.deepEqual(await findOnHost('node', programs, signal, root), [{ system, reach }]);
      }
      const root = await rootWith(...trees.k3s);
      await chmod(`${root}/var/lib/rancher/k3s/server`, 0);
      const found = await findOnHost('node', programs, signal, root);
      await chmod(`${root}/var/lib/rancher/k3s/server`, 0o700);
      assert.deepEqual(
        found.map(({ system }) => system),
        ['k3s'],
        'in a folder that only root can search',
      );
    });

    it("reads root's key with sudo -n, else from the user's copy, and runs nothing that a path contains", async () => {
      const path = join(sshd.home, "root's $(exit) `exit`.key");
      const read = async (file = path) => (await readOnHost('node', [file], programs, signal)).join();
      await writeFile(path, 'original', { mode: 0 });
      const sudo = (line: string) => writeFile(join(sshd.home, 'bin/sudo'), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
      await sudo('exit 1');
      assert.equal(await failureOf(read()), 'connection.tunnelRefused onlyRoot');
      assert.equal(await failureOf(read(`${path}.missing`)), 'connection.tunnelRefused notFound');
      await mkdir(join(sshd.home, '.etcd-certificates'));
      await writeFile(path.replace(sshd.home, join(sshd.home, '.etcd-certificates')), 'copy');
      assert.equal(await read(), 'copy');
      await sudo('printf "%s|" "$@"');
      assert.equal(await read(), `-n|head|-c|4194304|--|${path}|`);
    });
  });
});
