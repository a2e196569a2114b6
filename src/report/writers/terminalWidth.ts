/**
 * Measures and pads text by the columns that it takes in a terminal, where Chinese and Japanese characters take two.
 */
import { sumOf } from '#core/base/collections';

/** Text in which each character takes one column: ASCII, and the symbols of our reports. */
const narrowText = /^[ -~·×…→✓✕•▲○–›≈≥]*$/;

/** On Node 20, the time of string-width grows faster than the length of a text, and a key can have a megabyte. */
const pieces = /.{1,256}/gsu;

/** Returns the number of columns of a line without control characters. */
export function terminalWidth(line: string): number {
  if (narrowText.test(line)) {
    return line.length;
  }
  // The package takes tens of milliseconds to start, and most commands never need it.
  const stringWidth: (text: string) => number = require('string-width').default;
  return sumOf(line.match(pieces) ?? [], stringWidth);
}

/** Adds spaces to a line until it takes `columns`. */
export function padToWidth(line: string, columns: number, alignment: 'left' | 'right' = 'left'): string {
  const spaces = ' '.repeat(Math.max(0, columns - terminalWidth(line)));
  return alignment === 'left' ? line + spaces : spaces + line;
}
