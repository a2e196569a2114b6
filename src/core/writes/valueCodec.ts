/** Decrypts and encrypts the values of a change. */
import type { KeyValue } from '../base/keyValue';
import { decompressObject, isCompressedObject } from '../values/compressedStorage';

/** Reads and writes values that are encrypted at rest, or that an API server has compressed. */
export interface ValueCodec {
  /** Returns a value decrypted and unpacked, or the same array if it needs neither or cannot be decrypted. */
  plaintextOf(key: Uint8Array, value: Uint8Array): Promise<Uint8Array>;
  /** Returns true for a compressed object, also inside an encryption that can be decrypted. */
  isCompressed(key: Uint8Array, value: Uint8Array): Promise<boolean>;
  /**
   * Returns what to store for a changed plaintext, encrypted as `former` is.
   * @throws EtcdscopeError `encryption.keyMissing` or `encryption.kmsRequired` if it cannot be encrypted.
   */
  stored(key: Uint8Array, plaintext: Uint8Array, former: Uint8Array): Promise<Uint8Array>;
}

/** Decrypts nothing. */
export const plainCodec: ValueCodec = {
  plaintextOf: async (_key, value) => decompressObject(value),
  isCompressed: async (_key, value) => isCompressedObject(value),
  stored: async (_key, plaintext) => plaintext,
};

/** @param plaintext What {@link ValueCodec.plaintextOf} has returned for the value. */
export function isDecrypted(value: Uint8Array, plaintext: Uint8Array): boolean {
  return plaintext !== value && !isCompressedObject(value);
}

/**
 * Changes a value that can be encrypted. It is only encrypted again if it has changed. A changed object is stored
 * without compression, which every API server reads.
 * @param change Returns the same array if nothing changes.
 */
export async function changedValue(
  codec: ValueCodec,
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
  change: (plaintext: Uint8Array) => Uint8Array | Promise<Uint8Array>,
): Promise<Uint8Array> {
  const plaintext = await codec.plaintextOf(key, value);
  const changed = await change(plaintext);
  if (changed === plaintext) {
    return value;
  }
  return isDecrypted(value, plaintext) ? codec.stored(key, changed, value) : changed;
}
