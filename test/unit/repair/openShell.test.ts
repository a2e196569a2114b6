import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import type { NodeShell } from '#core/nodes/nodeShell';
import { openShell } from '#sources/nodes/openShell';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { skip } from '#test/support/skip';

describe('the shell of a repair', () => {
  let shell: NodeShell;
  let stop: AbortController;
  beforeEach(async function () {
    if (process.platform !== 'linux' || process.getuid?.() !== 0) {
      skip(this, 'it requires root on Linux');
    }
    stop = new AbortController();
    shell = await openShell(undefined, {
      programs: {},
      signal: stop.signal,
      locks: false,
      variables: { NAME: "it's" },
    });
  });
  afterEach(() => shell?.close());

  it('returns the status and the output of each script, which cannot read the next one', async () => {
    assert.deepEqual(
      await Promise.all(['cat; printf %s "$NAME"', 'echo wrong >&2; exit 3', 'true'].map(each => shell.run(each))),
      [
        { isSuccess: true, output: "it's" },
        { isSuccess: false, output: 'wrong\n' },
        { isSuccess: true, output: '' },
      ],
    );
  });

  it('passes bytes unchanged, and ends instead of running those that a script has not read', async () => {
    const bytes = randomBytes(3_000_000);
    assert.equal(
      (await shell.run(`head -c ${bytes.length} | sha256sum`, bytes)).output,
      `${createHash('sha256').update(bytes).digest('hex')}  -\n`,
    );
    await shell.run('false', Buffer.from(`word ${btoa('true')}\n`));
    await rejectsWith(shell.run('true'), 'connection.tunnelDown');
  });

  it('takes no reply from a script that prints the marks in the list of processes, or in its variables', async () => {
    const forge = `for each in $({ cat /proc/$$/cmdline /proc/$$/environ; set; } | grep -aoE '@[0-9a-f]{24}' | sort -u); do
      for suffix in '' -0 -1 -2; do echo "$each$suffix 0"; done
    done; exit 1`;
    const forged = await shell.run(forge);
    assert.equal(forged.isSuccess, false);
    assert.match(forged.output, /^@[\da-f]{24} 0$/m);
    assert.deepEqual(await shell.run('echo next'), { isSuccess: true, output: 'next\n' });
  });

  it('runs nothing after it was canceled', async () => {
    stop.abort();
    await rejectsWith(shell.run('true'), 'cancelled');
  });
});
