import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { runCommandLine } from '#test/support/commandLine';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

const fixtures = join(repositoryRoot, 'test/fixtures/programs');

describe('the SQLite database of kine', () => {
  let folder: string;
  before(() => {
    folder = temporaryFolder();
  });

  const unpacked = async (series: string, change = (bytes: Buffer) => bytes) => {
    const path = join(folder, 'state.db');
    await writeFile(path, change(gunzipSync(await readFile(join(fixtures, `kine-${series}.sqlite.gz`)))));
    return path;
  };
  const textOf = async (path: string, ...words: readonly string[]) => {
    const { stdout, stderr } = await runCommandLine([...words, '--snapshot', path]);
    return stdout + stderr;
  };

  for (const series of ['0.13', '0.17']) {
    it(`of ${series} has its keys, their history and the deleted ones`, async () => {
      const path = await unpacked(series);
      assert.equal(
        await textOf(path, 'list', '/registry/configmaps/', '--recursive'),
        '/registry/configmaps/shop/theme\n',
      );
      assert.match(
        await textOf(path, 'history', '/registry/configmaps/shop/theme'),
        /5 .* green → blue\n +4 .* red → green/,
      );
      assert.match(await textOf(path, 'deleted', '--all'), / 6 +\/registry\/configmaps\/shop\/old/);
    });
  }

  it('is read with its -wal file, and nothing is written to it or beside it', async () => {
    const running = join(folder, 'running');
    await mkdir(running);
    execFileSync('tar', ['-xzf', join(fixtures, 'kine-0.17-running.tar.gz'), '-C', running]);
    const contents = async () =>
      Promise.all((await readdir(running)).map(async name => [name, await readFile(join(running, name))]));
    const before = await contents();
    assert.match(await textOf(running, 'get', '/registry/configmaps/shop/theme'), /blue/);
    assert.deepEqual(await contents(), before);
    const log = await readFile(join(running, 'kine.db-wal'));
    await writeFile(join(running, 'kine.db-wal'), log.fill(1, log.length - 30_000, log.length - 29_990));
    assert.match(await textOf(running, 'snapshot', 'status'), /✕ This database of k3s is corrupted/);
  });

  it('is rebuilt with certainty only with an intact -wal file @slow', async () => {
    const running = join(folder, 'broken');
    await mkdir(running);
    execFileSync('tar', ['-xzf', join(fixtures, 'kine-0.17-running.tar.gz'), '-C', running]);
    const path = join(running, 'kine.db-wal');
    const log = await readFile(path);
    const rebuild = () => runCommandLine(['snapshot', 'rebuild', '--from', join(running, 'kine.db')]);
    assert.match((await rebuild()).stdout, /4 keys at revision 9, all certain[\s\S]*-wal file was read/);
    const broken = [
      Buffer.from(log).fill(0, 0, 512),
      Buffer.from(log).fill(log.readUInt8(17) ^ 1, 17, 18),
      Buffer.from(log).fill(0, log.length - 8192),
      log.subarray(0, log.length - 30_000),
    ];
    for (const bytes of broken) {
      await writeFile(path, bytes);
      const { code, stdout } = await rebuild();
      assert.match(stdout, /Writes after revision \d can be lost[\s\S]*-wal file is corrupted/);
      assert.equal(code, 1);
    }
    await rm(path);
    assert.match((await rebuild()).stdout, /can be lost[\s\S]*no -wal file was found/);
  });

  it('is not presented as a snapshot of etcd @slow', async () => {
    const path = await unpacked('0.17');
    assert.match(
      await textOf(path, 'snapshot', 'status'),
      /a database of k3s, not a snapshot of etcd\s+4 keys at revision 9/,
    );
    assert.doesNotMatch(await textOf(path, 'snapshot', 'restore-plan', '--system=k3s'), /cluster-reset/);
    assert.match(
      (await runCommandLine(['snapshot', 'rebuild', '--from', path])).stdout,
      /would not show in the values of 4 keys/,
    );
    assert.doesNotMatch(await textOf(path, 'changes'), /rebuild|write-ahead/);
  });

  it('says what is wrong with a file that is cut off, or of a different program @slow', async () => {
    assert.match(
      await textOf(await unpacked('0.17', bytes => bytes.subarray(0, 5000)), 'list'),
      /corrupted or incomplete/,
    );
    const renamed = (bytes: Buffer) => Buffer.from(bytes.toString('latin1').replaceAll('kine', 'mine'), 'latin1');
    assert.match(await textOf(await unpacked('0.17', renamed), 'list'), /is not one of kine/);
  });
});
