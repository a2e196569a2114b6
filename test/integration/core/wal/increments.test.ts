import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { deflateSync, gzipSync } from 'node:zlib';
import { bytesFromText } from '#core/base/bytes';
import { findBackupStore } from '#core/snapshot/backupParts';
import { openStore } from '#sources/files/openStore';
import { type RunningEtcd, rejectsWith, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';

/** Writes the events of a real etcd as gardener/etcd-backup-restore does. */
function incrementOf(events: readonly object[] | string): Buffer {
  const list = Buffer.from(typeof events === 'string' ? events : JSON.stringify(events));
  return Buffer.concat([list, createHash('sha256').update(list).digest()]);
}

describe('incremental backups', function () {
  this.timeout(120_000);
  let etcd: RunningEtcd;
  let folder: string;
  let parent: string;

  before(async () => {
    etcd = await startEtcd();
    folder = temporaryFolder();
    parent = join(folder, 'unpacked');
    await mkdir(parent);
  });
  after(async () => {
    await etcd?.stop();
  });

  const etcdctl = async (...args: string[]) => JSON.parse(await etcd.etcdctl([...args, '--write-out=json']));
  /** Writes a key, and returns what a watch sends for it. */
  const putEvent = async (key: string, value: string, time: string) => {
    await etcd.etcdctl(['put', key, value]);
    const [kv] = (await etcdctl('get', key)).kvs;
    return { etcdEvent: { kv }, time };
  };
  const open = async (path: string) => {
    const found = await findBackupStore(path);
    assert.ok(found);
    return openStore(path, found, { unpackingDirectory: parent, signal: new AbortController().signal });
  };

  it('are applied to the full backup beside them, with their times', async () => {
    await etcd.etcdctl(['put', '/kept', 'from the full backup']);
    await etcd.etcdctl(['put', '/deleted', 'last value']);
    const full = join(folder, 'full.db');
    await etcd.etcdctl(['snapshot', 'save', full]);
    const base = (await etcdctl('get', '/kept')).header.revision;
    const first = [
      await putEvent('/new', 'first "value" }', '2026-12-21T00:05:00.123456789Z'),
      await putEvent('/new', 'second', '2026-12-21T00:06:00Z'),
    ];
    const { header } = await etcdctl('del', '/deleted');
    const kv = { key: Buffer.from('/deleted').toString('base64'), mod_revision: header.revision };
    const second = [{ etcdEvent: { type: 1, kv }, time: '2026-12-21T00:10:00+01:00' }];
    const name = (kind: string, from: number, to: number) =>
      join(folder, `${kind}-${String(from).padStart(8, '0')}-${String(to).padStart(8, '0')}-1766380000`);
    await writeFile(`${name('Full', 0, base)}.gz`, gzipSync(await readFile(full)));
    await writeFile(`${name('Incr', base + 1, base + 2)}.gz`, gzipSync(incrementOf(first)));
    const last = `${name('Incr', base + 3, base + 3)}.zlib`;
    await writeFile(last, deflateSync(incrementOf(second)));
    for (const path of [last, folder]) {
      const { store, unpacked } = await open(path);
      assert.equal(store.report.chain?.parts.length, 3);
      assert.equal(store.revision, BigInt(base + 3));
      assert.equal(store.isIncomplete, false);
      const valueAt = async (key: string, revision?: bigint) => {
        const { keyValues } = await store.range({ key: bytesFromText(key), ...(revision && { revision }) });
        return keyValues[0] && Buffer.from(keyValues[0].value).toString();
      };
      assert.deepEqual(
        [await valueAt('/kept'), await valueAt('/new'), await valueAt('/deleted')],
        ['from the full backup', 'second', undefined],
      );
      assert.equal(await valueAt('/new', BigInt(base + 1)), 'first "value" }');
      const { deletions } = await store.deletions(bytesFromText(''));
      assert.deepEqual(
        deletions.map(({ key, revision }) => [Buffer.from(key).toString(), revision]),
        [['/deleted', BigInt(base + 3)]],
      );
      assert.equal(await valueAt('/deleted', BigInt(base + 2)), 'last value');
      assert.equal(store.report.from?.toISOString(), '2026-12-21T00:05:00.123Z');
      await store.close();
      await unpacked.remove();
      assert.deepEqual(await readdir(parent), []);
    }
  });

  it('open alone as a history that lacks earlier keys, and are refused if they are corrupted', async () => {
    const event = await putEvent('/alone', 'value', '2026-12-21T00:05:00Z');
    const path = join(await mkdtemp(join(folder, 'alone-')), 'copied.json');
    // More than JavaScript reads from JSON.
    const lease = 7587862094724444419n;
    const content = incrementOf(JSON.stringify([event]).replace('}}', `,"lease":${lease}}}`));
    await writeFile(path, content);
    const { store, unpacked } = await open(path);
    assert.equal(store.isIncomplete, true);
    const { keyValues } = await store.range({ key: bytesFromText('\0'), rangeEnd: bytesFromText('\0') });
    assert.deepEqual(
      keyValues.map(keyValue => [Buffer.from(keyValue.value).toString(), keyValue.lease]),
      [['value', lease]],
    );
    await store.close();
    await unpacked.remove();
    for (const wrong of [
      content.subarray(0, -40),
      incrementOf([{ etcdEvent: { kv: { key: 5 } } }]),
      incrementOf('no list'),
      incrementOf(JSON.stringify([event]).slice(0, -2)),
      incrementOf([event, { ...event, etcdEvent: { kv: { ...event.etcdEvent.kv, mod_revision: 2 } } }]),
    ]) {
      const named = join(dirname(path), 'Incr-00000007-00000007-1766380000');
      await writeFile(named, wrong);
      await rejectsWith(open(named), 'snapshot.notUnpacked', { reason: 'damaged' });
    }
    assert.deepEqual(await readdir(parent), []);
  });
});
