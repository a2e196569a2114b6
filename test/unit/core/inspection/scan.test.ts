import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import { emptyBytes } from '#core/base/bytes';
import { hasCode } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import type { KeyValue } from '#core/base/keyValue';
import { storedVersions } from '#core/inspection/storedVersions';
import { keyText } from '#core/keyspace/keyText';
import { walkValues } from '#core/keyspace/walkValues';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import type { SnapshotStore } from '#core/snapshot/snapshotStore';
import { unpackDemoSnapshot } from '#test/support/demo/demoEtcd';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('scanning a snapshot file', () => {
  let directory: string;
  let store: SnapshotStore;

  before(async () => {
    directory = temporaryFolder();
    store = await openSnapshot(await unpackDemoSnapshot(join(directory, 'snapshot.db')));
  });
  after(async () => {
    await store.close();
  });

  const described = ({ key, value, ...numbers }: KeyValue) => [
    keyText(key),
    { ...numbers, value: Buffer.from(value).toString('base64') },
  ];

  it('gives each current key once, as reading in key order does', async () => {
    const scanned: unknown[][] = [];
    for await (const { keyValues } of store.scan()) {
      scanned.push(...keyValues.map(described));
    }
    const walked: unknown[][] = [];
    for await (const { keyValues } of walkValues(store, [emptyBytes])) {
      walked.push(...keyValues.map(described));
    }
    assert.ok(scanned.length > 700);
    assert.deepEqual(Object.fromEntries(scanned), Object.fromEntries(walked));
    assert.equal(scanned.length, walked.length);
  });

  it('reads neighboring records together, and nothing for their sizes', async () => {
    const { mock: reads } = mock.method(fs, 'readSync');
    try {
      let indexed = 0;
      let scanned = 0;
      for await (const page of store.sizes()) {
        indexed += page.reduce((sum, { bytes }) => sum + bytes, 0);
      }
      assert.equal(reads.callCount(), 0);
      for await (const { keyValues } of store.scan()) {
        scanned += keyValues.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
      }
      assert.equal(indexed, scanned);
      const together = reads.callCount();
      reads.resetCalls();
      await store.range(prefixRange(emptyBytes));
      assert.ok(together < reads.callCount() / 2, `${together} of ${reads.callCount()}`);
    } finally {
      reads.restore();
    }
  });

  it('counts the same API versions as a source that has no scan', async () => {
    const inOrder = { range: store.range.bind(store), ranges: store.ranges.bind(store) };
    const [scanned, walked] = await Promise.all([
      storedVersions(store, { release: '1.37' }),
      storedVersions(inOrder, { release: '1.37' }),
    ]);
    const counts = ({ resources }: typeof scanned) =>
      resources.map(({ resource, versions, unknown }) => [
        resource,
        versions.map(({ apiVersion, count }) => [apiVersion, count]),
        unknown.count,
      ]);
    assert.deepEqual(counts(scanned), counts(walked));
  });

  it('says so when the file is closed in the middle', async () => {
    const other = await openSnapshot(store.path);
    const pages = other.scan()[Symbol.asyncIterator]();
    await pages.next();
    await other.close();
    await assert.rejects(
      async () => {
        while (!(await pages.next()).done) {
          // Pages that were read before may still come.
        }
      },
      error => hasCode(error, 'snapshot.closed'),
    );
  });
});
