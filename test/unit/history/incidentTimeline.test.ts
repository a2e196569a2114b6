import assert from 'node:assert/strict';
import { incidentText } from '../../../src/capabilities/history/whatChanged/incidentTimeline';
import { Emitter } from '../../../src/core/base/emitter';
import { EtcdscopeError } from '../../../src/core/base/errors';
import type { ClusterCondition } from '../../../src/core/health/members/quorum';
import { whatChanged } from '../../../src/core/inspection/whatChanged/whatChanged';
import type { Connection } from '../../../src/vscode/shared/connections/connection';
import { IncidentJournal } from '../../../src/vscode/shared/incidentJournal';
import { withIncident } from '../../support/recordedIncidents';

describe('the incident timeline', () => {
  let stored: string;
  const memory = {
    get: () => JSON.parse(stored),
    update: async (_key: string, value: unknown) => {
      stored = JSON.stringify(value);
    },
  };
  const open = (changes = new Emitter<Connection>()) =>
    new IncidentJournal({ all: [], onDidChangeCondition: changes.event, onDidChangeState: changes.event }, memory);
  const sentences = (journal: IncidentJournal) => journal.entriesOf('prod').map(({ sentence }) => sentence);

  beforeEach(() => {
    stored = '"not a list"';
  });

  it('has what changed about the members, and what each step did to which one', () => {
    const changes = new Emitter<Connection>();
    const journal = open(changes);
    const conditions: readonly ClusterCondition[] = [
      { unreachable: [] },
      { unreachable: ['etcd-1'] },
      { unreachable: ['etcd-1'] },
      { unreachable: ['etcd-1', 'etcd-2'], outage: new EtcdscopeError('cluster.noLeader') },
      { unreachable: [], alarm: new EtcdscopeError('cluster.noSpace') },
    ];
    for (const condition of conditions) {
      changes.fire({
        configuration: { id: 'prod', name: 'prod', endpoints: [] },
        state: { kind: 'connecting' },
        condition,
      });
    }
    const step = { kind: 'defragment', member: 3n } as const;
    const plan = {
      clusterId: 1n,
      steps: [step],
      members: [{ id: 3n, name: 'etcd-3', peerUrls: [], isLearner: false }],
    };
    const report = {
      step,
      outcome: 'done',
      startedAt: 0,
      endedAt: 2000,
      sizeBefore: 96 << 20,
      sizeAfter: 22 << 20,
    } as const;
    journal.ranStep('prod', plan, { index: 0, state: 'waiting', report });
    journal.ranStep('prod', plan, { index: 0, state: 'ended', report });
    journal.did('other', 'Deleted 1 key.');
    const [last, ...seen] = sentences(open()).toSorted();
    assert.deepEqual(
      [last, ...seen.slice(1)],
      [
        'All members are reachable. The cluster is reachable and has a quorum again. The alarm NOSPACE is active.',
        'Not reachable: etcd-1, etcd-2. Quorum is lost.',
        'Not reachable: etcd-1.',
      ],
    );
    assert.match(
      incidentText('prod', journal.entriesOf('prod')),
      /UTC {2}action: Defragmented etcd-3 in .*96\S* MiB → 22\S* MiB/,
    );
  });

  it('has each line of a story once, and stores it without values', async () => {
    const { lines } = await withIncident('bad-rollout', log => whatChanged(log, { limit: 1 }));
    const journal = open();
    journal.addStory('prod', lines);
    journal.addStory('prod', lines);
    assert.match(sentences(journal).join('\n'), /^Deployment shop\/web: .*1\.9\.0-rc1.*$/);
    assert.match(sentences(open()).join('\n'), /^Deployment shop\/web: \S+image changed.*$/);
    assert.doesNotMatch(stored, /1\.9\.0/);
  });

  it('drops the oldest entries', () => {
    const entry = { connectionId: 'prod', time: Date.now(), origin: 'done' };
    stored = JSON.stringify(Array.from({ length: 1000 }, (_, index) => ({ ...entry, sentence: `${index}` })));
    open().did('prod', 'x'.repeat(5000));
    const kept = sentences(open());
    assert.deepEqual([kept.length, kept.includes('0'), kept.includes('x'.repeat(600))], [1000, false, true]);
  });
});
