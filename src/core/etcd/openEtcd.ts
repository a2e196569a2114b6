/** Opens a cluster or a KMS plugin. It loads gRPC, so it is loaded on first use. */

import { createHash, randomUUID } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { Client, credentials, type ServiceError, status } from '@grpc/grpc-js';
import { LRUCache } from 'lru-cache';
import { getOrCreate } from '../base/collections';
import { Limiter, onAbort, withinDeadline, withSignal } from '../base/concurrency';
import { EtcdscopeError, hasCode, throwIfAborted, throwIfUnexpected, throwUnless } from '../base/errors';
import type { CallOptions } from '../base/keyValue';
import { registryPrefixes } from '../kubernetes/registryPath';
import type { HistoryMark, TlsOptions } from './clusterTypes';
import { isDefragmenting } from './clusterTypes';
import { type Endpoint, endpointsViaEach, parseEndpoints, type Transport } from './endpoint';
import { EtcdStore, type Timeouts } from './etcdStore';
import type { ReachOptions } from './internal/apiServer';
import type { Credentials } from './internal/authentication';
import { Cluster } from './internal/cluster';
import { ClusterHistory } from './internal/clusterHistory';
import { memberListMethod, statusMethod } from './internal/clusterMessages';
import { rangeMethod } from './internal/keyValueMessages';
import { KineStore } from './internal/kineStore';
import {
  type KmsCiphertext,
  type KmsStatus,
  kmsDecryptMethod,
  kmsEncryptMethod,
  kmsStatusMethod,
} from './internal/kms/kmsMessages';
import { type ChannelOptions, MemberChannel } from './internal/memberChannel';
import { versionOverHttp } from './internal/members/versionOverHttp';
import { reach } from './internal/reach';
import { requireOneCluster } from './internal/requireOneCluster';
import { readSystemAuthorities } from './internal/systemAuthorities';
import { checkTlsMaterial } from './internal/tlsMaterial';
import type { Method } from './internal/wire';
import { MemberAccess } from './memberAccess';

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

/**
 * Detects whether the server at `host:port` uses TLS. Sends a TLS handshake without a client certificate and, if the
 * server does not understand that, an HTTP/2 connection preface. Never sends a user name, password, token or key.
 *
 * Returns undefined if the server does not respond, or in neither protocol.
 * @throws {EtcdscopeError} `configuration.invalid` if the address is invalid; `connection.apiServer` for an API server
 * of Kubernetes; `cancelled`.
 */
export async function detectTls(address: string, options: ReachOptions): Promise<boolean | undefined> {
  const [endpoint] = parseEndpoints([`https://${address}`], true);
  if (!endpoint) {
    return undefined;
  }
  try {
    await reach(endpoint, {}, options);
    return true;
  } catch (error) {
    throwIfUnexpected(error, 'cancelled', 'connection.apiServer');
    if (error.code === 'connection.tlsToPlaintext') {
      return false;
    }
    if (error.code === 'tls.other' && error.facts.answer === 'closed') {
      return undefined;
    }
    // The certificate is not trusted yet, the server requires a client certificate, or it uses a different protocol
    // over TLS.
    return /^tls\./.test(error.code) || error.code === 'connection.notEtcd' ? true : undefined;
  }
}

// A KMS v2 plugin of the API server, called over its unix socket in the same way as the API server calls it.

/** How to reach the plugin of a `kms` provider. */
export interface KmsPluginOptions {
  /** The name of the provider, as in the values that it encrypted. */
  readonly name: string;
  /** The absolute path of the plugin's unix socket. */
  readonly socket: string;
  /** The timeout of each call. Defaults to 3 seconds, as in the API server. */
  readonly timeoutMilliseconds?: number;
}

export interface KmsCallOptions {
  readonly signal?: AbortSignal;
}

/**
 * All methods throw EtcdscopeError `encryption.kmsFailed` with facts `keyName`, `socket` and `reason`: `noSocket`,
 * `notASocket`, `denied`, `refused`, `timeout`, `notKms`, `badAnswer`, or `answer` with `status`, that of gRPC;
 * `cancelled` if the signal fires or the plugin was closed.
 */
export interface KmsPlugin {
  readonly socket: string;
  /** Returns the decrypted data key or seed. Results are cached until the plugin is closed. */
  decrypt(request: KmsCiphertext, options?: KmsCallOptions): Promise<Uint8Array>;
  /** Returns true if {@link KmsPlugin.decrypt} has a cached result for this request. */
  knows(request: KmsCiphertext): boolean;
  encrypt(plaintext: Uint8Array, options?: KmsCallOptions): Promise<KmsCiphertext>;
  status(options?: KmsCallOptions): Promise<KmsStatus>;
  /** Cancels pending calls and clears the cache. */
  close(): void;
}

const usualTimeout = 3000;
/** The maximum number of concurrent calls. A plugin may have to call a remote service for each. */
const maxCalls = 8;
/** In bytes. The API server accepts at most 1 kB of key, 1 kB of ciphertext and 32 kB of annotations. */
const maxReceivedBytes = 64 * 1024;

/**
 * The maximum number of cached results. Since Kubernetes 1.29, an API server has one seed for each of its starts.
 * Before, each write had its own key.
 */
const maxAnswers = 1000;

/** Creates a client for a plugin. Connects on the first call. */
export function openKmsPlugin(options: KmsPluginOptions): KmsPlugin {
  return new SocketPlugin(options);
}

class SocketPlugin implements KmsPlugin {
  readonly socket: string;
  private readonly limiter = new Limiter(maxCalls);
  /** The results that the plugin has decrypted, only in memory. The least recently used ones are removed first. */
  private readonly answers = new LRUCache<string, Uint8Array>({ max: maxAnswers });
  private readonly running = new Map<string, Promise<Uint8Array>>();
  private readonly closing = new AbortController();
  private client: Client | undefined;

  constructor(private readonly options: KmsPluginOptions) {
    this.socket = options.socket;
  }

  knows(request: KmsCiphertext): boolean {
    return this.answers.has(requestId(request));
  }

  decrypt(request: KmsCiphertext, { signal }: KmsCallOptions = {}): Promise<Uint8Array> {
    const id = requestId(request);
    const known = this.answers.get(id);
    if (known) {
      this.answers.set(id, known);
      return Promise.resolve(known);
    }
    const run = getOrCreate(this.running, id, () =>
      this.decryptAnew(id, request).finally(() => this.running.delete(id)),
    );
    return withSignal(run, signal);
  }

  async encrypt(plaintext: Uint8Array, { signal }: KmsCallOptions = {}): Promise<KmsCiphertext> {
    return this.call(kmsEncryptMethod, { plaintext, uid: randomUUID() }, signal);
  }

  async status({ signal }: KmsCallOptions = {}): Promise<KmsStatus> {
    return this.call(kmsStatusMethod, undefined, signal);
  }

  close(): void {
    this.closing.abort();
    this.answers.clear();
    this.client?.close();
    this.client = undefined;
  }

  private async decryptAnew(id: string, request: KmsCiphertext): Promise<Uint8Array> {
    const answer = await this.call(kmsDecryptMethod, { ...request, uid: randomUUID() });
    if (!this.closing.signal.aborted) {
      this.answers.set(id, answer);
    }
    return answer;
  }

  private async call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    signal?: AbortSignal,
  ): Promise<Response> {
    const ends = signal ? AbortSignal.any([signal, this.closing.signal]) : this.closing.signal;
    return this.limiter.run(async () => {
      await this.checkSocket();
      const bytes = await this.unary(method.path, method.encode(request), ends);
      try {
        return method.decode(bytes, request);
      } catch (cause) {
        throw this.failed({ reason: 'badAnswer' }, cause);
      }
    }, ends);
  }

  private unary(path: string, message: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    throwIfAborted(signal);
    this.client ??= new Client(`unix:${this.options.socket}`, credentials.createInsecure(), {
      'grpc.max_receive_message_length': maxReceivedBytes,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.enable_retries': 0,
      'grpc.service_config_disable_resolution': 1,
      // In milliseconds. A plugin that was just started answers the next call.
      'grpc.initial_reconnect_backoff_ms': 100,
      'grpc.max_reconnect_backoff_ms': 1000,
    });
    const { client } = this;
    return new Promise((resolve, reject) => {
      const pending = client.makeUnaryRequest<Uint8Array, Uint8Array>(
        path,
        sent => Buffer.from(sent.buffer, sent.byteOffset, sent.byteLength),
        received => new Uint8Array(received.buffer, received.byteOffset, received.byteLength),
        message,
        { deadline: Date.now() + (this.options.timeoutMilliseconds ?? usualTimeout) },
        (error: ServiceError | null, answer?: Uint8Array) => {
          forget();
          if (signal.aborted) {
            reject(new EtcdscopeError('cancelled'));
          } else if (error) {
            reject(this.failed(factsOf(error), error));
          } else {
            resolve(answer ?? new Uint8Array(0));
          }
        },
      );
      const forget = onAbort(signal, () => pending.cancel());
    });
  }

  /** Reports problems with the path. gRPC would only report that the socket is unavailable. */
  private async checkSocket(): Promise<void> {
    const stats = await stat(this.options.socket).catch((error: NodeJS.ErrnoException) => {
      const isDenied = error.code === 'EACCES' || error.code === 'EPERM';
      // The other errors, such as ENOENT and ELOOP, mean that the path does not lead to a file.
      throw this.failed({ reason: isDenied ? 'denied' : 'noSocket' }, error);
    });
    if (!stats.isSocket()) {
      throw this.failed({ reason: 'notASocket' });
    }
  }

  private failed(facts: { readonly reason: string; readonly status?: string }, cause?: unknown): EtcdscopeError {
    const { name: keyName, socket } = this.options;
    return new EtcdscopeError(
      'encryption.kmsFailed',
      { provider: 'kms', version: 'v2', keyName, socket, ...facts },
      { cause },
    );
  }
}

/** Omits the plugin's message, because it can repeat the request or contain a key. */
function factsOf(error: ServiceError): { readonly reason: string; readonly status?: string } {
  switch (error.code) {
    case status.DEADLINE_EXCEEDED:
      return { reason: 'timeout' };
    case status.UNIMPLEMENTED:
      return { reason: 'notKms' };
    case status.UNAVAILABLE:
      return { reason: /EACCES|EPERM/.test(error.details) ? 'denied' : 'refused' };
    default:
      return { reason: 'answer', status: status[error.code] };
  }
}

/**
 * Returns an id that is equal for equal requests: a hash of everything that the plugin can base its result on, each
 * part with its length.
 */
function requestId({ ciphertext, keyId, annotations }: KmsCiphertext): string {
  const hash = createHash('sha256');
  const add = (part: Uint8Array | string) => hash.update(`${Buffer.byteLength(part)}:`).update(part);
  add(ciphertext);
  add(keyId);
  for (const [name, value] of [...annotations].sort(([a], [b]) => (a < b ? -1 : 1))) {
    add(name);
    add(value);
  }
  return hash.digest('base64');
}
