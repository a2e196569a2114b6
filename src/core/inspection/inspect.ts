/** One pass over a keyspace, whose keys go to several collectors. */

import { emptyBytes, startsWithBytes } from '../base/bytes';
import { throwIfAborted } from '../base/errors';
import type { CallOptions, KeyValue } from '../base/keyValue';
import type { KeyspaceReader, ScannedPage } from '../keyspace/keyspaceReader';
import { isIncompleteAt } from '../keyspace/keyspaceReader';
import type { ValuesPage, WalkValuesOptions } from '../keyspace/walkValues';
import { splitValuesPage, walkValues } from '../keyspace/walkValues';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { decompressObject } from '../values/compressedStorage';
import type { ValueWork } from './valueMapper';
import { mapValuePages } from './valueMapper';

/** Learns from each key of an inspection. Several collectors share one read. */
export interface Collector {
  /**
   * Called for each key, in key order unless {@link takesAnyOrder}.
   * @param keyValue as it is stored. Its value is valid only during the call, because it shares the memory of its page.
   * @param plaintext the value, unpacked if an API server has compressed it; undefined if it is encrypted at rest and
   * could not be decrypted.
   */
  add(keyValue: KeyValue, plaintext: Uint8Array | undefined): void;
  /** True if the keys can come in any order, which is much faster for a snapshot file. */
  readonly takesAnyOrder?: boolean;
}

export interface InspectionProgress {
  readonly inspected: number;
  /** The number of keys to read, as far as it is known. */
  readonly total: number;
  /**
   * The number of keys that were left out, because no file has their values: a write-ahead log can lack those from
   * before it.
   */
  readonly withoutValue: number;
  /** Set by exports and searches: true if the revision was compacted during the read, so that later keys are from a newer one. */
  readonly hasMoved?: boolean;
}

export interface InspectionReadOptions extends CallOptions {
  /** Reads only keys with one of these prefixes. Defaults to all keys. */
  readonly prefixes?: readonly Uint8Array[];
  /** Defaults to the current revision, which is then used for the whole read. */
  readonly revision?: bigint;
  /** Returns the unpacked plaintext of a value that is encrypted at rest; undefined if it cannot be decrypted. */
  readonly decrypt?: (keyValue: Pick<KeyValue, 'key' | 'value'>) => Promise<Uint8Array | undefined>;
  /** Called after each page of keys. */
  readonly onProgress?: (progress: InspectionProgress) => void;
}

export interface InspectOptions extends InspectionReadOptions {
  readonly collectors: readonly Collector[];
}

/** How much of the keyspace {@link inspect} has read, and at which revision. */
export interface Inspection {
  readonly revision: bigint;
  /** The number of keys that were read. */
  readonly keys: number;
  /** False if the read had to continue at a later revision, because the first one was compacted in the meantime. */
  readonly isAtOneRevision: boolean;
  /** True if keys can be missing, for example in a truncated snapshot file. */
  readonly isIncomplete: boolean;
  /** As in {@link InspectionProgress}. */
  readonly withoutValue: number;
}

/**
 * Reads a keyspace once and passes each key to all collectors.
 * @throws EtcdscopeError `cancelled`, `revision.compacted` for a requested revision, and whatever the reader throws.
 */
export async function inspect(reader: KeyspaceReader, options: InspectOptions): Promise<Inspection> {
  const { collectors, decrypt } = options;
  const summarize = withPlaintext(decrypt, (keyValue, plaintext) => {
    for (const collector of collectors) {
      collector.add(keyValue, plaintext);
    }
  });
  const takesAnyOrder = collectors.every(collector => collector.takesAnyOrder);
  return inspectValues(reader, { summarize, add: () => undefined, takesAnyOrder }, options);
}

/** Work on single values, which several threads can share, and what adds up its results. */
interface Question<Result> extends ValueWork<Result>, Pick<Collector, 'takesAnyOrder'> {
  add(key: Uint8Array, result: Result): void;
}

/** The pass behind {@link inspect}, with the same errors. */
export async function inspectValues<Result>(
  reader: KeyspaceReader,
  question: Question<Result>,
  options: InspectionReadOptions,
): Promise<Inspection> {
  const { takesAnyOrder = false } = question;
  const pages = readPages(reader, { ...options, takesAnyOrder, freesValues: true, wholePages: true });
  let last = { revision: options.revision ?? 0n, walked: 0, moves: 0, withoutValue: 0 };
  for await (const { page, keys, results } of mapValuePages(pages, question)) {
    throwIfAborted(options.signal);
    for (const [index, key] of keys.entries()) {
      question.add(key, results[index] as Result);
    }
    if (page !== last) {
      options.onProgress?.({ inspected: page.walked, total: page.total, withoutValue: page.withoutValue });
    }
    last = page;
  }
  const { revision, walked, moves, withoutValue } = last;
  return {
    revision,
    keys: walked - withoutValue,
    isAtOneRevision: moves === 0,
    isIncomplete: isIncompleteAt(reader, revision),
    withoutValue,
  };
}

/**
 * Returns a function that passes the arguments of {@link Collector.add} to `use`. Only an encrypted value makes it
 * return a promise.
 */
export function withPlaintext<Result>(
  decrypt: InspectionReadOptions['decrypt'],
  use: (keyValue: KeyValue, plaintext: Uint8Array | undefined) => Result,
): ValueWork<Result>['summarize'] {
  return keyValue => {
    if (!isEncryptedAtRest(keyValue.value)) {
      return use(keyValue, decompressObject(keyValue.value));
    }
    return decrypt ? decrypt(keyValue).then(plaintext => use(keyValue, plaintext)) : use(keyValue, undefined);
  };
}

export interface ReadPage extends ValuesPage, Pick<InspectionProgress, 'withoutValue'> {}

/**
 * Yields all keys with their values, which share the memory of their page.
 * @param options With `takesAnyOrder`, the keys of a snapshot come in the order of the file, which is much faster.
 * @throws EtcdscopeError as {@link inspect} does.
 */
export function readPages(
  reader: KeyspaceReader,
  options: InspectionReadOptions &
    Pick<WalkValuesOptions, 'freesValues' | 'wholePages'> & { readonly takesAnyOrder: boolean },
): AsyncIterable<ReadPage> {
  const { prefixes = [emptyBytes], revision, signal, takesAnyOrder, freesValues = false, wholePages = false } = options;
  if (revision === undefined && reader.scan && takesAnyOrder) {
    return scannedPages(reader.scan({ signal }), prefixes, wholePages);
  }
  const walk = { revision, signal, sharesMemory: true, freesValues, wholePages, allowsMissingValues: true };
  return withValues(walkValues(reader, prefixes, walk));
}

async function* withValues(pages: AsyncIterable<ValuesPage>): AsyncGenerator<ReadPage> {
  let withoutValue = 0;
  for await (const page of pages) {
    const keyValues = page.keyValues.filter(({ isValueMissing }) => !isValueMissing);
    withoutValue += page.keyValues.length - keyValues.length;
    yield { ...page, keyValues, withoutValue };
  }
}

/** Returns the pages of a scan as those of a walk over some prefixes. */
async function* scannedPages(
  scan: AsyncIterable<ScannedPage>,
  prefixes: readonly Uint8Array[],
  wholePages: boolean,
): AsyncGenerator<ReadPage> {
  let walked = 0;
  for await (const { keyValues, revision, total } of scan) {
    for await (const part of wholePages ? [keyValues] : splitValuesPage(keyValues)) {
      const wanted = part.filter(({ key }) => prefixes.some(prefix => startsWithBytes(key, prefix)));
      walked += wanted.length;
      yield { keyValues: wanted, revision, walked, total, moves: 0, withoutValue: 0 };
    }
  }
}
