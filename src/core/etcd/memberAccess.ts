/** Asks single members, instead of the cluster. */

import { withSignal } from '../base/abortSignals';
import { emptyBytes } from '../base/bytes';
import { getOrCreate } from '../base/collections';
import { EtcdscopeError, throwUnless } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import { parseRoute } from '../base/routeName';
import { type MemberCallOptions, pause, withinDeadline } from '../base/timers';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { advertisedAddress, type UnusableAddress, usualMetricsAddresses } from './advertisedAddress';
import type { CertificateDetails, PeerCertificate } from './certificates';
import { type Endpoint, endpointVia } from './endpoint';
import type { Intermediary } from './intermediary';
import type { ReachOptions } from './internal/apiServer';
import type { CallSettings, Cluster } from './internal/cluster';
import { memberListMethod, statusMethod } from './internal/clusterMessages';
import type { ResponseHeader } from './internal/header';
import { rangeMethod, rangeOf, rangeResult, readTransactionMethod } from './internal/keyValueMessages';
import { type ChannelOptions, MemberChannel } from './internal/memberChannel';
import { clientCertificate, readCertificate, readPeerCertificate } from './internal/members/handshake';
import { HttpReader } from './internal/members/httpGet';
import { Intermediaries } from './internal/members/intermediaries';
import {
  type AuthenticationStatus,
  alarmListMethod,
  authStatusMethod,
  hashKvMethod,
  type MemberAlarm,
} from './internal/members/memberMessages';
import { type SnapshotChunk, type SnapshotStreamOptions, streamSnapshot } from './internal/members/snapshotStream';
import { reach } from './internal/reach';
import type { Method } from './internal/wire';
import type { HttpAnswer, KeyspaceHash, MemberStatus, Members } from './memberStatus';
import { RoundTrips } from './roundTrips';
import type { Target } from './transport';

/** The options of an HTTP GET request to a member. */
export interface HttpOptions extends MemberCallOptions {
  /** The maximum size of the body. Defaults to 4 MiB. */
  readonly maxBytes?: number;
  /** Opens a separate connection, which a load balancer can lead to a different member. */
  readonly isFresh?: boolean;
}

/**
 * The maximum number of advertised addresses that one connection uses. A cluster should have at most seven members, and
 * a health check uses two addresses of each. A list that keeps changing must not turn this process into a port scanner.
 */
const maxAdvertisedAddresses = 16;
/**
 * The maximum size of a response from an advertised address: a malicious member list can make many of them respond at
 * once.
 */
const maxBytesFromAdvertised = 16 * 1024 * 1024;

/** The time to wait for the routes to all members, in milliseconds. */
const maxPreparationMilliseconds = 10_000;

const defaultMostBytes = 4 * 1024 * 1024;
const maxStatusBytes = 64 * 1024;

/** The calls of {@link MemberAccess} that change nothing. */
export type MemberReader = Omit<MemberAccess, 'change'>;

/**
 * Calls individual members, at the endpoints of the connection and at those that the members advertise, always with the
 * TLS settings and the token of the connection. Therefore an advertised address is used only if the token cannot reach
 * a server outside the cluster. Every call ends at its deadline, whatever the member does.
 *
 * Each call throws the same errors as those of the store, and `call.timeout` with fact `milliseconds`. Fact `endpoint`
 * names the member.
 */
export class MemberAccess {
  /** The channels to advertised addresses. */
  private readonly found = new Map<string, MemberChannel>();
  /** The URLs of advertised addresses that can be used. */
  private readonly accepted = new Set<string>();
  /** The addresses of {@link metricsAddresses} by their URLs. They get only GET requests, and so never the token. */
  private readonly forMetrics = new Map<string, Endpoint>();
  /** The guessed ones among them that have not shown yet that they do not use TLS. */
  private readonly unconfirmedPlaintext = new Set<string>();
  private readonly http: HttpReader;
  private readonly intermediaries: Intermediaries;
  readonly roundTrips = new RoundTrips();
  private prepared: Promise<unknown> | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly own: readonly Endpoint[],
    private readonly channelOptions: ChannelOptions,
    /** True if the connection authenticates with user name and password. */
    readonly hasCredentials: boolean,
    /** Where the user says that the members serve their metrics. */
    private readonly metricsEndpoints: readonly Endpoint[] = [],
  ) {
    this.http = new HttpReader(channelOptions.tls);
    this.intermediaries = new Intermediaries({
      members: (url, options) => this.members(url, options),
      countEmptyKey: (url, options) =>
        this.call(url, readTransactionMethod, [{ key: emptyBytes, countOnly: true, isSerializable: true }], options),
      ...(!channelOptions.transport && {
        membersOverNewConnection: (url, options) => {
          const channel = this.newChannel(this.endpointOf(url));
          return this.call(url, memberListMethod, undefined, options, channel).finally(() => channel.close());
        },
      }),
    });
  }

  /** The endpoints of the connection. With several hosts, each names its host: see `nameRoute`. */
  get endpoints(): readonly string[] {
    return this.own.map(({ url }) => url);
  }

  /** Returns those of the {@link endpoints} that have this URL: one for each host. */
  routesTo(url: string): readonly string[] {
    return this.endpoints.filter(route => parseRoute(route).url === url);
  }

  get hasClientCertificate(): boolean {
    return this.channelOptions.tls.certificate !== undefined;
  }

  /** The client certificate of the connection; undefined if there is none. */
  get clientCertificate(): CertificateDetails | undefined {
    const { certificate } = this.channelOptions.tls;
    return certificate && clientCertificate(certificate);
  }

  /** Returns the endpoint for an address from the member list, or the reason why it is not used. */
  resolve(advertisedUrl: string): { readonly endpoint: string } | { readonly reason: UnusableAddress } {
    const address = this.advertised(advertisedUrl);
    return typeof address === 'string' ? { reason: address } : { endpoint: address.url };
  }

  /**
   * Sets up the routes to all members once, if the connection has a transport. That can take longer than the deadline
   * of a call.
   * @throws {EtcdscopeError} `cancelled`; nothing else.
   */
  async prepare(signal?: AbortSignal): Promise<void> {
    const { transport, connectMilliseconds: timeoutMilliseconds } = this.channelOptions;
    if (!transport) {
      return;
    }
    const routeToAll = async () => {
      const list = await this.cluster.call(memberListMethod, undefined, { timeoutMilliseconds }).catch(() => undefined);
      const others = list?.members.filter(({ id }) => id !== list.header.memberId) ?? [];
      const advertised = others.map(({ clientUrls: [url = ''] }) => this.advertised(url));
      const further = advertised
        .filter(address => typeof address !== 'string')
        .filter(({ url }) => this.routesTo(url).length === 0);
      const endpoints = [...this.own, ...further];
      await Promise.allSettled(endpoints.map(endpoint => transport.routeTo(endpoint)));
    };
    const done = new AbortController();
    this.prepared ??= Promise.race([
      routeToAll().finally(() => done.abort()),
      pause(maxPreparationMilliseconds, done.signal),
    ]);
    await withSignal(this.prepared, signal);
  }

  /** See {@link Intermediaries.at}. */
  intermediaryAt(endpoint: string, options: MemberCallOptions, memberId?: bigint): Promise<Intermediary | undefined> {
    return this.intermediaries.at(endpoint, options, memberId);
  }

  status(endpoint: string, options: MemberCallOptions): Promise<MemberStatus> {
    return this.roundTrips.time(endpoint, () => this.call(endpoint, statusMethod, undefined, options));
  }

  /** Returns a separate connection to a member, on which no other data is in the way. The caller closes it. */
  openConnection(endpoint: string) {
    const channel = this.newChannel(this.endpointOf(endpoint));
    return {
      status: (options: MemberCallOptions) => this.call(endpoint, statusMethod, undefined, options, channel),
      reader: (options: () => MemberCallOptions) => this.reader(endpoint, options, channel),
      close: () => channel.close(),
    };
  }

  /** Returns the member list, as known to this member. */
  members(endpoint: string, options: MemberCallOptions): Promise<Members> {
    return this.roundTrips.time(endpoint, () => this.call(endpoint, memberListMethod, undefined, options));
  }

  /** Returns the alarms of all members, agreed on by a quorum. */
  alarms(endpoint: string, options: MemberCallOptions): Promise<readonly MemberAlarm[]> {
    return this.call(endpoint, alarmListMethod, undefined, options);
  }

  /**
   * Returns the hash of the keyspace at a revision.
   * @throws {EtcdscopeError} `revision.compacted`, `revision.future`.
   */
  hashKv(endpoint: string, revision: bigint, options: MemberCallOptions): Promise<KeyspaceHash> {
    return this.call(endpoint, hashKvMethod, revision, options);
  }

  /**
   * Returns whether authentication is enabled.
   * @throws {EtcdscopeError} `call.unsupported` or `connection.notEtcd` before 3.5.
   */
  authStatus(endpoint: string, options: MemberCallOptions): Promise<AuthenticationStatus> {
    return this.call(endpoint, authStatusMethod, undefined, options);
  }

  /** Reads one key without its value. A linearizable read requires a quorum, a serializable one only this member. */
  async look(
    endpoint: string,
    request: { readonly key: Uint8Array; readonly isSerializable: boolean },
    options: MemberCallOptions,
  ): Promise<ResponseHeader> {
    return (await this.call(endpoint, rangeMethod, { ...request, countOnly: true }, options)).header;
  }

  /** Returns the number of keys that this member has at a revision. Requires no quorum. */
  async countKeys(endpoint: string, revision: bigint, options: MemberCallOptions): Promise<number> {
    const request = { ...prefixRange(emptyBytes), revision, countOnly: true, isSerializable: true };
    return (await this.call(endpoint, rangeMethod, request, options)).count;
  }

  /**
   * Streams the database of a member, followed by its SHA-256 digest. Requires no quorum, and the role `root` if
   * authentication is enabled. The server waits if the consumer lags.
   * @throws {EtcdscopeError} `call.timeout` if nothing arrives for `silentMilliseconds` while the consumer waits.
   */
  snapshot(endpoint: string, options: SnapshotStreamOptions): AsyncGenerator<SnapshotChunk, void, undefined> {
    return streamSnapshot(this.cluster, this.channelTo(endpoint), options);
  }

  /** Returns a reader that reads keys from one member. `options` is called for each call and returns its timeout. */
  reader(endpoint: string, options: () => MemberCallOptions, channel?: MemberChannel): KeyspaceReader {
    return {
      range: async (request, { signal } = {}) => {
        const response = await this.call(
          endpoint,
          rangeMethod,
          request,
          { ...options(), ...(signal && { signal }) },
          channel,
        );
        return rangeResult(response, response.header.revision);
      },
      ranges: requests =>
        this.cluster.operationLimit.read(requests, async some => {
          const response = await this.call(endpoint, readTransactionMethod, some, options(), channel);
          return some.map((_, index) => rangeResult(rangeOf(response, index), response.header.revision));
        }),
    };
  }

  /** Returns where the member at an endpoint can serve its metrics, other than on its client port. */
  metricsAddresses(endpoint: string): readonly string[] {
    const { metricsEndpoints, own, channelOptions } = this;
    const member = this.endpointOf(endpoint);
    const candidates =
      metricsEndpoints.length > 0 ? metricsEndpoints : usualMetricsAddresses(member, own, channelOptions.transport);
    const addresses = candidates.map(address => endpointVia(address, member.via));
    const isGuessed = metricsEndpoints.length === 0 && own.some(({ isSecure }) => isSecure);
    for (const address of addresses) {
      if (isGuessed && !address.isSecure && !this.forMetrics.has(address.url)) {
        this.unconfirmedPlaintext.add(address.url);
      }
      this.forMetrics.set(address.url, address);
    }
    return addresses.map(({ url }) => url);
  }

  /** Sends a GET request to a client port, or to one of {@link metricsAddresses}. The response can have any status. */
  httpGet(endpoint: string, path: string, options: HttpOptions): Promise<HttpAnswer> {
    const target = this.forMetrics.get(endpoint) ?? this.endpointOf(endpoint);
    const { maxBytes = defaultMostBytes, isFresh } = options;
    return withinDeadline(endpoint, options, async signal => {
      const routed = await this.routed(target);
      if (this.unconfirmedPlaintext.has(endpoint)) {
        await this.confirmPlaintext(routed, { timeoutMilliseconds: options.timeoutMilliseconds, signal });
      }
      return this.http.get(routed, path, { maxBytes, signal, isFresh });
    });
  }

  /**
   * Tries a handshake first. etcd logs plaintext on a port with TLS as a fault, which a diagnosis would then report.
   * @throws {EtcdscopeError} `connection.plaintextToTls`, and as {@link reach}.
   */
  private async confirmPlaintext(target: Target, options: ReachOptions): Promise<void> {
    try {
      await reach({ ...target, isSecure: true }, this.channelOptions.tls, options);
    } catch (error) {
      throwUnless(error, 'connection.tlsToPlaintext');
      this.unconfirmedPlaintext.delete(target.url);
      return;
    }
    throw new EtcdscopeError('connection.plaintextToTls', { endpoint: target.url });
  }

  /**
   * Returns the certificate from an additional handshake, for a port that does not answer GET requests. Only for
   * `https` endpoints.
   */
  certificate(endpoint: string, options: MemberCallOptions): Promise<CertificateDetails | undefined> {
    const target = this.endpointOf(endpoint);
    return withinDeadline(endpoint, options, async signal =>
      readCertificate(await this.routed(target), this.channelOptions.tls, signal),
    );
  }

  /** Asks for the status through the JSON gateway, without credentials. The response can have any status. */
  gatewayStatus(endpoint: string, options: MemberCallOptions): Promise<HttpAnswer> {
    const target = this.endpointOf(endpoint);
    return withinDeadline(endpoint, options, async signal =>
      this.http.get(await this.routed(target), '/v3/maintenance/status', {
        maxBytes: maxStatusBytes,
        signal,
        method: 'POST',
      }),
    );
  }

  /**
   * Returns the certificate at a peer URL. Undefined without TLS, and if {@link resolve} does not accept the address.
   */
  async peerCertificate(url: string, options: MemberCallOptions): Promise<PeerCertificate | undefined> {
    const target = url.startsWith('https:') ? this.advertised(url) : undefined;
    return typeof target === 'object'
      ? withinDeadline(url, options, async signal => readPeerCertificate(await this.routed(target), signal))
      : undefined;
  }

  /**
   * Returns true if the member accepts clients without a certificate. Tests this with an additional handshake.
   * Only for `https` endpoints.
   */
  async acceptsNoCertificate(endpoint: string, options: MemberCallOptions): Promise<boolean> {
    const target = this.endpointOf(endpoint);
    const { ca, serverName } = this.channelOptions.tls;
    const { timeoutMilliseconds } = options;
    return withinDeadline(endpoint, options, async signal => {
      try {
        await reach(
          await this.routed(target),
          { ca, ...(serverName && { serverName }) },
          { timeoutMilliseconds, signal },
        );
        return true;
      } catch (error) {
        throwUnless(error, 'tls.clientCertificateRequired');
        return false;
      }
    });
  }

  /**
   * Sends a call that changes the cluster or the member. In its errors, fact `outcome: 'unknown'` means that the member
   * may have done it, or may still be doing it.
   */
  change<Request, Response>(
    endpoint: string,
    method: Method<Request, Response>,
    request: Request,
    settings: CallSettings,
  ): Promise<Response> {
    return this.cluster.callOver(this.channelTo(endpoint), method, request, settings);
  }

  close(): void {
    for (const channel of this.found.values()) {
      channel.close();
    }
    this.found.clear();
    this.http.close();
  }

  private call<Request, Response>(
    endpoint: string,
    method: Method<Request, Response>,
    request: Request,
    options: MemberCallOptions,
    channel = this.channelTo(endpoint),
  ): Promise<Response> {
    const { timeoutMilliseconds, transferMilliseconds = 0 } = options;
    const whole = { ...options, timeoutMilliseconds: timeoutMilliseconds + transferMilliseconds };
    return withinDeadline(endpoint, whole, signal =>
      this.cluster.callOver(channel, method, request, { timeoutMilliseconds, signal }),
    );
  }

  private async routed(endpoint: Endpoint): Promise<Target> {
    const route = await this.channelOptions.transport?.routeTo(endpoint);
    return route ? { ...endpoint, address: route.address } : endpoint;
  }

  private channelTo(endpoint: string): MemberChannel {
    const own = this.cluster.channelTo(endpoint);
    if (own) {
      return own;
    }
    const target = this.endpointOf(endpoint);
    return getOrCreate(this.found, target.url, () => this.newChannel(target));
  }

  private newChannel(target: Endpoint): MemberChannel {
    const maxReceivedBytes = Math.min(this.channelOptions.maxReceivedBytes, maxBytesFromAdvertised);
    return new MemberChannel(target, { ...this.channelOptions, maxReceivedBytes });
  }

  /** @throws {EtcdscopeError} `configuration.invalid` for an address that {@link resolve} does not accept. */
  private endpointOf(url: string): Endpoint {
    const own = this.own.find(endpoint => endpoint.url === url);
    if (own) {
      return own;
    }
    const address = this.advertised(url);
    if (typeof address === 'string') {
      throw new EtcdscopeError('configuration.invalid', { field: 'endpoint', reason: address });
    }
    return address;
  }

  private advertised(url: string): Endpoint | UnusableAddress {
    const address = advertisedAddress(url, this.own);
    if (typeof address === 'string' || this.routesTo(address.url).length > 0 || this.accepted.has(address.url)) {
      return address;
    }
    if (this.hasCredentials && !this.isVerified(address)) {
      return 'unverifiedAddress';
    }
    if (this.accepted.size >= maxAdvertisedAddresses) {
      return 'tooManyAddresses';
    }
    this.accepted.add(address.url);
    return address;
  }

  /**
   * Returns true if the TLS handshake proves that the server is a member of the cluster. A certificate of a public
   * authority proves nothing, because anyone can get one.
   */
  private isVerified({ isSecure }: Endpoint): boolean {
    const { ca, isSystemCa, serverName } = this.channelOptions.tls;
    return isSecure && ((ca !== undefined && !isSystemCa) || serverName !== undefined);
  }
}
