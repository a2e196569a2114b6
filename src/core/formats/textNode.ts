/**
 * A parsed text that keeps the position of each of its parts.
 */
import type { JsonValue } from './json';
import { setProperty } from './json';

export interface TextRange {
  /** In UTF-16 code units from the beginning of the text. */
  readonly start: number;
  readonly end: number;
}

export interface TextEntry {
  readonly name: string;
  /** The position of the name. */
  readonly range: TextRange;
  readonly value: TextNode;
}

export interface ScalarNode extends TextRange {
  readonly kind: 'scalar';
  readonly value: null | boolean | number | bigint | string;
}

export interface ListNode extends TextRange {
  readonly kind: 'list';
  readonly items: readonly TextNode[];
}

export interface MapNode extends TextRange {
  readonly kind: 'map';
  readonly entries: readonly TextEntry[];
}

export type TextNode = ScalarNode | ListNode | MapNode;

/** Returns the value of a node. If two entries have the same name, the last one counts. */
export function valueOfTextNode(node: TextNode): JsonValue {
  switch (node.kind) {
    case 'scalar':
      return node.value;
    case 'list':
      return node.items.map(valueOfTextNode);
    default: {
      const object: Record<string, JsonValue> = {};
      for (const { name, value } of node.entries) {
        setProperty(object, name, valueOfTextNode(value));
      }
      return object;
    }
  }
}

export function isNull(node: TextNode): boolean {
  return node.kind === 'scalar' && node.value === null;
}

export function entryOf(node: TextNode | undefined, name: string): TextEntry | undefined {
  return node?.kind === 'map' ? node.entries.find(entry => entry.name === name) : undefined;
}
