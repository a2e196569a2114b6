import { type EtcdscopeError, hasCode, isEtcdscopeError, isOutage } from '../../base/errors';
import type { CallOptions } from '../../base/keyValue';
import { pause } from '../../base/timers';

/** A write that cannot take effect twice, because the first time ends the state that it requires. */
export interface RepeatableWrite<Result> {
  send(): Promise<Result>;
  /** Returns the result of the write if it was carried out. */
  find(): Promise<Result | undefined>;
  /** Returns false for the result of a write that had no effect. Defaults to true. */
  isDone?(result: Result): boolean;
  /** True if the state that it requires can return, so that a first attempt that arrives late could take effect too. */
  readonly canRecur?: boolean;
}

export interface LostResponseOptions extends CallOptions {
  /** How long to wait for a cluster that cannot be reached, in milliseconds. The last attempt can take longer. */
  readonly patience: number;
}

const pauseMilliseconds = 250;
/** How often to send the write, if each response is lost. */
const maxSends = 3;

/**
 * Sends a write. If its response is lost, for example because the connection broke, reads back whether it was carried
 * out, and sends it again if it was not, unless it `canRecur`.
 * @throws the error of the lost response, with fact `outcome: 'unknown'`, if the cluster does not respond in time, or
 * if it no longer knows what happened.
 */
export async function sendOnce<Result>(
  { send, find, isDone = () => true, canRecur }: RepeatableWrite<Result>,
  { patience, signal }: LostResponseOptions,
): Promise<Result> {
  try {
    return await send();
  } catch (lost) {
    if (!isLost(lost)) {
      throw lost;
    }
    let sends = 1;
    for (let end = performance.now() + patience; ; await pause(pauseMilliseconds, signal)) {
      try {
        const found = await find();
        if (found !== undefined) {
          return found;
        }
        if (canRecur) {
          break;
        }
        const result = await send();
        // The first one can arrive late, and is then the reason why the second has no effect.
        return isDone(result) ? result : ((await find()) ?? result);
      } catch (error) {
        // The first had no effect, and the second was refused.
        if (hasCode(error, 'lease.notFound', 'cluster.noSpace', 'cluster.replaced')) {
          throw error;
        }
        if (isLost(error) && ++sends <= maxSends) {
          end = performance.now() + patience;
        } else if (!canRetry(error) || signal?.aborted || performance.now() > end) {
          throw lost;
        }
      }
    }
    throw lost;
  }
}

/** Returns true if it is unknown whether a write was carried out. False if the caller ended the call. */
export function isLost(error: unknown): error is EtcdscopeError {
  return (
    isEtcdscopeError(error) &&
    error.facts.outcome === 'unknown' &&
    !hasCode(error, 'cancelled', 'connection.closed', 'cluster.replaced')
  );
}

/** Proxies and load balancers respond themselves while no member is available. */
function canRetry(error: unknown): boolean {
  return isOutage(error) || hasCode(error, 'connection.notEtcd', 'cluster.tooManyRequests');
}
