/**
 * Plain JSON is that of other programs than Kubernetes. If it is stored on one line, its document shows it on several.
 */

import { createScanner } from 'jsonc-parser';
import type { DecodedValue } from '../../../kubernetes/decodedValue';
import { findOneLineJson } from '../../plainJson';

/** Deeply nested lists grow by hundreds of spaces for each character. Real documents stay well below these limits. */
const maxGrowth = 16;
const maxFormattedLength = 8 * 1024 * 1024;
const indentation = '  ';

/**
 * Returns JSON with one field or element in each line. Only whitespace changes, so numbers, escapes and duplicate names
 * stay as they are written. The formatter of jsonc-parser is not used, because applying its edits takes quadratic time.
 * @param validText Can begin with a byte order mark.
 * @returns undefined if the result would be too long.
 */
export function formatJson(validText: string): string | undefined {
  const text = validText.trim();
  const limit = Math.min(maxGrowth * text.length, maxFormattedLength);
  const scanner = createScanner(text, true);
  let formatted = '';
  let depth = 0;
  let previous = '';
  while (scanner.getPosition() < text.length) {
    scanner.scan();
    const token = text.slice(scanner.getTokenOffset(), scanner.getPosition());
    const isAfterOpening = previous === '{' || previous === '[';
    const isClosing = token === '}' || token === ']';
    depth += Number(isAfterOpening) - Number(isClosing);
    // Empty brackets stay together.
    if (previous === ',' || isAfterOpening !== isClosing) {
      formatted += `\n${indentation.repeat(depth)}`;
    }
    formatted += token === ':' ? ': ' : token;
    if (formatted.length > limit) {
      return undefined;
    }
    previous = token;
  }
  return `${formatted}\n`;
}

/** Returns the text that the document of one-line JSON shows; undefined for a value that is not shown formatted. */
export function formatOneLineJson(decoded: DecodedValue): string | undefined {
  const text = findOneLineJson(decoded);
  return text && formatJson(text);
}

/**
 * Returns a function that translates positions in JSON to those in its formatted text. Call it with ascending
 * positions.
 */
export function followPositions(stored: string, formatted: string): (position: number) => number {
  let inStored = 0;
  let inFormatted = 0;
  return position => {
    while (inStored < position && inFormatted < formatted.length) {
      if (stored[inStored] === formatted[inFormatted]) {
        inStored++;
        inFormatted++;
      } else if (/\s/.test(stored.charAt(inStored))) {
        inStored++;
      } else {
        inFormatted++;
      }
    }
    return inFormatted;
  };
}
