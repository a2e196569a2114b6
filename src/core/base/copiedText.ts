/** V8 copies a part of a text that is shorter than this (SlicedString::kMinLength). */
const minSliceLength = 13;

/** Returns a text with its own memory. V8 otherwise keeps the whole text that a part is from. */
export function copiedText(text: string): string {
  return text.length < minSliceLength ? text : Buffer.from(text, 'utf16le').toString('utf16le');
}
