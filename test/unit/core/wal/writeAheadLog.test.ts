import assert from 'node:assert/strict';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bytesFromText } from '#core/base/bytes';
import { hasCode, isEtcdscopeError } from '#core/base/errors';
import { openWriteAheadLog } from '#core/wal/openWriteAheadLog';
import type { WriteAheadLog } from '#core/wal/writeAheadLog';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { guardedPut, LogWriter, message, put } from './logWriter';

const mutations = 10_000;
const nothing = new Uint8Array(0);
const plainPut = (key: string, value: string) => message({ 1: 9, 4: put(key, value) });
const deletion = (key: string) => message({ 1: 9, 5: message({ 1: bytesFromText(key) }) });

describe('the write-ahead log', function () {
  this.timeout(240_000);
  const folder = temporaryFolder();
  const wal = join(folder, 'wal');

  const nameOf = (index: number) => join(wal, `${String(index).padStart(16, '0')}-${'0'.repeat(16)}.wal`);
  const withLog = async (files: readonly Uint8Array[], use: (log: WriteAheadLog) => Promise<void>) => {
    mkdirSync(wal, { recursive: true });
    rmSync(nameOf(files.length), { force: true });
    for (const [index, bytes] of files.entries()) {
      writeFileSync(nameOf(index), bytes);
    }
    const log = await openWriteAheadLog(folder);
    try {
      await use(log);
    } finally {
      await log.close();
    }
  };
  const valueAt = async (log: WriteAheadLog, key: string, revision = 0n) => {
    const { keyValues } = await log.range({ key: bytesFromText(key), revision });
    return keyValues[0] && Buffer.from(keyValues[0].value).toString();
  };

  it('omits entries that a new leader has overwritten, and those that were never committed', () => {
    const writer = new LogWriter().entry(1, nothing).entry(2, plainPut('/a', 'one')).entry(3, plainPut('/a', 'lost'));
    writer.entry(3, plainPut('/a', 'two'), 3).entry(4, plainPut('/a', 'unknown'), 3).commit(3);
    return withLog([writer.finish()], async log => {
      assert.equal(await valueAt(log, '/a'), 'two');
      assert.equal(await valueAt(log, '/a', 2n), 'one');
      assert.equal(log.revision, 3n);
      const { revisions, end } = await log.historyOf(bytesFromText('/a'));
      assert.deepEqual([revisions.map(({ modRevision }) => modRevision), end], [[2n, 3n], 'beginning']);
    });
  });

  it('has what the only member wrote last, although the log does not say yet that it is committed', () => {
    const first = new LogWriter().addMember(1, 1).entry(2, plainPut('/a', 'one')).commit(2).entry(3, deletion('/a'));
    return withLog([first.finish()], async log => {
      const { deletions } = await log.deletions(bytesFromText('/'));
      assert.deepEqual(
        deletions.map(({ revision }) => revision),
        [3n],
      );
      assert.equal(log.report.unconfirmed, undefined);
    });
  });

  it('knows the only member also from a saved state', async () => {
    const state = (voters: readonly number[]) =>
      message({ 1: 50, 2: 2, 3: Buffer.from(voters.flatMap(id => [8, id])) });
    const logOf = (voters: readonly number[]) => {
      const writer = new LogWriter().record(5, state(voters)).entry(51, guardedPut('/a', 0, 'one'));
      return writer
        .entry(52, guardedPut('/a', 81, 'two'))
        .commit(52)
        .entry(53, deletion('/a'))
        .finish();
    };
    for (const [voters, revision] of [
      [[1], 83n],
      [[1, 2], 82n],
      [[2], 82n],
    ] as const) {
      await withLog([logOf(voters)], async log => assert.equal(log.revision, revision));
    }
  });

  it('names the last writes if other members may not have them', async () => {
    const start = () => new LogWriter().addMember(1, 1).entry(2, plainPut('/a', 'one'));
    const logs = {
      cluster: start().addMember(3, 2).commit(3).entry(4, plainPut('/b', 'two')).entry(5, deletion('/a')),
      added: start().commit(2).addMember(3, 2).entry(4, deletion('/a')).entry(5, plainPut('/b', 'two')),
    };
    for (const writer of Object.values(logs)) {
      const lease = plainPut('/registry/leases/kube-node-lease/node', '3');
      await withLog([writer.entry(6, lease).finish()], async log => {
        assert.equal(await valueAt(log, '/a'), 'one');
        const newest = { key: new Uint8Array(bytesFromText('/a')), isDeletion: true, isFirstOfSeveral: false };
        assert.deepEqual(log.report.unconfirmed, { count: 2, newest });
      });
    }
  });

  it('names them also if none of its entries is known to be committed', () =>
    withLog([new LogWriter().commit(7).entry(50, plainPut('/a', 'one')).finish()], async log =>
      assert.equal(log.report.unconfirmed?.count, 1),
    ));

  it('has the last writes if the log of another member says that they were committed', async () => {
    const other = join(folder, 'later');
    mkdirSync(join(other, 'wal'), { recursive: true });
    const logOf = (term: number) => {
      const writer = new LogWriter().addMember(1, 1).addMember(2, 2).entry(3, plainPut('/a', 'one')).commit(3);
      return writer.entry(4, deletion('/a'), term);
    };
    for (const [term, expected] of [
      [2, undefined],
      [3, 'one'],
    ] as const) {
      writeFileSync(join(other, 'wal', `${'0'.repeat(16)}-${'0'.repeat(16)}.wal`), logOf(term).commit(4).finish());
      await withLog([logOf(2).finish()], async alone => {
        assert.equal(await valueAt(alone, '/a'), 'one');
        const log = await openWriteAheadLog(folder, { logs: [other] });
        assert.equal(await valueAt(log, '/a'), expected);
        await log.close();
      });
    }
  });

  it('is found in the only folder of a member, and not chosen among several', () => {
    const writer = new LogWriter().entry(1, plainPut('/a', 'one')).commit(1);
    return withLog([writer.finish()], async () => {
      const copies = join(folder, 'copies');
      cpSync(wal, join(copies, 'node-1', 'member', 'wal'), { recursive: true });
      const log = await openWriteAheadLog(copies);
      assert.equal(await valueAt(log, '/a'), 'one');
      await log.close();
      cpSync(wal, join(copies, 'node-2', 'member', 'wal'), { recursive: true });
      await rejectsWith(openWriteAheadLog(copies), 'file.unreadable', { path: copies, reason: 'severalLogs' });
    });
  });

  it('continues behind a corrupted file, and reports what is missing', () => {
    const first = new LogWriter().entry(1, plainPut('/a', 'one')).commit(1);
    const second = new LogWriter(first.sum).entry(2, plainPut('/b', 'two')).entry(3, plainPut('/c', 'three')).commit(3);
    const third = new LogWriter(second.sum).entry(4, plainPut('/d', 'four')).commit(4);
    const corrupted = Buffer.from(second.finish());
    corrupted.write('X', corrupted.indexOf('three'));
    return withLog([first.finish(), corrupted, third.finish()], async log => {
      assert.equal(await valueAt(log, '/d'), 'four');
      const { gaps, problems } = log.report;
      assert.deepEqual(gaps, [{ from: 3n, to: 3n }]);
      assert.deepEqual([problems.corruptedFiles, problems.omittedFiles], [1, 0]);
    });
  });

  it('reports corruption in its last file, but not a write that a crash has torn', async () => {
    const written = () =>
      Buffer.from(
        new LogWriter().entry(1, plainPut('/a', 'one')).commit(1).entry(2, plainPut('/a', 'two')).commit(2).finish(),
      );
    const at = written().indexOf('two');
    for (const [file, corruptedFiles] of [
      [written().fill('X', at, at + 1), 1],
      [written().subarray(0, at), 1],
      [written().fill(0, at), 0],
    ] as const) {
      rmSync(wal, { recursive: true, force: true });
      await withLog([file], async log => {
        assert.deepEqual([await valueAt(log, '/a'), log.report.problems.corruptedFiles], ['one', corruptedFiles]);
      });
    }
  });

  it('continues in the next file, and ends at a record that is cut off', () => {
    const first = new LogWriter().entry(1, plainPut('/a', 'one'));
    const second = new LogWriter(first.sum).entry(2, plainPut('/b', 'two')).commit(2).entry(3, plainPut('/c', 'x'));
    const cut = second.finish(0);
    return withLog([first.finish(), cut.subarray(0, cut.length - 9)], async log => {
      assert.deepEqual([await valueAt(log, '/a'), await valueAt(log, '/b'), log.revision], ['one', 'two', 3n]);
    });
  });

  it('reports missing entries, and has what follows them', () => {
    const writer = new LogWriter().entry(1, guardedPut('/a', 0, 'one')).record(5, message({ 1: 100, 2: 2 }));
    writer
      .entry(101, guardedPut('/a', 70, 'two'))
      .entry(102, guardedPut('/a', 81, 'three'))
      .commit(102);
    return withLog([writer.finish()], async log => {
      assert.deepEqual(log.report.gaps, [{ from: 2n, to: 100n }]);
      assert.deepEqual([log.report.firstRevision, log.revision], [80n, 82n]);
      assert.equal(log.isIncomplete, true);
      assert.equal(await valueAt(log, '/a'), 'three');
    });
  });

  it('is completed by the log of another member only if they share a request', async () => {
    const other = join(folder, 'other');
    mkdirSync(join(other, 'wal'), { recursive: true });
    const earlier = new LogWriter().entry(1, plainPut('/a', 'one')).entry(2, plainPut('/b', 'two')).commit(2);
    writeFileSync(join(other, 'wal', `${'0'.repeat(16)}-${'0'.repeat(16)}.wal`), earlier.finish());
    mkdirSync(wal, { recursive: true });
    for (const [value, expected] of [
      ['two', 'one'],
      ['different', undefined],
    ] as const) {
      const later = new LogWriter().entry(2, plainPut('/b', value)).entry(3, plainPut('/c', 'three')).commit(3);
      writeFileSync(nameOf(0), later.finish());
      const log = await openWriteAheadLog(folder, { logs: [other] });
      assert.equal(await valueAt(log, '/a'), expected);
      assert.equal(await valueAt(log, '/c'), 'three');
      await log.close();
    }
    rmSync(wal, { recursive: true });
  });

  it('never shows a missing value as an empty one', () => {
    const writer = new LogWriter().entry(50, guardedPut('/a', 70, 'two')).entry(51, guardedPut('/a', 81, 'three'));
    return withLog([writer.commit(51).finish()], async log => {
      const { revisions } = await log.historyOf(bytesFromText('/a'));
      assert.deepEqual(
        revisions.map(({ modRevision, isValueMissing = false }) => [modRevision, isValueMissing]),
        [
          [70n, true],
          [81n, false],
          [82n, false],
        ],
      );
      await rejectsWith(log.range({ key: bytesFromText('/a'), revision: 80n }), 'log.valueMissing');
    });
  });

  it('counts no revision for a transaction on the version of a key that it does not know', () => {
    const compare = message({ 3: Buffer.from('/unknown'), 4: 5 });
    const refused = message({ 1: 9, 6: message({ 1: compare, 2: message({ 2: put('/unknown', 'refused') }) }) });
    // Whether this lease from before the log had keys is not known either.
    const revoked = message({ 1: 9, 9: message({ 1: 7 }) });
    const writer = new LogWriter()
      .entry(50, refused)
      .entry(51, guardedPut('/a', 0, 'one'))
      .entry(52, revoked);
    writer
      .entry(53, guardedPut('/b', 0, 'two'))
      .entry(54, guardedPut('/b', 82, 'three'))
      .commit(54);
    return withLog([writer.finish()], async log => {
      const revisionsOf = async (key: string) =>
        (await log.history(bytesFromText(key))).map(({ modRevision }) => modRevision);
      assert.deepEqual([await revisionsOf('/a'), await revisionsOf('/b')], [[81n], [82n, 83n]]);
      assert.deepEqual(await revisionsOf('/unknown'), []);
    });
  });

  it('takes no revision for certain if none is proven', () => {
    const writer = new LogWriter().entry(50, guardedPut('/a', 0, 'one')).entry(51, guardedPut('/b', 0, 'two'));
    return withLog([writer.commit(51).finish()], async log => {
      assert.deepEqual([log.report.certain, log.report.likely], [0, 2]);
      assert.equal(log.hasEstimates(log.revision), true);
    });
  });

  it('lists what was deleted', () => {
    const deletePrefix = message({ 1: 9, 5: message({ 1: Buffer.from('/a/'), 2: Buffer.from('/a0') }) });
    const writer = new LogWriter().entry(1, plainPut('/a/1', 'one')).entry(2, plainPut('/a/2', 'two'));
    return withLog([writer.entry(3, deletePrefix).commit(3).finish()], async log => {
      const { deletions } = await log.deletions(bytesFromText('/a/'));
      assert.deepEqual(
        deletions.map(({ key, revision }) => [Buffer.from(key).toString(), revision]),
        [
          ['/a/1', 4n],
          ['/a/2', 4n],
        ],
      );
      assert.equal(await valueAt(log, '/a/2', 3n), 'two');
    });
  });

  it('is not taken for one without deletions if all of it is lost', async () => {
    await assert.rejects(
      withLog([Buffer.alloc(4096)], async () => undefined),
      error => hasCode(error, 'file.unreadable'),
    );
  });

  it('is replayed in a thread if its transactions compare too much, however small it is @slow', async () => {
    const keys = 1000;
    const writer = new LogWriter();
    for (let index = 1; index <= keys; index++) {
      writer.entry(index, plainPut(`/${index}`, ''));
    }
    // Of all keys, that their revision is greater than 0.
    const compare = message({ 1: 1, 2: 2, 3: bytesFromText('/'), 6: 0, 64: Uint8Array.of(0) });
    const success = message({ 2: put('/compared', 'yes') });
    const transaction = (compares: number) =>
      message({ 1: 9, 6: message({ 1: new Array<Uint8Array>(compares).fill(compare), 2: success }) });
    const few = writer
      .entry(keys + 1, transaction(3))
      .commit(keys + 1)
      .finish();
    const many = writer
      .entry(keys + 2, transaction(1100))
      .commit(keys + 2)
      .finish();
    let threads = 0;
    const count = () => threads++;
    process.on('worker', count);
    try {
      await withLog([few], async log => assert.equal(await valueAt(log, '/compared'), 'yes'));
      assert.equal(threads, 0);
      await withLog([many], async log => assert.equal(log.revision, BigInt(keys + 3)));
      assert.equal(threads, 1);
    } finally {
      process.off('worker', count);
    }
  });

  it('is missing in a folder without one', async () => {
    const empty = join(folder, 'empty');
    mkdirSync(empty);
    await rejectsWith(openWriteAheadLog(empty), 'file.unreadable', { path: empty, reason: 'noLog' });
  });

  it(`survives ${mutations} mutated files @slow`, async () => {
    const random = seededRandom(3);
    const requests = Array.from({ length: 40 }, (_, index) => {
      const key = `/k/${index % 7}`;
      return index % 3 === 0 ? plainPut(key, 'plain') : guardedPut(key, index, 'guarded');
    });
    const mutate = (original: Uint8Array) => {
      const bytes = Buffer.from(original);
      for (let changes = random.below(4); changes >= 0; changes--) {
        bytes[random.below(bytes.length)] = random.pick([0, 0xff, 0x80, random.below(256)]);
      }
      return bytes;
    };
    const logOf = (all: readonly Uint8Array[]) => {
      const writer = new LogWriter();
      for (const [index, request] of all.entries()) {
        writer.entry(index + 5, request);
      }
      return writer.commit(all.length + 4).finish();
    };
    const original = logOf(requests);
    let opened = 0;
    let slowest = 0;
    for (let count = 0; count < mutations; count++) {
      // Half of them have the right checksums, so that the requests are read.
      const bytes = count % 2 === 0 ? mutate(original) : logOf(requests.map(mutate));
      const start = performance.now();
      try {
        await withLog([bytes], async log => {
          await log.range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0), keysOnly: true });
          opened++;
        });
      } catch (error) {
        assert.ok(isEtcdscopeError(error) && error.code !== 'call.failed', String(error));
      }
      slowest = Math.max(slowest, performance.now() - start);
    }
    assert.ok(opened > mutations / 2, `${opened} opened`);
    assert.ok(slowest < 5000, `${slowest} ms`);
  });
});
