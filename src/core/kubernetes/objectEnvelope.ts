/** Reads the envelope that an API server writes around an object in protobuf. */

import { startsWithBytes } from '../base/bytes';
import type { Problem } from '../base/decodingProblem';
import { ProblemError } from '../base/decodingProblem';
import { WireReader, wireType } from '../protobuf/wireReader';

/**
 * `k8s\0`. Every protobuf value of the API server begins with it (k8s.io/apimachinery, runtime/serializer/protobuf).
 */
const magic = Uint8Array.of(0x6b, 0x38, 0x73, 0x00);

/** The envelope that the API server writes around each object: runtime.Unknown. */
export interface Envelope {
  readonly apiVersion: string;
  readonly kind: string;
  /** The position of the object's message, in bytes from the beginning of the value. */
  readonly start: number;
  readonly end: number;
  /** Set if the value is truncated. */
  readonly problem?: Problem;
}

export function hasEnvelope(value: Uint8Array): boolean {
  return startsWithBytes(value, magic);
}

/**
 * Reads the envelope. If the value is truncated, returns the kind and the position of the object together with the
 * problem.
 * @throws {ProblemError} if the bytes after the prefix are not an envelope.
 */
export function readEnvelope(value: Uint8Array): Envelope {
  const reader = new WireReader(value, magic.length);
  const envelope = { apiVersion: '', kind: '', start: value.length, end: value.length };
  try {
    while (reader.hasMore) {
      readField(reader, envelope);
    }
  } catch (error) {
    if (envelope.kind === '' || !(error instanceof ProblemError) || error.code !== 'truncated') {
      throw error;
    }
    const { code, offset } = error;
    return { ...envelope, problem: { code, offset } };
  }
  if (envelope.kind === '') {
    throw new ProblemError('badEnvelope', magic.length);
  }
  return envelope;
}

function readField(reader: WireReader, envelope: { -readonly [Name in keyof Envelope]: Envelope[Name] }): void {
  const offset = reader.position;
  const tag = reader.tag();
  if ((tag & 7) !== wireType.bytes) {
    reader.skip(tag);
    return;
  }
  const number = tag >>> 3;
  if (number === 2) {
    // The beginning of the object is known even if its end is missing.
    const before = reader.position;
    const length = reader.uint32();
    envelope.start = reader.position;
    envelope.end = Math.min(reader.end, reader.position + length);
    reader.position = before;
    reader.lengthDelimited();
    return;
  }
  const start = reader.lengthDelimited();
  if (number === 1) {
    const { apiVersion = envelope.apiVersion, kind = envelope.kind } = typeMetaAt(reader.bytes, start, reader.position);
    envelope.apiVersion = apiVersion;
    envelope.kind = kind;
  } else if (number === 3 && reader.position > start) {
    // contentEncoding: nothing writes one, and its meaning is not specified.
    throw new ProblemError('badEnvelope', offset);
  }
}

/**
 * Returns a reader of the object's message, without reading the kind.
 *
 * @throws {ProblemError} if the bytes after the prefix are not an envelope.
 */
export function readerInsideEnvelope(value: Uint8Array): WireReader {
  const reader = new WireReader(value, magic.length);
  let start = value.length;
  let end = value.length;
  while (reader.hasMore) {
    const tag = reader.tag();
    if (tag === (2 << 3) + wireType.bytes) {
      start = reader.lengthDelimited();
      end = reader.position;
    } else {
      reader.skip(tag);
    }
  }
  reader.narrow(start, end);
  return reader;
}

type TypeMeta = Partial<Pick<Envelope, 'apiVersion' | 'kind'>>;

/**
 * The last types, by their length in bytes. A cluster has few of them, and comparing one is faster than making its
 * strings.
 */
const recentTypes: ({ readonly bytes: Uint8Array; readonly type: TypeMeta } | undefined)[] = Array.from({
  length: 100,
});

function typeMetaAt(value: Uint8Array, start: number, end: number): TypeMeta {
  const bytes = value.subarray(start, end);
  const recent = recentTypes[bytes.length];
  if (recent && startsWithBytes(bytes, recent.bytes)) {
    return recent.type;
  }
  const type = readTypeMeta(new WireReader(value, start, end));
  if (bytes.length < recentTypes.length) {
    recentTypes[bytes.length] = { bytes: new Uint8Array(bytes), type };
  }
  return type;
}

function readTypeMeta(reader: WireReader): TypeMeta {
  let apiVersion: string | undefined;
  let kind: string | undefined;
  while (reader.hasMore) {
    const tag = reader.tag();
    if (tag === (1 << 3) + wireType.bytes) {
      apiVersion = reader.text();
    } else if (tag === (2 << 3) + wireType.bytes) {
      kind = reader.text();
    } else {
      reader.skip(tag);
    }
  }
  return { apiVersion, kind };
}
