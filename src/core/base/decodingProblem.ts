/** The problems that can occur while a value is decoded. */

/** What can be wrong with a value. These are codes; the UI layer has the sentences. */
export type ProblemCode =
  /** The bytes end inside a field. */
  | 'truncated'
  /** A varint of more than ten bytes. */
  | 'badVarint'
  /** A field number of 0, or a wire type that does not exist. */
  | 'badTag'
  /** A known field with an unexpected wire type. */
  | 'wrongWireType'
  /** Messages, lists or objects that are nested deeper than in any real object. */
  | 'tooDeep'
  /** A value that no clock or number type can represent. */
  | 'outOfRange'
  | 'badQuantity'
  | 'badJson'
  /**
   * Invalid CBOR, or CBOR that Kubernetes neither writes nor reads: a duplicate name, `undefined`, numbers of arbitrary
   * size.
   */
  | 'badCbor'
  /** A Kubernetes envelope without a required part. */
  | 'badEnvelope'
  /** A compressed object whose bytes do not match its checksum. */
  | 'badChecksum'
  /** A compressed object with a correct checksum, but an invalid length, stream or content. */
  | 'badCompression'
  /** A compressed object with a correct checksum, but an algorithm that no API server up to 1.38 reads. */
  | 'unknownCompression'
  /** Larger than the maximum size that is decoded. */
  | 'tooLarge';

/** Problems that also prevent an API server from reading the value. */
export const corruptionProblems: ReadonlySet<ProblemCode> = new Set<ProblemCode>([
  'truncated',
  'badVarint',
  'badTag',
  'wrongWireType',
  'badJson',
  'badCbor',
  'badEnvelope',
  'badChecksum',
  'badCompression',
  'unknownCompression',
]);

/** Why a value could not be decoded completely, and at which position. */
export interface Problem {
  readonly code: ProblemCode;
  /** In bytes from the beginning of the value. */
  readonly offset: number;
}

/** Carries a problem out of nested decoding. It is caught where the decoding started. */
export class ProblemError extends Error implements Problem {
  constructor(
    readonly code: ProblemCode,
    readonly offset: number,
  ) {
    // Nobody reads its stack, which takes ten times as long to record as a small value takes to decode.
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(code);
    Error.stackTraceLimit = stackTraceLimit;
    this.name = 'ProblemError';
  }
}

/**
 * Returns the problem that a failed decoding carries. Any other error is not caused by the value and is thrown again.
 */
export function problemOf(error: unknown): Problem {
  if (error instanceof ProblemError) {
    return { code: error.code, offset: error.offset };
  }
  if (error instanceof RangeError) {
    // The value exceeds the runtime's stack or its maximum string length.
    return { code: 'tooLarge', offset: 0 };
  }
  throw error;
}

/**
 * Maximum nesting of messages, lists and objects. The deepest real objects are schemas of custom resources, well below
 * 100.
 */
export const maxNesting = 200;
