import { latin1FromBytes } from '../base/bytes';
import { fieldAt } from '../formats/json';
import { selectFields } from '../kubernetes/fieldSelection';
import { hasEnvelope } from '../kubernetes/objectEnvelope';
import { schemaTable } from '../kubernetes/schema';
import { helmReleaseStart } from '../secrets/secretValue';
import { isCompressedObject } from '../values/compressedStorage';
import { decodePartly } from '../values/decodeValue';
import { matchesMissingField } from '../values/matchFields';
import { isPacked } from '../values/unpackValue';
import type { FieldQuery, ValueQuery } from '../values/valueQuery';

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
    this.names =
      query.kind === 'field'
        ? listRequiredNames(query)
            .filter(name => /^[\w/-]+$/.test(name))
            .map(spellingsOf)
        : [];
  }

  /** Returns false if the value cannot match. A compressed object passes, so unpack it first. */
  mayMatch(value: Uint8Array): boolean {
    if (this.word === undefined && hasEnvelope(value)) {
      return true;
    }
    const text = latin1FromBytes(value);
    return (
      ((this.word === undefined || this.word.test(text)) &&
        (hasEnvelope(value) || this.names.every(name => includesAny(text, name)))) ||
      (text.includes('\\u00') && escapedWord.test(text)) ||
      text.includes(helmReleaseStart) ||
      (hasEnvelope(value) ? mayHaveBytes(value, text) : mayHideWords(text)) ||
      isCompressedObject(value) ||
      isPacked(value)
    );
  }
}

/** Of the path of a missing field, only the first name is certain to be that of a parent. */
function listRequiredNames(query: FieldQuery): readonly string[] {
  return matchesMissingField(query) ? query.path.slice(0, -1).slice(0, 1) : query.path;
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
  generated ??= `${schemaTable} true false null`.toLowerCase();
  return !/[a-z]/.test(word) || /^\d+[a-z]{1,2}\d*$/.test(word) || generated.includes(word);
}
