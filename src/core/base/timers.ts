/** Pauses, timeouts and deadlines. */
import { onAbort } from './abortSignals';
import { EtcdscopeError, hasCode, throwIfAborted } from './errors';
import type { CallOptions } from './keyValue';

/** Resolves after the given time, or as soon as the signal fires. */
export function pause(milliseconds: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise(resolve => {
    const end = () => {
      clearTimeout(timer);
      forget();
      resolve();
    };
    const timer = setTimeout(end, milliseconds);
    const forget = onAbort(signal, end);
    if (signal?.aborted) {
      end();
    }
  });
}

/** The options of a call to one member, which always has a timeout. */
export interface MemberCallOptions extends CallOptions {
  /** The time limit for the whole call, including the connection setup. After it, `call.timeout` is thrown. */
  readonly timeoutMilliseconds: number;
  /** Milliseconds that it can take in addition, as long as its connection delivers data. */
  readonly transferMilliseconds?: number;
}

/**
 * Waits for the work until its deadline. Then aborts its signal, without waiting for the work to end.
 *
 * @throws {EtcdscopeError} `call.timeout` with facts `endpoint` and `milliseconds`; `cancelled` after the caller's
 * signal fires; whatever the work throws.
 */
export function withinDeadline<Result>(
  endpoint: string,
  { timeoutMilliseconds, signal }: MemberCallOptions,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  throwIfAborted(signal);
  const ending = new AbortController();
  return new Promise<Result>((resolve, reject) => {
    const end = (error: EtcdscopeError) => {
      reject(error);
      ending.abort();
    };
    const timeout = () => new EtcdscopeError('call.timeout', { endpoint, milliseconds: timeoutMilliseconds });
    const timer = setTimeout(() => end(timeout()), timeoutMilliseconds);
    const forget = onAbort(signal, () => end(new EtcdscopeError('cancelled', { endpoint })));
    const finish = () => {
      clearTimeout(timer);
      forget();
    };
    work(ending.signal)
      .then(resolve, (error: unknown) => {
        // The signal only stops the work. The reason, timeout or cancellation, is known only here.
        reject(hasCode(error, 'cancelled') && !signal?.aborted ? timeout() : error);
      })
      .finally(finish);
  });
}

/** Resolves after the given time. Does not prevent the process from exiting. */
export function sleep(milliseconds: number): Promise<undefined> {
  return new Promise(resolve => setTimeout(() => resolve(undefined), milliseconds).unref());
}
