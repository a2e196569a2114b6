/**
 * Writes strings in the YAML style that kubectl's writer (sigs.k8s.io/yaml) picks, so that strings that it or other
 * readers would take for a number, a date or a boolean remain strings. There are two differences for readability: tabs
 * stay in a block, and characters outside the Basic Multilingual Plane are not escaped.
 */

import { getOrCreate } from '../base/collections';

/** Words that YAML 1.1 or 1.2 does not read as strings. Those with one letter are old booleans. */
const wordsWithMeaning = new Set(
  ['y', 'n', 'yes', 'no', 'on', 'off', 'true', 'false', 'null', '~', '.nan', '.inf', '+.inf', '-.inf', '<<'].flatMap(
    word => [
      word,
      word.toUpperCase(),
      word.replace(/[a-z]/, letter => letter.toUpperCase()),
      word.replace('nan', 'NaN'),
    ],
  ),
);

/** Most strings of an object: a name, a path, an image. Among them, only `wordsWithMeaning` need quotes. */
const harmless = /^[A-Za-z_/][\w/.-]*$/;
const integer = /^[-+]?0(?:[bB][01]+|[oO]?[0-7]+|[xX][\da-fA-F]+)$/;
const decimal = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;
const timestamp = /^\d{4}-\d{1,2}-\d{1,2}(?:[Tt ]\d{1,2}:\d{1,2}:\d{1,2}(?:\.\d*)?\s*(?:Z|[-+]\d{1,2}(?::?\d{2})?)?)?$/;
/** In YAML 1.1, 1:30 is the number 90. */
const sexagesimal = /^[-+]?\d[\d_]*(?::[0-5]?\d)+(?:\.[\d_]*)?$/;
/** What a string without quotes cannot begin with, end with or contain. */
const notPlain = /^[#,[\]{}&*!|>'"%@`]|^[-?:](?:\s|$)|:(?:\s|$)|\s#|^---|^\.\.\.|^\s|\s$/;
/**
 * Line breaks other than the line feed, control characters, lone surrogates, the byte order mark, and what reorders the
 * text after it.
 */
const needsEscapes = /[^\P{Cc}\t\n]|[\p{Cs}\p{Zl}\p{Zp}\ufeff\ufffe\uffff\u202a-\u202e\u2066-\u2069]/u;

/** Returns a string on one line. Also used for keys. */
export function yamlText(text: string): string {
  if (harmless.test(text)) {
    return text.length <= 5 && wordsWithMeaning.has(text) ? `"${text}"` : text;
  }
  if (text === '' || hasMeaning(text) || text.includes('\n') || text.includes('\t') || needsEscapes.test(text)) {
    return doubleQuoted(text);
  }
  return notPlain.test(text) ? `'${text.replaceAll("'", "''")}'` : text;
}

/**
 * Returns true if a string can be written as a block after `|`: nothing has to be escaped, and no line ends with
 * spaces, which editors would trim.
 */
export function fitsBlock(text: string): boolean {
  return text.includes('\n') && !/^\n*$|^\t|[ \t]$|[ \t]\n/.test(text) && !needsEscapes.test(text);
}

/**
 * Returns the block of a string that {@link fitsBlock}, beginning with `|`. Its lines are indented by `indent` spaces.
 * Ends with a line feed.
 */
export function yamlBlock(text: string, indent: number): string {
  // If the first line is empty or begins with spaces, a reader cannot detect the indentation.
  const hint = /^[ \n]/.test(text) ? '2' : '';
  const keep = chooseChompingIndicator(text);
  const padding = ' '.repeat(indent);
  const lines = text.endsWith('\n') ? text.slice(0, -1) : text;
  // Empty lines stay empty.
  const indented =
    lines.includes('\n\n') || lines.startsWith('\n')
      ? lines.replace(/^(?=[^\n])/gm, padding)
      : padding + lines.replaceAll('\n', `\n${padding}`);
  return `|${hint}${keep}\n${indented}\n`;
}

/** Returns the indicator with which a block keeps exactly the line feeds at the end of a string. */
function chooseChompingIndicator(text: string): string {
  if (text.endsWith('\n\n')) {
    return '+';
  }
  return text.endsWith('\n') ? '' : '-';
}

function hasMeaning(text: string): boolean {
  const withoutUnderscores = text.includes('_') ? text.replaceAll('_', '') : text;
  return (
    wordsWithMeaning.has(text) ||
    (/^[-+.\d]/.test(text) &&
      (decimal.test(withoutUnderscores) ||
        integer.test(withoutUnderscores) ||
        timestamp.test(text) ||
        sexagesimal.test(text)))
  );
}

/** Escape sequences by character. Others are added on first use, about 2,000 at most. */
const escapes = new Map([
  ['\0', '\\0'],
  ['\u0007', '\\a'],
  ['\b', '\\b'],
  ['\t', '\\t'],
  ['\n', '\\n'],
  ['\v', '\\v'],
  ['\f', '\\f'],
  ['\r', '\\r'],
  ['\u001b', '\\e'],
  ['"', '\\"'],
  ['\\', '\\\\'],
]);

function escapeOf(character: string): string {
  return getOrCreate(escapes, character, () => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Returns a string in double quotes, the only style that can represent every string. */
export function doubleQuoted(text: string): string {
  return `"${text.replace(/["\\\p{Cc}\p{Cs}\p{Zl}\p{Zp}\ufeff\ufffe\uffff\u202a-\u202e\u2066-\u2069]/gu, escapeOf)}"`;
}
