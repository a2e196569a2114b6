/**
 * Turns the options and variables of a command into connections. Their names are those of etcdctl
 * (etcdctl/ctlv3/ctl.go).
 */

import { resolve } from 'node:path';
import { firstMatchingAnswer } from '#core/base/concurrency';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { parseEndpoints } from '#core/etcd/endpoint';
import { shortened } from '#report/messageText';
import {
  defaultEndpoint,
  findTlsSetting,
  isSchemeUnknown,
  readEndpoints,
  readLogin,
  readSpelledEndpoints,
} from '#sources/etcdctl/givenCluster';
import type { Flags } from '#sources/etcdctl/givenSettings';
import { connectionNamed, markAsProduction } from '#sources/settings/connectionNamed';
import { connectionProblemSentence } from '#sources/settings/connectionProblemSentence';
import { readUserSettings, type UserSettings } from '#sources/settings/userSettings';
import { readGiven, readGivenForTunnel } from './etcdctlOptions';
import { UsageError } from './terminal';

export interface SourceOptions extends Flags {
  readonly connection?: readonly string[];
  readonly snapshot?: readonly string[];
  readonly wal?: readonly string[];
  readonly ssh?: readonly string[];
  readonly kubeContext?: string;
  readonly kubeNamespace?: string;
  readonly createPod?: boolean;
  readonly podImage?: string;
  /** The texts that confirm a change and a Pod. */
  readonly confirm?: readonly string[];
  /** True if the current context of kubectl is the default source, instead of the variables of etcdctl. */
  readonly usesKubectl?: boolean;
  readonly metricsEndpoints?: string;
  readonly tlsServerName?: string;
  readonly consistency?: 'l' | 's';
  readonly encryptionConfiguration?: string;
  readonly settings?: string;
  readonly kubeconfig?: string;
  /** The name of an environment of the repository. */
  readonly environment?: string | undefined;
  /** The connections that the repository marks as production. */
  readonly productionNames?: readonly string[];
  /** True if the options name the cluster of an environment that is production. */
  readonly isProduction?: boolean;
  /** True if the command sends the password of a user that it adds or changes. */
  readonly sendsPassword?: boolean;
  /** True if `--yes` says that nobody is there to answer, although there can be a terminal. */
  readonly isUnattended?: boolean;
  /** True if only a password and time limits may come from the variables of etcdctl. */
  readonly ignoresVariables?: boolean;
}

export async function readSettings({ settings, productionNames = [] }: SourceOptions): Promise<UserSettings> {
  const found = await readUserSettings(settings || undefined);
  const files = found.files.map(file => ({ ...file, entries: markAsProduction(file.entries, productionNames) }));
  const connections = markAsProduction(found.connections, productionNames).map(each => ({
    ...each,
    spelledEndpoints: found.spelledEndpoints?.get(each.id) ?? [],
  }));
  return { ...found, files, connections };
}

/** Returns the connections of all settings files, also the invalid ones. Their marks protect their clusters. */
export async function readEntries(options: SourceOptions): Promise<readonly ConnectionConfiguration[]> {
  return (await readSettings(options)).files.flatMap(file => file.entries);
}

export function describeMissingSettings({ settings }: SourceOptions): string {
  return settings
    ? `${shortened(settings)} has no valid connection in the setting etcdscope.connections.`
    : 'No settings of VS Code with connections were found. Name the file with --settings.';
}

/** Returns true if an option names a cluster that is not in the settings. */
export function namesCluster({ endpoints, discoverySrv, ssh, kubeContext }: SourceOptions): boolean {
  return (endpoints ?? discoverySrv ?? ssh ?? kubeContext) !== undefined;
}

/**
 * Returns the context of kubectl to connect through, if any.
 * @throws UsageError if one is required, and none is set.
 */
export async function chooseContext(options: SourceOptions, signal: AbortSignal): Promise<string | undefined> {
  if (!options.usesKubectl || namesCluster(options)) {
    return options.kubeContext;
  }
  const { currentContext } = await import('#sources/tunnels/index');
  const current = await currentContext({}, signal);
  if (!current) {
    throw new UsageError('kubectl has no current context. Check its kubeconfig, or name one with --context.');
  }
  return current;
}

/** Returns the cluster that etcdctl would use, or the one behind `--ssh` or `--kube-context`. */
export async function flagConnection(options: SourceOptions, signal: AbortSignal): Promise<ConnectionConfiguration> {
  const { ssh, kubeNamespace: namespace } = options;
  const context = await chooseContext(options, signal);
  const isDirect = (ssh ?? context) === undefined;
  const settings = isDirect ? readGiven(options) : readGivenForTunnel(options);
  const { tlsServerName: serverName, sendsPassword } = options;
  const login = readLogin(settings, resolve);
  const typed = settings.discoverySrv?.value || settings.endpoints?.value;
  const name = typed ?? defaultEndpoint;
  const urls = await readEndpoints(settings, { resolvePath: resolve, sendsPassword, serverName, signal });
  let endpoints: readonly string[] = parseEndpoints(urls, (login.tls ?? serverName) !== undefined).map(
    ({ url }) => url,
  );
  if (isDirect && serverName === undefined && isSchemeUnknown(settings)) {
    endpoints = await withDetectedScheme(endpoints, signal);
  }
  const given = { ...(typed && { endpoints }), ...login };
  if (ssh !== undefined && context !== undefined) {
    throw new UsageError('Give only one of --ssh and --kube-context.');
  }
  const finders = () => import('#sources/tunnels/index');
  const spelledEndpoints = readSpelledEndpoints(settings);
  if (ssh !== undefined) {
    return { ...(await (await finders()).connectionThroughSsh(ssh, { given, signal })), spelledEndpoints };
  }
  return context === undefined
    ? { id: 'cluster', name, endpoints, spelledEndpoints, ...given }
    : (await finders()).connectionThroughKubectl({ context, ...(namespace && { namespace }) }, { given, signal });
}

/** The time limit of finding out whether a member uses TLS, in milliseconds. */
const maxDetection = 1500;

/**
 * Returns unencrypted endpoints as `https` if the first one that answers uses TLS. etcd logs plaintext on such a port
 * as a fault, which a diagnosis would then report.
 */
async function withDetectedScheme(endpoints: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
  const { detectTls } = await import('#core/etcd/detectTls');
  const answered = new AbortController();
  const reaching = { timeoutMilliseconds: maxDetection, signal: AbortSignal.any([signal, answered.signal]) };
  const addresses = endpoints.map(url => url.slice('http://'.length));
  const answers = addresses.map(address => detectTls(address, reaching));
  const isSecure = await firstMatchingAnswer(answers, answer => answer !== undefined).finally(() => answered.abort());
  return isSecure ? addresses.map(address => `https://${address}`) : endpoints;
}

/** Returns true if an option or a variable names the endpoints. */
export function hasEndpoints(options: SourceOptions): boolean {
  const { endpoints, discoverySrv } = readGiven(options);
  return (endpoints ?? discoverySrv) !== undefined;
}

/**
 * Returns true if neither an option nor a variable says where the cluster is, or with which certificates it is reached.
 */
export function usesDefaultEndpoint(options: SourceOptions): boolean {
  const isGiven = hasEndpoints(options) || findTlsSetting(readGiven(options)) !== undefined;
  return !isGiven && !namesCluster(options) && !options.usesKubectl;
}

/**
 * Returns a connection of the settings by its id or name.
 * @throws UsageError if there is no such connection.
 */
export async function settingsConnection(name: string, options: SourceOptions): Promise<ConnectionConfiguration> {
  const { connections, path, files } = await readSettings(options);
  const found = connectionNamed(connections, name);
  if (!found) {
    const sentence =
      path === undefined
        ? describeMissingSettings(options)
        : `There is no connection '${shortened(name)}' in ${path}. To list them, run: etcdscope connections`;
    const ignored = files.flatMap(({ problems = [] }) => problems).find(({ isIgnored }) => isIgnored);
    throw new UsageError(ignored ? `${sentence}\n${connectionProblemSentence(ignored)}` : sentence);
  }
  return found;
}
