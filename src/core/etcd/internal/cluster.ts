/**
 * Sends calls to a cluster: signs in, selects the member, tries the next one if that is safe, and gives each error its
 * code.
 */

import { type Client, Metadata } from '@grpc/grpc-js';
import {
  type ErrorCode,
  type ErrorFacts,
  EtcdscopeError,
  hasCode,
  isEtcdscopeError,
  throwIfAborted,
  throwUnless,
} from '../../base/errors';
import { isListOfProxies } from '../intermediary';
import { Authentication, type Credentials } from './authentication';
import { type CheckedConnection, ClusterHistory } from './clusterHistory';
import { authenticateMethod, memberListMethod } from './clusterMessages';
import { rangeMethod } from './keyValueMessages';
import type { MemberChannel } from './memberChannel';
import type { MemberStream } from './memberStream';
import { OperationLimit } from './operationLimit';
import { askMember, type MemberAnswer, readWhileAlive } from './readWhileAlive';
import { isLearnerRefusal, isServiceError, translateError, translateUnreadable } from './translateError';
import { MemberOrder, type MemberTrial, tryMembers } from './tryMembers';
import { encodeRequest, type Method } from './wire';

export interface CallSettings {
  readonly timeoutMilliseconds: number;
  readonly signal?: AbortSignal;
  /** Added to the facts of an error. */
  readonly facts?: ErrorFacts;
  /** Verifies right before the call that the cluster still has the same history. */
  readonly isCritical?: boolean;
  /** See `CheckedConnection`. */
  readonly mayHideRestart?: boolean;
}

export interface StreamSettings {
  readonly signal?: AbortSignal;
  /** Added to the facts of an error. */
  readonly facts?: ErrorFacts;
  onMessage(bytes: Uint8Array): void;
  /** Called once, as the last callback. */
  onEnd(error: EtcdscopeError): void;
}

export interface MemberStreamSettings extends Omit<StreamSettings, 'onEnd'> {
  /** True if the member must refuse or end the stream when it has no leader. */
  readonly needsLeader: boolean;
  /** Called once, as the last callback: without an error if the server ended the stream normally. */
  onEnd(error: EtcdscopeError | undefined): void;
}

export interface ClusterStream extends MemberStream {
  readonly endpoint: string;
  /** The token that the stream was opened with. */
  readonly token: string | undefined;
  /** Requests the member's status on the same connection. Resolves with undefined if it does not respond in time. */
  ask(milliseconds: number): Promise<MemberAnswer | undefined>;
  /** Treats the connection as broken: the next call opens a new one. */
  abandon(): void;
  /** See `MemberChannel.redial`. */
  redial(reason: EtcdscopeError): void;
}

/** The time, in milliseconds, that a member has to return its status while a call to it is not answered. */
const statusMilliseconds = 1000;

/** Milliseconds: the shortest time limit that is recognized, and how much the ages of two streams can differ. */
const minStreamLimit = 5000;
const streamLimitTolerance = 1000;

/** The connection to one member. */
interface Route {
  readonly channel: MemberChannel;
  readonly client: Client;
  readonly token: string | undefined;
}

interface AttemptSettings extends CallSettings {
  /** True if a different member can handle the call, so that it ends as soon as this one stops responding. */
  readonly canMove?: boolean;
  /** True if any member will do, so that a new connection is worth a try if this one leads to a member in trouble. */
  readonly mayRedial?: boolean;
}

export class Cluster {
  readonly authentication: Authentication;
  readonly operationLimit = new OperationLimit();
  private readonly order: MemberOrder;
  /** The age at which a stream last broke, and when, in milliseconds. */
  private brokenStream: { readonly age: number; readonly time: number } | undefined;

  constructor(
    private readonly channels: readonly MemberChannel[],
    credentials: Credentials | undefined,
    /** The timeout for signing in, and for the calls that check the history. */
    private readonly callMilliseconds: number,
    readonly history = new ClusterHistory(),
  ) {
    this.order = new MemberOrder(channels);
    this.authentication = new Authentication(credentials && (() => this.signIn(credentials)));
    history.onDidEnd(error => this.close(error));
  }

  get endpoints(): readonly string[] {
    return this.channels.map(channel => channel.endpoint.url);
  }

  /**
   * Calls the member that responded last. If it cannot be reached, nothing was sent, and the next one is tried. A read
   * is also sent to the next one if the connection broke, or if the member does not even return its status. It is not
   * sent again after a timeout: a request that is slow on one member would put load on all of them. The next call
   * begins with a different member.
   *
   * A write is sent only once. To avoid sending it to a member that hangs, a small read first finds one that works.
   *
   * @throws {EtcdscopeError} with fact `outcome: 'unknown'` for a write that may or may not have gone through;
   * `cluster.replaced` if the cluster has a different history than before, see {@link ClusterHistory}.
   */
  async call<Request, Response>(
    method: Method<Request, Response>,
    request: Request,
    settings: CallSettings,
  ): Promise<Response> {
    const key = method.agreedKey?.(request);
    if (method.isWrite && key && this.channels.length > 1 && !this.order.isFirstProven) {
      await this.findWorkingMember(key, settings);
    }
    return this.signedIn(settings, token =>
      this.tryAnyMember({ ...settings, isWrite: method.isWrite }, token, (channel, canMove) =>
        this.prefer(channel, key !== undefined, () =>
          this.attemptInHistory(channel, method, request, token, { ...settings, canMove, mayRedial: true }),
        ),
      ),
    );
  }

  /** Calls the member at an endpoint, and no other. */
  async callMember<Request, Response>(
    endpoint: string,
    method: Method<Request, Response>,
    request: Request,
    settings: CallSettings,
  ): Promise<Response> {
    const member = this.channelTo(endpoint);
    if (!member) {
      throw new EtcdscopeError('configuration.invalid', { field: 'endpoint', reason: 'unknown', endpoint });
    }
    return this.signedIn(settings, token =>
      tryMembers([member], { ...settings, isWrite: method.isWrite }, channel =>
        this.attemptInHistory(channel, method, request, token, settings),
      ),
    );
  }

  /** The index, among the endpoints, of the member that is called first. */
  get preferredMember(): number {
    return this.channels.indexOf(this.order.first);
  }

  /** The member that is called first. */
  get preferredChannel(): MemberChannel {
    return this.order.first;
  }

  /**
   * Opens a stream to one member. The member ends it if it loses its quorum. If the stream breaks, the caller must open
   * a new one.
   * @throws {EtcdscopeError} if the member cannot be reached, or the user cannot sign in.
   */
  openStream(member: number, path: string, settings: StreamSettings): Promise<ClusterStream> {
    const channel = this.channels[member] as MemberChannel;
    const facts = { endpoint: channel.endpoint.url, ...settings.facts };
    return this.openStreamOver(channel, path, {
      ...settings,
      needsLeader: true,
      onEnd: error => settings.onEnd(error ?? new EtcdscopeError('connection.lost', facts)),
    });
  }

  /** Like {@link openStream}, over a separate channel, as in {@link callOver}. */
  async openStreamOver(channel: MemberChannel, path: string, settings: MemberStreamSettings): Promise<ClusterStream> {
    const token = await this.authentication.current(settings.signal);
    const client = await channel.ready(settings.signal);
    throwIfAborted(settings.signal);
    this.history.willUse(client);
    const metadata = createMetadata(token, settings.needsLeader);
    const facts = { endpoint: channel.endpoint.url, ...settings.facts };
    const openedAt = performance.now();
    const explainFailure = (error: Error) => {
      const problem = this.withTimeLimit(explainEnd(error, facts), performance.now() - openedAt);
      if (hasCode(problem, 'cluster.noLeader')) {
        channel.redial(client, problem);
      }
      return problem;
    };
    const stream = channel.stream(client, {
      path,
      metadata,
      onMessage: settings.onMessage,
      onEnd: error => settings.onEnd(error && explainFailure(error)),
    });
    return {
      ...stream,
      endpoint: channel.endpoint.url,
      token,
      ask: milliseconds => askMember(channel, client, metadata, milliseconds),
      abandon: () => channel.abandon(client),
      redial: reason => channel.redial(client, reason),
    };
  }

  /**
   * Calls a member over a separate channel, for example one to a member that was discovered later. Otherwise like
   * {@link callMember}. The response is not compared with the known history: no write depends on it, and an advertised
   * address can lead to a different cluster.
   */
  callOver<Request, Response>(
    channel: MemberChannel,
    method: Method<Request, Response>,
    request: Request,
    settings: CallSettings,
  ): Promise<Response> {
    return this.signedIn(settings, token =>
      tryMembers([channel], { ...settings, isWrite: method.isWrite }, () =>
        this.attempt(channel, method, request, token, settings),
      ),
    );
  }

  /** Returns the channel to one of the {@link endpoints}. */
  channelTo(endpoint: string): MemberChannel | undefined {
    return this.channels.find(channel => channel.endpoint.url === endpoint);
  }

  /** @param reason The error of pending and later calls. Defaults to `connection.closed`. */
  close(reason?: EtcdscopeError): void {
    for (const channel of this.channels) {
      channel.close(reason);
    }
  }

  /**
   * Adds the token to a call, and retries it with a new token if the first one was refused. A refused call has no
   * effect, so this is safe for writes too.
   */
  private async signedIn<Response>(
    { signal }: CallSettings,
    send: (token: string | undefined) => Promise<Response>,
  ): Promise<Response> {
    const token = await this.authentication.current(signal);
    try {
      return await send(token);
    } catch (error) {
      if (!(await this.authentication.forgetRefused(token, error))) {
        throw error;
      }
      return send(await this.authentication.current(signal));
    }
  }

  /**
   * Adds the age of a stream to its error if the stream before broke at the same age. That is the time limit of a proxy:
   * Traefik 3 ends every request after 60 seconds by default.
   */
  private withTimeLimit(error: EtcdscopeError, age: number): EtcdscopeError {
    if (error.code !== 'connection.lost' || age < minStreamLimit) {
      return error;
    }
    const before = this.brokenStream;
    // Streams that were opened together also break together when a member stops.
    const isLimit =
      before &&
      Math.abs(age - before.age) < streamLimitTolerance &&
      performance.now() - age > before.time - streamLimitTolerance;
    this.brokenStream = { age, time: performance.now() };
    return isLimit
      ? new EtcdscopeError(error.code, { ...error.facts, milliseconds: Math.round(age) }, { cause: error.cause })
      : error;
  }

  /** As {@link tryMembers} with all endpoints. If none has a leader, finds out whether that means a lost quorum. */
  private tryAnyMember<Response>(
    trial: MemberTrial,
    token: string | undefined,
    send: (channel: MemberChannel, canMove: boolean) => Promise<Response>,
  ): Promise<Response> {
    const countVoters = async (channel: MemberChannel) => {
      const settings = { timeoutMilliseconds: statusMilliseconds, signal: trial.signal };
      const list = await this.attempt(channel, memberListMethod, undefined, token, settings);
      return isListOfProxies(list) ? undefined : list.members.filter(({ isLearner }) => !isLearner).length;
    };
    return tryMembers(this.order.members, { ...trial, countVoters }, send);
  }

  /** Finds a member that responds with the agreement of a quorum, so that the next call begins with it. */
  private async findWorkingMember(key: Uint8Array, { signal, facts }: CallSettings): Promise<void> {
    const settings = { timeoutMilliseconds: this.callMilliseconds, signal, facts };
    try {
      await this.call(rangeMethod, { key, countOnly: true }, settings);
    } catch (error) {
      // A working member also returns this error, to users who can only write.
      throwUnless(error, 'auth.permissionDenied');
    }
  }

  private async attempt<Request, Response>(
    channel: MemberChannel,
    method: Method<Request, Response>,
    request: Request,
    token: string | undefined,
    settings: AttemptSettings,
  ): Promise<Response> {
    const client = await channel.ready(settings.signal);
    return this.exchange({ channel, client, token }, method, request, settings);
  }

  /** Like {@link attempt}, but only as long as the cluster has the same history. */
  private async attemptInHistory<Request, Response>(
    channel: MemberChannel,
    method: Method<Request, Response>,
    request: Request,
    token: string | undefined,
    settings: AttemptSettings,
  ): Promise<Response> {
    const client = await channel.ready(settings.signal);
    const route = { channel, client, token };
    const connection: CheckedConnection = {
      client,
      send: (sent, message) => this.exchange(route, sent, message, settings),
      ask: (sent, message) =>
        this.exchange(route, sent, message, {
          timeoutMilliseconds: this.callMilliseconds,
          mayRedial: settings.mayRedial,
        }),
      signal: settings.signal,
      isCritical: settings.isCritical,
      mayHideRestart: settings.mayHideRestart,
    };
    return this.history.call(connection, method, request);
  }

  private async exchange<Request, Response>(
    { channel, client, token }: Route,
    method: Method<Request, Response>,
    request: Request,
    settings: AttemptSettings,
  ): Promise<Response> {
    const needsLeader = method.agreedKey?.(request) !== undefined || method === authenticateMethod;
    const metadata = createMetadata(token, needsLeader);
    const facts = { endpoint: channel.endpoint.url, ...settings.facts };
    const encoded = encodeRequest(method, request);
    const { timeoutMilliseconds, canMove = false } = settings;
    const ask = () => askMember(channel, client, createMetadata(token, false), statusMilliseconds);
    const send = (signal?: AbortSignal) => channel.unary(client, { ...encoded, metadata, timeoutMilliseconds, signal });
    let bytes: Uint8Array;
    try {
      bytes = method.isWrite
        ? await send(settings.signal)
        : await readWhileAlive({ signal: settings.signal, needsLeader, canMove, ask }, send);
    } catch (error) {
      const problem = await explain(error, { isWrite: method.isWrite, timeoutMilliseconds, facts, ask });
      if (settings.mayRedial && hasCode(problem, 'cluster.noLeader', 'call.timeout')) {
        channel.redial(client, problem);
      }
      throw problem;
    }
    try {
      return method.decode(bytes, request);
    } catch (cause) {
      throw translateUnreadable(cause, { ...facts, ...(method.isWrite && { outcome: 'unknown' }) });
    }
  }

  /** Returns a new token. Sends none: etcd 3.4 refuses even this call with one that a new password has made invalid. */
  signIn({ username, password }: Credentials): Promise<string> {
    // As in etcdctl, `name:password` is a name if a second password is given.
    const facts = { username: username.replace(/:.*/s, ':…') };
    const settings = { timeoutMilliseconds: this.callMilliseconds, facts };
    const request = { name: username, password };
    return this.tryAnyMember({ ...settings, isWrite: false }, undefined, (channel, canMove) =>
      this.prefer(channel, true, () =>
        this.attempt(channel, authenticateMethod, request, undefined, { ...settings, canMove, mayRedial: true }),
      ),
    );
  }

  /**
   * Lets the next call begin with this member if it responds, and try it last if it is silent, has no leader or is a
   * learner.
   * @param isAgreed True if a quorum agrees on the response.
   */
  private async prefer<Response>(
    channel: MemberChannel,
    isAgreed: boolean,
    send: () => Promise<Response>,
  ): Promise<Response> {
    try {
      const response = await send();
      this.order.answered(channel, isAgreed);
      return response;
    } catch (error) {
      if (hasCode(error, 'call.timeout', 'connection.timeout', 'cluster.noLeader') || isLearnerRefusal(error)) {
        this.order.failed(channel);
      }
      throw error;
    }
  }
}

/**
 * @param needsLeader Lets a member without a leader refuse the call immediately, instead of waiting for one until its
 * own timeout (etcd-io/etcd, server/etcdserver/api/v3rpc/interceptor.go).
 */
function createMetadata(token: string | undefined, needsLeader: boolean): Metadata {
  const metadata = new Metadata();
  if (needsLeader) {
    // See etcd-io/etcd, api/v3rpc/rpctypes/metadatafields.go.
    metadata.set('hasleader', 'true');
  }
  if (token !== undefined) {
    metadata.set('token', token);
  }
  return metadata;
}

function explainEnd(error: Error, facts: ErrorFacts): EtcdscopeError {
  if (isServiceError(error)) {
    return translateError(error, facts);
  }
  return isEtcdscopeError(error) ? error : new EtcdscopeError('connection.lost', facts, { cause: error });
}

interface FailedCall {
  readonly isWrite: boolean;
  readonly timeoutMilliseconds: number;
  readonly facts: ErrorFacts;
  ask(): Promise<MemberAnswer | undefined>;
}

async function explain(error: unknown, { isWrite, timeoutMilliseconds, facts, ask }: FailedCall): Promise<unknown> {
  const problem = isServiceError(error) ? translateError(error, facts) : error;
  if (!isEtcdscopeError(problem)) {
    return problem;
  }
  const withFacts = (code: ErrorCode, more: ErrorFacts = {}) => {
    const uncertain = isWrite ? { outcome: 'unknown' } : {};
    return new EtcdscopeError(code, { ...problem.facts, ...more, ...uncertain }, { cause: problem.cause });
  };
  switch (problem.code) {
    case 'call.timeout': {
      const code = (await ask())?.hasNoLeader ? 'cluster.noLeader' : 'call.timeout';
      return withFacts(code, { milliseconds: timeoutMilliseconds });
    }
    case 'cluster.noLeader':
    case 'connection.timeout':
      return new EtcdscopeError(problem.code, { ...facts, ...problem.facts }, { cause: problem.cause });
    case 'cancelled':
    case 'connection.closed':
    case 'connection.lost':
    case 'connection.notEtcd':
    case 'cluster.replaced':
    case 'message.notAskedFor':
    case 'message.tooLarge':
    case 'call.failed':
      return withFacts(problem.code);
    case 'auth.permissionDenied':
      // The read permissions of the user do not explain a refused write.
      return isWrite
        ? new EtcdscopeError(problem.code, { ...problem.facts, access: 'write' }, { cause: problem.cause })
        : problem;
    default:
      // All other codes are refusals: etcd did not change anything.
      return problem;
  }
}
