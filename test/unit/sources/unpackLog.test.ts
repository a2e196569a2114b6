import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join, normalize } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { Worker } from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import { extract, type Header, pack } from 'tar-stream';
import { maxHeaders } from '#core/snapshot/internal/archive/tarEntries';
import { unpackLog } from '#sources/files/unpackLog';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

const segment = '0000000000000000-0000000000000000.wal';
const saved = '0000000000000002-0000000000000005.snap';
const written = new Date('2026-12-20T02:40:00Z');

/** Returns an archive with files that have their own names as content. */
async function archive(...entries: readonly (Partial<Header> & Pick<Header, 'name'>)[]): Promise<Buffer> {
  const packed = pack();
  for (const header of entries) {
    const content = header.type === undefined ? header.name : '';
    packed.entry({ mtime: written, ...header }, content);
  }
  packed.finalize();
  return buffer(packed as unknown as AsyncIterable<Uint8Array> as never);
}

/** Returns the names that tar-stream finds. Rejects if it reports an error. */
async function listWithPackage(bytes: Buffer): Promise<readonly string[]> {
  const reader = extract();
  reader.end(bytes);
  const names: string[] = [];
  for await (const entry of reader) {
    names.push(entry.header.name);
    entry.resume();
  }
  return names;
}

describe('archives of a write-ahead log', () => {
  let directory: string;

  beforeEach(() => {
    directory = temporaryFolder();
  });

  const unpacked = async (bytes: Uint8Array) => {
    const path = join(directory, 'member.tgz');
    await writeFile(path, bytes);
    return unpackLog(path, join(directory, 'unpacked'));
  };

  it('keep a database that the leader has sent only if the member has accepted it', async () => {
    const received = ['0000000000000004', '0000000000000005'].map(index => `member/snap/${index}.snap.db`);
    const names = [...received, `member/snap/${saved}`, 'member/snap/db', `member/wal/${segment}`];
    const log = await unpacked(await archive(...names.map(name => ({ name }))));
    assert.deepEqual((await readdir(log.path)).sort(), ['2.db', 'snap', 'wal']);
  });

  it('unpack to the files of one member and the snapshots beside it, with their times', async () => {
    const names = [`member/snap/${saved}`, 'member/snap/db', `member/wal/${segment}`, 'now.db', 'member/wal/0.tmp'];
    for (const pack of [gzipSync, (bytes: Buffer) => bytes]) {
      const log = await unpacked(pack(await archive(...names.map(name => ({ name })))));
      const found = (await readdir(log.path, { recursive: true })).sort();
      assert.deepEqual(found, ['1.db', 'snap', `snap/${saved}`, 'snap/db', 'wal', `wal/${segment}`].map(normalize));
      assert.equal(await readFile(join(log.path, 'wal', segment), 'utf8'), `member/wal/${segment}`);
      assert.equal((await stat(join(log.path, 'wal', segment))).mtimeMs, written.getTime());
      await log.remove();
      assert.deepEqual(await readdir(join(directory, 'unpacked')), []);
    }
  });

  it('are not refused for the date of a file, whatever it is', async () => {
    const file = await archive({ name: `wal/${segment}` });
    for (const date of ['ffffffffffffffffffffff00', '800000004000000000000000', '800000000000000000000000']) {
      file.write(date, 136, 'hex');
      file.write('        ', 148);
      const sum = file.subarray(0, 512).reduce((total, byte) => total + byte, 0);
      file.write(`${sum.toString(8).padStart(6, '0')}\0 `, 148);
      const log = await unpacked(file);
      assert.equal((await stat(join(log.path, 'wal', segment))).mtimeMs, 0, date);
      await log.remove();
    }
  });

  it('decide nothing about where their files are written', async () => {
    const log = await unpacked(
      await archive(
        { name: `../../../wal/${segment}` },
        { name: '/etc/cron.d/x.db' },
        { name: '../outside.txt' },
        { name: 'snap/db', type: 'symlink', linkname: '/etc/passwd' },
      ),
    );
    assert.deepEqual(
      (await readdir(log.path, { recursive: true })).sort(),
      ['1.db', 'wal', `wal/${segment}`].map(normalize),
    );
    assert.equal(await readFile(join(log.path, 'wal', segment), 'utf8'), `../../../wal/${segment}`);
    assert.deepEqual((await readdir(directory)).sort(), ['member.tgz', 'unpacked']);
  });

  it('can have the files of the log alone', async () => {
    const log = await unpacked(await archive({ name: `./${segment}` }, { name: `./1${segment.slice(1)}` }));
    assert.deepEqual((await readdir(join(log.path, 'wal'))).length, 2);
  });

  it('are refused with the logs of several members: one of them would be missing', async () => {
    const names = [`one/member/wal/${segment}`, `two/member/wal/${segment}`];
    await rejectsWith(unpacked(await archive(...names.map(name => ({ name })))), 'snapshot.notUnpacked', {
      reason: 'severalLogs',
    });
    const apart = await unpacked(await archive({ name: 'member/snap/db' }, { name: `/fast/wal/${segment}` }));
    assert.deepEqual((await readdir(apart.path)).sort(), ['snap', 'wal']);
  });

  it('are refused without the empty parts of their files, whose content would be wrong', async () => {
    const sparse = { name: `member/wal/${segment}`, pax: { 'GNU.sparse.major': '1' } };
    await rejectsWith(unpacked(await archive(sparse)), 'snapshot.notUnpacked');
  });

  it('are read as each format of tar writes them', async function () {
    if (!spawnSync('tar', ['--version']).stdout?.includes('GNU tar')) {
      skip(this, 'there is no GNU tar');
    }
    // Too long for a header: each format has a different place for the rest.
    const folder = join(directory, 'a'.repeat(90), 'b'.repeat(50), 'wal');
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, segment), 'written');
    for (const format of ['gnu', 'oldgnu', 'pax', 'ustar']) {
      const path = join(directory, `${format}.tar`);
      execFileSync('tar', [`--format=${format}`, '-C', directory, '-cf', path, 'a'.repeat(90)]);
      const log = await unpackLog(path, join(directory, 'unpacked'));
      assert.equal(await readFile(join(log.path, 'wal', segment), 'utf8'), 'written', format);
    }
  });

  it('are unpacked in a thread, which ends when unpacking is cancelled', async () => {
    const path = join(directory, 'member.tar');
    await writeFile(path, await archive({ name: `member/wal/${segment}` }));
    const controller = new AbortController();
    const threads: Worker[] = [];
    const cancel = (thread: Worker) => {
      threads.push(thread);
      controller.abort();
    };
    process.on('worker', cancel);
    try {
      await rejectsWith(unpackLog(path, join(directory, 'unpacked'), { signal: controller.signal }), 'cancelled');
    } finally {
      process.off('worker', cancel);
    }
    // Node's id of a thread that has ended.
    assert.deepEqual(
      threads.map(({ threadId }) => threadId),
      [-1],
    );
    assert.deepEqual(await readdir(join(directory, 'unpacked')), []);
  });

  it('are refused with more headers than an archive of a log has, and with longer ones', async () => {
    const name = `member/wal/${segment}`;
    const longHeader = await archive({ name, pax: { comment: 'x'.repeat(8 * 1024) } });
    await rejectsWith(unpacked(longHeader), 'snapshot.notUnpacked', { reason: 'longHeader' });
    const header = (await archive({ name, type: 'directory' })).subarray(0, 512);
    const end = Buffer.alloc(1024);
    const folders = new Array<Buffer>(maxHeaders).fill(header);
    await rejectsWith(unpacked(gzipSync(Buffer.concat([...folders, end]))), 'snapshot.notUnpacked', {
      reason: 'tooManyFiles',
    });
    await unpacked(await archive({ name, pax: { comment: 'x'.repeat(4 * 1024) } }));
  });

  it('are refused if they are truncated between two files, which tar-stream accepts', async () => {
    const first = `wal/${segment}`;
    const second = `wal/1${segment.slice(1)}`;
    const whole = await archive({ name: first }, { name: second });
    const truncated = whole.subarray(0, whole.indexOf(second));
    assert.deepEqual(await listWithPackage(truncated), [first]);
    await rejectsWith(unpacked(truncated), 'snapshot.notUnpacked', { reason: 'damaged' });
  });

  it('are refused if the header with a long name is corrupted, which tar-stream ignores', async () => {
    const corrupted = await archive({ name: `${'a'.repeat(200)}/wal/${segment}` });
    corrupted.fill(0, 512, 1024);
    assert.deepEqual(await listWithPackage(corrupted), ['PaxHeader']);
    await rejectsWith(unpacked(corrupted), 'snapshot.notUnpacked', { reason: 'damaged' });
  });

  it('leave nothing behind if they are corrupted', async () => {
    const whole = gzipSync(await archive({ name: `member/wal/${segment}` }));
    for (const bytes of [whole.subarray(0, whole.length / 2), Buffer.alloc(2000, 'x')]) {
      await rejectsWith(unpacked(bytes), 'snapshot.notUnpacked');
      assert.deepEqual(await readdir(join(directory, 'unpacked')), []);
    }
  });
});
