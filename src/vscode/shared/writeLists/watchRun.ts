import type { Disposable } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { KeyRange } from '#core/base/keyRange';
import type { EtcdReader } from '#core/etcd/etcdReader';
import type { HistoryMark } from '#core/etcd/historyMark';
import { revisionAfterGap, type WatchGap, watchAcrossGaps } from '#core/etcd/watchGaps';
import type { WatchEvent, WatchUpdate } from '#core/etcd/watchKeys';
import { minCostlyRevisions } from '#core/keyspace/replayLimits';

/**
 * The start of a watch: the current revision, a given revision, the oldest available revision, or the revision after
 * one that an earlier window or connection has reached. That revision is only valid for the same history.
 */
export type WatchStart =
  | { readonly from: 'now' }
  /** An `isEstimate` may be compacted. The watch then starts at the oldest available revision, and marks the gap. */
  | { readonly from: 'revision'; readonly revision: bigint; readonly isEstimate?: boolean }
  | { readonly from: 'oldest' }
  /** With `omitsEvents`, the earlier window has listed events up to the revision that are too far back to replay. */
  | { readonly from: 'last'; readonly revision: bigint; readonly history: HistoryMark; readonly omitsEvents?: boolean };

export type RunState =
  | { readonly kind: 'starting' }
  /** The watch is complete up to this revision. */
  | { readonly kind: 'live'; readonly revision: bigint; readonly endpoint: string }
  | { readonly kind: 'reconnecting'; readonly error: EtcdscopeError; readonly since: number }
  /** `compactRevision` is set if the watch ended because the next revision was compacted. */
  | { readonly kind: 'ended'; readonly error?: unknown; readonly compactRevision?: bigint };

/** The part of a store that a watch requires. */
export type WatchSource = Pick<EtcdReader, 'watch' | 'continues' | 'range' | 'status'> & {
  readonly history: Pick<EtcdReader['history'], 'known'>;
};

/** What happened between two events. */
export type Mark =
  | { readonly what: 'began'; readonly revision: bigint; readonly endpoint: string }
  /** The events after the revision are replayed. With `omitsEvents`, the earlier window has also listed older ones. */
  | { readonly what: 'reloaded'; readonly revision: bigint; readonly omitsEvents: boolean }
  | { readonly what: 'reconnected'; readonly milliseconds: number; readonly endpoint: string }
  /** These revisions were compacted before they could be read, so their events are unknown. */
  | { readonly what: 'gap'; readonly from: bigint; readonly to: bigint }
  /** The cluster was restored from a backup or replaced by a different one. Its revisions start over, with a gap before them. */
  | { readonly what: 'replaced' }
  | { readonly what: 'ended' };

/** Receives the events and the marks of a watch. Times are in milliseconds since 1970. */
export interface EventSink {
  /** @param isEarlier True if the event was replayed or held up, so that `time` is only that of its arrival. */
  addEvent(event: WatchEvent, time: number, isEarlier: boolean): void;
  addMark(mark: Mark, time: number): void;
  /** The revision of the oldest event that a later window should list again. */
  readonly oldestRevision?: bigint | undefined;
}

export interface WatchRunOptions {
  readonly range: KeyRange;
  readonly model: EventSink;
  /** Returns the store to watch. Connects first if necessary. */
  readonly open: () => Promise<WatchSource>;
  /** Milliseconds since 1970. */
  readonly clock: () => number;
}

/**
 * The first revision of any store. If it was compacted, the server's error contains the compaction revision, and so the
 * oldest available one.
 */
const firstRevision = 1n;
/**
 * Milliseconds. If a cluster is replaced a second time within this period, the watch ends. See `ConnectionSession`,
 * which connects again.
 */
const minReplacementInterval = 5000;
/**
 * Milliseconds. A quiet watch asks for progress after 5 s, so a longer silence than this is a stalled link or a machine
 * that slept.
 */
const maxSilence = 8000;
/** Milliseconds within which the events arrive that were held up. */
const catchUpTime = 1000;
/** The maximum number of new attempts if the oldest revision is compacted before the watch starts. */
const maxMoves = 5;

/** One watch over its whole lifetime. Each start adds to the same model, and marks gaps and interruptions. */
export class WatchRun implements Disposable {
  private readonly changes = new Emitter<void>();
  private controller: AbortController | undefined;
  private current: RunState = { kind: 'starting' };
  private asked: WatchStart = { from: 'now' };
  private source: WatchSource | undefined;
  /** All events up to this revision are in the model, or are marked as missing. */
  private lastRevision: bigint | undefined;
  /** Events up to this revision happened before the watch began, or while it was interrupted. */
  private earlierUntil = 0n;
  /** When the member last confirmed that the watch is current; undefined if it does not do so regularly. */
  private heardAt: number | undefined;
  /** Events that arrive before this time were held up by a link that stalled without breaking. */
  private lateUntil = 0;
  private brokenSince: number | undefined;
  private replacedAt = Number.NEGATIVE_INFINITY;
  /**
   * The mark for a new stream. It is added with the first response, because a server opens a stream before it checks
   * whether it can serve the watch.
   */
  private opening: Mark | undefined;

  /** Fires when events have arrived or the state has changed. */
  readonly onDidChange = this.changes.event;

  constructor(private readonly options: WatchRunOptions) {}

  get state(): RunState {
    return this.current;
  }

  /** The start for a new connection, so that no event is missing. */
  get next(): WatchStart {
    const { asked, lastRevision: revision, source } = this;
    const history = source?.history.known;
    return revision === undefined || !history ? asked : { from: 'last', revision, history };
  }

  /**
   * The start for a later window, which replays the stored events. Nobody is asked before that, so it goes back only as
   * far as is cheap for the cluster.
   */
  get afterReload(): WatchStart {
    const { next } = this;
    const first = this.options.model.oldestRevision;
    if (next.from !== 'last' || first === undefined) {
      return next;
    }
    const limit = next.history.revision - minCostlyRevisions;
    if (first > limit) {
      return { ...next, revision: first - 1n };
    }
    // A watch that lags behind must not skip events that it has not listed yet.
    return { ...next, revision: next.revision < limit ? next.revision : limit, omitsEvents: true };
  }

  /** Stops the current watch and starts a new one. Never throws; resolves when this watch has ended for any reason. */
  async start(start: WatchStart): Promise<void> {
    this.stop();
    this.asked = start;
    const controller = new AbortController();
    this.controller = controller;
    this.brokenSince = undefined;
    this.heardAt = undefined;
    this.opening = undefined;
    this.set({ kind: 'starting' });
    try {
      await this.follow(start, controller.signal);
    } catch (error) {
      if (controller.signal.aborted) {
        return;
      }
      if (hasCode(error, 'cluster.replaced') && this.beginHistory()) {
        await this.start({ from: 'now' });
      } else {
        this.end(error);
      }
    }
  }

  /**
   * Continues where the watch ended. If that revision was compacted, continues at the oldest available one and marks
   * the gap.
   */
  continue(): Promise<void> {
    const { current, lastRevision } = this;
    if (lastRevision === undefined) {
      return this.start(this.asked);
    }
    const isEstimate = current.kind === 'ended' && current.compactRevision !== undefined;
    return this.start({ from: 'revision', revision: lastRevision + 1n, isEstimate });
  }

  /**
   * Resumes a watch that ended because its connection was closed, for example to apply a changed configuration. The
   * connection can lead to a different cluster now, which is marked like a replaced one.
   */
  async resume(): Promise<void> {
    if (this.current.kind === 'ended' && hasCode(this.current.error, 'connection.closed')) {
      await this.start(this.next);
    }
  }

  /** Stops the watch and all of its requests. */
  stop(): void {
    this.controller?.abort();
    this.controller = undefined;
  }

  dispose(): void {
    this.stop();
    this.changes.dispose();
  }

  private async follow(start: WatchStart, signal: AbortSignal): Promise<void> {
    const source = await this.options.open();
    if (start.from === 'last' && !(await source.continues(start.history, this.options.range, { signal }))) {
      throw new EtcdscopeError('cluster.replaced');
    }
    this.source = source;
    let startRevision = firstRevisionOf(start);
    for (let moves = 0; ; moves++) {
      this.lastRevision ??= startRevision === undefined ? undefined : startRevision - 1n;
      try {
        const { range } = this.options;
        const request = { ...range, previous: 'recent' as const, isVerified: true, signal, startRevision };
        for await (const updates of watchAcrossGaps(source, request)) {
          if (signal.aborted) {
            return;
          }
          this.take(updates, start);
        }
        return;
      } catch (error) {
        const resumed = revisionAfterGap(error);
        // Only the user can decide whether a later revision is of use in place of the one that was asked for.
        const isChosen = start.from === 'revision' && !start.isEstimate && this.lastRevision === start.revision - 1n;
        if (isChosen || resumed === undefined || moves >= maxMoves || signal.aborted) {
          throw error;
        }
        this.markGap({ type: 'gap', from: (this.lastRevision ?? 0n) + 1n, to: resumed - 1n });
        startRevision = resumed;
      }
    }
  }

  /**
   * Resets the revisions, because the cluster has a new history. Returns false if the cluster was already replaced a
   * moment ago.
   */
  private beginHistory(): boolean {
    const now = this.options.clock();
    const isFirst = now - this.replacedAt > minReplacementInterval;
    this.replacedAt = now;
    this.lastRevision = undefined;
    this.earlierUntil = 0n;
    this.asked = { from: 'now' };
    this.options.model.addMark({ what: 'replaced' }, now);
    return isFirst;
  }

  private take(updates: readonly (WatchUpdate | WatchGap)[], start: WatchStart): void {
    const now = this.options.clock();
    const { model } = this.options;
    if (now - (this.heardAt ?? now) > maxSilence) {
      this.lateUntil = now + catchUpTime;
    }
    for (const update of updates) {
      this.heardAt = update.type === 'reconnecting' || (update.type === 'progress' && update.isBusy) ? undefined : now;
      switch (update.type) {
        case 'live':
          this.becomeLive(update, start, now);
          break;
        case 'progress':
          this.markOpening(now);
          this.lastRevision = update.revision;
          break;
        case 'gap':
          this.markGap(update);
          break;
        case 'confirmed':
          this.markOpening(now);
          break;
        case 'reconnecting':
          this.brokenSince ??= now;
          this.current = { kind: 'reconnecting', error: update.error, since: this.brokenSince };
          break;
        default:
          this.markOpening(now);
          model.addEvent(update, now, update.modRevision <= this.earlierUntil || now < this.lateUntil);
          this.lastRevision = update.modRevision;
      }
    }
    this.showRevision();
    this.changes.fire();
  }

  private becomeLive(
    { revision, endpoint }: { readonly revision: bigint; readonly endpoint: string },
    start: WatchStart,
    now: number,
  ): void {
    if (this.brokenSince !== undefined) {
      this.opening = { what: 'reconnected', milliseconds: now - this.brokenSince, endpoint };
      this.brokenSince = undefined;
      this.earlierUntil = revision;
    } else {
      const from = (start.from === 'now' ? revision : (this.lastRevision ?? revision)) + 1n;
      this.earlierUntil = start.from === 'now' ? this.earlierUntil : revision;
      this.opening = { what: 'began', revision: from, endpoint };
    }
    this.lastRevision ??= revision;
    this.current = { kind: 'live', revision, endpoint };
  }

  private markOpening(now: number): void {
    if (this.opening) {
      this.options.model.addMark(this.opening, now);
      this.opening = undefined;
    }
  }

  private showRevision(): void {
    const { current, lastRevision } = this;
    if (current.kind === 'live' && lastRevision !== undefined && lastRevision > current.revision) {
      this.current = { ...current, revision: lastRevision };
    }
  }

  private markGap({ from, to, isOnlyDeletions }: WatchGap): void {
    // The mark of a reconnection would say that no events were missed.
    this.opening = undefined;
    this.brokenSince = undefined;
    this.options.model.addMark({ what: 'gap', from, to }, this.options.clock());
    this.lastRevision = isOnlyDeletions ? from - 1n : to;
  }

  private end(error: unknown): void {
    this.options.model.addMark({ what: 'ended' }, this.options.clock());
    const compactRevision = compactRevisionOf(error);
    this.set({ kind: 'ended', error, ...(compactRevision !== undefined && { compactRevision }) });
  }

  private set(state: RunState): void {
    this.current = state;
    this.changes.fire();
  }
}

/** Returns the first revision to watch. Undefined for the next one that will be created. */
function firstRevisionOf(start: WatchStart): bigint | undefined {
  switch (start.from) {
    case 'now':
      return undefined;
    case 'oldest':
      return firstRevision;
    case 'revision':
      return start.revision;
    case 'last':
      return start.revision + 1n;
  }
}

function compactRevisionOf(error: unknown): bigint | undefined {
  const revision = hasCode(error, 'revision.compacted') ? error.facts.compactRevision : undefined;
  return typeof revision === 'bigint' ? revision : undefined;
}
