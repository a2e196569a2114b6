import { type Protection, refuseIfReadOnly, withProtection } from '#capabilities/protection';
import { backoffPause } from '#core/base/backoff';
import { type Disposable, toDisposable } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { EtcdscopeError, hasCode, throwIfUnanswered } from '#core/base/errors';
import { type ConnectionConfiguration, placeOf } from '#core/connections/connectionConfiguration';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { ClusterCondition } from '#core/health/clusterCondition';
import type { ClusterFacts } from '#core/health/healthFacts';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { OpenConnection } from '#sources/openedConnection';
import type { Connection, ConnectionIntent, Connections, ConnectOptions } from './connection';
import { ConnectionSession, type SessionListener } from './connectionSession';
import { Poller } from './poller';

/** Receives the messages of the manager, such as the log of the window. */
export interface ConnectionLog {
  info(message: string): void;
  error(what: string, error: unknown): void;
}

/** Keeps one session for each configured connection, and applies changes of the configuration. */
export class ConnectionManager implements Connections, Disposable {
  private readonly listChanges = new Emitter<void>();
  private readonly stateChanges = new Emitter<Connection>();
  private readonly conditionChanges = new Emitter<Connection>();
  private readonly memberReadings = new Emitter<{ readonly connectionId: string; readonly facts: ClusterFacts }>();
  private readonly checks = new ConnectionChecks((id, signal) => this.checkSession(id, signal));
  private readonly replacements = new Emitter<EtcdscopeError>();
  private sessions: ReadonlyMap<string, ConnectionSession> = new Map();
  private configured: readonly ConnectionConfiguration[] = [];
  private ignored: readonly ConnectionConfiguration[] = [];
  /** By the id of a connection: the marks that it has from others, and the latest decision about them. */
  private readonly protections = new Map<string, Protection>();
  private readonly decisions = new Map<string, Promise<Protection>>();

  readonly onDidChangeList = this.listChanges.event;
  readonly onDidChangeState = this.stateChanges.event;
  readonly onDidChangeCondition = this.conditionChanges.event;
  readonly onDidReadMembers = this.memberReadings.event;
  /** Fires with `cluster.replaced` when a connection has a new generation, before it reconnects. */
  readonly onDidReplaceCluster = this.replacements.event;

  constructor(
    private readonly open: OpenConnection,
    private readonly log: ConnectionLog,
    /** What the user last did with a connection, in earlier windows of the workspace. */
    private readonly intentOf: (id: string) => ConnectionIntent | undefined = () => undefined,
    /** Rejects unless the user allows changes on a connection with `askBeforeFirstChange`. */
    private readonly allow?: (
      configuration: ConnectionConfiguration,
      reader: KeyspaceReader,
      saveLines?: readonly string[],
    ) => Promise<boolean>,
    private readonly decideProtection?: (
      entry: ConnectionConfiguration,
      entries: readonly ConnectionConfiguration[],
      store: EtcdReader,
    ) => Promise<Protection>,
  ) {}

  get all(): readonly Connection[] {
    return [...this.sessions.values()];
  }

  get entries(): readonly ConnectionConfiguration[] {
    return [...this.configured, ...this.ignored].filter(({ file }) => !file);
  }

  find(id: string): Connection | undefined {
    return this.sessions.get(id);
  }

  /**
   * Replaces the list of connections. Closes connections that were removed, and those whose endpoints, TLS files, user,
   * read-only mode or snapshot changed; the latter reconnect if they were connected. All others are not affected.
   * @param ignored Entries of the settings that cannot be used. They still protect their clusters.
   */
  setConfigurations(
    entries: readonly ConnectionConfiguration[],
    ignored: readonly ConnectionConfiguration[] = [],
  ): void {
    this.configured = entries;
    this.ignored = ignored;
    for (const id of this.decisions.keys()) {
      if (this.sessions.get(id)?.state.kind !== 'connected') {
        this.protections.delete(id);
        this.decisions.delete(id);
      }
    }
    this.applyEntries();
    for (const session of this.sessions.values()) {
      this.protectInBackground(session);
    }
  }

  /**
   * Gives a connected cluster the marks of its other connections, for what the window shows and asks. Only the cluster
   * knows its members. Whether a change is allowed is decided again when it gets the writer.
   */
  private async protect(session: ConnectionSession): Promise<void> {
    const { id } = session.configuration;
    const entry = this.configured.find(each => each.id === id);
    const store = session.source?.store;
    if (!entry || !store || !this.decideProtection) {
      return;
    }
    const decision = this.decideProtection(entry, this.entries, store);
    this.decisions.set(id, decision);
    const protection = await decision;
    // A store that was closed in the meantime has failed for that reason alone.
    if (this.decisions.get(id) !== decision || session.source?.store !== store) {
      return;
    }
    if (protection.uncompared.length > 0) {
      this.log.info(`Connection ${id} was compared by name only with ${protection.uncompared.join(', ')}`);
    }
    if (protection.withoutId) {
      this.log.info(`Connection ${id} was compared by address only with ${protection.withoutId.join(', ')}`);
    }
    this.protections.set(id, protection);
    this.applyEntries();
  }

  private protectInBackground(session: ConnectionSession): void {
    this.protect(session).catch(error =>
      this.log.error(`Comparing ${session.configuration.id} with other connections`, error),
    );
  }

  private async checkSession(id: string, signal: AbortSignal): Promise<boolean> {
    const session = this.sessions.get(id);
    const isSettled = !session || session.wasReadByPage(interval) || (await session.check(signal));
    if (session?.configuration.protectionDoubt && isSettled) {
      this.protectInBackground(session);
    }
    return isSettled;
  }

  private applyEntries(): void {
    const configurations = this.configured.map(entry => withProtection(entry, this.protections.get(entry.id)));
    const before = this.sessions;
    const after = new Map<string, ConnectionSession>();
    const reconnecting: ConnectionSession[] = [];
    const ids = configurations.map(({ id }) => id);
    let changed = !isSame([...before.keys()], ids);
    for (const configuration of configurations) {
      const session = before.get(configuration.id) ?? this.createSession(configuration);
      after.set(configuration.id, session);
      const previous = session.configuration;
      if (!isSame(previous, configuration)) {
        changed = true;
        const wasWanted = session.isWanted;
        if (!isReachedTheSameWay(previous, configuration)) {
          session.disconnect();
          if (wasWanted) {
            reconnecting.push(session);
          }
        }
        session.setConfiguration(configuration);
      }
    }
    this.sessions = after;
    for (const [id, session] of before) {
      if (!after.has(id)) {
        session.dispose();
      }
    }
    if (changed) {
      this.listChanges.fire();
    }
    for (const session of reconnecting) {
      void this.connectInBackground(session);
    }
  }

  async reader(id: string): Promise<KeyspaceReader> {
    return (await this.session(id).connect()).wholeReader;
  }

  async requireChangeable(id: string, { isAskedLater = false, isMaintenance = false } = {}): Promise<void> {
    // An earlier doubt is no reason to refuse, because the cluster is asked again.
    refuseIfReadOnly({ ...this.session(id).configuration, protectionDoubt: undefined });
    await this.session(id).connect();
    await this.protect(this.session(id));
    refuseIfReadOnly(this.session(id).configuration);
    const { store, reader } = await this.session(id).connect();
    if (store === undefined || store.isKine) {
      throw new EtcdscopeError('store.readOnly', { connectionId: id, ...(store && { reason: 'kine' }) });
    }
    if (isMaintenance) {
      return;
    }
    // The warnings of a write require the prefixes of the API servers.
    const { knownRegistries } = await import('#capabilities/knownRegistries');
    await knownRegistries(reader).catch(throwIfUnanswered);
    if (!isAskedLater) {
      await this.allowChanges(id);
    }
  }

  async allowChanges(id: string, saveLines?: readonly string[]): Promise<boolean> {
    const session = this.session(id);
    if (!session.configuration.askBeforeFirstChange || !this.allow) {
      return false;
    }
    return this.allow(session.configuration, (await session.connect()).reader, saveLines);
  }

  async connect(id: string, options?: ConnectOptions): Promise<void> {
    await this.session(id).connect(options);
  }

  async disconnect(id: string): Promise<void> {
    this.sessions.get(id)?.disconnect();
  }

  follow(id: string): Disposable {
    return this.checks.follow(id);
  }

  async check(id: string): Promise<void> {
    await this.sessions.get(id)?.check(new AbortController().signal);
  }

  updateCondition(id: string, condition: ClusterCondition, readAt: number): void {
    this.sessions.get(id)?.updateCondition(condition, readAt);
  }

  browseAt(id: string, revision: bigint | undefined): void {
    this.session(id).browsedRevision = revision;
    this.listChanges.fire();
  }

  dispose(): void {
    this.checks.dispose();
    this.listChanges.dispose();
    this.stateChanges.dispose();
    this.conditionChanges.dispose();
    this.memberReadings.dispose();
    this.replacements.dispose();
    for (const session of this.sessions.values()) {
      session.dispose();
    }
    this.sessions = new Map();
    this.decisions.clear();
  }

  private createSession(configuration: ConnectionConfiguration): ConnectionSession {
    const listener: SessionListener = {
      didChangeState: session => {
        this.logState(session);
        this.stateChanges.fire(session);
        if (session.state.kind === 'connected') {
          this.checks.checkNow(configuration.id);
          this.protectInBackground(session);
        }
      },
      didChangeCondition: session => {
        this.logCondition(session);
        this.conditionChanges.fire(session);
      },
      didReadMembers: facts => this.memberReadings.fire({ connectionId: configuration.id, facts }),
      didChangeSource: () => this.listChanges.fire(),
      didReplaceCluster: error => {
        this.log.error(`Connection ${configuration.id}`, error);
        this.replacements.fire(error);
      },
    };
    return new ConnectionSession(configuration, this.open, listener, this.intentOf(configuration.id));
  }

  private session(id: string): ConnectionSession {
    const session = this.sessions.get(id);
    if (session === undefined) {
      throw new EtcdscopeError('configuration.invalid', { reason: 'unknownConnection', connectionId: id });
    }
    return session;
  }

  private async connectInBackground(session: ConnectionSession): Promise<void> {
    try {
      await session.connect();
    } catch (error) {
      // The user sees the state, and the log already contains its change.
      if (!hasCode(error, 'cancelled') && session.state.kind !== 'failed') {
        this.log.error(`Reconnecting ${session.configuration.id}`, error);
      }
    }
  }

  private logCondition({ configuration: { id }, condition }: ConnectionSession): void {
    const problem = condition?.outage ?? condition?.alarm;
    if (problem) {
      this.log.error(`Connection ${id} refuses writes`, problem);
    } else {
      const missing = condition?.unreachable.length ?? 0;
      this.log.info(`Connection ${id} can be used${missing > 0 ? `, ${missing} members are not reachable` : ''}`);
    }
  }

  private logState({ configuration, state, source }: ConnectionSession): void {
    const { id } = configuration;
    if (state.kind === 'failed') {
      this.log.error(`Connection ${id} to ${placeOf(configuration)}`, state.error);
    } else {
      const version = source?.kind === 'cluster' && source.version !== '' ? ` to etcd ${source.version}` : '';
      this.log.info(`Connection ${id} is ${state.kind}${version}`);
    }
  }
}

/** Parsed configurations have their fields in a fixed order, so that equal ones have equal JSON. */
function isSame(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

function isReachedTheSameWay(a: ConnectionConfiguration, b: ConnectionConfiguration): boolean {
  const way = (configuration: ConnectionConfiguration) =>
    (['endpoints', 'ssh', 'kubectl', 'tls', 'username', 'readOnly', 'file'] as const).map(
      field => configuration[field],
    );
  return isSame(way(a), way(b));
}

/** Milliseconds from the start of one check to the start of the next, for a connection that works. */
const interval = 10_000;
/** Milliseconds between the end of a failed check and the next one; doubled with each failure up to the maximum. */
const firstRetry = 2000;
const maxRetry = 15_000;

interface Followed {
  readonly poller: Poller;
  followers: number;
}

/** Repeats the checks of connections as long as they are followed. */
class ConnectionChecks implements Disposable {
  private readonly followed = new Map<string, Followed>();

  /** @param check returns true if there is nothing to retry. Never rejects. */
  constructor(private readonly check: (id: string, signal: AbortSignal) => Promise<boolean>) {}

  follow(id: string): Disposable {
    const followed = this.followed.get(id) ?? { poller: this.createPoller(id), followers: 0 };
    this.followed.set(id, followed);
    followed.followers++;
    followed.poller.start();
    return toDisposable(() => {
      followed.followers--;
      if (followed.followers === 0) {
        followed.poller.dispose();
        this.followed.delete(id);
      }
    });
  }

  /** Checks a connection immediately if it is followed. */
  checkNow(id: string): void {
    this.followed.get(id)?.poller.restart();
  }

  dispose(): void {
    for (const { poller } of this.followed.values()) {
      poller.dispose();
    }
  }

  private createPoller(id: string): Poller {
    let failures = 0;
    return new Poller({
      work: async signal => {
        failures = (await this.check(id, signal)) ? 0 : failures + 1;
      },
      pauseAfter: elapsed => (failures === 0 ? interval - elapsed : backoffPause(failures, firstRetry, maxRetry)),
    });
  }
}
