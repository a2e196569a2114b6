import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readLogActivity } from '../../../src/capabilities/recovery/logActivity/logActivity';
import {
  browsedRevision,
  firstSelection,
  logActivityView,
} from '../../../src/capabilities/recovery/logActivity/logActivityView';
import { bytesFromText, emptyBytes } from '../../../src/core/base/bytes';
import { prefixRange } from '../../../src/core/base/keyValue';
import { delimitersFrom } from '../../../src/core/keyspace/delimiters';
import { openSnapshot, openWriteAheadLog, type SnapshotStore, type WriteAheadLog } from '../../../src/core/snapshot';
import { dateTimeText } from '../../../src/report/timeText';
import { markdownOfReport } from '../../../src/report/writers/reportMarkdown';
import { writeDatabase } from '../core/snapshot/databaseWriter';
import { LogWriter, message, put } from '../core/snapshot/logWriter';
import { etcdContent } from '../core/snapshot/storedHistory';
import { TemporaryFiles } from '../core/snapshot/temporaryFiles';

const start = Date.parse('2026-12-20T02:00:00Z');
const minute = 60_000;
/** When the logs were written to for the last time. */
const end = start + 7 * 24 * 60 * minute;

class History {
  private readonly writer = new LogWriter();

  /** @param entries The number of entries that are missing before the log; 0 for one that begins with an empty cluster. */
  constructor(private entries = 0) {}

  put(key: string, value = 'x'): this {
    return this.request(message({ 1: 9, 4: put(key, value) }));
  }

  delete(key: string): this {
    return this.request(message({ 1: 9, 5: message({ 1: bytesFromText(key) }) }));
  }

  /** Renews the Lease of a node. */
  renew(time: number): this {
    const spec = { renewTime: new Date(time).toISOString() };
    const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'node1' }, spec };
    return this.put('/registry/leases/kube-node-lease/node1', JSON.stringify(lease));
  }

  finish(): Uint8Array {
    return this.writer.commit(this.entries).finish();
  }

  private request(bytes: Uint8Array): this {
    this.writer.entry(++this.entries, bytes);
    return this;
  }
}

/** @param saved The times at which the member saved its state, by the index of the last entry. */
async function viewOf(history: History, saved: readonly (readonly [index: number, time: number])[] = []) {
  const folder = mkdtempSync(join(tmpdir(), 'etcdscope-timeline-'));
  mkdirSync(join(folder, 'wal'));
  mkdirSync(join(folder, 'snap'));
  const segment = join(folder, 'wal', `${'0'.repeat(16)}-${'0'.repeat(16)}.wal`);
  writeFileSync(segment, history.finish());
  utimesSync(segment, new Date(end), new Date(end));
  for (const [index, time] of saved) {
    const state = join(folder, 'snap', `${'0'.repeat(16)}-${index.toString(16).padStart(16, '0')}.snap`);
    writeFileSync(state, '');
    utimesSync(state, new Date(time), new Date(time));
  }
  try {
    return await viewOfFile(await openWriteAheadLog(folder));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function viewOfFile(file: SnapshotStore | WriteAheadLog) {
  try {
    const timeline = await readLogActivity(file, { delimiters: delimitersFrom('/') });
    const content = { name: 'member', timeline, selected: firstSelection(timeline), isPartial: false, limits: [] };
    const view = logActivityView(content);
    const revision = browsedRevision(content);
    const { count } = await file.range({ ...prefixRange(emptyBytes), countOnly: true, revision });
    const browsed = { label: view.actions[0]?.label, revision, keys: count };
    return { timeline, view, text: markdownOfReport(view), browsed };
  } finally {
    await file.close();
  }
}

describe('the timeline of a log', () => {
  const files = new TemporaryFiles();
  after(() => files.remove());

  it('says when a namespace was deleted, and what with it', async () => {
    const history = new History();
    const names = ['configmaps/shop/a', 'configmaps/shop/b', 'secrets/shop/c', 'namespaces/shop'];
    for (const name of [...names, 'configmaps/other/d', 'events/shop/e']) {
      history.put(`/registry/${name}`);
    }
    for (let passed = 0; passed <= 100; passed++) {
      history.renew(start + passed * minute);
      if (passed === 40) {
        history.delete('/registry/events/shop/e');
        names.map(name => history.delete(`/registry/${name}`));
      }
    }
    const { timeline, view, text } = await viewOf(history);
    // The first one has what was written before the first renewal.
    assert.equal(timeline.periods.length, 101);
    assert.equal(
      timeline.periods.reduce((sum, { writes }) => sum + writes, 0),
      6 + 101 + 5,
    );
    const at = timeline.periods.findIndex(({ deletions }) => deletions > 0);
    assert.equal(timeline.periods[at]?.time?.from, start + 40 * minute);
    assert.equal(timeline.expired, 1);
    assert.match(view.verdict.sentence, /^Namespace 'shop' was deleted between \d\d:40 and \d\d:41$/);
    assert.deepEqual(view.sections[1]?.table?.rows, [
      [[{ code: 'shop' }], ['configmaps 2, namespaces 1, secrets 1'], ['4']],
    ]);
    assert.match(text, /Deleted Events, leases and other keys that expire: 1\./);
  });

  it('selects all of a deleted namespace at first, although its Pods and the namespace itself end later', async () => {
    const history = new History();
    const early = ['configmaps/shop/a', 'secrets/shop/c', 'deployments/shop/web'];
    const late = ['pods/shop/web-1', 'persistentvolumeclaims/shop/data', 'namespaces/shop'];
    for (const name of [...early, ...late]) {
      history.put(`/registry/${name}`);
    }
    for (let passed = 0; passed <= 100; passed++) {
      history.renew(start + passed * minute);
      for (const name of passed === 40 ? early : passed === 45 ? late : []) {
        history.delete(`/registry/${name}`);
      }
    }
    const { timeline } = await viewOf(history);
    const [from, to] = firstSelection(timeline);
    const selected = timeline.periods.slice(from, to + 1).reduce((sum, { deletions }) => sum + deletions, 0);
    assert.deepEqual([selected, to - from], [6, 5]);
  });

  it('spends one bar on the days when the cluster was switched off', async () => {
    const history = new History();
    const next = start + 3 * 24 * 60 * minute;
    for (const from of [start, next]) {
      for (let passed = 0; passed <= 60 * minute; passed += 10_000) {
        history.renew(from + passed).put('/registry/configmaps/shop/a');
      }
      if (from === start) {
        history.delete('/registry/configmaps/shop/a');
      }
    }
    const { timeline, view } = await viewOf(history);
    const long = timeline.periods.filter(({ time }) => time && time.to - time.from > 10 * minute);
    assert.deepEqual(
      long.map(({ time }) => time),
      [{ from: start + 60 * minute, to: next }],
    );
    assert.match(
      JSON.stringify(view.sections[0]?.text),
      /The longest period is from Dec 20, 2026, .* to Dec 23, 2026, /,
    );
  });

  it('shows revisions where no time is known, and directories outside of Kubernetes', async () => {
    const history = new History();
    for (let count = 0; count < 10; count++) {
      history.put(`/app/${count}`);
    }
    const { view } = await viewOf(history.delete('/app/3').delete('/app/4').put('/app/4'));
    assert.equal(view.sections[0]?.title, 'Writes by Revision');
    assert.deepEqual(view.sections[1]?.table?.rows, [[[{ code: '/app/' }], [''], ['1']]]);
    assert.match(view.verdict.sentence, /^Most deletions: 1 from revision 12 to revision 12$/);
  });

  it('shows revisions if only the files of the log have times, and between which of them a deletion was', async () => {
    const history = new History();
    for (let count = 0; count < 300; count++) {
      history.put(`/app/${count}`);
    }
    for (let count = 0; count < 200; count++) {
      history.delete(`/app/${count}`);
    }
    const { view, text } = await viewOf(history, [
      [10, end - 20 * minute],
      [290, end - minute],
    ]);
    assert.equal(view.sections[0]?.title, 'Writes by Revision');
    assert.match(view.verdict.sentence, /^Most deletions: \d+ from revision \d+ to revision \d+$/);
    const [known, last] = [end - minute, end].map(time => dateTimeText(time, 'en'));
    assert.ok(text.includes(`these changes were made between ${known} and ${last}.`), text);
  });

  it('divides the time only where it is known', async () => {
    const history = new History();
    const deleted = 500;
    for (let count = 0; count < deleted; count++) {
      history.put(`/app/${count}`);
    }
    // The API server is down for 20 minutes, in which a script deletes keys.
    for (const from of [start, start + 30 * minute]) {
      for (let passed = 0; passed <= 10 * minute; passed += 10_000) {
        history.renew(from + passed);
      }
      for (let count = 0; from === start && count < deleted; count++) {
        history.delete(`/app/${count}`);
      }
    }
    const { timeline } = await viewOf(history);
    assert.deepEqual(
      timeline.periods.filter(({ deletions }) => deletions > 0).map(({ time, deletions }) => ({ time, deletions })),
      [{ time: { from: start + 10 * minute, to: start + 30 * minute }, deletions: deleted }],
    );
  });

  it('marks every revision that is an estimate, and says why', async () => {
    const write = (history: History) => {
      for (let count = 0; count < 10; count++) {
        history.put(`/app/${count}`);
      }
      return history.delete('/app/3');
    };
    const { view, text } = await viewOf(write(new History(50)));
    const { periods = [] } = view.sections[0]?.timeline ?? {};
    assert.match(view.verdict.sentence, /^Most deletions: 1 from revision ≈ \d+ to revision ≈ \d+$/);
    assert.match(
      String(view.notice),
      /^All revisions are estimates and can be far too low: the log lacks its beginning,/,
    );
    assert.ok(periods.length > 0 && periods.every(({ start, end }) => start.includes('≈') && end.includes('≈')));
    const { notice, ...rest } = view;
    const unmarked = JSON.stringify(rest).match(/(revision|revisions|to) \d+/g);
    assert.equal(unmarked, null, text);
    const exact = await viewOf(write(new History()));
    assert.doesNotMatch(exact.text, /≈/);
  });

  it('offers to browse at the revision before a deletion, and names that one', async () => {
    const history = new History().put('/a').put('/b').put('/c').delete('/a');
    const { browsed } = await viewOf(history);
    assert.deepEqual(browsed, { label: 'Browse at revision 4', revision: 4n, keys: 3 });
  });

  it('offers the oldest revision that can be read if there is none before', async () => {
    const put = { value: bytesFromText('x'), create: 9n, version: 1n, lease: 0n };
    const events = [
      { main: 9n, sub: 0n, key: '/a', put },
      { main: 10n, sub: 0n, key: '/b', put: { ...put, create: 10n } },
    ];
    const file = files.write(writeDatabase(etcdContent(events, 10n)));
    const { browsed } = await viewOfFile(await openSnapshot(file));
    assert.deepEqual(browsed, { label: 'Browse at revision 10', revision: 10n, keys: 2 });
  });

  it('does not worry about keys that exist again', async () => {
    const { view } = await viewOf(new History().put('/a').delete('/a').put('/a'));
    assert.equal(view.verdict.level, 'good');
  });
});
