/** The API messages of Kubernetes, which of their fields to decode, and their versions in storage. */

import { getOrCreate } from '../base/collections';
import { openShiftText } from './internal/schema/openShift.generated';
import { schemaText } from './internal/schema/schema.generated';
import { distinctKind } from './objectKinds';

// The API messages of Kubernetes and OpenShift, read from the generated tables on first use, message by message:
// opening an object reads only the few messages that it consists of.
//
// The table is a text with one fact per line:
//
//   package core.v1 v1                    the package's short name, and the apiVersion of its objects
//   Pod kind                              a message; `kind` for an object with apiVersion and kind,
//                                         `list` if its JSON is its only field, a list,
//                                         `oneOf` if its JSON is the one field that is set
//   1 metadata meta.v1.ObjectMeta?        a field: number, JSON name (`.` for an inline message), type
//
// A type begins with `*` for a Go pointer (absent differs from zero), `[]` for a list, and `{}` for a map with string
// keys. It ends with `?` for `omitempty` and `~` for `omitzero`: without them, Go prints zero values and nulls. Types
// with a special JSON form (`Time`, `Quantity`, …) are named as in {@link specialTypeNames}.

/** The whole table: the messages of Kubernetes, and those of OpenShift's own API servers. */
export const apiTable = schemaText + openShiftText;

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
    const next = apiTable.indexOf(packageLine, lineStart);
    const lineEnd = apiTable.indexOf('\n', lineStart);
    const [name = '', apiVersion = ''] = apiTable.slice(lineStart, lineEnd).split(' ');
    const found = { name, apiVersion, start: lineEnd + 1, end: next < 0 ? apiTable.length : next + 1 };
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
  for (const match of apiTable.slice(start, end).matchAll(messageLine)) {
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
  for (const line of apiTable.slice(entry.start, entry.end).split('\n')) {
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

// Formats resource quantities as Kubernetes prints them (k8s.io/apimachinery, pkg/api/resource): with the largest
// suffix that keeps the number whole. Stored quantities are nearly always in that form already.

/**
 * At most three digits, so that neither a thousand nor a Ki can move into the suffix; or a whole number without
 * trailing zeros.
 */
const alreadyCanonical = /^(?:0|[1-9]\d{0,2}(?:[numkMGTPE]|[KMGTP]i)?|[1-9]\d{0,14}[1-9])$/;
const quantityParts = /^([+-]?)(\d*)(?:\.(\d*))?([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d{1,18})?$/;

const decimalExponents: Readonly<Record<string, number>> = {
  n: -9,
  u: -6,
  m: -3,
  k: 3,
  M: 6,
  G: 9,
  T: 12,
  P: 15,
  E: 18,
};
const decimalSuffixes = new Map(Object.entries(decimalExponents).map(([suffix, exponent]) => [exponent, suffix]));
const binarySuffixes = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];

/** The exponent of the smallest unit of a quantity. */
const nano = -9;
/** Maximum power of ten. Quantities with larger ones, which do not occur, are left unchanged. */
const maxExponent = 100;
/** The maximum of binary quantities. Larger ones are reduced to it. */
const largestBinary = 2n ** 63n - 1n;

/** Returns the canonical form, or undefined if the text is not a quantity. */
export function canonicalQuantity(text: string): string | undefined {
  if (alreadyCanonical.test(text)) {
    return text;
  }
  const [, sign, whole = '', fraction = '', suffix = ''] = quantityParts.exec(text) ?? [];
  if (sign === undefined || whole + fraction === '' || text.length > maxExponent) {
    return undefined;
  }
  const isBinary = suffix.endsWith('i');
  const isExponent = /^[eE]./.test(suffix);
  let exponent = 0;
  if (!isBinary) {
    exponent = isExponent ? Number(suffix.slice(1)) : (decimalExponents[suffix] ?? 0);
  }
  if (Math.abs(exponent) > maxExponent) {
    return text;
  }
  let magnitude = BigInt(whole + fraction) * (isBinary ? 1024n ** BigInt(binarySuffixes.indexOf(suffix)) : 1n);
  let scale = exponent - fraction.length;
  if (magnitude === 0n) {
    return '0';
  }
  if (scale < nano) {
    magnitude = divideUp(magnitude, 10n ** BigInt(nano - scale));
    scale = nano;
  }
  const minus = sign === '-' ? '-' : '';
  const binary = isBinary ? binaryForm(magnitude, scale) : undefined;
  return minus + (binary ?? decimalForm(magnitude, scale, isExponent));
}

/** Returns the nearest number, or NaN if the text is not a quantity. */
export function quantityNumber(text: string): number {
  const [, sign, whole = '', fraction = '', suffix = ''] = quantityParts.exec(text) ?? [];
  const exponent = /^[eE][^i]/.test(suffix) ? suffix.slice(1) : (decimalExponents[suffix] ?? 0);
  return Number(`${sign}${whole}.${fraction}e${exponent}`) * 1024 ** Math.max(0, binarySuffixes.indexOf(suffix));
}

/** Returns undefined if a binary suffix would round the number: for fractions, and for less than 1 Ki. */
function binaryForm(magnitude: bigint, scale: number): string | undefined {
  const divisor = 10n ** BigInt(Math.max(0, -scale));
  if (magnitude % divisor !== 0n || magnitude / divisor < 1024n) {
    return undefined;
  }
  let rest = magnitude / divisor;
  rest = rest > largestBinary ? largestBinary : rest;
  let power = 0;
  while (power < binarySuffixes.length - 1 && rest % 1024n === 0n) {
    rest /= 1024n;
    power++;
  }
  return `${rest}${binarySuffixes[power]}`;
}

function decimalForm(magnitude: bigint, scale: number, asExponent: boolean): string {
  let rest = magnitude;
  let exponent = scale;
  while (rest % 10n === 0n) {
    rest /= 10n;
    exponent++;
  }
  while (exponent % 3 !== 0) {
    rest *= 10n;
    exponent--;
  }
  if (exponent === 0) {
    return String(rest);
  }
  const suffix = asExponent ? undefined : decimalSuffixes.get(exponent);
  return suffix === undefined && !asExponent
    ? String(rest * 10n ** BigInt(exponent))
    : `${rest}${suffix ?? `e${exponent}`}`;
}

/** Divides and rounds away from zero: a request for some resources must not become a request for none. */
function divideUp(dividend: bigint, divisor: bigint): bigint {
  return (dividend + divisor - 1n) / divisor;
}

/** The table lacks the messages of the aggregator. */
const aggregatorVersions: readonly string[] = ['apiregistration.k8s.io/v1', 'apiregistration.k8s.io/v1beta1'];

/**
 * Returns true if an API server that has a built-in kind can be expected to read it in a version. Releases remove alpha
 * versions from their code, while they keep reading the beta versions that they no longer serve.
 */
export function isUsualStorageVersion(kind: string, apiVersion: string): boolean {
  if (kind === 'APIService') {
    return aggregatorVersions.includes(apiVersion);
  }
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  return (
    findKind(apiVersion, kind) !== undefined && distinctKind(kind, group) === kind && !/alpha\d+$/.test(apiVersion)
  );
}

// Names the fields of an object that a question needs. The decoder skips all others, and builds nothing for them.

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

/** `structure` omits embedded JSON, whose errors affect no other field. */
export type Check = 'structure' | 'everything';
