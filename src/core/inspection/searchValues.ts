/** Searches the values of a keyspace. */

import { bytesFromText, indexOfBytes } from '../base/bytes';
import { yieldIfDue } from '../base/eventLoop';
import type { KeyValue } from '../base/keyValue';
import type { MessageTypeOf } from '../formats/messageType';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { describeRegistryKey } from '../kubernetes/registryPath';
import { isSecretByName } from '../kubernetes/secretKeys';
import { isEncryptedAtRest } from '../values/atRestLabel';
import { decompressObject } from '../values/compressedStorage';
import { matchInThread, textOfMessageInThread } from '../values/textThread';
import type { FoundLine, ValueQuery } from '../values/valueQuery';
import { patternOfQuery } from '../values/valueQuery';
import type { InspectionProgress, InspectionReadOptions } from './inspect';
import { readPages } from './inspect';
import { RawFilter } from './rawFilter';

export interface FoundValue {
  readonly key: Uint8Array;
  readonly modRevision: bigint;
  /**
   * The first lines with a match, as in the document of the key. None for secrets, also by the name of the key, and for
   * values that are encrypted at rest.
   */
  readonly lines: readonly FoundLine[];
  /** The number of matches, at most 1000. */
  readonly count: number;
  /** The stored value that the lines are from. Only with `withValues`. */
  readonly value?: Uint8Array;
}

export interface SearchValuesProgress extends InspectionProgress {
  /** The number of values that were not searched, because they are encrypted at rest and could not be decrypted. */
  readonly locked: number;
  /** The number of values that were not searched, because this would take too much time or memory. */
  readonly skipped: number;
  /** The first keys of these values. */
  readonly skippedKeys: readonly Uint8Array[];
  /**
   * The number of values that can have a match, but were not searched, because they are corrupted, binary or text in a
   * different encoding than UTF-8.
   */
  readonly notText: number;
  /** The first keys of these values. */
  readonly notTextKeys: readonly Uint8Array[];
}

/** The maximum number of {@link SearchValuesProgress.skippedKeys}, and of {@link SearchValuesProgress.notTextKeys}. */
const maxNamed = 10;
/** Describing a key takes longer than searching a small value, and the key of each Secret has this. */
const secrets = bytesFromText('/secrets');

export interface SearchValuesOptions extends Omit<InspectionReadOptions, 'onProgress'> {
  /** Protobuf messages of these types are searched as their documents show them. */
  readonly messageTypeOf?: MessageTypeOf;
  /** True to get a copy of each value that has lines, for example to look for secrets in it. */
  readonly withValues?: boolean;
  /** Called once with each page of keys, before the query is applied. The next page can overwrite their bytes. */
  readonly onPage?: (keyValues: readonly KeyValue[]) => void;
  /** Called after each page of keys. */
  readonly onProgress?: (progress: SearchValuesProgress) => void;
}

/**
 * Yields the keys whose values match a query, as soon as they are found, see `matchValues`. Continues after a value
 * that takes too much time, and reports it in the progress. Large values are searched in a thread.
 *
 * The keys of a snapshot come in the order of the file, all others in key order.
 * @throws EtcdscopeError `search.badPattern`, and as `inspect` does.
 */
export async function* searchValues(
  reader: KeyspaceReader,
  query: ValueQuery,
  options: SearchValuesOptions = {},
): AsyncGenerator<FoundValue, void, undefined> {
  const { onPage, onProgress, messageTypeOf, withValues, ...readOptions } = options;
  const filter = new RawFilter(query);
  if (query.kind !== 'field') {
    // Fails before anything is read.
    patternOfQuery(query);
  }
  const skipped = new UnsearchedKeys();
  const notText = new UnsearchedKeys();
  let locked = 0;
  const pages = readPages(reader, { ...readOptions, takesAnyOrder: true, freesValues: true });
  for await (const { keyValues, walked, total, withoutValue, moves } of pages) {
    onPage?.(keyValues);
    const selection = { decrypt: options.decrypt, messageTypeOf, onLocked: () => locked++ };
    for await (const candidates of selectCandidates(reader, keyValues, filter, selection)) {
      const results = await matchInThread(
        candidates.map(({ searched }) => searched),
        query,
      );
      for (const [index, candidate] of candidates.entries()) {
        const found = results[index];
        if (!found) {
          skipped.add(candidate.keyValue.key);
        } else if (found.isNotText || (candidate.mayHideMatch && found.count === 0)) {
          notText.add(candidate.keyValue.key);
        } else if (found.count > 0) {
          const match = describeMatch(reader, candidate, found);
          yield withValues && match.lines.length > 0 ? { ...match, value: candidate.keyValue.value.slice() } : match;
        }
      }
    }
    onProgress?.({
      inspected: walked,
      total,
      withoutValue,
      ...(moves > 0 && { hasMoved: true }),
      locked,
      skipped: skipped.count,
      skippedKeys: skipped.first,
      notText: notText.count,
      notTextKeys: notText.first,
    });
  }
}

interface Candidate {
  readonly keyValue: KeyValue;
  /** The decrypted and unpacked value, or the text of a protobuf message. */
  readonly searched: Uint8Array;
  /** True for a message whose type lacks a field, which can have a match. */
  readonly mayHideMatch: boolean;
  /** True if its lines are not to be shown in a list: a Secret, and what somebody found worth encrypting. */
  readonly isSecret: boolean;
}

/** The compressed objects of a page can have a thousand times its size, so they are searched in parts of this many bytes. */
const maxUnpackedBytes = 1024 * 1024;

/** Yields the values of a page that can match. */
async function* selectCandidates(
  reader: KeyspaceReader,
  keyValues: readonly KeyValue[],
  filter: RawFilter,
  { decrypt, messageTypeOf, onLocked }: Pick<SearchValuesOptions, 'decrypt' | 'messageTypeOf'> & { onLocked(): void },
): AsyncGenerator<readonly Candidate[], void, undefined> {
  let candidates: Candidate[] = [];
  let unpackedBytes = 0;
  for (const keyValue of keyValues) {
    if (unpackedBytes > maxUnpackedBytes) {
      yield candidates;
      await yieldIfDue();
      candidates = [];
      unpackedBytes = 0;
    }
    const { key, value } = keyValue;
    const isEncrypted = isEncryptedAtRest(value);
    const plaintext = isEncrypted ? await decrypt?.(keyValue) : decompressObject(value);
    // The data of Secrets is base64 in documents, and plaintext in the store.
    const hasSecretPath = indexOfBytes(key, secrets) >= 0;
    const isSecret = hasSecretPath && describeRegistryKey(key, reader.etcdPrefixes)?.what === 'secret';
    if (plaintext === undefined) {
      onLocked();
      continue;
    }
    unpackedBytes += plaintext.length - value.length;
    const type = messageTypeOf?.(key);
    const message = type && (await textOfMessageInThread(plaintext, type));
    const searched = message ? bytesFromText(message.text) : plaintext;
    const mayHideMatch = message?.lostField !== undefined && filter.mayMatch(plaintext);
    // In an unknown layout, only its value shows that a key is that of a Secret.
    if (hasSecretPath || mayHideMatch || filter.mayMatch(searched)) {
      candidates.push({ keyValue, searched, mayHideMatch, isSecret: isSecret || isEncrypted });
    }
  }
  yield candidates;
}

function describeMatch(
  reader: KeyspaceReader,
  { keyValue, isSecret }: Candidate,
  { lines, count }: Pick<FoundValue, 'lines' | 'count'>,
): FoundValue {
  const { key, value, modRevision } = keyValue;
  const isHidden = isSecret || isSecretByName(key, reader.etcdPrefixes, value);
  // The key shares the memory of its page.
  return { key: key.slice(), modRevision, lines: isHidden ? [] : lines, count };
}

class UnsearchedKeys {
  count = 0;
  readonly first: Uint8Array[] = [];

  add(key: Uint8Array): void {
    this.count++;
    if (this.first.length < maxNamed) {
      // The key shares the memory of its page.
      this.first.push(key.slice());
    }
  }
}
