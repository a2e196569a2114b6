/** Turns the options and variables of a command into connections. Their names are those of etcdctl (etcdctl/ctlv3/ctl.go). */

import { resolve } from 'node:path';
import { parseEndpoints } from '../core/etcd/endpoint';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';
import { shortened } from '../report/messageText';
import { connectionNamed } from '../sources/settings/connectionNamed';
import { readUserSettings, type UserSettings } from '../sources/settings/userSettings';
import { UsageError } from './terminal';

export interface SourceOptions {
  readonly connection?: readonly string[];
  readonly snapshot?: readonly string[];
  readonly wal?: readonly string[];
  readonly ssh?: readonly string[];
  readonly kubeContext?: string;
  readonly kubeNamespace?: string;
  /** True if the current context of kubectl is the default source, instead of the variables of etcdctl. */
  readonly usesKubectl?: boolean;
  readonly endpoints?: string;
  readonly metricsEndpoints?: string;
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly tlsServerName?: string;
  readonly consistency?: 'l' | 's';
  readonly user?: string;
  readonly password?: string;
  readonly commandTimeout?: string;
  readonly encryptionConfiguration?: string;
  readonly settings?: string;
  /** True if only a password may come from the variables of etcdctl. */
  readonly ignoresVariables?: boolean;
}

type EtcdctlFlag = 'endpoints' | 'cacert' | 'cert' | 'key' | 'user' | 'password';

export function flagOf(options: SourceOptions, name: EtcdctlFlag): string | undefined {
  const isIgnored = options.ignoresVariables && name !== 'password';
  return options[name] ?? ((!isIgnored && process.env[`ETCDCTL_${name.toUpperCase()}`]) || undefined);
}

export async function readSettings({ settings }: SourceOptions): Promise<UserSettings> {
  return readUserSettings(settings || undefined);
}

/** Returns true if an option names a cluster that is not in the settings. */
export function namesCluster({ endpoints, ssh, kubeContext }: SourceOptions): boolean {
  return (endpoints ?? ssh ?? kubeContext) !== undefined;
}

/** Returns the context of kubectl to connect through, if any. @throws UsageError if one is required, and none is set. */
export async function chooseContext(options: SourceOptions, signal: AbortSignal): Promise<string | undefined> {
  if (!options.usesKubectl || namesCluster(options)) {
    return options.kubeContext;
  }
  const { currentContext } = await import('../sources/tunnels');
  const current = await currentContext({}, signal);
  if (!current) {
    throw new UsageError('kubectl has no current context. Check its kubeconfig, or name one with --context.');
  }
  return current;
}

/** Returns the cluster that etcdctl would use, or the one behind `--ssh` or `--kube-context`. */
export async function flagConnection(options: SourceOptions, signal: AbortSignal): Promise<ConnectionConfiguration> {
  const { ssh: [ssh, ...otherHosts] = [], kubeNamespace: namespace } = options;
  const context = await chooseContext(options, signal);
  if (otherHosts.length > 0) {
    throw new UsageError('Give --ssh only once. One node leads to all members.');
  }
  // With a tunnel, the ETCDCTL variables are ignored: they describe a cluster that this machine reaches directly.
  const flag = (name: EtcdctlFlag) => ((ssh ?? context) === undefined ? flagOf(options, name) : options[name]);
  const login = readLogin(flag);
  const typed = flag('endpoints');
  const name = typed ?? '127.0.0.1:2379';
  const endpoints = parseEndpoints(name.split(','), (login.tls ?? options.tlsServerName) !== undefined).map(
    ({ url }) => url,
  );
  const given = { ...(typed && { endpoints }), ...login };
  if (ssh !== undefined && context !== undefined) {
    throw new UsageError('Give only one of --ssh and --kube-context.');
  }
  const finders = () => import('../sources/tunnels');
  if (ssh !== undefined) {
    return (await finders()).connectionThroughSsh(ssh, { given, signal });
  }
  return context === undefined
    ? { id: 'cluster', name, endpoints, ...given }
    : (await finders()).connectionThroughKubectl({ context, ...(namespace && { namespace }) }, { given, signal });
}

/** Returns the certificates and the user in the flags of etcdctl. */
export function readLogin(
  flag: (name: EtcdctlFlag) => string | undefined,
): Pick<ConnectionConfiguration, 'tls' | 'username'> {
  const [caFile, certificateFile, keyFile] = (['cacert', 'cert', 'key'] as const).map(name => {
    const path = flag(name);
    return path && resolve(path);
  });
  const tls = { ...(caFile && { caFile }), ...(certificateFile && { certificateFile }), ...(keyFile && { keyFile }) };
  const [username] = flag('user')?.split(':') ?? [];
  return { ...(Object.keys(tls).length > 0 && { tls }), ...(username && { username }) };
}

/** Returns true if neither an option nor a variable says where the cluster is, or with which certificates it is reached. */
export function usesDefaultEndpoint(options: SourceOptions): boolean {
  const isGiven = (['endpoints', 'cacert', 'cert', 'key'] as const).some(name => flagOf(options, name));
  return !isGiven && !namesCluster(options) && !options.usesKubectl;
}

/** Returns the password for a connection. A password that was given together with a user name applies only to that user. */
export function passwordFor(
  { username }: Pick<ConnectionConfiguration, 'username'>,
  options: SourceOptions,
): string | undefined {
  const [user, password] = flagOf(options, 'user')?.split(/:(.*)/s) ?? [];
  return user !== undefined && user !== username ? options.password : (password ?? flagOf(options, 'password'));
}

/**
 * Returns a connection of the settings by its id or name.
 * @throws UsageError if there is no such connection.
 */
export async function settingsConnection(name: string, options: SourceOptions): Promise<ConnectionConfiguration> {
  const { connections, path } = await readSettings(options);
  const found = connectionNamed(connections, name);
  if (!found) {
    throw new UsageError(
      path === undefined
        ? 'No settings of VS Code with connections were found. Name the file with --settings.'
        : `There is no connection '${shortened(name)}' in ${path}. To list them, run: etcdscope connections`,
    );
  }
  return found;
}

/**
 * Returns the time limit of a call, in seconds. Like etcdctl, this accepts a duration such as `30s`.
 * @throws UsageError.
 */
export function timeoutOf({ commandTimeout = process.env.ETCDCTL_COMMAND_TIMEOUT || '10s' }: SourceOptions): number {
  const [, number, unit = 's'] = /^(\d{1,6}(?:\.\d+)?)(ms|s|m|h)?$/.exec(commandTimeout) ?? [];
  const seconds = Number(number) * ({ ms: 0.001, s: 1, m: 60, h: 3600 }[unit] ?? 1);
  if (!(seconds > 0 && seconds <= 86_400)) {
    throw new UsageError('--command-timeout must be a duration of up to a day, such as 30s.');
  }
  return seconds;
}
