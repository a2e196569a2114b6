/** Reacts to an AbortSignal. */
import { setMaxListeners } from 'node:events';
import { EtcdscopeError, throwIfAborted } from './errors';

/** Calls the listener when the signal fires. Returns a function that removes the listener. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (!signal) {
    return () => {};
  }
  // Hundreds of calls can share a signal for a while. Node would report this as a leak.
  setMaxListeners(0, signal);
  signal.addEventListener('abort', listener, { once: true });
  return () => signal.removeEventListener('abort', listener);
}

/**
 * Waits for work that other callers can also wait for. The signal ends the waiting (code `cancelled`), not the work.
 */
export async function withSignal<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  // If this caller has already stopped, nobody else may handle a failure of the work, which would end the process.
  work.catch(() => undefined);
  throwIfAborted(signal);
  return new Promise<T>((resolve, reject) => {
    const forget = onAbort(signal, () => reject(new EtcdscopeError('cancelled')));
    work.then(resolve, reject).finally(forget);
  });
}
