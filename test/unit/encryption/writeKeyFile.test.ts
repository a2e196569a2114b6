import assert from 'node:assert/strict';
import { readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { skipOnWindows } from '#test/support/windows';
import { writeKeyFile } from '#vscode/encryption/keyRollout/writeKeyFile';

describe('a file with keys', () => {
  let directory: string;
  beforeEach(() => {
    directory = temporaryFolder();
  });

  it('is for its owner alone', async function () {
    skipOnWindows(this, 'Windows has no file modes');
    const file = join(directory, 'fresh');
    assert.equal(await writeKeyFile(file, 'keys'), true);
    const { mode, size } = await stat(file);
    assert.deepEqual([mode & 0o777, size], [0o600, 4]);
  });

  it('is never written over another one, nor through a link', async () => {
    const old = join(directory, 'old');
    const link = join(directory, 'link');
    await writeFile(old, 'keys in use');
    const hasLinks = process.platform !== 'win32';
    if (hasLinks) {
      await symlink(old, link);
    }
    for (const file of hasLinks ? [old, link] : [old]) {
      assert.equal(await writeKeyFile(file, 'keys'), false);
    }
    assert.equal(await readFile(old, 'utf8'), 'keys in use');
  });

  it('says why it cannot be written', async () => {
    await assert.rejects(writeKeyFile(join(directory, 'absent', 'keys'), 'keys'), { code: 'ENOENT' });
  });
});
