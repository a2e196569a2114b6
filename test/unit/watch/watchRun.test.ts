import assert from 'node:assert/strict';
import { bytesFromText } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { EtcdscopeError } from '#core/base/errors';
import type { WatchOptions, WatchUpdate } from '#core/etcd/watchKeys';
import { minCostlyRevisions } from '#core/keyspace/replayLimits';
import { registryPrefixes } from '#core/kubernetes/registryPath';
import { stateView } from '#vscode/shared/writeLists/stateView';
import { WatchRun } from '#vscode/shared/writeLists/watchRun';
import { markText } from '#vscode/watch/entryRows';
import { WatchModel } from '#vscode/watch/watchModel';

type Script = (options: WatchOptions) => readonly (WatchUpdate | Error)[];

const endpoint = 'http://a:2379';
const event = (revision: bigint): WatchUpdate => ({
  type: 'put',
  key: bytesFromText('/a'),
  value: bytesFromText('x'),
  modRevision: revision,
  createRevision: 1n,
  version: 2n,
});
const live = (revision: bigint): WatchUpdate => ({ type: 'live', revision, endpoint });

const known = { clusterId: 1n, revision: 50_000n, raftTerm: 2n, otherEntries: 3n };

/** A run over a source that says what a script says, and the texts of what it kept. */
function watching(script: Script, pauses: number[] = []) {
  const model = new WatchModel({ entries: 100, bytes: 1_000_000 }, registryPrefixes);
  const asked: (bigint | undefined)[] = [];
  let now = 0;
  const run = new WatchRun({
    range: { key: bytesFromText('/a') },
    model,
    clock: () => now,
    open: async () => ({
      history: { known },
      continues: async mark => mark === known,
      range: async () => ({ keyValues: [], count: 0, more: false, revision: known.revision }),
      status: () => assert.fail('The start of each watch is readable.'),
      watch: async function* (options) {
        asked.push(options.startRevision);
        for (const update of script(options)) {
          if (update instanceof Error) {
            throw update;
          }
          yield [update];
          now += pauses.shift() ?? 1500;
        }
      },
    }),
  });
  const texts = () =>
    model
      .rows(model.first, model.end)
      .map(entry =>
        entry.kind === 'mark' ? markText(entry.mark) : `${entry.modRevision}${entry.isEarlier ? ' earlier' : ''}`,
      );
  return { run, asked, texts };
}

const compacted = (revision: bigint, compactRevision: bigint) =>
  new EtcdscopeError('revision.compacted', { revision, compactRevision });

describe('the run of a watch', () => {
  it('tells history from what happens now', async () => {
    const { run, texts } = watching(() => [live(12n), event(11n), event(12n), event(13n)]);
    await run.start({ from: 'revision', revision: 11n });
    assert.deepEqual(texts(), ['Watching from revision 11 on http://a:2379', '11 earlier', '12 earlier', '13']);
  });

  it('does not take events for current that a stalled link has held up', async () => {
    const { run, texts } = watching(() => [live(5n), event(6n), event(7n), event(8n), event(9n)], [0, 12_000, 5]);
    await run.start({ from: 'now' });
    assert.deepEqual(texts().slice(1), ['6', '7 earlier', '8 earlier', '9']);
  });

  it('says how long it was cut off', async () => {
    const lost: WatchUpdate = {
      type: 'reconnecting',
      error: new EtcdscopeError('connection.lost', { endpoint }),
      attempt: 1,
      delayMilliseconds: 100,
    };
    const { run, texts } = watching(() => [live(5n), event(6n), lost, lost, live(9n), event(7n)]);
    await run.start({ from: 'now' });
    assert.deepEqual(texts(), [
      'Watching from revision 6 on http://a:2379',
      '6',
      'Reconnected to http://a:2379 after 3 s. No events were missed',
      '7 earlier',
    ]);
  });

  it('begins at the oldest revision left, and marks what is gone', async () => {
    const { run, asked, texts } = watching(({ startRevision }) =>
      startRevision === 1n ? [compacted(1n, 627n)] : [live(700n), event(628n)],
    );
    await run.start({ from: 'oldest' });
    assert.deepEqual(asked, [1n, 627n]);
    assert.deepEqual(texts(), [
      'Gap: revisions 1 to 626 were compacted, so events can be missing',
      'Watching from revision 627 on http://a:2379',
      '628 earlier',
    ]);
  });

  it('begins at the oldest revision left if an estimated one was compacted', async () => {
    const { run, asked, texts } = watching(({ startRevision }) =>
      startRevision === 439n ? [compacted(439n, 627n)] : [live(700n), event(628n)],
    );
    await run.start({ from: 'revision', revision: 439n, isEstimate: true });
    assert.deepEqual(asked, [439n, 627n]);
    assert.equal(texts()[0], 'Gap: revisions 439 to 626 were compacted, so events can be missing');
  });

  it('marks a gap and continues whenever a compaction overtakes it', async () => {
    const { run, asked, texts } = watching(({ startRevision = 11n }) =>
      presentItems([
        live(10n),
        event(startRevision),
        startRevision < 100n && compacted(startRevision + 1n, startRevision + 10n),
      ]),
    );
    await run.start({ from: 'now' });
    assert.equal(asked.at(-1), 101n);
    assert.deepEqual(texts().slice(1, 3), ['11', 'Gap: revisions 12 to 20 were compacted, so events can be missing']);
  });

  it('ends if the chosen revision was compacted, and offers the oldest one', async () => {
    const { run, asked, texts } = watching(({ startRevision }) =>
      startRevision === 12n ? [compacted(12n, 80n)] : [live(90n), event(81n)],
    );
    await run.start({ from: 'revision', revision: 12n });
    const words = { now: 0, sentence: () => 'sentence', summary: () => 'compacted' };
    assert.deepEqual(stateView(run.state, words), {
      kind: 'ended',
      label: 'ended: compacted',
      detail: 'Revision 12 was compacted. The oldest revision is 80.',
      next: 'continueFromOldest',
    });
    await run.continue();
    assert.deepEqual(asked, [12n, 12n, 80n]);
    assert.deepEqual(texts(), [
      'The watch ended',
      'Gap: revisions 12 to 79 were compacted, so events can be missing',
      'Watching from revision 80 on http://a:2379',
      '81 earlier',
    ]);
  });

  it('goes on after its last revision where something else ended it', async () => {
    let runs = 0;
    const { run, asked } = watching(() =>
      runs++ === 0 ? [live(10n), event(14n), new EtcdscopeError('connection.closed', {})] : [live(20n)],
    );
    await run.start({ from: 'now' });
    await run.continue();
    assert.deepEqual(asked, [undefined, 15n]);
  });

  it('resumes when its connection is open again, and marks what was compacted in the meantime', async () => {
    let runs = 0;
    const { run, asked, texts } = watching(({ startRevision }) => {
      if (runs++ === 0) {
        return [live(10n), event(14n), new EtcdscopeError('connection.closed', {})];
      }
      return startRevision === 15n ? [compacted(15n, 20n)] : [live(30n), event(31n)];
    });
    await run.start({ from: 'now' });
    await run.resume();
    assert.deepEqual(asked, [undefined, 15n, 20n]);
    assert.deepEqual(texts().slice(2), [
      'The watch ended',
      'Gap: revisions 15 to 19 were compacted, so events can be missing',
      'Watching from revision 20 on http://a:2379',
      '31',
    ]);
    await run.resume();
    assert.equal(asked.length, 3, 'a watch that has not ended stays as it is');
  });

  it('starts over where the cluster was replaced, unless that happens again at once', async () => {
    const replaced = new EtcdscopeError('cluster.replaced', {});
    let runs = 0;
    const { run, asked, texts } = watching(() => {
      const first = [live(700n), event(701n), live(701n), event(702n), event(703n)];
      return runs++ === 0 ? [...first, replaced] : [live(5n), event(6n), replaced];
    });
    await run.start({ from: 'revision', revision: 701n });
    assert.deepEqual(asked, [701n, undefined]);
    const mark =
      'The cluster was restored from a backup or replaced: revisions start over, and changes made in the meantime are missing';
    assert.deepEqual(texts().slice(-5), [
      mark,
      'Watching from revision 6 on http://a:2379',
      '6',
      mark,
      'The watch ended',
    ]);
    assert.equal(run.state.kind, 'ended');
  });

  it('continues the watch of an earlier window, also after it could not connect', async () => {
    let runs = 0;
    const { run, asked, texts } = watching(({ startRevision }) => {
      if (runs++ === 0) {
        return [new EtcdscopeError('connection.lost', {})];
      }
      return startRevision === 8n ? [compacted(8n, 9n)] : [live(20n)];
    });
    const start = { from: 'last', revision: 7n, history: known } as const;
    await run.start(start);
    assert.deepEqual(run.next, { ...start, revision: 7n });
    await run.start(start);
    assert.deepEqual(asked, [8n, 8n, 9n]);
    assert.ok(texts().includes('Gap: revision 8 was compacted, so events can be missing'));
  });

  it('lets a later window replay only a cheap number of revisions, without skipping an event', async () => {
    const limit = known.revision - minCostlyRevisions;
    const startAfter = async (...revisions: readonly bigint[]) => {
      const { run } = watching(() => [live(limit - 10n), ...revisions.map(event)]);
      await run.start({ from: 'now' });
      return run.afterReload;
    };
    const start = { from: 'last', history: known };
    assert.deepEqual(await startAfter(limit + 2n, limit + 5n), { ...start, revision: limit + 1n });
    assert.deepEqual(await startAfter(limit, limit + 5n), { ...start, revision: limit, omitsEvents: true });
    assert.deepEqual(await startAfter(limit - 5n), { ...start, revision: limit - 5n, omitsEvents: true });
  });

  it('lets a later window replay no event from before the cluster was replaced', async () => {
    let runs = 0;
    const { run } = watching(() =>
      runs++ === 0
        ? [live(1n), event(2n), new EtcdscopeError('cluster.replaced')]
        : [live(known.revision - 1n), event(known.revision)],
    );
    await run.start({ from: 'now' });
    assert.deepEqual(run.afterReload, { from: 'last', history: known, revision: known.revision - 1n });
  });

  it('starts over if the cluster was replaced since an earlier window', async () => {
    const { run, asked, texts } = watching(() => [live(5n), event(6n)]);
    await run.start({ from: 'last', revision: 7n, history: { ...known } });
    assert.deepEqual(asked, [undefined]);
    assert.match(texts()[0] ?? '', /revisions start over/);
  });

  it('begins as it was asked to where it never came to a revision', async () => {
    let runs = 0;
    const { run, asked } = watching(() => (runs++ === 0 ? [new EtcdscopeError('auth.failed', {})] : [live(20n)]));
    await run.start({ from: 'revision', revision: 7n });
    await run.continue();
    assert.deepEqual(asked, [7n, 7n]);
  });

  it('says nothing more once it was stopped', async () => {
    const { run, texts } = watching(() => [live(1n), event(2n), event(3n)]);
    run.onDidChange(() => {
      if (texts().includes('2')) {
        run.stop();
      }
    });
    await run.start({ from: 'now' });
    assert.deepEqual(texts(), ['Watching from revision 2 on http://a:2379', '2']);
  });

  it('counts the seconds of a reconnection', () => {
    const error = new EtcdscopeError('connection.refused', {});
    const words = { now: 13_400, sentence: () => 'refused by a', summary: () => 'refused' };
    assert.deepEqual(stateView({ kind: 'reconnecting', error, since: 1000 }, words), {
      kind: 'reconnecting',
      label: 'reconnecting (12 s)',
      detail: 'refused by a',
    });
  });
});
