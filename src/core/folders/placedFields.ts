/** The fields of JSON, YAML, TOML and properties, with their places in the text. */

import { problemOf } from '../base/decodingProblem';
import { readConfigurationFile } from '../formats/configurationFile';
import type { FieldTree, Scalar, TextSpan } from '../formats/fieldTree';
import { toJson } from '../formats/fieldTree';
import type { FieldPath, JsonValue } from '../formats/json';
import { nodesOfJson } from '../formats/jsonText';
import { parseJson } from '../formats/parseJson';
import type { TextNode } from '../formats/textNode';

export interface PlacedFields {
  readonly text: string;
  readonly isJson: boolean;
  readonly fields: JsonValue;
  /** By their paths as JSON. */
  readonly scalars: ReadonlyMap<string, Scalar & { readonly path: FieldPath }>;
  readonly comments: readonly TextSpan[];
}

/** Returns undefined for a text without fields. */
export function readPlacedFields(text: string): PlacedFields | undefined {
  // The space keeps the positions after a byte order mark.
  const json = text.replace(/^\ufeff/, ' ');
  const isJson = /^\s*[[{]/.test(json) && findJsonError(json) === undefined;
  const { tree, comments = [] } =
    (isJson ? { tree: treeOfJson(nodesOfJson(json)) } : readConfigurationFile(text)) ?? {};
  if (!tree) {
    return undefined;
  }
  const scalars = new Map(Array.from(listScalars(tree, []), each => [JSON.stringify(each.path), each]));
  return { text, isJson, fields: toJson(tree), scalars, comments };
}

function treeOfJson(node: TextNode): FieldTree {
  switch (node.kind) {
    case 'map':
      return new Map(node.entries.map(({ name, value }) => [name, treeOfJson(value)]));
    case 'list':
      return node.items.map(treeOfJson);
    default:
      return node;
  }
}

function* listScalars(tree: FieldTree, path: FieldPath): Generator<Scalar & { readonly path: FieldPath }> {
  if (tree instanceof Map || Array.isArray(tree)) {
    for (const [part, child] of tree.entries()) {
      yield* listScalars(child, [...path, part]);
    }
  } else {
    yield { start: tree.start, end: tree.end, value: tree.value, path };
  }
}

/** Returns the offset of the first error in JSON; undefined if it has none. */
export function findJsonError(text: string): number | undefined {
  try {
    parseJson(text);
    return undefined;
  } catch (error) {
    return problemOf(error).offset;
  }
}
