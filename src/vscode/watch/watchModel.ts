import { latin1FromBytes } from '#core/base/bytes';
import type { WatchEvent } from '#core/etcd/watchKeys';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import {
  type ChangeKind,
  changeKinds,
  type EventFilter,
  type FiguresView,
  maxPins,
  rateSeconds,
} from '#protocol/watch';
import type { Mark } from '../shared/writeLists/watchRun';
import { EntryList, EntryRing, matchesFilter, noFilter, type RingLimits } from './entryRing';
import { type EventEntry, entryOfEvent, isBreak, type ListEntry } from './listEntry';
import { SeenNames } from './seenNames';

/** Events per second above which a person cannot read each of them. */
const maxReadable = 300;

export interface Pin {
  /** Identifies the pin in requests. No entry has the same id. */
  readonly id: number;
  readonly key: Uint8Array;
  readonly count: number;
  readonly latest?: EventEntry;
}

/** Far above the ids of entries. */
const firstPinId = 2 ** 52;

/**
 * The data of a watch: the newest events, those of them that are listed, pinned keys, and exact counts of all events.
 * While the watch is paused, the list does not change, but new events are still stored and counted.
 */
export class WatchModel {
  private readonly ring: EntryRing;
  private readonly rates = new EventRates();
  private readonly pinned = new Map<string, Pin>();
  private list = new EntryList();
  private matches = matchesFilter(noFilter, undefined);
  private currentFilter = noFilter;
  /** All entries at the time when the list was paused, including those that have been removed since. */
  private frozen: readonly ListEntry[] | undefined;
  private listGeneration = 0;
  private fellOut = 0;
  private kept = 0;
  private renewals = 0;
  private waiting = 0;
  private nextPinId = firstPinId;
  /** The id of the first entry after the cluster was last replaced. */
  private firstOfHistory = 0;
  readonly seenNames: SeenNames;

  constructor(
    limits: RingLimits,
    readonly etcdPrefixes: EtcdPrefixes,
    filter = noFilter,
  ) {
    this.ring = new EntryRing(limits);
    this.seenNames = new SeenNames(etcdPrefixes);
    this.setFilter(filter);
  }

  get filter(): EventFilter {
    return this.currentFilter;
  }

  get isPaused(): boolean {
    return this.frozen !== undefined;
  }

  /** Increases whenever the rows of the list are replaced. */
  get generation(): number {
    return this.listGeneration;
  }

  get first(): number {
    return this.list.first;
  }

  get end(): number {
    return this.list.end;
  }

  /** The counts of all events since the watch began. */
  get totals(): Readonly<Record<ChangeKind, number>> {
    return this.rates.totals;
  }

  /**
   * The revision of the oldest stored event, except those from before the cluster was replaced. Undefined if there is
   * none.
   */
  get oldestRevision(): bigint | undefined {
    for (let id = Math.max(this.ring.first, this.firstOfHistory); id < this.ring.next; id++) {
      const entry = this.ring.get(id);
      if (entry?.kind === 'event') {
        return entry.modRevision;
      }
    }
    return undefined;
  }

  get pins(): readonly Pin[] {
    return [...this.pinned.values()];
  }

  /**
   * Adds an event.
   * @param time The time of its arrival, in milliseconds since 1970.
   */
  addEvent(event: WatchEvent, time: number, isEarlier: boolean): void {
    const entry = entryOfEvent(event, { id: this.ring.next, time, isEarlier }, this.etcdPrefixes);
    this.rates.add(entry.change, time);
    this.kept++;
    this.renewals += Number(entry.isRenewal);
    this.seenNames.note(entry.key);
    this.notePin(entry);
    this.add(entry);
  }

  addMark(mark: Mark, time: number): void {
    this.add({ kind: 'mark', id: this.ring.next, time, mark });
    if (mark.what === 'replaced') {
      this.firstOfHistory = this.ring.next;
    }
  }

  /** Returns the listed entries with the numbers [from, end). */
  rows(from: number, end: number): readonly ListEntry[] {
    return this.list.slice(from, end);
  }

  /** Returns the entry with this id, or the latest event of the pin with this id. Undefined if it has been removed. */
  find(id: number): ListEntry | undefined {
    return (
      this.ring.get(id) ??
      this.pins.find(pin => pin.id === id || pin.latest?.id === id)?.latest ??
      findById(this.frozen ?? [], id)
    );
  }

  /** Returns the previous value of an event's key, if this event or an earlier one contains it. */
  valueBefore(entry: EventEntry): Uint8Array | undefined {
    return entry.before ?? this.ring.before(entry)?.after;
  }

  /** Returns the key of the event or pin with this id. */
  keyOf(id: number): Uint8Array | undefined {
    const entry = this.find(id);
    return entry?.kind === 'event' ? entry.key : this.pins.find(pin => pin.id === id)?.key;
  }

  setFilter(filter: EventFilter): void {
    this.currentFilter = filter;
    this.matches = matchesFilter(filter, this.etcdPrefixes);
    this.relist();
  }

  pause(): void {
    if (!this.frozen) {
      this.frozen = [...this.ring.entries()];
      this.waiting = 0;
    }
  }

  resume(): void {
    if (this.frozen) {
      this.frozen = undefined;
      this.waiting = 0;
      this.relist();
    }
  }

  /** Removes all events. Counts and pins stay. */
  clear(): void {
    this.ring.clear();
    this.frozen = this.frozen && [];
    this.fellOut = 0;
    this.kept = 0;
    this.renewals = 0;
    this.waiting = 0;
    this.relist();
  }

  isPinned(key: Uint8Array): boolean {
    return this.pinned.has(latin1FromBytes(key));
  }

  /** Pins a key. Returns false if there are too many pins. */
  pin(key: Uint8Array): boolean {
    const name = latin1FromBytes(key);
    if (this.pinned.has(name)) {
      return true;
    }
    if (this.pinned.size >= maxPins) {
      return false;
    }
    const events = [...this.ring.entries()].filter(
      (entry): entry is EventEntry => entry.kind === 'event' && latin1FromBytes(entry.key) === name,
    );
    const latest = events.at(-1);
    this.pinned.set(name, { id: this.nextPinId++, key, count: events.length, ...(latest && { latest }) });
    return true;
  }

  unpin(key: Uint8Array): void {
    this.pinned.delete(latin1FromBytes(key));
  }

  /** Returns all stored events that match the filter, oldest first. */
  *events(): IterableIterator<EventEntry> {
    for (const entry of this.frozen ?? this.ring.entries()) {
      if (entry.kind === 'event' && this.matches(entry)) {
        yield entry;
      }
    }
  }

  /** Like {@link events}, with the marks at which events can be missing. */
  eventsAndBreaks(): readonly ListEntry[] {
    return [...(this.frozen ?? this.ring.entries())].filter(entry =>
      entry.kind === 'event' ? this.matches(entry) : isBreak(entry.mark),
    );
  }

  figures(time: number): FiguresView {
    const { puts, deletes } = this.rates.recent(time);
    const rate = (puts.at(-1) ?? 0) + (deletes.at(-1) ?? 0);
    const { fellOut, waiting, kept, renewals, totals } = this;
    return {
      totals,
      rate,
      puts,
      deletes,
      kept,
      fellOut,
      renewals,
      waiting,
      isSampled: !this.isPaused && rate > maxReadable,
    };
  }

  private add(entry: ListEntry): void {
    const fallen = this.ring.push(entry);
    if (fallen?.kind === 'event') {
      this.fellOut++;
      this.kept--;
      this.renewals -= Number(fallen.isRenewal);
    }
    if (this.frozen) {
      this.waiting += entry.kind === 'event' ? 1 : 0;
      return;
    }
    if (fallen) {
      this.list.dropBefore(this.ring.first);
    }
    if (this.matches(entry)) {
      this.list.push(entry);
    }
  }

  private relist(): void {
    this.listGeneration++;
    this.list = new EntryList();
    for (const entry of this.frozen ?? this.ring.entries()) {
      if (this.matches(entry)) {
        this.list.push(entry);
      }
    }
  }

  private notePin(entry: EventEntry): void {
    if (this.pinned.size > 0) {
      const name = latin1FromBytes(entry.key);
      const pin = this.pinned.get(name);
      if (pin) {
        this.pinned.set(name, { ...pin, count: pin.count + 1, latest: entry });
      }
    }
  }
}

/** Finds an entry by its id. The ids in the list are consecutive. */
function findById(entries: readonly ListEntry[], id: number): ListEntry | undefined {
  const first = entries[0]?.id;
  return first === undefined ? undefined : entries[id - first];
}

interface Second {
  /** Seconds since 1970. */
  readonly second: number;
  puts: number;
  deletes: number;
}

/** Exact counts of the received events: in total, and per second for the last minute. */
class EventRates {
  private readonly counts = Object.fromEntries(changeKinds.map(kind => [kind, 0])) as Record<ChangeKind, number>;
  private readonly seconds: (Second | undefined)[] = new Array(rateSeconds + 1).fill(undefined);

  get totals(): Readonly<Record<ChangeKind, number>> {
    return { ...this.counts };
  }

  /**
   * Counts an event.
   * @param time Milliseconds since 1970.
   */
  add(change: ChangeKind, time: number): void {
    this.counts[change]++;
    const second = Math.floor(time / 1000);
    const slot = second % this.seconds.length;
    let bucket = this.seconds[slot];
    if (bucket?.second !== second) {
      bucket = { second, puts: 0, deletes: 0 };
      this.seconds[slot] = bucket;
    }
    if (change === 'deleted') {
      bucket.deletes++;
    } else {
      bucket.puts++;
    }
  }

  /** Returns the counts of the complete seconds before this time, oldest first. */
  recent(time: number): { readonly puts: readonly number[]; readonly deletes: readonly number[] } {
    const now = Math.floor(time / 1000);
    const buckets = Array.from({ length: rateSeconds }, (_, index) => {
      const second = now - rateSeconds + index;
      const bucket = this.seconds[second % this.seconds.length];
      return bucket?.second === second ? bucket : undefined;
    });
    return { puts: buckets.map(bucket => bucket?.puts ?? 0), deletes: buckets.map(bucket => bucket?.deletes ?? 0) };
  }
}
