import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { WorkerThread } from '../../../base/workerThread';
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

/** A thread that does one task on batches of values, in their order. */
export class ValueThread<Result> extends WorkerThread {
  private readonly memory: SharedArrayBuffer;
  private sent = 0;

  constructor(file: string, order: TaskOrder<Result>) {
    const workerData: ThreadSetup = { order, memory: new SharedArrayBuffer(maxBatches * maxBatchBytes) };
    super(file, { workerData, resourceLimits });
    this.memory = workerData.memory;
  }

  /** The number of batches that it can take now. */
  get room(): number {
    return maxBatches - this.pendingCalls;
  }

  /**
   * Copies a batch before it returns. Call it only if there is {@link room}.
   * @throws EtcdscopeError `call.failed` if the thread has failed.
   */
  run(values: readonly TaskValue[]): Promise<readonly Result[]> {
    const start = (this.sent++ % maxBatches) * maxBatchBytes;
    return this.call(packValues(this.memory, start, values));
  }
}
