/** How bytes, times and other values are written as text. */

import type { DecodedValue } from './decodedValue';
import { ProblemList } from './editError';

/** How the bytes of a binary value are written as text that can be edited. */
export type Notation = 'hex' | 'base64';

const bytesALine = 16;
/** As in RFC 2045, section 6.8. */
const base64ALine = 76;

/** Returns bytes as text in lines, which {@link bytesFromNotation} reads. */
export function textOfBytes(bytes: Uint8Array, notation: Notation): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (notation === 'base64') {
    return linesOf(buffer.toString('base64'), base64ALine).join('\n');
  }
  return linesOf(buffer.toString('hex'), bytesALine * 2)
    .map(line => linesOf(line, 2).join(' '))
    .join('\n');
}

function linesOf(text: string, length: number): readonly string[] {
  return text.match(new RegExp(`.{1,${length}}`, 'g')) ?? [];
}

/**
 * Reads bytes as {@link textOfBytes} writes them. Spaces and line breaks can be anywhere, except between the two digits
 * of a byte.
 * @throws {EditError} `notHexadecimal` or `notBase64`, with the position.
 */
export function bytesFromNotation(text: string, notation: Notation): Uint8Array {
  const problems = new ProblemList(text);
  if (notation === 'hex') {
    for (const { 0: digits, index } of text.matchAll(/\S+/g)) {
      const wrong = digits.search(/[^0-9a-f]/i);
      if (wrong >= 0 || digits.length % 2 !== 0) {
        const start = index + (wrong < 0 ? digits.length - 1 : wrong);
        problems.fail('notHexadecimal', { start, end: start + 1 });
      }
    }
    return new Uint8Array(Buffer.from(text.replaceAll(/\s+/g, ''), 'hex'));
  }
  const wrong = /[^A-Za-z0-9+/=\s]|=(?=\s*[^=\s])/.exec(text);
  const digits = text.replaceAll(/\s+/g, '');
  if (wrong || digits.length % 4 !== 0 || /={3}$/.test(digits)) {
    const start = wrong?.index ?? text.trimEnd().length;
    problems.fail('notBase64', { start, end: start + 1 });
  }
  return new Uint8Array(Buffer.from(digits, 'base64'));
}

const nanosecondsOf = new Map([
  ['ns', 1n],
  ['us', 1_000n],
  ['µs', 1_000n],
  ['μs', 1_000n],
  ['ms', 1_000_000n],
  ['s', 1_000_000_000n],
  ['m', 60_000_000_000n],
  ['h', 3_600_000_000_000n],
]);
/** A number and its unit. The sign of the whole duration is removed first. */
const durationParts = /(\d*)(?:\.(\d*))?(ns|us|µs|μs|ms|s|m|h)/y;
const largestDuration = 2n ** 63n - 1n;
/** Maximum length in characters. No duration within the range is longer. */
const maxDuration = 200;

/** Returns nanoseconds, or undefined if the text is not a duration or is out of range. */
export function parseDuration(text: string): bigint | undefined {
  const [, sign = '', rest = ''] = /^([+-]?)(.*)$/s.exec(text) ?? [];
  if (rest === '0') {
    return 0n;
  }
  if (rest === '' || rest.length > maxDuration) {
    return undefined;
  }
  let total = 0n;
  for (let position = 0; position < rest.length; ) {
    durationParts.lastIndex = position;
    const [part, whole = '', fraction = '', unit = ''] = durationParts.exec(rest) ?? [];
    if (part === undefined || whole + fraction === '') {
      return undefined;
    }
    position += part.length;
    const size = nanosecondsOf.get(unit) ?? 0n;
    total += (BigInt(whole + fraction) * size) / 10n ** BigInt(fraction.length);
  }
  if (total > largestDuration) {
    return undefined;
  }
  return sign === '-' ? -total : total;
}

/**
 * Returns true if bytes can be a text in an encoding that includes ASCII, such as Latin-1 or GBK. They do not say in
 * which one.
 */
export function mayBeEncodedText(bytes: Uint8Array): boolean {
  return bytes.every(byte => byte >= 0x20 || byte === 0x09 || byte === 0x0a || byte === 0x0d);
}

/** The languages of configuration files that are recognized by their text. VS Code itself knows only names of files. */
export type GuessedLanguage = 'html' | 'ini' | 'properties' | 'python' | 'shellscript' | 'toml' | 'xml' | 'yaml';

/** Characters at the beginning that are enough to recognize a language. */
const maxRead = 16 * 1024;

const interpreters = /^#!.*?\b(?:(bash|sh|zsh|ksh|dash|ash)|(python[\d.]*))\b/;
const section = /^\s*\[[^\]]+\]+\s*$/;
const assignment = /^\s*["']?[\w.-]+["']?\s*=/;
/** TOML requires quotes around text (toml.io, version 1.0); INI and property files have none. */
const tomlValue = /=\s*(?:["'[{]|true\b|false\b|[-+]?(?:\d|inf\b|nan\b))/;
const yamlEntry = /^(?:- |-$|---(?:\s|$)|\.\.\.$|["'][^"']*["']:(?:\s|$)|[^\s:#"'[{<=][^:=]*:(?:\s|$))/;

/** Returns the language of a text with several lines; undefined if it can be anything. */
export function guessLanguage(text: string): GuessedLanguage | undefined {
  const start = text.slice(0, maxRead).replace(/^\ufeff/, '');
  const [, shell, python] = interpreters.exec(start) ?? [];
  if (shell || python) {
    return shell ? 'shellscript' : 'python';
  }
  if (/^\s*<(?:!doctype html|html)\b/i.test(start)) {
    return 'html';
  }
  if (/^\s*(?:<\?xml\s|<[A-Za-z][\w:.-]*[\s>/])/.test(start)) {
    return 'xml';
  }
  const complete = text.length > maxRead ? start.slice(0, start.lastIndexOf('\n')) : start;
  const lines = complete.split(/\r?\n/).filter(line => line.trim() !== '' && !/^\s*[#;]/.test(line));
  if (lines.length < 2) {
    return undefined;
  }
  if (lines.every(line => section.test(line) || assignment.test(line))) {
    const values = lines.filter(line => assignment.test(line));
    const isToml = values.length > 0 && values.every(line => tomlValue.test(line));
    if (isToml) {
      return 'toml';
    }
    return lines.some(line => section.test(line)) ? 'ini' : 'properties';
  }
  return lines.every(line => /^\s/.test(line) || yamlEntry.test(line)) && yamlEntry.test(lines[0] ?? '')
    ? 'yaml'
    : undefined;
}

/** Maximum number of characters of JSON that is formatted or merged: more than etcd accepts by default. */
const maxLength = 2 * 1024 * 1024;

/**
 * Returns the text of valid JSON that is not a Kubernetes object; undefined for other values, and for very long ones.
 */
export function findPlainJson({ format, apiVersion, kind, text = '' }: DecodedValue): string | undefined {
  const isObject = apiVersion !== undefined && kind !== undefined;
  return format === 'json' && !isObject && text.length <= maxLength ? text : undefined;
}

/**
 * Returns the text of plain JSON that is stored on one line. JSON with several lines already has the layout of its
 * author.
 */
export function findOneLineJson(decoded: DecodedValue): string | undefined {
  const text = findPlainJson(decoded);
  return text === undefined || /[\r\n]/.test(text.trim()) ? undefined : text;
}
