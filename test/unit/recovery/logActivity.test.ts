import assert from 'node:assert/strict';
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readLogActivity } from '#capabilities/recovery/logActivity/logActivity';
import { logActivityView } from '#capabilities/recovery/logActivity/logActivityView';
import { estimatesText } from '#capabilities/recovery/shared/logProblems';
import { utcSpanText } from '#capabilities/timeSpanTexts';
import { bytesFromText } from '#core/base/bytes';
import { delimitersFrom } from '#core/keyspace/delimiters';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { LogWriter, message, put } from '../core/wal/logWriter';

const start = Date.parse('2026-12-20T02:00:00Z');
const minute = 60_000;
/** When the logs were written to for the last time. */
const end = start + 7 * 24 * 60 * minute;

class History {
  private readonly writer = new LogWriter();

  /**
   * @param entries The number of entries that are missing before the log; 0 for one that begins with an empty cluster.
   */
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
  const folder = temporaryFolder();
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
  return await viewOfFile(await openWriteAheadLog(folder));
}

async function viewOfFile(file: SnapshotStore | WriteAheadLog) {
  try {
    const timeline = await readLogActivity(file, { delimiters: delimitersFrom('/') });
    const content = { name: 'member', timeline, estimates: estimatesText(file), isPartial: false, limits: [] };
    const view = logActivityView(content);
    return { timeline, view, text: markdownOfReport(view) };
  } finally {
    await file.close();
  }
}

describe('the deletions in a log', () => {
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
    assert.equal(timeline.expired, 1);
    assert.match(view.verdict.sentence, /^Namespace 'shop' was deleted .*02:40.*02:41/);
    assert.match(text, /`shop` \| 4 \| 49 .*configmaps 2, namespaces 1, secrets 1/);
    assert.match(text, /Deleted Events, Leases and locks, and keys that can have gone with their leases: 1\./);
  });

  it('goes back to the deletion of a namespace, not to an earlier one in it', async () => {
    const pod = '/registry/pods/shop/old';
    const namespace = '/registry/namespaces/shop';
    const history = new History().put(namespace).put(pod).delete(pod).put('/registry/namespaces/blog');
    const { timeline } = await viewOf(history.put(namespace).delete(namespace));
    const requests = [{ key: bytesFromText(namespace), revision: 6n, removedAt: 7n, time: start }];
    const content = { name: '', timeline, estimates: '', isPartial: false, limits: [], requests, files: ['copy'] };
    assert.match(markdownOfReport(logActivityView(content)), /snapshot rebuild .*--at 5\b/);
  });

  it('names directories outside of Kubernetes', async () => {
    const history = new History();
    for (let count = 0; count < 10; count++) {
      history.put(`/app/${count}`);
    }
    const { view } = await viewOf(history.delete('/app/3').delete('/app/4').put('/app/4'));
    assert.deepEqual(view.sections[0]?.table?.rows[0]?.slice(0, 3), [[{ code: '/app/' }], ['1'], ['11']]);
    assert.equal(view.verdict.sentence, '1 key was deleted and not created again');
  });

  it('dates a deletion by the times of the files, if no key has any', async () => {
    const history = new History();
    for (let count = 0; count < 300; count++) {
      history.put(`/app/${count}`);
    }
    for (let count = 0; count < 200; count++) {
      history.delete(`/app/${count}`);
    }
    const { text } = await viewOf(history, [
      [10, end - 20 * minute],
      [290, end - minute],
    ]);
    assert.ok(text.includes(utcSpanText({ from: end - minute, to: end })), text);
  });

  it('marks every revision that is an estimate, and says why', async () => {
    const write = (history: History) => {
      for (let count = 0; count < 10; count++) {
        history.put(`/app/${count}`);
      }
      return history.delete('/app/3');
    };
    const { view, text } = await viewOf(write(new History(50)));
    assert.match(String(view.notice), /^Revisions with ≈ are estimates and can be far too low/);
    const { notice, ...rest } = view;
    const unmarked = JSON.stringify(rest).match(/(revision|revisions|to) \d+/g);
    assert.equal(unmarked, null, text);
    const exact = await viewOf(write(new History()));
    assert.doesNotMatch(exact.text, /≈/);
  });

  it('does not worry about keys that exist again', async () => {
    const { view } = await viewOf(new History().put('/a').delete('/a').put('/a'));
    assert.equal(view.verdict.level, 'good');
  });
});
