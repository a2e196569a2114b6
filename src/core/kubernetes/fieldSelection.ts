/** Names the fields of an object that a question needs. The decoder skips all others, and builds nothing for them. */
import { getOrCreate } from '../base/collections';
import type { FieldType, MessageType } from './schema';

/** Takes the place of each field that is not selected. The decoder lists a field without any entry as unknown. */
export const skippedField: FieldType = {
  number: 0,
  name: '',
  type: 'bytes',
  message: undefined,
  shape: 'single',
  isInline: false,
  isPointer: false,
  omitsZero: true,
  whenAbsent: 'omit',
};

/**
 * A path has the names of JSON with dots between them. It leads through lists, as `spec.containers.name` does, and
 * selects everything below its end. A map is always selected as a whole. Keep a selection in a constant, because it
 * remembers the types that it has narrowed.
 */
export class FieldSelection {
  static readonly all = new FieldSelection(true, new Map());
  static readonly none = new FieldSelection(false, new Map());

  private readonly narrowed = new Map<MessageType, MessageType>();

  /** @param hasOthers True if the fields without an entry in `parts` are selected. */
  private constructor(
    private readonly hasOthers: boolean,
    private readonly parts: ReadonlyMap<string, FieldSelection>,
  ) {}

  /** Returns a selection that also has these fields. */
  with(...paths: readonly string[]): FieldSelection {
    return paths.reduce<FieldSelection>((each, path) => each.replace(path.split('.'), FieldSelection.all), this);
  }

  /** Returns a selection that lacks these fields. */
  without(...paths: readonly string[]): FieldSelection {
    return paths.reduce<FieldSelection>((each, path) => each.replace(path.split('.'), FieldSelection.none), this);
  }

  /** Returns the type with {@link skippedField} in the place of the fields that are not selected. */
  narrow(type: MessageType): MessageType {
    // The other messages are printed as one of their fields, whose name is in no path.
    if (this === FieldSelection.all || type.json !== 'object') {
      return type;
    }
    return getOrCreate(this.narrowed, type, () => ({
      ...type,
      fields: type.fields.map(field => field && this.narrowField(field)),
      alwaysPrinted: type.alwaysPrinted.filter(({ name }) => this.partAt(name) !== FieldSelection.none),
    }));
  }

  private narrowField(field: FieldType): FieldType {
    const part = field.isInline ? this : this.partAt(field.name);
    if (part === FieldSelection.none) {
      return skippedField;
    }
    if (field.message === undefined || field.shape === 'map') {
      return field;
    }
    return { ...field, message: part.narrow(field.message) };
  }

  private partAt(name: string): FieldSelection {
    return this.parts.get(name) ?? (this.hasOthers ? FieldSelection.all : FieldSelection.none);
  }

  private replace([name, ...rest]: readonly string[], replacement: FieldSelection): FieldSelection {
    if (name === undefined || this === replacement) {
      return replacement;
    }
    const part = this.partAt(name).replace(rest, replacement);
    return new FieldSelection(this.hasOthers, new Map(this.parts).set(name, part));
  }
}

/** Returns a selection of only these fields. */
export function selectFields(...paths: readonly string[]): FieldSelection {
  return FieldSelection.none.with(...paths);
}
