/**
 * Keeps the rows of the favorites of one connection current, and finds out which of them have changed since the user
 * last opened them. Loaded with the first favorite, because it needs the Kubernetes schema.
 */

import type { AtRestValues } from '#capabilities/encryption/shared/atRestValues';
import type { ObjectDetails } from '#capabilities/keys/shared/objectDetails';
import type { Disposable } from '#core/base/disposable';
import { hasCode, isOutage } from '#core/base/errors';
import { nextKey, prefixRange } from '#core/base/keyRange';
import { pause } from '#core/base/timers';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { LiveRows } from '#core/etcd/liveRows';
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
      const { freshness } = live;
      if (freshness.kind === 'stale' && hasCode(freshness.error, 'auth.permissionDenied')) {
        row.details = undefined;
        this.showDenial(row);
      } else if (live.revision > 0n) {
        row.details = found?.cells;
        row.deletedAt = found ? undefined : (row.deletedAt ?? Date.now());
        this.compare(row, { revision: live.revision, count: live.rows.size }, found?.modRevision ?? 0n);
      }
    });
    live.follow({ spans: [{ key: row.key, rangeEnd: nextKey(row.key) }], maxWatches: Number(isWatched) });
    return live;
  }

  private followPrefix(row: PrefixNode, isWatched: boolean): Disposable {
    const ending = new AbortController();
    const writes = new PrefixWrites(this.options.store, row.prefix, isWatched, ending.signal);
    void this.pollPrefix(row, writes, ending.signal);
    return { dispose: () => ending.abort() };
  }

  /** Counts the keys of a prefix, as the tree does for each directory. Never rejects. */
  private async pollPrefix(row: PrefixNode, writes: PrefixWrites, signal: AbortSignal): Promise<void> {
    const { store, favorites, changed, logProblem } = this.options;
    let readAt = Date.now();
    while (!signal.aborted) {
      const startedAt = Date.now();
      try {
        const current = await store.range({ ...prefixRange(row.prefix), countOnly: true }, { signal });
        const seen = favorites.find(row)?.seen ?? current;
        const lastWrite = current.count === seen.count ? await writes.findAfter(seen.revision, current) : 0n;
        row.count = current.count;
        row.outdatedSince = undefined;
        readAt = startedAt;
        this.compare(row, current, lastWrite);
      } catch (error) {
        if (hasCode(error, 'auth.permissionDenied')) {
          this.showDenial(row);
        } else {
          if (row.outdatedSince === undefined && !hasCode(error, 'cancelled') && !isOutage(error)) {
            logProblem(error);
          }
          row.outdatedSince = readAt;
          changed(row);
        }
      }
      const time = Math.min(maxPause, Math.max(pollInterval, (Date.now() - startedAt) * pauseFactor));
      await pause(time, signal).catch(() => undefined);
    }
  }

  private showDenial(row: LevelNode): void {
    row.deletedAt = undefined;
    row.favorite = { isRead: false, isDenied: true, hasChanged: false };
    this.options.changed(row);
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

/** A count that takes long waits so many times as long, to spare the member, but at most so many milliseconds. */
const pauseFactor = 10;
const maxPause = 30_000;
/** To find a newer key, etcd reads all values of a prefix. In a larger prefix, only a watch finds writes. */
const maxSearchedKeys = 10_000;

/**
 * Finds out whether a key with a prefix was written after a revision. It searches once, and then watches only until the
 * first write, because a watch receives every value.
 */
class PrefixWrites {
  private lastWrite = 0n;
  /** All writes up to this revision have been searched. */
  private searchedUpTo = 0n;
  private isWatching = false;

  constructor(
    private readonly store: EtcdReader,
    private readonly prefix: Uint8Array,
    private readonly mayWatch: boolean,
    private readonly signal: AbortSignal,
  ) {}

  /** Returns the revision of a write after `revision` if there is one, and otherwise a lower one. */
  async findAfter(revision: bigint, current: SeenState): Promise<bigint> {
    if (this.lastWrite > revision || this.isWatching) {
      return this.lastWrite;
    }
    const searchesFrom = revision > this.searchedUpTo ? revision : this.searchedUpTo;
    if (current.revision > searchesFrom && current.count <= maxSearchedKeys) {
      const request = { ...prefixRange(this.prefix), minModRevision: searchesFrom + 1n, keysOnly: true, limit: 1 };
      const { keyValues } = await this.store.range(request, { signal: this.signal });
      this.lastWrite = keyValues[0]?.modRevision ?? this.lastWrite;
    }
    if (this.lastWrite <= revision) {
      this.searchedUpTo = current.revision;
      void this.watchFrom(current.revision + 1n);
    }
    return this.lastWrite;
  }

  private async watchFrom(startRevision: bigint): Promise<void> {
    if (!this.mayWatch) {
      return;
    }
    this.isWatching = true;
    try {
      for await (const updates of this.store.watch({
        ...prefixRange(this.prefix),
        startRevision,
        signal: this.signal,
      })) {
        const write = updates.findLast(update => 'modRevision' in update);
        if (write) {
          this.lastWrite = write.modRevision;
          break;
        }
      }
    } catch {
      // The next poll searches for what the watch has missed, and reports an error that lasts.
    }
    this.isWatching = false;
  }
}
