/**
 * The API messages of Kubernetes and OpenShift, read from the generated tables on first use, message by message:
 * opening an object reads only the few messages that it consists of.
 *
 * The table is a text with one fact per line:
 *
 *   package core.v1 v1                    the package's short name, and the apiVersion of its objects
 *   Pod kind                              a message; `kind` for an object with apiVersion and kind,
 *                                         `list` if its JSON is its only field, a list,
 *                                         `oneOf` if its JSON is the one field that is set
 *   1 metadata meta.v1.ObjectMeta?        a field: number, JSON name (`.` for an inline message), type
 *
 * A type begins with `*` for a Go pointer (absent differs from zero), `[]` for a list, and `{}` for a map with string
 * keys. It ends with `?` for `omitempty` and `~` for `omitzero`: without them, Go prints zero values and nulls. Types
 * with a special JSON form (`Time`, `Quantity`, …) are named as in {@link specialTypeNames}.
 */
import { openShiftText } from './internal/schema/openShift.generated';
import { schemaText } from './internal/schema/schema.generated';

/** The whole table: the messages of Kubernetes, and those of OpenShift's own API servers. */
export const schemaTable = schemaText + openShiftText;

const scalarTypeNames = ['string', 'bytes', 'bool', 'int32', 'int64', 'double'] as const;
const specialTypeNames = ['Time', 'MicroTime', 'Duration', 'Quantity', 'IntOrString', 'RawJson'] as const;

export type ScalarType = (typeof scalarTypeNames)[number];
export type SpecialType = (typeof specialTypeNames)[number];

export interface FieldType {
  readonly number: number;
  readonly name: string;
  /** The type of one element; `message` if `message` is defined. */
  readonly type: ScalarType | SpecialType | 'message';
  readonly message: MessageType | undefined;
  readonly shape: 'single' | 'list' | 'map';
  /** True if the fields of the message are directly in its parent. */
  readonly isInline: boolean;
  /** True for a Go pointer. A zero that was written is printed. */
  readonly isPointer: boolean;
  /** True if the field is not printed when it has its zero value. */
  readonly omitsZero: boolean;
  /** How the field is printed if nothing was written: not at all, as null, or as the zero value. */
  readonly whenAbsent: 'omit' | 'null' | 'zero';
}

export interface MessageType {
  /** With its package, such as `core.v1.Pod`. */
  readonly name: string;
  readonly json: 'object' | 'list' | 'oneOf';
  /** By field number; undefined for unknown numbers. */
  readonly fields: readonly (FieldType | undefined)[];
  /** All fields that are printed even if nothing was written, including those of inline messages. */
  readonly alwaysPrinted: readonly FieldType[];
}

/** The range of a message's field lines in the table. */
interface Entry {
  readonly mark: string;
  readonly start: number;
  readonly end: number;
  message?: MessageType;
}

interface Package {
  readonly name: string;
  readonly apiVersion: string;
  readonly start: number;
  readonly end: number;
  entries?: ReadonlyMap<string, Entry>;
}

interface Index {
  readonly byName: ReadonlyMap<string, Package>;
  readonly byApiVersion: ReadonlyMap<string, Package>;
}

let index: Index | undefined;

/** Returns the message of an object, or undefined if its kind is not in the table. */
export function findKind(apiVersion: string, kind: string): MessageType | undefined {
  index ??= readPackages();
  const found = index.byApiVersion.get(apiVersion);
  if (found === undefined) {
    return undefined;
  }
  // Status, DeleteOptions and similar kinds belong to every group and version (metav1.AddToGroupVersion).
  return messageOf(found, kind, 'kind') ?? messageOf(index.byName.get('meta.v1'), kind, 'kind');
}

/** Returns every object kind of the table. */
export function knownKinds(): readonly { readonly apiVersion: string; readonly kind: string }[] {
  index ??= readPackages();
  return [...index.byName.values()].flatMap(found =>
    [...entriesOf(found)]
      .filter(([, { mark }]) => mark === 'kind')
      .map(([kind]) => ({ apiVersion: found.apiVersion, kind })),
  );
}

/** Returns a message by its full name, such as `meta.v1.ObjectMeta`, or undefined if it does not exist. */
export function findMessage(name: string): MessageType | undefined {
  index ??= readPackages();
  const dot = name.lastIndexOf('.');
  return messageOf(index.byName.get(name.slice(0, dot)), name.slice(dot + 1));
}

function messageOf(found: Package | undefined, name: string, mark?: string): MessageType | undefined {
  const entry = found && entriesOf(found).get(name);
  if (found === undefined || entry === undefined || (mark !== undefined && entry.mark !== mark)) {
    return undefined;
  }
  return entry.message ?? readMessage(found, name, entry);
}

const packageLine = '\npackage ';

function readPackages(): Index {
  const byName = new Map<string, Package>();
  const byApiVersion = new Map<string, Package>();
  // The table begins with a package line that has no line break before it.
  for (let lineStart = 'package '.length; lineStart >= packageLine.length - 1; ) {
    const next = schemaTable.indexOf(packageLine, lineStart);
    const lineEnd = schemaTable.indexOf('\n', lineStart);
    const [name = '', apiVersion = ''] = schemaTable.slice(lineStart, lineEnd).split(' ');
    const found = { name, apiVersion, start: lineEnd + 1, end: next < 0 ? schemaTable.length : next + 1 };
    byName.set(name, found);
    byApiVersion.set(apiVersion, found);
    lineStart = next < 0 ? -1 : next + packageLine.length;
  }
  return { byName, byApiVersion };
}

function entriesOf(found: Package): ReadonlyMap<string, Entry> {
  found.entries ??= readEntries(found);
  return found.entries;
}

/** Lines that begin with a letter are messages. Lines that begin with a digit are their fields. */
const messageLine = /^([A-Z]\w*)(?: (\w+))?\n((?:\d.*\n)*)/gm;

function readEntries({ start, end }: Package): ReadonlyMap<string, Entry> {
  const entries = new Map<string, Entry>();
  for (const match of schemaTable.slice(start, end).matchAll(messageLine)) {
    const [whole, name = '', mark = '', fields = ''] = match;
    const entryEnd = start + match.index + whole.length;
    entries.set(name, { mark, start: entryEnd - fields.length, end: entryEnd });
  }
  return entries;
}

function readMessage(of: Package, name: string, entry: Entry): MessageType {
  const fields: (FieldType | undefined)[] = [];
  const alwaysPrinted: FieldType[] = [];
  const json = entry.mark === 'list' || entry.mark === 'oneOf' ? entry.mark : 'object';
  const message: MessageType = { name: `${of.name}.${name}`, json, fields, alwaysPrinted };
  // Set before the fields are read, because messages can contain themselves.
  entry.message = message;
  for (const line of schemaTable.slice(entry.start, entry.end).split('\n')) {
    if (line !== '') {
      const field = readField(line, of.name);
      fields[field.number] = field;
      if (field.isInline) {
        alwaysPrinted.push(...(field.message?.alwaysPrinted ?? []));
      } else if (field.whenAbsent !== 'omit') {
        alwaysPrinted.push(field);
      }
    }
  }
  return message;
}

const fieldLine = /^(\d+) (\S+) (\*|\[\]|\{\})?([\w.]+)(\?)?(~)?$/;

function readField(line: string, packageName: string): FieldType {
  const [, number, name = '', prefix, typeName = '', omitEmpty, omitZero] = fieldLine.exec(line) ?? [];
  const type = [...scalarTypeNames, ...specialTypeNames].find(known => known === typeName) ?? 'message';
  const message =
    type === 'message' ? findMessage(typeName.includes('.') ? typeName : `${packageName}.${typeName}`) : undefined;
  const shape = readShape(prefix);
  const isPointer = prefix === '*';
  const isEmptyable = shape !== 'single' || isPointer || isScalar(type);
  const canBeNull = shape !== 'single' || isPointer || type === 'bytes';
  const printedWhenAbsent = canBeNull ? 'null' : 'zero';
  // encoding/json: `omitempty` omits empty values, and a struct is never empty; `omitzero` omits structs as well.
  const omits = (omitEmpty !== undefined && isEmptyable) || omitZero !== undefined;
  return {
    number: Number(number),
    name,
    type,
    message,
    shape,
    isInline: name === '.',
    isPointer,
    omitsZero: omits && !isPointer,
    whenAbsent: omits ? 'omit' : printedWhenAbsent,
  };
}

function readShape(prefix: string | undefined): FieldType['shape'] {
  switch (prefix) {
    case '[]':
      return 'list';
    case '{}':
      return 'map';
    default:
      return 'single';
  }
}

function isScalar(type: FieldType['type']): boolean {
  return scalarTypeNames.some(name => name === type);
}

/** `structure` omits embedded JSON, whose errors affect no other field. */
export type DecodingCheck = 'structure' | 'everything';
