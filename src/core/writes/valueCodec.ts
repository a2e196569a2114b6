/** Decrypts and encrypts the values of a change. */
import type { KeyValue } from '../base/keyValue';

/** Reads and writes values that are encrypted at rest. */
export interface ValueCodec {
  /** Returns the plaintext of a value, or the same array if it is not encrypted or cannot be decrypted. */
  plaintextOf(key: Uint8Array, value: Uint8Array): Promise<Uint8Array>;
  /** Returns what to store for a changed plaintext, encrypted as `former` is. */
  stored(key: Uint8Array, plaintext: Uint8Array, former: Uint8Array): Promise<Uint8Array>;
}

/** Decrypts nothing. */
export const plainCodec: ValueCodec = {
  plaintextOf: async (_key, value) => value,
  stored: async (_key, plaintext) => plaintext,
};

/**
 * Changes a value that can be encrypted. It is only encrypted again if it has changed.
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
  return plaintext === value ? changed : codec.stored(key, changed, value);
}
