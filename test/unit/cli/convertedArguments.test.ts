import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type Environment, ended, startCommandLine } from '#test/support/commandLine';
import { repositoryRoot } from '#test/support/repositoryRoot';

describe('an argument that Git Bash has turned into a path', () => {
  const snapshot = `--snapshot=${join(repositoryRoot, 'test/fixtures/kubernetes-a/snapshot.db.gz')}`;
  const gitBash = { MSYSTEM: 'MINGW64' };

  async function isRefused(args: readonly string[], environment: Environment): Promise<boolean> {
    const { stderr } = await ended(startCommandLine([...args, snapshot], environment));
    return stderr.includes("Put MSYS2_ARG_CONV_EXCL='*' before the command.");
  }

  it('is refused as a key and as a value', async () => {
    assert.ok(await isRefused(['list', 'C:/Program Files/Git/app'], {}));
    assert.ok(await isRefused(['list', 'T:/a'], gitBash));
    assert.ok(await isRefused(['put', 'a', 'D:/msys64/var/log', '--yes'], gitBash));
  });

  it('is not mistaken for a key that begins with a drive', async () => {
    assert.ok(!(await isRefused(['list', 'T:/a'], {})));
    assert.ok(!(await isRefused(['list', 'T:/a'], { ...gitBash, MSYS2_ARG_CONV_EXCL: '*' })));
  });
});
