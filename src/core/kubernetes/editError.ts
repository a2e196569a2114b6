/** Why an edited text cannot be encoded. */

import { firstNotBefore } from '../base/collections';
import { EtcdscopeError } from '../base/errors';
import { startsOfLines } from '../base/regularFile';
import { type JsonValue, pathText, setProperty } from './json';
import { internalRecords } from './registryObjects';
import type { RegistryKey } from './registryPath';

// A parsed text that keeps the position of each of its parts.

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
export function valueOfNode(node: TextNode): JsonValue {
  switch (node.kind) {
    case 'scalar':
      return node.value;
    case 'list':
      return node.items.map(valueOfNode);
    default: {
      const object: Record<string, JsonValue> = {};
      for (const { name, value } of node.entries) {
        setProperty(object, name, valueOfNode(value));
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

/** Why an edited text cannot be encoded. */
export type EditProblemCode =
  /** Invalid YAML or JSON, or YAML that no API server reads: tags, merge keys, keys that are not text. */
  | 'syntax'
  /** `---` followed by a second document. */
  | 'severalDocuments'
  /** The text contains a list, a scalar or nothing instead of an object. */
  | 'notAnObject'
  /** More characters or aliases (`tooLarge`) or levels (`tooDeep`) than are read. */
  | 'tooLarge'
  | 'tooDeep'
  | 'duplicateKey'
  /** `suggestion` is the nearest existing name. */
  | 'unknownField'
  /** `expected` is the required type. */
  | 'wrongType'
  /** A whole number that the field cannot hold, or in CBOR a number that is not finite. */
  | 'outOfRange'
  | 'badQuantity'
  | 'badTime'
  | 'badDuration'
  | 'badBase64'
  | 'missingKind'
  | 'missingApiVersion'
  | 'kindChanged'
  | 'apiVersionChanged'
  | 'nameMismatch'
  | 'namespaceMismatch'
  /** A different `uid` or `creationTimestamp`. */
  | 'identityChanged'
  | 'uidRemoved'
  /** A new Service without the address that only an API server can allocate. */
  | 'missingClusterIp'
  /** The stored value cannot be written: it is encrypted or could not be decoded. */
  | 'notEditable'
  /** The text of a binary value is not in the notation in which it was shown. */
  | 'notHexadecimal'
  | 'notBase64'
  /** In a protobuf message. `declared` is the type of the field, the names of its enum, or the other field of its oneof. */
  | 'notOfType'
  | 'notInEnum'
  | 'excludedField'
  | 'missingField'
  /** The stored message has the field `declared`, which its type lacks. */
  | 'lostField';

/** The required type, if a value has a different one. */
export type ExpectedType =
  | 'object'
  | 'list'
  | 'string'
  | 'boolean'
  | 'wholeNumber'
  | 'number'
  | 'numberOrString'
  | 'quantity'
  | 'time'
  | 'duration'
  | 'base64'
  | 'objectOrBoolean'
  | 'objectOrList';

/** A reason why a text cannot be stored. Contains names of fields, never values. */
export interface EditProblem {
  readonly code: EditProblemCode;
  /** Counted from 1. */
  readonly line: number;
  /** Counted from 1, in UTF-16 code units as editors count them. */
  readonly column: number;
  /** The position after the last character, counted from 1. */
  readonly endLine: number;
  readonly endColumn: number;
  /** Such as `spec.containers[0].image`; empty for the object itself. */
  readonly path: string;
  readonly expected?: ExpectedType;
  /** The existing field name that is nearest to the unknown one. */
  readonly suggestion?: string;
  /** Names from a `.proto` file, see {@link EditProblemCode}. */
  readonly declared?: string;
}

/**
 * Thrown if a text cannot be encoded. Contains every problem that was found, in the order of the text. Its code is
 * `edit.invalid`.
 */
export class EditError extends EtcdscopeError {
  readonly isEditError = true;
  /** The position of the first problem, counted from 1. */
  readonly line: number;
  readonly column: number;

  /** @param problems at least one. */
  constructor(readonly problems: readonly EditProblem[]) {
    const [first] = problems;
    const { code, line = 1, column = 1, path } = first ?? {};
    super('edit.invalid', { reason: code, line, column, path, problems: problems.length });
    this.name = 'EditError';
    this.line = line;
    this.column = column;
  }
}

/** Returns true if an error is an {@link EditError}, even if its class comes from a different bundle. */
export function isEditError(error: unknown): error is EditError {
  return error instanceof Error && (error as Partial<EditError>).isEditError === true;
}

/** Maximum number of problems to list. A longer list does not help. */
const maxProblems = 100;

/** Collects the problems of a text, and converts offsets to lines and columns. */
export class ProblemList {
  /** The path in the object that is being read. */
  readonly path: (string | number)[] = [];
  private readonly problems: (EditProblem & { readonly start: number })[] = [];
  private lineStarts: readonly number[] | undefined;

  constructor(private readonly text: string) {}

  /** False if the list is full. Further problems are dropped, so there is no need to collect details about them. */
  get hasRoom(): boolean {
    return this.problems.length < maxProblems;
  }

  add(
    code: EditProblemCode,
    { start, end }: TextRange,
    more: Pick<EditProblem, 'expected' | 'suggestion' | 'declared'> & { readonly name?: string } = {},
  ): void {
    if (this.hasRoom) {
      const { name, ...facts } = more;
      const [line, column] = this.place(start);
      const [endLine, endColumn] = this.place(Math.max(start, end));
      const path = pathText(name === undefined ? this.path : [...this.path, name]);
      this.problems.push({ code, line, column, endLine, endColumn, path, ...facts, start });
    }
  }

  /** Reads a field or an element: the problems that are added in the meantime have its path. */
  within<T>(part: string | number, read: () => T): T {
    this.path.push(part);
    const result = read();
    this.path.pop();
    return result;
  }

  /** @throws {EditError} if any problem was added. */
  throwIfAny(): void {
    if (this.problems.length > 0) {
      // Two parts of the parser can report the same.
      const different = new Map(this.problems.map(problem => [`${problem.code} ${problem.start}`, problem]));
      const sorted = [...different.values()].sort((a, b) => a.start - b.start);
      throw new EditError(sorted.map(({ start: _, ...problem }) => problem));
    }
  }

  /** Adds a problem and throws immediately. Use this if the rest of the text cannot be read. */
  fail(...problem: Parameters<ProblemList['add']>): never {
    this.add(...problem);
    this.throwIfAny();
    throw new EditError([]);
  }

  private place(offset: number): [line: number, column: number] {
    this.lineStarts ??= startsOfLines(this.text);
    const starts = this.lineStarts;
    const line = firstNotBefore(index => (starts[index] as number) <= offset, starts.length, 1);
    return [line, Math.min(offset, this.text.length) - (starts[line - 1] as number) + 1];
  }
}

/** Maximum number of edits. With more, it is a different name and not a typo. */
const maxEdits = 3;

/** Returns the candidate with the fewest edits, or undefined if none is close. Ignores case. */
export function nearestName(name: string, candidates: readonly string[], edits = maxEdits): string | undefined {
  const max = Math.min(edits, Math.ceil(name.length / 3));
  let nearest: string | undefined;
  let fewest = max + 1;
  for (const candidate of candidates) {
    const distance =
      Math.abs(candidate.length - name.length) > max
        ? Number.POSITIVE_INFINITY
        : editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance < fewest) {
      fewest = distance;
      nearest = candidate;
    }
  }
  return nearest;
}

/** Counts the characters to insert, remove, replace or swap with their neighbor. */
function editDistance(a: string, b: string): number {
  let before: number[] = [];
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    for (let column = 1; column <= b.length; column++) {
      const isSame = a[row - 1] === b[column - 1];
      let cost = Math.min(
        at(previous, column) + 1,
        at(current, column - 1) + 1,
        at(previous, column - 1) + (isSame ? 0 : 1),
      );
      if (a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1]) {
        cost = Math.min(cost, at(before, column - 2) + 1);
      }
      current.push(cost);
    }
    before = previous;
    previous = current;
  }
  return at(previous, b.length);
}

function at(row: readonly number[], column: number): number {
  return row[column] ?? Number.POSITIVE_INFINITY;
}

export interface ObjectPlace {
  readonly name: string | undefined;
  readonly namespace: string | undefined;
}

/** Returns the name and namespace that the object of a key must have; undefined if the key does not determine them. */
export function placeOfKey(described: RegistryKey | undefined): ObjectPlace | undefined {
  return described?.name === undefined || internalRecords.has(described.resource)
    ? undefined
    : { name: described.name, namespace: described.namespace };
}
