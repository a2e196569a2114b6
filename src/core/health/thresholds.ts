/** The limits by which the checks grade a cluster. */
import type { CheckLimit } from './checkResult';

const mebibyte = 1024 ** 2;
const gibibyte = 1024 ** 3;

/** The default limits of the checks. */
export const defaultThresholds = {
  /** Changes per hour. */
  leaderChanges: { unit: 'perHour', bad: 'above', warning: 1, critical: 3 },
  /** Entries. For comparison: etcd promotes a learner if its index has reached 90 % of the leader's. */
  raftIndexLag: { unit: 'count', bad: 'above', warning: 1000, critical: 5000 },
  /**
   * Entries. etcd rejects proposals when 5000 entries are waiting to be applied (server/etcdserver/v3_server.go,
   * maxGapBetweenApplyAndCommitIndex).
   */
  appliedLag: { unit: 'count', bad: 'above', warning: 1000, critical: 5000 },
  /** Without the round trip from this machine. */
  readLatency: { unit: 'milliseconds', bad: 'above', warning: 100, critical: 500 },
  /**
   * p99. etcd's default heartbeat interval is 100 ms; its tuning guide recommends a value close to the round-trip time.
   */
  peerRoundTrip: { unit: 'milliseconds', bad: 'above', warning: 10, critical: 50 },
  /** p99 */
  requestLatency: { unit: 'milliseconds', bad: 'above', warning: 100, critical: 500 },
  /** p99. etcd's documentation on metrics recommends less than 10 ms. */
  walFsync: { unit: 'milliseconds', bad: 'above', warning: 10, critical: 50 },
  /** p99. etcd's FAQ recommends less than 25 ms. */
  backendCommit: { unit: 'milliseconds', bad: 'above', warning: 25, critical: 100 },
  /** Failures per hour. */
  proposalsFailed: { unit: 'perHour', bad: 'above', warning: 1, critical: 60 },
  proposalsPending: { unit: 'count', bad: 'above', warning: 5, critical: 50 },
  quotaUse: { unit: 'share', bad: 'above', warning: 0.5, critical: 0.75 },
  /** 2 GiB is etcd's default quota, 8 GiB the recommended maximum (server/storage/quota.go). */
  databaseSize: { unit: 'bytes', bad: 'above', warning: 2 * gibibyte, critical: 8 * gibibyte },
  reclaimableSpace: { unit: 'share', bad: 'above', warning: 0.5 },
  /** The age of the oldest revision. Kubernetes compacts every five minutes. */
  compaction: { unit: 'seconds', bad: 'above', warning: 60 * 60, critical: 24 * 60 * 60 },
  /**
   * Fewer revisions are not worth a compaction. A busy Kubernetes cluster creates several hundred thousand per hour.
   */
  keptRevisions: { unit: 'count', bad: 'above', warning: 10_000 },
  certificateExpiry: { unit: 'days', bad: 'below', warning: 30, critical: 7 },
  /**
   * etcd logs a warning if the clocks of peers differ by more than a second
   * (server/etcdserver/api/rafthttp/probing_status.go).
   */
  clockSkew: { unit: 'milliseconds', bad: 'above', warning: 1000, critical: 5000 },
  /** Voting members. Two members tolerate no more failures than one. */
  memberCount: { unit: 'count', bad: 'below', warning: 3 },
  /** Smaller amounts are not a problem, whatever their share. */
  noticeableSpace: { unit: 'bytes', bad: 'above', warning: 100 * mebibyte },
  eventsShare: { unit: 'share', bad: 'above', warning: 0.5 },
  /** Bytes. etcd rejects requests over 1.5 MiB. */
  largeObjects: { unit: 'bytes', bad: 'above', warning: mebibyte },
  largestResource: { unit: 'share', bad: 'above', warning: 0.8 },
} as const satisfies Readonly<Record<string, CheckLimit>>;

export type ThresholdName = keyof typeof defaultThresholds;
/** The warning and critical limits of the health checks. Each limit has its own unit. */
export type HealthThresholds = Readonly<Record<ThresholdName, CheckLimit>>;
/** The parts of a limit that settings can change: the numbers, not their meaning. */
export type ThresholdChanges = {
  readonly [Name in ThresholdName]?: Pick<Partial<CheckLimit>, 'warning' | 'critical'>;
};

/** Returns the default limits with the changed numbers. */
export function thresholdsWith(changes: ThresholdChanges): HealthThresholds {
  const entries = Object.entries(defaultThresholds).map(([name, limit]) => {
    const { warning, critical } = changes[name as keyof ThresholdChanges] ?? {};
    return [name, { ...limit, ...(warning !== undefined && { warning }), ...(critical !== undefined && { critical }) }];
  });
  return Object.fromEntries(entries) as HealthThresholds;
}

/**
 * Bytes of a value from which a small change can exceed the default of --max-request-bytes. Deleting an object with a
 * finalizer is such a change: it adds the time of the deletion.
 */
export const nearRequestLimit = 1.5 * mebibyte - 16 * 1024;
