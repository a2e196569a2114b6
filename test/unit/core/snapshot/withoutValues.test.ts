import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesFromText, textFromBytes } from '#core/base/bytes';
import { auditEncryption } from '#core/encryption/auditEncryption';
import { exportKeys } from '#core/inspection/exportKeys';
import type { InspectionProgress } from '#core/inspection/inspect';
import { measureSpace } from '#core/inspection/measureSpace';
import { searchValues } from '#core/inspection/searchValues';
import { compareKeyspaces } from '#core/keyspace/compareKeyspaces';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { guardedPut, LogWriter } from '../wal/logWriter';

/** At this revision, no file has the value of `/a`, because it was written before the log begins. */
const revision = 81n;
const a = '/registry/secrets/shop/a';
const b = '/registry/secrets/shop/b';

async function allOf<T>(items: AsyncIterable<T>): Promise<readonly T[]> {
  const all: T[] = [];
  for await (const item of items) {
    all.push(item);
  }
  return all;
}

describe('a log that lacks values', () => {
  const folder = temporaryFolder();
  let log: WriteAheadLog;
  before(async () => {
    const writer = new LogWriter().entry(50, guardedPut(b, 0, 'first')).entry(51, guardedPut(a, 70, 'second'));
    writer.entry(52, guardedPut(b, 81, 'third')).commit(52);
    mkdirSync(join(folder, 'wal'));
    writeFileSync(join(folder, 'wal', `${'0'.repeat(16)}-${'0'.repeat(16)}.wal`), writer.finish());
    log = await openWriteAheadLog(folder);
  });
  after(async () => {
    await log.close();
  });

  it('exports, searches and measures the others, and counts those', async () => {
    const progress: InspectionProgress[] = [];
    const options = { revision, onProgress: (each: InspectionProgress) => progress.push(each) };
    const [lines, ...others] = await allOf(exportKeys(log, 'jsonLines', options));
    assert.deepEqual([lines && textFromBytes(lines)?.includes(b), others], [true, []]);
    assert.deepEqual(progress.at(-1), { inspected: 2, total: 2, withoutValue: 1 });
    const found = await allOf(searchValues(log, { kind: 'text', text: 'first' }, { revision }));
    assert.equal(found.length, 1);
    const { keys, withoutValue } = await measureSpace(log, { revision });
    assert.deepEqual([keys, withoutValue], [1, 1]);
  });

  it('is compared: another write is a change, the same one is not', async () => {
    const differences = async (leftRevision: bigint, rightRevision: bigint, everyValue: boolean) => {
      const all = await allOf(compareKeyspaces(log, log, { leftRevision, rightRevision, everyValue }));
      return all.map(({ kind, key }) => `${kind} ${textFromBytes(key)}`).sort();
    };
    for (const everyValue of [false, true]) {
      assert.deepEqual(await differences(revision, 82n, everyValue), [`changed ${a}`]);
      assert.deepEqual(await differences(revision, revision, everyValue), []);
    }
  });

  it('is never audited as complete', async () => {
    const { total, verdict, findings } = await auditEncryption(log, { revision, includesOlderRevisions: false });
    assert.deepEqual([total, verdict.severity], [1, 'critical']);
    assert.ok(findings.some(({ code }) => code === 'incompleteSource'));
  });

  it('returns such a key only to callers that expect it', async () => {
    const request = { key: bytesFromText(a), revision };
    const { keyValues } = await log.range({ ...request, allowsMissingValues: true });
    assert.deepEqual([keyValues[0]?.isValueMissing, keyValues[0]?.modRevision], [true, 70n]);
  });
});
