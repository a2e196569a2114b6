import type { Worker } from 'node:worker_threads';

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
