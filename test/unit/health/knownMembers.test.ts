import assert from 'node:assert/strict';
import { clusterView } from '#capabilities/health/members/dashboardView';
import { healthFacts, takenAt, timeout } from '#test/support/healthFacts';
import { MemberReadings } from '#vscode/shared/facts/memberReadings';
import { context } from './clusterFacts';

describe('the dashboard of a cluster of which no member is reachable', () => {
  const readings = new MemberReadings();
  readings.add(healthFacts());
  const url = 'https://10.0.0.1:2379';
  const down = healthFacts({
    members: [],
    memberList: { problem: timeout },
    unmatchedEndpoints: [{ url, isConfigured: true, isAdvertised: false, answeredBy: { problem: timeout } }],
  });
  const viewAfter = (hours: number) =>
    clusterView(
      down,
      { leaderChanges: 0, intervalSeconds: 2, known: readings.known, lastReached: readings.lastReached },
      { ...context, now: takenAt + hours * 60 * 60 * 1000 },
    );

  it('says once since when, with the date if that is long ago', () => {
    const { quorum, problem, members } = viewAfter(1);
    assert.match(quorum?.sentence ?? '', /^No answer since \d\d:\d\d:\d\d\./);
    assert.deepEqual([problem, quorum?.detail, members.flatMap(({ notes }) => notes)], [undefined, '', []]);
    assert.match(viewAfter(48).quorum?.sentence ?? '', /^No answer since .*2026/);
  });

  it('keeps the last figures, and does not call a member reachable', () => {
    const { isStale, tiles, members } = viewAfter(1);
    assert.ok(isStale && tiles.length > 0);
    assert.ok(members.every(({ reach, facts }) => reach === 'unreachable' && facts.size.text !== ''));
  });

  it('does not show the members from before a restore', () => {
    assert.deepEqual(
      viewAfter(1).members.map(({ name }) => name),
      ['member1', 'member2', 'member3'],
    );
    readings.clear();
    assert.deepEqual(
      viewAfter(1).members.map(({ id, name }) => [id, name]),
      [['', '10.0.0.1:2379']],
    );
  });
});
