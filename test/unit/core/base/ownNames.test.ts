import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, utimes } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { makeOwnFolder, recordFolderProcess, removeLeftFolders, removeOwnFolder } from '#core/base/ownFolders';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';

describe('folders that name their process', () => {
  let parent: string;
  beforeEach(() => {
    parent = temporaryFolder();
  });

  it('are deleted with the next window if that process has ended, or if nobody can know after a week', async () => {
    const own = basename(await makeOwnFolder(parent));
    const ended = own.replace(`-${process.pid}.`, `-${2 ** 22 + 1}.`);
    const elsewhere = ended.replace(/^[^-]+/, '00000000.00000000');
    const names = { ended, elsewhere, old: `another-${elsewhere}`, foreign: 'somebody-elses' };
    for (const name of Object.values(names)) {
      await mkdir(join(parent, name));
    }
    await utimes(join(parent, names.old), new Date(0), new Date(0));
    await utimes(join(parent, own), new Date(0), new Date(0));
    await removeLeftFolders(parent);
    assert.deepEqual((await readdir(parent)).sort(), [own, names.elsewhere, names.foreign].sort());
    await removeLeftFolders(join(parent, 'missing'));
  });

  it('are deleted after the host name has changed, and after a restart of the machine', async function () {
    skipOnWindows(this, 'the host name of Windows does not follow the network');
    const own = basename(await makeOwnFolder(parent));
    const ended = own.replace(`-${process.pid}.`, `-${2 ** 22 + 1}.`);
    await mkdir(join(parent, ended.replace(/^\w+/, '00000000')));
    await mkdir(join(parent, ended.replace(/\.\w+/, '.00000000')));
    await removeLeftFolders(parent);
    assert.deepEqual(await readdir(parent), [own]);
  });

  it('are deleted if a later process has the same id', async function () {
    if (process.platform !== 'linux') {
      skip(this, 'only Linux says when a process started');
    }
    const own = basename(await makeOwnFolder(parent));
    await mkdir(join(parent, own.replace(/\.\d+-(\w+)$/, '.1-$1')));
    await removeLeftFolders(parent);
    assert.deepEqual(await readdir(parent), [own]);
  });

  it('take only the process with them that works in them', async () => {
    const folder = await makeOwnFolder(parent);
    const wait = 'console.log(); setInterval(() => undefined, 1000)';
    const [stranger, worker] = [parent, folder].map(argument => spawn(process.execPath, ['-e', wait, argument]));
    try {
      // Node reports `spawn` while Linux is still loading the program, which has no command line until then.
      await Promise.all([stranger, worker].map(child => child && once(child.stdout, 'data')));
      await recordFolderProcess(folder, stranger?.pid);
      await removeOwnFolder(folder);
      assert.deepEqual(await readdir(parent), []);
      assert.equal(stranger?.signalCode, null);
      await mkdir(folder);
      await recordFolderProcess(folder, worker?.pid);
      await Promise.all([worker && once(worker, 'exit'), removeOwnFolder(folder)]);
      assert.deepEqual([stranger?.signalCode, worker?.signalCode], [null, 'SIGKILL']);
    } finally {
      stranger?.kill('SIGKILL');
      worker?.kill('SIGKILL');
    }
  });
});
