import type { KnownMember } from '#capabilities/health/shared/clusterKnowledge';
import { inOrderOfNames, memberKey } from '#capabilities/memberFacts';
import { Emitter } from '#core/base/emitter';
import type { ClusterFacts } from '#core/health/healthFacts';
import { completeMembers } from '#core/health/newerFacts';
import { SampleHistory } from '#protocol/sampleHistory';
import type { SampleView } from '#report/membersView';
import { Sampler } from './memberSampler';

const hour = 60 * 60 * 1000;

/** Milliseconds. A rate over a shorter time is noise, and after a longer one the lines of the charts are interrupted. */
const minSampleDistance = 400;
const maxSampleDistance = 30_000;

/** Milliseconds for which a proof that the data differs outlasts comparisons that have not found it again. */
const maxGapAge = 60_000;

export interface ReadingOptions {
  /** True if the reading has looked for a `revisionGap`. */
  readonly isCompared?: boolean;
  /** Milliseconds until the same reader reads again. */
  readonly interval?: number;
}

/** What all readers have found out about the members of one cluster in the last hour. */
export class MemberReadings {
  readonly history = new SampleHistory(hour);
  private readonly samples = new Emitter<SampleView>();
  private sampler = new Sampler();
  private knownMembers: ReadonlyMap<string, KnownMember> = new Map();
  private gapProof: ClusterFacts | undefined;
  latest: ClusterFacts | undefined;
  /** The last reading in which a member answered. */
  lastReached: ClusterFacts | undefined;

  readonly onDidSample = this.samples.event;

  /** The last known facts of each member, for the time when it is not reachable. */
  get known(): readonly KnownMember[] {
    return [...this.knownMembers.values()];
  }

  get leaderChanges(): number {
    return this.sampler.leaderChanges;
  }

  /** Takes a reading, unless there is a newer one. Returns the latest one, with what it has not asked for. */
  add(reading: ClusterFacts, { isCompared = false, interval = 0 }: ReadingOptions = {}): ClusterFacts {
    const { latest } = this;
    // The clock can be set back.
    if (latest && reading.takenAt < latest.takenAt && latest.takenAt <= Date.now()) {
      return latest;
    }
    const completed = this.withGap(completeMembers(reading, latest), isCompared);
    const facts = { ...completed, members: inOrderOfNames(completed.members) };
    this.latest = facts;
    this.learnMembers(facts);
    this.sample(facts, interval);
    return facts;
  }

  /** Forgets everything, because the connection leads to a different cluster now. */
  clear(): void {
    this.history.replace({ times: [], members: [] });
    this.sampler = new Sampler();
    this.knownMembers = new Map();
    this.gapProof = undefined;
    this.latest = undefined;
    this.lastReached = undefined;
  }

  /**
   * Keeps the proof that the data differs: a comparison misses a gap if more writes than that arrive while it runs. A
   * repair stops or removes a member, which ends the proof.
   */
  private withGap(facts: ClusterFacts, isCompared: boolean): ClusterFacts {
    const proof = facts.revisionGap ? facts : this.gapProof;
    const answering = ({ members }: ClusterFacts) => members.flatMap(({ id, status }) => (status.value ? [id] : []));
    const isExpired = isCompared && facts.takenAt - (proof?.takenAt ?? 0) >= maxGapAge;
    const isValid = proof && !isExpired && answering(proof).every(id => answering(facts).includes(id));
    this.gapProof = isValid ? proof : undefined;
    const revisionGap = this.gapProof?.revisionGap;
    return { ...facts, ...(revisionGap && { revisionGap }) };
  }

  /** Forgets the members that were removed from the cluster. Facts without any member do not show that. */
  private learnMembers(facts: ClusterFacts): void {
    const { members, takenAt } = facts;
    if (members.length === 0) {
      return;
    }
    if (members.some(({ status }) => status.value)) {
      this.lastReached = facts;
    }
    this.knownMembers = new Map(
      members.map(member => {
        const key = memberKey(member);
        const missed = { member, missedAt: takenAt, ...this.knownMembers.get(key) };
        return [key, member.status.value ? { member, checkedAt: takenAt } : missed];
      }),
    );
  }

  private sample(facts: ClusterFacts, interval: number): void {
    const { lastTime } = this.history;
    if (lastTime !== undefined) {
      const distance = facts.takenAt - lastTime;
      if (distance >= 0 && distance < minSampleDistance) {
        return;
      }
      if (distance > maxSampleDistance + 2 * interval) {
        this.addSample({ time: lastTime + 1, members: [] });
      }
    }
    this.addSample(this.sampler.next(facts));
  }

  private addSample(sample: SampleView): void {
    this.history.add(sample);
    this.samples.fire(sample);
  }
}
