import { firstNotBefore } from '../../base/collections';
import { EtcdscopeError } from '../../base/errors';
import { startsOfLines } from '../../base/lines';
import { pathText } from '../problem';
import type { TextRange } from './textNode';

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
