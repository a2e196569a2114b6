/** Text from a cluster, a file or a server, for use in our own sentences. */

/** Maximum length in characters. A key can have a megabyte, but a notification should not. */
const maxShown = 200;

/**
 * Returns text for one line: its beginning, with an ellipsis if something was omitted, and with a replacement for control
 * characters and for those that change the writing direction, which could reorder the text around it.
 */
export function shortened(text: string): string {
  const characters = [...withoutControls(text.slice(0, 2 * maxShown))];
  return characters.length > maxShown || text.length > 2 * maxShown
    ? `${characters.slice(0, maxShown).join('')}…`
    : characters.join('');
}

/** Replaces what could break a line or reorder it. */
export function withoutControls(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, '\uFFFD');
}

/**
 * Returns a name from a cluster, such as a kind or the name of an encryption key, for use in a sentence or a list of facts.
 * Anything that does not look like a name is quoted and escaped, so that it cannot pass for our own words.
 */
export function nameText(name: string): string {
  return /^[\w.:/@+-]+$/.test(name) ? shortened(name) : quotedText(name);
}

/** Returns text from a cluster in quotes, so that it cannot pass for our own words. */
export function quotedText(text: string): string {
  return `"${shortened(text).replaceAll('"', '\\"')}"`;
}
