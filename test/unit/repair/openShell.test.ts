import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import type { NodeShell } from '../../../src/core/nodes/driver';
import { openShell } from '../../../src/sources/nodes/openShell';
import { rejectsWith } from '../../support/etcd/rejectsWith';
import { skip } from '../../support/skip';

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

  it('runs nothing after it was canceled', async () => {
    stop.abort();
    await rejectsWith(shell.run('true'), 'cancelled');
  });
});
