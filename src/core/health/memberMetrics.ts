/** The metrics of a member, and the text format of Prometheus. */

import { LRUCache } from 'lru-cache';

/** Cumulative buckets as in Prometheus, in ascending order of their bounds. */
export interface Histogram {
  /** Upper bounds in seconds, without the last one, which is infinite. */
  readonly bounds: readonly number[];
  /** The number of observations up to each bound, and finally the number of all observations. */
  readonly counts: readonly number[];
  /** The sum of all observations in seconds. */
  readonly sum: number;
}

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

const maxBuckets = 200;

/** Adds up buckets, from one series or from several with the same bounds. */
export class HistogramBuilder {
  private readonly byBound = new Map<number, number>();
  private sum = 0;

  /** @param bound The label `le`. */
  addBucket(bound: number, count: number): void {
    if (!Number.isNaN(bound) && isCount(count) && (this.byBound.has(bound) || this.byBound.size < maxBuckets)) {
      this.byBound.set(bound, (this.byBound.get(bound) ?? 0) + count);
    }
  }

  addSum(seconds: number): void {
    if (Number.isFinite(seconds)) {
      this.sum += seconds;
    }
  }

  /**
   * Returns undefined if the buckets are not a valid histogram: without the infinite bucket, or if a count is lower
   * than that of a smaller bound.
   */
  build(): Histogram | undefined {
    const buckets = [...this.byBound].sort(([a], [b]) => a - b);
    const counts = buckets.map(([, count]) => count);
    const bounds = buckets.map(([bound]) => bound);
    const isCumulative = counts.every((count, index) => index === 0 || count >= (counts[index - 1] as number));
    if (bounds.pop() !== Number.POSITIVE_INFINITY || !isCumulative) {
      return undefined;
    }
    return { bounds, counts, sum: this.sum };
  }
}

export function countOf({ counts }: Histogram): number {
  return counts.at(-1) ?? 0;
}

/**
 * Returns the number of seconds below which the given share of the observations lies. Estimated like Prometheus'
 * histogram_quantile, which assumes an even distribution within a bucket. If the result is beyond the last finite
 * bound, returns that bound as a minimum. Undefined without observations.
 */
export function quantile(histogram: Histogram, share: number): number | undefined {
  const { bounds, counts } = histogram;
  const all = countOf(histogram);
  if (all === 0 || bounds.length === 0) {
    return undefined;
  }
  const rank = share * all;
  const index = counts.findIndex(count => count >= rank && count > 0);
  if (index < 0 || index >= bounds.length) {
    return bounds.at(-1);
  }
  const below = index === 0 ? 0 : (counts[index - 1] as number);
  const inside = (counts[index] as number) - below;
  const upper = bounds[index] as number;
  const lower = index === 0 ? Math.min(0, upper) : (bounds[index - 1] as number);
  return inside === 0 ? upper : lower + (upper - lower) * ((rank - below) / inside);
}

/**
 * Returns the observations between two readings; undefined if the process restarted in between or the buckets differ.
 */
export function difference(later: Histogram, earlier: Histogram): Histogram | undefined {
  const isSame =
    later.bounds.length === earlier.bounds.length &&
    later.bounds.every((bound, index) => bound === earlier.bounds[index]);
  const counts = later.counts.map((count, index) => count - (earlier.counts[index] ?? 0));
  const isSound = counts.every((count, index) => count >= 0 && (index === 0 || count >= (counts[index - 1] as number)));
  return isSame && isSound ? { bounds: later.bounds, counts, sum: Math.max(0, later.sum - earlier.sum) } : undefined;
}

function isCount(count: number): boolean {
  return Number.isFinite(count) && count >= 0;
}

/**
 * A line of a Prometheus text exposition. The text is untrusted: malformed lines are skipped, and every size is
 * limited.
 *
 * Format: https://prometheus.io/docs/instrumenting/exposition_formats/, "Text-based format".
 */
export interface Sample {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  /** Can be infinite or NaN. */
  readonly value: number;
}

/** etcd writes about 2500 lines, or about 20,000 with extensive metrics. */
const maxLines = 100_000;
const maxLabels = 32;
const maxLineCharacters = 16 * 1024;

const noLabels: ReadonlyMap<string, string> = new Map();

/**
 * Yields the samples with the wanted names.
 *
 * @param isWanted Receives the full name of the sample, for a histogram including `_bucket`, `_sum` or `_count`.
 */
export function* prometheusSamples(
  text: string,
  isWanted: (name: string) => boolean,
): Generator<Sample, void, undefined> {
  let lineStart = 0;
  for (let lines = 0; lines < maxLines && lineStart < text.length; lines++) {
    const newline = text.indexOf('\n', lineStart);
    const lineEnd = newline < 0 ? text.length : newline;
    const nameEnd = endOfName(text, lineStart, lineEnd);
    if (nameEnd > lineStart && lineEnd - lineStart <= maxLineCharacters) {
      const name = text.slice(lineStart, nameEnd);
      if (isWanted(name)) {
        const sample = readSample(name, text.slice(nameEnd, lineEnd));
        if (sample) {
          yield sample;
        }
      }
    }
    lineStart = lineEnd + 1;
  }
}

/** Returns the end of a name, which consists of letters, digits, `_` and `:`. Comments have no name. */
function endOfName(text: string, start: number, end: number): number {
  let index = start;
  for (; index < end; index++) {
    const code = text.charCodeAt(index);
    const isLetter = (code >= 97 && code <= 122) || (code >= 65 && code <= 90) || code === 95 || code === 58;
    if (!isLetter && !(code >= 48 && code <= 57 && index > start)) {
      break;
    }
  }
  return index;
}

function readSample(name: string, rest: string): Sample | undefined {
  let labels = noLabels;
  let tail = rest;
  if (rest.startsWith('{')) {
    const read = readLabels(rest);
    if (!read) {
      return undefined;
    }
    labels = read.labels;
    tail = rest.slice(read.end);
  }
  // A timestamp can follow.
  const match = /^[ \t]*([^ \t\r]{1,40})(?:[ \t]+-?\d{1,20})?[ \t\r]*$/.exec(tail);
  const value = readNumber(match?.[1] ?? '');
  return value === undefined ? undefined : { name, labels, value };
}

/** Parses the labels in braces at the beginning of the string. */
function readLabels(text: string): { readonly labels: Map<string, string>; readonly end: number } | undefined {
  const labels = new Map<string, string>();
  const pattern = /[ \t]*([A-Za-z_][A-Za-z0-9_]{0,99})[ \t]*=[ \t]*"((?:[^"\\]|\\.){0,500})"[ \t]*(,?)/y;
  let end = 1;
  for (let count = 0; count <= maxLabels; count++) {
    const close = /[ \t]*\}/y;
    close.lastIndex = end;
    if (close.test(text)) {
      return { labels, end: close.lastIndex };
    }
    pattern.lastIndex = end;
    const match = pattern.exec(text);
    if (!match) {
      return undefined;
    }
    labels.set(match[1] as string, withoutEscapes(match[2] as string));
    end = pattern.lastIndex;
  }
  return undefined;
}

function withoutEscapes(text: string): string {
  return text.includes('\\') ? text.replace(/\\(.)/g, (_, letter: string) => (letter === 'n' ? '\n' : letter)) : text;
}

/** Parses a floating-point number in Go's format. */
function readNumber(text: string): number | undefined {
  if (/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text)) {
    return Number(text);
  }
  return /^([+-]?Inf|NaN)$/.test(text) ? Number(text.replace('Inf', 'Infinity')) : undefined;
}
