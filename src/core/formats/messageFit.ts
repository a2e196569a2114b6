/**
 * Measures how well a message type fits the bytes of a value.
 *
 * Checks bytes against a type. Decoders of protobuf accept almost anything: they skip unknown fields, cut numbers that
 * are too large and do not compare wire types. Saving what they return would lose data without a sign.
 */
import { isUtf8 } from 'node:buffer';
import type { DescField, DescMessage, Registry } from '@bufbuild/protobuf';
import { ScalarType } from '@bufbuild/protobuf';
import { getOrCreate } from '../base/collections';
import { ProblemError, problemOf } from '../base/decodingProblem';
import type { WireSpan } from '../protobuf/byteWriter';
import { readSpans } from '../protobuf/byteWriter';
import { WireReader, wireType } from '../protobuf/wireReader';
import { pathText } from './json';

export interface MessageFit {
  /** `whole` if the type describes every byte. */
  readonly kind: 'whole' | 'partial' | 'none';
  /**
   * If `partial`: the first field that decoding and encoding would lose, usually because the type lacks it, such as
   * `items.7`.
   */
  readonly lostField?: string;
  /**
   * About how many characters the names in its text have. Two bytes can be a message with hundreds of fields that have
   * their default value.
   */
  readonly namesLength: number;
}

/** As in the libraries of protobuf. */
const maxDepth = 100;

/** What a field contains: the type of a number or a string, or the fields of a message by their numbers. */
type Content = Pick<DescField, 'scalar' | 'enum' | 'message' | 'utf8Validation'> & {
  readonly name: string;
  readonly isList?: boolean;
  readonly entry?: (number: number) => Content | undefined;
};

/** Returns how much of the bytes a type describes. Never throws. */
export function measureMessageFit(bytes: Uint8Array, type: DescMessage, registry: Registry): MessageFit {
  let lostField: string | undefined;
  let namesLength = 0;
  const lose = (path: readonly string[]) => {
    lostField ??= pathText(path);
  };

  const checkFields = (
    parent: Pick<Content, 'message' | 'entry'>,
    start: number,
    end: number,
    path: readonly string[],
  ) => {
    demand(path.length <= maxDepth);
    const spans = readSpans(bytes, start, end);
    const packed = parent.message?.typeName === 'google.protobuf.Any' ? packedType(spans, path) : undefined;
    const fields = parent.message && fieldsOf(parent.message);
    namesLength += fields?.namesLength ?? 0;
    const messages = new Set<number>();
    for (const span of spans) {
      const field: Content | undefined =
        packed && span.number === 2
          ? { name: 'value', message: packed, scalar: undefined, enum: undefined, utf8Validation: false }
          : (parent.entry?.(span.number) ?? fields?.byNumber.get(span.number));
      // Groups are a relic of proto2.
      if (!field || span.wire === wireType.startGroup) {
        lose([...path, String(span.number)]);
      } else if (field.message || field.entry) {
        demand(span.wire === wireType.bytes);
        // A message that occurs twice is merged, and the result can be something that neither of its parts is.
        if (!field.isList && !field.entry && messages.has(span.number)) {
          lose([...path, field.name]);
        }
        messages.add(span.number);
        checkFields(field, span.content, span.end, [...path, field.name]);
      } else if (
        !fitsScalar(bytes, span, field) ||
        !hasText(bytes.subarray(span.content, span.end), field, parent.message)
      ) {
        lose([...path, field.name]);
      }
    }
  };

  /** Returns the type that an Any names at the end of its URL. */
  const packedType = (spans: readonly WireSpan[], path: readonly string[]) => {
    const span = spans.findLast(({ number }) => number === 1);
    const url = span ? Buffer.from(bytes.subarray(span.content, span.end)).toString() : '';
    const name = url.slice(url.lastIndexOf('/') + 1);
    // The library writes this URL, whichever the text has (test/otherPrograms/protobuf-es-any-url.sh).
    if (url !== '' && url !== `type.googleapis.com/${name}`) {
      lose([...path, 'type_url']);
    }
    return registry.getMessage(name);
  };

  try {
    checkFields({ message: type }, 0, bytes.length, []);
    return lostField === undefined ? { kind: 'whole', namesLength } : { kind: 'partial', lostField, namesLength };
  } catch (error) {
    problemOf(error);
    return { kind: 'none', namesLength: 0 };
  }
}

interface Fields {
  readonly byNumber: ReadonlyMap<number, Content>;
  readonly namesLength: number;
}

const knownFields = new WeakMap<DescMessage, Fields>();

/**
 * Omits fields that the library confuses, such as `user_id` and `userId`: it has one property for both, or reads a name
 * as that of the other.
 */
function fieldsOf(type: DescMessage): Fields {
  return getOrCreate(knownFields, type, () => {
    const namesOf = ({ name, jsonName, localName }: DescField) => [...new Set([name, jsonName, localName])];
    const uses = new Map<string, number>();
    for (const name of [...type.fields.flatMap(namesOf), ...type.oneofs.map(({ localName }) => localName)]) {
      uses.set(name, (uses.get(name) ?? 0) + 1);
    }
    const distinct = type.fields.filter(field =>
      namesOf(field).every(name => uses.get(name) === 1 && name !== '__proto__'),
    );
    return {
      byNumber: new Map(distinct.map(field => [field.number, contentOf(field)])),
      namesLength: type.fields.reduce((sum, { name }) => sum + `${name}: 0\n`.length, 0),
    };
  });
}

/** Returns false for what the text of a well-known type omits or changes. */
function hasText(content: Uint8Array, field: Content, parent: DescMessage | undefined): boolean {
  switch (parent?.typeName) {
    case 'google.protobuf.Any':
      // A value is only checked here if its type is unknown.
      return field.name !== 'value' || content.length === 0;
    case 'google.protobuf.FieldMask':
      return content.length > 0 && !content.includes(','.charCodeAt(0));
    default:
      return field.enum?.typeName !== 'google.protobuf.NullValue' || content.every(byte => byte === 0);
  }
}

function contentOf(field: DescField): Content {
  const { name, scalar, message, utf8Validation } = field;
  const content = { name, scalar, enum: field.enum, message, utf8Validation };
  if (field.fieldKind !== 'map') {
    return { ...content, isList: field.fieldKind === 'list' };
  }
  const none = { ...content, scalar: undefined, enum: undefined, message: undefined };
  return {
    ...none,
    entry: number => [undefined, { ...none, scalar: field.mapKey }, { ...content, name: 'value' }][number],
  };
}

/**
 * Returns false for what the decoder would drop: a number that an enum of proto2 lacks, and the byte order mark of a
 * string in proto2.
 * @throws {ProblemError} if the field has a different type.
 */
function fitsScalar(bytes: Uint8Array, span: WireSpan, field: Content): boolean {
  const { scalar = ScalarType.INT32 } = field;
  const wire = wireTypeOf(scalar);
  demand(span.wire === wire || (span.wire === wireType.bytes && field.isList === true));
  const content = bytes.subarray(span.content, span.end);
  if (scalar === ScalarType.STRING) {
    demand(isUtf8(content));
    return field.utf8Validation || !(content[0] === 0xef && content[1] === 0xbb && content[2] === 0xbf);
  }
  if (wire !== wireType.varint) {
    demand(wire === wireType.bytes || content.length % (wire === wireType.fixed32 ? 4 : 8) === 0);
    return true;
  }
  const [least, max] = varintRanges[scalar] ?? [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  let isKnown = true;
  for (const reader = new WireReader(content); reader.hasMore; ) {
    const value = Number(reader.int64());
    demand(value >= least && value <= max);
    isKnown &&= !field.enum || field.enum.open || value in field.enum.value;
  }
  return isKnown;
}

/** Of the types that have less than 64 bits, as they are on the wire. */
const varintRanges: Partial<Record<ScalarType, readonly [number, number]>> = {
  [ScalarType.BOOL]: [0, 1],
  [ScalarType.INT32]: [-(2 ** 31), 2 ** 31 - 1],
  [ScalarType.UINT32]: [0, 2 ** 32 - 1],
  [ScalarType.SINT32]: [0, 2 ** 32 - 1],
};

/** Source: protobuf.dev/programming-guides/encoding. */
function wireTypeOf(scalar: ScalarType): number {
  switch (scalar) {
    case ScalarType.STRING:
    case ScalarType.BYTES:
      return wireType.bytes;
    case ScalarType.DOUBLE:
    case ScalarType.FIXED64:
    case ScalarType.SFIXED64:
      return wireType.fixed64;
    case ScalarType.FLOAT:
    case ScalarType.FIXED32:
    case ScalarType.SFIXED32:
      return wireType.fixed32;
    default:
      return wireType.varint;
  }
}

function demand(condition: boolean): void {
  if (!condition) {
    throw new ProblemError('wrongWireType', 0);
  }
}
