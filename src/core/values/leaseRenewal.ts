import { equalBytes } from '../base/bytes';
import { ProblemError } from '../base/decodingProblem';
import { hasEnvelope, readEnvelope } from '../kubernetes/objectEnvelope';
import { readSpans } from '../protobuf/byteWriter';
import { WireReader, wireType } from '../protobuf/wireReader';
import { decompressObject } from './compressedStorage';

/** The fields by number whose changes do not count, below each field of an object. */
type Ignored = Readonly<Record<number, readonly number[]>>;

/**
 * `generation` and `managedFields`, which change with every write (k8s.io/apimachinery, meta/v1/generated.proto,
 * ObjectMeta).
 */
const bookkeeping = [7, 17];

const ignoredOf = new Map<string, Ignored>([
  // `renewTime` (k8s.io/api, coordination/v1/generated.proto, LeaseSpec).
  ['Lease', { 1: bookkeeping, 2: [4] }],
  // API servers renew theirs, in `masterleases`, by a new generation.
  ['Endpoints', { 1: bookkeeping }],
]);

/**
 * Returns true if a write only extends a Lease, as each node and each controller does every few seconds. Any other
 * change, such as of its holder or duration, is none. False for values that are no Leases in protobuf.
 */
export function isLeaseRenewal(before: Uint8Array, after: Uint8Array): boolean {
  try {
    const earlier = lastingPart(decompressObject(before));
    const later = lastingPart(decompressObject(after));
    return earlier !== undefined && later !== undefined && equalBytes(earlier, later);
  } catch (error) {
    if (error instanceof ProblemError) {
      return false;
    }
    throw error;
  }
}

/** Returns the encoded object without what a renewal changes. Undefined if it is no Lease. */
function lastingPart(value: Uint8Array): Uint8Array | undefined {
  if (!hasEnvelope(value)) {
    return undefined;
  }
  const { kind, start, end, problem } = readEnvelope(value);
  const ignored = ignoredOf.get(kind);
  return ignored && !problem ? Buffer.concat(lastingFields(value, start, end, ignored)) : undefined;
}

function lastingFields(value: Uint8Array, start: number, end: number, ignored: Ignored): Uint8Array[] {
  const parts: Uint8Array[] = [];
  const reader = new WireReader(value, start, end);
  while (reader.hasMore) {
    const from = reader.position;
    const tag = reader.tag();
    const below = ignored[tag >>> 3];
    if (below && (tag & 7) === wireType.bytes) {
      // Without its length, which the ignored fields change.
      parts.push(value.subarray(from, reader.position));
      const content = reader.lengthDelimited();
      parts.push(...fieldsExcept(value, content, reader.position, below));
    } else {
      reader.skip(tag);
      parts.push(value.subarray(from, reader.position));
    }
  }
  return parts;
}

function fieldsExcept(value: Uint8Array, start: number, end: number, ignored: readonly number[]): Uint8Array[] {
  return readSpans(value, start, end)
    .filter(({ number }) => !ignored.includes(number))
    .map(span => value.subarray(span.start, span.end));
}
