import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { mock } from 'node:test';
import { bytesFromText, compareBytes, concatBytes } from '#core/base/bytes';
import { crc32c } from '#core/base/checksums';
import { describeSnapshot, snapshotStatus } from '#core/snapshot/openSnapshot';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFile } from '#test/support/temporaryFolder';
import { type Content, writeDatabase } from './databaseWriter';
import { etcdContent, randomHistory, revisionKey } from './storedHistory';

const events = randomHistory(seededRandom(9), 200, ['a', 'b', 'c/d', '\0', '\xff']);
const living = new Set<string>();
for (const { key, put } of events) {
  if (put) {
    living.add(key);
  } else {
    living.delete(key);
  }
}

/** One sum over each bucket's name, and each of its keys and values: FACTS of `etcdutl snapshot status`. */
function hashOf(content: Content): number {
  const latin1 = (text: string): Uint8Array => Buffer.from(text, 'latin1');
  const sorted = <T>(map: ReadonlyMap<string, T>) => [...map].sort(([a], [b]) => compareBytes(latin1(a), latin1(b)));
  let hash = 0;
  for (const [name, bucket] of sorted(content)) {
    hash = crc32c(hash, latin1(name));
    for (const [key, value] of sorted(bucket as Content)) {
      hash = crc32c(crc32c(hash, latin1(key)), value instanceof Uint8Array ? value : new Uint8Array(0));
    }
  }
  return hash;
}

describe('snapshotStatus and describeSnapshot', () => {
  for (const pageSize of [1024, 4096, 8192, 16_384, 32_768, 65_536]) {
    for (const freelist of ['kept', 'absent'] as const) {
      it(`reads pages of ${pageSize} bytes, freelist ${freelist}`, async () => {
        const content = etcdContent(events, 7n);
        const database = writeDatabase(content, { pageSize, freelist, freePages: 5, branchWidth: 5 });
        const path = temporaryFile(database);
        assert.deepEqual(await snapshotStatus(path), {
          hash: hashOf(content),
          revision: events.at(-1)?.main,
          totalKey: living.size,
          keys: living.size,
          totalSize: database.length,
          version: '',
        });
        const description = await describeSnapshot(path);
        assert.deepEqual([description.pageSize, description.freePages], [pageSize, 5]);
      });
    }
  }

  it('reads the file once if it is sequential, with the same result', async () => {
    // Large enough to be read in parts, and small enough to be read in this thread.
    const keys = Array.from({ length: 500 }, (_, index) => `/${index % 7}/${index}`);
    const database = writeDatabase(etcdContent(randomHistory(seededRandom(3), 3000, keys)));
    const path = temporaryFile(database);
    const read = async (isSequential: boolean) => {
      const { mock: reads } = mock.method(fs, 'readSync');
      const status = await snapshotStatus(path, { isSequential }).finally(() => reads.restore());
      return { status, bytes: reads.calls.reduce((sum, { result = 0 }) => sum + result, 0) };
    };
    const once = await read(true);
    const twice = await read(false);
    assert.deepEqual(once.status, twice.status);
    assert.ok(once.bytes > database.length / 2 && once.bytes < 0.55 * twice.bytes, `${once.bytes} and ${twice.bytes}`);
  });

  it('finds a malformed record in one pass and in two', async () => {
    const content = new Map(etcdContent(events));
    content.set('key', new Map([...(content.get('key') as Content), [revisionKey(5000n), Uint8Array.of(0x0a, 9)]]));
    const path = temporaryFile(writeDatabase(content));
    for (const isSequential of [true, false]) {
      const { damage } = await describeSnapshot(path, { isSequential });
      assert.deepEqual(
        damage.firstPages.map(({ reason }) => reason),
        ['badRecord'],
      );
    }
  });

  it('tells what a server has written beside the keys', async () => {
    const content = new Map(etcdContent(events, 7n));
    content.set('meta', new Map([...(content.get('meta') as Content), ['storageVersion', bytesFromText('3.6.0')]]));
    content.set(
      'cluster',
      new Map([
        ['clusterVersion', bytesFromText('3.6.0')],
        ['downgrade', bytesFromText('{"target-version":"3.5.0","enabled":true}')],
      ]),
    );
    const database = writeDatabase(content);
    const digest = createHash('sha256').update(database).digest();
    const { buckets, damage, status, ...facts } = await describeSnapshot(temporaryFile(concatBytes(database, digest)));
    assert.deepEqual(facts, {
      digest: 'right',
      extraBytes: 0,
      fileSize: database.length + 32,
      pageSize: 4096,
      pages: database.length / 4096,
      freePages: 0,
      validMetaPages: 2,
      clusterVersion: '3.6.0',
      downgradeTarget: '3.5.0',
      storageVersion: '3.6.0',
      consistentIndex: 99n,
      term: 3n,
      confState: '{"voters":[1],"auto_leave":false}',
      scheduledCompactRevision: 7n,
      finishedCompactRevision: 7n,
      members: [
        {
          id: 0x8e9e05c52164694dn,
          name: 'one',
          peerUrls: ['http://10.0.0.1:2380'],
          clientUrls: ['http://10.0.0.1:2379'],
          isLearner: false,
        },
      ],
      removedMembers: [0x1fn],
      leases: [{ id: 258n, timeToLive: 60n, remaining: 0n }],
      alarms: [{ memberId: 10276657743932975437n, alarm: 'NOSPACE' }],
      invalidBuckets: [],
      isAuthEnabled: true,
      authRevision: 5n,
      users: ['root'],
      roles: ['root'],
    });
    assert.equal(status.version, '3.6.0');
    assert.equal(damage.unreadablePages, 0);
    assert.deepEqual(
      buckets.map(({ name }) => name),
      ['alarm', 'auth', 'authRoles', 'authUsers', 'cluster', 'key', 'lease', 'members', 'members_removed', 'meta'],
    );
    assert.ok(
      !JSON.stringify(facts, (_, value) => (typeof value === 'bigint' ? `${value}` : value)).includes('a hash'),
    );
  });

  it('tells a wrong digest from an absent one', async () => {
    const database = writeDatabase(etcdContent(events));
    assert.equal((await describeSnapshot(temporaryFile(database))).digest, 'absent');
    const wrong = temporaryFile(concatBytes(database, new Uint8Array(32)));
    assert.equal((await describeSnapshot(wrong)).digest, 'wrong');
    assert.equal((await snapshotStatus(wrong)).totalSize, database.length);
  });

  it('counts the bytes after the end of a saved snapshot and of a copied database', async () => {
    const database = writeDatabase(etcdContent(events));
    const saved = concatBytes(database, createHash('sha256').update(database).digest());
    const check = async (content: Uint8Array, extra: number) => {
      const path = temporaryFile(concatBytes(content, new Uint8Array(extra)));
      const { digest, extraBytes } = await describeSnapshot(path);
      return [digest, extraBytes];
    };
    // With 512 bytes more, the last 32 are where a digest would be.
    for (const extra of [0, 1, 100, 512]) {
      assert.deepEqual(await check(saved, extra), ['right', extra]);
    }
    for (const extra of [0, 1, 100]) {
      assert.deepEqual(await check(database, extra), ['absent', extra]);
    }
    // A data directory's file is extended by whole sectors.
    assert.deepEqual(await check(database, 1024), ['absent', 0]);
    assert.deepEqual(await check(database.subarray(0, database.length - 1000), 0), ['absent', 0]);
  });

  it('sums nested buckets by name only, and counts their pages', async () => {
    const inner: Content = new Map([
      ['deep', new Map(Array.from({ length: 300 }, (_, n) => [`k${n}`, bytesFromText('v'.repeat(40))]))],
    ]);
    const content = new Map(etcdContent(events)).set(
      'other',
      new Map<string, Uint8Array | Content>([
        ['x', bytesFromText('1')],
        ['y', inner],
      ]),
    );
    const path = temporaryFile(writeDatabase(content, { freelist: 'kept', freePages: 2 }));
    assert.equal((await snapshotStatus(path)).hash, hashOf(content));
    const description = await describeSnapshot(path);
    assert.equal(description.damage.unreadablePages, 0);
    assert.ok((description.buckets.find(({ name }) => name === 'other')?.bytes ?? 0) > 300 * 40);
  });

  it('counts the entry without a key that a raised revision leaves, as etcdutl does', async () => {
    const content = new Map(etcdContent(events));
    content.set('key', new Map([...(content.get('key') as Content), [revisionKey(5000n), new Uint8Array(0)]]));
    const { revision, totalKey, keys } = await snapshotStatus(temporaryFile(writeDatabase(content)));
    assert.deepEqual([revision, totalKey, keys], [5000n, living.size + 1, living.size]);
  });

  it('keeps a list of free pages that needs its long form', async () => {
    const path = temporaryFile(writeDatabase(etcdContent([]), { pageSize: 1024, freelist: 'kept', freePages: 70_000 }));
    const description = await describeSnapshot(path);
    assert.deepEqual([description.freePages, description.damage.unreadablePages], [70_000, 0]);
  });
});
