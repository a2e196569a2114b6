import { EtcdscopeError, isEtcdscopeError, throwIfAborted, throwIfUnexpected, throwUnless } from '../base/errors';
import type { EtcdStore } from '../etcd/etcdStore';
import { settleAsFact } from '../health/fact';
import type { ClusterFacts } from '../health/healthFacts';
import type { MemberSpace } from '../health/memberSpace';
import { awaitCluster, awaitStep, type PlanInProgress, planStoppedError } from './awaitCluster';
import { RunJournal } from './internal/runJournal';
import { compact, endpointOf, runStep, type StepResult, soon, spaceIn } from './internal/runStep';
import { type Condition, conditionOfStep, isSilent, surpriseOf } from './internal/stepConditions';
import { membersAfter, type Plan, type PlanMember, type PlanStep } from './plan';
import type { Surprise } from './planConditions';

/** How the caller of {@link runPlan} confirms, follows and cancels a run. */
export interface RunPlanOptions {
  /**
   * Called once, after the first check and before the first change. The plan is cancelled if it resolves with false.
   */
  readonly confirm?: (plan: Plan) => boolean | Promise<boolean>;
  /** Called whenever a step begins, waits or ends. */
  readonly onEvent?: (event: PlanEvent) => void;
  /** Cancels between two steps. A step that has begun is finished, because the member would not stop. */
  readonly signal?: AbortSignal;
  /** The folder that notes which operations are running. Defaults to one that all processes of the user share. */
  readonly journalFolder?: string;
  /** The maximum time to wait for the members to be healthy before and after each step, in milliseconds. */
  readonly patienceMilliseconds?: number;
}

/** The progress of one step, for {@link RunPlanOptions.onEvent}. */
export interface PlanEvent {
  /** The index of the step in the plan. */
  readonly index: number;
  /** `waiting`: until all members have caught up. */
  readonly state: 'checking' | 'running' | 'waiting' | 'ended';
  readonly report: StepReport;
}

/** The state or result of a step that has begun. */
export interface StepReport extends StepResult {
  readonly step: PlanStep;
  /**
   * `fulfilled`: nothing was to be done any more. `unknown`: the member may have carried it out, or may still be doing
   * so. Absent before the step has ended.
   */
  readonly outcome?: 'done' | 'fulfilled' | 'failed' | 'unknown';
  /** Milliseconds since 1970. */
  readonly startedAt: number;
  /** Milliseconds since 1970. */
  readonly endedAt?: number;
  /** The size of the member's database in bytes; only for a defragmentation. */
  readonly sizeBefore?: number;
  /** In bytes. */
  readonly sizeAfter?: number;
  /** What it is waiting for, before or after the change; also what it was waiting for when it ended early. */
  readonly waitingFor?: Surprise;
}

/** The result of {@link runPlan}, even if the run ended early. */
export interface PlanReport {
  /** `stopped`: something was not as expected. Nothing was changed after that, and stopping there is safe. */
  readonly outcome: 'done' | 'stopped' | 'cancelled';
  readonly plan: Plan;
  /** The members of the cluster after the last step. */
  readonly members: readonly PlanMember[];
  /** Milliseconds since 1970. */
  readonly startedAt: number;
  /** Milliseconds since 1970. */
  readonly endedAt: number;
  /** Of the steps that began. */
  readonly steps: readonly StepReport[];
  /**
   * Why it was stopped: `operation.stopped` with facts `reason`, see {@link Surprise}, and `member`, or the error of a
   * call.
   */
  readonly reason?: EtcdscopeError;
}

/** Milliseconds. Somebody has to start the new member, and a large database takes long to arrive. */
const memberPatience = 7 * 24 * 60 * 60 * 1000;
/** With a smaller share in use, a defragmentation must have an effect. */
const noticeablyFree = 0.9;
/** A new database has a few free pages, too. */
const minNoticeableBytes = 256 * 1024;

/**
 * Carries out a plan, step by step. Before each step it checks that the cluster is as the plan expects, and after each
 * step it waits until all members are healthy again. It stops at the first surprise, and never repeats a change.
 *
 * @throws {EtcdscopeError} `store.readOnly` before anything else. All other problems are in the report.
 */
export async function runPlan(store: EtcdStore, plan: Plan, options: RunPlanOptions = {}): Promise<PlanReport> {
  if (store.isReadOnly) {
    throw new EtcdscopeError('store.readOnly', { operation: 'runPlan', endpoint: store.endpoints[0] });
  }
  return new PlanRun(store, plan, options).run();
}

class PlanRun {
  private readonly startedAt = Date.now();
  private readonly reports: StepReport[] = [];
  /** The members change with the steps. */
  private expected: Plan;
  /** The id of the member that the plan has added. */
  private added: bigint | undefined;
  /** The members after the last step. */
  private latest: ClusterFacts | undefined;

  constructor(
    private readonly store: EtcdStore,
    private readonly plan: Plan,
    private readonly options: RunPlanOptions,
  ) {
    this.expected = plan;
  }

  async run(): Promise<PlanReport> {
    const { signal, journalFolder } = this.options;
    let journal: RunJournal | undefined;
    try {
      throwIfAborted(signal);
      journal = await RunJournal.begin(this.plan.clusterId, this.plan.steps.length, journalFolder);
      for (const [index, step] of this.plan.steps.entries()) {
        throwIfAborted(signal);
        await this.carryOut(step, index);
        if (!(await journal.finishStep())) {
          throw planStoppedError(this.progress, { reason: 'takenOver' });
        }
      }
      return this.report('done');
    } catch (error) {
      throwIfUnexpected(error);
      return error.code === 'cancelled' ? this.report('cancelled') : this.report('stopped', error);
    } finally {
      await journal?.end();
    }
  }

  private get progress(): PlanInProgress<EtcdStore> {
    return { store: this.store, plan: this.expected };
  }

  private async carryOut(planned: PlanStep, index: number): Promise<void> {
    let report: StepReport = { step: planned, startedAt: Date.now() };
    const emit = (state: PlanEvent['state'], more: Partial<StepReport> = {}) => {
      const { waitingFor: _over, ...known } = report;
      report = { ...known, ...more };
      this.reports[index] = report;
      this.options.onEvent?.({ index, state, report });
    };
    try {
      emit('checking');
      const onWait = (waitingFor: Surprise) => emit('waiting', { waitingFor });
      const step = this.withAdded(planned);
      let { facts, condition } = await this.untilReady(step, onWait);
      if (index === 0 && this.options.confirm) {
        if (!(await this.options.confirm(this.plan))) {
          throw new EtcdscopeError('cancelled');
        }
        // An answer can take long.
        ({ facts, condition } = await this.untilReady(step, onWait));
      }
      if (condition === 'fulfilled') {
        this.expected = { ...this.expected, members: membersAfter(this.expected.members, step, this.added) };
        emit('ended', { outcome: 'fulfilled', endedAt: Date.now() });
        return;
      }
      await this.checkHistory();
      throwIfAborted(this.options.signal);
      const before = step.kind === 'defragment' ? spaceIn(facts, step.member) : undefined;
      emit('running', { ...(before?.size !== undefined && { sizeBefore: before.size }) });
      const result = await runStep(step, this.progress, { ...this.options, facts, onWait });
      this.added = result.added ?? this.added;
      this.expected = { ...this.expected, members: membersAfter(this.expected.members, step, this.added) };
      const sizeAfter = step.kind === 'defragment' ? await this.sizeOf(step.member, facts) : undefined;
      emit('waiting', {
        outcome: 'done',
        ...(sizeAfter !== undefined && { sizeAfter }),
        ...(result.snapshotWait && { snapshotWait: result.snapshotWait }),
        ...(step.kind === 'addMember' && this.added !== undefined && { added: this.added }),
        ...(result.unconfirmed?.length && { unconfirmed: result.unconfirmed }),
      });
      const after = await this.untilHealthy(onWait);
      this.latest = after;
      if (step.kind === 'compact' && result.unconfirmed?.length) {
        // It is back. Before it is defragmented, it has to remove the revisions, too.
        const late = after.members.filter(({ id }) => result.unconfirmed?.includes(id));
        await compact(step.revision, this.progress, late);
        emit('waiting', { unconfirmed: [] });
      }
      emit('ended', { endedAt: Date.now() });
      this.checkResult(step, before, after);
    } catch (error) {
      const isUnknown = isEtcdscopeError(error) && error.facts.outcome === 'unknown';
      const { waitingFor } = report;
      emit('ended', {
        outcome: report.outcome ?? (isUnknown ? 'unknown' : 'failed'),
        endedAt: Date.now(),
        ...(waitingFor && { waitingFor }),
      });
      throw error;
    }
  }

  /** Steps without a member concern the one that was added. */
  private withAdded(step: PlanStep): PlanStep {
    const isAbout = step.kind === 'awaitMember' || step.kind === 'promoteMember';
    return isAbout && step.member === undefined && this.added !== undefined ? { ...step, member: this.added } : step;
  }

  /** Returns the current size of a member's database; undefined if it does not answer. */
  private async sizeOf(member: bigint, facts: ClusterFacts): Promise<number | undefined> {
    const status = await settleAsFact(this.store.memberAccess.status(endpointOf(facts, member), soon));
    return status.value && Number(status.value.databaseSize);
  }

  /**
   * After a restore, or behind the same address, there can be a different cluster with the same ids. Every read of the
   * store recognizes that.
   */
  private async checkHistory(): Promise<void> {
    try {
      await this.store.range({ key: new Uint8Array([0]), countOnly: true });
    } catch (error) {
      // The answer of the same cluster, to a user who may not read this key.
      throwUnless(error, 'auth.permissionDenied');
    }
  }

  private checkResult(step: PlanStep, before: MemberSpace | undefined, after: ClusterFacts): void {
    if (step.kind === 'defragment') {
      const { size = 0, inUse = size } = before ?? {};
      if (
        inUse < size * noticeablyFree &&
        size - inUse >= minNoticeableBytes &&
        (spaceIn(after, step.member)?.size ?? 0) >= size
      ) {
        throw planStoppedError(this.progress, { reason: 'notFreed', member: step.member });
      }
    }
    const full = after.members.flatMap(({ alarms }) => alarms).find(({ type }) => type === 'NOSPACE');
    if (step.kind === 'proveWrites' && full) {
      throw planStoppedError(this.progress, { reason: 'aboveQuota', member: full.memberId });
    }
  }

  private async untilReady(
    step: PlanStep,
    onWait: (surprise: Surprise) => void,
  ): Promise<{ facts: ClusterFacts; condition: Condition }> {
    const { signal, patienceMilliseconds } = this.options;
    const patience = step.kind === 'awaitMember' ? memberPatience : patienceMilliseconds;
    const facts = await awaitStep(step, this.progress, { signal, onWait, patienceMilliseconds: patience });
    return { facts, condition: conditionOfStep(step, this.expected, facts) };
  }

  private untilHealthy(onWait: (surprise: Surprise) => void): Promise<ClusterFacts> {
    const { patienceMilliseconds } = this.options;
    return awaitCluster(this.progress, found => surpriseOf(this.expected, found), { patienceMilliseconds, onWait });
  }

  private report(outcome: PlanReport['outcome'], reason?: EtcdscopeError): PlanReport {
    const { plan, startedAt, reports: steps } = this;
    const isBack = (id: bigint) => this.latest?.members.some(member => member.id === id && !isSilent(member));
    const members = this.expected.members.map(member =>
      member.isAbsent && isBack(member.id) ? { ...member, isAbsent: false } : member,
    );
    return { outcome, plan, members, startedAt, endedAt: Date.now(), steps, ...(reason && { reason }) };
  }
}
