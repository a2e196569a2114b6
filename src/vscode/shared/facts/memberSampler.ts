import { memberKey, memberName } from '#capabilities/memberFacts';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import type { Histogram } from '#core/health/histogram';
import { histogramQuantile, subtractHistograms } from '#core/health/histogram';
import type { MemberMetrics } from '#core/health/memberMetrics';
import { memberSpaceOf } from '#core/health/memberSpace';
import { maxMembers, type SampleValues, type SampleView } from '#report/membersView';

/**
 * Milliseconds over which latencies and rates are measured. The time between two readings is too short for a 99th
 * percentile: an idle member rarely flushes its log.
 */
const windowMilliseconds = 60_000;
/** The maximum number of readings, however short the interval is. */
const maxReadings = 64;

/**
 * Converts successive answers of one member into the figures of a sample: counters into rates, histograms into
 * percentiles of the last minute.
 */
export class MemberSampler {
  private readonly readings: MemberMetrics[] = [];
  private raft: { readonly index: bigint; readonly at: number } | undefined;
  private election: { readonly leader: bigint; readonly term: bigint } | undefined;
  private lastCount: Pick<MemberMetrics, 'leaderChanges' | 'startedAt'> = {};
  private counted = 0;
  private observed = 0;

  /**
   * The number of elections since the first answer. The member's counter includes every election while its process
   * runs; its answers also show elections while it was down.
   */
  get leaderChanges(): number {
    return Math.max(this.counted, this.observed);
  }

  /**
   * Returns the figures of the next sample.
   * @param takenAt Milliseconds since 1970, later than in the previous call.
   */
  next(member: MemberFacts, takenAt: number): SampleValues {
    const { metrics } = member;
    const earlier = metrics.value && this.keep(metrics.value);
    const raftIndexRate = this.raftIndexRate(member, takenAt);
    this.countLeaderChanges(member);
    return {
      readLatency: member.linearizableRead.value ?? null,
      databaseSize: memberSpaceOf(member).size ?? null,
      raftIndexRate,
      leaderChanges: member.endpoint === undefined ? null : this.leaderChanges,
      ...percentilesOf(metrics.value, earlier),
      proposalsPending: metrics.value?.proposalsPending ?? null,
      proposalsFailed: rateOf('proposalsFailed', metrics.value, earlier),
      slowApplies: rateOf('slowApplies', metrics.value, earlier),
      watchers: metrics.value?.watchers ?? null,
      keys: metrics.value?.keys ?? null,
    };
  }

  /**
   * Stores a reading and returns the one to compare it with: the oldest of the last minute from the same process.
   * Several samples can have the same reading.
   */
  private keep(reading: MemberMetrics): MemberMetrics | undefined {
    const last = this.readings.at(-1);
    if (last?.readAt === reading.readAt) {
      return this.readings.length > 1 ? this.readings[0] : undefined;
    }
    if (last && isAnotherProcess(last, reading)) {
      this.readings.length = 0;
    }
    const isPast = ({ readAt }: MemberMetrics) => reading.readAt - readAt > windowMilliseconds;
    while (this.readings.length >= maxReadings || (this.readings[0] && isPast(this.readings[0]))) {
      this.readings.shift();
    }
    const [oldest] = this.readings;
    this.readings.push(reading);
    return oldest;
  }

  private raftIndexRate({ status }: MemberFacts, at: number): number | null {
    const before = this.raft;
    this.raft = status.value && { index: status.value.raftIndex, at };
    if (!before || !this.raft || at <= before.at) {
      return null;
    }
    const entries = Number(this.raft.index - before.index);
    // The index only decreases if the member's data was replaced.
    return entries < 0 ? null : entries / ((at - before.at) / 1000);
  }

  private countLeaderChanges({ status, metrics }: MemberFacts): void {
    const { leaderChanges, startedAt } = metrics.value ?? {};
    if (leaderChanges !== undefined) {
      const before = this.lastCount.startedAt === startedAt ? this.lastCount.leaderChanges : undefined;
      this.counted += Math.max(0, leaderChanges - (before ?? leaderChanges));
      this.lastCount = { leaderChanges, startedAt };
    }
    const { leader = 0n, raftTerm: term = 0n } = status.value ?? {};
    if (leader !== 0n) {
      // Each new term had an election, even if the leader is the same.
      this.observed += this.election && (leader !== this.election.leader || term > this.election.term) ? 1 : 0;
      this.election = { leader, term };
    }
  }
}

function isAnotherProcess(before: MemberMetrics, after: MemberMetrics): boolean {
  return before.startedAt !== after.startedAt || after.readAt <= before.readAt;
}

type Counter = 'proposalsFailed' | 'slowApplies';

/** Returns the rate of a counter per second. */
function rateOf(counter: Counter, later: MemberMetrics | undefined, earlier: MemberMetrics | undefined): number | null {
  const after = later?.[counter];
  const before = earlier?.[counter];
  if (!later || !earlier || after === undefined || before === undefined || after < before) {
    return null;
  }
  return (after - before) / ((later.readAt - earlier.readAt) / 1000);
}

type Percentiles = Pick<
  SampleValues,
  'walFsyncP50' | 'walFsyncP99' | 'backendCommitP50' | 'backendCommitP99' | 'peerRoundTripP50' | 'peerRoundTripP99'
>;

function percentilesOf(later: MemberMetrics | undefined, earlier: MemberMetrics | undefined): Percentiles {
  const walFsync = between(later?.walFsync, earlier?.walFsync);
  const backendCommit = between(later?.backendCommit, earlier?.backendCommit);
  const before = new Map(earlier?.peerRoundTrips.map(({ memberId, histogram }) => [memberId, histogram]));
  const roundTrips = (later?.peerRoundTrips ?? []).map(({ memberId, histogram }) =>
    between(histogram, before.get(memberId)),
  );
  return {
    walFsyncP50: worst([walFsync], 0.5),
    walFsyncP99: worst([walFsync], 0.99),
    backendCommitP50: worst([backendCommit], 0.5),
    backendCommitP99: worst([backendCommit], 0.99),
    peerRoundTripP50: worst(roundTrips, 0.5),
    peerRoundTripP99: worst(roundTrips, 0.99),
  };
}

function between(later: Histogram | undefined, earlier: Histogram | undefined): Histogram | undefined {
  return later && earlier && subtractHistograms(later, earlier);
}

/**
 * Returns a percentile in milliseconds. Of several histograms it is the highest, because the slowest peer matters most.
 */
function worst(histograms: readonly (Histogram | undefined)[], share: number): number | null {
  const seconds = histograms.flatMap(histogram => (histogram && histogramQuantile(histogram, share)) ?? []);
  return seconds.length === 0 ? null : Math.max(...seconds) * 1000;
}

/** Converts successive facts of a cluster into samples. */
export class Sampler {
  private readonly members = new Map<string, MemberSampler>();

  /** The number of elections since the first sample, as seen by the member that saw the most. */
  get leaderChanges(): number {
    return Math.max(0, ...[...this.members.values()].map(({ leaderChanges }) => leaderChanges));
  }

  next(facts: ClusterFacts): SampleView {
    const { takenAt } = facts;
    const members = facts.members.slice(0, maxMembers);
    const keys = new Set(members.map(memberKey));
    for (const key of this.members.keys()) {
      if (!keys.has(key)) {
        this.members.delete(key);
      }
    }
    return {
      time: takenAt,
      members: members.map(member => {
        const key = memberKey(member);
        const sampler = this.members.get(key) ?? new MemberSampler();
        this.members.set(key, sampler);
        return { key, name: memberName(member), values: sampler.next(member, takenAt) };
      }),
    };
  }
}
