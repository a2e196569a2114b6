/**
 * A thread that runs jobs sequentially. Its code is a separate file, so that the calling thread does not load the large
 * jobs.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { WorkerThread } from '../../../base/workerThread';
import type { JobInputs, JobName, JobResults } from './jobs';

export interface JobOrder<Name extends JobName = JobName> {
  readonly name: Name;
  readonly input: JobInputs[Name];
}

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
  const files = ['snapshot.js', '../../../rebuild/internal/snapshotWorker.js'];
  return files.map(name => join(__dirname, name)).find(existsSync) ?? __filename;
}

/** Must be terminated with {@link end}, which also stops a running job. */
export class JobThread extends WorkerThread {
  constructor() {
    super(workerFile(), { workerData: threadMark, resourceLimits });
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
    const order: JobOrder<Name> = { name, input };
    return this.call(order, [...buffersIn(order)], onProgress);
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
