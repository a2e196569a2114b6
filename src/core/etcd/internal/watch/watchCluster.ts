/**
 * Watches a cluster through consecutive streams, so that the consumer receives one uninterrupted sequence of events.
 */

import { backoffPause } from '../../../base/backoff';
import { type ErrorCode, type EtcdscopeError, isEtcdscopeError } from '../../../base/errors';
import { pause } from '../../../base/timers';
import type { WatchOptions, WatchUpdate } from '../../watchKeys';
import type { Cluster } from '../cluster';
import { isLearnerRefusal } from '../translateError';
import { WatchSession, type WatchTimeouts } from './watchSession';

/** The delay before the first new attempt, in milliseconds. It doubles up to `maxDelay`. */
const firstDelay = 100;
const maxDelay = 5000;

/** Errors that a new attempt cannot solve. */
const finalCodes: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'auth.failed',
  'auth.permissionDenied',
  'auth.required',
  'call.unsupported',
  'cancelled',
  'cluster.replaced',
  'configuration.invalid',
  'connection.closed',
  'key.invalid',
  'message.notAskedFor',
  'message.tooLarge',
  'revision.compacted',
]);

/** See `EtcdStore.watch`. */
export async function* watchCluster(
  cluster: Cluster,
  options: WatchOptions,
  timeouts: WatchTimeouts,
): AsyncGenerator<readonly WatchUpdate[], void, undefined> {
  const session = new WatchSession(cluster, options, timeouts);
  const { signal } = options;
  let member = cluster.preferredMember;
  let attempt = 0;
  /** The number of consecutive members that were learners. */
  let learners = 0;
  while (!signal?.aborted) {
    let failure: EtcdscopeError;
    try {
      for await (const updates of session.follow(member)) {
        // `live` alone does not count as success: a stream can break right after it is established, every time.
        if (updates.some(({ type }) => type !== 'live')) {
          attempt = 0;
        }
        yield updates;
      }
      return;
    } catch (error) {
      if (signal?.aborted) {
        return;
      }
      if (session.canContinueImmediately(error)) {
        continue;
      }
      if (isLearnerRefusal(error) && ++learners < cluster.endpoints.length) {
        member = (member + 1) % cluster.endpoints.length;
        continue;
      }
      if (!isEtcdscopeError(error) || isFinal(error)) {
        throw error;
      }
      failure = error;
    }
    learners = 0;
    attempt++;
    member = (member + 1) % cluster.endpoints.length;
    const delayMilliseconds = backoffPause(attempt, firstDelay, maxDelay);
    yield [{ type: 'reconnecting', error: failure, attempt, delayMilliseconds }];
    await pause(delayMilliseconds, signal);
  }
}

function isFinal({ code, facts }: EtcdscopeError): boolean {
  return finalCodes.has(code) || facts.reason === 'malformedAnswer';
}
