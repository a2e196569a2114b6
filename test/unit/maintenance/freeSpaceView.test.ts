import assert from 'node:assert/strict';
import { type FreeSpaceState, freeSpaceView } from '#capabilities/maintenance/operations/freeSpaceView';
import { EtcdscopeError } from '#core/base/errors';
import type { HealthFacts } from '#core/health/healthFacts';
import { planFreeSpace } from '#core/operations/planFreeSpace';
import type { StepReport } from '#core/operations/runPlan';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import {
  healthFacts,
  memberFacts,
  metricsFacts,
  statusFacts,
  takenAt,
  timeout,
  unreachable,
} from '#test/support/healthFacts';

const mebibyte = 1024 ** 2;

function member(id: bigint, changes = {}) {
  const sizes = { databaseSize: BigInt(80 * mebibyte), databaseSizeInUse: BigInt(20 * mebibyte) };
  return memberFacts(id, {
    status: statusFacts(id, sizes),
    metrics: metricsFacts(id, { quota: 100 * mebibyte }),
    ...changes,
  });
}

const members = [member(1n), member(2n), member(3n)];

function view(facts: Partial<HealthFacts>, state: Partial<FreeSpaceState> = {}) {
  const plan = planFreeSpace(healthFacts({ members, ...facts }));
  return freeSpaceView({ plan, takenAt, phase: 'planned', steps: [], ...state }, 'production');
}

describe('a plan to free space in words', () => {
  it('begins with the worst that is true', () => {
    const sentence = (facts: Partial<HealthFacts>) => view(facts).verdict.sentence;
    assert.equal(sentence({}), 'At least 180 MiB can be freed on all members together');
    assert.equal(
      sentence({ alarmList: { value: [{ memberId: 1n, type: 'NOSPACE' }] } }),
      'Out of space: etcd refuses to create or update keys',
    );
    assert.equal(
      sentence({ members: [member(1n), member(2n), unreachable(3n)] }),
      'Before space is freed, start member3, or replace it',
    );
  });

  it('recommends nothing to a cluster with enough space', () => {
    const small = [1n, 2n, 3n].map(id => member(id, { metrics: metricsFacts(id, { quota: 16 * 1024 * mebibyte }) }));
    const { verdict, actions } = view({ members: small });
    assert.deepEqual([verdict.level, verdict.sentence], ['good', 'Not needed: less than 1% of the quota is used']);
    assert.deepEqual(
      actions?.filter(({ isPrimary }) => isPrimary),
      [],
    );
    // Without the quota, nobody knows.
    const unknown = small.map((each, index) => (index === 0 ? member(1n, { metrics: { problem: timeout } }) : each));
    assert.equal(view({ members: unknown }).verdict.level, 'information');
  });

  it('does not say that there is nothing to free while it keeps history of an unknown size', () => {
    const sizes = { databaseSize: BigInt(81 * mebibyte), databaseSizeInUse: BigInt(81 * mebibyte) };
    const history = { currentRevision: 5000n, compactRevision: 4000n, lastCompactionAt: takenAt - 60_000 };
    const { sentence, detail } = view({
      members: [member(1n, { status: statusFacts(1n, sizes) })],
      compaction: { value: history },
    }).verdict;
    assert.match(`${sentence} ${detail}`, /frees nothing, because it keeps the recent history.*run .*compact.* first/i);
  });

  it('says that there is nothing to free only if it knows that there is no history', () => {
    const sizes = { databaseSize: BigInt(73 * mebibyte), databaseSizeInUse: BigInt(73 * mebibyte) };
    const sample = { resource: '/app/', count: 2000, sampled: 32, sampledBytes: mebibyte };
    const histories = {
      recent: { value: { currentRevision: 5000n, compactRevision: 4000n, lastCompactionAt: takenAt - 60_000 } },
      unknown: { problem: timeout },
      none: { value: { currentRevision: 5000n, compactRevision: 5000n } },
    };
    const quotas = [100, 1000].map(size => metricsFacts(1n, { quota: size * mebibyte }));
    for (const [history, compaction] of Object.entries(histories)) {
      for (const metrics of [...quotas, { problem: timeout }]) {
        for (const size of [{}, { isAtLeast: true as const }]) {
          const report = view({
            members: [member(1n, { status: statusFacts(1n, sizes), metrics })],
            compaction,
            otherPrefixes: { value: [{ ...sample, estimatedBytes: 50 * mebibyte, ...size }] },
          });
          const text = markdownOfReport(report);
          assert.equal(/nothing to free/i.test(text), history === 'none', text);
          assert.equal(/run .*compact.* first/i.test(text), history !== 'none', text);
          assert.doesNotMatch(text, /Free space first/);
          assert.equal(
            report.actions?.some(({ id }) => id === 'keepHistory'),
            history === 'recent',
          );
        }
      }
    }
  });

  it('never advises to delete keys because of an estimate', () => {
    const full = members.map(({ id }) => {
      const sizes = { databaseSize: BigInt(99 * mebibyte), databaseSizeInUse: BigInt(99 * mebibyte) };
      return member(id, { status: statusFacts(id, sizes) });
    });
    const estimated = { resource: '/app/', count: 2000, sampled: 32, sampledBytes: 2 * mebibyte };
    const alarmList = { value: [{ memberId: 1n, type: 'NOSPACE' }] } as const;
    for (const sample of [
      { ...estimated, estimatedBytes: 267 * mebibyte },
      { ...estimated, estimatedBytes: 85 * mebibyte },
      { ...estimated, estimatedBytes: 2 * mebibyte, isAtLeast: true as const },
    ]) {
      const { sentence, detail } = view({ members: full, alarmList, otherPrefixes: { value: [sample] } }).verdict;
      assert.equal(sentence, 'Out of space: etcd refuses to create or update keys');
      assert.match(detail ?? '', /cannot be estimated\. Run it before you delete anything\.$/);
    }
    // Without old revisions, what is in use is current data.
    const compaction = { value: { currentRevision: 5000n, compactRevision: 5000n } };
    const { sentence, detail } = view({ members: full, alarmList, compaction }).verdict;
    assert.equal(sentence, 'Out of space, and there are no old revisions to free');
    assert.match(detail ?? '', /has 99 MiB in use, of 100 MiB\. Delete keys/);
  });

  it('is good at the end only if the quotas are known', () => {
    const levelAfter = (first: HealthFacts['members'][number]) => {
      const facts = { members: [first, member(2n), member(3n)] };
      const plan = planFreeSpace(healthFacts(facts));
      const times = { startedAt: 0, endedAt: 1000 };
      const steps = plan.steps.map((step): StepReport => ({ step, outcome: 'done', ...times, sizeAfter: mebibyte }));
      const report = { outcome: 'done', plan, members: plan.members, steps, ...times } as const;
      return view(facts, { phase: 'ended', steps, report }).verdict.level;
    };
    assert.equal(levelAfter(member(1n)), 'good');
    assert.equal(levelAfter(member(1n, { metrics: { problem: timeout } })), 'information');
  });

  it('says after a stop what was done, and why it stopped', () => {
    const { plan } = { plan: planFreeSpace(healthFacts({ members })) };
    const [first, second] = plan.steps;
    assert.ok(first && second);
    const steps: StepReport[] = [
      { step: first, outcome: 'done', startedAt: 0, endedAt: 1200 },
      { step: second, outcome: 'failed', startedAt: 1200, endedAt: 2000 },
    ];
    const reason = new EtcdscopeError('operation.stopped', { reason: 'memberUnreachable' });
    const report = {
      outcome: 'stopped' as const,
      plan,
      members: plan.members,
      startedAt: 0,
      endedAt: 2000,
      steps,
      reason,
    };
    const text = markdownOfReport(
      view({}, { phase: 'ended', steps, report, reason: 'A member does not answer.' }),
    ).replaceAll(/\\/g, '');
    assert.match(text, /✕ Stopped after 1 of 6 steps\*\*\n\nA member does not answer\./);
    assert.match(text, /1\. ✓ Compact to revision 5,000 \(1\.2 s\)\n2\. ✕ Defragment member2 \(Not done\)\n3\. ○ /);
  });
});
