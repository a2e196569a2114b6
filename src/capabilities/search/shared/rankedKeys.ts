import { yieldIfDue } from '#core/base/eventLoop';
import { prefixRange } from '#core/base/keyRange';
import type { CachedPage } from '#core/keyspace/cachedPage';
import type { KeyCache } from '#core/keyspace/keyCache';
import { clipPageToSpan } from '#core/keyspace/readCached';
import { describeRegistryKey, type EtcdPrefixes } from '#core/kubernetes/registryPath';
import { type KeyMatch, type KeyQuery, keyQuery } from './keyQuery';

/** The maximum number of keys that are listed for a query. To find others, users enter a longer query. */
export const maxRankedKeys = 1000;

/** The keys that match what a user has typed, the best first. */
export class RankedKeys {
  readonly query: KeyQuery;
  /**
   * The matches by rank, best first. Events are last, because each object has many Events whose names begin with its
   * own.
   */
  private readonly groups: Record<KeyMatch | 'event', Uint8Array[]> = { name: [], kind: [], text: [], event: [] };
  /** The number of keys that were unpacked and compared with the query. */
  compared = 0;

  constructor(
    private readonly text: string,
    private readonly etcdPrefixes: EtcdPrefixes,
  ) {
    this.query = keyQuery(text, this.etcdPrefixes);
  }

  /** The best matches: at most {@link maxRankedKeys}. */
  get keys(): readonly Uint8Array[] {
    return Object.values(this.groups).flat().slice(0, maxRankedKeys);
  }

  get hasMore(): boolean {
    return Object.values(this.groups).reduce((sum, group) => sum + group.length, 0) > maxRankedKeys;
  }

  /**
   * True if the search can stop. A query for a kind continues after many text matches, because objects of that kind can
   * still follow.
   */
  get isFull(): boolean {
    return this.isFilled('kind') || (this.isFilled('text') && !this.query.isForKubectl);
  }

  /** Searches the next page in key order. */
  add(page: CachedPage): void {
    const hasEvents = describeRegistryKey(page.directory, this.etcdPrefixes)?.what === 'event';
    const onlyKinds = this.isFilled('text') || (hasEvents && this.isFilled('event'));
    for (const key of page.keysWith(this.query.cluesIn(page.directory, onlyKinds))) {
      this.compared++;
      const group = this.chooseGroup(key);
      if (group && !this.isFilled(group)) {
        this.groups[group].push(key);
      }
    }
  }

  private chooseGroup(key: Uint8Array): KeyMatch | 'event' | undefined {
    const match = this.query.matchOf(key);
    const object = match === 'text' ? describeRegistryKey(key, this.etcdPrefixes) : undefined;
    if (object?.what === 'event') {
      return 'event';
    }
    return object?.name === this.text && !this.query.isForKubectl ? 'name' : match;
  }

  /**
   * Searches the cached keys below a prefix, regardless of their age, without a request.
   * @returns When the oldest of them was read, in milliseconds since 1970; undefined if none is cached.
   */
  async addCached(kept: KeyCache, prefix: Uint8Array, signal?: AbortSignal): Promise<number | undefined> {
    const span = prefixRange(prefix);
    let oldest: number | undefined;
    for (const { page, readAt } of kept.pagesIn(span)) {
      this.add(clipPageToSpan(page, span));
      oldest = Math.min(readAt, oldest ?? readAt);
      await yieldIfDue();
      if (this.isFull || signal?.aborted) {
        break;
      }
    }
    return oldest;
  }

  private isFilled(group: KeyMatch | 'event'): boolean {
    return this.groups[group].length > maxRankedKeys;
  }
}
