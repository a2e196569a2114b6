/** Reads the fields of a protobuf message without a schema. */

import { textFromBytes } from '../base/bytes';
import type { Problem } from '../base/decodingProblem';
import { ProblemError, problemOf } from '../base/decodingProblem';
import { WireReader, wireType } from './wireReader';

/** A protobuf field that was read without a schema. `text`, `message` and `bytes` are guessed from its content. */
export type WireField = {
  readonly number: number;
  /** In bytes from the beginning of the value, starting with the field's tag. */
  readonly start: number;
  /** In bytes from the beginning of the value, exclusive. */
  readonly end: number;
} & (
  | { readonly wire: 'varint'; readonly value: number | bigint }
  | { readonly wire: 'fixed32' | 'fixed64' | 'group'; readonly bytes: Uint8Array }
  | { readonly wire: 'text'; readonly text: string }
  | { readonly wire: 'message'; readonly fields: readonly WireField[] }
  | { readonly wire: 'bytes'; readonly bytes: Uint8Array }
);

/** Maximum depth of messages. Deeper ones are shown as bytes. */
const maxDepth = 16;
/** Maximum number of fields in one view. */
const maxFields = 5000;

export interface Structure {
  readonly fields: readonly WireField[];
  /** Where reading stopped, if that was before the end; `tooLarge` if there are more fields than a view holds. */
  readonly problem?: Problem;
}

/** Returns the fields within a range, up to the first one that cannot be read. Never throws. */
export function readWireStructure(bytes: Uint8Array, start: number, end: number): Structure {
  const fields: WireField[] = [];
  try {
    readWireFields(new WireReader(bytes, start, end), fields, 0, { left: maxFields });
    return { fields };
  } catch (error) {
    return { fields, problem: problemOf(error) };
  }
}

function readWireFields(reader: WireReader, fields: WireField[], depth: number, budget: { left: number }): void {
  while (reader.hasMore) {
    // A failed attempt also uses up the budget, so that nesting cannot multiply the work.
    budget.left--;
    if (budget.left < 0) {
      throw new ProblemError('tooLarge', reader.position);
    }
    fields.push(readWireField(reader, depth, budget));
  }
}

function readWireField(reader: WireReader, depth: number, budget: { left: number }): WireField {
  const start = reader.position;
  const tag = reader.tag();
  const number = tag >>> 3;
  const content = reader.position;
  switch (tag & 7) {
    case wireType.varint: {
      const value = reader.int64();
      return { number, start, end: reader.position, wire: 'varint', value };
    }
    case wireType.bytes: {
      const from = reader.lengthDelimited();
      const end = reader.position;
      return { number, start, end, ...lookAt(reader.bytes, from, end, depth, budget) };
    }
    default: {
      reader.skip(tag);
      const wire = nameSkippedWireType(tag & 7);
      return { number, start, end: reader.position, wire, bytes: reader.bytes.subarray(content, reader.position) };
    }
  }
}

function nameSkippedWireType(wire: number): 'fixed32' | 'fixed64' | 'group' {
  switch (wire) {
    case wireType.fixed32:
      return 'fixed32';
    case wireType.fixed64:
      return 'fixed64';
    default:
      return 'group';
  }
}

function lookAt(bytes: Uint8Array, start: number, end: number, depth: number, budget: { left: number }) {
  const content = bytes.subarray(start, end);
  const text = content.some(isControl) ? undefined : textFromBytes(content);
  if (text !== undefined) {
    return { wire: 'text', text } as const;
  }
  if (depth < maxDepth) {
    const fields: WireField[] = [];
    try {
      readWireFields(new WireReader(bytes, start, end), fields, depth + 1, budget);
      return { wire: 'message', fields } as const;
    } catch {
      // This is not a message, so it is shown as bytes.
    }
  }
  return { wire: 'bytes', bytes: content } as const;
}

/**
 * Returns true for bytes that text never contains: control characters other than tab, line feed and carriage return.
 */
function isControl(byte: number): boolean {
  return byte < 0x20 ? byte !== 0x09 && byte !== 0x0a && byte !== 0x0d : byte === 0x7f;
}
