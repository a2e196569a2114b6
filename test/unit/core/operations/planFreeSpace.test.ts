import assert from 'node:assert/strict';
import type { HealthFacts, MemberFacts } from '#core/health/healthFacts';
import { conditionOfStep } from '#core/operations/internal/stepConditions';
import type { PlanStep } from '#core/operations/plan';
import { type FreeSpaceOptions, maintenancePlanOf, planFreeSpace } from '#core/operations/planFreeSpace';
import { healthFacts, memberFacts, metricsFacts, statusFacts, takenAt, unreachable } from '#test/support/healthFacts';

const mebibyte = 1024 ** 2;

/** A member whose database has a size and a part in use, in MiB. */
function sized(id: bigint, size: number, inUse: number, changes: Partial<MemberFacts> = {}): MemberFacts {
  return memberFacts(id, {
    status: statusFacts(id, { databaseSize: BigInt(size * mebibyte), databaseSizeInUse: BigInt(inUse * mebibyte) }),
    metrics: metricsFacts(id, { quota: 100 * mebibyte }),
    ...changes,
  });
}

/** Keys whose current values have a size, in MiB. */
function currentKeys(size: number): HealthFacts['otherPrefixes'] {
  return { value: [{ resource: '/app/', count: 1, sampled: 1, sampledBytes: size, estimatedBytes: size * mebibyte }] };
}

function steps(changes: Partial<HealthFacts>, options?: FreeSpaceOptions): readonly string[] {
  return planFreeSpace(healthFacts(changes), options).steps.map(stepText);
}

function stepText(step: PlanStep): string {
  const { kind, ...facts } = step;
  return [kind, ...Object.values(facts)].join(' ');
}

const recentlyCompacted: HealthFacts['compaction'] = {
  value: { currentRevision: 5000n, compactRevision: 4000n, oldestRevisionAt: takenAt - 60_000 },
};
const alarmList: HealthFacts['alarmList'] = { value: [{ memberId: 2n, type: 'NOSPACE' }] };
const fragmented = [sized(1n, 80, 20), sized(2n, 80, 20), sized(3n, 80, 20)];

describe('a plan to free space', () => {
  it('defragments the followers, moves leadership to one of them, then defragments the old leader', () => {
    assert.deepEqual(steps({ members: fragmented, compaction: recentlyCompacted }), [
      'defragment 2',
      'defragment 3',
      'moveLeader 1 2',
      'defragment 1',
      'proveWrites',
    ]);
  });

  it('agrees with Defragment: a member that is down prevents both, unless etcd is out of space', () => {
    const members = [sized(1n, 80, 20), sized(2n, 80, 20), unreachable(3n)];
    const outcomes = (changes: Partial<HealthFacts>, member: bigint) => {
      const facts = healthFacts({ members, ...changes });
      const step = { kind: 'defragment', member } as const;
      return [
        planFreeSpace(facts).obstacles[0] ?? 'ready',
        conditionOfStep(step, maintenancePlanOf(facts, [step]), facts),
      ];
    };
    const refused = { reason: 'memberUnreachable', member: 3n };
    assert.deepEqual(outcomes({}, 2n), [refused, refused]);
    assert.deepEqual(outcomes({ alarmList }, 2n), ['ready', 'ready']);
    assert.deepEqual(outcomes({ alarmList }, 3n)[1], refused);
  });

  it('compacts first and disarms last when etcd is out of space', () => {
    assert.deepEqual(steps({ members: fragmented, compaction: recentlyCompacted, alarmList }), [
      'compact 5000',
      'defragment 2',
      'defragment 3',
      'moveLeader 1 2',
      'defragment 1',
      'disarmAlarm 2 NOSPACE',
      'proveWrites',
    ]);
  });

  it('leaves databases alone that have little to free, and history that is recent', () => {
    const members = [sized(1n, 20, 19), sized(2n, 80, 20), sized(3n, 20, 19)];
    assert.deepEqual(steps({ members, compaction: recentlyCompacted }), ['defragment 2', 'proveWrites']);
    assert.deepEqual(steps({ members: [sized(1n, 20, 19)], compaction: recentlyCompacted }), []);
  });

  it('removes recent history too, if it fills a database that needs maintenance', () => {
    const stepsFor = (size: number, live: number) =>
      steps({ members: [sized(1n, size, size)], compaction: recentlyCompacted, otherPrefixes: currentKeys(live) });
    assert.deepEqual(stepsFor(81, 10), ['compact 5000', 'defragment 1', 'proveWrites']);
    assert.deepEqual(stepsFor(81, 70), []);
    assert.deepEqual(stepsFor(30, 3), []);
  });

  it('has nobody to hand over to on a single member, and no learner either', () => {
    const learner = sized(2n, 80, 20, { isLearner: true, role: 'learner' });
    assert.deepEqual(steps({ members: [sized(1n, 80, 20)], compaction: recentlyCompacted }), [
      'defragment 1',
      'proveWrites',
    ]);
    assert.deepEqual(steps({ members: [sized(1n, 80, 20), learner], compaction: recentlyCompacted }), [
      'defragment 1',
      'proveWrites',
    ]);
  });

  it('names what is in the way instead', () => {
    const reasons = (changes: Partial<HealthFacts>, options?: FreeSpaceOptions) => {
      const plan = planFreeSpace(healthFacts(changes), options);
      assert.equal(plan.steps.length > 0, plan.obstacles.length === 0);
      return plan.obstacles.map(({ reason, member }) => `${reason} ${member ?? ''}`.trim());
    };
    assert.deepEqual(reasons({ members: [...fragmented.slice(0, 2), unreachable(3n)] }), ['memberUnreachable 3']);
    assert.deepEqual(reasons({ members: fragmented, alarmList: { value: [{ memberId: 3n, type: 'CORRUPT' }] } }), [
      'corrupt 3',
    ]);
    const memberList = { problem: { code: 'auth.permissionDenied', facts: {} } } as const;
    assert.deepEqual(reasons({ members: fragmented, memberList }), ['membersUnknown']);
    const untold = fragmented.map(member => ({ ...member, metrics: metricsFacts(member.id, { quota: undefined }) }));
    assert.deepEqual(reasons({ members: untold }), []);
    assert.deepEqual(reasons({ members: untold, alarmList }), ['quotaUnknown 1']);
    assert.deepEqual(reasons({ members: untold, alarmList }, { quota: 100 * mebibyte }), []);
  });

  it('tells what fills the largest database', () => {
    const causeOf = (size: number, inUse: number, live: number) =>
      planFreeSpace(healthFacts({ members: [sized(1n, size, inUse)], otherPrefixes: currentKeys(live) })).cause;
    assert.deepEqual(
      [causeOf(90, 20, 10), causeOf(90, 80, 10), causeOf(90, 80, 60), causeOf(90, 80, 500)],
      ['freePages', 'oldRevisions', 'liveData', 'unknown'],
    );
  });
});

describe('the condition of a step', () => {
  const plan = planFreeSpace(healthFacts({ members: fragmented, compaction: recentlyCompacted, alarmList }));
  const conditionOf = (kind: PlanStep['kind'], changes: Partial<HealthFacts>) => {
    const step = plan.steps.findLast(each => each.kind === kind);
    assert.ok(step);
    const condition = conditionOfStep(step, plan, healthFacts({ members: fragmented, ...changes }));
    return typeof condition === 'string' ? condition : `${condition.reason} ${condition.member ?? ''}`.trim();
  };

  it('refuses to stop the leader, or to touch a cluster that is not whole', () => {
    assert.equal(conditionOf('defragment', { leader: 2n }), 'ready');
    assert.equal(conditionOf('defragment', { leader: 1n }), 'leaderChanged 1');
    assert.equal(
      conditionOf('defragment', { leader: 2n, members: [...fragmented.slice(0, 2), unreachable(3n)] }),
      'memberUnreachable 3',
    );
    assert.equal(conditionOf('compact', { members: fragmented.slice(0, 2) }), 'membersChanged');
    assert.equal(conditionOf('compact', { clusterId: 98n }), 'clusterReplaced');
    const late = sized(3n, 80, 20, { status: statusFacts(3n, { raftAppliedIndex: 1n }) });
    assert.equal(conditionOf('compact', { members: [...fragmented.slice(0, 2), late] }), 'memberBehind 3');
  });

  it('does not need a leader to move that has moved', () => {
    assert.equal(conditionOf('moveLeader', { leader: 1n }), 'ready');
    assert.equal(conditionOf('moveLeader', { leader: 3n }), 'fulfilled');
  });

  it('disarms only below 90% of every quota', () => {
    assert.equal(conditionOf('disarmAlarm', {}), 'ready');
    const members = [...fragmented.slice(0, 2), sized(3n, 91, 20)];
    assert.equal(conditionOf('disarmAlarm', { members }), 'aboveQuota 3');
  });
});
