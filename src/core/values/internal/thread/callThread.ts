/**
 * Calls functions of textWorker.ts in a thread. The thread starts with the first call, and ends after some time without
 * calls.
 */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { WorkerThread } from '../../../base/workerThread';
import { EditError, type EditProblem } from '../../../formats/editError';
import type { CallName, ThreadAnswer, ThreadCall, ThreadCalls } from './textWorker';

/** Maximum duration of a call in milliseconds. Reading YAML takes up to 10 s for each million characters. */
const maxDuration = 60_000;
/** Milliseconds without a call after which the thread ends. */
const idleTime = 30_000;
/** Limits the heap of the thread. A text that needs more memory ends the thread, not the extension host. */
const resourceLimits = { maxOldGenerationSizeMb: 1024 };

const tooLarge: EditProblem = { code: 'tooLarge', line: 1, column: 1, endLine: 1, endColumn: 1, path: '' };

type ResultOf<Name extends CallName> = Awaited<ReturnType<ThreadCalls[Name]>>;

let thread: WorkerThread | undefined;
let timer: NodeJS.Timeout | undefined;

/**
 * Calls a function in the thread.
 *
 * @throws {EditError} the errors of the function, and `tooLarge` if a text takes too much time or memory.
 */
export async function callThread<Name extends CallName>(
  name: Name,
  ...args: Parameters<ThreadCalls[Name]>
): Promise<ResultOf<Name>> {
  if (!thread || thread.hasEnded) {
    thread = new WorkerThread(workerFile(), { resourceLimits });
  }
  const current = thread;
  const call: ThreadCall = { name, args };
  const answering = current.call<ThreadAnswer<ResultOf<Name>>>(call);
  restartTimer();
  const answer = await answering.finally(restartTimer).catch((error: unknown) => {
    throw current.hasEnded ? new EditError([tooLarge]) : error;
  });
  if ('problems' in answer) {
    throw new EditError(answer.problems);
  }
  return answer.result;
}

/** Starts the time limit for the next answer, or for the next call if the thread is idle. */
function restartTimer(): void {
  clearTimeout(timer);
  timer = setTimeout(() => void thread?.end(), thread?.pendingCalls ? maxDuration : idleTime).unref();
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
