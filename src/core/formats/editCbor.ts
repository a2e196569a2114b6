import { encode, rfc8949EncodeOptions, Token, Type } from 'cborg';
import { bytesFromText, compareBytes, concatBytes, joinBytes } from '../base/bytes';
import { CborReader, type CborSpan, selfDescribedCbor } from './cborReader';
import { equalJson, isJsonObject, type JsonObject, type JsonValue } from './json';
import { matchElements } from './matchElements';
import type { ProblemList } from './problemList';
import type { TextNode } from './textNode';

/**
 * Returns the CBOR of `after`. Everything that did not change keeps its bytes: strings of either kind, raw bytes with
 * their tag, numbers in their width. New parts are written as the API server writes them.
 *
 * @param before the result of {@link readCbor} for `stored`.
 */
export function editCbor(stored: Uint8Array, before: JsonValue, after: JsonValue): Uint8Array {
  const span = { start: selfDescribedCbor.length, end: stored.length };
  return concatBytes(selfDescribedCbor, edited(stored, span, before, after));
}

function edited(stored: Uint8Array, span: CborSpan, before: JsonValue, after: JsonValue): Uint8Array {
  if (equalJson(before, after)) {
    return bytesOf(stored, span);
  }
  if (isJsonObject(before) && isJsonObject(after)) {
    return editedMap(stored, span, before, after);
  }
  if (Array.isArray(before) && Array.isArray(after)) {
    return editedList(stored, span, before, after);
  }
  const bytes = stored[span.start] === base64Tag && typeof after === 'string' ? bytesFromBase64(after) : undefined;
  return bytes ? encodeBase64Bytes(bytes) : encodeCbor(after);
}

function editedMap(stored: Uint8Array, span: CborSpan, before: JsonObject, after: JsonObject): Uint8Array {
  const entries = new CborReader(stored, span.start).entries();
  if (entries === undefined) {
    // The map is inside a tag, which says nothing about the new content.
    return encodeCbor(after);
  }
  const kept = entries
    .filter(({ name }) => Object.hasOwn(after, name))
    .map(({ name, key, value }): [Uint8Array, Uint8Array] => [
      bytesOf(stored, key),
      edited(stored, value, before[name] as JsonValue, after[name] as JsonValue),
    ]);
  const added = Object.keys(after)
    .filter(name => !Object.hasOwn(before, name))
    .map((name): [Uint8Array, Uint8Array] => [encodeCbor(name), encodeCbor(after[name] as JsonValue)]);
  const keys = entries.map(({ key }) => bytesOf(stored, key));
  const isSorted = keys.every((key, index) => index === 0 || compareBytes(keys[index - 1] as Uint8Array, key) < 0);
  const all = [...kept, ...added];
  return encodeMap(isSorted ? all.sort(([a], [b]) => compareBytes(a, b)) : all);
}

function editedList(
  stored: Uint8Array,
  span: CborSpan,
  before: readonly JsonValue[],
  after: readonly JsonValue[],
): Uint8Array {
  const items = new CborReader(stored, span.start).items();
  if (items === undefined) {
    return encodeCbor(after);
  }
  const matches = matchElements(before, after);
  return encodeList(
    after.map((value, index) => {
      const match = matches[index];
      const item = match === undefined ? undefined : items[match];
      return item && match !== undefined ? edited(stored, item, before[match] as JsonValue, value) : encodeCbor(value);
    }),
  );
}

function bytesOf(stored: Uint8Array, { start, end }: CborSpan): Uint8Array {
  return stored.subarray(start, end);
}

/** Returns undefined unless the text is the canonical base64 of some bytes. */
function bytesFromBase64(text: string): Uint8Array | undefined {
  const bytes = Buffer.from(text, 'base64');
  return bytes.toString('base64') === text ? new Uint8Array(bytes) : undefined;
}

const maxWhole = 2n ** 63n - 1n;

/**
 * Adds a problem for each number that the API server could not read back: integers outside the signed 64-bit range, and
 * floating-point numbers that are not finite (k8s.io/apimachinery,
 * pkg/runtime/serializer/cbor/internal/modes/decode.go: IntDec, NaN, Inf).
 */
export function checkCborNumbers(node: TextNode, problems: ProblemList): void {
  if (node.kind === 'map') {
    for (const { name, value } of node.entries) {
      problems.within(name, () => checkCborNumbers(value, problems));
    }
  } else if (node.kind === 'list') {
    for (const [index, item] of node.items.entries()) {
      problems.within(index, () => checkCborNumbers(item, problems));
    }
  } else if (!fits(node.value)) {
    problems.add('outOfRange', node);
  }
}

function fits(value: unknown): boolean {
  if (typeof value === 'bigint') {
    return value <= maxWhole && value >= -maxWhole - 1n;
  }
  return typeof value !== 'number' || Number.isFinite(value);
}

/** The head of tag 22. Its byte string is shown as base64. */
const base64Tag = 0xd6;

/**
 * Encodes CBOR as the API server writes it (k8s.io/apimachinery, pkg/runtime/serializer/cbor/internal/modes/encode.go):
 * strings and names are byte strings, names are sorted by their encoded bytes, and numbers take the fewest possible
 * bytes.
 *
 * @param value contains only integers within 64 bits and finite floating-point numbers.
 */
export function encodeCbor(value: JsonValue): Uint8Array {
  return encode(value, {
    ...rfc8949EncodeOptions,
    typeEncoders: { string: (text: string) => new Token(Type.bytes, bytesFromText(text)) },
  });
}

/** Encodes bytes that are shown as base64, such as Go's []byte. */
function encodeBase64Bytes(bytes: Uint8Array): Uint8Array {
  return concatBytes(new Uint8Array([base64Tag]), encode(bytes));
}

/** Returns a list of items that are already encoded. */
function encodeList(items: readonly Uint8Array[]): Uint8Array {
  return joinBytes([head(Type.array, items.length), ...items]);
}

/** Returns a map of names and values that are already encoded, in the given order. */
function encodeMap(entries: readonly (readonly [key: Uint8Array, value: Uint8Array])[]): Uint8Array {
  return joinBytes([head(Type.map, entries.length), ...entries.flat()]);
}

/** Returns the head of a list or map. It is encoded like a whole number, with different first three bits. */
function head({ majorEncoded }: Type, count: number): Uint8Array {
  const [first = 0, ...rest] = encode(count);
  return new Uint8Array([majorEncoded | first, ...rest]);
}
