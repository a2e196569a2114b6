import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { readConfiguration } from '#capabilities/encryption/shared/readConfiguration';
import { hasCode } from '#core/base/errors';
import { fullPath, openRegularFile, readRegularFile, statRegularFile } from '#core/base/regularFile';
import { openSnapshot } from '#core/snapshot/openSnapshot';
import { readPackedFormat } from '#core/snapshot/unpacking';
import { unpackSnapshot } from '#sources/files/unpackSnapshot';
import { readTlsFiles } from '#sources/readTlsFiles';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';
import { findConfigurations } from '#vscode/shared/atRest/foundConfigurations';

describe('regular files', () => {
  let directory: string;
  before(() => {
    directory = temporaryFolder();
  });

  const refusedFor = (reason: string, path: string, limit?: number) => (error: unknown) => {
    assert.ok(hasCode(error, 'file.unreadable'), String(error));
    assert.deepEqual(error.facts, { path, reason, ...(limit && { limit }) });
    return true;
  };

  it('are read up to their limit', async () => {
    const path = join(directory, 'ten');
    await writeFile(path, '0123456789');
    assert.equal((await readRegularFile(path, 10)).toString(), '0123456789');
    await assert.rejects(readRegularFile(path, 9), refusedFor('tooLarge', path, 9));
    assert.equal((await statRegularFile(path)).size, 10);
  });

  it('are limited by what they hold, not by the size that the system reports', async function () {
    const path = '/proc/self/environ';
    if (process.platform !== 'linux') {
      skip(this, 'only Linux has files without a size');
    }
    assert.equal((await statRegularFile(path)).size, 0);
    assert.ok((await readRegularFile(path, 1024 * 1024)).length > 0);
    await assert.rejects(readRegularFile(path, 1), refusedFor('tooLarge', path, 1));
  });

  it('are found in the home directory', () => {
    assert.equal(fullPath('~/x'), join(homedir(), 'x'));
    assert.equal(fullPath('/~/x'), '/~/x');
  });

  it('are no directories, and no files that are missing', async () => {
    const missing = join(directory, 'missing');
    await assert.rejects(openRegularFile(directory), refusedFor('notAFile', directory));
    await assert.rejects(openRegularFile(missing), refusedFor('ENOENT', missing));
  });

  it('are no named pipes, which would keep all file access of the process waiting', async function () {
    skipOnWindows(this, 'Windows has no pipes among its files');
    const pipe = join(directory, 'pipe');
    const manifest = join(directory, 'etc/kubernetes/manifests/kube-apiserver.yaml');
    await mkdir(dirname(manifest), { recursive: true });
    execFileSync('mkfifo', [pipe, manifest]);
    // More than the process has threads for files, so that this test would never end if they waited.
    const attempts = [
      readRegularFile(pipe, 10),
      readTlsFiles({ caFile: pipe, certificateFile: pipe, keyFile: pipe }),
      readConfiguration(pipe),
      openSnapshot(pipe),
      unpackSnapshot(pipe, join(directory, 'unpacked')),
    ];
    for (const { status, reason } of (await Promise.allSettled(attempts)) as PromiseRejectedResult[]) {
      assert.equal(status, 'rejected');
      assert.equal(reason.facts.reason, 'notAFile', String(reason));
    }
    assert.deepEqual(await Promise.all([1, 2, 3, 4].map(() => readPackedFormat(pipe))), [{}, {}, {}, {}]);
    assert.deepEqual(await findConfigurations(directory), []);
  });
});
