import { type Node, parseTree } from 'jsonc-parser';
import { problemOf } from '../base/decodingProblem';
import { exact } from '../base/plainScalar';
import { equalJson, isJsonObject, type JsonObject, type JsonValue } from './json';
import { matchElements } from './matchElements';
import { parseJson } from './parseJson';
import type { ProblemList } from './problemList';
import { type TextEntry, type TextNode, valueOfTextNode } from './textNode';

/**
 * Parses strict JSON: no comments, no trailing commas, no single quotes.
 *
 * @throws {EditError} `syntax`, `tooDeep` or `tooLarge` if the text cannot be parsed. Duplicate keys are added to
 *   `problems`.
 */
export function readJsonText(text: string, problems: ProblemList): TextNode {
  try {
    // jsonc-parser does not limit the nesting, and continues after an error.
    parseJson(text);
  } catch (error) {
    const { code, offset } = problemOf(error);
    problems.fail(code === 'tooDeep' || code === 'tooLarge' ? code : 'syntax', { start: offset, end: offset + 1 });
  }
  return nodesOfJson(text, problems);
}

/**
 * Returns the nodes of a text that is known to be valid JSON, such as the stored text of an object.
 * @param problems Receives the duplicate keys.
 */
export function nodesOfJson(validText: string, problems?: ProblemList): TextNode {
  return convertNode(parseTree(validText) as Node, validText, problems);
}

function convertNode(node: Node, text: string, problems: ProblemList | undefined): TextNode {
  const { offset: start, children = [] } = node;
  const end = start + node.length;
  switch (node.type) {
    case 'object':
      return { kind: 'map', start, end, entries: convertProperties(children, text, problems) };
    case 'array':
      return { kind: 'list', start, end, items: children.map(item => convertNode(item, text, problems)) };
    case 'number':
      return { kind: 'scalar', start, end, value: readNumber(text.slice(start, end)) };
    default:
      return { kind: 'scalar', start, end, value: node.value };
  }
}

function convertProperties(properties: readonly Node[], text: string, problems: ProblemList | undefined): TextEntry[] {
  const seen = new Set<string>();
  return properties.map(({ children }) => {
    const [key, content] = children as [Node, Node];
    const name: string = key.value;
    const range = { start: key.offset, end: key.offset + key.length };
    if (seen.has(name)) {
      problems?.add('duplicateKey', range, { name });
    }
    seen.add(name);
    problems?.path.push(name);
    const value = convertNode(content, text, problems);
    problems?.path.pop();
    return { name, range, value };
  });
}

/** Reads a number from its text, because jsonc-parser rounds whole numbers beyond 2^53. */
function readNumber(source: string): number | bigint {
  return /^-?\d{16,}$/.test(source) ? exact(BigInt(source)) : Number(source);
}

/** Characters that Go's encoding/json escapes in addition to those that JSON requires. */
const escapedByGo = /[<>&\u2028\u2029]/g;

/**
 * Returns JSON without whitespace, as Go's encoding/json writes it. Keys keep the order of the object, and 64-bit
 * numbers are exact.
 */
export function writeCompactJson(value: JsonValue): string {
  if (typeof value === 'string') {
    return quotedJson(value);
  }
  if (typeof value === 'bigint') {
    return String(value);
  }
  if (isJsonObject(value)) {
    return `{${Object.entries(value)
      .map(([name, item]) => `${quotedJson(name)}:${writeCompactJson(item)}`)
      .join(',')}}`;
  }
  return Array.isArray(value) ? `[${value.map(writeCompactJson).join(',')}]` : JSON.stringify(value);
}

/** Quotes a string or a key. */
function quotedJson(text: string): string {
  return JSON.stringify(text).replace(
    escapedByGo,
    character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/**
 * Returns the JSON of `value`. Everything that `text` already contains keeps its notation: the order of keys, the form
 * of numbers, the escapes. New keys are appended, or inserted in order if the existing keys are sorted.
 *
 * @param text valid JSON.
 */
export function editJsonText(text: string, value: JsonValue): string {
  const node = nodesOfJson(text);
  return edited(text, node, valueOfTextNode(node), value);
}

/** @param before the value of the node. */
function edited(text: string, node: TextNode, before: JsonValue, value: JsonValue): string {
  if (equalJson(before, value)) {
    return text.slice(node.start, node.end);
  }
  if (node.kind === 'map' && isJsonObject(before) && isJsonObject(value)) {
    const entries = new Map(node.entries.map(entry => [entry.name, entry]));
    const items = keysInOrder([...entries.keys()], value).map(name => {
      const entry = entries.get(name);
      const item = value[name] as JsonValue;
      return entry
        ? `${text.slice(entry.range.start, entry.range.end)}:${edited(text, entry.value, before[name] as JsonValue, item)}`
        : `${quotedJson(name)}:${writeCompactJson(item)}`;
    });
    return `{${items.join(',')}}`;
  }
  if (node.kind === 'list' && Array.isArray(value)) {
    const elements = before as readonly JsonValue[];
    const list = value as readonly JsonValue[];
    const matches = matchElements(elements, list);
    const items = list.map((item, index) => {
      const match = matches[index] ?? -1;
      const element = node.items[match];
      return element ? edited(text, element, elements[match] as JsonValue, item) : writeCompactJson(item);
    });
    return `[${items.join(',')}]`;
  }
  return writeCompactJson(value);
}

/**
 * Returns the keys of the result. Existing keys keep their order. New keys are inserted in order if the existing ones
 * are sorted, otherwise appended.
 */
function keysInOrder(before: readonly string[], after: JsonObject): string[] {
  const kept = before.filter(name => Object.hasOwn(after, name));
  const known = new Set(kept);
  const added = Object.keys(after).filter(name => !known.has(name));
  const isSorted = before.every((name, index) => index === 0 || (before[index - 1] as string) < name);
  return isSorted ? [...kept, ...added].sort() : [...kept, ...added];
}
