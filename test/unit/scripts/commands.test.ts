import assert from 'node:assert/strict';
import { importScript } from '#test/support/repositoryRoot';

interface Commands {
  runWithOutput(
    command: readonly string[],
    options: { maxSilentMilliseconds: number },
    onOutput: (text: string) => void,
  ): Promise<{ code: number | null; isStalled: boolean }>;
}

describe('a command of the test runner', () => {
  const run = async (script: string, maxSilentMilliseconds: number) => {
    const { runWithOutput } = await importScript<Commands>('commands.mjs');
    return runWithOutput([process.execPath, '-e', script], { maxSilentMilliseconds }, () => undefined);
  };

  it('is ended if it prints nothing', async () => {
    assert.equal((await run('setInterval(() => {}, 1000)', 100)).isStalled, true);
  });

  it('is ended if it prints without end', async () => {
    assert.equal((await run('setInterval(() => console.log("x".repeat(1e6)))', 60_000)).isStalled, true);
  });

  it('continues beyond that time while it prints @slow', async () => {
    const script = 'const timer = setInterval(console.log, 50); setTimeout(() => clearInterval(timer), 6000)';
    assert.deepEqual(await run(script, 4000), { code: 0, isStalled: false });
  });
});
