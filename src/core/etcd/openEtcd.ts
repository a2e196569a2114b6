/** Opens a cluster. This file loads gRPC, so it is loaded on first use. */

import { EtcdscopeError, hasCode, throwIfAborted, throwUnless } from '../base/errors';
import type { CallOptions } from '../base/keyValue';
import { withinDeadline } from '../base/timers';
import { registryPrefixes } from '../kubernetes/registryPath';
import type { Endpoint } from './endpoint';
import { endpointsViaEach, parseEndpoints } from './endpoint';
import type { Timeouts } from './etcdStore';
import { EtcdStore } from './etcdStore';
import type { HistoryMark } from './historyMark';
import type { Credentials } from './internal/authentication';
import { Cluster } from './internal/cluster';
import { ClusterHistory } from './internal/clusterHistory';
import { memberListMethod, statusMethod } from './internal/clusterMessages';
import { rangeMethod } from './internal/keyValueMessages';
import { KineStore } from './internal/kineStore';
import type { ChannelOptions } from './internal/memberChannel';
import { MemberChannel } from './internal/memberChannel';
import { versionOverHttp } from './internal/members/versionOverHttp';
import { requireOneCluster } from './internal/requireOneCluster';
import { readSystemAuthorities } from './internal/systemAuthorities';
import { checkTlsMaterial } from './internal/tlsMaterial';
import { isDefragmenting } from './isDefragmenting';
import { MemberAccess } from './memberAccess';
import type { TlsOptions } from './tlsOptions';
import type { Transport } from './transport';

/** How {@link openEtcd} reaches a cluster and authenticates. */
export interface EtcdOptions extends CallOptions {
  /** One or more members of one cluster, as `http(s)://host:port`. */
  readonly endpoints: readonly string[];
  /**
   * The `--listen-metrics-urls` of the members, in any order. They are asked if a client port does not serve metrics.
   */
  readonly metricsEndpoints?: readonly string[] | undefined;
  readonly tls?: TlsOptions;
  /** Leads to the members, if this machine cannot dial them. The caller closes it. */
  readonly transport?: Transport | undefined;
  readonly auth?: Credentials;
  /** Refuses every write with `store.readOnly`, before anything is sent. */
  readonly readOnly?: boolean;
  readonly timeouts?: Timeouts;
  /** The maximum size of a response, in bytes. Defaults to 64 MiB. A larger response throws `message.tooLarge`. */
  readonly maxReceivedBytes?: number;
  /**
   * The history known to an earlier connection, see `EtcdStore.history`. If the cluster has a different one,
   * `cluster.replaced` is thrown.
   */
  readonly history?: HistoryMark;
  /**
   * The set that becomes `etcdPrefixes` of the store, so that it outlasts the connection. The usual prefixes are added
   * to it.
   */
  readonly etcdPrefixes?: Set<string>;
  /** Gets the version of the member that answers, if it reports one. Asking now saves a round trip. */
  readonly onVersion?: (version: string) => void;
}

const defaultTimeouts: Required<Timeouts> = { connect: 5000, call: 10_000, range: 60_000, watch: 5000 };
const maxMetricsEndpoints = 16;
const maxVersionMilliseconds = 1500;
const maxMetricsMilliseconds = 1500;
const defaultMostReceivedBytes = 64 * 1024 * 1024;

/**
 * Opens a cluster: checks the options, then that a member responds, is an etcd server, and accepts the user. Also opens
 * a cluster without a leader, unless a password must be checked: the data that can still be read is especially
 * important then.
 *
 * @throws {EtcdscopeError} `configuration.invalid` and `tls.…` for invalid options, before any connection is opened;
 * `connection.…`, `tls.…`, `auth.…` for problems with the cluster; `cluster.replaced`; `cancelled`.
 */
export async function openEtcd(options: EtcdOptions): Promise<EtcdStore> {
  const hasTls = options.tls !== undefined && Object.values(options.tls).some(Boolean);
  const endpoints = endpointsViaEach(parseEndpoints(options.endpoints, hasTls), options.transport?.hosts);
  // Each can have its own scheme.
  const metricsEndpoints = (options.metricsEndpoints ?? [])
    .slice(0, maxMetricsEndpoints)
    .flatMap(url => parseEndpoints([url], false));
  const given = checkTlsMaterial(options.tls ?? {});
  const isSystemCa = !given.ca && [...endpoints, ...metricsEndpoints].some(({ isSecure }) => isSecure);
  const tls = isSystemCa ? { ...given, ca: await readSystemAuthorities(), isSystemCa } : given;
  const timeouts = checkTimeouts(options.timeouts);
  const channelOptions = {
    tls,
    transport: options.transport,
    connectMilliseconds: timeouts.connect,
    maxReceivedBytes: options.maxReceivedBytes ?? defaultMostReceivedBytes,
  };
  const channels = endpoints.map(endpoint => new MemberChannel(endpoint, channelOptions));
  const credentials = options.auth?.username ? options.auth : undefined;
  const cluster = new Cluster(channels, credentials, timeouts.call, new ClusterHistory(options.history));
  const access = new MemberAccess(cluster, endpoints, channelOptions, credentials !== undefined, metricsEndpoints);
  try {
    const { signal, onVersion } = options;
    const asking = onVersion && cluster.call(statusMethod, undefined, { timeoutMilliseconds: timeouts.call, signal });
    // The other request explains a failure better.
    asking?.catch(() => undefined);
    const isKine = (await checkAnswer(cluster, timeouts.call, signal)) === 'kine';
    // With authentication, etcd 3.6.0 to 3.6.11 report the version only to root.
    await asking?.then(
      ({ version }) => onVersion?.(version),
      error => throwUnless(error, 'auth.permissionDenied'),
    );
    if (options.transport?.hosts) {
      await requireOneCluster(cluster, channels, { timeoutMilliseconds: timeouts.connect, signal });
    }
    const { etcdPrefixes = new Set<string>() } = options;
    for (const prefix of registryPrefixes) {
      etcdPrefixes.add(prefix);
    }
    return isKine
      ? new KineStore(cluster, true, timeouts, access, etcdPrefixes)
      : new EtcdStore(cluster, options.readOnly ?? false, timeouts, access, etcdPrefixes, credentials?.username);
  } catch (error) {
    try {
      const blocked = await blockedGrpc(error, endpoints, channelOptions, options.signal);
      // A member that was starting answers both now.
      const isLasting =
        blocked && (await checkAnswer(cluster, timeouts.call, options.signal).catch(() => 'blocked')) === 'blocked';
      throw isLasting ? blocked : await explainTimeout(error, access, options.signal);
    } finally {
      access.close();
      cluster.close();
    }
  }
}

/** Returns the error, with the fact `isDefragmenting` if that is why the member has not answered. */
async function explainTimeout(error: unknown, access: MemberAccess, signal: AbortSignal | undefined): Promise<unknown> {
  if (!hasCode(error, 'call.timeout') || error.facts.endpoint === undefined) {
    return error;
  }
  const { endpoint, milliseconds = maxMetricsMilliseconds } = error.facts;
  const timeoutMilliseconds = Math.min(milliseconds, maxMetricsMilliseconds);
  return (await isDefragmenting(access, endpoint, { timeoutMilliseconds, signal }))
    ? new EtcdscopeError('call.timeout', { ...error.facts, isDefragmenting: true })
    : error;
}

/**
 * Returns a more precise error if the endpoint does not speak gRPC, but etcd answers there over HTTP, as behind
 * `proxy_pass` of nginx.
 */
async function blockedGrpc(
  error: unknown,
  endpoints: readonly Endpoint[],
  { tls, transport, connectMilliseconds }: ChannelOptions,
  signal: AbortSignal | undefined,
): Promise<EtcdscopeError | undefined> {
  const isCandidate = hasCode(error, 'connection.notEtcd', 'connection.lost', 'call.failed');
  const endpoint = isCandidate && endpoints.find(({ url }) => url === error.facts.endpoint);
  if (!endpoint) {
    return undefined;
  }
  const timeoutMilliseconds = Math.min(connectMilliseconds, maxVersionMilliseconds);
  const version = await withinDeadline(endpoint.url, { timeoutMilliseconds, signal }, async ending => {
    const route = await transport?.routeTo(endpoint);
    return versionOverHttp({ ...endpoint, ...(route && { address: route.address }) }, tls, ending);
  }).catch(() => undefined);
  throwIfAborted(signal);
  return version === undefined
    ? undefined
    : new EtcdscopeError('connection.noGrpc', { endpoint: endpoint.url, version });
}

/**
 * Sends the smallest request that only etcd can answer, and that a member answers without consulting the other members.
 */
async function checkAnswer(cluster: Cluster, timeoutMilliseconds: number, signal: AbortSignal | undefined) {
  const question = { key: new Uint8Array([0]), countOnly: true, isSerializable: true };
  try {
    await cluster.call(rangeMethod, question, { timeoutMilliseconds, signal });
  } catch (error) {
    // kine refuses serializable reads, and lists one member with its name (k3s-io/kine, pkg/server/kv.go and
    // cluster.go).
    if (hasCode(error, 'call.unsupported')) {
      const list = await cluster
        .call(memberListMethod, undefined, { timeoutMilliseconds, signal })
        .catch(() => undefined);
      if (list?.members[0]?.name === 'kine') {
        return 'kine';
      }
    }
    // A user who may not read this key is nevertheless a valid user.
    throwUnless(error, 'auth.permissionDenied');
  }
  return 'etcd';
}

function checkTimeouts(given: Timeouts = {}): Required<Timeouts> {
  const timeouts = { ...defaultTimeouts };
  for (const name of ['connect', 'call', 'range', 'watch'] as const) {
    const milliseconds = given[name] ?? defaultTimeouts[name];
    if (!Number.isFinite(milliseconds) || milliseconds <= 0) {
      throw new EtcdscopeError('configuration.invalid', { field: `timeouts.${name}`, reason: 'malformed' });
    }
    timeouts[name] = milliseconds;
  }
  return timeouts;
}
