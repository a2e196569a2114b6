import { setTimeout as sleep } from 'node:timers/promises';
import { hasCode, throwUnless } from '../../../core/base/errors';
import type { EtcdStore } from '../../../core/etcd';

/** Milliseconds between a change and the next read, so that a key that changes constantly is not read constantly. */
const restTime = 300;

/** Milliseconds before a failed watch is retried, because a server can refuse every attempt. */
const retryTime = 1000;

/**
 * Watches one key until `signal` aborts or the connection ends.
 * @param didChange Called after a change, and whenever there may have been one: also when the watch begins.
 * @throws {EtcdscopeError} as `EtcdStore.watch`.
 */
export async function followKey(
  { store, key }: { readonly store: EtcdStore; readonly key: Uint8Array },
  signal: AbortSignal,
  didChange: () => void,
): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  signal.addEventListener('abort', () => clearTimeout(timer), { once: true });
  while (!signal.aborted) {
    try {
      for await (const updates of store.watch({ key, signal })) {
        // A watch that is live again does not report what happened before, so `live` counts as a change.
        if (updates.some(({ type }) => type === 'put' || type === 'delete' || type === 'live')) {
          timer ??= setTimeout(() => {
            timer = undefined;
            didChange();
          }, restTime);
        }
      }
    } catch (error) {
      // The next connection starts its own watches.
      if (hasCode(error, 'cluster.replaced', 'connection.closed', 'cancelled')) {
        return;
      }
      throwUnless(error, 'revision.compacted');
      await sleep(retryTime, undefined, { signal }).catch(() => undefined);
    }
  }
}
