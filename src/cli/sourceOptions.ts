/** Turns the options and variables of a command into connections. Their names are those of etcdctl (etcdctl/ctlv3/ctl.go). */

import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseEndpoints } from '../core/etcd/endpoint';
import { type ConnectionConfiguration, wayText } from '../report/connectionConfiguration';
import { shortened } from '../report/messageText';
import { connectionNamed } from '../sources/settings/connectionNamed';
import { readUserSettings, type UserSettings } from '../sources/settings/userSettings';
import { UsageError } from './terminal';

export interface SourceOptions {
  readonly connection?: readonly string[];
  readonly snapshot?: readonly string[];
  readonly wal?: readonly string[];
  readonly ssh?: string;
  readonly kubeContext?: string;
  readonly kubeNamespace?: string;
  readonly endpoints?: string;
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly user?: string;
  readonly password?: string;
  readonly commandTimeout?: string;
  readonly encryptionConfiguration?: string;
  readonly settings?: string;
}

type EtcdctlFlag = 'endpoints' | 'cacert' | 'cert' | 'key' | 'user' | 'password';

function flagOf(options: SourceOptions, name: EtcdctlFlag): string | undefined {
  return options[name] ?? (process.env[`ETCDCTL_${name.toUpperCase()}`] || undefined);
}

export function hasEndpoints(options: SourceOptions): boolean {
  return flagOf(options, 'endpoints') !== undefined;
}

export async function settingsOf({ settings = process.env.ETCDSCOPE_SETTINGS }: SourceOptions): Promise<UserSettings> {
  return readUserSettings(settings || undefined);
}

/** Returns true if an option names a cluster that is not in the settings. */
export function namesCluster({ endpoints, ssh, kubeContext }: SourceOptions): boolean {
  return (endpoints ?? ssh ?? kubeContext) !== undefined;
}

/** Returns the cluster that etcdctl would use, or the one behind `--ssh` or `--kube-context`. */
export async function flagConnection(options: SourceOptions, signal: AbortSignal): Promise<ConnectionConfiguration> {
  const { ssh, kubeContext: context, kubeNamespace: namespace } = options;
  // With a tunnel, the ETCDCTL variables are ignored: they describe a cluster that this machine reaches directly.
  const flag = (name: EtcdctlFlag) => ((ssh ?? context) === undefined ? flagOf(options, name) : options[name]);
  const [caFile, certificateFile, keyFile] = (['cacert', 'cert', 'key'] as const).map(name => {
    const path = flag(name);
    return path && resolve(path);
  });
  const tls = { ...(caFile && { caFile }), ...(certificateFile && { certificateFile }), ...(keyFile && { keyFile }) };
  const hasTls = Object.keys(tls).length > 0;
  const typed = flag('endpoints');
  const name = typed ?? '127.0.0.1:2379';
  const endpoints = parseEndpoints(name.split(','), hasTls).map(({ url }) => url);
  const [username] = flag('user')?.split(':') ?? [];
  const given = { ...(typed && { endpoints }), ...(hasTls && { tls }), ...(username && { username }) };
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

/** Returns the connections that share an endpoint with the given one, even if they use a different name for its host. */
export async function connectionsAt(
  given: ConnectionConfiguration,
  all: readonly ConnectionConfiguration[],
): Promise<readonly ConnectionConfiguration[]> {
  if (wayText(given) !== undefined) {
    // Tunnels are compared by their remote host, because their endpoints are relative to it, and often just 127.0.0.1.
    const placeOf = ({ ssh, kubectl }: ConnectionConfiguration) =>
      ssh?.replace(/^.*@/, '') ?? `${kubectl?.context} ${kubectl?.namespace}`;
    return all.filter(each => placeOf(each) === placeOf(given));
  }
  const direct = all.filter(each => wayText(each) === undefined);
  const own = new Set(direct.length > 0 ? await addressesOf(given) : []);
  const addresses = await Promise.all(direct.map(addressesOf));
  return direct.filter((_, index) => addresses[index]?.some(address => own.has(address)));
}

/** The time limit of a DNS lookup, in milliseconds. Other connections can belong to a network that is not reachable now. */
const maxLookup = 2000;

async function addressesOf({ endpoints }: ConnectionConfiguration): Promise<readonly string[]> {
  const { lookup } = await import('node:dns/promises');
  const ofEndpoints = parseEndpoints(endpoints, false).map(async ({ host, port }) => {
    const found = await Promise.race([
      lookup(host, { all: true }).catch(() => []),
      sleep(maxLookup, [], { ref: false }),
    ]);
    return [host.toLowerCase(), ...found.map(({ address }) => address)].map(
      address => `${address.replace(/^::ffff:/, '').replace(/^(0\.0\.0\.0|::1?)$/, '127.0.0.1')} ${port}`,
    );
  });
  return (await Promise.all(ofEndpoints)).flat();
}

/**
 * Adds `production` and `readOnly` from the connections in the settings that share an endpoint, so that these marks protect a cluster
 * however it is addressed.
 */
export async function withKnownMarks(
  given: ConnectionConfiguration,
  options: SourceOptions,
): Promise<ConnectionConfiguration> {
  const { connections } = await settingsOf(options);
  const same = await connectionsAt(
    given,
    connections.filter(({ production, readOnly }) => production || readOnly),
  );
  const [production, readOnly] = [same.find(each => each.production), same.find(each => each.readOnly)];
  return {
    ...given,
    ...(production && { name: production.name, production: true }),
    ...(readOnly && { name: readOnly.name, readOnly: true }),
  };
}

/** Returns the password for a connection. A password that was given together with a user name applies only to that user. */
export function passwordFor({ username }: ConnectionConfiguration, options: SourceOptions): string | undefined {
  const [user, password] = flagOf(options, 'user')?.split(/:(.*)/s) ?? [];
  return user !== undefined && user !== username ? options.password : (password ?? flagOf(options, 'password'));
}

/**
 * Returns a connection of the settings by its id or name.
 * @throws UsageError if there is no such connection.
 */
export async function settingsConnection(name: string, options: SourceOptions): Promise<ConnectionConfiguration> {
  const { connections, path } = await settingsOf(options);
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
