import { keyText } from '../core/keyspace/keyText';

/** Bytes. Reports list many keys, and one can have more than a megabyte. */
const maxShown = 300;

/** Returns a key for a report, without its end if it is very long. */
export function shownKey(key: Uint8Array): string {
  return key.length > maxShown ? `${keyText(key.subarray(0, maxShown))}…` : keyText(key);
}
