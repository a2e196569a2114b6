import { setTimeout as sleep } from 'node:timers/promises';
import { isOutage } from '#core/base/errors';
import type { Connections } from '../connections/connection';

/** Milliseconds between attempts, and their number: a list can be left open for days. */
const pause = 3000;
const maxAttempts = 40;

/**
 * Fills an open list again until the cluster answers. Never connects again by itself.
 * @param attempt Shows its error itself, and returns it.
 */
export async function whileUnavailable(
  { connections, id, signal }: { connections: Pick<Connections, 'find'>; id: string; signal: AbortSignal },
  attempt: () => Promise<unknown>,
): Promise<void> {
  for (let attempts = 1; isOutage(await attempt()) && attempts < maxAttempts; attempts++) {
    // It only fails if the signal fires.
    await sleep(pause, undefined, { signal }).catch(() => undefined);
    if (signal.aborted || connections.find(id)?.state.kind !== 'connected') {
      return;
    }
  }
}
