/**
 * Shapes of untrusted data: messages of a page, and data that VS Code has stored for an earlier window. Each shape is
 * both a check and a type, so that the two always agree.
 */

/** Returns true if a value has the shape. {@link ShapeType} derives the type from this type guard. */
export interface Shape<T> {
  (value: unknown): value is T;
  /** Only for a {@link record}. */
  readonly fieldNames?: readonly string[];
}

/** The type of the values that have a shape. */
export type ShapeType<S> = S extends Shape<infer T> ? T : never;

/** A field that can be missing. */
export interface OptionalShape<T> {
  readonly optional: Shape<T>;
}

type Fields = Readonly<Record<string, Shape<unknown> | OptionalShape<unknown>>>;
type OptionalNames<F> = { [N in keyof F]: F[N] extends OptionalShape<unknown> ? N : never }[keyof F];
type Flat<T> = { readonly [N in keyof T]: T[N] };

/** The type of an object with these fields. */
export type RecordType<F> = Flat<
  { [N in Exclude<keyof F, OptionalNames<F>>]: ShapeType<F[N]> } & {
    [N in OptionalNames<F>]?: F[N] extends OptionalShape<infer T> ? T : never;
  }
>;

/** The default maximum length of a string: more than any sentence, but less than a full screen. */
const maxCharacters = 4_000;

export function text(max = maxCharacters): Shape<string> {
  return (value): value is string => typeof value === 'string' && value.length <= max;
}

export const anyText: Shape<string> = (value): value is string => typeof value === 'string';

export const flag: Shape<boolean> = (value): value is boolean => typeof value === 'boolean';

/** For data that is checked later. */
export const anything: Shape<unknown> = (_value): _value is unknown => true;

/** A non-negative integer. */
export const count: Shape<number> = (value): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

/** No data. Depending on how a message is sent, undefined arrives as null. */
export const nothing: Shape<undefined> = (value): value is undefined => value === undefined || value === null;

export function oneOf<const T extends readonly string[]>(...names: T): Shape<T[number]> {
  return (value): value is T[number] => typeof value === 'string' && names.includes(value);
}

export function list<T>(item: Shape<T>, max: number): Shape<readonly T[]> {
  return (value): value is readonly T[] => Array.isArray(value) && value.length <= max && value.every(item);
}

export function optional<T>(shape: Shape<T>): OptionalShape<T> {
  return { optional: shape };
}

/** An object with these fields. Additional fields are accepted, because they are never read. */
export function record<const F extends Fields>(fields: F): Shape<RecordType<F>> {
  const entries = Object.entries(fields);
  const isValid = (value: unknown): value is RecordType<F> =>
    typeof value === 'object' &&
    value !== null &&
    entries.every(([name, shape]) => {
      const field: unknown = (value as Readonly<Record<string, unknown>>)[name];
      return typeof shape === 'function' ? shape(field) : field === undefined || shape.optional(field);
    });
  return Object.assign(isValid, { fieldNames: Object.keys(fields) });
}
