import { startsWithBytes } from '../../base/bytes';

const slash = 0x2f;

/**
 * Returns true if a key consists of a prefix and ASCII text without a slash. Such keys belong to the same resource and
 * namespace.
 */
export function isDirectlyIn(key: Uint8Array, prefix: Uint8Array): boolean {
  for (let at = key.length - 1; at >= prefix.length; at--) {
    if (key[at] === slash || (key[at] as number) > 0x7f) {
      return false;
    }
  }
  return startsWithBytes(key, prefix);
}
