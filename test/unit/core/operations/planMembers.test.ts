import assert from 'node:assert/strict';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import { assumeSetup } from '#core/nodes/distributions';
import { launchCommand } from '#core/nodes/internal/drivers/launchCommand';
import { type MemberChange, votesOf } from '#core/operations/plan';
import { planMemberChange } from '#core/operations/planMembers';
import { healthFacts, memberFacts, metricsFacts, unreachable } from '#test/support/healthFacts';

const peerUrls = ['https://10.0.0.9:2380'];
const learner = (id: bigint, changes: Partial<MemberFacts> = {}) =>
  memberFacts(id, { isLearner: true, role: 'learner', ...changes });

function stepsOf(members: readonly MemberFacts[], change: MemberChange): readonly string[] {
  const { steps, obstacles } = planMemberChange(healthFacts({ members }), change);
  return [
    ...steps.map(step => `${step.kind} ${'member' in step ? (step.member ?? '') : ''}`.trim()),
    ...obstacles.map(({ reason, member }) => `${reason} ${member ?? ''}`.trim()),
  ];
}

const three = [memberFacts(1n), memberFacts(2n), memberFacts(3n)];
const alone = (id: bigint, activePeers: readonly bigint[]) =>
  memberFacts(id, { metrics: metricsFacts(id, { activePeers }) });
const oneDead = [alone(1n, [2n]), alone(2n, [1n]), unreachable(3n)];

describe('a plan to change the members of a cluster', () => {
  it('removes a dead member first, and a healthy one last, after leadership has moved', () => {
    const replace = (member: bigint) => ({ kind: 'replace', member, name: 'new', peerUrls }) as const;
    const adding = ['addMember', 'awaitMember', 'promoteMember'];
    assert.deepEqual(stepsOf(oneDead, replace(3n)), ['removeMember 3', ...adding]);
    assert.deepEqual(stepsOf(three, replace(2n)), [...adding, 'removeMember 2']);
    assert.deepEqual(stepsOf(three, replace(1n)), [...adding, 'moveLeader 1', 'removeMember 1']);
  });

  it('removes a healthy member first if the new one takes its URL', () => {
    const change = { kind: 'replace', member: 2n, name: 'new', peerUrls: ['https://10.0.0.2:2380'] } as const;
    assert.deepEqual(stepsOf(three, change)[0], 'removeMember 2');
  });

  it('continues with the learner of an earlier run', () => {
    const members = [...three, learner(4n, { peerUrls })];
    const steps = ['awaitMember 4', 'promoteMember 4'];
    assert.deepEqual(stepsOf(members, { kind: 'add', name: 'new', peerUrls, isLearner: true }), steps);
    // Its predecessor is already gone.
    assert.deepEqual(stepsOf(members, { kind: 'replace', member: 9n, name: 'new', peerUrls }), steps);
  });

  it('continues with a new member that already has a vote, and still removes the old one', () => {
    const members = [...three, memberFacts(4n, { peerUrls })];
    const change = { kind: 'replace', member: 3n, name: 'new', peerUrls } as const;
    assert.deepEqual(stepsOf(members, { ...change, joined: 4n }), ['awaitMember 4', 'removeMember 3']);
    assert.deepEqual(stepsOf(members, change), ['peerUrlTaken 4']);
  });

  it('keeps a member until the end that may be healthy, although it cannot be reached from here', () => {
    const problem = { code: 'notAsked' as const, facts: { reason: 'unverifiedAddress' } };
    const unseen = unreachable(3n, { status: { problem } });
    const replace = { kind: 'replace', member: 3n, name: 'new', peerUrls } as const;
    const withPeers = (id: bigint, activePeers: readonly bigint[] | undefined) =>
      memberFacts(id, { metrics: metricsFacts(id, { ...(activePeers && { activePeers }) }) });
    // The others are connected to it.
    assert.equal(stepsOf([withPeers(1n, [2n, 3n]), withPeers(2n, [1n, 3n]), unreachable(3n)], replace)[0], 'addMember');
    assert.equal(stepsOf([withPeers(1n, [2n]), withPeers(2n, [1n]), unseen], replace)[0], 'removeMember 3');
    const lonely = [withPeers(1n, [2n, 3n]), unreachable(2n), unreachable(3n)];
    assert.deepEqual(stepsOf(lonely, { kind: 'remove', member: 3n }), ['memberNotAsked 2']);
  });

  it('refuses to remove the last member that the connection reaches', () => {
    const elsewhere = (id: bigint) => memberFacts(id, { endpoints: [] });
    assert.deepEqual(stepsOf([memberFacts(1n), elsewhere(2n), elsewhere(3n)], { kind: 'remove', member: 1n }), [
      'onlyEndpoint 1',
    ]);
  });

  it('refuses what would cost the cluster its quorum, or what etcd does not permit', () => {
    assert.deepEqual(stepsOf(oneDead, { kind: 'remove', member: 2n }), ['quorumLost']);
    assert.deepEqual(stepsOf([memberFacts(1n)], { kind: 'remove', member: 1n }), ['lastMember']);
    assert.deepEqual(stepsOf([memberFacts(1n)], { kind: 'add', name: 'new', peerUrls, isLearner: false }), [
      'quorumLost',
    ]);
    assert.deepEqual(stepsOf(three, { kind: 'promote', member: 2n }), ['notLearner 2']);
    assert.deepEqual(stepsOf(three, { kind: 'remove', member: 9n }), ['memberGone 9']);
    const withLearner = [...three, learner(4n)];
    assert.deepEqual(stepsOf(withLearner, { kind: 'add', name: 'new', peerUrls, isLearner: true }), [
      'learnerPresent 4',
    ]);
    assert.deepEqual(stepsOf(withLearner, { kind: 'updatePeerUrls', member: 4n, peerUrls }), ['learnerUrls 4']);
    const taken = { kind: 'updatePeerUrls', member: 1n, peerUrls: ['https://10.0.0.2:2380'] } as const;
    assert.deepEqual(stepsOf(three, taken), ['peerUrlTaken 2']);
  });

  it('refuses every change while the cluster cannot be seen, or cannot be trusted', () => {
    const obstacleWith = (facts: Partial<ClusterFacts>) => {
      const { steps, obstacles } = planMemberChange(healthFacts(facts), { kind: 'remove', member: 2n });
      assert.deepEqual(steps, []);
      return obstacles;
    };
    const problem = { code: 'auth.permissionDenied', facts: {} } as const;
    assert.deepEqual(obstacleWith({ memberList: { problem } }), [{ reason: 'membersUnknown' }]);
    assert.deepEqual(
      obstacleWith({ members: [memberFacts(1n), unreachable(2n), unreachable(3n)], quorum: undefined }),
      [{ reason: 'noQuorum' }],
    );
    const withThird = (third: MemberFacts) => obstacleWith({ members: [memberFacts(1n), memberFacts(2n), third] });
    assert.deepEqual(withThird(unreachable(3n, { status: { problem } })), [{ reason: 'notPermitted', member: 3n }]);
    assert.deepEqual(withThird(memberFacts(3n, { alarms: [{ memberId: 3n, type: 'CORRUPT' }] })), [
      { reason: 'corrupt', member: 3n },
    ]);
  });

  it('forecasts the votes after each step that changes them', () => {
    const votes = (members: readonly MemberFacts[], change: MemberChange) =>
      planMemberChange(healthFacts({ members }), change).forecasts.map(({ members: next }) => {
        const { present, voters } = votesOf(next);
        return `${present} of ${voters}`;
      });
    assert.deepEqual(votes(oneDead, { kind: 'replace', member: 3n, name: 'new', peerUrls }), [
      '2 of 3',
      '2 of 2',
      '2 of 2',
      '3 of 3',
    ]);
    assert.deepEqual(votes(three, { kind: 'add', name: 'new', peerUrls, isLearner: false }), [
      '3 of 3',
      '3 of 4',
      '4 of 4',
    ]);
  });

  it('names every member once in the list that the new one starts with', () => {
    const start = (facts: Partial<ClusterFacts>, change: MemberChange) =>
      planMemberChange(healthFacts(facts), change).start;
    const twins = [
      memberFacts(1n, { name: 'etcd', clientUrls: ['http://127.0.0.1:2379', 'https://10.0.0.1:2379'] }),
      memberFacts(2n, { name: 'etcd' }),
      memberFacts(3n),
    ];
    assert.deepEqual(start({ members: twins }, { kind: 'replace', member: 3n, name: 'member3', peerUrls }), {
      kind: 'launch',
      node: {
        ...assumeSetup('other', {
          peerUrl: peerUrls.join(),
          endpoint: 'https://10.0.0.9:2379',
          dataDirectory: '/var/lib/etcd',
        }),
        name: 'member3',
      },
      // Two members of one name would count as one. The old member is still there when the new one starts.
      initialCluster:
        '1=https://10.0.0.1:2380,2=https://10.0.0.2:2380,3=https://10.0.0.3:2380,member3=https://10.0.0.9:2380',
      quota: 2 * 1024 ** 3,
    });
  });

  it('starts the new one with the quota of the others, and with a client port that none of them has', () => {
    const onOneMachine = [2379, 2381].map((port, index) =>
      memberFacts(BigInt(index + 1), {
        clientUrls: [`http://10.0.0.9:${port}`],
        peerUrls: [`http://10.0.0.9:${port + 100}`],
        metrics: metricsFacts(BigInt(index + 1), { quota: 100_000_000 }),
      }),
    );
    const change = { kind: 'add', name: 'new', peerUrls: ['http://10.0.0.9:2380'], isLearner: true } as const;
    const { start } = planMemberChange(healthFacts({ members: onOneMachine }), change);
    assert.deepEqual([start?.node.endpoint, start?.quota], ['http://10.0.0.9:2382', 100_000_000]);
    assert.match(start ? launchCommand(start) : '', /--quota-backend-bytes=100000000/);
  });
});
