import { latin1FromBytes } from '../base/bytes';
import { decompressObject, isCompressedObject } from '../values/compressedStorage';

/** New uids by the former ones. */
export type UidReplacements = Pick<ReadonlyMap<string, string>, 'get' | 'size'>;

const uidLength = 36;
/** Not as a part of a name, such as `pvc-…` or `snapcontent-…`: the object with that name keeps it, as its key does. */
const uids = /(?<![\w.-])[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}(?![_.-])/g;

/** Returns the uids in a value by their positions. */
export function uidsIn(value: Uint8Array): ReadonlyMap<number, string> {
  const text = latin1FromBytes(value);
  return new Map([...text.matchAll(uids)].map(({ 0: uid, index }) => [index, uid]));
}

/**
 * Replaces uids wherever a stored object names them: its own, those of its owners, and those in labels, annotations and
 * fields of custom resources. The new ones have the same length, so that protobuf, JSON, CBOR and YAML stay valid
 * without being decoded.
 *
 * @param replacements The new uid by the former one, both in their usual form of 36 characters.
 * @returns the same array if the value names none of them. Otherwise, a compressed object is returned unpacked.
 */
export function replaceUids(stored: Uint8Array, replacements: UidReplacements): Uint8Array {
  if (replacements.size === 0) {
    return stored;
  }
  const value = decompressObject(stored);
  // A frame that cannot be unpacked can contain a uid literally, and replacing it would break its checksum.
  if (value.length < uidLength || isCompressedObject(value)) {
    return stored;
  }
  const text = latin1FromBytes(value);
  let replaced: Buffer | undefined;
  for (const { 0: uid, index } of text.matchAll(uids)) {
    const replacement = replacements.get(uid);
    if (replacement !== undefined) {
      replaced ??= Buffer.from(value);
      replaced.write(replacement, index, 'latin1');
    }
  }
  return replaced ?? stored;
}
