/** The fields of a configuration file with their positions, in the same shape for all formats. */

import { exact } from '../base/plainScalar';
import { type JsonValue, setProperty } from './json';

/** From `start` up to `end`, as indexes into a text. */
export interface TextSpan {
  readonly start: number;
  readonly end: number;
}

/** A value without fields. Its span includes its quotes. With an alias of YAML, it occurs in a tree more than once. */
export interface Scalar extends TextSpan {
  readonly value: string | number | bigint | boolean | null;
}

export type FieldMap = Map<string, FieldTree>;
export type FieldTree = Scalar | FieldTree[] | FieldMap;

/** An anchor or a tag of YAML. It is no field, but it can say what a value is. */
export interface Label {
  readonly name: string;
  /** True for an anchor that an alias uses. */
  readonly isUsed: boolean;
}

export interface ParsedText {
  readonly tree: FieldMap | FieldTree[];
  /** In the order of the text. Each begins with its `#`, and ends before the line ending. */
  readonly comments: readonly TextSpan[];
  readonly labels: readonly Label[];
}

/** Configuration files are rarely nested ten levels deep. */
export const maxFieldDepth = 32;

/** Thrown by a parser for a text that it cannot turn into fields without a doubt. */
export class NoFieldsError extends Error {}

/**
 * Returns what a value without quotes means. A number that JavaScript would write differently, such as the version
 * `1.10` or the mode `0644`, remains a string.
 */
export function readBareValue(text: string): Scalar['value'] {
  if (text === 'true' || text === 'false') {
    return text === 'true';
  }
  if (/^(?:0|-?[1-9]\d{0,30})$/.test(text)) {
    return exact(BigInt(text));
  }
  return /^-?\d+\.\d+$/.test(text) && String(Number(text)) === text ? Number(text) : text;
}

/** Returns the values of a tree without their positions. */
export function toJson(tree: FieldTree): JsonValue {
  if (Array.isArray(tree)) {
    return tree.map(toJson);
  }
  if (!(tree instanceof Map)) {
    return tree.value;
  }
  const object: Record<string, JsonValue> = {};
  for (const [name, child] of tree) {
    setProperty(object, name, toJson(child));
  }
  return object;
}

/** Returns a text with new texts in some spans. Of two that overlap, the first counts. */
export function replaceSpans(text: string, replacements: ReadonlyMap<TextSpan, string>): string {
  let result = '';
  let copied = 0;
  for (const [{ start, end }, replacement] of [...replacements].sort(([a], [b]) => a.start - b.start)) {
    // A comment can be within the span of a block of YAML.
    if (start >= copied) {
      result += text.slice(copied, start) + replacement;
      copied = end;
    }
  }
  return result + text.slice(copied);
}
