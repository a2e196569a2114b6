import { LRUCache } from 'lru-cache';
import { type KnownMember, memberKey } from '#capabilities/health/index';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { SampleHistory } from '#protocol/sampleHistory';
import { Sampler } from './memberSampler';

const hour = 60 * 60 * 1000;

/** The data of one cluster from the last hour. It is kept after its tab is closed. */
export class ClusterMemory {
  readonly history = new SampleHistory(hour);
  readonly sampler = new Sampler();
  readonly known = new KnownMembers();
}

/** The last known facts of each member of a cluster, for the time when none of them is reachable. */
export class KnownMembers {
  private byKey: ReadonlyMap<string, KnownMember> = new Map();
  private generation: number | undefined;
  private reached: ClusterFacts | undefined;

  /**
   * Returns the members of the cluster that the connection leads to.
   * @param generation See `Connection.generation`. After a restore, there are different members at the same endpoints.
   */
  of(generation: number | undefined): readonly KnownMember[] {
    return generation === this.generation ? [...this.byKey.values()] : [];
  }

  /** Returns the last facts of that cluster in which a member answered. */
  lastReached(generation: number | undefined): ClusterFacts | undefined {
    return generation === this.generation ? this.reached : undefined;
  }

  /**
   * Updates the members, and forgets those that were removed from the cluster. Facts without any member are ignored,
   * because they do not show that.
   */
  learn(facts: ClusterFacts, generation: number | undefined): void {
    const { members, takenAt } = facts;
    if (members.length > 0) {
      this.reached = members.some(({ status }) => status.value) ? facts : this.lastReached(generation);
      this.generation = generation;
      this.byKey = new Map(
        members.map(member => {
          const key = memberKey(member);
          const missed = { member, missedAt: takenAt, ...this.byKey.get(key) };
          return [key, member.status.value ? { member, checkedAt: takenAt } : missed];
        }),
      );
    }
  }
}

/** Milliseconds. */
const maxGapAge = 60_000;

/** Keeps the proof that the data differs: a check misses a gap if more writes than that arrive while it runs. */
export class GapMemory {
  private proof: ClusterFacts | undefined;

  /** Returns the facts with a recent gap. A repair stops or removes a member, which ends the proof. */
  completed(facts: ClusterFacts): ClusterFacts {
    const proof = facts.revisionGap ? facts : this.proof;
    const answering = ({ members }: ClusterFacts) => members.flatMap(({ id, status }) => (status.value ? [id] : []));
    const isValid =
      proof && facts.takenAt - proof.takenAt < maxGapAge && answering(proof).every(id => answering(facts).includes(id));
    this.proof = isValid ? proof : undefined;
    const revisionGap = this.proof?.revisionGap;
    return { ...facts, ...(revisionGap && { revisionGap }) };
  }
}

type Measures = Pick<MemberFacts, 'metrics' | 'certificate'>;

const maxMembers = 100;

/** The results of the last complete check of each member, which are added to the brief checks after it. */
export class MeasuresMemory {
  private readonly measures = new LRUCache<string, Measures>({ max: maxMembers });

  /**
   * Returns the facts of a member. After a brief check, they are completed with earlier results, unless the member is
   * no longer reachable.
   */
  completed(member: MemberFacts, isBrief: boolean): MemberFacts {
    const key = memberKey(member);
    if (member.endpoint === undefined) {
      this.measures.delete(key);
      return member;
    }
    if (isBrief) {
      return { ...member, ...this.measures.get(key) };
    }
    const { metrics, certificate } = member;
    this.measures.set(key, { metrics, ...(certificate && { certificate }) });
    return member;
  }
}
