/** Gives some fields of a text the values that they have in a different text. All else keeps its bytes. */

import { groupBy, presentItems } from '../base/collections';
import { yieldIfDue } from '../base/eventLoop';
import { type ConfigurationFile, readConfigurationFile } from './configurationFile';
import type { FieldTree, TextSpan } from './fieldTree';
import {
  childOf,
  equalJson,
  type FieldPath,
  fieldAt,
  isJsonObject,
  type JsonValue,
  objectAt,
  withValueAt,
} from './json';
import { matchElements } from './matchElements';
import { writeJsonLike } from './writeJsonLike';
import { WrittenJsonReader, type WrittenValue } from './writtenJson';

/** Longer lists take too long to match, and count as one field. */
const maxMatched = 400;

/**
 * Returns the fields that differ, each of which can be taken without the others. A list counts as one field if its
 * elements have moved, or if their number has changed.
 */
export function findDifferingPaths(
  one: JsonValue | undefined,
  other: JsonValue | undefined,
  path: FieldPath = [],
): readonly FieldPath[] {
  if (equalJson(one, other)) {
    return [];
  }
  const below = (part: string | number) =>
    findDifferingPaths(childOf(one, part), childOf(other, part), [...path, part]);
  if (isJsonObject(one) && isJsonObject(other)) {
    return [...new Set([...Object.keys(one), ...Object.keys(other)])].flatMap(below);
  }
  return Array.isArray(one) && Array.isArray(other) && haveSamePlaces(one, other)
    ? [...one.keys()].flatMap(below)
    : [path];
}

function haveSamePlaces(one: readonly JsonValue[], other: readonly JsonValue[]): boolean {
  if (one.length !== other.length || one.length > maxMatched) {
    return false;
  }
  return matchElements(one, other).every((match, index) => match === index);
}

/** Returns `base` with the fields of `other` at these paths. A field that `other` lacks is removed. */
export function withFieldsOf(base: JsonValue, other: JsonValue, paths: readonly FieldPath[]): JsonValue | undefined {
  let result: JsonValue | undefined = base;
  for (const path of paths) {
    result = withValueAt(result, path, fieldAt(other, path));
  }
  return result;
}

/** As {@link withFieldsOf}, for two valid JSON texts. Numbers and escapes stay as they are written. */
export function takeJsonFields(base: string, other: string, paths: readonly FieldPath[]): string {
  const reader = new WrittenJsonReader();
  return writeJsonLike(base, takeMembers(reader.read(base), reader.read(other), paths) ?? base);
}

/** Returns JSON in any layout; undefined if the value is removed. */
function takeMembers(
  base: WrittenValue | undefined,
  other: WrittenValue | undefined,
  paths: readonly FieldPath[],
): string | undefined {
  if (paths.some(path => path.length === 0)) {
    return other?.text;
  }
  if (paths.length === 0 || base?.kind === 'scalar' || (!base && other?.kind !== 'map')) {
    return base?.text;
  }
  const byPart = groupBy(paths, ([part]) => part);
  const below = (part: string | number) => (byPart.get(part) ?? []).map(path => path.slice(1));
  const others = other?.kind === (base?.kind ?? 'map') ? other.members : [];
  if (base?.kind === 'list') {
    const items = base.members.flatMap(({ value }, at) => takeMembers(value, others[at]?.value, below(at)) ?? []);
    return `[${items.join()}]`;
  }
  const own = base?.members ?? [];
  const names = new Set(own.map(({ name }) => name));
  const byName = new Map(others.map(({ name, value }) => [name, value]));
  const fields = [...own, ...others.filter(({ name }) => !names.has(name))].flatMap(({ name, quotedName, value }) => {
    const text = takeMembers(names.has(name) ? value : undefined, byName.get(name), below(name));
    return text === undefined ? [] : [`${quotedName}:${text}`];
  });
  return base || fields.length > 0 ? `{${fields.join()}}` : undefined;
}

/**
 * As {@link withFieldsOf}, for YAML, TOML and properties. Their parsers only say where the values are, so it tries the
 * likely edits, and takes the first one that has exactly the wanted fields. Returns undefined if none has, for example
 * because the two texts are indented differently.
 */
export async function takeFileFields(
  base: ConfigurationFile,
  other: ConfigurationFile,
  paths: readonly FieldPath[],
): Promise<string | undefined> {
  let file: ConfigurationFile | undefined = base;
  for (const path of paths) {
    file = file && (await takeFileField(file, other, path));
  }
  return file?.text;
}

async function takeFileField(
  base: ConfigurationFile,
  other: ConfigurationFile,
  path: FieldPath,
): Promise<ConfigurationFile | undefined> {
  if (equalJson(fieldAt(base.fields, path), fieldAt(other.fields, path))) {
    return base;
  }
  const wanted = withFieldsOf(base.fields, other.fields, [path]);
  for (const text of listEdits(base, other, path)) {
    await yieldIfDue();
    const file = readConfigurationFile(text);
    if (file?.format === base.format && equalJson(file.fields, wanted)) {
      return file;
    }
  }
  return undefined;
}

/** Yields texts that can have the field of `other`, the smallest edit first. */
function* listEdits(base: ConfigurationFile, other: ConfigurationFile, path: FieldPath): Generator<string> {
  const old = findSpan(base.tree, path);
  const fresh = findSpan(other.tree, path);
  if (old && fresh && typeof fieldAt(other.fields, path) !== 'object') {
    yield base.text.slice(0, old.start) + other.text.slice(fresh.start, fresh.end) + base.text.slice(old.end);
  }
  const lineEnd = /\r?\n/.exec(base.text)?.[0] ?? '\n';
  const lines = base.text.split(/\r?\n/);
  const otherLines = other.text.split(/\r?\n/);
  const replaced = old ? listLineRanges(base.text, old) : listPlaces(base, other, path);
  const inserted = fresh ? listLineRanges(other.text, fresh) : [{ start: 0, end: 0 }];
  for (const { start, end } of replaced) {
    for (const range of inserted) {
      yield [...lines.slice(0, start), ...otherLines.slice(range.start, range.end), ...lines.slice(end)].join(lineEnd);
    }
  }
}

/** The lines before the first value of a field that can belong to it: its name, and the names of fields in it. */
const maxHeadLines = 3;

/** Returns the ranges of lines that a field can take, with or without a line for its closing bracket. */
function listLineRanges(text: string, span: TextSpan): readonly TextSpan[] {
  const first = countLines(text, span.start);
  const end = countLines(text, Math.max(span.start, span.end - 1)) + 1;
  const starts = Array.from({ length: Math.min(maxHeadLines, first) + 1 }, (_, lines) => first - lines);
  return [end, end + 1].flatMap(last => starts.map(start => ({ start, end: last })));
}

/** Returns the lines before which a new field can go: after its neighbor, after a field around it, or at either end. */
function listPlaces(base: ConfigurationFile, other: ConfigurationFile, path: FieldPath): readonly TextSpan[] {
  const parent = path.slice(0, -1);
  const names = Object.keys(objectAt(other.fields, ...parent));
  const earlier = names.slice(0, names.indexOf(String(path.at(-1)))).map(name => [...parent, name]);
  const neighbor = earlier.findLast(each => fieldAt(base.fields, each) !== undefined);
  const ancestors = parent.map((_, index) => parent.slice(0, parent.length - index));
  const spans = presentItems([neighbor, ...ancestors, []].map(each => each && findSpan(base.tree, each)));
  const lines = [...spans.map(({ end }) => countLines(base.text, end - 1) + 1), 0];
  return [...new Set(lines)].map(line => ({ start: line, end: line }));
}

function countLines(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length - 1;
}

/** Returns the span from the first value of a field to its last one; undefined if it has none. */
function findSpan(tree: FieldTree | undefined, [part, ...rest]: FieldPath): TextSpan | undefined {
  if (!(tree instanceof Map || Array.isArray(tree))) {
    return part === undefined ? tree : undefined;
  }
  if (part !== undefined) {
    return findSpan(tree instanceof Map ? tree.get(String(part)) : tree[Number(part)], rest);
  }
  const spans = presentItems([...tree.values()].map(child => findSpan(child, [])));
  const start = Math.min(...spans.map(span => span.start));
  return spans.length > 0 ? { start, end: Math.max(...spans.map(({ end }) => end)) } : undefined;
}
