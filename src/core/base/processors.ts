/** How many processors long work may use. */

import { availableParallelism } from 'node:os';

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
