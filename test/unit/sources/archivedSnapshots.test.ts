import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { deflateRawSync, gunzipSync } from 'node:zlib';
import { findDatabase } from '#core/snapshot/findDatabase';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { unpackArchivedSnapshot } from '#sources/files/unpackLog';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { zipOf } from '#test/support/zipOf';

describe('backups in archives', () => {
  let directory: string;
  let database: Buffer;

  before(async () => {
    database = gunzipSync(await readFile(join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz')));
  });
  beforeEach(() => {
    directory = temporaryFolder();
  });

  const parent = () => join(directory, 'unpacked');
  const unpacked = async (bytes: Uint8Array) => {
    const path = join(directory, 'backup.zip');
    await writeFile(path, bytes);
    return unpackArchivedSnapshot(path, parent());
  };
  const refused = async (bytes: Uint8Array, facts: Record<string, string>) => {
    await rejectsWith(unpacked(bytes), 'snapshot.notUnpacked', facts);
    assert.deepEqual(await readdir(parent()), [], 'nothing stays of it');
  };

  it('open as k3s writes them: a zip file with the snapshot, which has no ending', async function () {
    if (spawnSync('python3', ['-V']).status !== 0) {
      skip(this, 'there is no Python, which packs zip files');
    }
    const name = 'etcd-snapshot-node1-1766380000';
    await writeFile(join(directory, name), database);
    execFileSync('python3', ['-m', 'zipfile', '-c', 'backup.zip', name], { cwd: directory });
    const found = await unpackArchivedSnapshot(join(directory, 'backup.zip'), parent());
    const store = await openSnapshot(found.path);
    assert.equal(store.revision, 1460n);
    await store.close();
    await found.remove();
    assert.deepEqual(await readdir(parent()), []);
  });

  it('decide nothing about where their files are written', async () => {
    const found = await unpacked(zipOf('../../../outside/db', database));
    assert.deepEqual(await readFile(found.path), database);
    assert.equal(dirname(dirname(found.path)), parent());
    assert.deepEqual((await readdir(directory)).sort(), ['backup.zip', 'unpacked']);
  });

  it('are refused if they are longer than they claim, or packed in an unknown way @slow', async () => {
    const bomb = Buffer.concat([database, Buffer.alloc(50_000_000)]);
    await refused(zipOf('db', deflateRawSync(bomb), { size: database.length, method: 8 }), { reason: 'damaged' });
    await refused(zipOf('db', database).subarray(0, 70_000), { reason: 'damaged' });
    await refused(zipOf('db', database, { method: 93 }), { reason: 'unknownMethod' });
    await refused(zipOf('db', database, { flags: 1, method: 8 }), { reason: 'encrypted' });
    await refused(zipOf('tls/server-ca.key', Buffer.from('a key')), { reason: 'noSnapshot' });
    await refused(Buffer.from('PK\x03\x04 and nothing else'), { reason: 'damaged' });
  });

  it('are found in a folder without a log: a data directory, or a single backup', async () => {
    for (const place of ['member/snap/db', 'etcd/member/snap/db', 'on-demand-node1']) {
      const folder = await mkdtemp(join(directory, 'folder-'));
      assert.equal(await findDatabase(folder), undefined);
      await mkdir(dirname(join(folder, place)), { recursive: true });
      await writeFile(join(folder, 'notes.txt'), 'restore this one');
      await writeFile(join(folder, place), database);
      assert.equal(await findDatabase(folder), join(folder, place));
    }
    const folder = await mkdtemp(join(directory, 'folder-'));
    await Promise.all(['monday.db', 'tuesday.db'].map(name => writeFile(join(folder, name), database)));
    await rejectsWith(findDatabase(folder), 'snapshot.notUnpacked', { reason: 'severalSnapshots' });
  });
});
