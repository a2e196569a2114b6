/**
 * Finds out whether an edit breaks a configuration file. Programs that read it would fail, often only at their next
 * start.
 */

import { X509Certificate } from 'node:crypto';
import { parseXml, XmlError } from '@rgrove/parse-xml';
import { parse, TomlError } from 'smol-toml';
import { isCollection, isMap, isScalar } from 'yaml';
import { maxNesting } from '../base/decodingProblem';
import { startsOfLines } from '../base/textLines';
import { readYamlDocuments, YamlNestingError } from '../base/yamlDocuments';
import { type GuessedLanguage, guessLanguage } from './guessLanguage';

/** The first place at which a text is not valid in its language. */
export interface BrokenText {
  readonly language: CheckedLanguage;
  /** Both are counted from 1. */
  readonly line: number;
  readonly column: number;
}

export type CheckedLanguage = keyof typeof checks;

/** Each returns the offset of the first error, or undefined. */
const checks = {
  yaml: errorInYaml,
  toml: errorInToml,
  xml: errorInXml,
  ini: errorInLines,
  properties: errorInLines,
  pem: errorInCertificates,
};

/**
 * Returns where a text is broken that was a valid configuration file before it was edited. Undefined if it is still
 * valid, and whenever the former text was not: it can be a template, or something else that only resembles such a file.
 */
export function findBrokenText(before: string, after: string): BrokenText | undefined {
  const language = before.startsWith(beginCertificate) ? 'pem' : guessLanguage(before);
  if (!isChecked(language)) {
    return undefined;
  }
  const offset = checks[language](after);
  if (offset === undefined || checks[language](before) !== undefined) {
    return undefined;
  }
  const starts = startsOfLines(after);
  const line = starts.findLastIndex(start => start <= offset);
  return { language, line: line + 1, column: offset - (starts[line] ?? 0) + 1 };
}

/** Returns the offset of the first error of a text whose language is known; undefined if it has none. */
export function findSyntaxError(language: CheckedLanguage, text: string): number | undefined {
  return checks[language](text);
}

function isChecked(language: GuessedLanguage | 'pem' | undefined): language is CheckedLanguage {
  return language !== undefined && Object.hasOwn(checks, language);
}

const beginCertificate = '-----BEGIN CERTIFICATE-----';
/** Maximum number of certificates to check. A bundle of all public authorities has about 150. */
const maxCertificates = 500;

function errorInCertificates(text: string): number | undefined {
  const [first = '', ...blocks] = text.split(beginCertificate, maxCertificates + 1);
  let offset = first.length;
  for (const block of blocks) {
    try {
      new X509Certificate(beginCertificate + block);
    } catch {
      return offset;
    }
    offset += beginCertificate.length + block.length;
  }
  return blocks.length === 0 ? 0 : undefined;
}

function errorInYaml(text: string): number | undefined {
  try {
    const documents = readYamlDocuments(text, { maxNesting, logLevel: 'silent' });
    const errors = documents.flatMap(({ errors, contents }) => [
      ...errors.slice(0, 1).map(({ pos: [start] }) => start),
      ...duplicateKeys(contents),
    ]);
    return errors.length > 0 ? Math.min(...errors) : undefined;
  } catch (error) {
    if (error instanceof YamlNestingError) {
      return error.offset;
    }
    throw error;
  }
}

/**
 * Yields the offset of the first key that occurs twice in its map. Parsers refuse such a file, or ignore one of the
 * values.
 */
function duplicateKeys(root: unknown): readonly number[] {
  const rest = [root];
  while (rest.length > 0) {
    const node = rest.pop();
    const seen = new Set<unknown>();
    for (const item of isCollection(node) ? node.items : []) {
      if (!isMap(node)) {
        rest.push(item);
        continue;
      }
      const { key, value } = item as { readonly key: unknown; readonly value: unknown };
      rest.push(value);
      // Several merge keys are common, although the specification has only one.
      if (isScalar(key) && key.value !== '<<') {
        if (seen.has(key.value)) {
          return [key.range?.[0] ?? 0];
        }
        seen.add(key.value);
      }
    }
  }
  return [];
}

function errorInToml(text: string): number | undefined {
  try {
    parse(text, { maxDepth: maxNesting });
    return undefined;
  } catch (error) {
    if (error instanceof TomlError) {
      return (startsOfLines(text)[error.line - 1] ?? 0) + error.column - 1;
    }
    throw error;
  }
}

function errorInXml(text: string): number | undefined {
  const mark = text.startsWith('\ufeff') ? 1 : 0;
  if (isNestedTooDeep(text)) {
    return undefined;
  }
  try {
    // Entities can be defined in a file that only the program has.
    parseXml(text, { ignoreUndefinedEntities: true });
    return undefined;
  } catch (error) {
    if (error instanceof XmlError) {
      return (startsOfLines(text)[error.line - 1] ?? 0) + error.column - 1 + (error.line === 1 ? mark : 0);
    }
    throw error;
  }
}

/** What is not a tag, by its beginning. */
const endsOfOthers = { '<!--': '-->', '<![CDATA[': ']]>', '<?': '?>' } as const;

/**
 * The parser recurses over nested elements, and a stack overflow can terminate the whole process. So this must skip
 * exactly what the parser skips: tags in a comment or in a definition would count otherwise.
 */
function isNestedTooDeep(text: string): boolean {
  let depth = 0;
  for (let at = text.indexOf('<'); at >= 0; at = text.indexOf('<', at)) {
    const other = Object.entries(endsOfOthers).find(([start]) => text.startsWith(start, at));
    const isDefinition = !other && text[at + 1] === '!';
    let end: number;
    if (other) {
      end = text.indexOf(other[1], at + other[0].length);
    } else if (isDefinition) {
      end = endOfDefinition(text, at);
    } else {
      end = endOutsideQuotes(text, at, '>');
    }
    if (end < 0) {
      return false;
    }
    if (!other && !isDefinition && text[end - 1] !== '/') {
      depth += text[at + 1] === '/' ? -1 : 1;
    }
    if (depth > maxNesting) {
      return true;
    }
    at = end;
  }
  return false;
}

/** Returns the end of a document type, which can contain further definitions in brackets. */
function endOfDefinition(text: string, start: number): number {
  const end = endOutsideQuotes(text, start, '>[');
  if (text[end] !== '[') {
    return end;
  }
  const closing = /\][ \t\r\n]*>/g;
  closing.lastIndex = end;
  return closing.test(text) ? closing.lastIndex - 1 : -1;
}

/** Returns the position of the first of some characters that is not in quotes, or -1. */
function endOutsideQuotes(text: string, start: number, ends: string): number {
  for (let at = start; at < text.length; at++) {
    const character = text[at] as string;
    if (ends.includes(character)) {
      return at;
    }
    if (character === '"' || character === "'") {
      at = text.indexOf(character, at + 1);
      if (at < 0) {
        return -1;
      }
    }
  }
  return -1;
}

/**
 * A line of an INI or properties file that has a meaning: a section, or a name with a value. The others are blank or
 * comments.
 */
const meaningful = /^\s*(?:\[[^\]]+\]+\s*(?:[#;].*)?$|[^\s[=:][^=:]*[=:])/;
const ignored = /^\s*(?:[#;!].*)?$/;

/**
 * The guess requires a section or an assignment in each line. One that is neither, such as a heading without its
 * bracket, is a mistake, unless it continues the line before it: after a backslash, or indented.
 */
function errorInLines(text: string): number | undefined {
  const starts = startsOfLines(text);
  let continues = false;
  for (const [index, start] of starts.entries()) {
    const line = text.slice(start, starts[index + 1]).replace(/[\r\n]+$/, '');
    if (!continues && !ignored.test(line) && !meaningful.test(line) && !(index > 0 && /^\s/.test(line))) {
      return start;
    }
    continues = /(?:^|[^\\])(?:\\\\)*\\$/.test(line);
  }
  return undefined;
}
