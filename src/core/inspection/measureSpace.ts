/** Measures what takes the space of a keyspace. */

import { bytesFromText, emptyBytes, startsWithBytes } from '../base/bytes';
import { mapAtOnce } from '../base/concurrency';
import { throwUnless } from '../base/errors';
import { prefixRange } from '../base/keyRange';
import type { KeyValue, RangeRequest } from '../base/keyValue';
import type { Delimiters } from '../keyspace/delimiters';
import { delimitersFrom } from '../keyspace/delimiters';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { readerAtRevision } from '../keyspace/keyspaceReader';
import { managedFieldsBytes } from '../kubernetes/managedFieldsBytes';
import { hasEnvelope, readerInsideEnvelope } from '../kubernetes/objectEnvelope';
import type { EtcdPrefixes } from '../kubernetes/registryPath';
import { describeRegistryKey } from '../kubernetes/registryPath';
import { writeOrigin } from '../kubernetes/writeOrigin';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { isCompressedObject } from '../values/compressedStorage';
import { decodeValue } from '../values/decodeValue';
import type { Inspection, InspectionReadOptions } from './inspect';
import type { SummaryCollector, ValueSummary } from './internal/inspectSummaries';
import { inspectSummaries } from './internal/inspectSummaries';
import { SpaceTree } from './internal/spaceTree';
import type { PrefixTotals, SpaceArea, SpaceTotals } from './spaceTotals';
import { emptyTotals } from './spaceTotals';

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

export interface SpaceOptions extends InspectionReadOptions {
  /** Separates the levels of keys; `/` by default. Spaces separate several delimiters. */
  readonly delimiter?: string;
}

/** Kinds of data that often fill an etcd, whatever directories they are in. */
const spaceCauses = ['managedFields', 'events', 'helmReleases', 'policyReports', 'leases'] as const;
export type SpaceCause = (typeof spaceCauses)[number];

export interface SpaceReport extends Inspection {
  /** The whole that was read. */
  readonly root: SpaceArea;
  readonly largest: readonly RankedKey[];
  readonly mostWritten: readonly RankedKey[];
  /** The sums of the prefixes on the first levels. Empty if there are too many of them. */
  readonly prefixes: readonly PrefixTotals[];
  /** The largest of those that have no other below them. */
  readonly largestPrefixes: readonly RankedPrefix[];
  /** `managedFields` are parts of other objects, so they have no keys and writes of their own. */
  readonly causes: Readonly<Record<SpaceCause, SpaceTotals>>;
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
  readonly tree: SpaceTree;
  private readonly largest = new Ranking(maxRanked, ({ bytes }) => bytes);
  // A key that was only created says nothing.
  private readonly mostWritten = new Ranking(maxRanked, ({ writes }) => writes - 1);
  private readonly causes = Object.fromEntries(spaceCauses.map(cause => [cause, { ...emptyTotals }])) as Record<
    SpaceCause,
    { -readonly [Name in keyof SpaceTotals]: number }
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

  summarize({ value, version }: KeyValue, plaintext: Uint8Array | undefined): ValueSummary {
    // The fields of a compressed object have no sizes of their own, so each gets its share of the stored bytes.
    const share = plaintext?.length && isCompressedObject(value) ? value.length / plaintext.length : 1;
    const managedFields = plaintext ? Math.round(managedFieldsSize(plaintext) * share) : 0;
    return { numbers: [value.length, Number(version), managedFields], text: '' };
  }

  add(key: Uint8Array, { numbers }: ValueSummary): void {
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
  { signal, decrypt }: InspectionReadOptions,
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
      return managedFieldsBytes(readerInsideEnvelope(value));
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
