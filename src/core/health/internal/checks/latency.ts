import type { CheckResult, Evaluation } from '../../checkResult';
import { type Fact, knownFact, mapFact, notAskedFact } from '../../fact';
import type { ClusterFacts, MemberFacts } from '../../healthFacts';
import { countObservations, type Histogram, histogramQuantile, subtractHistograms } from '../../histogram';
import type { MemberMetrics } from '../../memberMetrics';
import { isLeaderSlow } from '../../slowLeader';
import { findingOf, hex, type MemberNumber, missingMetric, type WorstMeasure, worstOfMembers } from './checkTools';
import { type CheckRule, defineCheck } from './defineCheck';

export const hour = 60 * 60 * 1000;

/**
 * Returns the hourly rate of a counter: over the lifetime of the process, or since an earlier reading if that rate is
 * higher, because a calm month would hide a burst in the last few minutes. Both periods count as at least one hour, so
 * one event in the first minute does not become sixty per hour.
 */
export function perHour(
  member: MemberFacts,
  metric: string,
  counterOf: (reading: MemberMetrics) => number | undefined,
): Fact<MemberNumber> {
  return mapFact(readingsOf(member), ({ first, last }) => {
    const count = counterOf(last);
    if (count === undefined || last.startedAt === undefined) {
      return missingMetric(metric);
    }
    const whole = hourly(count, last.readAt - last.startedAt);
    const recent = hourly(count - (counterOf(first) ?? count), last.readAt - first.readAt);
    return knownFact(recent > whole ? { value: recent, basis: 'recent' } : { value: whole, basis: 'sinceStart' });
  });
}

function hourly(count: number, milliseconds: number): number {
  return count / (Math.max(hour, milliseconds) / hour);
}

/** Returns the oldest and newest reading of a member; both are the same if there is only one. */
export function readingsOf({
  metrics,
  earlierMetrics,
}: MemberFacts): Fact<{ readonly first: MemberMetrics; readonly last: MemberMetrics }> {
  return mapFact(metrics, reading => knownFact({ first: earlierMetrics ?? reading, last: reading }));
}

/** The minimum number of observations for a 99th percentile. */
const minObservations = 50;

/**
 * Returns the 99th percentile in milliseconds: of the time between two readings if that has enough observations,
 * otherwise of the lifetime of the process, which the last reading covers.
 */
function p99(metric: string, first: Histogram | undefined, whole: Histogram | undefined): Fact<MemberNumber> {
  if (!whole) {
    return missingMetric(metric);
  }
  const recent = first && subtractHistograms(whole, first);
  const isEnough = recent !== undefined && countObservations(recent) >= minObservations;
  const observations = countObservations(isEnough ? recent : whole);
  // Among fewer than 100, the percentile would be the slowest observation, and a single stall does not show a slow
  // disk.
  const seconds = histogramQuantile(isEnough ? recent : whole, observations < 100 ? 1 - 1.5 / observations : 0.99);
  if (seconds === undefined || observations < minObservations) {
    return notAskedFact('fewObservations', { metric, observations, needed: minObservations });
  }
  return knownFact({ value: seconds * 1000, basis: isEnough ? 'recent' : 'sinceStart' });
}

interface ReadLatencyMeasures {
  readonly worst: number;
  /** Set if the leader is the likely cause. */
  readonly isLeaderSlow?: true;
}

/**
 * The latency of a linearizable read, without the link. Learners do not serve such reads. If the leader delays the
 * reads of all others, the finding is about the leader. Not in a light check: it has one reading, taken while this
 * machine is busy opening a tab.
 */
export const readLatency = defineCheck({
  id: 'readLatency',
  theme: 'latency',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: (measured: ReadLatencyMeasures) => measured.isLeaderSlow === true,
  isLasting: true,
  evaluate: ({ members, leader, isLight }, thresholds): Evaluation<ReadLatencyMeasures> => {
    const limit = thresholds.readLatency;
    const check = worstOfMembers(limit, members, ({ linearizableRead, isLearner }) =>
      isLearner ? undefined : mapFact(linearizableRead, value => knownFact({ value })),
    );
    const latencies = (isLeader: boolean) =>
      members
        .filter(({ id, isLearner }) => !isLearner && (id === leader) === isLeader)
        .flatMap(({ linearizableRead: { value } }) => (value === undefined ? [] : [[value]]));
    const cause = members.find(({ id }) => id === leader);
    if (isLight || !check?.measured || !cause || !isLeaderSlow(latencies(true).flat(), latencies(false), limit)) {
      return check;
    }
    // Without its own latency, which is low.
    return {
      ...check,
      measured: { ...check.measured, isLeaderSlow: true },
      members: [findingOf(cause, { status: check.status })],
    };
  },
});

/** The p99 round-trip time between members. */
export const peerRoundTrip = defineCheck({
  id: 'peerRoundTrip',
  theme: 'latency',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: ({ members }, thresholds): Evaluation<WorstMeasure> => {
    if (members.length < 2) {
      return undefined;
    }
    return worstOfMembers(thresholds.peerRoundTrip, members, member =>
      mapFact(readingsOf(member), ({ last }) => slowestPeer(member, last, members)),
    );
  },
});

const roundTripMetric = 'etcd_network_peer_round_trip_time_seconds';

/**
 * Only times at which both members were running say something about the network. A probe waits for a peer that is
 * stopping or starting, and while the peer is down, etcd records the last average again every five seconds (seen with
 * etcd 3.5.30). So each link is measured by the member that has started later, and not at all while it is down.
 */
function slowestPeer(member: MemberFacts, own: MemberMetrics, members: readonly MemberFacts[]): Fact<MemberNumber> {
  const facts = own.peerRoundTrips.flatMap(({ memberId }) => {
    if (own.activePeers?.includes(memberId) === false) {
      return [];
    }
    const peer = members.find(({ id }) => id === memberId);
    const isPeerNewer = (peer?.metrics.value?.startedAt ?? 0) > (own.startedAt ?? Number.POSITIVE_INFINITY);
    return peer && isPeerNewer ? measureRoundTrip(peer, member.id) : measureRoundTrip(member, memberId);
  });
  const [worst] = facts.flatMap(({ value }) => value ?? []).sort((a, b) => b.value - a.value);
  if (worst) {
    return knownFact(worst);
  }
  return (
    facts[0] ?? (own.peerRoundTrips.length > 0 ? notAskedFact('memberUnreachable') : missingMetric(roundTripMetric))
  );
}

function measureRoundTrip(from: MemberFacts, to: bigint): Fact<MemberNumber> {
  const histogramOf = ({ peerRoundTrips }: MemberMetrics) =>
    peerRoundTrips.find(({ memberId }) => memberId === to)?.histogram;
  return mapFact(readingsOf(from), ({ first, last }) => {
    const whole = histogramOf(last);
    // A member that has just started has not recorded a round trip yet.
    return whole
      ? p99(roundTripMetric, histogramOf(first), whole)
      : notAskedFact('fewObservations', { metric: roundTripMetric, observations: 0, needed: minObservations });
  });
}

/** The p99 latency of all unary calls. Only an etcd with `--metrics=extensive` reports them. */
export const requestLatency = defineCheck({
  id: 'requestLatency',
  theme: 'latency',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: p99Check('requestLatency', 'requests', 'grpc_server_handling_seconds'),
});

interface WalFsyncMeasures {
  readonly worst: number;
  /** Set if the worst value is the leader's, and a different voting member is much faster. */
  readonly isLeaderSlow?: true;
}

export const walFsync = defineCheck({
  id: 'walFsync',
  theme: 'disk',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: (measured: WalFsyncMeasures) => measured.isLeaderSlow === true,
  isLasting: true,
  evaluate: (facts, thresholds): Evaluation<WalFsyncMeasures> => {
    const check = p99Check('walFsync', 'walFsync', 'etcd_disk_wal_fsync_duration_seconds')(facts, thresholds);
    return check?.measured && check.status !== 'ok' && isMuchSlowerLeader(check, facts)
      ? { ...check, measured: { ...check.measured, isLeaderSlow: true } }
      : check;
  },
});

/** Returns true if a different voting member could lead and needs at most half the time of the leader. */
function isMuchSlowerLeader(
  { measured, members: findings = [] }: CheckResult<WorstMeasure>,
  { members, leader }: ClusterFacts,
): boolean {
  const voters = new Set(members.filter(({ isLearner }) => !isLearner).map(({ id }) => hex(id)));
  const worst = measured?.worst ?? 0;
  return (
    leader !== undefined &&
    findings.some(({ memberId, value }) => memberId === hex(leader) && value === worst) &&
    findings.some(({ memberId, value = worst }) => voters.has(memberId) && value <= worst / 2)
  );
}

export const backendCommit = defineCheck({
  id: 'backendCommit',
  theme: 'disk',
  area: 'operation',
  appliesTo: ['etcd'],
  provesHealth: false,
  threatensService: false,
  isLasting: true,
  evaluate: p99Check('backendCommit', 'backendCommit', 'etcd_disk_backend_commit_duration_seconds'),
});

function p99Check(
  limit: 'requestLatency' | 'walFsync' | 'backendCommit',
  field: 'requests' | 'walFsync' | 'backendCommit',
  metric: string,
): CheckRule<WorstMeasure> {
  return ({ members }, thresholds) =>
    worstOfMembers(thresholds[limit], members, member =>
      mapFact(readingsOf(member), ({ first, last }) => p99(metric, first[field], last[field])),
    );
}
