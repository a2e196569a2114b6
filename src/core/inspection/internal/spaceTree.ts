import { startsWithBytes } from '../../base/bytes';
import type { Delimiters } from '../../keyspace/delimiters';
import { nextDelimiter } from '../../keyspace/delimiters';
import type { KeySize } from '../../keyspace/keyspaceReader';
import type { PrefixTotals, SpaceArea, SpaceTotals } from '../spaceTotals';
import { emptyTotals } from '../spaceTotals';

/** How many parts of an area are kept for each measure. */
const maxParts = 40;
/** Prefixes below which single keys are listed, whatever delimiters they have. */
const maxDepth = 8;
/** Areas in memory, some 300 bytes each. */
const maxAreas = 100_000;
/** With 8 levels and three measures, at most 24 / smallestShare areas have at least this share of everything. */
const smallestShare = 1 / 2000;
/** The share from which an area keeps its largest parts, however small they are: a user will look into it. */
const visibleShare = 1 / 200;
const minParts = 12;
/** Prefixes whose sums are kept exactly, to compare them with those of another time. */
const maxPrefixes = 5_000;
const maxPrefixDepth = 3;
/** The maximum length of a key that is kept, in bytes. A longer one counts for its prefix. */
const maxKeyLength = 1024;

type Sum = { -readonly [Name in keyof SpaceTotals]: SpaceTotals[Name] };
type Measures = Pick<Sum, 'bytes' | 'writes' | 'past'>;

interface OpenArea extends Sum {
  readonly key: Uint8Array;
  parts: SpaceArea[];
  readonly rest: Sum;
  /** Keys that are no larger, and that were not written more often, cannot be among the kept parts. */
  smallest: Measures;
}

/**
 * Adds up keys by prefix while they arrive in key order, so that only the path to the current key is open. What is
 * small is merged into the rest of its prefix, which bounds the memory for any number of keys.
 */
export class SpaceTree {
  private readonly open: OpenArea[] = [openArea(new Uint8Array(0))];
  private areas = 0;
  private readonly prefixes: PrefixTotals[] = [];
  private prefixCount = 0;

  /** @param delimiters Separate the levels; at least one. */
  constructor(private readonly delimiters: Delimiters) {}

  add({ key, bytes, writes, past, isDeleted }: KeySize): void {
    this.openPathTo(key);
    const area = this.open.at(-1) as OpenArea;
    const { smallest } = area;
    const totals = { keys: isDeleted ? 0 : 1, bytes, writes, past };
    const isSmall = bytes <= smallest.bytes && writes <= smallest.writes && past <= smallest.past;
    if (isSmall || key.length > maxKeyLength) {
      addTo(area.rest, totals);
    } else {
      // The key shares the memory of its page.
      this.addPart(area, { key: key.slice(), isPrefix: false, ...totals, parts: [], rest: emptyTotals });
    }
    addTo(area, totals);
  }

  /**
   * Returns the sums of the prefixes on the first levels in key order, for Kubernetes those of resources and
   * namespaces. Empty if there are too many. Call this after {@link finish}.
   */
  get totals(): readonly PrefixTotals[] {
    return this.prefixCount > maxPrefixes ? [] : this.prefixes;
  }

  /** Returns the whole keyspace. Nothing can be added afterwards. */
  finish(): SpaceArea {
    while (this.open.length > 1) {
      this.close();
    }
    const { key, parts, rest, keys, bytes, writes, past } = this.open[0] as OpenArea;
    const whole = { key, isPrefix: true, keys, bytes, writes, past, ...pruned(parts, rest) };
    return withoutSmall(whole, whole);
  }

  /** Closes the prefixes that the key does not have, and opens those that it has. */
  private openPathTo(key: Uint8Array): void {
    while (this.open.length > 1 && !startsWithBytes(key, (this.open.at(-1) as OpenArea).key)) {
      this.close();
    }
    while (this.open.length <= maxDepth) {
      const parent = (this.open.at(-1) as OpenArea).key.length;
      // A key that begins with the delimiter has no empty first level.
      const first = nextDelimiter(key, this.delimiters, parent);
      const next = parent === 0 && first?.start === 0 ? nextDelimiter(key, this.delimiters, first.end) : first;
      if (!next || next.start > maxKeyLength) {
        return;
      }
      this.open.push(openArea(key.slice(0, next.end)));
    }
  }

  private close(): void {
    const { key, parts, rest, keys, bytes, writes, past } = this.open.pop() as OpenArea;
    const totals = { keys, bytes, writes, past };
    const parent = this.open.at(-1) as OpenArea;
    if (this.open.length <= maxPrefixDepth && ++this.prefixCount <= maxPrefixes) {
      this.prefixes.push({ prefix: key, ...totals });
    }
    this.addPart(parent, { key, isPrefix: true, ...totals, ...pruned(parts, rest) });
    addTo(parent, totals);
  }

  private addPart(area: OpenArea, part: SpaceArea): void {
    area.parts.push(part);
    if (area.parts.length >= 4 * maxParts) {
      const kept = pruned(area.parts, area.rest);
      area.parts = [...kept.parts];
      Object.assign(area.rest, kept.rest);
      area.smallest = smallestOf(area.parts);
    }
    if (++this.areas > maxAreas) {
      this.trim();
    }
  }

  /** Merges all areas with a small share of everything so far. */
  private trim(): void {
    const whole = { ...emptyTotals };
    for (const area of this.open) {
      addTo(whole, area);
    }
    this.areas = 0;
    for (const area of this.open) {
      const trimmed = withoutSmall({ ...area, isPrefix: true }, whole);
      area.parts = [...trimmed.parts];
      Object.assign(area.rest, trimmed.rest);
      this.areas += countAreas(area.parts);
    }
  }
}

function openArea(key: Uint8Array): OpenArea {
  return { key, ...emptyTotals, parts: [], rest: { ...emptyTotals }, smallest: { bytes: -1, writes: -1, past: -1 } };
}

function addTo(sum: Sum, { keys, bytes, writes, past }: SpaceTotals): void {
  sum.keys += keys;
  sum.bytes += bytes;
  sum.writes += writes;
  sum.past += past;
}

/** Keeps the parts with the most of each measure, and adds the others to the rest. */
function pruned(parts: readonly SpaceArea[], rest: SpaceTotals): Pick<SpaceArea, 'parts' | 'rest'> {
  const bySize = parts.toSorted((a, b) => b.bytes - a.bytes);
  if (parts.length <= maxParts) {
    return { parts: bySize, rest: { ...rest } };
  }
  const kept = new Set([
    ...bySize.slice(0, maxParts),
    ...parts.toSorted((a, b) => b.writes - a.writes).slice(0, maxParts),
    ...parts.toSorted((a, b) => b.past - a.past).slice(0, maxParts),
  ]);
  return split(bySize, rest, part => kept.has(part));
}

/** Removes the areas on all levels that have a small share of the whole by each measure. */
function withoutSmall(area: SpaceArea, whole: SpaceTotals): SpaceArea {
  const hasShare = ({ bytes, writes, past }: SpaceTotals, share: number) =>
    bytes >= whole.bytes * share || writes >= whole.writes * share || past > whole.past * share;
  const largest = new Set(hasShare(area, visibleShare) ? area.parts.slice(0, minParts) : []);
  const kept = split(area.parts, area.rest, part => largest.has(part) || hasShare(part, smallestShare));
  return { ...area, parts: kept.parts.map(part => withoutSmall(part, whole)), rest: kept.rest };
}

function split(
  parts: readonly SpaceArea[],
  rest: SpaceTotals,
  isKept: (part: SpaceArea) => boolean,
): Pick<SpaceArea, 'parts' | 'rest'> {
  const sum = { keys: rest.keys, bytes: rest.bytes, writes: rest.writes, past: rest.past };
  const kept: SpaceArea[] = [];
  for (const part of parts) {
    if (isKept(part)) {
      kept.push(part);
    } else {
      addTo(sum, part);
    }
  }
  return { parts: kept, rest: sum };
}

function smallestOf(parts: readonly SpaceArea[]): Measures {
  const nth = (values: readonly number[]) => values.toSorted((a, b) => b - a)[maxParts - 1] ?? -1;
  return {
    bytes: nth(parts.map(({ bytes }) => bytes)),
    writes: nth(parts.map(({ writes }) => writes)),
    past: nth(parts.map(({ past }) => past)),
  };
}

function countAreas(parts: readonly SpaceArea[]): number {
  return parts.reduce((sum, part) => sum + 1 + countAreas(part.parts), 0);
}
