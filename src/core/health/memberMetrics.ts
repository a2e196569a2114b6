/** The metrics of a member that the checks use. */

import { LRUCache } from 'lru-cache';
import type { Histogram } from './histogram';

export interface PeerHistogram {
  /** The peer's member id. */
  readonly memberId: bigint;
  readonly histogram: Histogram;
}

/**
 * The values of a member's /metrics that etcdscope uses. A value is absent if the member does not report it: versions
 * differ, and `--metrics=basic` omits some. Counters start at zero when the process starts.
 */
export interface MemberMetrics {
  /** Milliseconds since 1970 by our clock, when the response arrived. */
  readonly readAt: number;
  /** Milliseconds since 1970 by the member's clock. */
  readonly startedAt?: number;
  /** etcd_disk_wal_fsync_duration_seconds */
  readonly walFsync?: Histogram;
  /** Bytes, etcd_disk_wal_write_bytes_total */
  readonly walWritten?: number;
  /** etcd_disk_backend_commit_duration_seconds */
  readonly backendCommit?: Histogram;
  /** grpc_server_handling_seconds of unary calls; only with `--metrics=extensive`. */
  readonly requests?: Histogram;
  /** etcd_network_peer_round_trip_time_seconds */
  readonly peerRoundTrips: readonly PeerHistogram[];
  /** The members to which it is connected, etcd_network_active_peers; absent if the metric is. */
  readonly activePeers?: readonly bigint[];
  /** etcd_server_leader_changes_seen_total */
  readonly leaderChanges?: number;
  /** etcd_server_proposals_failed_total */
  readonly proposalsFailed?: number;
  /** etcd_server_proposals_pending */
  readonly proposalsPending?: number;
  /** etcd_server_slow_apply_total */
  readonly slowApplies?: number;
  /** etcd_debugging_mvcc_watcher_total */
  readonly watchers?: number;
  /** etcd_debugging_mvcc_keys_total */
  readonly keys?: number;
  /** Bytes, etcd_server_quota_backend_bytes */
  readonly quota?: number;
  /** Bytes, etcd_mvcc_db_total_size_in_bytes */
  readonly databaseSize?: number;
  /** Bytes, etcd_mvcc_db_total_size_in_use_in_bytes */
  readonly databaseSizeInUse?: number;
  /** etcd_debugging_mvcc_compact_revision */
  readonly compactRevision?: number;
  /** etcd_debugging_mvcc_current_revision */
  readonly currentRevision?: number;
  /**
   * Milliseconds since 1970 by the member's clock, etcd_debugging_mvcc_db_compaction_last; absent before the first
   * compaction by this process.
   */
  readonly lastCompactionAt?: number;
  readonly openFiles?: number;
  readonly maxOpenFiles?: number;
}

/** Milliseconds. The maximum age of a reading to compare with. */
const longest = 10 * 60 * 1000;
/** The number of readings per member to keep for that time. */
const maxReadings = 5;
const maxMembers = 100;

/**
 * Keeps earlier readings of the members' metrics, to compute what has happened since. Percentiles over weeks of a
 * process' lifetime would hide a disk that is slow today.
 */
export class MetricsMemory {
  /** By member id, oldest reading first. */
  private readonly readings = new LRUCache<bigint, MemberMetrics[]>({ max: maxMembers });

  /** Stores the reading, and returns the oldest one that is recent enough and from the same process. */
  next(memberId: bigint, reading: MemberMetrics): MemberMetrics | undefined {
    const kept = (this.readings.get(memberId) ?? []).filter(
      ({ readAt, startedAt }) =>
        readAt <= reading.readAt && reading.readAt - readAt <= longest && startedAt === reading.startedAt,
    );
    const newest = kept.at(-1);
    if (newest === undefined || reading.readAt - newest.readAt >= longest / maxReadings) {
      kept.push(reading);
    }
    this.readings.set(memberId, kept.slice(-maxReadings - 1));
    return kept[0] === reading ? undefined : kept[0];
  }
}
