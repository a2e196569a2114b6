/** Small reads: one key, a count, a page. And a key as a record. */

import { bytesFromText, compareBytes, emptyBytes, equalBytes, textFromBytes } from '../base/bytes';
import { isRecord } from '../base/collections';
import { type ErrorCode, EtcdscopeError, throwUnless } from '../base/errors';
import { type CallOptions, type KeyValue, prefixRange } from '../base/keyValue';
import { type Delimiters, delimitersFrom, nextDelimiter } from './keyPattern';
import type { CountedSpan, KeyspaceReader, KeyWriter } from './keyspaceReader';
import { keyText } from './keyText';

export interface ReadAtOptions extends CallOptions {
  /** The revision to read at. Defaults to the current revision. */
  readonly revision?: bigint;
}

/**
 * Returns the exact number of keys that begin with `prefix`. An empty prefix counts all keys.
 * @throws whatever the reader throws, including `revision.compacted`.
 */
export async function countKeys(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  options: ReadAtOptions = {},
): Promise<number> {
  const { revision, signal } = options;
  const result = await reader.range({ ...prefixRange(prefix), countOnly: true, revision }, { signal });
  return result.count;
}

/** Returns the revision at which a reader reads. @throws whatever the reader throws. */
export async function currentRevision(reader: KeyspaceReader, { signal }: CallOptions = {}): Promise<bigint> {
  return (await reader.range({ ...prefixRange(emptyBytes), countOnly: true }, { signal })).revision;
}

export interface KeySample {
  /** The first keys below the prefix, in key order. */
  readonly keys: readonly Uint8Array[];
  /** The `mod_revision` of each of the {@link keys}, in the same order. */
  readonly modRevisions: readonly bigint[];
  /** Their values, if they were requested. */
  readonly values?: readonly Uint8Array[];
  /** The number of all keys below the prefix, at the same revision as the sample. */
  readonly count: number;
  readonly revision: bigint;
}

/**
 * Returns the first `max` keys that begin with `prefix`, and the number of all such keys. Both come from one response
 * at one revision, so that they are consistent in a confirmation.
 * @throws EtcdscopeError whatever the reader throws, including `revision.compacted`.
 */
export async function sampleKeys(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  max: number,
  options: ReadAtOptions & { readonly withValues?: boolean } = {},
): Promise<KeySample> {
  const { revision, signal, withValues = false } = options;
  const limit = Math.max(1, Math.floor(max));
  const result = await reader.range({ ...prefixRange(prefix), limit, keysOnly: !withValues, revision }, { signal });
  return {
    keys: result.keyValues.map(({ key }) => key),
    modRevisions: result.keyValues.map(({ modRevision }) => modRevision),
    ...(withValues && { values: result.keyValues.map(({ value }) => value) }),
    count: result.count,
    revision: revision ?? result.revision,
  };
}

/**
 * Deletes all keys below a prefix, unless a key was created or changed since the sample that the user confirmed.
 *
 * The revision of the sample detects such changes, except after a restore from a backup, when revisions repeat. A
 * connection recognizes most restores (`cluster.replaced`), but not if the same backup is restored again and its
 * history is as long as before, or if the same script has set up the cluster again. Therefore the keys, and the values
 * if it has them, are compared with the sample as well.
 *
 * @throws {EtcdscopeError} `key.conflict` if there was such a change: nothing was deleted. Also whatever the reader and
 * the writer throw.
 */
export async function deleteSampled(
  { reader, writer }: { readonly reader: KeyspaceReader; readonly writer: KeyWriter },
  prefix: Uint8Array,
  sample: KeySample,
): Promise<{ readonly revision: bigint; readonly deleted: number }> {
  await checkSample(reader, prefix, sample);
  return writer.deleteRange(prefixRange(prefix), { unchangedSince: sample.revision, count: sample.count });
}

/**
 * Compares the first keys below a prefix with an earlier sample of them.
 * @throws {EtcdscopeError} `key.conflict` if there are new or changed ones, and whatever the reader throws.
 */
export async function checkSample(
  reader: KeyspaceReader,
  prefix: Uint8Array,
  sample: KeySample,
  options: ReadAtOptions = {},
): Promise<void> {
  const withValues = sample.values !== undefined;
  if (hasNewKeys(sample, await sampleKeys(reader, prefix, sample.keys.length, { ...options, withValues }))) {
    throw new EtcdscopeError('key.conflict');
  }
}

/**
 * Returns true if the later sample of a prefix has keys or values that the earlier one did not have, as far as the
 * samples cover them. Keys that were deleted in between do not count.
 */
export function hasNewKeys(earlier: KeySample, later: KeySample): boolean {
  if (later.count > earlier.count) {
    return true;
  }
  const last = earlier.keys.at(-1);
  const isComplete = earlier.keys.length === earlier.count;
  return later.keys.some((key, index) => {
    const isCovered = isComplete || (last !== undefined && compareBytes(key, last) <= 0);
    const before = earlier.keys.findIndex(known => equalBytes(known, key));
    const value = later.values?.[index];
    const former = earlier.values?.[before];
    const isOther = value !== undefined && former !== undefined && !equalBytes(value, former);
    return isCovered && (before < 0 || earlier.modRevisions[before] !== later.modRevisions[index] || isOther);
  });
}

export interface ReadKeyOptions extends CallOptions {
  /** Defaults to the current revision. */
  readonly revision?: bigint;
  readonly keysOnly?: boolean;
}

/**
 * Returns a key, or undefined if it does not exist.
 * @throws EtcdscopeError whatever the reader throws.
 */
export async function readKey(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  { signal, ...request }: ReadKeyOptions = {},
): Promise<KeyValue | undefined> {
  const { keyValues } = await reader.range({ key, ...request }, { signal });
  return keyValues[0];
}

const goneCodes: readonly ErrorCode[] = ['revision.compacted', 'log.valueMissing'];

/**
 * Returns a key at an earlier revision, or `compacted` if that revision was compacted, or if its value is not in a
 * write-ahead log.
 * @throws EtcdscopeError whatever else the reader throws.
 */
export async function readPast(
  reader: Pick<KeyspaceReader, 'range'>,
  key: Uint8Array,
  options: ReadKeyOptions & { readonly revision: bigint },
): Promise<KeyValue | undefined | 'compacted'> {
  try {
    return await readKey(reader, key, options);
  } catch (error) {
    throwUnless(error, ...goneCodes);
    return 'compacted';
  }
}

/** A key at a revision. */
export type PastKey = Pick<KeyValue, 'key'> & { readonly revision: bigint };

/**
 * Returns several keys, each at its own revision, or `compacted`, as {@link readPast} does. Reads them in one request,
 * unless one of them is compacted.
 * @param keys At most as many as `KeyspaceReader.ranges` accepts.
 * @throws EtcdscopeError whatever else the reader throws.
 */
export async function readPastKeys(
  reader: KeyspaceReader,
  keys: readonly PastKey[],
  { signal, keysOnly = false }: Omit<ReadKeyOptions, 'revision'> = {},
): Promise<readonly (KeyValue | undefined | 'compacted')[]> {
  const requests = keys.map(({ key, revision }) => ({ key, revision, keysOnly }));
  try {
    return (await reader.ranges(requests, { signal })).map(({ keyValues }) => keyValues[0]);
  } catch (error) {
    throwUnless(error, ...goneCodes);
  }
  const states: (KeyValue | undefined | 'compacted')[] = [];
  for (const { key, ...request } of requests) {
    states.push(await readPast(reader, key, { ...request, signal }));
  }
  return states;
}

/** The target size of all values of a page, in bytes. A busy etcd server hardly notices a request of this size. */
export const pageBytes = 2 * 1024 * 1024;
const firstLimit = 64;
/**
 * The maximum number of keys of a page. etcd accepts values of up to 1.5 MiB, so no limit on keys can fully prevent
 * huge pages.
 */
const maxKeys = 1000;
/** The keys that show the size of the values in a further range. */
export const keysOfProbe = 16;
/** The size that they are assumed to have until then. */
const unknownValueBytes = 4096;
/** The maximum growth from one page to the next: large values can follow small ones. */
const maxGrowth = 4;

/** Calculates how many keys to request for a page of about 2 MiB, from the average size of recent values. */
export class PageSize {
  private average = 0;

  /**
   * @param max The maximum number of keys of a page, however small they are.
   * @param current The number of keys of the first page.
   * @param neighbor What was learned from a different range.
   */
  constructor(
    readonly max = maxKeys,
    private current = firstLimit,
    private readonly neighbor = { limit: 0, average: 0 },
  ) {}

  get limit(): number {
    return this.current;
  }

  /** False until it has seen a page. */
  get isKnown(): boolean {
    return this.average > 0;
  }

  get valueBytes(): number {
    return this.isKnown ? this.average : Math.max(unknownValueBytes, this.neighbor.average);
  }

  /**
   * Returns the size for a range that is read at the same time. It begins with a few keys, because its values can be
   * much larger.
   */
  forOtherRange(): PageSize {
    return new PageSize(this.max, Math.min(keysOfProbe, this.current), { limit: this.current, average: this.average });
  }

  /** @param bytes The size of all values of a page. */
  learn(keys: number, bytes: number): void {
    const average = Math.max(1, bytes / Math.max(1, keys));
    this.average = Math.max(average, this.average === 0 ? average : (this.average + average) / 2);
    const wanted = Math.floor(pageBytes / this.average);
    this.current = Math.max(1, Math.min(wanted, this.max, Math.max(this.neighbor.limit, this.current) * maxGrowth));
  }

  /**
   * Reduces the page size after a response that was too large to receive. Returns false if the page had only one key
   * already.
   * @param failed The limit of that request. Another one may have changed the size since.
   */
  shrink(failed = this.current): boolean {
    this.current = Math.max(1, Math.min(this.current, Math.floor(failed / 4)));
    return failed > 1;
  }
}

/** A key of an exported file. */
export type RecordedKey = Pick<KeyValue, 'key' | 'value' | 'lease'>;

/**
 * Returns a key as one line of JSON: `{"key":"/app/port","value":"8080"}`. What is not UTF-8 is in `keyBase64` and
 * `valueBase64`. `lease` is a hexadecimal number, as etcdctl writes it.
 */
export function keyRecord({ key, value, lease }: RecordedKey): string {
  return `{${fieldText('key', key)},${fieldText('value', value)}${lease === 0n ? '' : `,"lease":"${lease.toString(16)}"`}}`;
}

function fieldText(name: string, bytes: Uint8Array): string {
  const text = textFromBytes(bytes);
  // Base64 has nothing to escape, and searching it for that would take longer than the rest of an export.
  return text === undefined
    ? `"${name}Base64":"${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64')}"`
    : `"${name}":${JSON.stringify(text)}`;
}

/** Returns the fields of a {@link keyRecord}. */
export function recordFields(recorded: RecordedKey): Readonly<Record<string, string>> {
  return JSON.parse(keyRecord(recorded));
}

/**
 * Reads a line that {@link keyRecord} wrote.
 * @param line its number, from 1, for the error.
 * @throws EtcdscopeError `file.notAnExport` with the fact `line`.
 */
export function readKeyRecord(text: string, line: number): RecordedKey {
  let record: unknown;
  try {
    record = JSON.parse(text);
  } catch (error) {
    throw new EtcdscopeError('file.notAnExport', { line }, { cause: error });
  }
  const key = isRecord(record) ? bytesOf(record, 'key') : undefined;
  const value = isRecord(record) ? bytesOf(record, 'value') : undefined;
  const lease = isRecord(record) ? (record.lease ?? '0') : undefined;
  if (!key?.length || !value || typeof lease !== 'string' || !/^[0-9a-f]{1,16}$/.test(lease)) {
    throw new EtcdscopeError('file.notAnExport', { line });
  }
  return { key, value, lease: BigInt(`0x${lease}`) };
}

/** Returns undefined unless exactly one of the two fields is there, and can be written without any loss. */
function bytesOf(record: Readonly<Record<string, unknown>>, name: string): Uint8Array | undefined {
  const text = record[name];
  const base64 = record[`${name}Base64`];
  if (typeof text === 'string' && base64 === undefined) {
    const bytes = bytesFromText(text);
    // Half of a surrogate pair has no bytes.
    return textFromBytes(bytes) === text ? bytes : undefined;
  }
  const bytes = typeof base64 === 'string' && text === undefined ? Buffer.from(base64, 'base64') : undefined;
  return bytes?.toString('base64') === base64 ? bytes : undefined;
}

/** A key or a directory directly below a prefix. */
export interface LevelChild {
  /** The segment as display text, see `keyText`. Empty for a key that equals the prefix, and for an empty segment. */
  readonly name: string;
  /** The key of a leaf, or the prefix of a directory, which ends with the delimiter. */
  readonly key: Uint8Array;
  readonly isLeaf: boolean;
  /** The exact number of keys below a directory; 1 for a leaf. */
  readonly count: number;
}

export interface Level {
  readonly prefix: Uint8Array;
  readonly delimiters: Delimiters;
}

/** A range of keys that are not grouped into children yet. It begins with the first key of a child. */
export interface Part extends CountedSpan {
  /**
   * `read`: read its keys page by page. `split`: find the end of its first child and what follows, without reading the
   * child.
   */
  readonly way: 'read' | 'split';
  /** The estimated number of its children, at least 1. */
  readonly expected: number;
}

export function chooseLevel(prefix: Uint8Array, delimiter: Uint8Array | string): Level {
  if (typeof delimiter === 'string') {
    return { prefix, delimiters: delimitersFrom(delimiter) };
  }
  return { prefix, delimiters: delimiter.length === 0 ? [] : [delimiter] };
}

/** Returns the child that `key` belongs to. The key must begin with the prefix of the level. */
export function childOfKey({ prefix, delimiters }: Level, key: Uint8Array, count: number): LevelChild {
  const cut = nextDelimiter(key, delimiters, prefix.length);
  return cut === undefined
    ? { name: keyText(key.subarray(prefix.length)), key, isLeaf: true, count: 1 }
    : {
        name: keyText(key.subarray(prefix.length, cut.start)),
        key: new Uint8Array(key.subarray(0, cut.end)),
        isLeaf: false,
        count,
      };
}

/**
 * The position after a page, and what is already known about the following children, so that the next page does not
 * read it again. Opaque to callers: pass the `next` of a page to the next call.
 */
export interface LevelCursor {
  readonly level: Level;
  /** The revision that all pages are read at, until it is compacted. */
  readonly revision: bigint;
  /** True if the caller requested the revision. Then the listing never continues at a different one. */
  readonly isRevisionAsked: boolean;
  /** The first key that the previous pages do not cover. */
  readonly from: Uint8Array;
  /** The children and parts from there on, in key order. Absent if only `from` is known. */
  readonly items?: readonly (LevelChild | Part)[];
}
