import { keyQuery } from '#capabilities/search/shared/keyQuery';
import { equalBytes } from '#core/base/bytes';
import { keyText } from '#core/keyspace/keyText';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import type { EventFilter } from '#protocol/watch';
import { nameOfKey } from '../shared/writeLists/rowNames';
import { type EventEntry, isBreak, type ListEntry } from './listEntry';

export interface RingLimits {
  /** The maximum number of entries. */
  readonly entries: number;
  /** The maximum size of all values in the entries, in bytes. */
  readonly bytes: number;
}

/**
 * The newest entries of a watch, in order. If there are too many, the oldest are removed. If only their values are too
 * large, the oldest entries stay, but lose their values.
 */
export class EntryRing {
  private readonly slots: (ListEntry | undefined)[];
  private firstId = 0;
  private nextId = 0;
  /** The id of the first entry that still has its values. */
  private firstWithValues = 0;
  private bytes = 0;

  constructor(private readonly limits: RingLimits) {
    this.slots = new Array(limits.entries).fill(undefined);
  }

  /** The id that the next entry must have. */
  get next(): number {
    return this.nextId;
  }

  get first(): number {
    return this.firstId;
  }

  get(id: number): ListEntry | undefined {
    return id >= this.firstId && id < this.nextId ? this.slots[id % this.limits.entries] : undefined;
  }

  /**
   * Returns the previous event of the same key. Undefined if it was removed, or if a gap in the history may hide a
   * later one.
   */
  before({ id: end, key }: EventEntry): EventEntry | undefined {
    // Neighboring keys often differ only in their last byte, so it is compared first.
    const last = key.at(-1);
    for (let id = Math.min(end, this.nextId) - 1; id >= this.firstId; id--) {
      const entry = this.get(id);
      if (entry?.kind === 'mark' ? isBreak(entry.mark) : !entry) {
        return undefined;
      }
      if (entry?.kind === 'event' && entry.key.at(-1) === last && equalBytes(entry.key, key)) {
        return entry;
      }
    }
    return undefined;
  }

  /** Adds an entry, and returns the one that was removed to make room for it, if any. */
  push(entry: ListEntry): ListEntry | undefined {
    const fallen = this.nextId - this.firstId === this.limits.entries ? this.get(this.firstId) : undefined;
    if (fallen) {
      this.firstId++;
      if (this.firstWithValues < this.firstId) {
        this.firstWithValues = this.firstId;
        this.bytes -= bytesOf(fallen);
      }
    }
    this.slots[this.nextId % this.limits.entries] = entry;
    this.nextId++;
    this.bytes += bytesOf(entry);
    this.dropValues();
    return fallen;
  }

  /** Removes all entries. The ids continue. */
  clear(): void {
    this.slots.fill(undefined);
    this.firstId = this.nextId;
    this.firstWithValues = this.nextId;
    this.bytes = 0;
  }

  *entries(): IterableIterator<ListEntry> {
    for (let id = this.firstId; id < this.nextId; id++) {
      const entry = this.get(id);
      if (entry) {
        yield entry;
      }
    }
  }

  private dropValues(): void {
    while (this.bytes > this.limits.bytes && this.firstWithValues < this.nextId) {
      const entry = this.get(this.firstWithValues++);
      if (entry?.kind === 'event') {
        this.bytes -= bytesOf(entry);
        // Changed in place, because lists share the same entry.
        entry.before = undefined;
        entry.after = undefined;
        entry.hasDroppedValues = true;
      }
    }
  }
}

function bytesOf(entry: ListEntry): number {
  return entry.kind === 'event' ? (entry.before?.length ?? 0) + (entry.after?.length ?? 0) : 0;
}

/** The maximum number of removed entries that still occupy the array. */
const maxGone = 1000;

/**
 * The entries that a panel lists, oldest first. Each entry keeps its number until it is removed, so that a panel can
 * stay at its position while the list grows.
 */
export class EntryList {
  private readonly entries: ListEntry[] = [];
  /** The number of removed entries at the beginning of the array. The array is only truncated from time to time. */
  private gone = 0;
  private base = 0;

  /** The number of the oldest entry. */
  get first(): number {
    return this.base + this.gone;
  }

  /** The number after that of the newest entry. */
  get end(): number {
    return this.base + this.entries.length;
  }

  push(entry: ListEntry): void {
    this.entries.push(entry);
  }

  /** Removes all entries with a lower id. */
  dropBefore(id: number): void {
    while (this.gone < this.entries.length && (this.entries[this.gone]?.id ?? id) < id) {
      this.gone++;
    }
    if (this.gone >= maxGone) {
      this.entries.splice(0, this.gone);
      this.base += this.gone;
      this.gone = 0;
    }
  }

  /** Returns the existing entries with the numbers [from, end). */
  slice(from: number, end: number): readonly ListEntry[] {
    return this.entries.slice(Math.max(from, this.first) - this.base, Math.max(0, end - this.base));
  }
}

export const noFilter: EventFilter = { text: '', change: 'all', hasRenewals: false };

/** The maximum number of bytes of a key that a filter searches. */
const maxSearched = 4096;

/** Returns a function that tests entries. Marks always match, because they show what is missing from the list. */
export function matchesFilter(
  { text, change, resource, namespace, hasRenewals }: EventFilter,
  etcdPrefixes: EtcdPrefixes,
): (entry: ListEntry) => boolean {
  const wanted = text.toLowerCase();
  const query = keyQuery(text, etcdPrefixes);
  const hasText =
    query.isForKubectl || query.hasWildcard
      ? query.matches
      : (key: Uint8Array) => keyText(key).toLowerCase().includes(wanted);
  return entry => {
    if (entry.kind === 'mark') {
      return true;
    }
    if (entry.isRenewal && !hasRenewals) {
      return false;
    }
    const isChange = change === 'all' || change === entry.change || (change === 'put' && entry.change !== 'deleted');
    if (!isChange) {
      return false;
    }
    const name = resource === undefined && namespace === undefined ? undefined : nameOfKey(entry.key, etcdPrefixes);
    return (
      (resource === undefined || name?.resource === resource) &&
      (namespace === undefined || name?.namespace === namespace) &&
      (wanted === '' || hasText(entry.key.subarray(0, maxSearched)))
    );
  };
}
