/** The guard of a write, and how often it is tried. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { KeyValue } from '../base/keyValue';
import type { GuardedWrite } from '../etcd/lostWrite';

/** How often a guarded write is tried. If every second attempt meets another write, one in a million writes fails. */
export const maxWriteAttempts = 20;

/** Milliseconds. */
const maxPause = 200;

/**
 * Waits for a random time, so that attempts do not keep the rhythm of a controller. The first conflict needs no pause.
 */
export async function pauseAfterConflict(attempt: number): Promise<void> {
  if (attempt > 1) {
    await sleep(Math.random() * maxPause);
  }
}

/** Returns the guard of a write that must find a key in this state; undefined stands for a key that does not exist. */
export function expectedState(
  state: KeyValue | undefined,
): Pick<GuardedWrite, 'expectedModRevision' | 'expectedValue'> {
  return {
    expectedModRevision: state?.modRevision ?? 0n,
    expectedValue: state?.isValueMissing ? undefined : state?.value,
  };
}
