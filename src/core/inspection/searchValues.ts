/** Searches the values of a keyspace. */

import { bytesFromText, indexOfBytes, latin1FromBytes } from '../base/bytes';
import type { KeyValue } from '../base/keyValue';
import type { KeyspaceReader } from '../keyspace/keyspaceReader';
import { isEncryptedAtRest } from '../kubernetes/atRestLabel';
import { isCompressedObject } from '../kubernetes/compressedStorage';
import { decodePartly } from '../kubernetes/decodeValue';
import { fieldAt } from '../kubernetes/json';
import type { MessageTypeOf } from '../kubernetes/messageType';
import { packedReleaseStart } from '../kubernetes/objectKinds';
import { describeRegistryKey } from '../kubernetes/registryPath';
import { apiTable, selectFields } from '../kubernetes/schema';
import { isSecretByName } from '../kubernetes/secretNames';
import { matchInThread, textOfMessageInThread } from '../kubernetes/textThread';
import { isPacked } from '../kubernetes/unpackValue';
import { type FoundLine, patternOf, type ValueQuery } from '../kubernetes/valueQuery';
import { hasEnvelope } from '../kubernetes/wireFormat';
import { type InspectionProgress, type ReadOptions, readPages } from './inspect';

/** Letters and digits that JSON writes as escapes. Only decoding shows which words such a value has. */
const escapedWord = /\\u00(?:3\d|[4-7])/i;

/**
 * Rules out values by their bytes, which is a hundred times faster than decoding them. Strings are stored as they are
 * in protobuf, JSON, CBOR and text. So a word of the query must be in the bytes, unless it can come from the decoder:
 * the names of fields, numbers, times, and long words that can be bytes in base64. The names of the fields in a
 * condition must be in the bytes, too, unless the value is protobuf.
 *
 * Most other encodings of text have the same bytes for such words. Values that have them in UTF-16 pass, too, so that
 * they are reported.
 */
export class RawFilter {
  /** The spellings of a word. Undefined if every value has to be decoded. */
  private readonly word: RegExp | undefined;
  /** The spellings of each name. */
  private readonly names: readonly (readonly string[])[];

  constructor(query: ValueQuery) {
    const text = findRequiredText(query);
    const words = text.toLowerCase().match(/[a-z0-9]{3,}/g) ?? [];
    const word = /[^\x20-\x7e]|[\w+/]{16}/.test(text)
      ? undefined
      : words.filter(word => !isGenerated(word)).sort((a, b) => b.length - a.length)[0];
    this.word = word === undefined ? undefined : new RegExp(spellingsOf(word).join('|'), 'i');
    // JSON and YAML can escape other characters.
    this.names = query.kind === 'field' ? query.path.filter(name => /^[\w/-]+$/.test(name)).map(spellingsOf) : [];
  }

  /** Returns false if the value cannot match. */
  mayMatch(value: Uint8Array): boolean {
    if (this.word === undefined && hasEnvelope(value)) {
      return true;
    }
    const text = latin1FromBytes(value);
    return (
      ((this.word === undefined || this.word.test(text)) &&
        (hasEnvelope(value) || this.names.every(name => includesAny(text, name)))) ||
      (text.includes('\\u00') && escapedWord.test(text)) ||
      text.includes(packedReleaseStart) ||
      (hasEnvelope(value) ? mayHaveBytes(value, text) : mayHideWords(text)) ||
      isCompressedObject(value) ||
      isPacked(value)
    );
  }
}

/** Returns the text that every match contains; empty if the query has none. */
function findRequiredText(query: ValueQuery): string {
  if (query.kind === 'text') {
    return query.text;
  }
  return query.kind === 'field' && isText(query.operator) ? query.value : '';
}

/** The kinds in protobuf that have fields of bytes. An envelope begins with its API version and kind. */
const kindsWithBytes =
  /ConfigMap|Secret|WebhookConfiguration|Certificate|RangeAllocation|APIService|ResourceDefinition|Image|AdmissionReview/;
const maxTypeLength = 80;
const binaryData = selectFields('binaryData');

/** Returns true if the document of an object can have base64, which any word can be a part of. */
function mayHaveBytes(value: Uint8Array, text: string): boolean {
  const [kind] = kindsWithBytes.exec(text.slice(0, maxTypeLength)) ?? [];
  return kind === 'ConfigMap'
    ? fieldAt(decodePartly(value, binaryData, 'structure').object, ['binaryData']) !== undefined
    : kind !== undefined;
}

/** Returns true for JSON in base64, for the escapes of YAML, and for CBOR, whose strings can be in chunks. */
function mayHideWords(text: string): boolean {
  return text.includes('"eyJ') || /\\[xU\r\n]/.test(text) || text.startsWith('\xd9\xd9\xf7');
}

/** Returns the bytes of an ASCII word as they are in UTF-8, and in UTF-16 of either byte order. */
function spellingsOf(word: string): readonly string[] {
  return [word, [...word].join('\0')];
}

function includesAny(text: string, spellings: readonly string[]): boolean {
  return spellings.some(spelling => text.includes(spelling));
}

function isText(operator: string): boolean {
  return operator === '=' || operator === '~';
}

let generated: string | undefined;

/** Returns true for words without a letter, and for parts of the names of fields and kinds. */
function isGenerated(word: string): boolean {
  generated ??= `${apiTable} true false null`.toLowerCase();
  return !/[a-z]/.test(word) || /^\d+[a-z]{1,2}\d*$/.test(word) || generated.includes(word);
}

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
}

export interface ValuesProgress extends InspectionProgress {
  /** The number of values that were not searched, because they are encrypted at rest and could not be decrypted. */
  readonly locked: number;
  /** The number of objects that were not searched, because the API server has compressed them. */
  readonly compressed: number;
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

/** The maximum number of {@link ValuesProgress.skippedKeys}, and of {@link ValuesProgress.notTextKeys}. */
const maxNamed = 10;
/** Describing a key takes longer than searching a small value, and the key of each Secret has this. */
const secrets = bytesFromText('/secrets');

export interface SearchValuesOptions extends Omit<ReadOptions, 'onProgress'> {
  /** Protobuf messages of these types are searched as their documents show them. */
  readonly messageTypeOf?: MessageTypeOf;
  /** Called once with each page of keys, before the query is applied. The next page can overwrite their bytes. */
  readonly onPage?: (keyValues: readonly KeyValue[]) => void;
  /** Called after each page of keys. */
  readonly onProgress?: (progress: ValuesProgress) => void;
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
  const { onPage, onProgress, messageTypeOf, ...readOptions } = options;
  const filter = new RawFilter(query);
  if (query.kind !== 'field') {
    // Fails before anything is read.
    patternOf(query);
  }
  const skipped = new UnsearchedKeys();
  const notText = new UnsearchedKeys();
  let locked = 0;
  let compressed = 0;
  const pages = readPages(reader, { ...readOptions, takesAnyOrder: true, freesValues: true });
  for await (const { keyValues, walked, total, withoutValue } of pages) {
    onPage?.(keyValues);
    const { candidates, lockedInPage, compressedInPage } = await selectCandidates(reader, keyValues, filter, {
      decrypt: options.decrypt,
      messageTypeOf,
    });
    locked += lockedInPage;
    compressed += compressedInPage;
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
        yield describeMatch(reader, candidate, found);
      }
    }
    onProgress?.({
      inspected: walked,
      total,
      withoutValue,
      locked,
      compressed,
      skipped: skipped.count,
      skippedKeys: skipped.first,
      notText: notText.count,
      notTextKeys: notText.first,
    });
  }
}

interface Candidate {
  readonly keyValue: KeyValue;
  /** The decrypted value, or the text of a protobuf message. */
  readonly searched: Uint8Array;
  /** True for a message whose type lacks a field, which can have a match. */
  readonly mayHideMatch: boolean;
  /** True if its lines are not to be shown in a list: a Secret, and what somebody found worth encrypting. */
  readonly isSecret: boolean;
}

/** Returns the values of a page that can match, and the numbers of those that are still encrypted or compressed. */
async function selectCandidates(
  reader: KeyspaceReader,
  keyValues: readonly KeyValue[],
  filter: RawFilter,
  { decrypt, messageTypeOf }: Pick<SearchValuesOptions, 'decrypt' | 'messageTypeOf'>,
): Promise<{
  readonly candidates: readonly Candidate[];
  readonly lockedInPage: number;
  readonly compressedInPage: number;
}> {
  const candidates: Candidate[] = [];
  let lockedInPage = 0;
  let compressedInPage = 0;
  for (const keyValue of keyValues) {
    const { key, value } = keyValue;
    const plaintext = isEncryptedAtRest(value) ? await decrypt?.(keyValue) : value;
    // The data of Secrets is base64 in documents, and plaintext in the store.
    const isSecret =
      indexOfBytes(key, secrets) >= 0 && describeRegistryKey(key, reader.etcdPrefixes)?.what === 'secret';
    if (plaintext === undefined) {
      lockedInPage++;
      continue;
    }
    if (isCompressedObject(plaintext)) {
      compressedInPage++;
      continue;
    }
    const type = messageTypeOf?.(key);
    const message = type && (await textOfMessageInThread(plaintext, type));
    const searched = message ? bytesFromText(message.text) : plaintext;
    const mayHideMatch = message?.lostField !== undefined && filter.mayMatch(plaintext);
    if (isSecret || mayHideMatch || filter.mayMatch(searched)) {
      candidates.push({ keyValue, searched, mayHideMatch, isSecret: isSecret || plaintext !== value });
    }
  }
  return { candidates, lockedInPage, compressedInPage };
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
