import type { Source } from '#capabilities/source';
import type { Disposable } from '#core/base/disposable';
import { EtcdscopeError, hasCode, isEtcdscopeError, isOutage, throwIfAborted } from '#core/base/errors';
import { type ConnectionConfiguration, describeAddress } from '#core/connections/connectionConfiguration';
import type { HistoryMark } from '#core/etcd/historyMark';
import type { ClusterCondition } from '#core/health/clusterCondition';
import type { ClusterFacts } from '#core/health/healthFacts';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { OpenConnection, OpenedConnection } from '#sources/openedConnection';
import type { Connection, ConnectionIntent, ConnectionState, ConnectOptions } from './connection';

/**
 * Minimum time in milliseconds between two replacements of a cluster. If they are more frequent, the endpoints belong
 * to different clusters, and reconnecting would never end.
 */
const minReplacementInterval = 5000;

/** Receives the events of a session. */
export interface SessionListener {
  didChangeState(session: ConnectionSession): void;
  didChangeCondition(session: ConnectionSession): void;
  didReadMembers(facts: ClusterFacts): void;
  didChangeSource(): void;
  /** The cluster was restored from a backup or replaced by a different one. */
  didReplaceCluster(error: EtcdscopeError): void;
}

interface Attempt {
  readonly controller: AbortController;
  readonly result: Promise<Source>;
  mayAsk: boolean;
}

/** A configured connection and its state. It has at most one attempt to connect and one open source at a time. */
export class ConnectionSession implements Connection, Disposable {
  state: ConnectionState = { kind: 'disconnected' };
  private attempt: Attempt | undefined;
  private opened: OpenedConnection | undefined;
  private history: HistoryMark | undefined;
  /** A watch and an open document still interpret keys while the cluster is connected again. */
  private readonly clusterPrefixes = new Set<string>();
  private wasConnected = false;
  private replacedAt = Number.NEGATIVE_INFINITY;
  /** When the facts of the condition were read, in milliseconds since 1970. */
  private conditionAt = 0;
  /** When a page last read the members, in milliseconds since 1970; undefined if none has. */
  private pageReadAt: number | undefined;
  condition: ClusterCondition | undefined;
  browsedRevision: bigint | undefined;
  generation: number | undefined;
  replacement: EtcdscopeError | undefined;

  constructor(
    public configuration: ConnectionConfiguration,
    private readonly open: OpenConnection,
    private readonly listener: SessionListener,
    public intent?: ConnectionIntent,
  ) {}

  get source(): Source | undefined {
    return this.opened && this.sourceOf(this.opened);
  }

  get etcdPrefixes(): EtcdPrefixes {
    return this.opened?.source.etcdPrefixes ?? (this.clusterPrefixes.size > 0 ? this.clusterPrefixes : undefined);
  }

  /** True if it is connected or connecting. */
  get isWanted(): boolean {
    return this.state.kind === 'connected' || this.state.kind === 'connecting';
  }

  /**
   * Applies changes that matter only to the next attempt, such as a new name. An open source is not affected, so
   * disconnect before the address changes.
   */
  setConfiguration(configuration: ConnectionConfiguration): void {
    const isMoved = describeAddress(configuration) !== describeAddress(this.configuration);
    this.configuration = configuration;
    // Two clusters that were started with the same flags have the same ID, so no answer proves that this is the same.
    if (isMoved && this.wasConnected) {
      this.beginGeneration(new EtcdscopeError('cluster.replaced', { reason: 'addressEdited' }));
      this.clusterPrefixes.clear();
    }
  }

  /**
   * Returns the open source, and joins an attempt that is in progress.
   * Throws the error that prevented the connection, or `cancelled` if it was disconnected in the meantime.
   */
  connect({ mayAsk }: ConnectOptions = { mayAsk: true }): Promise<Source> {
    if (this.opened) {
      return Promise.resolve(this.sourceOf(this.opened));
    }
    this.attempt ??= this.begin();
    this.attempt.mayAsk ||= mayAsk;
    this.setState({ kind: 'connecting' });
    return this.attempt.result;
  }

  /**
   * Updates the condition of a connected cluster, and reconnects after an outage. The state changes only if that
   * attempt succeeds. Never rejects.
   * @returns true if there is nothing to retry.
   */
  async check(signal: AbortSignal): Promise<boolean> {
    const { state, opened } = this;
    try {
      if (state.kind === 'failed' && isOutage(state.error)) {
        await this.connectAutomatically(signal);
      } else if (opened?.findCondition) {
        const startedAt = Date.now();
        // After a page has shown all members, asking fewer would hide what it has found.
        const asksAllMembers = this.pageReadAt !== undefined;
        const { condition, facts } = await opened.findCondition({ signal, asksAllMembers });
        if (this.opened === opened && !signal.aborted) {
          this.setCondition(condition, facts?.takenAt ?? startedAt);
          if (facts) {
            this.listener.didReadMembers(facts);
          }
        }
        return condition.outage === undefined;
      }
      return true;
    } catch (error) {
      return !isOutage(error);
    }
  }

  /** See `Connections.updateCondition`. */
  updateCondition(condition: ClusterCondition, readAt: number): void {
    if (this.opened) {
      this.pageReadAt = readAt;
      this.setCondition(condition, readAt);
    }
  }

  /** Returns true if a page has found a quorum within so many milliseconds. */
  wasReadByPage(milliseconds: number): boolean {
    const age = Date.now() - (this.pageReadAt ?? 0);
    return this.condition !== undefined && !this.condition.outage && age >= 0 && age < milliseconds;
  }

  /** Closes the open source and cancels an attempt in progress. Does not change anything in the cluster. */
  disconnect(): void {
    this.attempt?.controller.abort();
    this.attempt = undefined;
    this.browsedRevision = undefined;
    const opened = this.opened;
    this.opened = undefined;
    this.history = opened?.source.store?.history.known ?? this.history;
    this.setState({ kind: 'disconnected' });
    opened?.close();
  }

  dispose(): void {
    this.disconnect();
  }

  /** The name of a connection, and other settings, can change while it stays open. */
  private sourceOf({ source }: OpenedConnection): Source {
    return { ...source, configuration: this.configuration, generation: this.generation };
  }

  private begin(): Attempt {
    const controller = new AbortController();
    return { controller, result: this.run(controller.signal), mayAsk: false };
  }

  /** Connects without changing the state before it succeeds, unless the user joins the attempt. */
  private async connectAutomatically(signal: AbortSignal): Promise<void> {
    const attempt = this.attempt ?? this.begin();
    this.attempt = attempt;
    const end = () => {
      if (this.attempt === attempt && this.state.kind !== 'connecting') {
        this.attempt = undefined;
        attempt.controller.abort();
      }
    };
    signal.addEventListener('abort', end, { once: true });
    try {
      await attempt.result;
    } finally {
      signal.removeEventListener('abort', end);
    }
  }

  private async run(signal: AbortSignal): Promise<Source> {
    try {
      const opened = await this.openAnyHistory(signal);
      this.opened = opened;
      this.wasConnected = true;
      opened.source.store?.history.onDidEnd(error => this.connectAnew(opened, error));
      this.attempt = undefined;
      this.setState({ kind: 'connected' });
      return this.sourceOf(opened);
    } catch (error) {
      // A disconnect has already set the state, and a newer attempt may be in progress.
      throwIfAborted(signal);
      this.attempt = undefined;
      const failure = withConnection(error, this.configuration.id);
      this.setState(hasCode(failure, 'cancelled') ? { kind: 'disconnected' } : { kind: 'failed', error: failure });
      throw failure;
    }
  }

  private async openAnyHistory(signal: AbortSignal): Promise<OpenedConnection> {
    try {
      return await this.openUnlessAborted(signal);
    } catch (error) {
      if (this.history === undefined || !hasCode(error, 'cluster.replaced')) {
        throw error;
      }
      this.noteReplacement(error);
      return this.openUnlessAborted(signal);
    }
  }

  /**
   * Reconnects after the cluster was replaced. Everything that was read is outdated, so all readers need a new source.
   */
  private connectAnew(outdated: OpenedConnection, error: EtcdscopeError): void {
    if (this.opened !== outdated) {
      return;
    }
    const isFirst = performance.now() - this.replacedAt > minReplacementInterval;
    this.opened = undefined;
    this.browsedRevision = undefined;
    this.noteReplacement(error);
    if (isFirst) {
      // Unlike a disconnect by the user, this fires no event, so that expanded tree items stay expanded.
      this.state = { kind: 'disconnected' };
      this.connect({ mayAsk: false }).catch(() => undefined);
    } else {
      this.setState({ kind: 'failed', error: withConnection(error, this.configuration.id) });
    }
    outdated.close();
  }

  private noteReplacement(error: EtcdscopeError): void {
    this.replacedAt = performance.now();
    this.beginGeneration(error);
    this.listener.didReplaceCluster(withConnection(error, this.configuration.id));
  }

  /** Makes everything that was read or planned so far belong to a different cluster. */
  private beginGeneration(reason: EtcdscopeError): void {
    this.history = undefined;
    this.generation = (this.generation ?? 0) + 1;
    this.replacement = reason;
  }

  /** Stops waiting when the attempt is aborted. If it succeeds later, closes the source immediately. */
  private openUnlessAborted(signal: AbortSignal): Promise<OpenedConnection> {
    return new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => reject(new EtcdscopeError('cancelled')), { once: true });
      this.open(this.configuration, {
        signal,
        changed: () => this.listener.didChangeSource(),
        mayAsk: () => this.attempt?.mayAsk === true,
        history: this.history,
        etcdPrefixes: this.clusterPrefixes,
      }).then(opened => {
        if (signal.aborted) {
          opened.close();
        } else {
          resolve(opened);
        }
      }, reject);
    });
  }

  private setState(state: ConnectionState): void {
    if (!isSameState(state, this.state)) {
      this.state = state;
      this.condition = undefined;
      this.intent = state.kind === 'disconnected' ? 'closed' : 'open';
      this.listener.didChangeState(this);
    }
  }

  private setCondition(condition: ClusterCondition, readAt: number): void {
    // A check that waits for a silent member can end after a later one. The clock can also be set back.
    if (readAt < this.conditionAt && this.conditionAt <= Date.now()) {
      return;
    }
    this.conditionAt = readAt;
    const { id } = this.configuration;
    const outage = condition.outage && withConnection(condition.outage, id);
    const alarm = condition.alarm && withConnection(condition.alarm, id);
    const isChanged =
      outage?.message !== this.condition?.outage?.message ||
      alarm?.message !== this.condition?.alarm?.message ||
      condition.unreachable.join() !== (this.condition?.unreachable ?? []).join() ||
      condition.cutOff?.join() !== this.condition?.cutOff?.join();
    this.condition = { ...condition, ...(outage && { outage }), ...(alarm && { alarm }) };
    if (isChanged) {
      this.listener.didChangeCondition(this);
    }
  }
}

/**
 * Returns true if the new state does not have to be reported. The message of an error contains its code and its facts.
 */
function isSameState(state: ConnectionState, current: ConnectionState): boolean {
  return state.kind === 'failed' && current.kind === 'failed'
    ? state.error.message === current.error.message
    : state.kind === current.kind;
}

/** Adds the connection to the facts of an error, so that its message can name the cluster. */
export function withConnection(error: unknown, connectionId: string): EtcdscopeError {
  return isEtcdscopeError(error)
    ? new EtcdscopeError(error.code, { connectionId, ...error.facts }, { cause: error.cause })
    : new EtcdscopeError('call.failed', { connectionId }, { cause: error });
}
