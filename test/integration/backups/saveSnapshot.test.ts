import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { bytesFromText, hexFromBytes } from '#core/base/bytes';
import { prefixRange } from '#core/base/keyRange';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { type SaveProgress, saveSnapshot } from '#core/operations/saveSnapshot';
import { type RunningEtcd, restoreSnapshot, startEtcd, withEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { privateFileMode } from '#test/support/windows';

const run = promisify(execFile);
const everything = prefixRange(new Uint8Array(0));

/** Writes about this many MiB of random values, which do not compress. */
async function fill(store: EtcdStore, mebibytes: number): Promise<void> {
  for (let count = 0; count < mebibytes; count++) {
    const value = new Uint8Array(1024 * 1024).map((_, at) => (at * 31 + count * at * at) >> 5);
    await store.put(bytesFromText(`/large/${count}`), value);
  }
}

describe('saving a snapshot @newEtcd', () => {
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let folder: string;

  before(async () => {
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    await fill(store, 24);
  });

  beforeEach(() => {
    folder = temporaryFolder();
  });

  after(async () => {
    store?.close();
    await etcd?.stop();
  });

  it('has every key of its revision after a restore, saved under constant writes @slow', async () => {
    const stopping = new AbortController();
    const writing = (async () => {
      for (let count = 0; !stopping.signal.aborted; count++) {
        await store.put(bytesFromText(`/busy/${count % 100}`), bytesFromText(String(count)));
      }
    })();
    const path = join(folder, 'backup.db');
    const steps: SaveProgress[] = [];
    const saved = await saveSnapshot(store, path, { onProgress: progress => steps.push(progress) });
    stopping.abort();
    await writing;

    assert.deepEqual(await readdir(folder), ['backup.db']);
    const content = await readFile(path);
    assert.equal(saved.size, content.length);
    assert.equal(saved.digest, hexFromBytes(content.subarray(-32)));
    assert.equal(saved.digest, createHash('sha256').update(content.subarray(0, -32)).digest('hex'));
    assert.equal((await stat(path)).mode & 0o777, privateFileMode);
    assert.equal(saved.disagreement, undefined);
    assert.deepEqual(steps.filter(({ step }) => step === 'receive').at(-1), {
      step: 'receive',
      done: content.length - 32,
      total: content.length - 32,
    });

    const { binaries } = etcd;
    const { stdout } = await run(binaries.etcdutl ?? binaries.etcdctl, ['snapshot', 'status', path, '-w', 'json'], {
      env: { ...process.env, ETCDCTL_API: '3' },
    });
    const { hash, revision } = JSON.parse(stdout) as { hash: number; revision: number };
    assert.deepEqual([saved.status.hash, saved.status.revision], [hash, BigInt(revision)]);

    const expected = await store.range({ ...everything, revision: saved.status.revision });
    assert.equal(saved.status.totalKey, expected.count);
    const restored = await startEtcd({
      dataDirectory: await restoreSnapshot(path, { into: join(folder, 'restored') }),
    });
    const copy = await openEtcd({ endpoints: restored.endpoints });
    try {
      assert.deepEqual((await copy.range(everything)).keyValues, expected.keyValues);
    } finally {
      copy.close();
      await restored.stop();
    }
  });

  it('checks the file in one thread', async () => {
    let threads = 0;
    const count = () => threads++;
    process.on('worker', count);
    await saveSnapshot(store, join(folder, 'backup.db')).finally(() => process.off('worker', count));
    assert.equal(threads, 1);
  });

  it('is compressed if the name ends in .gz', async () => {
    const path = join(folder, 'backup.db.gz');
    const saved = await saveSnapshot(store, path);
    assert.deepEqual(await readdir(folder), ['backup.db.gz']);
    const packed = await readFile(path);
    assert.equal(saved.size, packed.length);
    assert.equal(saved.digest, hexFromBytes(gunzipSync(packed).subarray(-32)));
    assert.equal((await stat(path)).mode & 0o777, privateFileMode);
  });

  it('does not contradict its member after a restore with --bump-revision @slow', async () => {
    const first = join(folder, 'first.db');
    const { status } = await saveSnapshot(store, first);
    // The flags came with etcdutl 3.6 and 3.5.
    const flags = ['--bump-revision=1000', '--mark-compacted'];
    const dataDirectory = await restoreSnapshot(first, { version: '3.5', into: join(folder, 'restored'), flags });
    const restored = await startEtcd({ version: '3.5', dataDirectory });
    const copy = await openEtcd({ endpoints: restored.endpoints });
    try {
      const again = await saveSnapshot(copy, join(folder, 'again.db'));
      assert.equal(again.disagreement, undefined);
      assert.deepEqual([again.status.keys, again.status.totalKey], [status.keys, status.keys + 1]);
    } finally {
      copy.close();
      await restored.stop();
    }
  });

  it('does not contradict its member if the keyspace is empty, or its last revision was compacted', () =>
    withEtcd({}, async ({ etcd, open }) => {
      const other = await open();
      const path = join(folder, 'empty.db');
      assert.equal((await saveSnapshot(other, path)).disagreement, undefined);
      await other.put(bytesFromText('a'), bytesFromText('b'));
      const { revision } = await other.delete(bytesFromText('a'));
      await etcd.etcdctl(['compact', String(revision), '--physical']);
      // Some releases also remove the deletion itself, so that the file ends with an earlier revision.
      assert.equal((await saveSnapshot(other, path)).disagreement, undefined);
    }));
});
