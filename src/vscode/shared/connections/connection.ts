import type { Source } from '#capabilities/source';
import type { Disposable } from '#core/base/disposable';
import type { Event } from '#core/base/emitter';
import type { EtcdscopeError } from '#core/base/errors';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { ClusterCondition } from '#core/health/clusterCondition';
import type { ClusterFacts } from '#core/health/healthFacts';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';

export type ConnectionState =
  | { readonly kind: 'disconnected' | 'connecting' | 'connected' }
  | { readonly kind: 'failed'; readonly error: EtcdscopeError };

/** What the user last did with a connection. */
export type ConnectionIntent = 'open' | 'closed';

export interface Connection {
  readonly configuration: ConnectionConfiguration;
  readonly state: ConnectionState;
  /** The open cluster or file, at its current revision. Present while the state is `connected`. */
  readonly source?: Source | undefined;
  /** As in {@link Source}, but also while a cluster is not connected. */
  readonly etcdPrefixes?: EtcdPrefixes;
  /**
   * The result of the last check of the connected cluster; absent before the first check, see
   * {@link Connections.follow}.
   */
  readonly condition?: ClusterCondition | undefined;
  /** Includes earlier windows of the workspace; absent if it was never connected there. */
  readonly intent?: ConnectionIntent | undefined;
  /** The revision at which the tree shows the keyspace; absent for the current one. */
  readonly browsedRevision?: bigint | undefined;
  /**
   * As in {@link Source}, but also while it is not connected. Absent until it first changes.
   */
  readonly generation?: number | undefined;
  /** The `cluster.replaced` that began this generation. */
  readonly replacement?: EtcdscopeError | undefined;
}

export interface ConnectOptions {
  readonly mayAsk: boolean;
}

export interface ChangeableOptions {
  /** True if the caller calls {@link Connections.allowChanges} before it writes. */
  readonly isAskedLater?: boolean;
  /** True if no key is written. Maintenance has its own question, and must work while keys cannot be read. */
  readonly isMaintenance?: boolean;
}

/** The connections of this window. Only this object holds live stores. */
export interface Connections {
  /** In the order of the settings, followed by the snapshots in the order in which they were opened. */
  readonly all: readonly Connection[];
  find(id: string): Connection | undefined;
  /** The clusters as the settings have them, also the invalid entries. Their marks protect their clusters. */
  readonly entries: readonly ConnectionConfiguration[];

  /**
   * Fires when a connection is added or removed, or when something other than its state changes: its configuration, the
   * file of a snapshot, or the browsed revision.
   */
  readonly onDidChangeList: Event<void>;
  readonly onDidChangeState: Event<Connection>;
  readonly onDidChangeCondition: Event<Connection>;
  /** Fires with the facts of each {@link check} of a cluster. */
  readonly onDidReadMembers: Event<{ readonly connectionId: string; readonly facts: ClusterFacts }>;

  /** Returns the reader of a connection. Connects first if necessary, and throws the errors of connecting. */
  reader(id: string): Promise<KeyspaceReader>;
  /**
   * Connects, and checks that the cluster may be changed. Throws `store.readOnly` if the connection is marked as
   * read-only or cannot write, and `store.protectionUnknown` if it can be read-only.
   */
  requireChangeable(id: string, options?: ChangeableOptions): Promise<void>;
  /**
   * Asks before the first change on a new connection. Returns true if it has asked, and throws `cancelled` if the user
   * declines.
   * @param saveLines Describe a save that the same question confirms.
   */
  allowChanges(id: string, saveLines?: readonly string[]): Promise<boolean>;

  /** @param options With `mayAsk: false`, it throws `cancelled` instead of asking the user for a secret. */
  connect(id: string, options?: ConnectOptions): Promise<void>;
  disconnect(id: string): Promise<void>;

  /**
   * Keeps the condition of a connection up to date until disposed: checks the members of a connected cluster, and
   * reconnects after an outage. Never asks the user anything, and never reconnects what the user has disconnected.
   */
  follow(id: string): Disposable;
  /** Runs a single check immediately. Never rejects. */
  check(id: string): Promise<void>;
  /**
   * Takes the condition that a page has found by asking all members, which saves the next check.
   * @param readAt Milliseconds since 1970.
   */
  updateCondition(id: string, condition: ClusterCondition, readAt: number): void;

  /**
   * Makes the tree show the keyspace at a revision until the connection is closed; undefined selects the current
   * revision.
   */
  browseAt(id: string, revision: bigint | undefined): void;
}

/** Returns true if the connection is connected to a cluster. A snapshot file has no members. */
export function isLive({ source }: Pick<Connection, 'source'>): boolean {
  return source?.kind === 'cluster';
}

/** Returns true if the connection is connected to kine, which can only be read and watched. */
export function isKine(connection: Pick<Connection, 'source'> | undefined): boolean {
  return connection?.source?.store?.isKine === true;
}

/** Returns true if the connection is marked as read-only, or is connected to kine. */
export function isReadOnly(connection: Connection | undefined): boolean {
  return connection?.configuration.readOnly === true || isKine(connection);
}

/** Returns true if the current generation began because the user gave the connection a different address. */
export function wasAddressEdited(connection: Pick<Connection, 'replacement'> | undefined): boolean {
  return connection?.replacement?.facts.reason === 'addressEdited';
}

/** Returns the prefixes by which the keys of a connection are interpreted. */
export function etcdPrefixesOf(connections: Pick<Connections, 'find'>, connectionId: string): EtcdPrefixes {
  return connections.find(connectionId)?.etcdPrefixes;
}
