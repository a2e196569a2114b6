import { startsWithBytes } from '../base/bytes';

const slash = 0x2f;

/** Returns true if a key is a prefix followed by ASCII without a slash. What was learned about one such key holds for the others. */
export function isDirectlyIn(key: Uint8Array, prefix: Uint8Array): boolean {
  for (let at = key.length - 1; at >= prefix.length; at--) {
    if (key[at] === slash || (key[at] as number) > 0x7f) {
      return false;
    }
  }
  return startsWithBytes(key, prefix);
}
