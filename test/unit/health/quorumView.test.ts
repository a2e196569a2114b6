import assert from 'node:assert/strict';
import { quorumView } from '#capabilities/health/members/quorumView';
import type { MemberFacts } from '#core/health/healthFacts';
import { answering, clusterOf, context, statusOf, unreachable } from './clusterFacts';

describe('the quorum in words', () => {
  const members = (up: number, down: number) => [
    ...Array.from({ length: up }, (_, index) => answering(index + 1)),
    ...Array.from({ length: down }, (_, index) => unreachable(up + index + 1)),
  ];
  const view = (up: number, down: number) => {
    const quorum = quorumView(clusterOf(members(up, down)), context);
    assert.ok(quorum);
    return quorum;
  };

  const table: readonly (readonly [up: number, down: number, level: string, sentence: string])[] = [
    [1, 0, 'warning', 'Single member: if it fails, the cluster is down.'],
    [2, 0, 'warning', 'Both voting members reachable; if one fails, quorum is lost.'],
    [1, 1, 'bad', 'Quorum is lost: 1 of 2 voting members reachable, 2 needed.'],
    [3, 0, 'good', 'All 3 voting members reachable; one can fail.'],
    [2, 1, 'warning', '2 of 3 voting members reachable; if one more fails, quorum is lost.'],
    [1, 2, 'bad', 'Quorum is lost: 1 of 3 voting members reachable, 2 needed.'],
    [0, 3, 'bad', 'Quorum is lost: 0 of 3 voting members reachable, 2 needed.'],
    [4, 0, 'warning', 'All 4 voting members reachable; one can fail.'],
    [5, 0, 'good', 'All 5 voting members reachable; 2 can fail.'],
    [4, 1, 'warning', '4 of 5 voting members reachable; one more can fail.'],
    [3, 2, 'warning', '3 of 5 voting members reachable; if one more fails, quorum is lost.'],
  ];
  for (const [up, down, level, sentence] of table) {
    it(`of ${up + down} members, ${down} of them down`, () => {
      const quorum = view(up, down);
      assert.deepEqual([quorum.level, quorum.sentence], [level, sentence]);
    });
  }

  it('tells how many members are missing for a decision', () => {
    assert.match(view(1, 4).detail, /blocked until 2 more members are back/);
    assert.match(view(2, 3).detail, /blocked until one more member is back/);
    assert.equal(view(5, 0).detail, 'Quorum is 3 of 5 voting members.');
  });

  it('does not cry wolf where one member can be reached and a quorum agrees', () => {
    const { quorum, ...rest } = clusterOf(members(1, 2));
    assert.ok(quorum);
    const proven = quorumView({ ...rest, quorum: { ...quorum, isProven: true } }, context);
    assert.equal(proven?.level, 'warning');
    assert.match(proven?.sentence ?? '', /^The cluster has a quorum, although only 1 of 3 /);
  });

  describe('with members whose addresses are not safe to contact', () => {
    const notAsked = { problem: { code: 'notAsked', facts: { reason: 'unverifiedAddress' } } } as const;
    const shown = (isProven: boolean, ...others: readonly MemberFacts[]) => {
      const { quorum, ...rest } = clusterOf([answering(1), ...others]);
      assert.ok(quorum);
      return quorumView({ ...rest, quorum: { ...quorum, isProven } }, context);
    };
    const unasked = (id: number) => unreachable(id, { status: notAsked });

    it('says that they were not asked, and how to include them', () => {
      const view = shown(true, unasked(2), unasked(3));
      assert.equal(view?.sentence, 'The cluster has a quorum: 1 of 3 voting members reachable, 2 not asked.');
      assert.match(view?.detail ?? '', /unknown\. Add the endpoints of the members that were not asked/);
    });

    it('does not call the quorum lost while they may have one', () => {
      assert.match(
        shown(false, unasked(2), unasked(3))?.sentence ?? '',
        /^Linearizable reads fail, and the quorum is unknown: 1 of 3 /,
      );
      const lost = shown(false, unreachable(2), unreachable(3), unreachable(4), unasked(5));
      assert.equal(lost?.sentence, 'Quorum is lost: 1 of 5 voting members reachable, 3 needed.');
    });
  });

  describe('with certificates', () => {
    const hour = 60 * 60 * 1000;
    const certificate = (hours: number) => ({
      subject: 'etcd',
      issuer: 'ca',
      validFrom: 0,
      validTo: context.now + hours * hour,
      names: [],
    });
    const headline = (servers: readonly number[], client = 9000) => {
      const shown = servers.map((hours, index) => answering(index + 1, { certificate: { value: certificate(hours) } }));
      return quorumView(clusterOf(shown, { clientCertificate: certificate(client) }), context);
    };

    it('is not green once they have expired', () => {
      const view = headline([-1, -1, -1], -1);
      assert.equal(view?.level, 'bad');
      assert.equal(view.sentence, 'All server certificates have expired: new connections fail.');
      assert.match(view.detail, /open connections still work.+The client certificate of this connection has expired\./);
      assert.match(headline([9000, -1, 9000])?.sentence ?? '', /^The server certificates of 1 of 3 members /);
      assert.match(headline([9000, 9000, 9000], -1)?.sentence ?? '', /^The client certificate .+ has expired\.$/);
    });

    it('names the time that is left in the last days', () => {
      assert.equal(headline([9000, 50, 9000])?.sentence, 'A server certificate expires in 2 days.');
      assert.equal(headline([1, 9000, 9000])?.sentence, 'A server certificate expires in less than 2 hours.');
      assert.equal(headline([400, 400, 400])?.level, 'good', 'that is a warning of the health report');
    });
  });

  it('warns of one member and of an even number', () => {
    assert.match(view(1, 0).detail, /^One member tolerates no failures/);
    assert.match(view(4, 0).notes[0]?.text ?? '', /^4 voting members tolerate no more failures than 3/);
    assert.deepEqual(view(3, 0).notes, []);
  });

  it('seats those that answer first, and learners apart', () => {
    const learner = answering(4, { isLearner: true, role: 'learner' });
    const cluster = clusterOf([unreachable(1), answering(2), answering(3), learner]);
    const quorum = quorumView(cluster, context);
    assert.deepEqual(
      quorum?.voters.map(({ name, isUp, stateText }) => [name, isUp, stateText]),
      [
        ['member2', true, 'Follower'],
        ['member3', true, 'Follower'],
        ['member1', false, 'Connection refused'],
      ],
    );
    assert.deepEqual(
      quorum?.learners.map(({ name }) => name),
      ['member4'],
    );
  });

  it('does not show a member that serves no reads as well', () => {
    const problem = { code: 'cluster.noLeader', facts: {} } as const;
    const left = answering(2, { linearizableRead: { problem } });
    const quorum = quorumView(clusterOf([unreachable(1), left, unreachable(3)]), context);
    assert.deepEqual(
      quorum?.voters.slice(0, 2).map(({ name, isUp, isReachable, stateText }) => [name, isUp, isReachable, stateText]),
      [
        ['member2', false, true, 'Cut off from a majority'],
        ['member1', false, false, 'Connection refused'],
      ],
    );
  });

  it('warns of learners, and says how far they are', () => {
    const note = (learner: MemberFacts) => {
      const notes = quorumView(clusterOf([answering(1), answering(2), answering(3), learner]), context)?.notes ?? [];
      assert.deepEqual(
        notes.map(({ level }) => level),
        ['warning'],
      );
      return notes[0]?.text ?? '';
    };
    const learner = { isLearner: true, role: 'learner' } as const;
    assert.match(note(answering(4, learner)), /^The learner member4 has caught up, /);
    const status = { value: statusOf(4n, { raftIndex: 80_000n, isLearner: true }) };
    assert.match(note(answering(4, { ...learner, status })), /^The learner member4 is 10,000 entries behind, /);
    assert.match(note(unreachable(4, { isLearner: true })), /progress is unknown/);
  });

  it('is omitted while members answer but their list is unknown', () => {
    const { quorum, ...rest } = clusterOf([answering(1)]);
    assert.ok(quorum);
    assert.equal(quorumView(rest, context), undefined);
  });

  it('says that no member is reachable, also when the list of members is unknown', () => {
    const { quorum, ...rest } = clusterOf([unreachable(1), unreachable(2)], { members: [] });
    assert.ok(quorum);
    const shown = quorumView(rest, context);
    assert.deepEqual([shown?.level, shown?.sentence], ['bad', 'No member is reachable.']);
  });

  it('does not conclude from the only endpoint to the other members', () => {
    const { quorum, ...rest } = clusterOf([unreachable(1)], { members: [] });
    assert.ok(quorum);
    const shown = quorumView(rest, context);
    assert.equal(shown?.sentence, 'The only endpoint of this connection is not reachable.');
    assert.match(shown?.detail ?? '', /^If the cluster has other members, they may be healthy/);
  });

  it('names the only member that it has seen before, and offers a diagnosis', () => {
    const { quorum: _, ...rest } = clusterOf([unreachable(1)], { members: [] });
    const shown = quorumView(rest, context, undefined, [{ member: unreachable(1) }]);
    assert.match(`${shown?.sentence} ${shown?.remedy}`, /^\S+, the only member, is not reachable\. diagnose$/);
  });

  it('leads with an alarm that stops all writes, but not before a lost quorum', () => {
    const alarms = (...types: readonly ('NOSPACE' | 'CORRUPT')[]) => types.map(type => ({ memberId: 0n, type }));
    const headline = (...cluster: readonly MemberFacts[]) => {
      const shown = quorumView(clusterOf(cluster), context);
      return `${shown?.level}: ${shown?.sentence}`;
    };
    const full = answering(1, { alarms: alarms('NOSPACE') });
    assert.equal(headline(full, answering(2), answering(3)), 'bad: NOSPACE alarm: keys cannot be created or updated.');
    const both = answering(1, { alarms: alarms('NOSPACE', 'CORRUPT') });
    assert.match(headline(both, answering(2), answering(3)), /^bad: CORRUPT alarm: the members have disagreed/);
    assert.match(headline(full, unreachable(2), unreachable(3)), /^bad: Quorum is lost/);
  });
});
