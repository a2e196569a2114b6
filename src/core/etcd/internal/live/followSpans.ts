/** Watches the keys of a view for as long as that keeps it current. */

import { sumOf } from '../../../base/collections';
import { EtcdscopeError, hasCode, isEtcdscopeError } from '../../../base/errors';
import type { KeyspaceReader } from '../../../keyspace/keyspaceReader';
import type { Span } from '../../../keyspace/spans';
import { isFatalToConnection, type Watchable, type WatchEvent } from '../../watchKeys';

export interface FollowedSpans {
  readonly reader: KeyspaceReader;
  readonly store: Watchable;
  readonly spans: readonly Span[];
  readonly startRevision: bigint;
  readonly signal: AbortSignal;
  /** Gets the events of one span in their order, or none as a sign that the member is alive. */
  take(events: readonly WatchEvent[], signal: AbortSignal): Promise<void>;
}

/** `refused` also stands for a compaction, and for the caller's signal. */
export type WatchEnd = { readonly kind: 'flood' | 'refused' } | { readonly kind: 'lost'; readonly error: unknown };

/** Milliseconds without a message after which the member is asked for one. */
const silentMilliseconds = 3000;
/**
 * Milliseconds without a message after which it is lost. A member that ignores the first question has been asked for
 * its status by then.
 */
const maxSilence = 12_000;

/** Nobody can read more than this, and polling then costs less than decoding every value. */
const maxEventsPerSecond = 300;
const maxBytesPerSecond = 2 * 1024 * 1024;
/** The seconds of events that may arrive at once. */
const burstSeconds = 3;
/** Milliseconds by which events may be late. On a narrow link, they queue up long before they are a flood. */
const maxLag = 4000;

/** Resolves when the first watch has ended, and ends the others. Never rejects. */
export async function followSpans(followed: FollowedSpans): Promise<WatchEnd> {
  const ending = new AbortController();
  const signal = AbortSignal.any([followed.signal, ending.signal]);
  const load = new WatchLoad(followed.reader, signal);
  const timers: NodeJS.Timeout[] = [];
  try {
    return await new Promise<WatchEnd>(end => {
      for (const span of followed.spans) {
        const silence = setTimeout(() => {
          end({ kind: 'lost', error: new EtcdscopeError('call.timeout', { milliseconds: maxSilence }) });
        }, maxSilence);
        timers.push(silence);
        followSpan({ ...followed, signal }, span, load, silence).then(end, error => end(explainEnd(error)));
      }
      signal.addEventListener('abort', () => end({ kind: 'refused' }), { once: true });
    });
  } finally {
    ending.abort();
    timers.forEach(clearTimeout);
  }
}

async function followSpan(
  { store, startRevision, signal, take }: FollowedSpans,
  span: Span,
  load: WatchLoad,
  silence: NodeJS.Timeout,
): Promise<WatchEnd> {
  for await (const updates of store.watch({ ...span, startRevision, silentMilliseconds, isBrief: true, signal })) {
    if (signal.aborted) {
      break;
    }
    silence.refresh();
    const events: WatchEvent[] = [];
    for (const update of updates) {
      // The watch signs in again, and then finds out whether its token was the reason.
      if (update.type === 'reconnecting' && !hasCode(update.error, 'auth.tokenExpired')) {
        return { kind: 'lost', error: update.error };
      }
      if ('key' in update) {
        events.push(update);
      }
    }
    if (load.isTooMuch(events)) {
      return { kind: 'flood' };
    }
    await take(events, signal);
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
  /** A revision that the cluster had reached at a time. An event up to it that arrives much later was waiting. */
  private mark: { readonly revision: bigint; readonly time: number } | undefined;
  /** When the next mark was requested, while its answer is missing. That waits in the same queue as the events. */
  private askedAt: number | undefined;

  constructor(
    private readonly reader: KeyspaceReader,
    private readonly signal: AbortSignal,
  ) {}

  isTooMuch(events: readonly WatchEvent[]): boolean {
    const [first] = events;
    if (!first) {
      return false;
    }
    const now = performance.now();
    const bytes = sumOf(events, ({ key, value }) => key.length + (value?.length ?? 0));
    this.debt = Math.max(0, this.debt - (now - this.takenAt) / 1000);
    this.debt += Math.max(events.length / maxEventsPerSecond, bytes / maxBytesPerSecond);
    this.takenAt = now;
    const { mark, askedAt = now } = this;
    if (now - askedAt > maxLag) {
      return true;
    }
    if (!mark || now - mark.time > maxLag) {
      if (mark && first.modRevision <= mark.revision) {
        return true;
      }
      void this.setMark(first.key);
    }
    return this.debt > burstSeconds;
  }

  private async setMark(key: Uint8Array): Promise<void> {
    if (this.askedAt !== undefined) {
      return;
    }
    this.askedAt = performance.now();
    // If the cluster does not answer, the silence of the watch shows that.
    const result = await this.reader.range({ key, countOnly: true }, { signal: this.signal }).catch(() => undefined);
    this.mark = result && { revision: result.revision, time: performance.now() };
    this.askedAt = undefined;
  }
}
