import { inOrderOfNames, memberKey } from '#capabilities/memberFacts';
import type { Disposable } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { correctForBalancer } from '#core/health/behindBalancer';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { completeMember } from '#core/health/newerFacts';
import { leaderOf, quorumOf, wasNotAsked } from '#core/health/quorum';
import { Poller } from '../../shared/connections/poller';
import type { ReadingOptions } from '../../shared/facts/memberReadings';

export interface ClusterWatchOptions {
  /**
   * Checks all members, and calls `onMember` for each as soon as it has answered. A brief check omits what takes the
   * most time.
   */
  readonly collect: (sample: Sample) => Promise<ClusterFacts>;
  readonly intervalMilliseconds: () => number;
  /** Returns the latest reading of any reader. */
  readonly latest: () => ClusterFacts | undefined;
  /** Adds a reading to the store, and returns the latest one. */
  readonly add: (reading: ClusterFacts, options: ReadingOptions) => ClusterFacts;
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

/** Milliseconds between two complete checks: /metrics is long, and the certificate rarely changes. */
const fullCheckInterval = 5000;

/** Checks the members repeatedly while it runs, and shows each as soon as it has answered. */
export class ClusterWatch implements Disposable {
  private readonly poller: Poller;
  private readonly changes = new Emitter<void>();
  private current: WatchState = { phase: 'connecting' };
  private fullCheckAt = Number.NEGATIVE_INFINITY;

  /** Fires when the state or a member has changed. */
  readonly onDidChange = this.changes.event;

  constructor(private readonly options: ClusterWatchOptions) {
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
  }

  private async look(signal: AbortSignal): Promise<void> {
    const started = performance.now();
    const isBrief = started - this.fullCheckAt < fullCheckInterval;
    try {
      const onMember = (member: MemberFacts) => {
        if (!signal.aborted) {
          this.takeMember(completeMember(member, this.options.latest()));
        }
      };
      const facts = await this.options.collect({ isBrief, signal, onMember });
      if (!signal.aborted) {
        this.fullCheckAt = isBrief ? this.fullCheckAt : started;
        const interval = this.options.intervalMilliseconds();
        this.setState({ phase: 'live', facts: this.options.add(facts, { isCompared: true, interval }) });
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
