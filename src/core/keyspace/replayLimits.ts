/**
 * How far a watch may start behind the newest revision. A member loads all revisions in between, of all keys, while it
 * holds the lock of its writes, and that cannot be cancelled (etcd-io/etcd, server/storage/mvcc/watchable_store.go,
 * syncWatchers). A cluster that is never compacted has millions.
 */

/** From here on, the user is warned. With objects of Kubernetes, each pass holds the lock for about 0.1 s. */
export const minCostlyRevisions = 20_000n;

/** Searches of the history end here, and report that. */
export const maxPastRevisions = 50_000n;

/** Beyond this, a watch is refused. With objects of Kubernetes, each pass takes about 500 MB. */
export const maxReplayedRevisions = 200_000n;
