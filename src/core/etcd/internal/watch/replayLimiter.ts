import { Emitter } from '../../../base/emitter';
import { EtcdscopeError, hasCode, throwIfUnexpected } from '../../../base/errors';
import type { CallOptions, RangeRequest } from '../../../base/keyValue';
import { maxPastRevisions, maxReplayedRevisions, minCostlyRevisions } from '../../../keyspace/replayLimits';
import type { MemberStatus } from '../../memberStatus';
import type { WatchOptions, WatchUpdate } from '../../watchKeys';
import type { ClusterHistory } from '../clusterHistory';
import { minSplitRevisions, splitReplay } from './splitReplay';
import { hasReliableProgress } from './watchStream';

interface ReplayedStore {
  readonly history: Pick<ClusterHistory, 'known'>;
  status(options: CallOptions): Promise<MemberStatus>;
  isBehindGrpcProxy(options: CallOptions): Promise<boolean>;
  range(request: RangeRequest, options: CallOptions): Promise<unknown>;
}

type Updates = AsyncIterable<readonly WatchUpdate[]>;

/** Milliseconds. One command can replay the same history for several ranges. */
const announcementPause = 10_000;

/** Limits what a watch that starts far back costs the cluster: it is split, announced, or refused. */
export class Replays {
  private readonly announcements = new Emitter<number>();
  private announcedAt = 0;

  readonly onWillReplay = this.announcements.event;

  constructor(
    private readonly store: ReplayedStore,
    private readonly watchWhole: (options: WatchOptions) => Updates,
  ) {}

  /** See `EtcdStore.watch`. */
  watch(options: WatchOptions): Updates {
    const { startRevision } = options;
    const newest = this.store.history.known?.revision ?? 0n;
    if (startRevision === undefined || (newest - startRevision < minSplitRevisions && !options.within)) {
      return this.watchWhole(options);
    }
    return this.replay({ ...options, startRevision });
  }

  dispose(): void {
    this.announcements.dispose();
  }

  private async *replay(options: WatchOptions & { readonly startRevision: bigint }): Updates {
    const { key, rangeEnd, startRevision, signal } = options;
    const [status, isProxied, start] = await Promise.all([
      this.store.status({ signal }).catch(error => void throwIfUnexpected(error)),
      this.store.isBehindGrpcProxy({ signal }).catch(error => void throwIfUnexpected(error)),
      this.store.range({ key, countOnly: true, revision: startRevision }, { signal }).catch(error => error),
    ]);
    if (hasCode(start, 'revision.compacted', 'revision.future', 'auth.permissionDenied')) {
      // The watch itself reports why it cannot start.
      yield* this.watchWhole(options);
      return;
    }
    // The limit also holds for a user who may not read the status.
    const newest = status?.header.revision ?? this.store.history.known?.revision ?? 0n;
    const revisions = newest - startRevision;
    if (revisions > maxReplayedRevisions) {
      throw new EtcdscopeError('revision.tooFarBack', { revision: newest - maxPastRevisions });
    }
    if (revisions >= minCostlyRevisions && !options.isBrief) {
      this.announce(Number(revisions));
    }
    const isReliable =
      status && isProxied === false && !(start instanceof Error) && hasReliableProgress(status.version);
    if (isReliable && rangeEnd && newest > startRevision) {
      yield* splitReplay(this.watchWhole, { ...options, rangeEnd }, newest);
    } else {
      yield* this.watchWhole(options);
    }
  }

  private announce(revisions: number): void {
    if (Date.now() - this.announcedAt > announcementPause) {
      this.announcedAt = Date.now();
      this.announcements.fire(revisions);
    }
  }
}
