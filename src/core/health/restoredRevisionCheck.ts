import type { HealthFacts } from './healthFacts';
import { defineKeyCheck, type KeyResult } from './internal/checks/defineKeyCheck';

/** An API server has a watch for each resource. */
const minWatchersOfApiServer = 20;

/** Half of the usual `--bump-revision`, which etcd's guide to recovery recommends. */
const minRaisedRevision = 500_000_000n;
/** An API server that kept running can register again right after the restore, because its lease has expired. */
const revisionsToReconnect = 10_000n;

/** About the revision of the snapshot that the cluster was restored from. */
interface RestoredRevisionMeasures {
  readonly revision: string;
  readonly isProven: boolean;
}

/**
 * Finds a restore without `--bump-revision` below a running API server. Each revision takes an entry of the raft log,
 * and a restore begins a new log, so only a restore leaves the revision ahead of the index. A raised revision is also
 * marked as compacted. Once Kubernetes has compacted, only the size of that lead distinguishes the two.
 */
export const restoredRevisionCheck = defineKeyCheck({
  id: 'restoredRevision',
  theme: 'kubernetes',
  area: 'operation',
  appliesTo: ['etcd', 'kine'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  endsFinding: () => false,
  evaluate: ({
    kubernetes,
    members,
    compaction,
    apiServersSince = 0n,
  }): KeyResult<RestoredRevisionMeasures> | undefined => {
    const revision = findRestoredRevision(members);
    if (!kubernetes || revision === undefined || apiServersSince > revision + revisionsToReconnect) {
      return undefined;
    }
    const isProven = compaction.value !== undefined && compaction.value.compactRevision < revision;
    return isProven || revision < minRaisedRevision
      ? { status: 'warning', measured: { revision: String(revision), isProven } }
      : undefined;
  },
});

/** Returns the revision that the cluster was restored from, if the members show a restore and have many watches. */
export function findRestoredRevision(members: HealthFacts['members']): bigint | undefined {
  const ahead = members.flatMap(({ status: { value } }) => (value ? [value.header.revision - value.raftIndex] : []));
  const revision = ahead.reduce((least, each) => (each < least ? each : least), ahead[0] ?? 0n);
  const watchers = members.reduce((sum, { metrics }) => sum + (metrics.value?.watchers ?? 0), 0);
  return revision > 0n && watchers >= minWatchersOfApiServer ? revision : undefined;
}
