import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { WorkerThread } from '#core/base/workerThread';
import { temporaryFolder } from '#test/support/temporaryFolder';

const program = `
  const { answerCalls } = require(${JSON.stringify(require.resolve('#core/base/workerThread'))});
  const { EtcdscopeError } = require(${JSON.stringify(require.resolve('#core/base/errors'))});
  let release;
  const answers = {
    wait: () => new Promise(resolve => { release = resolve; }),
    release: onProgress => { onProgress(0.5); setImmediate(release, 'waited'); return 'released'; },
    refuse: () => { throw new EtcdscopeError('file.unreadable', { reason: 'notText' }); },
    crash: () => JSON.parse('hunter2'),
    uncopyable: () => () => {},
    loop: () => { for (;;); },
    exit: () => process.exit(),
  };
  answerCalls((name, onProgress) => answers[name](onProgress));`;

describe('a worker thread', () => {
  let thread: WorkerThread;
  beforeEach(() => {
    const file = join(temporaryFolder(), 'thread.cjs');
    writeFileSync(file, program);
    thread = new WorkerThread(file, {});
  });
  afterEach(() => thread.end());

  it('gives each call its own answer and its own progress', async () => {
    const shares: number[] = [];
    const calls = [thread.call('wait'), thread.call('release', [], share => shares.push(share))];
    assert.equal(thread.pendingCalls, 2);
    assert.deepEqual([await Promise.all(calls), shares, thread.pendingCalls], [['waited', 'released'], [0.5], 0]);
  });

  it('keeps the facts of our errors, drops the messages of others, and continues', async () => {
    await assert.rejects(
      thread.call('crash'),
      error => /call\.failed/.test(inspect(error)) && !/hunter2/.test(inspect(error)),
    );
    await assert.rejects(thread.call('uncopyable'), { code: 'call.failed' });
    await assert.rejects(thread.call('refuse'), { code: 'file.unreadable', facts: { reason: 'notText' } });
    assert.equal(thread.hasEnded, false);
  });

  it('fails all pending and later calls when it dies', async () => {
    await Promise.all(['wait', 'exit'].map(name => assert.rejects(thread.call(name), { code: 'call.failed' })));
    await assert.rejects(thread.call('refuse'), { code: 'call.failed' });
    assert.equal(thread.hasEnded, true);
  });

  it('can be ended within a call', async () => {
    await Promise.all([assert.rejects(thread.call('loop'), { code: 'call.failed' }), thread.end()]);
  });
});
