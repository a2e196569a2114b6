/** The input of a capability, described once: front ends make their options, help texts and JSON schemas from it. */
import { count, flag, list, oneOf, optional, record, type Shape, text } from '../core/base/shape';

/**
 * The type of an input field. A `key` is text in the notation of `keyText`. A `file` is a path on this machine. A `source` names a
 * different cluster or file to read: see `RunContext.openSource`.
 */
export type FieldType = 'text' | 'key' | 'file' | 'source' | 'texts' | 'count' | 'flag' | 'json';

export interface InputField<T = unknown> {
  readonly type: FieldType;
  /** The text for the help of a command, and for the schema of an agent's tool. */
  readonly description: string;
  readonly shape: Shape<T>;
  readonly choices?: readonly string[];
  readonly isRequired?: boolean;
  /** True if a command line takes it without an option name, in the order of the fields. */
  readonly isArgument?: boolean;
}

type Fields = Readonly<Record<string, InputField>>;
type ValueOf<Field> = Field extends InputField<infer T> ? T : never;
type RequiredNames<F> = { [N in keyof F]: F[N] extends { readonly isRequired: true } ? N : never }[keyof F];
type Values<F> = { readonly [N in RequiredNames<F>]: ValueOf<F[N]> } & {
  readonly [N in Exclude<keyof F, RequiredNames<F>>]?: ValueOf<F[N]> | undefined;
};

/** Checks an input, and describes its fields. */
export type InputShape<T> = Shape<T> & { readonly fields: Fields };

export function inputOf<const F extends Fields>(fields: F): InputShape<Values<F>> {
  const shapes = Object.entries(fields).map(([name, { shape, isRequired }]) => [
    name,
    isRequired ? shape : optional(shape),
  ]);
  return Object.assign(record(Object.fromEntries(shapes)) as Shape<Values<F>>, { fields });
}

/**
 * The maximum length of a typed key, in characters. etcd accepts requests of 1.5 MiB by default, and `keyText` needs up to four characters
 * for a byte.
 */
const maxKeyText = 6 * 1024 * 1024;

function fieldOf<T>(type: FieldType, shape: Shape<T>): (description: string, narrower?: Shape<T>) => InputField<T> {
  return (description, narrower = shape) => ({ type, description, shape: narrower });
}

export const field = {
  text: fieldOf('text', text()),
  key: fieldOf('key', text(maxKeyText)),
  file: fieldOf('file', text()),
  source: fieldOf('source', text()),
  texts: fieldOf('texts', list(text(), 10_000)),
  count: fieldOf('count', count),
  flag: fieldOf('flag', flag),
  json: <T>(description: string, shape: Shape<T>): InputField<T> => ({ type: 'json', description, shape }),
  choice: <const T extends readonly string[]>(description: string, ...choices: T): InputField<T[number]> => ({
    type: 'text',
    description,
    shape: oneOf(...choices),
    choices,
  }),
};

export function required<F extends InputField>(given: F): F & { readonly isRequired: true } {
  return { ...given, isRequired: true };
}

export function argument<F extends InputField>(given: F): F {
  return { ...given, isArgument: true };
}
