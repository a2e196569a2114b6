import assert from 'node:assert/strict';
import { isPartlyRestored } from '#core/repair/abandonRepair';
import { converge } from '#core/repair/converge';
import { isRepairUnfinished } from '#core/repair/earlierRepair';
import { formatJournal } from '#core/repair/internal/repairJournal';
import {
  followAdvice,
  isAction,
  isDataDiscarded,
  isObservedHealthy,
  type NextStep,
  planCourse,
  type RepairAction,
  type RepairCourse,
  type RepairDecisions,
} from '#core/repair/nextAction';
import type { ObservedCluster } from '#core/repair/observedCluster';
import { addUnseenMembers, planAction, planNewCluster } from '#core/repair/planRepair';
import type { RepairRefusal } from '#core/repair/repairRefusal';
import { beginRepairRun, continueRepairRun, selectRemainingSteps, selectRepairSteps } from '#core/repair/runRepair';
import { type Fault, faults, ModelCluster } from '#test/support/modelCluster';
import { checkPrintedRemedies } from '#test/support/modelDiagnosis';
import { seededRandom } from '#test/support/seededRandom';

const allFaults = Object.keys(faults) as readonly Fault[];
const backup = { revision: 5, time: 0, keys: 5 };
const data = {
  file: 'a',
  needs: { bytes: 1, release: '3.6', keyNames: [] },
  minRevision: 1n,
  kept: backup,
  members: [],
};
const noJournals = new Map<string, string>();
const maxRounds = 20;
const ways = ['finish', 'undo', 'abandon'] as const;
type Way = (typeof ways)[number];

/** A person at a terminal, who confirms each plan and does what each refusal says. */
class Operator {
  private decisions: RepairDecisions = { gone: [], replace: [] };
  private runs = 0;
  /** The commands that have changed something. */
  repairs = 0;
  wasInterrupted = false;

  constructor(
    private readonly model: ModelCluster,
    private readonly afterInterruption: Way = 'finish',
    /** The situations from which an earlier operator has reached health. */
    private readonly tried = new Set<string>(),
  ) {}

  /** Returns an operator with a copy of the cluster, whose connection has broken at this moment. */
  fork(way: Way): Operator {
    const fork = new Operator(this.model.copy(), way, this.tried);
    fork.decisions = this.decisions;
    fork.runs = this.runs;
    return fork;
  }

  chooseBackup(): void {
    this.decisions = { ...this.decisions, backup };
  }

  async bringToHealth(): Promise<void> {
    const situations = new Set<string>();
    for (let round = 0; round < maxRounds; round++) {
      const { members, alarms, journals } = this.model;
      const marks = [...journals.values()].map(each => each.marks);
      const situation = JSON.stringify([members, alarms, marks, this.decisions, this.wasInterrupted]);
      assert.ok(!situations.has(situation), 'The advice goes in a circle.');
      situations.add(situation);
      if (this.wasInterrupted && this.isTried(situation)) {
        return;
      }
      const end = await this.repair();
      if (end === 'healthy') {
        assert.ok(this.model.isHealthy, 'It ends with 0, but the cluster is not healthy.');
        return;
      }
      if (end === 'interrupted') {
        await this.handleInterruption();
      } else if (!isAction(end)) {
        this.follow(end);
      }
    }
    assert.fail('The advice does not end.');
  }

  /** Only one interruption happens, so what follows it depends on nothing but the situation and the plans. */
  private isTried(situation: string): boolean {
    const plans = [...this.model.journals].map(([host, { plan }]) => formatJournal(host, plan));
    const withPlans = situation + plans.join();
    const isTried = this.tried.has(withPlans);
    this.tried.add(withPlans);
    return isTried;
  }

  async repair(): Promise<NextStep | 'interrupted'> {
    const seen = { cluster: this.model.observe() };
    const course = planCourse(seen.cluster, this.decisions);
    if (course.actions.length === 0) {
      return course.end;
    }
    this.repairs++;
    this.watch(course);
    const { end } = await converge(course, seen, this.decisions, {
      observe: async () => ({ cluster: this.model.observe() }),
      carryOut: ({ cluster }, action) => this.carryOut(cluster, action),
      pause: async () => undefined,
      isSettled: () => true,
    });
    return typeof end === 'object' && 'stop' in end ? end.stop : end;
  }

  private async carryOut(
    cluster: ObservedCluster,
    action: RepairAction,
  ): Promise<NextStep | 'interrupted' | undefined> {
    const { kind, continues } = action;
    const name = `20270101-${String(++this.runs).padStart(6, '0')}`;
    const isNewCluster = kind === 'restore' || kind === 'survivors';
    const plan =
      continues?.plan ??
      (isNewCluster ? planNewCluster(cluster, action, data, name) : planAction(cluster, action, name));
    assert.ok(!('reason' in plan));
    if (kind === 'space' && !continues) {
      this.model.alarms = this.model.alarms.filter(alarm => alarm !== 'NOSPACE');
    }
    const run = continues
      ? continueRepairRun(continues, selectRemainingSteps(continues, isObservedHealthy(cluster)), noJournals)
      : beginRepairRun(plan, noJournals);
    const failure = await this.model.carryOut(run);
    if (failure?.error) {
      return 'interrupted';
    }
    const failed = failure && run.steps.find(({ step }) => step.kind === failure.output);
    if (failed?.step.kind === 'checkSpace') {
      return { reason: 'noSpace', names: action.targets.map(member => member.name) };
    }
    // A restored member that is cut off, or a further fault, shows only after the last change.
    if (failed && failed.part !== 'verification') {
      assert.equal(failed.step.kind, 'awaitMember', `The step ${failed.step.kind} fails.`);
      return { reason: 'byHand', names: action.targets.map(member => member.name) };
    }
    if (kind === 'restore') {
      this.decisions = { ...this.decisions, backup: undefined };
    }
    return undefined;
  }

  /** Checks after each step that the run keeps what its plan has promised. */
  private watch({ actions }: RepairCourse): void {
    const { model } = this;
    const replacesAll = actions.some(({ kind }) => kind === 'restore' || kind === 'survivors');
    const names = (members: RepairAction['targets']) => members.map(({ name }) => name);
    const touched = actions.flatMap(({ targets, gone }) => names([...targets, ...gone]));
    const discarded = actions.flatMap(
      ({ targets, continues }) => continues?.plan.discards ?? names(targets.filter(isDataDiscarded)),
    );
    const before = structuredClone(model.members);
    const added: string[] = [];
    let hasWorked = model.works;
    model.onStep = ({ kind, node }) => {
      assert.ok(model.works || !hasWorked || this.decisions.backup, `${kind} has cost a working majority.`);
      hasWorked = model.works;
      for (const former of before) {
        const { name, data: now, listing, isParked } = model.named(former.name);
        const isChanged = now !== former.data || listing !== former.listing || (isParked && !former.isParked);
        assert.ok(!isChanged || touched.includes(name), `${kind} has changed ${name}, which the plan does not name.`);
        const isLost = now !== former.data && !['corrupted', 'cloned', 'none'].includes(former.data);
        assert.ok(!isLost || replacesAll || discarded.includes(name), `${kind} has discarded the data of ${name}.`);
      }
      assert.ok(
        !model.named(node.name).isUnmounted || !['stop', 'stageData'].includes(kind),
        `${kind} lacks a volume.`,
      );
      if (kind === 'addMember') {
        assert.ok(!added.includes(node.name), `${node.name} is replaced twice.`);
        added.push(node.name);
      }
    };
  }

  async handleInterruption(): Promise<void> {
    const { model } = this;
    const { earlier } = model.observe();
    this.wasInterrupted = true;
    model.onStep = () => undefined;
    if (!earlier || !isRepairUnfinished(earlier)) {
      return;
    }
    if (this.afterInterruption === 'undo' && earlier.state === 'reversible') {
      assert.equal(
        await model.carryOut(continueRepairRun(earlier, selectRepairSteps(earlier.plan, ['undo']), noJournals)),
        undefined,
      );
    }
    const changes = model.members.map(({ restoredData, formerData }) => ({
      restoredData,
      hasOldData: formerData !== undefined,
    }));
    if (this.afterInterruption === 'abandon' && !isPartlyRestored(changes)) {
      model.journals.clear();
      // It says how to start each member that has data.
      for (const member of model.members.filter(each => each.isParked && each.data !== 'none')) {
        model.start(member);
      }
    }
  }

  private follow(refusal: RepairRefusal): void {
    const { model } = this;
    const decided = followAdvice(refusal, this.decisions);
    if (decided) {
      this.decisions = decided;
      return;
    }
    const named = refusal.names.map(name => model.named(name));
    switch (refusal.reason) {
      case 'competing':
      case 'noData':
        this.chooseBackup();
        break;
      case 'unsharedWrites':
        this.decisions = model.hasQuorum
          ? { ...this.decisions, replace: [...this.decisions.replace, ...refusal.names] }
          : { ...this.decisions, backup };
        break;
      case 'notReplaceable':
        this.decisions = { ...this.decisions, replace: [] };
        break;
      case 'noSpace':
      case 'byHand':
      case 'obstacle':
      case 'notMounted':
      case 'noMajority':
      case 'majorityIntact':
        for (const member of named) {
          Object.assign(member, { hasSmallDisk: false, hasWrongSettings: false, isCutOff: false, isUnmounted: false });
          if (member.listing === 'learner' && member.hasStarted && model.hasQuorum) {
            member.listing = 'voter';
          }
        }
        // Without a name, the diagnosis is about an alarm that has outlasted its cause.
        model.alarms = named.length === 0 ? [] : model.alarms;
        break;
      default:
        assert.fail(`No advice follows from ${refusal.reason}.`);
    }
  }
}

/** Returns each choice of faults once, whatever its order. */
function combine(size: number, from = allFaults): readonly (readonly Fault[])[] {
  if (size === 0) {
    return [[]];
  }
  return from.flatMap((fault, index) => combine(size - 1, from.slice(index)).map(rest => [fault, ...rest]));
}

/** A cluster has a voter that has run, at most one learner, and a machine that can be named. */
function isPossible(chosen: readonly Fault[]): boolean {
  const { members } = new ModelCluster(chosen, []);
  return (
    members.some(({ listing, hasStarted }) => listing === 'voter' && hasStarted) &&
    members.filter(({ listing }) => listing === 'learner').length <= 1 &&
    members.some(({ machine }) => machine === 'on')
  );
}

/**
 * Tries some faults without an interruption, and with one after each step. Repeating the steps before each interruption
 * would take half of the time, so the cluster is copied there.
 */
async function tryFaults(chosen: readonly Fault[], alarms: readonly string[]): Promise<void> {
  const model = new ModelCluster(chosen, alarms);
  const operator = new Operator(model);
  const wayAfter = (steps: number) => ways[(steps + chosen.join().length) % ways.length] as Way;
  const forks: Operator[] = [];
  model.onBreakPoint = () => forks.push(operator.fork(wayAfter(forks.length)));
  const failAs = (run: string) => (error: Error) => assert.fail(`${chosen} with [${alarms}], ${run}: ${error.message}`);
  await operator.bringToHealth().catch(failAs('not interrupted'));
  for (const [steps, fork] of forks.entries()) {
    await fork
      .handleInterruption()
      .then(() => fork.bringToHealth())
      .catch(failAs(`interrupted after ${steps} steps, then ${wayAfter(steps)}`));
  }
}

describe('a repair, from any state and with an interruption after each step', () => {
  const alarmsFor = (chosen: readonly Fault[]) => [[], [chosen.includes('changed') ? 'CORRUPT' : 'NOSPACE']];
  async function tryAll(choices: readonly (readonly Fault[])[]): Promise<void> {
    for (const chosen of choices.filter(isPossible)) {
      for (const alarms of alarmsFor(chosen)) {
        await tryFaults(chosen, alarms);
      }
      await checkPrintedRemedies(chosen);
    }
  }

  it('ends with a healthy member', () => tryAll(combine(1)));

  function sample(size: number, count: number): readonly (readonly Fault[])[] {
    const random = seededRandom(122);
    const choose = (): Fault => (random.below(5) < 2 ? 'none' : random.pick(allFaults));
    return Array.from({ length: count }, () => Array.from({ length: size }, choose));
  }

  it('ends with three healthy members, for a sample', () => tryAll(sample(3, 12))).timeout(120_000);

  it('does not begin a restore that would wait for a member that is cut off', () => {
    const cluster = new ModelCluster(['none', 'none', 'cutOff'], []).observe();
    const { actions, end } = planCourse(cluster, { gone: [], replace: [], backup });
    assert.deepEqual([actions, end], [[], { reason: 'noMajority', names: [cluster.members[2]?.name] }]);
  });

  it('finishes the restore of a healthy cluster, wherever it was interrupted', async () => {
    for (let steps = 0; ; steps++) {
      const model = new ModelCluster(['none', 'none', 'none'], []);
      model.stepsUntilInterruption = steps;
      const operator = new Operator(model);
      operator.chooseBackup();
      await operator.bringToHealth();
      const unrestored = model.members.filter(({ formerData }) => formerData === undefined);
      assert.deepEqual(unrestored, [], `interrupted after ${steps} steps`);
      if (!operator.wasInterrupted) {
        return;
      }
    }
  });

  it('asks about the other members of a backup before it restores on one that has started empty', () => {
    const cluster = { ...new ModelCluster(['none'], []).observe(), isEmpty: true };
    const [action = assert.fail()] = planCourse(cluster, { gone: [], replace: [], backup }).actions;
    const other = { name: 'other', peerUrl: 'https://other:2380' };
    const refusal = addUnseenMembers(cluster, action, { members: [...cluster.members, other] }, []);
    assert.deepEqual(refusal, { reason: 'unaccounted', names: ['other'] });
    assert.equal(addUnseenMembers(cluster, action, { members: [other] }, []), action);
  });

  it('ends with three healthy members @slow', () => tryAll(combine(3))).timeout(900_000);

  it('ends with five healthy members, for a sample @slow', () => tryAll(sample(5, 100))).timeout(900_000);

  it('takes one command for two faults that the plan foresees', async () => {
    const cases: readonly (readonly [readonly Fault[], readonly string[]])[] = [
      [['none', 'none', 'corrupted'], ['NOSPACE']],
      [['expired', 'expired', 'corrupted'], []],
      [['none', 'corrupted', 'corrupted'], []],
    ];
    for (const [chosen, alarms] of cases) {
      const operator = new Operator(new ModelCluster(chosen, alarms));
      await operator.bringToHealth();
      assert.equal(operator.repairs, 1, chosen.join());
    }
  });

  it('leaves the choice to the person if a member is ahead, and replaces one that only does not serve on request', () => {
    const plan = (fault: Fault, replace: readonly string[]) => {
      const { actions, end } = planCourse(new ModelCluster(['none', 'none', fault], []).observe(), {
        gone: [],
        replace,
      });
      const [action] = actions;
      return action?.targets.filter(isDataDiscarded).map(({ name }) => name) ?? (end === 'healthy' ? end : end.reason);
    };
    assert.deepEqual([plan('ahead', []), plan('ahead', ['m3'])], ['unsharedWrites', ['m3']]);
    assert.deepEqual([plan('cutOff', []), plan('cutOff', ['m3'])], ['byHand', ['m3']]);
    assert.deepEqual([plan('unmounted', ['m3']), plan('wrongSettings', ['m3'])], ['notMounted', 'obstacle']);
  });

  it('prints safe remedies for a wrong identity, a member that is ahead, and a missing volume', async () => {
    for (const fault of ['cloned', 'ahead', 'unmounted'] as const) {
      for (const other of ['none', 'off', 'corrupted'] as const) {
        await checkPrintedRemedies(['none', other, fault]);
      }
    }
  }).timeout(60_000);

  it('stops if it finds more than the plan has named', async () => {
    const model = new ModelCluster(['expired', 'none', 'none'], []);
    const observe = model.observe.bind(model);
    model.observe = () => {
      model.named('m3').data = model.named('m1').hasExpired ? 'good' : 'corrupted';
      return observe();
    };
    const end = await new Operator(model).repair();
    assert.equal(end !== 'interrupted' && isAction(end) && end.kind, 'replace');
    assert.equal(model.named('m3').isParked, undefined);
  });

  it('gives no member a copy while the others differ, even if the observation has missed that', async () => {
    const model = new ModelCluster(['none', 'none', 'emptied'], []);
    const cluster = model.observe();
    const [action = assert.fail()] = planCourse(cluster, { gone: [], replace: [] }).actions;
    model.named('m1').data = 'changed';
    const failure = await model.carryOut(beginRepairRun(planAction(cluster, action, '20270101-000001'), noJournals));
    assert.deepEqual([failure?.output, model.named('m3').listing], ['requireAgreement', 'voter']);
  });

  it('takes a word for the name of a member before the name of a host, and refuses a name that settings cannot hold', () => {
    const cluster = new ModelCluster(['none', 'none', 'changed'], []).observe();
    const planWith = (names: readonly string[], word: string) => {
      const members = cluster.members.map((member, index) => ({ ...member, name: names[index] ?? '' }));
      const { actions, end } = planCourse({ ...cluster, members }, { gone: [], replace: [word] });
      return end === 'healthy' ? actions[0]?.targets[0]?.node?.setup.host : end.reason;
    };
    assert.equal(planWith(['m1', 'm3', 'm2'], 'm2'), 'm3');
    assert.equal(planWith(['m1', 'm3', 'm2'], 'm3'), 'decideReplacement');
    assert.equal(planWith(['m1', 'a b', 'm3'], 'm3'), 'unusableName');
  });
});
