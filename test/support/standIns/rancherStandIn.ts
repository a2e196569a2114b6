/**
 * Answers as k3s and RKE2 do, and as systemd does for their units. Sources: k3s-io/k3s e5d2c97f (install.sh,
 * pkg/configfilearg, pkg/cli/server, pkg/cluster, pkg/etcd, pkg/server/handlers); rancher/rke2 eb6b5154 (install.sh,
 * bundle).
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { dirname } from 'node:path';
import { parse } from 'yaml';
import { addressOf, memberNameOf, restoredRevision } from './printedPlans';
import { type Answer, type Call, StandInShell } from './standInShell';

export const clusterPassword = 'the:password-of-the-cluster';
export const fullToken = (password: string, user = 'server'): string => `K10${'ab'.repeat(32)}::${user}:${password}`;

/** Returns a snapshot with the key under which the certificates are stored. */
export function snapshotFor(password: string): string {
  return `\0/bootstrap/${createHash('sha256').update(password).digest('hex').slice(0, 12)}\0`;
}

export interface RancherServer {
  readonly number: number;
  readonly address: string;
  /** An `api` server has no member. */
  readonly role: 'all' | 'etcd' | 'api';
  /** The arguments in its unit, after `server`. */
  readonly flags: string[];
  /** `Environment=` of its unit. */
  readonly variables: Record<string, string>;
  isRunning: boolean;
  /** The Pod of RKE2 outlasts the unit. */
  isEtcdRunning: boolean;
}

interface Etcd {
  readonly bootstrap: string;
  readonly revision: number;
  /** The names of the members, by their addresses. */
  readonly members: Map<string, string>;
}

export interface RancherOptions {
  readonly program: 'k3s' | 'rke2';
  readonly roles: readonly RancherServer['role'][];
  /** Where the installer has put the programs. */
  readonly binFolder?: string;
  /** The option `data-dir`. */
  readonly dataFolder?: string;
}

const aliases: Readonly<Record<string, string>> = { t: 'token', s: 'server', d: 'data-dir', c: 'config', i: 'node-ip' };
const variableNames = {
  TOKEN: 'token',
  TOKEN_FILE: 'token-file',
  URL: 'server',
  DATA_DIR: 'data-dir',
  NODE_NAME: 'node-name',
};
const refused = { error: 'connection refused' };

function parseFlags(args: readonly string[]): Record<string, string> {
  const flags: Record<string, string> = {};
  for (const [index, arg] of args.entries()) {
    const [, name, value] = /^--?([^=]+)(?:=(.*))?$/.exec(arg) ?? [];
    const next = args[index + 1];
    if (name) {
      flags[aliases[name] ?? name] = value ?? (next === undefined || next.startsWith('-') ? 'true' : next);
    }
  }
  return flags;
}

const readText = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : '');
const passwordIn = (token: string) => token.trim().replace(/^K10\w*::[^:]*:/, '');

export class RancherCluster {
  readonly shell: StandInShell;
  readonly servers: readonly RancherServer[];
  /** What was stopped, reset or removed. */
  readonly changes: string[] = [];
  /** The member that the annotation of each Node names. */
  readonly nodes = new Map<string, string>();
  readonly program: string;
  readonly unit: string;
  readonly port: number;
  private readonly binFolder: string;
  private readonly dataFolder: string;
  private readonly clusters = new Map<string, Etcd>();

  constructor(shell: string, { program, roles, binFolder = '/usr/local/bin', dataFolder }: RancherOptions) {
    this.program = program;
    this.unit = program === 'k3s' ? 'k3s' : 'rke2-server';
    this.port = program === 'k3s' ? 6443 : 9345;
    this.binFolder = binFolder;
    this.dataFolder = dataFolder ?? `/var/lib/rancher/${program}`;
    this.shell = new StandInShell(shell, call => this.answer(call));
    this.shell.addMachine('local', []);
    this.servers = roles.map((role, index) => ({
      number: index + 1,
      address: addressOf(index + 1),
      role,
      flags: [],
      variables: {},
      isRunning: true,
      isEtcdRunning: role !== 'api',
    }));
    this.clusters.set('old', { bootstrap: snapshotFor(clusterPassword), revision: 500, members: new Map() });
    for (const server of this.servers) {
      this.install(server);
    }
  }

  server(number: number): RancherServer {
    return this.servers[number - 1] as RancherServer;
  }

  /** Writes a file of the configuration, such as `config.yaml`. Returns its path. */
  configure({ address }: RancherServer, name: string, content: string): string {
    this.shell.write(address, `/etc/rancher/${this.program}/${name}`, content);
    return this.shell.path(address, `/etc/rancher/${this.program}/${name}`);
  }

  /** Writes a file below `data-dir`. */
  store({ address }: RancherServer, path: string, content: string): void {
    this.shell.write(address, `${this.dataFolder}/${path}`, content);
  }

  stored({ address }: RancherServer, path = ''): string {
    return this.shell.path(address, `${this.dataFolder}${path && '/'}${path}`);
  }

  environmentFile(): string {
    return this.program === 'k3s' ? '/etc/systemd/system/k3s.service.env' : '/etc/default/rke2-server';
  }

  /** Returns the cluster in which the member of a server has a quorum. */
  servedBy(server: RancherServer): string | undefined {
    const isIn = (each: RancherServer, name: string) =>
      each.isEtcdRunning && this.dataOf(each) === name && this.clusters.get(name)?.members.has(each.address);
    const name = this.dataOf(server);
    const running = this.servers.filter(each => isIn(each, name));
    return running.includes(server) && running.length * 2 > (this.clusters.get(name)?.members.size ?? 0)
      ? name
      : undefined;
  }

  answer(call: Call): Answer {
    const server = this.servers.find(({ address }) => address === call.machine) as RancherServer;
    const { program, args, environment } = call;
    switch (program) {
      case 'systemctl':
        return this.systemctl(server, args);
      case 'journalctl':
        return 'a log\n';
      case 'flock':
        return server.isEtcdRunning ? { error: '' } : '';
      case 'mountpoint':
        return { error: '' };
      case 'getent': {
        const found = this.find(args[1] ?? '');
        const address = found?.address ?? /^[\d.]+$/.exec(args[1] ?? '')?.[0];
        return address ? `${address}        STREAM ${args[1]}\n${address}        DGRAM\n` : { error: '' };
      }
      case 'curl':
        return this.curl(server, call);
      case 'rke2-killall.sh':
        // It finds the containers by their data directory.
        server.isEtcdRunning &&= (environment.RKE2_DATA_DIR ?? this.defaultData(server)) !== this.stored(server);
        return '';
      default:
        if (program === 'kubectl' || args[0] === 'kubectl') {
          return this.kubectl(server, call);
        }
        if (args[0] === 'etcd-snapshot' && !server.isRunning) {
          return refused;
        }
        return args[0] === 'server' ? this.reset(server, this.readSettings(server, args, environment)) : '';
    }
  }

  private install(server: RancherServer): void {
    const { address, number, role } = server;
    this.shell.addMachine(address, ['systemctl', 'journalctl', 'flock', 'mountpoint', 'getent', 'curl']);
    this.shell.addStandIn(address, `${this.binFolder}/${this.program}`);
    if (this.program === 'rke2') {
      this.shell.addStandIn(address, `${this.binFolder}/rke2-killall.sh`);
      this.shell.addStandIn(address, `${this.dataFolder}/bin/kubectl`);
    }
    this.configure(server, `${this.program}.yaml`, 'clusters:\n- cluster:\n    server: https://127.0.0.1:6443\n');
    this.store(server, 'server/token', `${fullToken(clusterPassword)}\n`);
    this.store(server, 'server/agent-token', `${fullToken('password-of-agents', 'node')}\n`);
    this.store(server, 'server/tls/server-ca.crt', 'a certificate');
    this.store(server, 'server/cred/passwd', snapshotFor(clusterPassword));
    if (role !== 'api') {
      this.addMember(server, 'old', memberNameOf(number));
    }
  }

  private addMember(server: RancherServer, cluster: string, name: string): void {
    this.clusters.get(cluster)?.members.set(server.address, name);
    this.nodes.set(`cp${server.number}`, name);
    this.store(server, 'server/db/etcd/member/snap/db', cluster);
    const settings = `listen-metrics-urls: http://127.0.0.1:2381\nlisten-peer-urls: https://127.0.0.1:2380,https://${server.address}:2380\n`;
    this.store(server, 'server/db/etcd/config', settings);
  }

  private find(host: string): RancherServer | undefined {
    return this.servers.find(({ address, number }) => host === address || host === `cp${number}.example`);
  }

  private dataOf(server: RancherServer): string {
    return readText(this.stored(server, 'server/db/etcd/member/snap/db'));
  }

  private defaultData({ address }: RancherServer): string {
    return this.shell.path(address, `/var/lib/rancher/${this.program}`);
  }

  /** The command line outranks the files, which outrank the variables. A `token-file` outranks any `token`. */
  private readSettings(
    server: RancherServer,
    args: readonly string[],
    environment: Call['environment'],
  ): Record<string, string | undefined> {
    const prefix = this.program.toUpperCase();
    const flags = parseFlags(args);
    const main =
      environment[`${prefix}_CONFIG_FILE`] ||
      flags.config ||
      this.shell.path(server.address, `/etc/rancher/${this.program}/config.yaml`);
    const names = existsSync(`${main}.d`) ? readdirSync(`${main}.d`).filter(name => /\.ya?ml$/i.test(name)) : [];
    const settings: Record<string, string | undefined> = { 'data-dir': this.defaultData(server) };
    for (const [variable, name] of Object.entries(variableNames)) {
      settings[name] = environment[`${prefix}_${variable}`] ?? settings[name];
    }
    for (const path of [main, ...names.sort().map(name => `${main}.d/${name}`)]) {
      for (const [name, value] of Object.entries(parse(readText(path)) ?? {})) {
        settings[name] = String(value ?? '');
      }
    }
    Object.assign(settings, flags);
    const file = settings['token-file'];
    return { ...settings, givenToken: settings.token, token: file ? readText(file).trim() : settings.token };
  }

  private settingsOfUnit(server: RancherServer): Record<string, string | undefined> {
    const lines = readText(this.shell.path(server.address, this.environmentFile())).matchAll(/^(\w+)=(['"]?)(.*)\2$/gm);
    const fromFile = Object.fromEntries([...lines].map(([, name, , value]) => [name, value]));
    return this.readSettings(server, server.flags, { ...server.variables, ...fromFile });
  }

  private systemctl(server: RancherServer, args: readonly string[]): Answer {
    const file = this.shell.path(server.address, this.environmentFile());
    const program = this.shell.path(server.address, `${this.binFolder}/${this.program}`);
    const command = [program, 'server', ...server.flags].join(' ');
    const variables = Object.entries(server.variables).map(([name, value]) => `${name}=${value}`);
    if (!args.includes(this.unit)) {
      return { error: 'Unit not found.' };
    }
    switch (args[0]) {
      case 'cat':
        return `[Service]\nEnvironmentFile=-${file}\n${variables.map(each => `Environment=${each}\n`).join('')}ExecStart=${command}\n`;
      case 'show':
        return (
          {
            ExecStart: `{ path=${program} ; argv[]=${command} ; ignore_errors=no ; start_time=[n/a] ; pid=0 ; status=0/0 }\n`,
            Environment: `${variables.join(' ')}\n`,
            EnvironmentFiles: `${dirname(file)}/absent (ignore_errors=yes)\n${file} (ignore_errors=yes)\n`,
          }[args[args.indexOf('-p') + 1] ?? ''] ?? ''
        );
      case 'is-active':
        return server.isRunning ? '' : { error: '' };
      case 'stop':
        this.changes.push(`stop ${server.address}`);
        server.isRunning = false;
        server.isEtcdRunning &&= this.program === 'rke2';
        return '';
      default: {
        const problem = server.isRunning ? undefined : this.start(server);
        return problem && !args.includes('--no-block') ? { error: problem } : '';
      }
    }
  }

  /** Returns why the server ends. */
  private start(server: RancherServer): string | undefined {
    const { token, server: url } = this.settingsOfUnit(server);
    const own = this.clusters.get(this.dataOf(server));
    if (!own && !(token && url)) {
      this.changes.push(`empty cluster on ${server.address}`);
      return 'it has started without the cluster';
    }
    const target = own ? undefined : this.find(new URL(url ?? '').hostname);
    const name = own ? this.dataOf(server) : target?.isRunning && this.clusterBehind(target);
    const cluster = this.clusters.get(name || '');
    const credentials = readText(this.stored(server, 'server/cred/passwd'));
    if (!name || !cluster) {
      return 'failed to get CA certs';
    }
    if (snapshotFor(passwordIn(token || readText(this.stored(server, 'server/token')))) !== cluster.bootstrap) {
      return 'bootstrap data already found and encrypted with different token';
    }
    if (credentials && credentials !== cluster.bootstrap) {
      return 'cred/passwd newer than datastore and could cause a cluster outage';
    }
    if (!own && cluster.members.has(server.address)) {
      return 'duplicate node name found, please use a unique name for this node';
    }
    if (!own) {
      this.addMember(server, name, `cp${server.number}-1111111${server.number}`);
    }
    server.isRunning = true;
    server.isEtcdRunning = true;
    return undefined;
  }

  private reset(server: RancherServer, settings: Record<string, string | undefined>): Answer {
    const saved = readText(this.stored(server, 'server/token'));
    if (settings.server) {
      return { error: 'cannot perform cluster-reset while server URL is set' };
    }
    if (!settings.givenToken && !saved) {
      return { error: 'server/token does not exist, please pass --token to complete the restoration' };
    }
    const ofUnit = this.settingsOfUnit(server);
    const different = ['data-dir', 'node-name', 'node-ip', 'secrets-encryption'].find(
      name => settings[name] !== ofUnit[name],
    );
    if (different || server.isRunning) {
      this.changes.push(`reset with a wrong ${different ?? 'state'}`);
      return { error: 'it does not match the unit' };
    }
    this.changes.push(`reset ${server.address}`);
    const data = this.stored(server, 'server/db/etcd');
    if (existsSync(data)) {
      renameSync(data, `${data}-old-${this.changes.length}`);
    }
    const bootstrap = readText(settings['cluster-reset-restore-path'] ?? '').slice(0, snapshotFor('').length);
    this.clusters.set('restored', { bootstrap, revision: restoredRevision, members: new Map() });
    this.addMember(server, 'restored', `cp${server.number}-22222222`);
    this.store(server, 'server/db/reset-flag', '');
    if (snapshotFor(passwordIn(settings.token || saved)) !== bootstrap) {
      return { error: 'bootstrap data already found and encrypted with different token' };
    }
    this.store(server, 'server/cred/passwd', bootstrap);
    return '';
  }

  /** A server without etcd uses any member. */
  private clusterBehind(server: RancherServer): string | undefined {
    return server.role === 'api' ? this.servers.map(each => this.servedBy(each)).find(Boolean) : this.servedBy(server);
  }

  private curl(own: RancherServer, { args, input }: Call): Answer {
    const { hostname, port, pathname } = new URL(args.find(arg => /^https?:/.test(arg)) ?? 'http://none');
    const server = hostname === '127.0.0.1' ? own : this.find(hostname);
    const cluster = server && this.clusters.get(this.clusterBehind(server) ?? '');
    if (port === '2381' && server === own && own.isEtcdRunning) {
      const revision = this.clusters.get(this.dataOf(own))?.revision ?? 0;
      const metrics = `etcd_debugging_mvcc_current_revision ${revision.toExponential().replace('e+', 'e+0')}\netcd_server_is_learner 0\n`;
      const health = cluster ? '{"health":"true","reason":""}' : { error: 'The requested URL returned error: 503' };
      return pathname === '/metrics' ? metrics : health;
    }
    if (!server?.isRunning || port !== String(this.port) || !existsSync(args[args.indexOf('--cacert') + 1] ?? '')) {
      return refused;
    }
    const login = Buffer.from(/^header = "Authorization: Basic (\S+)"$/m.exec(input)?.[1] ?? '', 'base64').toString();
    if (pathname === `/v1-${this.program}/apiservers` && login === 'node:password-of-agents') {
      const others = this.servers.filter(({ role }) => role !== 'etcd').toReversed();
      return `${JSON.stringify(others.map(({ address }) => `${address}:6443`))}\n`;
    }
    if (pathname !== '/db/info' || login !== `server:${clusterPassword}` || !cluster) {
      return { error: `The requested URL returned error: ${cluster ? 401 : 500}` };
    }
    const members = [...cluster.members].map(([address, name], index) => ({
      ID: index + 1,
      name,
      peerURLs: [`https://${address}:2380`],
      clientURLs: [`https://${address}:2379`],
    }));
    return `${JSON.stringify({ members })}\n`;
  }

  private kubectl(own: RancherServer, { args, environment }: Call): Answer {
    const { server: url, kubeconfig = environment.KUBECONFIG, raw } = parseFlags(args);
    const apiServers = this.servers.filter(each => each.role !== 'etcd' && each.isRunning && this.clusterBehind(each));
    // The kubeconfig of a server without an API server leads to its load balancer.
    const local = own.role === 'etcd' && own.isRunning ? apiServers[0] : own;
    const server = url ? this.find(new URL(url).hostname) : local;
    const cluster = server && apiServers.includes(server) && this.clusters.get(this.clusterBehind(server) ?? '');
    if (!cluster || (kubeconfig !== undefined && !existsSync(kubeconfig))) {
      return server?.role === 'etcd'
        ? { error: 'Error from server (ServiceUnavailable): apiserver disabled' }
        : refused;
    }
    if (raw) {
      return raw.startsWith('/readyz') ? 'ok' : `{"metadata":{"resourceVersion":"${cluster.revision}"}}`;
    }
    const name = args[args.indexOf('node') + 1] ?? '';
    const member = this.nodes.get(name);
    if (member === undefined) {
      return args.includes('--ignore-not-found') ? '' : { error: `nodes "${name}" not found` };
    }
    if (args.includes('get')) {
      return args.some(arg => arg.includes(String.raw`annotations.etcd\.${this.program}\.cattle\.io/node-name}`))
        ? member
        : '';
    }
    this.changes.push(`delete ${name}`);
    this.nodes.delete(name);
    cluster.members.delete([...cluster.members].find(([, each]) => each === member)?.[0] ?? '');
    return '';
  }
}
