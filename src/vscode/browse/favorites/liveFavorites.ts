/**
 * Keeps the rows of the favorites of one connection current, and finds out which of them have changed since the user
 * last opened them. Loaded with the first favorite, because it needs the Kubernetes schema.
 */

import type { AtRestValues } from '#capabilities/encryption/shared/atRestValues';
import type { ObjectDetails } from '#capabilities/keys/shared/objectDetails';
import type { Disposable } from '#core/base/disposable';
import { hasCode, isOutage } from '#core/base/errors';
import { nextKey, prefixRange } from '#core/base/keyRange';
import { laterRevision } from '#core/base/keyValue';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { type Freshness, LiveFollower } from '#core/etcd/liveFollower';
import { LiveRows } from '#core/etcd/liveRows';
import { isFatalToConnection } from '#core/etcd/watchKeys';
import type { ConnectionTree } from '../connectionTree';
import { pollInterval } from '../live/levelPoller';
import { readKeyDetails } from '../live/liveLevel';
import type { KeyNode, LevelNode, PrefixNode } from '../treeNode';
import type { Favorites, SeenState } from './favorites';

export interface LiveFavoritesOptions {
  readonly store: EtcdReader;
  readonly favorites: Favorites;
  readonly atRest?: Pick<AtRestValues, 'open'> | undefined;
  /** Returns false if no value may be read. */
  showsRowDetails(): boolean;
  /** Called with a row that may look different now. */
  changed(row: LevelNode): void;
  logProblem(error: unknown): void;
}

/** Each watch is a stream, and the levels of the tree need theirs too. Further favorites are polled. */
const maxWatches = 12;
/** A count costs the member more than a poll of a few keys. */
const countingPace = { minPause: pollInterval, factor: 10, maxRetryPause: pollInterval };
/** To find a newer key, etcd reads all values of a prefix. In a larger prefix, only a watch finds writes. */
const maxSearchedKeys = 10_000;

export class LiveFavorites {
  private readonly followers = new Map<LevelNode, Disposable>();

  constructor(
    private readonly tree: ConnectionTree,
    private readonly options: LiveFavoritesOptions,
  ) {}

  /** Follows these rows, and no others. */
  follow(rows: readonly LevelNode[]): void {
    for (const [row, follower] of this.followers) {
      if (!rows.includes(row)) {
        follower.dispose();
        this.followers.delete(row);
      }
    }
    for (const row of rows.filter(each => !this.followers.has(each))) {
      const isWatched = this.followers.size < maxWatches && this.options.showsRowDetails();
      this.followers.set(row, row.kind === 'key' ? this.followKey(row, isWatched) : this.followPrefix(row, isWatched));
    }
  }

  private followKey(row: KeyNode, isWatched: boolean): Disposable {
    const { store, atRest, showsRowDetails } = this.options;
    const live = new LiveRows<ObjectDetails | undefined>({
      reader: this.tree.reader,
      store,
      maxRows: 1,
      summarize: (stored, signal) => readKeyDetails(this.tree, stored, atRest, { signal }),
      wantsValue: showsRowDetails,
    });
    live.onDidChange(() => {
      const [found] = live.rows.values();
      if (this.showFreshness(row, live.freshness) && live.revision > 0n) {
        row.details = found?.cells;
        row.deletedAt = found ? undefined : (row.deletedAt ?? Date.now());
        this.compare(row, { revision: live.revision, count: live.rows.size }, found?.modRevision ?? 0n);
      }
    });
    live.follow({ spans: [{ key: row.key, rangeEnd: nextKey(row.key) }], maxWatches: Number(isWatched) });
    return live;
  }

  /** Counts the keys of a prefix, and watches them only until the first write, because a watch receives every value. */
  private followPrefix(row: PrefixNode, isWatched: boolean): Disposable {
    const { store, favorites, changed } = this.options;
    const range = prefixRange(row.prefix);
    let lastWrite = 0n;
    /** All writes up to this revision have been searched. */
    let searchedUpTo = 0n;
    const follower = new LiveFollower(freshness => {
      if (this.showFreshness(row, freshness)) {
        changed(row);
      }
    });
    void follower.follow({
      store,
      spans: [range],
      pace: countingPace,
      mayWatch: () => isWatched && !row.favorite?.hasChanged,
      take: events => {
        lastWrite = events.at(-1)?.modRevision ?? lastWrite;
        return false;
      },
      read: async signal => {
        const current = await store.range({ ...range, countOnly: true }, { signal });
        const seen = favorites.find(row)?.seen ?? current;
        const since = laterRevision(seen.revision, searchedUpTo);
        const seemsUnchanged = current.count === seen.count && lastWrite <= seen.revision;
        if (seemsUnchanged && current.revision > since && current.count <= maxSearchedKeys) {
          const request = { ...range, minModRevision: since + 1n, keysOnly: true, limit: 1 };
          lastWrite = (await store.range(request, { signal })).keyValues[0]?.modRevision ?? lastWrite;
          searchedUpTo = lastWrite > seen.revision ? searchedUpTo : current.revision;
        }
        row.count = current.count;
        this.compare(row, current, lastWrite);
        return current.revision;
      },
    });
    return follower;
  }

  /** Marks a row that is not current, with the reason. Returns true if it is current. */
  private showFreshness(row: LevelNode, freshness: Freshness): boolean {
    if (freshness.kind !== 'stale') {
      row.outdatedSince = undefined;
      return true;
    }
    const { error, readAt = row.outdatedSince ?? Date.now() } = freshness;
    if (hasCode(error, 'auth.permissionDenied')) {
      row.deletedAt = undefined;
      row.favorite = { isRead: false, isDenied: true, hasChanged: false };
      if (row.kind === 'key') {
        row.details = undefined;
      }
    } else {
      if (row.outdatedSince === undefined && !isOutage(error) && !isFatalToConnection(error)) {
        this.options.logProblem(error);
      }
      row.outdatedSince = readAt;
    }
    this.options.changed(row);
    return false;
  }

  /** @param lastWrite The revision of a write to the favorite that is known; 0n if none is. */
  private compare(row: LevelNode, current: SeenState, lastWrite: bigint): void {
    const { favorites, changed, logProblem } = this.options;
    const seen = favorites.find(row)?.seen;
    if (!seen) {
      favorites.setSeen(row, current).catch(logProblem);
    }
    // The user can have opened it after this state was read.
    const hasOtherKeys = seen !== undefined && current.count !== seen.count && current.revision >= seen.revision;
    row.favorite = { isRead: true, hasChanged: hasOtherKeys || lastWrite > (seen ?? current).revision };
    changed(row);
  }
}
