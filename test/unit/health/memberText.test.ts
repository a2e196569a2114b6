import assert from 'node:assert/strict';
import { clusterView } from '#capabilities/health/members/dashboardView';
import { memberText } from '#capabilities/health/members/statusJson';
import { factLabels } from '#report/membersView';
import { answering, clusterOf, context, unreachable } from './clusterFacts';

const labels = factLabels({ t: message => message });

describe('the facts of a member as text', () => {
  const textOf = (index: number) => {
    const view = clusterView(
      clusterOf([answering(1), unreachable(2)]),
      { leaderChanges: 0, intervalSeconds: 2 },
      context,
    );
    const member = view.members[index];
    assert.ok(member);
    return memberText(member, labels).split('\n');
  };

  it('names the member and each figure that is known', () => {
    const lines = textOf(0);
    assert.deepEqual(lines.slice(0, 5), ['member1', 'id: 1', 'http://10.0.0.1:2379', 'Leader', 'Reachable']);
    assert.ok(lines.includes('read: 2.5 ms') && lines.includes('size: 200 MiB'));
    assert.ok(!lines.some(line => line.startsWith('storage')));
  });

  it('says why there are none', () => {
    const lines = textOf(1);
    assert.equal(lines.length, 6);
    assert.match(lines[4] ?? '', /refused the connection/);
  });
});
