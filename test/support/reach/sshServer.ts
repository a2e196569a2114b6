/**
 * Debian's sshd on loopback, as an ordinary user that only it knows, and Debian's ssh with a configuration of its own.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, chown, copyFile, cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import { freePorts, type RunningEtcd } from '../etcd';
import { eventually } from '../eventually';
import { endWithThisProcess, run } from '../processes';
import { UnavailableError } from '../unavailableError';
import { debianFolders, type RunningProcess, runningProcesses } from './debianPrograms';

/** Only sshd can resolve this name. `TestCertificates.wrongHostServer` is for it. */
export const hiddenHost = 'elsewhere.example';
export const sshPassphrase = 'open sesame';

export interface SshServer {
  /**
   * With it, `ssh` knows these hosts: `node`; `behind`, through a jump host; `asking`, whose host key is new and whose
   * key has a passphrase; `stranger`, whose key is refused; `changed`, whose host key is a different one; `closed`,
   * where nothing listens; `bastion`, which only forwards.
   */
  readonly environment: NodeJS.ProcessEnv;
  /** The home folder of the user. Programs in its `bin` come first in the user's PATH. */
  readonly home: string;
  /** The folder that a diagnosis searches as if it were `/`. It does not exist at first. */
  readonly root: string;
  /** The ssh processes that were started with {@link environment}. */
  clients(): readonly RunningProcess[];
  /** Ends sshd with all its sessions, and starts it again. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

/** @throws {UnavailableError} */
export async function startSshServer(): Promise<SshServer> {
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-sshd-'));
  const at = (...names: string[]) => join(folder, ...names);
  // As root, sshd would require a user and a folder of the system.
  const { uid, gid } = process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : userOfProcess();
  await chmod(folder, 0o755);
  const keygen = await installOpenSsh(folder);
  const [port, closedPort] = await freePorts(2);
  let daemon: ChildProcess | undefined;
  const start = async () => {
    const env = {
      LD_LIBRARY_PATH: at('lib'),
      LD_PRELOAD: at('lib/libnss_wrapper.so'),
      NSS_WRAPPER_PASSWD: at('passwd'),
      NSS_WRAPPER_GROUP: at('group'),
      NSS_WRAPPER_HOSTS: at('hosts'),
    };
    const started = spawn(at('sshd'), ['-D', '-e', '-f', at('sshd_config')], { uid, gid, env, cwd: folder });
    daemon = started;
    started.once('exit', endWithThisProcess(started.pid));
    let output = '';
    started.on('error', error => (output += error)).stderr.on('data', text => (output = (output + text).slice(-4000)));
    await eventually('sshd to listen', () =>
      assert.ok(output.includes('Server listening') || started.exitCode !== null, output),
    );
    assert.equal(started.exitCode, null, output);
  };
  const kill = async () => {
    if (daemon?.pid !== undefined && daemon.exitCode === null && daemon.signalCode === null) {
      const ended = once(daemon, 'exit');
      const all = runningProcesses();
      const family = (pid: number): number[] => [
        pid,
        ...all.flatMap(each => (each.parent === pid ? family(each.pid) : [])),
      ];
      for (const pid of family(daemon.pid)) {
        signalProcess(pid, 'SIGKILL');
      }
      await ended;
    }
  };
  const stop = async () => {
    await kill();
    await rm(folder, { recursive: true, force: true });
  };
  try {
    const keys = { host: '', user: '', other: '', limited: '', locked: sshPassphrase };
    for (const [name, phrase] of Object.entries(keys)) {
      await run(keygen, ['-q', '-t', 'ed25519', '-a', '1', '-N', phrase, '-f', at(name)]);
    }
    await chown(at('host'), uid, gid);
    const publicKey = (name: string) => readFile(at(`${name}.pub`), 'utf8');
    const files = {
      passwd: [`operator:x:${uid}:${gid}::${at('home')}:/bin/sh`],
      group: [`operator:x:${gid}:`],
      hosts: [`127.0.0.1 ${hiddenHost}`],
      authorized: [
        await publicKey('user'),
        await publicKey('locked'),
        `command="exit 1" ${await publicKey('limited')}`,
      ],
      known: [`known ${await publicKey('host')}`, `changed ${await publicKey('other')}`],
      sshd_config: [
        `ListenAddress 127.0.0.1:${port}`,
        `HostKey ${at('host')}`,
        `AuthorizedKeysFile ${at('authorized')}`,
        `SetEnv PATH=${at('home/bin')}:/usr/bin:/bin ETCDSCOPE_ROOT=${at('root')}`,
        ...['PidFile none', 'StrictModes no', 'AuthenticationMethods publickey', 'MaxStartups 100'],
      ],
      config: [
        ...['Host behind', 'ProxyJump node'],
        ...['Host asking', 'HostKeyAlias new', `IdentityFile ${at('locked')}`],
        ...['Host stranger', `IdentityFile ${at('other')}`],
        ...['Host bastion', `IdentityFile ${at('limited')}`],
        ...['Host changed', 'HostKeyAlias changed', 'StrictHostKeyChecking yes'],
        ...['Host closed', `Port ${closedPort}`],
        ...['Host * !asking !bastion !stranger', `IdentityFile ${at('user')}`],
        ...['Host *', 'HostName 127.0.0.1', `Port ${port}`, 'User operator', 'HostKeyAlias known'],
        ...[`UserKnownHostsFile ${at('known')}`, 'IdentityAgent none', 'KexAlgorithms curve25519-sha256'],
      ],
      'bin/ssh': ['#!/bin/sh', `exec '${at('ssh')}' -F '${at('config')}' "$@"`],
    };
    for (const [name, lines] of Object.entries(files)) {
      await writeFile(at(name), `${lines.join('\n')}\n`, { mode: 0o755 });
    }
    await start();
  } catch (error) {
    await stop();
    // The packages are unpacked without what they depend on.
    throw /shared libraries|GLIBC/.test(String(error)) ? new UnavailableError(`OpenSSH does not run: ${error}`) : error;
  }
  return {
    environment: { ...process.env, PATH: `${at('bin')}${delimiter}${process.env.PATH}` },
    home: at('home'),
    root: at('root'),
    clients: () => runningProcesses().filter(({ command }) => command.includes(at('config'))),
    restart: () => kill().then(start),
    stop,
  };
}

/** Copies `sshd`, `ssh` and `lib` to a folder. Returns the path of ssh-keygen. @throws {UnavailableError} */
export async function installOpenSsh(folder: string): Promise<string> {
  const packages = ['openssh-server', 'openssh-client', 'libwrap0', 'libnss-wrapper'];
  const [server = '', client = '', ...libraries] = await debianFolders('bookworm', packages);
  const at = (...names: string[]) => join(folder, ...names);
  await Promise.all(['bin', 'lib', 'home/bin'].map(name => mkdir(at(name), { recursive: true })));
  // The user of sshd cannot read the cache.
  await copyFile(join(server, 'usr/sbin/sshd'), at('sshd'));
  // For a jump host, ssh starts itself, and would expand the % in the path of the cache.
  await copyFile(join(client, 'usr/bin/ssh'), at('ssh'));
  for (const library of libraries) {
    for (const name of (await readdir(library, { recursive: true })).filter(file => /\.so(\.0)?$/.test(file))) {
      await copyFile(join(library, name), at('lib', basename(name)));
    }
  }
  return join(client, 'usr/bin/ssh-keygen');
}

function userOfProcess() {
  return { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
}

export function signalProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has ended with its parent.
  }
}

/**
 * The options of `startEtcd` for members that advertise {@link hiddenHost}, and whose certificates have no other name.
 */
export const behindSsh = {
  tls: 'mutual',
  serverCertificate: ({ wrongHostServer }: NonNullable<RunningEtcd['certificates']>) => wrongHostServer,
  advertise: ({ url }: { readonly url: string }) => url.replace('127.0.0.1', hiddenHost),
} as const;

/** Writes the client's certificates to a folder of the host, and returns them as `tls` of a connection. */
export async function placeCertificates(folder: string, { certificates }: RunningEtcd) {
  const caFile = join(folder, 'ca.crt');
  const certificateFile = join(folder, 'client.crt');
  const keyFile = join(folder, 'client.key');
  await mkdir(folder, { recursive: true });
  await writeFile(caFile, certificates?.ca ?? '');
  await writeFile(certificateFile, certificates?.client.certificate ?? '');
  await writeFile(keyFile, certificates?.client.key ?? '');
  return { source: 'ssh', caFile, certificateFile, keyFile } as const;
}

/** Gives the host a copy of the first member's data directory. Its user cannot read the original. */
export async function placeDataDirectory({ root }: SshServer, { members }: RunningEtcd): Promise<void> {
  const folder = join(root, 'var/lib/etcd');
  await cp(members[0]?.dataDirectory ?? '', folder, { recursive: true });
  await run('chmod', ['-R', 'a+rX', folder]);
}

/** Starts a process that has the name and the flags of an API server, and does nothing. It ends with its input. */
export function startApiServerLookalike(endpoint: string, tls: Awaited<ReturnType<typeof placeCertificates>>) {
  const files = [
    `--etcd-cafile=${tls.caFile}`,
    `--etcd-certfile=${tls.certificateFile}`,
    '--etcd-keyfile',
    tls.keyFile,
  ];
  const flags = [`--etcd-servers=${endpoint}`, ...files, '--etcd-prefix=/tenant'];
  return spawn('/bin/sh', ['-c', 'read line', ...flags], { argv0: '/usr/local/bin/kube-apiserver' });
}

/**
 * Gives the host a program that asks as sudo does, but grants nothing. The real one requires root: see `test/nodes`.
 * @returns a function that reads the passwords that it has got.
 */
export async function placeSudoLookalike({ home }: SshServer, password: string): Promise<() => Promise<string[]>> {
  const attempts = join(home, 'attempts');
  await writeFile(attempts, '');
  await chmod(attempts, 0o666);
  const script = `#!/bin/sh
[ "$1" != -n ] || { echo 'sudo: a password is required' >&2; exit 1; }
prompt=$(printf %s. "$4" | sed s/%U/root/); prompt=\${prompt%.}; shift 4
while printf %s "$prompt" >&2 && IFS= read -r line; do
  printf '%s\\n' "$line" >>'${attempts}'
  [ "$line" != '${password}' ] || exec "$@"
  echo 'Sorry, try again.' >&2
done
exit 1
`;
  await writeFile(join(home, 'bin/sudo'), script, { mode: 0o755 });
  return async () => (await readFile(attempts, 'utf8')).split('\n').slice(0, -1);
}
