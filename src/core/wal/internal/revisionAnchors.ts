/**
 * Finds revisions in a log whose start is unknown. Requests do not contain the revision that they get, but a
 * transaction of the Kubernetes API server names the one of the object's last write. That proves which entry had it.
 */

import { bytesFromText } from '../../base/bytes';
import { firstNotBefore } from '../../base/collections';
import { KeyTable } from '../../snapshot/internal/keyIndex/keyTable';
import type { RevisionAnchor } from './anchoredReplay';
import type { EntryRange } from './entryRequests';
import { guardOf } from './guardOfTransaction';
import { type LoggedCompare, type LoggedOperation, type LoggedRequest, type Span, spanEquals } from './loggedRequest';
import type { KeyBytes } from './replayedKeys';

/** A key from before the log, as its first transaction describes it. */
export interface NamedKey {
  readonly source: KeyBytes;
  readonly key: Span;
  /** 0 if unknown. */
  readonly revision: number;
  readonly version: number;
}

export interface FoundAnchors {
  /** Oldest first. */
  readonly anchors: readonly RevisionAnchor[];
  /** The revision before the first entry, as far as it can be counted. */
  readonly startRevision: number;
  /** Sorted by revision. */
  readonly namedKeys: readonly NamedKey[];
  /** Returns true if the log contains a key. */
  readonly hasKey: (source: KeyBytes, key: Span) => boolean;
}

/** What the log has shown of a key. */
interface KeyState {
  readonly key: number;
  exists: boolean;
  /** The newest revision that a transaction named. */
  named: number;
  /** The place of the entry with the last write plus 1; 0 if there is none. */
  written: number;
  /** The revision that the database has, 0 for none. */
  stored: number;
  isStoredDeletion: boolean;
}

/**
 * The number of requests without a revision at the beginning of the log up to which the revision before it is found.
 * Only then is known which of the named revisions are older.
 */
const maxUncounted = 10_000;

const compactionKey = bytesFromText('compact_rev_key');

export class AnchorFinder {
  private readonly table = new KeyTable(1024, 64 * 1024);
  private readonly states: KeyState[] = [];
  /** For each entry, the revision that was named for it; 0 for none. */
  private readonly revisions: Float64Array;
  /** For each entry, the number of requests up to it that can have made a revision, and of those that probably did. */
  private readonly possibleAt: Uint32Array;
  private readonly probableAt: Uint32Array;
  private readonly before: { readonly key: number; readonly revision: number; readonly version: number }[] = [];
  private possible = 0;
  private probable = 0;
  /** No fewer revisions than this were made before the log. */
  private lowest = 0;

  constructor(private readonly range: EntryRange) {
    const entries = Math.max(0, range.last - range.first + 1);
    this.revisions = new Float64Array(entries);
    this.possibleAt = new Uint32Array(entries);
    this.probableAt = new Uint32Array(entries);
  }

  apply(entry: number, request: LoggedRequest, source: KeyBytes): void {
    switch (request.kind) {
      case 'put':
      case 'delete':
        this.possible++;
        this.write(entry, [request], source);
        break;
      case 'transaction': {
        this.possible++;
        const guard = guardOf(request, source.bytes);
        // The result of other transactions is unknown.
        if (guard && this.hasSucceeded(guard, source)) {
          this.write(entry, request.success, source);
        }
        break;
      }
      case 'revoke':
        this.possible++;
        break;
    }
    const place = entry - this.range.first;
    this.possibleAt[place] = this.possible;
    this.probableAt[place] = this.probable;
  }

  /**
   * Compares with a row of a database that ends with the last applied entry. Call {@link endDatabase} after the last
   * row.
   */
  store(source: KeyBytes, key: Span, revision: number, isDeletion: boolean): void {
    if (revision > this.lowest) {
      const state = this.stateOf(source, key);
      state.stored = revision;
      state.isStoredDeletion = isDeletion;
    }
  }

  endDatabase(revision: number): void {
    if (this.revisions.length === 0) {
      this.lowest = revision;
      return;
    }
    for (const { stored, isStoredDeletion, written, exists } of this.states) {
      if (stored > 0 && written > 0 && isStoredDeletion !== exists) {
        this.revisions[written - 1] = stored;
      }
    }
    const last = this.revisions.length - 1;
    this.revisions[last] = revision;
    this.possibleAt[last] = this.possible;
    this.probableAt[last] = this.probable;
  }

  finish(): FoundAnchors {
    const places = this.consistentPlaces();
    const [first] = places;
    const startRevision = Math.max(
      1,
      first === undefined ? this.lowest : (this.revisions[first] as number) - (this.probableAt[first] as number),
    );
    const anchors = places.map(place => ({
      entry: this.range.first + place,
      revision: this.revisions[place] as number,
    }));
    const { bytes, starts } = this.table;
    const source = { bytes, view: new DataView(bytes.buffer) };
    const namedKeys = this.before
      .filter(({ revision }) => revision <= startRevision)
      .sort((a, b) => a.revision - b.revision)
      .map(({ key, ...numbers }) => ({
        ...numbers,
        source,
        key: { start: starts[key] as number, end: starts[key + 1] as number },
      }));
    const hasKey = (other: KeyBytes, span: Span) => this.table.find(other, span.start, span.end) >= 0;
    return { anchors, startRevision, namedKeys, hasKey };
  }

  private stateOf(source: KeyBytes, { start, end }: Span): KeyState {
    const key = this.table.numberOf(source, start, end);
    this.states[key] ??= { key, exists: false, named: -1, written: 0, stored: 0, isStoredDeletion: false };
    return this.states[key];
  }

  /**
   * Returns the outcome of a transaction that compares one revision. The API server names the revision that it has read
   * last, so a new one is that of the last write, and a repeated one is outdated.
   */
  private hasSucceeded({ key, target, number }: LoggedCompare, source: KeyBytes): boolean {
    const named = Number(number);
    const isNew = this.table.count;
    const state = this.stateOf(source, key);
    const isFirst = this.table.count > isNew;
    if (target !== 'mod') {
      if (isFirst && named > 0) {
        state.named = named;
        // All API servers but one fail to write this key. Of others, a version does not say whether they exist.
        if (spanEquals(source.bytes, key, compactionKey)) {
          state.exists = true;
          this.before.push({ key: state.key, revision: 0, version: named + 1 });
        }
        return false;
      }
      const isNewer = named > state.named;
      state.named = Math.max(state.named, named);
      return isNewer;
    }
    if (named === 0) {
      return !state.exists;
    }
    this.lowest = Math.max(this.lowest, named - this.possible);
    if (named <= state.named || !(state.exists || isFirst)) {
      return false;
    }
    if (named <= this.lowest + maxUncounted) {
      this.before.push({ key: state.key, revision: named, version: 0 });
    }
    if (state.written > 0 && named > this.lowest) {
      this.revisions[state.written - 1] = named;
    }
    state.named = named;
    return true;
  }

  private write(entry: number, operations: readonly LoggedOperation[], source: KeyBytes): void {
    const changes = operations.filter(({ kind }) => kind === 'put' || kind === 'delete');
    this.probable += changes.length > 0 ? 1 : 0;
    for (const change of changes) {
      if (change.kind === 'put' || (change.kind === 'delete' && change.rangeEnd.start === change.rangeEnd.end)) {
        const known = this.table.count;
        const state = this.stateOf(source, change.key);
        if (change.kind === 'delete' && this.table.count > known) {
          // etcdctl names no revision. Most probably the key existed: nobody should miss that it was deleted.
          this.before.push({ key: state.key, revision: 0, version: 0 });
        }
        state.exists = change.kind === 'put';
        state.written = entry - this.range.first + 1;
      }
    }
  }
  /**
   * Returns the places of the longest series of revisions that can all be right: between two of them, there are no more
   * revisions than requests.
   */
  private consistentPlaces(): readonly number[] {
    const { revisions, possibleAt } = this;
    /** For each length, the last place of the series that leaves the most room for others. */
    const ends: number[] = [];
    const previous = new Int32Array(revisions.length);
    const offsetOf = (place = 0) => (revisions[place] as number) - (possibleAt[place] as number);
    for (let place = 0; place < revisions.length; place++) {
      if (revisions[place] !== 0) {
        const offset = offsetOf(place);
        const continuesLongest = ends.length === 0 || offsetOf(ends.at(-1)) >= offset;
        const length = continuesLongest
          ? ends.length
          : firstNotBefore(index => offsetOf(ends[index]) >= offset, ends.length);
        previous[place] = length > 0 ? (ends[length - 1] as number) : -1;
        ends[length] = place;
      }
    }
    const series: number[] = [];
    for (let place = ends.at(-1) ?? -1; place >= 0; place = previous[place] as number) {
      series.push(place);
    }
    return series.reverse();
  }
}
