import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { EtcdscopeError, errorWithoutMessage } from '../../../base/errors';
import { endThreadSoon } from '../../../base/processors';
import type { TaskOrder, TaskValue } from '../../valueTask';
import { packValues, type ThreadSetup } from './packedValues';

/** The maximum `packedSize` of the values of one batch, in bytes. */
export const maxBatchBytes = 256 * 1024;
/** The caller gets the answers only between its own turns, and the thread must not run out of work before that. */
const maxBatches = 16;

/** No value is larger than a batch, and its objects are short-lived. */
const resourceLimits = { maxOldGenerationSizeMb: 256, maxYoungGenerationSizeMb: 8 };

/**
 * Returns the bundle that scripts/build.mjs creates, or the module if the code is not bundled. A lone `core.cjs` has
 * neither.
 */
export function findWorkerFile(): string | undefined {
  return ['valuesThread.mjs', 'valuesWorker.js'].map(name => join(__dirname, name)).find(existsSync);
}

interface Waiting<Result> {
  resolve(results: readonly Result[]): void;
  reject(error: unknown): void;
}

/** A thread that does one task on batches of values, in their order. */
export class ValueThread<Result> {
  private readonly memory = new SharedArrayBuffer(maxBatches * maxBatchBytes);
  private readonly worker: Worker;
  private readonly waiting: Waiting<Result>[] = [];
  private sent = 0;
  private failure: EtcdscopeError | undefined;

  constructor(file: string, order: TaskOrder<Result>) {
    const workerData: ThreadSetup = { order, memory: this.memory };
    // The options with which VS Code starts its own process must not apply to this thread.
    this.worker = new Worker(file, { workerData, resourceLimits, execArgv: [] });
    this.worker.on('message', (results: readonly Result[]) => this.waiting.shift()?.resolve(results));
    this.worker.on('error', (error: unknown) => this.fail('worker', errorWithoutMessage(error)));
    this.worker.on('exit', () => this.fail('worker ended'));
  }

  /** The number of batches that it can take now. */
  get room(): number {
    return maxBatches - this.waiting.length;
  }

  /**
   * Copies a batch before it returns. Call it only if there is {@link room}.
   * @throws EtcdscopeError `call.failed` if the thread has failed.
   */
  run(values: readonly TaskValue[]): Promise<readonly Result[]> {
    if (this.failure) {
      return Promise.reject(this.failure);
    }
    const start = (this.sent++ % maxBatches) * maxBatchBytes;
    this.worker.postMessage(packValues(this.memory, start, values));
    return new Promise((resolve, reject) => this.waiting.push({ resolve, reject }));
  }

  end(): void {
    endThreadSoon(this.worker);
  }

  private fail(reason: string, cause?: unknown): void {
    this.failure ??= new EtcdscopeError('call.failed', { reason }, { cause });
    for (const { reject } of this.waiting.splice(0)) {
      reject(this.failure);
    }
  }
}
