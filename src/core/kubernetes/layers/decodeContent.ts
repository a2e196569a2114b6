import type { DecodedValue } from '../decodedValue';
import { decodeValue } from '../decodeValue';
import { describeRegistryKey, type EtcdPrefixes } from '../registryPath';
import { unpackValue } from './unpackValue';

/**
 * Like `decodeValue`, for the content of a value that is compressed or in base64: this is what its document shows, and
 * what is searched, compared and exported. An API server unpacks nothing, so the values of its keys are decoded as they
 * are.
 * @param maxSize the maximum size of the content in bytes. If it is larger, the result has the stored bytes and the
 * problem `tooLarge`.
 */
export function decodeContent(
  key: Uint8Array,
  value: Uint8Array,
  etcdPrefixes: EtcdPrefixes,
  maxSize?: number,
): DecodedValue {
  const unpacked = describeRegistryKey(key, etcdPrefixes) ? undefined : unpackValue(value, maxSize);
  if (!unpacked || (unpacked.layers.length === 0 && !unpacked.isTooLarge)) {
    return decodeValue(key, value);
  }
  const { layers, content, isTooLarge } = unpacked;
  return isTooLarge
    ? { format: 'binary', value, layers, problem: { code: 'tooLarge', offset: 0 } }
    : { ...decodeValue(key, content), layers };
}

/**
 * Returns true if {@link decodeContent} did not unpack a value. A text has the same problem if it is only too large to
 * be read as an object.
 */
export function isTooLargeToUnpack({ layers, format, problem }: DecodedValue): boolean {
  return layers !== undefined && format === 'binary' && problem?.code === 'tooLarge';
}
