/**
 * Nodes like those of k0s: each has its own network, processes and /var/lib, a real sshd, and a member that listens for
 * clients on 127.0.0.1:2379. The network of this machine is not touched.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { makeCertificates, type TestCertificates } from '../etcd/certificates';
import { etcdVersionUnderTest, findEtcd } from '../etcd/findEtcd';
import { eventually } from '../eventually';
import { endWithThisProcess, run } from '../processes';
import { UnavailableError } from '../unavailableError';
import { installOpenSsh } from './sshServer';

export const controllers = ['cp1', 'cp2', 'cp3'] as const;
export const quotaBytes = 4 * 1024 * 1024;

export interface LoopbackNodes {
  /** With it, `ssh` knows the nodes by their names, and `cp1-again`, a second name of `cp1`. */
  readonly path: string;
  /** Runs commands on a node as root. Their `etcdctl` asks the member of that node. */
  shell(node: string, commands: string): Promise<string>;
  /** Adds a node with a cluster of its own. */
  addStranger(name: string, options: { readonly hasOtherCa: boolean }): Promise<void>;
  /** Ends a node with all its processes. */
  powerOff(node: string): Promise<void>;
  stop(): Promise<void>;
}

const pki = '/var/lib/k0s/pki';
const loopbackUrl = 'https://127.0.0.1:2379';

/**
 * @param advertisesNode True for members that also listen on the address of their node and advertise that, as those of
 * kubeadm do. Their certificates are for the name `localhost`.
 * @throws {UnavailableError}
 */
export async function startLoopbackNodes({ advertisesNode = false } = {}): Promise<LoopbackNodes> {
  await run('unshare', ['--net', '--mount', '--pid', '--fork', 'ip', 'link', 'add', 'hub', 'type', 'bridge']).catch(
    error => {
      throw new UnavailableError(`Network namespaces require Linux, root and iproute2: ${error}`);
    },
  );
  const { etcd, etcdctl } = await findEtcd(etcdVersionUnderTest());
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-hosts-'));
  const at = (...names: string[]) => join(folder, ...names);
  const machines = new Map<string, ChildProcess>();
  const certificates = makeCertificates();
  const shell = (node: string, commands: string) => {
    const client = `ETCDCTL_CACERT=${pki}/etcd/ca.crt ETCDCTL_CERT=${pki}/apiserver-etcd-client.crt ETCDCTL_KEY=${pki}/apiserver-etcd-client.key`;
    return run(at(`enter-${node}`), ['bash', '-c', `export ETCDCTL_ENDPOINTS=${loopbackUrl} ${client}\n${commands}`], {
      environment: { PATH: [dirname(etcdctl), process.env.PATH].join(delimiter) },
    });
  };
  const boot = async (name: string) => {
    const setup = `hostname ${name} && mount -t tmpfs none /var/lib && mount -t tmpfs none /run && mkdir -m 755 /run/sshd && ip link set lo up`;
    const namespaces = ['--net', '--mount', '--uts', '--pid', '--mount-proc', '--kill-child'];
    const machine = spawn('unshare', [...namespaces, 'sh', '-c', `${setup} && echo up && exec sleep infinity`]);
    machines.set(name, machine);
    machine.once('exit', endWithThisProcess(machine.pid));
    const [first] = await Promise.race([once(machine.stdout, 'data'), once(machine.stderr, 'data')]);
    assert.equal(String(first), 'up\n');
    const enter = `exec nsenter --target ${machine.pid} --net --mount --uts --pid=/proc/${machine.pid}/ns/pid_for_children "$@"`;
    await writeFile(at(`enter-${name}`), `#!/bin/sh\n${enter}\n`, { mode: 0o755 });
  };
  const startMember = async (name: string, own: TestCertificates, addresses: ReadonlyMap<string, string>) => {
    const files = {
      'etcd/ca.crt': own.ca,
      'etcd/server.crt': own.server.certificate,
      'etcd/server.key': own.server.key,
      'apiserver-etcd-client.crt': own.client.certificate,
      'apiserver-etcd-client.key': own.client.key,
    };
    const nodeUrl = `https://${addresses.get(name)}:2379`;
    const peerUrl = `http://${addresses.get(name)}:2380`;
    const flags = {
      name,
      'data-dir': '/var/lib/k0s/etcd',
      'listen-client-urls': advertisesNode ? `${loopbackUrl},${nodeUrl}` : loopbackUrl,
      'advertise-client-urls': advertisesNode ? nodeUrl : loopbackUrl,
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      'initial-cluster': [...addresses].map(([member, address]) => `${member}=http://${address}:2380`).join(),
      'trusted-ca-file': `${pki}/etcd/ca.crt`,
      'cert-file': `${pki}/etcd/server.crt`,
      'key-file': `${pki}/etcd/server.key`,
      'client-cert-auth': true,
      'quota-backend-bytes': quotaBytes,
    };
    const words = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const commands = [
      `mkdir -p ${pki}/etcd`,
      ...Object.entries(files).map(([path, content]) => `echo '${content}' >${pki}/${path}`),
      `'${etcd}' ${words.join(' ')} >/run/etcd.log 2>&1 &`,
    ];
    await shell(name, commands.join('\n'));
  };
  const untilHealthy = (name: string) =>
    eventually(`${name} to answer`, () => shell(name, 'etcdctl endpoint health').then(Boolean, () => false));
  const powerOff = async (name: string) => {
    const machine = machines.get(name);
    machines.delete(name);
    await writeFile(at(`enter-${name}`), `#!/bin/sh\necho 'ssh: connect to host ${name}: No route to host' >&2\n`);
    if (machine?.kill('SIGKILL')) {
      await once(machine, 'exit');
    }
  };
  const stop = async () => {
    await Promise.all([...machines.keys()].map(powerOff));
    await rm(folder, { recursive: true, force: true });
  };
  try {
    await configureSsh(folder, dirname(etcdctl));
    await boot('hub');
    await shell('hub', 'ip link add hub type bridge && ip link set hub up');
    const addresses = new Map(controllers.map((name, index) => [name, `10.121.0.${index + 1}`]));
    for (const [name, address] of addresses) {
      await boot(name);
      const link = `ip link add ${name} type veth peer name eth0 netns ${machines.get(name)?.pid} && ip link set ${name} master hub up`;
      await run('nsenter', ['--target', String(machines.get('hub')?.pid), '--net', 'sh', '-c', link]);
      await shell(name, `ip address add ${address}/24 dev eth0 && ip link set eth0 up`);
      await startMember(name, certificates, addresses);
    }
    await Promise.all(controllers.map(untilHealthy));
  } catch (error) {
    await stop();
    throw error;
  }
  const addStranger: LoopbackNodes['addStranger'] = async (name, { hasOtherCa }) => {
    await boot(name);
    await startMember(name, hasOtherCa ? makeCertificates() : certificates, new Map([[name, '127.0.0.2']]));
    await untilHealthy(name);
  };
  return { path: [at('bin'), process.env.PATH].join(delimiter), shell, addStranger, powerOff, stop };
}

/** ssh starts sshd in the namespaces of a node, as inetd would, so that no route has to lead there. */
async function configureSsh(folder: string, tools: string): Promise<void> {
  const at = (name: string) => join(folder, name);
  await chmod(folder, 0o755);
  const keygen = await installOpenSsh(folder);
  for (const name of ['host', 'user']) {
    await run(keygen, ['-q', '-t', 'ed25519', '-N', '', '-f', at(name)]);
  }
  const variables = `LD_LIBRARY_PATH=${at('lib')} LD_PRELOAD=${at('lib/libnss_wrapper.so')} NSS_WRAPPER_PASSWD=${at('passwd')} NSS_WRAPPER_GROUP=${at('group')}`;
  const daemon = `env ${variables} ${at('sshd')} -i -f ${at('sshd_config')}`;
  const files = {
    passwd: [`root:x:0:0::${at('home')}:/bin/sh`, 'sshd:x:65534:65534::/run/sshd:/bin/false'],
    group: ['root:x:0:'],
    known: [`known ${await readFile(at('host.pub'), 'utf8')}`],
    sshd_config: [
      `HostKey ${at('host')}`,
      `AuthorizedKeysFile ${at('user.pub')}`,
      `SetEnv PATH=${at('home/bin')}:${tools}:/usr/bin:/bin`,
      ...['StrictModes no', 'AuthenticationMethods publickey'],
    ],
    config: [
      ...['Host cp1-again', 'HostName cp1'],
      ...['Host *', `ProxyCommand ${at('enter-%h')} ${daemon}`, 'User root', `IdentityFile ${at('user')}`],
      ...[
        'HostKeyAlias known',
        `UserKnownHostsFile ${at('known')}`,
        'IdentityAgent none',
        'KexAlgorithms curve25519-sha256',
      ],
    ],
    'bin/ssh': ['#!/bin/sh', `exec '${at('ssh')}' -F '${at('config')}' "$@"`],
    // The user is root, and this machine may have no sudo.
    'home/bin/sudo': ['#!/bin/sh', '[ "$1" != -n ] || shift', 'exec "$@"'],
  };
  for (const [name, lines] of Object.entries(files)) {
    await writeFile(at(name), `${lines.join('\n')}\n`, { mode: 0o755 });
  }
}
