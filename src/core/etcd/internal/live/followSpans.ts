/** Watches the keys of a view for as long as that keeps it current. */

import { sumOf } from '../../../base/collections';
import { EtcdscopeError, hasCode, isEtcdscopeError } from '../../../base/errors';
import type { KeyRange } from '../../../base/keyRange';
import { isFatalToConnection, type Watchable, type WatchEvent } from '../../watchKeys';

export interface WatchedKeys {
  /** Each takes one watch. */
  readonly spans: readonly KeyRange[];
  /** Gets the events of one span in their order. Returns false if the keys must be read again. */
  take(events: readonly WatchEvent[], signal: AbortSignal): boolean | Promise<boolean>;
  /**
   * True if a new read costs too much, and cannot replace the events in between. They then include the previous values,
   * and the watch continues through floods and interruptions for as long as etcd has its history.
   */
  readonly needsEveryEvent?: boolean;
}

interface FollowedSpans extends WatchedKeys {
  readonly store: Watchable;
  readonly startRevision: bigint;
  readonly signal: AbortSignal;
  /** With `needsEveryEvent`, this gets the errors that would otherwise end the watch. */
  interrupt(error: EtcdscopeError): void;
  /** Gets the time, in milliseconds since 1970, up to which a quorum has confirmed all spans. */
  confirm(time: number): void;
}

/** `refused` also stands for a compaction, for a view that must be read again, and for the caller's signal. */
export type WatchEnd = { readonly kind: 'flood' | 'refused' } | { readonly kind: 'lost'; readonly error: unknown };

/** Milliseconds between two confirmations. */
const confirmationInterval = 3000;

/** Milliseconds after which a span that was not confirmed again is no longer current. docs/reference/live-views.md promises this. */
const maxUnconfirmed = 8000;

/** Nobody can read more than this, and polling then costs less than decoding every value. */
const maxEventsPerSecond = 300;
const maxBytesPerSecond = 2 * 1024 * 1024;

/** The seconds of events that may arrive at once. */
const burstSeconds = 3;

/** If more bytes than this arrive while a confirmation is overdue, the events queue up on a narrow link. */
const minQueuedBytes = 128 * 1024;

/** Resolves when the first watch has ended, and ends the others. Never rejects. */
export async function followSpans(followed: FollowedSpans): Promise<WatchEnd> {
  const ending = new AbortController();
  const signal = AbortSignal.any([followed.signal, ending.signal]);
  const load = new WatchLoad();
  const confirmedAt = followed.spans.map(() => 0);
  let deadline: NodeJS.Timeout | undefined;
  try {
    return await new Promise<WatchEnd>(end => {
      const overdue = new EtcdscopeError('call.timeout', { milliseconds: maxUnconfirmed });
      const interrupt = (error: EtcdscopeError) =>
        followed.needsEveryEvent ? followed.interrupt(error) : end(load.explain(error));
      const expectConfirmation = (since: number) => {
        clearTimeout(deadline);
        deadline = setTimeout(() => interrupt(overdue), since + maxUnconfirmed - Date.now());
      };
      const confirm = (index: number, time: number) => {
        const before = Math.min(...confirmedAt);
        confirmedAt[index] = time;
        const oldest = Math.min(...confirmedAt);
        // The first confirmation after a long replay is already overdue.
        if (oldest > before && Date.now() - oldest < maxUnconfirmed) {
          load.confirm();
          expectConfirmation(oldest);
          followed.confirm(oldest);
        }
      };
      if (followed.spans.length > 0) {
        expectConfirmation(Date.now());
      }
      for (const [index, span] of followed.spans.entries()) {
        const own = {
          ...followed,
          signal,
          confirm: (time: number) => confirm(index, time),
          interrupt: (error: EtcdscopeError) => {
            confirmedAt[index] = 0;
            interrupt(error);
          },
        };
        followSpan(own, span, load).then(end, error => end(explainEnd(error)));
      }
      signal.addEventListener('abort', () => end({ kind: 'refused' }), { once: true });
    });
  } finally {
    ending.abort();
    clearTimeout(deadline);
  }
}

async function followSpan(
  { store, startRevision, signal, take, confirm, interrupt, needsEveryEvent = false }: FollowedSpans,
  span: KeyRange,
  load: WatchLoad,
): Promise<WatchEnd> {
  const options = { startRevision, silentMilliseconds: confirmationInterval, isBrief: true, isVerified: true, signal };
  for await (const updates of store.watch({ ...span, ...options, previous: needsEveryEvent })) {
    if (signal.aborted) {
      break;
    }
    const events: WatchEvent[] = [];
    let confirmedAt: number | undefined;
    for (const update of updates) {
      // The watch signs in again, and then finds out whether its token was the reason.
      if (update.type === 'reconnecting' && !hasCode(update.error, 'auth.tokenExpired')) {
        interrupt(update.error);
      }
      if (update.type === 'confirmed') {
        confirmedAt = update.time;
      } else if ('key' in update) {
        events.push(update);
      }
    }
    if (!needsEveryEvent && load.isTooMuch(events)) {
      return { kind: 'flood' };
    }
    if (events.length > 0 && !(await take(events, signal))) {
      break;
    }
    if (confirmedAt !== undefined && !signal.aborted) {
      confirm(confirmedAt);
    }
  }
  return { kind: 'refused' };
}

function explainEnd(error: unknown): WatchEnd {
  if (hasCode(error, 'message.tooLarge', 'revision.tooFarBack')) {
    return { kind: 'flood' };
  }
  if (!isEtcdscopeError(error) || isFatalToConnection(error)) {
    return { kind: 'lost', error };
  }
  return { kind: 'refused' };
}

/** Notices that events arrive faster than they are worth, or more slowly than they are written. */
class WatchLoad {
  /** The seconds that the events so far would take at the permitted rate, less the time that has passed. */
  private debt = 0;
  private takenAt = performance.now();
  private unconfirmedBytes = 0;

  isTooMuch(events: readonly WatchEvent[]): boolean {
    const now = performance.now();
    const bytes = sumOf(events, ({ key, value }) => key.length + (value?.length ?? 0));
    this.unconfirmedBytes += bytes;
    this.debt = Math.max(0, this.debt - (now - this.takenAt) / 1000);
    this.debt += Math.max(events.length / maxEventsPerSecond, bytes / maxBytesPerSecond);
    this.takenAt = now;
    return this.debt > burstSeconds;
  }

  confirm(): void {
    this.unconfirmedBytes = 0;
  }

  /** Returns why a watch has ended with an error. */
  explain(error: EtcdscopeError): WatchEnd {
    const isQueued = hasCode(error, 'watch.behind', 'call.timeout') && this.unconfirmedBytes > minQueuedBytes;
    return isQueued ? { kind: 'flood' } : { kind: 'lost', error };
  }
}
