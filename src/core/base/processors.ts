/** How many processors long work may use, and how its threads end. */

import { availableParallelism } from 'node:os';
import type { Worker } from 'node:worker_threads';

/** It belongs to the process, as the processors do. */
let usable: number | undefined;

/** Returns how many processors long work may keep busy, including that of the calling thread. */
export function usableProcessors(): number {
  return usable ?? availableParallelism();
}

/** Sets the result of {@link usableProcessors}. Undefined stands for all of them. */
export function useProcessors(count: number | undefined): void {
  usable = count;
}

/** For an editor, which must stay responsive during long work. */
export function leaveProcessorFree(): void {
  useProcessors(Math.max(1, availableParallelism() - 1));
}

/** Milliseconds. */
const settleTime = 100;

/**
 * Ends a thread that has no more work, without keeping the process alive. Node 20.20 can abort the whole process if a
 * thread ends while V8 still optimizes its code in the background, so this leaves time for that.
 */
export function endThreadSoon(worker: Worker): void {
  worker.unref();
  setTimeout(() => void worker.terminate(), settleTime).unref();
}
