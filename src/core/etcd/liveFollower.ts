/**
 * Keeps a view of some keys current, as client-go's informer does: it reads them at a revision, and then watches from
 * there. It owns the retries, and alone decides whether the view is live.
 *
 * Whatever ends the watch has the same remedy: the keys are read again. While the watch keeps ending, this becomes
 * polling.
 */

import { backoffPause } from '../base/backoff';
import type { Disposable } from '../base/disposable';
import { isOutage, throwIfAborted } from '../base/errors';
import { pause } from '../base/timers';
import { followSpans, type WatchedKeys } from './internal/live/followSpans';
import { isFatalToConnection, type Watchable } from './watchKeys';

/** Why keys are not watched: the server refuses it, they are written too often, or they would need too many watches. */
export type PollReason = 'refused' | 'flood' | 'tooManyRanges';

/** How current a view is. `readAt` is when it was last known to be current, in milliseconds since 1970. */
export type Freshness =
  /** The first read has not ended, or still lacks its confirmation. */
  | { readonly kind: 'reading' }
  /** The keys are those of a file or of an earlier revision. */
  | { readonly kind: 'fixed' }
  /** A quorum has confirmed within the last eight seconds that no change is missing. */
  | { readonly kind: 'live' }
  | { readonly kind: 'polled'; readonly readAt: number; readonly reason: PollReason }
  /** Without an error, the view is paused. Without a time, the first read has not ended. */
  | { readonly kind: 'stale'; readonly readAt: number | undefined; readonly error?: unknown };

export interface FollowedKeys extends WatchedKeys {
  /** Absent if the keys cannot change. They are then read once. */
  readonly store: Watchable | undefined;
  /** Brings the view up to date with linearizable reads. Returns the revision up to which it has all changes. */
  read(signal: AbortSignal): Promise<bigint>;
  /** Is asked after each read. While it returns false, the keys are polled. */
  mayWatch?(): boolean;
  /** Replaces the milliseconds between two polls, and the most that a refused read waits. */
  readonly pace?: { readonly minPause: number; readonly factor: number; readonly maxRetryPause: number };
}

/** A poll that takes long waits `factor` times as long, to spare the member and the link. */
const usualPace = { minPause: 2000, factor: 5, maxRetryPause: 60_000 };
const maxPollPause = 60_000;
/** Milliseconds before a read that has failed is repeated. They stay short if the cluster did not get the request. */
const minRetryPause = 500;
const maxOutagePause = 4000;
/** A watch that has lasted this many milliseconds is started again at once. Otherwise, the time without one doubles. */
const steadyWatchTime = 30_000;
/** Milliseconds for which a watch must work before keys that were polled are called live again. */
const minTrialTime = 1000;
/** After so many watches in a row that have lost their connection, the keys are polled between the attempts. */
const maxLostWatches = 3;

interface Watching {
  /** How many watches in a row have ended early. */
  failures: number;
  /** When the next one may start, in milliseconds since 1970. */
  dueAt: number;
  /** Undefined if the next one is expected to work. */
  reason: PollReason | undefined;
}

export class LiveFollower implements Disposable {
  private run: AbortController | undefined;
  private readAt: number | undefined;
  private state: Freshness = { kind: 'reading' };

  /** @param changed Called whenever {@link freshness} is set, which includes each poll and each failed attempt. */
  constructor(private readonly changed: (freshness: Freshness) => void) {}

  get freshness(): Freshness {
    return this.state;
  }

  /** When a quorum last confirmed the view, in milliseconds since 1970; undefined until the first read has ended. */
  get confirmedAt(): number | undefined {
    return this.readAt;
  }

  /**
   * Follows these keys instead of any earlier ones. Resolves when that has ended: by a pause, after the only read of
   * fixed keys, or by an error that is fatal to the connection. Never rejects, because an error becomes the freshness.
   */
  async follow(keys: FollowedKeys): Promise<void> {
    this.run?.abort();
    this.run = new AbortController();
    const { signal } = this.run;
    const { store, pace = usualPace } = keys;
    const watching: Watching = { failures: 0, dueAt: 0, reason: undefined };
    let failures = { outages: 0, refusals: 0 };
    while (!signal.aborted) {
      try {
        const startedAt = Date.now();
        const revision = await keys.read(signal);
        throwIfAborted(signal);
        this.readAt = startedAt;
        failures = { outages: 0, refusals: 0 };
        if (!store) {
          this.publish({ kind: 'fixed' });
          return;
        }
        const obstacle = Date.now() < watching.dueAt ? watching.reason : undefined;
        const reason = keys.mayWatch?.() === false ? 'tooManyRanges' : obstacle;
        if (reason === undefined) {
          await this.watch({ ...keys, store }, revision, watching, signal);
          await pause(minRetryPause, signal);
        } else {
          this.publish({ kind: 'polled', readAt: startedAt, reason });
          await pause(Math.min(maxPollPause, Math.max(pace.minPause, (Date.now() - startedAt) * pace.factor)), signal);
        }
      } catch (error) {
        if (signal.aborted) {
          return;
        }
        this.publish({ kind: 'stale', readAt: this.readAt, error });
        if (!store || isFatalToConnection(error)) {
          return;
        }
        const retryPause = isOutage(error)
          ? backoffPause(++failures.outages, minRetryPause, maxOutagePause)
          : backoffPause(++failures.refusals, minRetryPause, pace.maxRetryPause);
        await pause(retryPause, signal);
      }
    }
  }

  /** Ends all requests and watches, until the next call of {@link follow}. */
  pause(): void {
    const isFollowing = this.run !== undefined;
    this.dispose();
    if (isFollowing && this.state.kind !== 'fixed') {
      this.publish({ kind: 'stale', readAt: this.readAt });
    }
  }

  dispose(): void {
    this.run?.abort();
    this.run = undefined;
  }

  /** Returns when the watch has ended, with the time of the next one in `watching`. @throws if the cluster is lost. */
  private async watch(
    keys: WatchedKeys & { readonly store: Watchable },
    revision: bigint,
    watching: Watching,
    signal: AbortSignal,
  ): Promise<void> {
    const startedAt = Date.now();
    if (watching.reason !== undefined) {
      this.publish({ kind: 'polled', readAt: this.readAt ?? startedAt, reason: watching.reason });
    } else {
      // A read that cannot be repeated cheaply can have taken minutes, so it proves nothing about the present.
      this.publish({ kind: keys.needsEveryEvent ? 'reading' : 'live' });
    }
    const end = await followSpans({
      ...keys,
      startRevision: revision + 1n,
      signal,
      interrupt: error => this.publish({ kind: 'stale', readAt: this.readAt, error }),
      confirm: time => {
        this.readAt = Math.max(time, this.readAt ?? 0);
        if (this.state.kind === 'polled' && time - startedAt < minTrialTime) {
          this.publish({ ...this.state, readAt: this.readAt });
        } else if (this.state.kind !== 'live') {
          this.publish({ kind: 'live' });
        }
      },
    });
    throwIfAborted(signal);
    watching.failures = Date.now() - startedAt >= steadyWatchTime ? 1 : watching.failures + 1;
    watching.dueAt = Date.now() + backoffPause(watching.failures - 1, usualPace.minPause, maxPollPause);
    if (end.kind === 'lost') {
      // A proxy can pass on reads, and break every stream.
      watching.reason = watching.failures > maxLostWatches ? 'refused' : undefined;
      throw end.error;
    }
    watching.reason = end.kind;
    this.publish({ kind: 'polled', readAt: this.readAt ?? startedAt, reason: watching.reason });
  }

  private publish(freshness: Freshness): void {
    this.state = freshness;
    this.changed(freshness);
  }
}
