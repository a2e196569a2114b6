/**
 * Calls functions of textWorker.ts in a thread. The thread starts with the first call, and ends after some time without
 * calls.
 */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { EtcdscopeError } from '../../../base/errors';
import { EditError } from '../../editError';
import type { CallName, ThreadAnswer, ThreadCall, ThreadCalls } from './textWorker';

/** Maximum duration of a call in milliseconds. Reading YAML takes up to 10 s for each million characters. */
const maxDuration = 60_000;
/** Milliseconds without a call after which the thread ends. */
const idleTime = 30_000;
/** Limits the heap of the thread. A text that needs more memory ends the thread, not the extension host. */
const resourceLimits = { maxOldGenerationSizeMb: 1024 };

type ResultOf<Name extends CallName> = Awaited<ReturnType<ThreadCalls[Name]>>;

interface Waiting {
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

class CallThread {
  private readonly worker = new Worker(workerFile(), { resourceLimits, execArgv: [] });
  private readonly waiting = new Map<number, Waiting>();
  private calls = 0;
  private timer: NodeJS.Timeout | undefined;

  /** @param onEnd called when the thread accepts no more calls. */
  constructor(private readonly onEnd: () => void) {
    this.worker.on('message', (answer: ThreadAnswer) => this.settle(answer));
    // Usually out of memory.
    this.worker.on('error', () => this.end());
    this.worker.on('exit', () => this.end());
  }

  run<Name extends CallName>(name: Name, args: Parameters<ThreadCalls[Name]>): Promise<ResultOf<Name>> {
    const call: ThreadCall = { id: this.calls++, name, args };
    return new Promise((resolve, reject) => {
      this.waiting.set(call.id, { resolve: result => resolve(result as ResultOf<Name>), reject });
      this.wait();
      this.worker.postMessage(call);
    });
  }

  private settle(answer: ThreadAnswer): void {
    const waiting = this.waiting.get(answer.id);
    this.waiting.delete(answer.id);
    this.wait();
    if (answer.kind === 'done') {
      waiting?.resolve(answer.result);
    } else {
      waiting?.reject(
        answer.kind === 'refused'
          ? new EditError(answer.problems)
          : new EtcdscopeError('call.failed', { reason: answer.message }),
      );
    }
  }

  /**
   * Starts the timeout for the next answer, or for the next call if the thread is idle. An idle thread does not keep
   * the process alive.
   */
  private wait(): void {
    clearTimeout(this.timer);
    const isIdle = this.waiting.size === 0;
    this.timer = setTimeout(() => this.end(), isIdle ? idleTime : maxDuration);
    if (isIdle) {
      this.timer.unref();
      this.worker.unref();
    } else {
      this.worker.ref();
    }
  }

  private end(): void {
    this.onEnd();
    clearTimeout(this.timer);
    void this.worker.terminate();
    for (const { reject } of this.waiting.values()) {
      reject(new EditError([{ code: 'tooLarge', line: 1, column: 1, endLine: 1, endColumn: 1, path: '' }]));
    }
    this.waiting.clear();
  }
}

let thread: CallThread | undefined;

/**
 * Calls a function in the thread.
 *
 * @throws {EditError} the errors of the function, and `tooLarge` if a text takes too much time or memory.
 */
export function callThread<Name extends CallName>(
  name: Name,
  ...args: Parameters<ThreadCalls[Name]>
): Promise<ResultOf<Name>> {
  const current =
    thread ??
    new CallThread(() => {
      thread = thread === current ? undefined : thread;
    });
  thread = current;
  return current.run(name, args);
}

/**
 * Returns the bundle that scripts/build.mjs creates next to the file that contains this module; in tests, the module
 * itself.
 */
function workerFile(): string {
  const folder = dirname(__filename);
  const bundle = join(folder, 'kubernetesThread.mjs');
  return existsSync(bundle) ? bundle : join(folder, 'textWorker.js');
}
