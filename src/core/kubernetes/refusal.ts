/**
 * What an API server would say about an object. These are codes and facts; src/report/refusalText.ts has the sentences.
 */
import type { FieldPath } from '../formats/json';
import type { StringFormatName } from './stringFormats';

type Bound = number | string;
type NoFacts = Record<never, never>;

/**
 * The facts of each kind of refusal. They come from the rule and never from the object, which can be a Secret. Facts
 * from the definition of a custom resource are untrusted text. `field` and `fields` are names or paths of fields.
 */
export interface RefusalFacts {
  /** If `when` is set, the rule applies only because that other field is set, or has the value `is`. */
  required: { readonly when?: string; readonly is?: string };
  forbidden: { readonly when?: string; readonly is?: string };
  /** Permitted only if the field `when` is set, or has the value `is`. */
  onlyWith: { readonly when: string; readonly is?: string };
  notSupported: { readonly values: readonly string[] };
  /** A value that is well-formed, but reserved or without a meaning at this place. */
  notAllowed: NoFacts;
  wrongType: { readonly type: string };
  unknownField: NoFacts;
  format: { readonly format: StringFormatName };
  pattern: { readonly pattern: string };
  tooSmall: { readonly min: Bound; readonly isExclusive?: boolean };
  tooLarge: { readonly max: Bound; readonly isExclusive?: boolean };
  multipleOf: { readonly factor: number };
  tooShort: { readonly min: number };
  tooLong: { readonly max: number };
  tooFew: { readonly min: number };
  tooMany: { readonly max: number };
  duplicate: NoFacts;
  /** `*` or a similar entry that includes the others of its list. */
  notAlone: NoFacts;
  /** `field` is the part that cannot change. The path of the refusal is the first change within it. */
  immutable: { readonly field: string };
  needsOne: { readonly fields: readonly string[] };
  onlyOne: { readonly fields: readonly string[] };
  /** The value is larger than that of `field`. */
  exceeds: { readonly field: string };
  /** The value does not agree with `field`. */
  mismatch: { readonly field: string };
  /** The list `field` has no entry of this name. */
  notFound: { readonly field: string };
  selectorMismatch: NoFacts;
  /** `anyOf`, `oneOf` or `not` of a schema. */
  alternatives: { readonly keyword: string };
  /** A rule of `x-kubernetes-validations`: its message, or else its expression. */
  rule: { readonly message: string };
  /** A CEL expression that does not compile. */
  expression: { readonly reason: 'syntax' | 'unknownName' | 'resultType' };
}

export type RefusalCode = keyof RefusalFacts;

/** A refusal. Its path can lead to a field that the object lacks; an editor then marks the nearest existing one. */
export type Refusal = {
  [Code in RefusalCode]: { readonly path: FieldPath; readonly code: Code; readonly facts: RefusalFacts[Code] };
}[RefusalCode];

export type UncheckedReason =
  /** There are no rules for this kind or this version of it. Only `metadata` was checked. */
  | 'kind'
  /** A custom resource without a definition, or without a schema for its version. Only `metadata` was checked. */
  | 'definition'
  /** The status changed. An API server checks it only in requests to the subresource. */
  | 'status'
  /** A CEL expression of which only the syntax was checked, or a rule that could not be evaluated. */
  | 'expression'
  /** A pattern or a format of a schema that is unknown here. */
  | 'pattern'
  /** The checks ended at a limit of time or of refusals. */
  | 'limit';

export interface Unchecked {
  readonly path: FieldPath;
  readonly reason: UncheckedReason;
}

/**
 * The result of a validation. An object without refusals can still be invalid: docs/reference/keys.md lists the rules that are
 * never checked.
 */
export interface Validation {
  readonly refusals: readonly Refusal[];
  readonly unchecked: readonly Unchecked[];
}
