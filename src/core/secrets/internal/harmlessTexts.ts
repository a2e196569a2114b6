/**
 * Remembers the short texts in which nothing was hidden. The values of a prefix repeat many of their fields, and a
 * comparison judges each unchanged field twice.
 */

import { copiedText } from '../../base/memory';

const maxRemembered = 5000;
/** Characters of a text, together with the name of its field. */
export const maxRememberedLength = 300;

const remembered = new Set<string>();

/** @param judged The text, with everything else that its verdict depends on. */
export function isKnownAsHarmless(judged: string): boolean {
  return remembered.has(judged);
}

export function rememberAsHarmless(judged: string): void {
  if (remembered.size === maxRemembered) {
    remembered.clear();
  }
  // Without a copy, a text would keep the whole value from which it was cut in memory.
  remembered.add(copiedText(judged));
}
