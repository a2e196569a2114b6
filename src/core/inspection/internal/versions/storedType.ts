import { hasEnvelope, readEnvelope } from '../../../kubernetes/objectEnvelope';
import { decodeValue } from '../../../values/decodeValue';

/** What a stored object says about itself. */
export interface StoredType {
  /** Such as `v1` or `apps/v1`. */
  readonly apiVersion: string;
  readonly kind: string;
}

/** API version and kind have at most 400 characters in Kubernetes. */
const headBytes = 512;

/**
 * API servers write the two fields first: sorted by name for custom resources, in the order of Go's TypeMeta for
 * others.
 */
const jsonHead = /^\s*\{\s*"(apiVersion|kind)"\s*:\s*"([^"\\]+)"\s*,\s*"(apiVersion|kind)"\s*:\s*"([^"\\]+)"/;

/**
 * Returns the API version and the kind of a stored object; undefined if the value has none, or if it is cut off.
 * Usually reads no more than the beginning of the value.
 */
export function storedType(value: Uint8Array): StoredType | undefined {
  if (hasEnvelope(value)) {
    try {
      const { apiVersion, kind, problem } = readEnvelope(value);
      return problem ? undefined : { apiVersion, kind };
    } catch {
      return undefined;
    }
  }
  const head = Buffer.from(value.buffer, value.byteOffset, Math.min(value.length, headBytes)).toString('latin1');
  const [, first, one = '', second, other = ''] = jsonHead.exec(head) ?? [];
  if (first !== undefined && first !== second) {
    if (!endsAnObject(value)) {
      return undefined;
    }
    return first === 'kind' ? { apiVersion: other, kind: one } : { apiVersion: one, kind: other };
  }
  const { apiVersion, kind } = decodeValue(value, value);
  return apiVersion && kind ? { apiVersion, kind } : undefined;
}

/** Returns true if the last character is a closing brace. API servers write a line break after it. */
function endsAnObject(value: Uint8Array): boolean {
  const last = value.findLastIndex(byte => byte > 0x20);
  return value[last] === 0x7d;
}
