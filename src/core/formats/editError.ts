/** Why an edited text cannot be encoded. */
import { EtcdscopeError } from '../base/errors';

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
  /** The placeholder of a hidden value that is not the stored value of its field. */
  | 'placeholder'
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
