/**
 * A thread that runs jobs sequentially. Its code is a separate file, so that the calling thread does not load the large
 * jobs.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { type ErrorCode, type ErrorFacts, EtcdscopeError } from '../../../base/errors';
import { endThreadSoon } from '../../../base/processors';
import type { JobInputs, JobName, JobResults } from './jobs';

export interface JobOrder<Name extends JobName = JobName> {
  readonly name: Name;
  readonly input: JobInputs[Name];
}

export type JobMessage =
  | { readonly kind: 'progress'; readonly share: number }
  | { readonly kind: 'done'; readonly result: unknown }
  | { readonly kind: 'failed'; readonly code: ErrorCode; readonly facts: ErrorFacts; readonly cause?: unknown };

/**
 * Limits for the thread's heap. The data that grows with a file is in typed arrays, which are not on the heap. Objects
 * on the heap are short-lived, so a small young generation is sufficient.
 */
const resourceLimits = { maxOldGenerationSizeMb: 512, maxYoungGenerationSizeMb: 4 };

/** Identifies these threads by their `workerData`. */
export const threadMark = 'etcdscope.snapshotJobs';

/**
 * Returns the bundle that scripts/build.mjs creates, or the module if the code is not bundled. A lone `core.cjs` runs
 * itself.
 */
function workerFile(): string {
  return ['snapshot.js', 'snapshotWorker.js'].map(name => join(__dirname, name)).find(existsSync) ?? __filename;
}

/** Must be terminated with {@link end}, which also stops a running job. */
export class JobThread {
  private readonly worker = new Worker(workerFile(), {
    workerData: threadMark,
    resourceLimits,
    // The options with which VS Code starts its own process must not apply to this thread.
    execArgv: [],
  });
  private settle: ((message: Exclude<JobMessage, { kind: 'progress' }>) => void) | undefined;
  private reject: ((error: unknown) => void) | undefined;
  /** The reason why the thread can run no further jobs. */
  private failure: unknown;
  private onProgress: ((share: number) => void) | undefined;

  constructor() {
    this.worker.on('message', (message: JobMessage) => {
      if (message.kind === 'progress') {
        this.onProgress?.(message.share);
      } else {
        this.settle?.(message);
      }
    });
    this.worker.on('error', (cause: unknown) => {
      this.fail(new EtcdscopeError('call.failed', { reason: 'worker' }, { cause }));
    });
    this.worker.on('exit', () => this.fail(new EtcdscopeError('call.failed', { reason: 'worker ended' })));
  }

  private fail(error: unknown): void {
    this.failure ??= error;
    this.reject?.(this.failure);
  }

  /**
   * Runs one job. Start the next one only after the promise has settled. Arrays in the input are transferred, not
   * copied; those in shared memory also remain available to the caller.
   * @throws EtcdscopeError any error of the job; `call.failed` if the thread itself fails or is terminated.
   */
  run<Name extends JobName>(
    name: Name,
    input: JobInputs[Name],
    onProgress?: (share: number) => void,
  ): Promise<JobResults[Name]> {
    return new Promise((resolve, reject) => {
      if (this.failure !== undefined) {
        reject(this.failure);
        return;
      }
      this.onProgress = onProgress;
      this.reject = reject;
      this.settle = message => {
        if (message.kind === 'done') {
          // The thread is built from the same table of jobs, so the result has the type of the requested job.
          resolve(message.result as JobResults[Name]);
        } else {
          reject(new EtcdscopeError(message.code, message.facts, { cause: message.cause }));
        }
      };
      const order: JobOrder<Name> = { name, input };
      this.worker.postMessage(order, [...buffersIn(order)]);
    });
  }

  /** For a thread that has no more jobs. */
  endSoon(): void {
    endThreadSoon(this.worker);
  }

  /** Resolves when the thread no longer reads the file. */
  async end(): Promise<void> {
    await this.worker.terminate();
  }
}

/** Returns the memory of all typed arrays in a value, to transfer it instead of copying. */
export function buffersIn(value: unknown, found = new Set<ArrayBuffer>()): Set<ArrayBuffer> {
  if (ArrayBuffer.isView(value)) {
    if (value.buffer instanceof ArrayBuffer) {
      found.add(value.buffer);
    }
  } else if (typeof value === 'object' && value !== null) {
    for (const part of Object.values(value)) {
      buffersIn(part, found);
    }
  }
  return found;
}
