/**
 * The body of a kms v2 value (k8s.io/apiserver, encrypt/envelope/kmsv2/v2/api.proto), with the position of each field.
 */

import { concatBytes, emptyBytes, textFromBytes } from '../../../base/bytes';
import { ProblemError, problemOf } from '../../../base/decodingProblem';
import { WireReader, wireType } from '../../../protobuf/wireReader';
import type {
  EncryptedObject,
  EnvelopePart,
  EnvelopePartName,
  EnvelopeProblem,
  EnvelopeProblemCode,
} from '../../atRestEnvelope';

/** What the plugin has encrypted (field 5). */
export const dekSourceTypes = { aesGcmKey: 0, hkdfSha256ExtendedNonceSeed: 1 } as const;

export interface ReadEncryptedObject {
  readonly object: EncryptedObject;
  /** Contiguous over all parsed bytes. The encrypted data is one part, `ciphertext`. */
  readonly parts: readonly EnvelopePart[];
  readonly problem?: EnvelopeProblem;
}

/** Bytes (kmsv2/envelope.go). */
const maxKeyId = 1024;
const maxDekSource = 1024;
const maxAnnotations = 32 * 1024;
/** The maximum number of entries within the size limit, given that each has a name, a value and their headers. */
const maxAnnotationEntries = 8 * 1024;

const field = { encryptedData: 1, keyId: 2, encryptedDekSource: 3, annotations: 4, dekSourceType: 5 } as const;

/**
 * Parses the message that begins at `start` and extends to the end of `value`. Never throws: errors are in `problem`,
 * and the unparsed bytes are one part.
 */
export function readEncryptedObject(value: Uint8Array, start: number): ReadEncryptedObject {
  const reader = new ObjectReader(new WireReader(value, start));
  try {
    reader.read();
    return { object: reader.object(), parts: reader.parts, ...checked(reader) };
  } catch (error) {
    const { code: cause, offset } = problemOf(error);
    const code = cause === 'truncated' ? 'badLength' : 'badProtobuf';
    const end = reader.parts.at(-1)?.end ?? start;
    const rest: EnvelopePart[] = end < value.length ? [{ name: 'rest', start: end, end: value.length }] : [];
    return { object: reader.object(), parts: [...reader.parts, ...rest], problem: { code, offset } };
  }
}

/** Encodes an object like the API server does: each field once, in order. */
export function writeEncryptedObject(object: EncryptedObject): Uint8Array {
  const annotations = [...object.annotations].map(([name, bytes]) =>
    lengthDelimited(field.annotations, lengthDelimited(1, Buffer.from(name)), lengthDelimited(2, bytes)),
  );
  const isZero = object.dekSourceType === 0;
  // Fields with the value zero are omitted (proto3).
  const sourceType = isZero ? [] : [varint(field.dekSourceType * 8 + wireType.varint), varint(object.dekSourceType)];
  return concatBytes(
    lengthDelimited(field.encryptedData, object.encryptedData),
    lengthDelimited(field.keyId, Buffer.from(object.keyId)),
    lengthDelimited(field.encryptedDekSource, object.encryptedDekSource),
    ...annotations,
    ...sourceType,
  );
}

class ObjectReader {
  readonly parts: EnvelopePart[] = [];
  annotationBytes = 0;
  /** The positions of fields that can have a problem. */
  readonly places: Partial<Record<keyof typeof field, number>> = {};
  private encryptedData: Uint8Array = emptyBytes;
  private keyId = '';
  private encryptedDekSource: Uint8Array = emptyBytes;
  private dekSourceType = 0;
  private readonly annotations = new Map<string, Uint8Array>();

  constructor(readonly wire: WireReader) {}

  object(): EncryptedObject {
    const { encryptedData, keyId, encryptedDekSource, dekSourceType, annotations } = this;
    return { encryptedData, keyId, encryptedDekSource, dekSourceType, annotations };
  }

  /**
   * Follows the rules of protobuf: if a field occurs twice, the last one counts. A field with an unexpected wire type
   * is unknown.
   */
  read(): void {
    while (this.wire.hasMore) {
      const start = this.wire.position;
      const tag = this.wire.tag();
      const number = Math.floor(tag / 8);
      const type = tag % 8;
      if (type === wireType.bytes && number >= field.encryptedData && number <= field.annotations) {
        this.readBytesField(number, start);
      } else if (type === wireType.varint && number === field.dekSourceType) {
        const at = this.wire.position;
        this.dekSourceType = this.wire.uint32();
        this.places.dekSourceType = at;
        this.addPart('fieldHeader', start, at);
        this.addPart('dekSourceType', at, this.wire.position);
      } else {
        skipField(this.wire, tag);
        this.addPart('unknownField', start, this.wire.position);
      }
    }
  }

  private readBytesField(number: number, start: number): void {
    const bytes = this.wire.content();
    const at = this.wire.position - bytes.length;
    switch (number) {
      case field.encryptedData:
        this.encryptedData = bytes;
        this.places.encryptedData = at;
        break;
      case field.keyId:
        this.keyId = requireText(bytes, at);
        this.places.keyId = at;
        break;
      case field.encryptedDekSource:
        this.encryptedDekSource = bytes;
        this.places.encryptedDekSource = at;
        break;
      default:
        this.readAnnotation(bytes, at);
    }
    this.addPart('fieldHeader', start, at);
    this.addPart(partOfField[number] ?? 'unknownField', at, this.wire.position);
  }

  /** Parses an entry of a map: {1 key, 2 value}. */
  private readAnnotation(entry: Uint8Array, at: number): void {
    const inner = new WireReader(this.wire.bytes, at, at + entry.length);
    let name = '';
    let content: Uint8Array = emptyBytes;
    while (inner.hasMore) {
      const tag = inner.tag();
      if (tag === 8 + wireType.bytes) {
        name = requireText(inner.content(), at);
      } else if (tag === 16 + wireType.bytes) {
        content = inner.content();
      } else {
        skipField(inner, tag);
      }
    }
    if (this.annotations.size < maxAnnotationEntries) {
      this.annotations.set(name, content);
    }
    this.annotationBytes += Buffer.byteLength(name) + content.length;
    this.places.annotations ??= at;
  }

  private addPart(name: EnvelopePartName, start: number, end: number): void {
    if (end > start) {
      this.parts.push({ name, start, end });
    }
  }
}

function requireText(bytes: Uint8Array, at: number): string {
  const text = textFromBytes(bytes);
  if (text === undefined) {
    throw new ProblemError('badEnvelope', at);
  }
  return text;
}

/** Refuses a group, which this message has never contained. */
function skipField(reader: WireReader, tag: number): void {
  if ((tag & 7) === wireType.startGroup) {
    throw new ProblemError('badTag', reader.position);
  }
  reader.skip(tag);
}

const partOfField: Readonly<Record<number, EnvelopePartName>> = {
  [field.encryptedData]: 'ciphertext',
  [field.keyId]: 'keyId',
  [field.encryptedDekSource]: 'encryptedDek',
  [field.annotations]: 'annotation',
};

/** Returns why the API server would reject a well-formed message (ValidateEncryptedObject in kmsv2/envelope.go). */
function checked(reader: ObjectReader): { readonly problem?: EnvelopeProblem } {
  const { encryptedData, keyId, encryptedDekSource, dekSourceType } = reader.object();
  const { places, wire } = reader;
  const problem = (code: EnvelopeProblemCode, offset = wire.end) => ({ problem: { code, offset } });
  if (dekSourceType > dekSourceTypes.hkdfSha256ExtendedNonceSeed) {
    return problem('unknownDekSourceType', places.dekSourceType);
  }
  if (encryptedData.length === 0 || keyId === '' || encryptedDekSource.length === 0) {
    return problem('missingField');
  }
  if (encryptedDekSource.length > maxDekSource) {
    return problem('fieldTooLong', places.encryptedDekSource);
  }
  if (Buffer.byteLength(keyId) > maxKeyId) {
    return problem('fieldTooLong', places.keyId);
  }
  return reader.annotationBytes > maxAnnotations ? problem('fieldTooLong', places.annotations) : {};
}

function lengthDelimited(number: number, ...contents: readonly Uint8Array[]): Uint8Array {
  const content = concatBytes(...contents);
  return concatBytes(varint(number * 8 + wireType.bytes), varint(content.length), content);
}

function varint(value: number): Uint8Array {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 128)) {
    bytes.push((rest % 128) + 0x80);
  }
  return Uint8Array.of(...bytes, rest);
}
