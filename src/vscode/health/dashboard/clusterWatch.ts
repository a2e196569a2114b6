import { inOrderOfNames, memberKey } from '#capabilities/health/index';
import type { Disposable } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { correctForBalancer } from '#core/health/behindBalancer';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { leaderOf, quorumOf, wasNotAsked } from '#core/health/quorum';
import type { SampleHistory } from '#protocol/sampleHistory';
import type { SampleView } from '#report/membersView';
import { Poller } from '../../shared/connections/poller';
import { ClusterMemory, GapMemory, type KnownMembers, MeasuresMemory } from './clusterMemory';
import type { Sampler } from './memberSampler';

export interface ClusterWatchOptions {
  /**
   * Checks all members, and calls `onMember` for each as soon as it has answered. A brief check omits what takes the
   * most time.
   */
  readonly collect: (sample: Sample) => Promise<ClusterFacts>;
  readonly intervalMilliseconds: () => number;
  /** Returns the generation of the connection, see `Connection.generation`. */
  readonly generation?: () => number | undefined;
  /** Earlier data, to which this watch adds. By default, there is none. */
  readonly memory?: ClusterMemory;
}

export interface Sample {
  readonly isBrief: boolean;
  readonly signal: AbortSignal;
  readonly onMember: (member: MemberFacts) => void;
}

export type WatchState =
  | { readonly phase: 'connecting' }
  | { readonly phase: 'live'; readonly facts: ClusterFacts }
  /** The last known facts, if any, are outdated. */
  | { readonly phase: 'failed'; readonly error: unknown };

/**
 * The lines of the charts are interrupted if two samples are further apart than this number of intervals and of
 * milliseconds.
 */
const maxIntervalsApart = 3;
const minGap = 10_000;

/** Milliseconds between two complete checks: /metrics is long, and the certificate rarely changes. */
const fullCheckInterval = 5000;

/** Checks a cluster repeatedly while it runs, and adds the results to its history. */
export class ClusterWatch implements Disposable {
  readonly history: SampleHistory;
  readonly known: KnownMembers;
  private readonly sampler: Sampler;
  private readonly poller: Poller;
  private readonly changes = new Emitter<void>();
  private readonly samples = new Emitter<SampleView>();
  private readonly memory = new MeasuresMemory();
  private readonly gaps = new GapMemory();
  private current: WatchState = { phase: 'connecting' };
  private fullCheckAt = Number.NEGATIVE_INFINITY;

  /** Fires when the state or a member has changed. */
  readonly onDidChange = this.changes.event;
  readonly onDidSample = this.samples.event;

  constructor(private readonly options: ClusterWatchOptions) {
    ({ history: this.history, sampler: this.sampler, known: this.known } = options.memory ?? new ClusterMemory());
    this.poller = new Poller({
      work: signal => this.look(signal),
      pauseAfter: elapsed => options.intervalMilliseconds() - elapsed,
    });
  }

  get state(): WatchState {
    return this.current;
  }

  get isRunning(): boolean {
    return this.poller.isRunning;
  }

  get leaderChanges(): number {
    return this.sampler.leaderChanges;
  }

  start(): void {
    this.poller.start();
  }

  stop(): void {
    this.poller.stop();
  }

  /** Starts a complete check immediately, and cancels the current one. */
  readNow(): void {
    this.fullCheckAt = Number.NEGATIVE_INFINITY;
    this.poller.restart();
  }

  dispose(): void {
    this.poller.dispose();
    this.changes.dispose();
    this.samples.dispose();
  }

  private async look(signal: AbortSignal): Promise<void> {
    const started = performance.now();
    const isBrief = started - this.fullCheckAt < fullCheckInterval;
    try {
      const onMember = (member: MemberFacts) => {
        if (!signal.aborted) {
          this.takeMember(this.memory.completed(member, isBrief));
        }
      };
      const facts = await this.options.collect({ isBrief, signal, onMember });
      if (!signal.aborted) {
        this.fullCheckAt = isBrief ? this.fullCheckAt : started;
        this.take({ ...facts, members: facts.members.map(member => this.memory.completed(member, isBrief)) });
      }
    } catch (error) {
      if (!signal.aborted) {
        this.setState({ phase: 'failed', error });
      }
    }
  }

  /** Shows a member that has answered before the other members have. */
  private takeMember(member: MemberFacts): void {
    const facts = this.current.phase === 'live' ? this.current.facts : nothingYet();
    const key = memberKey(member);
    const isListed = facts.members.some(each => memberKey(each) === key);
    // Only the complete check knows whether a host that does not answer is that of this member.
    if (isListed && wasNotAsked(member)) {
      return;
    }
    const members = correctForBalancer(
      isListed ? facts.members.map(each => (memberKey(each) === key ? member : each)) : [...facts.members, member],
    );
    const { leader: _, ...rest } = facts;
    const leader = leaderOf(members);
    this.setState({
      phase: 'live',
      facts: {
        ...rest,
        members: inOrderOfNames(members),
        // The headline must not count a member that its row shows as down.
        ...(rest.quorum && { quorum: quorumOf(members) }),
        ...(leader !== undefined && { leader }),
      },
    });
  }

  private take(answered: ClusterFacts): void {
    const facts = { ...this.gaps.completed(answered), members: inOrderOfNames(answered.members) };
    this.known.learn(facts, this.options.generation?.());
    this.setState({ phase: 'live', facts });
    const { lastTime } = this.history;
    const maxApart = Math.max(minGap, maxIntervalsApart * this.options.intervalMilliseconds());
    if (lastTime !== undefined && facts.takenAt - lastTime > maxApart) {
      this.addSample({ time: lastTime + 1, members: [] });
    }
    this.addSample(this.sampler.next(facts));
  }

  private addSample(sample: SampleView): void {
    this.history.add(sample);
    this.samples.fire(sample);
  }

  private setState(state: WatchState): void {
    this.current = state;
    this.changes.fire();
  }
}

/** Returns empty facts, to which the first answers are added until the check is complete. */
function nothingYet(): ClusterFacts {
  return {
    takenAt: Date.now(),
    durationMilliseconds: 0,
    configuredEndpoints: [],
    memberList: { value: [] },
    members: [],
    unmatchedEndpoints: [],
  };
}
