/** Parses those metrics of a member that the checks use. */

import { getOrCreate } from '../base/collections';
import { HistogramBuilder } from './histogram';
import type { MemberMetrics, PeerHistogram } from './memberMetrics';
import { prometheusSamples } from './prometheusText';

/** Metrics without labels. The first name that exists is used, because some metrics were renamed. */
const gauges = {
  walWritten: ['etcd_disk_wal_write_bytes_total'],
  leaderChanges: ['etcd_server_leader_changes_seen_total'],
  proposalsFailed: ['etcd_server_proposals_failed_total'],
  proposalsPending: ['etcd_server_proposals_pending'],
  slowApplies: ['etcd_server_slow_apply_total'],
  watchers: ['etcd_debugging_mvcc_watcher_total'],
  keys: ['etcd_debugging_mvcc_keys_total'],
  quota: ['etcd_server_quota_backend_bytes'],
  databaseSize: ['etcd_mvcc_db_total_size_in_bytes', 'etcd_debugging_mvcc_db_total_size_in_bytes'],
  databaseSizeInUse: ['etcd_mvcc_db_total_size_in_use_in_bytes'],
  compactRevision: ['etcd_debugging_mvcc_compact_revision'],
  currentRevision: ['etcd_debugging_mvcc_current_revision'],
  openFiles: ['process_open_fds'],
  maxOpenFiles: ['process_max_fds'],
} as const satisfies Partial<Record<keyof MemberMetrics, readonly string[]>>;

const startTime = 'process_start_time_seconds';
const lastCompaction = 'etcd_debugging_mvcc_db_compaction_last';
const walFsync = 'etcd_disk_wal_fsync_duration_seconds';
const backendCommit = 'etcd_disk_backend_commit_duration_seconds';
const requests = 'grpc_server_handling_seconds';
const peerRoundTrip = 'etcd_network_peer_round_trip_time_seconds';

const activePeers = 'etcd_network_active_peers';

const histograms: ReadonlySet<string> = new Set([walFsync, backendCommit, requests, peerRoundTrip]);
const plain: readonly string[] = [...Object.values(gauges).flat(), startTime, lastCompaction, activePeers];
const families = new Set([...plain, ...histograms]);
const wanted = new Set([...plain, ...[...histograms].flatMap(name => [`${name}_bucket`, `${name}_sum`])]);

/** The maximum number of histograms to keep: a few single ones, and one per peer. */
const maxSeries = 100;

/**
 * Parses a member's /metrics. Missing or invalid values are omitted. The names are defined in etcd-io/etcd, in the
 * files named metrics.go in server/storage, server/etcdserver and server/etcdserver/api.
 *
 * @param readAt Milliseconds since 1970.
 */
export function readMemberMetrics(bytes: Buffer, readAt: number): MemberMetrics {
  const values = new Map<string, number>();
  const builders = new Map<string, HistogramBuilder>();
  const peers = new Map<bigint, number>();
  const text = wantedFamilies(bytes, family => families.has(family));
  for (const { name, labels, value } of prometheusSamples(text, candidate => wanted.has(candidate))) {
    const family = name.replace(/_(bucket|sum)$/, '');
    const remote = name === activePeers ? memberId(labels.get('Remote')) : undefined;
    if (remote !== undefined && peers.size < maxSeries) {
      peers.set(remote, value);
    }
    if (!histograms.has(family)) {
      if (Number.isFinite(value) && labels.size === 0) {
        // The compact revision is -1 before the first compaction.
        values.set(name, Math.max(0, value));
      }
      continue;
    }
    const series = seriesOf(family, labels);
    const builder = series === undefined ? undefined : builderOf(builders, series);
    if (name.endsWith('_sum')) {
      builder?.addSum(value);
    } else {
      builder?.addBucket(boundOf(labels.get('le')), value);
    }
  }
  const started = values.get(startTime);
  const compacted = values.get(lastCompaction);
  const fsyncs = builders.get(walFsync)?.build();
  const commits = builders.get(backendCommit)?.build();
  const calls = builders.get(requests)?.build();
  return {
    readAt,
    ...figures(values),
    ...(started !== undefined && { startedAt: started * 1000 }),
    // Zero until the process has run a compaction.
    ...(compacted ? { lastCompactionAt: compacted * 1000 } : {}),
    ...(fsyncs && { walFsync: fsyncs }),
    ...(commits && { backendCommit: commits }),
    ...(calls && { requests: calls }),
    peerRoundTrips: peersOf(builders),
    ...(peers.size > 0 && { activePeers: [...peers].flatMap(([id, connections]) => (connections > 0 ? [id] : [])) }),
  };
}

/** Returns the histogram to which a sample belongs: one for all unary calls, and one per peer. */
function seriesOf(family: string, labels: ReadonlyMap<string, string>): string | undefined {
  switch (family) {
    case requests:
      return labels.get('grpc_type') === 'unary' ? requests : undefined;
    case peerRoundTrip:
      return `${peerRoundTrip} ${labels.get('To') ?? ''}`;
    default:
      return family;
  }
}

function builderOf(builders: Map<string, HistogramBuilder>, series: string): HistogramBuilder | undefined {
  return builders.size < maxSeries ? getOrCreate(builders, series, () => new HistogramBuilder()) : builders.get(series);
}

function boundOf(text: string | undefined): number {
  return text === '+Inf' ? Number.POSITIVE_INFINITY : Number.parseFloat(text ?? '');
}

function figures(values: ReadonlyMap<string, number>): Partial<Record<keyof typeof gauges, number>> {
  const found: Partial<Record<keyof typeof gauges, number>> = {};
  for (const [field, names] of Object.entries(gauges) as [keyof typeof gauges, readonly string[]][]) {
    const name = names.find(each => values.has(each));
    if (name !== undefined) {
      found[field] = values.get(name) as number;
    }
  }
  return found;
}

function peersOf(builders: ReadonlyMap<string, HistogramBuilder>): readonly PeerHistogram[] {
  return [...builders].flatMap(([series, builder]) => {
    const id = series.startsWith(`${peerRoundTrip} `) ? memberId(series.slice(peerRoundTrip.length + 1)) : undefined;
    const built = id === undefined ? undefined : builder.build();
    return id !== undefined && built ? [{ memberId: id, histogram: built }] : [];
  });
}

/** Parses the hexadecimal digits that etcd writes. */
function memberId(text: string | undefined): bigint | undefined {
  return /^[0-9a-f]{1,16}$/.test(text ?? '') ? BigInt(`0x${text}`) : undefined;
}

const heading = Buffer.from('# TYPE ');
const headingInside = Buffer.from('\n# TYPE ');
const space = 32;

/** The maximum length of a name in bytes. The names in etcd have up to about 60. */
const longestName = 200;

/**
 * Returns the parts of a Prometheus text exposition that belong to the wanted families. A member writes 170 KB, of
 * which only a tenth is needed, so only that part is decoded. A family begins with its `# TYPE name kind` line and
 * extends to the next one. Anything before the first family is always included.
 *
 * Format: https://prometheus.io/docs/instrumenting/exposition_formats/, "Text-based format".
 *
 * @param isWanted Receives the name of a family, for a histogram without `_bucket`, `_sum` and `_count`.
 * @returns UTF-8 text with malformed bytes replaced.
 */
export function wantedFamilies(bytes: Buffer, isWanted: (family: string) => boolean): string {
  const parts: string[] = [];
  let isTaken = true;
  let start = 0;
  for (let end = firstHeading(bytes); ; end = headingFrom(bytes, start)) {
    if (isTaken) {
      parts.push(bytes.toString('utf8', start, end));
    }
    if (end === bytes.length) {
      return parts.join('');
    }
    isTaken = isWanted(nameAt(bytes, end + heading.length));
    start = end;
  }
}

function firstHeading(bytes: Buffer): number {
  return bytes.subarray(0, heading.length).equals(heading) ? 0 : headingFrom(bytes, 0);
}

/** Returns the start of the next heading, or the end of the data. */
function headingFrom(bytes: Buffer, index: number): number {
  const before = bytes.indexOf(headingInside, index);
  return before < 0 ? bytes.length : before + 1;
}

function nameAt(bytes: Buffer, start: number): string {
  const line = bytes.subarray(start, start + longestName);
  const end = line.indexOf(space);
  return line.toString('latin1', 0, end < 0 ? line.length : end);
}
