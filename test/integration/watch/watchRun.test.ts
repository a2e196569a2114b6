import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { revisionAtTime } from '#capabilities/revisionTimes';
import { bytesFromText } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { describeChange } from '#core/values/describeChange';
import { startDemoEtcd } from '#test/support/demo/demoEtcd';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { watchersOf } from '#test/support/etcd/watchers';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { WatchRun, type WatchStart } from '#vscode/shared/writeLists/watchRun';
import { EntryRows } from '#vscode/watch/entryRows';
import { WatchModel } from '#vscode/watch/watchModel';

const bytes = bytesFromText;

describe('the run of a watch on a real etcd', function () {
  this.timeout(60_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
  });
  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  const watching = (prefix: string, start: WatchStart) => {
    const model = new WatchModel({ entries: 100, bytes: 1_000_000 }, registryPrefixes);
    const run = new WatchRun({ range: prefixRange(bytes(prefix)), model, clock: Date.now, open: async () => store });
    const ended = run.start(start);
    const rows = () => {
      const tools = { describeChange, clock: () => 0 };
      return new EntryRows(tools, registryPrefixes)
        .rows(model.rows(model.first, model.end))
        .rows.map(({ event, mark }) => mark?.text ?? `${event?.change} ${event?.name} ${event?.words}`.trim());
    };
    const figures = () => model.figures(Date.now());
    return { model, run, ended, rows, figures };
  };

  it('keeps what happens while it is paused, and ends without a trace', async () => {
    const { model, run, ended, rows, figures } = watching('/paused/', { from: 'now' });
    await eventually('the watch to be live', () => assert.equal(run.state.kind, 'live'));
    await store.put(bytes('/paused/a'), bytes('one'));
    await eventually('the first event', () => assert.equal(figures().kept, 1));
    model.pause();
    await store.put(bytes('/paused/a'), bytes('two'));
    await store.delete(bytes('/paused/a'));
    await eventually('two waiting events', () => assert.equal(figures().waiting, 2));
    assert.equal(rows().length, 2);
    model.resume();
    assert.deepEqual(rows().slice(1), [
      'created /paused/a created: one',
      'updated /paused/a one → two',
      'deleted /paused/a last value: two',
    ]);
    await eventually('one watch', async () => assert.equal(await watchersOf(etcd), 1));
    run.stop();
    await ended;
    await eventually('the watch to be cancelled', async () => assert.equal(await watchersOf(etcd), 0));
  });

  it('says what was compacted, and goes on from the oldest left', async () => {
    for (let index = 0; index < 20; index++) {
      await store.put(bytes('/compacted/a'), bytes(String(index)));
    }
    const { revision } = await store.range({ key: bytes('/compacted/a') });
    const compact = revision - 2n;
    const environment = { env: { ...process.env, ETCDCTL_API: '3' } };
    const args = ['--endpoints', etcd.endpoints[0] as string, 'compact', String(compact)];
    await promisify(execFile)(etcd.binaries.etcdctl, args, environment);
    const { run, rows, figures } = watching('/compacted/', { from: 'revision', revision: 2n });
    await eventually('the watch to end', () => assert.equal(run.state.kind, 'ended'));
    const ended = run.continue();
    await eventually('three events', () => assert.equal(figures().kept, 3));
    assert.match(
      rows().join('\n'),
      new RegExp(`Gap: revisions 2 to ${compact - 1n} were compacted, so events can be missing`),
    );
    run.stop();
    await ended;
    const oldest = watching('/compacted/', { from: 'oldest' });
    await eventually('three events', () => assert.equal(oldest.figures().kept, 3));
    assert.match(
      oldest.rows()[0] ?? '',
      new RegExp(`Gap: revisions 1 to ${compact - 1n} were compacted, so events can be missing`),
    );
    oldest.run.stop();
    await oldest.ended;
  });

  it('finds the last minutes of a real cluster by its Leases', async () => {
    const directory = temporaryFolder();
    const demo = await startDemoEtcd(directory);
    const reader = await openEtcd({ endpoints: demo.endpoints });
    try {
      const minute = await revisionAtTime(reader, Date.parse('2026-11-20T22:13:30Z'));
      const hour = await revisionAtTime(reader, Date.parse('2026-11-20T21:15:00Z'));
      assert.ok(minute.kind === 'found' && hour.kind === 'tooEarly');
      // The state's history begins at revision 627, two and a half minutes before its end.
      assert.ok(hour.first.revision <= 640n && hour.first.revision >= 627n, String(hour.first.revision));
      assert.equal(minute.revision, 1324n);
    } finally {
      reader.close();
      await demo.stop();
    }
  });
});
