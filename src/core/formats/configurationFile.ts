/**
 * Turns YAML, TOML and properties into the same fields as JSON. Columns, filters, differences, merging and masking all
 * work on these fields.
 */

import { hasLines } from '../base/textLines';
import { NoFieldsError, type ParsedText, toJson } from './fieldTree';
import { parseProperties } from './internal/fields/parseProperties';
import { parseToml } from './internal/fields/parseToml';
import type { JsonValue } from './json';
import { parseYaml } from './parseYaml';

export type FileFormat = 'yaml' | 'toml' | 'properties';

/** A text in one of the formats that have comments and a layout of their author. */
export interface ConfigurationFile extends ParsedText {
  readonly format: FileFormat;
  readonly text: string;
  /** An object, or a list. */
  readonly fields: JsonValue;
}

/** The characters of a value that is read while a list waits for it. */
export const maxReadAtOnce = 64 * 1024;
/** Tokens of YAML that take about 50 ms: 1,500 lines of an ordinary file. */
const maxTokensAtOnce = 12_000;

const parsers = { toml: parseToml, properties: parseProperties, yaml: parseYaml } as const;

/**
 * Reads a text as TOML, as properties or as YAML. Returns undefined if it is none of them, or has no fields. Never
 * throws.
 * @param options `isUnlimited` also reads a text that takes long, for a caller in a thread.
 */
export function readConfigurationFile(text: string, { isUnlimited = false } = {}): ConfigurationFile | undefined {
  if (text.length > maxReadAtOnce && !isUnlimited) {
    return undefined;
  }
  for (const format of listLikelyFormats(text)) {
    try {
      const parsed = parsers[format](text, isUnlimited ? Number.POSITIVE_INFINITY : maxTokensAtOnce);
      return { ...parsed, format, text, fields: toJson(parsed.tree) };
    } catch (error) {
      // A regular expression throws a RangeError if a single value has megabytes.
      if (!(error instanceof NoFieldsError || error instanceof RangeError)) {
        throw error;
      }
    }
  }
  return undefined;
}

/** A parser takes long to fail, so the first line with content decides which ones are tried. */
function listLikelyFormats(text: string): readonly FileFormat[] {
  const first = /^[ \t\ufeff]*([^\s#!].{0,400})/m.exec(text)?.[1] ?? '';
  if (/^(?:\[|[^:=]+=)/.test(first)) {
    return ['toml', 'properties'];
  }
  // Text that begins with a brace is broken JSON or a template, even if YAML accepts it.
  return /^(?:-|%YAML|[^{].*:(?:\s|$))/.test(first) ? ['yaml'] : [];
}

/** Returns true for a string that can be a file: one of several lines, or JSON or YAML in brackets on one line. */
export function mayHaveFields(text: string): boolean {
  return hasLines(text) || /^(?:\{"|[\w.-]{1,100}: [[{])/.test(text);
}
