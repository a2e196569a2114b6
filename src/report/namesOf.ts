import { quoted } from './keyInput';
import { firstNames } from './messageText';

/** Maximum number of keys that a message names. */
const maxNamed = 3;

/** Returns the first keys, and how many there are besides. */
export function namesOf(keys: readonly Uint8Array[]): string {
  return firstNames(keys, maxNamed, quoted);
}
