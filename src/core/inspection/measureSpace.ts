/** Measures what takes the space of a keyspace. */

import { bytesFromText, emptyBytes, startsWithBytes } from '../base/bytes';
import { mapAtOnce } from '../base/concurrency';
import { throwUnless } from '../base/errors';
import { type KeyValue, prefixRange, type RangeRequest } from '../base/keyValue';
import type { Summary } from '../keyspace/keyCache';
import { type Delimiters, delimitersFrom, nextDelimiter } from '../keyspace/keyPattern';
import { type KeySize, type KeyspaceReader, readerAtRevision } from '../keyspace/keyspaceReader';
import { isEncryptedAtRest } from '../kubernetes/atRestLabel';
import { managedFieldsBytes } from '../kubernetes/decodeMessage';
import { decodeValue } from '../kubernetes/decodeValue';
import { writeOrigin } from '../kubernetes/describeChange';
import { describeRegistryKey, type EtcdPrefixes } from '../kubernetes/registryPath';
import { hasEnvelope, readerOfMessage } from '../kubernetes/wireFormat';
import type { Inspection, ReadOptions } from './inspect';
import { inspectSummaries, type SummaryCollector, type SummaryOptions } from './internal/inspectSummaries';

/** What keys take, and how often they were written. */
export interface Totals {
  readonly keys: number;
  /** The size of keys and values. */
  readonly bytes: number;
  /** Writes since each key was created, deletions not included. */
  readonly writes: number;
  /**
   * The size of older revisions, also of deleted keys. 0 if the source does not report it: only a snapshot file does.
   */
  readonly past: number;
}

export const nothing: Totals = { keys: 0, bytes: 0, writes: 0, past: 0 };

/** A prefix or a key, with what is below it. */
export interface Area extends Totals {
  /** Its own key, or the prefix of its keys. */
  readonly key: Uint8Array;
  readonly isPrefix: boolean;
  /** The largest and the most written areas below, by size. Empty for a key. */
  readonly parts: readonly Area[];
  /** Everything below that is not in {@link parts}. */
  readonly rest: Totals;
}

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

/** The sums of a prefix on the first levels. */
export interface PrefixTotals extends Totals {
  readonly prefix: Uint8Array;
}

type Sum = { -readonly [Name in keyof Totals]: Totals[Name] };
type Measures = Pick<Sum, 'bytes' | 'writes' | 'past'>;

interface OpenArea extends Sum {
  readonly key: Uint8Array;
  parts: Area[];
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
      this.addPart(area, { key: key.slice(), isPrefix: false, ...totals, parts: [], rest: nothing });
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
  finish(): Area {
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

  private addPart(area: OpenArea, part: Area): void {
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
    const whole = { ...nothing };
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
  return { key, ...nothing, parts: [], rest: { ...nothing }, smallest: { bytes: -1, writes: -1, past: -1 } };
}

function addTo(sum: Sum, { keys, bytes, writes, past }: Totals): void {
  sum.keys += keys;
  sum.bytes += bytes;
  sum.writes += writes;
  sum.past += past;
}

/** Keeps the parts with the most of each measure, and adds the others to the rest. */
function pruned(parts: readonly Area[], rest: Totals): Pick<Area, 'parts' | 'rest'> {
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
function withoutSmall(area: Area, whole: Totals): Area {
  const hasShare = ({ bytes, writes, past }: Totals, share: number) =>
    bytes >= whole.bytes * share || writes >= whole.writes * share || past > whole.past * share;
  const largest = new Set(hasShare(area, visibleShare) ? area.parts.slice(0, minParts) : []);
  const kept = split(area.parts, area.rest, part => largest.has(part) || hasShare(part, smallestShare));
  return { ...area, parts: kept.parts.map(part => withoutSmall(part, whole)), rest: kept.rest };
}

function split(parts: readonly Area[], rest: Totals, isKept: (part: Area) => boolean): Pick<Area, 'parts' | 'rest'> {
  const sum = { keys: rest.keys, bytes: rest.bytes, writes: rest.writes, past: rest.past };
  const kept: Area[] = [];
  for (const part of parts) {
    if (isKept(part)) {
      kept.push(part);
    } else {
      addTo(sum, part);
    }
  }
  return { parts: kept, rest: sum };
}

function smallestOf(parts: readonly Area[]): Measures {
  const nth = (values: readonly number[]) => values.toSorted((a, b) => b - a)[maxParts - 1] ?? -1;
  return {
    bytes: nth(parts.map(({ bytes }) => bytes)),
    writes: nth(parts.map(({ writes }) => writes)),
    past: nth(parts.map(({ past }) => past)),
  };
}

function countAreas(parts: readonly Area[]): number {
  return parts.reduce((sum, part) => sum + 1 + countAreas(part.parts), 0);
}

export interface RankedKey {
  readonly key: Uint8Array;
  /** The size of key and value, in bytes. */
  readonly bytes: number;
  /** Writes since the key was created. */
  readonly writes: number;
  /** The last field manager of a Kubernetes object, if it is known. */
  readonly writer?: string;
}

/** Bytes. Hundreds of longer keys would not fit into memory, and no application has any. */
const maxRankedKeyLength = 64 * 1024;

/** The keys with the highest numbers, highest first. */
class Ranking {
  private entries: RankedKey[] = [];
  private lowest = 0;

  constructor(
    private readonly maxEntries: number,
    private readonly rank: (numbers: Pick<RankedKey, 'bytes' | 'writes'>) => number,
  ) {}

  add(entry: RankedKey): void {
    const { key, bytes, writes } = entry;
    if (this.rank(entry) <= this.lowest || key.length > maxRankedKeyLength) {
      return;
    }
    // The key shares the memory of its page.
    this.entries.push({ key: key.slice(), bytes, writes });
    if (this.entries.length >= 2 * this.maxEntries) {
      this.entries = [...this.result()];
      this.lowest = this.rank(this.entries.at(-1) ?? { bytes: 0, writes: 0 });
    }
  }

  result(): readonly RankedKey[] {
    return this.entries.toSorted((a, b) => this.rank(b) - this.rank(a)).slice(0, this.maxEntries);
  }
}

export interface SpaceOptions extends SummaryOptions {
  /** Separates the levels of keys; `/` by default. Spaces separate several delimiters. */
  readonly delimiter?: string;
}

/** Kinds of data that often fill an etcd, whatever directories they are in. */
const spaceCauses = ['managedFields', 'events', 'helmReleases', 'policyReports', 'leases'] as const;
export type SpaceCause = (typeof spaceCauses)[number];

export interface SpaceReport extends Inspection {
  /** The whole that was read. */
  readonly root: Area;
  readonly largest: readonly RankedKey[];
  readonly mostWritten: readonly RankedKey[];
  /** The sums of the prefixes on the first levels. Empty if there are too many of them. */
  readonly prefixes: readonly PrefixTotals[];
  /** The largest of those that have no other below them. */
  readonly largestPrefixes: readonly RankedPrefix[];
  /** `managedFields` are parts of other objects, so they have no keys and writes of their own. */
  readonly causes: Readonly<Record<SpaceCause, Totals>>;
}

/** A prefix, with the last field manager of its first key if that is a Kubernetes object. */
export interface RankedPrefix extends PrefixTotals {
  readonly writer?: string;
}

const maxRanked = 100;
/** Keys and prefixes for which a value is read again to learn who wrote it. */
const maxWithWriter = 20;
/** Each reads a value of up to 1.5 MiB. */
const writersAtOnce = 10;

/**
 * Measures which prefixes and keys take the most space, and which are written most often. The sums are those of keys
 * and values, to the byte. etcd needs more: for older revisions, for its index of pages, and for free pages.
 * @throws EtcdscopeError as `inspect` does.
 */
export async function measureSpace(reader: KeyspaceReader, options: SpaceOptions = {}): Promise<SpaceReport> {
  // Sizes need no plaintext, which a plugin may have to decrypt.
  const { delimiter = '/', decrypt: _, ...read } = options;
  const { revision, prefixes = [emptyBytes], signal } = read;
  const sizes = revision === undefined ? reader.sizes?.({ signal }) : undefined;
  const collector = new SpaceCollector(delimitersFrom(delimiter || '/'), sizes !== undefined, reader.etcdPrefixes);
  const inspection = await inspectSummaries(reader, collector, read);
  for await (const page of sizes ?? []) {
    for (const size of page.filter(({ key }) => prefixes.some(prefix => startsWithBytes(key, prefix)))) {
      collector.tree.add(size);
    }
  }
  const { largest, mostWritten, ...rest } = collector.result();
  const at = readerAtRevision(reader, inspection.revision);
  const writerOfKey = ({ key }: RankedKey) => readFieldManager(at, { key }, options);
  const writerOfPrefix = ({ prefix }: RankedPrefix) => readFieldManager(at, prefixRange(prefix), options);
  const ranked = await Promise.all([
    withWriters(largest, writerOfKey),
    withWriters(mostWritten, writerOfKey),
    withWriters(largestPrefixes(rest.prefixes), writerOfPrefix),
  ]);
  return { ...inspection, ...rest, largest: ranked[0], mostWritten: ranked[1], largestPrefixes: ranked[2] };
}

class SpaceCollector implements SummaryCollector {
  readonly name = 'space';
  readonly tree: SpaceTree;
  private readonly largest = new Ranking(maxRanked, ({ bytes }) => bytes);
  // A key that was only created says nothing.
  private readonly mostWritten = new Ranking(maxRanked, ({ writes }) => writes - 1);
  private readonly causes = Object.fromEntries(spaceCauses.map(cause => [cause, { ...nothing }])) as Record<
    SpaceCause,
    { -readonly [Name in keyof Totals]: number }
  >;
  private directory: { readonly prefix: Uint8Array; readonly cause: SpaceCause | 'secrets' | undefined } | undefined;

  /** @param takesAnyOrder True if the tree gets the sizes of the keys from elsewhere. */
  constructor(
    delimiters: Delimiters,
    readonly takesAnyOrder: boolean,
    private readonly etcdPrefixes: EtcdPrefixes,
  ) {
    this.tree = new SpaceTree(delimiters);
  }

  summarize({ value, version }: KeyValue, plaintext: Uint8Array | undefined): Summary {
    return { numbers: [value.length, Number(version), plaintext ? managedFieldsSize(plaintext) : 0], text: '' };
  }

  add(key: Uint8Array, { numbers }: Summary): void {
    const size = { key, bytes: key.length + (numbers[0] as number), writes: numbers[1] as number, past: 0 };
    if (!this.takesAnyOrder) {
      this.tree.add(size);
    }
    this.largest.add(size);
    this.mostWritten.add(size);
    const cause = this.causeOf(key);
    if (cause) {
      const sum = this.causes[cause];
      sum.keys++;
      sum.bytes += size.bytes;
      sum.writes += size.writes;
    }
    this.causes.managedFields.bytes += numbers[2] as number;
  }

  result(): Pick<SpaceReport, 'root' | 'prefixes' | 'largest' | 'mostWritten' | 'causes'> {
    return {
      root: this.tree.finish(),
      prefixes: this.tree.totals,
      largest: this.largest.result(),
      mostWritten: this.mostWritten.result(),
      causes: this.causes,
    };
  }

  private causeOf(key: Uint8Array): SpaceCause | undefined {
    if (this.directory === undefined || !startsWithBytes(key, this.directory.prefix)) {
      this.directory = directoryOf(key, this.etcdPrefixes);
    }
    const { cause, prefix } = this.directory;
    if (cause !== 'secrets') {
      return cause;
    }
    const name = key.subarray(key.indexOf(slash, prefix.length) + 1);
    return startsWithBytes(name, helmRelease) ? 'helmReleases' : undefined;
  }
}

const slash = 0x2f;
/** The names of the Secrets in which Helm 3 stores each release (helm.sh/helm, pkg/storage). */
const helmRelease = bytesFromText('sh.helm.release.v1.');
/** The groups in which policy engines store their reports: Kyverno, and those of the Policy Working Group. */
const reportGroups = /(^|\.)(wgpolicyk8s\.io|openreports\.io|reports\.kyverno\.io)$/;

/** Returns the first two levels of a key, `/registry/events/`, and what they are known for. */
function directoryOf(
  key: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
): { readonly prefix: Uint8Array; readonly cause: SpaceCause | 'secrets' | undefined } {
  const end = key.indexOf(slash, key.indexOf(slash, 1) + 1);
  const prefix = key.slice(0, end < 1 ? key.length : end + 1);
  return { prefix, cause: classifyKey(key, etcdPrefixes) };
}

function classifyKey(key: Uint8Array, etcdPrefixes: EtcdPrefixes): SpaceCause | 'secrets' | undefined {
  const { resource, group = '', what } = describeRegistryKey(key, etcdPrefixes) ?? {};
  if (what === 'event') {
    return 'events';
  }
  if (what === 'lease') {
    return 'leases';
  }
  if (resource === 'secrets' && group === '') {
    return 'secrets';
  }
  return reportGroups.test(group) ? 'policyReports' : undefined;
}

/**
 * Returns the last known field manager of an object; undefined if it has none, or if the key or its revision is gone.
 */
async function readFieldManager(
  reader: KeyspaceReader,
  request: RangeRequest,
  { signal, decrypt }: ReadOptions,
): Promise<string | undefined> {
  const first = { ...request, limit: 1, allowsMissingValues: true };
  const { keyValues } = await reader.range(first, { signal }).catch((error: unknown) => {
    // The keys are measured already, and a compaction must not take that away.
    throwUnless(error, 'revision.compacted');
    return { keyValues: [] };
  });
  const [keyValue] = keyValues;
  const plaintext = keyValue && isEncryptedAtRest(keyValue.value) ? await decrypt?.(keyValue) : keyValue?.value;
  const after = keyValue && plaintext && decodeValue(keyValue.key, plaintext);
  const origin = after && writeOrigin({ after, isNew: true });
  return origin?.kind === 'writer' || origin?.kind === 'lastManager' ? origin.manager.name : undefined;
}

/**
 * Adds the writer to the first entries of a ranking. One at a time, because the largest values may not fit into a
 * response together.
 */
async function withWriters<Entry extends RankedKey | RankedPrefix>(
  ranked: readonly Entry[],
  findWriter: (entry: Entry) => Promise<string | undefined>,
): Promise<readonly Entry[]> {
  const writers = await mapAtOnce(ranked.slice(0, maxWithWriter), writersAtOnce, findWriter);
  return ranked.map((entry, index) => (writers[index] === undefined ? entry : { ...entry, writer: writers[index] }));
}

/** Returns the prefixes with the most bytes whose keys are on one level, such as namespaces. */
function largestPrefixes(totals: readonly PrefixTotals[]): readonly PrefixTotals[] {
  // A prefix comes after those below it, because it ends after them.
  const innermost = totals.filter(
    ({ prefix }, index) => !(index > 0 && startsWithBytes((totals[index - 1] as PrefixTotals).prefix, prefix)),
  );
  return innermost.toSorted((a, b) => b.bytes - a.bytes).slice(0, maxWithWriter);
}

const name = Buffer.from('"managedFields":[');
const quote = 0x22;
const backslash = 0x5c;
const open = 0x5b;
const close = 0x5d;
const brace = 0x7b;

/**
 * Returns the size of `metadata.managedFields` in a stored object, in bytes; 0 if it has none, or if the value is no
 * object.
 */
function managedFieldsSize(value: Uint8Array): number {
  if (hasEnvelope(value)) {
    try {
      return managedFieldsBytes(readerOfMessage(value));
    } catch {
      return 0;
    }
  }
  return value[0] === brace ? jsonSize(Buffer.from(value.buffer, value.byteOffset, value.byteLength)) : 0;
}

/** API servers write JSON without spaces, so that the name with its bracket is found as it is. */
function jsonSize(value: Buffer): number {
  const start = value.indexOf(name);
  if (start < 0) {
    return 0;
  }
  let depth = 0;
  for (let at = start + name.length - 1; at < value.length; at++) {
    const byte = value[at];
    if (byte === quote) {
      at = endOfString(value, at);
    } else if (byte === open) {
      depth++;
    } else if (byte === close && --depth === 0) {
      return at + 1 - start;
    }
  }
  return 0;
}

/** Returns the position of the quote that ends a string. */
function endOfString(value: Buffer, start: number): number {
  for (let at = start + 1; at < value.length; at++) {
    if (value[at] === backslash) {
      at++;
    } else if (value[at] === quote) {
      return at;
    }
  }
  return value.length;
}
