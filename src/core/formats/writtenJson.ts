/**
 * JSON as it is written. Nothing is converted to a JavaScript value, which would round numbers, reorder names and drop
 * duplicates.
 */

import { getOrCreate } from '../base/collections';
import { nodesOfJson } from './jsonText';
import type { TextEntry, TextNode } from './textNode';

export interface WrittenValue {
  readonly kind: TextNode['kind'];
  readonly text: string;
  /** Equal for values of one {@link WrittenJsonReader} that differ at most in whitespace. */
  readonly id: number;
  readonly members: readonly WrittenMember[];
  /** The whitespace before the closing bracket. */
  readonly closingGap: string;
}

/** A field of an object, or an element of a list. An element has an empty name and no colon. */
export interface WrittenMember {
  /** What is between this member and the previous one or the opening bracket, including the comma. */
  readonly gap: string;
  readonly name: string;
  /** The name with its quotes and escapes. */
  readonly quotedName: string;
  /** With the whitespace around it. */
  readonly colon: string;
  readonly value: WrittenValue;
}

/** Reads texts whose values are compared with each other. Each comparison then takes constant time, at any depth. */
export class WrittenJsonReader {
  private readonly ids = new Map<string, number>();

  /** @param validText JSON that `parseJson` accepts, which limits its depth. It can begin with a byte order mark. */
  read(validText: string): WrittenValue {
    const text = validText.trim();
    return this.readValue(text, nodesOfJson(text));
  }

  private readValue(source: string, node: TextNode): WrittenValue {
    const { kind } = node;
    const text = source.slice(node.start, node.end);
    if (kind === 'scalar') {
      return { kind, text, id: this.identify(text), members: [], closingGap: '' };
    }
    const members: WrittenMember[] = [];
    let end = node.start + 1;
    for (const { name, range, value } of kind === 'map' ? node.entries : node.items.map(asEntry)) {
      members.push({
        gap: source.slice(end, range.start),
        name,
        quotedName: source.slice(range.start, range.end),
        colon: source.slice(range.end, value.start),
        value: this.readValue(source, value),
      });
      end = value.end;
    }
    const id = this.identify(`${kind} ${members.map(({ quotedName, value }) => quotedName + value.id).join()}`);
    return { kind, text, id, members, closingGap: source.slice(end, node.end - 1) };
  }

  private identify(content: string): number {
    return getOrCreate(this.ids, content, () => this.ids.size);
  }
}

function asEntry(value: TextNode): TextEntry {
  return { name: '', range: { start: value.start, end: value.start }, value };
}
