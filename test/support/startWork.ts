import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { WorkName, WorkOptions } from './interruptedWork';
import { endWithThisProcess } from './processes';

export interface StartedWork {
  /** What the work says about itself. */
  readonly said: string;
  /** Ends the process as `kill -9` does, and waits for that. */
  kill(): Promise<void>;
}

/**
 * Starts a process with a task of the extension, and returns when it is in the middle of it, see interruptedWork.ts.
 */
export async function startWork(
  work: WorkName,
  options: WorkOptions,
  environment: NodeJS.ProcessEnv = {},
): Promise<StartedWork> {
  const child: ChildProcess = spawn(
    process.execPath,
    [join(__dirname, 'interruptedWork.js'), work, JSON.stringify(options)],
    { env: { ...process.env, ELECTRON_RUN_AS_NODE: '1', ...environment }, stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const forget = endWithThisProcess(child.pid);
  const exited = once(child, 'exit').then(forget);
  const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream });
  const [line] = await Promise.race([once(lines, 'line'), exited.then(() => [])]);
  if (line === undefined) {
    throw new Error(`${work} ended before it was in the middle`);
  }
  return {
    said: String(line).slice('ready '.length),
    kill: async () => {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
