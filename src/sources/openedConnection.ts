import type { ClusterSource, Source } from '#capabilities/source';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { HistoryMark } from '#core/etcd/historyMark';
import type { ClusterCondition } from '#core/health/clusterCondition';
import type { ClusterFacts } from '#core/health/healthFacts';

/** The password of a user, or the passphrase of a private key. */
export type SecretKind = 'password' | 'passphrase';

export interface ConditionOptions {
  readonly signal: AbortSignal;
  /** Also asks the members that are not among the endpoints of the connection. */
  readonly asksAllMembers: boolean;
}

export interface ConditionReading {
  readonly condition: ClusterCondition;
  /** What it follows from. Absent for kine, which has no members. */
  readonly facts?: ClusterFacts;
}

/** An open source, and how to close it. */
export interface OpenedConnection<Kind extends Source = Source> {
  readonly source: Kind;
  /** Checks the members of a live cluster. Rejects only with `cancelled`. */
  findCondition?(options: ConditionOptions): Promise<ConditionReading>;
  /** Also ends running calls. */
  close(): void;
}

/**
 * Opens the source that a configuration describes, and may ask the user for secrets. Throws `cancelled` if the user
 * declines.
 */
export type OpenConnection<Opened = OpenedConnection> = (
  configuration: ConnectionConfiguration,
  options: {
    readonly signal: AbortSignal;
    /** Called when there is new information about the open source. */
    readonly changed?: () => void;
    /** Returns false if no caller expects a question to the user. If opening requires one, it throws `cancelled`. */
    readonly mayAsk?: () => boolean;
    /**
     * What the last connection knew about the cluster. Opening throws `cluster.replaced` if it is a different cluster.
     */
    readonly history?: HistoryMark | undefined;
    /** See `EtcdOptions.etcdPrefixes`. */
    readonly etcdPrefixes?: Set<string>;
  },
) => Promise<Opened>;

export type OpenedCluster = OpenedConnection<ClusterSource>;
