/**
 * VS Code creates a decoration for each bracket in the visible lines, in every language, at least until a document has
 * its final one (ColorizedBracketPairsDecorationProvider). Their time grows faster than their number: 80,000 block a
 * window for several seconds.
 */
const maxBrackets = 50_000;
/** About as many lines as an editor shows at once. */
const visibleLines = 50;

const lineFeed = 0x0a;
const brackets = new Set(Buffer.from('()[]{}'));

/** Returns true if a text has so many brackets in a few lines that VS Code freezes when it shows them. */
export function hasTooManyBrackets(text: Uint8Array): boolean {
  let found = 0;
  let lines = 0;
  for (const byte of text) {
    if (byte === lineFeed) {
      lines++;
      found = lines % visibleLines === 0 ? 0 : found;
    } else if (brackets.has(byte) && ++found > maxBrackets) {
      return true;
    }
  }
  return false;
}
