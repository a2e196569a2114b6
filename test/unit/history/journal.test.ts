import assert from 'node:assert/strict';
import { stepSentence } from '#capabilities/maintenance/operations/stepTexts';
import { Emitter } from '#core/base/emitter';
import { EtcdscopeError } from '#core/base/errors';
import type { ClusterCondition } from '#core/health/clusterCondition';
import { editorStorage, memoryStorage } from '#test/support/memoryStorage';
import type { Connection } from '#vscode/shared/connections/connection';
import { Journal } from '#vscode/shared/storedJournal';

describe('the journal of what etcdscope has seen and done', () => {
  let memory: ReturnType<typeof memoryStorage>;
  const open = (changes = new Emitter<Connection>()) =>
    new Journal(
      { all: [], onDidChangeCondition: changes.event, onDidChangeState: changes.event },
      editorStorage(memory),
    );
  const sentences = (journal: Journal) => journal.entriesOf('prod').map(({ sentence }) => sentence);

  beforeEach(() => {
    memory = memoryStorage();
  });

  it('has what changed about the members, and what each step did to which one', () => {
    const changes = new Emitter<Connection>();
    const journal = open(changes);
    const conditions: readonly ClusterCondition[] = [
      { unreachable: [] },
      { unreachable: ['etcd-1'] },
      { unreachable: ['etcd-1'] },
      { unreachable: ['etcd-1', 'etcd-2'], outage: new EtcdscopeError('cluster.noLeader', { isQuorumLost: true }) },
      { unreachable: [], alarm: new EtcdscopeError('cluster.noSpace') },
    ];
    for (const condition of conditions) {
      const configuration = { id: 'prod', name: 'prod', endpoints: [] };
      // A real connection has its properties on its prototype.
      changes.fire(Object.create({ configuration, state: { kind: 'connecting' }, condition }));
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
    journal.did('prod', stepSentence(report, plan));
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
    assert.match(sentences(journal).join('\n'), /Defragmented etcd-3 in .*96\S* MiB → 22\S* MiB/);
  });

  it('drops the oldest entries', async () => {
    const entry = { connectionId: 'prod', time: Date.now(), origin: 'done' };
    await memory.update(
      'journal',
      Array.from({ length: 1000 }, (_, index) => ({ ...entry, sentence: `${index}` })),
    );
    open().did('prod', 'x'.repeat(5000));
    const kept = sentences(open());
    assert.deepEqual([kept.length, kept.includes('0'), kept.includes('x'.repeat(600))], [1000, false, true]);
  });
});
