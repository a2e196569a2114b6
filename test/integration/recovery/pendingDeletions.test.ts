import assert from 'node:assert/strict';
import { join } from 'node:path';
import { runCommandLine } from '#test/support/commandLine';
import { repositoryRoot } from '#test/support/repositoryRoot';

it('the revision to rebuild is from before a definition was marked for deletion', async () => {
  const log = join(repositoryRoot, 'test/fixtures/incidents/definition-removed.tar.gz');
  for (const words of [['wal'], ['deleted', 'routes']]) {
    const { stdout } = await runCommandLine([...words, '--wal', log]);
    assert.deepEqual(stdout.match(/--at[ =]\d+/g), ['--at 503']);
  }
});
