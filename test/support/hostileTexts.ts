/**
 * Texts that mean harm: of any length, each a trap for a parser that goes back, or that looks at the rest again at each
 * step.
 */

export interface HostileText {
  readonly name: string;
  /** A text of about so many characters. */
  ofLength(characters: number): string;
}

/** What begins the text, what is repeated, and what ends it. */
const runs: Readonly<Record<string, readonly [before: string, unit: string, after: string]>> = {
  'spaces within a name': ['a: b\n  c', ' ', 'd'],
  'spaces before a letter': ['', ' ', 'x'],
  'spaces at the end': ['a: b', ' ', ''],
  tabs: ['a:', '\t', 'x'],
  'empty lines': ['a: b\n', '\n', 'c: d'],
  'lines of spaces': ['a: |\n  b\n', ' \n', 'c'],
  'line ends of Windows': ['a', '\r\n', 'b\n'],
  'carriage returns': ['a', '\r', 'b'],
  'colons without spaces': ['a', ':', 'b'],
  'colons with spaces': ['a', ' :', 'b'],
  quotes: ['', '"', 'x'],
  apostrophes: ['', "'", 'x'],
  'an open quote with escapes': ['"', '\\"', ''],
  backslashes: ['"', '\\', ''],
  dashes: ['', '- ', 'a'],
  hyphens: ['', '-', 'x'],
  comments: ['a', ' #', 'b'],
  'exclamation marks': ['a: ', '! ', 'b'],
  'question marks': ['', '? ', 'a'],
  'open brackets': ['', '[', ''],
  'open braces': ['', '{"a":', ''],
  'empty lists': ['[', '[],', '1]'],
  numbers: ['[', '12345678901234567890,', '1]'],
  zeros: ['', '0', 'x'],
  digits: ['1.', '7', '.'],
  letters: ['', 'a', ''],
  words: ['', 'ab ', ''],
  slashes: ['https:', '/', 'x'],
  'slashes and an at sign': ['', '//', '\n@'],
  'dollar signs': ['', '$(', ''],
  backticks: ['', '`', 'x'],
  'single backticks': ['', '`a', ''],
  pipes: ['', '|', 'x'],
  'percent signs': ['', '%', 'x'],
  'control characters': ['', '\u0001', 'x'],
  'line separators': ['', '\u2028', 'x'],
  umlauts: ['', 'ö', 'x'],
  fields: ['', 'a: b\n', ''],
  'nested fields': ['a:\n', '  b: c\n', ''],
  items: ['a:\n', '- b\n', ''],
  aliases: ['a: &a [b]\nc: [', '*a, ', 'd]'],
};

export const hostileTexts: readonly HostileText[] = [
  ...Object.entries(runs).map(([name, [before, unit, after]]) => ({
    name,
    ofLength: (characters: number) =>
      before + unit.repeat(Math.max(1, Math.floor((characters - before.length - after.length) / unit.length))) + after,
  })),
  {
    name: 'ever deeper fields',
    ofLength: characters =>
      Array.from({ length: Math.sqrt(2 * characters) }, (_, depth) => `${' '.repeat(depth)}a:\n`).join(''),
  },
  {
    name: 'lines below many dashes',
    ofLength: characters => `${'- '.repeat(characters / 8)}|\n${`${' '.repeat(3)}b\n`.repeat(characters / 8)}`,
  },
];
