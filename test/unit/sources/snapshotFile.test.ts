import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { hasCode } from '#core/base/errors';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { findCorruption } from '#sources/files/snapshotFile';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFile } from '#test/support/temporaryFolder';
import { claimPages, writeDatabase } from '../core/snapshot/databaseWriter';
import { etcdContent, randomHistory } from '../core/snapshot/storedHistory';

const keys = Array.from({ length: 50 }, (_, index) => `/app/${index}`);
const database = Buffer.from(
  writeDatabase(etcdContent(randomHistory(seededRandom(5), 200, keys)), { freelist: 'kept', freePages: 3 }),
);

function withDigest(content: Buffer): Buffer {
  return Buffer.concat([content, createHash('sha256').update(content).digest()]);
}

describe('checking an open snapshot for corruption', () => {
  const corruptionOf = async (content: Buffer) => {
    const store = await openSnapshot(temporaryFile(content));
    try {
      assert.equal(store.damage.unreadablePages, 0, 'its keys can be read');
      return await findCorruption(store, new AbortController().signal);
    } finally {
      await store.close();
    }
  };

  it('finds a changed byte by the digest, and nothing in an intact file or a copy from a data directory', async () => {
    const saved = withDigest(database);
    assert.equal(await corruptionOf(saved), undefined);
    assert.equal(await corruptionOf(database), undefined);
    const changed = Buffer.from(saved);
    // A character in the middle of a key that is stored many times: the pages around it are fine.
    const at = changed.lastIndexOf('/app/');
    changed[at + 1] = 'A'.charCodeAt(0);
    assert.equal(await corruptionOf(changed), 'wrongDigest');
  });

  it('finds a file that ends too soon, even if only free pages are missing', async () => {
    assert.equal(await corruptionOf(claimPages(database, database.length / 4096 + 2)), 'cutOff');
  });

  it('finds bytes after the end', async () => {
    assert.equal(await corruptionOf(Buffer.concat([withDigest(database), Buffer.alloc(512)])), 'extended');
    assert.equal(await corruptionOf(Buffer.concat([database, Buffer.alloc(1)])), 'extended');
  });

  it('stops when the file is closed', async () => {
    // Large enough for a thread.
    const path = temporaryFile(withDigest(Buffer.concat([database, Buffer.alloc(64 * 1024 ** 2)])));
    const store = await openSnapshot(path);
    const closing = new AbortController();
    const checks = [findCorruption(store, closing.signal), findCorruption(store, closing.signal)];
    closing.abort();
    await Promise.all(checks.map(check => assert.rejects(check, error => hasCode(error, 'cancelled'))));
    await store.close();
  });
});
