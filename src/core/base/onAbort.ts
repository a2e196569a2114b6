import { setMaxListeners } from 'node:events';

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
