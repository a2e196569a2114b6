/**
 * Keeps a row for each of some keys current. It keeps the cells that its caller makes of each value, and never the value.
 * A repeated read fetches only the values with a new revision. History is never replayed, because that delays the writes
 * of the member.
 */

import type { Disposable } from '../base/disposable';
import { Emitter } from '../base/emitter';
import { EtcdscopeError, throwIfAborted } from '../base/errors';
import { yieldIfDue } from '../base/eventLoop';
import { type KeyValue, laterRevision, noValue } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { keyText } from '../keyspace/keyText';
import { canReadAny } from '../keyspace/readableKeyspace';
import { type ListedKeys, readKeys, type ValueBudget } from '../keyspace/readKeys';
import { isInSpans, type Span } from '../keyspace/spans';
import { walkSpans } from '../keyspace/walkValues';
import { type Freshness, LiveFollower } from './liveFollower';
import type { Watchable, WatchEvent } from './watchKeys';

export interface LiveRow<Cells> {
  /** The key in the notation of `keyText`. */
  readonly id: string;
  readonly key: Uint8Array;
  /** A key that was deleted and created again has a different one. */
  readonly createRevision: bigint;
  readonly modRevision: bigint;
  readonly cells: Cells;
}

/** A new row has no `before`, and a deleted one no `after`. */
export interface RowChange<Cells> {
  readonly id: string;
  readonly before: LiveRow<Cells> | undefined;
  readonly after: LiveRow<Cells> | undefined;
  /**
   * True for a deletion that a read has found. The key can have changed before it, so `before` need not be its last
   * state.
   */
  readonly wasMissed?: boolean;
}

export interface LiveRowsOptions<Cells> {
  readonly reader: KeyspaceReader;
  /** Absent if the keys cannot change. They are then read once. */
  readonly store?: Watchable | undefined;
  /**
   * Makes the cells of a key. They must not keep its value. That is empty, with `isValueMissing`, if it was not read.
   */
  summarize(stored: KeyValue, signal: AbortSignal): Cells | Promise<Cells>;
  /** Further keys get no row: see {@link LiveRows.isPartial}. */
  readonly maxRows: number;
  /** Limits the values that one read fetches. Without it, all are fetched. */
  readonly wantsValue?: ValueBudget | undefined;
}

/** The keys to show. */
export interface LiveScope {
  /** Disjoint, and in key order. */
  readonly spans: readonly Span[];
  /** Each span takes one watch. If there are more spans than this, they are polled. */
  readonly maxWatches?: number;
  /** All keys of the spans, if the caller has just listed them. That saves a round trip. */
  readonly listed?: ListedKeys | undefined;
}

export class LiveRows<Cells> implements Disposable {
  private readonly known = new Map<string, LiveRow<Cells>>();
  private readonly changes = new Emitter<readonly RowChange<Cells>[]>();
  private pendingChanges: RowChange<Cells>[] = [];
  private readonly follower = new LiveFollower(() => this.publish());
  private currentRevision = 0n;
  private lastReadRevision = 0n;
  private hasMoreKeys = false;

  /** Fires with the changes in their order; without any if only {@link freshness} or {@link revision} has changed. */
  readonly onDidChange = this.changes.event;

  /** Reads nothing before {@link follow}. */
  constructor(private readonly options: LiveRowsOptions<Cells>) {}

  /** By their ids, in no order. */
  get rows(): ReadonlyMap<string, LiveRow<Cells>> {
    return this.known;
  }

  get freshness(): Freshness {
    return this.follower.freshness;
  }

  /** The rows contain all changes up to this revision. It is 0n while some keys of the scope have never been read. */
  get revision(): bigint {
    return this.currentRevision;
  }

  /** The revision of the last read. Only later writes were all reported: a read finds just the last one of each key. */
  get readRevision(): bigint {
    return this.lastReadRevision;
  }

  /** When a quorum last confirmed the rows, in milliseconds since 1970; undefined until the first read has ended. */
  get confirmedAt(): number | undefined {
    return this.follower.confirmedAt;
  }

  /** True if there are more keys than `maxRows`. */
  get isPartial(): boolean {
    return this.hasMoreKeys;
  }

  /**
   * Reads the keys of a scope, and keeps their rows current. Call it again after a pause, or with a different scope.
   */
  follow(scope: LiveScope): void {
    const { spans, maxWatches = spans.length } = scope;
    let { listed } = scope;
    this.currentRevision = 0n;
    void this.follower.follow({
      store: this.options.store,
      spans,
      mayWatch: () => spans.length <= maxWatches,
      take: (events, signal) => this.takeEvents(events, signal),
      read: async signal => {
        // Only the first attempt can use the listing.
        const recent = listed;
        listed = undefined;
        await this.read(spans, recent, signal);
        this.lastReadRevision = this.currentRevision;
        return this.currentRevision;
      },
    });
  }

  /** Ends all requests and watches. The rows stay. */
  pause(): void {
    this.follower.pause();
  }

  dispose(): void {
    this.follower.dispose();
    this.changes.dispose();
  }

  private async takeEvents(events: readonly WatchEvent[], signal: AbortSignal): Promise<boolean> {
    for (const event of events) {
      const { key, value, modRevision, createRevision, version, lease = 0n } = event;
      const id = keyText(key);
      // A walk that a compaction has moved returns values that are newer than its first revision.
      const isNews = modRevision > (this.known.get(id)?.modRevision ?? 0n);
      if (isNews && event.type === 'delete') {
        this.remove(id);
      } else if (isNews) {
        await this.put({ key, value: value ?? noValue, modRevision, createRevision, version, lease }, signal);
      }
      this.currentRevision = laterRevision(this.currentRevision, modRevision);
    }
    this.publish();
    return true;
  }

  private async read(spans: readonly Span[], listed: ListedKeys | undefined, signal: AbortSignal): Promise<void> {
    const { reader, wantsValue } = this.options;
    this.hasMoreKeys = false;
    if (this.known.size === 0 && !wantsValue) {
      this.currentRevision = await this.readAllValues(spans, signal);
      return;
    }
    const changed = listed && this.known.size === 0 ? listed : await this.findChangedKeys(spans, signal);
    for await (const page of readKeys(reader, changed, { wantsValue, signal })) {
      await this.putPage(page, signal);
    }
    throwIfAborted(signal);
    this.currentRevision = changed.revision;
  }

  /** Returns the revision from which to watch: the first one, if a compaction has moved the walk to a later one. */
  private async readAllValues(spans: readonly Span[], signal: AbortSignal): Promise<bigint> {
    let revision: bigint | undefined;
    const options = { signal, sharesMemory: true, allowsMissingValues: true };
    for await (const page of walkSpans(this.options.reader, spans, options)) {
      revision ??= page.revision;
      await this.putPage(page.keyValues, signal);
      if (this.hasMoreKeys) {
        break;
      }
    }
    throwIfAborted(signal);
    this.requireReadable(spans);
    return revision ?? 0n;
  }

  /**
   * A reader omits the keys that the user may not read, which must not be taken for their deletion.
   * @throws EtcdscopeError `auth.permissionDenied` if the user can read no span, or no longer the key of a row in them.
   */
  private requireReadable(spans: readonly Span[]): void {
    const { reader } = this.options;
    const parts = reader.knownParts;
    if (!parts || spans.length === 0) {
      return;
    }
    const hasLostRow = [...this.known.values()].some(({ key }) => isInSpans(key, spans) && !isInSpans(key, parts));
    if (hasLostRow || !spans.some(span => canReadAny(reader, span))) {
      reader.awaitGrant?.(spans);
      throw new EtcdscopeError('auth.permissionDenied');
    }
  }

  /** Lists the keys without their values, and removes the rows of those that are gone. */
  private async findChangedKeys(spans: readonly Span[], signal: AbortSignal): Promise<ListedKeys> {
    const { reader, maxRows } = this.options;
    const found = new Set<string>();
    const runs: Uint8Array[][] = [];
    let run: Uint8Array[] | undefined;
    let revision: bigint | undefined;
    for await (const page of walkSpans(reader, spans, { signal, keysOnly: true })) {
      if (page.moves > 0) {
        throw new EtcdscopeError('revision.compacted', { revision });
      }
      revision = page.revision;
      for (const { key, modRevision } of page.keyValues.slice(0, maxRows - found.size)) {
        const id = keyText(key);
        found.add(id);
        if (this.known.get(id)?.modRevision === modRevision) {
          run = undefined;
        } else if (run && spans.length === 1) {
          run.push(key);
        } else {
          // Other keys can be between two spans.
          run = [key];
          runs.push(run);
        }
      }
      if (page.walked > maxRows) {
        this.hasMoreKeys = true;
        break;
      }
    }
    throwIfAborted(signal);
    this.requireReadable(spans);
    for (const id of this.known.keys()) {
      if (!found.has(id)) {
        this.remove(id, { wasMissed: true });
      }
    }
    return { runs, revision: revision ?? 0n };
  }

  private async putPage(keyValues: readonly KeyValue[], signal: AbortSignal): Promise<void> {
    for (const stored of keyValues) {
      await this.put(stored, signal);
    }
    if (this.pendingChanges.length > 0) {
      this.publish();
    }
  }

  private async put(stored: KeyValue, signal: AbortSignal): Promise<void> {
    await yieldIfDue();
    const cells = await this.options.summarize(stored, signal);
    throwIfAborted(signal);
    const id = keyText(stored.key);
    const before = this.known.get(id);
    if (!before && this.known.size >= this.options.maxRows) {
      this.hasMoreKeys = true;
      return;
    }
    const { createRevision, modRevision } = stored;
    // The key is copied, because it can be a view of the whole response.
    const after = { id, key: before?.key ?? new Uint8Array(stored.key), createRevision, modRevision, cells };
    this.known.set(id, after);
    this.pendingChanges.push({ id, before, after });
  }

  private remove(id: string, { wasMissed = false } = {}): void {
    const before = this.known.get(id);
    if (before) {
      this.known.delete(id);
      this.pendingChanges.push({ id, before, after: undefined, wasMissed });
    }
  }

  private publish(): void {
    const changes = this.pendingChanges;
    this.pendingChanges = [];
    this.changes.fire(changes);
  }
}
