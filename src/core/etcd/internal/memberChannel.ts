/** The connection to one member. It is opened when needed and again after it broke, always with a deadline. */

import { Client, type ClientOptions, connectivityState, type Metadata, type ServiceError } from '@grpc/grpc-js';
import { onAbort, withSignal } from '../../base/abortSignals';
import { backoffPause } from '../../base/backoff';
import { getOrCreate } from '../../base/collections';
import { EtcdscopeError, hasCode, isEtcdscopeError, throwIfAborted } from '../../base/errors';
import type { Endpoint } from '../endpoint';
import { addressOf, type Target, type Transport } from '../transport';
import { Link, pingInterval } from './link';
import { type MemberStream, openMemberStream, type StreamCall } from './memberStream';
import { explainRefusal, reach } from './reach';
import { MemberCredentials } from './tls/memberCredentials';
import type { TlsMaterial } from './tlsMaterial';
import type { EncodedRequest } from './wire';

export interface ChannelOptions {
  readonly tls: TlsMaterial;
  readonly connectMilliseconds: number;
  /** In bytes. */
  readonly maxReceivedBytes: number;
  readonly transport?: Transport | undefined;
}

export interface UnaryCall extends EncodedRequest {
  readonly metadata: Metadata;
  /** The call can take longer while its connection delivers data. */
  readonly timeoutMilliseconds: number;
  readonly signal?: AbortSignal;
}

/**
 * Milliseconds between two new connections that only try to reach a different member. They double, because without a
 * quorum no member does better.
 */
const minRedialPause = 50;
const maxRedialPause = 8000;

export class MemberChannel {
  private redials = 0;
  private redialedAt = Number.NEGATIVE_INFINITY;
  /** Why a client was given up. gRPC would throw an error without a code for a further call on it. */
  private readonly abandoned = new WeakMap<Client, EtcdscopeError>();
  private client: Client | undefined;
  private connecting: Promise<Client> | undefined;
  private readonly closing = new AbortController();
  private closeReason: EtcdscopeError | undefined;
  /** Functions that each cancel one pending call. */
  private readonly cancels = new Set<() => void>();
  private readonly links = new WeakMap<Client, Link>();

  constructor(
    readonly endpoint: Endpoint,
    private readonly options: ChannelOptions,
  ) {}

  /**
   * Resolves when calls can be sent. Concurrent callers share one attempt.
   * @throws {EtcdscopeError} see {@link reach}; in this case, nothing was sent.
   */
  async ready(signal?: AbortSignal): Promise<Client> {
    throwIfAborted(signal);
    if (this.closing.signal.aborted) {
      throw this.closedError();
    }
    if (this.client && stateOf(this.client) === connectivityState.READY) {
      return this.client;
    }
    this.connecting ??= this.connect().finally(() => {
      this.connecting = undefined;
    });
    return withSignal(this.connecting, signal);
  }

  /**
   * Sends one call on a client that {@link ready} returned, and returns the bytes of the response.
   * @throws {ServiceError} as reported by gRPC; {@link EtcdscopeError} `cancelled` if the signal fires, `call.timeout`,
   * `connection.closed`, `message.notAskedFor` with facts `size` and `maxBytes`.
   */
  unary(client: Client, call: UnaryCall): Promise<Uint8Array> {
    throwIfAborted(call.signal);
    this.throwIfAbandoned(client);
    const link = this.linkOf(client);
    return new Promise((resolve, reject) => {
      const pending = client.makeUnaryRequest<Uint8Array, Uint8Array>(
        call.path,
        message => Buffer.from(message.buffer, message.byteOffset, message.byteLength),
        bytes => new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength),
        call.message,
        call.metadata,
        {},
        (error: ServiceError | null, answer?: Uint8Array) => {
          this.cancels.delete(cancel);
          forget();
          clearTimer();
          endCall();
          if (call.signal?.aborted) {
            reject(new EtcdscopeError('cancelled', { endpoint: this.endpoint.url }));
          } else if (isTimedOut) {
            reject(new EtcdscopeError('call.timeout', { endpoint: this.endpoint.url }));
          } else if (error) {
            reject(this.closing.signal.aborted ? this.closedError() : error);
          } else if (answer && answer.length > call.maxResponseBytes) {
            // gRPC only has a limit for all calls of a connection.
            const facts = { endpoint: this.endpoint.url, size: answer.length, maxBytes: call.maxResponseBytes };
            reject(new EtcdscopeError('message.notAskedFor', facts));
          } else {
            resolve(answer ?? new Uint8Array(0));
          }
        },
      );
      const cancel = () => pending.cancel();
      // Not gRPC's own deadline: gRPC sends that to the server, which can then return any error shortly before it.
      let isTimedOut = false;
      const endCall = link.beginCall();
      const clearTimer = link.setTimeout(() => {
        isTimedOut = true;
        cancel();
      }, call.timeoutMilliseconds);
      this.cancels.add(cancel);
      const forget = onAbort(call.signal, cancel);
    });
  }

  /**
   * Opens a stream on a client that {@link ready} returned. Its `onEnd` also receives {@link EtcdscopeError}
   * `connection.closed`.
   * @throws {EtcdscopeError} `connection.closed`.
   */
  stream(client: Client, call: StreamCall): MemberStream {
    if (this.closing.signal.aborted) {
      throw this.closedError();
    }
    this.throwIfAbandoned(client);
    const stream = openMemberStream(client, {
      ...call,
      onEnd: error => {
        this.cancels.delete(cancel);
        endCall();
        call.onEnd(error);
      },
    });
    const endCall = this.linkOf(client).beginCall();
    const cancel = () => {
      endCall();
      stream.cancel();
      call.onEnd(this.closedError());
    };
    this.cancels.add(cancel);
    return {
      ...stream,
      cancel: () => {
        this.cancels.delete(cancel);
        endCall();
        stream.cancel();
      },
    };
  }

  /** Closes this client, so that the next call opens a new connection, whatever state gRPC reports for the old one. */
  abandon(client: Client, reason = new EtcdscopeError('connection.lost', { endpoint: this.endpoint.url })): void {
    if (this.client === client) {
      this.abandoned.set(client, reason);
      this.hangUp();
    }
  }

  /**
   * Abandons a client whose member has no leader or lags, because a load balancer can lead a new connection to a
   * different member. Pending calls continue.
   */
  redial(client: Client, reason: EtcdscopeError): void {
    const elapsed = performance.now() - this.redialedAt;
    const isTooSoon = elapsed < backoffPause(this.redials, minRedialPause, maxRedialPause);
    // Closing a connection can end a port forward (kubernetes/kubernetes#111825).
    if (this.client !== client || this.options.transport || isTooSoon) {
      return;
    }
    this.redials = elapsed < 2 * maxRedialPause ? this.redials + 1 : 1;
    this.redialedAt = performance.now();
    this.abandon(client, hasCode(reason, 'cluster.noLeader') ? reason : undefined);
  }

  /** @param reason The error of all pending and later calls. Defaults to `connection.closed`. */
  close(reason?: EtcdscopeError): void {
    this.closeReason ??= reason;
    this.closing.abort();
    // Closing a channel does not end its pending calls.
    for (const cancel of this.cancels) {
      cancel();
    }
    this.hangUp();
  }

  private throwIfAbandoned(client: Client): void {
    const reason = this.abandoned.get(client);
    if (reason) {
      const { endpoint } = reason.facts;
      throw new EtcdscopeError(reason.code, { endpoint });
    }
  }

  private linkOf(client: Client): Link {
    return getOrCreate(this.links, client, () => new Link(() => undefined));
  }

  private async connect(): Promise<Client> {
    this.hangUp();
    const { transport } = this.options;
    try {
      return transport ? await this.connectThrough(transport) : await this.dial(this.endpoint);
    } catch (error) {
      throw this.closing.signal.aborted ? this.closedError() : error;
    }
  }

  private async connectThrough(transport: Transport): Promise<Client> {
    const route = await transport.routeTo(this.endpoint);
    try {
      const client = await this.dial({ ...this.endpoint, address: route.address });
      route.answered();
      return client;
    } catch (error) {
      throw isEtcdscopeError(error) ? route.failed(error) : error;
    }
  }

  private async dial(target: Target): Promise<Client> {
    const { tls, connectMilliseconds: timeoutMilliseconds } = this.options;
    const { signal } = this.closing;
    const check = (onAccepted?: () => void) => reach(target, tls, { timeoutMilliseconds, signal, onAccepted });
    const deadline = Date.now() + timeoutMilliseconds;
    throwIfAborted(signal);
    const failing = new AbortController();
    const security = new MemberCredentials(target, tls, failing.signal);
    const client = createClient(target, this.options, security);
    this.links.set(client, new Link(() => security.lastSocket));
    const giveUp = () => {
      client.close();
      failing.abort();
    };
    try {
      // The check resets its connection, which can end a port forward (kubernetes/kubernetes#111825).
      if (!target.address) {
        // The handshakes of both connections then take the same round trips.
        await check(() => client.getChannel().getConnectivityState(true));
      }
      throwIfAborted(signal);
    } catch (error) {
      giveUp();
      throw error;
    }
    this.client = client;
    try {
      await untilReady(client, deadline);
    } catch (cause) {
      this.client = undefined;
      giveUp();
      if (target.address && Date.now() >= deadline) {
        throw new EtcdscopeError('connection.timeout', { endpoint: target.url });
      }
      // gRPC does not report the reason. If the check finds none, the connection broke in between.
      const refusal = explainRefusal(target, tls, security.lastError);
      await check().catch(error => {
        // The refusal can have ended the port forward, so that the check meets only silence.
        throw refusal && !hasCode(error, 'connection.apiServer') ? refusal : error;
      });
      throw refusal ?? new EtcdscopeError('connection.lost', { endpoint: target.url, stage: 'dial' }, { cause });
    }
    return client;
  }

  private hangUp(): void {
    this.client?.close();
    this.client = undefined;
  }

  private closedError(): EtcdscopeError {
    const { code = 'connection.closed', facts } = this.closeReason ?? {};
    return new EtcdscopeError(code, { endpoint: this.endpoint.url, ...facts });
  }
}

function stateOf(client: Client): connectivityState {
  return client.getChannel().getConnectivityState(false);
}

function untilReady(client: Client, deadline: number): Promise<void> {
  const channel = client.getChannel();
  return new Promise((resolve, reject) => {
    const check = (error?: Error) => {
      const state = channel.getConnectivityState(true);
      if (state === connectivityState.READY) {
        resolve();
      } else if (error || state === connectivityState.TRANSIENT_FAILURE || state === connectivityState.SHUTDOWN) {
        reject(error ?? new Error(`The channel is in state ${connectivityState[state]}`));
      } else {
        channel.watchConnectivityState(state, deadline, check);
      }
    };
    check();
  });
}

function createClient(
  endpoint: Target,
  { tls, maxReceivedBytes }: ChannelOptions,
  security: MemberCredentials,
): Client {
  const dialed = addressOf(endpoint);
  // The explicit resolver prevents gRPC from interpreting a host as the name of one.
  const address =
    'path' in dialed
      ? `unix:${dialed.path}`
      : `dns:///${dialed.host.includes(':') ? `[${dialed.host}]` : dialed.host}:${dialed.port}`;
  const options: ClientOptions = {
    ...(tls.serverName !== undefined && { 'grpc.default_authority': tls.serverName }),
    'grpc.max_receive_message_length': maxReceivedBytes,
    // Closing the channel then also closes its sockets, instead of leaving them in a shared pool.
    'grpc.use_local_subchannel_pool': 1,
    // `Cluster` decides whether a call can be retried, depending on what it does.
    'grpc.enable_retries': 0,
    'grpc.service_config_disable_resolution': 1,
    // gRPC's own call statistics are not used.
    'grpc.enable_channelz': 0,
    // The check before the connection goes directly to the endpoint, so the connection must too.
    'grpc.enable_http_proxy': 0,
    // The number of bytes in flight. With HTTP/2's default of 64 KiB, a large response over a connection with high
    // latency would wait for a round trip after each 64 KiB. Each stream that its consumer pauses can buffer this much.
    'grpc-node.flow_control_window': 16 * 1024 * 1024,
    // A ping makes a living member send bytes. `Link` judges those, because gRPC would give up on an answer that waits
    // behind data.
    'grpc.keepalive_time_ms': pingInterval,
    'grpc.keepalive_timeout_ms': 2 ** 31 - 1,
    'grpc.initial_reconnect_backoff_ms': 250,
    'grpc.max_reconnect_backoff_ms': 2000,
  };
  return new Client(address, security, options);
}
